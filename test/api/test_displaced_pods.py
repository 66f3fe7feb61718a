"""A borrower is evicted before a guaranteed pod that the Pending pod would push out of the guarantee."""
import pytest
import shapes
from test_ceiling_evictions import members, nodes, web
from test_disruption_budgets import budget
from test_dry_run import plan
from test_explain_guarantees import EVICT
from test_guarantees import GPU
from test_own_victims import with_cpus
from test_usable_guarantees import SHARED, owner, pod, tenant, victims
from town import listed

HALF = "nvidia.com/mig-3g.40gb"
EIGHT_DEVICES = {GPU: shapes.cards, HALF: lambda name: shapes.mixed(name, {"3g.40gb": 8}), SHARED: shapes.time_sliced}
TENANTS = listed(owner("l", 8), tenant("b"))


def team(resource=GPU):
    """These two fill n0 and the guarantee."""
    return [pod("l", "serve", 1, "n0", resource, priority=100), pod("l", "job", 7, "n0", resource)]


def surge(amount=1, resource=GPU):
    return pod("l", "surge", amount, None, resource, age=20, priority=100)


def offered(daemon, cluster, preemptor, **proposed):
    """Returns the names of the victims that preempt answers, on all nodes."""
    uids = {one["metadata"]["name"]: one["metadata"]["uid"] for one in cluster if one["kind"] == "Pod"}
    asked = {node: {"Pods": [{"UID": uids[name]} for name in names]} for node, names in proposed.items()}
    answer = daemon.extender.post("/scheduler/v1/preempt", {"Pod": preemptor, "NodeNameToMetaVictims": asked}).json()
    found = {victim["UID"] for one in answer["NodeNameToMetaVictims"].values() for victim in one["Pods"]}
    return sorted(name for name, uid in uids.items() if uid in found)


@pytest.mark.parametrize("resource", EIGHT_DEVICES)
def test_two_borrowers_on_another_node_go_before_one_displaced_pod(make_daemon, resource):
    sweep = [pod("l", f"sweep-{i}", 1, "n1", resource, age=30 - i) for i in range(8)]
    cluster = [*map(EIGHT_DEVICES[resource], ("n0", "n1")), *team(resource), *sweep]
    documents, youngest = listed(owner("l", 8, unit=resource)), ["sweep-6", "sweep-7"]
    daemon = make_daemon(cluster, documents)
    assert offered(daemon, cluster, surge(2, resource), n0=["job"], n1=youngest) == youngest
    assert "preempting 2 pods: sweep-6, sweep-7" in str(plan(daemon, surge(2, resource)))
    assert victims(make_daemon([*cluster, surge(2, resource)], documents)) == youngest


def test_reclaim_spares_a_displaced_pod_with_dra_devices(make_daemon):
    def claiming(one, node=None, first=0):
        name, count = one["metadata"]["name"], int(one["spec"]["containers"][0]["resources"]["limits"][GPU])
        one["spec"]["containers"][0]["resources"] = {"claims": [{"name": "gpu"}]}
        one["spec"]["resourceClaims"] = [{"name": "gpu", "resourceClaimName": name}]
        status = shapes.allocated(node, [f"gpu-{first + i}" for i in range(count)], one) if node else {}
        return [one, shapes.claim(name, one["metadata"]["namespace"], count=count) | {"status": status}]

    serve, job = team()
    cluster = [shapes.device_class(), *claiming(serve, "n0"), *claiming(job, "n0", 1), *claiming(surge()),
               *claiming(pod("b", "borrower", 8, "n1", age=900), "n1")]
    for name in ("n0", "n1"):
        cluster += [shapes.node(name, {}, {}), shapes.resource_slice(name, [shapes.device(i) for i in range(8)])]
    assert victims(make_daemon(cluster, TENANTS)) == ["borrower"]


BORROWERS = {
    "older": (lambda node: [pod("b", "borrower", 8, node, age=900)], "borrower"),
    "a higher priority": (lambda node: [pod("b", "borrower", 8, node, age=900, priority=1)], "job"),
    "a spent PDB": (lambda node: [web(pod("b", "borrower", 8, node, age=900)), budget(namespace="b")], "job"),
    "a group": (lambda node: members("b", (4, node), (4, node), age=900), "job"),
}


@pytest.mark.parametrize("borrowers, victim", BORROWERS.values(), ids=BORROWERS)
def test_the_victim_on_one_node(make_daemon, borrowers, victim):
    cluster = [shapes.cards("n0", 16), *team(), *borrowers("n0")]
    daemon = make_daemon(cluster, TENANTS)
    assert offered(daemon, cluster, surge(), n0=["job"]) == [victim]
    assert ("preempting 1 pod: job" in str(plan(daemon, surge()))) == (victim == "job")
    assert victims(make_daemon([*cluster, surge()], TENANTS)) == [victim]


