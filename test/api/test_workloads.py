"""Workloads, why their pods ended, and itemized bills."""
import csv
import datetime
import decimal
import json

import pytest
import shapes
from harness import API, problem
from live import GPU, eventually
from test_cli import ctl
from test_live_evict import evict
from test_live_reclaim import DOCUMENTS, EVICT, fill, in_state
from test_live_release import bound, force
from test_situations import policy
from town import member

NS = "vision-train"


def get(daemon, path):
    response = daemon.admin.get(API + path)
    assert response.status == 200, response
    return response.json()


def workloads(daemon, query=""):
    return {f"{item['kind']}/{item['name']}": item for item in get(daemon, "/workloads" + query)["items"]}


def explain(daemon, name, ns=NS):
    return get(daemon, f"/pods/{ns}/{name}/explanation")


def of_job(name, job, gpus, kind="Job", age_s=0):
    pod = shapes.pod(name, {GPU: gpus})
    created = datetime.datetime.now(datetime.UTC) - datetime.timedelta(seconds=age_s)
    pod["metadata"].update(creationTimestamp=created.strftime("%Y-%m-%dT%H:%M:%SZ"),
                           ownerReferences=[{"kind": kind, "name": job, "uid": f"uid-{job}", "controller": True}])
    return pod


def emulate(daemon, pod, node=None):
    assert daemon.admin.post(API + "/emulate/pods", pod).status == 201
    if node:
        assert daemon.extender.post("/scheduler/v1/bind", shapes.binding(pod, node)).json()["Error"] == ""


def remove(daemon, name):
    assert daemon.admin.delete(f"{API}/emulate/pods/{NS}/{name}").status == 200


def cli(daemon, *args):
    result = ctl(*args, server=daemon.admin.url)
    assert result.status == 0, result.err
    return result


def test_pending_selects_workloads_that_partly_run_too(make_daemon):
    daemon = make_daemon()
    for name, job, node in [("a", "runs", "gpu-cards"), ("b", "partly", "gpu-cards"), ("c", "partly", None), ("d", "waits", None)]:
        emulate(daemon, of_job(name, job, 4), node)
    assert list(workloads(daemon, "?pending=true")) == ["Job/partly", "Job/waits"]
    assert len(workloads(daemon, "?pending=false")) == 3
    problem(daemon.admin.get(API + "/workloads?pending=maybe"), 400, "BadRequest")


def test_a_workload_waits_runs_and_ends(make_daemon):
    daemon = make_daemon()
    for name in ("train-0", "train-1"):
        emulate(daemon, of_job(name, "train", 4, age_s=3600), "gpu-cards")
    for name in ("b", "a"):
        emulate(daemon, member(name, 2, gpus=2, group="pair"))
    found = workloads(daemon)
    train, pair = found["Job/train"], found["PodGroup/pair"]
    assert (train["state"], train["gpuEquivalents"], train["pod"]) == ("Running", "8", "train-0")
    assert train["pods"] == {"pending": 0, "running": 2, "terminating": 0, "ended": 0} and 3600 <= train["pendingSeconds"] < 3700
    assert (train["position"], train["code"], train["ended"], train["endReason"]) == (None, None, None, None)
    assert (pair["state"], pair["gpuEquivalents"], pair["position"], pair["pod"]) == ("Pending", "4", 1, "a")
    assert pair["code"] == explain(daemon, "a")["code"] and pair["headline"] and pair["started"] is None
    assert list(workloads(daemon, "?state=Pending")) == ["PodGroup/pair"]
    assert workloads(daemon, "?tenant=nlp") == workloads(daemon, "?namespace=nlp") == {}
    problem(daemon.admin.get(API + "/workloads?state=pending"), 400, "BadRequest")
    page = get(daemon, "/workloads?limit=1")
    assert list(workloads(daemon, "?continue=" + page["metadata"]["continue"])) == ["PodGroup/pair"]

    remove(daemon, "train-0")
    assert workloads(daemon)["Job/train"]["pods"] == {"pending": 0, "running": 1, "terminating": 0, "ended": 1}
    remove(daemon, "train-1")
    train = workloads(daemon)["Job/train"]
    assert (train["state"], train["endReason"], train["evicted"]) == ("Ended", "Deleted", False)
    rows = list(csv.DictReader(cli(daemon, "get", "workloads", "-o", "csv").lines()))
    assert [(row["WORKLOAD"], row["PODS"]) for row in rows] == [("PodGroup/pair", "0 of 2"), ("Job/train", "2")]
    assert (rows[1]["PENDING"][:2], rows[1]["WHY"]) == ("1h", "Deleted")
    assert "Job/train" not in cli(daemon, "get", "workloads", "--state", "Pending", "-n", NS).out
    assert "The pod was deleted" in cli(daemon, "explain", "pod", f"{NS}/train-1").out
    problem(daemon.admin.get(f"{API}/pods/{NS}/never/explanation"), 404, "NotFound")


