"""A dry run groups the pods that controllers would create, and tells of groups that cannot work."""
import json

import pytest

import shapes
import test_dry_run_decisions as decisions
from test_cli import ctl
from test_dry_run import plan
from test_dry_run_decisions import CEILING, GPU, node
from test_dry_run_groups import beside, codes, items, zoned
from town import MINE, documents, listed, running

predict = decisions.predict
SIZE = "shikiri.dev/pod-group-size"
LWS = "leaderworkerset.sigs.k8s.io/"
IGNORES_EVICTIONS = {"rules": [{"action": "Ignore", "onPodConditions": [{"type": "DisruptionTarget"}]}]}
# Three pods of four GPUs would fit these nodes, but only two do now.
BUSY = [node("a"), node("b"), node("c"), shapes.pod("other", {GPU: 4}, nodeName="c")]
WHOLE, ONE_BY_ONE = ["GroupDoesNotFit"] * 3, ["Fits", "Fits", "CardsBusy"]


def template(gpus=4, annotations=None, labels=None, **spec):
    resources = {"limits": {GPU: gpus}} if gpus else {}
    return {"metadata": {"annotations": annotations or {}, "labels": labels or {}},
            "spec": {"containers": [{"name": "node", "image": "i", "resources": resources}], **spec}}


def workload(version, kind, annotations=None, **spec):
    return {"apiVersion": version, "kind": kind, "spec": spec,
            "metadata": {"name": "w", "namespace": "vision-train", "annotations": annotations or {}}}


def job(pod, n=3, **spec):
    return workload("batch/v1", "Job", parallelism=n, completions=n, template=pod, **spec)


def role(name, n, pod=None, **fields):
    return {"name": name, "template": {"spec": {"parallelism": n, "completions": n, "template": pod or template()}}, **fields}


def job_set(*roles, **spec):
    return workload("jobset.x-k8s.io/v1alpha2", "JobSet", replicatedJobs=list(roles), **spec)


def lws(pod=None, size=3, leader=None, **spec):
    templates = {"size": size, "workerTemplate": pod or template()} | ({"leaderTemplate": leader} if leader else {})
    return workload("leaderworkerset.x-k8s.io/v1", "LeaderWorkerSet", leaderWorkerTemplate=templates, **spec)


def kubeflow(kind, key, first="Master", version="v1", pod=None, **spec):
    roles = {first: {"template": pod or template()}, "Worker": {"replicas": 2, "template": pod or template()}}
    return workload(f"kubeflow.org/{version}", kind, **{key: roles}, **spec)


def mpi_job(**spec):
    return kubeflow("MPIJob", "mpiReplicaSpecs", "Launcher", "v2beta1", **spec)


def train_job(**policy):
    return items(workload("trainer.kubeflow.org/v1alpha1", "TrainJob", runtimeRef={"name": "w"}),
                 workload("trainer.kubeflow.org/v1alpha1", "TrainingRuntime", **policy,
                          template={"spec": {"replicatedJobs": [role("a", 1), role("b", 2)]}}))


def volcano_job(*tasks, **spec):
    return workload("batch.volcano.sh/v1alpha1", "Job", tasks=list(tasks or [task("a", 3)]), **spec)


def task(name, n, pod=None, **fields):
    return {"name": name, "replicas": n, "template": pod or template(), **fields}


def coscheduled(min_member):
    return items(workload("scheduling.x-k8s.io/v1alpha1", "PodGroup", minMember=min_member),
                 job(template(labels={"scheduling.x-k8s.io/pod-group": "w"})))


