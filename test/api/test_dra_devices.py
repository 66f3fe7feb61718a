"""Which DRA devices a pod can get, and what they cost: taints, selectors, VFIO. On snapshots."""
import json

import pytest

import shapes
from harness import API
from live import GPU
from test_dry_run import plan
from test_live_reclaim import in_state
from test_recommend import offline

MIG, VFIO = "mig.nvidia.com", "vfio.gpu.nvidia.com"
BROKEN = [{"key": "gpu.nvidia.com/xid", "value": "79", "effect": "NoSchedule"}]


def cluster(**devices):
    """The DeviceClasses of NVIDIA's driver, and a node for each keyword."""
    items = [shapes.device_class(), shapes.device_class(MIG, None, "mig"), shapes.device_class(VFIO, None, "vfio")]
    for node, listed in devices.items():
        items += [shapes.node(node, {}, {}), shapes.resource_slice(node, listed)]
    return items


def tenants(ceiling=100, guaranteed=0, owed=0):
    """red and blue; blue lends its whole guarantee."""
    return "".join("---\n" + json.dumps(shapes.tenant(name, [name], {"gpuEquivalents": quota})) + "\n" for name, quota in (
        ("red", {"ceiling": ceiling, **({"guaranteed": guaranteed} if owed else {})}),
        ("blue", {"guaranteed": owed, "lendable": owed} if owed else {"ceiling": 100})))


def attributes(**values):
    return {key.replace("pci", "resource.kubernetes.io/pciBusID"): {"string": value} for key, value in values.items()}


def mig(name, profile):
    """An on-demand slice: it has no UUID of its own."""
    return {"name": name, "attributes": attributes(
        type="mig", profile=profile, parentUUID="GPU-parent", productName="NVIDIA H100 80GB HBM3")}


def listed_twice(i):
    gpu = shapes.device(i)
    gpu["attributes"].update(attributes(pci=f"0000:0{i}:00.0"))
    return [{"name": f"gpu-vfio-{i}", "capacity": {"addressableMemory": {"value": "128Gi"}}, "attributes": attributes(
        type="vfio", uuid=f"from-address-{i}", productName="GH100 [H100 SXM5 80GB]", pci=f"0000:0{i}:00.0")}, gpu]


def user(name, *claims, ns="red", **spec):
    return shapes.pod(name, {}, ns, resourceClaims=[{"name": one, "resourceClaimName": one} for one in claims], **spec)


def allocated(name, node, devices, *pods, a_class=shapes.DRIVER):
    claim = shapes.claim(name, pods[0]["metadata"]["namespace"], a_class, len(devices))
    return {**claim, "status": shapes.allocated(node, devices, *pods)}


def running(name, node, device, a_class=shapes.DRIVER, **spec):
    pod = user(name, name, nodeName=node, **spec)
    return [pod, allocated(name, node, [device], pod, a_class=a_class)]


def allocations(daemon):
    return {item["name"]: item for item in daemon.admin.get(API + "/allocations").json()["items"]}


def dry_run(daemon, *items):
    return plan(daemon, {"apiVersion": "v1", "kind": "List", "items": list(items)})["pods"]


@pytest.mark.parametrize("effect, usable", [("NoSchedule", 1), ("NoExecute", 1), ("None", 2), ("Future", 2)])
def test_a_tainted_device_is_capacity_but_not_allocatable(make_daemon, effect, usable):
    daemon = make_daemon(cluster(a=[shapes.device(0, taints=[{"key": "k", "effect": effect}]), shapes.device(1)]), tenants())
    pool, = daemon.admin.get(API + "/nodes/a").json()["status"]["pools"]
    assert (pool["capacity"], pool["allocatable"], pool["free"]) == (2, usable, usable)
    assert dry_run(daemon, shapes.pod("two", {GPU: 2}, "red"))[0]["code"] == ("" if usable == 2 else "NodeTooSmall")


def test_an_on_demand_slice_records_its_parent(make_daemon):
    daemon = make_daemon(cluster(a=[mig("m0", "1g.10gb"), mig("m1", "1g.10gb")]) + running("p", "a", "m0", MIG) + [
        other := user("q", "q", ns="blue"), allocated("q", "a", ["m1"], other, a_class=MIG)], tenants())
    assert daemon.extender.post("/scheduler/v1/bind", shapes.binding(other, "a")).json()["Error"] == ""
    assert [item["devices"][0]["uuid"] for item in allocations(daemon).values()] == ["GPU-parent"] * 2


@pytest.mark.parametrize("entries", [2, 1], ids=["idle", "GPU entry withdrawn"])
def test_a_vfio_device_is_charged_as_its_gpu(make_daemon, entries):
    daemon = make_daemon(cluster(a=listed_twice(0)[:entries] + listed_twice(1)) + running("vm", "a", "gpu-vfio-0", VFIO),
                         tenants())
    record = allocations(daemon)["vm"]
    assert (record["charge"]["memoryGiB"], record["devices"][0]["product"]) == ("80", "NVIDIA-H100-80GB-HBM3")
    pools = daemon.admin.get(API + "/nodes/a").json()["status"]["pools"]
    assert sum(pool["capacity"] - pool["overlap"] for pool in pools) == 2
    assert [pod["code"] for pod in dry_run(daemon, shapes.deployment("d", 2, {GPU: 1}, "red"))] == ["", "CardsBusy"]


