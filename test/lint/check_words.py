#!/usr/bin/env python3
"""No text in the tree has a nameless to-do note, or an issue number in place of the fact."""
import re
from pathlib import Path

import lint

# Written so that this file doesn't contain what it looks for.
RULES = (
    (r"(?i)\bissue" + r" tracker\b|\bissue" + r" #?\d+\b", "points to an issue, says nothing itself"),
    (r"\b(?:TO" + r"DO|FIX" + r"ME|XX" + r"X)\b(?!\(\w+\): \S)", "wanted TO" + "DO(name): what"),
)
BINARY = (".png", ".ico", ".db", ".gz", ".woff2", ".svg")


def check(root: Path) -> list[str]:
    findings = []
    for path in lint.files(root):
        if path.suffix in BINARY or "corpus" in path.parts:
            continue
        for number, line in enumerate(lint.text(path).splitlines(), 1):
            findings += [f"{path.relative_to(root)}:{number}: {why}: {found[0]}"
                         for pattern, why in RULES if (found := re.search(pattern, line))]
    return findings


if __name__ == "__main__":
    lint.main(check)
