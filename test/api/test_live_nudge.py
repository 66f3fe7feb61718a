"""Waiting pods that would pass now are woken, and nobody else is."""
import re
import time

import pytest

import shapes
from harness import API
from live import GPU, QUICK, SHARED, eventually


def nudged(world, pod):
    return eventually(lambda: world.condition(pod), f"{pod['metadata']['name']} is nudged")


def assert_nudged_promptly(world, pod, mark):
    """After fewer than 80 nudges of other pods."""
    first = world.nudges(pod)[0].number
    assert sum(request.number < first for request in world.api.journal.all("PATCH", "/status", mark)) < 5 * 16


def quota(ceiling):
    return shapes.DOCUMENTS.replace('guaranteed: "12"', f'guaranteed: "{min(ceiling, 12)}"').replace(
        '"20"', f'"{ceiling}"').replace('lendable: "6"', 'lendable: "0"')


def fill(world, daemon, *nodes):
    """Whole nodes, bound by us for a tenant without limits."""
    pods = []
    for node in nodes:
        pods.append(world.pod(f"fills-{node}", {GPU: 8}, ns="nlp"))
        assert daemon.bind_error(pods[-1], node) == ""
    return pods


def expect_only(world, woken, asleep, mark):
    """Each of woken is touched, once; the others aren't, though time enough has passed for them too."""
    for pod in woken:
        nudged(world, pod)
    assert [len(world.nudges(pod, mark)) for pod in woken] == [1] * len(woken)
    assert [world.condition(pod) for pod in asleep] == [None] * len(asleep)


def test_a_raised_quota(world):
    daemon = world.start(documents=quota(2))
    small, large, other = (world.pod(f"asks-{n}", {GPU: n}) for n in (4, 7, 9))
    for pod in (small, large):
        assert daemon.verdicts(pod, ["cards-a"]) == {"cards-a": "QuotaCeiling"}
    mark = world.api.journal.last
    daemon.apply(quota(4))
    expect_only(world, [small], [large, other], mark)
    condition = world.condition(small)
    assert condition["status"] in ("True", "False") and condition["reason"]
    daemon.schedule(small)
    daemon.assert_settled()


def test_a_nudge_is_a_patch_of_the_status_alone(world):
    daemon = world.start(documents=quota(2))
    pod = world.pod("p", {GPU: 4})
    daemon.verdicts(pod)
    daemon.apply(quota(4))
    nudged(world, pod)
    request, = world.nudges(pod)
    assert set(request.value) <= {"metadata", "status", "apiVersion", "kind"}
    assert set(request.value["status"]) <= {"conditions", "$setElementOrder/conditions"}
    assert request.value["metadata"]["uid"] == pod["metadata"]["uid"]


def test_a_freed_place(world):
    daemon = world.start(documents=shapes.ALL_LENT)
    holder, _, _ = fill(world, daemon, "cards-a", "cards-b", "cards-c")
    waits, soft = world.pod("waits", {GPU: 8}), world.pod("too-many", {GPU: 9})
    assert daemon.passes(waits) == daemon.passes(soft) == []
    mark = world.api.journal.last
    world.api.delete_pod(holder["metadata"]["name"], "nlp")
    expect_only(world, [waits], [soft], mark)
    assert daemon.schedule(waits) == "cards-a"


def test_a_pod_that_nobody_asked_about(world):
    """Its filter came before our watch showed it, or went to an earlier process."""
    daemon = world.start(documents=shapes.ALL_LENT)
    holder, _, _ = fill(world, daemon, "cards-a", "cards-b", "cards-c")
    pod = world.pod("never-filtered", {GPU: 8})
    world.seen(daemon)
    mark = world.api.journal.last
    world.api.delete_pod(holder["metadata"]["name"], "nlp")
    expect_only(world, [pod], [], mark)


def lift_cordon(world, daemon):
    assert daemon.admin.post(f"{API}/nodes/cards-a:uncordon-gpu").status == 200


def lift_label(world, daemon):
    world.api.set_node("cards-a", labels={"nvidia.com/mig.config.state": "success"})


