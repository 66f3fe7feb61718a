#!/usr/bin/env python3
"""The memory that 20,000 PersistentVolumeClaims and their volumes add to shikirid. Takes about two minutes.

The daemon from SHIKIRI_BUILD watches a fake API server with 1,000 nodes. It exits with 1 above the budget.
"""
import json
import statistics
import sys
import tempfile
import time
import uuid
from pathlib import Path

import bench
import scale

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "api"))
import storage
from daemon import Daemon
from fakeapi import FakeApi

NODES = 1000
CLAIMS = 20_000
ROUNDS = 3
BUDGET_MIB = 10
SETTLE_S = 2


def claim_and_volume(index: int, kind: str) -> list[dict]:
    """With names as long as those of a StatefulSet and a CSI provisioner."""
    name, namespace = f"pvc-{uuid.UUID(int=index)}", f"team-{index % 50}"
    volume = storage.volume(name, f"zone-{index % 3}")
    if kind == "local":
        term, = volume["spec"]["nodeAffinity"]["required"]["nodeSelectorTerms"]
        term["matchExpressions"][0].update(key="kubernetes.io/hostname", values=[f"gpu-node-{index % NODES:04}"])
    return [storage.claim(f"workspace-notebook-{index}", namespace, volumeName=name, storageClassName=kind,
                          accessModes=["ReadWriteOnce"]), volume]


def knows_the_claim(daemon: Daemon) -> bool:
    pod = bench.pod(0, scale.GPU) | {"apiVersion": "v1", "kind": "Pod"}
    pod["metadata"]["namespace"] = "team-0"
    pod["spec"]["volumes"] = storage.mounts("workspace-notebook-0")
    answer = daemon.admin.post(scale.API + "/dry-runs", pod)
    return answer.status == 200 and "PersistentVolumeClaims" not in json.dumps(answer.json()["caveats"])


def resident_mib(api: FakeApi) -> tuple[float, float]:
    """At rest once everything is listed, and at the peak."""
    with tempfile.TemporaryDirectory(prefix="shikiri-bench-") as folder:
        flags = ["--kubeconfig", str(api.write_kubeconfig(f"{folder}/kubeconfig")), "--auth", "none", "--ledger", ":memory:"]
        with Daemon(folder, None, json.dumps(scale.document("Tenant", "team", {"namespaces": ["team-0"]})), args=flags) as daemon:
            api.wait_watching("nodes", "persistentvolumeclaims", "persistentvolumes", timeout=300)
            time.sleep(SETTLE_S)
            sizes = bench.resident_mib(daemon), bench.resident_mib(daemon, "VmHWM")
            assert knows_the_claim(daemon)
            api.drop_watches()
            return sizes


def measure(kind: str | None) -> tuple[float, float]:
    with FakeApi() as api:
        api.create_all(bench.gpu_node(i) for i in range(NODES))
        api.create_all(item for i in range(CLAIMS if kind else 1) for item in claim_and_volume(i, kind or "zonal"))
        rounds = [resident_mib(api) for _ in range(ROUNDS)]
    return statistics.median(rest for rest, _ in rounds), statistics.median(peak for _, peak in rounds)


def main() -> int:
    base_rest, base_peak = measure(None)
    print(f"With one claim: {base_rest:.1f} MiB at rest, {base_peak:.1f} MiB at the peak\n")
    print("| Volumes | Added at rest | Added at the peak |\n|---|---|---|")
    added = []
    for kind in ("zonal", "local"):
        rest, peak = measure(kind)
        added.append(rest - base_rest)
        print(f"| {kind} | {rest - base_rest:.1f} MiB | {peak - base_peak:.1f} MiB |")
    return int(max(added) > BUDGET_MIB)


if __name__ == "__main__":
    sys.exit(main())
