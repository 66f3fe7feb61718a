"""The waste report names the tenants whose guarantees keep free GPUs from Pending pods."""
import hashlib
import json

import pytest

import shapes
from harness import API
from live import GPU, SHARED, eventually
from schema import Schemas
from test_cli import ctl
from test_dra_devices import user
from test_telemetry import get, on, policy
from town import listed, member

H100, A100 = shapes.H100, shapes.A100
SLICE = "nvidia.com/mig-1g.10gb"
FAST = ["--dcgm-interval=100ms"]
# Hours have three decimals. With these factors, one GPU wastes an hour in 3.6 seconds.
FACTOR = 1000
SCALED = f"units: {{modelFactors: {{{H100}: {FACTOR}, {A100}: {FACTOR}, Clock: {FACTOR}}}}}"
# Its node has a free GPU and no free CPU, so its row of fragmented hours is the time that was surveyed.
CLOCK = [shapes.cards("clock", 1, "Clock") | {"spec": {"taints": [{"key": "clock", "effect": "NoSchedule"}]}},
         on("clock", "busy", "cpu", 64, ns="other")]


def keeps(name, gpus, unit=f"{GPU}/H100", lendable=0):
    amount = gpus * FACTOR if unit.startswith("gpuEquivalents") else gpus
    return shapes.tenant(name, [name], {unit: {"guaranteed": amount, "lendable": lendable, "ceiling": "unlimited"}})


def waits(quota=None):
    return shapes.tenant("waiter", ["vision-train"], quota)


def pod(name, gpus=1, product=H100, **spec):
    return shapes.pod(name, {GPU: gpus}, nodeSelector={shapes.N + "gpu.product": product}, **spec)


@pytest.fixture
def gpus_by_row(make_daemon):
    """Returns how many GPUs each tenant's rows of the kinds pending and kept have counted."""
    def count(cluster, tenants, rules=""):
        daemon = make_daemon([*CLOCK, *cluster], listed(*tenants), policy(SCALED + rules), FAST)

        def counted():
            # The rows of one survey reach the ledger together.
            report = get(daemon, "/waste")
            clock = sum(float(item["gpuEquivalentHours"]) for item in report["items"] if item["model"] == "Clock")
            return clock > 0.3 and [{(total["kind"], total["tenant"]): float(total["gpuEquivalentHours"]) / clock
                                     for total in report["totals"] if total["kind"] in ("pending", "kept")}]
        return pytest.approx(eventually(counted, "a second of surveys")[0], abs=0.02)
    return count


EIGHT = [shapes.cards("h100")]
BOTH = [*EIGHT, shapes.cards("a100", product=A100)]
DRA = [shapes.device_class(), shapes.node("d", {}, {}), shapes.resource_slice("d", [shapes.device(i) for i in range(8)])]
GATE = {"schedulingGates": [{"name": "shikiri.dev/quota"}]}
GROUP = [member(f"member-{i}", 8, nodeSelector={shapes.N + "gpu.product": H100}) for i in range(8)]

