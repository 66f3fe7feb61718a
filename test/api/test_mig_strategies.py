"""A random site behaves alike under the MIG strategies single and mixed, each with its own units."""
import os
import random
import re

import pytest

import shapes
from harness import API
from live import GPU, eventually
from test_dry_run import plan
from test_guarantees import policy
from test_usable_guarantees import pod, tenant
from town import listed

DEVICES_PER_GPU = {"whole": 1, "shared": 2, "1g.10gb": 7, "3g.40gb": 2, "3g.40gb.shared": 4}
TENANTS = ("a", "b", "c", "guest")
# PoolLimit counts the pools of one resource name, which under single are those of all kinds.
POLICY = policy(sharing={"spareSoftPools": 6}, isolation={"sharedDisguised": "allow"}, preemption={"acrossDomains": True})
SEEDS = 60 if os.environ.get("SHIKIRI_TEST_FULL") == "1" else 6


class Site:
    """Draws the same nodes, tenants and pods under either strategy."""

    def __init__(self, seed, is_single):
        self.chance, self.is_single = random.Random(seed), is_single
        self.kinds = self.chance.sample(sorted(DEVICES_PER_GPU), 4)
        self.running = []
        self.capacity = dict.fromkeys(self.kinds, 0)
        self.nodes = [self.draw_node(f"n{i}", kind) for i, kind in enumerate(self.kinds + self.chance.choices(self.kinds, k=2))]
        domain = self.chance.choice([{}, {"trustDomain": "common"}])
        self.documents = listed(*(tenant(name, name != "guest" and self.draw_quota(), **domain) for name in TENANTS))

    def resource(self, kind):
        return GPU if self.is_single else {"whole": GPU, "shared": GPU + ".shared"}.get(kind, "nvidia.com/mig-" + kind)

    def unit(self, kind):
        return f"{self.resource(kind)}/H100" + f"/{kind}" * self.is_single

    def draw_node(self, name, kind):
        gpus = self.chance.randint(1, 2) * (3 if kind == "whole" else 1)
        devices = gpus * DEVICES_PER_GPU[kind]
        replicas = 2 if kind.endswith("shared") else 1
        profile = kind.removesuffix(".shared") if kind[0].isdigit() else ""
        if profile and not self.is_single:
            labels = shapes.mixed(name, {profile: devices // replicas}, gpus, shapes.H100, replicas)["metadata"]["labels"]
        else:
            product = shapes.H100 + f"-MIG-{profile}" * bool(profile) + "-SHARED" * (self.is_single and replicas > 1)
            labels = shapes.gpu_labels(product, devices // replicas, replicas, "single" if self.is_single else "mixed",
                                       "time-slicing" if replicas > 1 else "none", 1024 * int(profile[3:5] or 80))
        self.capacity[kind] += devices
        return shapes.node(name, {self.resource(kind): devices}, {**labels, "kind": kind})

    def draw_quota(self):
        quota = {"gpuEquivalents": {"ceiling": self.chance.randint(2, 12)}}
        for kind in self.chance.sample(self.kinds, 3):
            guaranteed = self.chance.randint(0, self.capacity[kind])
            self.capacity[kind] -= guaranteed
            quota[self.unit(kind)] = {"guaranteed": guaranteed, "lendable": self.chance.choice([0, guaranteed // 2, guaranteed, guaranteed]),
                                      "ceiling": self.chance.choice(["unlimited", guaranteed + 1])}
        return quota

    def draw_pods(self, name, namespace, kind, n=1):
        amount = 1 if kind.endswith("shared") else self.chance.randint(1, 2)
        return [pod(namespace, f"{name}-{i}", amount, resource=self.resource(kind), group=(name, n) if n > 1 else None,
                    nodeSelector={"kind": kind}, uid=f"{name}-{i}") for i in range(n)]

    def names(self, kind):
        return [node["metadata"]["name"] for node in self.nodes if node["metadata"]["labels"]["kind"] == kind]


def bind(daemon, one, node):
    assert daemon.admin.post(API + "/emulate/pods", one).status == 201
    assert not daemon.extender.post("/scheduler/v1/bind", shapes.binding(one, node)).json().get("Error")


def submit(site, daemon, name):
    """Binds one pod if it passes filter, and returns the nodes that it passed on."""
    kind = site.chance.choice(site.kinds)
    one, = site.draw_pods(name, site.chance.choice(TENANTS + ("guest",) * 2), kind)
    passed = sorted(daemon.extender.post("/scheduler/v1/filter", shapes.args(one, site.names(kind))).json()["NodeNames"])
    if passed:
        bind(daemon, one, passed[0])
        site.running.append({**one, "spec": {**one["spec"], "nodeName": passed[0]}})
    return passed


def accounts(site, daemon):
    found = {("pod", one["name"]): (one["quotaClass"], one["charge"]) for one in daemon.admin.get(API + "/allocations").json()["items"]}
    for one in daemon.admin.get(API + "/tenants").json()["items"]:
        for kind in site.kinds:
            if site.unit(kind) in one["spec"].get("quota", {}):
                found[one["metadata"]["name"], kind] = [one["status"][key].get(site.unit(kind), "0") for key in ("used", "borrowed", "lent")]
    return found


def prospects(site, daemon):
    """The verdict and the number of victims, for a pod and for a group of each tenant and kind."""
    reports = {(name, kind, n): plan(daemon, listed(*site.draw_pods("next", name, kind, n)))
               for name in TENANTS for kind in site.kinds for n in (1, site.chance.randint(2, 3))}
    # If the devices are both busy and kept for others, either reason may come first.
    return {key: (report["verdict"].replace("QuotaExceeded", "NoFit"), re.findall(r"(?:evicts|preempting) (\d+) pod", str(report["pods"])))
            for key, report in reports.items()}


def billed(daemon):
    """The lines of the bill. Their hours depend on the clock, and accounts() has their rates."""
    rows = daemon.admin.get(API + "/usage?from=2020-01-01&by=tenant,model,profile").json()["items"]
    return {(row["tenant"], row["model"], row["profile"]) for row in rows}


@pytest.mark.parametrize("seed", range(SEEDS))
def test_single_and_mixed_agree(make_daemon, tmp_path, seed):
    def start(site):
        ledger = tmp_path / f"{site.is_single}.db"
        return site, make_daemon(site.nodes + site.running, site.documents, POLICY, ["--reclaim", "evict", "--ledger", str(ledger)])

    def restart(site, daemon):
        daemon.stop()
        return start(site)

    single, mixed = start(Site(seed, True)), start(Site(seed, False))
    for i in range(40):
        if i == 20:
            single, mixed = restart(*single), restart(*mixed)
        assert submit(*single, f"p{i}") == submit(*mixed, f"p{i}"), i
    assert accounts(*single) == accounts(*mixed)
    assert prospects(*single) == prospects(*mixed)
    eventually(lambda: billed(single[1]) == billed(mixed[1]) != set(), "the bills have the same lines")
