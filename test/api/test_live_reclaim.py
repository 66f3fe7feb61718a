"""Places that are only lent go back to whoever is owed them, through the Eviction API."""
import json

import pytest

import shapes
from harness import API
from live import GPU, eventually
from test_live_preempt import preempt
from test_live_rights import SHIPPED
from test_situations import policy
from test_stuck_pods import deleted, fail
from town import MINE, listed, member

# nlp is owed nothing: all that it has is lent.
DOCUMENTS = shapes.DOCUMENTS.replace('lendable: "6"', 'lendable: "12"') + """\
  quota:
    gpuEquivalents: {guaranteed: "0", ceiling: "24"}
"""
NODES = ["cards-a", "cards-b", "cards-c"]
EVICT = ("--reclaim", "evict")


def fill(world, daemon, **spec):
    """24 cards in six pods of nlp's, the cheapest last."""
    pods = [world.pod(f"lent-{i}", {GPU: 4}, ns="nlp", priority=100 - i, **spec) for i in range(6)]
    for pod in pods:
        daemon.schedule(pod, NODES)
    return pods


def plans(daemon):
    return daemon.admin.get(API + "/reclaims").json()["items"]


def in_state(daemon, state):
    return eventually(lambda: [plan for plan in plans(daemon) if plan["state"] == state], f"a plan is {state}")


def limit_evictions(daemon, per_minute):
    """Reclaim acts at once, so a test pauses it to look at the time before."""
    response = daemon.admin.put(API + "/policy", json.loads(policy(reclaim={"perMinute": per_minute})), {"If-Match": "*"})
    assert response.status == 200, response


def test_what_is_lent_comes_back(world):
    daemon = world.start(documents=DOCUMENTS, args=EVICT)
    limit_evictions(daemon, 0)
    lent = fill(world, daemon)
    owed = world.pod("owed", {GPU: 4})
    assert set(daemon.verdicts(owed, NODES).values()) == {"ReclaimNeeded"}
    limit_evictions(daemon, 6)
    plan, = in_state(daemon, "carriedOut")
    assert plan["pod"] == "vision-train/owed"
    assert plan["victims"] == [{"namespace": "nlp", "name": "lent-5", "tenant": "nlp", "why": "uses borrowed GPUs"}]
    eventually(lambda: daemon.passes(owed, NODES) == [plan["node"]], "the place is free")
    late = world.pod("late", {GPU: 1}, ns="nlp", priority=100000, preemptionPolicy="Never")
    assert daemon.passes(late, NODES) == []
    assert daemon.bind_error(owed, plan["node"]) == ""
    in_state(daemon, "placed")
    event, = eventually(lambda: world.events(lent[5], "GPUReclaimed"), "it is told")
    assert "owed" in event["note"] and "vision" not in event["note"]
    assert [world.now(pod) is None for pod in lent] == [False] * 5 + [True]
    daemon.assert_settled()


def test_a_plan_ends_when_its_victim_is_stuck(world):
    daemon = world.start(documents=DOCUMENTS, args=EVICT)
    fill(world, daemon)
    world.api.kubelet.automatic = False
    world.pod("owed", {GPU: 4})
    plan, = in_state(daemon, "carriedOut")
    victim = plan["victims"][0]["name"]
    eventually(lambda: "deletionTimestamp" in world.now({"metadata": {"name": victim, "namespace": "nlp"}})["metadata"], "it is evicted")
    world.api.change("pods", victim, lambda pod: deleted(pod, 3000), "nlp")
    assert in_state(daemon, "failed")[0]["node"] == plan["node"]


def test_only_a_report_unless_asked_for(world):
    daemon = world.start(documents=DOCUMENTS)
    lent = fill(world, daemon)
    world.pod("owed", {GPU: 4})
    in_state(daemon, "planned")
    assert not world.api.journal.all("POST", "/eviction") and all(world.now(pod) for pod in lent)


def test_a_missing_right_is_told(world):
    world.api.tokens, world.api.allow = {"t": "shikiri"}, SHIPPED
    daemon = world.start(documents=DOCUMENTS, args=EVICT, user={"token": "t"})
    lent = fill(world, daemon)
    world.pod("owed", {GPU: 4})
    event, = eventually(lambda: daemon.events("eviction forbidden by the API server, cannot reclaim GPUs"), "it is told")
    assert "pods/eviction" in event["error"] and all(world.now(pod) for pod in lent)
    assert b'shikiri_reclaim_evictions_total{outcome="failed"} 0' not in daemon.admin.get("/metrics").body


