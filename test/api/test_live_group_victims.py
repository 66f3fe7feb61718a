"""Pod groups in preemption, reclaim and MIG drains."""
import pytest

import mig
import shapes
import test_live_repartition as repartition
from live import GPU, eventually
from test_live_explain import FREELY
from test_live_preempt import preempt
from test_live_reclaim import DOCUMENTS, EVICT, in_state


def member(world, name, size, resources, ns="nlp", **spec):
    """A member of the group that is named by its first letter. It runs if it has a nodeName."""
    pod = shapes.pod(name, resources, ns, schedulerName="shikiri",
                     annotations={"shikiri.dev/pod-group-size": str(size)}, **spec)
    pod["metadata"]["labels"] = {"shikiri.dev/pod-group": name[0]}
    pod = world.api.create(pod)
    return world.api.kubelet.set_phase(ns, name, "Running") if "nodeName" in spec else pod


def uid(pod):
    return pod["metadata"]["uid"]


def test_preempt_takes_single_pods_first_and_a_group_whole(world):
    pair = [member(world, f"g{i}", 2, {GPU: 4}, "vision-train", nodeName="cards-a") for i in range(2)]
    single = world.running("single", "cards-b", {GPU: 8}, priority=5)
    daemon = world.start(documents=FREELY)
    urgent = world.pod("urgent", {GPU: 4}, priority=100)
    world.seen(daemon)
    on_a, on_b = {"cards-a": [uid(pair[0])]}, {"cards-b": [uid(single)]}
    assert preempt(daemon, urgent, on_a | on_b) == on_b
    assert preempt(daemon, urgent, on_a) == {"cards-a": sorted(map(uid, pair))}


@pytest.mark.parametrize("size, preempts", [(2, True), (3, False)])
def test_preempt_serves_only_the_last_missing_member(world, size, preempts):
    member(world, "g0", size, {GPU: 8}, "vision-train", nodeName="cards-a", priority=100)
    asked = {"cards-b": [uid(world.running("single", "cards-b", {GPU: 8}))]}
    daemon = world.start(documents=FREELY)
    pod = member(world, "g1", size, {GPU: 8}, "vision-train", priority=100)
    world.seen(daemon)
    assert preempt(daemon, pod, asked) == (asked if preempts else {})


def test_reclaim_evicts_a_group_on_every_node(world):
    group = [member(world, f"g-{node}", 3, {GPU: 8}, nodeName=node) for node in ("cards-a", "cards-b", "cards-c")]
    daemon = world.start(documents=DOCUMENTS, args=EVICT)
    world.pod("owed", {GPU: 4})
    plan, = in_state(daemon, "carriedOut")
    assert sorted(victim["name"] for victim in plan["victims"]) == ["g-cards-a", "g-cards-b", "g-cards-c"]
    eventually(lambda: not any(map(world.now, group)), "all are gone")


@pytest.mark.parametrize("priority, is_evicted", [(0, True), (9, False)])
def test_a_drain_evicts_a_group_whole_or_not_at_all(world, priority, is_evicted):
    daemon = repartition.start(world, "--reclaim", "evict", drainTimeout="1m" if is_evicted else "2s")
    group = [member(world, "g0", 2, {mig.SMALL: 1}, nodeName="m"),
             member(world, "g1", 2, {GPU: 1}, nodeName="cards-a", priority=priority)]
    for pod in group:
        daemon.wait_state(pod, "foreign")
    world.pod("big", {mig.LARGE: 1}, ns="nlp", priority=1)
    repartition.reach(daemon, "verifying" if is_evicted else "finished")
    assert [world.now(pod) is None for pod in group] == [is_evicted] * 2


@pytest.mark.parametrize("priority, is_whole", [(9, True), (100, False)])
def test_a_lenders_drain_splits_only_a_group_that_it_can_never_evict_whole(world, priority, is_whole):
    band = "---\n{apiVersion: shikiri.dev/v1, kind: PriorityBand, metadata: {name: top}, spec: {minPriority: 100, reclaimable: false}}"
    daemon = repartition.start(world, "--reclaim", "evict")
    daemon.apply(mig.documents() + band)
    group = [member(world, "g0", 2, {mig.SMALL: 1}, nodeName="m"),
             member(world, "g1", 2, {GPU: 1}, nodeName="cards-a", priority=priority)]
    for pod in group:
        daemon.wait_state(pod, "foreign")
    world.pod("lender", {mig.LARGE: 1})
    repartition.reach(daemon, "verifying")
    assert [world.now(pod) is None for pod in group] == [True, is_whole]


def test_reclaim_frees_one_topology_domain_for_a_whole_group(world):
    for node, zone in {"cards-a": "x", "cards-b": "y", "cards-c": "y"}.items():
        world.api.change("nodes", node, lambda value, zone=zone: value["metadata"]["labels"].update(zone=zone))
    world.running("cheapest", "cards-a", {GPU: 4}, ns="nlp")
    world.running("stays", "cards-a", {GPU: 4}, ns="kube-system")
    victims = [world.running(node, node, {GPU: 8}, ns="nlp", priority=5) for node in ("cards-b", "cards-c")]
    for i in range(2):
        member(world, f"g{i}", 2, {GPU: 3}, "vision-train")
        world.api.change("pods", f"g{i}", lambda value: value["metadata"]["annotations"].update(
            {"shikiri.dev/pod-group-topology": "zone"}), "vision-train")
    daemon = world.start(documents=DOCUMENTS, args=EVICT)
    eventually(lambda: len(in_state(daemon, "carriedOut")) == 2, "both plans are carried out")
    eventually(lambda: not all(map(world.now, victims)), "a victim is gone")
    plans = in_state(daemon, "carriedOut")
    assert [victim["name"] for plan in plans for victim in plan["victims"]] == [plans[0]["node"]] == [plans[1]["node"]]
