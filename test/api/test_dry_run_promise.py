"""The unchanged manifests of running workloads never change the verdict of another workload. Each seed is a crowded site."""
import os
import random

import pytest

import shapes
from test_dry_run import plan
from test_dry_run_decisions import GPU, owned
from test_usable_guarantees import waiting
from town import listed, priority_class

SLICE, SHARED = "nvidia.com/mig-1g.10gb", "nvidia.com/gpu.shared"
CAPACITIES = {"c0": (GPU, 8), "c1": (GPU, 8), "c2": (GPU, 4), "m0": (SLICE, 7), "m1": (SLICE, 7), "s0": (SHARED, 4), "s1": (SHARED, 4)}
NODES = [shapes.cards("c0"), shapes.cards("c1"), shapes.cards("c2", 4), *(shapes.mixed(name, {"1g.10gb": 7}, 1) for name in ("m0", "m1")),
         *(shapes.time_sliced(name, 1) for name in ("s0", "s1"))]
TENANTS = ["a", "b", "c"]
PRIORITIES = {"low": 0, "high": 100}
KINDS = ["Job", "Pod", "Deployment", "StatefulSet", "Autoscaled", "InferenceService", "Group"]
SEEDS = 400 if os.environ.get("SHIKIRI_TEST_FULL") == "1" else 40


class Workload:
    def __init__(self, rng, name, kind, resource):
        self.name, self.kind, self.resource = name, kind, resource
        self.ns, self.priority = rng.choice(TENANTS), rng.choice(["low", "low", "high"])
        self.amount = rng.choice([1, 1, 2, 4]) if resource == GPU else 1
        self.pods = []

    def add_pod(self, node, phase="Running"):
        name = self.name if self.kind == "Pod" else f"{self.name}-{len(self.pods)}"
        one = shapes.pod(name, {self.resource: self.amount, "cpu": 2}, self.ns, priority=PRIORITIES[self.priority], **({"nodeName": node} if node else {}))
        one["metadata"]["creationTimestamp"] = f"2026-01-01T00:{len(self.pods):02}:{int(self.name[1:]):02}Z"
        one["status"]["phase"] = phase if node else "Pending"
        labels = {"app": self.name}
        if self.kind in ("Deployment", "Autoscaled", "InferenceService"):
            kserve = {"serving.kserve.io/inferenceservice": self.name} if self.kind == "InferenceService" else {}
            owned(one, "ReplicaSet", f"{self.name}-aaa", labels | kserve | {"pod-template-hash": "aaa"})
        elif self.kind != "Pod":
            owned(one, self.kind.replace("Group", "Job"), self.name, labels)
        self.pods.append(one)

    def join_group(self, metadata, size):
        if self.kind == "Group":
            metadata["labels"]["shikiri.dev/pod-group"] = self.name
            metadata["annotations"] = {"shikiri.dev/pod-group-size": str(size)}

    def manifest(self, n):
        """Admission adds a CPU to each pod."""
        made = shapes.deployment(self.name, n, {self.resource: self.amount, "cpu": 1}, self.ns)
        template = made["spec"]["template"]
        template["spec"]["priorityClassName"] = self.priority
        self.join_group(template["metadata"], n)
        if self.kind == "Pod":
            return {"apiVersion": "v1", "kind": "Pod", "metadata": made["metadata"], "spec": template["spec"]}
        if self.kind in ("Job", "Group"):
            return made | {"apiVersion": "batch/v1", "kind": "Job", "spec": {"parallelism": n, "completions": n, "template": template}}
        if self.kind == "InferenceService":
            return made | {"apiVersion": "serving.kserve.io/v1beta1", "kind": self.kind, "spec": {"predictor": template["spec"]}}
        if self.kind == "Autoscaled":
            del made["spec"]["replicas"]
        return made | {"kind": self.kind.replace("Autoscaled", "Deployment")}


def start_workloads(rng, has_pending):
    """Pods go to random nodes, so no packing would repeat their places. A shared node has one tenant."""
    free = {name: capacity for name, (_, capacity) in CAPACITIES.items()}
    owners, workloads = {}, []
    for i in range(rng.randint(10, 24)):
        one = Workload(rng, f"w{i}", rng.choice(KINDS), rng.choice([GPU, GPU, GPU, SLICE, SHARED]))
        for _ in range(1 if one.kind == "Pod" else rng.randint(1, 4)):
            nodes = [name for name, (resource, _) in CAPACITIES.items()
                     if resource == one.resource and free[name] >= one.amount and owners.get(name, one.ns) == one.ns]
            node = rng.choice(nodes) if nodes else None
            if one.pods and one.kind == "Job" and rng.random() < 0.2:
                one.add_pod(one.pods[0]["spec"]["nodeName"], "Succeeded")
            elif one.pods and one.kind != "Group" and has_pending and (not node or rng.random() < 0.1):
                one.add_pod(None)
            elif node:
                one.add_pod(node)
                free[node] -= one.amount
                owners |= {node: one.ns} if one.resource == SHARED else {}
        for pod in one.pods:
            one.join_group(pod["metadata"], len(one.pods))
        workloads += [one] if one.pods else []
    return workloads


def make_tenant(rng, name):
    guaranteed = rng.choice([0, 4, 8])
    quota = {"guaranteed": guaranteed, "lendable": rng.choice([0, guaranteed, guaranteed]), "ceiling": rng.choice([12, "unlimited", "unlimited"])}
    return shapes.tenant(name, [name], {"gpuEquivalents": quota})


def verdicts(daemon, manifests, names):
    rows = plan(daemon, {"apiVersion": "v1", "kind": "List", "items": manifests})["pods"]
    return [[row[key] for key in ("name", "verdict", "node", "code", "quotaClass")] for row in rows if row["name"].split("-")[0] in names]


@pytest.mark.parametrize("seed", range(SEEDS))
def test_unchanged_manifests_change_no_other_verdict(make_daemon, seed):
    rng = random.Random(seed)
    evicts = seed % 3 == 0  # Reclaim would act for Pending pods between two dry runs, so such a site has none.
    workloads = start_workloads(rng, not evicts)
    pods = [pod for one in workloads for pod in one.pods]
    daemon = make_daemon([*NODES, *(priority_class(*item) for item in PRIORITIES.items()), *pods],
                         listed(*(make_tenant(rng, name) for name in TENANTS)), args=["--reclaim", "evict"] if evicts else [])
    if pending := [pod["metadata"]["name"] for pod in pods if "nodeName" not in pod["spec"]]:
        waiting(daemon, *pending)
    for _ in range(4):
        # The others are new, or have grown, or are unchanged themselves.
        new = [Workload(rng, f"n{i}", rng.choice(KINDS), rng.choice([GPU, GPU, SLICE, SHARED])) for i in range(rng.randint(1, 2))]
        old = rng.choice(workloads)
        others = [one.manifest(rng.randint(1, 3)) for one in new] + [old.manifest(len(old.pods) + rng.randint(0, 1))]
        names = {one.name for one in [*new, old]}
        folder = list(others)
        for one in workloads:
            if one is not old:
                folder.insert(rng.randint(0, len(folder)), one.manifest(len(one.pods)))
        alone = verdicts(daemon, others, names)
        assert alone and verdicts(daemon, folder, names) == alone
