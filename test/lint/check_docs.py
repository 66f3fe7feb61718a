#!/usr/bin/env python3
"""docs/reference says what the tables in the code say, both ways: reason codes, flags and keys,
fields of policy and documents, metrics, routes.

The code's tables are read by eye, so to speak: with regular expressions that know how each table
is written. A table that can't be found although its file exists is a finding, not a pass.
"""
import itertools
import os
import re
import subprocess
import sys
from collections.abc import Iterable
from pathlib import Path

import lint

REFERENCE = "docs/reference"


def code(root: Path, name: str) -> str | None:
    path = root / name
    if not path.is_file():
        return None
    return lint.without_comments(lint.text(path)).replace("\\\n", "\n")


def page(root: Path, name: str) -> str:
    path = root / REFERENCE / name
    return lint.text(path) if path.is_file() else ""


def compare(page_name: str, what: str, coded: Iterable[str], told: Iterable[str]) -> list[str]:
    coded, told = set(coded), set(told)
    place = f"{REFERENCE}/{page_name}"
    findings = [f"{place}: {what} {name} is missing" for name in sorted(coded - told)]
    findings += [f"{place}: {what} {name} is not in the code" for name in sorted(told - coded)]
    if not coded:
        findings.append(f"{place}: no {what} found in the code; has its table another form now?")
    return findings


# --- reason codes ----------------------------------------------------------------------------

OUTCOMES = {"REJECTED": "Rejected", "NO_FIT": "NoFit", "QUOTA_EXCEEDED": "QuotaExceeded",
            "INVALID": "Invalid"}
CLASSES = {"UNRESOLVABLE": "U", "RESOLVABLE": "F"}
REASON = re.compile(r'X\(\w+,\s*"(\w+)",\s*(\w+),\s*(\w+),\s*(\w+),\s*(\d+),')
BIND_PART = "# Bind errors"
EXPLANATION_PART = "# Explain-only codes"


def reasons(root: Path) -> list[str]:
    source = code(root, "include/shikiri/core/reason.h")
    if source is None:
        return []
    stages = re.findall(r"\bSHK_AT_(\w+)", source)
    checks = sorted(REASON.findall(source.replace("\\\n", "")), key=lambda row: (stages.index(row[3]), int(row[4])))
    rows = [(c, CLASSES.get(k, k), OUTCOMES.get(o, o)) for c, k, o, _, _ in checks]
    text = page(root, "reasons.md").split(BIND_PART)[0]
    sections = re.findall(r"^## (\w+)$", text, re.M)
    findings = compare("reasons.md", "reason code", [row[0] for row in rows], sections)
    told = [f"{name} ({outcome}, class {kind})"
            for outcome, kind, names in re.findall(r"^\| `(\w+)` \| ([UF]) \| (.*)", text, re.M)
            for name in re.findall(r"`(\w+)`", names)]
    findings += compare("reasons.md", "verdict of", [f"{c} ({o}, class {k})" for c, k, o in rows], told)
    order = [name for name in dict.fromkeys(row[0] for row in rows) if name in sections]
    if not findings and sections != order:
        findings.append(f"{REFERENCE}/reasons.md: sections are not in the order of the checks")
    return findings


def reason_parts(root: Path) -> list[str]:
    """Every section has what the program wants to tell of a code."""
    script = root / "cmd/shikirictl/reasons.py"
    if not script.is_file():
        return []
    run = subprocess.run([sys.executable, script, f"{REFERENCE}/reasons.md", os.devnull], cwd=root,
                         capture_output=True, text=True, check=False)
    return run.stderr.splitlines()


