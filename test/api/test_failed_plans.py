"""A tenant waits after its reclaim plans have failed."""
import calendar
import re
import time

from live import GPU, eventually
from test_explain_causes import headlines
from test_explain_guarantees import explain
from test_live_reclaim import DOCUMENTS, EVICT, fill, limit_evictions, plans
from town import MINE


def count(daemon, state):
    return sum(plan["state"] == state for plan in plans(daemon))


def start_full(world):
    daemon = world.start(documents=DOCUMENTS, args=EVICT)
    limit_evictions(daemon, 60)
    fill(world, daemon)
    world.api.kubelet.automatic = False
    return daemon


def cancel_job(world, daemon, job, n_pods):
    """The Job is deleted while its victims stop, and borrowers take the GPUs again."""
    for i in range(n_pods):
        world.waiting(f"{job}-{i}", {GPU: 4}, controller=job)

    def terminating():
        return [pod for pod in world.api.objects("pods") if "deletionTimestamp" in pod["metadata"]]

    eventually(lambda: sum(bool(world.events(pod, "GPUReclaimed")) for pod in terminating()) == n_pods, "each pod has its victim")
    for i in range(n_pods):
        world.api.remove("pods", f"{job}-{i}", MINE)
    eventually(lambda: count(daemon, "carriedOut") == 0, "the plans have failed")
    for victim in terminating():
        name = victim["metadata"]["name"]
        world.api.kubelet.terminate("nlp", name)
        world.running(name + "-again", victim["spec"]["nodeName"], {GPU: 4}, ns="nlp")
    world.seen(daemon)


def test_the_first_canceled_job_is_forgiven(world):
    daemon = start_full(world)
    cancel_job(world, daemon, "typo", 3)
    world.waiting("p", {GPU: 4})
    assert "Reclaim waits" not in explain(daemon, "p", MINE).text
    eventually(lambda: count(daemon, "carriedOut"), "reclaim evicts for the next pod")


def test_explain_says_when_the_wait_ends(world):
    daemon = start_full(world)
    cancel_job(world, daemon, "first", 1)
    before = int(time.time())
    cancel_job(world, daemon, "second", 1)
    after = time.time()
    world.waiting("p", {GPU: 4})
    headline, = headlines(daemon, MINE)
    end, = re.findall(r"^Reclaim waits until (\S+), because earlier plans of the pod's tenant failed$", headline)
    assert before <= calendar.timegm(time.strptime(end, "%Y-%m-%dT%H:%M:%SZ")) - 60 <= after

    world.waiting("patient", {GPU: 4}, preemptionPolicy="Never")
    world.waiting("huge", {GPU: 9})
    for name in ("patient", "huge"):
        assert "Reclaim waits" not in explain(daemon, name, MINE).text


def test_no_end_is_promised_while_evictions_are_paused(world):
    daemon = start_full(world)
    for job in "first", "second":
        cancel_job(world, daemon, job, 1)
    limit_evictions(daemon, 0)
    world.waiting("p", {GPU: 4})
    assert "Reclaim waits until" not in explain(daemon, "p", MINE).text
