#!/usr/bin/env python3
"""The CPU time of a plan, a round of reclaim and /warnings, on four simulated sites at several sizes.

The daemon is from SHIKIRI_BUILD. README.md describes the sites.
"""
import argparse
import dataclasses
import json
import statistics
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import scale

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "api"))
import shapes
from daemon import BUILD, START_S, Daemon
from fakeapi import FakeApi
from fakeapi.store import CUSTOM_KINDS

GPU, SLICE, REPLICA = "nvidia.com/gpu", "nvidia.com/mig-1g.10gb", "nvidia.com/gpu.shared"
UNSCHEDULABLE = {"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": "no node fits"}
REPLICA_SET = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "serve", "uid": "serve", "controller": True}
POLL_S = 0.01  # A periodic thread pauses for at least 25 ms.
WAKE_UP_MS = 0.5  # A thread that ran for less had nothing to do.
ROUND_EVERY_S = 10
TIMEOUT_S = 1800


@dataclasses.dataclass(frozen=True)
class Size:
    factor: int  # The site has so many times 480 GPUs.
    tenants: int
    pending: int


SIZES = {"small": Size(1, 20, 100), "crowded": Size(1, 100, 2000), "large": Size(10, 200, 1000)}


class Site:
    """Each tenant is a trust domain, and has one namespace of its own name."""

    def __init__(self) -> None:
        self.objects: list[dict[str, Any]] = []
        self.tenants: list[dict[str, Any]] = []

    def add_tenant(self, name: str, quota: dict[str, Any]) -> None:
        self.objects.append(shapes.namespace(name))
        self.tenants.append(shapes.tenant(name, [name], quota))

    def add_pod(self, tenant: str, resources: dict[str, int], node: str = "") -> dict[str, Any]:
        pod: dict[str, Any] = shapes.pod(f"p{len(self.objects)}", resources, tenant, nodeName=node)
        pod["metadata"]["creationTimestamp"] = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 3600))
        pod["status"] = {"phase": "Running"} if node else {"phase": "Pending", "conditions": [UNSCHEDULABLE]}
        self.objects.append(pod)
        return pod

    def add_node(self, node: dict[str, Any], resource: str, tenants: list[int], are_services: bool = False) -> None:
        self.objects.append(node)
        for tenant in tenants:
            pod = self.add_pod(f"t{tenant}", {resource: 1}, node["metadata"]["name"])
            if are_services:
                pod["metadata"]["ownerReferences"] = [REPLICA_SET]
                pod["spec"]["restartPolicy"] = "Always"

    def documents(self) -> str:
        return json.dumps({"apiVersion": "v1", "kind": "List", "items": self.tenants})


def guarantee(amount: int, lends: bool = False) -> dict[str, Any]:
    return {"guaranteed": amount, "lendable": amount if lends else 0, "ceiling": "unlimited"}


