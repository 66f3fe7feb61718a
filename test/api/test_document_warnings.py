"""apply, --check and doctor give the same warnings about documents."""
import pytest

import harness
import shapes
from harness import API, run
from live import GPU
from test_node_pools import document, stream
from test_quota_status import cli, findings
from town import listed

CLUSTER = [shapes.cards("n"), shapes.namespace("lab")]
LENDER = document("Tenant", "lab", namespaces=["lab"], quota={GPU: {"guaranteed": 4, "lendable": 2}})
DEFAULT = {"quota": {"gpuEquivalents": {"ceiling": 2}, "gpuEquivalents/H100": {"ceiling": 0}}}


def preset(name):
    return (harness.ROOT / "policies/presets" / name / "bands.yaml").read_text() + stream(LENDER)


def overriding(**quota):
    return stream(document("Tenant", "lab", namespaces=["lab"],
                           subtenants={"by": "namespace", "default": DEFAULT, "overrides": {"lab": {"quota": quota}}}))


@pytest.mark.parametrize("text, says", [
    (stream(document("NodePool", "typo", nodeSelector={"matchLabels": {"a": "b"}})), "NodePool/typo: its nodeSelector selects no"),
    (stream(document("Tenant", "lab", namespaces=[f"n{i:02}" for i in range(12)])), "n08, n09 and 2 more"),
    *((preset(name), "Tenant/lab: it lends GPUs, but every PriorityBand") for name in ("small", "medium", "large")),
    (preset("xlarge"), None),
    (overriding(gpuEquivalents={"ceiling": 8}), "subtenant lab has no ceiling in gpuEquivalents/H100"),
    (overriding(**{"gpuEquivalents": {"ceiling": 8}, "gpuEquivalents/H100": {"ceiling": "unlimited"}}), None),
    (overriding(), None),
], ids=["pool", "namespace", "small", "medium", "large", "xlarge", "override", "unlimited", "exempt"])
def test_a_warning_shows_everywhere(make_daemon, tmp_path, text, says):
    daemon = make_daemon(CLUSTER, None, args=["--reclaim", "evict"])
    applied = [one for one in daemon.admin.post(f"{API}/apply", text, "application/yaml").json()["warnings"] if "bypass" not in one]
    assert [says in one for one in applied] == [True] * bool(says)
    assert daemon.admin.get(f"{API}/warnings").json()["documents"] == applied
    found = findings(daemon).get("DocumentWarning")
    assert ([(found["severity"], found["what"])] if found else []) == [("note", one) for one in applied]
    (tmp_path / "documents.yaml").write_text(text)
    (tmp_path / "cluster.json").write_text(listed(*CLUSTER))
    checked = run("--check", "--reclaim", "evict", "--ledger", tmp_path / "none.db", "--snapshot", tmp_path / "cluster.json",
                  "--apply", tmp_path / "documents.yaml")
    assert checked == (0, "", "".join(f"warning: {one}\n" for one in applied))


def test_a_gate_depth_without_the_gate(make_daemon):
    daemon = make_daemon(CLUSTER, None, policy=stream(document("Policy", "deep", queue={"gateDepth": 4})))
    warning = "queue.gateDepth has no effect without --quota-gate"
    assert warning in daemon.log()
    status, _, errors = run("--check", "--ledger", ":memory:", "--snapshot", daemon.directory / "snapshot.json",
                            "--policy", daemon.directory / "policy.yaml")
    assert status == 0 and warning in errors


@pytest.mark.parametrize("gpus, lends, warns", [(8, True, True), (8, False, False), (136, True, False)])
def test_recommend_preset_warns_lenders(make_daemon, gpus, lends, warns):
    daemon = make_daemon([shapes.cards(f"n{i}") for i in range(gpus // 8)],
                         stream(LENDER if lends else document("Tenant", "lab", quota={GPU: {"guaranteed": 4}})))
    offline = ("--snapshot", daemon.directory / "snapshot.json", "--apply", daemon.directory / "apply.yaml")
    for flags in ((), offline):
        assert ("forbid borrowing" in cli(daemon, "recommend", "preset", *flags).err) == warns


@pytest.mark.parametrize("unit, extended, kind, missed", [
    (f"{GPU}/H100", None, "gpu", "deviceclass.resource.kubernetes.io/own"),
    (GPU, "example.com/h100", "gpu", "example.com/h100"),
    (GPU, GPU, "gpu", None), (GPU, None, "mig", None), (f"{GPU}/A100", None, "gpu", None), ("gpuEquivalents/H100", None, "gpu", None)])
def test_a_unit_that_misses_another_class_of_its_gpus(make_daemon, unit, extended, kind, missed):
    daemon = make_daemon([shapes.node("n", {}, {}), shapes.resource_slice("n", [shapes.device(0)]), shapes.namespace("lab"),
                          shapes.device_class(), shapes.device_class("own", extended, kind)], None)
    text = stream(document("Tenant", "lab", namespaces=["lab"], quota={unit: {"ceiling": 0}}))
    found = [one for one in daemon.admin.post(f"{API}/apply", text, "application/yaml").json()["warnings"] if "DeviceClass" in one]
    assert [one.startswith(f"Tenant/lab: {unit} does not count") and missed in one for one in found] == [True] * bool(missed)
