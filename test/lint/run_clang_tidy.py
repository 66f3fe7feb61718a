#!/usr/bin/env python3
"""clang-tidy 14 over the product's sources. Wants a build directory that was set up with clang:
on one of gcc's, every warning flag that clang doesn't know is an error. Tests are checked too, unless
exempt.txt lists them.

    run_clang_tidy.py BUILD-DIR
"""
import shutil
import sys
from pathlib import Path

import analysis
import lint


def main() -> int:
    if len(sys.argv) != 2:
        sys.exit("usage: run_clang_tidy.py BUILD-DIR")
    if not shutil.which("clang-tidy-14"):
        print("skipped: clang-tidy-14 is missing (package clang-tidy-14)")
        return lint.SKIP
    return analysis.run("clang-tidy-14", [Path(__file__), *lint.files(lint.TOP, (".clang-tidy",))],
                        lint.product(Path(sys.argv[1]), with_tests=True),
                        lambda database, source: ["-quiet", "-p", database.parent, source])


if __name__ == "__main__":
    sys.exit(main())
