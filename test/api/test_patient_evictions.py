"""A pod that waits instead of evicting is told why, and dry runs and the preempt verb agree."""
import pytest

import shapes
from harness import API
from live import eventually
from test_ceiling_evictions import nodes, preempts
from test_dry_run import plan
from test_emulate import bind
from test_explain_guarantees import EVICT, explain
from test_guarantees import policy
from test_stuck_pods import ago, deleted
from test_usable_guarantees import owned, owner, pod, tenant
from town import listed

BORROWERS = listed(tenant("l"), tenant("b"))
LENDER = listed(owner("l", 8, 8), tenant("b"))
CLOSED = "Nothing is evicted for the pod for up to two minutes"
LEAVING = "once terminating pods have stopped"
SHORTAGE = "Other tenants lack GPUs that they keep"
OWN_GUARANTEE = "does not evict its tenant's guaranteed pods"
JUST_STARTED = "is not evicted for it in its first ten seconds"

both_modes = pytest.mark.parametrize("args", [EVICT, []], ids=["evict", "report"])


def urgent(gpus, **spec):
    return pod("l", "p", gpus, priority=100, **spec)


def close(daemon, key):
    node = shapes.cards("n1")
    node.setdefault("spec", {})["taints"] = [{"key": key, "effect": "NoSchedule"}]
    assert daemon.admin.put(API + "/emulate/nodes/n1", node).status == 200


@both_modes
@pytest.mark.parametrize("documents", [BORROWERS, LENDER], ids=["borrower", "lender"])
@pytest.mark.parametrize("taint, waits", [("node.kubernetes.io/disk-pressure", True), ("ToBeDeletedByClusterAutoscaler", False)])
def test_a_node_that_has_just_closed(make_daemon, args, documents, taint, waits):
    job = pod("b", "job", 8, "n0")
    daemon = make_daemon([*nodes(2), job], documents, args=args)
    close(daemon, taint)
    report = str(plan(daemon, urgent(8)))
    assert (CLOSED in report, "preempting 1 pod" in report) == (waits, not waits)
    assert preempts(daemon, urgent(8), [job]) == (0 if waits else 1)
    daemon = make_daemon([*nodes(2), job, urgent(8)], documents, args=args)
    close(daemon, taint)
    text = explain(daemon).text
    assert (CLOSED in text, "That is the node n1" in text) == (waits, waits)


@both_modes
@pytest.mark.parametrize("left_s, waits", [(100, True), (600, False)])
def test_a_pod_that_is_leaving(make_daemon, args, left_s, waits):
    job, old = pod("b", "job", 8, "n0"), deleted(pod("b", "old", 8, "n1", priority=100), -left_s)
    daemon = make_daemon([*nodes(2), job, old], BORROWERS, args=args)
    assert preempts(daemon, urgent(8), [job]) == (0 if waits else 1)
    report = str(plan(daemon, urgent(8)))
    assert (f"fits on n1 {LEAVING}" in report, "preempting 1 pod" in report) == (waits, not waits)


@pytest.mark.parametrize("gpus, fits", [(4, True), (8, False)])
def test_explain_says_whether_the_leaving_pods_are_enough(make_daemon, gpus, fits):
    cluster = [*nodes(1), pod("b", "job", 4, "n0"), deleted(pod("b", "old", 4, "n0"), -100), urgent(gpus)]
    assert (f"It can start {LEAVING}" in explain(make_daemon(cluster, BORROWERS)).text) == fits


@both_modes
@pytest.mark.parametrize("kept, waits", [(4, True), (0, False)])
def test_a_shortage_of_kept_gpus(make_daemon, args, kept, waits):
    jobs = [pod("b", f"job-{i}", 1, "n0") for i in range(8)]
    documents = listed(tenant("l"), tenant("b"), owner("a", 4, 4 - kept))
    assert (SHORTAGE in explain(make_daemon([*nodes(1), *jobs, urgent(1)], documents, args=args)).text) == waits
    daemon = make_daemon([*nodes(1), *jobs], documents, args=args)
    assert preempts(daemon, urgent(1), jobs[:1]) == (0 if waits else 1)
    report = str(plan(daemon, urgent(1)))
    assert ("preempting 1 pod" in report) != waits
    assert (SHORTAGE in report) == (waits and args == EVICT)


