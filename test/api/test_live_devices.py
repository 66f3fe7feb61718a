"""GPUs that DRA gives out; the test plays the scheduler's allocator and writes what that writes."""
import pytest

import live
import shapes
from shapes import N

CLASS = "deviceclass.resource.kubernetes.io/gpu.nvidia.com"


def bare(name):
    """A node without a device plugin: its GPUs stand in ResourceSlices."""
    return shapes.node(name, {}, {})


def add_dra(world):
    world.api.tokens, world.api.allow = {"t": "shikiri"}, live.rights()
    world.api.create_all([
        shapes.device_class(), shapes.device_class("mig.nvidia.com", None, "mig"), shapes.device_class("any", None),
        shapes.device_class("h100", "example.com/h100"), bare("dra-a"), bare("dra-b"),
        shapes.resource_slice("dra-a", [shapes.device(i) for i in range(4)]),
        shapes.resource_slice("dra-b", [shapes.device(i, allowMultipleAllocations=True) for i in range(2)])])
    return world


@pytest.fixture
def world(world):
    return add_dra(world)


@pytest.fixture
def daemon(world):
    return world.start(user={"token": "t"})


def allocate(world, pod, node, *devices):
    """What the scheduler does for names of resources, before it calls bind."""
    meta = pod["metadata"]
    name = f"{meta['name']}-gpus"
    world.api.create(shapes.claim(name, meta["namespace"], count=len(devices)))
    world.api.change("resourceclaims", name, lambda value: value.update(
        status=shapes.allocated(node, devices, pod)), meta["namespace"])
    return world.api.change("pods", meta["name"], lambda value: value["status"].update(
        extendedResourceClaimStatus={"resourceClaimName": name}), meta["namespace"])


def place(world, daemon, pod, node, *devices):
    assert daemon.passes(pod, [node]) == [node]
    allocate(world, pod, node, *devices)
    assert daemon.bind_error(pod, node) == ""


def names(record):
    return [device["name"] for device in record["devices"]]


def test_an_ordinary_pod_has_the_very_device(world, daemon):
    pod = world.pod("train")
    place(world, daemon, pod, "dra-a", "gpu-2")
    record = daemon.allocation(pod)
    slices = world.api.get("resourceslices", "dra-a-gpu.nvidia.com")["spec"]["devices"]
    assert record["devices"] == [{
        "driver": "gpu.nvidia.com", "pool": "dra-a", "name": "gpu-2", "product": "NVIDIA-H100-80GB-HBM3",
        "uuid": slices[2]["attributes"]["uuid"]["string"], "profile": ""}]
    assert record["charge"]["gpuEquivalents"] == "1" and record["charge"]["memoryGiB"] == "80"
    assert world.now(pod)["metadata"]["annotations"]["shikiri.dev/devices"] == "gpu.nvidia.com/dra-a/gpu-2"


@pytest.mark.parametrize("deaf", [("pods",), ("resourceclaims",), ("pods", "resourceclaims")])
def test_watches_may_be_behind(world, daemon, deaf):
    pod = world.pod("train")
    world.seen(daemon)
    for resource in deaf:
        world.deaf(resource)
    place(world, daemon, pod, "dra-a", "gpu-0")
    assert names(daemon.allocation(pod)) == ["gpu-0"]


def test_others_binds_count_as_soon_as_the_claim_is_seen(world, daemon):
    """As through the cluster's own scheduler, which doesn't ask us about classes and claims."""
    pod = world.running("by-class", "dra-a", {CLASS: 1})
    daemon.wait_state(pod, "foreign")
    allocate(world, pod, "dra-a", "gpu-3")
    live.eventually(lambda: names(daemon.allocation(pod)) == ["gpu-3"], "its device")
    assert daemon.used("vision", "gpuEquivalents") == "1"


def test_a_refused_claim_doesnt_keep_its_card(world, daemon):
    """The trust rule at the very device: who shares it came by another door a moment ago."""
    for name, ns in (("theirs", "nlp"), ("mine", "vision-train")):
        world.api.create(shapes.claim(name, ns))
    claims = [{"name": "gpu", "resourceClaimName": "mine"}]
    pod = world.pod("mine", {}, resourceClaims=claims, annotations={"shikiri.dev/accept-shared": "true"})
    live.eventually(lambda: daemon.passes(pod, ["dra-b"]), "the claim is seen")
    other = world.running("theirs", "dra-b", {}, "nlp", resourceClaims=[{"name": "gpu", "resourceClaimName": "theirs"}])
    world.api.change("resourceclaims", "theirs", lambda value: value.update(
        status=shapes.allocated("dra-b", ["gpu-0"], other)), "nlp")
    daemon.wait_state(other, "foreign")
    world.api.change("resourceclaims", "mine", lambda value: value.update(
        status=shapes.allocated("dra-b", ["gpu-1"], pod)), "vision-train")
    assert daemon.bind(pod, "dra-b") == "TrustBoundary"

    world.api.change("resourceclaims", "mine", lambda value: value.update(
        status=shapes.allocated("dra-b", ["gpu-1"])), "vision-train")
    live.eventually(lambda: "allocation" not in world.api.get("resourceclaims", "mine", "vision-train")["status"],
                    "the card is free again")
    assert ("patch", "resourceclaims/binding") in world.api.needed
    assert daemon.verdicts(pod, ["dra-a", "dra-b"]) == {"dra-a": "", "dra-b": "TrustBoundary"}


