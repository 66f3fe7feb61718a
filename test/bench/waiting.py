#!/usr/bin/env python3
"""The CPU time of GET /waiting for Pending pod groups, on 64 nodes that borrowers fill.

It measures the daemon from SHIKIRI_BUILD. With --baseline, it also measures the daemon of that build folder, in turns,
and exits with 1 if the list takes more than three times as long as there.
"""
import argparse
import contextlib
import json
import statistics
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

import bench
import scale
from daemon import PROGRAM, Daemon

NODES = 64
ROUNDS = 5
ROUND_S = .2
MOST_RATIO = 3


def member(index: int, size: int, is_unlike: bool, is_faulty: bool) -> dict:
    """The fault is a selector of each group's last member, which no node matches."""
    pod = bench.pod(1_000_000 + index, scale.GPU)
    pod["metadata"] |= {"namespace": "lab", "labels": {"shikiri.dev/pod-group": f"group-{index // size}"},
                        "annotations": {"shikiri.dev/pod-group-size": str(size)}}
    if is_unlike:
        pod["spec"]["containers"][0]["resources"]["requests"]["cpu"] = f"{1000 + index}m"
    if is_faulty and index % size == size - 1:
        pod["spec"]["nodeSelector"] = {"example.com/rack": "typo"}
    return pod


def site(n_pods: int, size: int, is_unlike: bool, is_faulty: bool) -> list[dict]:
    nodes = [bench.gpu_node(2 * i) for i in range(NODES)]
    borrowers = [bench.pod(i, scale.GPU, node["metadata"]["name"]) for i, node in enumerate(nodes)]
    for pod in borrowers:
        pod["metadata"]["namespace"] = "guest"
        pod["spec"]["containers"][0]["resources"]["limits"][scale.GPU] = "8"
    return [*nodes, *borrowers, *(member(i, size, is_unlike, is_faulty) for i in range(n_pods))]


@contextlib.contextmanager
def serve(program: Path, items: list[dict]) -> Iterator[Daemon]:
    quota = {"gpuEquivalents": {"guaranteed": 8 * NODES, "lendable": 8 * NODES}}
    tenants = [scale.document("Tenant", "lab", {"namespaces": ["lab"], "quota": quota}), scale.document("Tenant", "guest", {"namespaces": ["guest"]})]
    with tempfile.TemporaryDirectory(prefix="shikiri-bench-") as folder:
        daemon = Daemon(folder, items, "".join(f"---\n{json.dumps(one)}\n" for one in tenants))
        daemon.argv[0] = str(program)
        with daemon:
            yield daemon


def list_pods(daemon: Daemon) -> list[dict]:
    rows: list[dict] = []
    token = ""
    while True:
        page = daemon.admin.get(f"{scale.API}/waiting{token}").json()
        rows += page["items"]
        if not page.get("continue"):
            return rows
        token = "?continue=" + page["continue"]


def list_ms(daemon: Daemon) -> float:
    began = bench.processor_s(daemon)
    n = 0
    while bench.processor_s(daemon) - began < ROUND_S:
        list_pods(daemon)
        n += 1
    return (bench.processor_s(daemon) - began) * 1000 / n


def measure(programs: list[Path], items: list[dict]) -> list[float]:
    with contextlib.ExitStack() as stack:
        daemons = [stack.enter_context(serve(program, items)) for program in programs]
        for daemon in daemons:
            deadline = time.monotonic() + 60
            while not all(row["position"] for row in list_pods(daemon)):
                if time.monotonic() > deadline:
                    sys.exit("the pods are not in the queue")
                time.sleep(.2)
        rounds = [[list_ms(daemon) for daemon in daemons] for _ in range(ROUNDS)]
    return [statistics.median(times) for times in zip(*rounds, strict=True)]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--baseline", type=Path)
    baseline = parser.parse_args().baseline
    programs = [PROGRAM, *([baseline / "cmd/shikirid/shikirid"] if baseline else [])]
    worst = 0.
    print("| Pods | Group size | Members | Sound | With a faulty member |\n|---|---|---|---|---|")
    for is_unlike in (False, True):
        for n_pods, size in ((64, 64), (128, 128), (256, 256), (2000, 2)):
            cells = []
            for is_faulty in (False, True):
                times = measure(programs, site(n_pods, size, is_unlike, is_faulty))
                worst = max(worst, times[0] / times[-1])
                cells.append(f"{times[0]:.1f} ms" + (f" (baseline {times[1]:.1f})" if baseline else ""))
            print(f"| {n_pods:,} | {size} | {'Unlike' if is_unlike else 'Alike'} | {' | '.join(cells)} |", flush=True)
    return int(worst > MOST_RATIO)


if __name__ == "__main__":
    sys.exit(main())
