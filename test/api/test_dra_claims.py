"""Guarantees for the claims that people write: model selectors, other drivers, constraints and prioritized lists."""
import pytest

import shapes
from harness import API
from live import GPU
from test_dra_devices import MIG, allocated, claim_of, cluster, dry_run, mig, running, tenants, user, victims
from test_dry_run import plan
from test_live_quota_gate import GATE, expect, start
from town import documents, listed

ATTRIBUTES = "device.attributes['gpu.nvidia.com']"
H100, L40S = (f"{ATTRIBUTES}.productName.matches('{model}')" for model in ("H100", "L40S"))
LARGE = "device.capacity['gpu.nvidia.com'].memory.compareTo(quantity('70Gi')) >= 0"
CHANNELS = "compute-domain.nvidia.com"


def want(*expressions, a_class=shapes.DRIVER, **more):
    return {"deviceClassName": a_class, "selectors": [{"cel": {"expression": text}} for text in expressions], **more}


def device_class(name, expression, extended=None):
    value = shapes.device_class(name, extended)
    value["spec"]["selectors"] = want(expression)["selectors"]
    return value


def two_models(n=1):
    return cluster(h100=[shapes.device(i) for i in range(n)],
                   l40s=[shapes.device(i, "NVIDIA L40S", "46068Mi") for i in range(n)])


def lent(*items):
    """Both GPUs are borrowed, and the pod on the L40S is the cheaper victim."""
    return [*two_models(), *running("on-h100", "h100", "gpu-0", priority=9), *running("on-l40s", "l40s", "gpu-0"), *items]


def lender(*wants):
    return [claim_of(*wants, ns="blue"), user("owed", "c", ns="blue")]


def explain(daemon, name="owed"):
    return daemon.admin.get(f"{API}/pods/blue/{name}/explanation")


def reserved(daemon):
    owed, = [item for item in daemon.admin.get(API + "/waiting").json()["items"] if item["name"] == "owed"]
    return owed["reservedNodes"]


# The last in the queue always gets a plan, which shows that the other pods have had their search.
WITNESS = [shapes.cards("z", 1), shapes.pod("last-victim", {GPU: 1}, "red", nodeName="z", priority=99),
           shapes.pod("last", {GPU: 1}, "blue", priority=-1, nodeSelector={"kubernetes.io/hostname": "z"})]
WITNESS[0]["spec"] = {"taints": [{"key": "witness", "effect": "NoSchedule"}]}
WITNESS[2]["spec"]["tolerations"] = [{"key": "witness", "operator": "Exists"}]


@pytest.mark.parametrize("request_", [
    want(H100), want(LARGE), want("true", f"{ATTRIBUTES}.productName != 'NVIDIA L40S'"),
    want(capacity={"requests": {"memory": "70Gi"}}), want(a_class="h100"), want(a_class="also-a-gpu"),
    [want(f"{ATTRIBUTES}.productName == 'B200'"), want(H100)]])
def test_reclaim_evicts_only_on_the_selected_model(make_daemon, request_):
    classes = [device_class("h100", H100), device_class("also-a-gpu", H100, GPU)]
    policy = "apiVersion: shikiri.dev/v1\nkind: Policy\nmetadata: {name: p}\nspec: {dra: {classes: [h100]}}\n"
    daemon = make_daemon(lent(*classes, *lender(request_)), tenants(owed=2), policy=policy)
    assert victims(daemon) == [["on-h100"]]
    assert reserved(daemon) == ["h100"]
    assert "on-l40s" not in explain(daemon).text


@pytest.mark.parametrize("items, words", [
    (lender(want(f"{H100} || {ATTRIBUTES}.nvlink")), "ResourceClaim c fails on a device that lacks gpu.nvidia.com/nvlink"),
    (lender(want(f"{ATTRIBUTES}.productName.split(' ')[1] == 'H100'")), "outside the supported CEL"),
    ([device_class("odd", "1.5 > 1.0", GPU), shapes.pod("owed", {GPU: 1}, "blue")], "DeviceClass odd")])