CASES = {
    "one keeper": ([*EIGHT, pod("a", 2)], [keeps("x", 8)], {("kept", "x"): 2}),
    "in proportion": ([*EIGHT, pod("a", 4)], [keeps("x", 6), keeps("y", 2)], {("kept", "x"): 3, ("kept", "y"): 1}),
    "less what is used or lent": ([*EIGHT, on("h100", "own", GPU, 2, ns="x"), pod("a", 4)], [keeps("x", 4), keeps("y", 4, lendable=2)],
                                  {("kept", "x"): 2, ("kept", "y"): 2}),
    "in other units": ([*EIGHT, pod("a", 4)], [keeps("x", 6, "gpuEquivalents/H100"), keeps("y", 2)], {("kept", "x"): 3, ("kept", "y"): 1}),
    "overcommitted": ([*EIGHT, pod("a", 4)], [keeps("x", 8, "gpuEquivalents/H100"), keeps("y", 8)], {("kept", "x"): 2, ("kept", "y"): 2}),
    "each GPU once": ([*EIGHT, *(pod(f"p{i}", 3) for i in range(20))], [keeps("x", 8)], {("kept", "x"): 8}),
    "all that a large pod needs": ([*EIGHT, pod("a", 8)], [keeps("x", 1)], {("kept", "x"): 8}),
    "a guarantee of another model": ([*BOTH, pod("a")], [keeps("x", 8), keeps("y", 8, f"{GPU}/A100")], {("kept", "x"): 1}),
    "a guarantee that other GPUs meet": ([*BOTH, pod("a")], [keeps("x", 8), keeps("y", 8, GPU)], {("kept", "x"): 1}),
    "a guarantee that pushes another": ([*BOTH, pod("a", 2, A100)], [keeps("x", 8), keeps("y", 9, GPU)],
                                        {("kept", "x"): 0.94, ("kept", "y"): 1.06}),
    "a guarantee of another resource": ([shapes.mixed("mig", {"1g.10gb": 7, "7g.80gb": 1}, 2), shapes.pod("a", {"nvidia.com/mig-7g.80gb": 1})],
                                        [keeps("x", 1, "nvidia.com/mig-7g.80gb"), keeps("y", 7, SLICE)], {("kept", "x"): 1}),
    "a group whose members fit alone": ([*EIGHT, *GROUP], [keeps("x", 4)], {("kept", "x"): 8}),
    "a group that is too large": ([shapes.cards("h100", 6), *GROUP], [keeps("x", 4)], {("pending", "waiter"): 6}),
    "a group that lacks members": ([*EIGHT, *GROUP[:3]], [keeps("x", 6)], {("pending", "waiter"): 3}),
    "a group that only waits for its turn": ([*EIGHT, pod("first", 4, priority=100), *(member(f"m{i}", 4) for i in range(4))], [keeps("x", 2)],
                                             {("pending", "waiter"): 8}),
    "GPUs that the pod could not use": ([*BOTH, on("a100", "batch", "cpu", 63), shapes.pod("a", {GPU: 1, "cpu": 2})],
                                        [keeps("x", 8), keeps("y", 8, f"{GPU}/A100")], {("kept", "x"): 1}),
    "behind the quota gate": ([*EIGHT, pod("a", 2, **GATE)], [keeps("x", 8)], {("kept", "x"): 2}),
    "a gated group": ([*EIGHT, *(member(f"m{i}", 8, **GATE) for i in range(8))], [keeps("x", 4)], {("kept", "x"): 8}),
    "a gated group that is too large": ([*EIGHT, *(member(f"m{i}", 16, **GATE) for i in range(16))], [keeps("x", 8)], {}),
    "a gated group that lacks members": ([*EIGHT, *(member(f"m{i}", 8, **GATE) for i in range(4))], [keeps("x", 8)], {}),
    "a shared claim": ([*DRA, shapes.claim("c"), *(user(f"p{i}", "c", ns="vision-train") for i in range(5))],
                       [keeps("x", 8, "gpuEquivalents/H100")], {("kept", "x"): 1}),
    "a second pod beside a small node": ([*EIGHT, shapes.cards("small", 4), pod("a", 8), pod("b", 8)], [keeps("x", 12)], {("kept", "x"): 8}),
    "behind another gate": ([*EIGHT, pod("a", schedulingGates=[{"name": "example.com/wait"}])], [keeps("x", 8)], {}),
    "nobody waits": (EIGHT, [keeps("x", 8)], {}),
    "the pod fits": ([*EIGHT, pod("a", 2)], [keeps("x", 6)], {("pending", "waiter"): 2}),
    "lending would not help": ([shapes.cards("one", 1), shapes.cards("two", 1), pod("a", 2)], [keeps("x", 2)], {("pending", "waiter"): 2}),
}


@pytest.mark.parametrize("cluster, keepers, expected", CASES.values(), ids=CASES)
def test_kept_gpus_are_the_waste_of_their_keepers(gpus_by_row, cluster, keepers, expected):
    assert gpus_by_row(cluster, [waits(), *keepers]) == expected


def test_kept_gpus_count_before_those_of_many_pods_at_their_ceiling(gpus_by_row):
    capped = shapes.tenant("capped", ["capped"], {GPU: {"ceiling": 0}})
    cluster = [*EIGHT, *(pod(f"c{i}", 8, ns="capped") for i in range(2000)), pod("a", 2, **GATE)]
    assert gpus_by_row(cluster, [waits(), capped, keeps("x", 8)]) == {("kept", "x"): 2, ("pending", "capped"): 6}


