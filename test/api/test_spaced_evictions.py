"""While a plan's evictions are under way, borrowers leave the kept GPUs alone, and guaranteed pods start at once."""
import pytest

import reference_site
import shapes
from live import GPU, SHARED, eventually
from shapes import N
from test_live_reclaim import EVICT, plans
from test_usable_guarantees import owner, pod, tenant
from town import listed

SLICE = N + "mig-1g.10gb"
NO_ROOM = "QuotaBorrowUnavailable"
# Each of these nodes has eight devices.
NODES = {GPU: shapes.cards,
         SLICE: lambda name: shapes.mixed(name, {"1g.10gb": 8}, 2, shapes.H100),
         SHARED: shapes.time_sliced}


class Reclaim:
    """A cluster in which the API server does not answer a plan's last evictions until finish() is called."""

    def __init__(self, world, objects, documents, lenders, n_victims, n_accepted=0):
        self.world = world
        for node in world.api.objects("nodes"):
            world.api.remove("nodes", node["metadata"]["name"])
        world.api.create_all(objects)
        self.nodes = [one["metadata"]["name"] for one in objects if one["kind"] == "Node"]
        n_running = len(world.api.objects("pods"))
        self.daemon = world.daemon(documents=documents, args=EVICT).start()
        # Each victim is first tried in a dry run.
        self.held = world.api.faults.arm("hold_before", method="POST", path="/eviction", let_pass=n_victims + n_accepted, times=None)
        self.lenders = [self.submit(one) for one in lenders]
        self.daemon.verdicts(self.lenders[0], self.nodes)
        eventually(lambda: self.held.hits == n_victims - n_accepted, lambda: f"the evictions are held: {plans(self.daemon)}")
        eventually(lambda: len(self.daemon.allocations()) == n_running - n_accepted, "the other victims have stopped")

    def submit(self, one):
        one["spec"]["schedulerName"] = "shikiri"
        return self.world.api.create(one)

    def verdict(self, one, node):
        return self.daemon.verdicts(self.submit(one), self.nodes)[node]

    def finish(self, node):
        self.world.api.faults.clear(self.held)
        eventually(lambda: [self.daemon.passes(one, [node]) for one in self.lenders] == [[node]] * len(self.lenders),
                   "the lender's pods pass filter")
        for lender in self.lenders:
            assert self.daemon.bind_error(lender, node) == ""


def on(node):
    return {"nodeSelector": {"kubernetes.io/hostname": node}}


def site(resource, *tenants):
    """Returns two nodes and the tenants' namespaces, and the documents. One trust domain lets the tenants share pools."""
    nodes = [NODES[resource](name) for name in ("n1", "n2")]
    for one in tenants:
        one["spec"]["trustDomain"] = "all"
    domain = {"apiVersion": "shikiri.dev/v1", "kind": "TrustDomain", "metadata": {"name": "all"}, "spec": {}}
    return [*nodes, *(shapes.namespace(one["metadata"]["name"]) for one in tenants)], listed(domain, *tenants)


def two_victims(world, resource, lenders=None, n_accepted=0):
    """The lender needs two victims and the two free devices of n1. The four free devices of n2 are then all kept."""
    objects, documents = site(resource, owner("keeper", 8, unit=resource), owner("lender", 4, 4, resource), tenant("guest"))
    objects += [pod("keeper", "base", 4, "n1", resource), pod("guest", "old", 4, "n2", resource, priority=1),
                pod("guest", "first", 1, "n1", resource), pod("guest", "second", 1, "n1", resource)]
    return Reclaim(world, objects, documents, lenders or [pod("lender", "owed", 4, resource=resource, **on("n1"))], 2, n_accepted)


@pytest.mark.parametrize("n_accepted", [0, 1])
@pytest.mark.parametrize("resource", NODES)
def test_a_replacement_leaves_the_kept_devices(world, resource, n_accepted):
    reclaim = two_victims(world, resource, n_accepted=n_accepted)
    assert reclaim.verdict(pod("guest", "replacement", 1, resource=resource), "n2") == NO_ROOM
    assert reclaim.verdict(pod("keeper", "kept", 4, resource=resource), "n2") == ""
    reclaim.finish("n1")


def test_a_replacement_leaves_the_kept_gpus_beside_a_group(world):
    """The group's two holds are on one node."""
    members = [pod("lender", f"member-{i}", n, group=("g", 2), **on("n1")) for i, n in enumerate((3, 1))]
    reclaim = two_victims(world, GPU, members)
    assert reclaim.verdict(pod("guest", "replacement", 1), "n2") == NO_ROOM
    assert reclaim.verdict(pod("keeper", "kept", 4), "n2") == ""
    reclaim.finish("n1")


def test_a_pod_that_exceeds_the_rest_of_its_guarantee_is_a_borrower(world):
    objects, documents = site(GPU, owner("keeper", 8), owner("lender", 4, 4), owner("team", 1, 1), tenant("guest"))
    objects += [pod("keeper", "base", 4, "n1"), pod("guest", "old", 4, "n2"), pod("guest", "victim", 2, "n1")]
    reclaim = Reclaim(world, objects, documents, [pod("lender", "owed", 4, **on("n1"))], 1)
    assert reclaim.verdict(pod("team", "large", 2), "n2") == NO_ROOM
    assert reclaim.verdict(pod("team", "small", 1), "n2") == ""


@pytest.mark.parametrize("priority", [0, 1000])
@pytest.mark.parametrize("lendable", [0, 2], ids=["kept", "lent"])
@pytest.mark.parametrize("resource, narrow", [(GPU, "gpuEquivalents/H100"), (GPU, GPU), (GPU, "gpuEquivalents"), (SLICE, SLICE)],
                         ids=["model", "resource", "one unit", "MIG"])
def test_a_pod_within_its_guarantee_starts_at_once(world, resource, narrow, lendable, priority):
    """The victim alone covers the lender's pod, so the free devices beside it will stay free."""
    wide = "gpuEquivalents" if resource == GPU else "computeSlices"
    objects, documents = site(resource, owner("keeper", 8, unit=narrow), owner("lender", 6, 6, wide), owner("team", 2, lendable, wide), tenant("guest"))
    objects += [pod("guest", "victim", 6, "n1", resource), pod("keeper", "base", 4, "n2", resource)]
    reclaim = Reclaim(world, objects, documents, [pod("lender", "owed", 6, resource=resource)], 1)
    guaranteed = reclaim.submit(pod("team", "guaranteed", 2, resource=resource, priority=priority))
    assert reclaim.daemon.schedule(guaranteed, reclaim.nodes) == "n2"
    reclaim.finish("n1")


def test_the_reference_site(world):
    """inference borrows ten H100s while its own guarantee of replicas is unused. team-a keeps four, and team-b two."""
    objects = [*reference_site.read("nodes.yaml", "rename-off/nodes.yaml"), *map(shapes.namespace, ("team-a", "team-b", "inference")),
               pod("inference", "base", 4, "h100-1", priority=1), pod("inference", "old", 4, "h100-2", priority=1),
               pod("inference", "first", 1, "h100-1"), pod("inference", "second", 1, "h100-1")]
    h100 = {"nodeSelector": {N + "gpu.product": shapes.H100}}
    reclaim = Reclaim(world, objects, (reference_site.SITE / "rename-off/tenants.yaml").read_text(), [pod("team-b", "owed", 4, **h100)], 2, 1)
    assert reclaim.verdict(pod("inference", "replacement", 1, **h100), "h100-2") == NO_ROOM
    assert reclaim.verdict(pod("team-a", "kept", 4, **h100), "h100-2") == ""
    reclaim.finish("h100-1")
