#!/usr/bin/env python3
"""The memory that 20,000 Jobs add to shikirid. Takes about two minutes.

The daemon from SHIKIRI_BUILD watches a fake API server with 1,000 nodes. It exits with 1 above the budget.
"""
import json
import statistics
import sys
import tempfile
import time
from pathlib import Path

import bench
import scale

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "api"))
from daemon import Daemon
from fakeapi import FakeApi

NODES = 1000
JOBS = 20_000
ROUNDS = 3
BUDGET_MIB = 10
SETTLE_S = 2


def job(index: int, kind: str) -> dict:
    """Unfinished and indexed, because shikirid keeps less of any other. Each JobSet has one Job."""
    name = f"finetune-sweep-{index:05}"
    labels = {"jobset.sigs.k8s.io/jobset-name": name, "jobset.sigs.k8s.io/global-replicas": "1"} if kind == "JobSet" else {}
    container = {"name": "node", "image": "registry.example.com/train", "resources": {"limits": {scale.GPU: "8"}}}
    return {"apiVersion": "batch/v1", "kind": "Job",
            "metadata": {"name": f"{name}-node-0", "namespace": f"team-{index % 50}", "labels": labels},
            "spec": {"parallelism": 4, "completions": 4, "completionMode": "Indexed",
                     "template": {"metadata": {"labels": labels}, "spec": {"containers": [container]}}}}


def resident_mib(api: FakeApi) -> tuple[float, float]:
    """At rest once everything is listed, and at the peak."""
    with tempfile.TemporaryDirectory(prefix="shikiri-bench-") as folder:
        flags = ["--kubeconfig", str(api.write_kubeconfig(f"{folder}/kubeconfig")), "--auth", "none", "--ledger", ":memory:"]
        with Daemon(folder, None, json.dumps(scale.document("Tenant", "team", {"namespaces": ["team-0"]})), args=flags) as daemon:
            api.wait_watching("nodes", "jobs", timeout=300)
            time.sleep(SETTLE_S)
            sizes = bench.resident_mib(daemon), bench.resident_mib(daemon, "VmHWM")
            api.drop_watches()
            return sizes


def measure(kind: str | None) -> tuple[float, float]:
    with FakeApi() as api:
        api.create_all(bench.gpu_node(i) for i in range(NODES))
        api.create_all(job(i, kind or "indexed") for i in range(JOBS if kind else 1))
        rounds = [resident_mib(api) for _ in range(ROUNDS)]
    return statistics.median(rest for rest, _ in rounds), statistics.median(peak for _, peak in rounds)


def main() -> int:
    base_rest, base_peak = measure(None)
    print(f"With one Job: {base_rest:.1f} MiB at rest, {base_peak:.1f} MiB at the peak\n")
    print("| Jobs | Added at rest | Added at the peak |\n|---|---|---|")
    added = []
    for kind in ("indexed", "JobSet"):
        rest, peak = measure(kind)
        added.append(rest - base_rest)
        print(f"| {kind} | {rest - base_rest:.1f} MiB | {peak - base_peak:.1f} MiB |")
    return int(max(added) > BUDGET_MIB)


if __name__ == "__main__":
    sys.exit(main())
