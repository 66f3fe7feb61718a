"""A terminating pod is shown as such, with its cause."""
import json

import pytest

import shapes
from harness import API
from live import GPU, eventually
from test_cli import ctl
from test_live_reclaim import DOCUMENTS, EVICT, fill, in_state
from test_stuck_pods import deleted
from town import MINE, running


def workloads(daemon):
    return {item["name"]: item for item in daemon.admin.get(API + "/workloads").json()["items"]}


def explanation(daemon, name, namespace=MINE):
    return daemon.admin.get(f"{API}/pods/{namespace}/{name}/explanation").json()


def rows(daemon):
    return {row["WORKLOAD"]: row for row in ctl("get", "workloads", "-o", "csv", server=daemon.admin.url).rows()}


def of_job(pod):
    pod["metadata"]["ownerReferences"] = [
        {"apiVersion": "batch/v1", "kind": "Job", "name": "train", "uid": "uid-train", "controller": True}]
    return pod


def test_a_victim_of_reclaim(world):
    daemon = world.start(documents=DOCUMENTS, args=EVICT)
    lent = fill(world, daemon, terminationGracePeriodSeconds=3600)
    world.api.kubelet.automatic = False
    world.pod("owed", {GPU: 4})
    in_state(daemon, "carriedOut")
    found = eventually(lambda: daemon.allocation(lent[5]).get("terminating"), "the victim is terminating", 30)
    assert (found["reason"], found["deadline"]) == ("Reclaimed", world.now(lent[5])["metadata"]["deletionTimestamp"])
    assert daemon.admin.get(f"{API}/allocations/{lent[5]['metadata']['uid']}").json()["terminating"] == found

    victim, other = workloads(daemon)["lent-5"], workloads(daemon)["lent-4"]
    assert (victim["state"], victim["status"], victim["terminating"]) == ("Running", "Terminating", found)
    assert (other["status"], other["pods"]["terminating"], "terminating" in other) == ("Running", 0, False)
    assert "terminating" not in daemon.allocation(lent[4]) and "terminating" not in explanation(daemon, "lent-4", "nlp")
    row = rows(daemon)["Pod/lent-5"]
    assert (row["STATE"], row["WHY"]) == ("Terminating", "1 terminating (Reclaimed)")

    told = explanation(daemon, "lent-5", "nlp")
    assert (told["code"], told["terminating"]) == ("Placed", found)
    assert told["headline"] == "The pod is terminating on " + world.node_of(lent[5])
    assert told["detail"] == f"{found['message']}. Its grace period ends at {found['deadline']}"
    assert "vision" not in json.dumps([told, victim])
    assert ctl("explain", "pod", "nlp/lent-5", server=daemon.admin.url).out.startswith("nlp/lent-5  Terminating  Placed\n")
    assert ctl("explain", "pod", "nlp/lent-5", "-o", "csv", server=daemon.admin.url).rows()[0]["STATE"] == "Terminating"


@pytest.mark.parametrize("disruption, reason", [
    (None, "Deleted"), ("PreemptionByScheduler", "Preempted"), ("EvictionByEvictionAPI", "Evicted")])
@pytest.mark.parametrize("is_watching", [True, False], ids=["watched", "while shikirid is down"])
def test_the_cause_that_kubernetes_states(world, disruption, reason, is_watching):
    daemon = world.start()
    pod = world.running("victim", "cards-a")
    daemon.wait_state(pod, "foreign")
    world.api.kubelet.automatic = False
    if not is_watching:
        daemon.stop()
    if disruption:
        world.api.kubelet.set_phase(MINE, "victim", "Running", conditions=[
            {"type": "DisruptionTarget", "status": "True", "reason": disruption}])
    world.api.delete_pod("victim", MINE, grace=3600)
    if not is_watching:
        daemon.start()
    assert eventually(lambda: daemon.allocation(pod).get("terminating"), "it is terminating", 30)["reason"] == reason
    told = explanation(daemon, "victim")
    assert (told["code"], told["headline"]) == ("BoundByOthers", "The pod is terminating on cards-a")


def test_a_force_deleted_pod_is_terminating_while_it_keeps_its_gpus(world):
    daemon = world.start()
    pod = world.running("forced", "cards-a", terminationGracePeriodSeconds=3600)
    daemon.wait_state(pod, "foreign")
    world.api.delete_pod("forced", MINE, force=True)
    found = eventually(lambda: daemon.allocation(pod).get("terminating"), "it is terminating", 30)
    assert (found["reason"], found["deadline"]) == ("Deleted", None)
    assert (workloads(daemon)["forced"]["status"], explanation(daemon, "forced")["terminating"]) == ("Terminating", found)


def test_a_workload_names_the_pod_whose_grace_period_ends_first(make_daemon):
    pods = {name: of_job(running(name, {GPU: 2}, "a")) for name in "abcd"}
    for name, seconds in ("b", -7200), ("c", -3600), ("d", -5400):
        deleted(pods[name], seconds)
    daemon = make_daemon([shapes.cards("a"), *pods.values()])
    job = workloads(daemon)["train"]
    assert (job["status"], job["pod"]) == ("Running", "c")
    assert job["pods"] == {"pending": 0, "running": 4, "terminating": 3, "ended": 0}
    assert job["terminating"]["deadline"] == pods["c"]["metadata"]["deletionTimestamp"]


def test_a_pending_replacement_hides_nothing(make_daemon):
    daemon = make_daemon([shapes.cards("a"), of_job(deleted(running("old", {GPU: 8}, "a"), -3600)),
                          of_job(shapes.pod("new", {GPU: 8}))])
    job, row = workloads(daemon)["train"], rows(daemon)["Job/train"]
    assert (row["STATE"], row["WHY"], job["pod"]) == ("Terminating", f"1 terminating (Deleted); {job['headline']}", "new")


def test_a_stuck_pod_has_its_cause_too(make_daemon):
    told = explanation(make_daemon([shapes.cards("a"), deleted(running("old", {GPU: 8}, "a"), 3600)]), "old")
    assert "stuck in Terminating" in told["headline"] and told["detail"].endswith("deleted by a user or by its controller")
