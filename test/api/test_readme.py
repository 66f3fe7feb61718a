"""The README's calls work when they are pasted into a shell after the demo. Only their ports differ."""
import contextlib
import json
import os
import re
import shlex
import shutil
import socket
import subprocess
import sys
import time
from datetime import datetime

import pytest
import yaml

import harness
import ports
from fake_clock import DATES, FakeClock, needs_fake_clock
from live import eventually
from printed import matches
from test_cli import ctl

SECTIONS = dict(part.split("\n", 1) for part in (harness.ROOT / "README.md").read_text().split("\n## "))
SECTION = SECTIONS["Call the API"]
START = re.search(r"`(.*?)`", SECTION)[1]
CALLS = re.findall(r"^(curl .*?\n# (.*?))$", SECTION, re.M | re.S)
CTL = "build/cmd/shikirictl/shikirictl"
TEMPORARY = "temporary files"


def write_script(path, body):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/bash\n{body}\n")
    path.chmod(0o755)


@pytest.fixture
def shell(tmp_path):
    """Runs commands in a checkout that is already built, on a system that has curl only once it is asked to install it."""
    shutil.copytree(harness.ROOT / "deploy", tmp_path / "deploy")
    (tmp_path / "meson.build").touch()
    (tmp_path / "bin").mkdir()
    (tmp_path / TEMPORARY).mkdir()
    for name in os.listdir("/usr/bin"):
        if name not in ("curl", "shikirictl"):
            (tmp_path / "bin" / name).symlink_to(f"/usr/bin/{name}")
    write_script(tmp_path / "deploy/install-packages.sh", f'[[ " $* " != *" curl "* ]] || ln -s {shutil.which("curl")} bin')
    write_script(tmp_path / "deploy/venv.sh", f"echo {shlex.quote(sys.prefix)}/bin")
    with ports.reserve() as first, ports.reserve() as second:
        extender, admin = (f"127.0.0.1:{held.getsockname()[1]}" for held in (first, second))
        # shikirid rejects a repeated flag, so this fails unless the demo leaves it on its default ports.
        programs = {"cmd/shikirid/shikirid": f"--listen {extender} --admin-listen {admin}", "cmd/shikirictl/shikirictl": f"--server http://{admin}"}
        for program, flags in programs.items():
            write_script(tmp_path / "build" / program, f'exec {shlex.quote(str(harness.BUILD.resolve() / program))} {flags} "$@"')
        (tmp_path / "build/build.ninja").write_text(f"build {' '.join(programs)}: phony\n")

        def run(command, status=0):
            done = subprocess.run(["bash", "-c", command.replace("127.0.0.1:8443", extender).replace("127.0.0.1:8444", admin)],
                                  cwd=tmp_path, env={"PATH": f"{tmp_path}/bin", "TMPDIR": tmp_path / TEMPORARY, "HOME": tmp_path},
                                  stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120, check=False)
            assert done.returncode == status, done
            return done

        yield run


@pytest.fixture
def hints(shell, tmp_path):
    """Starts the simulation, yields what that prints, and stops it with the command in the last line."""
    printed = shell(START).stdout
    yield printed
    shell(printed.splitlines()[-1])
    assert not list((tmp_path / TEMPORARY).iterdir())


def test_the_four_calls_print_what_the_readme_shows(shell, hints):
    assert len(CALLS) == 4
    for command, shown in CALLS:
        printed = shell(command).stdout
        assert matches(shown, printed) and printed.endswith("\n"), f"{command}\n{printed}"
    assert "l40s-3" in shell(re.search(r".* dry-run .*", hints)[0]).stdout


@pytest.mark.usefixtures("hints")
def test_nothing_looks_broken_after_the_calls(shell):
    """The site disguises its shared GPUs on purpose, as NVIDIA's defaults do."""
    for command, _ in CALLS:
        shell(command)
    findings = json.loads(shell(f"{CTL} doctor -o json", status=1).stdout)["findings"]
    assert [one["id"] for one in findings if one["severity"] != "note"] == ["SharedDisguised"]
    nodes = json.loads(shell(f"{CTL} get nodes -o json").stdout)["items"]
    assert {(node["status"]["state"], node["status"]["ready"]) for node in nodes} == {("Ready", True)}


