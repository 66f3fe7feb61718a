"""Behind a long backlog, shikirid nominates the pod whose turn it is, and withdraws that nomination with the turn."""
import pytest

import shapes
from live import GPU, eventually
from test_live_nudge import fill, nudged
from test_live_preempt import preempt
from test_live_release import bound

NOMINATED = "shikiri.dev/Nominated"
UNSCHEDULABLE = {"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": "0/5 nodes are available"}


def marker(node):
    return {"type": NOMINATED, "status": "True", "reason": "Turn", "message": node}


def set_status(world, pod, **status):
    meta = pod["metadata"]
    return world.api.change("pods", meta["name"], lambda value: value["status"].update(status), meta["namespace"])


def nomination(world, pod):
    """The nominated node and the node of shikirid's condition."""
    status = world.now(pod)["status"]
    return status.get("nominatedNodeName"), next((c["message"] for c in status["conditions"] if c["type"] == NOMINATED), None)


def writes(world, pod):
    return [request for request in world.nudges(pod) if NOMINATED.encode() in request.body]


def backlog(world, behind=32, **spec):
    """A full cluster, and the first pod of its queue. Only that pod has been tried by kube-scheduler."""
    daemon = world.start(documents=shapes.ALL_LENT)
    fill(world, daemon, "cards-a", "cards-b", "cards-c")
    first = set_status(world, world.pod("first", {GPU: 8}, ns="nlp", priority=1, **spec), conditions=[UNSCHEDULABLE])
    rest = [world.pod(f"behind-{i}", {GPU: 8}, ns="nlp", priority=0) for i in range(behind)]
    world.seen(daemon)
    return daemon, first, rest


def free(world):
    world.api.delete_pod("fills-cards-a", "nlp")


def test_a_nomination_ends_with_its_turn_and_holds_nothing(world):
    daemon, first, rest = backlog(world)
    free(world)
    eventually(lambda: len(writes(world, first)) >= 2 and nomination(world, first) == (None, None), "it is withdrawn")
    made = writes(world, first)[0]
    assert made.committed and made.value["status"]["nominatedNodeName"] == "cards-a"
    assert made.value["metadata"] == {key: first["metadata"][key] for key in ("uid", "resourceVersion")}
    eventually(lambda: world.condition(first), "it is nudged")
    eventually(lambda: any(daemon.passes(pod) == ["cards-a"] for pod in rest), "another pod gets the node")


def test_a_nominated_pod_is_bound(world):
    daemon, first, _ = backlog(world)
    free(world)
    eventually(lambda: any(request.committed for request in writes(world, first)), "it is nominated")
    assert daemon.bind_error(first, "cards-a") == ""


@pytest.mark.parametrize("behind, spec", [(31, {}), (32, {"preemptionPolicy": "Never"})])
def test_only_a_nudge(world, behind, spec):
    _, first, _ = backlog(world, behind, **spec)
    free(world)
    nudged(world, first)
    assert writes(world, first) == []


def test_a_nomination_of_the_scheduler_is_not_replaced(world):
    _, first, _ = backlog(world)
    patch = world.api.faults.arm("hold_before", method="PATCH", path="/first/status$")
    free(world)
    eventually(patch.reached.is_set, "the nomination is sent")
    set_status(world, first, nominatedNodeName="cards-b")
    patch.release()
    eventually(lambda: writes(world, first)[0].outcome, "it is answered")
    assert nomination(world, first) == ("cards-b", None)


def test_with_an_older_admission_policy_pods_are_only_nudged(world):
    daemon, first, _ = backlog(world)
    world.api.faults.arm("status", method="PATCH", path="/first/status$", code=422)
    free(world)
    nudged(world, first)
    eventually(lambda: "upgrade the admission policies" in daemon.log(), "the refusal is logged")
    assert daemon.bind_error(first, "cards-a") == ""
    second = set_status(world, world.pod("second", {GPU: 8}, ns="nlp", priority=1), conditions=[UNSCHEDULABLE])
    world.api.delete_pod("fills-cards-b", "nlp")
    nudged(world, second)
    assert writes(world, second) == []


@pytest.mark.parametrize("nominated, left", [("cards-a", None), ("cards-b", "cards-b"), (None, None)])
def test_what_an_earlier_process_left_is_withdrawn(world, nominated, left):
    status = {"nominatedNodeName": nominated} if nominated else {}
    pod = set_status(world, world.pod("too-large", {GPU: 9}), conditions=[UNSCHEDULABLE, marker("cards-a")], **status)
    world.start()
    eventually(lambda: nomination(world, pod) == (left, None), "only shikirid's part is removed")
    assert world.now(pod)["status"]["conditions"] == [UNSCHEDULABLE]


def test_a_nominated_pod_neither_preempts_nor_goes_elsewhere(world):
    daemon = world.start(documents=shapes.ALL_LENT)
    candidates = {"cards-c": [bound(world, daemon, "victim", {GPU: 8}, node="cards-c")["metadata"]["uid"]]}
    pod = world.pod("urgent", {GPU: 8}, priority=100)
    world.seen(daemon)
    assert preempt(daemon, pod, candidates) == candidates
    pod["status"].update(nominatedNodeName="cards-b", conditions=[marker("cards-b")])
    assert preempt(daemon, pod, candidates) == {}
    assert daemon.verdicts(pod, ["cards-a", "cards-b"]) == {"cards-a": "Queued", "cards-b": ""}


def test_a_pod_with_a_turn_does_not_preempt_until_an_outdated_nomination_is_withdrawn(world):
    daemon = world.start(documents=shapes.ALL_LENT)
    fill(world, daemon, "cards-b")
    candidates = {"cards-c": [bound(world, daemon, "victim", {GPU: 8}, node="cards-c")["metadata"]["uid"]]}
    stale = world.pod("too-large", {GPU: 9}, priority=100)
    outage = world.api.faults.arm("status", method="PATCH", path="/too-large/status$", code=409, times=None)
    set_status(world, stale, nominatedNodeName="cards-a", conditions=[marker("cards-a")])
    pod = world.pod("urgent", {GPU: 8}, priority=100)
    eventually(lambda: daemon.passes(pod, ["cards-a"]) and preempt(daemon, pod, candidates) == {}, "it may not preempt")
    world.api.faults.clear(outage)
    eventually(lambda: nomination(world, stale) == (None, None), "the withdrawal is repeated")
    eventually(lambda: preempt(daemon, pod, candidates) == candidates, "it may preempt")
