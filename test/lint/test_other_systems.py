"""The README's two commands on systems other than Debian. They build a project of one file with the real meson."""
import os
import re
import shutil
import subprocess

import lint
import pytest

DEMO = ["deploy/demo.sh"]
TESTS = ["test/run.sh", "--suite", "sim-kept"]
(CONTAINER,) = re.findall(r"`(docker run .*?)`", (lint.TOP / "README.md").read_text())


def write_project(checkout, meson="", source=""):
    (checkout / "meson.build").write_text(f"project('a', 'c')\n{meson}\nsubdir('test/sim')\n")
    (checkout / "meson_options.txt").write_text((lint.TOP / "meson_options.txt").read_text())
    (checkout / "test/sim").mkdir()
    (checkout / "test/sim/meson.build").write_text("executable('sim', 'main.c')\n")
    (checkout / "test/sim/main.c").write_text(source + "\nint main(void) { return 0; }\n")


def run(checkout, *command, **env):
    return subprocess.run(command, cwd=checkout, text=True, check=False, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          env={"PATH": f"{checkout}:{os.environ['PATH']}", "CCACHE_DISABLE": "1", **env})


@pytest.mark.parametrize("command", [DEMO, TESTS])
def test_macos_is_pointed_to_a_container(checkout, command):
    write_project(checkout)
    (checkout / "uname").write_text("#!/bin/sh\necho Darwin\n")
    (checkout / "uname").chmod(0o755)
    (checkout / "old-bash").write_text("enable -n mapfile\n")
    done = run(checkout, *command, BASH_ENV=checkout / "old-bash")
    assert done.returncode == 1 and "Linux" in done.stdout and CONTAINER in done.stdout, done.stdout


@pytest.mark.parametrize("command, library, version", [(DEMO, "libcurl", "7.81.0"), (DEMO, "sqlite3", "3.37.2"), (TESTS, "jansson", "2.13.1")])
def test_an_old_library_is_named(checkout, command, library, version):
    write_project(checkout, meson=re.search(rf"dependency\('{library}'.*", (lint.TOP / "meson.build").read_text())[0])
    (checkout / f"{library}.pc").write_text(f"Name: {library}\nDescription: Ubuntu 22.04's\nVersion: {version}\n")
    done = run(checkout, *command, PKG_CONFIG_PATH=checkout)
    assert done.returncode == 1 and re.search(f"{library}.*{version}", done.stdout) and CONTAINER in done.stdout, done.stdout


def write_script(path, body):
    path.write_text(f"#!/bin/sh\n{body}\n")
    path.chmod(0o755)


@pytest.mark.parametrize("command", [DEMO, TESTS])
@pytest.mark.parametrize("python, found", [("echo 3.9.18", "3.9.18"), ("echo 3.14.8", "3.14.8"), ("exit 127", "missing")])
def test_an_old_python_is_named(checkout, command, python, found):
    write_project(checkout)
    shutil.copy(lint.TOP / "deploy/venv.sh", checkout / "deploy")
    write_script(checkout / "python3", python)
    done = run(checkout, *command)
    assert done.returncode == 1 and f"needs Python 3.15 or later, but python3 is {found}." in done.stdout, done.stdout
    assert CONTAINER in done.stdout


@pytest.mark.parametrize("command", [DEMO, TESTS])
def test_an_old_compiler_is_named(checkout, command):
    """build-essential installs Debian's GCC, which is older than 16."""
    write_project(checkout)
    (checkout / "meson.build").write_text((lint.TOP / "meson.build").read_text())
    (checkout / "cc").symlink_to("/usr/bin/gcc")
    done = run(checkout, *command)
    assert done.returncode == 1 and "needs GCC 16 or Clang 22, but the compiler is gcc 1" in done.stdout, done.stdout
    assert "CC=clang-22" in done.stdout and CONTAINER in done.stdout


@pytest.mark.parametrize("command", [DEMO, TESTS])
def test_the_containers_compiler_is_installed(checkout, command):
    write_project(checkout)
    write_script(checkout / "deploy/install-packages.sh", 'echo "$@"; exit 1')
    assert "clang-22" not in run(checkout, *command).stdout.split()
    assert "clang-22" in run(checkout, *command, CC=re.search(r"CC=(\S+)", CONTAINER)[1]).stdout.split()


@pytest.mark.parametrize("suite, program, prints, needed", [("e2e", "go", "go version go1.26.8 linux/amd64", "Go 1.27"),
                                                            ("linters", "node", "v18.19.0", "Node.js 26")])
def test_an_old_tool_of_a_suite_is_named(checkout, suite, program, prints, needed):
    write_script(checkout / program, f"echo {prints}")
    done = run(checkout, "test/run.sh", "--suite", suite)
    assert done.returncode == 1 and f"need {needed} or later" in done.stdout, done.stdout


def test_the_container_builds_what_its_host_could_not(checkout, tmp_path_factory):
    write_project(checkout, source='#include "newer.h"')
    assert CONTAINER in run(checkout, *TESTS).stdout
    mounted = checkout.rename(tmp_path_factory.mktemp("container") / "src")
    (mounted / "test/sim/newer.h").touch()
    done = run(mounted, *TESTS)
    assert done.returncode == 0, done.stdout


def test_a_warning_fails_every_run_but_the_plain_one(checkout):
    write_project(checkout, source="#warning deprecated")
    assert run(checkout, *TESTS).returncode == 0
    for flags, env in (([], {"CI": "true"}), (["--quick"], {}), (["--ci"], {}), (["--full"], {})):
        done = run(checkout, *TESTS, *flags, **env)
        assert done.returncode == 1 and "error: #warning" in done.stdout and CONTAINER not in done.stdout, done.stdout
    assert run(checkout, *TESTS).returncode == 0


def test_the_tiers_share_a_build_without_warnings(checkout):
    write_project(checkout)
    built = set()
    for flags in (["--quick"], [], ["--ci"]):
        assert run(checkout, *TESTS, *flags).returncode == 0
        built.add((checkout / "build-test/test/sim/sim").stat().st_mtime_ns)
    assert len(built) == 1
