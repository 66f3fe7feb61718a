"""MIG layout plans, sharing modes and presets."""
import json

import pytest
import yaml

import harness
import mig
import shapes
from fake_exporter import Exporter, rows
from harness import API
from live import eventually
from mig import LARGE, SMALL, node
from shapes import N, pod
from test_cli import ctl
from test_privacy import bearer, write_tokens
from test_telemetry import policy


def offline(items, *args, flag="--snapshot"):
    return ctl(*args, flag, "-", stdin=json.dumps({"apiVersion": "v1", "kind": "List", "items": items}))


def running(name, where, count=1):
    return pod(name, {SMALL: count}, "nlp", nodeName=where) | {"status": {"phase": "Running"}}


def replica(name, where, count=1):
    value = running(name, where, count)
    value["metadata"]["ownerReferences"] = [{"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "rs", "controller": True}]
    return value


def labelled(value, key, text):
    value["metadata"]["labels"][key] = text
    return value


def members(n, size, count=1, group="g", ns="vision-train", topology=None, **spec):
    annotations = {"shikiri.dev/pod-group-size": str(size)} | ({"shikiri.dev/pod-group-topology": topology} if topology else {})
    pods = [pod(f"{group}-{i}", {LARGE: count}, ns, annotations=dict(annotations), **spec) for i in range(n)]
    for one in pods:
        one["metadata"]["labels"] = {"shikiri.dev/pod-group": group}
    return pods


def of_kueue(name, resources):
    return pod(name, resources, annotations={"kueue.x-k8s.io/pod-group-name": "k", "kueue.x-k8s.io/pod-group-total-count": "3"})


def relabeled(layout, state="pending"):
    return labelled(labelled(node("a"), mig.LABEL, layout), mig.LABEL + ".state", state)


def zoned(name, zone, layout="small"):
    return labelled(node(name, layout), "zone", zone)


A, B, BIG, WHOLE = node("a"), node("b"), pod("big", {LARGE: 1}), pod("whole", {N + "gpu": 1})
TAINT = {"key": "k", "effect": "NoSchedule"}
FAULT = {"type": "GpuMemWatch", "status": "True"}
ALONE = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [
    {"labelSelector": {}, "topologyKey": "kubernetes.io/hostname"}]}}
