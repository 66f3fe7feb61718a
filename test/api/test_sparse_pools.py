"""doctor and explain tell an administrator which shared pool could be freed for a Pending pod."""
import re

import pytest
import shapes
from harness import API
from test_callers import bearer, write_tokens
from test_explain_guarantees import explain
from test_guarantee_warnings import node_pool, sized_pools
from test_quota_status import findings
from test_reclaim_reasons import stuck
from test_usable_guarantees import SHARED, owned, owner, pod, tenant, waiting
from town import listed


def service(name, node, count=1, ns="a", cpu="0"):
    pods = [owned(pod(ns, f"p-{shapes.uid()}", 1, node, SHARED, restartPolicy="Always"), "ReplicaSet") for _ in range(count)]
    for one in pods:
        one["metadata"]["ownerReferences"][0].update(apiVersion="apps/v1", name=f"{name}-abc")
        one["metadata"]["labels"] = {"pod-template-hash": "abc"}
        one["spec"]["containers"][0]["resources"]["requests"]["cpu"] = cpu
    return pods


def job(node, kind="Job"):
    return owned(pod("a", "batch", 1, node, SHARED), kind)


def terminating(one):
    one["metadata"] |= {"deletionTimestamp": "2100-01-01T00:00:00Z", "deletionGracePeriodSeconds": 30}
    return one


def pools(*used):
    """Returns nodes of 16 replicas, on each of which one service of tenant a uses so many."""
    return [*sized_pools(*[4] * len(used)), *(one for i, count in enumerate(used) for one in service(f"s{i}", f"n{i}", count))]


@pytest.fixture
def advise(make_daemon):
    """Returns explain's fix for the pod b/p, or None, after checking that doctor says the same."""
    def ask(cluster, *documents, **spec):
        by_name = {one["metadata"]["name"]: one for one in (tenant("a"), tenant("b"), *documents)}
        daemon = make_daemon([*cluster, pod("b", "p", 1, resource=SHARED, age=90, **spec)], listed(*by_name.values()))
        fixes = explain(daemon, ns="b").json()["unblockers"]
        fix = next((one for one in fixes if "#free-a-shared-node" in one["text"]), None)
        note = findings(daemon).get("SharedPoolSparse")
        assert bool(fix) == bool(note), (fixes, note)
        if not fix:
            return None
        text, node = re.match(r"free ((\S+), .*)\. Their selectors, volumes and affinity were not checked\. See ", fix["text"]).groups()
        assert (fix["kind"], note["severity"], note["what"]) == ("admin", "note", f"b/p could use {text}")
        assert fix["command"] == f"shikirictl get allocations --node {node}"
        return {**fix, "node": node, "all": str(fixes)}
    return ask


@pytest.mark.parametrize("used, node", [((3, 2, 4), "n1"), ((4, 12), "n0"), ((4, 14, 14), "n0"), ((5, 5), None),
                                        ((4, 13), None), ((1,), None), ((1, 1, 0), None)])
def test_the_emptiest_pool_is_named_if_it_is_sparse_and_its_pods_fit(advise, used, node):
    assert (advise(pools(*used)) or {}).get("node") == node


def test_each_deployment_is_named_once(advise):
    fix = advise([*pools(2, 5), *service("chat", "n0"), pod("b", "unlike", 2, resource=SHARED)])
    assert "trust domain a uses 3 of 16 replicas" in fix["text"] and "Deployment/s0 in a, Deployment/chat in a. " in fix["text"]


def test_a_job_is_pointed_out_and_not_stopped(advise):
    fix = advise([*pools(0, 5), job("n0")])
    assert "Job/o in a, but the pods that belong to no Deployment would lose their state" in fix["text"]
    assert fix["command"] == "shikirictl get allocations --node n0" and "wait until a/batch ends" in fix["all"]
    assert advise([*pools(0, 1), job("n0")])["node"] == "n1"


def test_a_terminating_pod_needs_no_room(advise):
    assert "Job" not in advise([*pools(1, 15), terminating(job("n0"))])["text"]
    assert not advise([*pools(0, 5), terminating(job("n0"))])


@pytest.mark.parametrize("one", [stuck(job("n0")), job("n0", "DaemonSet")], ids=["stuck", "daemon"])
def test_a_pod_that_cannot_leave_keeps_its_pool(advise, one):
    assert not advise([*pools(1, 5), one])


def test_an_odd_owner_enters_no_command(advise):
    assert advise([*pools(0, 5), *service("x;y", "n0")])["command"] == "shikirictl get allocations --node n0"


def test_a_deployment_on_several_nodes_needs_room_for_a_surge_pod(advise):
    assert advise([*pools(1, 13), *service("s0", "n1")])
    assert not advise([*pools(1, 14), *service("s0", "n1")])


def cordoned(node):
    return {**node, "spec": {"unschedulable": True}}


@pytest.mark.parametrize("cluster, documents", [
    ([*pools(1), cordoned(shapes.time_sliced("n1", 4)), *service("x", "n1", 5)], []),
    ([*pools(1), shapes.time_sliced("n1", 4, 4, shapes.H100), *service("x", "n1", 5)], []),
    (pools(1, 5), [node_pool("1", "c")]),
    ([*pools(1, 0), *service("x", "n1", 5, "c")], []),
    ([*pools(0, 5), *service("x", "n0", cpu="40"), *service("y", "n1", cpu="40")], []),
], ids=["cordon", "model", "node-pool", "domain", "cpu"])
def test_the_other_pool_must_take_the_pods(advise, cluster, documents):
    assert not advise(cluster, tenant("c"), *documents)


