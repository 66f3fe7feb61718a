#!/usr/bin/env python3
"""CPU, memory and disk of shikirid for 50, 500 and 5,000 GPUs. Takes about four minutes.

The daemon from SHIKIRI_BUILD watches a fake API server, scrapes simulated exporters and writes a SQLite ledger.
It is measured at rest and while pods are replaced. The cost of one pod is then scaled to PODS_PER_GPU_DAY.
"""
import concurrent.futures
import json
import sys
import tempfile
import time
from pathlib import Path

import bench
import scale
import telemetry

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "api"))
from daemon import Daemon
from fake_exporter import Exporter, rows
from fakeapi import FakeApi

SIZES = (50, 500, 5000)
TENANTS = 8
OTHER_PODS_PER_NODE = 10
SCRAPE_S = 30
REPLACED_PODS = 240
POD_INTERVAL_S = 0.5
PODS_PER_GPU_DAY = 10
RETENTION_DAYS = 400
UNSCHEDULABLE = {"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": "no node fits"}


def new_pod(index: int, resource: str, node: str | None = None) -> dict:
    pod = bench.pod(index, resource, node)
    pod["metadata"]["creationTimestamp"] = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    return pod


class Cluster:
    """Every GPU runs a pod, and a tenth as many pods are Pending. This class also plays kube-scheduler."""

    def __init__(self, api: FakeApi, gpus: int) -> None:
        self.api = api
        self.pages: dict[str, str] = {}
        self.running: list[dict] = []
        for first in range(0, gpus, 8):
            self.add_node(range(first, min(first + 8, gpus)))
        api.create_all({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": f"team-{i}"}} for i in range(TENANTS))
        self.created = gpus + gpus // 10
        self.pending: dict[str, dict] = {}
        for i in range(gpus, self.created):
            self.leave_pending(api.create(new_pod(i, scale.GPU)))

    def add_node(self, gpus: range) -> None:
        node = bench.gpu_node(gpus.start)
        name = node["metadata"]["name"]
        node["metadata"]["labels"]["nvidia.com/gpu.count"] = node["status"]["capacity"][scale.GPU] = str(len(gpus))
        node["status"]["conditions"] = [{"type": "Ready", "status": "True"}]
        self.api.create(node)
        self.running += self.api.create_all(new_pod(i, scale.GPU, name) for i in gpus)
        self.api.create_all(new_pod(1_000_000 + 100 * gpus.start + i, "cpu", name) for i in range(OTHER_PODS_PER_NODE))
        self.pages[name] = "".join(rows(i % 8, f"team-{i % TENANTS}/job-{i}", telemetry.LABELS, **telemetry.VALUES)
                                   for i in gpus)

    def leave_pending(self, pod: dict) -> None:
        meta = pod["metadata"]
        self.pending[meta["name"]] = self.api.kubelet.set_phase(meta["namespace"], meta["name"], "Pending",
                                                                conditions=[UNSCHEDULABLE])

    def filter(self, daemon: Daemon, pod: dict) -> list[str]:
        return daemon.extender.post("/scheduler/v1/filter", {"Pod": pod, "NodeNames": list(self.pages)}).json()["NodeNames"]

    def replace_pod(self, daemon: Daemon) -> None:
        """A pod arrives and is rejected, the oldest pod ends, and the pod that shikirid nudges is bound."""
        pod = self.api.create(new_pod(self.created, scale.GPU))
        self.created += 1
        assert not self.filter(daemon, pod)
        self.leave_pending(pod)
        seen, ended = self.api.journal.last, self.running.pop(0)["metadata"]
        self.api.kubelet.terminate(ended["namespace"], ended["name"], "Succeeded")
        for _ in range(100):
            nudge = self.api.wait_for(lambda after=seen: self.api.journal.all("PATCH", "/status", after, outcome=200),
                                      "a nudge", 60)[0]
            seen = nudge.number
            if self.schedule(daemon, nudge.path.split("/")[-2]):
                return
        raise AssertionError("no nudged pod could be bound")

    def schedule(self, daemon: Daemon, name: str) -> bool:
        nodes = self.filter(daemon, self.pending[name]) if name in self.pending else []
        if not nodes:
            return False
        meta = self.pending[name]["metadata"]
        binding = {"PodName": name, "PodNamespace": meta["namespace"], "PodUID": meta["uid"], "Node": nodes[0]}
        if daemon.extender.post("/scheduler/v1/bind", binding).json()["Error"]:
            return False
        self.running.append(self.pending.pop(name))
        return True


def tenants(gpus: int) -> str:
    share = str(gpus // TENANTS)
    quota = {"gpuEquivalents": {"guaranteed": share, "lendable": share, "ceiling": "unlimited"}}
    items = [scale.document("Tenant", f"team-{i}", {"namespaces": [f"team-{i}"], "quota": quota}) for i in range(TENANTS)]
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": items})


def cores_at_rest(daemon: Daemon, scrapes: int) -> float:
    began, before = time.monotonic(), scale.cpu_s(daemon)
    for _ in range(scrapes):
        time.sleep(SCRAPE_S)
        assert b"shikiri_ready 1" in daemon.admin.get("/metrics").body
    return (scale.cpu_s(daemon) - before) / (time.monotonic() - began)


def cpu_s_per_pod(cluster: Cluster, daemon: Daemon, resting_cores: float) -> float:
    began, before = time.monotonic(), scale.cpu_s(daemon)
    for i in range(REPLACED_PODS):
        cluster.replace_pod(daemon)
        time.sleep(max(0, began + (i + 1) * POD_INTERVAL_S - time.monotonic()))
    return (scale.cpu_s(daemon) - before - resting_cores * (time.monotonic() - began)) / REPLACED_PODS


def ledger_bytes(daemon: Daemon) -> int:
    """The size of a backup, which includes what is still in the write-ahead log."""
    backup = daemon.admin.post(scale.API + "/ledger:download", {})
    assert backup.status == 200, backup
    return len(backup.body)


def measure(gpus: int) -> str:
    with tempfile.TemporaryDirectory(prefix="shikiri-bench-") as folder, FakeApi() as api:
        cluster = Cluster(api, gpus)
        flags = ["--kubeconfig", str(api.write_kubeconfig(f"{folder}/kubeconfig")), "--auth", "none",
                 "--ledger", f"{folder}/ledger.db"]
        with (Exporter(cluster.pages) as exporter,
              Daemon(folder, None, tenants(gpus), args=flags + exporter.flags(f"{SCRAPE_S}s")) as daemon):
            cores_at_rest(daemon, 1)  # warm-up
            resting_cores = cores_at_rest(daemon, 2)
            resting_mib, before = bench.resident_mib(daemon), ledger_bytes(daemon)
            pod_s = cpu_s_per_pod(cluster, daemon, resting_cores)
            pod_bytes = (ledger_bytes(daemon) - before) / REPLACED_PODS
            peak_mib = bench.resident_mib(daemon, "VmHWM")
    pods_per_day = gpus * PODS_PER_GPU_DAY
    return (f"| {gpus:,} | {resting_cores:.2%} | {pod_s * 1e3:.0f} ms | {resting_cores + pod_s * pods_per_day / 86400:.2%} "
            f"| {resting_mib:.0f} MiB | {peak_mib:.0f} MiB | {pod_bytes / 1e3:.1f} KB "
            f"| {(before + pod_bytes * pods_per_day * RETENTION_DAYS) / 1e9:.1f} GB |")


def main() -> None:
    print("| GPUs | CPU at rest | CPU per pod | Mean CPU | Memory at rest | Peak memory | Disk per pod | Full ledger |")
    print("|---" * 8 + "|")
    with concurrent.futures.ProcessPoolExecutor(len(SIZES)) as pool:
        print("\n".join(pool.map(measure, SIZES)))


if __name__ == "__main__":
    main()