PLANS = {
    "empty node first": ([A, B, running("r", "a"), BIG], {}, ["b large 1"]),
    "busy node drains": ([A, running("r", "a"), BIG], {}, ["a large 1"]),
    "replicas keep a slice": ([A, replica("r", "a"), replica("s", "a"), BIG], {}, ["a balanced 1"]),
    "most replicas keep a slice": ([A, *(replica(f"r{i}", "a") for i in range(5)), BIG], {}, ["a balanced 1"]),
    "a replica that fits no layout": ([A, replica("r", "a", 5), BIG], {}, ["a large 1"]),
    "pending pods before replicas": ([A, replica("r", "a"), *(pod(f"p{i}", {LARGE: 1}) for i in range(3))], {}, ["a large 3"]),
    "no drain": ([A, running("r", "a"), BIG], {"drainTimeout": "0s"}, []),
    "fits already": ([A, node("b", "large"), BIG], {}, []),
    "fewest changes": ([A, B, node("c"), *(pod(f"p{i}", {LARGE: 1}) for i in range(5))], {}, ["a large 4", "b large 1"]),
    "one layout for two profiles": ([A, B, BIG, pod("mid", {N + "mig-2g.20gb": 1})], {}, ["a balanced 2"]),
    "no quota": ([A, pod("p", {LARGE: 1}, "broke")], {}, []),
    "quota for some": ([*map(node, "abcde"), *(pod(f"p{i}", {LARGE: 4}) for i in range(5))], {},
                       [f"{name} large 1" for name in "abcd"]),
    "no tenant": ([A, pod("p", {LARGE: 1}, "nobody")], {}, []),
    "isolation": ([A, B, pod("p", {LARGE: 1}, annotations={"shikiri.dev/isolation": "node"})], {}, []),
    "selector": ([A, B, pod("p", {LARGE: 1}, nodeSelector={"kubernetes.io/hostname": "b"})], {}, ["b large 1"]),
    "selector on the layout": ([A, pod("p", {LARGE: 1}, nodeSelector={mig.LABEL: "balanced"})], {}, ["a balanced 1"]),
    "taint": ([A | {"spec": {"taints": [TAINT]}}, BIG], {}, []),
    "cordon": ([A | {"spec": {"unschedulable": True}}, BIG], {}, []),
    "unhealthy": ([A | {"status": A["status"] | {"conditions": [*A["status"]["conditions"], FAULT]}}, BIG], {}, []),
    "cpu": ([A, pod("p", {LARGE: 1, "cpu": 65})], {}, []),
    "anti-affinity": ([A, pod("c", {}, nodeName="a"), pod("p", {LARGE: 1}, affinity=ALONE)], {}, []),
    "anti-affinity to a pod that leaves": ([A, running("r", "a"), pod("p", {LARGE: 1}, affinity=ALONE)], {}, ["a large 1"]),
    "anti-affinity among replicas": ([A, B, *(pod(name, {LARGE: 1}, affinity=ALONE) for name in "pq")], {},
                                     ["a large 1", "b large 1"]),
    "gate": ([A, pod("p", {LARGE: 1}, schedulingGates=[{"name": "g"}])], {}, []),
    "outside the pool": ([labelled(node("a"), "pool", "other"), BIG], {}, []),
    "equal priority keeps it": ([A, BIG, pod("s", {SMALL: 1})], {}, []),
    "equal priority keeps a full node": ([A, running("r", "a", 14), BIG, pod("s", {SMALL: 1})], {}, []),
    "lower priority does not": ([A, BIG, pod("s", {SMALL: 9}, priority=-1)], {}, ["a large 1"]),
    "nor does a pod without quota": ([A, BIG, pod("s", {SMALL: 1}, "broke")], {}, ["a large 1"]),
    "mode change": ([A, WHOLE], {}, []),
    "allowed mode change": ([A, WHOLE], {"allowModeChange": True}, ["a whole 1"]),
    "priority first": ([A, WHOLE, pod("p", {LARGE: 1}, priority=1)], {"allowModeChange": True}, ["a large 1"]),
    "manual change": ([relabeled("large"), B, BIG], {}, []),
    "manual change for some": ([relabeled("large"), B, *(pod(f"p{i}", {LARGE: 1}) for i in range(5))], {}, ["b large 1"]),
    "manual change to an unlisted layout": ([relabeled("custom"), B, BIG], {}, ["b large 1"]),
    "manual change under single": ([labelled(relabeled("large"), N + "mig.strategy", "single"), B, BIG], {}, ["b large 1"]),
    "manual change failed": ([relabeled("large", "failed"), B, BIG], {}, ["b large 1"]),
    "manual change stalled": ([labelled(relabeled("large", "success"), N + "gpu.deploy.dcgm", "paused-for-mig-change"), B, BIG],
                              {}, ["b large 1"]),
    "impossible layout": ([A, BIG], {"layouts": {"large": {LARGE: 5}}}, []),
}


@pytest.mark.parametrize("case", PLANS)
def test_layout_plans(case, tmp_path):
    items, spec, expected = PLANS[case]
    (tmp_path / "d.yaml").write_text(mig.documents(**spec))
    plans = offline(items, "recommend", "layout", "--apply", tmp_path / "d.yaml", "-o", "json").json()["items"]
    assert [f"{plan['node']} {plan['to']} {len(plan['pods'])}" for plan in plans] == expected


GROUP_PLANS = {
    "whole": ([A, B, *members(2, 2, 4)], ["a large 1", "b large 1"]),
    "with a launcher": ([A, of_kueue("p", {LARGE: 2}), of_kueue("q", {LARGE: 2}), of_kueue("launcher", {})], ["a large 2"]),
    "incomplete": ([A, *members(1, 8)], []),
    "members disagree": ([A, members(1, 2)[0], members(2, 3)[1]], []),
    "one member would not fit": ([A, B, *members(3, 3, 4)], []),
    "one member fits already": ([A, node("b", "large"), *members(2, 2, 4)], ["a large 1"]),
    "the next group gets the nodes": ([A, B, *members(3, 3, 4, priority=1), *members(2, 2, 3, "h")], ["a large 1", "b large 1"]),
    "so does a single pod": ([A, *members(2, 2, 4, priority=1), pod("mid", {N + "mig-2g.20gb": 1})], ["a balanced 1"]),
    "no zone has room": ([zoned("a", "x"), zoned("b", "y"), *members(2, 2, 4, topology="zone")], []),
    "the second zone has room": ([zoned("a", "x"), zoned("b", "y"), zoned("c", "y"), *members(2, 2, 4, topology="zone")],
                                 ["b large 1", "c large 1"]),
    "the zone of a running member": ([zoned("a", "x"), zoned("b", "y"), zoned("c", "y", "large"),
                                      members(1, 2, 4, topology="zone", nodeName="c")[0], members(2, 2, 4, topology="zone")[1]],
                                     ["b large 1"]),
}