@pytest.mark.parametrize("sparse, other, is_named", [
    ("", "gpu=a:NoSchedule", False), ("gpu=a:NoSchedule", "gpu=a:NoSchedule", True), ("gpu=a:NoSchedule", "", True),
    ("gpu=a:NoSchedule", "repair=a:NoSchedule", False), ("gpu=a:NoSchedule", "gpu=b:NoSchedule", False),
    ("gpu=a:NoSchedule", "gpu=a:NoExecute", False), ("", "gpu=a:PreferNoSchedule", True)])
def test_the_other_node_must_have_no_further_taint(advise, sparse, other, is_named):
    cluster = pools(1, 5)
    for node, taint in zip(cluster[:2], (sparse, other), strict=True):
        if taint:
            node["spec"] = {"taints": [dict(zip(("key", "value", "effect"), re.split("[=:]", taint), strict=True))]}
    assert bool(advise(cluster, tolerations=[{"operator": "Exists"}])) == is_named


def test_the_pod_must_be_able_to_use_the_pool(advise):
    assert advise(pools(1, 2), nodeSelector={"kubernetes.io/hostname": "n1"})["node"] == "n1"
    assert advise(pools(1, 2), node_pool("0", "a"))["node"] == "n1"
    assert not advise(pools(1, 2), tenant("b", {SHARED: {"ceiling": 0}}))


@pytest.mark.parametrize("size, fits", [(16, True), (17, False)])
def test_the_whole_group_must_fit(advise, size, fits):
    others = [pod("b", f"q-{i}", 1, resource=SHARED, group=("g", size)) for i in range(size - 1)]
    assert bool(advise([*pools(1, 5), *others], group=("g", size))) == fits


@pytest.mark.parametrize("name, guaranteed, lendable, is_named",
                         [("a", 16, 0, True), ("a", 32, 0, False), ("c", 16, 0, False), ("b", 16, 16, True), ("b", 16, 0, True)])
def test_a_pool_that_a_guarantee_would_keep_is_omitted(advise, name, guaranteed, lendable, is_named):
    assert bool(advise(pools(1, 5), owner(name, guaranteed, lendable, SHARED))) == is_named


@pytest.mark.parametrize("holder, waiter, code", [
    (tenant("a"), tenant("b"), ""),
    (owner("a", 6, 0, SHARED), tenant("b"), ""),
    (owner("a", 16, 0, SHARED), owner("b", 16, 16, SHARED), ""),
    (owner("a", 16, 0, SHARED), owner("b", 16, 0, SHARED), ""),
    (tenant("a", {SHARED: {"ceiling": 6}}), tenant("b"), "QuotaCeiling"),
    (tenant("a"), owner("b", 16, 0, SHARED), "QuotaBorrowUnavailable"),
    (tenant("a"), owner("b", 16, 16, SHARED), "Queued")])
def test_the_advice_warns_if_a_surge_pod_would_wait(advise, world, holder, waiter, code):
    sparse, *rest = pools(1, 5)
    fix = advise([sparse, *rest], holder, waiter)
    assert ("Raise their quota first" in fix["text"]) == bool(code)
    world.api.remove("nodes", "soft")
    world.api.create_all([*map(shapes.namespace, "ab"), cordoned(sparse), *rest])
    world.waiting("p", {SHARED: 1}, ns="b")
    surge = world.pod("surge", {SHARED: 1}, ns="a")
    daemon = world.start(documents=listed(holder, waiter))
    daemon.verdicts(surge, ["n1"])  # The queue takes only the pods of a scheduler that has called.
    waiting(daemon, "p", "surge")
    assert daemon.verdicts(surge, ["n1"]) == {"n1": code}


def test_replicas_that_dra_gives_out(advise):
    cluster = [shapes.device_class(extended=SHARED)]
    for name, count in (("n0", 1), ("n1", 2)):
        cluster += [shapes.node(name, {}, {}), shapes.resource_slice(name, [shapes.device(i, allowMultipleAllocations=True) for i in range(4)])]
        for one in service(name, name, count):
            claim = {**shapes.claim(one["metadata"]["name"], "a"), "status": shapes.allocated(name, ["gpu-0"], one)}
            one["status"]["extendedResourceClaimStatus"] = {"resourceClaimName": claim["metadata"]["name"]}
            cluster += [one, claim]
    assert advise(cluster)["node"] == "n0"


def test_domains_with_one_pool_do_not_hide_the_answer(advise):
    names = [f"t{i}" for i in range(20)]
    cluster = [one for name in names for one in (shapes.time_sliced(name, 4), *service("s", name, ns=name))]
    assert advise([*pools(2, 5), *cluster], *map(tenant, names))["node"] == "n0"


def test_a_member_of_both_tenants_gets_no_such_advice(make_daemon, tmp_path):
    write_tokens(tmp_path / "tokens", {"member": ["team"]})
    documents = listed(*(tenant(name, members={"groups": ["team"]}) for name in "ab"))
    daemon = make_daemon([*pools(1, 5), pod("b", "p", 1, resource=SHARED)], documents,
                         args=["--auth", "token", "--token-file", str(tmp_path / "tokens")])
    explanation, warnings = (daemon.admin.request("GET", API + path, None, bearer("member")) for path in ("/pods/b/p/explanation", "/warnings"))
    assert explanation.json()["code"] == "TrustBoundary" and "free n0" not in explanation.text and warnings.status == 403
