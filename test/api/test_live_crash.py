"""kill -9 at every step of a bind, and what a new process makes of it."""
import threading

import pytest

import shapes
from live import GPU, QUICK, background, eventually


def crash_during(daemon, world, pod, fault, node="cards-a"):
    """Kills the daemon while the fault holds its Binding."""
    with background(daemon.bind_somehow, pod, node) as answer:
        assert fault.reached.wait(20)
        daemon.wait_state(pod, "reserved")
        daemon.kill()
    assert answer == ["cut"]


def test_before_the_work_of_the_api_server(world):
    """The POST is under way while its sender is dead; the new process makes sure that it can't land."""
    daemon = world.start()
    pod = world.aside("p", {GPU: 8})
    late = world.api.faults.arm("hold_before", path="/binding$")
    crash_during(daemon, world, pod, late)
    daemon.start(ready=False)
    daemon.wait_state(pod, "")
    daemon.wait_ready()
    assert world.nudges(pod)
    late.release()
    world.api.wait_for(lambda: world.api.journal.binds()[0].outcome is not None, "the late POST is over")
    assert world.node_of(pod) == ""
    daemon.schedule(pod)
    daemon.assert_settled()


def test_between_work_and_answer(world):
    daemon = world.start()
    pod = world.aside("p")
    world.api.wait_watching()
    deaf = world.deaf()  # or the watch confirms the bind
    held = world.api.faults.arm("hold_after", path="/binding$")
    crash_during(daemon, world, pod, held)
    held.release()
    world.api.faults.clear(deaf)
    daemon.start()
    assert (daemon.state(pod), daemon.used()) == ("bound", "1")
    assert daemon.bind(pod, "cards-a") == "" and daemon.bind(pod, "cards-b") == "AlreadyBound"
    assert len(world.api.journal.binds()) == 1
    daemon.assert_settled()


def test_it_lands_while_nobody_is_there(world):
    daemon = world.start()
    pod = world.aside("p")
    held = world.api.faults.arm("hold_before", path="/binding$")
    crash_during(daemon, world, pod, held)
    held.release()
    world.api.wait_for(lambda: world.node_of(pod) == "cards-a", "the POST landed")
    daemon.start()
    assert daemon.state(pod) == "bound"
    daemon.assert_settled()


def take(world):
    world.api.change("pods", "p", lambda pod: pod["spec"].update(nodeName="cards-c"), "vision-train")


def end(world):
    world.api.kubelet.set_phase("vision-train", "p", "Failed")


def delete(world):
    world.api.delete_pod("p", "vision-train")


def remake(world):
    delete(world)
    world.aside("p")


@pytest.mark.parametrize("move,state", [(take, "foreign"), (end, ""), (delete, "kept"), (remake, "kept")])
def test_the_pod_moved_on(world, move, state):
    daemon = world.start()
    pod = world.aside("p")
    held = world.api.faults.arm("hold_before", path="/binding$")
    crash_during(daemon, world, pod, held)
    move(world)
    held.release()
    daemon.start()
    if state == "kept":
        # It may have been bound before it went, so it may run: only its node tells that it doesn't.
        world.seen(daemon)
        assert daemon.state(pod) != ""
        world.api.remove("nodes", "cards-a")
    daemon.wait_state(pod, state.replace("kept", ""))
    daemon.assert_settled()


def test_after_the_answer(world):
    daemon = world.start()
    pods = [world.aside(f"p-{i}") for i in range(5)]
    nodes = ["cards-a", "cards-b", "cards-a", "cards-c", "cards-b"]
    assert [daemon.bind(pod, node) for pod, node in zip(pods, nodes)] == [""] * 5
    rows, posted = daemon.allocations(), len(world.api.journal.binds())
    daemon.kill()
    daemon.start()
    assert daemon.allocations() == rows
    assert [daemon.bind(pod, node) for pod, node in zip(pods, nodes)] == [""] * 5
    assert len(world.api.journal.binds()) == posted
    daemon.assert_settled()


def test_an_unknown_row_survives(world):
    daemon = world.start(policy=QUICK)
    pod = world.aside("p")
    world.seen(daemon)
    fault = world.api.faults.arm("lost_before", path="/pods/p(/|$)", times=None)
    assert daemon.bind(pod, "cards-a") == "ApiUncertain"
    daemon.kill()
    asked = fault.hits
    daemon.start(ready=False)
    eventually(lambda: fault.hits >= asked + 2, "it is asked about")
    assert daemon.state(pod) == "unknown" and daemon.bind(pod, "cards-b") != ""
    world.api.faults.clear(fault)
    daemon.wait_state(pod, "")
    daemon.wait_ready()
    daemon.end_quick_policy()
    daemon.schedule(pod)
    daemon.assert_settled()