@pytest.mark.parametrize("case", GROUP_PLANS)
def test_layouts_change_only_for_a_group_that_would_start(case, make_daemon, tmp_path):
    items, expected = GROUP_PLANS[case]
    (tmp_path / "d.yaml").write_text(mig.documents())
    here = offline(items, "recommend", "layout", "--apply", tmp_path / "d.yaml", "-o", "json").json()["items"]
    for plans in here, mig.changes(make_daemon(items, mig.documents())):
        assert [f"{plan['node']} {plan['to']} {len(plan['pods'])}" for plan in plans] == expected


def test_a_plan_shows_in_the_api_the_cli_and_the_explanation(make_daemon):
    daemon = make_daemon([A, BIG], mig.documents())
    command = "kubectl label node a nvidia.com/mig.config=large --overwrite"
    assert mig.changes(daemon) == [{"node": "a", "from": "small", "to": "large", "state": "planned", "step": "planned",
                                    "pods": ["vision-train/big"], "blockedBy": [], "command": command}]
    for args in (["recommend", "layout"], ["explain", "pod", "vision-train/big"]):
        assert command in ctl(*args, server=daemon.admin.url).out
    assert 'shikiri_repartitions{state="planned"} 1' in daemon.admin.get("/metrics").text
    assert mig.changes(make_daemon([A, BIG], mig.documents(), args=["--repartition", "off"])) == []


def test_the_daemon_plans_for_replicas(make_daemon):
    daemon = make_daemon([A, replica("r", "a"), BIG], mig.documents())
    assert [change["to"] for change in mig.changes(daemon)] == ["balanced"]


@pytest.mark.parametrize("state", ["success", "failed", "pending"])
def test_a_stalled_mig_manager_has_a_remedy(make_daemon, state):
    stalled = labelled(labelled(node("a"), mig.LABEL + ".state", state), N + "gpu.deploy.device-plugin", "paused-for-mig-change")
    stalled["status"]["allocatable"][SMALL] = "0"
    server = make_daemon([stalled, pod("p", {SMALL: 1})], mig.documents()).admin.url
    remedy = "kubectl delete pod -A -l app=nvidia-mig-manager --field-selector spec.nodeName=a"
    for args in (["explain", "pod", "vision-train/p"], ["doctor"]):
        out = ctl(*args, server=server).out
        assert (remedy in out) == (state != "pending" and args == ["doctor"])
        assert state == "pending" or "few minutes" not in out


def test_a_paused_nvsm_is_no_stalled_mig_manager(make_daemon):
    reverted = labelled(labelled(node("a"), mig.LABEL + ".state", "success"), N + "gpu.deploy.nvsm", "paused-for-mig-change")
    server = make_daemon([reverted], mig.documents()).admin.url
    assert "ready" in ctl("get", "nodes", server=server).out.split()
    assert "MigManagerStalled" not in ctl("doctor", server=server).out


def test_advice_says_that_it_ignores_the_named_cluster(make_daemon):
    server = make_daemon([A, BIG], mig.documents()).admin.url
    for args in (["explain", "pod", "vision-train/big"], ["doctor"], ["recommend", "layout"]):
        assert ctl(*args, "--server", server).err.count("use your current context") == 1, args
        assert "current context" not in ctl(*args, server=server).err


