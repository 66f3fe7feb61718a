"""An explanation starts with the cause that matters, and offers only fixes that start the whole job."""
import pytest
import shapes
from test_explain_guarantees import EVICT, explain
from test_usable_guarantees import owned, owner, pod, tenant, victims, waiting
from town import band, listed

LENT = "The guarantee of tenant l is lent out, and eviction is off"
IN_LAB = {"gpuEquivalents@lab": {"guaranteed": 4, "ceiling": 4}}


def group(ns, n, gpus):
    return [owned(pod(ns, f"p{i or ''}", gpus, group=("g", n)), "Job") for i in range(n)]


def cpu(one, cores):
    one["spec"]["containers"][0]["resources"]["requests"]["cpu"] = str(cores)
    return one


def node(name, gpus, cores=16):
    one = shapes.cards(name, gpus)
    for amounts in one["status"]["allocatable"], one["status"]["capacity"]:
        amounts["cpu"] = str(cores)
    return one


def headlines(daemon, ns="l"):
    """In the explanation, and in the list."""
    return {explain(daemon, ns=ns).json()["headline"], waiting(daemon, "p")[0]["headline"]}


def test_a_lender_is_told_first_that_eviction_is_off(make_daemon):
    cluster = [node("n1", 4), node("n2", 4), pod("a", "own", 4, "n1"), pod("b", "borrower", 4, "n2"), pod("l", "p", 1)]
    daemon = make_daemon(cluster, listed(owner("a", 4), owner("l", 4, 4), tenant("b")))
    assert headlines(daemon) == {LENT}
    assert "All 8 eligible" in explain(daemon).json()["detail"]


def test_so_is_each_member_of_its_group_although_one_would_fit(make_daemon):
    cluster = [node("n1", 4), node("n2", 4), pod("b", "borrower", 4, "n2"), *group("l", 2, 4)]
    daemon = make_daemon(cluster, listed(owner("l", 8, 8), tenant("b")))
    assert headlines(daemon) == {LENT} == {waiting(daemon, "p1")[0]["headline"]}


def test_a_min_runtime_comes_first_with_its_band(make_daemon):
    cluster = [node("n1", 4), pod("b", "young", 4, "n1", priority=-5), pod("l", "p", 4)]
    daemon = make_daemon(cluster, listed(owner("l", 4, 4), tenant("b"), band("low", -10, -1, minRuntime="1h")), args=EVICT)
    answer = explain(daemon).json()
    assert "minRuntime" in answer["headline"] and "in the band low" in answer["detail"]


@pytest.mark.parametrize("pods, headline", [
    ([cpu(pod("l", "p", 1), 64), pod("b", "x", 4, "n1"), pod("b", "y", 4, "n2")],
     "The pod requests 64 CPU cores, and the largest node with its GPUs has 16"),
    ([*(cpu(one, 10) for one in group("l", 2, 1)), cpu(pod("l", "own", 1, "n1"), 10)], "Enough GPUs are free, but their nodes lack CPU"),
    ([cpu(pod("l", "p", 2), 10), pod("b", "x", 3, "n1"), cpu(pod("l", "own", 1, "n1"), 10), pod("l", "full", 4, "n2")],
     "The nodes would lack CPU even if the borrowers left"),
], ids=["too large", "group", "lender"])
def test_a_lack_of_cpu_is_named(make_daemon, pods, headline):
    assert headlines(make_daemon([node("n1", 4), node("n2", 4), *pods], listed(owner("l", 8, 8), tenant("b")))) == {headline}


@pytest.mark.parametrize("ns, running", [("b", []), ("l", [pod("a", "own", 8, "n1")])], ids=["borrower", "guarantee"])
def test_an_overcommitted_cluster_is_named(make_daemon, ns, running):
    daemon = make_daemon([node("n1", 8), *running, pod(ns, "p", 1)], listed(owner("a", 80), owner("l", 4), tenant("b")))
    assert headlines(daemon, ns) == {"The cluster is overcommitted: the guarantees in gpuEquivalents add up to 84, and the cluster has 8"}


@pytest.mark.parametrize("size, fixes", [(2, {"waitFor", "preempt"}), (3, {"preempt"}), (5, set())])
def test_a_fix_must_start_the_whole_group(make_daemon, size, fixes):
    cluster = [node("n1", 4), node("n2", 4), pod("l", "x", 4, "n1", priority=-1), pod("l", "y", 4, "n2", priority=-1), *group("l", size, 2)]
    found = explain(make_daemon(cluster, listed(tenant("l")))).json()["unblockers"]
    assert {fix["kind"] for fix in found} == fixes


@pytest.mark.parametrize("pods, is_offered", [([pod("l", "p", 1)], True), (group("l", 2, 1), False)], ids=["pod", "group"])
def test_only_a_single_gpu_is_offered_a_replica_instead(make_daemon, pods, is_offered):
    daemon = make_daemon([node("n1", 4), pod("b", "x", 4, "n1"), shapes.time_sliced("n2", 4), *pods], listed(tenant("l"), tenant("b")))
    assert ("gpu.shared instead" in explain(daemon).text) == is_offered


def test_free_gpus_without_cpu_do_not_hide_a_lent_guarantee(make_daemon):
    cluster = [node("n1", 4, cores=4), node("n2", 4), pod("b", "borrower", 4, "n2"), cpu(pod("l", "p", 4), 10)]
    assert headlines(make_daemon(cluster, listed(owner("l", 8, 8), tenant("b")))) == {LENT}


