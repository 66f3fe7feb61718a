"""A row of the workloads holds one workload's history, or says that it covers all runs of its name."""
import datetime

import pytest

import shapes
from live import GPU, eventually
from test_cli import ctl
from test_live_evict import evict
from test_telemetry import get

NS = "vision-train"
ALL_RUNS = "covers all runs of this name"


def workloads(daemon):
    return {f"{item['kind']}/{item['name']}": item for item in get(daemon, "/workloads")["items"]}


def cli(daemon, *args):
    result = ctl(*args, server=daemon.admin.url)
    assert result.status == 0, result.err
    return result


def submit(world, name, uid, gpus=1, kind="Job", owner="train", labels=None):
    """Without a UID, the pod is bare."""
    pod = shapes.pod(name, {GPU: gpus}, schedulerName="aside")
    pod["metadata"]["labels"] = labels or {}
    if uid:
        pod["metadata"]["ownerReferences"] = [{"apiVersion": "batch/v1", "kind": kind, "name": owner, "uid": uid, "controller": True}]
    return world.api.create(pod)


def start(world, daemon, *args, **what):
    pod = submit(world, *args, **what)
    world.seen(daemon)
    assert daemon.bind(pod, "cards-a") == ""
    daemon.wait_state(pod, "bound")
    return pod


def evicted(daemon, pod):
    assert evict(daemon, pod).status == 200
    daemon.wait_state(pod, "")


def completed(world, daemon, pod):
    world.api.kubelet.set_phase(NS, pod["metadata"]["name"], "Succeeded")
    daemon.wait_state(pod, "")


def figures(daemon, name="Job/train"):
    row = workloads(daemon)[name]
    return row["state"], row["endReason"], row["pods"]["ended"], row["gpuEquivalents"], row["allRuns"]


def test_a_resubmitted_job_has_only_its_own_figures(world):
    daemon = world.start()
    for pod in [start(world, daemon, name, "old", 4) for name in ("a", "b")]:
        evicted(daemon, pod)
    assert figures(daemon) == ("Ended", "EvictedByAdmin", 2, "8", False)
    pod = submit(world, "c", "new")
    world.seen(daemon)
    assert daemon.passes(pod)
    assert figures(daemon) == ("Pending", None, 0, "1", False)
    assert daemon.bind(pod, "cards-a") == ""
    assert figures(daemon) == ("Running", None, 0, "1", False)
    completed(world, daemon, pod)
    assert figures(daemon) == ("Ended", "Completed", 1, "1", False)
    assert ALL_RUNS not in cli(daemon, "get", "workloads").out
    assert len(get(daemon, "/evictions")["items"]) == 2


def test_a_job_keeps_the_history_of_its_replaced_pod(world):
    daemon = world.start()
    evicted(daemon, start(world, daemon, "a", "same"))
    start(world, daemon, "b", "same")
    assert figures(daemon) == ("Running", "EvictedByAdmin", 1, "1", False)


def test_a_bare_pod_is_not_its_namesake(world):
    daemon = world.start()
    evicted(daemon, start(world, daemon, "lab", None, 4))
    start(world, daemon, "lab", None)
    assert figures(daemon, "Pod/lab") == ("Running", None, 0, "1", False)


def test_after_a_restart_the_row_says_that_it_covers_all_runs(world):
    daemon = world.start()
    evicted(daemon, start(world, daemon, "a", "old", 4))
    daemon.restart()
    assert figures(daemon) == ("Ended", "EvictedByAdmin", 1, "4", False)
    pod = start(world, daemon, "b", "new")
    assert figures(daemon) == ("Running", "EvictedByAdmin", 1, "1", True)
    completed(world, daemon, pod)
    assert figures(daemon)[2::2] == (2, True)
    assert ALL_RUNS in " ".join(cli(daemon, "get", "workloads", "-o", "csv").out.split())


def test_a_pod_that_runs_through_a_restart_is_told_from_its_namesake(world):
    daemon = world.start()
    pod = start(world, daemon, "a", "old", 4)
    daemon.restart()
    evicted(daemon, pod)
    start(world, daemon, "b", "new")
    assert figures(daemon) == ("Running", None, 0, "1", False)


def test_namesakes_that_run_together_are_marked(world):
    daemon = world.start()
    evicted(daemon, start(world, daemon, "a", "old"))
    start(world, daemon, "b", "old")
    assert not figures(daemon)[-1]
    start(world, daemon, "c", "new")
    assert figures(daemon) == ("Running", "EvictedByAdmin", 1, "2", True)
    assert ALL_RUNS in cli(daemon, "get", "workloads", "-o", "csv").out


@pytest.mark.parametrize("row, parts", [
    ("Deployment/train", [{"kind": "ReplicaSet", "owner": f"train-{n}", "labels": {"pod-template-hash": n}} for n in "12"]),
    ("PodGroup/team", [{"owner": name, "labels": {"scheduling.x-k8s.io/pod-group": "team"}} for name in ("head", "rest")]),
    ("MPIJob/train", [{"kind": kind, "owner": owner, "labels": {
        "training.kubeflow.org/job-name": "train", "training.kubeflow.org/operator-name": "mpi-operator"}}
        for kind, owner in (("MPIJob", "train"), ("Job", "train-launcher"))])], ids=["deployment", "group", "mpi"])
def test_a_workload_with_several_controllers_keeps_its_history(world, row, parts):
    daemon = world.start()
    for i, part in enumerate(parts):
        pod = submit(world, f"p{i}", f"uid-{i}", **part)
        world.assign(pod, "cards-a")
        daemon.wait_state(pod, "foreign")
        completed(world, daemon, pod)
    assert figures(daemon, row)[2::2] == (2, True)


def wait_past(time):
    eventually(lambda: f"{datetime.datetime.now(datetime.UTC):%Y-%m-%dT%H:%M:%SZ}" > time, "the next second")


def test_a_job_completes_with_its_last_pod(world):
    daemon = world.start()
    first, last = (start(world, daemon, name, "same") for name in ("a", "b"))
    completed(world, daemon, first)
    earlier = workloads(daemon)["Job/train"]["endReasonTime"]
    wait_past(earlier)
    completed(world, daemon, last)
    row = workloads(daemon)["Job/train"]
    assert earlier < row["endReasonTime"] == row["ended"]


def test_an_eviction_has_its_own_time(world):
    daemon = world.start()
    victim, other = (start(world, daemon, name, "same") for name in ("a", "b"))
    bound = workloads(daemon)["Job/train"]["started"]
    assert workloads(daemon)["Job/train"]["endReasonTime"] is None
    evicted(daemon, victim)
    (eviction,) = get(daemon, "/evictions")["items"]
    wait_past(eviction["ended"])
    world.api.delete_pod("b", NS)
    daemon.wait_state(other, "")
    row = workloads(daemon)["Job/train"]
    assert row["evicted"] and bound <= row["endReasonTime"] == eviction["ended"] < row["ended"]