def of(*claims):
    return [{"name": f"claim-{i}", "resourceClaimName": name} for i, name in enumerate(claims)]


def give(world, name, node, devices, *pods, ns="vision-train"):
    world.api.change("resourceclaims", name, lambda value: value.update(
        status=shapes.allocated(node, devices, *pods)), ns)


@pytest.mark.parametrize("name", ["deviceclass.resource.kubernetes.io/any", "example.com/h100"])
def test_a_class_that_nobody_lists_is_charged_too(world, daemon, name):
    pod = world.pod("train", {name: 2})
    place(world, daemon, pod, "dra-a", "gpu-0", "gpu-1")
    assert daemon.used() == "2"


def test_a_claim_has_what_it_was_given_and_is_whose_it_is(world, daemon):
    """Several names in a pod are one claim; others that name it have nothing; what it grows by counts."""
    world.api.create_all([shapes.claim("one", count=1), shapes.claim("more", count=2)])
    pod = world.running("has", "dra-a", {}, resourceClaims=of("one", "one", "more"))
    world.running("hopes", "dra-a", {}, resourceClaims=of("one"))
    give(world, "one", "dra-a", ["gpu-0"], pod)
    live.eventually(lambda: daemon.used() == "1", "the first")
    give(world, "more", "dra-a", ["gpu-1", "gpu-2"], pod)
    live.eventually(lambda: daemon.used() == "3", "all of it")


def test_a_class_may_get_its_name_later(world, daemon):
    """Who has devices of it isn't stranded, and counts under the new name."""
    pod = world.running("first", "dra-a", {"deviceclass.resource.kubernetes.io/any": 1})
    allocate(world, pod, "dra-a", "gpu-0")
    live.eventually(lambda: (daemon.allocation(pod) or {}).get("devices"), "its device")
    world.api.change("deviceclasses", "any", lambda value: value["spec"].update(extendedResourceName=live.GPU))
    live.eventually(lambda: daemon.allocation(pod)["resources"] == {live.GPU: 1}, "the new name")
    assert daemon.verdicts(world.pod("plain", {live.GPU: 1}, "nlp"), ["dra-a"]) == {"dra-a": ""}


def test_a_restart_forgets_no_locked_card(world, daemon):
    world.api.create(shapes.claim("mine"))
    world.pod("mine", {}, resourceClaims=of("mine"))
    daemon.stop()
    give(world, "mine", "dra-a", ["gpu-1"])
    daemon.start()
    live.eventually(lambda: "allocation" not in world.api.get("resourceclaims", "mine", "vision-train")["status"],
                    "the card is free again")


def test_claims_of_network_cards_where_none_are_shown(world):
    for kind in ("deviceclasses", "resourceslices", "resourceclaims"):
        world.api.faults.arm("status", path=f"/{kind}", code=404, times=None)
    daemon = world.start(user={"token": "t"})
    pod = world.pod("net", {}, resourceClaims=of("nic"))
    assert daemon.schedule(pod, ["cards-a"]) == "cards-a"
    assert daemon.state(pod) == ""


def test_a_cluster_without_dra(world, tmp_path):
    """No error, and one line."""
    for kind in ("deviceclasses", "resourceslices", "resourceclaims"):
        world.api.faults.arm("status", path=f"/{kind}$", code=404, times=None)
    daemon = world.start(user={"token": "t"})
    assert daemon.schedule(world.pod("train"), live.NODES) in live.NODES
    lines = [line for line in daemon.admin.get("/readyz?verbose").text.splitlines() if "resource.k8s.io" in line]
    assert len(lines) == 1 and lines[0].startswith("[i]")


def test_a_pod_deleted_during_its_bind_leaves_no_device_allocated(world, daemon):
    """If the scheduler removes the reservation first, the claim controller never deallocates."""
    world.api.create(shapes.claim("mine"))
    pod = world.pod("mine", {}, resourceClaims=of("mine"))
    world.api.remove("pods", "mine", "vision-train")
    world.seen(daemon)
    world.api.change("resourceclaims", "mine", lambda value: value["metadata"].update(finalizers=["a/b"]), "vision-train")
    give(world, "mine", "dra-a", ["gpu-0"], pod)
    assert daemon.bind(pod, "dra-a") == "PodGone"
    give(world, "mine", "dra-a", ["gpu-0"])
    live.eventually(lambda: "allocation" not in world.api.get("resourceclaims", "mine", "vision-train")["status"],
                    "the device is free again")
