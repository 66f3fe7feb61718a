"""shikirictl assess, on the example cluster and on small ones with known results."""
import collections
import json
import random

import pytest
import yaml

import shapes
import storage
from shapes import N
from test_cli import SNAPSHOT, TENANTS, ctl

TAINT = {"key": "dedicated", "effect": "NoSchedule"}


def running(node, ns="a", resource="gpu", count=1, requests=None, **spec):
    amounts = ({N + resource: count} if count else {}) | (requests or {})
    pod = shapes.pod(f"p{shapes.uid()[-6:]}", amounts, ns, nodeName=node, **spec)
    return pod | {"status": {"phase": "Running"}}


def owned(pod, kind):
    pod["metadata"]["ownerReferences"] = [{"kind": kind, "name": "owner", "controller": True}]
    return pod


def as_kubectl_prints(items):
    return json.dumps({"apiVersion": "v1", "items": items, "kind": "List", "metadata": {"resourceVersion": ""}}, indent=4)


def assess(*items):
    result = ctl("assess", "-f", "-", "-o", "json", stdin=as_kubectl_prints(items))
    assert result.status == 0, result
    return result.json()


def sharing(report):
    return [(row["node"], row["sharing"], row["namespaces"]) for row in report["sharing"]]


def freed(*items):
    return [row["node"] for row in assess(*items)["packing"]["freed"]]


def test_only_shared_pools_with_several_namespaces_are_reported():
    nodes = [(shapes.cards("whole"), "gpu"), (shapes.single("single"), "gpu"), (shapes.disguised("disguised"), "gpu"),
             (shapes.mixed("mig", {"1g.10gb": 7}), "mig-1g.10gb"), (shapes.mps("mps"), "gpu.shared"),
             (shapes.mixed("shared-mig", {"1g.10gb": 7}, replicas=2), "mig-1g.10gb")]
    pods = [running(node["metadata"]["name"], ns, resource) for node, resource in nodes for ns in "bab"]
    report = assess(*(node for node, _ in nodes), *pods)
    assert sharing(report) == [("disguised", "time-slicing", ["a", "b"]), ("mps", "mps", ["a", "b"]),
                               ("shared-mig", "time-slicing", ["a", "b"])]
    assert [(row["node"], row["advertised"], row["actual"]) for row in report["disguised"]] == [
        ("disguised", 8, 2), ("shared-mig", 14, 7)]
    assert (report["summary"], report["warnings"]) == ({"nodes": 6, "pods": 18, "namespaces": 2}, [])


def test_finished_infrastructure_and_cpu_pods_share_nothing():
    finished = running("n", "b") | {"status": {"phase": "Succeeded"}}
    assert not sharing(assess(shapes.disguised("n"), running("n"), running("n"), finished,
                              running("n", "gpu-operator"), running("n", "c", count=0)))


def test_a_pod_from_before_a_sharing_change_counts():
    report = assess(shapes.cards("n"), running("n", "a", "gpu.shared"), running("n", "b"))
    assert sharing(report) == [("n", "reconfigured", ["a", "b"])]


def test_time_slicing_on_a_cloud_node_without_gpu_labels():
    node = shapes.node("n", {N + "gpu": 10}, {"node.kubernetes.io/instance-type": "g5.xlarge"})
    assert [(row["advertised"], row["actual"]) for row in assess(node)["disguised"]] == [(10, 1)]


def test_gpu_feature_discovery_is_advised_only_for_missing_labels():
    node = shapes.node("n", {}, shapes.gpu_labels(shapes.A100 + "-MIG-INVALID", 0, 0, "single"))
    assert "where labels are missing, run GPU Feature Discovery" in str(assess(node)["warnings"])


def test_dra_sharing_is_reported_by_device():
    items = [shapes.node("n", {}, {}), shapes.device_class(),
             shapes.resource_slice("n", [shapes.device(i, allowMultipleAllocations=True) for i in range(2)])]
    for ns, device in [("a", "gpu-0"), ("b", "gpu-0"), ("c", "gpu-1")]:
        pod = running("n", ns, count=0, resourceClaims=[{"name": "gpu", "resourceClaimName": "claim"}])
        items += [pod, shapes.claim("claim", ns) | {"status": shapes.allocated("n", [device], pod)}]
    assert sharing(assess(*items)) == [("n", "dra", ["a", "b"])]
    assert assess(*items)["noSpareNode"] == []
    assert "resourceslices" in assess(*(item for item in items if item["apiVersion"] == "v1"))["warnings"][0]


