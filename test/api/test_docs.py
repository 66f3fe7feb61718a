"""The manual's commands run and print what the pages show.

A `yaml NAME` block is a file. A `console` block holds commands and their output, in which whitespace is
flexible and an ellipsis matches any text.
A page that does not start shikirid uses the reference site, which the quick start starts last.
"""
import re
import shlex
import subprocess
import time

import pytest

import harness
from printed import matches
from test_cli import ctl

DOCS = harness.ROOT / "docs"
# Plans are made in the background, so these may not show the previous command's effect at once.
READS_A_PLAN = re.compile(r"shikirictl (get (waiting|reclaims|workloads)|explain pod|top)\b")
STARTS = re.compile(r"^shikirid ((?:.*\\\n)*.*) &$", re.M)
RESTART = "\nkill $! && wait $!\n"
PAGES = sorted(str(path.relative_to(DOCS)) for path in DOCS.rglob("*.md") if "\n```console\n" in path.read_text())


def daemon_of(text, tmp_path):
    """shikirid as the text runs it, but on free ports."""
    own = STARTS.findall(text)
    flags = own[0] if own else STARTS.findall((DOCS / "guide/quickstart.md").read_text())[-1]
    return harness.Daemon(tmp_path, snapshot=None, args=shlex.split(flags.replace("\\\n", "")))


def wait_for_usage(daemon):
    """Pods are charged per second, so a report omits those that have only just started."""
    def groups(path, key):
        return {(row["tenant"], row[key]) for row in daemon.admin.get(harness.API + path).json()["items"]}

    deadline = time.monotonic() + 60
    while not groups("/allocations", "quotaClass") <= groups("/usage?by=tenant,class", "class"):
        assert time.monotonic() < deadline
        time.sleep(0.05)


def run(command, daemon):
    command = command.replace("http://127.0.0.1:8443", daemon.extender.url)
    program, *args = shlex.split(command.replace("http://127.0.0.1:8444", daemon.admin.url))
    if program == "curl":
        return subprocess.run([program, "--noproxy", "*", *args], capture_output=True, text=True, check=True,
                              timeout=60).stdout
    assert program == "shikirictl"
    if args[0] == "usage":
        wait_for_usage(daemon)
    result = ctl(*args, server=daemon.admin.url)
    assert result.status == (1 if args[0] in ("diff", "doctor") else 0), (command, result)
    return result.out


def check_examples(text, daemon, tmp_path):
    for name, content in re.findall(r"^```yaml (\S+)\n(.*?)^```", text, re.M | re.S):
        (tmp_path / name).write_text(content)
    consoles = "\n".join(re.findall(r"^```console\n.*?^```", text, re.M | re.S))
    examples = re.findall(r"^\$ (.*?)\n(.*?)(?=^\$ |^```)", consoles, re.M | re.S)
    assert examples
    for command, shown in examples:
        printed = run(command, daemon)
        deadline = time.monotonic() + 60
        while READS_A_PLAN.match(command) and not matches(shown, printed) and time.monotonic() < deadline:
            time.sleep(0.05)
            printed = run(command, daemon)
        assert matches(shown, printed), f"$ {command}\n{printed}"


@pytest.mark.parametrize("page", PAGES)
def test_commands_print_what_the_page_shows(page, tmp_path, monkeypatch):
    (tmp_path / "deploy").symlink_to(harness.ROOT / "deploy")
    (tmp_path / "build").mkdir()
    monkeypatch.chdir(tmp_path)
    for text in (DOCS / page).read_text().split(RESTART):
        with daemon_of(text, tmp_path) as daemon:
            check_examples(text, daemon, tmp_path)


def test_reference_of_commands_is_current():
    generated = subprocess.run([DOCS / "generate-commands.py", harness.BUILD], capture_output=True, text=True,
                               check=True, timeout=600).stdout
    assert "\n### dry-run\n" in generated
    assert (DOCS / "reference/commands.md").read_text() == generated, "run the command in the page's first line"
