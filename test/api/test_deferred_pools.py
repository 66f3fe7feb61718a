"""Where a pod may borrow behind its tenant's waiting entry, on a site with a node pool."""
import pytest
import shapes
from harness import API
from live import GPU, World, eventually
from test_node_pools import document, pool, stream, tenant
from town import labelled

TEAM, PARTNER, OUTSIDER = "vision-train", "vision-serve", "nlp"
REFUSAL = "QuotaBorrowUnavailable"


def guarantee(name: str, gpus: int, lendable: int) -> dict:
    return tenant(name, {GPU: {"guaranteed": gpus, "lendable": lendable, "ceiling": "unlimited"}})


@pytest.mark.parametrize("narrow", [False, True], ids=["all nodes", "only the best node"])
def test_filter_refuses_what_bind_would(world: World, narrow: bool) -> None:
    """The partner reserves the GPUs that the outsider keeps. Bind knows no reservation, so it keeps the pool's GPUs for the partner."""
    world.api.create(labelled(shapes.cards("owned", 4), owner="lab"))
    for node, gpus in ("cards-a", 4), ("cards-b", 8), ("cards-c", 8):
        world.running(f"on-{node}", node, {GPU: gpus}, ns=OUTSIDER)
    documents = stream(pool(tenants=[TEAM, PARTNER]), guarantee(TEAM, 8, 8), guarantee(PARTNER, 8, 4), guarantee(OUTSIDER, 24, 0))
    policy = stream(document("Policy", "test", queue={"maxReserved": "1"}, packing={"narrow": narrow}))
    daemon = world.start(policy=policy, documents=documents)
    world.pod("reserving", {GPU: 8}, ns=PARTNER, nodeSelector={"kubernetes.io/hostname": "cards-a"})
    world.pod("entry", {GPU: 8}, nodeSelector={"kubernetes.io/hostname": "cards-b"})
    later = world.pod("later", {GPU: 4})
    world.seen(daemon)
    eventually(lambda: world.nudges(later), "the later pod's turn")

    # Between its turns, the pod is Queued.
    assert eventually(lambda: set(daemon.verdicts(later, ["owned"]).values()) - {"Queued"}, "a call in its turn") == {REFUSAL}
    decision = daemon.admin.get(f"{API}/decisions?limit=1").json()["items"][0]
    assert REFUSAL in daemon.admin.request("POST", f"{API}/decisions/{decision['id']}:replay", b"").text
    eventually(lambda: daemon.admin.get(f"{API}/pods/{TEAM}/later/explanation").json()["code"] == REFUSAL, "the same code from explain")