def test_an_unknown_selector_evicts_and_reserves_nothing(make_daemon, items, words):
    daemon = make_daemon(lent(*WITNESS, *items), tenants(owed=3))
    assert (victims(daemon), reserved(daemon)) == ([["last-victim"]], [])
    answer = explain(daemon).json()
    assert words in answer["headline"] and not answer["unblockers"]
    assert words in str(plan(daemon, {**items[-1], "metadata": {"name": "new", "namespace": "blue"}})["caveats"])


def test_a_selector_of_one_gpu_is_not_answered_for_its_twin(make_daemon):
    devices = [shapes.device(0), shapes.device(1)]
    selector = f"{ATTRIBUTES}.uuid == '{devices[1]['attributes']['uuid']['string']}'"
    daemon = make_daemon([*cluster(a=devices), *running("p", "a", "gpu-0"), *running("q", "a", "gpu-1", priority=9),
                          *lender(want(selector))], tenants(owed=2))
    assert victims(daemon) == [["q"]]


def test_a_claim_with_constraints_needs_all_its_matching_devices(make_daemon):
    claim, pod = lender(want(count=2))
    claim["spec"]["devices"]["constraints"] = [{"matchAttribute": "resource.kubernetes.io/pcieRoot"}]
    daemon = make_daemon([*cluster(a=[shapes.device(i) for i in range(3)]), *running("p", "a", "gpu-0"),
                          *running("q", "a", "gpu-1"), claim, pod], tenants(owed=3))
    assert victims(daemon) == [["p", "q"]]
    assert "constraints" in explain(daemon).text


@pytest.mark.parametrize("model", [H100, L40S])
@pytest.mark.parametrize("lendable, code", [("0", "QuotaBorrowUnavailable"), ("1", "")])
def test_a_guarantee_keeps_each_model_of_a_mixed_node(make_daemon, model, lendable, code):
    mixed = cluster(a=[shapes.device(0), shapes.device(1, "NVIDIA L40S", "46068Mi")])
    quotas = listed(shapes.tenant("blue", ["blue"], {"gpuEquivalents": {"guaranteed": "2", "lendable": lendable}}),
                    shapes.tenant("red", ["red"], {"gpuEquivalents": {"ceiling": "2"}}))
    pod, = dry_run(make_daemon([*mixed, claim_of([want(model)])], quotas), user("p", "c"))
    assert pod["code"] == code


@pytest.mark.parametrize("first, second, node", [(H100, L40S, "h100"), (L40S, H100, "l40s")])
def test_an_earlier_alternative_is_preferred(make_daemon, first, second, node):
    daemon = make_daemon([*two_models(), claim_of([want(first), want(second)])], tenants())
    pod, = dry_run(daemon, user("p", "c"))
    assert (pod["node"], pod["decidedBy"]["term"]) == (node, "deviceAlternative")
    scores = daemon.extender.post("/scheduler/v1/prioritize", shapes.args(user("p", "c"), ["h100", "l40s"])).json()
    assert max(scores, key=lambda one: one["Score"])["Host"] == node


@pytest.mark.parametrize("alternatives, charge", [
    ([want(count=2), want()], "1"), ([want(), want(count=2)], "1"), ([want(count=2), want(a_class=MIG)], "0.143")])
def test_a_borrower_is_charged_the_alternative_that_is_free(make_daemon, alternatives, charge):
    daemon = make_daemon([*cluster(a=[shapes.device(0), shapes.device(1), mig("s", "1g.10gb")]), *running("p", "a", "gpu-0"),
                          claim_of(alternatives)], tenants(ceiling=2))
    assert dry_run(daemon, user("q", "c"))[0]["charge"]["gpuEquivalents"] == charge
    assert daemon.extender.post("/scheduler/v1/filter", shapes.args(user("q", "c"), ["a"])).json()["NodeNames"] == ["a"]


# --- other drivers ---

def channels(node, **more):
    value = shapes.resource_slice(node, [{"name": "channel-0", "attributes": {"id": {"int": 0}}, **more}])
    value["metadata"]["name"] = f"{node}-channels"
    value["spec"]["driver"] = CHANNELS
    return value


