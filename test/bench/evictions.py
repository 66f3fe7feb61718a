#!/usr/bin/env python3
"""The CPU time of a preempt call, a plan and a round of reclaim on 504 full GPUs.

The daemon from SHIKIRI_BUILD watches a fake API server, with --reclaim evict.
"""
import json
import sys
import tempfile
import time
from pathlib import Path
from typing import Any

import scale

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "api"))
import shapes
from daemon import Daemon
from fakeapi import FakeApi

NODES, TENANTS, PENDING, CALLS, CHANGES = 63, 4, 40, 300, 40
QUOTA = {"nvidia.com/gpu/H100": {"guaranteed": 100, "lendable": 100, "ceiling": "unlimited"}}
PLANS = "shikiri_queue_plan_duration_seconds_count"


def fill(api: FakeApi, n_leaving: int) -> dict[str, Any]:
    """Each node has a guaranteed pod, so the large Pending pods find no victims. Returns kube-scheduler's candidates."""
    api.kubelet.automatic = False
    api.create_all([shapes.cards(f"n{i}") for i in range(NODES)])
    api.create_all([{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": f"t{i}"}} for i in range(TENANTS)])
    candidates = {}
    for i in range(8 * NODES):
        pod = api.create(shapes.pod(f"p{i}", {scale.GPU: 1}, f"t{(i + i // 8) % TENANTS}", nodeName=f"n{i // 8}",
                                    priority=0 if i % 8 == 7 else 100, terminationGracePeriodSeconds=100))
        candidates[f"n{i // 8}"] = {"Pods": [{"UID": pod["metadata"]["uid"]}]}
    for i in range(PENDING):
        api.create(shapes.pod(f"large{i}", {scale.GPU: 8}, f"t{i % TENANTS}", priority=50))
    for i in range(n_leaving):
        api.delete_pod(f"p{8 * i}", f"t{i % TENANTS}")
    return candidates


def thread_ms(daemon: Daemon, name: str) -> float:
    return sum(int((task / "schedstat").read_text().split()[0]) for task in Path(f"/proc/{daemon.process.pid}/task").iterdir()
               if name in (task / "comm").read_text()) / 1e6


def count_plans(daemon: Daemon) -> int:
    return next(int(line.split()[1]) for line in daemon.admin.get("/metrics").text.splitlines() if line.startswith(PLANS))


def measure(daemon: Daemon, api: FakeApi, candidates: dict[str, Any]) -> str:
    call = {"Pod": shapes.pod("urgent", {scale.GPU: 1}, "t0", priority=200), "NodeNameToMetaVictims": candidates}
    call["Pod"]["metadata"]["creationTimestamp"] = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    planner_ms, reclaimer_ms, n_plans = thread_ms(daemon, "planner"), thread_ms(daemon, "reclaimer"), count_plans(daemon)
    for i in range(CHANGES):
        api.create(shapes.pod(f"small{i}", {scale.GPU: 1}, f"t{i % TENANTS}"))
        time.sleep(0.25)
    plan_ms = (thread_ms(daemon, "planner") - planner_ms) / (count_plans(daemon) - n_plans)
    round_ms = (thread_ms(daemon, "reclaimer") - reclaimer_ms) / CHANGES
    all_ms = thread_ms(daemon, "")
    for _ in range(CALLS):
        assert daemon.extender.post("/scheduler/v1/preempt", call).status == 200
    return f"preempt {(thread_ms(daemon, '') - all_ms) / CALLS:.2f} ms, plan {plan_ms:.2f} ms, round {round_ms:.2f} ms"


def main() -> None:
    tenants = [scale.document("Tenant", f"t{i}", {"namespaces": [f"t{i}"], "quota": QUOTA}) for i in range(TENANTS)]
    for n_leaving in (0, 8):
        with FakeApi() as api, tempfile.TemporaryDirectory(prefix="shikiri-bench-") as folder:
            candidates = fill(api, n_leaving)
            flags = ["--kubeconfig", str(api.write_kubeconfig(f"{folder}/kubeconfig")), "--auth", "none", "--ledger", ":memory:", "--reclaim", "evict"]
            with Daemon(folder, None, json.dumps({"apiVersion": "v1", "kind": "List", "items": tenants}), args=flags) as daemon:
                time.sleep(6)  # reclaim leaves a new pod to kube-scheduler for 5 s
                print(f"{n_leaving} pods leave: {measure(daemon, api, candidates)}")


if __name__ == "__main__":
    main()
