#!/usr/bin/env python3
"""Kill the daemon around binds, again and again, and check what it remembers.

Every cycle starts shikirid on the same snapshot and ledger file, sends binds from several threads,
kills the process (SIGKILL) soon after 0 to 5 replies, starts it again and compares: a bind that was
answered is there, on the node that was named; none is there twice; one that was not answered is
either there whole or not at all. Counts, quota and the journal's chain are checked as well.

The ledger begins with rows of two years ago, which the daemon folds into daily totals meanwhile:
whenever it is killed, totals and rows together are what they were.

    crash_loop.py [--cycles 100] [--seed 1]       SHIKIRI_BUILD names the build folder

Under test/lib/postgres.py, the ledger is in PostgreSQL.
"""
import argparse
import atexit
import http.client
import json
import os
import random
import shutil
import sqlite3
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "lib"))
from daemon import API, BUILD, PROGRAM, Daemon

POSTGRES = os.environ.get("SHIKIRI_TEST_POSTGRES")
PER_NODE = 8
THREADS = 8
TENANTS = ("red", "blue")
PARTS = 5354228880  # of a unit
UNITS = ("gpu_equivalents", "compute_slices", "memory_gib", "cost_per_hour")


def node(name: str) -> dict:
    labels = {
        "nvidia.com/gpu.product": "NVIDIA-H100-80GB-HBM3",
        "nvidia.com/gpu.count": str(PER_NODE),
        "nvidia.com/gpu.replicas": "1",
        "nvidia.com/gpu.memory": "81559",
        "nvidia.com/gpu.sharing-strategy": "none",
    }
    amounts = {"cpu": "256", "nvidia.com/gpu": str(PER_NODE)}
    return {"apiVersion": "v1", "kind": "Node", "metadata": {"name": name, "labels": labels},
            "status": {"capacity": amounts, "allocatable": amounts}}


def pod(index: int) -> dict:
    tenant = TENANTS[index % len(TENANTS)]
    container = {"name": "main", "resources": {"limits": {"nvidia.com/gpu": "1"}}}
    return {"apiVersion": "v1", "kind": "Pod",
            "metadata": {"name": f"p{index}", "namespace": tenant, "uid": f"uid-{index:06d}"},
            "spec": {"priority": 0, "containers": [container]}, "status": {"phase": "Pending"}}