def test_a_bill_is_itemized(make_daemon):
    daemon = make_daemon()
    emulate(daemon, of_job("train-0", "train", 2, age_s=7200), "gpu-cards")
    emulate(daemon, of_job("train-1", "train", 2, age_s=3600), "gpu-cards")
    emulate(daemon, of_job("odd", "odd", 2, kind='=HYPERLINK("x"),', age_s=1800), "gpu-cards")
    eventually(lambda: get(daemon, "/usage?from=2020-01-01")["total"]["cost"] != "0", "a second has passed")
    remove(daemon, "train-0")
    period = "from=2020-01-01&to=" + get(daemon, "/usage?from=2020-01-01")["to"]
    tenant, = get(daemon, f"/usage?{period}")["items"]
    assert 3.5 <= float(tenant["pendingHours"]) < 3.6 and tenant["waitedHours"] == "0" and tenant["heldBy"] == {}
    for by in ("workload", "pod", "day"):
        report = get(daemon, f"/usage?{period}&by={by}&tenant=vision")
        assert report["unrecorded"] == []
        for field in ("gpuEquivalentHours", "memoryGiBHours", "cost", "pendingHours"):
            assert sum(decimal.Decimal(item[field]) for item in report["items"]) == decimal.Decimal(tenant[field])
    assert get(daemon, f"/usage?{period}&by=pod&tenant=nlp")["items"] == []
    result = cli(daemon, "usage", "--from", "2020-01-01", "--by", "workload,pod", "--tenant", "vision", "-o", "csv")
    assert [row[:4] for row in csv.reader(result.lines())] == [
        ["TENANT", "NAMESPACE", "WORKLOAD", "POD"], ["vision", NS, "Job/train", "train-0"], ["vision", NS, "Job/train", "train-1"],
        ["vision", NS, "Pod/odd", "odd"]]
    assert "example prices" in result.err
    assert get(daemon, "/ledger/verify")["findings"] == []


def test_example_prices_are_named_for_as_long_as_a_cost_uses_them(make_daemon):
    daemon = make_daemon()
    assert get(daemon, "/warnings")["examplePrices"] and not get(daemon, "/usage")["examplePrices"]
    emulate(daemon, of_job("early", "early", 1), "gpu-cards")
    eventually(lambda: get(daemon, "/usage?from=2020-01-01")["total"]["cost"] != "0", "a second has passed")
    real = json.loads(policy(units={"pricesPerHour": {shapes.H100: "2.2"}}))
    assert daemon.admin.put(API + "/policy", real, {"If-Match": "*"}).status == 200
    assert not get(daemon, "/warnings")["examplePrices"]
    emulate(daemon, shapes.pod("late", {GPU: 1}, "nlp"), "gpu-cards")
    eventually(lambda: get(daemon, "/usage?from=2020-01-01&tenant=nlp")["items"], "a second has passed")
    assert get(daemon, "/usage?from=2020-01-01")["examplePrices"]
    remove(daemon, "early")
    assert get(daemon, "/usage?from=2020-01-01&tenant=vision")["examplePrices"]
    assert not get(daemon, "/usage?from=2020-01-01&tenant=nlp")["examplePrices"]


