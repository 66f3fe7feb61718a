"""Whom the preempt verb may name while binds and evictions are under way."""
import json

import pytest

import live
import shapes
from test_extender_wire import AFTER_1_37
from test_live_explain import FREELY
from test_live_release import bound, force


def test_a_pod_that_is_being_bound_may_have_to_go(world):
    """Its scheduler counts it already. An empty answer would leave the urgent one asleep: no event follows."""
    daemon = world.start()
    cheap = world.pod("cheap", {live.GPU: 8}, priority=0)
    assert daemon.passes(cheap, ["cards-a"])
    urgent = world.pod("urgent", {live.GPU: 8}, priority=100)
    posted = world.api.faults.arm("hold_before", path="/binding$")
    with live.background(daemon.bind, cheap, "cards-a") as answers:
        assert posted.reached.wait(live.EVENTUALLY_S)
        uid = cheap["metadata"]["uid"]
        asked = {"Pod": urgent, "NodeNameToMetaVictims": {"cards-a": {"Pods": [{"UID": uid}]}}}
        answer = daemon.ask("preempt", asked)["NodeNameToMetaVictims"]
        posted.release()
    assert [pod["UID"] for pod in answer["cards-a"]["Pods"]] == [uid]
    assert answers == [""]
    assert daemon.verdicts(urgent, ["cards-a"]) == {"cards-a": "CardsBusy"}


def preempt(daemon, pod, candidates):
    """The victims that the daemon allows, by node."""
    asked = {node: {"Pods": [{"UID": uid} for uid in uids]} for node, uids in candidates.items()}
    answer = daemon.ask("preempt", {"Pod": pod, "NodeNameToMetaVictims": asked})["NodeNameToMetaVictims"]
    return {node: sorted(victim["UID"] for victim in victims["Pods"]) for node, victims in answer.items()}


@pytest.mark.parametrize("seen_by_scheduler", [0, 1])
@pytest.mark.parametrize("seen_by_daemon", [0, 1, 2])
def test_a_retry_between_two_deletions_evicts_on_no_other_node(world, seen_by_scheduler, seen_by_daemon):
    """kube-scheduler deletes victims asynchronously. Those without a grace period are never Terminating."""
    daemon = world.start(documents=FREELY)
    victims = [bound(world, daemon, f"victim-{i}", {live.GPU: 4}) for i in range(2)]
    uids = [pod["metadata"]["uid"] for pod in victims]
    other = {"cards-b": [bound(world, daemon, "other", node="cards-b")["metadata"]["uid"]]}
    urgent = world.pod("urgent", {live.GPU: 8}, priority=100)
    world.seen(daemon)
    assert preempt(daemon, urgent, {"cards-a": uids, **other}) == {"cards-a": sorted(uids), **other}

    urgent["status"]["nominatedNodeName"] = "cards-a"
    for pod in victims[:seen_by_daemon]:
        force(world, daemon, pod)
    left = sorted(uids[seen_by_daemon:])
    answer = preempt(daemon, urgent, {"cards-a": uids[seen_by_scheduler:], **other})
    assert answer == ({"cards-a": left} if left else {})


def test_a_nominated_node_that_lacks_only_cpu_does_not_hold_the_preemptor(world):
    daemon = world.start(documents=FREELY)
    bound(world, daemon, "unrelated", {live.GPU: 1})
    world.api.kubelet.automatic = False
    world.api.delete_pod("unrelated", "vision-train")
    candidates = {"cards-a": [world.running("cpu", "cards-a", {"cpu": 8})["metadata"]["uid"]],
                  "cards-b": [bound(world, daemon, "other", node="cards-b")["metadata"]["uid"]]}
    urgent = world.pod("urgent", {live.GPU: 4}, priority=100)
    world.seen(daemon)
    urgent["status"]["nominatedNodeName"] = "cards-a"
    assert preempt(daemon, urgent, candidates) == candidates


@pytest.mark.parametrize("policy", [None, AFTER_1_37], ids=["default", "askedForOurRefusals"])
def test_a_candidate_without_victims_loses_no_pod_for_gpus_that_are_about_to_be_free(world, policy):
    """kube-scheduler 1.38 sends it, because it has seen a pod end before shikirid has."""
    daemon = world.start(documents=FREELY, policy=policy)
    bound(world, daemon, "bystander", {live.GPU: 4})
    ended = {"cards-a": [bound(world, daemon, "ended", {live.GPU: 4}, priority=1)["metadata"]["uid"]]}
    other = {"cards-b": [bound(world, daemon, "other", node="cards-b")["metadata"]["uid"]]}
    urgent = world.pod("urgent", {live.GPU: 4}, priority=100)
    world.seen(daemon)
    assert "cards-a" in daemon.ask("filter", shapes.args(urgent, ["cards-a"]))["FailedNodes"]
    assert preempt(daemon, urgent, {"cards-a": [], "unknown": []}) == {}
    assert preempt(daemon, urgent, {"cards-a": [], **other}) == other
    assert preempt(daemon, world.pod("no-gpu", {"cpu": 1}, priority=100), {"cards-a": []}) == {}

    assert preempt(daemon, urgent, ended) == ended
    urgent["status"]["nominatedNodeName"] = "cards-a"
    assert not daemon.passes(urgent, ["cards-a"])
    assert preempt(daemon, urgent, {"cards-a": [], **other}) == {}


@pytest.mark.parametrize("policy", [None, AFTER_1_37], ids=["default", "askedForOurRefusals"])
def test_a_candidate_without_victims_gets_some_at_the_ceiling_if_the_policy_says_so(world, policy):
    tenant = shapes.tenant("vision", ["vision-train"], {"gpuEquivalents": {"ceiling": "2"}})
    daemon = world.start(documents=json.dumps(tenant), policy=policy)
    own = bound(world, daemon, "own", {live.GPU: 2})["metadata"]["uid"]
    urgent = world.pod("urgent", {live.GPU: 1}, priority=100)
    world.seen(daemon)
    assert preempt(daemon, urgent, {"cards-a": [], "cards-b": []}) == ({"cards-a": [own]} if policy else {})
