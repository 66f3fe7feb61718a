#!/usr/bin/env python3
"""The CPU time of a plan, a round of reclaim and /warnings, on five simulated sites at several sizes.

The daemon is from SHIKIRI_BUILD. README.md describes the sites.
"""
import argparse
import copy
import dataclasses
import functools
import json
import random
import statistics
import sys
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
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
CHANGE_EVERY_S = 5
MOST_CHANGES = 15
TIMEOUT_S = 1800


@dataclasses.dataclass(frozen=True)
class Size:
    factor: int  # The site has so many times 480 GPUs.
    tenants: int
    pending: int


SIZES = {"small": Size(1, 20, 100), "busy": Size(1, 30, 100), "crowded": Size(1, 100, 2000), "large": Size(10, 200, 1000)}


def hours_ago(hours: int) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 3600 * hours))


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
        pod["metadata"]["creationTimestamp"] = hours_ago(1)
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


def ranked_site(size: Size) -> Site:
    """Each tenant's Pending pods have four priorities, and have waited for longer than queue.reserveAfter."""
    site = mixed_site(size)
    for i, pod in enumerate(site.objects[-size.pending:]):
        pod["metadata"]["creationTimestamp"] = hours_ago(7)
        pod["spec"]["priority"] = i // size.tenants % 4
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


SITES = {"mixed": mixed_site, "ranked": ranked_site, "used": used_site, "kept": kept_site, "contested": contested_site}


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


def choose_changes(site: Site) -> list[tuple[dict[str, Any], dict[str, Any]]]:
    """Returns pairs of a Pending pod to create and a running pod to end. No two pods share a namespace."""
    pods = [one for one in site.objects if one["kind"] == "Pod"]
    pending = {pod["metadata"]["namespace"]: pod for pod in pods if not pod["spec"].get("nodeName")}
    running = {pod["metadata"]["namespace"]: pod for pod in pods if pod["spec"].get("nodeName")}
    draw, n = random.Random(1), min(MOST_CHANGES, len(pending) // 2)
    gaining = draw.sample(sorted(pending), n)
    losing = draw.sample(sorted(running.keys() - set(gaining)), n)
    return [({**pending[name], "metadata": {"name": "new", "namespace": name, "creationTimestamp": hours_ago(0)}}, running[other])
            for name, other in zip(gaining, losing, strict=True)]


def delays(api: FakeApi, changed_at: dict[str, float], *fields: str) -> str:
    """Waits until these fields of each namespace's GPUQuota differ from its first write."""
    def updates(namespace: str) -> list[Any]:
        first, *later = api.journal.all("PATCH", f"/{namespace}/gpuquotas/shikiri")
        return [one for one in later if one.value and any(one.value["status"].get(key) != first.value["status"].get(key) for key in fields)]

    seconds = [api.wait_for(functools.partial(updates, name), f"the change in {name}", TIMEOUT_S)[0].at - at
               for name, at in changed_at.items()]
    return f"{statistics.median(seconds):.1f} s ({min(seconds):.1f} to {max(seconds):.1f})"


def measure_quota_age(site: Site, build: Path) -> str:
    with FakeApi() as api, tempfile.TemporaryDirectory(prefix="shikiri-bench-") as folder:
        api.kubelet.automatic = False
        api.create_all({"kind": "CustomResourceDefinition", "metadata": {"name": f"{plural}.shikiri.dev"}} for plural in CUSTOM_KINDS)
        api.create_all(copy.deepcopy(site.objects))
        flags = ["--kubeconfig", str(api.write_kubeconfig(f"{folder}/kubeconfig")), "--auth", "none", "--custom-resources", "--namespace-status"]
        daemon = Daemon(folder, None, site.documents(), args=flags)
        daemon.argv[0] = str(build / "cmd/shikirid/shikirid")
        with daemon:
            api.wait_for(lambda: len(api.objects("gpuquotas")) == len(site.tenants), "every GPUQuota", TIMEOUT_S)
            publisher = threads(daemon, "publisher")[0]
            began, began_ms = time.monotonic(), cpu_ms(publisher)
            created_at, ended_at = {}, {}
            for new, old in choose_changes(site):
                time.sleep(CHANGE_EVERY_S)
                created_at[new["metadata"]["namespace"]] = ended_at[old["metadata"]["namespace"]] = time.monotonic()
                api.create(new)
                api.kubelet.set_phase(old["metadata"]["namespace"], old["metadata"]["name"], "Succeeded")
            share = (cpu_ms(publisher) - began_ms) / 1000 / (time.monotonic() - began)
            return (f"a GPUQuota counts a new Pending pod after {delays(api, created_at, 'pendingPods')}, "
                    f"and a pod's end after {delays(api, ended_at, 'used', 'otherLimits')}, at {share:.1%} of a core")


def compare_quota_ages(site: Site, baseline: Path | None) -> str:
    """Both builds run at the same time, so they meet the same load."""
    with ThreadPoolExecutor() as pool:
        return "; with the baseline, ".join(pool.map(functools.partial(measure_quota_age, site), [BUILD, baseline] if baseline else [BUILD]))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--sites", nargs="+", choices=SITES, default=list(SITES))
    parser.add_argument("--sizes", nargs="+", choices=SIZES, default=["small", "crowded", "large"])
    parser.add_argument("--baseline", type=Path, metavar="BUILD-DIR", help="also measure a plan or the GPUQuotas of this build")
    parser.add_argument("--quota-age", action="store_true", help="measure how old a GPUQuota gets instead, in wall time")
    arguments = parser.parse_args()
    for name in arguments.sites:
        for size in arguments.sizes:
            site = SITES[name](SIZES[size])
            with tempfile.TemporaryDirectory(prefix="shikiri-bench-") as folder:
                result = compare_quota_ages(site, arguments.baseline) if arguments.quota_age else measure_costs(site, folder, arguments.baseline)
            print(f"{name}, {size}: {result}", flush=True)


if __name__ == "__main__":
    main()