@pytest.mark.parametrize("fence,lift", [("GpuCordoned", lift_cordon), ("MigFailed", lift_label)])
def test_a_lifted_fence(world, fence, lift):
    for name in ("cards-b", "cards-c"):
        world.api.remove("nodes", name)
    daemon = world.start()
    if fence == "GpuCordoned":
        assert daemon.admin.post(f"{API}/nodes/cards-a:cordon-gpu").status == 200
    else:
        world.api.set_node("cards-a", labels={"nvidia.com/mig.config.state": "failed"})
    eventually(lambda: daemon.verdicts(shapes.pod("probe", {GPU: 1}), ["cards-a"]) == {"cards-a": fence},
               "it is fenced")
    pod, other = world.pod("p"), world.pod("other", {GPU: 9})
    assert daemon.verdicts(pod, ["cards-a"]) == {"cards-a": fence}
    mark = world.api.journal.last
    lift(world, daemon)
    expect_only(world, [pod], [other], mark)


def test_a_new_node(world):
    daemon = world.start()
    pod, other = world.pod("p", {GPU: 12}), world.pod("other", {GPU: 20})
    assert daemon.passes(pod) == daemon.passes(other) == []
    mark = world.api.journal.last
    world.api.create(shapes.cards("large", n=16))
    expect_only(world, [pod], [other], mark)


def test_a_namespace_that_is_mapped(world):
    daemon = world.start()
    pod = world.pod("p", ns="nobodys")
    assert set(daemon.verdicts(pod).values()) == {"TenantUnknown"}
    daemon.apply(shapes.DOCUMENTS.replace("[nlp]", "[nlp, nobodys]"))
    nudged(world, pod)


def test_a_soft_pool_that_its_domain_left(world):
    daemon = world.start()
    first = world.pod("first", {SHARED: 1}, ns="nlp")
    assert daemon.bind(first, "soft") == ""
    pod = world.pod("p", {SHARED: 1})
    assert daemon.verdicts(pod)["soft"] == "TrustBoundary"
    world.api.delete_pod("first", "nlp")
    nudged(world, pod)


def test_readiness_after_a_restart(world):
    daemon = world.start()
    daemon.stop()
    pod, other = world.pod("p"), world.pod("other", {GPU: 9})
    plain, elsewhere = world.pod("plain", {}), world.running("runs", "cards-a")
    mark = world.api.journal.last
    daemon.start()
    expect_only(world, [pod], [other, plain, elsewhere], mark)


def test_the_oldest_of_the_highest_priority_comes_first(world):
    """Where not all would fit, those that come first in line are woken first."""
    daemon = world.start(documents=quota(4))
    daemon.stop()
    mark = world.api.journal.last
    pods = [world.pod(f"p-{i}", {GPU: 2}, priority=priority) for i, priority in enumerate((0, 9, 0, 9, 9))]
    daemon.start()
    for pod in pods:
        eventually(lambda pod=pod: world.nudges(pod), "in the end all are asked for again")
    order = [r.path.split("/")[-2] for r in world.api.journal.all("PATCH", "/status", mark)]
    assert (set(order[:2]), set(order[2:4]), order[4]) == ({"p-1", "p-3"}, {"p-4", "p-0"}, "p-2")


def test_a_backlog_that_the_scheduler_is_working_through_is_left_alone(world):
    daemon = world.start(documents=quota(2))
    queued, refused = world.pod("queued", {GPU: 3}), world.pod("refused", {GPU: 3})
    too_large = world.pod("too-large", {GPU: 9})
    world.seen(daemon)
    assert daemon.passes(refused) == []
    daemon.apply(quota(8))
    eventually(lambda: not daemon.passes(too_large) and world.condition(refused), "the refused pod is nudged")
    assert world.nudges(queued) == []
    eventually(lambda: world.condition(queued), "it is nudged once the scheduler has stopped calling")


def test_nothing_new_wakes_nobody(world):
    daemon = world.start(documents=quota(2))
    pod = world.pod("p", {GPU: 4})
    assert daemon.passes(pod) == []
    for _ in range(3):
        daemon.verdicts(pod)
    world.api.set_node("cards-a", labels={"some": "label"})
    world.seen(daemon)
    daemon.apply(quota(3))
    marker = world.pod("marker", {GPU: 3})
    daemon.apply(quota(2))
    daemon.apply(quota(3))
    nudged(world, marker)
    assert world.condition(pod) is None


def test_a_nudge_that_fails_is_tried_again(world):
    daemon = world.start(documents=quota(2))
    pod = world.pod("p", {GPU: 4})
    daemon.verdicts(pod)
    fault = world.api.faults.arm("status", path="/status$", code=429, retry_after=1)
    daemon.apply(quota(4))
    eventually(lambda: world.condition(pod), "it is nudged")
    assert fault.hits == 1


