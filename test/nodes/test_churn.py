"""Three trust domains take GPUs from each other in a seeded random order, while components restart.

The seed fixes the actions, but not their timing or kubelet's choice of devices.
"""
import itertools
import os
import random

from kube import until
from nodes import a100
from pods import EDITOR, POLITE, STUBBORN, TENANTS, Pod, tenant_pods

SEED = int(os.environ.get("SHIKIRI_NODES_SEED", "1"))
ROUNDS = int(os.environ.get("SHIKIRI_NODES_ROUNDS", "1"))


def after_delete(action):
    def both(pod):
        pod.delete()
        pod.await_killing()
        action(pod)
    return both


DELETIONS = {
    "delete": Pod.delete,
    "force": lambda pod: pod.delete(grace=0),
    "delete, then force": after_delete(lambda pod: pod.delete(grace=0)),
    "delete, then force as editor": after_delete(lambda pod: pod.delete(grace=0, user=EDITOR)),
    "delete, then shorten": after_delete(lambda pod: pod.delete(grace=1)),
    "evict": Pod.evict,
    "deadline": Pod.expire,
}


class Pool:
    """The pods that run on, or wait for, one resource of one node."""

    def __init__(self, node, resource, rng, shikiri):
        self.node, self.resource, self.rng, self.shikiri = node, resource, rng, shikiri
        self.pods = []

    def submit(self, tenant):
        script = self.rng.choice((POLITE, STUBBORN, STUBBORN))
        self.pods.append(Pod(tenant, self.node, self.resource, script=script, grace=self.rng.randint(5, 20)))

    def running(self):
        """Also replaces the pods that kubelet rejected while it or the plugin restarted."""
        self.shikiri.release_exited()
        phases = {pod["metadata"]["uid"]: pod["status"]["phase"] for pod in tenant_pods()}
        for pod in self.pods:
            if phases[pod.uid] == "Failed":
                pod.create()
        return [pod for pod in self.pods if phases.get(pod.uid) == "Running"]

    def await_running(self):
        return until(self.running, f"a pod on {self.resource}", lambda: [pod.status() for pod in self.pods],
                     interval_s=1)

    def turn_over(self, deletion):
        """Ends the running pods of the longest-serving tenant, and submits pods of the other two."""
        tenant = self.await_running()[0].tenant
        for pod in [pod for pod in self.pods if pod.tenant == tenant]:
            self.pods.remove(pod)
            (deletion if pod.phase() == "Running" else Pod.delete)(pod)
        for other in self.rng.sample([other for other in TENANTS if other != tenant], 2):
            self.submit(other)


def test_churn(shikiri, node, spare, watcher):
    spare.reshape("mixed-shared-gpus", [a100("3g 3g"), a100()], {"mig-3g.20gb": 2, "gpu.shared": 4})
    rng = random.Random(SEED)
    pools = [Pool(where, resource, random.Random(rng.random()), shikiri)
             for where, resource in ((node, "gpu"), (spare, "mig-3g.20gb"), (spare, "gpu.shared"))]
    restarts = {"kubelet": lambda pool: pool.node.restart_kubelet(), "plugin": lambda pool: pool.node.restart_plugin(),
                "shikirid": lambda _: shikiri.restart_daemon(crash=False),
                "shikirid, killed": lambda _: shikiri.restart_daemon(crash=True)}
    steps = list(itertools.product(pools, DELETIONS)) * ROUNDS
    faults = list(restarts) * 2 * ROUNDS
    faults += [None] * (len(steps) - len(faults))
    rng.shuffle(steps)
    rng.shuffle(faults)

    for pool in pools:
        pool.submit(rng.choice(TENANTS))
    for (pool, deletion), fault in zip(steps, faults, strict=True):
        print(f"seed {SEED}: {pool.resource}: {deletion}; restart: {fault}")
        pool.turn_over(DELETIONS[deletion])
        if fault:
            restarts[fault](pool)

    for pool in pools:
        uuids = {uuid for pod in pool.await_running() for uuid in pod.uuids()}
        assert any(len(watcher.domains[uuid]) > 1 for uuid in uuids), f"no {pool.resource} changed hands"
