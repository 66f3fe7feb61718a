"""The manual pages: what --help says, in a form that man takes without a complaint."""
import re
import shlex
import shutil
import subprocess
import sys

import pytest

import harness
from test_cli import CTL

PROGRAMS = [CTL, harness.PROGRAM]


def said(*argv):
    return subprocess.run(list(map(str, argv)), check=True, capture_output=True, timeout=60).stdout.decode()


@pytest.fixture
def page(request, tmp_path):
    path = tmp_path / "page"
    said(sys.executable, harness.ROOT / "cmd" / "man.py", request.param, "1.2.3", path)
    return path


@pytest.mark.parametrize("page", PROGRAMS, indirect=True)
def test_it_is_sound(page):
    if not shutil.which("mandoc"):
        pytest.skip("mandoc isn't installed (test/packages.txt)")
    done = subprocess.run(["mandoc", "-T", "lint", "-W", "warning", page], capture_output=True, timeout=60, check=False)
    findings = [line for line in done.stdout.decode().splitlines() if "missing date" not in line]
    assert not findings and ".SH OPTIONS" in page.read_text()


@pytest.mark.parametrize("page,program", [(program, program) for program in PROGRAMS], indirect=["page"])
def test_every_flag_is_in_it(page, program):
    text = page.read_text().replace("\\-", "-")
    flags = re.findall(r"^ +(?:-\w, )?(--[a-z-]+)", said(program, "--help"), re.M)
    assert len(flags) > 10
    assert [flag for flag in flags if f"\\fB{flag}\\fR" not in text] == []


@pytest.mark.parametrize("page", [CTL], indirect=True)
def test_every_verb_is_in_it(page):
    text = page.read_text().replace("\\-", "-")
    verbs = re.findall(r"^  ([a-z-]+) ", said(CTL, "help").partition("\nFlags:")[0], re.M)
    assert re.findall(r'^\.SS "([a-z-]+)', text, re.M) == [verb for verb in verbs if verb != "help"]
    assert "\\fB--ceiling\\fR \\fIAMOUNT\\fR\nLimit the tenant to this amount, or unlimited\n" in text


def test_every_command_has_examples_with_valid_flags():
    verbs = re.findall(r"^  ([a-z-]+) ", said(CTL, "help").partition("\nFlags:")[0], re.M)
    for verb in sorted(set(verbs) - {"help"}):
        text = said(CTL, "help", verb)
        examples = re.findall(r"^  shikirictl ([^>\n]+)", text, re.M)
        assert examples and "(null)" not in text, verb
        for example in examples:
            words = shlex.split(example)
            form = [word for word in words[1:2] if not word.startswith("-")]
            shown = said(CTL, *words, "--help")
            assert shown == said(CTL, "help", verb, *form)
            assert all(f" {word}" in shown.partition("\nExamples:")[2].partition("\n\n")[2]
                       for word in words if re.fullmatch("--?[a-z][a-z-]*", word)), example
