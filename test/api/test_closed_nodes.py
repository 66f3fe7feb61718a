"""doctor names each GPU node that accepts no pods once, and only faults get a series for the alert."""
import re
import time

import pytest

import shapes
from harness import API
from shapes import N
from test_cli import ctl

GPU, MIG, DRIVER = N + "gpu", N + "mig.config.state", N + "gpu-driver-upgrade-state"
PLUGIN, WORKLOAD = N + "gpu.deploy.device-plugin", N + "gpu.workload.config"
DRA = N + "gpu.deploy.dra-driver"
LABELS = shapes.gpu_labels(shapes.H100, 8)
CLOUD = {"node.kubernetes.io/instance-type": "p5.48xlarge"}
LEAVING = [{"key": "ToBeDeletedByClusterAutoscaler", "effect": "NoSchedule"}]
DOCUMENTS = """\
apiVersion: shikiri.dev/v1
kind: NodeFacts
metadata: {name: rack}
spec: {nodeSelector: {matchLabels: {rack: a}}, product: NVIDIA-L4, cards: 8}
"""


def node(name, labels, resources=None, allocatable=None, ready="True", **spec):
    made = shapes.node("n-" + name, {GPU: 8} if resources is None else resources, labels, allocatable=allocatable)
    made["status"]["conditions"][0]["status"] = ready
    return made | {"spec": spec}


FAULTS = [
    ("MigFailed", node("mig", LABELS | {MIG: "failed"})),
    ("MigFailed", node("mig-drained", {MIG: "failed"}, unschedulable=True)),
    ("MigManagerStalled", node("stalled", LABELS | {MIG: "failed", PLUGIN: "paused-for-mig-change"})),
    ("DriverUpgradeFailed", node("driver", LABELS | {DRIVER: "upgrade-failed"}, {}, unschedulable=True)),
    ("NodeInconsistent", node("surplus", LABELS, {GPU: 9})),
    ("DevicesUnhealthy", node("unhealthy", LABELS, allocatable={GPU: 0})),
    ("DevicesUnhealthy", node("vm-unhealthy", {WORKLOAD: "vm-passthrough"}, {N + "pgpu": 8}, {N + "pgpu": 0})),
    ("DevicesGone", node("zero", LABELS, {GPU: 0})),
    ("DevicesGone", node("absent", LABELS, {})),
    ("DevicesGone", node("cloud", CLOUD, {})),
    ("DevicesGone", node("described", {"rack": "a"}, {GPU: 0})),
    ("DevicesGone", node("no-driver", {PLUGIN: "true"}, {N + "hostdev": 8})),
    ("DevicesGone", node("no-slice", {DRA: "true"}, {})),
    ("DevicesGone", node("only-dra", {DRA: "true", PLUGIN: "false"}, {})),
]
INTENDED = [
    node("no-dra", CLOUD | {DRA: "false"}, {}),
    node("cordoned", LABELS, unschedulable=True),
    node("in-repair", LABELS, {}, unschedulable=True),
    node("booting", LABELS, {}, ready="False"),
    node("leaving", LABELS, taints=LEAVING),
    node("left", LABELS, allocatable={GPU: 0}, taints=LEAVING),
    node("pending", {MIG: "pending"}),
    node("rebooting", LABELS | {MIG: "rebooting"}, ready="False"),
    node("upgrading", LABELS | {DRIVER: "pod-restart-required"}, {}),
    node("passthrough", LABELS | {WORKLOAD: "vm-passthrough"}, allocatable={GPU: 0}),
    node("vgpu-host", CLOUD | {WORKLOAD: "vm-vgpu"}, {}),
    node("sandbox", CLOUD | {N + "gpu.deploy.sandbox-device-plugin": "true"}, {}),
    node("kubevirt", CLOUD, {N + "GH100_H100_SXM5_80GB": 8}),
    node("no-operands", CLOUD | {N + "gpu.deploy.operands": "false"}, {}),
    node("no-plugin", LABELS | {PLUGIN: "false"}, {}),
    node("only-present", {}, {}),
    node("only-selected", {"rack": "a"}, {}),
    node("gpus-removed", {}, {GPU: 0}),
]
UNREMARKABLE = [node("open", LABELS), node("queued", LABELS | {DRIVER: "upgrade-required"}),
                node("cpu", {N + "gpu.present": "false"}, {}, unschedulable=True)]


def findings(daemon):
    return ctl("doctor", "-o", "json", server=daemon.admin.url).json()["findings"]


def mentions(daemon):
    return sorted((name, finding["id"], finding["severity"]) for finding in findings(daemon)
                  for name in re.findall(r"\bn-[\w-]+", finding["what"]))


def series(daemon):
    return dict(re.findall(r'^shikiri_node_fault{node="(.*)",reason="(.*)"} 1$', daemon.admin.get("/metrics").text, re.M))


