"""A ResourceClaim that several pods use is charged once."""
import json
import random

import pytest

import shapes
from harness import API
from live import GPU, eventually
from test_dra_devices import allocated, allocations, cluster, dry_run, running, tenants, user, victims
from test_dry_run import plan
from test_live_devices import give
from town import member

ONE_NODE = cluster(a=[shapes.device(0), shapes.device(1)])
TWO_NODES = cluster(a=[shapes.device(0), shapes.device(1)], b=[shapes.device(0)])


def limited(n):
    return json.dumps(shapes.tenant("red", ["red"], {"gpuEquivalents": {"ceiling": n}, GPU: {"ceiling": n}}))


def charges(daemon):
    return {name: item["charge"]["gpuEquivalents"] for name, item in allocations(daemon).items()}


def classes(daemon):
    return {name: item["quotaClass"] for name, item in allocations(daemon).items()}


def group(*priorities, node="a"):
    pods = [user(f"g{i}", "shared", nodeName=node, priority=priority, uid=f"g{i}") for i, priority in enumerate(priorities)]
    return [*pods, allocated("shared", node, ["gpu-0"], *pods)]


def test_a_dry_run_puts_all_pods_on_one_device(make_daemon):
    daemon = make_daemon(TWO_NODES, limited(1))
    pods = dry_run(daemon, shapes.claim("c", "red"), *(user(name, "c") for name in "pqr"), shapes.pod("s", {GPU: 1}, "red"))
    assert [pod["code"] or pod["charge"]["gpuEquivalents"] for pod in pods] == ["1", "0", "0", "QuotaCeiling"]
    assert len({pod["node"] for pod in pods[:3]}) == 1


@pytest.mark.parametrize("node", "ab")
def test_a_new_pod_joins_a_running_claim_on_its_node(make_daemon, node):
    daemon = make_daemon(TWO_NODES + group(0, node=node), limited(9))
    pod, = dry_run(daemon, shapes.claim("shared", "red"), user("p", "shared"))
    assert [one["name"] for one in pod["nodes"] if one["fits"]] == [node]
    assert "allocated on another node" in pod["nodes"][1]["detail"]
    assert pod["charge"]["gpuEquivalents"] == "0"


def test_a_trial_that_is_undone_charges_a_claim_once(make_daemon):
    daemon = make_daemon(cluster(a=[shapes.device(0)]) + group(0, 0), limited(9), args=["--reclaim", "evict"])
    pods = [member(name, 2, ns="red", priority=9) for name in "pq"]
    report = plan(daemon, {"apiVersion": "v1", "kind": "List", "items": pods})
    assert plan(daemon, member("p", 1, ns="red", priority=9))["pods"][0]["verdict"] == "FitsWithPreemption"
    assert {(row["verdict"], row["detail"]) for row in report["pods"]} == {("NoFit", "Group train needs at least 2 GPUs, but the cluster has 1")}
    assert {row["after"] for row in report["quota"]} == {"1"}


def test_a_replica_is_used_once(make_daemon):
    daemon = make_daemon(cluster(a=[shapes.device(0, allowMultipleAllocations=True)]) + group(0, 0, 0), limited(9))
    assert daemon.admin.get(API + "/nodes/a").json()["status"]["pools"][0]["used"] == 1
    assert [allocations(daemon)[name]["waivedResources"] for name in ("g0", "g1")] == [{}, {GPU: 1}]


def test_holds_binds_and_the_moving_charge(world):
    world.api.create_all([*TWO_NODES, shapes.namespace("red"), shapes.claim("c", "red")])
    pods = [world.api.create(user(name, "c")) for name in "pqrs"]
    daemon = world.start(documents=limited(1))
    assert [daemon.passes(pod, ["a", "b"]) for pod in pods] == [["a", "b"]] * 4
    assert daemon.verdicts(shapes.pod("other", {GPU: 1}, "red"), ["a"]) == {"a": "QuotaCeiling"}
    give(world, "c", "a", ["gpu-0"], *pods, ns="red")
    for pod in pods:
        assert daemon.bind_error(pod, "a") == ""
        assert (daemon.used("red"), daemon.used("red", GPU)) == ("1", "1")
    assert charges(daemon) == {"p": "1", "q": "0", "r": "0", "s": "0"}

    world.api.kubelet.terminate("red", "p")
    daemon.wait_state(pods[0], "")
    assert charges(daemon) == {"q": "1", "r": "0", "s": "0"}
    daemon.kill()
    assert charges(daemon.start()) == {"q": "1", "r": "0", "s": "0"}
    daemon.stop()
    world.api.kubelet.set_phase("red", "q", "Succeeded")
    assert charges(daemon.start()) == {"r": "1", "s": "0"}
    world.api.remove("nodes", "a")
    eventually(lambda: daemon.admin.get(API + "/nodes/a").status == 404, "the node is gone")
    world.api.kubelet.terminate("red", "r")
    daemon.wait_state(pods[2], "")
    assert charges(daemon) == {"s": "1"}
    assert daemon.admin.get(API + "/ledger/verify").json()["sound"] is True