# What makes a row unresolvable: the pod's status can't be written, whoever is to blame for it.
DEAF = [{"kind": "status", "code": 500, "message": "etcdserver: request is too large"},
        {"kind": "status", "code": 403}, {"kind": "status", "code": 503}, {"kind": "lost_before"},
        {"kind": "hold_before"}]
BUSY = {"kind": "status", "code": 429, "retry_after": 1}


def leave_open(world, daemon, pods, fault):
    """Dies during the Bindings of all pods, whose statuses can't be written from now on; the Bindings
    themselves are held."""
    what = dict(fault)
    world.api.faults.arm(what.pop("kind"), method="PATCH", path="/status$", times=None, **what)
    late = world.api.faults.arm("hold_before", method="POST", path="/binding$", times=None)
    calls = [threading.Thread(target=daemon.bind_somehow, args=(pod, node)) for pod, node in pods]
    for call in calls:
        call.start()
    eventually(lambda: late.hits >= len(pods), "all are reserved, and their Bindings sent")
    daemon.kill()
    for call in calls:
        call.join()
    return late


@pytest.mark.parametrize("fault", DEAF, ids=lambda fault: "-".join(map(str, list(fault.values())[:2])))
def test_a_row_that_cannot_be_resolved_holds_up_nobody(world, fault):
    daemon = world.start(policy=QUICK)
    pod, other = world.aside("p", {GPU: 8}), world.aside("other", {GPU: 8})
    late = leave_open(world, daemon, [(pod, "cards-a")], fault)
    for _ in range(2):
        daemon.start()
        assert daemon.state(pod) == "unknown" and daemon.used() == "8"
        assert daemon.verdicts(other, ["cards-a", "cards-b"]) == {"cards-a": "CardsBusy", "cards-b": ""}
        daemon.kill()
    daemon.start()
    late.release()  # its sender is long dead; it lands all the same, as nobody moved the version
    daemon.wait_state(pod, "bound")
    world.api.faults.clear()
    daemon.assert_settled()


@pytest.mark.parametrize("fault", [DEAF[0], BUSY], ids=["too large", "busy"])
def test_many_rows_that_cannot_be_resolved(world, fault):
    daemon = world.start(documents=shapes.ALL_LENT)
    pods = [(world.aside(f"p-{i}", ns="nlp"), f"cards-{'abc'[i % 3]}") for i in range(22)]
    late = leave_open(world, daemon, pods, fault)
    daemon.start(ready=False)
    eventually(daemon.is_ready, "ready")
    assert {daemon.state(pod) for pod, _ in pods} == {"unknown"}
    last = world.aside("last", {GPU: 1})
    eventually(lambda: daemon.passes(last) == ["cards-b", "cards-c"], "there is one place left")
    assert daemon.passes(world.aside("next", {GPU: 2})) == []
    late.release()
    eventually(lambda: all(daemon.state(pod) == "bound" for pod, _ in pods), "the late POSTs landed")


def test_both_binds_of_a_scheduler_that_crashed(world):
    """A new scheduler binds the same pod elsewhere while the old one's bind still runs."""
    daemon = world.start()
    pod = world.aside("p")
    held = world.api.faults.arm("hold_before", path="/binding$")
    with background(daemon.bind, pod, "cards-a") as old:
        assert held.reached.wait(20)
        assert daemon.bind(pod, "cards-b") == "BindInProgress"
        held.release()
    assert old == [""] and daemon.bind(pod, "cards-b") == "AlreadyBound"
    daemon.assert_settled()


def test_stopping_drains(world):
    """SIGTERM in the middle of a bind: the daemon goes cleanly, and its successor knows."""
    daemon = world.start()
    pod = world.aside("p")
    held = world.api.faults.arm("hold_before", path="/binding$", seconds=0.5)
    with background(daemon.bind, pod, "cards-a"):
        assert held.reached.wait(20)
        daemon.stop()
    daemon.start()
    eventually(lambda: daemon.state(pod) in ("bound", ""), "it is resolved")
    daemon.assert_settled()