def mixed_site(size: Size) -> Site:
    site, n = Site(), size.tenants
    for i in range(n):
        site.add_tenant(f"t{i}", {GPU: guarantee((520 if i % 4 == 0 else 200) * size.factor // n, lends=True),
                                  SLICE: guarantee(400 * size.factor // n), REPLICA: guarantee(400 * size.factor // n)})
    for i in range(36 * size.factor):
        site.add_node(shapes.cards(f"whole-{i}"), GPU, [(8 * i + k) % n for k in range(8)])
    for i in range(10 * size.factor):
        site.add_node(shapes.mixed(f"mig-{i}", {"1g.10gb": 56}, 8), SLICE, [(28 * i + k) % n for k in range(28)])
    for i in range(14 * size.factor):
        site.add_node(shapes.time_sliced(f"shared-{i}", 8), REPLICA, [i % n] * 16)
    for i in range(size.pending):
        site.add_pod(f"t{i % n}", {GPU: 1 << i % 3})
    return site


def shared_site(size: Size, used_nodes: int, spare_replicas: int, quota_of_waiting: dict[str, Any]) -> Site:
    site, n_nodes, n_waiting = Site(), 120 * size.factor, size.tenants // 5
    for i in range(size.tenants):
        site.add_tenant(f"t{i}", {REPLICA: guarantee(16 * len(range(i, n_nodes, size.tenants)) - (spare_replicas if i == 0 else 0))})
    for i in range(n_waiting):
        site.add_tenant(f"waiting-{i}", quota_of_waiting)
    for i in range(n_nodes):
        tenants = [i % size.tenants] * 4 if i < used_nodes * size.factor else []
        site.add_node(shapes.time_sliced(f"shared-{i}", 4), REPLICA, tenants, are_services=True)
    for i in range(size.pending):
        site.add_pod(f"waiting-{i % n_waiting}", {REPLICA: 1})
    return site


def used_site(size: Size) -> Site:
    return shared_site(size, 120, 0, {REPLICA: guarantee(16)})


def kept_site(size: Size) -> Site:
    """With a spare replica, the quota check passes, and only a trial shows that a pod would close a kept pool."""
    return shared_site(size, 80, 1, {})


def contested_site(size: Size) -> Site:
    return shared_site(size, 80, 0, {REPLICA: guarantee(16)})


SITES = {"mixed": mixed_site, "used": used_site, "kept": kept_site, "contested": contested_site}


def threads(daemon: Daemon, name: str) -> list[Path]:
    """A thread may take its name only after the daemon is ready."""
    for _ in range(int(START_S / POLL_S)):
        if found := [task for task in Path(f"/proc/{daemon.process.pid}/task").iterdir() if name in (task / "comm").read_text()]:
            return found
        time.sleep(POLL_S)
    raise TimeoutError(f"no thread is named {name}")


def cpu_ms(thread: Path) -> float:
    return int((thread / "schedstat").read_text().split()[0]) / 1e6


def bursts_ms(thread: Path) -> Iterator[float]:
    """Waits until the thread sleeps, and then yields the CPU time of each stretch of work."""
    rested_ms, last_ms = None, None
    for _ in range(int(TIMEOUT_S / POLL_S)):
        now_ms = cpu_ms(thread)
        if now_ms == last_ms and "(sleeping)" in (thread / "status").read_text():
            if rested_ms is not None and now_ms > rested_ms:
                yield now_ms - rested_ms
            rested_ms = now_ms
        last_ms = now_ms
        time.sleep(POLL_S)
    raise TimeoutError(thread)


def serve(build: Path, site: Site, folder: str, reclaim: str) -> Daemon:
    daemon = Daemon(folder, site.objects, site.documents(), args=["--reclaim", reclaim])
    daemon.argv[0] = str(build / "cmd/shikirid/shikirid")
    return daemon


def plan_ms(daemon: Daemon) -> float:
    """Returns the median of five plans, or of as many as take three seconds."""
    plans: list[float] = []
    bursts = (ms for ms in bursts_ms(threads(daemon, "planner")[0]) if ms > WAKE_UP_MS)
    while len(plans) < 5 and sum(plans) < 3000:
        plans.append(next(bursts))
    return statistics.median(plans)


def round_ms(daemon: Daemon) -> float:
    """The thread takes a small step each second, so the longest burst of a period is the round."""
    bursts = bursts_ms(threads(daemon, "reclaimer")[0])
    longest_ms, end = next(bursts), time.monotonic() + ROUND_EVERY_S + 1
    while time.monotonic() < end:
        longest_ms = max(longest_ms, next(bursts))
    return longest_ms


def warnings_ms(daemon: Daemon) -> float:
    others = set(threads(daemon, "")) - {*threads(daemon, "planner"), *threads(daemon, "reclaimer")}
    samples = []
    for _ in range(3):
        before_ms = sum(map(cpu_ms, others))
        assert daemon.admin.request("GET", scale.API + "/warnings", timeout=TIMEOUT_S).status == 200
        samples.append(sum(map(cpu_ms, others)) - before_ms)
    return statistics.median(samples)


def measure_costs(site: Site, folder: str, baseline: Path | None) -> str:
    with serve(BUILD, site, folder, "report") as daemon:
        own_ms = plan_ms(daemon)
        costs = f"plan {own_ms:.1f} ms, round of reclaim {round_ms(daemon):.1f} ms, /warnings {warnings_ms(daemon):.1f} ms"
    if not baseline:
        return costs
    with serve(baseline, site, folder, "off") as daemon:
        baseline_ms = plan_ms(daemon)
    return f"{costs}; the baseline's plan {baseline_ms:.1f} ms ({baseline_ms / own_ms:.1f} times)"


def measure_quota_age(site: Site, folder: str) -> str:
    """Adds a Pending pod just after its namespace's GPUQuota was written, and waits until that counts it."""
    with FakeApi() as api:
        def written(after: int, path_end: str) -> list[Any]:
            return [one for one in api.journal.all("PATCH", path_end, after) if one.value and one.value["status"]["pendingPods"]]

        api.kubelet.automatic = False
        api.create_all({"kind": "CustomResourceDefinition", "metadata": {"name": f"{plural}.shikiri.dev"}} for plural in CUSTOM_KINDS)
        api.create_all(site.objects)
        flags = ["--kubeconfig", str(api.write_kubeconfig(f"{folder}/kubeconfig")), "--auth", "none", "--custom-resources", "--namespace-status"]
        with Daemon(folder, None, site.documents(), args=flags):
            first = api.wait_for(lambda: written(0, "/gpuquotas/shikiri"), "a GPUQuota", TIMEOUT_S)[0]
            api.create(site.add_pod(first.path.split("/")[-3], {REPLICA: 1}))
            later = api.wait_for(lambda: [one for one in written(first.number, first.path)
                                          if one.value["status"]["pendingPods"] > first.value["status"]["pendingPods"]],
                                 "the new pod in its GPUQuota", TIMEOUT_S)[0]
    return f"a GPUQuota counts a new Pending pod after {later.at - first.at:.0f} s"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--sites", nargs="+", choices=SITES, default=list(SITES))
    parser.add_argument("--sizes", nargs="+", choices=SIZES, default=list(SIZES))
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--baseline", type=Path, metavar="BUILD-DIR", help="also measure a plan of this build")
    mode.add_argument("--quota-age", action="store_true", help="measure how old a GPUQuota gets instead, in wall time")
    arguments = parser.parse_args()
    for name in arguments.sites:
        for size in arguments.sizes:
            site = SITES[name](SIZES[size])
            with tempfile.TemporaryDirectory(prefix="shikiri-bench-") as folder:
                result = measure_quota_age(site, folder) if arguments.quota_age else measure_costs(site, folder, arguments.baseline)
            print(f"{name}, {size}: {result}", flush=True)


if __name__ == "__main__":
    main()
