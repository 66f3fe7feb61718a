"""Node scoring through the daemon: its inputs, its explanations, and packing.narrow."""
import json

import pytest

import shapes
from harness import API
from test_cli import ctl
from test_decisions import ask, decisions, replay
from test_dry_run_decisions import replica
from test_node_pools import pool
from town import labelled, listed

GPU = "nvidia.com/gpu"
TENANT = json.dumps(shapes.tenant("vision", ["vision-train"]))
NODES = [shapes.cards("a100", product=shapes.A100), shapes.cards("h100")]
NAMES = ["a100", "h100"]
ON_A100 = {"nodeSelector": {f"{GPU}.product": shapes.A100}}
SPREAD = {"topologySpreadConstraints": [{"topologyKey": "zone", "whenUnsatisfiable": "ScheduleAnyway"}]}
PREFERS_H100 = {"affinity": {"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [
    {"weight": 1, "preference": {"matchFields": [{"key": "metadata.name", "operator": "In", "values": ["h100"]}]}}]}}}


def policy(**packing):
    return json.dumps({"apiVersion": "shikiri.dev/v1", "kind": "Policy", "metadata": {"name": "p"},
                       "spec": {"packing": packing}})


def scores(daemon, names=NAMES, **spec):
    answer = daemon.extender.post("/scheduler/v1/prioritize", shapes.args(shapes.pod("any", {GPU: 1}, **spec), names))
    return {one["Host"]: one["Score"] for one in answer.json()}


def create(daemon, name, gpus=1, **spec):
    pod = shapes.pod(name, {GPU: gpus}, **spec)
    assert daemon.admin.post(API + "/emulate/pods", pod).status == 201
    return pod


def bind(daemon, pod, node):
    assert daemon.extender.post("/scheduler/v1/bind", shapes.binding(pod, node)).json() == {"Error": ""}


def passed(daemon, pod):
    return json.loads(ask(daemon, pod, NAMES))["NodeNames"]


def test_pinned_pods_count_from_snapshot_emulation_and_bind(make_daemon):
    daemon = make_daemon([*NODES, shapes.pod("old", {GPU: 2}, nodeName="a100", **ON_A100)], TENANT)
    create(daemon, "foreign", nodeName="a100", **ON_A100)
    assert scores(daemon)["a100"] == 10
    bind(daemon, create(daemon, "new", **ON_A100), "a100")
    assert scores(daemon)["h100"] == 10
    daemon.admin.delete(API + "/emulate/pods/vision-train/old")
    assert scores(daemon)["a100"] == 10


def test_pinned_pods_count_after_a_restart(world):
    world.api.create_all([shapes.cards("l40s", product="NVIDIA-L40S"), shapes.cards("h100")])
    daemon = world.start(documents=TENANT)
    daemon.bind(world.pod("pinned", {GPU: 4}, nodeSelector={f"{GPU}.product": "NVIDIA-L40S"}), "l40s")
    assert scores(daemon, ["h100", "l40s"]) == {"h100": 10, "l40s": 9}
    daemon.restart()
    assert scores(daemon, ["h100", "l40s"]) == {"h100": 10, "l40s": 9}


@pytest.mark.parametrize("labels", [{}, {"serving.kserve.io/inferenceservice": "web"}])
def test_services_count_after_a_bind_and_a_restart(world, labels):
    names, share = ["jobs", "services"], {GPU + ".shared": 1}
    world.api.create_all([shapes.time_sliced(name) for name in names])
    for name in "ab":
        world.running(name, "jobs", share)
    daemon = world.start(documents=TENANT)
    daemon.bind(world.api.create(labelled(replica(shapes.pod("web", share)), **labels)), "services")
    for _ in range(2):
        pod, = daemon.admin.post(API + "/dry-runs", shapes.pod("any", share)).json()["pods"]
        assert (pod["node"], pod["decidedBy"]["term"]) == ("services", "servicePeers")
        daemon.restart()


SERVER = {"containers": [{"name": "main", "image": "web", "resources": {"limits": {GPU + ".shared": 1}}}]}


@pytest.mark.parametrize("service", [
    {},
    {"apiVersion": "serving.kserve.io/v1beta1", "kind": "InferenceService", "spec": {"predictor": {"minReplicas": 6, **SERVER}}},
    {"apiVersion": "serving.kserve.io/v1alpha1", "kind": "LLMInferenceService", "spec": {"replicas": 6, "template": SERVER}},
    {"apiVersion": "serving.knative.dev/v1", "kind": "Service",
     "spec": {"template": {"metadata": {"annotations": {"autoscaling.knative.dev/min-scale": "6"}}, "spec": SERVER}}},
])
def test_a_dry_run_counts_its_own_services_and_omits_the_term_without_any(make_daemon, service):
    share = {GPU + ".shared": 1}
    daemon = make_daemon([*map(shapes.time_sliced, "ab"), *(shapes.pod(name, share, nodeName=name) for name in "ab")], TENANT)
    assert "servicePeers" not in daemon.admin.post(API + "/dry-runs", shapes.pod("any", share)).text
    manifest = json.loads(listed(shapes.deployment("web", 6, share, "vision-train") | service, shapes.pod("notebook", share)))
    *services, notebook = daemon.admin.post(API + "/dry-runs", manifest).json()["pods"]
    assert {pod["node"] for pod in services} == {"a", "b"} - {notebook["node"]}
    assert notebook["decidedBy"]["term"] == "servicePeers"