@pytest.mark.parametrize("allowed, victim", [(0, "lent-4"), (1, "lent-5")])
def test_disruption_budgets_are_kept(world, allowed, victim):
    world.api.create({"apiVersion": "policy/v1", "kind": "PodDisruptionBudget",
                      "metadata": {"name": "few", "namespace": "nlp"},
                      "spec": {"selector": {"matchLabels": {"app": "guarded"}}},
                      "status": {"disruptionsAllowed": allowed}})
    daemon = world.start(documents=DOCUMENTS, args=EVICT)
    lent = fill(world, daemon)
    world.api.change("pods", "lent-5", lambda pod: pod["metadata"].update(labels={"app": "guarded"}), "nlp")
    world.seen(daemon)
    world.pod("owed", {GPU: 4})
    plan, = in_state(daemon, "carriedOut")
    assert [one["name"] for one in plan["victims"]] == [victim]
    eventually(lambda: [pod["metadata"]["name"] for pod in lent if not world.now(pod)] == [victim], "it is gone")


def test_nobody_is_evicted_while_a_force_deleted_pod_frees_enough(world):
    daemon = world.start(documents=DOCUMENTS, args=EVICT)
    lent = fill(world, daemon, terminationGracePeriodSeconds=600)
    world.api.delete_pod("lent-0", "nlp", grace=0)
    owed = world.pod("owed", {GPU: 4})
    daemon.wait_state(lent[0], "", timeout=120)
    assert daemon.passes(owed, NODES) and not world.api.journal.all("POST", "/eviction")


def borrow_behind(daemon, pod):
    eventually(lambda: daemon.passes(pod, ["cards-a"]), "the later pod may borrow")
    assert daemon.bind_error(pod, "cards-a") == ""


def test_a_later_pod_of_the_tenant_does_not_cancel_its_reclaim(world):
    daemon = world.start(documents=DOCUMENTS, args=EVICT)
    limit_evictions(daemon, 0)
    world.running("own", "cards-a", {GPU: 4})
    for i, (node, gpus) in enumerate([("cards-a", 3), ("cards-b", 4), ("cards-c", 8)]):
        world.running(f"lent-{i}", node, {GPU: gpus}, ns="nlp")
    owed, later = world.pod("first", {GPU: 8}), world.pod("later", {GPU: 1})
    world.seen(daemon)
    borrow_behind(daemon, later)
    limit_evictions(daemon, 6)
    plan, = in_state(daemon, "carriedOut")
    eventually(lambda: daemon.passes(owed, NODES) == [plan["node"]], "the node is free")
    assert daemon.bind_error(owed, plan["node"]) == ""
    assert [daemon.allocation(pod)["quotaClass"] for pod in (owed, later)] == ["guaranteed", "borrowed"]


def lenders(vision, late):
    return listed(shapes.tenant("nlp", ["nlp"]), *(
        shapes.tenant(name, [namespace], {"gpuEquivalents": {"guaranteed": n, "lendable": n, "ceiling": ceiling}})
        for name, namespace, (n, ceiling) in [("vision", MINE, vision), ("late", "late", late)]))


def test_a_later_pod_waits_until_its_tenants_whole_group_is_bound(world):
    daemon = world.start(documents=lenders((16, 16), (0, 0)), args=EVICT)
    limit_evictions(daemon, 0)
    for node, gpus, priority in [("cards-a", 7, 9), ("cards-b", 4, 0), ("cards-c", 4, 0)]:
        world.running(node, node, {GPU: gpus}, ns="nlp", priority=priority)
    members = [world.api.create(member(f"first-{i}", 2, 8, schedulerName="shikiri")) for i in range(2)]
    later = world.pod("later", {GPU: 1})
    world.seen(daemon)
    assert daemon.verdicts(later, ["cards-a"]) == {"cards-a": "Queued"}
    assert "fairShare" not in daemon.admin.get(f"{API}/pods/{MINE}/later/explanation").text
    assert [daemon.passes(pod, NODES) for pod in members] == [[], []]
    limit_evictions(daemon, 6)
    for pod in members:
        nodes = eventually(lambda pod=pod: daemon.passes(pod, NODES), "the member has a node")
        assert daemon.passes(later, ["cards-a"]) == []
        assert daemon.bind_error(pod, nodes[0]) == ""
    assert daemon.verdicts(later, ["cards-a"]) == {"cards-a": "QuotaCeiling"}


