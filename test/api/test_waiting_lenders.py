"""A lender's wait does not stop the cluster."""
import pytest
import shapes
from live import eventually
from test_guarantees import findings
from test_live_rights import SHIPPED
from test_usable_guarantees import owned, owner, pod, tenant, waiting
from town import listed

NOTEBOOK = ("guest", "notebook", 1, "n1")


@pytest.mark.parametrize("borrower, reserves", [
    (owned(pod(*NOTEBOOK), "StatefulSet"), False), (pod(*NOTEBOOK), False),
    (owned(pod(*NOTEBOOK), "Job"), True), (pod(*NOTEBOOK, activeDeadlineSeconds=86400), True),
], ids=["service", "bare pod", "job", "deadline"])
def test_a_lender_reserves_free_nodes_only_if_the_borrowers_will_end(make_daemon, borrower, reserves):
    cluster = [*(shapes.cards(f"n{i}") for i in (1, 2, 3, 4)), borrower, pod("guest", "next", 1), pod("b", "own", 1),
               *(pod("b", f"big-{i}", 8, age=90, group=("g", 2)) for i in range(2))]
    daemon = make_daemon(cluster, listed(owner("a", 16), owner("b", 16, 16, ceiling=16), tenant("guest")))
    big, *others = waiting(daemon, "big-0", "next", "own")
    assert len(big["reservedNodes"]) == (2 if reserves else 0)
    assert [row["behind"] == "reservation" for row in others] == [reserves] * 2
    assert ("guest/notebook" in str(findings(daemon).get("LenderStuck"))) != reserves


def test_a_pod_whose_binding_is_always_refused_keeps_nobody_waiting(world):
    world.api.tokens, world.api.allow = {"t": "shikiri"}, SHIPPED - {("create", "pods/binding")}
    daemon = world.start(user={"token": "t"})
    refused = world.pod("refused")
    for _ in range(3):
        assert daemon.bind_error(refused, "cards-a").startswith("ApiRefused: ")
    world.pod("waiting")
    eventually(lambda: waiting(daemon, "refused")[0]["behind"] == "lapsedTurn", "the pod backs off")