@pytest.mark.parametrize("items, words", [
    ([], "no pods"),
    ([running("n")], "one namespace"),
    ([running("gone")], "such as gone"),
    ([shapes.node("bare", {N + "gpu": 4}, {})], "undetected"),
])
def test_incomplete_input_gets_a_warning(items, words):
    report = assess(shapes.cards("n"), *items)
    assert words in " ".join(report["warnings"])
    assert report["complete"] == (words in ("no pods", "one namespace"))


def printed(*items):
    return " ".join(ctl("assess", "-f", "-", stdin=as_kubectl_prints(items)).out.split())


def test_schedulers_that_admission_rejects_are_named():
    harmless = [shapes.cards("n"), running("n", schedulerName=""), running("n", schedulerName="default-scheduler"),
                running("n", schedulerName="shikiri-scheduler"), running("n", count=0, schedulerName="cpu"),
                running("n", "gpu-operator", schedulerName="operator")]
    others = [running("n", schedulerName="volcano") | {"status": {"phase": "Succeeded"}},
              *(running("n", ns, schedulerName="hub") for ns in "bab")]
    assert "fix:" not in printed(*harmless)
    assert assess(*harmless, *others)["otherSchedulers"] == [
        {"scheduler": "hub", "podCount": 3, "namespaces": ["a", "b"]}, {"scheduler": "volcano", "podCount": 1, "namespaces": ["a"]}]
    assert "hub 3 a, b volcano 1 a fix: remove schedulerName" in printed(*harmless, *others)
    assert "may take their GPUs" in printed(*harmless, *others)


BY_HOST = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "web"}}}
PREFERRED = {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 1, "podAffinityTerm": BY_HOST}]}
REQUIRED = {"requiredDuringSchedulingIgnoredDuringExecution": [BY_HOST]}
SPREAD = BY_HOST | {"maxSkew": 1, "whenUnsatisfiable": "ScheduleAnyway"}


def service(nodes="mn", kind="StatefulSet", app="web", **spec):
    return changed([owned(running(node, **spec), kind) for node in nodes], lambda pod: pod["metadata"].update(labels={"app": app}))


def changed(pods, change):
    for pod in pods:
        change(pod)
    return pods


@pytest.mark.parametrize("spec", [
    {}, {"count": 4}, {"affinity": {"podAffinity": PREFERRED}},
    {"app": "other", "affinity": {"podAntiAffinity": PREFERRED}},
    {"app": "other", "affinity": {"podAntiAffinity": REQUIRED}},
    {"app": "other", "topologySpreadConstraints": [SPREAD]},
    {"topologySpreadConstraints": [SPREAD | {"labelSelector": None}]}])
def test_a_service_that_only_the_default_scheduler_spreads_is_named(spec):
    items = [shapes.cards("m"), shapes.cards("n"), *service("mnm", **spec)]
    assert assess(*items)["unspreadServices"] == [
        {"namespace": "a", "kind": "StatefulSet", "name": "owner", "podCount": 3, "nodeCount": 2}]
    assert "a StatefulSet owner 3 2 fix: add a topology spread constraint" in printed(*items)


UNAFFECTED = {
    "one node": service("nn"),
    "two namespaces": service("m") + service("n", ns="b"),
    "job": service(kind="Job"),
    "too large": service(count=5),
    **{when: service(topologySpreadConstraints=[SPREAD | {"whenUnsatisfiable": when}])
       for when in ("ScheduleAnyway", "DoNotSchedule")},
    "preferred": service(affinity={"podAntiAffinity": PREFERRED}),
    "required": service(affinity={"podAntiAffinity": REQUIRED}),
    "group": service(annotations={"shikiri.dev/pod-group-size": "2"}),
    "host port": changed(service(), lambda pod: pod["spec"]["containers"][0].update(ports=[{"hostPort": 80}])),
    "failed": changed(service(), lambda pod: pod["status"].update(phase="Failed")),
    "deleted": changed(service(), lambda pod: pod["metadata"].update(deletionTimestamp="2020-01-01T00:00:00Z")),
}


@pytest.mark.parametrize("case", UNAFFECTED)
def test_a_workload_that_packing_does_not_harm_is_not_named(case):
    assert assess(shapes.cards("m"), shapes.cards("n"), *UNAFFECTED[case])["unspreadServices"] == []