def plugin_nodes(*names, gpus=4):
    return [device_class("channel", f"device.driver == '{CHANNELS}' && device.attributes['{CHANNELS}'].id == 0"),
            *(shapes.cards(name, gpus) for name in names)]


def with_channel(name, gpus, ns="blue", node=None, claim=None, **spec):
    pod = shapes.pod(name, {GPU: gpus} if gpus else {}, ns, **spec, **({"nodeName": node} if node else {}),
                     resourceClaims=[{"name": "channel", "resourceClaimName": claim or name}])
    if not node:
        return [pod, shapes.claim(claim or name, ns, "channel")]
    held = allocated(name, node, ["channel-0"], pod, a_class="channel")
    held["status"]["allocation"]["devices"]["results"][0]["driver"] = CHANNELS
    return [pod, held]


def borrower(name, gpus, node, **spec):
    return shapes.pod(name, {GPU: gpus}, "red", nodeName=node, **spec)


def everywhere(value):
    del value["spec"]["nodeName"]
    return {**value, "spec": {**value["spec"], "allNodes": True}}


@pytest.mark.parametrize("items, evicted", [
    ([channels("b"), borrower("q", 4, "b", priority=9)], [["q"]]),
    ([channels("b"), *with_channel("q", 1, "red", "b", priority=9), borrower("r", 1, "b")], [["q"]]),
    ([channels("b"), borrower("q", 4, "b"), *with_channel("no-gpus", 0, "red", "b")], []),
    ([channels("b", allowMultipleAllocations=True), borrower("q", 4, "b")], []),
    ([channels("b"), everywhere(channels("c")), borrower("q", 4, "b")], []),
    ([borrower("q", 4, "b")], []),
], ids=["free", "held by a victim", "held by another pod", "shared", "not local", "nowhere"])
def test_a_lender_with_a_channel_reclaims_where_it_gets_one(make_daemon, items, evicted):
    daemon = make_daemon([*plugin_nodes("a", "b"), borrower("p", 4, "a"), *items, *with_channel("owed", 2), *WITNESS],
                         tenants(owed=9))
    assert victims(daemon) == [["last-victim"], *evicted]


def nic(*expressions, **more):
    return want(*expressions, a_class="nic", **more)


def nic_node(*devices):
    """One node with four GPUs, and with these devices of another driver."""
    adapters = channels("a")
    adapters["spec"]["devices"] = [{"name": f"nic-{i}", "attributes": {"id": {"int": i}}, **more}
                                   for i, more in enumerate(devices)]
    return [device_class("nic", f"device.driver == '{CHANNELS}'"), shapes.cards("a", 4), adapters]


FIRST, NONE = (f"device.attributes['{CHANNELS}'].id == {i}" for i in (0, 9))
TAINTED = {"taints": [{"key": "k", "effect": "NoSchedule"}]}


@pytest.mark.parametrize("devices, wants, n_placed", [
    ([{}, {}], [nic()], 2),
    ([{}, {}], [nic(FIRST)], 1),
    ([{}, {}], [nic(), nic()], 1),
    ([{}], [nic(), nic()], 0),
    ([{}, {}], [nic(allocationMode="All")], 1),
    ([{}, {}, {}], [[nic(count=2), nic()]], 2),
    ([{}, {}], [[nic(NONE), nic()]], 2),
    ([{}, {}], [[nic(NONE, allocationMode="All"), nic(), nic(count=2)]], 2),
    ([TAINTED, {}], [nic()], 1),
    ([TAINTED, {}], [nic(tolerations=[{"key": "k", "operator": "Exists"}])], 2),
    ([{"allowMultipleAllocations": True}], [nic()], 3),
], ids=["one each", "selected", "two requests", "two requests for one device", "all", "a smaller alternative",
        "a later alternative", "all of none", "tainted", "tolerated", "shared"])
def test_a_dry_run_counts_the_devices_of_other_drivers(make_daemon, devices, wants, n_placed):
    daemon = make_daemon(nic_node(*devices), tenants())
    items = [item for name in "pqr" for item in (
        claim_of(*wants, name=name), shapes.pod(name, {GPU: 1}, "red", resourceClaims=[{"name": "c", "resourceClaimName": name}]))]
    assert [pod.get("node", "") for pod in dry_run(daemon, *items)] == ["a"] * n_placed + [""] * (3 - n_placed)


