"""explain pod tells a Deployment's stuck rollout from one that waits for a pod, and chooses no strategy."""
import re

import pytest

import shapes
from harness import API
from live import eventually
from test_dry_run_decisions import CEILING, GPU, node, pod, replica
from test_explain_owners import argo, ray, service, terminating
from town import MINE, documents, labelled

STUCK = "waits for GPUs that its old pods hold"
UNREADY = "is not complete, and its pod %s is not ready"
CRASHES = {"restartCount": 5, "state": {"waiting": {"reason": "CrashLoopBackOff"}}}


def bound(name, revision, ready=True, container=None, deployment="web", ns=MINE):
    one = replica(service(name, 1, ns=ns), deployment, revision)
    one["status"] = {"phase": "Running", "conditions": [{"type": "Ready", "status": str(ready)}],
                     "containerStatuses": [{"name": "main", "ready": ready, **(container or {"state": {"running": {}}})}]}
    return one


def roll_out(town, others, quota=None, **spec):
    """Old replicas fill the rest of a node. Another node is free, but the new pod does not select it."""
    old = [bound(f"old-{i}", "aaa") for i in range(4 - sum(one["spec"]["nodeName"] == "a" for one in others))]
    return town([labelled(node(), pool="own"), node("b")], documents(quota),
                [*old, *others, replica(pod(nodeSelector={"pool": "own"}, **spec), revision="bbb")])


@pytest.mark.parametrize("quota", [None, CEILING], ids=["full", "ceiling"])
@pytest.mark.parametrize("others, cause", [
    pytest.param([bound("new", "bbb", False)], UNREADY % "new", id="loads"),
    pytest.param([bound("new", "bbb", False, CRASHES)], UNREADY % "new", id="crashes"),
    pytest.param([terminating(bound("last", "aaa"))], "waits for a pod to stop: last is terminating", id="terminates"),
    pytest.param([terminating(bound("last", "aaa")), bound("y", "bbb", False), bound("x", "bbb", False)],
                 UNREADY % "x", id="several"),
    pytest.param([bound("new", "bbb", False), service("other", 1)], UNREADY % "new", id="beside a service"),
    pytest.param([bound("broken", "aaa", False)], UNREADY % "broken", id="an unready old pod"),
    pytest.param([], STUCK, id="stuck"),
    pytest.param([bound("new", "bbb")], STUCK, id="stuck halfway"),
    pytest.param([bound("new", "bbb", False, deployment="api")], STUCK, id="another Deployment"),
    pytest.param([bound("new", "bbb", False, ns="nlp")], STUCK, id="another namespace")])
def test_the_cause_is_named(town, others, cause, quota):
    here = roll_out(town, others, quota)
    here.add(shapes.pod("unrelated", {GPU: 1}, nodeSelector={"pool": "own"}))
    told = here.explain("p")
    assert told["headline"] == f"The rollout of Deployment web {cause}"
    assert "docs/guide/jobs.md#if-a-rollout-waits" in told["detail"] and not re.search("maxUnavailable|Recreate", str(told))
    assert any(fix["kind"] not in ("waitFor", "grant") for fix in told["unblockers"]) == (cause == STUCK)
    assert [row["name"] for row in here.daemon.admin.get(API + "/waiting").json()["items"] if row["headline"] == told["headline"]] == ["p"]


def test_the_wait_for_a_terminating_pod_is_offered(town):
    only, = roll_out(town, [terminating(bound("last", "aaa"))]).explain("p")["unblockers"]
    assert only["command"].endswith("pod/last")


@pytest.mark.parametrize("on, cause, fix", [("a", "last is terminating", "last is stuck in Terminating"), ("b", STUCK, "make room")])
def test_a_pod_that_is_stuck_in_terminating_counts_only_if_it_is_in_the_way(town, on, cause, fix):
    last = bound("last", "aaa")
    last["metadata"]["deletionTimestamp"], last["spec"]["nodeName"] = "2020-01-01T00:00:00Z", on
    told = roll_out(town, [last]).explain("p")
    assert told["headline"].endswith(cause) and fix in told["unblockers"][0]["text"]


def test_a_crash_is_named_although_the_old_pods_are_on_other_nodes(town):
    old = bound("old", "aaa")
    old["spec"]["nodeName"] = "b"
    told = roll_out(town, [old, *(bound(f"new-{i}", "bbb", False, CRASHES) for i in range(4))]).explain("p")
    assert told["headline"].endswith("new-0 is not ready") and told["unblockers"] == []


