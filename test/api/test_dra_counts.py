"""What only a ResourceSlice can say: shares of a device, a site's own classes, mixed nodes and adapters in use."""
import json

import pytest

import shapes
from harness import API
from live import GPU, eventually
from test_dra_claims import (CHANNELS, H100, L40S, WITNESS, borrower, channels, device_class, generated, lender, lent, nic,
                             two_models, want)
from test_dra_devices import allocated, claim_of, cluster, dry_run, running, tenants, user, victims
from test_live_quota_gate import GATE, expect
from test_queue_views import planned
from town import documents

ACCEPTS = {"shikiri.dev/accept-shared": "true"}
BY_MEMORY = {"default": "80Gi", "validRange": {"min": "1Mi", "max": "80Gi", "step": "1Mi"}}


def shared(i=0, policy=BY_MEMORY, shares=None):
    capacity = {"memory": {"value": "80Gi", **({"requestPolicy": {"default": "0"} if shares else policy} if policy else {})}}
    if shares:
        capacity["shares"] = {"value": str(shares), "requestPolicy": {"default": "1"}}
    return shapes.device(i, allowMultipleAllocations=True, capacity=capacity)


def part(**requests):
    return want(capacity={"requests": requests})


def charges(daemon, wants, n, ns="red"):
    items = [item for i in range(n) for item in (claim_of(*wants, name=f"c{i}", ns=ns),
                                                 user(f"p{i}", f"c{i}", ns=ns, annotations=ACCEPTS))]
    return [pod["code"] or pod["charge"]["gpuEquivalents"] for pod in dry_run(daemon, *items)]


def holding(name, device="gpu-0", ns="red", priority=0, **consumed):
    pod, claim = running(name, "a", device, ns=ns, priority=priority)
    claim["status"]["allocation"]["devices"]["results"][0]["consumedCapacity"] = consumed
    return [pod, claim]


def one_domain(**quotas):
    return "".join("---\n" + json.dumps(shapes.tenant(name, [name], {"gpuEquivalents": quota}, "lab")) + "\n"
                   for name, quota in quotas.items())


# --- shares ---

@pytest.mark.parametrize("devices, wants, expected", [
    ([shared()], [part(memory="20Gi")], ["0.25"] * 4 + ["SharesBusy"]),
    ([shared()], [want()], ["1", "SharesBusy"]),
    ([shared(policy=None)], [want()], ["1", "SharesBusy"]),
    ([shared(0), shared(1)], [part(memory="50Gi")], ["0.625"] * 2 + ["SharesBusy"]),
    ([shared()], [part(memory="20Gi")] * 2, ["0.5"] * 2 + ["SharesBusy"]),
    ([shared()], [{**part(memory="20Gi"), "count": 2}], ["NodeTooSmall"]),
    ([shared()], [[part(memory="60Gi"), part(memory="20Gi")]], ["0.75", "0.25", "SharesBusy"]),
    ([shared(policy={"default": "8Gi", "validRange": {"min": "8Gi", "step": "32Gi"}})], [part(memory="9Gi")],
     ["0.5"] * 2 + ["SharesBusy"]),
    ([shared(policy={"default": "8Gi", "validValues": ["8Gi", "40Gi"]})], [part(memory="9Gi")], ["0.5"] * 2 + ["SharesBusy"]),
    ([shared(policy={"default": "8Gi", "validValues": ["8Gi"]})], [part(memory="9Gi")], ["ResourceNotOffered"]),
    ([shared(policy={"default": "1Gi", "validRange": {"min": "1Gi", "max": "8Gi"}})], [part(memory="9Gi")],
     ["ResourceNotOffered"]),
    ([shared(shares=4)], [part(shares="3")], ["0.75", "SharesBusy"]),
    ([shared(shares=4)], [part(memory="40Gi")], ["0.25"] * 2 + ["SharesBusy"]),
    ([shared(shares=2), shapes.device(1)], [want()], ["0.5", "0.5", "1", "SharesBusy"]),
], ids=["memory", "default", "no policy", "two devices", "two requests", "count", "alternatives", "step", "values",
        "above the values", "above the range", "shares", "memory beside shares", "one device is not shared"])
