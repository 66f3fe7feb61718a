"""Records the ledgers that a release writes, as a fixture for test_ledger_upgrade.py.

    SHIKIRI_BUILD=BUILD-OF-THE-RELEASE python3 test/api/released_ledgers.py COMMIT

Needs libfaketime (Debian: faketime), so that the history spans hours and lies in the past.
"""
import atexit
import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tarfile
import tempfile

import harness
import shapes
from fake_exporter import Exporter, rows
from harness import API
from live import eventually
from postgres import Postgres, program

FIXTURES = harness.ROOT / "test/data/ledgers"
DAY = "2025-01-06"
GPU = "nvidia.com/gpu"
# Name, node and request. All are bound at 08:00; "done-*" pods are deleted at 10:00.
PODS = [
    ("done-cards", "gpu-cards", {GPU: 2}),
    ("done-slice", "gpu-mixed", {"nvidia.com/mig-3g.40gb": 1}),
    ("cards", "gpu-cards", {GPU: 3}),
    ("slices", "gpu-mixed", {"nvidia.com/mig-1g.10gb": 1, "nvidia.com/mig-2g.20gb": 1}),
    ("single", "gpu-single", {GPU: 1}),
    ("shared", "gpu-shared", {GPU + ".shared": 1}),
    ("disguised", "gpu-disguised", {GPU: 1}),
]
POLICY = {"apiVersion": "shikiri.dev/v1", "kind": "Policy",
          "spec": {"sharing": {"spareSoftPools": 7}, "health": {"action": "cordon", "hotFor": "0s"}}}
DOCUMENTS = shapes.DOCUMENTS.replace("  trustDomain: research\n", "  trustDomain: research\n  subtenants: {by: namespace}\n") + """\
---
apiVersion: shikiri.dev/v1
kind: NodePool
metadata: {name: mixed}
spec: {nodeSelector: {matchLabels: {nvidia.com/mig.strategy: mixed}}}
"""
# Each of these nodes has a fault of every kind: four from its exporter, and two conditions.
FAULTY = ("faults-cordoned", "faults-dismissed", "faults-new")
FAULTS = rows(0, DEV_XID_ERRORS=79, DEV_ROW_REMAP_FAILURE=1) + rows(1, DEV_ECC_DBE_VOL_TOTAL=2, DEV_GPU_TEMP=97)
CONDITIONS = [{"type": "AcceleratedHardwareReady", "status": "False"},
              {"type": "XIDErrors", "status": "True", "message": "XID 48"}]


def pod(name, request):
    return shapes.pod(name, request, "vision-serve" if name.startswith("done") else "vision-train",
                      uid=f"uid-{name}", annotations={"shikiri.dev/accept-shared": "true"})


def faulty(name):
    node = shapes.cards(name)
    node["status"]["nodeInfo"] = {"bootID": "first"}
    node["status"]["conditions"] += CONDITIONS
    return node


def cluster():
    foreign = shapes.pod("foreign", {GPU: 1}, "nlp", uid="uid-foreign", nodeName="gpu-cards")
    return [*shapes.CLUSTER, *map(faulty, FAULTY), foreign, *(pod(name, request) for name, _, request in PODS)]


def start(folder, ledger, time, args=()):
    library = next(pathlib.Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"))
    os.environ.update(LD_PRELOAD=str(library), FAKETIME=f"{DAY} {time}", DONT_FAKE_MONOTONIC="1", TZ="UTC",
                      FAKETIME_FORCE_MONOTONIC_FIX="0")
    daemon = harness.Daemon(folder, cluster(), args=["--ledger", str(ledger), *args])
    atexit.register(daemon.kill)
    return daemon.start()


def accepted(response):
    assert response.status < 300, response
    return response


def health(daemon, node):
    status = daemon.admin.get(f"{API}/nodes/{node}").json()["status"]
    return [status["fence"], status.get("gpuFaults", [])]


def record_health(daemon, pages):
    """Leaves one node cordoned, one with its faults dismissed, and one with a new fault besides."""
    eventually(lambda: all(len(health(daemon, node)[1]) == 6 for node in FAULTY), "every fault")
    for node in FAULTY[1:]:
        accepted(daemon.admin.post(f"{API}/nodes/{node}:uncordon-gpu"))
    eventually(lambda: health(daemon, "faults-cordoned")[0], "the cordon")
    pages["faults-new"] += rows(2, DEV_XID_ERRORS=95)
    eventually(lambda: health(daemon, "faults-new")[1], "the new fault")
    return {node: health(daemon, node) for node in FAULTY}


def record(folder, ledger, exporter):
    """Returns the running daemon, and what it served."""
    daemon = start(folder, ledger, "08:00:00")
    accepted(daemon.admin.post(f"{API}/apply", DOCUMENTS, "application/yaml"))
    for name, node, request in PODS:
        reply = daemon.extender.post("/scheduler/v1/bind", shapes.binding(pod(name, request), node))
        assert not reply.json()["Error"], reply
    daemon.stop()

    daemon = start(folder, ledger, "10:00:00", exporter.flags())
    admin = daemon.admin
    for name in ("done-cards", "done-slice"):
        accepted(admin.delete(f"{API}/emulate/pods/vision-serve/{name}"))
    accepted(admin.post(f"{API}/nodes/gpu-mps:cordon-gpu"))
    accepted(admin.put(f"{API}/policy", POLICY, {"If-Match": admin.get(f"{API}/policy").header("ETag")}))
    lists = ("allocations", "tenants", "node-pools")
    return daemon, {"hasPolicy": True, "hasPods": True, "health": record_health(daemon, exporter.pages),
                    **{name: admin.get(f"{API}/{name}").json()["items"] for name in lists}}


def record_sqlite(folder):
    ledger = folder / "stopped.db"
    with Exporter(dict.fromkeys(FAULTY, FAULTS)) as exporter:
        daemon, served = record(folder, ledger, exporter)
        accepted(daemon.admin.post(f"{API}/ledger:backup", {"path": str(folder / "backup.db")}))
        daemon.process.send_signal(signal.SIGSTOP)  # the files are now what a kill would leave
        os.waitpid(daemon.process.pid, os.WUNTRACED)
        for suffix in ("", "-wal"):
            shutil.copy(f"{ledger}{suffix}", folder / f"killed.db{suffix}")
        daemon.process.send_signal(signal.SIGCONT)
        daemon.stop()
    (folder / "served.json").write_text(json.dumps(served))


def record_postgres(folder, uri):
    with Exporter(dict.fromkeys(FAULTY, FAULTS)) as exporter:
        daemon, served = record(folder, uri, exporter)
        daemon.stop()
    (folder / "postgres.json").write_text(json.dumps(served))
    del os.environ["LD_PRELOAD"]
    subprocess.run([program("pg_dump"), "--no-owner", "--file", folder / "postgres.sql", uri], check=True)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch, Postgres() as server:
        record_postgres(pathlib.Path(scratch), server.database())
        record_sqlite(pathlib.Path(scratch))
        with tarfile.open(FIXTURES / f"{sys.argv[1]}.tar.gz", "w:gz") as archive:
            for member in ("served.json", "stopped.db", "backup.db", "killed.db", "killed.db-wal",
                           "postgres.json", "postgres.sql"):
                archive.add(f"{scratch}/{member}", member)