def test_a_pod_made_again_is_not_touched_for_the_old_one(world):
    """The uid is a precondition of the patch."""
    daemon = world.start(documents=quota(2))
    pod = world.pod("p", {GPU: 4})
    daemon.verdicts(pod)
    held = world.api.faults.arm("hold_before", path="/status$")
    daemon.apply(quota(4))
    assert held.reached.wait(20)
    world.api.remove("pods", "p", "vision-train")
    again = world.pod("p", {GPU: 9})
    held.release()
    world.api.wait_for(lambda: world.nudges(pod)[0].outcome is not None, "the patch is answered")
    assert world.nudges(pod)[0].outcome == 409 and world.condition(again) is None


def churn_until(world, predicate, what):
    """An ordinary cluster: every moment a pod starts or ends somewhere."""
    def step():
        name = f"other-{world.api.store.rv}"
        world.running(name, "cards-a", {GPU: 1}, "kube-system")
        time.sleep(0.2)
        world.api.kubelet.terminate("kube-system", name)
        return predicate()
    eventually(step, what)


def test_a_pod_pinned_to_a_full_node_sleeps_on(world):
    """What happens on nodes that it does not select is nothing to it."""
    world.api.set_node("cards-a", labels={"pool": "mine"})
    daemon = world.start(documents=shapes.ALL_LENT)
    _, *holders = fill(world, daemon, "cards-a", "cards-b", "cards-c")
    pinned = world.pod("pinned", {GPU: 8}, nodeSelector={"pool": "mine"})
    other = world.pod("other", {GPU: 8}, "nlp")  # pinned keeps its own tenant's quota
    world.seen(daemon)
    assert daemon.passes(pinned, ["cards-a"]) == daemon.passes(other) == []
    mark = world.api.journal.last
    world.api.delete_pod(holders[0]["metadata"]["name"], "nlp")
    expect_only(world, [other], [pinned], mark)
    world.api.set_node("cards-c", labels={"pool": "mine"})
    world.api.delete_pod(holders[1]["metadata"]["name"], "nlp")
    nudged(world, pinned)


def test_old_pods_leave_the_others_their_turn(world):
    """Hundreds that would pass and never come, of a higher priority: a quota is raised meanwhile."""
    daemon = world.start(documents=quota(1))
    for number in range(200):
        world.pod(f"old-{number}", {GPU: 1}, "nlp", priority=100)
    young = world.pod("young", {GPU: 2})
    assert daemon.verdicts(young, ["cards-b"]) == {"cards-b": "QuotaCeiling"}
    churn_until(world, lambda: world.api.journal.all("PATCH", "/status"), "the old pods are being nudged")
    daemon.apply(quota(4))
    mark = world.api.journal.last
    churn_until(world, lambda: world.condition(young), "the young pod is nudged")
    assert_nudged_promptly(world, young, mark)


def test_pods_that_never_come_take_no_room_from_others(world):
    """Each wants a whole node, and goes before all in line."""
    daemon = world.start(documents=quota(1))
    for number in range(100):
        world.pod(f"old-{number}", {GPU: 8}, "nlp", priority=100)
    young = world.pod("young", {GPU: 2})
    assert daemon.verdicts(young, ["cards-b"]) == {"cards-b": "QuotaCeiling"}
    daemon.apply(quota(4))
    mark = world.api.journal.last
    nudged(world, young)
    assert_nudged_promptly(world, young, mark)


def test_a_pod_that_is_woken_in_vain_is_woken_less_often(world):
    daemon = world.start()
    pod = world.pod("never-comes")
    world.seen(daemon)
    daemon.passes(pod)
    churn_until(world, lambda: len(world.nudges(pod)) >= 3, "it is nudged three times")
    # The message ends with the daemon's clock, in milliseconds.
    first, second, third = (int(re.search(rb"\.(\d+)\)", request.body)[1]) for request in world.nudges(pod)[:3])
    assert second - first >= 2000 and third - second >= 4000


def test_a_pool_that_was_held_for_nobody(world):
    """A pod of another domain passed filter, marked the pool and never came: no change of the cluster tells."""
    daemon = world.start(policy=QUICK.replace("limits: {bindTimeout: 1s}", "holds: {ttl: 2s}"))
    first, pod = world.pod("first", {SHARED: 1}), world.pod("p", {SHARED: 1}, ns="nlp")
    world.seen(daemon)
    assert daemon.passes(first, ["soft"]) == ["soft"]
    assert daemon.verdicts(pod, ["soft"]) == {"soft": "Held"}
    nudged(world, pod)