def other_codes(root: Path) -> list[str]:
    """What a bind answers, in its words, and what explanations say besides."""
    binds = dict(re.findall(r'\[SHK_BIND_\w+\] = \{"(\w+)",\s*"([^"]+)"\}', code(root, "src/state/command.c") or ""))
    answers = "".join(code(root, f"src/app/{name}.c") or "" for name in ("explanation", "explanation_free"))
    if not binds or not answers:
        return []
    nodes, _, rest = page(root, "reasons.md").partition(BIND_PART)
    told, _, explained = rest.partition(EXPLANATION_PART)
    said = set(re.findall(r'\{"(\w+)",\s*tell_|\bcode = [^;]*?"(\w+)"', answers))
    known = {*re.findall(r"^## (\w+)", nodes, re.M), *binds, ""}
    return (compare("reasons.md", "code of bind", binds, re.findall(r"^## (\w+)", told, re.M))
            + [f"{REFERENCE}/reasons.md: {name} lacks '{name}: {text}'" for name, text in binds.items()
               if f"\n{name}: {text}\n" not in told]
            + compare("reasons.md", "code of explanations", {name for pair in said for name in pair} - known,
                      re.findall(r"^## (\w+)", explained, re.M)))


# --- configuration ---------------------------------------------------------------------------


def configuration(root: Path) -> list[str]:
    source = code(root, "src/app/config.c")
    if source is None:
        return []
    rows = re.findall(r'\{"(--[a-z-]+)",\s*(?:"(\w+)"|NULL),\s*SETTING_\w+', source)
    table = page(root, "commands.md").partition("\n## shikirid\n")[2].partition("\n## ")[0]
    told = re.findall(r"^  (--[a-z-]+)", table, re.M)
    # configuration.md derives the keys from the flags, except for --config and those after it.
    keys = [re.sub(r"-(\w)", lambda part: part[1].upper(), flag[2:])
            for flag in itertools.takewhile(lambda flag: flag != "--config", told)]
    return (compare("commands.md", "flag", [r[0] for r in rows], told)
            + compare("configuration.md", "key", [r[1] for r in rows if r[1]], keys))


def policy_keys(root: Path) -> list[str]:
    """Leaf keys of the shipped default policy, as dotted paths under spec. It omits the deprecated ones."""
    path = root / "policies/default.yaml"
    if not path.is_file():
        return []
    maps = {"units.modelFactors", "units.pricesPerHour", "packing.reserve"}
    keys, parents = set(), {}
    for line in lint.text(path).partition("\nspec:\n")[2].splitlines():
        match = re.match(r'( *)([\w-]+):(.*)', line.split(" #")[0])
        if not match:
            continue
        depth, value = len(match[1]) // 2, match[3].strip()
        parents[depth] = match[2]
        dotted = ".".join(parents[d] for d in range(1, depth + 1))
        if any(dotted.startswith(m + ".") for m in maps):
            continue
        inner = re.findall(r"(\w+):", value) if value.startswith("{") else []
        if value and not inner:
            keys.add(dotted)
        keys |= {f"{dotted}.{name}" for name in inner}
        if dotted in maps:
            keys.add(dotted)
    table = page(root, "policy.md").partition("\n## Fields\n")[2].partition("\n## ")[0]
    told = re.findall(r"^\| `([\w.]+)` \| (?!Deprecated)", table, re.M)
    return compare("policy.md", "policy key", keys, told)


ENVELOPE = {"apiVersion", "kind", "metadata", "spec", "status", "items", "name", "labels", "uid",
            "resourceVersion", "creationTimestamp", "annotations", "generation", "generateName", "managedFields",
            "finalizers", "ownerReferences", "deletionTimestamp", "deletionGracePeriodSeconds"}


def document_fields(root: Path) -> list[str]:
    """Fields that the decoders of documents have in their tables."""
    others = ("policy.c", "configuration.c", "doors.c", "budget.c", "custom_resource.c")
    sources = [lint.text(p) for p in lint.files(root, (".c",), ("src/wire",))
               if '#include "document.h"' in lint.text(p) and p.name not in others]
    if not sources:
        return []
    keys = {key for s in sources for key in re.findall(r'\{\s*\.key = "(\w+)"', s)}
    first_cells = re.findall(r"^\| (`.*?`) \|", page(root, "resources.md"), re.M)
    return compare("resources.md", "field", keys - ENVELOPE, re.findall(r"`(\w+)`", " ".join(first_cells)))


# --- metrics, routes -------------------------------------------------------------------------


