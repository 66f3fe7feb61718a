#!/usr/bin/env python3
"""Markdown tables render: each has a header, rows of one width, and a blank line after it."""
import re
from collections.abc import Iterator
from pathlib import Path

import lint
from check_links import prose

TABLE = re.compile(r"(?:^ *\|.*\n)+(?P<after>.*)", re.M)
DELIMITER = re.compile(r"(\| *:?-+:? *)+\|?")


def width(row: str) -> int:
    """An unescaped pipe separates cells, even in inline code."""
    return len(re.sub(r"\\.", "x", row).removeprefix("|").removesuffix("|").split("|"))


def faults(text: str) -> Iterator[tuple[int, str]]:
    for table in TABLE.finditer(text + "\n"):
        first = lint.line_of(text, table.start())
        rows = [row.strip() for row in text[table.start():table.start("after")].splitlines()]
        if len(rows) < 2 or not DELIMITER.fullmatch(rows[1]):
            yield first, "table rows without a header"
            continue
        for line, row in enumerate(rows, first):
            if width(row) != width(rows[0]):
                yield line, f"{width(row)} cells in a table of {width(rows[0])} columns"
        if table["after"].strip():
            yield first + len(rows), "no blank line after the table"


def check(root: Path) -> list[str]:
    return [f"{page.relative_to(root)}:{line}: {fault}"
            for page in lint.files(root, (".md",)) for line, fault in faults(prose(page))]


if __name__ == "__main__":
    lint.main(check)
