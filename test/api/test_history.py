"""History does not matter: a daemon that lived through random edits agrees with one that starts on their result."""
import os
import random
import time

import pytest

import shapes
from harness import API
from live import GPU, PROBE, PROBES, SHARED, eventually
from shapes import A100, H100
from test_dry_run import plan
from test_guarantees import policy
from test_moves import assert_compaction_keeps_the_bill, set_policy
from test_node_pools import document
from town import listed

NAMESPACES = ["ns-0", "ns-1", "ns-2", "ns-3", "ns-4"]
TENANTS = ["a", "b", "default"]
PLACES = [("cards-a", GPU), ("cards-b", GPU), ("soft", SHARED), (PROBES, PROBE)]
POOLS = ["lab", "shop"]
RACKS = ["r0", "r1", "r2"]
DIVISIONS = [None, {"by": "namespace"}, {"by": "namespace", "isolate": True}, {"byLabel": "user"}]


class Site:
    """The documents, labels and policy, and the daemon that sees each of their edits."""

    def __init__(self, world, seed):
        self.world, self.random = world, random.Random(seed)
        self.specs = {name: {} for name in TENANTS}
        self.listed_by, self.labels, self.policy = {}, {}, {}
        self.pools, self.pool_of_rack = set(), {}
        self.free = PLACES * 5
        self.random.shuffle(self.free)
        world.api.create_all([shapes.namespace(name) for name in NAMESPACES])
        self.daemon = world.start(documents=None)
        self.edit_policy()
        self.daemon.apply(self.documents())

    def documents(self):
        tenants = [shapes.tenant(name, [ns for ns in NAMESPACES if self.listed_by.get(ns) == name]) for name in TENANTS]
        for one, (name, spec) in zip(tenants, self.specs.items(), strict=True):
            one["spec"].update(spec, namespaceSelector={"matchLabels": {name: "yes"}})
        return listed(*tenants, *map(self.node_pool, sorted(self.pools)))

    def node_pool(self, name):
        racks = [rack for rack in RACKS if self.pool_of_rack.get(rack) == name]
        return document("NodePool", name, nodeSelector={"matchExpressions": [{"key": "rack", "operator": "In", "values": racks or ["none"]}]})

    def edit_pools(self):
        """None is deleted, because its pods would keep it."""
        self.pools.add(self.random.choice(POOLS))
        self.pool_of_rack = {rack: self.random.choice([None, *POOLS]) for rack in RACKS}
        self.daemon.apply(self.documents())

    def label_node(self):
        self.world.api.set_node(self.random.choice(PLACES)[0], labels={"rack": self.random.choice(RACKS)})

    def edit_tenant(self):
        pick = self.random.choice
        quota = {"gpuEquivalents": {"guaranteed": pick([0, 2]), "ceiling": pick([2, 4, 9])}, "costPerHour": {"ceiling": pick([900, 90000])}}
        quota[f"gpuEquivalents@{pick(POOLS)}"] = {"guaranteed": 1, "ceiling": pick([1, 3])}
        spec = {"trustDomain": pick([None, "x", "y"]), "subtenants": pick(DIVISIONS), "quota": pick([None, quota])}
        self.specs[pick(TENANTS)] = {key: value for key, value in spec.items() if value}
        self.daemon.apply(self.documents())

    def list_namespace(self):
        self.listed_by[self.random.choice(NAMESPACES)] = self.random.choice([None, None, *TENANTS])
        self.daemon.apply(self.documents())

    def label_namespace(self, ns=None, counts=(0, 1, 1, 2)):
        ns = ns or self.random.choice(NAMESPACES)
        self.labels[ns] = dict.fromkeys(self.random.sample(TENANTS, self.random.choice(counts)), "yes")
        self.world.api.change("namespaces", ns, lambda value: value["metadata"].update(labels=self.labels[ns]))

    def edit_policy(self):
        pick = self.random.choice
        prices = {model: pick(["0", "4.5", "333.33", "7200"]) for model in (A100, H100) if pick(range(4))}
        self.policy = {"units": {"pricesPerHour": prices, "modelFactors": {A100: "0.7"}},
                       "isolation": {"unmappedNamespace": pick(["allow", "deny"]),
                                     "infrastructureNamespaces": ["kube-system", *pick([[], [], [pick(NAMESPACES)]])]}}
        set_policy(self.daemon, **self.policy)

    def start_pod(self):
        """Through bind, or past shikirid if that refuses."""
        node, resource = self.free.pop()
        value = shapes.pod(f"p{len(self.free)}", {resource: 1}, self.random.choice(NAMESPACES), schedulerName="aside")
        value["metadata"]["labels"] = {"user": self.random.choice(["mia", "noa"])}
        pod = self.world.api.create(value)
        if self.daemon.bind(pod, node):
            self.world.assign(pod, node)
        eventually(lambda: self.daemon.state(pod) in ("bound", "foreign"), "the pod is counted")

    def crash(self):
        self.daemon.kill()
        self.label_namespace()
        self.label_node()
        self.daemon.start()

    def live(self):
        edits = [self.edit_tenant, self.list_namespace, self.label_namespace, self.edit_policy, self.edit_pools, self.label_node]
        for _ in range(4):
            self.start_pod()
        second = int(time.time())
        eventually(lambda: int(time.time()) > second, "there is something to bill")
        steps = edits * 7 + [self.start_pod] * 8 + [self.crash] * 2
        self.random.shuffle(steps)
        for step in steps:
            step()
        for ns in NAMESPACES:  # pods stay as they are while their namespace has no tenant, or several
            if not self.listed_by.get(ns) and len(self.labels.get(ns, ())) != 1:
                self.label_namespace(ns, [1])


def present(daemon):
    found = {row["name"]: [row.get(key) for key in ("tenant", "subtenant", "trustDomain", "nodePool", "charge")] for row in daemon.allocations().values()}
    for name in TENANTS:
        found[name] = {unit: row["used"] for unit, row in daemon.admin.get(f"{API}/tenants/{name}/quota").json()["status"].items()}
    for ns in NAMESPACES:
        for resource, count in [(GPU, 1), (GPU, 3), (SHARED, 1), (PROBE, 1)]:
            pod, = plan(daemon, shapes.pod("new", {resource: count}, ns))["pods"]
            found[ns, resource, count] = pod["verdict"], pod["code"], {node["name"] for node in pod["nodes"] if node["fits"]}
    return found


@pytest.mark.parametrize("seed", range(40 if os.environ.get("SHIKIRI_TEST_FULL") else 4))
def test_history_does_not_matter(world, seed):
    site = Site(world, seed)
    site.live()
    old = site.daemon
    new = world.start(documents=site.documents(), policy=policy(**site.policy))
    eventually(lambda: present(old) == present(new), lambda: f"{present(old)}\n{present(new)}")
    assert len(old.allocations()) == 12
    assert_compaction_keeps_the_bill(world, old)
