#!/usr/bin/env python3
"""Make a manual page of what a program says with --help, which it makes of its tables.

    man.py PROGRAM VERSION PAGE
"""
import re
import subprocess
import sys
from pathlib import Path

FLAG = re.compile(r"^ +(?:-(\w), )?--([a-z-]+)(?: (\S+))? +(.*)")
COMMAND = re.compile(r"^  ([a-z][a-z-]*) +\S")
HELP = re.compile(r"(.*?)\n\nUsage: (.*?)\n(?:\n(?!Flags:)([A-Z][a-z ]+:\n.*?)\n)?\nFlags:\n(.*?)\n(?:\n(.*))?", re.S)
# What the help leaves to the manual.
MORE = {
    "shikirictl": "",
    "shikirid": r""".SH SIGNALS
.TP
.B SIGTERM, SIGINT
Finish the requests in progress, for at most 10 seconds, and exit.
.TP
.B SIGHUP
Reload the policy, documents, tokens and certificates. If a file is invalid, log an error and keep its previous version.
.SH EXIT STATUS
0 after a clean shutdown, otherwise as in
.IR sysexits.h :
64 usage, 65 bad data, 66 input missing, 69 API server unreachable, 74 I/O error, 75 ledger held by another process,
77 permission, 78 bad configuration.
""",
}
OTHER = {"shikirictl": ("1", "shikirid", "8"), "shikirid": ("8", "shikirictl", "1")}


def roff(text: str) -> str:
    for plain, escaped in (("\\", r"\e"), ("-", r"\-"), ("'", r"\(aq"), ("`", r"\(ga")):
        text = text.replace(plain, escaped)
    return r"\&" + text if text.startswith(".") else text


def said(program: str, *words: str) -> str:
    return subprocess.run([program, *words], check=True, capture_output=True, text=True, timeout=60).stdout


def body(text: str) -> str:
    """Flags as a list, examples unfilled, all else as paragraphs."""
    lines = []
    for line in text.splitlines():
        flag = FLAG.match(line)
        if flag:
            letter, name, value, told = flag.groups()
            shown = (rf"\-{letter}\fR, \fB" if letter else "") + roff("--" + name)
            lines += [".TP", rf"\fB{shown}\fR" + (rf" \fI{roff(value)}\fR" if value else ""), roff(told)]
        elif line.startswith("  shikiri"):
            lines += [".nf", roff(line), ".fi"]
        elif line.strip():
            lines.append(roff(line.strip()))
        elif lines and lines[-1] != ".PP":
            lines.append(".PP")
    return ("\n".join(lines) + "\n").replace(".PP\n.TP", ".TP").replace(".fi\n.nf\n", "").removesuffix(".PP\n")


def sentence(text: str) -> str:
    return text[0].upper() + text[1:] + ("" if text[-1] in "?.)" else ".")


def command(program: str, name: str) -> str:
    told = said(program, "help", name).partition("\nGlobal flags:")[0].replace("\nFlags:\n", "\n")
    summary, usage, rest = re.fullmatch(r"\S+: ([^\n]*)\n\nUsage: \S+ ([^\n]*)\n(.*)", told, re.S).groups()
    return f'.SS "{roff(usage.strip())}"\n{body(sentence(summary) + chr(10) + rest)}'


def page(program: str, version: str) -> str:
    name = Path(program).name
    section, other, its_section = OTHER[name]
    first, usage, commands, flags, notes = HELP.fullmatch(said(program, "--help")).groups("")
    notes, _, examples = notes.partition("Examples:\n")
    return "".join([
        f'.TH {name.upper()} {section} "" "shikiri {version}" shikiri\n',
        f".SH NAME\n{name} \\- {roff(first.removeprefix(name).strip().removeprefix('is ').rstrip('.'))}\n",
        f".SH SYNOPSIS\n{roff(usage)}\n",
        f".SH DESCRIPTION\n{body(notes)}" if notes else "",
        ".SH COMMANDS\n" if commands else "",
        *(command(program, found[1]) for line in commands.splitlines()
          if (found := COMMAND.match(line)) and found[1] != "help"),
        f".SH OPTIONS\n{body(flags)}",
        MORE[name],
        f".SH EXAMPLES\n{body(examples)}",
        f".SH SEE ALSO\n.BR {other} ({its_section})\n"])


def main(argv: list[str]) -> int:
    if len(argv) != 4:
        print("usage: man.py PROGRAM VERSION PAGE", file=sys.stderr)
        return 64
    Path(argv[3]).write_text(page(argv[1], argv[2]), encoding="utf-8")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv))
