"""Deleted pods that do not terminate: their devices, their quota and the advice about them."""
import json
import time

import pytest

import shapes
from harness import API
from live import GPU, eventually
from test_callers import bearer, write_tokens
from test_cli import ctl
from test_recommend import offline
from town import MINE, documents, member, running, tainted

FULL = {GPU: 8}
EIGHT = {"gpuEquivalents": {"guaranteed": "8"}}


def ago(seconds):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - seconds))


def fail(node, seconds, status="Unknown"):
    since = {} if seconds is None else {"lastTransitionTime": ago(seconds)}
    node["status"]["conditions"] = [{"type": "Ready", "status": status, **since}]
    return node


def down(seconds):
    return tainted(fail(shapes.cards("a"), seconds), "node.kubernetes.io/unreachable")


def deleted(pod, seconds):
    """Its deletion was due so long ago."""
    pod["metadata"].update(deletionTimestamp=ago(seconds), deletionGracePeriodSeconds=30)
    return pod


def old(seconds, **spec):
    return deleted(running("old", FULL, "a", **spec), seconds)


def passes(daemon, pod, nodes=("b",)):
    return daemon.extender.post("/scheduler/v1/filter", shapes.args(pod, list(nodes))).json()["NodeNames"]


def advice(daemon, name="new", headers=None):
    reply = daemon.admin.request("GET", f"{API}/pods/{MINE}/{name}/explanation", None, headers or {})
    return reply.json()["unblockers"]


def waits(found):
    return [one for one in found if any(word in one["command"] for word in (" wait ", " until ", "/eviction"))]


@pytest.mark.parametrize("down_s, due_s, is_lost", [
    (3600, 3000, True), (None, 3000, True), (100, 3000, False), (3600, -600, False), (None, 100, False), (3600, None, False)])
def test_only_an_overdue_pod_on_a_lost_node_gives_up_its_quota(make_daemon, tmp_path, down_s, due_s, is_lost):
    new = shapes.pod("new", FULL)
    cluster = [down(down_s), shapes.cards("b"), running("old", FULL, "a") if due_s is None else old(due_s)]
    daemon = make_daemon([*cluster, new], documents(EIGHT))
    allocation, = daemon.admin.get(API + "/allocations").json()["items"]
    assert allocation.get("lost", False) == is_lost and passes(daemon, new) == ["b"] * is_lost
    (tmp_path / "d.json").write_text(documents(EIGHT))
    (tmp_path / "pod.json").write_text(json.dumps(new))
    dry_run = offline(cluster, "dry-run", "--apply", tmp_path / "d.json", "-f", tmp_path / "pod.json", "-o", "json")
    assert dry_run.json()["pods"][0]["code"] == ("" if is_lost else "QuotaCeiling")


def test_a_lost_pod_changes_neither_its_class_nor_what_others_may_borrow(make_daemon):
    borrower = shapes.tenant("other", ["other"], {"gpuEquivalents": {"guaranteed": "0", "ceiling": "16"}})
    daemon = make_daemon([down(3600), shapes.cards("b"), old(3000)], documents(EIGHT, borrower))
    assert passes(daemon, shapes.pod("p", {GPU: 1}, "other")) == []  # b is vision's guarantee again
    daemon = make_daemon([down(3600), shapes.cards("b"), old(3000, ns="other")], documents(None, borrower))
    assert passes(daemon, shapes.pod("p", FULL, "other")) == ["b"]
    assert [one["quotaClass"] for one in daemon.admin.get(API + "/allocations").json()["items"]] == ["borrowed"]


def test_the_quota_is_released_by_time_alone(make_daemon):
    new = shapes.pod("new", FULL)
    daemon = make_daemon([down(297), shapes.cards("b"), old(100), new], documents(EIGHT))
    eventually(lambda: passes(daemon, new), "five minutes are over")


@pytest.mark.parametrize("is_forced", [False, True])
def test_a_lost_pod_counts_again_when_its_node_returns(world, is_forced):
    daemon = world.start(documents=documents(EIGHT))
    stuck, new = world.pod("old", FULL), world.aside("new", FULL)
    assert daemon.bind_error(stuck, "cards-a") == ""
    world.api.change("nodes", "cards-a", lambda node: fail(node, 3600, "False"))
    if is_forced:
        world.api.delete_pod("old", MINE, force=True)
    else:
        world.api.change("pods", "old", lambda pod: deleted(pod, 3000), MINE)
    eventually(lambda: daemon.used() == "0", "the quota is released")
    daemon.restart()
    assert daemon.used() == "0" and daemon.bind_error(new, "cards-b") == ""
    world.api.change("nodes", "cards-a", lambda node: fail(node, 0, "Unknown"))
    world.api.change("nodes", "cards-a", lambda node: tainted(node, "node.kubernetes.io/unreachable"))
    eventually(lambda: "unreachable" in daemon.admin.get(API + "/nodes/cards-a").text, "the node is seen")
    assert daemon.used() == "8"
    world.api.change("nodes", "cards-a", lambda node: fail(node, 0, "True"))
    eventually(lambda: daemon.used() == "16", "the pod counts again")
    assert daemon.passes(world.pod("other", ns="nlp"), ["cards-a"]) == []
    assert ctl("ledger", "verify", server=daemon.admin.url).status == 0


