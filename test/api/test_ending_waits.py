"""An urgent pod is told what it waits for, and no slow, stuck or young pod keeps it waiting without need."""
import pytest

import shapes
from harness import API
from live import GPU, eventually
from test_ceiling_evictions import nodes, preempts
from test_dry_run import plan
from test_explain_guarantees import EVICT, explain
from test_live_preempt import preempt
from test_live_reclaim import DOCUMENTS, fill, plans
from test_patient_evictions import BORROWERS, LENDER, both_modes, urgent
from test_stuck_pods import ago, deleted, fail
from test_usable_guarantees import owner, pod, tenant, victims, waiting
from town import band, listed


def nominated(one: dict, node: str) -> dict:
    one["status"]["nominatedNodeName"] = node
    return one


@pytest.mark.parametrize("other, documents, args, cause, n_victims", [
    (lambda one: one, BORROWERS, [], "reclaimDelayed", 1),
    (lambda one: one, LENDER, EVICT, "reclaimReady", 1),
    (lambda one: deleted(one, -100), BORROWERS, [], "roomSoon", 0),
    (lambda one: deleted(one, -600), BORROWERS, [], "notSoon", 1),
])
def test_the_log_names_the_cause(make_daemon, other, documents, args, cause, n_victims):
    job = pod("b", "job", 8, "n0")
    daemon = make_daemon([*nodes(2), job, other(pod("b", "other", 8, "n1", priority=100))], documents, args=[*args, "--log-level", "debug"])
    assert preempts(daemon, urgent(8), [job]) == n_victims
    line, = eventually(lambda: daemon.events("pod may preempt" if n_victims else "pod does not preempt"), "the log line")
    assert (line["pod"], line["cause"]) == ("p", cause)


@pytest.mark.parametrize("gpus, last", [(2, 2), (4, 0), (6, 3), (8, None)])
def test_a_nominated_pod_is_told_when_enough_grace_periods_end(make_daemon, gpus, last):
    old = [deleted(pod("b", f"old-{i}", 2, "n0"), due_s) for i, due_s in enumerate([-600, 3000, -300, -900])]
    daemon = make_daemon([*nodes(1), *old, nominated(urgent(gpus), "n0")], BORROWERS)
    awaited = ("a pod that is stuck in Terminating" if last is None else
               "terminating pods, whose grace period ends by " + old[last]["metadata"]["deletionTimestamp"])
    assert "The pod is nominated for n0 and waits for " + awaited in explain(daemon).text


@pytest.mark.parametrize("node, advises_reboot", [("n0", False), ("n1", True)])
def test_a_nominated_pod_needs_no_reboot_of_another_node(make_daemon, node, advises_reboot):
    leaving, stuck = deleted(pod("b", "leaving", 8, "n0"), -600), deleted(pod("b", "stuck", 8, "n1"), 3000)
    daemon = make_daemon([*nodes(2), leaving, stuck, nominated(urgent(8), node)], BORROWERS)
    assert ("reboot the node" in explain(daemon).text) == advises_reboot


def test_the_advice_waits_for_the_grace_period_that_ends_first(make_daemon):
    others = [pod("b", "running", 8, "n2", age=9000), deleted(pod("b", "slow", 8, "n1", age=9000), -600)]
    daemon = make_daemon([*nodes(3), *others, deleted(pod("b", "quick", 8, "n0"), -100), nominated(urgent(8), "n0")], BORROWERS)
    assert "wait until the terminating pod b/quick ends" in explain(daemon).text


def restarted_job(make_daemon, due_s: int):
    """b has deleted its job, and runs the replacement on the GPUs that l lends."""
    cluster = [*nodes(2), deleted(pod("b", "old", 8, "n0", age=9000), due_s), pod("b", "new", 8, "n1"), pod("l", "p", 8)]
    return make_daemon(cluster, listed(owner("l", 8, 8), owner("b", 8, 8)))


def borrowers(daemon) -> list[str]:
    return [one["name"] for one in daemon.admin.get(API + "/allocations").json()["items"] if one["quotaClass"] == "borrowed"]


@pytest.mark.parametrize("due_s", [3000, 56], ids=["overdue", "by time alone"])
def test_a_lender_reclaims_from_the_replacement_of_a_stuck_pod(make_daemon, due_s):
    daemon = restarted_job(make_daemon, due_s)
    eventually(lambda: borrowers(daemon) == ["new"], "the replacement borrows")
    assert victims(daemon) == ["new"]


def test_a_pod_that_is_leaving_or_whose_node_is_down_fills_the_guarantee_last(make_daemon):
    assert borrowers(restarted_job(make_daemon, -600)) == ["old"]
    daemon = restarted_job(make_daemon, 3000)
    assert daemon.admin.put(API + "/emulate/nodes/n0", fail(nodes(1)[0], 0)).status == 200
    eventually(lambda: borrowers(daemon) == ["old"], "the node is down")
    assert daemon.admin.put(API + "/emulate/nodes/n0", nodes(1)[0]).status == 200
    eventually(lambda: borrowers(daemon) == ["new"], "the node is back")