def test_a_claim_that_has_its_channel_stays_on_that_node(make_daemon):
    daemon = make_daemon([*plugin_nodes("a", "b"), channels("a"), channels("b"), borrower("packs", 3, "a"),
                          *with_channel("first", 1, node="b")], tenants())
    second, _ = with_channel("second", 1, claim="first")
    assert dry_run(daemon, second)[0]["node"] == "b"


@pytest.mark.parametrize("nodes, claim, placed", [("a", None, ["", ""]), ("ab", None, ["a", "b"]), ("a", "both", ["a", "a"])])
def test_a_group_needs_a_channel_for_each_claim(make_daemon, nodes, claim, placed):
    daemon = make_daemon([*plugin_nodes(*nodes), *map(channels, nodes)], tenants())
    items = [item for name in "pq" for item in with_channel(name, 2, claim=claim, annotations={"shikiri.dev/pod-group-size": "2"})]
    for pod in items[::2]:
        pod["metadata"]["labels"] = {"shikiri.dev/pod-group": "job"}
    assert sorted(pod.get("node", "") for pod in dry_run(daemon, *items[:3 if claim else 4])) == placed


# --- the quota gate ---

@pytest.mark.parametrize("request_", [want(), [want(count=2), want()]], ids=["exact", "alternatives"])
def test_the_gate_counts_a_claim_until_its_pod_is_bound(world, request_):
    for name in "pqr":
        pod = world.api.create(user(name, name, ns="vision-train", schedulingGates=[] if name == "p" else [GATE],
                                    priority=-ord(name), schedulerName="shikiri-scheduler"))
        status = shapes.allocated("a", ["gpu-0"], pod) if name == "p" else {}
        world.api.create({**claim_of(request_, name=name, ns="vision-train"), "status": status})
    world.api.create_all(cluster(a=[shapes.device(i) for i in range(4)]))
    start(world, 2)
    expect(world, {"p", "q"})


# --- claims from a template ---

def generated(name, *wants, ns="red", **spec):
    """A pod, and the claim that was made for it."""
    pod = shapes.pod(name, {}, ns, resourceClaims=[{"name": "c", "resourceClaimTemplateName": "t"}], **spec)
    pod["status"]["resourceClaimStatuses"] = [{"name": "c", "resourceClaimName": name}]
    return [claim_of(*wants, name=name, ns=ns), pod]


def test_every_pod_of_a_sweep_is_explained(make_daemon):
    nodes = cluster(**{f"n{i}": [shapes.device(0)] for i in range(63)})
    daemon = make_daemon([*nodes, *(item for i in range(600) for item in generated(f"p{i}", want(count=2)))], tenants())
    items = daemon.admin.get(API + "/waiting?limit=1000").json()["items"]
    assert [item["code"] for item in items] == ["NodeTooSmall"] * 600


def test_like_pods_reclaim_a_channel_each(make_daemon):
    pods = [item for name in "pq" for item in generated(name, want(), want(a_class="channel"), ns="blue")]
    daemon = make_daemon(lent(*plugin_nodes(), channels("h100"), channels("l40s"), *pods), tenants(owed=2))
    assert sorted(victims(daemon)) == [["on-h100"], ["on-l40s"]]


def test_the_gate_depth_counts_pods_with_like_claims(world):
    world.api.create_all([*cluster(a=[shapes.device(0)]), *running("full", "a", "gpu-0", ns="vision-train")])
    for name, request_ in ("p", want()), ("q", want()), ("r", want()), ("s", want(H100)):
        world.api.create_all(generated(name, request_, ns="vision-train", schedulingGates=[GATE],
                                       schedulerName="shikiri-scheduler"))
    policy = "apiVersion: shikiri.dev/v1\nkind: Policy\nmetadata: {name: p}\nspec: {queue: {gateDepth: 1}}\n"
    borrows = documents({"gpuEquivalents": {"guaranteed": 0, "ceiling": 9}})
    world.daemon(documents=borrows, policy=policy, args=["--quota-gate"]).start()
    expect(world, {"full", "p", "s"})
