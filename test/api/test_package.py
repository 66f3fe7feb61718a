"""`meson install`, the Debian package, the image's files and the workflows."""
import json
import os
import shutil
import subprocess
import sys

import pytest

import harness
from daemon import BUILD

IMAGE = harness.ROOT / "deploy" / "image"
BUILD_DEB = harness.ROOT / "deploy" / "deb" / "build.sh"
FILES = ["sbin/shikirid", "bin/shikirictl", "bin/kubectl-shikiri", "share/man/man1/shikirictl.1*",
         "share/man/man8/shikirid.8*", "share/bash-completion/completions/shikirictl", "share/zsh/*/_shikirictl",
         "share/fish/vendor_completions.d/shikirictl.fish", "share/shikiri/policies/strict.yaml",
         "share/shikiri/example/workloads/sweep-job.yaml"]
compiles_everything = pytest.mark.skipif(os.environ.get("SHIKIRI_TEST_FULL") != "1",
                                         reason="compiles everything; needs SHIKIRI_TEST_FULL=1")


def run(*command, **options):
    result = subprocess.run(command, capture_output=True, text=True, timeout=1800, check=False, **options)
    assert result.returncode == 0, result.stdout[-4000:] + result.stderr[-4000:]
    return result.stdout


def assert_complete(prefix):
    assert [name for name in FILES if not list(prefix.glob(name))] == []
    output = run(prefix / "share/shikiri/demo.sh", cwd="/", env={"PATH": "/usr/bin:/bin"})
    assert "TrustBoundary" in output and f"{prefix}/bin/shikirictl dry-run" in output


@compiles_everything
def test_meson_install_from_a_clone_runs_the_example(tmp_path):
    clone = tmp_path / "clone"
    run("git", "clone", harness.ROOT, clone)
    run("meson", "setup", "build", "--buildtype=plain", "-Dtests=false", f"--prefix={tmp_path}/prefix", cwd=clone)
    run("meson", "install", "-C", "build", cwd=clone)
    clone.rename(tmp_path / "moved")
    assert_complete(tmp_path / "prefix")


@compiles_everything
def test_the_package_runs_the_example(tmp_path):
    run(BUILD_DEB, "out dir", cwd=tmp_path, env=os.environ | {"DEB_BUILD_OPTIONS": "noopt"})
    (package,) = (tmp_path / "out dir").iterdir()
    assert "libmicrohttpd" in run("dpkg-deb", "--field", package, "Depends")
    run("dpkg-deb", "--extract", package, tmp_path / "root")
    assert_complete(tmp_path / "root/usr")
    assert not (tmp_path / "root/usr/lib/debug").exists()


@pytest.mark.parametrize("args", [[], [""], ["--push"], ["a", "b"]])
def test_the_package_script_needs_one_directory(args):
    result = subprocess.run([BUILD_DEB, *args], capture_output=True, text=True, check=False)
    assert result.returncode == 64 and result.stderr.startswith("usage:")


def test_workflows_pass_actionlint():
    actionlint = run(harness.ROOT / "test" / "tool.sh", "actionlint").strip()
    workflows = list((harness.ROOT / ".github" / "workflows").iterdir())
    assert workflows and run(actionlint, *workflows) == ""


def make_rootfs(root, tmp_path, offered):
    """Runs rootfs.sh with an apt whose only source offers this version of SQLite. Returns stderr."""
    arch = run("dpkg", "--print-architecture").strip()
    for name in ("apt.conf.d", "preferences.d", "sources.list.d", "lists/partial"):
        (tmp_path / name).mkdir(parents=True, exist_ok=True)
    repository = tmp_path / f"repository-{offered}"
    repository.mkdir()
    (repository / "Packages").write_text(
        f"Package: libsqlite3-0\nVersion: {offered}\nArchitecture: {arch}\nFilename: x.deb\nSize: 1\n")
    (tmp_path / "sources.list").write_text(f"deb [trusted=yes] file:{repository} ./\n")
    (tmp_path / "apt.conf").write_text(
        f'Dir::Etc "{tmp_path}"; Dir::Cache "{tmp_path}"; Dir::State::Lists "{tmp_path}/lists";')
    env = os.environ | {"APT_CONFIG": str(tmp_path / "apt.conf")}
    run("apt-get", "update", env=env)
    result = subprocess.run([IMAGE / "rootfs.sh", root, BUILD], capture_output=True, text=True, check=False, env=env)
    assert result.returncode == 0, result.stderr
    return result.stderr


