#!/usr/bin/env python3
"""The memory of a start after 1 and after 1,000 edits of a tenant with 9,500 overrides. Takes about ten minutes and 5 GB of disk.

Each start follows a kill, so it also verifies the journal since the last checkpoint. It exits with 1 above the budget.
"""
import argparse
import contextlib
import sys
import tempfile
import time

import bench
import daemon as daemons
import scale
from daemon import Daemon
from postgres import Postgres

OVERRIDES = 9500
BUDGET_MIB = 32
NODE = {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "n"}}


def apply(daemon: Daemon, weight: int) -> None:
    """Changes one override. The ledger gets the same rows as from a PATCH, which takes longer."""
    overrides = {f"student-{i}": {"quota": {"gpuEquivalents": {"ceiling": 2}}, "weight": 2} for i in range(OVERRIDES)}
    overrides["student-0"] = {"weight": weight}
    tenant = scale.document("Tenant", "course", {"namespaces": ["hub"], "subtenants": {"byLabel": "user", "overrides": overrides}})
    assert daemon.admin.post(scale.API + "/apply", tenant).status == 200


def measure(ledger: str, n_edits: int, writer: str | None) -> tuple[float, float, float]:
    """The peak MiB and the seconds of a start, and the peak MiB once the first page of the audit log was read too."""
    with tempfile.TemporaryDirectory(prefix="shikiri-bench-") as folder:
        daemon = Daemon(folder, [NODE], args=["--ledger", ledger or f"{folder}/ledger.db"])
        program = daemon.argv[0]
        daemon.argv[0] = writer or program
        daemon.start()
        try:
            for i in range(1 + n_edits):
                apply(daemon, 1 + i)
        finally:
            daemon.kill()
        daemon.argv[0] = program
        began = time.monotonic()
        with daemon:
            start = bench.resident_mib(daemon, "VmHWM"), time.monotonic() - began
            assert daemon.admin.get(scale.API + "/audit").status == 200
            return (*start, bench.resident_mib(daemon, "VmHWM"))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--edits", type=int, default=1000)
    parser.add_argument("--writer", help="the shikirid that makes the edits, such as that of an earlier release")
    parser.add_argument("--postgres", action="store_true")
    options = parser.parse_args()
    daemons.START_S = 600  # the migration of an older ledger copies gigabytes
    peaks = []
    with Postgres() if options.postgres else contextlib.nullcontext() as server:
        for n_edits in (1, options.edits):
            peak, seconds, audit = measure(server.database() if server else "", n_edits, options.writer)
            print(f"{n_edits:5} edits: a start takes {peak:.0f} MiB and {seconds:.1f} s; with GET /audit, {audit:.0f} MiB", flush=True)
            peaks.append(peak)
    return int(peaks[1] - peaks[0] > BUDGET_MIB)


if __name__ == "__main__":
    sys.exit(main())
