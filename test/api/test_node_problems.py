"""GET /nodes says what is wrong with each node, so that no client has to derive it."""
import shapes
from harness import API
from live import GPU, SHARED, eventually
from shapes import A100, N
from test_cli import ctl
from test_closed_nodes import CLOUD, DOCUMENTS, FAULTS, INTENDED, LABELS, UNREMARKABLE, mentions, node
from town import running

EXPECTED = {
    "mig": ["MigFailed"], "mig-drained": ["MigFailed", "Cordoned"], "stalled": ["MigManagerStalled"],
    "driver": ["DriverUpgradeFailed", "Cordoned"], "surplus": ["NodeInconsistent"],
    "unhealthy": ["DevicesUnhealthy"], "zero": ["DevicesGone"], "absent": ["DevicesGone"],
    "cloud": ["DevicesGone"], "no-slice": ["DevicesGone"], "cordoned": ["Cordoned"], "booting": ["NotReady"],
    "leaving": ["NodeTainted"], "pending": ["MigReconfiguring"], "rebooting": ["NotReady", "MigReconfiguring"],
    "upgrading": ["DriverUpgrading"], "only-present": ["DevicesGone"], "open": [], "queued": [], "cpu": [],
    "down": ["NotReady"],
}


def problems(daemon):
    return {one["metadata"]["name"]: one["status"]["problems"] for one in daemon.admin.get(API + "/nodes").json()["items"]}


def test_closed_nodes(make_daemon):
    down = node("down", LABELS, allocatable={GPU: 7}, ready="False")
    found = problems(make_daemon([*(one for _, one in FAULTS), *INTENDED, *UNREMARKABLE, down], DOCUMENTS))
    assert {name: [one["code"] for one in found["n-" + name]] for name in EXPECTED} == EXPECTED
    assert all(one["message"] != one["code"] for some in found.values() for one in some)


def test_devices_that_no_pod_can_get(make_daemon):
    found = problems(make_daemon([
        shapes.node("xid", {GPU: 8}, shapes.gpu_labels(A100, 8), allocatable={GPU: 5}), shapes.single("split", "1c.3g.40gb", 6),
        shapes.time_sliced("mixed"), running("one", {SHARED: 1}, "mixed"), running("two", {SHARED: 1}, "mixed", ns="nlp")]))
    assert found == {
        "xid": [{"code": "DevicesUnhealthy", "message": "unhealthy devices", "count": 3}],
        "split": [{"code": "ProfileUnknown", "message": "devices of unknown size", "count": 6}],
        "mixed": [{"code": "TrustConflict", "message": "shared pool closed by mixed trust domains"}]}


def test_a_gpu_cordon_hides_no_contradiction(make_daemon):
    daemon = make_daemon([node("a", LABELS, {GPU: 9})])
    assert daemon.admin.post(API + "/nodes/n-a:cordon-gpu").status == 200
    assert [one["code"] for one in problems(daemon)["n-a"]] == ["GpuCordoned", "NodeInconsistent"]


def test_a_rejection_by_kubelet(world):
    daemon = world.start()
    world.api.kubelet.refuse_next()
    assert daemon.bind(world.pod("refused"), "cards-a") == ""
    assert [one["code"] for one in eventually(lambda: problems(daemon)["cards-a"], "a problem")] == ["KubeletRejected"]
    assert "ready, kubelet rejected a pod" in ctl("get", "node", "cards-a", server=daemon.admin.url).out


def test_a_stale_allocation(world):
    daemon = world.start()
    daemon.wait_state(world.running("old", "soft", {SHARED: 1}), "foreign")
    whole = shapes.cards("soft", 2, A100)
    world.api.change("nodes", "soft", lambda one: one | {
        "metadata": one["metadata"] | {"labels": whole["metadata"]["labels"]}, "status": whole["status"]})
    stale = {"code": "StaleAllocations", "message": "stale allocations", "count": 1}
    eventually(lambda: stale in problems(daemon)["soft"], lambda: problems(daemon))


def test_doctor_names_the_nodes_that_have_problems(make_daemon):
    absent = {N + "gpu.present": "false"}
    unusual = [
        node("only-counted", absent | {N + "gpu.count": "8"}, {}),
        node("selected-cpu", absent | {"rack": "a"}, {}),
        node("selected-cpu-cordoned", absent | {"rack": "a"}, {}, unschedulable=True),
        node("selected-cpu-down", absent | {"rack": "a"}, {}, ready="False"),
        node("present-down", {}, {}, ready="False"),
        node("cloud-cordoned", absent | CLOUD, {}, unschedulable=True),
        node("cloud-down", absent | CLOUD, {}, ready="False"),
    ]
    daemon = make_daemon([*(one for _, one in FAULTS), *INTENDED, *UNREMARKABLE, *unusual], DOCUMENTS)
    assert {name for name, _, _ in mentions(daemon)} == {name for name, some in problems(daemon).items() if some}
