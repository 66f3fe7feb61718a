#!/usr/bin/env python3
"""How long new users wait for their first list, among 1,000 namespaces in 20 tenants.

Each may create pods in one random namespace of a fake API server, and repeats GET /workloads every 5 s, as the dashboard does.
One more user has signed in before them. It exits with 1 if a request of that user fails.
"""
import argparse
import contextlib
import json
import random
import statistics
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import bench
import scale

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "api"))
from daemon import Daemon, Listener
from fakeapi import FakeApi

NAMESPACES = [f"project-{i:03}" for i in range(1000)]
TENANTS = 20
PAUSE_S = 5


def is_served(daemon: Daemon, user: str) -> bool:
    with contextlib.closing(Listener(daemon.admin.url)) as listener:
        return listener.request("GET", scale.API + "/workloads", headers={"Authorization": f"Bearer {user}"}).status == 200


def poll(daemon: Daemon, user: str, seconds: int) -> list[tuple[float, bool]]:
    """The time of each response, and whether it was a list."""
    began = time.monotonic()
    responses = []
    time.sleep(random.Random(user).uniform(0, PAUSE_S))
    while time.monotonic() - began < seconds:
        served = is_served(daemon, user)
        responses.append((time.monotonic() - began, served))
        time.sleep(PAUSE_S)
    return responses


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--users", type=int, default=36)
    parser.add_argument("--seconds", type=int, default=90)
    options = parser.parse_args()
    users = [f"user-{i}" for i in range(1 + options.users)]
    tenants = [scale.document("Tenant", f"team-{i}", {"namespaces": NAMESPACES[i::TENANTS]}) for i in range(TENANTS)]
    with FakeApi() as api, tempfile.TemporaryDirectory(prefix="shikiri-bench-") as folder:
        api.create_all([bench.gpu_node(0), *({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}} for name in NAMESPACES)])
        api.people.tokens = {user: {"username": user, "uid": user, "groups": []} for user in users}
        api.people.grants = {(user, "create", "pods", random.Random(i).choice(NAMESPACES)) for i, user in enumerate(users)}
        flags = ["--kubeconfig", str(api.write_kubeconfig(f"{folder}/kubeconfig")), "--auth", "kube", "--ledger", ":memory:"]
        with Daemon(folder, None, "".join(f"---\n{json.dumps(one)}\n" for one in tenants), args=flags) as daemon, ThreadPoolExecutor(len(users)) as pool:
            for _ in range(60):
                if is_served(daemon, users[0]):
                    break
                time.sleep(1)
            known, *new = pool.map(lambda user: poll(daemon, user, options.seconds), users)
    waits = [times[0] for responses in new if (times := [at for at, served in responses if served])]
    n_failed = sum(not served for _, served in known)
    print(f"{len(waits)} of {len(new)} new users were served; {len(api.people.asked)} reviews in all")
    if waits:
        print(f"their median wait was {statistics.median(waits):.0f} s, and the longest {max(waits):.0f} s")
    print(f"{n_failed} of {len(known)} requests of the known user failed")
    return int(n_failed > 0)


if __name__ == "__main__":
    sys.exit(main())
