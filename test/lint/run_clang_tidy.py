#!/usr/bin/env python3
"""clang-tidy 22 over the product's sources. Wants a build directory that was set up with clang:
on one of gcc's, every warning flag that clang doesn't know is an error. Tests are checked too, unless
exempt.txt lists them.

The checks clang-analyzer-* take 30 times as long as all others. They run on the most recently changed
files, or with SHIKIRI_TEST_FULL=1 on all.

    run_clang_tidy.py BUILD-DIR
"""
import os
import subprocess
import sys
from pathlib import Path

import analysis
import lint

RECENT_FILES = 30


def recently_changed(root: Path, commands: list[dict], limit: int) -> list[dict]:
    """Uncommitted files come first, and then the others by their last commit. Without Git, there are none."""
    names = []
    for query in (["ls-files", "--others", "--exclude-standard"], ["diff", "--name-only", "HEAD"],
                  ["log", "-500", "--format=", "--name-only"]):
        names += subprocess.run(["git", *query], cwd=root, capture_output=True, text=True, check=False).stdout.split("\n")
    by_file = {command["file"]: command for command in commands}
    return [by_file[path] for name in dict.fromkeys(names) if (path := str(root / name)) in by_file][:limit]


def tidy(commands: list[dict], *options: str) -> int:
    return analysis.run("clang-tidy-22", [Path(__file__), *lint.files(lint.TOP, (".clang-tidy",))], commands,
                        lambda database, source: ["-quiet", *options, "-p", database.parent, source])


def main() -> int:
    if len(sys.argv) != 2:
        sys.exit("usage: run_clang_tidy.py BUILD-DIR")
    commands = lint.product(Path(sys.argv[1]), with_tests=True)
    if os.environ.get("SHIKIRI_TEST_FULL") == "1":
        return tidy(commands)
    recent = recently_changed(lint.TOP, commands, RECENT_FILES)
    print(f"clang-analyzer-* runs on the {len(recent)} most recently changed files; --full runs it on all")
    # The analyzer turns -Werror off, so that the compiler's own warnings are no findings.
    status = tidy([command for command in commands if command not in recent], "--checks=-clang-analyzer-*",
                  "--extra-arg=-Wno-error")
    return max(status, tidy(recent)) if recent else status


if __name__ == "__main__":
    sys.exit(main())
