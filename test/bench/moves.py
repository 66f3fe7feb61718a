#!/usr/bin/env python3
"""The slowest bind while one edit moves or reprices 2,000 running pods, against an edit that moves none.

It exits with 1 if the median of an edit's rounds is a second or more.
"""
import argparse
import concurrent.futures
import contextlib
import statistics
import sys
import tempfile
import time
from collections.abc import Iterator
from typing import Any

import scale
from daemon import Daemon
from postgres import Postgres

MOVED, PENDING, ROUNDS = 2000, 1000, 5
MODEL = "NVIDIA-H100-80GB-HBM3"


def cluster() -> Iterator[dict[str, Any]]:
    stock = {"cpu": "64", "memory": "1Ti", "pods": "110", scale.GPU: "8"}
    labels = {"nvidia.com/gpu.product": MODEL, "nvidia.com/gpu.count": "8", "nvidia.com/gpu.replicas": "1"}
    for i in range((MOVED + PENDING) // 8):
        yield {"apiVersion": "v1", "kind": "Node", "metadata": {"name": f"n{i}", "labels": labels},
               "status": {"capacity": stock, "allocatable": stock}}
    for i in range(MOVED + PENDING):
        yield {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": f"p{i}", "uid": f"p{i}", "namespace": "moved" if i < MOVED else "other"},
               "spec": {"containers": [{"name": "c", "resources": {"limits": {scale.GPU: "1"}}}], **({"nodeName": f"n{i // 8}"} if i < MOVED else {})}}


def edit(daemon: Daemon, kind: str, turn: int) -> None:
    """A move also changes the class of every pod, because only tenant a has a guarantee."""
    if kind == "price":
        policy = scale.document("Policy", "p", {"units": {"pricesPerHour": {MODEL: str(10 + turn)}}})
        assert daemon.admin.put(scale.API + "/policy", policy, {"If-Match": "*"}).status == 200
        return
    specs: dict[str, dict[str, Any]] = {name: {"namespaces": [name], "weight": 1 + turn} for name in ("a", "b", "other")}
    specs["a"]["quota"] = {"gpuEquivalents": {"guaranteed": MOVED, "lendable": MOVED}}
    specs["b" if kind == "move" and turn % 2 else "a"]["namespaces"].append("moved")
    tenants = [scale.document("Tenant", name, spec) for name, spec in specs.items()]
    assert daemon.admin.post(scale.API + "/apply", {"apiVersion": "v1", "kind": "List", "items": tenants}).status == 200


def bind_s(daemon: Daemon, i: int) -> float:
    began = time.monotonic()
    answer = daemon.extender.post("/scheduler/v1/bind", {"PodName": f"p{i}", "PodNamespace": "other", "PodUID": f"p{i}", "Node": f"n{i // 8}"})
    assert answer.json()["Error"] == "", answer.text
    return time.monotonic() - began


def measure(daemon: Daemon, kind: str, turn: int, pods: Iterator[int]) -> tuple[float, float]:
    """The slowest bind and the daemon's CPU time, in seconds. Further binds follow while the classes change."""
    cpu_s = scale.cpu_s(daemon)
    binds: list[float] = []
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        done = pool.submit(edit, daemon, kind, turn)
        while not done.done() or len(binds) < 10:
            binds.append(bind_s(daemon, next(pods)))
        done.result()
    return max(binds), scale.cpu_s(daemon) - cpu_s


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--postgres", action="store_true")
    options = parser.parse_args()
    pods = iter(range(MOVED, MOVED + PENDING))
    medians = []
    with contextlib.ExitStack() as stack:
        folder = stack.enter_context(tempfile.TemporaryDirectory(prefix="shikiri-bench-"))
        ledger = stack.enter_context(Postgres()).database() if options.postgres else f"{folder}/ledger.db"
        daemon = stack.enter_context(Daemon(folder, cluster(), args=["--ledger", ledger]))
        edit(daemon, "weight", 0)
        for kind in ("weight", "move", "price"):
            slowest, cpu = zip(*(measure(daemon, kind, 1 + turn, pods) for turn in range(ROUNDS)), strict=True)
            medians.append(statistics.median(slowest))
            print(f"{kind:6} slowest bind {medians[-1]:.2f} s ({min(slowest):.2f} to {max(slowest):.2f}), CPU {statistics.median(cpu):.2f} s")
    return int(max(medians) >= 1)


if __name__ == "__main__":
    sys.exit(main())
