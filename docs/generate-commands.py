#!/usr/bin/env python3
"""Print docs/reference/commands.md, from the help of both programs.

    generate-commands.py BUILD_DIRECTORY
"""
import re
import subprocess
import sys
from pathlib import Path

INTRODUCTION = """\
<!-- Generated: docs/generate-commands.py build > docs/reference/commands.md -->
# Commands and flags

This is the `--help` of [shikirid](#shikirid), [shikirictl](#shikirictl) and each of its commands, without the examples.
[Configuration](configuration.md) and [Notes on shikirictl](cli.md) have the details that the help leaves out.
"""


def help_of(*command: str) -> str:
    text = subprocess.run([*command, "--help"], check=True, capture_output=True, text=True, timeout=60).stdout
    text = re.sub(r"\n(Examples|Global flags):\n(  .*\n)+", "", text)
    return re.sub(r" +$", "", text.strip(), flags=re.M)


def page(build: Path) -> str:
    daemon, cli = (str(build / "cmd" / name / name) for name in ("shikirid", "shikirictl"))
    overview = help_of(cli)
    commands = sorted(set(re.findall(r"^  ([a-z][a-z-]*) ", overview, re.M)) - {"help"})
    sections = {"## shikirid": help_of(daemon), "## shikirictl": overview,
                **{f"### {name}": help_of(cli, name) for name in commands}}
    return INTRODUCTION + "".join(f"\n{title}\n\n```text\n{text}\n```\n" for title, text in sections.items())


def main(argv: list[str]) -> int:
    if len(argv) != 2:
        print("usage: generate-commands.py BUILD_DIRECTORY", file=sys.stderr)
        return 64
    sys.stdout.write(page(Path(argv[1])))
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv))
