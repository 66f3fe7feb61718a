"""explain and dry runs say why a pod does not get its guarantee, or may not take GPUs that a guarantee keeps."""
import json
import re

import pytest
import shapes
from harness import API
from live import eventually
from test_dry_run import plan
from test_dry_run_groups import items
from test_guarantees import policy
from test_live_queue_reports import reserve_cards_a
from test_quota_status import cli
from test_usable_guarantees import (
    KEEPER_AND_LENDER,
    SHARED,
    SURPLUS_TENANTS,
    owner,
    pod,
    surplus_cluster,
    tenant,
    waiting,
)
from town import MINE, band, listed

EVICT = ["--reclaim", "evict"]
EXCEPTIONS = ("PodDisruptionBudget", "minRuntime", "reclaimable", "preemption.acrossDomains", "quota.protect", "reclaim.surplus",
              "Guaranteed pods of another trust domain", "without --reclaim evict")


def explain(daemon, name="p", ns="l"):
    waiting(daemon, name)
    return daemon.admin.get(f"{API}/pods/{ns}/{name}/explanation")


def named(daemon, name="p"):
    text = explain(daemon, name).text
    return {words for words in EXCEPTIONS if words in text}


def budget(allowed, ns="b"):
    return {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"name": "all", "namespace": ns},
            "spec": {"selector": {}}, "status": {"disruptionsAllowed": allowed}}


def local(**spec):
    """The borrowers fill the only node."""
    return [shapes.cards("n1", 4), *(pod("b", f"b-{i}", 2, "n1", **spec) for i in range(2))]


def remote(**spec):
    """The only node that is large enough is empty, but its GPUs are kept."""
    return [shapes.cards("n0", 4), *(shapes.cards(f"n{i}", 2) for i in (1, 2)),
            *(pod("b", f"b-{i}", 2, f"n{i}", **spec) for i in (1, 2))]


def lender(scene, *more):
    return listed(*([owner("a", 4)] if scene is remote else []), owner("l", 4, 4), tenant("b"), *more)


def test_a_lender_is_told_that_only_reclaim_evicts_for_it(make_daemon):
    answer = explain(make_daemon([*remote(), pod("l", "p", 4, priority=1000)], KEEPER_AND_LENDER))
    assert answer.json()["code"] == "ReclaimNeeded"
    for words in ("kept for other tenants", "cannot preempt for the pod, whatever its priority", "the borrowers' pods end"):
        assert words in answer.text
    assert "--reclaim evict" in answer.text and "needs --reclaim" not in answer.text  # only said while eviction is off


@pytest.mark.parametrize("scene", [local, remote])
@pytest.mark.parametrize("objects, bands, words", [
    ([], [], []), ([budget(2)], [], []), ([budget(0)], [], ["PodDisruptionBudget"]), ([budget(1)], [], ["PodDisruptionBudget"]),
    ([], [band("low", -10, -1, minRuntime="1h")], ["minRuntime"]), ([], [band("low", -10, -1, reclaimable=False)], ["reclaimable"]),
], ids=["unprotected", "budget suffices", "budget", "budget too small", "young", "band"])
def test_what_protects_the_borrowers_is_named(make_daemon, scene, objects, bands, words):
    daemon = make_daemon([*scene(priority=-5), *objects, pod("l", "p", 4)], lender(scene, *bands))
    assert named(daemon) == {"without --reclaim evict", *words}


@pytest.mark.parametrize("gpus, words", [(2, set()), (4, {"minRuntime"})])
def test_a_protection_is_named_only_if_the_other_borrowers_do_not_suffice(make_daemon, gpus, words):
    cluster = [shapes.cards("n1", 4), pod("b", "young", 2, "n1", priority=-5), pod("b", "free", 2, "n1"), pod("l", "p", gpus)]
    assert named(make_daemon(cluster, lender(local, band("low", -10, -1, minRuntime="1h")), args=EVICT)) == words


def test_each_protection_that_stands_in_the_way_is_named(make_daemon):
    cluster = [shapes.cards("n1", 2), pod("b", "young", 1, "n1", priority=-5), pod("c", "service", 1, "n1"), budget(0, "c"),
               pod("l", "p", 1)]
    documents = listed(owner("l", 2, 2), tenant("b"), tenant("c"), band("low", -10, -1, minRuntime="1h"))
    assert named(make_daemon(cluster, documents, args=EVICT)) == {"minRuntime", "PodDisruptionBudget"}


