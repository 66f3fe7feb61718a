"""The owner of a guarantee can start its next pod: at once on GPUs that it keeps, and after eviction on those it lends."""
import time

import pytest
import shapes
from harness import API
from live import eventually
from shapes import N
from test_guarantees import GPU, SLICE, policy, verdict
from test_live_reclaim import in_state, plans
from town import band, listed

SHARED, H200 = N + "gpu.shared", "NVIDIA-H200"


def tenant(name, quota=None, **spec):
    one = shapes.tenant(name, [name], quota)
    one["spec"].update(spec)
    return one


def owner(name, guaranteed, lendable=0, unit="gpuEquivalents", ceiling="unlimited", **spec):
    return tenant(name, {unit: {"guaranteed": guaranteed, "lendable": lendable, "ceiling": ceiling}}, **spec)


def pod(ns, name, amount, on=None, resource=GPU, age=60, group=None, **spec):
    one = shapes.pod(name, {resource: amount}, ns, **spec, **({"nodeName": on} if on else {}))
    one["metadata"]["creationTimestamp"] = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - age))
    one["status"]["phase"] = "Running" if on else "Pending"
    if group:
        one["metadata"]["labels"] = {"shikiri.dev/pod-group": group[0]}
        one["metadata"]["annotations"]["shikiri.dev/pod-group-size"] = str(group[1])
    return one


def owned(one, kind):
    one["metadata"]["ownerReferences"] = [{"apiVersion": "v1", "kind": kind, "name": "o", "uid": "o", "controller": True}]
    return one


def waiting(daemon, *names):
    def find():
        rows = {row["name"]: row for row in daemon.admin.get(API + "/waiting").json()["items"] if row["position"]}
        return rows.keys() >= set(names) and [rows[name] for name in names]
    return eventually(find, "the pods are in the queue")


def victims(daemon):
    in_state(daemon, "planned")
    return sorted(victim["name"] for plan in plans(daemon) for victim in plan["victims"])


KEEPER_AND_LENDER = listed(owner("a", 4), owner("l", 4, 4), tenant("b"))


def test_a_lender_leaves_what_another_tenant_keeps(make_daemon):
    daemon = make_daemon([shapes.cards("n1"), pod("b", "borrower", 4, "n1")], KEEPER_AND_LENDER)
    answer = daemon.extender.post("/scheduler/v1/filter", shapes.args(pod("l", "p", 4), ["n1"])).json()
    assert answer["FailedAndUnresolvableNodes"]["n1"].startswith("ReclaimNeeded:")
    assert verdict(daemon, {GPU: 4}, ns="a") == "Fits"


@pytest.mark.parametrize("gpus, borrowed", [(7, 4), (5, 1)], ids=["kept GPUs are short", "borrowers hold too few"])
def test_a_lender_starts_if_reclaim_could_not_help(make_daemon, gpus, borrowed):
    daemon = make_daemon([shapes.cards("n1", gpus), pod("b", "borrower", borrowed, "n1")], KEEPER_AND_LENDER)
    assert verdict(daemon, {GPU: 3}, ns="l") == "Fits"


def test_a_lender_reclaims_on_other_nodes(make_daemon):
    cluster = [shapes.cards("n1", 4), shapes.cards("n2", 2), shapes.cards("n3", 3), pod("l", "back", 4),
               pod("b", "two", 2, "n2"), *(pod("b", f"one-{i}", 1, "n3", priority=i) for i in range(3))]
    daemon = make_daemon(cluster, KEEPER_AND_LENDER)
    assert victims(daemon) == ["one-0", "one-1", "two"]
    assert [plan["node"] for plan in plans(daemon)] == ["n1"]


def test_nobody_borrows_what_a_waiting_lender_needs(make_daemon):
    cluster = [shapes.cards("n1", 4), shapes.cards("n2", 4), owned(pod("b", "borrower", 3, "n2"), "Job"), pod("l", "back", 4),
               pod("b", "next", 1, age=600), pod("a", "kept", 1)]
    daemon = make_daemon(cluster, KEEPER_AND_LENDER)
    back, later, kept = waiting(daemon, "back", "next", "kept")
    assert (back["code"], back["reservedNodes"], later["behind"], kept["behind"]) == ("ReclaimNeeded", ["n1"], "reservation", None)


