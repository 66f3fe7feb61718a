"""Turns, reservations and reclaim plans follow volumes and RDMA devices, on a snapshot."""
import pytest

import shapes
from harness import API
from live import GPU, eventually
from storage import ZONE, bound, in_zone, mounts
from test_dry_run_groups import beside
from test_queue_views import aged, planned
from town import listed, member, running

TENANTS = listed(shapes.tenant("vision", ["vision-train"], {"gpuEquivalents": {"guaranteed": 8, "lendable": 8}}),
                 shapes.tenant("nlp", ["nlp"], {"gpuEquivalents": {"guaranteed": 0, "ceiling": 8}}))


def nodes():
    return [in_zone(shapes.cards(zone, 4), zone) for zone in "ab"]


def borrower(node, gpus=4):
    return running(f"on-{node}", {GPU: gpus}, node, ns="nlp")


@pytest.mark.parametrize("zone, full", [("a", "a"), ("b", "b"), ("a", "ab"), ("b", "ab")])
def test_reclaim_frees_the_zone_of_the_volume(make_daemon, zone, full):
    lender = aged(10, shapes.pod("p", {GPU: 1}, volumes=mounts("home")))
    daemon = make_daemon([*nodes(), *map(borrower, full), *bound("home", zone), lender], TENANTS)
    plan, = eventually(lambda: daemon.admin.get(API + "/reclaims").json()["items"], "a reclaim plan")
    assert (plan["node"], [victim["name"] for victim in plan["victims"]]) == (zone, [f"on-{zone}"])


@pytest.mark.parametrize("zone, other", ["ab", "ba"])
def test_a_reservation_is_in_the_zone_of_the_volume(make_daemon, zone, other):
    large = aged(10, shapes.pod("p", {GPU: 4}, volumes=mounts("data")))
    daemon = make_daemon([*nodes(), borrower(zone, 3), borrower(other, 1), *bound("data", zone), large], TENANTS,
                         args=["--reclaim", "off"])
    assert planned(daemon, 1)["p"]["reservedNodes"] == [zone]


def with_rdma(item):
    if item["kind"] == "Node":
        item["status"]["allocatable"]["rdma/ib"] = "1"
    else:
        for amounts in item["spec"]["containers"][0]["resources"].values():
            amounts["rdma/ib"] = "1"
    return item


def rdma_on_one_node():
    a, b = nodes()
    return [with_rdma(a), b, *(with_rdma(member(name, 2, 4)) for name in "xy")]


def members_with(*claims):
    return [*nodes(), *bound("in-a", "a"), *bound("in-b", "b"),
            *(member(name, 2, 4, volumes=mounts(claim)) for name, claim in zip("xy", claims, strict=True))]


@pytest.mark.parametrize("items, has_turn", [
    (rdma_on_one_node(), False),
    (members_with("in-a", "absent"), False),
    (members_with("in-a", "in-a"), False),
    (members_with("in-a", "in-b"), True),
    (members_with("in-b", "in-a"), True),
])
def test_a_group_gets_a_turn_only_if_every_member_can_run(make_daemon, items, has_turn):
    first = planned(make_daemon(items, TENANTS), 2)["x"]
    assert ("It is the group's turn" in (first["queueMessage"] or "")) == has_turn
    assert (first["code"] == "GroupDoesNotFit") != has_turn


@pytest.mark.parametrize("items, words", [
    (rdma_on_one_node(), "rdma/ib"),
    (members_with("in-a", "absent"), "member y cannot start: PersistentVolumeClaim absent does not exist"),
    (members_with("in-a", "in-a"), "fit on b, but the volume of PersistentVolumeClaim in-a"),
    ([*members_with("in-a", "in-a"), borrower("a", 1)], "fit on b, but the volume of PersistentVolumeClaim in-a"),
])
def test_explain_says_what_keeps_a_group_from_the_free_gpus(make_daemon, items, words):
    daemon = make_daemon(items, TENANTS)
    planned(daemon, 2)
    assert words in str(daemon.admin.get(f"{API}/pods/vision-train/x/explanation").json()["elsewhere"])


def workers_of_a_leader():
    leader = member("y", 2, 4)
    leader["metadata"]["labels"]["app"] = "leader"
    return [*nodes(), leader, member("x", 2, 4, affinity=beside("leader", ZONE))]


@pytest.mark.parametrize("items, name, words", [
    (rdma_on_one_node(), "x", "On b: its request exceeds the node's allocatable rdma/ib"),
    (members_with("in-a", "absent"), "x", "Its members also need nodes that can mount their volumes"),
    (workers_of_a_leader(), "y", "Its members also need nodes that satisfy their pod affinity"),
    (workers_of_a_leader(), "x", "The pod's affinity matches y, a member of its group that is Pending too"),
])
def test_explain_names_what_a_group_needs_beside_gpus(make_daemon, items, name, words):
    daemon = make_daemon(items, TENANTS)
    planned(daemon, 2)
    explanation = daemon.admin.get(f"{API}/pods/vision-train/{name}/explanation").json()
    assert words in " ".join([explanation["detail"] or "", *explanation["elsewhere"]])
