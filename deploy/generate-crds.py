#!/usr/bin/env python3
"""Write a CustomResourceDefinition for each kind of document into the chart.

    generate-crds.py            write deploy/chart/custom-resources
    generate-crds.py --check    fail if those files are out of date

Kinds come from document_kinds.h, types from the admin API's schemas, and descriptions from the manual.
"""
import json
import re
import sys
from pathlib import Path
from typing import Any

TOP = Path(__file__).resolve().parent.parent
KINDS = "include/shikiri/core/document_kinds.h"
SCHEMAS = "src/http/schemas.json"
MANUAL = "docs/reference/resources.md"
OUTPUT = "deploy/chart/custom-resources"

Schema = dict[str, Any]


class Mismatch(Exception):
    """The manual and the schemas have different fields."""


def plain(markdown: str) -> str:
    text = re.sub(r"\[([^]]*)\]\([^)]*\)", r"\1", " ".join(markdown.split())).replace("`", "")
    return text if text.endswith(".") else text + "."


class Manual:
    def __init__(self, text: str) -> None:
        self.sections = dict(re.findall(r"^## (\w+)\n(.*?)(?=^## |\Z)", text, re.M | re.S))
        self.fields = {kind: self.read_tables(section) for kind, section in self.sections.items()}
        self.unused = {name for fields in self.fields.values() for name in fields}

    @staticmethod
    def read_tables(section: str) -> dict[str, str]:
        fields: dict[str, str] = {}
        for names, text, default in re.findall(r"^\| (`.*?`) \| (.*?) \|(?: (.*?) ?\|)?$", section, re.M):
            suffix = f" Default: {plain(default)}" if default not in ("", "required") else ""
            for name in re.findall(r"`(.*?)`", names):
                fields.setdefault(name, plain(text) + suffix)
        return fields

    def of_kind(self, kind: str) -> str:
        first = self.sections.get(kind, "").strip().split("\n\n")[0]
        if not first or first[0] in "|`#":
            raise Mismatch(f"{MANUAL}: the section {kind} must begin with a sentence")
        return plain(first)

    def of_field(self, kind: str, path: list[str]) -> str:
        """The row that names the longest end of the path. Kinds share the rows of their selectors."""
        for fields in [self.fields[kind], *self.fields.values()]:
            for start in range(len(path)):
                if (name := ".".join(path[start:])) in fields:
                    self.unused.discard(name)
                    return fields[name]
        raise Mismatch(f"{MANUAL}: no table describes {'.'.join(path)} of {kind}")


class Converter:
    """From JSON Schema to the structural schema of one kind."""

    def __init__(self, schemas: dict[str, Schema], manual: Manual, kind: str) -> None:
        self.schemas, self.manual, self.kind = schemas, manual, kind

    def convert(self, source: Schema, path: list[str]) -> Schema:
        while "$ref" in source:
            source = self.schemas[source["$ref"].rsplit("/", 1)[1]]
        kind = source.get("type", "string")
        if kind == ["string", "integer"]:
            return {"x-kubernetes-int-or-string": True, "pattern": r"^([0-9]+(\.[0-9]{1,6})?|unlimited)$"}
        if isinstance(kind, list):  # a structural schema has no other union
            return {"x-kubernetes-preserve-unknown-fields": True}
        result = {"type": kind} | {key: source[key] for key in ("enum", "format", "required") if key in source}
        # The API server drops a null unless it is nullable. A null list of tenants or a null limit would
        # then mean "no restriction", so shikirid has to see them.
        if "items" in source:
            result |= {"nullable": True, "items": self.convert(source["items"], path)}
        if "additionalProperties" in source:
            result["additionalProperties"] = {"nullable": True} | self.convert(source["additionalProperties"], path)
        if "properties" in source:
            result["properties"] = {
                name: {"description": self.manual.of_field(self.kind, [*path, name])} | self.convert(field, [*path, name])
                for name, field in source["properties"].items()}
        return result


TENANT_STATUS = {
    "guaranteed": ("Guaranteed", "string", "The guarantee in GPU-equivalents, with active grants."),
    "ceiling": ("Ceiling", "string", "The ceiling in GPU-equivalents, with active grants."),
    "used": ("Used", "string", "GPU-equivalents that the tenant's pods use."),
    "borrowed": ("Borrowed", "string", "The part of used that is borrowed."),
    "pendingPods": ("Pending", "integer", "The tenant's pods in the queue."),
}
QUOTA_COLUMN = {"name": "Quota(used/guaranteed/ceiling)", "type": "string", "jsonPath": ".status.quota"}


def status_schema(kind: str) -> Schema:
    texts = ["type", "status", "reason", "message", "lastTransitionTime"]
    condition = {name: {"type": "string"} for name in texts} | {"observedGeneration": {"type": "integer"}}
    properties: Schema = {
        "observedGeneration": {"description": "The generation that the conditions describe.", "type": "integer"},
        "conditions": {
            "description": "Ready is True while this generation is in effect. Stalled is True if only an edit can help. "
                           "Warning is True while it may not have its intended effect.",
            "type": "array", "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["type"],
            "items": {"type": "object", "required": ["type", "status"], "properties": condition}}}
    if kind == "Tenant":
        properties |= {name: {"description": text, "type": type_} for name, (_, type_, text) in TENANT_STATUS.items()}
        properties["quota"] = {"description": "Used/guaranteed/ceiling in each unit, for people to read.", "type": "string"}
    # Without a default, Flux would take a resource that shikirid has not seen yet for healthy.
    return {"description": "Written by shikirid.", "type": "object", "default": {"observedGeneration": -1},
            "properties": properties}


