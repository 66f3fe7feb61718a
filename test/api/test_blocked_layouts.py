"""explain and doctor say when guaranteed pods keep a lender's MIG layout from changing back."""
import mig
import pytest
import yaml
from harness import API
from live import eventually
from mig import LARGE, SMALL
from test_callers import bearer, write_tokens
from test_explain_causes import LENT, headlines
from test_explain_guarantees import EVICT, explain
from test_live_repartition import reach, start
from test_quota_status import findings
from test_reclaim_reasons import stuck
from test_usable_guarantees import owner, pod, tenant, victims
from town import listed

CAUSE = "The MIG layout of m cannot change for the pod while guaranteed pods run there"


def documents(lender, **spec):
    *_, pool = yaml.safe_load_all(mig.documents(**spec))
    return listed(lender, owner("canary", 1, 1, SMALL), tenant("b"), pool)


def blocked(daemon):
    return daemon.admin.get(API + "/warnings").json()["guaranteesBlocked"]


def start_lender(world, lender, has_slices=False, **spec):
    if has_slices:
        world.api.create(mig.node("full", "large"))
    daemon = start(world, *EVICT)
    daemon.apply(documents(lender, **spec))
    for ns in "l", "b", "canary":
        world.api.create({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": ns}})
    if has_slices:
        daemon.wait_state(world.running("old", "full", {LARGE: 4}, ns="l"), "foreign")
    for ns in "b", "canary":
        daemon.wait_state(world.running("x", "m", {SMALL: 1}, ns=ns), "foreign")
    world.pod("p", {LARGE: 1}, ns="l")
    return daemon


@pytest.mark.parametrize("has_slices", [False, True], ids=["no such slices", "busy slices"])
@pytest.mark.parametrize("step, timeout", [("draining", "30m"), ("finished", "1s")])
def test_the_cause_is_named_during_and_between_drains(world, step, timeout, has_slices):
    daemon = start_lender(world, owner("l", 5, 5, LARGE), has_slices, drainTimeout=timeout)
    reach(daemon, step)
    eventually(lambda: headlines(daemon) == {CAUSE}, "the cause")
    answer = explain(daemon)
    assert "in the way: canary/x. See docs/reference/elastic-mig.md#limits" in answer.text
    assert "wait for shikiri" not in answer.text and 'have to stop: "' not in answer.text
    assert "MIG layout of m from changing: canary/x. See" in findings(daemon)["GuaranteeBlocked"]["what"]
    assert "only while the node is draining" in findings(daemon)["GuaranteeBlocked"]["fix"]


@pytest.mark.parametrize("unit, is_wrong", [(LARGE, False), (LARGE + "/T4", True), ("nvidia.com/mig-2g.99gb", True)])
def test_a_profile_of_another_layout_is_no_wrong_unit(world, unit, is_wrong):
    assert ("LimitIneffective" in findings(start_lender(world, owner("l", 4, 4, unit)))) == is_wrong


def test_the_node_changes_once_the_named_pod_has_gone(world):
    daemon = start_lender(world, owner("l", 4, 4, LARGE))
    reach(daemon, "draining")
    assert blocked(daemon)
    world.api.delete_pod("x", "canary", grace=1)
    assert reach(daemon, "verifying") and not blocked(daemon)


@pytest.mark.parametrize("step, timeout", [("draining", "30m"), ("finished", "1s")])
def test_a_borrower_that_waits_is_no_finding(world, step, timeout):
    daemon = start_lender(world, tenant("l"), drainTimeout=timeout)
    reach(daemon, step)
    assert not blocked(daemon) and CAUSE not in explain(daemon).text


@pytest.mark.parametrize("running, is_blocked", [
    (pod("canary", "x", 1, "m", SMALL), True),
    (pod("l", "x", 1, "m", SMALL), True),
    (pod("l", "x", 1, "m", SMALL, priority=-1), False),
    (pod("b", "x", 1, "m", SMALL), False),
    (stuck(pod("canary", "x", 1, "m", SMALL)), False),
], ids=["another tenant's", "its own", "its own of a lower priority", "a borrower", "terminating"])
def test_only_guaranteed_pods_that_stay_are_in_the_way(make_daemon, running, is_blocked):
    cluster = [mig.node("m"), running, pod("l", "p", 1, resource=LARGE, age=90), pod("l", "q", 1, resource=LARGE)]
    daemon = make_daemon(cluster, documents(owner("l", 2, 2)))
    assert [CAUSE in explain(daemon, name).text for name in "pq"] == [is_blocked] * 2
    assert len(blocked(daemon)) == is_blocked
    assert ("to change the MIG layout" in explain(daemon).text) != is_blocked


def test_a_member_learns_the_cause_but_not_the_pods(make_daemon, tmp_path):
    write_tokens(tmp_path / "tokens", {"member": ["team"]})
    cluster = [mig.node("m"), pod("canary", "x", 1, "m", SMALL), pod("l", "p", 1, resource=LARGE)]
    daemon = make_daemon(cluster, documents(owner("l", 4, 4, LARGE, members={"groups": ["team"]})),
                         args=["--auth", "token", "--token-file", str(tmp_path / "tokens")])
    explanation, warnings = (daemon.admin.request("GET", API + path, None, bearer("member")).text for path in ("/pods/l/p/explanation", "/warnings"))
    assert CAUSE in explanation and "canary" not in explanation + warnings


def test_a_layout_is_not_the_cause_if_borrowers_hold_the_slices_elsewhere(make_daemon):
    cluster = [mig.node("m"), pod("canary", "x", 1, "m", SMALL), mig.node("full", "large"), pod("b", "y", 4, "full", LARGE),
               pod("l", "p", 1, resource=LARGE)]
    daemon = make_daemon(cluster, documents(owner("l", 4, 4, LARGE)))
    assert victims(daemon) == ["y"]
    assert headlines(daemon) == {LENT}
    assert not blocked(daemon)