def write_inputs(folder: str, pods: int) -> None:
    nodes = [node(f"n{i:04d}") for i in range(pods // PER_NODE + 2)]
    cluster = {"apiVersion": "v1", "kind": "List", "items": nodes + [pod(i) for i in range(pods)]}
    with open(os.path.join(folder, "cluster.json"), "w", encoding="utf-8") as file:
        json.dump(cluster, file)
    ceiling = pods // 2 - pods // 20
    documents = [{"apiVersion": "shikiri.dev/v1", "kind": "Tenant", "metadata": {"name": name},
                  "spec": {"namespaces": [name],
                           "quota": {"gpuEquivalents": {"ceiling": str(ceiling)}}}}
                 for name in TENANTS]
    with open(os.path.join(folder, "tenants.json"), "w", encoding="utf-8") as file:
        json.dump({"apiVersion": "v1", "kind": "List", "items": documents}, file)


def get(daemon: Daemon, path: str) -> dict:
    answer = daemon.admin.get(API + path)
    if answer.status != 200:
        raise SystemExit(f"GET {path}: {answer}")
    return answer.json()


def bind_some(address: str, jobs: list, answered: dict, refused: dict, replies: threading.Semaphore) -> None:
    """One scheduler thread: binds its jobs in order until the daemon is gone."""
    connection = http.client.HTTPConnection(address, timeout=60)
    for index, target in jobs:
        body = json.dumps({"PodName": f"p{index}", "PodNamespace": TENANTS[index % len(TENANTS)],
                           "PodUID": f"uid-{index:06d}", "Node": target})
        try:
            connection.request("POST", "/scheduler/v1/bind", body)
            answer = json.loads(connection.getresponse().read())
        except (OSError, http.client.HTTPException, ValueError):
            return
        if answer["Error"] == "":
            answered[f"uid-{index:06d}"] = target
        else:
            refused[f"uid-{index:06d}"] = answer["Error"]
        replies.release()


def check(daemon: Daemon, answered: dict, sent: dict, pods: int) -> set:
    """Compares what the daemon remembers with what was answered; gives the uids it holds."""
    items = get(daemon, "/allocations")["items"]
    held = {}
    per_node: dict = {}
    for item in items:
        if item["uid"] in held:
            raise SystemExit(f"{item['uid']} is there twice")
        held[item["uid"]] = item["node"]
        per_node[item["node"]] = per_node.get(item["node"], 0) + 1
    for uid, target in answered.items():
        if held.get(uid) != target:
            raise SystemExit(f"lost: {uid} was answered for {target}, the ledger has "
                             f"{held.get(uid)}")
    for uid, target in held.items():
        if target not in sent.get(uid, ()):
            raise SystemExit(f"{uid} is on {target}, which nobody asked for")
    over = {name: n for name, n in per_node.items() if n > PER_NODE}
    if over:
        raise SystemExit(f"nodes hold more than they have: {over}")
    for tenant in TENANTS:
        used = sum(1 for item in items if item["tenant"] == tenant)
        if used > pods // 2 - pods // 20:
            raise SystemExit(f"tenant {tenant} uses {used}, beyond its ceiling")
    return set(held)


def old_use(folder: str) -> tuple[list, int]:
    """What the pods of make_history used, in parts, and how many of their rows are still there."""
    if POSTGRES:
        subprocess.run([PROGRAM, "copy-ledger", POSTGRES, f"{folder}/new.db"], check=True,
                       stdout=subprocess.DEVNULL)
        os.replace(f"{folder}/new.db", f"{folder}/copy.db")
    for suffix in ("", "-wal"):
        if os.path.exists(f"{folder}/ledger.db{suffix}"):
            shutil.copy(f"{folder}/ledger.db{suffix}", f"{folder}/copy.db{suffix}")
    copy = sqlite3.connect(f"{folder}/copy.db")
    use = [sum(whole * PARTS + rest for whole, rest in
               copy.execute(f"SELECT {unit}, {unit}_rest FROM totals")) for unit in UNITS]
    ends = [(ts, json.loads(body)) for ts, body in copy.execute(
        "SELECT ts, body FROM journal WHERE kind = 'alloc-end' AND object LIKE 'old-%'")]
    copy.close()
    for ts, body in ends:
        use = [sum_ + (ts - body["counted"]) * parts for sum_, parts in zip(use, body["parts"])]
    return use, len(ends)


def run(cycles: int, seed: int) -> int:
    dice = random.Random(seed)
    pods = max(cycles * 12, 100)
    answered: dict = {}
    refused: dict = {}
    sent: dict = {}
    with tempfile.TemporaryDirectory(prefix="shikiri-crash-") as folder:
        write_inputs(folder, pods)
        subprocess.run([f"{BUILD}/test/crash/make_history", POSTGRES or f"{folder}/ledger.db",
                        str(cycles * 60)], check=True)
        use, rows = old_use(folder)
        daemon = Daemon(folder, None, args=[
            "--snapshot", f"{folder}/cluster.json", "--apply", f"{folder}/tenants.json",
            "--ledger", POSTGRES or f"{folder}/ledger.db", "--log-level", "error"])
        atexit.register(daemon.kill)
        next_pod = 0
        held: set = set()
        for cycle in range(cycles):
            daemon.start()
            held = check(daemon, answered, sent, pods)
            jobs: list = [[] for _ in range(THREADS)]
            retry = [int(uid[4:]) for uid in sent if uid not in held and uid not in refused]
            fresh = range(next_pod, min(next_pod + 12, pods))
            next_pod = fresh.stop
            for index in [*retry, *fresh]:
                uid = f"uid-{index:06d}"
                # A pod whose bind was not answered is bound again, perhaps to another node.
                target = f"n{dice.randrange(pods // PER_NODE + 2):04d}"
                sent.setdefault(uid, set()).add(target)
                jobs[dice.randrange(THREADS)].append((index, target))
            replies = threading.Semaphore(0)
            threads = [threading.Thread(target=bind_some,
                                        args=(daemon.extender.host, job, answered, refused, replies))
                       for job in jobs]
            for thread in threads:
                thread.start()
            for _ in range(cycle % 6):
                if not replies.acquire(timeout=60):
                    raise SystemExit(f"a bind got no reply:\n{daemon.log()[-4000:]}")
            time.sleep(dice.random() * 0.003)  # varies the step at which the other binds die
            daemon.kill()
            for thread in threads:
                thread.join()
            if cycle % 10 == 0 and old_use(folder)[0] != use:
                raise SystemExit(f"daily totals and rows together are {old_use(folder)[0]}, "
                                 f"and were {use}")
            if (cycle + 1) % 50 == 0:
                print(f"# {cycle + 1} kills, {len(answered)} binds answered, {len(held)} held",
                      flush=True)
        daemon.start()
        held = check(daemon, answered, sent, pods)
        report = get(daemon, "/ledger/verify")
        if not report["sound"]:
            raise SystemExit(f"the ledger is not sound: {report['findings']}")
        daemon.stop()
        left, rows_left = old_use(folder)
        if left != use or rows_left == rows:
            raise SystemExit(f"old rows: {rows} became {rows_left}, and {use} became {left}")
    # Without enough work the run would prove nothing.
    if len(answered) < cycles:
        raise SystemExit(f"only {len(answered)} binds were answered in {cycles} cycles")
    print(f"{cycles} kills, {len(answered)} binds answered, {len(held)} held, "
          f"{report['rows']} journal rows, {rows - rows_left} old pods folded: "
          "nothing lost, nothing doubled")
    return 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    cycles = 300 if os.environ.get("SHIKIRI_TEST_FULL") == "1" else 20 if POSTGRES else 100
    parser.add_argument("--cycles", type=int, default=int(os.environ.get("SHK_CRASH_CYCLES", cycles)))
    parser.add_argument("--seed", type=int, default=1)
    arguments = parser.parse_args()
    return run(arguments.cycles, arguments.seed)


if __name__ == "__main__":
    sys.exit(main())
