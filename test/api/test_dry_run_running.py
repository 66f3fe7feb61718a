"""A dry run leaves running pods where they are, and tries each kind's own strategy."""
import itertools
import json
import re
import subprocess

import pytest

import harness
import shapes
from test_cli import CTL, ctl
from test_dra_devices import running as with_device
from test_dry_run import plan
from test_dry_run_decisions import GPU, owned, replica
from test_dry_run_rollouts import evicting, service
from town import MINE, documents, priority_class, running

HIGH = priority_class("high", 100)
CONTAINER = {"name": "main", "image": "cuda", "resources": {"limits": {GPU: "1"}}}
SPEC = {"priorityClassName": "high", "containers": [CONTAINER]}
KSERVE = {"serving.kserve.io/inferenceservice": "web", "pod-template-hash": "aaa"}


def listing(*items):
    return {"apiVersion": "v1", "kind": "List", "items": list(items)}


def custom(api_version, kind, spec, **metadata):
    return {"apiVersion": api_version, "kind": kind, "metadata": {"name": "web", "namespace": MINE, **metadata}, "spec": spec}


def job(name, n, gpus, **spec):
    template = shapes.deployment(name, n, {GPU: gpus})["spec"]["template"]
    template["spec"] |= spec
    return custom("batch/v1", "Job", {"parallelism": n, "completions": n, "template": template}, name=name)


def job_pods(*nodes, gpus=1):
    return [owned(running(f"old-{i}", {GPU: gpus}, node), "Job", "old") for i, node in enumerate(nodes)]


def other_job(gpus, node="a"):
    return running(f"job-{node}", {GPU: gpus}, node, ns="nlp") | {"status": {"phase": "Running"}}


def rows(report):
    return [(row["verdict"], row["node"], row.get("exists", False)) for row in report["pods"]]


# --- jobs ---

@pytest.mark.parametrize("order", [1, -1])
def test_a_running_job_is_not_packed_anew(make_daemon, order):
    daemon = make_daemon([shapes.cards("a"), shapes.cards("b"), *job_pods("a", "a", "b", "b")], documents())
    report = plan(daemon, listing(*[job("old", 4, 1), job("new", 1, 8)][::order]))
    assert sorted(rows(report)) == [("Fits", node, True) for node in "aabb"] + [("NoFit", "", False)]


@pytest.mark.parametrize("manifest, expected", [
    (job("old", 1, 1), [("Fits", "a", True)]),
    (job("old", 2, 2), [("Fits", "a", True), ("Fits", "a", False)]),
    (job("old", 1, 3), [("Fits", "a", False)]),
    (job("old", 1, 6), [("QuotaExceeded", "", False)]),
    (job("old", 1, 2, nodeSelector={"zone": "none"}), [("NoFit", "", False)]),
], ids=["less", "more pods", "more GPUs", "quota", "selector"])
def test_a_job_stays_only_if_it_asks_for_no_more(make_daemon, manifest, expected):
    daemon = make_daemon([shapes.cards("a"), *job_pods("a", gpus=2)], documents({GPU: {"guaranteed": 5, "ceiling": 5}}))
    assert rows(plan(daemon, manifest)) == expected


@pytest.mark.parametrize("completions, expected", [(2, "Fits"), (3, "NoFit")])
def test_a_job_at_its_end_starts_no_further_pod(make_daemon, completions, expected):
    pods = job_pods("a", "a")
    pods[1]["status"]["phase"] = "Succeeded"
    manifest = job("old", 2, 1)
    manifest["spec"]["completions"] = completions
    assert plan(make_daemon([shapes.cards("a"), other_job(7), *pods], documents()), manifest)["verdict"] == expected


