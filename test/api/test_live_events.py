"""Events on pods: few, to the point, and never in anybody's way."""
import calendar
import time

from harness import API
from live import GPU, NODES, eventually


def reasons(world, pod):
    return sorted(event["reason"] for event in world.events(pod))


def told(world, pod, reason):
    return eventually(lambda: world.events(pod, reason), f"{reason} is told")


def test_that_a_pod_was_placed_says_the_scheduler(world):
    daemon = world.start()
    pods = [world.pod(f"p-{i}") for i in range(5)]
    for pod in pods:
        daemon.schedule(pod)
    told(world, world.running("late", "cards-b"), "GPUAdopted")  # events go in their order
    assert [reasons(world, pod) for pod in pods] == [[]] * 5


def notes(world):
    return {f"{one['regarding']['kind']}/{one['regarding']['name']}": one["note"]
            for one in world.api.objects("events") if one["reason"] == "GPUWaiting"}


def test_a_waiting_job_is_told_why_once_although_filter_was_never_called(world):
    daemon = world.start()
    for node in NODES[:3]:
        world.running(f"secret-{node}", node, {GPU: 8}, ns="nlp")
    world.seen(daemon)
    world.waiting("gated", ns="nobodys", schedulingGates=[{"name": "another-queue"}])
    pods = [world.waiting(f"train-{i}", {GPU: 2}, controller="train") for i in range(5)]
    eventually(lambda: len(notes(world)) == 4, lambda: notes(world))
    listed = {one["name"]: one for one in daemon.admin.get(API + "/waiting").json()["items"]}
    first = listed["train-0"]
    assert notes(world)["Pod/train-0"].startswith(f"{first['code']}: {first['headline']}")
    assert notes(world)["Pod/train-0"].endswith(f". Jobs ahead for the same GPUs: {first['jobsAhead']}")
    assert notes(world)["Job/train"] == notes(world)["Pod/train-0"] + ". This is about pod train-0 (5 Pending)"
    job, = world.events({"metadata": {"uid": "uid-train"}})
    assert (job["regarding"]["apiVersion"], job["regarding"]["namespace"]) == ("batch/v1", "vision-train")
    assert not [name for name in ("secret", "nlp") if name in str(notes(world))]
    assert not [pod for pod in pods if world.nudges(pod)]

    eventually(lambda: int(time.time()) > calendar.timegm(time.strptime(job["eventTime"][:19], "%Y-%m-%dT%H:%M:%S")), "the next second")
    daemon.restart()
    told(world, world.waiting("later", {GPU: 9}), "GPUWaiting")
    assert sorted(one["regarding"]["name"] for one in world.api.objects("events") if one["reason"] == "GPUWaiting") == [
        "later", "train", "train-0", "train-1", "train-2"]


def test_the_quota_gate_names_no_pod_of_another_namespace(world):
    daemon = world.start(args=["--quota-gate"])
    for name, count in (("secret", 8), ("secret-b", 6), ("secret-c", 6)):
        world.pod(name, {GPU: count}, ns="vision-serve")
    gated = world.waiting("p", schedulingGates=[{"name": "shikiri.dev/quota"}])
    event, = told(world, gated, "GPUWaiting")
    assert event["note"].startswith("PodGated: ") and "ceiling of 20" in event["note"] and "secret" not in event["note"]
    assert "vision-serve/secret" in daemon.admin.get(API + "/pods/vision-train/p/explanation").text


def test_an_adopted_pod_is_told_of(world):
    daemon = world.start()
    pod = world.running("p", "cards-b")
    event, = told(world, pod, "GPUAdopted")
    assert event["type"] == "Warning" and "cards-b" in event["note"]
    regarding = event["regarding"]
    assert (regarding["kind"], regarding["name"], regarding["namespace"]) == ("Pod", "p", "vision-train")
    daemon.restart()
    world.seen(daemon)
    assert reasons(world, pod) == ["GPUAdopted"]


def test_borrowing_is_told_of(world):
    daemon = world.start()
    pods = [world.pod(f"p-{i}", {GPU: 8}) for i in range(2)]
    for pod in pods:
        daemon.schedule(pod)
    assert daemon.allocation(pods[1])["quotaClass"] == "borrowed"
    told(world, pods[1], "GPUBorrowing")
    assert [reasons(world, pod) for pod in pods] == [[], ["GPUBorrowing"]]


def test_a_running_pod_is_told_when_it_starts_to_borrow(world):
    daemon = world.start()
    pods = [world.pod("thesis", {GPU: 8})]
    daemon.schedule(pods[0])
    pods.append(world.pod("colleague", {GPU: 8}, priority=9))
    daemon.schedule(pods[1])
    told(world, pods[0], "GPUBorrowing")
    assert [reasons(world, pod) for pod in pods] == [["GPUBorrowing"], []]


def test_events_hold_up_nothing(world):
    held = world.api.faults.arm("hold_before", path="/events$", times=None)
    daemon = world.start()
    waiting = world.waiting("waits", {GPU: 9})
    world.seen(daemon)
    assert daemon.passes(waiting) == []
    for i in range(6):
        daemon.schedule(world.pod(f"p-{i}"))
    assert held.reached.wait(60) and world.events(waiting) == []
    world.api.faults.clear(held)
    told(world, waiting, "GPUWaiting")


def test_a_flood_of_pods_delays_neither_binds_nor_another_tenants_event(world):
    daemon = world.start()
    for i in range(200):
        world.waiting(f"w-{i}", {GPU: 9})
    eventually(lambda: notes(world), "the flood has begun")
    other = world.waiting("other", {GPU: 9}, ns="nlp")
    daemon.schedule(world.pod("p"))
    told(world, other, "GPUWaiting")
    eventually(lambda: len(notes(world)) >= 12, "three rounds")
    events = world.api.journal.all("POST", "/events")
    assert len(events) < 100
    assert len(events) <= 4 * (time.monotonic() - world.api.journal.all()[0].at + 1)


def test_events_that_fail_are_let_be(world):
    fault = world.api.faults.arm("status", path="/events$", code=500, times=None)
    daemon = world.start()
    world.running("foreign", "cards-a")
    daemon.schedule(world.pod("p"))
    eventually(lambda: fault.hits >= 1, "it tried")
    daemon.assert_settled()
