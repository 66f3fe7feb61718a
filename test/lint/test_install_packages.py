"""deploy/install-packages.sh removes nothing. Its apt-get is a stand-in that makes the real one simulate a small system."""
import os
import re
import shutil
import subprocess

import lint
import pytest

GNUTLS, OPENSSL = "libcurl4-gnutls-dev", "libcurl4-openssl-dev"
RELATIONS = {GNUTLS: f"Conflicts: {OPENSSL}\n", OPENSSL: f"Conflicts: {GNUTLS}\n", "users-library": f"Depends: {OPENSSL}\n",
             "tool": "", "rival": "Conflicts: tool\n"}


def records(names, fields):
    return "".join(f"Package: {name}\nVersion: 1\nArchitecture: all\nMaintainer: a\nDescription: a\n{RELATIONS[name]}{fields}\n\n"
                   for name in names)


def install(root, installed, *wanted):
    """Returns the script's result, and apt's steps, such as "Inst tool" or "Remv rival"."""
    for name in ("apt.conf.d", "preferences.d", "sources.list.d", "lists/partial", "bin"):
        (root / name).mkdir(parents=True)
    (root / "Packages").write_text(records(RELATIONS, "Filename: a.deb\nSize: 1"))
    (root / "status").write_text(records(installed, "Status: install ok installed"))
    (root / "sources.list").write_text(f"deb [trusted=yes] file:{root} ./\n")
    (root / "apt.conf").write_text(f'Dir {{ Etc "{root}"; State "{root}"; State::status "{root}/status"; Cache "{root}"; Log "{root}"; }};\n')
    (root / "steps").touch()
    apt = shutil.which("apt-get")
    for name, body in (("apt-get", f'case " $* " in *" install "*) {apt} --simulate "$@" | tee -a {root}/steps;; *) {apt} "$@";; esac'),
                       ("dpkg-query", f'{shutil.which("dpkg-query")} --admindir={root} "$@"'), ("sudo", '"$@"')):
        (root / "bin" / name).write_text(f"#!/bin/bash\nset -o pipefail\n{body}\n")
        (root / "bin" / name).chmod(0o755)
    done = subprocess.run([lint.TOP / "deploy/install-packages.sh", *wanted], text=True, capture_output=True, check=False,
                          env={"PATH": f"{root}/bin:{os.environ['PATH']}", "APT_CONFIG": f"{root}/apt.conf"})
    return done, sorted(re.findall(r"^(?:Inst|Remv) \S+", (root / "steps").read_text(), re.M))


@pytest.mark.parametrize("installed, added", [([], [GNUTLS, "tool"]), ([GNUTLS], ["tool"]), ([OPENSSL, "users-library"], ["tool"])])
def test_either_flavour_of_libcurl_is_accepted(tmp_path, installed, added):
    (curl,) = re.findall(r"^libcurl.*", (lint.TOP / "deploy/packages.txt").read_text(), re.M)
    done, steps = install(tmp_path, installed, curl, "tool")
    assert (done.returncode, steps) == (0, [f"Inst {name}" for name in added]), done


def test_a_conflict_is_left_to_the_user(tmp_path):
    done, steps = install(tmp_path, ["rival"], "tool")
    assert (done.returncode, steps) == (1, [])
    assert "rival" in done.stderr and "could not install: tool" in done.stderr


def test_no_unattended_installation_may_remove_a_package():
    found = subprocess.check_output(["git", "grep", "-E", r"apt.* install .*(-y|--yes)\b", "--", ":!test/lint"], cwd=lint.TOP, text=True)
    assert [line for line in found.splitlines() if "--no-remove" not in line] == []