def test_dra_nodes_are_scored_by_price_and_packed(make_daemon):
    cheap = {"product": "NVIDIA L40S", "memory": "46068Mi"}
    devices = {"h100": {}, "l40s-1": cheap, "l40s-2": cheap}
    cluster = [shapes.device_class()]
    for name, kind in devices.items():
        cluster += [shapes.node(name, {}, {}), shapes.resource_slice(name, [shapes.device(i, **kind) for i in range(2)])]
    daemon = make_daemon(cluster, TENANT)
    report = daemon.admin.post(API + "/dry-runs", shapes.deployment("d", 3, {GPU: 1}, "vision-train")).json()
    first, second, third = report["pods"]
    assert first["node"] == second["node"] != third["node"] != "h100"
    assert third["decidedBy"]["term"] == "price"


def test_preferences_are_honored_unless_the_policy_ignores_them(make_daemon):
    many = [f"n-{i}" for i in range(12)]
    daemon = make_daemon(NODES + [shapes.cards(name) for name in many], TENANT)
    assert scores(daemon, ["missing", *many], **SPREAD) == dict.fromkeys(many, 10)
    assert scores(daemon, **PREFERS_H100) == {"h100": 10, "a100": 9}
    daemon = make_daemon(NODES, TENANT, policy(preferences="ignore"))
    assert scores(daemon, **SPREAD) == scores(daemon, **PREFERS_H100) == {"a100": 10, "h100": 9}


def test_a_pod_with_tied_scores_holds_no_shared_pool(make_daemon):
    daemon = make_daemon([shapes.time_sliced(name) for name in NAMES], shapes.ALL_LENT)
    stranger = shapes.pod("other", {GPU + ".shared": 1}, "nlp")
    for name, spec, left in ("tied", SPREAD, 2), ("packed", {}, 1):
        pod = shapes.pod(name, {GPU + ".shared": 1}, **spec)
        daemon.admin.post(API + "/emulate/pods", pod)
        assert passed(daemon, pod) == NAMES
        assert len(passed(daemon, stranger)) == left


def test_narrow_applies_to_the_first_attempt_and_is_replayed(make_daemon):
    daemon = make_daemon(NODES, TENANT, policy(narrow=True))
    pod = create(daemon, "p")
    answers = [ask(daemon, pod, NAMES) for _ in range(2)]
    assert [json.loads(answer)["NodeNames"] for answer in answers] == [["a100"], NAMES]
    assert [replay(daemon, one).body for one in reversed(decisions(daemon))] == answers
    volume = {"volumes": [{"name": "v", "persistentVolumeClaim": {"claimName": "c"}}]}
    for i, spec in enumerate([SPREAD, PREFERS_H100, volume]):
        assert passed(daemon, create(daemon, f"p-{i}", **spec)) == NAMES
    assert passed(daemon, shapes.pod("unknown", {GPU: 1})) == NAMES
    assert list(json.loads(ask(daemon, create(daemon, "huge", 9), NAMES))["FailedAndUnresolvableNodes"]) == NAMES


@pytest.mark.parametrize("narrow, mode", [(False, "enforce"), (True, "advise")])
def test_narrow_needs_the_policy_and_enforce_mode(make_daemon, narrow, mode):
    daemon = make_daemon(NODES, TENANT, policy(narrow=narrow), ["--mode", mode])
    assert passed(daemon, create(daemon, "p")) == NAMES


def test_dry_run_and_explain_show_the_deciding_term(make_daemon):
    daemon = make_daemon(NODES, TENANT)
    pod = create(daemon, "p")
    outputs = [ctl("dry-run", "-f", "-", server=daemon.admin.url, stdin=json.dumps(shapes.pod("q", {GPU: 1})))]
    ask(daemon, pod, NAMES)
    outputs.append(ctl("explain", "pod", "vision-train/p", server=daemon.admin.url))
    bind(daemon, pod, "a100")
    outputs.append(ctl("explain", "pod", "vision-train/p", server=daemon.admin.url))
    for done in outputs:
        assert "a100 ranks above h100: its GPU model is cheaper" in done.out
        assert "price 3500 4500 decides" in " ".join(done.out.split())


@pytest.mark.parametrize("general, rows", [
    (shapes.H100, ["nodePool -1 0 decides", "waste 6 6"]),
    (shapes.A100, ["nodePool 0 -1", "waste 6 6"]),
])
def test_terms_are_paired_when_only_one_node_has_a_node_pool(make_daemon, general, rows):
    daemon = make_daemon([shapes.cards("general", product=general), labelled(shapes.cards("owned"), owner="lab")],
                         listed(json.loads(TENANT), pool(tenants=["vision"])))
    ask(daemon, create(daemon, "p"), ["general", "owned"])
    printed = ctl("explain", "pod", "vision-train/p", "-o", "wide", server=daemon.admin.url).out
    assert set(rows) <= {" ".join(line.split()) for line in printed.splitlines()}, printed