def test_a_reclaim_is_explained_after_a_restart(world):
    daemon = world.start(documents=DOCUMENTS, args=EVICT)
    lent = fill(world, daemon)
    world.api.kubelet.automatic = False
    world.pod("owed", {GPU: 4})
    in_state(daemon, "carriedOut")
    assert cli(daemon, "get", "reclaims").lines()[1].split()[::4] == [f"{NS}/owed", "nlp/lent-5"]
    eventually(lambda: "deletionTimestamp" in world.now(lent[5])["metadata"], "it is evicted")
    world.api.delete_pod("owed", NS)
    world.seen(daemon)
    daemon.restart()  # while the pod terminates
    world.api.kubelet.terminate("nlp", "lent-5")
    daemon.wait_state(lent[5], "")
    world.seen(daemon)
    for restart in (lambda: None, daemon.restart):
        restart()
        answer = explain(daemon, "lent-5", "nlp")
        assert (answer["code"], answer["ended"]["reason"], answer["ended"]["borrowed"]) == ("Ended", "Reclaimed", True)
        assert "reclaim" in answer["headline"] and "vision" not in json.dumps(answer)
        assert get(daemon, "/evictions")["items"] == [answer["ended"]]
        assert workloads(daemon, "?state=Ended")["Pod/lent-5"]["evicted"]
    assert cli(daemon, "get", "evictions", "-n", "nlp").lines()[1].split()[2::4] == ["lent-5", "Reclaimed"]
    assert get(daemon, "/ledger/verify")["findings"] == []


def test_each_way_to_end_has_its_reason(world):
    daemon = world.start()
    kubelet = world.api.kubelet

    def disrupt(reason, status="True"):
        def end(name):
            condition = {"type": "DisruptionTarget", "status": status, "reason": reason}
            world.api.change("pods", name, lambda pod: pod["status"].update(conditions=[condition]), NS)
            world.api.delete_pod(name, NS)
        return end

    ways = [
        ("Completed", lambda name: kubelet.set_phase(NS, name, "Succeeded")),
        ("Failed", lambda name: kubelet.set_phase(NS, name, "Failed")),
        ("DeadlineExceeded", lambda name: kubelet.set_phase(NS, name, "Failed", reason="DeadlineExceeded")),
        ("EvictedByKubelet", lambda name: kubelet.set_phase(NS, name, "Failed", reason="Evicted")),
        ("Deleted", lambda name: world.api.delete_pod(name, NS)),
        ("Deleted", disrupt("PreemptionByScheduler", "False")),
        ("Preempted", disrupt("PreemptionByScheduler")),
        ("Evicted", disrupt("EvictionByEvictionAPI")),
        ("NodeLost", disrupt("DeletionByPodGC")),
        ("EvictedByAdmin", lambda name: evict(daemon, world.api.get("pods", name, NS))),
    ]
    for i, (reason, end) in enumerate(ways):
        pod = bound(world, daemon, f"p{i}")
        daemon.wait_state(pod, "bound")
        end(f"p{i}")
        daemon.wait_state(pod, "")
        assert explain(daemon, f"p{i}")["ended"]["reason"] == reason
    assert explain(daemon, "p0")["state"] == "Succeeded"
    assert [item["name"] for item in get(daemon, "/evictions")["items"]] == ["p3", "p6", "p7", "p8", "p9"]


def test_a_new_pod_is_not_explained_by_its_namesake(world):
    daemon = world.start()
    pod = bound(world, daemon)
    daemon.wait_state(pod, "bound")
    force(world, daemon, pod)
    answer = explain(daemon, "p")
    assert (answer["ended"]["reason"], answer["ended"]["ended"]) == ("Deleted", None)
    assert "keeps its GPUs on cards-a" in answer["detail"]
    world.pod("p")
    world.seen(daemon)
    assert "ended" not in explain(daemon, "p")


@pytest.mark.parametrize("is_node_deleted, reason", [(False, "Unknown"), (True, "NodeLost")])
def test_a_pod_that_went_during_an_outage(world, is_node_deleted, reason):
    daemon = world.start()
    daemon.wait_state(bound(world, daemon), "bound")
    daemon.stop()
    world.api.delete_pod("p", NS, force=True)
    if is_node_deleted:
        world.api.remove("nodes", "cards-a")
    daemon.start()
    assert explain(daemon, "p")["ended"]["reason"] == reason