def test_the_image_lists_its_packages_and_warns_of_updates(tmp_path):
    version, source = run("dpkg-query", "-Wf", "${Version} ${source:Package}=${source:Version}", "libsqlite3-0").split()
    assert make_rootfs(tmp_path / "current", tmp_path, "1") == ""
    assert f"libsqlite3-0: {version} -> 99\n" in make_rootfs(tmp_path / "stale", tmp_path, "99")

    doc = tmp_path / "current/usr/share/doc/shikiri"
    components = json.loads((doc / "sbom.cdx.json").read_text())["components"]
    libraries = {one["name"]: one for one in components if one["type"] == "library"}
    assert set(libraries) == {path.name for path in (tmp_path / "current/var/lib/dpkg/status.d").iterdir()}
    assert libraries["libsqlite3-0"]["version"] == version
    assert "&upstream=sqlite3%40" in libraries["libsqlite3-0"]["purl"]
    assert source in (doc / "SOURCES").read_text().splitlines()


@pytest.mark.parametrize("args, status, text", [
    (["--arch", "riscv64"], 64, "amd64 or arm64"),
    (["--arch", "arm64", "--build", "build"], 64, "leave out --arch"),
    (["--sbom", "missing"], 73, "does not exist"),
])
def test_the_image_script_checks_its_arguments_first(tmp_path, args, status, text):
    result = subprocess.run([IMAGE / "build.sh", "out.tar", *args], capture_output=True, text=True, check=False,
                            cwd=tmp_path)
    assert result.returncode == status and text in result.stderr


def compile_below(top):
    """Builds a project of one file with compile.sh. Its sysroot is this machine's, so apt has nothing to fetch."""
    program = "executable('{}', '../../main.c', dependencies: dependency('libpq'))"
    files = {"meson.build": "project('small', 'c')\nsubdir('cmd/shikirid')\nsubdir('cmd/shikirictl')",
             "meson_options.txt": "option('tests', type: 'boolean')",
             "main.c": "#include <libpq-fe.h>\nint main(void) { return !PQlibVersion(); }",
             **{f"cmd/{name}/meson.build": program.format(name) for name in ("shikirid", "shikirictl")},
             "deploy/packages.txt": "", "deploy/install-packages.sh": "#!/bin/sh",
             "deploy/venv.sh": f"#!/bin/sh\necho '{sys.prefix}/bin'", "bin/apt-get": "#!/bin/sh\necho file:/none"}
    for name, text in files.items():
        (top / name).parent.mkdir(parents=True, exist_ok=True)
        (top / name).write_text(text + "\n")
        (top / name).chmod(0o755)
    shutil.copytree(IMAGE, top / "deploy/image")
    (top / "out/sysroot").mkdir(parents=True)
    for name in ("usr", "lib", "lib64"):
        (top / "out/sysroot" / name).symlink_to(f"/{name}")
    arch = subprocess.check_output(["dpkg", "--print-architecture"], text=True).strip()
    return subprocess.run([top / "deploy/image/compile.sh", arch, "out"], cwd=top, env={"PATH": "bin:" + os.environ["PATH"]},
                          capture_output=True, text=True, errors="replace", check=False)


@pytest.mark.parametrize("folder", ["two words (1)", "Téléchargements"])
def test_the_image_compiles_below_a_space_or_an_accent(tmp_path, folder):
    result = compile_below(tmp_path / folder)
    assert result.returncode == 0 and (tmp_path / folder / "out/meson/cmd/shikirid/shikirid").exists(), result


@pytest.mark.parametrize("character", ",:'\"\\")
def test_the_image_build_refuses_a_path_that_its_tools_would_split(tmp_path, character):
    result = compile_below(tmp_path / f"a{character}b")
    assert result.returncode == 64 and "Move the checkout" in result.stderr