def test_a_group_above_the_ceiling_is_offered_a_grant_for_all_members(make_daemon):
    limited = tenant("l")
    limited["spec"]["quota"] = {"gpuEquivalents": {"ceiling": "6"}}
    fix, = explain(make_daemon([node("n1", 4), node("n2", 4), *group("l", 2, 4)], listed(limited))).json()["unblockers"]
    assert "--ceiling 8 " in fix["command"]


def test_a_higher_priority_at_the_ceiling_is_told_that_eviction_is_off(make_daemon):
    cluster = [node("n1", 8), pod("l", "low", 2, "n1"), pod("l", "p", 2, priority=10), pod("l", "equal", 2)]
    daemon = make_daemon(cluster, listed(tenant("l", {"nvidia.com/gpu": {"ceiling": 3}})))
    assert victims(daemon) == ["low"]
    urgent, equal = waiting(daemon, "p", "equal")
    for answer in urgent, explain(daemon).json():
        assert answer["code"] == "QuotaCeiling"
        assert "eviction is off: shikirid runs without --reclaim evict (chart value reclaim: evict)" in answer["detail"]
    assert "eviction" not in str(equal)


@pytest.mark.parametrize("holder, restarts, advice", [
    (owner("a", 8, 8), "Always", []),
    (owner("a", 8, 8), "Never", ["wait until a/x"]),
    (owner("a", 4, 4), "Always", ["stop or scale down a/x"]),
    (tenant("a"), "Always", ["stop or scale down a/x"]),
], ids=["guaranteed service", "guaranteed job", "borrowing service", "no guarantee"])
def test_no_guaranteed_service_of_another_tenant_is_stopped_for_a_borrower(make_daemon, holder, restarts, advice):
    daemon = make_daemon([node("n1", 8), pod("a", "x", 8, "n1", restartPolicy=restarts), pod("l", "p", 1)], listed(holder, tenant("l")))
    texts = [fix["text"] for fix in explain(daemon).json()["unblockers"]]
    assert [text.split("a/x")[0] + "a/x" for text in texts if "a/x" in text] == advice


@pytest.mark.parametrize("quota, running, code", [
    (IN_LAB, [], "QuotaCeiling"),
    ({"gpuEquivalents/L40S": {"ceiling": 0}}, [], "CardsBusy"),
    (IN_LAB, [pod("a", "y", 4, "lab")], "CardsBusy"),
    (IN_LAB | {"gpuEquivalents": {"guaranteed": 8}}, [], "CardsBusy"),
], ids=["free GPUs", "an excluded model", "the node pool is busy too", "guaranteed elsewhere"])
def test_a_node_pools_ceiling_comes_before_busy_gpus_elsewhere(make_daemon, quota, running, code):
    lab = node("lab", 8)
    lab["metadata"]["labels"] |= {"owner": "lab", "nvidia.com/gpu.product": "NVIDIA-L40S"}
    pool = {"apiVersion": "shikiri.dev/v1", "kind": "NodePool", "metadata": {"name": "lab"}, "spec": {"nodeSelector": {"matchLabels": {"owner": "lab"}}}}
    daemon = make_daemon([lab, node("n1", 8), pod("a", "x", 8, "n1"), *running, pod("l", "p", 6)], listed(pool, tenant("l", quota), owner("a", 8)))
    answer = explain(daemon).json()
    assert answer["code"] == waiting(daemon, "p")[0]["code"] == code
    assert ("at most, and the pod needs 6" in answer["headline"]) == (code == "QuotaCeiling")


@pytest.mark.parametrize("memory, running, words", [
    ("1536Gi", [], "lacks 1024 GiB"), (str(2**39 + 1), [], "lacks 0.01 GiB"), ("16Ti", [pod("l", "x", 4, "n1")], "requests 16384 GiB")])
def test_an_amount_of_memory_has_no_exponent(make_daemon, memory, running, words):
    large = pod("l", "p", 1)
    large["spec"]["containers"][0]["resources"]["requests"]["memory"] = memory
    assert words in explain(make_daemon([node("n1", 4), *running, large], listed(tenant("l")))).text


def test_a_nodes_memory_is_not_rounded_up_to_the_request(make_daemon):
    small, large = node("n1", 4), pod("l", "p", 1)
    small["status"]["allocatable"]["memory"] = "524283Mi"
    large["spec"]["containers"][0]["resources"]["requests"]["memory"] = "512Gi"
    daemon = make_daemon([small, pod("l", "x", 4, "n1"), large], listed(tenant("l")))
    assert headlines(daemon) == {"The pod requests 512 GiB of memory, and the largest node with its GPUs has 511.99"}


@pytest.mark.parametrize("cores, priority", [(1, 0), (16, 10)], ids=["the node pool lacks CPU", "the pod can preempt"])
def test_a_node_pools_ceiling_is_not_the_cause_if_it_decides_nothing(make_daemon, cores, priority):
    lab = node("lab", 8, cores)
    lab["metadata"]["labels"]["owner"] = "lab"
    pool = {"apiVersion": "shikiri.dev/v1", "kind": "NodePool", "metadata": {"name": "lab"}, "spec": {"nodeSelector": {"matchLabels": {"owner": "lab"}}}}
    cluster = [lab, node("n1", 8), pod("l", "x", 8, "n1"), cpu(pod("l", "p", 6, priority=priority), 8)]
    daemon = make_daemon(cluster, listed(pool, tenant("l", IN_LAB)))
    assert explain(daemon).json()["code"] == waiting(daemon, "p")[0]["code"] == "CardsBusy"