@pytest.mark.parametrize("more, namespaces, counts", [
    ([], "ab", [(2, 3)]),
    ([], "abc", [(2, 4)]),
    ([], "a" * 9, []),
    ([running("m", "b", "mig-1g.10gb")], "a", []),
    ([], ["a", "gpu-operator"], []),
    ([shapes.time_sliced("spare") | {"spec": {"unschedulable": True}}], "a" * 8 + "b", []),
    ([shapes.time_sliced("needed")], "a" * 9 + "b", [(3, 4)]),
    ([shapes.time_sliced("small", n_cards=1)], "a" * 5 + "b", [(3, 4)]),
    ([shapes.time_sliced("other", product=shapes.H100), shapes.mps("mps"), shapes.disguised("plain")], "ab", [(2, 3)]),
    (changed([shapes.time_sliced("broken")], lambda node: node["status"].update(allocatable={})), "ab", [(2, 3)]),
    ([shapes.cards("whole"), running("whole", "a"), running("whole", "b")], "", []),
])
def test_a_model_without_a_spare_shared_node_is_named(more, namespaces, counts):
    items = [shapes.time_sliced("m"), shapes.time_sliced("n"), *more,
             *(running("mn"[i % 2], ns, "gpu.shared") for i, ns in enumerate(namespaces))]
    assert [(row["nodeCount"], row["nodesNeeded"]) for row in assess(*items)["noSpareNode"]] == counts
    for nodes, needed in counts:
        assert f"{shapes.A100} nvidia.com/gpu.shared time-slicing {nodes} {needed} fix: share more" in printed(*items)


def with_env(pod, value):
    pod["spec"]["containers"][0]["env"] = [{"name": "NVIDIA_VISIBLE_DEVICES", "value": value}]
    return pod


def with_labels(pod, labels):
    pod["metadata"]["labels"] = labels
    return pod


UNASSESSED = {
    **{f"annotation {key}": running("n0", "b", count=count, annotations={key: value}) for key, value, count in [
        ("gpu-fraction", "0.5", 0), ("gpu-memory", "2000", 0), ("hami.io/vgpu-devices-allocated", "GPU-1,NVIDIA,9,0:;", 1),
        ("ALIYUN_COM_GPU_MEM_IDX", "0", 0), ("example.com/gpus", "0.25", 0),
        ("tensor-fusion.ai/vram-request", "4Gi", 0), ("cdi.k8s.io/devices", "nvidia.com/gpu=0", 0)]},
    "hostPath /dev/nvidia*": running("n0", "b", count=0, volumes=[{"name": "d", "hostPath": {"path": "/dev/nvidia0"}}]),
    **{f"resource {name}": running("n0", "b", count=0, requests={name: 1}) for name in [
        "volcano.sh/vgpu-number", N + "gpumem", "aliyun.com/gpu-mem", "tencent.com/vcuda-core", "amd.com/gpu", N + "A100"]},
    "label runai-gpu-group": with_labels(running("n0", "b"), {"runai-gpu-group": "g"}),
    "env NVIDIA_VISIBLE_DEVICES": with_env(running("n0", "b", count=0), "all"),
    "ResourceClaim": running("n0", "b", count=0, resourceClaims=[{"name": "gpu", "resourceClaimName": "absent"}]),
}


@pytest.mark.parametrize("via", UNASSESSED)
def test_a_pod_that_cannot_be_judged_gets_no_all_clear(via):
    items = [shapes.cards("n0"), shapes.cards("n1"), running("n0"), running("n1", count=2), UNASSESSED[via]]
    report = assess(*items)
    assert [(row["node"], row["via"], row["namespaces"]) for row in report["unassessed"]] == [("n0", via, ["b"])]
    assert (report["complete"], report["packing"]) == (False, {"nodesInUse": 1, "nodesIdle": 0, "freed": []})
    table = ctl("assess", "-f", "-", stdin=yaml.safe_dump({"kind": "List", "items": items}))
    assert "none found" not in table.out and via in table.out and "warning: cannot judge" in table.err


