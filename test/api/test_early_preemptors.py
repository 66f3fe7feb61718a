"""kube-scheduler may try a pod before the queue's plan has it. That costs neither a long wait nor a needless victim."""
import pytest
import shapes
from live import GPU, eventually
from test_live_preempt import preempt
from test_live_reclaim import DOCUMENTS, NODES
from test_usable_guarantees import waiting


def start_reserved(world, n_free):
    """A lender of priority 0 reserves cards-a. Returns the daemon, and each node's victims."""
    daemon = world.start(documents=DOCUMENTS)
    running = {node: world.running(node, node, {GPU: 8 - n_free * (node == "cards-a")}, ns="nlp") for node in NODES}
    world.waiting("plain", {GPU: 4}, nodeSelector={"kubernetes.io/hostname": "cards-a"})
    eventually(lambda: waiting(daemon, "plain")[0]["reservedNodes"] == ["cards-a"], "the lender reserves its node")
    return daemon, {node: {node: [pod["metadata"]["uid"]]} for node, pod in running.items()}


def unseen(name="urgent"):
    return shapes.pod(name, {GPU: 1}, schedulerName="shikiri", priority=1000)


def test_a_pod_whose_victims_were_set_aside_is_retried(world):
    daemon, victims = start_reserved(world, 0)
    urgent = unseen()
    assert preempt(daemon, urgent, victims["cards-a"]) == {}
    world.api.create(urgent)
    eventually(lambda: world.nudges(urgent), "kube-scheduler is made to retry the pod")


@pytest.mark.parametrize("shown", ["after preempt", "before preempt", "with a gate"])
def test_a_pod_does_not_preempt_beside_a_gpu_that_the_next_plan_gives_it(world, shown):
    daemon, victims = start_reserved(world, 1)
    urgent = unseen()
    if shown == "with a gate":
        world.api.create(urgent | {"spec": urgent["spec"] | {"schedulingGates": [{"name": "test"}]}})
        world.seen(daemon)
    assert daemon.verdicts(urgent, ["cards-a"]) == {"cards-a": "Queued"}
    if shown == "before preempt":
        world.api.create(urgent)
        world.seen(daemon)
    assert preempt(daemon, urgent, victims["cards-b"]) == {}
    if shown == "after preempt":
        world.api.create(urgent)
    if shown == "with a gate":
        world.api.change("pods", "urgent", lambda pod: pod["spec"].update(schedulingGates=[]), "vision-train")
    eventually(lambda: daemon.passes(urgent, ["cards-a"]), "the pod gets the free GPU")


def test_a_pod_that_filter_refuses_for_another_reason_preempts_at_once(world):
    daemon, victims = start_reserved(world, 0)
    urgent = unseen()
    assert daemon.passes(urgent, NODES) == []
    assert preempt(daemon, urgent, victims["cards-a"] | victims["cards-b"]) == victims["cards-b"]


@pytest.mark.parametrize("is_another", [False, True])
def test_only_the_same_attempt_waits(world, is_another):
    daemon, victims = start_reserved(world, 1)
    urgent = unseen()
    assert daemon.passes(unseen("other") if is_another else urgent, ["cards-a"]) == []
    assert bool(preempt(daemon, urgent, victims["cards-b"])) == is_another
    assert preempt(daemon, urgent, victims["cards-b"]) == victims["cards-b"]


def test_a_pod_that_the_plan_puts_behind_the_reservation_preempts(world):
    daemon, victims = start_reserved(world, 1)
    borrower = world.pod("borrower", ns="nlp", priority=1000)
    waiting(daemon, "borrower")
    assert daemon.verdicts(borrower, ["cards-a"]) == {"cards-a": "Queued"}
    assert preempt(daemon, borrower, victims["cards-b"]) == victims["cards-b"]


def test_a_pod_that_the_plan_still_lacks_at_its_retry_is_retried_later(world):
    daemon, victims = start_reserved(world, 0)
    late, prompt = unseen("late"), unseen("prompt")
    for pod in late, prompt:
        assert preempt(daemon, pod, victims["cards-a"]) == {}
    world.api.create(prompt)
    eventually(lambda: world.nudges(prompt), "both retries are due")
    world.api.create(late)
    eventually(lambda: world.nudges(late), "kube-scheduler is made to retry the pod")
