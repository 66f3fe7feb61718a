"""A node that Kubernetes or an autoscaler has closed with a taint is no capacity."""
import pytest
import shapes
from harness import API
from live import eventually
from test_dry_run import plan
from test_guarantees import GPU, verdict
from test_quota_status import cli
from test_usable_guarantees import owner, pod, tenant, victims
from town import listed, tainted

PRESSURE = "node.kubernetes.io/disk-pressure"
MAINTENANCE = ["cloud.google.com/impending-node-termination", "sagemaker.amazonaws.com/node-health-status"]
READINESS = ["readiness.k8s.io/driver", *(f"{kind}-taint.cluster-autoscaler.kubernetes.io/cni" for kind in ("startup", "ignore"))]
CLOSING = [*(f"node.kubernetes.io/{name}" for name in ("not-ready", "unreachable", "unschedulable", "memory-pressure", "disk-pressure",
                                                       "pid-pressure", "network-unavailable", "out-of-service")),
           *(f"node.cloudprovider.kubernetes.io/{name}" for name in ("uninitialized", "shutdown")),
           *(f"karpenter.sh/{name}" for name in ("disrupted", "disruption", "unregistered")), "ToBeDeletedByClusterAutoscaler",
           *MAINTENANCE, *READINESS]
TOLERANT = {"tolerations": [{"operator": "Exists"}]}


def nodes(key=PRESSURE):
    return [shapes.cards("n1"), tainted(shapes.cards("n2"), key)]


def test_only_the_listed_taints_close_a_node(make_daemon):
    states = {(key, effect): "NodeTainted" for key in CLOSING for effect in ("NoSchedule", "NoExecute")}
    states |= {(key, "NoSchedule"): "Ready" for key in (GPU, "node.kubernetes.io/gpu", PRESSURE + "-test", "karpenter.sh/gpu",
                                                        "cloud.google.com/gke-spot", "readiness.k8s.io", "my.readiness.k8s.io/a")}
    states |= {(key, "PreferNoSchedule"): "Ready" for key in (PRESSURE, "DeletionCandidateOfClusterAutoscaler")}
    daemon = make_daemon([tainted(tainted(shapes.cards(f"n{i}"), "A"), *taint) for i, taint in enumerate(states)])
    assert {taint: daemon.admin.get(f"{API}/nodes/n{i}").json()["status"]["state"] for i, taint in enumerate(states)} == states


def test_the_cli_shows_the_closed_node(make_daemon):
    daemon = make_daemon(nodes())
    assert [row.split()[0] for row in cli(daemon, "get", "nodes").out.splitlines() if "tainted" in row] == ["n2"]
    assert "while it starts, fails or is removed" in cli(daemon, "describe", "node", "n2").out


@pytest.mark.parametrize("key, code", [(PRESSURE, "QuotaBorrowUnavailable"), ("node.kubernetes.io/gpu", "FitsByBorrowing")])
def test_a_guarantee_is_kept_on_the_other_nodes(make_daemon, key, code):
    daemon = make_daemon(nodes(key), listed(owner("a", 8), tenant("b")))
    assert code in str(plan(daemon, pod("b", "p", 1)))
    assert verdict(daemon, {GPU: 8}, ns="a") == "Fits"


@pytest.mark.parametrize("namespace, code", [("a", "Fits"), ("b", "FitsByBorrowing")])
def test_a_pod_that_tolerates_the_taint_starts_there_without_an_eviction(make_daemon, namespace, code):
    daemon = make_daemon([*nodes(), pod("b", "borrower", 8, "n1")], listed(owner("a", 8, 8), tenant("b")), args=["--reclaim", "evict"])
    assert plan(daemon, pod(namespace, "p", 8, **TOLERANT))["verdict"] == code


def test_a_lender_evicts_rather_than_take_the_last_kept_gpus(make_daemon):
    cluster = [*nodes(), pod("b", "borrower", 4, "n1"), pod("b", "closed-in", 4, "n2", age=1), pod("l", "p", 4)]
    assert victims(make_daemon(cluster, listed(owner("a", 4), owner("l", 4, 4), tenant("b")))) == ["borrower"]


@pytest.mark.parametrize("keys, waits", [*(([key], True) for key in (PRESSURE, *READINESS)), *(([key], False) for key in MAINTENANCE),
                                         ([READINESS[0], MAINTENANCE[0]], False)])
def test_reclaim_waits_only_for_a_node_that_may_soon_be_ready(world, keys, waits):
    taints = [{"key": key, "effect": "NoSchedule"} for key in keys]
    world.running("borrower", "cards-a", {GPU: 8})
    daemon = world.daemon(documents=listed(owner("nlp", 8, 8), tenant("vision-train"))).start()
    for node in daemon.admin.get(API + "/nodes").json()["items"]:
        if node["metadata"]["name"] != "cards-a":
            world.api.change("nodes", node["metadata"]["name"], lambda value: value["spec"].update(taints=taints))
    world.nodes_seen(daemon)
    world.waiting("p", {GPU: 8}, "nlp")
    eventually(lambda: daemon.admin.get(API + "/pods/nlp/p/explanation").json().get("position"), "the pod is in the plan")
    if waits:
        assert daemon.admin.get(API + "/reclaims").json()["items"] == []
        assert "two minutes" in daemon.admin.get(API + "/pods/nlp/p/explanation").text
    else:
        assert victims(daemon) == ["borrower"]