def test_each_fault_has_one_finding_and_one_series(make_daemon):
    daemon = make_daemon([one for _, one in FAULTS] + UNREMARKABLE, DOCUMENTS,
                         "apiVersion: shikiri.dev/v1\nkind: Policy\nspec: {resources: {cards: [nvidia.com/pgpu]}}\n")
    rules = {one["metadata"]["name"]: rule for rule, one in FAULTS}
    assert mentions(daemon) == sorted(
        (name, rule, "error" if rule == "NodeInconsistent" else "warning") for name, rule in rules.items())
    assert series(daemon) == {name: rule.replace("Unhealthy", "Gone") for name, rule in rules.items()}
    fixes = {finding["id"]: finding["fix"] for finding in findings(daemon)}
    assert re.findall(r"nodeName=([\w-]+)", fixes["MigFailed"]) == ["n-mig", "n-mig-drained"]
    assert "upgrade-required" in fixes["DriverUpgradeFailed"]
    assert re.search("drain the node.*restart MIG Manager.*uncordon", fixes["MigFailed"])


@pytest.mark.parametrize("state", ["pod-restart-required", "validation-required", "upgrade-failed", "upgrade-done"])
def test_a_leftover_label_of_a_driver_upgrade_is_named(make_daemon, state):
    daemon = make_daemon([node("paused", LABELS | {PLUGIN: "paused-for-driver-upgrade"}),
                          node("cordoned", LABELS | {DRIVER: "upgrade-done"}, unschedulable=True),
                          node("works", LABELS | {DRIVER: state})], DOCUMENTS)
    is_closed = daemon.admin.get(API + "/nodes/n-works").json()["status"]["state"] != "Ready"
    assert (f"no driver pod and its GPUs work, its label {DRIVER}" in str(findings(daemon))) == is_closed == (state != "upgrade-done")
    assert DRIVER + "-" in ctl("explain", "reason", "DriverUpgrading").out


def test_compute_instances_are_not_blamed_on_the_device_plugin(make_daemon):
    daemon = make_daemon([shapes.mixed("n-split", {"1c.3g.40gb": 6})], DOCUMENTS)
    assert mentions(daemon) == [("n-split", "ProfileUnknown", "warning")]
    assert "drain the node, then choose a MIG layout without them" in str(findings(daemon))


MIG_INVALID = shapes.gpu_labels(shapes.A100 + "-MIG-INVALID", 0, 0, "single", "", 0)


@pytest.mark.parametrize("cluster, step", [
    ([node("a", MIG_INVALID | {PLUGIN: "true"}, {})], "one profile on all GPUs; drain the node, then choose such a layout or turn MIG off"),
    ([node("a", MIG_INVALID, allocatable={GPU: 0})], "one profile on all GPUs; drain the node, then choose such a layout or turn MIG off"),
    ([node("a", shapes.gpu_labels(shapes.A100, 8, 0))], "under none, drain the node, then turn MIG off"),
    ([node("a", LABELS), shapes.device_class(), shapes.resource_slice("n-a", [shapes.device(0)])], "stop the one that no pod there uses"),
], ids=["an invalid layout from the start", "an invalid layout later", "MIG left on", "the device plugin beside DRA"])
def test_an_inconsistent_node_gets_the_step_that_cures_its_cause(make_daemon, cluster, step):
    finding, = (one for one in findings(make_daemon(cluster, DOCUMENTS)) if one["id"] == "NodeInconsistent")
    assert step in finding["what"] and finding["fix"].startswith("do what the message asks for")


def test_intended_closures_are_notes_without_a_series(make_daemon):
    daemon = make_daemon(INTENDED + UNREMARKABLE, DOCUMENTS)
    assert mentions(daemon) == sorted((one["metadata"]["name"], "NodeClosed", "note") for one in INTENDED)
    assert series(daemon) == {}


def test_a_new_node_gets_time_to_install_its_driver(make_daemon):
    nodes = [node("failed", LABELS | {MIG: "failed"}), node("new", CLOUD, {}), node("old", CLOUD, {})]
    for one, age in zip(nodes, (0, 0, 1860), strict=True):
        one["metadata"]["creationTimestamp"] = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - age))
    assert mentions(make_daemon(nodes, DOCUMENTS)) == [
        ("n-failed", "MigFailed", "warning"), ("n-new", "NodeClosed", "note"), ("n-old", "DevicesGone", "warning")]


def test_a_gpu_cordon_silences_the_alert(make_daemon):
    broken = node("broken", LABELS)
    broken["status"]["conditions"].append({"type": "GPUMissing", "status": "True"})
    daemon = make_daemon([broken, node("driver", LABELS | {DRIVER: "upgrade-failed"}), node("empty", {PLUGIN: "true"}, {}),
                          node("surplus", LABELS, {GPU: 9})], DOCUMENTS)
    for name in ("broken", "driver", "empty", "surplus"):
        assert daemon.admin.post(f"{API}/nodes/n-{name}:cordon-gpu").status == 200
    assert series(daemon) == {}
    assert mentions(daemon) == [("n-broken", "GpuUnhealthy", "warning"), ("n-driver", "NodeClosed", "note"),
                                ("n-empty", "NodeClosed", "note"), ("n-surplus", "NodeInconsistent", "error")]