@both_modes
def test_a_young_guaranteed_pod_of_the_same_tenant_is_a_victim(make_daemon, args):
    job = pod("l", "job", 1, "n0")
    job["status"]["startTime"] = ago(60)
    daemon = make_daemon([*nodes(1), job], listed(owner("l", 4, 4)), args=args)
    assert preempts(daemon, urgent(8, age=0), [job]) == 1
    assert "preempting 1 pod" in str(plan(daemon, urgent(8, age=0)))


@pytest.mark.parametrize("borrowed, later_s, waits", [(8, 0, True), (8, 700, False), (0, 0, False)])
def test_it_is_spared_if_it_started_through_reclaim(make_daemon, borrowed, later_s, waits):
    job, large = pod("l", "job", 1), urgent(8, age=-later_s)
    borrowers = [pod("b", "borrower", borrowed, "n0")] if borrowed else []
    daemon = make_daemon([*nodes(1), *borrowers, job], listed(owner("l", 4, 4), tenant("b")), args=EVICT)
    eventually(lambda: not bind(daemon, job, "n0"), "the job is bound")
    assert preempts(daemon, large, [job]) == (0 if waits else 1)
    if waits:
        assert OWN_GUARANTEE in str(plan(daemon, large))
        assert daemon.admin.post(API + "/emulate/pods", large).status in (200, 201)
        assert OWN_GUARANTEE in explain(daemon).text


@pytest.mark.parametrize("was_tried", [True, False])
def test_a_pod_that_has_just_passed(make_daemon, was_tried):
    waiter, job = urgent(8), pod("b", "job", 4, age=0)
    if was_tried:
        waiter["status"]["conditions"] = [{"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}]
    daemon = make_daemon([*nodes(1), pod("b", "first", 4, "n0", priority=100), waiter, job], BORROWERS)
    assert not bind(daemon, job, "n0")
    assert daemon.admin.delete(API + "/emulate/pods/b/first").status == 200
    assert (JUST_STARTED in explain(daemon).text) == was_tried


@both_modes
def test_a_dry_run_evicts_the_borrower_and_not_the_guaranteed_job(make_daemon, args):
    cluster = [*nodes(2), pod("l", "job", 8, "n0"), pod("b", "borrower", 8, "n1", priority=50)]
    report = str(plan(make_daemon(cluster, listed(owner("l", 12, 12), tenant("b")), args=args), urgent(4)))
    assert "fits on n1" in report


def test_a_burst_yields_only_as_far_as_the_rate_limit_reaches(make_daemon):
    job = pod("l", "job", 8, "n0")
    cluster = [*nodes(2), job, pod("b", "borrower", 8, "n1", priority=100)]
    daemon = make_daemon(cluster, listed(owner("l", 12, 12), tenant("b")), policy(reclaim={"perMinute": 1}), args=EVICT)
    answers = [preempts(daemon, pod("l", f"p{i}", 1, priority=100), [job]) for i in range(8)]
    assert answers[0] == 0 and 1 in answers


@pytest.mark.parametrize("namespace, kind, node, waits", [
    ("l", "ReplicaSet", "n0", True), ("b", "ReplicaSet", "n0", False), ("l", "Job", "n0", False), ("l", "ReplicaSet", "n1", False)])
def test_a_slow_victim_of_the_same_workload(make_daemon, namespace, kind, node, waits):
    slow, quick = deleted(pod("b", "slow", 8, "n0"), -600), pod("b", "quick", 8, "n1", priority=50)
    first = owned(pod(namespace, "first", 1, priority=100), kind)
    first["status"]["nominatedNodeName"] = node
    daemon = make_daemon([*nodes(2), slow, quick, first], LENDER)
    assert preempts(daemon, owned(urgent(1), "ReplicaSet"), [slow], [quick]) == (1 if waits else 0)