def test_ordinary_pods_are_judged():
    fraction = running("n", "b", count=0, annotations={"gpu-fraction": "0.5"})
    items = [
        shapes.cards("n"), shapes.node("cpu", {}, {}), fraction | {"status": {"phase": "Succeeded"}},
        running("n", requests={N + "hostdev": 1, N + "resibp24s0": 1, "rdma/gpu_rdma": 1, "vpc.amazonaws.com/efa": 1, "amd.com/gpu": 0}),
        running("n", annotations={"example.com/gpus": "1", "container.apparmor.security.beta.kubernetes.io/gpu-mem": "x"}),
        running("n", count=0, annotations={"example.com/gpu-owner": "mia"}), with_env(running("n"), "all"),
        running("n", annotations={"runai-allocated-gpu-memory": "81920"}),
        running("n", count=0, annotations={"runai-allocated-gpus": "0"}),
        with_env(running("n", count=0), "void"), with_env(running("cpu", count=0), "all"),
        with_env(running("n", "gpu-operator", count=0), "all"), owned(with_env(running("n", count=0), "all"), "DaemonSet")]
    result = ctl("assess", "-f", "-", stdin=as_kubectl_prints(items))
    assert (result.out.count("none found"), result.err) == (2, "")


def test_applied_trust_domains_resolve_findings():
    assert sharing(ctl("assess", "-f", SNAPSHOT, "-o", "json").json())
    assert not sharing(ctl("assess", "-f", SNAPSHOT, "--apply", TENANTS, "-o", "json").json())


def test_the_policy_names_the_infrastructure_namespaces(tmp_path):
    policy = tmp_path / "policy.json"
    policy.write_text(json.dumps({"apiVersion": "shikiri.dev/v1", "kind": "Policy", "metadata": {"name": "p"},
                                  "spec": {"isolation": {"infrastructureNamespaces": ["vision-lab"]}}}))
    assert not sharing(ctl("assess", "-f", SNAPSHOT, "--policy", policy, "-o", "json").json())


def test_spread_pods_pack_onto_one_node_and_idle_nodes_do_not_count():
    packing = assess(*(shapes.cards(f"n{i}") for i in range(6)), *(running(f"n{i}", count=2) for i in range(4)),
                     owned(running("n4"), "DaemonSet"))["packing"]
    assert (packing["nodesInUse"], packing["nodesIdle"], len(packing["freed"])) == (4, 2, 3)


@pytest.mark.parametrize("target, spec, moves", [
    (shapes.cards("to"), {}, True),
    (shapes.cards("to", 2), {}, False),
    (shapes.cards("to", product=shapes.A100), {}, False),
    (shapes.single("to"), {}, False),
    (shapes.disguised("to", product=shapes.H100), {}, False),
    (shapes.cards("to") | {"spec": {"unschedulable": True}}, {}, False),
    (shapes.cards("to") | {"spec": {"taints": [TAINT]}}, {}, False),
    (shapes.cards("to") | {"spec": {"taints": [TAINT]}}, {"tolerations": [{"operator": "Exists"}]}, True),
    (shapes.cards("to"), {"nodeSelector": {"kubernetes.io/hostname": "from"}}, False),
    (shapes.cards("to"), {"requests": {"cpu": 33}}, False),
    (shapes.cards("to"), {"requests": {"memory": "300Gi"}}, False),
])
def test_a_pod_moves_only_where_it_could_run(target, spec, moves):
    cpu_pod = running("to", count=0, requests={"cpu": 32, "memory": "256Gi"})
    static_pod = owned(running("to", count=2), "Node")
    assert freed(shapes.cards("from"), running("from", **spec), target, static_pod, cpu_pod) == ["from"] * moves


@pytest.mark.parametrize("ns, expected", [("a", ["n0"]), ("b", [])])
def test_packing_creates_no_sharing_across_namespaces(ns, expected):
    assert freed(shapes.disguised("n0"), shapes.disguised("n1"), running("n0"), running("n1", ns)) == expected


@pytest.mark.parametrize("zone, expected", [("a", []), (None, ["n0"])])
def test_packing_moves_no_pod_away_from_its_volume(zone, expected):
    mover = running("n0")
    mover["spec"]["volumes"] = storage.mounts("data")
    assert freed(storage.in_zone(shapes.cards("n0"), "a"), shapes.cards("n1"), mover,
                 owned(running("n1", count=2), "Node"), *storage.bound("data", zone, mover["metadata"]["namespace"])) == expected


@pytest.mark.parametrize("selector, moves", [({}, False), ({N + "gpu.slices.gi": "1"}, True)])
def test_packing_moves_several_slices_only_if_the_pod_selects_them(selector, moves):
    pods = [running(node, count=2, nodeSelector=selector) for node in "mn"]
    assert bool(freed(shapes.single("m"), shapes.single("n"), *pods)) == moves


def test_a_failed_drain_takes_no_capacity():
    assert freed(*map(shapes.cards, ["n0", "n1", "n2"]), running("n0", count=2), running("n1", count=4),
                 owned(running("n0", requests={"cpu": 64}), "Node"),
                 running("n2", count=4, requests={"cpu": 1})) == ["n1"]


