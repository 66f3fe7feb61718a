"""NVIDIA's DRA driver lists a device of the type admin on each node. It is no GPU."""
import pytest

import shapes
from harness import API
from test_dra_devices import allocated, allocations, dry_run, running, user
from test_usable_guarantees import owner
from town import listed

ADMIN = {"name": "gpu-admin", "attributes": {"type": {"string": "admin"}}}
BY_TYPE = shapes.device_class("admin.gpu.nvidia.com", None, "admin")
BY_DRIVER = {**shapes.device_class("any", None), "spec": {"selectors": [{"cel": {"expression": f"device.driver == '{shapes.DRIVER}'"}}]}}
NODE = [shapes.device_class(), shapes.node("a", {}, {}), shapes.resource_slice("a", [ADMIN, *map(shapes.device, range(4))])]
KEEPERS = listed(owner("red", 2), owner("blue", 2))

either_class = pytest.mark.parametrize("a_class", [BY_TYPE, BY_DRIVER], ids=["by type", "by driver"])


def code(daemon, count):
    (pod,) = dry_run(daemon, shapes.claim("c", "red", shapes.DRIVER, count), user("p", "c"))
    return pod["code"] or "Fits"


@either_class
def test_it_is_no_spare_gpu(make_daemon, a_class):
    daemon = make_daemon([*NODE, a_class], KEEPERS)
    assert [code(daemon, count) for count in (2, 3)] == ["Fits", "QuotaBorrowUnavailable"]
    assert {pool["capacity"] for pool in daemon.admin.get(API + "/nodes/a").json()["status"]["pools"]} == {4}


@either_class
def test_a_pod_that_has_it_holds_no_gpu(make_daemon, a_class):
    daemon = make_daemon([*NODE, a_class, *running("monitor", "a", "gpu-admin", a_class["metadata"]["name"]),
                          *running("job", "a", "gpu-0")], KEEPERS)
    assert list(allocations(daemon)) == ["job"]
    assert [code(daemon, count) for count in (1, 2)] == ["Fits", "QuotaBorrowUnavailable"]


@pytest.mark.parametrize("a_class, code", [(BY_TYPE, ""), (BY_DRIVER, "ResourceNotOffered")], ids=["by type", "by driver"])
def test_a_bind_with_it_allocates_nothing(make_daemon, a_class, code):
    """A pod that asked for a GPU, and was given this device instead, is refused."""
    monitor = user("monitor", "monitor")
    claim = allocated("monitor", "a", ["gpu-admin"], monitor, a_class=a_class["metadata"]["name"])
    daemon = make_daemon([*NODE, a_class, monitor, claim], KEEPERS)
    assert daemon.extender.post("/scheduler/v1/bind", shapes.binding(monitor, "a")).json()["Error"].partition(":")[0] == code
    assert allocations(daemon) == {}
