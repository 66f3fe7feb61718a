"""What shells and kubectl offer after `shikirictl`, asked as they ask: real shells on a terminal."""
import contextlib
import json
import os
import pathlib
import pty
import select
import shutil
import signal
import socket
import subprocess
import time

import pytest

import harness
from test_cli import CTL, ctl, example_daemon
from test_cli_errors import fake  # a fixture

WAIT_S = 20


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    one = example_daemon(tmp_path_factory.mktemp("example"))
    yield one.admin.url
    one.stop()


def complete(*words, server=None):
    """The choices, and whether names of files may stand there."""
    result = ctl("__complete", *words, server=server)
    assert (result.status, result.err) == (0, "")
    *choices, last = result.lines()
    assert last in (":0", ":4")
    return [choice.partition("\t")[0] for choice in choices], last == ":0"


@pytest.mark.parametrize("words,choices", [
    (["ge"], ["get"]),
    (["help", "unc"], ["uncordon"]),
    (["--server", "http://x:1", "exp"], ["explain", "export"]),
    (["get", "t"], ["tenants", "trust-domains"]),
    (["get", "allocations", "--no"], ["--node", "--no-headers"]),
    (["get", "nodes", "--no"], ["--no-headers"]),
    (["get", "nodes", "-o", "j"], ["json"]),
    (["apply", "-o", ""], ["table", "json", "yaml", "name"]),
    (["get", "nodes", "--output=j"], ["json"]),
    (["edit", "trust"], ["trust-domain"]),
    (["explain", "reason", "QuotaC"], ["QuotaCeiling"]),
    (["explain", ""], ["pod", "reason"]),
    (["ledger", "verify", ""], []),
    (["scheduler-config", "--topology", ""], ["second", "default"]),
    (["frobnicate", ""], []),
    (["get", "--frobnicate", ""], []),
    (["create", "tenant", ""], []),
])
def test_choices_from_the_tables(words, choices):
    assert complete(*words, server="http://127.0.0.1:1") == (choices, False)


@pytest.mark.parametrize("words", [["apply", "-f", ""], ["ledger", "backup", ""], ["get", "nodes", "--ca="]])
def test_files(words):
    assert complete(*words) == ([], True)


@pytest.mark.parametrize("words,choices", [
    (["get", "tenant", ""], ["hosting", "language", "vision"]),
    (["describe", "node", "gpu-rtx"], ["gpu-rtx-01"]),
    (["move", "namespace", "vision-l"], ["vision-lab"]),
    (["get", "allocations", "--tenant=v"], ["vision"]),
    (["explain", "pod", "vision-lab/render-"],
     ["vision-lab/render-hq", "vision-lab/render-preview", "vision-lab/render-turntable"]),
    (["evict", "vision-lab/render-"], ["vision-lab/render-turntable"]),
])
def test_names_from_the_daemon(server, words, choices):
    assert complete(*words, server=server) == (choices, False)


def test_names_that_a_shell_would_run(fake):
    fake.reply = (200, {}, b'{"items": [{"metadata": {"name": "$(reboot)"}}, {"metadata": {"name": "a\\u001b[2Jb"}},'
                           b' {"metadata": {"name": "fine"}}]}')
    assert complete("get", "tenant", "", server=fake.url) == (["fine"], False)


def is_running(pid):
    """One that nobody has buried has no command line any more."""
    try:
        return bool(pathlib.Path("/proc", str(pid), "cmdline").read_bytes())
    except FileNotFoundError:
        return False


def test_nobody_waits_long(tmp_path):
    """For a server that never answers, or for the way to one."""
    with socket.create_server(("127.0.0.1", 0)) as silent:
        assert complete("get", "tenant", "", server=f"http://127.0.0.1:{silent.getsockname()[1]}") == ([], False)
    kubectl = tmp_path / "kubectl"
    kubectl.write_text("#!/bin/sh\necho $$ > \"$0.pid\"\nexec sleep 600\n")
    kubectl.chmod(0o755)
    (tmp_path / "config").write_text(json.dumps({
        "apiVersion": "v1", "kind": "Config", "current-context": "c",
        "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}],
        "clusters": [{"name": "c", "cluster": {"server": "https://127.0.0.1:1"}}],
        "users": [{"name": "u", "user": {"token": "t"}}]}))
    result = ctl("__complete", "--context", "c", "get", "tenant", "",
                 env={"PATH": f"{tmp_path}:{os.environ['PATH']}", "KUBECONFIG": str(tmp_path / "config")}, timeout=20)
    assert (result.status, result.out, result.err) == (0, ":4\n", "")
    until = time.monotonic() + WAIT_S
    pid = int((tmp_path / "kubectl.pid").read_text())
    while is_running(pid) and time.monotonic() < until:
        time.sleep(0.05)
    assert not is_running(pid)