@pytest.mark.parametrize("seed", range(3))
def test_usage_equals_the_claims_in_use_whichever_pod_ends(world, seed):
    rng = random.Random(seed)
    uses = {f"p{i}": rng.sample("wxyz", rng.randint(1, 3)) for i in range(8)}
    world.api.create_all([*cluster(a=[shapes.device(name) for name in "wxyz"]), shapes.namespace("red")])
    pods = {name: world.api.create(user(name, *claims, nodeName="a")) for name, claims in uses.items()}
    for claim in "wxyz":
        world.api.create(shapes.claim(claim, "red"))
        give(world, claim, "a", [f"gpu-{claim}"], *(pods[name] for name in pods if claim in uses[name]), ns="red")
    daemon = world.start(documents=limited(4))
    for name in rng.sample(sorted(pods), len(pods)):
        world.api.kubelet.terminate("red", name)
        daemon.wait_state(pods[name], "")
        del uses[name]
        assert daemon.used("red") == daemon.used("red", GPU) == str(len(set().union(*uses.values())))
        assert daemon.admin.get(API + "/ledger/verify").json()["sound"] is True


@pytest.mark.parametrize("priority, shared, single, evicted", [
    (9, "guaranteed", "borrowed", ["single"]), (2, "borrowed", "guaranteed", ["g0", "g1"])])
def test_pods_have_the_class_of_the_best_protected_and_are_reclaimed_together(make_daemon, priority, shared, single, evicted):
    """The two pending pods share a claim too, so one plan serves both."""
    daemon = make_daemon([*cluster(a=[shapes.device(0), shapes.device(1)]), *group(1, priority),
                          *running("single", "a", "gpu-1", priority=5), shapes.claim("c", "blue"),
                          *(user(name, "c", ns="blue", priority=99) for name in "xy")], tenants(guaranteed=1, owed=1))
    assert classes(daemon) == {"g0": shared, "g1": shared, "single": single}
    assert victims(daemon) == [evicted]


def test_sharing_a_guaranteed_claim_does_not_protect_other_gpus(make_daemon):
    first, second = user("p", "c", nodeName="a", priority=9), user("q", "c", "own", nodeName="a")
    daemon = make_daemon([*TWO_NODES, first, second, allocated("c", "a", ["gpu-0"], first, second),
                          allocated("own", "a", ["gpu-1"], second)], tenants(guaranteed=1, owed=1))
    assert classes(daemon) == {"p": "guaranteed", "q": "borrowed"}


def test_evicting_only_the_paying_pod_frees_no_quota(make_daemon):
    daemon = make_daemon([*TWO_NODES, *group(0, 1), shapes.pod("urgent", {GPU: 1}, "red", priority=9)], limited(1))
    assert victims(daemon) == [["g0", "g1"]]


@pytest.mark.parametrize("items, command, warning", [
    (ONE_NODE + group(0, 0, 0), "kubectl -n red describe resourceclaims", "share a ResourceClaim, so cordon its node first"),
    (ONE_NODE + running("g0", "a", "gpu-0") + running("g1", "a", "gpu-1"), "/eviction -f -",
     "would name the same ResourceClaim, cordon its node first"),
    ([shapes.cards("a", 2), shapes.pod("g0", {GPU: 1}, "red", nodeName="a")], "pods/g0/eviction -f -", ""),
])
def test_advice_to_evict_warns_that_new_pods_can_join_a_claim(make_daemon, items, command, warning):
    daemon = make_daemon([*items, shapes.pod("owed", {GPU: 2}, "blue")], tenants(owed=2))
    fix, = (one for one in daemon.admin.get(API + "/pods/blue/owed/explanation").json()["unblockers"] if one["kind"] == "preempt")
    assert fix["command"].endswith(command) and "red/g0" in fix["text"] and warning in fix["text"]
    assert fix["text"].endswith("dra.md#free-a-borrowed-claim") == bool(warning)


def test_a_new_pod_cannot_keep_a_borrowed_claim_from_being_reclaimed(make_daemon):
    owed = shapes.pod("owed", {GPU: 1}, "blue", priority=9)
    owed["status"]["nominatedNodeName"] = "b"
    daemon = make_daemon([*TWO_NODES, *group(0, node="b"), owed], tenants(owed=1))
    assert dry_run(daemon, user("replacement", "shared"))[0]["code"] == "Held"