def test_the_cli_does_not_say_that_it_would_schedule_such_a_pod(make_daemon):
    daemon = make_daemon([shapes.cards("a"), *job_pods("a")], documents())
    result = ctl("dry-run", "--exit-code", "-f", "-", server=daemon.admin.url, stdin=json.dumps(job("old", 1, 1)))
    assert result.status == 0 and "keeps running unless it is recreated" in result.out and "would be scheduled" not in result.out


def test_a_completed_pod_that_is_gone_takes_no_room(make_daemon):
    daemon = make_daemon([shapes.cards("a"), *job_pods("a", gpus=4)], documents())
    assert rows(plan(daemon, listing(job("old", 2, 4), job("new", 1, 4))))[-1][0] == "Fits"


@pytest.mark.parametrize("cpus", [(20, 2), (2, 20)], ids=["large first", "small first"])
def test_a_small_role_does_not_take_a_large_roles_pod(make_daemon, cpus):
    def role(cpu):
        return {"template": {"spec": shapes.pod("p", {GPU: 1, "cpu": cpu})["spec"]}}

    manifest = custom("kubeflow.org/v1", "PyTorchJob", {"pytorchReplicaSpecs": {"Master": role(1), "Worker": role(19)}})
    pods = [owned(running(f"old-{i}", {GPU: 1, "cpu": cpu}, "a"), "PyTorchJob", "web") for i, cpu in enumerate(cpus)]
    assert rows(plan(make_daemon([shapes.cards("a"), *pods], documents()), manifest)) == [("Fits", "a", True)] * 2


@pytest.mark.parametrize("count, exists", [(1, True), (2, False)])
def test_a_job_with_a_claim_stays_only_if_that_asks_for_no_more(make_daemon, count, exists):
    pod, claim = with_device("old-0", "a", "gpu-0")
    pod["metadata"]["namespace"] = claim["metadata"]["namespace"] = MINE
    cluster = [shapes.device_class(), shapes.node("a", {}, {}), shapes.resource_slice("a", [*map(shapes.device, range(4))]), owned(pod, "Job", "old"), claim]
    manifest = job("old", 1, 0, resourceClaims=[{"name": "c", "resourceClaimName": "c"}])
    assert rows(plan(make_daemon(cluster, documents()), listing(shapes.claim("c", MINE, count=count), manifest))) == [("Fits", "a", exists)]


# --- services ---

def replicas(*nodes, resource=GPU):
    pods = [replica(running(f"web-{i}", {resource: 1}, node, priority=100)) for i, node in enumerate(nodes)]
    for one in pods:
        one["metadata"]["labels"]["app"] = "web"
    return pods


@pytest.mark.parametrize("n", [3, 4])
def test_a_service_gets_its_own_places_back(make_daemon, n):
    daemon = make_daemon([shapes.cards("a"), shapes.cards("b"), HIGH, *replicas("a", "b", "b")], documents())
    report = plan(daemon, listing(job("new", 1, 8), service(replicas=n)))
    assert [row[:2] for row in rows(report)[:4]] == [("NoFit", ""), ("Fits", "a"), ("Fits", "b"), ("Fits", "b")]


def test_each_pod_of_a_stateful_set_keeps_its_node(make_daemon):
    pods = [owned(running(f"web-{i}", {GPU: 1}, node, priority=100), "StatefulSet", "web", {"app": "web"}) for i, node in enumerate("bba")]
    report = plan(make_daemon([shapes.cards("a"), shapes.cards("b"), HIGH, *pods], documents()), service(replicas=3) | {"kind": "StatefulSet"})
    assert [row["node"] for row in report["pods"]] == list("bba")


def test_the_extra_pod_of_a_rollout_in_progress_stays(make_daemon):
    pods = replicas("a", "a", "a")
    replica(pods[2], revision="bbb")["metadata"]["labels"]["app"] = "web"
    report = plan(make_daemon([shapes.cards("a"), HIGH, *pods], documents()), listing(service(replicas=2), job("new", 1, 6)))
    assert rows(report)[-1][0] == "NoFit"


