"""Running pods count in their node's present NodePool."""
import pytest

import shapes
import test_dra_devices as dra
from harness import API
from live import GPU, eventually
from test_dra_devices import allocations
from test_guarantees import apply, classes
from test_live_devices import give
from test_moves import paused, restart
from test_node_pools import document, pool
from test_usable_guarantees import owner, pod, tenant
from town import labelled, listed

TEAM = owner("a", 8, unit="gpuEquivalents@lab")
NARROWED = document("NodePool", "lab", nodeSelector={"matchLabels": {"owner": "nobody"}})


def cluster():
    return [labelled(shapes.cards("n1"), owner="lab"), pod("a", "p", 8, "n1")]


def standing(daemon):
    return allocations(daemon)["p"].get("nodePool"), classes(daemon)["p"], paused(daemon)


@pytest.mark.parametrize("first", [[owner("a", 8)], [owner("a", 8), pool()]], ids=["one edit", "pool first"])
def test_a_team_that_gets_its_own_nodes_keeps_its_guarantee(make_daemon, first):
    daemon = make_daemon(cluster(), listed(owner("a", 8)))
    for documents in (first, [TEAM, pool()]):
        assert "become borrowed" not in str(apply(daemon, listed(*documents)))
    assert standing(daemon) == ("lab", "guaranteed", [])


@pytest.mark.parametrize("pools, expected", [
    pytest.param([NARROWED], (None, "borrowed", ["a"]), id="narrowed"),
    pytest.param([pool("new")], ("new", "borrowed", ["a"]), id="replaced"),
    pytest.param([pool("also"), pool()], ("lab", "guaranteed", []), id="in two"),
    pytest.param([], ("lab", "guaranteed", []), id="deleted"),
    pytest.param([{**NARROWED, "metadata": {"name": "other"}}], ("lab", "guaranteed", []), id="deleted beside another")])
def test_an_edit_of_node_pools_does_what_its_preview_says(make_daemon, tmp_path, pools, expected):
    daemon = make_daemon(cluster(), listed(tenant("a")), args=["--ledger", str(tmp_path / "ledger.db")])
    apply(daemon, listed(TEAM, pool()))
    preview = daemon.admin.post(f"{API}/apply?prune=true&dryRun=All", listed(TEAM, *pools)).text
    assert ("after five minutes: a/p" in preview) == ("become borrowed" in preview) == ("borrowed" in expected)
    apply(daemon, listed(TEAM, *pools))
    assert standing(daemon) == expected
    restart(daemon)
    assert standing(daemon) == expected


def test_pods_follow_the_labels_unless_the_model_is_lost_too(make_daemon):
    daemon = make_daemon(cluster(), listed(TEAM, pool()))
    for node, expected in [(shapes.node("n1", {GPU: 8}, {}), ("lab", "guaranteed", [])),
                           (shapes.cards("n1"), (None, "borrowed", ["a"])), (cluster()[0], ("lab", "guaranteed", ["a"]))]:
        assert daemon.admin.put(API + "/emulate/nodes/n1", node).status == 200
        assert standing(daemon) == expected


def test_pods_keep_their_pool_while_the_node_is_gone(world):
    world.api.create_all([shapes.namespace("a"), *cluster()])
    daemon = world.start(documents=listed(TEAM, pool()))
    world.api.remove("nodes", "n1")
    assert standing(daemon.restart()) == ("lab", "guaranteed", [])
    world.api.create(shapes.cards("n1"))
    eventually(lambda: standing(daemon) == (None, "borrowed", ["a"]), "the node is back without its label")


def test_pods_follow_when_a_resource_slice_brings_the_model_back(world):
    objects = dra.cluster(a=[shapes.device(0)])
    devices, = (one for one in objects if one["kind"] == "ResourceSlice")
    world.api.create_all([shapes.namespace("red"), *objects, shapes.claim("c", "red")])
    user = world.api.create(dra.user("p", "c", nodeName="a"))
    give(world, "c", "a", ["gpu-0"], user, ns="red")
    daemon = world.start(documents=listed(tenant("red"), pool()))
    daemon.stop()
    world.api.remove("resourceslices", devices["metadata"]["name"])
    world.api.set_node("a", labels={"owner": "lab"})
    assert standing(daemon.start())[0] is None
    world.api.create(devices)
    eventually(lambda: standing(daemon)[0] == "lab", "the pod has moved")


@pytest.mark.parametrize("labels, expected", [({}, (None, "borrowed", ["a"])), ({"owner": "lab", "rack": "1"}, ("lab", "guaranteed", []))],
                         ids=["leaves", "in two"])
def test_a_node_that_gets_its_model_changes_pools_like_any_other(make_daemon, labels, expected):
    rack = document("NodePool", "also", nodeSelector={"matchLabels": {"rack": "1"}})
    daemon = make_daemon([shapes.node("n1", {GPU: 8}, {"owner": "lab"}), pod("a", "p", 8, "n1")], listed(TEAM, pool(), rack))
    assert standing(daemon) == ("lab", "guaranteed", [])
    assert daemon.admin.put(API + "/emulate/nodes/n1", labelled(shapes.cards("n1", product="Unpriced"), **labels)).status == 200
    assert standing(daemon) == expected


@pytest.mark.parametrize("first", [shapes.single("n1"), shapes.node("n1", {GPU: 14}, {})], ids=["described", "bare"])
def test_a_slice_counts_under_its_kind_in_a_new_pool(world, first):
    unit = GPU + "/H100/1g.10gb@lab"
    world.api.create_all([shapes.namespace("a"), first, pod("a", "p", 7, "n1")])
    daemon = world.start(documents=listed(owner("a", 7, unit=unit), pool()))
    world.api.set_node("n1", labels={**shapes.single("n1")["metadata"]["labels"], "owner": "lab"})
    eventually(lambda: standing(daemon) == ("lab", "guaranteed", []), "the pod has moved")
    assert daemon.used("a", unit) == daemon.restart().used("a", unit) == "7"
