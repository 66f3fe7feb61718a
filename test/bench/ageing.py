#!/usr/bin/env python3
"""Starts, reports and a failover on an old ledger, with the daemon from SHIKIRI_BUILD.

    make_ledger year.db 365
    ageing.py [--postgres] year.db

It works on a copy. --postgres needs the sqlite3 program, and loads that copy into a temporary server.
"""
import argparse
import concurrent.futures
import contextlib
import dataclasses
import http.client
import json
import os
import shutil
import sqlite3
import subprocess
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

import bench
import scale
import sizing
from daemon import Daemon
from fakeapi import FakeApi
from postgres import Postgres, program

GPUS = 500
PATIENCE_S = 1800
EVER = "from=2020-01-01"
MONTH = time.strftime("from=%Y-%m-%d", time.gmtime(time.time() - 30 * 86400))
REPORTS = {
    "Verification for doctor": ["/ledger/verify?recent=true"],
    "Bill by tenant, 30 days": [f"/usage?{MONTH}"],
    "Waste, 30 days": [f"/waste?{MONTH}"],
    "Waste, all days": [f"/waste?{EVER}"],
    "Bill by workload, 30 days": [f"/usage?{MONTH}&by=workload"],
    "Six of those at once": [f"/usage?{MONTH}&by=workload"] * 6,
}


def copy_table(file: Path, table: str, columns: list[tuple[str, str]], uri: str) -> None:
    """The generator's text has no tabs, line breaks or backslashes to escape."""
    values = ", ".join(rf"'\\x' || hex({name})" if kind == "BLOB" else name for name, kind in columns)
    export = ["sqlite3", "-tabs", "-nullvalue", r"\N", str(file), f"SELECT {values} FROM {table}"]
    steps = [f"TRUNCATE {table}", f"ALTER TABLE {table} DISABLE TRIGGER USER", f"COPY {table} FROM STDIN FREEZE",
             f"ALTER TABLE {table} ENABLE TRIGGER USER", f"ANALYZE {table}"]
    with subprocess.Popen(export, stdout=subprocess.PIPE) as rows:
        subprocess.run([program("psql"), "-Xq", "-c", ";".join(steps), uri],
                       stdin=rows.stdout, check=True)
    assert rows.returncode == 0


def load(file: Path, uri: str, folder: Path) -> None:
    """`shikirid copy-ledger` would also verify the source and read the copy back."""
    Daemon(folder, [bench.gpu_node(0)], args=["--ledger", uri]).start().stop()  # creates the tables, and stores a policy
    with contextlib.closing(sqlite3.connect(file)) as database:
        names = database.execute("SELECT name FROM sqlite_schema WHERE type = 'table'").fetchall()
        tables = {name: database.execute("SELECT name, type FROM pragma_table_info(?)", [name]).fetchall()
                  for name, in names if name == "policy_revisions" or database.execute(f"SELECT 1 FROM {name}").fetchone()}
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        list(pool.map(lambda name: copy_table(file, name, tables[name], uri), tables))


def spent(pid: int) -> tuple[float, int]:
    """CPU seconds and bytes read from files, by a process and its former children."""
    ticks = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:15]
    return sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK"), int(Path(f"/proc/{pid}/io").read_text().split()[1])


def spent_with_children(pid: int) -> list[tuple[float, int]]:
    """A child that ends meanwhile moves into its parent's figures, so the reading is then repeated."""
    while True:
        parent = spent(pid)
        children = subprocess.run(["pgrep", "-P", str(pid)], capture_output=True, check=False).stdout.split()
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            parts = [parent, *(spent(int(child)) for child in children)]
            if spent(pid) == parent:
                return parts


def get(daemon: Daemon, path: str) -> bytes:
    with contextlib.closing(http.client.HTTPConnection(daemon.admin.host, timeout=PATIENCE_S)) as connection:
        connection.request("GET", scale.API + path)
        response = connection.getresponse()
        assert response.status == 200, response.read()
        return response.read()


def await_ready(daemon: Daemon) -> None:
    deadline = time.monotonic() + PATIENCE_S
    while "\nshikiri_ready 1" not in daemon.admin.get("/metrics").text:
        assert time.monotonic() < deadline, daemon.log()
        time.sleep(0.5)


@dataclasses.dataclass
class Meter:
    """Prints a row for each step. The database server's CPU time and reads are included."""

    server_pids: list[int]

    def total(self, daemon: Daemon) -> tuple[float, int]:
        running = [daemon.process.pid] if daemon.process and daemon.process.poll() is None else []
        parts = [*map(spent, running), *(part for pid in self.server_pids for part in spent_with_children(pid))]
        return sum(part[0] for part in parts), sum(part[1] for part in parts)

    @contextlib.contextmanager
    def step(self, name: str, daemon: Daemon) -> Iterator[None]:
        began, before = time.monotonic(), self.total(daemon)
        yield
        after = self.total(daemon)
        print(f"| {name} | {after[0] - before[0]:.1f} | {(after[1] - before[1]) / 1e6:.0f} "
              f"| {bench.resident_mib(daemon, 'VmHWM'):.0f} | {time.monotonic() - began:.1f} |", flush=True)


def measure_one(daemon: Daemon, meter: Meter) -> None:
    with meter.step("Start", daemon):
        await_ready(daemon.start())
    daemon.kill()
    with meter.step("Start after kill -9", daemon):
        await_ready(daemon.start())
    for name, paths in REPORTS.items():
        with meter.step(name, daemon), concurrent.futures.ThreadPoolExecutor(len(paths)) as pool:
            list(pool.map(lambda path: get(daemon, path), paths))
    daemon.stop()


def measure_failover(leader: Daemon, standby: Daemon, meter: Meter) -> None:
    await_ready(leader.start())
    standby.start()
    with meter.step("Failover after kill -9", standby):
        leader.kill()
        await_ready(standby)
    report = json.loads(get(standby, "/ledger/verify?recent=true"))
    assert report["sound"] and report["allocations"] == GPUS, report


def measure(ledger: str, folder: Path, meter: Meter) -> None:
    print("| Step | CPU, s | Read, MB | Peak memory so far, MiB | Wall, s |\n" + "|---" * 5 + "|")
    with FakeApi() as api, contextlib.ExitStack() as stack:
        sizing.Cluster(api, GPUS)
        flags = ["--kubeconfig", str(api.write_kubeconfig(folder / "kubeconfig")), "--auth", "none", "--ledger", ledger]

        def new_daemon(*more: str) -> Daemon:
            daemon = Daemon(tempfile.mkdtemp(dir=folder), None, sizing.tenants(GPUS), args=[*flags, *more])
            stack.callback(daemon.kill)
            return daemon

        measure_one(new_daemon(), meter)
        if meter.server_pids:
            lease = ("--lease", "shikiri-system/leader")
            measure_failover(new_daemon(*lease), new_daemon(*lease), meter)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--postgres", action="store_true")
    parser.add_argument("ledger", type=Path)
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="shikiri-bench-") as folder:
        if not arguments.postgres:
            measure(shutil.copy(arguments.ledger, folder), Path(folder), Meter([]))
            return
        with Postgres(shared_buffers="128MB", wal_level="minimal", max_wal_senders=0, autovacuum="off") as server:
            uri = server.database()
            load(arguments.ledger, uri, Path(folder))
            measure(uri, Path(folder), Meter([server.process.pid]))


if __name__ == "__main__":
    main()