@pytest.mark.parametrize("lent, code", [(None, "QuotaBorrowUnavailable"), (4, "ReclaimNeeded")])
def test_what_a_tenant_keeps_of_one_model_is_not_free_for_others(make_daemon, lent, code):
    quota = {"gpuEquivalents/H200": {"guaranteed": 4}}
    cluster = [shapes.cards("h100", 4), shapes.cards("h200", 4, H200)]
    if lent:
        quota["gpuEquivalents/H100"] = {"guaranteed": 4, "lendable": 4}
        cluster += [shapes.cards("lent", 4), pod("b", "borrower", 4, "lent")]
    daemon = make_daemon(cluster, listed(tenant("x", quota), owner("a", 4), tenant("b")))
    assert (verdict(daemon, {GPU: 4}, "h100", "x"), verdict(daemon, {GPU: 4}, "h200", "x")) == (code, "Fits")


@pytest.mark.parametrize("domain, code", [("other", "QuotaBorrowUnavailable"), ("same", "Fits")])
def test_a_borrower_takes_the_whole_pool_that_it_closes(make_daemon, domain, code):
    daemon = make_daemon([shapes.time_sliced("n1", 4)],
                         listed(owner("a", 3, trustDomain="same"), tenant("b", trustDomain=domain)))
    assert verdict(daemon, {SHARED: 1}, ns="b") == code


def test_a_closed_pool_is_not_kept_for_others(make_daemon):
    cluster = [shapes.cards("n1", 4), shapes.time_sliced("n2", 8), pod("b", "replica", 1, "n2", SHARED)]
    daemon = make_daemon(cluster, listed(owner("a", 4), tenant("b")))
    assert (verdict(daemon, {GPU: 1}, "n1", "b"), verdict(daemon, {SHARED: 1}, "n2", "b")) == ("QuotaBorrowUnavailable", "Fits")


@pytest.mark.parametrize("keeper, borrower", [({}, {"isolation": "node"}), ({"isolation": "node"}, {})])
def test_a_borrower_takes_the_whole_node_that_it_closes(make_daemon, keeper, borrower):
    daemon = make_daemon([shapes.cards("n1")], listed(owner("a", 6, **keeper), tenant("b", **borrower)))
    assert verdict(daemon, {GPU: 1}, ns="b") == "QuotaBorrowUnavailable"


def test_a_guaranteed_pod_closes_kept_gpus_only_as_a_last_resort(make_daemon):
    cluster = [shapes.cards("held", 4), shapes.cards("empty", 4), pod("x", "first", 2, "held")]
    daemon = make_daemon(cluster, listed(owner("a", 2), owner("x", 6, isolation="node")))

    def passes(gpus):
        body = shapes.args(pod("x", "p", gpus), ["held", "empty"])
        return daemon.extender.post("/scheduler/v1/filter", body).json()["NodeNames"]

    assert (passes(1), passes(3)) == (["held"], ["empty"])


@pytest.mark.parametrize("kept", [4, 8])
def test_an_annotation_gives_no_right_to_close_kept_gpus(make_daemon, kept):
    daemon = make_daemon([shapes.cards("n1")], listed(owner("a", kept), owner("x", 1, podIsolation="node")))
    body = shapes.args(pod("x", "p", 1, annotations={"shikiri.dev/isolation": "node"}), ["n1"])
    answer = daemon.extender.post("/scheduler/v1/filter", body).json()
    assert answer["FailedAndUnresolvableNodes"]["n1"].startswith("QuotaBorrowUnavailable:")


def test_an_unreclaimable_band_uses_only_what_is_guaranteed_to_nobody(make_daemon):
    documents = listed(owner("l", 4, 4), tenant("b"), tenant("c"), band("serving", 100, 200, mayBorrow=False, reclaimable=False))
    cluster = [shapes.cards("n1"), pod("c", "borrower", 2, "n1"), pod("b", "serving", 1, "n1", priority=100)]
    daemon = make_daemon(cluster, documents)

    def refusal(gpus):
        answer = daemon.extender.post("/scheduler/v1/filter", shapes.args(pod("b", "p", gpus, priority=100), ["n1"])).json()
        return answer["FailedAndUnresolvableNodes"].get("n1", "").partition(":")[0]

    assert (refusal(3), refusal(4)) == ("", "BandMayNotBorrow")


def test_a_lender_reserves_no_node_that_a_budget_protects(make_daemon):
    budget = {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"name": "all", "namespace": "b"},
              "spec": {"selector": {}}, "status": {"disruptionsAllowed": 0}}
    cluster = [shapes.cards("n1"), shapes.cards("n2"), budget, owned(pod("b", "service", 8, "n1"), "ReplicaSet"),
               pod("c", "small", 1, "n2"), pod("l", "big", 8)]
    daemon = make_daemon(cluster, listed(owner("l", 8, 8), owner("c", 1, 1), tenant("b")), args=["--reclaim", "evict"])
    assert waiting(daemon, "big")[0]["reservedNodes"] == ["n2"]


