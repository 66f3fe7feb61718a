#!/usr/bin/env python3
"""Select meson tests by name prefix, and print their names or the files that they need built.

    targets.py names|files BUILD-DIR PREFIX...

A prefix that starts with "!" leaves tests out.
"""
import json
import os
import sys
from pathlib import Path


def main() -> None:
    what, build, *prefixes = sys.argv[1:]
    info = Path(build, "meson-info")
    left_out = tuple(prefix[1:] for prefix in prefixes if prefix.startswith("!"))
    tests = [test for test in json.loads((info / "intro-tests.json").read_text(encoding="utf-8"))
             if test["name"].startswith(tuple(prefixes)) and not test["name"].startswith(left_out)]
    if not tests:
        sys.exit(f"targets.py: {build} has no test that starts with one of {prefixes}")
    if what == "names":
        print(*(test["name"] for test in tests), sep="\n")
        return
    needed = {target for test in tests for target in test["depends"]}
    for target in json.loads((info / "intro-targets.json").read_text(encoding="utf-8")):
        if target["id"] in needed:
            print(os.path.relpath(target["filename"][0], Path(build).resolve()))


if __name__ == "__main__":
    main()
