"""A dry run predicts the reclaim plan that the same pod gets once it is Pending."""
import json

import pytest

import shapes
from harness import API
from live import eventually
from test_dry_run import plan
from test_dry_run_decisions import GPU, node, pod
from test_dry_run_groups import GROUP, codes, items
from town import MINE, listed, running

LENDS = {"gpuEquivalents": {"guaranteed": "8", "lendable": "8"}}
BUDGET = {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"name": "b", "namespace": "nlp"},
          "spec": {"selector": {}}, "status": {"disruptionsAllowed": 1}}


def grouped(one):
    one["metadata"] |= {"labels": {GROUP: "g"}, "annotations": {f"{GROUP}-size": "2"}}
    return one


def member(on):
    return grouped(running(on, {GPU: 4}, on, ns="nlp")) | {"status": {"phase": "Running"}}


PAIR = [node("a"), node("b"), member("a"), member("b")]
SINGLES = [node("a"), *(running(f"r{i}", {GPU: 1}, "a", ns="nlp") for i in range(4))]


@pytest.fixture
def start(make_daemon, tmp_path):
    def run(cluster, own=None, other=None, mode="evict"):
        policy = tmp_path / "policy.json"
        policy.write_text(json.dumps({"apiVersion": "shikiri.dev/v1", "kind": "Policy", "metadata": {"name": "p"},
                                      "spec": {"reclaim": {"fairShare": True}}}))
        tenants = listed(shapes.tenant("vision", [MINE], own), shapes.tenant("nlp", ["nlp"], other), shapes.tenant("third", ["third"]))
        return make_daemon(cluster, tenants, args=["--reclaim", mode, "--policy", str(policy)])
    return run


@pytest.mark.parametrize("cluster, own, other, n_victims", [
    (PAIR, LENDS, None, 2),
    (PAIR, LENDS, {"gpuEquivalents": {"guaranteed": "4", "ceiling": "8"}}, 1),
    (SINGLES, None, None, 1),
], ids=["whole group", "borrowed member", "fair share"])
def test_the_victims_are_those_of_reclaim(start, cluster, own, other, n_victims):
    assert f"reclaim evicts {n_victims} pod" in plan(start(cluster, own, other), pod())["pods"][0]["detail"]
    daemon = start([*cluster, pod()], own, other, "report")
    plans = eventually(lambda: daemon.admin.get(API + "/reclaims").json()["items"], "a reclaim plan")
    assert len(plans[0]["victims"]) == n_victims


def test_a_budget_must_allow_the_whole_group(start):
    assert plan(start([*PAIR, BUDGET], LENDS), pod())["verdict"] == "NoFit"


def test_an_evicted_group_frees_all_its_nodes(start):
    report = plan(start(PAIR, LENDS), items(*(shapes.pod(name, {GPU: 4}) for name in "pq")))
    assert [row["verdict"] for row in report["pods"]] == ["FitsWithPreemption", "Fits"]


def test_fair_share_stops_at_equal_shares(start):
    report = plan(start(SINGLES), items(*(shapes.pod(name, {GPU: 1}) for name in "pqr")))
    assert codes(report) == ["Fits", "Fits", "CardsBusy"]


def test_fair_share_counts_the_whole_group(start):
    """Its first member alone would leave nlp an equal share. Its second evicts a lower priority of another tenant."""
    cluster = [shapes.cards("a", 2), shapes.cards("b", 1), *SINGLES[1:3], running("low", {GPU: 1}, "b", ns="third", priority=-1)]
    pods = [grouped(shapes.pod(f"p{i}", {GPU: 1}, nodeSelector={f"{GPU}.count": n})) for i, n in enumerate("21")]
    assert codes(plan(start(cluster), items(*pods))) == ["GroupDoesNotFit"] * 2


def test_a_group_beyond_its_guarantee_reclaims_for_no_member(start):
    cluster = [shapes.cards("a", 4), shapes.cards("b", 8), running("r", {GPU: 4}, "a", ns="nlp")]
    pods = [grouped(shapes.pod(f"p{n}", {GPU: 4}, nodeSelector={f"{GPU}.count": n})) for n in "48"]
    quota = {"gpuEquivalents": {"guaranteed": "4", "lendable": "4", "ceiling": "8"}}
    assert codes(plan(start(cluster, quota), items(*pods))) == ["GroupDoesNotFit"] * 2


@pytest.mark.parametrize("allowed", [1, 2])
def test_explain_names_the_budget_that_a_dry_run_respects(start, allowed):
    budget = BUDGET | {"status": {"disruptionsAllowed": allowed}}
    found = start([*PAIR, budget, pod()], LENDS, mode="report").admin.get(f"{API}/pods/{MINE}/p/explanation").json()
    assert ("PodDisruptionBudget" in str(found["elsewhere"])) == (allowed == 1)
    fix, = (one for one in found["unblockers"] if one["kind"] == "preempt")
    assert ("PodDisruptionBudget" in fix["text"]) == (fix["command"] == "kubectl -n nlp get pdb") == (allowed == 1)