@pytest.mark.parametrize("nodes, expected", [("aaaa", "NoFit"), ("aabb", "Fits")])
def test_a_new_spread_rule_is_a_change_that_others_see(make_daemon, nodes, expected):
    """The Job needs all that is free on b."""
    manifest = service()
    manifest["spec"]["template"]["spec"]["topologySpreadConstraints"] = [
        {"maxSkew": 1, "topologyKey": "nvidia.com/gpu.count", "whenUnsatisfiable": "DoNotSchedule", "labelSelector": {"matchLabels": {"app": "web"}}}]
    new = job("new", 1, 5 - nodes.count("b"), nodeSelector={"nvidia.com/gpu.count": "5"})
    daemon = make_daemon([shapes.cards("a"), shapes.cards("b", 5), HIGH, *replicas(*nodes)], documents())
    assert rows(plan(daemon, listing(manifest, new)))[-1][0] == expected


def test_an_unchanged_service_keeps_its_checks(make_daemon):
    daemon = make_daemon([shapes.cards("a"), HIGH, *replicas("a", "a")], documents({GPU: {"ceiling": 1}}))
    assert plan(daemon, service(replicas=2))["verdict"] == "QuotaExceeded"


def test_a_changed_service_is_refused_for_trust(make_daemon):
    shared = "nvidia.com/gpu.shared"
    cluster = [shapes.cards("a"), shapes.time_sliced("s"), HIGH, *replicas("a"), running("theirs", {shared: 1}, "s", ns="nlp", priority=100)]
    assert plan(make_daemon(cluster, documents()), service(replicas=1, requests={shared: 1}))["pods"][0]["code"] == "TrustBoundary"


@pytest.mark.parametrize("label, expected", [("web", "NoFit"), ("new", "Fits")])
def test_a_new_label_is_a_change_that_others_see(make_daemon, label, expected):
    manifest, follower = service(replicas=1), job("new", 1, 1, affinity={"podAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [
        {"topologyKey": "nvidia.com/gpu.count", "labelSelector": {"matchLabels": {"role": "new"}}}]}})
    manifest["spec"]["template"]["metadata"]["labels"] |= {"role": label} if label == "new" else {}
    assert rows(plan(make_daemon([shapes.cards("a"), HIGH, *replicas("a")], documents()), listing(manifest, follower)))[1][0] == expected


def test_an_unchanged_service_is_blamed_for_its_own_surge(make_daemon):
    """One GPU is free. The changed service would get it alone, in either order of the manifests."""
    other = replica(running("other-0", {GPU: 1}, "a", priority=100), "other")
    daemon = make_daemon([shapes.cards("a"), HIGH, *replicas("a"), other, other_job(5)], documents())
    for order in (1, -1):
        assert evicting(plan(daemon, listing(*[service(replicas=1), service("other", 1)][::order]))) == ["web"]


def inference_service(predictor=None, canary=None, **metadata):
    model = {"modelFormat": {"name": "huggingface"}, "resources": CONTAINER["resources"]}
    spec = {"predictor": {"minReplicas": 2, "priorityClassName": "high", "model": model, **(predictor or {})}}
    return custom("serving.kserve.io/v1beta1", "InferenceService", spec | ({"canary": canary} if canary else {}), **metadata)


def pods_of(kind, name, labels=None, n=2):
    return [owned(running(f"old-{i}", {GPU: 1}, "a", priority=100), kind, name, dict(labels or {})) for i in range(n)]


def test_an_autoscaled_service_keeps_its_further_pods(make_daemon):
    daemon = make_daemon([shapes.cards("a"), HIGH, *pods_of("ReplicaSet", "web-aaa", KSERVE, 5)], documents())
    assert [rows(plan(daemon, listing(inference_service(), job("new", 1, gpus))))[-1][0] for gpus in (3, 4)] == ["Fits", "NoFit"]


