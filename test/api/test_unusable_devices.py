"""What get nodes, doctor and assess say about devices that no pod can get."""
import json

import shapes
from shapes import A100, N
from test_cli import ctl


def states_and_findings(daemon):
    rows = ctl("get", "nodes", "-o", "csv", server=daemon.admin.url).rows()
    findings = ctl("doctor", "-o", "json", server=daemon.admin.url).json()["findings"]
    return {row["NAME"]: row for row in rows}, [(f["id"], json.dumps(f)) for f in findings]


def test_unhealthy_devices_and_compute_instances_are_shown(make_daemon):
    xid = shapes.node("xid", {N + "gpu": 2}, shapes.gpu_labels(A100, 2), allocatable={N + "gpu": 1})
    split = shapes.single("split", "1c.3g.40gb", 6)
    rows, findings = states_and_findings(make_daemon([xid, split]))
    waiting = make_daemon([split, shapes.pod("p", {N + "gpu": 1})])
    assert "compute instances" in ctl("explain", "pod", "vision-train/p", server=waiting.admin.url).out
    assert rows["xid"]["STATE"] == "ready, 1 unhealthy"
    assert (rows["split"]["STATE"], rows["split"]["POOLS free/all"]) == ("ready, 6 of unknown size", "gpu 0/6")
    assert "node xid" in dict(findings)["DevicesUnhealthy"] and "node split" in dict(findings)["ProfileUnknown"]


def test_a_name_that_only_kubelet_lists_causes_no_advice(make_daemon):
    renamed = shapes.node("renamed", {N + "gpu": 2, N + "gpu.shared": 8},
                          shapes.gpu_labels(A100, 2, 4, sharing="time-slicing"), allocatable={N + "gpu": 0})
    recut = shapes.mixed("recut", {"1g.10gb": 7}, 1)
    for name in ("gpu", "mig-3g.40gb"):
        recut["status"]["capacity"][N + name], recut["status"]["allocatable"][N + name] = "2", "0"
    rows, findings = states_and_findings(make_daemon([renamed, recut]))
    assert [(row["POOLS free/all"], row["STATE"]) for row in rows.values()] == [
        ("1g.10gb 7/7", "ready"), ("gpu.shared 8/8", "ready")]
    assert not [text for _, text in findings if "renamed" in text or "recut" in text]


def test_several_models_are_not_called_shared(make_daemon, tmp_path):
    node = shapes.node("lab", {N + "gpu": 3}, shapes.gpu_labels(A100, 1))
    rows, findings = states_and_findings(make_daemon([node]))
    assert (rows["lab"]["KIND"], rows["lab"]["STATE"]) == ("card", "unclear")
    assert "several GPU models" in dict(findings)["NodeInconsistent"] and "SharedDisguised" not in dict(findings)
    (tmp_path / "node.json").write_text(json.dumps(node))
    report = ctl("assess", "-f", str(tmp_path / "node.json"))
    assert "several GPU models" in report.out and "#nodeinconsistent" in report.out and "time-slicing" not in report.out