SPENT_PDB = {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"name": "all", "namespace": "b"},
             "spec": {"selector": {}}, "status": {"disruptionsAllowed": 0}}


def offered(daemon, preemptor: dict, *named: dict) -> list[str]:
    asked = {one["spec"]["nodeName"]: {"Pods": [{"UID": one["metadata"]["uid"]}]} for one in named}
    answer = daemon.extender.post("/scheduler/v1/preempt", {"Pod": preemptor, "NodeNameToMetaVictims": asked})
    return sorted(answer.json()["NodeNameToMetaVictims"])


@pytest.mark.parametrize("ns, spec, others, left_s, waits", [
    ("b", {"terminationGracePeriodSeconds": 120}, [], 600, False),
    ("b", {"terminationGracePeriodSeconds": 121}, [], 600, True),
    ("b", {}, [], 100, True),
    ("b", {}, [SPENT_PDB], 600, True),
    ("b", {"group": ("g", 2)}, [shapes.cards("n2"), pod("b", "peer", 8, "n2", group=("g", 2))], 600, True),
    ("l", {}, [], 600, True),
], ids=["quick", "slow too", "leaves soon", "PDB", "group", "guaranteed"])
def test_a_slow_pod_is_awaited_unless_another_victim_is_quick(make_daemon, ns, spec, others, left_s, waits):
    job, old = pod(ns, "job", 8, "n0", **spec), deleted(pod("c", "old", 8, "n1"), -left_s)
    daemon = make_daemon([*nodes(2), job, old, *others], listed(owner("l", 16, 16), tenant("b"), tenant("c")))
    assert ("n1" in offered(daemon, urgent(8), job, old)) == waits


def test_a_slow_pod_that_still_runs_is_offered(make_daemon):
    jobs = [pod("b", "quick", 8, "n0"), pod("b", "slow", 8, "n1", terminationGracePeriodSeconds=600)]
    assert offered(make_daemon([*nodes(2), *jobs], BORROWERS), urgent(8), *jobs) == ["n0", "n1"]


@both_modes
@pytest.mark.parametrize("grace_s, node", [(30, "n0"), (600, "n1")])
def test_a_dry_run_avoids_the_slow_pod_too(make_daemon, args, grace_s, node):
    pods = [pod("b", "job", 8, "n0", priority=1, terminationGracePeriodSeconds=grace_s), deleted(pod("b", "old", 8, "n1"), -600)]
    assert f"fits on {node}" in str(plan(make_daemon([*nodes(2), *pods], BORROWERS, args=args), urgent(8)))


@pytest.mark.parametrize("resource", [GPU, "cpu"])
def test_a_pod_keeps_the_node_of_its_own_slow_victim(make_daemon, resource):
    job, victim = pod("b", "job", 8, "n0"), deleted(pod("b", "victim", 8, "n1", resource), -600)
    preemptor = nominated(urgent(8), "n1")
    found = offered(make_daemon([*nodes(2), job, victim, preemptor], BORROWERS), preemptor, job, victim)
    assert found == ["n1"] if resource == GPU else "n1" in found


def test_replicas_behind_an_eviction_do_not_wait_for_a_slow_pod(world):
    world.api.create_all([shapes.namespace("l"), shapes.namespace("b")])
    world.api.kubelet.automatic = False
    uids = {node: [world.running(node, node, {GPU: 8}, "b")["metadata"]["uid"]] for node in ("cards-a", "cards-b", "cards-c")}
    world.api.delete_pod("cards-b", "b", grace=600)
    daemon = world.start(documents=LENDER, args=EVICT)
    for i in range(4):
        assert sorted(preempt(daemon, pod("l", f"replica-{i}", 2, priority=100), uids)) == ["cards-a", "cards-c"]


def start_beside_a_slow_pod(world, args, n_jobs, **spec):
    """Jobs of two GPUs run on cards-a, and a slow pod is leaving cards-b. Returns the daemon, and a victim on each."""
    world.api.create_all([shapes.namespace("l"), shapes.namespace("b")])
    world.api.kubelet.automatic = False
    world.api.change("nodes", "cards-c", lambda one: one.setdefault("spec", {}).update(unschedulable=True))
    jobs = [world.running(f"job-{i}", "cards-a", {GPU: 2}, "b", **spec) for i in range(n_jobs)]
    slow = world.running("slow", "cards-b", {GPU: 8}, "b")
    world.api.delete_pod("slow", "b", grace=600)
    return world.start(documents=LENDER, args=args), {"cards-a": [jobs[0]["metadata"]["uid"]], "cards-b": [slow["metadata"]["uid"]]}


