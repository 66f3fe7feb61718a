#!/usr/bin/env python3
"""Make a table of the page about reason codes, or refuse it: each code needs its meaning, an example and what helps.
It may add what it isn't.

    reasons.py reasons.md reasons.c
"""
import json
import re
import sys
from pathlib import Path

SECTION = re.compile(r"^## (\w+)\n\n(.*?)(?=^##? |\Z)", re.M | re.S)
PARTS = re.compile(r"(.+?)\n\n```\n(.+?)\n```\n\nWhat helps: (.+?)(?:\n\nWhat it isn't: (.+?))?\n+", re.S)


def plain(text: str) -> str:
    """A paragraph a line, links by their text."""
    text = re.sub(r"\[([^]]+)\]\([^)]*\)", r"\1", text)
    return "\n".join(" ".join(paragraph.split()) for paragraph in text.split("\n\n"))


def main(argv: list[str]) -> int:
    if len(argv) != 3:
        print("usage: reasons.py PAGE C-FILE", file=sys.stderr)
        return 64
    text = Path(argv[1]).read_text(encoding="utf-8")
    rows = []
    for section in SECTION.finditer(text):
        parts = PARTS.fullmatch(section[2])
        if not parts:
            line = text.count("\n", 0, section.start()) + 1
            print(f"{argv[1]}:{line}: error: {section[1]} wants its meaning, an example in a block and "
                  "\"What helps: ...\", in this order", file=sys.stderr)
            return 65
        meaning, example, helps, is_not = parts.groups("")
        fields = (section[1], plain(meaning), " ".join(example.split()), plain(helps), plain(is_not))
        rows.append("    {" + ",\n     ".join(json.dumps(field, ensure_ascii=False) for field in fields) + "},\n")
    Path(argv[2]).write_text("/* Made by cmd/shikirictl/reasons.py from docs/reference/reasons.md. */\n"
                             '#include "reasons.h"\n\nconst struct cli_reason cli_reasons[] = {\n' + "".join(rows)
                             + "    {NULL, NULL, NULL, NULL, NULL},\n};\n", encoding="utf-8")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv))