def test_a_claim_takes_its_part_of_a_shared_device(make_daemon, devices, wants, expected):
    assert charges(make_daemon(cluster(a=devices), tenants()), wants, len(expected)) == expected


@pytest.mark.parametrize("device, requests, expected", [
    (shared(), {"gpu.nvidia.com/memory": "20Gi"}, "0.25"),
    (shared(), {"gpu.nvidia.com/memory": "40Gi", "memory": "20Gi"}, "0.5"),
    (shared(shares=4), {"gpu.nvidia.com/shares": "3"}, "0.75"),
    (shared(), {"example.com/memory": "20Gi"}, "ResourceNotOffered"),
])
def test_a_capacity_may_have_its_drivers_prefix(make_daemon, device, requests, expected):
    assert charges(make_daemon(cluster(a=[device]), tenants()), [part(**requests)], 1) == [expected]


def test_each_container_may_get_the_same_device(make_daemon):
    daemon = make_daemon(cluster(a=[shared(shares=4)]), tenants())
    pod = shapes.pod("p", {GPU: 1}, "red", annotations=ACCEPTS)
    pod["spec"]["containers"].append({**pod["spec"]["containers"][0], "name": "second"})
    assert [one["code"] for one in dry_run(daemon, pod, shapes.pod("q", {GPU: 2}, "red", annotations=ACCEPTS))] == [
        "", "NodeTooSmall"]


def test_shares_fill_a_guarantee_beside_kept_gpus(make_daemon):
    kept = "".join("---\n" + json.dumps(shapes.tenant(name, [name], {"gpuEquivalents": {"guaranteed": 1}})) + "\n"
                   for name in ("red", "blue"))
    daemon = make_daemon(cluster(a=[shared()], b=[shared()]), kept)
    assert charges(daemon, [part(memory="8Gi")], 11) == ["0.1"] * 10 + ["QuotaCeiling"]


@pytest.mark.parametrize("shares", [None, 4])
def test_a_lender_reclaims_the_memory_that_it_needs(make_daemon, shares):
    items = [*holding("large", priority=9, memory="60Gi"), *holding("small", memory="10Gi"),
             *generated("owed", part(memory="40Gi"), ns="blue", annotations=ACCEPTS)]
    daemon = make_daemon(cluster(a=[shared(shares=shares)]) + items,
                         one_domain(red={"ceiling": 1}, blue={"guaranteed": 1, "lendable": 1}))
    assert victims(daemon) == [["large"]]


def test_a_restart_keeps_what_claims_have_taken(world):
    pod, claim = holding("p", ns="nlp", memory="60Gi")
    claim["status"]["reservedFor"][0]["uid"] = world.api.create(pod)["metadata"]["uid"]
    world.api.create_all([*cluster(a=[shared()]), claim])
    daemon = world.start()
    for _ in range(2):
        pool, = daemon.admin.get(API + "/nodes/a").json()["status"]["pools"]
        assert (pool["capacity"], pool["used"]) == (1000, 750)
        daemon.restart()


def test_the_gate_counts_a_share_of_memory(world):
    world.api.create_all(cluster(a=[shared(0), shared(1)]))
    for name in "pqr":
        world.api.create_all(generated(name, part(memory="40Gi"), ns="vision-train", schedulingGates=[GATE],
                                       annotations=ACCEPTS, schedulerName="shikiri-scheduler"))
    for node in world.api.objects("nodes"):
        if node["metadata"]["name"] != "a":
            world.api.remove("nodes", node["metadata"]["name"])
    world.daemon(documents=documents({"gpuEquivalents": {"ceiling": 1}}), args=["--quota-gate"]).start()
    expect(world, {"p", "q"})


# --- classes and models ---