@both_modes
@pytest.mark.parametrize("is_nominated", [True, False], ids=["after a preemption", "on free GPUs"])
def test_another_pods_turn_does_not_send_a_pod_to_a_slow_one(world, args, is_nominated):
    daemon, uids = start_beside_a_slow_pod(world, args, 3)
    first = world.waiting("first", {GPU: 2}, "l", priority=200)
    if is_nominated:
        world.api.change("pods", "first", lambda one: nominated(one, "cards-a"), "l")
    last = world.pod("last", {GPU: 2}, "l", priority=100)
    waiting(daemon, "first", "last")

    def must_wait():
        answer = preempt(daemon, last, uids)
        assert "cards-b" not in answer
        return not answer

    # On a slow machine the turn may have lapsed, and then it comes again.
    eventually(must_wait, "the turn sets the node aside")
    eventually(lambda: daemon.passes(world.now(first), ["cards-a"]), "the first pod passes filter")
    assert daemon.bind(first, "cards-a") == ""
    if is_nominated:
        eventually(lambda: world.nudges(last), "kube-scheduler is made to retry the pod")
    assert list(preempt(daemon, last, uids)) == ["cards-a"]


@pytest.mark.parametrize("n_jobs, grace_s", [(3, 600), (4, 30)], ids=["a turn beside slow victims", "a reservation"])
def test_a_slow_pod_is_offered_unless_only_a_turn_protects_quick_victims(world, n_jobs, grace_s):
    daemon, uids = start_beside_a_slow_pod(world, [], n_jobs, terminationGracePeriodSeconds=grace_s)
    world.waiting("first", {GPU: 2}, "l", priority=200, nodeSelector={"kubernetes.io/hostname": "cards-a"})
    last = world.pod("last", {GPU: 2}, "l", priority=100)
    waiting(daemon, "first", "last")
    assert "cards-b" in preempt(daemon, last, uids)


def test_a_turn_does_not_keep_a_pod_from_the_slow_victim_of_its_workload(world):
    daemon, uids = start_beside_a_slow_pod(world, [], 3)
    world.waiting("sibling", {GPU: 4}, "l", controller="sweep", priority=100)
    world.api.change("pods", "sibling", lambda one: nominated(one, "cards-b")["metadata"].update(creationTimestamp=ago(120)), "l")
    world.waiting("first", {GPU: 2}, "l", priority=200)
    last = world.waiting("last", {GPU: 2}, "l", controller="sweep", priority=100)
    waiting(daemon, "first", "last")
    assert "cards-b" in preempt(daemon, last, uids)


def test_a_nomination_whose_victim_hangs_is_withdrawn_twice(world):
    def preempt_in_vain(node: str) -> None:
        world.api.change("pods", "p", lambda one: one["status"].update(
            nominatedNodeName=node, conditions=[{"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}]), "l")
        world.api.change("pods", node, lambda one: deleted(one, 3000), "b")

    world.api.create_all([shapes.namespace("l"), shapes.namespace("b")])
    world.api.kubelet.automatic = False
    for node in ("cards-a", "cards-b", "cards-c"):
        world.running(node, node, {GPU: 8}, "b")
    daemon = world.start(documents=LENDER)
    preemptor = world.pod("p", {GPU: 4}, "l", priority=100)
    for node in ("cards-a", "cards-b"):
        preempt_in_vain(node)
        eventually(lambda: not world.now(preemptor)["status"].get("nominatedNodeName"), "the nomination is withdrawn")
    preempt_in_vain("cards-c")
    eventually(lambda: "has given up two such nominations" in explain(daemon).text, "the explanation")
    assert world.now(preemptor)["status"]["nominatedNodeName"] == "cards-c"
    assert "stuck in Terminating" in explain(daemon).text
    world.api.change("nodes", "cards-c", lambda one: one.setdefault("spec", {}).update(unschedulable=True))
    eventually(lambda: "which refuses it with NodeUnschedulable" in explain(daemon).text, "the node's refusal")
    answer = explain(daemon).json()
    assert "stuck" not in answer["headline"] and "create the pod again" in answer["detail"]


@pytest.mark.parametrize("n_accepted", [0, 1], ids=["dry run", "eviction"])
@pytest.mark.parametrize("protection", [{"reclaimable": False}, {"minRuntime": "24h"}], ids=["band", "minRuntime"])
def test_a_victim_that_becomes_protected_is_not_evicted_at_the_retry(world, n_accepted, protection):
    daemon = world.start(documents=DOCUMENTS, args=EVICT)
    lent = fill(world, daemon)
    held = world.api.faults.arm("hold_before", path="/eviction$", let_pass=n_accepted)
    refusal = world.api.faults.arm("status", path="/eviction$", let_pass=n_accepted, code=429)
    world.pod("owed", {GPU: 4})
    eventually(held.reached.is_set, "a request arrives")
    daemon.apply(listed(band("safe", 50, 100, **protection)))
    held.release()
    eventually(lambda: plans(daemon)[0]["state"] == "failed" or not world.now(lent[5]), "the plan has an outcome")
    assert refusal.hits == 1 and all(world.now(one) for one in lent)