def follow_demo(shell, clock, flag):
    """Returns what the demo and the commands that it suggests print, without ports."""
    def run(command):
        return shell(shlex.join([*clock.prefix, "bash", "-o", "pipefail", "-ec", command])).stdout

    # A demo that fails leaves shikirid running too.
    story, hints = run(f"deploy/demo.sh {flag} 2>&1 || true").split("\nNext, ")
    try:
        assert "results differ" not in story
        # What `top pods` and `waste` print depends on how many scrapes there have been.
        commands = re.findall(rf"^  (?:export|{CTL}) (?!top pods|waste).*", hints.replace("\\\n", ""), re.M)
        assert any(" dry-run " in command for command in commands)
        # The queue remembers the plans that it made between the demo's binds, so only the columns up to AGE are fixed.
        commands = [command + " | tr -s ' ' | cut -d ' ' -f 1-6 | sort" * (" get waiting " in command) for command in commands]
        printed = story + run("\n".join(commands))
        if flag == "--site":
            assert all(matches(shown, run(command)) for command, shown in CALLS)
        return re.sub(r"127.0.0.1:\d+", "", printed)
    finally:
        if flag:
            shell(hints.splitlines()[-1])
            eventually(lambda: not is_listening(re.search(r"admin API at http://(.*):(\d+)", story).groups()), "shikirid stops")


def is_listening(address):
    with contextlib.suppress(ConnectionError), socket.create_connection(address):
        return True
    return False


@needs_fake_clock
@pytest.mark.parametrize("flag", ["", "--keep", "--site"])
def test_the_demo_and_its_next_steps_print_the_same_on_any_date(shell, tmp_path, flag):
    if flag != "--site":  # These demos choose free ports themselves.
        shutil.rmtree(tmp_path / "build/cmd")
        (tmp_path / "build/cmd").symlink_to(harness.BUILD.resolve() / "cmd")
    early, late = (follow_demo(shell, FakeClock(tmp_path, now), flag) for now in DATES.values())
    assert early == late


@pytest.mark.usefixtures("hints")
def test_a_second_simulation_says_that_the_port_is_taken(shell):
    said = shell(START, status=1).stderr
    assert "already in use" in said and "earlier simulation" in said


@pytest.mark.usefixtures("hints")
def test_the_ages_of_the_pods_count_from_now(shell):
    waiting = json.loads(shell("curl 127.0.0.1:8444/apis/shikiri.dev/v1/waiting").stdout)["items"]
    ages = [time.time() - datetime.fromisoformat(pod["since"]).timestamp() for pod in waiting]
    assert ages and all(0 < age < 7200 for age in ages)


@pytest.mark.usefixtures("hints")
def test_the_pod_binds_once_it_is_created_as_the_quick_start_says(shell):
    route = re.search(r"`POST (.*?)`", (harness.ROOT / "docs/guide/quickstart.md").read_text())[1]
    pod = json.loads((harness.ROOT / "deploy/example/site/extender-args.json").read_text())["Pod"]
    shell(f"curl --fail 127.0.0.1:8444{route} --json '{json.dumps(pod)}'")
    bind = {f"Pod{key}": pod["metadata"][key.lower()] for key in ("Namespace", "Name", "UID")} | {"Node": "l40s-3"}
    assert json.loads(shell(f"curl 127.0.0.1:8443/scheduler/v1/bind --json '{json.dumps(bind)}'").stdout) == {"Error": ""}


def test_the_demo_starts_only_one_cluster(shell):
    assert "either --site or --large" in shell(START + " --large", status=64).stderr


def test_the_extenders_lines_are_those_that_the_command_prints():
    section = SECTIONS["Register the extender"].replace("CLUSTER-IP", "127.0.0.1").replace("\\\n", "")
    command = re.search(r"^shikirictl (scheduler-config .*)", section, re.M)[1]
    (shown,) = yaml.safe_load(re.search(r"^(extenders:\n.*?)^```", section, re.M | re.S)[1])["extenders"]
    (printed,) = yaml.safe_load(ctl(*shlex.split(command), "--snapshot", harness.ROOT / "deploy/example/cluster.json").out)["extenders"]
    assert shown == {key: value for key, value in printed.items() if key in shown or key.endswith("Verb")}