def test_totals_count_a_shared_gpu_once(make_daemon):
    daemon = make_daemon([*cluster(a=[shared()]), device_class("any", "true")], tenants())
    pools = daemon.admin.get(API + "/nodes/a").json()["status"]["pools"]
    assert [(pool["capacity"] - pool["overlap"], pool["each"]["gpuEquivalents"]) for pool in pools] == [
        (0, "0.001"), (1000, "0.001")]


def test_a_lender_reclaims_through_a_class_that_is_not_listed(make_daemon):
    daemon = make_daemon(lent(device_class("training", H100), *lender(want(a_class="training"))), tenants(owed=2))
    assert victims(daemon) == [["on-h100"]]


def test_a_class_counts_while_it_has_matched_only_gpus(world):
    def charge():
        pod, = dry_run(daemon, claim_of(want(a_class="any"), ns="nlp"), user("p", "c", ns="nlp"))
        return pod["charge"].get("gpuEquivalents")

    world.api.create(device_class("any", "true"))
    daemon = world.start(documents=shapes.ALL_LENT)
    assert charge() is None
    world.api.create_all(cluster(a=[shapes.device(0)]))
    eventually(lambda: charge() == "1", "the class counts")
    world.api.create(channels("a"))
    eventually(lambda: charge() is None, "the class no longer counts")


@pytest.mark.parametrize("limited, selector, expected", [
    ("L40S", L40S, "QuotaCeiling"), ("H100", L40S, "1"), ("L40S", H100, "1"), ("H100", H100, "QuotaCeiling")])
def test_on_a_mixed_node_the_selected_model_counts(make_daemon, limited, selector, expected):
    daemon = make_daemon(cluster(a=[shapes.device(0), shapes.device(1, "NVIDIA L40S", "46068Mi")]),
                         json.dumps(shapes.tenant("red", ["red"], {f"{GPU}/{limited}": {"ceiling": 0}})))
    assert charges(daemon, [want(selector)], 1) == [expected]


@pytest.mark.parametrize("unit", ["gpuEquivalents", GPU, f"{GPU}/H100"])
@pytest.mark.parametrize("second, request_", [(shapes.device(1), want(a_class="any")),
                                              (shapes.device(1, "NVIDIA L40S", "46068Mi"), want(L40S))], ids=["class", "model"])
def test_a_borrower_gets_only_the_gpu_that_is_not_kept(make_daemon, unit, second, request_):
    quotas = {"red": {"gpuEquivalents": {"guaranteed": 0, "ceiling": 9}}, "blue": {unit: {"guaranteed": 1}}}
    daemon = make_daemon([*cluster(a=[shapes.device(0), second]), device_class("any", "true")],
                         "".join(f"---\n{json.dumps(shapes.tenant(name, [name], quota))}\n" for name, quota in quotas.items()))
    assert [charge == "1" for charge in charges(daemon, [request_], 2)] == [True, False]


# --- adapters that lose their attributes ---

NAMED = f"device.attributes['{CHANNELS}'].id == 0"
ADAPTERS = device_class("nic", f"device.driver == '{CHANNELS}'")


def with_adapter(name, ns, selector, node=None, **spec):
    pod = shapes.pod(name, {GPU: 1}, ns, resourceClaims=[{"name": "c", "resourceClaimName": name}], **spec)
    claim = claim_of(nic(selector), name=name, ns=ns)
    if node:
        pod["spec"]["nodeName"] = node
        claim["status"] = allocated(name, node, ["channel-0"], pod)["status"]
        claim["status"]["allocation"]["devices"]["results"][0].update(driver=CHANNELS, request="r0")
    return [pod, claim]