def test_a_refusal_that_no_wait_cures_is_not_blamed_on_the_rollout(town):
    told = roll_out(town, [bound("new", "bbb", False)], terminationGracePeriodSeconds=9999).explain("p")
    assert "rollout" not in told["headline"]


@pytest.mark.parametrize("deployment, is_stuck, is_offered", [("web", False, False), ("web", True, True), ("api", False, True)])
def test_an_old_pod_is_a_victim_only_in_a_stuck_rollout(town, deployment, is_stuck, is_offered):
    """The victim was created after the Pending pod, as when an old pod is replaced."""
    victim = bound("victim", "aaa", deployment=deployment)
    victim["metadata"]["creationTimestamp"], victim["spec"]["priority"] = "2100-01-01T00:00:00Z", -1
    told = roll_out(town, [victim, bound("new", "bbb", is_stuck)]).explain("p")
    assert ("victim/eviction" in str(told["unblockers"])) == is_offered


def test_more_quota_is_offered_while_a_pod_loads(town):
    pods = [*(bound(f"old-{i}", "aaa") for i in range(3)), bound("new", "bbb", False), replica(pod(), revision="bbb")]
    assert [fix["kind"] for fix in town([shapes.cards("a")], documents(CEILING), pods).explain("p")["unblockers"]] == ["grant"]


def test_a_deployment_that_only_scales_up_keeps_its_fixes(town):
    told = roll_out(town, [bound(f"new-{i}", "bbb", False) for i in range(4)]).explain("p")
    assert "rollout" not in told["headline"] and "nodeSelector" in told["unblockers"][0]["text"]


@pytest.mark.parametrize("make", [ray, argo])
def test_another_kind_may_need_all_its_new_pods(town, make):
    pods = [make(service("old", 3), "aaa"), make(bound("new", "bbb", False), "bbb"), make(pod(), "bbb")]
    assert town([node()], documents(), pods).explain("p")["headline"].endswith(STUCK)


@pytest.mark.parametrize("revision", ["aaa", "bbb"])
@pytest.mark.parametrize("days", [(1, 2, 3), (2, 1, 3), (1, 3, 2), (3, 2, 1)], ids=str)
def test_the_ages_of_the_pods_do_not_change_the_answer(make_daemon, revision, days):
    """After `rollout undo`, the new revision has the oldest pods, and the crashed pod will never start."""
    pods = [bound("good", "aaa"), bound("crashed", "bbb", False, CRASHES), replica(pod(), revision=revision)]
    for day, one in zip(days, pods, strict=True):
        one["metadata"]["creationTimestamp"] = f"2026-01-0{day}T00:00:00Z"
    daemon = make_daemon([node(), service("other", 2), *pods], documents())
    told = daemon.admin.get(f"{API}/pods/{MINE}/p/explanation").json()
    assert told["headline"] == "The rollout of Deployment web " + UNREADY % "crashed" and told["unblockers"] == []


def test_a_terminating_pod_is_named_while_eviction_is_on(world):
    for one in [*(bound(f"old-{i}", "aaa") for i in range(3)), terminating(bound("last", "aaa"))]:
        one["spec"]["nodeName"] = "cards-a"
        world.api.create(one)
    world.api.create(replica(pod(schedulerName="shikiri"), revision="bbb"))
    daemon = world.start(args=["--reclaim", "evict"], documents=documents(CEILING))
    eventually(lambda: "last is terminating" in daemon.admin.get(f"{API}/pods/{MINE}/p/explanation").text, "the cause")


@pytest.mark.parametrize("group, is_terminating, may_wait", [("g", False, True), ("g", True, False), ("other", False, False)])
def test_an_unready_member_may_be_waiting_for_the_pending_one(town, group, is_terminating, may_wait):
    new, pending = bound("new", "bbb", False), replica(pod(), revision="bbb")
    for one, name in ((new, group), (pending, "g")):
        one["metadata"]["labels"]["shikiri.dev/pod-group"] = name
        one["metadata"].setdefault("annotations", {})["shikiri.dev/pod-group-size"] = "2" if may_wait else "1"
    pods = [*(bound(f"old-{i}", "aaa") for i in range(3)), terminating(new) if is_terminating else new, pending]
    told = town([node()], documents(), pods).explain("p")
    assert " new is " in told["headline"] and ("new may be waiting for p, which is in its group" in told["detail"]) == may_wait
    assert all(fix["kind"] == "waitFor" for fix in told["unblockers"])
