"""A rollout that has room evicts nobody. Each test forces one order of events, on a clock that stands still."""
import time

import pytest

import harness
import shapes
from fake_clock import FakeClock, needs_fake_clock
from harness import API
from live import eventually
from test_ceiling_evictions import nodes, preempts
from test_explain_guarantees import EVICT, explain
from test_live_reclaim import plans
from test_patient_evictions import BORROWERS
from test_usable_guarantees import owner, pod, tenant
from town import listed

pytestmark = needs_fake_clock

NOW = int(time.time())
ROLLOUT = "Nothing is evicted for a rollout's new pod in its first three seconds"
JUST_FREED = "A GPU pod has just ended on n1"
OLD_PODS = "The pod waits for their GPUs for two minutes after their deletion"
KSERVE = {"serving.kserve.io/inferenceservice": "chat", "component": "predictor"}


def at(seconds):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(NOW + seconds))


def replica(name, revision, on=None, age=600, service="chat", label="pod-template-hash", labels=None, ns="l", priority=100):
    one = pod(ns, name, 8, on, priority=priority)
    one["metadata"].update(creationTimestamp=at(-age), labels={label: revision, **(labels or {})}, ownerReferences=[
        {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": f"{service}-{revision}", "uid": f"{service}-{revision}", "controller": True}])
    if not on:
        one["status"]["conditions"] = [{"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}]
    return one


def stopping(one, since_s, grace_s):
    one["metadata"].update(deletionTimestamp=at(grace_s - since_s), deletionGracePeriodSeconds=grace_s)
    return one


class Site:
    """A job fills n0, and the given pods run beside it."""

    def __init__(self, directory, others, documents=BORROWERS, args=(), n_nodes=2):
        self.job = pod("b", "job", 8, "n0")
        self.clock = FakeClock(directory, NOW)
        self.daemon = harness.Daemon(directory, [*nodes(n_nodes), self.job, *others], documents, None, [*args, "--log-level", "debug"], None)
        self.daemon.argv[:0] = self.clock.prefix
        self.daemon.start()

    def preempt(self, new, after_s=0):
        """Returns the cause, and whether the job is a victim."""
        self.clock.set(NOW + after_s)
        before = {text: len(self.daemon.events(text)) for text in ("pod does not preempt", "pod may preempt")}
        evicts = preempts(self.daemon, new, [self.job]) > 0
        text = "pod may preempt" if evicts else "pod does not preempt"
        return eventually(lambda: self.daemon.events(text)[before[text]:], "the log line")[0]["cause"], evicts

    def end(self, name):
        assert self.daemon.admin.delete(f"{API}/emulate/pods/l/{name}").status == 200


@pytest.fixture
def site(tmp_path):
    made = []
    yield lambda *args, **options: made.append(Site(tmp_path, *args, **options)) or made[0]
    made[0].daemon.stop()


def hurried(site, new):
    """kube-scheduler has proposed the job, and the old pod ends before preempt is called."""
    here = site([stopping(replica("old", "v1", "n1"), 10, 30), new])
    assert here.preempt(new) == ("roomSoon", False)
    here.end("old")
    return here


@pytest.mark.parametrize("new", [replica("p", "v2"), replica("p", "v1", service="other")], ids=["rollout", "stranger"])
def test_a_pod_waits_for_the_scheduler_to_see_an_end(site, new):
    here = hurried(site, new)
    assert JUST_FREED in explain(here.daemon).text
    assert [here.preempt(new, s) for s in (0, 3, 4)] == [("justFreed", False), ("justFreed", False), ("seemsToFit", True)]
    assert JUST_FREED not in explain(here.daemon).text


@pytest.mark.parametrize("freed", ["n1", "n2"])
def test_the_freed_node_need_not_be_the_only_one_with_room(site, freed):
    new = replica("p", "v2")
    here = site([stopping(replica("old", "v1", freed), 10, 30), new], n_nodes=3)
    here.end("old")
    assert here.preempt(new) == ("justFreed", False)


def test_an_end_on_a_node_that_the_pod_does_not_select_is_no_cause(site):
    new = replica("p", "v2")
    new["spec"]["affinity"] = {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [
        {"matchFields": [{"key": "metadata.name", "operator": "NotIn", "values": ["n2"]}]}]}}}
    here = site([replica("other", "v1", "n2", service="other"), new], n_nodes=3)
    here.end("other")
    assert here.preempt(new) == ("seemsToFit", True)


def test_pods_that_keep_ending_delay_it_for_half_a_minute(site):
    new = pod("l", "p", 1, priority=100)
    here = site([pod("l", "short-0", 1, "n1", priority=100)])
    evicts = []
    for s in range(0, 33, 3):
        here.clock.set(NOW + s)
        here.end(f"short-{s}")
        evicts.append(here.preempt(new, s)[1])
        assert here.daemon.admin.post(API + "/emulate/pods", pod("l", f"short-{s + 3}", 1, "n1", priority=100)).status in (200, 201)
    assert evicts == [False] * 10 + [True]


def test_a_pod_that_needs_a_volume_slot_is_not_delayed(site):
    """Only kube-scheduler knows why the pod cannot use n1. An end on another node is no cause to wait."""
    new = replica("p", "v2")
    small = [pod("l", name, 4, "n2", priority=100) for name in ("stays", "ends")]
    here = site([*small, new], n_nodes=3)
    assert here.preempt(new) == ("seemsToFit", True)
    here.end("ends")
    assert here.preempt(new) == ("seemsToFit", True)


@pytest.mark.parametrize("how", [{}, {"label": "rollouts-pod-template-hash"}, {"labels": KSERVE},
                                 {"labels": {"serving.knative.dev/service": "chat"}}], ids=["Deployment", "Argo", "KServe", "Knative"])
def test_a_new_pod_waits_for_the_deletion_of_an_old_one(site, how):
    new = replica("p", "v2", age=0, **how)
    here = site([replica("old", "v1", "n1", **how), new])
    assert ROLLOUT in explain(here.daemon).text
    assert [here.preempt(new, s) for s in (0, 3)] == [("rollout", False)] * 2
    assert here.preempt(new, 4)[1] and ROLLOUT not in explain(here.daemon).text


@pytest.mark.parametrize("old, new", [
    ({"revision": "v2"}, {}), ({"service": "other"}, {}), ({"ns": "b"}, {}),
    ({"labels": KSERVE | {"component": "transformer"}}, {"labels": KSERVE}), ({}, {"age": -4}),
], ids=["scale-up", "other service", "other namespace", "other component", "wrong clock"])
def test_other_new_pods_preempt_at_once(site, old, new):
    new = replica("p", "v2", **{"age": 0, **new})
    assert site([replica("old", on="n1", **{"revision": "v1", **old}), new]).preempt(new)[1]


def test_reclaim_waits_for_that_deletion_too(site):
    new = replica("p", "v2", age=0, priority=0)
    documents = listed(owner("l", 16, 16), tenant("b"))
    here = site([replica("old", "v1", "n1", priority=0), new], documents, EVICT)
    assert ROLLOUT in explain(here.daemon).text and plans(here.daemon) == []
    here.clock.set(NOW + 4)
    assert here.daemon.admin.put(API + "/emulate/nodes/n9", shapes.node("n9", {}, {})).status in (200, 201)
    plan, = eventually(lambda: plans(here.daemon), "reclaim has a plan")
    assert [victim["name"] for victim in plan["victims"]] == ["job"]


def test_slow_old_pods_are_awaited_for_two_minutes(site):
    new = replica("p", "v2")
    here = site([stopping(replica("old", "v1", "n1"), 0, 600), new])
    assert OLD_PODS in explain(here.daemon).text
    assert [here.preempt(new, s) for s in (0, 119, 120)] == [("oldPods", False), ("oldPods", False), ("notSoon", True)]
    assert OLD_PODS not in explain(here.daemon).text


@pytest.mark.parametrize("own, other", [("n1", "n2"), ("n2", "n1")])
def test_they_are_awaited_beside_another_slow_pod(site, own, other):
    new = replica("p", "v2")
    here = site([stopping(replica("old", "v1", own), 0, 600), stopping(replica("hung", "v1", other), 200, 600), new], n_nodes=3)
    assert here.preempt(new) == ("oldPods", False)


def test_an_old_pod_that_frees_too_little_is_not_awaited(site):
    new, old = replica("p", "v2"), stopping(replica("old", "v1", "n1"), 0, 600)
    old["spec"]["containers"] = pod("l", "old", 1)["spec"]["containers"]
    here = site([old, stopping(pod("l", "stranger", 7, "n1", priority=100), 0, 600), new])
    assert here.preempt(new) == ("notSoon", True) and OLD_PODS not in explain(here.daemon).text


def test_an_old_pod_that_has_been_deleted_leaves_no_doubt(site):
    new = replica("p", "v2", age=0)
    assert site([stopping(replica("old", "v1", "n1"), 200, 600), new]).preempt(new) == ("notSoon", True)


@pytest.mark.parametrize("old", [{"revision": "v2"}, {"revision": "v1", "service": "other"}], ids=["sibling", "stranger"])
def test_other_slow_pods_are_not_awaited(site, old):
    new = replica("p", "v2")
    here = site([stopping(replica("old", on="n1", **old), 0, 600), new])
    assert here.preempt(new) == ("notSoon", True) and OLD_PODS not in explain(here.daemon).text


def test_a_slow_old_pod_approves_no_victim(site):
    """The old pod fills its tenant's ceiling. The job's GPUs would be of no use."""
    new = replica("p", "v2")
    documents = listed(tenant("l", {"gpuEquivalents": {"ceiling": 8}}), tenant("b"))
    here = site([stopping(replica("old", "v1", "n1"), 0, 600), new], documents)
    assert [here.preempt(new, s)[1] for s in (0, 130)] == [False, False]