@pytest.mark.parametrize("borrowers, victim", BORROWERS.values(), ids=BORROWERS)
def test_the_victim_on_two_nodes(make_daemon, borrowers, victim):
    others = borrowers("n1")
    cluster = [*nodes(2), *team(), *others]
    names = offered(make_daemon(cluster, TENANTS), cluster, surge(), n0=["job"], n1=[others[0]["metadata"]["name"]])
    assert victim in names and ("job" in names) == (victim == "job")
    assert victims(make_daemon([*cluster, surge()], TENANTS)) == [victim]


@pytest.mark.parametrize("documents", [listed(owner("l", 8), owner("b", 6)), listed(owner("l", 8, ceiling=10))],
                         ids=["the free GPUs are kept", "at the ceiling"])
@pytest.mark.parametrize("args, preempted, outcome", [(EVICT, [], "reclaim evicts 1 pod: sweep-1"), ([], ["job"], "preempting 1 pod: job")])
def test_preemption_yields_to_reclaim_on_a_node_with_room(make_daemon, documents, args, preempted, outcome):
    cluster = [*nodes(2), *team(), *(pod("l", f"sweep-{i}", 1, "n1", age=30 - i) for i in range(2))]
    daemon = make_daemon(cluster, documents, args=args)
    assert offered(daemon, cluster, surge(), n0=["job"]) == preempted
    assert outcome in str(plan(daemon, surge()))


def test_preemption_does_not_yield_to_another_displaced_pod(make_daemon):
    cluster = [*nodes(2), *team(), pod("l", "younger", 1, "n1", age=30)]
    daemon = make_daemon(cluster, listed(owner("l", 9, ceiling=10)), args=EVICT)
    assert offered(daemon, cluster, surge(2), n0=["job"]) == ["job"]


def test_quota_is_freed_by_an_older_borrower_on_another_node(make_daemon):
    """No guarantee covers the slices, and only n1 has room for the new pod."""
    cluster = [shapes.cards("n0", 1), shapes.cards("n1", 2), shapes.mixed("m", {"1g.10gb": 7}, 1), pod("l", "job", 1, "n0"),
               pod("l", "slices", 7, "m", "nvidia.com/mig-1g.10gb", age=900), surge(2)]
    quota = {GPU: {"guaranteed": 1, "ceiling": "unlimited"}, "gpuEquivalents": {"ceiling": 3}}
    assert victims(make_daemon(cluster, listed(tenant("l", quota)))) == ["slices"]


def test_one_displaced_member_spares_its_group(make_daemon):
    """The member that is in the way already borrows."""
    cluster = [*nodes(2), shapes.cards("small", 1), pod("l", "first", 1, "small", group=("own", 2)),
               pod("l", "second", 8, "n0", age=30, group=("own", 2)), *members("b", (4, "n1"), (4, "n1"), age=900), surge(2)]
    assert victims(make_daemon(cluster, listed(owner("l", 2), tenant("b")))) == ["member-0", "member-1"]


def test_a_group_returns_the_displaced_pod_if_it_can_spare_a_victim(make_daemon):
    """The first two members take the small nodes. The third frees room for two."""
    cluster = [shapes.cards("n0", 2), shapes.cards("n1", 2), shapes.cards("n2", 4), pod("l", "job", 2, "n0"),
               pod("b", "small", 2, "n1", age=900), pod("b", "large", 4, "n2", priority=1), *members("l", *[(2, None)] * 3, priority=100)]
    assert victims(make_daemon(cluster, listed(owner("l", 2), tenant("b")))) == ["large", "small"]


def test_preemption_does_not_yield_to_a_borrower_of_a_higher_priority(make_daemon):
    """Reclaim cannot choose the job, because a pod without GPUs must go too."""
    hog = with_cpus(shapes.pod("hog", {}, "l", nodeName="n0"), 64)
    cluster = [*nodes(2), *team(), hog, pod("b", "borrower", 8, "n1", priority=1)]
    daemon = make_daemon(cluster, TENANTS, args=EVICT)
    assert "fits on n0 after preempting 2 pods" in str(plan(daemon, with_cpus(surge(), 1)))


def test_a_group_with_a_member_that_stays_guaranteed_is_not_displaced(make_daemon):
    cluster = [*nodes(2), shapes.cards("small", 1), pod("l", "first", 1, "small", group=("own", 2)),
               pod("l", "second", 7, "n0", age=30, group=("own", 2)), *members("b", (4, "n1"), (4, "n1"), priority=1), surge(2)]
    assert victims(make_daemon(cluster, TENANTS)) == ["member-0", "member-1"]