def test_no_more_pods_stay_than_its_maximum(make_daemon):
    daemon = make_daemon([shapes.cards("a"), HIGH, *pods_of("ReplicaSet", "web-aaa", KSERVE, 5)], documents())
    assert [rows(plan(daemon, listing(inference_service({"maxReplicas": 3}), job("new", 1, gpus))))[-1][0] for gpus in (5, 6)] == ["Fits", "NoFit"]


@pytest.mark.parametrize("autoscales, expected", [(True, "NoFit"), (False, "Fits")])
def test_a_ray_cluster_keeps_further_workers_only_if_it_autoscales(make_daemon, autoscales, expected):
    manifest = custom("ray.io/v1", "RayCluster", ray()["spec"]["rayClusterConfig"] | {"enableInTreeAutoscaling": autoscales})
    daemon = make_daemon([shapes.cards("a"), HIGH, *pods_of("RayCluster", "web", n=8)], documents())
    assert rows(plan(daemon, listing(manifest, job("new", 1, 4))))[-1][0] == expected


def test_a_daemon_set_keeps_its_pod_on_a_tainted_node(make_daemon):
    tainted = shapes.cards("b") | {"spec": {"taints": [{"key": "k", "effect": "NoSchedule"}]}}
    pods = pods_of("DaemonSet", "web")
    pods[1]["spec"]["nodeName"] = "b"
    daemon = make_daemon([shapes.cards("a"), tainted, HIGH, *pods], documents())
    assert rows(plan(daemon, listing(daemon_set(), job("new", 1, 8, tolerations=[{"operator": "Exists"}]))))[-1][0] == "NoFit"


def rollout(**strategy):
    return custom("argoproj.io/v1alpha1", "Rollout", {"replicas": 2, "strategy": strategy, "template": {"spec": SPEC}})


def leaders(**amounts):
    return custom("leaderworkerset.x-k8s.io/v1", "LeaderWorkerSet", {
        "replicas": 1, "rolloutStrategy": {"rollingUpdateConfiguration": amounts}, "leaderWorkerTemplate": {"size": 2, "workerTemplate": {"spec": SPEC}}})


def ray(**spec):
    return custom("ray.io/v1", "RayService", {**spec, "rayClusterConfig": {
        "headGroupSpec": {"template": {"spec": {"containers": [{"name": "head", "image": "ray"}]}}},
        "workerGroupSpecs": [{"groupName": "gpu", "replicas": 2, "template": {"spec": SPEC}}]}})


def daemon_set(**strategy):
    return custom("apps/v1", "DaemonSet", {"updateStrategy": strategy, "template": {"spec": SPEC}})


def llm(**spec):
    return custom("serving.kserve.io/v1alpha2", "LLMInferenceService", {"replicas": 2, "template": SPEC, **spec})


OF_KSERVE = pods_of("ReplicaSet", "web-aaa", KSERVE)
OF_KNATIVE = pods_of("ReplicaSet", "web-aaa", KSERVE | {"serving.knative.dev/revision": "web-00001"})
OF_ARGO = pods_of("ReplicaSet", "web-aaa", {"rollouts-pod-template-hash": "aaa"})
OF_LEADERS = pods_of("StatefulSet", "web", {"leaderworkerset.sigs.k8s.io/name": "web"})
OF_RAY = pods_of("RayCluster", "web-x7k2p")
OF_LLM = pods_of("ReplicaSet", "web-kserve-aaa", {"app.kubernetes.io/part-of": "llminferenceservice", "app.kubernetes.io/name": "web"})
RECREATE = {"deploymentStrategy": {"type": "Recreate"}}