def test_the_gate_opens_for_the_replacement(world):
    daemon = world.start(documents=documents(EIGHT), args=["--quota-gate"])
    daemon.wait_state(world.running("old", "cards-a", FULL), "foreign")
    new = world.pod("new", FULL, schedulingGates=[{"name": "shikiri.dev/quota"}])
    world.api.change("pods", "old", lambda pod: deleted(pod, 3000), MINE)
    world.api.change("nodes", "cards-a", lambda node: fail(node, 0))
    eventually(lambda: "NotReady" in daemon.admin.get(API + "/nodes/cards-a").text, "the node is seen")
    assert daemon.used() == "8" and world.now(new)["spec"]["schedulingGates"]
    world.api.change("nodes", "cards-a", lambda node: fail(node, 3600))
    eventually(lambda: not world.now(new)["spec"].get("schedulingGates"), "the gate is removed")


@pytest.mark.parametrize("pods", [[old(10)], [running("old", FULL, "a")],
                                  [deleted(running(name, {GPU: 4}, "a"), 10) for name in ("old", "old-too")]])
def test_advice_names_the_node_that_is_down(make_daemon, pods):
    found = advice(make_daemon([down(30), shapes.cards("b"), *pods, shapes.pod("new", FULL)], documents(EIGHT)))
    assert f"{MINE}/old" in found[0]["text"] and found[0]["command"] == "kubectl describe node a" and not waits(found)
    assert "quota is released once the node has been NotReady for 5 minutes" in found[0]["text"]


@pytest.mark.parametrize("due_s, kind", [(-600, "waitFor"), (3600, "admin")])
def test_advice_is_to_wait_only_for_a_pod_that_is_leaving(make_daemon, due_s, kind):
    found = advice(make_daemon([shapes.cards("a"), old(due_s), shapes.pod("new", FULL, priority=5)], documents()))
    assert [one["kind"] for one in found if "/old" in one["text"]] == [kind]


def test_another_tenant_learns_the_node_but_not_the_stuck_pod(make_daemon, tmp_path):
    write_tokens(tmp_path / "tokens", {"vera": [], "root": ["shikiri:admins"]})
    daemon = make_daemon([shapes.cards("a"), old(3600, ns="nlp"), shapes.pod("new", FULL)],
                         documents(members={"users": ["vera"]}), args=["--auth", "token", "--token-file", str(tmp_path / "tokens")])
    for user, subject in ("vera", "a pod of another tenant"), ("root", "nlp/old"):
        found = advice(daemon, headers=bearer(user))
        assert found[0]["text"].startswith(subject + " is stuck in Terminating on a.") and not waits(found)
        assert ("nlp" in str(found)) == (user == "root")


@pytest.mark.parametrize("ceiling, is_named", [(8, True), (4, False)])
def test_a_borrower_is_told_of_another_tenants_stuck_pod(make_daemon, ceiling, is_named):
    quota = {"gpuEquivalents": {"guaranteed": 0, "ceiling": ceiling}}
    lent = {"gpuEquivalents": {"guaranteed": 8, "lendable": 8}}
    found = advice(make_daemon([shapes.cards("a"), old(900, ns="other"), shapes.pod("new", FULL)],
                               documents(quota, shapes.tenant("other", ["other"], lent))))
    assert ("other/old is stuck in Terminating on a." in str(found)) == is_named


def test_advice_is_never_to_end_a_member_of_the_own_group(make_daemon):
    pods = [member("old", 2, 8, nodeName="a"), member("new", 2, 8, priority=5)]
    assert "old" not in str(advice(make_daemon([shapes.cards("a"), *pods], documents())))


def test_doctor_names_pods_and_nodes(make_daemon):
    pods = [old(3000), deleted(running("hung", {GPU: 1}, "b"), 3000), deleted(running("leaving", {GPU: 1}, "b"), -600)]
    daemon = make_daemon([down(3600), shapes.cards("b"), *pods], documents())
    out = " ".join(ctl("doctor", server=daemon.admin.url).out.split())
    assert f"and quota: {MINE}/hung on b" in out and f"NotReady nodes: {MINE}/old on a" in out and "leaving on" not in out
    assert daemon.admin.get(API + "/allocations?stuck=yes").status == 400


def test_a_stuck_pod_explains_itself(make_daemon):
    daemon = make_daemon([down(3600), shapes.cards("b"), old(3000), deleted(running("hung", FULL, "b"), 3000)], documents())
    lost, hung = (daemon.admin.get(f"{API}/pods/{MINE}/{name}/explanation").json()["headline"] for name in ("old", "hung"))
    assert "a is NotReady" in lost and lost.endswith("but uses no quota")
    assert "stuck in Terminating on b" in hung and hung.endswith("and its quota")
