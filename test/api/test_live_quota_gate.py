"""--quota-gate removes the gate from the pods that their tenant's limits allow, and from no others."""
import pytest
import yaml

import shapes
from harness import API
from live import GPU, NODES, Live, World, eventually
from postgres import Postgres
from test_cli import ctl
from test_live_failover import LEASE, SHORT, serving
from test_live_nudge import quota
from town import documents, listed

GATE = {"name": "shikiri.dev/quota"}


def start(world: World, ceiling: int) -> Live:
    return world.daemon(documents=quota(ceiling), args=["--quota-gate"]).start()


def ungated(world: World) -> set[str]:
    return {pod["metadata"]["name"] for pod in world.api.objects("pods")
            if pod["metadata"]["namespace"] == "vision-train" and GATE not in pod["spec"].get("schedulingGates", [])}


def expect(world: World, names: set[str]) -> None:
    """Exactly these are ungated, also after a round that has ungated a newer pod of another tenant."""
    eventually(lambda: ungated(world) >= names, lambda: f"{names}, not {ungated(world)}")
    later = world.pod(f"later-{world.api.store.rv}", ns="nlp", schedulingGates=[GATE])
    eventually(lambda: not world.now(later)["spec"]["schedulingGates"], "another tenant's pod is ungated")
    assert ungated(world) == names


def test_the_ceiling_holds_without_nodes_and_higher_priority_goes_first(world: World) -> None:
    for node in NODES:
        world.api.remove("nodes", node)
    for i in range(50):
        world.pod(f"p{i}", schedulingGates=[GATE], priority=i)
    daemon = world.daemon(documents=documents({"gpuEquivalents": {"ceiling": 8}}), args=["--quota-gate"]).start()
    expect(world, {f"p{i}" for i in range(42, 50)})
    for path in ("/waiting", "/pods/vision-train/p0/explanation"):
        assert "tenant vision has a ceiling of 8 gpuEquivalents" in daemon.admin.get(API + path).text
    for command in (("get", "waiting"), ("explain", "pod", "vision-train/p0")):
        assert "ceiling of 8 gpuEquivalents" in " ".join(ctl(*command, server=daemon.admin.url).out.split())
    eventually(lambda: "shikiri_quota_gated_pods 42\n" in daemon.admin.get("/metrics").text, "the gauge")
    daemon.restart()
    world.api.remove("pods", "p49", "vision-train")
    expect(world, {f"p{i}" for i in range(41, 49)})


def test_a_borrower_stays_gated_while_a_new_node_would_be_kept(world: World) -> None:
    for node in NODES:
        world.api.remove("nodes", node)
    pod = world.pod("job", ns="nlp", schedulingGates=[GATE])
    daemon = world.daemon(documents=documents({"gpuEquivalents": {"guaranteed": 8}}), args=["--quota-gate"]).start()
    world.pod("guaranteed", schedulingGates=[GATE])
    eventually(lambda: ungated(world) == {"guaranteed"}, "the owner's pod is ungated")
    assert "other tenants do not lend" in daemon.admin.get(f"{API}/pods/nlp/job/explanation").text
    assert world.now(pod)["spec"]["schedulingGates"] == [GATE]
    daemon.admin.post(f"{API}/apply", documents({"gpuEquivalents": {"guaranteed": 8, "lendable": 8}}))
    eventually(lambda: not world.now(pod)["spec"]["schedulingGates"], "the borrower is ungated")


def test_same_unit_gates_only_a_borrower_with_a_guarantee_in_the_kept_unit(world: World) -> None:
    for node in NODES:
        world.api.remove("nodes", node)
    borrows = {"guaranteed": 0, "ceiling": 8}
    tenants = listed(shapes.tenant("owner", ["owner"], {"gpuEquivalents": {"guaranteed": 8}}),
                     shapes.tenant("vision", ["vision-train"], {"gpuEquivalents": borrows}),
                     shapes.tenant("nlp", ["nlp"], {GPU: borrows, "gpuEquivalents": {"ceiling": 8}}))
    policy = "apiVersion: shikiri.dev/v1\nkind: Policy\nmetadata: {name: p}\nspec: {quota: {protect: sameUnit}}\n"
    world.pod("job", schedulingGates=[GATE])
    daemon = world.daemon(documents=tenants, policy=policy, args=["--quota-gate"]).start()
    expect(world, set())
    assert "other tenants do not lend" in daemon.admin.get(f"{API}/pods/vision-train/job/explanation").text


def test_a_patch_in_flight_counts_after_a_crash(world: World) -> None:
    held = world.api.faults.arm("hold_before", method="PATCH", path="/pods/first$", times=None)
    daemon = start(world, 1)
    world.pod("first", schedulingGates=[GATE])
    eventually(held.reached.is_set, "the patch is sent")
    daemon.kill()
    world.pod("urgent", schedulingGates=[GATE], priority=9)
    daemon.start()
    expect(world, set())
    world.api.faults.clear(held)
    expect(world, {"first"})


