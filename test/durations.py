#!/usr/bin/env python3
"""Print "SECONDS NAME" for each test whose duration a suite reported.

    durations.py LOG    the output of pytest --durations or go test -v, or meson's JSON test log
"""
import collections
import json
import re
import sys
from pathlib import Path

PYTEST = re.compile(r"^(?P<seconds>[\d.]+)s (?:setup|call|teardown) +(?P<name>.+)$", re.M)
GO = re.compile(r"^--- (?:PASS|FAIL): (?P<name>\S+) \((?P<seconds>[\d.]+)s\)$", re.M)


def main() -> None:
    log = Path(sys.argv[1])
    text = log.read_text(encoding="utf-8", errors="replace")
    seconds: dict[str, float] = collections.defaultdict(float)
    if log.suffix == ".json":
        for run in map(json.loads, filter(None, text.split("\n"))):
            seconds[run["name"].rpartition(" / ")[2]] += run["duration"]
    else:
        for match in (*PYTEST.finditer(text), *GO.finditer(text)):
            seconds[match["name"][:120]] += float(match["seconds"])
    for name, took in seconds.items():
        print(f"{took:.1f} {name}")


if __name__ == "__main__":
    main()