def test_moves_empty_the_freed_nodes_and_overfill_none():
    rng = random.Random(1)
    names = [f"n{i}" for i in range(60)]
    pods = [running(name, count=rng.choice([1, 2, 4])) for name in names for _ in range(rng.randrange(3))]
    rows = assess(*map(shapes.cards, names), *pods)["packing"]["freed"]
    targets = {move["name"]: move["to"] for row in rows for move in row["moves"]}
    used = collections.Counter()
    for pod in pods:
        count = int(pod["spec"]["containers"][0]["resources"]["limits"][N + "gpu"])
        used[targets.get(pod["metadata"]["name"], pod["spec"]["nodeName"])] += count
    assert max(used.values()) == 8
    assert {pod["spec"]["nodeName"] for pod in pods} - set(used) == {row["node"] for row in rows}
    assert len(used) <= used.total() / 8 + 2


def test_tenants_guarantee_current_usage_and_can_be_applied(tmp_path):
    snapshot, tenants = tmp_path / "cluster.json", tmp_path / "tenants.yaml"
    snapshot.write_text(as_kubectl_prints([
        shapes.cards("n"), shapes.single("mig"), running("n", "default", count=2), running("mig", "123", count=4),
        running("n", "kube-system"), running("n", "web", count=0), shapes.pod("waiting", {N + "gpu": 1}, "no")]))
    tenants.write_text(ctl("assess", "-f", snapshot, "--tenants").out)
    assert {tenant["spec"]["namespaces"][0]: tenant["spec"]["quota"]["gpuEquivalents"]["guaranteed"]
            for tenant in yaml.safe_load_all(tenants.read_text())} == {"123": "0.572", "default": "2", "no": "0"}
    result = ctl("dry-run", "--snapshot", snapshot, "--apply", tenants, "-f", "-",
                 stdin=json.dumps(shapes.pod("new", {N + "gpu": 5}, "no")))
    assert (result.status, result.err) == (0, ""), result
    assert ctl("assess", "-f", snapshot, "--apply", tenants, "--tenants").out == ""


def resource_quota(ns, hard, name="gpus", **spec):
    return {"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"name": name, "namespace": ns},
            "spec": {"hard": {"requests." + resource: str(most) for resource, most in hard.items()}, **spec}}


def guarantee(guaranteed, lendable, ceiling="unlimited"):
    return {"guaranteed": guaranteed, "lendable": lendable, "ceiling": ceiling}


@pytest.mark.parametrize("items, quotas, said", [
    pytest.param(
        [shapes.disguised("shared"), shapes.mixed("mig", {"1g.10gb": 7}), running("n", count=2), running("n"), running("shared"),
         running("mig", resource="mig-1g.10gb"), running("n", "123"), resource_quota("a", {N + "gpu": 9, "cpu": 4}, "all"),
         resource_quota("a", {N + "gpu": 6, N + "mig-1g.10gb": 4})],
        {"123": {f"{N}gpu/{shapes.H100}": guarantee(1, 1)},
         "a": {N + "gpu": {"ceiling": 6}, f"{N}gpu/{shapes.H100}": guarantee(3, 3), f"{N}gpu/{shapes.A100}": guarantee(1, 0),
               N + "mig-1g.10gb": guarantee(1, 1, 4)}}, "", id="kinds of device"),
    pytest.param(
        [running("n", "kube-system"), running("n", "web", count=0), shapes.pod("waiting", {N + "gpu": 1}, "no"),
         resource_quota("idle", {N + "gpu": 0}), resource_quota("web", {N + "gpu": 1}, scopes=["Terminating"])],
        {"idle": {N + "gpu": {"ceiling": 0}}, "no": {}}, "skipped: web/gpus", id="namespaces without running GPU pods"),
    pytest.param(
        [shapes.cards("sxm", product="NVIDIA-H200"), shapes.cards("nvl", product="NVIDIA-H200-NVL"), running("sxm"), running("nvl")],
        {"a": {N + "gpu/NVIDIA-H200": guarantee(2, 2), N + "gpu/NVIDIA-H200-NVL": guarantee(1, 1)}}, "no ceiling",
        id="one model's name within another's"),
    pytest.param(
        [shapes.single("small"), shapes.single("a100", product=shapes.A100), running("n"), running("small", count=2), running("a100")],
        {"a": {f"{N}gpu/{shapes.H100}/whole": guarantee(1, 1), f"{N}gpu/{shapes.H100}/1g.10gb": guarantee(2, 2),
               f"{N}gpu/{shapes.A100}": guarantee(1, 1)}}, "no ceiling", id="the MIG strategy single"),
    pytest.param(
        [shapes.single("small", n=0), running("n")],
        {"a": {f"{N}gpu/{shapes.H100}": guarantee(1, 1)}}, "no ceiling", id="a second kind without devices"),
    pytest.param(
        [shapes.node("bare", {N + "gpu": 4}, {}), running("bare", count=3), resource_quota("a", {N + "gpu": 2})],
        {"a": {N + "gpu": guarantee(2, 2, 2)}}, "undetected", id="an unknown model, above its limit"),
])
def test_recommended_tenants(items, quotas, said, tmp_path):
    snapshot, tenants = tmp_path / "cluster.json", tmp_path / "tenants.yaml"
    snapshot.write_text(as_kubectl_prints([shapes.cards("n"), *items]))
    specs = {ns: {"namespaces": [ns], "quota": quota} for ns, quota in quotas.items()}
    values = ctl("assess", "-f", snapshot, "--values")
    assert yaml.safe_load(values.out) == {"tenants": specs}
    assert said in values.err if said else not values.err
    tenants.write_text(ctl("assess", "-f", snapshot, "--recommended-tenants").out)
    assert {one["metadata"]["name"]: one["spec"] for one in yaml.safe_load_all(tenants.read_text())} == specs
    again = ctl("assess", "-f", snapshot, "--apply", tenants, "--values")
    assert yaml.safe_load(again.out) == {"tenants": {}} and "no namespace needs a tenant" in again.err