def test_the_ceiling_holds_across_a_failover(world: World) -> None:
    """The leader dies with a patch in flight, and pods of a higher priority arrive before the standby leads."""
    held = world.api.faults.arm("hold_before", method="PATCH", path="/pods/p7$", times=None)
    with Postgres() as server:
        args = ["--quota-gate", "--ledger", server.database(), *LEASE]
        first = serving(world.daemon(documents=quota(8), args=[*args, *SHORT]).start())
        second = world.daemon(documents=quota(8), args=args).start()
        for i in range(8):
            world.pod(f"p{i}", schedulingGates=[GATE])
        eventually(held.reached.is_set, "the last patch is sent")
        expect(world, {f"p{i}" for i in range(7)})
        first.kill()
        for i in range(8, 50):
            world.pod(f"p{i}", schedulingGates=[GATE], priority=i)
        serving(second)
        expect(world, {f"p{i}" for i in range(7)})
        world.api.faults.clear(held)
        expect(world, {f"p{i}" for i in range(8)})

        first.start()
        second.stop()
        world.api.remove("pods", "p0", "vision-train")
        serving(first)
        expect(world, {"p49", *(f"p{i}" for i in range(1, 8))})
        first.stop()


def test_a_pod_with_another_gate_uses_no_quota(world: World) -> None:
    world.pod("queued", schedulingGates=[{"name": "kueue.x-k8s.io/admission"}, GATE], priority=9)
    world.pod("ready", schedulingGates=[GATE])
    world.pod("no-gpu", {}, schedulingGates=[GATE])
    start(world, 1)
    expect(world, {"ready", "no-gpu"})


def test_a_pod_that_could_preempt_is_ungated(world: World) -> None:
    world.running("low", "cards-a", {GPU: 2}, priority=1)
    world.pod("never", schedulingGates=[GATE], priority=9, preemptionPolicy="Never")
    world.pod("high", schedulingGates=[GATE], priority=5)
    world.pod("equal", schedulingGates=[GATE], priority=1)
    start(world, 2)
    expect(world, {"low", "high"})


def test_a_group_is_ungated_whole(world: World) -> None:
    def add_member(name: str) -> None:
        pod = shapes.pod(name, {GPU: 1}, "vision-train", schedulingGates=[GATE])
        pod["metadata"].update(labels={"shikiri.dev/pod-group": "g"}, annotations={"shikiri.dev/pod-group-size": "3"})
        world.api.create(pod)

    add_member("a")
    add_member("b")
    daemon = start(world, 2)
    expect(world, set())
    add_member("c")
    expect(world, set())
    daemon.apply(quota(3))
    expect(world, {"a", "b", "c"})


@pytest.mark.parametrize("unit, selector", [("gpuEquivalents/H100", {"nvidia.com/gpu.product": "NVIDIA-H100"}),
                                            ("gpuEquivalents@lab", {"example.com/owner": "lab"})])
def test_a_narrow_ceiling_holds_only_pods_that_select_it(world: World, unit: str, selector: dict[str, str]) -> None:
    documents = [
        {"kind": "NodePool", "metadata": {"name": "lab"},
         "spec": {"nodeSelector": {"matchLabels": {"example.com/owner": "lab"}}}},
        {"kind": "Tenant", "metadata": {"name": "vision"},
         "spec": {"namespaces": ["vision-train"], "quota": {unit: {"ceiling": "1"}}}}]
    world.pod("first", schedulingGates=[GATE], nodeSelector=selector, priority=1)
    world.pod("second", schedulingGates=[GATE], nodeSelector=selector)
    world.pod("anywhere", schedulingGates=[GATE])
    world.daemon(documents=yaml.safe_dump_all({"apiVersion": "shikiri.dev/v1"} | item for item in documents),
                 args=["--quota-gate"]).start()
    expect(world, {"first", "anywhere"})


def test_many_pods_that_cannot_run_hold_back_no_pod_in_a_large_cluster(make_daemon) -> None:
    cluster = [*(shapes.cards(f"n{i}") for i in range(1000)), *(shapes.pod(f"large-{i}", {GPU: 8}) for i in range(120)),
               shapes.pod("small", {GPU: 1}, schedulingGates=[GATE])]
    daemon = make_daemon(cluster, documents({"gpuEquivalents": {"ceiling": 4}}))
    explanation = daemon.admin.get(API + "/pods/vision-train/small/explanation").json()
    assert explanation["code"] == "PodGated" and "ceiling" not in explanation["headline"] + explanation["detail"]


@pytest.mark.parametrize("ceiling, admitted", [(4, {"urgent"}), (3, set())])
def test_above_the_ceiling_a_pod_stays_gated_unless_one_victim_is_enough(world: World, ceiling: int, admitted: set[str]) -> None:
    running = {world.running(f"job-{i}", "cards-a")["metadata"]["name"] for i in range(4)}
    world.pod("urgent", {"nvidia.com/gpu": 2}, schedulingGates=[GATE], priority=1)
    world.daemon(documents=documents({"gpuEquivalents": {"ceiling": ceiling}}), args=["--quota-gate"]).start()
    expect(world, running | admitted)
