#!/usr/bin/env python3
"""Make a C string of schemas.json, or refuse it: what it refers to has to be there.

    schemas.py schemas.json schemas.c
"""
import json
import re
import sys
from pathlib import Path


def keep_open(schema: dict[str, object]) -> dict[str, object]:
    """Generated Go clients reject a new field of an object that has required ones, unless it is declared open."""
    if isinstance(schema.get("required"), list):
        schema.setdefault("additionalProperties", {})
    return schema


def main(argv: list[str]) -> int:
    if len(argv) != 3:
        print("usage: schemas.py JSON C-FILE", file=sys.stderr)
        return 64
    with open(argv[1], encoding="utf-8") as source:
        schemas = json.load(source, object_hook=keep_open)
    text = json.dumps(schemas, separators=(",", ":"))
    missing = sorted(set(re.findall(r'"#/components/schemas/(\w+)"', text)) - set(schemas))
    if missing:
        print(f"{argv[1]}: error: no schema {', '.join(missing)}", file=sys.stderr)
        return 65
    Path(argv[2]).with_name("schemas.min.json").write_text(text, encoding="ascii")
    with open(argv[2], "w", encoding="utf-8") as target:
        target.write("/* Made by src/http/schemas.py from src/http/schemas.json. */\n"
                     "/* The word __TIME__ makes ccache 4.7 notice a change of the embedded file. */\n"
                     '#include "openapi.h"\n\nconst char shk_schemas[] = {\n#embed "schemas.min.json"\n, 0};\n')
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv))