def test_recommended_tenants_follow_the_policy(tmp_path):
    card, policy = "example.com/card", tmp_path / "policy.json"
    policy.write_text(json.dumps({"apiVersion": "shikiri.dev/v1", "kind": "Policy", "metadata": {"name": "default"},
                                  "spec": {"resources": {"cards": [card]}}}))
    items = [shapes.node("n", {card: 4}, {}), running("n", count=0, requests={card: 1}), resource_quota("a", {card: 2})]
    result = ctl("assess", "-f", "-", "--policy", policy, "--values", "-o", "json", stdin=as_kubectl_prints(items))
    assert result.json()["tenants"]["a"]["quota"] == {card: guarantee(1, 1, 2)}


def test_input_may_exceed_64_mib():
    result = ctl("assess", "-f", "-", stdin=as_kubectl_prints([shapes.cards("n")]) + " " * (65 << 20))
    assert result.out.startswith("GPU nodes: 1,"), result


@pytest.mark.parametrize("args, stdin, status, words", [
    ([], "", 64, "needs -f"),
    (["-f", "-", "--tenants", "--values"], "", 64, "cannot be combined"),
    (["-f", "-", "--values"], as_kubectl_prints([shapes.cards("n"), resource_quota("a", {N + "gpu": "1.5"})]), 65, "whole number"),
    (["-f", "-"], "", 65, "empty"),
    (["-f", "-"], as_kubectl_prints([]), 65, "no nodes"),
    (["-f", "-"], '{"kind": "List", "items": [', 65, "stdin"),
    (["-f", "-"], "NAME     STATUS\nnode/a   Ready\n", 65, "-o json"),
    (["-f", "-", "-n", "a"], "", 64, "remove -n"),
    (["-f", "-", "--tenants", "out.yaml"], "", 64, "stdout"),
])
def test_bad_input(args, stdin, status, words):
    result = ctl("assess", *args, stdin=stdin)
    assert (result.status, result.out) == (status, "") and words in result.err, result


@pytest.mark.parametrize("size, advertised, expected", [
    ("Standard_NC24ads_A100_v4", 7, "mig-or-time-slicing"), ("p4d.24xlarge", 16, "mig-or-time-slicing"),
    ("p4d.24xlarge", 80, "time-slicing"), ("g5.xlarge", 7, "time-slicing")])
def test_a_cloud_node_that_may_use_mig_is_not_called_time_sliced(size, advertised, expected):
    node = shapes.node("n", {N + "gpu": advertised}, {"node.kubernetes.io/instance-type": size})
    report = assess(node, running("n"), running("n", "b"))
    assert sharing(report) == [("n", expected, ["a", "b"])]
    assert any("MIG" in warning for warning in report["warnings"]) == ("mig" in expected)
