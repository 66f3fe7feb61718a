"""A checkout that has the real scripts, but installs nothing. Its suites arm64 and macos only log their runs."""
import shutil
import subprocess
import sys

import lint
import pytest


@pytest.fixture
def checkout(tmp_path):
    for name in (".ci/run", ".gitignore", "deploy/packages.txt", "test/packages.txt", "test/run.sh", "test/tally.py",
                 "test/durations.py", "deploy/demo.sh", "deploy/suggest-container.sh", ".python-version"):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        shutil.copy(lint.TOP / name, tmp_path / name)
    for name, body in (("deploy/install-packages.sh", ""), ("deploy/venv.sh", f"echo '{sys.prefix}/bin'"),
                       ("test/arm64.sh", "echo arm64 >>build-logs/ran"),
                       ("test/macos.sh", 'echo macos >>build-logs/ran; eval "$THEN"')):
        (tmp_path / name).write_text(f"#!/bin/sh\n{body}\n")
        (tmp_path / name).chmod(0o755)
    (tmp_path / "build-logs").mkdir()
    subprocess.run(["git", "init", "-q"], cwd=tmp_path, check=True)
    return tmp_path
