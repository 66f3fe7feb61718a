"""A guarantee is kept on GPUs that its owner can use, in clusters of several models, slices and replicas."""
import pytest
import shapes
from test_dry_run import plan
from test_guarantees import GPU, SLICE, policy, verdict
from test_usable_guarantees import H200, SHARED, owner, pod, tenant
from town import listed

KEPT = "QuotaBorrowUnavailable"


def passes(daemon, one, *nodes):
    return daemon.extender.post("/scheduler/v1/filter", shapes.args(one, list(nodes))).json()["NodeNames"]


def pools(n):
    return [shapes.time_sliced(f"t{i}", 1) for i in range(n)]


@pytest.mark.parametrize("product, setting, code", [(shapes.A100, "deny", KEPT), (shapes.H100, "deny", KEPT), (shapes.A100, "allow", "Fits")])
def test_whole_gpus_are_kept_before_disguised_replicas(make_daemon, product, setting, code):
    daemon = make_daemon([shapes.cards("n1"), shapes.disguised("d", product=product)], listed(owner("a", 6, unit=GPU), tenant("b")),
                         policy(isolation={"sharedDisguised": setting}))
    assert (verdict(daemon, {GPU: 2}, ns="b"), verdict(daemon, {GPU: 3}, ns="b")) == ("Fits", code)


@pytest.mark.parametrize("kept, nodes", [(8, ["d"]), (9, [])])
def test_disguised_replicas_are_kept_once_whole_gpus_run_short(make_daemon, kept, nodes):
    daemon = make_daemon([shapes.cards("n1"), shapes.disguised("d")], listed(owner("a", kept, unit=GPU), tenant("b")))
    assert passes(daemon, pod("b", "p", 1, annotations={"shikiri.dev/accept-shared": "true"}), "n1", "d") == nodes


def test_no_more_is_kept_of_a_model_than_its_ceiling_allows(make_daemon):
    quota = {"gpuEquivalents": {"guaranteed": 8}, "gpuEquivalents/H200": {"ceiling": 2}}
    daemon = make_daemon([shapes.cards("h100"), shapes.cards("h200", 8, H200)], listed(tenant("a", quota), tenant("b")))
    assert [passes(daemon, pod("b", "p", n), "h100", "h200") for n in (2, 3)] == [["h100", "h200"], ["h200"]]


@pytest.mark.parametrize("product", [shapes.A100, shapes.H100])
def test_slices_are_kept_for_a_tenant_that_may_use_no_whole_gpu(make_daemon, product):
    cluster = [shapes.cards("n1", 8, product), shapes.mixed("m1", {"1g.10gb": 7}, 1)]
    daemon = make_daemon(cluster, listed(tenant("a", {"gpuEquivalents": {"guaranteed": 1}, GPU: {"ceiling": 0}}), tenant("b")))
    assert (verdict(daemon, {SLICE: 1}, "m1", "b"), verdict(daemon, {GPU: 8}, "n1", "b")) == (KEPT, "Fits")


@pytest.mark.parametrize("guaranteed, other, code", [(4, 2, "Fits"), (3, 0, "PoolLimit")])
def test_the_pool_limit_is_waived_below_the_guarantee(make_daemon, guaranteed, other, code):
    cluster = [*pools(6), *(pod("lab", f"p{i}", 1, f"t{i}", SHARED) for i in range(3))]
    daemon = make_daemon(cluster, listed(owner("lab", guaranteed), owner("shop", other)))
    assert verdict(daemon, {SHARED: 1}, "t3", "lab") == code


@pytest.mark.parametrize("lab, guest, code", [(owner("lab", 1), 0, KEPT), (owner("lab", 2, 1), 1, "ReclaimNeeded")])
def test_a_held_pool_counts_as_full_against_what_others_keep(make_daemon, lab, guest, code):
    cluster = [*pools(2 + guest), pod("lab", "first", 1, "t0", SHARED), *[pod("guest", "g", 1, "t2", SHARED)] * guest]
    daemon = make_daemon(cluster, listed(lab, owner("shop", 1), tenant("guest")))
    assert (verdict(daemon, {SHARED: 1}, "t0", "lab"), verdict(daemon, {SHARED: 1}, "t1", "lab")) == ("Fits", code)


@pytest.mark.parametrize("other, code", [(owner("b", 8), KEPT), (owner("b", 1, 1, SHARED), KEPT), (owner("b", 1, 0, SHARED), "Fits")],
                         ids=["general", "lender", "keeper"])
def test_kept_replicas_yield_only_to_kept_replicas(make_daemon, other, code):
    daemon = make_daemon([shapes.cards("n1"), *pools(1)], listed(owner("a", 1, unit=SHARED), other))
    assert verdict(daemon, {SHARED: 1}, "t0", "b") == code


def test_a_lent_model_is_the_last_resort_of_a_general_guarantee(make_daemon):
    documents = listed(owner("a", 4, 0, "gpuEquivalents/A100"), owner("b", 4, 4, "gpuEquivalents/A100"), owner("c", 8), tenant("guest"))
    daemon = make_daemon([shapes.cards("a100", 8, shapes.A100), shapes.cards("h100")], documents)
    assert passes(daemon, pod("c", "p", 4), "a100", "h100") == ["h100"]
    assert passes(daemon, pod("c", "p", 4), "a100") == passes(daemon, pod("guest", "p", 4), "a100") == ["a100"]


def test_a_tenant_with_isolated_subtenants_shares_no_pool_with_its_trust_domain(make_daemon):
    keeper = owner("a", 3, trustDomain="d", subtenants={"by": "namespace", "isolate": True})
    daemon = make_daemon([shapes.time_sliced("n1", 4)], listed(keeper, tenant("b", trustDomain="d")))
    assert verdict(daemon, {SHARED: 1}, ns="b") == KEPT


@pytest.mark.parametrize("guaranteed_on, evicts", [("2222", True), ("2223", False)])
def test_replicas_on_other_nodes_are_evicted_only_if_that_opens_their_pool(make_daemon, guaranteed_on, evicts):
    """The lender wants t0, whose free replicas k keeps. The only borrowed pod runs on t3."""
    running = [pod(ns, f"{ns}{i}", 1, f"t{node}", SHARED, priority=1)
               for ns, nodes in (("k", "0"), ("l", "1111"), ("b", guaranteed_on)) for i, node in enumerate(nodes)]
    documents = listed(owner("k", 4, 0, SHARED, trustDomain="d"), owner("l", 8, 4, SHARED, trustDomain="d"), owner("b", 4, 0, SHARED))
    daemon = make_daemon([*pools(4), *running, pod("b", "borrower", 1, "t3", SHARED)], documents,
                         policy(preemption={"acrossDomains": True}), args=["--reclaim", "evict"])
    report = plan(daemon, pod("l", "p", 1, resource=SHARED, nodeSelector={"kubernetes.io/hostname": "t0"}))
    assert report["verdict"] == ("FitsWithPreemption" if evicts else "NoFit"), report