# --- shells ----------------------------------------------------------------------------------------


@pytest.fixture
def place(tmp_path):
    """A folder for PATH with the program under its names."""
    for name in ("shikirictl", "kubectl-shikiri"):
        (tmp_path / name).symlink_to(CTL.resolve())
    shutil.copy(harness.ROOT / "cmd" / "shikirictl" / "kubectl_complete-shikiri", tmp_path)
    return tmp_path


def environment(place, server):
    return {**os.environ, "PATH": f"{place}:{os.environ['PATH']}", "HOME": str(place), "SHIKIRI_SERVER": server,
            "TERM": "dumb", "LC_ALL": "C.UTF-8", "PS1": "ready> "}


def needs(shell):
    if not shutil.which(shell):
        pytest.skip(f"{shell} isn't installed (test/packages.txt)")


class Terminal:
    """Somebody who types, and waits for what the shell shows."""

    def __init__(self, argv, env):
        self.seen = b""
        self.pid, self.end = pty.fork()
        if self.pid == 0:
            os.execvpe(argv[0], argv, env)

    def type(self, text):
        self.seen = b""
        os.write(self.end, text.encode())

    def expect(self, text):
        until = time.monotonic() + WAIT_S
        while text.encode() not in self.seen and time.monotonic() < until:
            if select.select([self.end], [], [], 0.2)[0]:
                self.seen += os.read(self.end, 4096)
        assert text.encode() in self.seen, self.seen.decode(errors="replace")

    def close(self):
        with contextlib.suppress(ProcessLookupError):
            os.kill(self.pid, signal.SIGKILL)
        os.waitpid(self.pid, 0)
        os.close(self.end)


SHELLS = {
    "bash": (["bash", "--norc", "--noprofile", "-i"], ""),
    "zsh": (["zsh", "-f", "-i"], "autoload -Uz compinit; compinit -u -D; "),
}


@pytest.mark.parametrize("shell", SHELLS)
def test_tab(shell, place, server):
    needs(shell)
    argv, before = SHELLS[shell]
    (place / "tenants.yaml").touch()
    terminal = Terminal(argv, environment(place, server))
    try:
        terminal.expect("ready> ")
        terminal.type(f"cd {place}; {before}source <(shikirictl completion {shell}); echo load''ed\n")
        terminal.expect("loaded")
        terminal.expect("ready> ")
        for typed, completed in [("get quo\t", "get quotas "), ("get tenant la\t", "get tenant language "),
                                 (f"--server {server} get tenant ho\t", "get tenant hosting "),
                                 ("get allocations --tenant=vi\t", "--tenant=vision "),
                                 ("apply -f tena\t", "-f tenants.yaml ")]:
            terminal.type("shikirictl " + typed)
            terminal.expect(completed)
            terminal.type("\x15")  # takes the line away
    finally:
        terminal.close()


def test_fish(place, server):
    needs("fish")
    (place / "tenants.yaml").touch()
    for typed, choice in [("get quo", "quotas"), ("get tenant la", "language"),
                          ("get allocations --tenant=vi", "--tenant=vision"), ("apply -f tena", "tenants.yaml"),
                          ("get tenant ", "hosting")]:
        done = subprocess.run(["fish", "--no-config", "-c",
                               f"shikirictl completion fish | source; complete -C 'shikirictl {typed}'"],
                              env=environment(place, server), cwd=place, capture_output=True, timeout=60, check=True)
        assert choice in [line.partition("\t")[0] for line in done.stdout.decode().splitlines()], done


def test_kubectl(place, server):
    """It runs a program of that name, with the words and the one that is typed."""
    done = subprocess.run(["kubectl_complete-shikiri", "get", "tenant", "v"], env=environment(place, server),
                          capture_output=True, timeout=60, check=True)
    assert done.stdout == b"vision\n:4\n"


def test_other_shells():
    assert ctl("completion").status == 64
    assert ctl("completion", "tcsh").status == 64
