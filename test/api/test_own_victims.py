"""Which of its own tenant's pods reclaim evicts for a pod."""
import pytest
import shapes
from test_ceiling_evictions import capped, nodes
from test_dry_run import plan
from test_explain_guarantees import EVICT
from test_guarantees import SLICE, findings, policy
from test_usable_guarantees import H200, owner, pod, tenant, victims, waiting
from town import band, listed

LARGE = "nvidia.com/mig-7g.80gb"


def with_cpus(one, cpus):
    one["spec"]["containers"][0]["resources"]["requests"] = {"cpu": str(cpus)}
    return one


@pytest.mark.parametrize("priorities, evicts", [([0], True), ([1], False), ([0, 0], True), ([0, 1], False)])
def test_two_pods_that_lack_cpu_do_not_evict_each_other_in_turn(make_daemon, priorities, evicts):
    """The first borrower is in the way. Any other is in its group, on another node."""
    group = ("g", 2) if len(priorities) > 1 else None
    borrowers = [with_cpus(pod("l", f"slice-{i}", 1, f"m{i}", SLICE, priority=priority, group=group), 40) for i, priority in enumerate(priorities)]
    cluster = [shapes.mixed("m0", {"1g.10gb": 7, "7g.80gb": 1}, 2), shapes.mixed("m1", {"1g.10gb": 7}, 1), *borrowers]
    daemon = make_daemon(cluster, listed(tenant("l", {LARGE: {"guaranteed": 1}})), args=EVICT)
    assert ("reclaim evicts" in str(plan(daemon, with_cpus(pod("l", "p", 1, resource=LARGE), 40)))) == evicts


@pytest.mark.parametrize("priority, preempts, reserves", [(0, ["batch"], True), (0, [], False), (10, ["batch"], True), (11, ["batch"], False)])
def test_a_lender_does_not_count_on_evicting_its_own_protected_service(make_daemon, priority, preempts, reserves):
    cluster = [*nodes(2), shapes.cards("h0", product=H200), shapes.cards("h1", product=H200),
               pod("l", "service", 1, "h0", priority=priority, restartPolicy="Always"),
               *(pod("l", f"big-{i}", 8, group=("g", 2), priority=10) for i in range(2))]
    bands = [band("batch", 0, 11, preempts=preempts)]
    documents = listed(owner("a", 16), owner("l", 16, 16, "nvidia.com/gpu/H100"), *bands)
    daemon = make_daemon(cluster, documents, policy(reclaim={"after": "1h"}), EVICT)
    assert len(waiting(daemon, "big-0")[0]["reservedNodes"]) == (2 if reserves else 0)
    assert ("l/service" in str(findings(daemon).get("LenderStuck"))) != reserves


@pytest.mark.parametrize("spec, ready, victim", [
    ({"taints": [{"key": "ToBeDeletedByClusterAutoscaler", "effect": "NoSchedule"}]}, "True", "cheap"),
    ({"unschedulable": True}, "True", "cheap"),
    ({}, "Unknown", "costly"),
], ids=["tainted", "cordoned", "NotReady"])
def test_a_victim_frees_quota_on_any_node_that_can_stop_it(make_daemon, spec, ready, victim):
    cluster = [*nodes(3), pod("l", "cheap", 4, "n0"), pod("l", "costly", 4, "n1", priority=5), pod("l", "p", 1, priority=9)]
    cluster[0]["spec"] = spec
    cluster[0]["status"]["conditions"] = [{"type": "Ready", "status": ready}]
    assert victims(make_daemon(cluster, capped(8))) == [victim]
