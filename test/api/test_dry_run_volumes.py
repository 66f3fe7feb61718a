"""Dry runs follow volumes, huge pages and other extended resources, offline and through the API."""
import json
import re

import pytest

import shapes
from storage import bound, claim, in_zone, mounts, storage_class, volume
from test_cli import ctl
from test_dry_run_decisions import GPU, node, pod, predict  # noqa: F401
from test_dry_run_groups import job
from town import MINE, running

NODES = [in_zone(node("a"), "a"), in_zone(node("b"), "b")]
CLASSES = [storage_class("old", "a", 2024), storage_class("new", "b", 2025), storage_class("other", "a")]
CLUSTER = [*NODES, *CLASSES, *bound("in-a", "a", MINE), *bound("in-b", "b", MINE)]
UNEVALUATED = "the binding of PersistentVolumeClaims"


def listed(*items):
    return {"apiVersion": "v1", "kind": "List", "items": list(items)}


def places(report):
    return [one.get("node") or one["code"] for one in report["pods"]]


def stateful_set(replicas, **claim_spec):
    workload = shapes.deployment("db", replicas, {GPU: 1}, MINE)
    workload["kind"] = "StatefulSet"
    workload["spec"]["volumeClaimTemplates"] = [{"metadata": {"name": "v0"}, "spec": claim_spec}]
    workload["spec"]["template"]["spec"]["volumes"] = mounts("replaced-by-the-template")
    return workload


def ephemeral(**claim_spec):
    return pod(volumes=[{"name": "scratch", "ephemeral": {"volumeClaimTemplate": {"spec": claim_spec}}}])


@pytest.mark.parametrize("manifest, expected", [
    (pod(volumes=mounts("in-a")), ["a"]),
    (pod(volumes=mounts("in-b")), ["b"]),
    (pod(volumes=mounts("in-a", "in-b")), ["VolumeNodeConflict"]),
    (pod(volumes=mounts("absent")), ["VolumeNotReady"]),
    (listed(pod(volumes=mounts("new")), claim("new", MINE)), ["b"]),
    (listed(pod(volumes=mounts("new")), claim("new", MINE, storageClassName="other")), ["a"]),
    (listed(pod(volumes=mounts("new")), claim("new", MINE, storageClassName="s"), storage_class("s", "b")), ["b"]),
    (listed(pod(volumes=mounts("new")), *bound("new", "b", MINE)), ["b"]),
    (listed(pod(volumes=mounts("in-a")), claim("in-a", MINE)), ["a"]),
    (ephemeral(), ["b"]),
    (ephemeral(storageClassName="other"), ["a"]),
    (stateful_set(2), ["b", "b"]),
])
def test_a_pod_goes_where_its_volumes_are(predict, manifest, expected):  # noqa: F811
    report = predict(CLUSTER, manifest)
    assert places(report) == expected and report["caveats"] == ""


@pytest.mark.parametrize("step", [1, -1])
def test_the_newest_default_class_wins_and_then_the_first_by_name(predict, step):  # noqa: F811
    classes = [storage_class("x", "b", 2025), storage_class("y", "a", 2025), storage_class("z", "a", 2024)]
    assert places(predict([*NODES, *classes[::step]], ephemeral())) == ["b"]


def test_a_stateful_set_keeps_the_claims_that_it_has(predict):  # noqa: F811
    assert places(predict([*CLUSTER, *bound("v0-db-1", "a", MINE)], stateful_set(3))) == ["b", "a", "b"]


def test_the_detail_names_the_claim(predict):  # noqa: F811
    first, = predict(CLUSTER, pod(volumes=mounts("absent")))["pods"]
    assert "PersistentVolumeClaim absent does not exist" in first["detail"]
    first, = predict(CLUSTER, pod({"cpu": 1}, volumes=mounts("in-b"), nodeSelector={"topology.kubernetes.io/zone": "a"}))["pods"]
    assert "PersistentVolumeClaim in-b is not available" in first["detail"]