def test_under_same_unit_only_a_like_guarantee_keeps_gpus(gpus_by_row):
    tenants = [waits({GPU: {"guaranteed": 0, "ceiling": "unlimited"}}), keeps("x", 9, GPU), keeps("y", 8, "gpuEquivalents")]
    assert gpus_by_row([*EIGHT, pod("a", 2)], tenants, ", quota: {protect: sameUnit}") == {("kept", "x"): 2}


def test_replicas_in_a_keepers_own_pool_keep_no_other_pool(gpus_by_row):
    cluster = [shapes.time_sliced("own"), shapes.time_sliced("free"), on("own", "lab", SHARED, ns="y"), shapes.pod("a", {SHARED: 1})]
    assert gpus_by_row(cluster, [waits(), keeps("x", 8, SHARED), keeps("y", 8, SHARED)]) == {("kept", "x"): 0.25}


@pytest.mark.parametrize("n, code", [(8, "GroupDoesNotFit"), (3, "GroupIncomplete")])
def test_a_refused_group_is_not_said_to_fit(make_daemon, n, code):
    daemon = make_daemon([*EIGHT, *GROUP[:n]], listed(waits({GPU: {"ceiling": 4}})), args=FAST)
    assert eventually(lambda: [item["subject"] for item in get(daemon, "/waste")["items"] if item["kind"] == "pending"], "a row") == [code]


def kept(daemon, **headers):
    return [item for item in get(daemon, "/waste", **headers)["items"] if item["kind"] == "kept"]


@pytest.mark.parametrize("cluster, unit, flags, words", [
    ([*EIGHT, pod("a")], GPU, [], "lent GPUs return only when their borrowers end"),
    ([shapes.time_sliced("n"), shapes.pod("a", {SHARED: 1})], SHARED, [], "A lent shared pool may not come back")])
def test_the_advice_names_lendable_and_its_price(make_daemon, cluster, unit, flags, words):
    daemon = make_daemon(cluster, listed(waits(), keeps("x", 8, unit)), args=[*FAST, *flags])
    item, = eventually(lambda: kept(daemon), "a row")
    assert "Raise lendable" in item["action"] and words in item["action"] and not any(map(str.isdigit, item["action"]))
    assert (item["tenant"], item["namespace"], item["subject"]) == ("x", "", unit)
    assert (f"{unit}: {item['model']}" in ctl("waste", server=daemon.admin.url).out) == (unit == GPU)
    schemas = Schemas(daemon.admin.get("/openapi.json").json())
    assert not schemas.faults({"$ref": "#/components/schemas/Waste"}, get(daemon, "/waste"))


def test_a_member_sees_only_her_own_tenants_rows(make_daemon, tmp_path):
    (tmp_path / "tokens").write_text("".join(f"{hashlib.sha256(name.encode()).hexdigest()},{name}\n" for name in ("xena", "walt")))
    own, waiter = keeps("x", 4), waits()
    own["spec"]["members"], waiter["spec"]["members"] = {"users": ["xena"]}, {"users": ["walt"]}
    daemon = make_daemon([*EIGHT, pod("a")], listed(own, waiter, keeps("secret", 4)), args=[*FAST, "--auth=token", f"--token-file={tmp_path}/tokens"])
    assert [item["tenant"] for item in eventually(lambda: kept(daemon, Authorization="Bearer xena"), "a row")] == ["x"]
    text = json.dumps(get(daemon, "/waste", Authorization="Bearer xena"))
    assert not [name for name in ("secret", "waiter", "vision-train") if name in text]
    report = get(daemon, "/waste", Authorization="Bearer walt")
    assert report["items"] == report["totals"] == []


@pytest.mark.parametrize("mode", ["report", "evict"])
def test_advice_names_eviction_only_while_it_is_off(world, mode):
    for node in ("cards-a", "cards-b", "cards-c"):
        world.running(f"on-{node}", node, {GPU: 1})
    world.waiting("large", {GPU: 8})
    daemon = world.start(args=[*FAST, f"--reclaim={mode}"], policy=policy("queue: {reserveAfter: 1s}"))
    action = eventually(lambda: [item["action"] for item in daemon.admin.get(API + "/waste").json()["items"] if item["kind"] == "reserved"], "a row")[0]
    assert ("--reclaim evict" in action, "explain pod" in action) == (mode == "report", mode == "evict")