def columns(kind: str) -> list[Schema]:
    ready = '.status.conditions[?(@.type=="Ready")].'
    warning = '.status.conditions[?(@.type=="Warning")].'
    usage = [{"name": title, "type": type_, "jsonPath": f".status.{name}"}
             for name, (title, type_, _) in TENANT_STATUS.items() if kind == "Tenant"]
    return [*usage,
            {"name": "Ready", "type": "string", "jsonPath": ready + "status"},
            {"name": "Reason", "type": "string", "jsonPath": ready + "reason"},
            {"name": "Age", "type": "date", "jsonPath": ".metadata.creationTimestamp"},
            {"name": "Message", "type": "string", "jsonPath": ready + "message", "priority": 1},
            {"name": "Warning", "type": "string", "jsonPath": warning + "message", "priority": 1},
            *([QUOTA_COLUMN] if kind == "Tenant" else [])]


def definition(kind: str, plural: str, schemas: dict[str, Schema], manual: Manual) -> Schema:
    description = manual.of_kind(kind)
    spec = {"description": description} | Converter(schemas, manual, kind).convert(schemas[kind + "Spec"], [])
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {
            "name": f"{plural}.shikiri.dev",
            "labels": {"app.kubernetes.io/part-of": "shikiri"},
            "annotations": {"helm.sh/resource-policy": "keep",
                            "argocd.argoproj.io/sync-options": "Prune=false,Delete=false"}},
        "spec": {
            "group": "shikiri.dev",
            "scope": "Cluster",
            "names": {"kind": kind, "plural": plural, "singular": kind.lower(), "categories": ["shikiri"],
                      "shortNames": ["shk" + re.sub("[a-z]", "", kind).lower()]},
            "versions": [{
                "name": "v1", "served": True, "storage": True, "subresources": {"status": {}},
                "additionalPrinterColumns": columns(kind),
                "schema": {"openAPIV3Schema": {
                    "description": description, "type": "object", "required": ["spec"],
                    "properties": {"apiVersion": {"type": "string"}, "kind": {"type": "string"},
                                   "metadata": {"type": "object"}, "spec": spec, "status": status_schema(kind)}}}}]}}


def is_flat(value: Any) -> bool:
    parts = value.values() if isinstance(value, dict) else value if isinstance(value, list) else []
    return not any(isinstance(part, dict) or not is_flat(part) for part in parts)


def yaml_lines(value: Any) -> list[str]:
    """Block style, with JSON for whatever holds no further object."""
    lines = []
    for key, part in value.items() if isinstance(value, dict) else ((None, item) for item in value):
        inner = [json.dumps(part, ensure_ascii=False)] if is_flat(part) else yaml_lines(part)
        if key is None:
            lines += ["- " + inner[0], *("  " + line for line in inner[1:])]
        elif is_flat(part):
            lines.append(f"{key}: {inner[0]}")
        else:
            lines += [f"{key}:", *("  " + line for line in inner)]
    return lines


def generate(top: Path) -> dict[str, str]:
    """The text of each file, by name."""
    table = (top / KINDS).read_text(encoding="utf-8").split("#define SHK_DOCUMENT_KINDS")[1]
    schemas = json.loads((top / SCHEMAS).read_text(encoding="utf-8"))
    manual = Manual((top / MANUAL).read_text(encoding="utf-8"))
    files = {f"{plural}.yaml": "\n".join(["# Generated by deploy/generate-crds.py.",
                                          *yaml_lines(definition(kind, plural, schemas, manual)), ""])
             for kind, plural in re.findall(r'X\(\w+, "(\w+)",[^)]*"(\w+)"\)', table)}
    # Lint compares the manual with the decoders, so this finds a field that the API server would drop.
    if manual.unused:
        raise Mismatch(f"{SCHEMAS} lacks the fields {', '.join(sorted(manual.unused))}")
    return files


def main(argv: list[str]) -> int:
    if argv not in ([], ["--check"]):
        print(__doc__, file=sys.stderr)
        return 64
    try:
        files = generate(TOP)
    except Mismatch as error:
        print(error, file=sys.stderr)
        return 65
    folder = TOP / OUTPUT
    if argv:
        is_current = files == {path.name: path.read_text(encoding="utf-8") for path in folder.glob("*")}
        print(f"{OUTPUT} is " + ("current" if is_current else "out of date: run deploy/generate-crds.py"))
        return 0 if is_current else 1
    folder.mkdir(exist_ok=True)
    for path in folder.glob("*.yaml"):
        path.unlink()
    for name, text in files.items():
        (folder / name).write_text(text, encoding="utf-8")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