def test_two_trust_domains_never_get_one_gpu_under_two_names(make_daemon):
    machine = user("vm", "vm", ns="blue")
    daemon = make_daemon(cluster(a=listed_twice(0) + listed_twice(1)) + running("p", "a", "gpu-0") + [
        machine, allocated("vm", "a", ["gpu-vfio-0"], machine, a_class=VFIO)], tenants())
    assert daemon.extender.post("/scheduler/v1/bind", shapes.binding(machine, "a")).json()["Error"].startswith("TrustBoundary")


def static_mig():
    """A GPU beside its own two slices, without counters."""
    gpu = shapes.device(0)
    slices = [mig(f"m{i}", "3g.40gb") for i in range(2)]
    for one in slices:
        one["attributes"].update(attributes(uuid=f"MIG-{one['name']}", parentUUID=gpu["attributes"]["uuid"]["string"]))
    return cluster(a=[*slices, gpu])


def class_of(device):
    return shapes.DRIVER if device == "gpu-0" else MIG


@pytest.mark.parametrize("held, wanted, code", [("m0", "gpu-0", "CardsBusy"), ("gpu-0", "m0", "SlicesBusy"), ("m0", "m1", "")])
def test_a_gpu_and_its_slices_are_the_same_hardware(make_daemon, held, wanted, code):
    pod = user("q", "q", ns="blue")
    daemon = make_daemon(static_mig() + running("p", "a", held, class_of(held)) + [
        pod, allocated("q", "a", [wanted], pod, a_class=class_of(wanted))], tenants())
    assert dry_run(daemon, shapes.claim("c", "blue", class_of(wanted)), user("r", "c", ns="blue"))[0]["code"] == code
    error = daemon.extender.post("/scheduler/v1/bind", shapes.binding(pod, "a")).json()["Error"]
    assert error.startswith("TrustBoundary") if code else error == ""
    assert "\nshikiri_trust_conflicts 0" in daemon.admin.get("/metrics").text


def test_a_gpu_and_its_slices_count_once_and_can_conflict(make_daemon):
    pod = user("q", "q", ns="blue", nodeName="a")
    items = static_mig() + running("p", "a", "m0", MIG) + [pod, allocated("q", "a", ["gpu-0"], pod)]
    assert offline(items, "recommend", "preset", "-o", "json").json()["gpus"] == 1
    finding, = offline(items, "assess", "-o", "json", flag="-f").json()["sharing"]
    assert (finding["resource"], finding["pods"]) == ("gpu-0", ["blue/q", "red/p"])
    assert "\nshikiri_trust_conflicts 1" in make_daemon(items, tenants()).admin.get("/metrics").text


def profile(name):
    return {"deviceClassName": MIG, "selectors": [{"cel": {"expression": (
        f"device.driver == 'gpu.nvidia.com' &&\n device.attributes[\"gpu.nvidia.com\"].profile == '{name}'\n")}}]}


def claim_of(*wants, name="c", ns="red"):
    claim = shapes.claim(name, ns)
    claim["spec"]["devices"]["requests"] = [
        {"name": f"r{i}", "firstAvailable" if isinstance(want, list) else "exactly": want} for i, want in enumerate(wants)]
    return claim


def test_a_claim_gets_and_pays_for_the_profile_it_selects(make_daemon):
    daemon = make_daemon(cluster(a=[mig("s0", "1g.10gb"), mig("big", "3g.40gb"), mig("s1", "1g.10gb")]), tenants())
    small, big = profile("1g.10gb"), profile("3g.40gb")
    for wants, expected in [([big], "0.5"), ([small], "0.143"), ([small, big, small], "0.786"),
                            ([{"deviceClassName": MIG}, small, small], "0.786"),
                            ([{**small, "allocationMode": "All"}], "0.286"), ([[profile("2g.20gb"), big, small]], "0.5"),
                            ([big, big], "NodeTooSmall"), ([profile("7g.80gb")], "ResourceNotOffered")]:
        pod, = dry_run(daemon, claim_of(*wants), user("p", "c"))
        assert (pod["code"] or pod["charge"]["gpuEquivalents"]) == expected, wants
    pods = dry_run(daemon, claim_of(big), claim_of(big, name="d"), user("p", "c"), user("q", "d"))
    assert [pod["code"] for pod in pods] == ["", "SlicesBusy"]