@pytest.mark.parametrize("items, evicted", [
    ([channels("b"), borrower("q", 1, "b")], [["q"]]),
    ([channels("b"), borrower("q", 1, "b"), shapes.node("cpu", {}, {}), channels("cpu", attributes={})], [["q"]]),
    ([channels("b", attributes={}), *with_adapter("q", "red", NAMED, "b")], [["q"]]),
    ([channels("b", attributes={}), *with_adapter("q", "red", "true", "b")], []),
    ([channels("b", attributes={}), borrower("q", 1, "b")], []),
], ids=["the lender's", "on a node without GPUs", "the victim's", "allocated for another selector", "free"])
def test_reclaim_with_an_adapter_that_lacks_an_attribute(make_daemon, items, evicted):
    daemon = make_daemon([ADAPTERS, shapes.cards("a", 1), shapes.cards("b", 1), channels("a", attributes={}), *items, *WITNESS,
                          *with_adapter("first", "blue", NAMED, "a"), *with_adapter("owed", "blue", NAMED)], tenants(owed=3))
    assert victims(daemon) == [["last-victim"], *evicted]


def test_an_adapter_keeps_its_attributes_while_it_is_allocated(world):
    def withdraw(value):
        value["spec"]["devices"][0]["attributes"] = {}

    world.api.create_all([ADAPTERS, *cluster(), shapes.namespace("red"), shapes.namespace("blue"), shapes.cards("b", 1),
                          shapes.node("later", {}, {}), channels("b"), *with_adapter("q", "red", "true", "b")])
    daemon = world.start(documents=tenants(owed=1))
    world.api.change("resourceslices", "b-channels", withdraw)
    world.api.create(shapes.resource_slice("later", [shapes.device(0)]))
    eventually(lambda: (node := daemon.admin.get(API + "/nodes/later")).status == 200 and node.json()["status"]["pools"],
               "both slices were seen")
    pod, claim = with_adapter("owed", "blue", f"has(device.attributes['{CHANNELS}'].id) && {NAMED}", schedulerName="shikiri")
    pod["status"]["conditions"] = [{"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}]
    world.api.create_all([claim, pod])
    assert victims(daemon) == [["q"]]


# --- ceilings ---

NEVER = "can never fit while the ceiling of tenant red is"


def headlines(make_daemon, items, quota, n):
    daemon = make_daemon(items, json.dumps(shapes.tenant("red", ["red"], quota)))
    return {name: item.get("headline", "") for name, item in planned(daemon, n).items()}


def group(name, n, request):
    annotations = {**ACCEPTS, "shikiri.dev/pod-group-size": str(n)}
    items = [item for i in range(n) for item in generated(f"{name}{i}", request, annotations=annotations)]
    for pod in items[1::2]:
        pod["metadata"]["labels"] = {"shikiri.dev/pod-group": name}
    return items


def test_a_claim_that_can_never_fit_under_a_ceiling_is_told_so(make_daemon):
    """The general ceiling refuses them first, but only for now."""
    busy = [item for i in range(4) for item in running(f"busy{i}", "l40s", f"gpu-{i}")]
    pods = [*generated("never", want(H100, count=3)), *generated("later", want(count=3)),
            *generated("either", [want(H100, count=3), want(H100)]),
            *group("pair", 2, want(H100, count=2))]
    told = headlines(make_daemon, two_models(4) + busy + pods, {"gpuEquivalents": {"ceiling": 4}, f"{GPU}/H100": {"ceiling": 2}}, 5)
    assert told["never"] == f"The pod needs 3 H100 {GPU}, and {NEVER} 2"
    assert told["later"] == "Tenant red uses 4 of its 4 GPUs, and the pod needs 3"
    assert NEVER not in told["either"]
    assert told["pair0"] == f"Group pair needs at least 4 {GPU}/H100, but the ceiling of tenant red is 2"


def test_a_group_needs_only_its_shares_of_memory(make_daemon):
    items = cluster(a=[shared(0), shared(1)]) + group("trio", 3, part(memory="40Gi"))
    told = headlines(make_daemon, items, {"gpuEquivalents": {"ceiling": 1}}, 3)
    assert told["trio0"] == "Group trio needs at least 1.5 gpuEquivalents, but the ceiling of tenant red is 1"
