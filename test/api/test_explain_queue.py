"""Advice promises nothing that the pods ahead in an enforced queue can break."""
import json

import pytest

import shapes
from harness import API
from live import GPU, eventually
from test_cli import ctl
from test_guarantees import policy
from town import listed

TENANT = json.dumps(shapes.tenant("vision", ["vision-train"], {}))
CAVEAT = "so this pod may still wait after any of these changes"


def explain(daemon, name):
    return daemon.admin.get(f"{API}/pods/vision-train/{name}/explanation").json()


def start_with_a_queue(world, restart, priority=0, first=None, **options):
    """Pods of the same tenant fill the nodes with whole GPUs, and two pods wait."""
    for node in ("cards-a", "cards-b", "cards-c"):
        world.running(node, node, {GPU: 8}, restartPolicy=restart)
    world.running("soft", "soft", {GPU + ".shared": 8}, restartPolicy=restart)
    world.pod("first", first or {GPU: 8}, priority=priority + 1, preemptionPolicy="Never")
    world.pod("second", {GPU: 8}, priority=priority)
    daemon = world.start(**{"documents": TENANT, **options})
    for name in ("first", "second"):
        daemon.verdicts(world.api.get("pods", name, "vision-train"))
    eventually(lambda: explain(daemon, "second")["position"] == 2, "both pods are in the queue")
    return daemon


def stops(answer):
    return [fix["text"] for fix in answer["unblockers"] if "/eviction" in fix["command"]]


def test_a_fix_says_that_the_pod_may_still_wait(world):
    daemon = start_with_a_queue(world, "Never")
    first, second = explain(daemon, "first"), explain(daemon, "second")
    assert first["unblockers"] and "caveat" not in first
    assert second["unblockers"] and second["caveat"].endswith(CAVEAT)
    out = " ".join(ctl("explain", "pod", "vision-train/second", server=daemon.admin.url).out.split())
    assert f"{CAVEAT}. 1. wait until vision-train/" in out


@pytest.mark.parametrize("restart, priority", [("Always", 0), ("Never", 5)], ids=["stop", "preempt"])
@pytest.mark.parametrize("first, is_rival", [({GPU: 8}, True), ({GPU + ".shared": 1}, False)], ids=["rival", "other-gpus"])
def test_no_pod_is_stopped_for_gpus_that_another_job_would_get(world, restart, priority, first, is_rival):
    answer = explain(start_with_a_queue(world, restart, priority, first), "second")
    assert answer["jobsAhead"] == is_rival and bool(stops(answer)) != is_rival, answer


def test_a_queue_that_is_off_breaks_nothing(world):
    answer = explain(start_with_a_queue(world, "Always", policy=policy(queue={"mode": "off"})), "second")
    assert stops(answer) and "caveat" not in answer


@pytest.mark.parametrize("rival, others, is_offered", [("nlp", 1, True), ("vision-train", 1, False), ("nlp", 8, False)],
                         ids=["other-tenant", "own-tenant", "no-free-gpu"])
def test_at_its_ceiling_only_a_job_that_could_take_the_room_rules_out_a_stop(world, rival, others, is_offered):
    documents = listed(shapes.tenant("vision", ["vision-train"], {GPU: {"ceiling": 8}}), shapes.tenant("nlp", ["nlp"]))
    world.running("notebook", "cards-a", {GPU: 8}, restartPolicy="Always")
    for node in ("cards-b", "cards-c"):
        world.running(node, node, {GPU: others}, ns="nlp", restartPolicy="Always")
    pods = [world.pod("first", {GPU: 8}, ns=rival, priority=1, preemptionPolicy="Never"), world.pod("second", {GPU: 1})]
    daemon = world.start(documents=documents)
    for pod in pods:
        daemon.verdicts(pod)
    eventually(lambda: explain(daemon, "second")["position"] == 2, "both pods are in the queue")
    assert bool(stops(explain(daemon, "second"))) == is_offered
