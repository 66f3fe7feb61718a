"""A pod that waits for GPUs that are held for another Pending pod is told so, and held GPUs are not called used."""
import pytest

import shapes
from harness import API
from live import GPU, eventually
from test_callers import bearer, write_tokens
from test_dry_run import plan
from test_ending_waits import nominated
from test_explain_guarantees import EVICT, explain
from test_quota_status import findings
from test_stuck_pods import deleted
from test_usable_guarantees import owner, pod, waiting
from town import brief, listed

HELD = "GPUs or quota that the pod needs are held for a Pending pod "
NOMINATED = HELD + "that kube-scheduler has nominated for a node"
ON_A = {"schedulerName": "shikiri", "nodeSelector": {"kubernetes.io/hostname": "cards-a"}}


def start(make_daemon, *pods, held=8, ceiling=4, guaranteed=8, args=EVICT):
    """n0 is empty, and held for a pod that exceeds its tenant's ceiling. A third tenant's guaranteed pod fills n1."""
    cluster = [shapes.cards("n0"), shapes.cards("n1"), pod("third", "bystander", 8, "n1", restartPolicy="Always"),
               nominated(pod("rival", "urgent", held, priority=50), "n0"), *pods]
    return make_daemon(cluster, listed(owner("rival", 0, ceiling=ceiling), owner("third", 8, 8),
                                       owner("l", guaranteed, guaranteed, members={"groups": ["team"]})), args=args)


@pytest.mark.parametrize("guaranteed", [8, 0], ids=["guaranteed", "borrower"])
@pytest.mark.parametrize("held, group", [(8, None), (6, ("g", 2))], ids=["pod", "group"])
def test_a_nomination_is_the_cause_and_no_guaranteed_pod_is_blamed(make_daemon, guaranteed, held, group):
    daemon = start(make_daemon, *(pod("l", name, 2, group=group) for name in "pq"), held=held, guaranteed=guaranteed)
    answer = explain(daemon)
    assert brief(answer.json())["headline"] == NOMINATED
    assert "GPUs on n0 are held for rival/urgent" in answer.text
    assert "bystander" not in answer.text and "about to start" not in answer.text
    assert [row["headline"] for row in waiting(daemon, "p", "q")] == [NOMINATED] * 2


def test_it_is_also_the_cause_while_its_victim_stops(make_daemon):
    answer = explain(start(make_daemon, deleted(pod("third", "victim", 8, "n0"), -600), pod("l", "p", 2), ceiling=8))
    assert brief(answer.json())["headline"] == NOMINATED and "bystander" not in answer.text


def cpu_rivals(node, **spec):
    pods = [nominated(pod("rival", "greedy", 2, priority=50, **spec), node), pod("l", "p", 1, **spec)]
    for one in pods:
        one["spec"]["containers"][0]["resources"]["requests"]["cpu"] = "40"
    return pods


def test_a_shortage_of_cpu_mentions_the_nomination(make_daemon):
    text = explain(start(make_daemon, *cpu_rivals("n0"), held=2, ceiling=1)).text
    assert "lacks 16 cores" in text and "That counts the Pending pods that are nominated for the node" in text


def test_the_queue_holds_cpu_for_a_nomination(world):
    """A victim is still stopping, so the nomination stays."""
    world.api.create_all([shapes.namespace(name) for name in ("l", "rival")])
    world.api.create_all([deleted(pod("l", "victim", 1, "cards-a"), -600), *cpu_rivals("cards-a", **ON_A)])
    answer = explain(world.start(documents=listed(owner("rival", 0, ceiling=1), owner("l", 8))))
    assert brief(answer.json())["headline"] == NOMINATED.replace("GPUs or quota", "Node resources")
    assert "rival/greedy" in answer.text


def test_a_group_that_does_not_fit_anyway_is_not_behind_the_nomination(make_daemon):
    assert HELD not in explain(start(make_daemon, *(pod("l", name, 5, group=("g", 2)) for name in "pq"), held=1, ceiling=0)).text


def test_a_group_behind_an_older_pod_is_not_behind_the_nomination(make_daemon):
    pods = [pod("l", "older", 5, age=600), *(pod("l", name, 2, group=("g", 2)) for name in "pq")]
    assert HELD not in explain(start(make_daemon, *pods, held=1, ceiling=0)).text


def test_a_nomination_that_is_not_the_cause_is_not_blamed(make_daemon):
    answer = explain(start(make_daemon, pod("l", "p", 2, nodeSelector={"kubernetes.io/hostname": "n1"})))
    assert "held for" not in answer.text and "third/bystander" in answer.text


def test_the_nominated_pod_is_told_of_its_nomination(make_daemon):
    text = explain(start(make_daemon), "urgent", "rival").text
    assert "The pod is nominated for n0" in text and "it loses the nomination" in text and HELD not in text


def test_a_member_learns_no_name_of_another_tenant(make_daemon, tmp_path):
    write_tokens(tmp_path / "tokens", {"member": ["team"]})
    daemon = start(make_daemon, pod("l", "p", 2), args=["--auth", "token", "--token-file", str(tmp_path / "tokens")])
    answer = daemon.admin.request("GET", API + "/pods/l/p/explanation", None, bearer("member"))
    assert answer.json()["headline"] == NOMINATED
    assert [name for name in ("rival", "urgent", "third", "bystander") if name in answer.text] == []


def test_the_text_for_kube_scheduler_has_no_details(make_daemon):
    one = pod("l", "p", 2)
    answer = start(make_daemon, one).extender.post("/scheduler/v1/filter", shapes.args(one, ["n0"])).json()
    assert answer["FailedAndUnresolvableNodes"] == {"n0": "Held: held for another pod"}


def test_a_hold_of_reclaim_is_the_cause(world):
    """No scheduler binds the lender's pod after its victim has gone."""
    world.api.create_all([shapes.namespace(name) for name in ("l", "e", "b", "third")])
    daemon = world.start(documents=listed(owner("l", 8, 8), owner("e", 1, 1), owner("b", 0), owner("third", 16, 16)), args=EVICT)
    for ns, node in ("third", "cards-a"), ("third", "cards-b"), ("b", "cards-c"):
        daemon.schedule(world.pod(f"on-{node}", {GPU: 8}, ns), [node])
    world.pod("owed", {GPU: 8}, "l")
    eventually(lambda: len(daemon.allocations()) == 2, "the borrower is evicted")
    world.pod("p", {GPU: 1}, "e")
    answer = explain(daemon, "p", "e")
    assert answer.json()["headline"] == HELD + "for which shikirid makes room"
    assert "held for l/owed" in answer.text and "third/" not in answer.text


def test_doctor_does_not_call_held_gpus_used(make_daemon):
    assert "tenant rival has 8 gpuEquivalents in use or held for its Pending pods" in str(findings(start(make_daemon))["QuotaOverCeiling"])


def test_explain_does_not_call_held_gpus_used(make_daemon):
    daemon = start(make_daemon, pod("rival", "runs", 1, "n0"), pod("rival", "p", 1), held=3)
    assert "Tenant rival uses 1 of its 4 GPUs, with 3 more held for its Pending pods, and the pod needs 1" in explain(daemon, "p", "rival").text


def test_a_dry_run_does_not_call_held_gpus_used(make_daemon):
    assert "tenant rival uses or holds 3 of" in plan(start(make_daemon, held=2, ceiling=8), pod("rival", "p", 1))["summary"]