@pytest.mark.parametrize("manifest, old, n_extra", [
    (inference_service(), OF_KSERVE, 1),
    (inference_service(RECREATE), OF_KSERVE, 0),
    (inference_service({"deploymentStrategy": {"rollingUpdate": {"maxSurge": 2}}}), OF_KSERVE, 2),
    (inference_service(annotations={"serving.kserve.io/deploymentMode": "Knative"}), OF_KSERVE, 2),
    (inference_service(), OF_KNATIVE, 2),
    (llm(), OF_LLM, 1), (llm(rolloutStrategy={"maxSurge": 0, "maxUnavailable": 1}), OF_LLM, 0),
    (llm(replicas=1, worker=SPEC, parallelism={"pipeline": 2}), OF_LLM, 0),
    (rollout(canary={}), OF_ARGO, 1), (rollout(canary={"maxSurge": 0, "maxUnavailable": 1}), OF_ARGO, 0),
    (rollout(canary={"trafficRouting": {"nginx": {}}}), OF_ARGO, 2), (rollout(blueGreen={"activeService": "web"}), OF_ARGO, 2),
    (leaders(), OF_LEADERS, 0), (leaders(maxSurge=1, maxUnavailable=0), OF_LEADERS, 2),
    (ray(), OF_RAY, 2), (ray(upgradeStrategy={"type": "None"}), OF_RAY, 0),
    (daemon_set(), pods_of("DaemonSet", "web", n=1), 0),
    (daemon_set(rollingUpdate={"maxSurge": "10%", "maxUnavailable": 0}), pods_of("DaemonSet", "web", n=1), 1),
], ids=lambda value: value["kind"] if isinstance(value, dict) else "")
def test_an_update_needs_room_for_its_kinds_extra_pods(make_daemon, manifest, old, n_extra):
    for free in {max(n_extra - 1, 0), n_extra}:
        report = plan(make_daemon([shapes.cards("a"), HIGH, *old, other_job(8 - len(old) - free)], documents()), manifest)
        assert report["verdict"] == ("FitsWithPreemption" if free < n_extra else "Fits"), free


def test_a_copy_that_cannot_evict_may_stall(make_daemon):
    theirs = running("job", {GPU: 5}, "a", ns="nlp", priority=100)
    assert "may stall" in str(plan(make_daemon([shapes.cards("a"), HIGH, *OF_RAY, theirs], documents()), ray())["caveats"])


@pytest.mark.parametrize("ceiling, expected", [(2, "QuotaExceeded"), (3, "FitsByBorrowing")])
def test_a_canary_has_pods_of_its_own(make_daemon, ceiling, expected):
    manifest = inference_service(canary=[{"trafficPercent": 10, "predictor": {"name": "next"}}])
    assert plan(make_daemon([shapes.cards("a"), HIGH], documents({GPU: {"guaranteed": 0, "ceiling": ceiling}})), manifest)["verdict"] == expected


NIM = custom("apps.nvidia.com/v1alpha1", "NIMService", {"replicas": 2, "resources": CONTAINER["resources"]})


@pytest.mark.parametrize("manifest, old", [
    (llm(), OF_LLM), (NIM, pods_of("ReplicaSet", "web-aaa", {"pod-template-hash": "aaa"})),
    (NIM, pods_of("StatefulSet", "web-lws", {"leaderworkerset.sigs.k8s.io/name": "web-lws"}))])
def test_an_operators_running_pods_count_once(make_daemon, manifest, old):
    report = plan(make_daemon([shapes.cards("a"), HIGH, *old], documents({GPU: {"ceiling": 3}})), manifest)
    assert report["verdict"] == "Fits" and "replaces 2 running pods" in str(report["caveats"])


def test_the_models_variables_are_checked(make_daemon):
    manifest = inference_service({"labels": {"env": "prod"}})
    manifest["spec"]["predictor"]["model"] = manifest["spec"]["predictor"].pop("model")  # It comes after the label.
    manifest["spec"]["predictor"]["model"]["env"] = [{"name": "NVIDIA_VISIBLE_DEVICES", "value": "all"}]
    assert "admission rejects a pod with NVIDIA_VISIBLE_DEVICES" in str(plan(make_daemon([shapes.cards("a"), HIGH], documents()), manifest))