@pytest.mark.parametrize("is_forced", [False, True])
def test_nobody_is_evicted_for_quota_that_a_failed_node_keeps(world, is_forced):
    world.api.create(shapes.namespace("late"))
    daemon = world.start(documents=lenders((8, 8), (8, 8)))
    assert daemon.bind_error(world.pod("old", {GPU: 8}), "cards-a") == ""
    for node in NODES[1:]:
        world.running(node, node, {GPU: 8}, ns="nlp")
    world.api.change("nodes", "cards-a", lambda node: fail(node, 10, "False"))
    eventually(lambda: "NotReady" in daemon.admin.get(API + "/nodes/cards-a").text, "the node is down")
    if is_forced:
        world.api.delete_pod("old", MINE, force=True)
    else:
        world.api.change("pods", "old", lambda pod: deleted(pod, 1), MINE)
    world.pod("replacement", {GPU: 8})
    world.pod("other", {GPU: 8}, ns="late")
    assert [plan["pod"] for plan in in_state(daemon, "planned")] == ["late/other"]


def test_a_reservation_keeps_a_ceiling_that_equals_the_guarantee(world):
    daemon = world.start(documents=lenders((8, 8), (0, 0)))
    for node, gpus in zip(NODES, (1, 7, 8), strict=True):
        world.running(node, node, {GPU: gpus}, ns="nlp")
    world.pod("large", {GPU: 8})
    small, borrower = world.pod("small", {GPU: 1}), world.pod("borrower", {GPU: 1}, ns="nlp")
    world.seen(daemon)
    assert daemon.verdicts(small, ["cards-b"]) == {"cards-b": "Queued"}
    assert daemon.passes(borrower, NODES) == ["cards-b"]


def test_a_borrower_does_not_preempt_on_a_reserved_node(world):
    daemon = world.start(documents=DOCUMENTS)
    victims = {node: [world.running(node, node, {GPU: gpus}, ns="nlp")["metadata"]["uid"]]
               for node, gpus in zip(NODES, (1, 8, 8), strict=True)}
    world.pod("owed", {GPU: 8})
    borrower = world.pod("borrower", {GPU: 8}, ns="nlp", priority=100)
    world.seen(daemon)
    assert sorted(preempt(daemon, borrower, victims)) == NODES[1:]


RIVALS = shapes.ALL_LENT + """\
---
{apiVersion: shikiri.dev/v1, kind: Tenant, metadata: {name: late}, spec: {namespaces: [late]}}
"""


def start_rivals(world, args, **reclaim):
    """nlp borrows all 24 GPUs, and late wants 16."""
    daemon = world.start(documents=RIVALS, args=args, policy=policy(reclaim={"fairShare": True} | reclaim))
    lent = [world.running(f"lent-{i}", NODES[i % 3], {GPU: 4}, ns="nlp") for i in range(6)]
    late = [world.pod(f"late-{i}", {GPU: 4}, ns="late") for i in range(4)]
    world.seen(daemon)
    return daemon, lent, late


def notes(daemon, name):
    return " ".join(daemon.admin.get(API + f"/pods/late/{name}/explanation").json()["elsewhere"])


def test_equal_tenants_evict_down_to_equal_shares(world):
    daemon, lent, late = start_rivals(world, EVICT)
    eventually(lambda: sum(world.now(pod) is None for pod in lent) == 3, "three pods are evicted")
    for pod in late[:3]:
        node, *_ = eventually(lambda pod=pod: daemon.passes(pod, NODES), "its GPUs are free")
        assert daemon.bind_error(pod, node) == ""
    eventually(lambda: [plan["state"] for plan in plans(daemon)] == ["placed"] * 3, "no further plan")
    event, = eventually(lambda: [one for pod in lent for one in world.events(pod, "GPUReclaimed")][:1], "it is told")
    assert "fair share" in event["note"] and "late" not in event["note"]
    assert "from a tenant that would then borrow less" in notes(daemon, "late-3")


@pytest.mark.parametrize("args, note", [((), "without --reclaim evict"), (EVICT, "pods of at most this priority")])
def test_explain_says_what_fair_share_can_do(world, args, note):
    daemon, _, _ = start_rivals(world, args)
    world.pod("low", {GPU: 4}, ns="late", priority=-1)
    world.seen(daemon)
    eventually(lambda: note in notes(daemon, "low"), "it is explained")


@pytest.mark.parametrize("reclaim, note", [({"fairShare": False}, "reclaim.fairShare is off"),
                                           ({"perMinute": 0}, "waits for the rate limit")])
def test_explain_names_the_setting_that_stops_an_eviction(world, reclaim, note):
    daemon, _, _ = start_rivals(world, EVICT, **reclaim)
    eventually(lambda: note in notes(daemon, "late-0"), "it is explained")