@pytest.mark.parametrize("other, across, words", [
    (tenant("b"), False, {"preemption.acrossDomains", "without --reclaim evict"}), (tenant("b"), True, {"without --reclaim evict"}),
    (owner("b", 1), True, {"Guaranteed pods of another trust domain"}),
])
def test_a_shared_pool_of_another_trust_domain_is_named(make_daemon, other, across, words):
    cluster = [shapes.time_sliced("n1", 4), pod("b", "replica", 1, "n1", SHARED), pod("l", "p", 1, resource=SHARED)]
    assert named(make_daemon(cluster, listed(owner("l", 3, 3), other), policy(preemption={"acrossDomains": across}))) == words


@pytest.mark.parametrize("borrower_node, across, surplus, words", [
    ("n1", True, False, {"reclaim.surplus"}), ("n1", True, True, set()),
    ("n1", False, False, {"reclaim.surplus", "preemption.acrossDomains"}),
    (None, True, False, {"Guaranteed pods of another trust domain"}),
])
def test_surplus_is_named_for_a_lent_shared_pool(make_daemon, borrower_node, across, surplus, words):
    """The guaranteed pods of b would fit in one pool, but one of them runs in the other."""
    cluster = [shapes.time_sliced("n1", 1), shapes.time_sliced("n2", 1), pod("l", "p", 1, resource=SHARED),
               *(pod("b", f"old-{i}", 1, node, SHARED, age=600) for i, node in enumerate(["n1", "n1", "n1", "n2"])),
               *([pod("b", "young", 1, borrower_node, SHARED)] if borrower_node else [])]
    rules = policy(preemption={"acrossDomains": across}, reclaim={"surplus": surplus})
    daemon = make_daemon(cluster, listed(owner("l", 1, 1), owner("b", 1)), rules, args=EVICT)
    assert named(daemon) == words
    assert surplus or "trust domain" in explain(daemon).text
    # With the Pending pod, reclaim could empty the pool before the dry run.
    daemon = make_daemon([one for one in cluster if one["metadata"]["name"] != "p"],
                         listed(owner("l", 1, 1), owner("b", 1)), rules, args=EVICT)
    report = plan(daemon, pod("l", "p", 1, resource=SHARED))
    assert (report["verdict"] == "FitsWithPreemption") == surplus


def test_same_unit_is_named(make_daemon):
    daemon = make_daemon([*local(), pod("l", "p", 1)], listed(owner("l", 4), tenant("b")), policy(quota={"protect": "sameUnit"}))
    assert named(daemon) == {"quota.protect"}


def test_a_borrower_is_told_of_no_exception(make_daemon):
    assert named(make_daemon([*local(), budget(0), pod("l", "p", 4)], listed(owner("l", 2, 2), tenant("b")))) == set()


@pytest.mark.parametrize("borrowed, surplus, is_blocked", [(1, False, True), (2, False, True), (1, True, False), (2, True, True)])
def test_surplus_is_named_if_it_would_help(make_daemon, borrowed, surplus, is_blocked):
    daemon = make_daemon(surplus_cluster(borrowed), SURPLUS_TENANTS, policy(reclaim={"surplus": surplus}))
    assert ("reclaim.surplus" in named(daemon, "whole")) == (borrowed == 1 and not surplus)
    assert ("Reclaim cannot free" in explain(daemon, "whole").text) == is_blocked


def test_guaranteed_pods_block_no_lender_that_has_victims_on_other_nodes(make_daemon):
    cluster = [shapes.cards("n1", 4), shapes.cards("n2", 4), shapes.cards("n3", 2), pod("c", "stays", 2, "n2"),
               pod("b", "b-2", 2, "n2"), pod("b", "b-3", 2, "n3"), pod("l", "p", 4)]
    text = explain(make_daemon(cluster, lender(remote, owner("c", 2)))).text
    assert "kept for other tenants" in text and "Reclaim cannot" not in text


def test_the_tenants_earlier_entry_is_named(make_daemon):
    daemon = make_daemon([*local(), pod("l", "first", 4, age=600), pod("l", "p", 1)], lender(local))
    assert re.search("kept for its pod that is ahead|reservation for a pod that is ahead", explain(daemon).text)


def test_a_borrower_that_would_close_a_pool_is_offered_a_guarantee(make_daemon):
    cluster = [shapes.time_sliced("n1", 4), pod("l", "p", 1, resource=SHARED)]
    answer = explain(make_daemon(cluster, listed(owner("a", 3), owner("l", 0))))
    assert answer.json()["code"] == "QuotaBorrowUnavailable"
    assert "must borrow, but it would take or close GPUs" in answer.text and "grant 0.25" in answer.text


def test_an_annotation_that_would_close_kept_gpus_is_named(make_daemon):
    cluster = [shapes.cards("n1"), pod("l", "p", 1, annotations={"shikiri.dev/isolation": "node"})]
    answer = explain(make_daemon(cluster, listed(owner("a", 4), owner("l", 4, podIsolation="node"))))
    assert "isolation annotation would close GPUs" in answer.json()["headline"]