def test_no_reservation_waits_for_a_static_pod(make_daemon):
    cluster = [shapes.cards("n1"), owned(pod("b", "static", 1, "n1"), "Node"), pod("l", "big", 8)]
    assert waiting(make_daemon(cluster, listed(owner("l", 8, 8), tenant("b"))), "big")[0]["reservedNodes"] == []


def test_a_group_evicts_only_what_it_needs(make_daemon):
    cluster = [*(shapes.cards(f"n{i}") for i in (1, 2, 3)), *(pod("b", f"single-{i}", 1, "n1") for i in range(8)),
               *(pod("b", f"member-{i}", 8, f"n{i}", group=("theirs", 2)) for i in (2, 3)),
               *(pod("l", f"own-{i}", 8, group=("ours", 2)) for i in range(2))]
    assert victims(make_daemon(cluster, listed(owner("l", 16, 16), tenant("b")))) == ["member-2", "member-3"]


def test_a_member_that_borrows_passes_no_lender(make_daemon):
    cluster = [shapes.cards("n1"), pod("b", "first", 1, "n1", age=20, group=("g", 2)), pod("l", "back", 7, age=15),
               pod("b", "second", 7, age=10, group=("g", 2)), pod("c", "other", 7, age=600)]
    daemon = make_daemon(cluster, listed(owner("l", 8, 8), tenant("b"), tenant("c")))
    assert [row["position"] for row in waiting(daemon, "back", "second", "other")] == [1, 2, 3]


def test_a_pod_that_fits_no_node_costs_its_subtenant_no_turn(make_daemon):
    lab = shapes.tenant("lab", ["x", "y"])
    lab["spec"]["subtenants"] = {"by": "namespace"}
    cluster = [shapes.cards("n1"), pod("y", "running", 7, "n1"), pod("x", "huge", 16, age=600), pod("y", "theirs", 1, age=90),
               pod("x", "ours", 1)]
    ours, theirs = waiting(make_daemon(cluster, listed(lab), policy(queue={"halfLife": "0s"})), "ours", "theirs")
    assert (ours["position"], theirs["position"]) == (1, 2)


def test_the_pod_with_the_turn_is_ahead_of_those_that_want_its_gpu(make_daemon):
    cluster = [shapes.cards("n1"), pod("b", "running", 2, "n1"), pod("c", "rest", 5, "n1"), pod("a", "large", 8, age=90),
               pod("a", "small", 1), pod("b", "other", 1)]
    small, other = waiting(make_daemon(cluster, listed(tenant("a"), tenant("b"), tenant("c"))), "small", "other")
    assert small["position"] < other["position"]


def surplus_cluster(borrowed=1, **spec):
    """Each node runs one of b's two guaranteed pods."""
    return [shapes.cards("n1", 4), shapes.cards("n2", 4), pod("b", "old-1", 1, "n1", age=900), pod("b", "old-2", 1, "n2", age=800),
            pod("b", "young", borrowed, "n1", **spec), pod("l", "whole", 4)]


SURPLUS_TENANTS = listed(owner("l", 4, 4), owner("b", 2))


def test_surplus_evicts_a_guaranteed_pod_that_a_borrowed_one_replaces(make_daemon):
    assert victims(make_daemon(surplus_cluster(), SURPLUS_TENANTS, policy(reclaim={"surplus": True}))) == ["old-2"]


@pytest.mark.parametrize("cluster, surplus", [
    (surplus_cluster(), False), (surplus_cluster(borrowed=2), True), (surplus_cluster(priority=-1), True),
], ids=["off", "the borrowed pod is too large", "another priority"])
def test_guaranteed_usage_never_falls(make_daemon, cluster, surplus):
    """The second lender's plan shows that reclaim has run."""
    more = [shapes.mixed("m1", {"1g.10gb": 1}, 1), pod("c", "slice", 1, "m1", SLICE), pod("m", "witness", 1, resource=SLICE)]
    documents = listed(owner("l", 4, 4), owner("b", 2), tenant("c"), owner("m", 1, 1, SLICE))
    assert victims(make_daemon(cluster + more, documents, policy(reclaim={"surplus": surplus}))) == ["slice"]


def test_surplus_is_the_last_resort(make_daemon):
    cluster = [*surplus_cluster(), shapes.cards("n3", 4), *(pod("c", f"c-{i}", 1, "n3", priority=9) for i in range(4))]
    daemon = make_daemon(cluster, listed(owner("l", 4, 4), owner("b", 2), tenant("c")), policy(reclaim={"surplus": True}))
    assert victims(daemon) == [f"c-{i}" for i in range(4)]
