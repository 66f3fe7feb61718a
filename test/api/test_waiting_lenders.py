"""A lender's wait does not stop the cluster."""
import pytest
import shapes
from live import GPU, eventually
from test_disruption_budgets import budget
from test_guarantees import findings, policy
from test_live_queue_reports import ON_A
from test_live_rights import SHIPPED
from test_usable_guarantees import owned, owner, pod, tenant, waiting
from town import listed

RESERVE_AFTER = 6 * 3600


def borrower(kind=None, age=RESERVE_AFTER + 60, restart="Never", labels=None, **spec):
    one = pod("guest", "notebook", 1, "n1", age=age, restartPolicy=restart, **spec)
    one["metadata"].setdefault("labels", {}).update(labels or {})
    return owned(one, kind) if kind else one


def started(one, age):
    one["status"]["startTime"] = pod("guest", "p", 1, age=age)["metadata"]["creationTimestamp"]
    return one


def start(make_daemon, *objects, **options):
    cluster = [*(shapes.cards(f"n{i}") for i in (1, 2, 3, 4)), *objects, pod("guest", "next", 1), pod("b", "own", 1),
               *(pod("b", f"big-{i}", 8, age=90, group=("g", 2)) for i in range(2))]
    return make_daemon(cluster, listed(owner("a", 16), owner("b", 16, 16, ceiling=16), tenant("guest")), **options)


BORROWERS = {
    "service": (borrower("StatefulSet", 60, None), False),
    "an operator's service": (borrower("RayCluster", 60, "Always"), False),
    "a group that serves": (borrower(None, 60, "Always", group=("s", 1)), False),
    "old virtual machine": (borrower("VirtualMachineInstance"), False),
    "old bare pod": (borrower(), False),
    "young bare pod": (borrower(age=60), True),
    "bare pod that was Pending for long": (started(borrower(), 60), True),
    "Job": (borrower("Job"), True),
    "JobSet": (borrower("Job", labels={"jobset.sigs.k8s.io/jobset-name": "set"}), True),
    "PyTorchJob": (borrower("PyTorchJob", restart="OnFailure"), True),
    "Workflow": (borrower("Workflow"), True),
    "group": (borrower(group=("s", 1)), True),
    "deadline": (borrower(restart="Always", activeDeadlineSeconds=86400), True),
    "static pod": (borrower("Node", 60, activeDeadlineSeconds=86400), False),
}


@pytest.mark.parametrize("running, reserves", BORROWERS.values(), ids=BORROWERS)
def test_a_lender_reserves_free_nodes_only_if_the_borrowers_will_end(make_daemon, running, reserves):
    daemon = start(make_daemon, running)
    big, *others = waiting(daemon, "big-0", "next", "own")
    assert len(big["reservedNodes"]) == (2 if reserves else 0)
    assert [row["behind"] == "reservation" for row in others] == [reserves] * 2
    assert ("guest/notebook" in str(findings(daemon).get("LenderStuck"))) != reserves


@pytest.mark.parametrize("kinds", [[], ["Ray"]], ids=["single", "group"])
def test_an_old_ray_cluster_is_no_job(make_daemon, kinds):
    ray = borrower("RayCluster", labels={"ray.io/cluster": "o", "ray.io/node-type": "worker"})
    daemon = start(make_daemon, ray, policy=policy(queue={"inferGroups": kinds}))
    assert waiting(daemon, "big-0")[0]["reservedNodes"] == []


@pytest.mark.parametrize("namespace, app, reserves", [("guest", "web", False), ("guest", "other", True), ("a", "web", True)])
def test_a_lender_does_not_count_on_evicting_a_protected_service(make_daemon, namespace, app, reserves):
    service = borrower("StatefulSet", restart="Always", labels={"app": app})
    daemon = start(make_daemon, service, budget("web", namespace), policy=policy(reclaim={"after": "1h"}), args=["--reclaim", "evict"])
    assert len(waiting(daemon, "big-0")[0]["reservedNodes"]) == (2 if reserves else 0)


def test_a_pod_whose_binding_is_always_refused_keeps_nobody_waiting(world):
    world.api.tokens, world.api.allow = {"t": "shikiri"}, SHIPPED - {("create", "pods/binding")}
    daemon = world.start(user={"token": "t"})
    refused = world.pod("refused", {GPU: 8}, nodeSelector=ON_A)
    for _ in range(3):
        assert daemon.bind_error(refused, "cards-a").startswith("ApiRefused: ")
    later = world.pod("waiting", {GPU: 8}, nodeSelector=ON_A)
    eventually(lambda: waiting(daemon, "refused")[0]["behind"] == "lapsedTurn", "the pod backs off")
    assert waiting(daemon, "waiting")[0]["behind"] is None
    assert daemon.passes(later, ["cards-a"]) == ["cards-a"]