def metrics(root: Path) -> list[str]:
    if code(root, "include/shikiri/base/metrics.h") is None:
        return []
    homes: dict[str, list[str]] = {}
    for path in lint.files(root, (".c", ".h"), ("src", "include/shikiri")):
        for name in set(re.findall(r'"((?:shikiri|process)_[a-z0-9_]+)"', lint.text(path))):
            homes.setdefault(name, []).append(str(path.relative_to(root)))
    told = re.findall(r"^\| `((?:shikiri|process)_[a-z0-9_]+)(?:\{[\w,]+\})?` \|", page(root, "metrics.md"), re.M)
    # Prometheus refuses a page on which a metric stands twice.
    twice = [f"{places[0]}: {name} is written by {places[1]} too"
             for name, places in sorted(homes.items()) if len(places) > 1]
    return twice + compare("metrics.md", "metric", homes, told)


ROUTE = re.compile(r'^\s*(VERB|PROBE|PAGE|SIGN|READ|OWN|STREAM|ASK|WRITE|EMULATE)\((?:"(\w+)",\s*)?"(/[^"]+)",\s*\w+'
                   r'(?:,\s*(?:"([^"]*)"|NULL))?', re.M)
METHODS = {"VERB": "POST", "PROBE": "GET", "PAGE": "GET", "READ": "GET", "OWN": "GET", "STREAM": "GET", "ASK": "POST"}
# Rows whose parameters follow from what they are.
OBJECTS = re.compile(r'^\s*(LIST|SHOW|EDIT|DOCUMENTS)\((?:"([A-Z]+)",\s*)?"(/[^"]+)"', re.M)
OF_LIST, OF_EDIT = "limit|continue|labelSelector", "dryRun|reason"


def object_routes(source: str) -> list[tuple[str, str]]:
    found = []
    for kind, method, path in OBJECTS.findall(source):
        one = path + "/{name}" if kind == "DOCUMENTS" else path
        if kind in ("LIST", "DOCUMENTS"):
            found.append((f"GET {path}", OF_LIST))
        if kind == "SHOW" or kind == "DOCUMENTS":
            found.append((f"GET {one}", ""))
        if kind == "EDIT":
            found.append((f"{method} {path}", OF_EDIT))
        if kind == "DOCUMENTS":
            found.append((f"POST {path}", OF_EDIT))
            found += [(f"{verb} {one}", OF_EDIT) for verb in ("PUT", "PATCH", "DELETE")]
    return found


def document_routes(root: Path) -> str:
    """The rows that routes.c expands from the table of kinds."""
    table = code(root, "include/shikiri/core/document_kinds.h") or ""
    rows = [re.findall(r'"([^"]*)"', row) for row in re.findall(r'X\([A-Z_]+,([^)]*)\)', table)]
    return "".join(f'\nDOCUMENTS("/{texts[3]}"' for texts in rows)


def told_routes(text: str) -> dict[str, str]:
    """`GET, PUT /COLLECTION` is a row for each of the methods and each of the collections."""
    rows = re.findall(r"^\| `([A-Z, ]+) (/\S*)` \|(.*)", text, re.M)
    collections = re.findall(r"`(/[\w-]+)`", "".join(re.findall(r"the\s+collections\s(.*?)\n\n", text, re.S)))
    return {f"{method} {path.replace('/COLLECTION', collection)}": told for methods, path, told in rows
            for method in methods.split(", ") for collection in collections or ["/COLLECTION"]}


def routes(root: Path) -> list[str]:
    source = code(root, "src/http/routes.c")
    if source is None:
        return []
    found = [(f"{METHODS.get(kind, method)} {path}", query)
             for kind, method, path, query in ROUTE.findall(source)] + object_routes(source + document_routes(root))
    rows = told_routes(page(root, "api.md"))
    findings = compare("api.md", "route", [r[0] for r in found], rows)
    for route, query in found:
        findings += [f"{REFERENCE}/api.md: {route} lacks its parameter `{name}`"
                     for name in query.split("|")
                     if name and route in rows and f"`{name}`" not in rows[route]]
    return findings


def check(root: Path) -> list[str]:
    parts = (reasons, reason_parts, other_codes, configuration, policy_keys, document_fields, metrics, routes)
    return [finding for part in parts for finding in part(root)]


if __name__ == "__main__":
    lint.main(check)
