"""shikirid follows the API server's volumes, and works where it cannot."""
import pytest

import live
import shapes
from storage import bound, claim, in_zone, mounts, storage_class
from test_cli import ctl
from test_dry_run import plan

KINDS = ["persistentvolumeclaims", "persistentvolumes", "storageclasses", "csidrivers"]


def place(daemon, name="data"):
    """The node or the code of a pod with this claim; "unknown" if the claim is."""
    report = plan(daemon, shapes.pod("p", {live.GPU: 1}, volumes=mounts(name)))
    if any("PersistentVolumeClaims" in caveat for caveat in report["caveats"]):
        return "unknown"
    return report["pods"][0].get("node") or report["pods"][0]["code"]


def wait_place(daemon, expected, name="data"):
    live.eventually(lambda: place(daemon, name) == expected, lambda: f"{expected}, not {place(daemon, name)}")


@pytest.fixture
def zones(world):
    world.api.create_all([in_zone(shapes.cards(f"in-{zone}"), zone) for zone in "xy"])
    return world


def test_a_claim_is_followed_through_its_life(zones):
    daemon = zones.start()
    wait_place(daemon, "VolumeNotReady")
    zones.api.create_all([claim("data", storageClassName="s"), storage_class("s", "x")])
    wait_place(daemon, "in-x")
    zones.api.create({"apiVersion": "storage.k8s.io/v1", "kind": "CSIDriver", "metadata": {"name": "disk.example.com"},
                      "spec": {"storageCapacity": True}})
    wait_place(daemon, "unknown")
    zones.api.remove("persistentvolumeclaims", "data", "vision-train")
    zones.api.create_all(bound("data", "y"))
    wait_place(daemon, "in-y")
    zones.api.remove("persistentvolumes", "pv-data")
    wait_place(daemon, "VolumeNotReady")


def test_filter_leaves_volumes_to_kube_scheduler(zones):
    zones.api.create_all(bound("data", "y"))
    daemon = zones.start()
    wait_place(daemon, "in-y")
    for name in ("data", "absent"):
        assert daemon.schedule(zones.pod(f"with-{name}", volumes=mounts(name)), ["in-x"]) == "in-x"


@pytest.mark.parametrize("kind", KINDS)
def test_without_permission_claims_are_unknown_and_doctor_says_so(zones, kind):
    zones.api.create_all([*bound("data", "y"), claim("new", storageClassName="s"), storage_class("s", "x")])
    zones.api.faults.arm("status", path=f"/{kind}", code=403, times=None)
    daemon = zones.start()
    if kind != "persistentvolumeclaims":
        wait_place(daemon, *(("in-x", "new") if kind == "persistentvolumes" else ("in-y", "data")))
    assert place(daemon, "data" if kind.startswith("persistent") else "new") == "unknown"
    live.eventually(lambda: f"cannot list or watch {kind}" in ctl("doctor", server=daemon.admin.url).out,
                    "doctor reports it")


def test_a_revoked_permission_leaves_no_stale_claims(zones):
    zones.api.create_all(bound("data", "y"))
    daemon = zones.start()
    wait_place(daemon, "in-y")
    fault = zones.api.faults.arm("status", path="/persistentvolumeclaims", code=403, times=None)
    zones.api.end_watches("persistentvolumeclaims")
    wait_place(daemon, "unknown")
    zones.api.faults.clear(fault)
    wait_place(daemon, "in-y")


@pytest.mark.parametrize("spoil", [
    lambda objects: objects[0]["spec"].update(accessModes=7),
    lambda objects: objects[0]["metadata"]["annotations"].update(filler="x" * 1_100_000),
    lambda objects: objects[1]["spec"]["nodeAffinity"]["required"].update(nodeSelectorTerms=[{}] * 65),
], ids=["malformed-claim", "oversized-claim", "oversized-volume"])
def test_a_bad_object_affects_only_the_pods_that_use_it(zones, spoil):
    bad = bound("bad", "x")
    spoil(bad)
    zones.api.create_all([*bad, *bound("data", "y")])
    daemon = zones.start()
    wait_place(daemon, "in-y")
    assert place(daemon, "bad") == "unknown"
    assert "ObjectUnread" in ctl("doctor", server=daemon.admin.url).out