def test_an_unreclaimable_band_is_told_what_it_may_use(make_daemon):
    documents = listed(owner("a", 4, 4), tenant("l"), band("serving", 100, 200, mayBorrow=False, reclaimable=False))
    text = explain(make_daemon([shapes.cards("n1"), pod("l", "p", 5, priority=100)], documents)).text
    assert "guaranteed to no tenant: it needs 5 GPUs, with 4 available" in text


def test_the_messages_of_a_code_share_one_series(make_daemon):
    daemon = make_daemon(remote(), KEEPER_AND_LENDER)
    for gpus, node in ((4, "n0"), (2, "n1")):
        daemon.extender.post("/scheduler/v1/filter", shapes.args(pod("l", f"p-{gpus}", gpus), [node]))
    assert re.findall(r'shikiri_decisions_total\{.*"ReclaimNeeded".*\} (\d+)', daemon.admin.get("/metrics").text) == ["2"]


def test_explain_reason_prints_each_message_of_a_code(make_daemon):
    text = cli(make_daemon(), "explain", "reason", "ReclaimNeeded").out
    assert "(FailedNodes)" in text and "(FailedAndUnresolvableNodes)" in text


def test_a_dry_run_warns_that_only_reclaim_evicts_on_other_nodes(make_daemon):
    report = plan(make_daemon(remote(), KEEPER_AND_LENDER), pod("l", "p", 4))
    assert report["pods"][0]["code"] == "ReclaimNeeded" and any("needs --reclaim evict" in caveat for caveat in report["caveats"])


def test_a_dry_run_predicts_the_victims_on_other_nodes(make_daemon):
    report = plan(make_daemon(remote(), KEEPER_AND_LENDER, args=EVICT), pod("l", "p", 4))
    assert (report["pods"][0]["detail"], report["caveats"]) == ("fits on n0 after reclaim evicts 2 pods", [])


def test_a_dry_run_predicts_the_victims_on_a_node_with_room(make_daemon):
    daemon = make_daemon([shapes.cards("n1"), pod("b", "borrower", 4, "n1")], KEEPER_AND_LENDER, args=EVICT)
    report = plan(daemon, pod("l", "p", 4))
    assert (report["verdict"], report["caveats"]) == ("FitsWithPreemption", [])


def test_a_dry_run_borrows_behind_an_entry_that_waits_within_the_guarantee(world):
    reserve_cards_a(world)
    daemon = world.start()
    daemon.apply(json.dumps(shapes.tenant("vision", [MINE], {"gpuEquivalents": {"guaranteed": "8", "ceiling": "9"}})))
    eventually(lambda: plan(daemon, pod(MINE, "p", 1))["verdict"] == "FitsByBorrowing", "the pod is deferred")
    assert plan(daemon, pod(MINE, "p", 2))["verdict"] == "NoFit"


@pytest.mark.parametrize("size, verdict", [(64, "FitsWithPreemption"), (65, "NoFit")])
def test_the_largest_group_that_reclaim_serves_is_named(make_daemon, size, verdict):
    cluster = [*(shapes.cards(f"n{i}") for i in range(9)), pod("b", "large", 8, "n0"), pod("b", "small", 1, "n1")]
    group = [pod("l", f"m-{i}", 1, group=("g", size)) for i in range(size)]
    documents = listed(owner("l", 72, 72), tenant("b"))
    report = plan(make_daemon(cluster, documents, args=EVICT), items(*group))
    text = explain(make_daemon(cluster + group, documents), "m-0").text
    limit = "more than 64 Pending members"
    assert (report["verdict"], limit in report["pods"][0]["detail"], limit in text) == (verdict, size > 64, size > 64)
    assert "without --reclaim evict" in text


@pytest.mark.parametrize("has_victim, kept, words", [
    (True, 2, "The pod is nominated for n1"), (True, 3, "unlent guarantees keep"), (False, 3, "unlent guarantees keep")])
def test_a_pod_whose_victims_have_gone_is_told_what_it_lacks(make_daemon, has_victim, kept, words):
    victim, nominee = pod("c", "victim", 1, "n1"), pod("l", "p", 2)
    victim["metadata"] |= {"deletionTimestamp": "2100-01-01T00:00:00Z", "deletionGracePeriodSeconds": 30}
    nominee["status"]["nominatedNodeName"] = "n1"
    cluster = [shapes.cards("n1", 4), nominee, pod("l", "q", 2), *([victim] if has_victim else [])]
    daemon = make_daemon(cluster, listed(owner("a", kept), tenant("l"), tenant("c")))
    eventually(lambda: words in explain(daemon).text, "the explanation")
    other = waiting(daemon, "q")[0]["headline"]
    assert "The pod is nominated" not in other and ("held for a Pending pod" in other) == (kept == 2)