INDEXED = job(template(subdomain="w"), completionMode="Indexed")
INFERRED = {
    "indexed Job": INDEXED,
    "CronJob": workload("batch/v1", "CronJob", jobTemplate={"spec": INDEXED["spec"]}),
    "JobSet": job_set(role("a", 1), role("b", 1, replicas=2)),
    "TrainJob": train_job(),
    "PyTorchJob": kubeflow("PyTorchJob", "pytorchReplicaSpecs"),
    "PaddleJob": kubeflow("PaddleJob", "paddleReplicaSpecs"),
    "MPIJob": mpi_job(),
    "LeaderWorkerSet": lws(),
    "LLMInferenceService": workload("serving.kserve.io/v1alpha1", "LLMInferenceService",
                                    parallelism={"pipeline": 3}, worker=template()["spec"]),
    "AppWrapper": workload("workload.codeflare.dev/v1beta2", "AppWrapper", components=[{"template": lws()}]),
    "coscheduling": coscheduled(3),
    "Volcano annotation": job(template(annotations={"scheduling.k8s.io/group-name": "g"})),
    "Volcano Job": volcano_job(),
}


def offline(tmp_path, cluster, manifest, quota=None, policy=None):
    (tmp_path / "cluster.json").write_text(listed(*cluster))
    (tmp_path / "tenants.json").write_text(documents(quota))
    (tmp_path / "policy.json").write_text(json.dumps(
        {"apiVersion": "shikiri.dev/v1", "kind": "Policy", "metadata": {"name": "p"}, "spec": policy or {}}))
    report = json.loads(ctl("dry-run", "--snapshot", tmp_path / "cluster.json", "--apply", tmp_path / "tenants.json",
                            "--policy", tmp_path / "policy.json", "-f", "-", "-o", "json", stdin=json.dumps(manifest)).out)
    return {**report, "caveats": "\n".join(report["caveats"])}


@pytest.mark.parametrize("name", INFERRED)
def test_a_job_without_a_declaration_gets_one_verdict(predict, tmp_path, name):
    report = predict(BUSY, INFERRED[name])
    assert codes(report) == WHOLE and "infers a pod group" in report["caveats"]
    assert codes(offline(tmp_path, BUSY[:3], INFERRED[name])) == ["Fits"] * 3
    assert codes(offline(tmp_path, BUSY, INFERRED[name], policy={"queue": {"inferGroups": []}})) == ONE_BY_ONE


@pytest.mark.parametrize("manifest", [
    job(template()), job(template(), completionMode="Indexed"), job(template(subdomain="w")),
    job(template(annotations={SIZE: "1"}, subdomain="w"), completionMode="Indexed"),
    coscheduled(2), volcano_job(minAvailable=2), volcano_job(task("a", 3, minAvailable=2))])
def test_pods_outside_a_group_are_placed_one_by_one(tmp_path, manifest):
    assert codes(offline(tmp_path, BUSY, manifest)) == ONE_BY_ONE


@pytest.mark.parametrize("metadata", [{}, {"annotations": {SIZE: "2"}},
                                      {"annotations": {SIZE: "2"}, "labels": {"shikiri.dev/pod-group": "g"}}])
def test_each_replica_of_a_leader_worker_set_is_a_group(tmp_path, metadata):
    report = offline(tmp_path, BUSY[:3], lws(template(**metadata), size=2, replicas=2))
    assert codes(report) == ["Fits", "GroupDoesNotFit"] * 2
    assert "group LeaderWorkerSet/w-1" in report["pods"][1]["detail"]


def test_a_leader_without_gpus_counts_toward_its_replica(tmp_path):
    for policy in "LeaderCreated", "LeaderReady":
        assert codes(offline(tmp_path, BUSY, lws(size=4, leader=template(0), startupPolicy=policy)))[1:] == WHOLE


def test_an_inferred_size_that_could_never_fit_is_given_up(predict, tmp_path):
    report = predict(BUSY[:2], INDEXED)
    assert codes(report) == ONE_BY_ONE and "would never fit" in report["caveats"]
    assert codes(offline(tmp_path, BUSY[:3], INDEXED, CEILING)) == ["Fits", "QuotaCeiling", "QuotaCeiling"]
    for stated in lws(), coscheduled(3), train_job(podGroupPolicy={"coscheduling": {}}):
        assert codes(offline(tmp_path, BUSY[:2], stated)) == WHOLE