def test_tenants_see_only_their_pods(make_daemon, tmp_path):
    write_tokens(tmp_path / "tokens", {"vera": [], "stranger": []})
    daemon = make_daemon([A, BIG, running("r", "a"), running("s", "a")], mig.documents(),
                         args=["--auth", "token", "--token-file", str(tmp_path / "tokens")])
    plan, = daemon.admin.get(API + "/repartitions", **bearer("vera")).json()["items"]
    assert (plan["pods"], plan["blockedBy"]) == (["vision-train/big"], ["others"])
    assert daemon.admin.get(API + "/repartitions", **bearer("stranger")).json()["items"] == []


@pytest.mark.parametrize("layouts", [{}, {"a b": {LARGE: 1}}, {"a": {}}, {"a": {LARGE: 0}}, {"a": {"cpu": 1}}])
def test_invalid_layouts_are_rejected(layouts, tmp_path):
    (tmp_path / "d.yaml").write_text(mig.documents(layouts=layouts))
    result = offline([A], "recommend", "layout", "--apply", tmp_path / "d.yaml")
    assert result.status == 65 and "/spec/layouts" in result.err


@pytest.mark.parametrize("words, expected", [
    ("training H100 --memory 70", "exclusive gpu 1"), ("inference H100 --memory 161 --slo", "exclusive gpu 3"),
    ("inference h100 --memory 16Gi --slo", "mig mig-1g.20gb 1"), ("training A100 --memory 39 --untrusted", "mig mig-3g.40gb 1"),
    ("notebook A100-40GB --untrusted", "mig mig-1g.5gb 1"), ("inference NVIDIA-L40S --slo", "exclusive gpu 1"),
    ("training T4 --memory 7.5", "mps gpu.shared 1"), ("notebook X9 --gpu-memory 8", "time-slicing gpu.shared 1"),
    ("notebook RTX4090 --memory 13", "exclusive gpu 1"), ("notebook rtxA6000 --memory 13", "time-slicing gpu.shared 1"),
    ("inference B200 --memory 22 --slo", "mig mig-1g.45gb 1"), ("inference B200 --memory 20.5 --slo", "mig mig-1g.23gb 1"),
    ("inference H200 --memory 17 --slo", "mig mig-1g.35gb 1"), ("inference B300 --memory 31 --slo", "mig mig-1g.67gb 1"),
    ("training A100 --memory 40 --untrusted", "exclusive gpu 1"), ("training H100 --memory 80", "exclusive gpu 2"),
    ("training L4 --memory 12", "exclusive gpu 1"), ("training X9 --gpu-memory 16 --memory 15", "exclusive gpu 2"),
])
def test_sharing_modes(words, expected):
    workload, model, *more = words.split()
    advice = ctl("recommend", "sharing", "--workload", workload, "--model", model, *more, "-o", "json").json()
    assert f"{advice['mode']} {advice['resource'].removeprefix(N)} {advice['count']}" == expected
    if "shared" in expected:
        config = yaml.safe_load(advice["operatorValues"])["devicePlugin"]["config"]["data"][advice["mode"]]
        assert [mode["renameByDefault"] for mode in yaml.safe_load(config)["sharing"].values()] == [True]
        assert f"NVIDIA_RESOURCE_NAMES={advice['resource']}" in advice["operatorValues"]


@pytest.mark.parametrize("flags, mode, warns", [
    ([], "mps", True), (["--mig-strategy", "single"], "mps", False), (["--mig-strategy", "mixed"], "time-slicing", False)])
def test_mps_is_not_for_the_mixed_strategy(flags, mode, warns):
    printed = ctl("recommend", "sharing", "--workload", "training", "--model", "L40S", "--memory", 10, *flags).out
    assert printed.startswith(f"Mode: {mode} ") and ("mps:" in printed) == (mode == "mps")
    assert ("MPS stops the device plugin" in printed) == warns and "apply to all nodes" in printed
    assert ("does not work under" in printed) == ("mixed" in flags)


@pytest.mark.parametrize("memory, replicas", [(11.2, 4), (12, 3), (15, 2)])
def test_replicas_divide_the_memory_that_the_gpu_really_has(memory, replicas):
    advice = ctl("recommend", "sharing", "--workload", "training", "--model", "L40S", "--memory", memory, "-o", "json").json()
    assert advice["perGpu"] == replicas