def test_filter_weighs_the_selected_profile(make_daemon):
    claims = [claim_of(profile("1g.10gb"), name="small"), claim_of({"deviceClassName": MIG}, name="any")]
    daemon = make_daemon(cluster(a=[mig("s0", "1g.10gb"), mig("big", "3g.40gb")]) + claims, tenants(ceiling="0.2"))
    for name, nodes in (("small", ["a"]), ("any", [])):
        assert daemon.extender.post("/scheduler/v1/filter", shapes.args(user("p", name), ["a"])).json()["NodeNames"] == nodes


def test_a_request_may_tolerate_a_taint(make_daemon):
    daemon = make_daemon(cluster(a=[shapes.device(0, taints=BROKEN)]), tenants())
    for tolerations, code in [([], "DevicesGone"), (BROKEN, ""), ([{"operator": "Exists"}], ""),
                              ([{**BROKEN[0], "value": "48"}], "DevicesGone")]:
        claim = claim_of({"deviceClassName": shapes.DRIVER, "tolerations": tolerations})
        assert dry_run(daemon, claim, user("p", "c"))[0]["code"] == code


def test_each_pod_gets_its_own_claim_from_a_template_in_the_snapshot(make_daemon):
    claim = shapes.claim("one", "red")
    template = {**claim, "kind": "ResourceClaimTemplate", "spec": {"spec": claim["spec"]}}
    daemon = make_daemon([*cluster(a=[shapes.device(0)]), claim, template], tenants())
    pods = [shapes.pod(name, {}, "red", resourceClaims=[{"name": "g", "resourceClaimTemplateName": "one"}]) for name in "pq"]
    assert [pod["code"] for pod in dry_run(daemon, *pods)] == ["", "CardsBusy"]


def victims(daemon):
    return sorted(sorted(one["name"] for one in item["victims"]) for item in in_state(daemon, "planned"))


@pytest.mark.parametrize("others", [[], running("on-broken", "a", "gpu-0")], ids=["idle", "in use"])
def test_reclaim_passes_over_a_tainted_device(make_daemon, others):
    daemon = make_daemon([*cluster(a=[shapes.device(0, taints=BROKEN), shapes.device(1)]), *others,
                          *running("on-good", "a", "gpu-1", priority=9), shapes.pod("owed", {GPU: 1}, "blue")], tenants(owed=1))
    assert victims(daemon) == [["on-good"]]


def test_reclaim_frees_the_selected_profile(make_daemon):
    daemon = make_daemon([*cluster(a=[mig("s0", "1g.10gb"), mig("s1", "1g.10gb"), mig("big", "3g.40gb")]),
                          *running("on-small", "a", "s0", MIG), *running("on-big", "a", "big", MIG, priority=9),
                          claim_of(profile("3g.40gb"), ns="blue"), user("owed", "c", ns="blue")], tenants(owed=1))
    assert victims(daemon) == [["on-big"]]


def test_two_plans_do_not_count_on_one_device(make_daemon):
    daemon = make_daemon([*cluster(a=[shapes.device(0), shapes.device(1)]), *running("p", "a", "gpu-0"),
                          *running("q", "a", "gpu-1"), *(shapes.pod(name, {GPU: 1}, "blue") for name in "xy")], tenants(owed=2))
    assert victims(daemon) == [["p"], ["q"]]


def test_a_live_dry_run_says_what_it_cannot_see_and_accepts_it_as_input(world):
    world.api.create_all(cluster(dra=[shapes.device(0)]))
    daemon = world.start()
    pod = shapes.pod("p", {}, resourceClaims=[{"name": "g", "resourceClaimTemplateName": "one"}])
    caveats = str(plan(daemon, pod)["caveats"])
    assert "ResourceQuotas are not evaluated" in caveats and "Template vision-train/one is unknown" in caveats

    claim = shapes.claim("one", "vision-train")
    template = {**claim, "kind": "ResourceClaimTemplate", "spec": {"spec": claim["spec"]}}
    quota = {"apiVersion": "v1", "kind": "ResourceQuota", "metadata": claim["metadata"], "spec": {"hard": {"pods": "0"}}}
    report = plan(daemon, {"manifests": [template, quota, pod]})
    assert report["pods"][0]["node"] == "dra" and "would be exceeded" in str(report["caveats"])


@pytest.mark.parametrize("selected", ["a", "b"])
def test_reclaim_follows_the_selector_and_tolerations_of_a_pod_with_a_claim(make_daemon, selected):
    taint = {"key": GPU, "effect": "NoSchedule"}
    items = [item | {"spec": {"taints": [taint]}} if item["kind"] == "Node" else item
             for item in cluster(a=[shapes.device(0)], b=[shapes.device(1)])]
    pod = user("owed", "c", ns="blue", nodeSelector={"kubernetes.io/hostname": selected}, tolerations=[taint])
    daemon = make_daemon([*items, *running("a", "a", "gpu-0"), *running("b", "b", "gpu-1"), pod, shapes.claim("c", "blue")],
                         tenants(owed=2))
    assert victims(daemon) == [[selected]]