@pytest.mark.parametrize("manifest", [
    job_set(role("a", 3, template(8))), job_set(role("a", 3, template(nodeSelector={"no": "such"}))),
    INDEXED | {"metadata": {"name": "w", "namespace": "no-tenant"}}], ids=["too large", "no node", "no tenant"])
def test_the_size_is_not_blamed_if_no_member_could_run_alone(tmp_path, manifest):
    report = offline(tmp_path, BUSY, manifest)
    assert "Fits" not in codes(report) and "would never fit" not in report["caveats"]


def test_affinity_to_a_running_pod_splits_no_group(tmp_path):
    caches = [shapes.pod(f"cache-{name}", {"cpu": 1}, nodeName=name) for name in "abc"]
    for cache in caches:
        cache["metadata"]["labels"] = {"app": "cache"}
    term = {"topologyKey": "nvidia.com/gpu.product", "labelSelector": {"matchLabels": {"app": "cache"}}}
    pod = template(affinity={"podAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}})
    assert codes(offline(tmp_path, BUSY + caches, job_set(role("a", 3, pod)))) == WHOLE


@pytest.mark.parametrize("zones", ["xyy", "yxy", "yyx"])
def test_a_group_with_affinity_to_itself_finds_the_zone_that_holds_it(tmp_path, zones):
    pod = template(labels={"app": "w"}, affinity=beside("w", "zone"))
    zone_of = dict(zip("abc", zones, strict=True))
    nodes = [zoned(name, zone) for name, zone in zone_of.items()]
    report = offline(tmp_path, nodes, job_set(role("a", 2, pod)))
    assert [zone_of.get(row["node"]) for row in report["pods"]] == ["y", "y"]
    assert "would never fit" not in (report.get("caveats") or "")
    assert "would never fit" in offline(tmp_path, nodes, job_set(role("a", 3, pod)))["caveats"]


@pytest.mark.parametrize("zones,is_split", [("xyy", False), ("yyx", False), ("xyz", True)])
def test_a_job_is_split_if_no_zone_holds_the_leader_and_its_workers(tmp_path, zones, is_split):
    nodes = [zoned(name, zone) for name, zone in zip("abc", zones, strict=True)]
    manifest = job_set(role("a", 1, template(labels={"app": "leader"})),
                       role("b", 1, template(affinity=beside("leader", "zone"))))
    report = offline(tmp_path, nodes, manifest)
    assert ("would never fit" in report["caveats"]) == is_split
    assert codes(report) == ["Fits", "CardsBusy" if is_split else "Fits"]


def test_an_oversize_job_gets_its_warning_in_a_full_cluster(tmp_path):
    report = offline(tmp_path, BUSY[2:], INDEXED)
    assert codes(report) == ["CardsBusy"] * 3 and "would never fit" in report["caveats"]


@pytest.mark.parametrize("step", [1, -1], ids=["runtime last", "runtime first"])
def test_only_an_unused_runtime_is_skipped(tmp_path, step):
    train, runtime = train_job()["items"]
    unused = runtime | {"metadata": {"name": "unused"}}
    caveats = offline(tmp_path, BUSY, items(*[train, runtime, unused][::step]))["caveats"].splitlines()
    assert [line.split(": ")[-1] for line in caveats if "skipped" in line or "these templates" in line] == ["TrainingRuntime/unused"]


@pytest.mark.parametrize("manifest,words", [
    (lws(startupPolicy="LeaderReady"), "set startupPolicy: LeaderCreated"),
    (lws(annotations={LWS + "exclusive-topology": "zone"}), "remove the annotation exclusive-topology"),
    (coscheduled(4), "start without the others")])
def test_an_undeclared_group_that_stays_incomplete_starts_with_the_members_that_exist(tmp_path, manifest, words):
    report = offline(tmp_path, BUSY[:3], manifest)
    assert codes(report) == ["Fits"] * 3 and words in report["caveats"]


def test_the_members_that_exist_start_together(tmp_path):
    assert codes(offline(tmp_path, BUSY, coscheduled(4))) == WHOLE
    assert codes(offline(tmp_path, BUSY, lws(startupPolicy="LeaderReady")))[0] == "Fits"


def test_only_the_pods_that_exist_together_form_an_inferred_group(tmp_path):
    manifest = job_set(role("a", 2), role("b", 1, dependsOn=[{"name": "a", "status": "Ready"}]))
    report = offline(tmp_path, BUSY, manifest)
    assert codes(report) == ONE_BY_ONE and "can start in part" in report["caveats"]
    assert codes(offline(tmp_path, BUSY[1:], manifest)) == WHOLE


def test_a_torchrun_job_starts_with_the_nodes_that_it_needs(predict):
    elastic = kubeflow("PyTorchJob", "pytorchReplicaSpecs", elasticPolicy={"minReplicas": 2, "maxReplicas": 4})
    report = predict(BUSY, elastic)
    assert codes(report) == ONE_BY_ONE and "starts once 2 of its GPU pods fit" in report["caveats"]
    report = predict(BUSY[:2], INFERRED["PyTorchJob"])
    assert codes(report) == WHOLE and "never split" in report["caveats"]


@pytest.mark.parametrize("manifest", [
    job_set(role("a", 2), role("b", 1, dependsOn=[{"name": "a", "status": "Ready"}])),
    kubeflow("PyTorchJob", "pytorchReplicaSpecs", elasticPolicy={"minReplicas": 2, "maxReplicas": 4})])
def test_later_pods_follow_a_group_that_reclaim_starts(make_daemon, manifest):
    tenants = listed(shapes.tenant("vision", [MINE], {"gpuEquivalents": {"guaranteed": "12", "lendable": "12"}}),
                     shapes.tenant("nlp", ["nlp"], {"gpuEquivalents": {"guaranteed": "0", "ceiling": "12"}}))
    cluster = [*map(node, "abc"), *(running(name, {GPU: 4}, name, ns="nlp") for name in "abc")]
    report = plan(make_daemon(cluster, tenants, args=["--reclaim", "evict"]), manifest)
    assert [pod["verdict"] for pod in report["pods"]] == ["FitsWithPreemption"] * 3


def ray_cluster(head=None, pod=None, **spec):
    return workload("ray.io/v1", "RayCluster", headGroupSpec={"template": head or template(0)},
                    workerGroupSpecs=[{"groupName": "gpu", "replicas": 3, "template": pod or template()}], **spec)


def test_a_ray_cluster_is_a_group_if_the_policy_says_so(tmp_path):
    policy = {"queue": {"inferGroups": ["Ray"]}}
    report = offline(tmp_path, BUSY, ray_cluster())
    assert codes(report)[1:] == ONE_BY_ONE and "add Ray to" in report["caveats"]
    assert codes(offline(tmp_path, BUSY, ray_cluster(), policy=policy))[1:] == WHOLE
    assert codes(offline(tmp_path, BUSY, ray_cluster(enableInTreeAutoscaling=True), policy=policy))[1:] == ONE_BY_ONE


def test_no_worker_starts_if_a_member_without_gpus_fits_no_node(tmp_path):
    labels = {"scheduling.x-k8s.io/pod-group": "w"}
    cluster = ray_cluster(template(0, labels=labels, nodeSelector={"no": "such"}), template(labels=labels))
    report = offline(tmp_path, BUSY[:3], items(workload("scheduling.x-k8s.io/v1alpha1", "PodGroup", minMember=4), cluster))
    assert "Fits" not in codes(report) and "has no GPUs" in report["pods"][1]["detail"]


def test_the_operators_labels_count_for_anti_affinity(tmp_path):
    term = {"topologyKey": "zone", "labelSelector": {"matchLabels": {"training.kubeflow.org/job-name": "w"}}}
    pod = template(1, affinity={"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}})
    report = offline(tmp_path, [zoned("a", "x"), zoned("b", "y")], kubeflow("PyTorchJob", "pytorchReplicaSpecs", pod=pod))
    assert codes(report) == WHOLE


def test_a_kind_in_the_wrong_case_is_invalid(tmp_path):
    report = offline(tmp_path, BUSY, kubeflow("PytorchJob", "pytorchReplicaSpecs"))
    assert report["verdict"] == "Invalid" and "PyTorchJob" in json.dumps(report)


def subgroup(app, name=None, n=2, gpus=4):
    """A role whose pods need a zone for their app alone."""
    others = [{"key": "app", "operator": "Exists"}, {"key": "app", "operator": "NotIn", "values": [app]}]
    apart = {"requiredDuringSchedulingIgnoredDuringExecution": [
        {"topologyKey": "zone", "labelSelector": {"matchExpressions": others}}]}
    return role(name or app, n, template(gpus, labels={"app": app}, affinity=beside(app, "zone") | {"podAntiAffinity": apart}))


@pytest.mark.parametrize("busy", ["a", "h"])
def test_each_subgroup_gets_a_domain_of_its_own(tmp_path, busy):
    nodes = [zoned(name, zone) for name, zone in zip("abcdefgh", "wwxxyyzz", strict=True)]
    report = offline(tmp_path, [*nodes, shapes.pod("other", {GPU: 1}, nodeName=busy)], job_set(subgroup("p"), subgroup("q")))
    assert codes(report) == ["Fits"] * 4


def two_subgroups(leader_gpus, worker_gpus):
    return job_set(*(subgroup(app, app + name, 1, gpus) for app in "pq" for name, gpus in (("l", leader_gpus), ("w", worker_gpus))))


@pytest.mark.parametrize("busy, code", [("a", "Fits"), ("e", "GroupDoesNotFit")])
@pytest.mark.parametrize("gpus", [(4, 4), (4, 1), (1, 4)])
def test_a_subgroup_of_several_roles_needs_a_domain_for_all(tmp_path, busy, code, gpus):
    nodes = [zoned(name, zone) for name, zone in zip("abcde", "wxxyy", strict=True)]
    report = offline(tmp_path, [*nodes, shapes.pod("other", {GPU: 4}, nodeName=busy)], two_subgroups(*gpus))
    assert codes(report) == [code] * 4


@pytest.mark.parametrize("zones", ["wxxy", "wwww"])
@pytest.mark.parametrize("gpus", [(4, 4), (4, 1), (1, 4)])
def test_subgroups_that_could_never_have_their_domains_start_in_part(tmp_path, zones, gpus):
    found = codes(offline(tmp_path, [zoned(name, zone) for name, zone in zip("abcd", zones, strict=True)], two_subgroups(*gpus)))
    assert 0 < found.count("Fits") < 4 and "GroupDoesNotFit" not in found


SIZED = template(1, {SIZE: "3"})
NAMED = template(1, {SIZE: "3"}, {"shikiri.dev/pod-group": "g"})


def apps(kind, pod=SIZED, **spec):
    return workload("apps/v1", kind, replicas=3, template=pod, **spec)


def rolling(surge, unavailable):
    return apps("Deployment", strategy={"rollingUpdate": {"maxSurge": surge, "maxUnavailable": unavailable}})


@pytest.mark.parametrize("manifest,setting", [
    (apps("StatefulSet"), "podManagementPolicy: Parallel"),
    (apps("StatefulSet", NAMED), "podManagementPolicy: Parallel"),
    (apps("Deployment"), "would stall every update"),
    (rolling("34%", "33%"), "every update; see docs/guide/jobs.md#change-a-running-workload"),
    (mpi_job(pod=NAMED, launcherCreationPolicy="WaitForWorkersReady"), "launcherCreationPolicy: AtStartup"),
    (job_set(role("a", 1, NAMED), role("b", 2, NAMED), startupPolicy={"startupPolicyOrder": "InOrder"}), "AnyOrder"),
    (job_set(role("a", 1, NAMED), role("b", 2, NAMED, dependsOn=[{"name": "a"}])), "dependsOn"),
    (job_set(role("a", 3, SIZED), annotations={"alpha.jobset.sigs.k8s.io/exclusive-topology": "z"}), "exclusive-topology"),
    (volcano_job(task("a", 1, NAMED, dependsOn={"name": ["b"]}), task("b", 2, NAMED)), "dependsOn")])
def test_a_declared_group_whose_pods_come_one_after_another(tmp_path, manifest, setting):
    report = offline(tmp_path, [node()], manifest)
    assert codes(report) == ["GroupIncomplete"] * 3 and report["verdict"] == "NoFit"
    assert setting in report["pods"][0]["detail"]


@pytest.mark.parametrize("manifest", [
    apps("StatefulSet", podManagementPolicy="Parallel"), apps("StatefulSet", template(1)),
    apps("Deployment", strategy={"type": "Recreate"}), apps("Deployment", NAMED),
    rolling("100%", 0), rolling(1, 2), rolling("34%", "34%"), mpi_job(pod=NAMED),
    job_set(role("data", 1, template(0)), role("a", 1, NAMED, dependsOn=[{"name": "data"}]), role("b", 2, NAMED))])
def test_a_declared_group_whose_pods_come_together(tmp_path, manifest):
    assert offline(tmp_path, [node()], manifest)["verdict"] == "Fits"


@pytest.mark.parametrize("manifest,is_warned", [
    (job(SIZED), True), (INDEXED, True), (job_set(role("a", 2)), True), (job(template()), False), (lws(), False),
    (job(SIZED, podFailurePolicy=IGNORES_EVICTIONS), False),
    (job(SIZED, podFailurePolicy={"rules": [{"action": "FailJob", "onExitCodes": {"values": [1]}}]}), True),
    (job_set(role("a", 2), failurePolicy={"maxRestarts": 3}), False)])
def test_a_grouped_job_that_counts_evictions_gets_a_warning(tmp_path, manifest, is_warned):
    assert ("DisruptionTarget" in offline(tmp_path, BUSY[:3], manifest)["caveats"]) == is_warned


@pytest.mark.parametrize("manifest,warning", [
    (job(template(1, {"shikiri.dev/podgroup-size": "3"})), f"annotation shikiri.dev/podgroup-size; did you mean {SIZE}?"),
    (job(template(1, {"shikiri.io/isolation": "node"})), "did you mean shikiri.dev/isolation?"),
    (job(template(1, {"shikiri.dev/nothing-that-is-known-at-all": "1"})), "ignores the annotation"),
    (job(template(1, labels={"shikiri.dev/podgroup": "g"})), "did you mean shikiri.dev/pod-group?"),
    (job(template(1, labels={"shikiri.dev/isolation": "node"})), "only as an annotation"),
    (job(template(1, {"shikiri.dev/pod-group": "g"})), "only as a label"),
    (job(template(1), annotations={"shikiri.dev/isolation": "node"}), "only as an annotation of the pods"),
    (job(template(1), annotations={"scheduling.volcano.sh/group-min-member": "3"}), f"give the pods the annotation {SIZE}"),
    (job(template(1, labels={"pod-group.scheduling.sigs.k8s.io/min-available": "3"})), "min-available; give the pods"),
    (job(template(1, {SIZE: "1"}), annotations={"scheduling.volcano.sh/group-min-member": "3"}), None),
    (workload("v1", "Pod", {"shikiri.dev/isolaton": "node"}, **template(1)["spec"]), "did you mean"),
    (job(template(1, {"shikiri.dev/isolation": "card", "shikiri.dev/tenant": "old", "example.com/shared": "1"},
                  {"shikiri.dev/cost-centre": "7"}), annotations={"shikiri.dev/isolation": "card"}), None)])
def test_a_key_that_shikiri_ignores_gets_a_warning(tmp_path, manifest, warning):
    caveats = offline(tmp_path, [node()], manifest)["caveats"]
    assert caveats.count("warning: ") == bool(warning) and (warning or "") in caveats