@pytest.mark.parametrize("cluster, manifest", [
    (NODES, pod(volumes=mounts("absent"))),
    (NODES, stateful_set(1)),
    (CLUSTER, ephemeral(storageClassName="")),
    (CLUSTER, ephemeral(storageClassName="Not A Name")),
    ([*NODES, claim("c", MINE, volumeName="v"), {**volume("v"), "spec": {"nodeAffinity": 7}}], pod(volumes=mounts("c"))),
])
def test_an_unknown_claim_excludes_nothing_and_gets_a_caveat(predict, cluster, manifest):  # noqa: F811
    report = predict(cluster, manifest)
    assert report["verdict"] == "Fits" and UNEVALUATED in report["caveats"]


def test_a_group_that_fills_its_zone_is_told_why_the_other_is_unusable(predict):  # noqa: F811
    report = predict(CLUSTER, job(5, "5", gpus=1, volumes=mounts("in-a")))
    assert "too few nodes suit its pod train-0 (VolumeNodeConflict)" in report["pods"][0]["detail"]
    report = predict([*CLUSTER, running("busy", {GPU: 1}, "a")], job(4, "4", gpus=1, volumes=mounts("in-a")))
    assert report["pods"][0]["detail"].endswith("; other nodes: VolumeNodeConflict")


def test_a_volume_that_is_too_deep_affects_only_its_pods(predict):  # noqa: F811
    deep = {}
    for _ in range(100):
        deep = {"x": deep}
    cluster = [*CLUSTER, claim("c", MINE, volumeName="v"), {**volume("v"), "spec": {"nodeAffinity": deep}}]
    assert UNEVALUATED in predict(cluster, pod(volumes=mounts("c")))["caveats"]
    assert places(predict(cluster, pod(volumes=mounts("in-b")))) == ["b"]


@pytest.mark.parametrize("spoiled, warning", [
    ({**volume("v"), "spec": {"nodeAffinity": 7}}, "cannot read PersistentVolume .v.: /spec/nodeAffinity"),
    ({**volume("v"), "metadata": {}}, "skipped a PersistentVolume without a name"),
])
def test_a_snapshot_warns_of_a_bad_object(tmp_path, spoiled, warning):
    (tmp_path / "cluster.json").write_text(json.dumps(listed(*NODES, spoiled)))
    result = ctl("assess", "-f", tmp_path / "cluster.json")
    assert result.status == 0 and re.search(warning, result.err)


def test_replicas_cannot_share_a_read_write_once_pod_claim(predict):  # noqa: F811
    workload = shapes.deployment("web", 2, {GPU: 1}, MINE)
    workload["spec"]["template"]["spec"]["volumes"] = mounts("one")
    cluster = [*CLUSTER, *bound("one", "b", MINE, accessModes=["ReadWriteOncePod"])]
    assert places(predict(cluster, workload)) == ["b", "VolumeInUse"]
    assert places(predict(cluster, stateful_set(2, accessModes=["ReadWriteOncePod"]))) == ["b", "b"]


@pytest.mark.parametrize("resource, one, two", [("rdma/ib", 1, 2), ("hugepages-2Mi", "1Gi", "2Gi")])
def test_other_resources_are_counted(predict, resource, one, two):  # noqa: F811
    fast = node("fast")
    for amounts in ("capacity", "allocatable"):
        fast["status"][amounts][resource] = str(two)
    cluster = [node("a"), fast, running("r", {resource: one}, "fast")]
    report = predict(cluster, shapes.deployment("web", 2, {GPU: 1, resource: one}, MINE))
    assert places(report) == ["fast", "InsufficientResources"] and resource in report["pods"][1]["detail"]
    assert report["caveats"] == ""
    assert places(predict(cluster, pod({GPU: 1, resource: "4Gi" if one != 1 else 3}))) == ["NotAllocatable"]