@pytest.mark.parametrize("memory, layout", [(8, "all-1g.10gb"), (70, "all-disabled")])
def test_under_the_single_strategy_a_selector_picks_the_size(memory, layout):
    advice = ctl("recommend", "sharing", "--workload", "inference", "--model", "H100", "--slo", "--memory", memory,
                 "--mig-strategy", "single", "-o", "json").json()
    assert (advice["resource"], advice["nodeSelector"]) == (N + "gpu", {mig.LABEL: layout})
    assert "mixed" not in advice["operatorValues"]


def test_under_the_single_strategy_explain_selects_the_profile(make_daemon):
    nodes = [shapes.single("small"), shapes.cards("whole", 1), shapes.single("large", "3g.40gb", 4)]
    server = make_daemon([*nodes, BIG], mig.documents()).admin.url
    first = ctl("explain", "pod", "vision-train/big", "-o", "json", server=server).json()["unblockers"][0]
    assert f"with a nodeSelector for {N}gpu.product={shapes.H100}-MIG-3g.40gb: free now on large" in first["text"]
    assert f'"nodeSelector":{{"{N}gpu.product":"{shapes.H100}-MIG-3g.40gb"}}' in first["command"]


@pytest.mark.parametrize("others, advice", [
    ([shapes.single("b")], f"Keep {N}gpu and select nodes with {N}gpu.product={shapes.H100}-MIG-1g.10gb:"),
    ([], f"Have a node partitioned into 1g.10gb, keep {N}gpu"), ([B], f"Request {SMALL}:"),
])
def test_under_the_single_strategy_waste_names_a_request_that_works(make_daemon, others, advice):
    page = rows(0, "nlp/r", PROF_GR_ENGINE_ACTIVE=0.09, DEV_FB_USED=2500).replace("{", '{GPU_I_PROFILE="3g.40gb",GPU_I_ID="1",')
    cluster = [shapes.single("a", "3g.40gb", 2), *others, pod("r", {N + "gpu": 1}, "nlp", nodeName="a")]
    with Exporter({"a": page}) as exporter:
        daemon = make_daemon(cluster, mig.documents(), policy("idle: {after: 0s}"), exporter.flags())
        item, = eventually(lambda: daemon.admin.get(API + "/waste").json()["items"], "an oversized pod")
    assert item["action"].startswith(advice)


@pytest.mark.parametrize("words", ["--mig-strategy none", "--model X9", "--model NVIDIA", "--memory nan", "--memory 8Mi", "--workload web", "--apply x"])
def test_sharing_rejects_bad_options(words):
    result = ctl("recommend", "sharing", "--workload", "training", "--model", "T4", *words.split())
    assert result.status == 64 and words.split()[0] in result.err


@pytest.mark.parametrize("gpus, preset", [(7, "small"), (8, "medium"), (32, "medium"), (33, "large"), (128, "large"), (129, "xlarge")])
def test_presets_count_physical_gpus(gpus, preset):
    files = harness.ROOT / "policies/presets" / preset
    result = offline([A, shapes.single("s"), shapes.time_sliced("t"), shapes.cards("c", gpus - 6)], "recommend", "preset",
                     "--policy", files / "policy.yaml", "--apply", files / "bands.yaml", "-o", "json")
    assert (result.json()["gpus"], result.json()["preset"], result.err) == (gpus, preset, "")


@pytest.mark.parametrize("node, gpus", [
    (shapes.mixed("n", {"2g.20gb": 24}, 8), 8), (shapes.single("n", "2g.20gb", 24), 8), (shapes.time_sliced("n", 3), 3),
    (shapes.node("n", {N + "gpu": 4}, {}), 4), (shapes.node("n", {}, {}), 0),
    (shapes.mixed("n", {"1g.10gb": 16, "2g.20gb": 8, "3g.40gb": 8}, 0), 8),  # No label counts these.
    (shapes.mixed("n", {"3g.40gb": 16}, 0), 8), (shapes.mixed("n", {"2g.20gb": 3}, 0), 1),
    (shapes.mixed("n", {"9g.99gb": 7}, 2), 2), (shapes.node("n", {N + "gpu": 4}, shapes.gpu_labels(shapes.H100, 2)), 4),
])
def test_a_node_states_its_physical_gpus(make_daemon, node, gpus):
    assert make_daemon([node]).admin.get(API + "/nodes/n").json()["status"]["gpus"] == gpus
