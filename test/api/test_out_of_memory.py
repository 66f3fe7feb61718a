"""Both programs say so when memory runs out."""
import os
import subprocess

import pytest

from harness import PROGRAM
from test_cli import CTL

# AddressSanitizer cannot start under a limit on the address space, but has a limit of its own.
ASAN_LIMIT = "allocator_may_return_null=1:max_allocation_size_mb=32:log_path=stderr"


@pytest.mark.parametrize("command", [[CTL, "assess", "-f"], [PROGRAM, "--check", "--ledger", ":memory:", "--snapshot"]],
                         ids=["shikirictl", "shikirid"])
def test_out_of_memory_is_reported(tmp_path, command):
    snapshot = tmp_path / "large.json"
    snapshot.touch()
    os.truncate(snapshot, 200_000_000)
    limit = [] if b"__asan_init" in CTL.read_bytes() else ["prlimit", "--as=150000000"]
    done = subprocess.run([*limit, *command, snapshot], capture_output=True, text=True, timeout=60, check=False,
                          env={"PATH": os.environ["PATH"], "ASAN_OPTIONS": ASAN_LIMIT})
    assert (done.returncode, done.stderr[-16:]) == (71, ": out of memory\n")