# --- rollouts ---

@pytest.mark.parametrize("nodes", sorted(set(itertools.permutations("aaab"))), ids="".join)
def test_old_pods_stop_in_the_controllers_order(make_daemon, nodes):
    cluster = [shapes.cards("a"), shapes.cards("b"), HIGH, *replicas(*nodes), other_job(3, "a"), other_job(4, "b")]
    assert plan(make_daemon(cluster, documents()), service(requests={GPU: 2}))["verdict"] == "FitsWithPreemption"


def test_a_scale_down_of_slow_pods_does_not_stall(make_daemon):
    old = replicas("a", "a", "a", "a")
    for one in old:
        one["spec"]["terminationGracePeriodSeconds"] = 600
    theirs = running("job", {GPU: 4}, "a", ns="nlp", priority=100)
    assert "stall" not in str(plan(make_daemon([shapes.cards("a"), HIGH, *old, theirs], documents()), service(replicas=2))["caveats"])


def test_many_rollouts_leave_the_search_for_victims_to_the_verdicts(make_daemon):
    nodes = [shapes.cards(f"n{i}") for i in range(125)]
    pods = [replica(running(f"s{i}-0", {GPU: 1}, f"n{i % 125}", priority=100), f"s{i}") for i in range(400)]
    jobs = [running(f"job-{i}", {GPU: 1}, f"n{i % 125}", ns="nlp") | {"status": {"phase": "Running"}} for i in range(400, 1000)]
    jobs += [running(f"agent-{i}", {}, f"n{i % 125}", ns="nlp") for i in range(2000)]
    report = plan(make_daemon([*nodes, HIGH, *pods, *jobs], documents()), listing(*(service(f"s{i}", 1) for i in range(400)), service("new", 1)))
    assert report["pods"][-1]["verdict"] == "FitsWithPreemption"


# --- others ---

def test_a_missing_model_is_explained_on_a_node_with_gpus(make_daemon):
    daemon = make_daemon([shapes.node("cpu", {}, {}), shapes.cards("gpu")], documents())
    assert plan(daemon, job("new", 1, 1, nodeSelector={"nvidia.com/gpu.product": "B200"}))["pods"][0]["detail"].startswith("gpu: ")


def test_the_guides_gate_passes_only_the_changed_files(make_daemon, tmp_path):
    daemon = make_daemon([shapes.cards("a"), HIGH, *replicas("a"), other_job(7), shapes.cards("b", 2, shapes.A100)],
                         documents({GPU: {"guaranteed": 1, "ceiling": 9}}))
    (script,) = re.findall(r"```bash\n(set -e\n.*?)```", (harness.ROOT / "docs/guide/jobs.md").read_text(), re.S)
    folder = tmp_path / "repository/manifests"
    folder.mkdir(parents=True)

    def run(command, where=folder.parent):
        return subprocess.run(["bash", "-c", command], cwd=where, capture_output=True, check=False,
                              env={"PATH": f"{CTL.parent}:/usr/bin:/bin", "SHIKIRI_SERVER": daemon.admin.url}).returncode

    def gate(name, manifest):
        """Commits the file, checks the commit, and merges it."""
        (folder / name).write_text(json.dumps(manifest)) if manifest else (folder / name).unlink()
        assert run("git init -q && git add manifests && git -c user.name=a -c user.email=a@example.com commit -qm a") == 0
        status = run(script, folder)
        assert run("git update-ref refs/remotes/origin/main HEAD") == 0
        return status == 0

    assert not gate("web.yaml", service(replicas=1)), "without origin/main, the gate must not pass"
    assert gate("notes.txt", "no manifest")
    assert gate("a borrower é.yaml", job("borrower", 1, 2))
    assert not gate("large.yml", job("large", 1, 4))
    assert not gate("web.yaml", service(replicas=1, requests={GPU: 3}))
    assert gate("large.yml", None)
