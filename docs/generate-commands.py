#!/usr/bin/env python3
"""Print docs/reference/commands.md, from the help of both programs.

    generate-commands.py BUILD_DIRECTORY
"""
import re
import subprocess
import sys
from collections import Counter
from pathlib import Path

INTRODUCTION = """\
<!-- Generated: docs/generate-commands.py build > docs/reference/commands.md -->
# Commands and flags

This is the `--help` of [shikirid](#shikirid), [shikirictl](#shikirictl) and each of its commands, without the examples.
[Configuration](configuration.md) and [Notes on shikirictl](cli.md) have the details that the help leaves out.
A flag without a description is one of the [common flags](#common-flags).
"""
GROUP = re.compile(r"^(\w.*):\n((?:  [a-z].*\n)+)\n", re.M)
FLAG = re.compile(r"^( +-\S+(?: \S+)*)  +\S.*", re.M)


def help_of(*command: str) -> str:
    text = subprocess.run([*command, "--help"], check=True, capture_output=True, text=True, timeout=60).stdout
    text = re.sub(r"\n(Examples|Global flags):\n(  .*\n)+", "", text)
    return re.sub(r" +$", "", text.strip(), flags=re.M)


def section(title: str, text: str) -> str:
    return f"\n{title}\n\n```text\n{text}\n```\n"


def page(build: Path) -> str:
    """Links replace the list of commands, and a flag of three or more commands is described once."""
    daemon, cli = (str(build / "cmd" / name / name) for name in ("shikirid", "shikirictl"))
    overview = help_of(cli)
    groups = {title: re.findall(r"^  (?!help )(\S+)", rows, re.M) for title, rows in GROUP.findall(overview)}
    helps = {name: help_of(cli, name).removeprefix(f"{name}: ") for names in groups.values() for name in names}
    uses = Counter(flag[0] for text in helps.values() for flag in FLAG.finditer(text))
    common = [line for line, count in uses.items() if count >= 3]

    parts = [INTRODUCTION, section("## shikirid", help_of(daemon)),
             section("## shikirictl", GROUP.sub("", overview)), "\n"]
    for title, names in groups.items():
        parts.append(f"- {title}: " + ", ".join(f"[{name}](#{name})" for name in names) + "\n")
    parts.append(section("### Common flags", "\n".join(common)))
    for name, text in sorted(helps.items()):
        parts.append(section(f"### {name}", FLAG.sub(lambda flag: flag[1] if flag[0] in common else flag[0], text)))
    return "".join(parts)


def main(argv: list[str]) -> int:
    if len(argv) != 2:
        print("usage: generate-commands.py BUILD_DIRECTORY", file=sys.stderr)
        return 64
    sys.stdout.write(page(Path(argv[1])))
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv))
