"""Pods that belong together by their operator's labels start whole, or one by one where that cannot work."""
import json
import time

import pytest

import live
import shapes
from harness import API
from live import GPU
from test_dry_run_groups import beside
from test_live_queue_reports import POLICY

LWS = "leaderworkerset.sigs.k8s.io/"
SIZE = "shikiri.dev/pod-group-size"
CARDS = ["cards-a", "cards-b", "cards-c"]
NS = "nlp"


def owned(kind, name, api_version="batch/v1"):
    return {"ownerReferences": [{"apiVersion": api_version, "kind": kind, "name": name, "controller": True,
                                 "uid": f"{kind}-{name}".lower()}]}


def replica(name, size, index=0, **annotations):
    return owned("StatefulSet", name, "apps/v1") | {
        "labels": {LWS + "name": name, LWS + "group-key": f"{name}-{index}", LWS + "group-index": str(index)},
        "annotations": {LWS + "size": str(size), **annotations}}


KINDS = {
    "LeaderWorkerSet": lambda name: replica(name, 2),
    "coscheduling": lambda name: {"labels": {"scheduling.x-k8s.io/pod-group": name}},
    "Volcano": lambda name: {"annotations": {"scheduling.k8s.io/group-name": name}},
    "PyTorchJob": lambda name: owned("PyTorchJob", name, "kubeflow.org/v1"),
    "JobSet": lambda name: {"labels": {"jobset.sigs.k8s.io/jobset-name": name}},
    "IndexedJob": lambda name: owned("Job", name) | {"annotations": {"batch.kubernetes.io/job-completion-index": "0"}},
}
JOB_SET = KINDS["JobSet"]


def create(world, name, metadata, gpus=8, age_s=0, **spec):
    pod = shapes.pod(name, {GPU: gpus} if gpus else {}, NS, schedulerName="shikiri", subdomain="peers", **spec)
    pod["metadata"] |= metadata
    pod = world.api.create(pod)
    since = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - age_s))
    return world.api.change("pods", name, lambda value: value["metadata"].update(creationTimestamp=since), NS)


def job(world, name, metadata, n=2, age_s=10, **spec):
    return [create(world, f"{name}-{i}", metadata, age_s=age_s, **spec) for i in range(n)]


def serve(world, documents=shapes.ALL_LENT, **what):
    return world.start(documents=documents, **what)


def codes(daemon, pod):
    found = set(daemon.verdicts(pod, CARDS).values())
    return "Fits" if "" in found else " ".join(sorted(found - {"CardsBusy"}))


def wait_code(daemon, pod, code):
    live.eventually(lambda: codes(daemon, pod) == code, lambda: f"{code}, not {codes(daemon, pod)}")


def start(daemon, pods):
    for pod in pods:
        codes(daemon, pod)
    for pod in pods:
        wait_code(daemon, pod, "Fits")
        taken = {row["node"] for row in daemon.allocations().values()}
        daemon.schedule(pod, [node for node in CARDS if node not in taken] or CARDS)


def explain(daemon, pod):
    answer = daemon.admin.get(f"{API}/pods/{NS}/{pod['metadata']['name']}/explanation")
    assert answer.status == 200, answer
    return answer.text


@pytest.mark.parametrize("kind", KINDS)
def test_the_second_job_does_not_start_in_part(world, kind):
    first, second = job(world, "first", KINDS[kind]("first"), age_s=20), job(world, "second", KINDS[kind]("second"))
    daemon = serve(world)
    start(daemon, first)
    assert [codes(daemon, pod) for pod in second] == ["GroupDoesNotFit"] * 2
    world.api.kubelet.terminate(NS, "first-0")
    daemon.wait_state(first[0], "")
    start(daemon, second)


@pytest.mark.parametrize("kinds,code", [("[]", "Fits"), ("[IndexedJob]", "Fits"), ("[JobSet]", "GroupDoesNotFit")])
def test_the_policy_chooses_the_kinds(world, kinds, code):
    for node in CARDS[1:]:
        world.running(node, node, {GPU: 8}, ns=NS)
    pods = job(world, "train", JOB_SET("train"))
    assert codes(serve(world, policy=POLICY % f"inferGroups: {kinds}"), pods[0]) == code


def pod_group(api_version, min_member):
    return {"apiVersion": api_version, "kind": "PodGroup", "metadata": {"name": "train", "namespace": NS},
            "spec": {"minMember": min_member}}


@pytest.mark.parametrize("kind,api_version,other", [
    ("coscheduling", "scheduling.x-k8s.io/v1alpha1", "scheduling.volcano.sh/v1beta1"),
    ("Volcano", "scheduling.volcano.sh/v1beta1", "scheduling.x-k8s.io/v1alpha1")])
def test_a_pod_group_gives_the_size_while_it_exists(world, kind, api_version, other):
    world.running("other", "cards-a", {GPU: 8}, ns=NS)
    world.api.create(pod_group(other, 1))
    pods = job(world, "train", KINDS[kind]("train"), 3)
    daemon = serve(world)
    live.eventually(lambda: world.api.journal.all("GET", f"/apis/{other}/podgroups"), "the other API is listed")
    assert codes(daemon, pods[0]) == "GroupDoesNotFit"
    world.api.create(pod_group(api_version, 2))
    wait_code(daemon, pods[0], "Fits")
    assert codes(daemon, pods[2]) == "Queued"
    world.api.remove("podgroups." + api_version.partition("/")[0], "train", NS)
    wait_code(daemon, pods[0], "GroupDoesNotFit")


@pytest.mark.parametrize("code", [403, 404])
def test_other_schedulers_pod_groups_are_not_missed(world, code):
    fault = "volcano.sh/v1beta1/podgroups"
    world.api.faults.arm("status", path=fault, code=code, times=None)
    pods = job(world, "train", KINDS["Volcano"]("train"))
    daemon = serve(world)
    live.eventually(lambda: world.api.journal.all("GET", fault), "the list is refused")
    start(daemon, pods)
    assert "podgroups" not in daemon.admin.get("/readyz?verbose").text


def test_a_declared_size_of_one_opts_out(world):
    pod = create(world, "leader", replica("serve", 2, **{SIZE: "1"}))
    assert codes(serve(world), pod) == "Fits"


@pytest.mark.parametrize("declared", [{}, {"shikiri.dev/pod-group": "chat"}], ids=["annotation", "label"])
def test_a_declared_size_makes_each_replica_a_group(world, declared):
    def create_replica(index, age_s):
        metadata = replica("chat", 2, index, **{SIZE: "2"})
        metadata["labels"] |= declared
        return [create(world, f"chat-{index}", metadata, age_s=age_s),
                create(world, f"chat-{index}-1", metadata | owned("StatefulSet", f"chat-{index}"), age_s=age_s)]
    first, second = create_replica(0, 20), create_replica(1, 10)
    daemon = serve(world, policy=POLICY % "inferGroups: []")
    start(daemon, first)
    assert [codes(daemon, pod) for pod in second] == ["GroupDoesNotFit"] * 2


def test_a_lone_member_is_retried_once_it_is_a_single_pod(world):
    for node in CARDS:
        world.running(node, node, {GPU: 8}, ns=NS)
    serve(world)
    pod = create(world, "only", JOB_SET("train"), priority=1000)
    live.eventually(lambda: world.nudges(pod), "kube-scheduler gets a chance to preempt")


def test_a_replacement_is_a_member_and_a_further_pod_is_not(world):
    pods = job(world, "train", JOB_SET("train"))
    daemon = serve(world)
    start(daemon, pods)
    world.running("other", *set(CARDS) - {world.node_of(pod) for pod in pods}, {GPU: 8}, ns=NS)
    older = create(world, "older", {}, age_s=60)
    later = create(world, "later", JOB_SET("train"))
    world.seen(daemon)
    live.eventually(lambda: '"position":2' in explain(daemon, later), "it is an ordinary entry")
    world.api.kubelet.terminate(NS, "train-0")
    wait_code(daemon, later, "Fits")
    assert codes(daemon, older) == "Queued"


@pytest.mark.parametrize("metadata", [
    replica("serve", 3), replica("serve", 3, **{SIZE: "3"}),
    {"labels": {"kueue.x-k8s.io/pod-group-name": "g"}, "annotations": {"kueue.x-k8s.io/pod-group-total-count": "3"}},
], ids=["inferred", "declared", "kueue"])
def test_a_leader_whose_workers_stay_missing_starts_alone(world, metadata):
    leader = create(world, "leader", metadata, age_s=29)
    daemon = serve(world)
    wait_code(daemon, leader, "Fits")
    assert "still missing after 30 s" in live.eventually(lambda: world.events(leader, "PodGroupSplit"), "event")[0]["note"]


def test_a_leader_waits_for_its_workers_but_not_for_those_without_gpus(world):
    leader = create(world, "leader", replica("serve", 2), age_s=-600)
    daemon = serve(world)
    assert codes(daemon, leader) == "GroupIncomplete"
    assert "startupPolicy: LeaderReady" in explain(daemon, leader)
    create(world, "worker", replica("serve", 2), gpus=0)
    wait_code(daemon, leader, "Fits")
    assert not world.events(leader, "PodGroupSplit")


ONE_PER_NODE = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [
    {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": JOB_SET("elastic")["labels"]}}]}}


@pytest.mark.parametrize("n,spec", [
    (4, {}), (2, {"nodeSelector": {"kubernetes.io/hostname": "cards-a"}}), (4, {"gpus": 1, "affinity": ONE_PER_NODE}),
], ids=["cluster", "selector", "anti-affinity"])
def test_a_job_that_could_never_fit_starts_one_by_one(world, n, spec):
    pods = job(world, "elastic", JOB_SET("elastic"), n, **spec)
    daemon = serve(world)
    start(daemon, pods[:n - 1])
    assert "would never fit" in live.eventually(lambda: world.events(pods[-1], "PodGroupSplit"), "event")[0]["note"]
    assert "one by one" in explain(daemon, pods[-1])


def test_a_split_job_stays_split_once_its_leader_runs(world):
    for name, zone in zip(CARDS, "xxy", strict=True):
        world.api.change("nodes", name, lambda node, zone=zone: node["metadata"]["labels"].update(zone=zone))
    leader = create(world, "leader", {"labels": JOB_SET("wide")["labels"] | {"app": "leader"}}, age_s=10)
    workers = job(world, "worker", JOB_SET("wide"), affinity=beside("leader", "zone"))
    daemon = serve(world)
    wait_code(daemon, leader, "Fits")
    daemon.schedule(leader, CARDS[:1])
    live.eventually(lambda: any(daemon.verdicts(pod, CARDS[1:2]) == {CARDS[1]: ""} for pod in workers), "a worker's turn")


CEILING = shapes.ALL_LENT + '  quota: {gpuEquivalents: {ceiling: "16"}}\n'
OWN_CEILING = shapes.ALL_LENT + '  subtenants: {by: namespace, default: {quota: {gpuEquivalents: {ceiling: "16"}}}}\n'


@pytest.mark.parametrize("documents", [CEILING, OWN_CEILING], ids=["tenant", "subtenant"])
def test_a_job_above_the_ceiling_starts_as_far_as_it_may(world, documents):
    pods = job(world, "elastic", JOB_SET("elastic"), 3)
    daemon = serve(world, documents)
    start(daemon, pods[:2])
    assert codes(daemon, pods[2]) == "QuotaCeiling"


def test_the_quota_gate_admits_part_of_a_job_above_the_ceiling(world):
    pods = job(world, "elastic", JOB_SET("elastic"), 3, schedulingGates=[{"name": "shikiri.dev/quota"}])
    serve(world, CEILING, args=["--quota-gate"])
    live.eventually(lambda: [bool(world.now(pod)["spec"]["schedulingGates"]) for pod in pods] == [False, False, True],
                    "two pods are ungated")


@pytest.mark.parametrize("metadata,setting", [
    (owned("ReplicaSet", "chat-bbbb", "apps/v1") | {"labels": {"pod-template-hash": "bbbb"}},
     "before it waits for them. See docs/guide/jobs.md#change-a-running-workload"),
    (owned("StatefulSet", "ring", "apps/v1"), "podManagementPolicy: Parallel. Pending pods may take its GPUs"),
    (owned("Job", "train"), "parallelism"),
], ids=["Deployment", "StatefulSet", "Job"])
def test_a_declared_group_waits_and_explain_names_the_setting(world, metadata, setting):
    pod = create(world, "only", metadata | {"annotations": {SIZE: "2"}}, age_s=600)
    daemon = serve(world)
    assert codes(daemon, pod) == "GroupIncomplete"
    answer = json.loads(explain(daemon, pod))
    assert answer["headline"].endswith("has 1 of 2 members") and setting in answer["detail"]


@pytest.mark.parametrize("metadata,warning", [
    ({"annotations": {"shikiri.dev/podgroup-size": "2"}}, f"annotation shikiri.dev/podgroup-size; did you mean {SIZE}?"),
    ({"annotations": {"shikiri.io/isolation": "node"}}, "did you mean shikiri.dev/isolation?"),
    ({"labels": {"shikiri.dev/podgroup": "g"}}, "label shikiri.dev/podgroup; did you mean shikiri.dev/pod-group?"),
    ({"labels": {SIZE: "2"}}, "has an effect only as an annotation"),
    ({"annotations": {"shikiri.dev/accept-shared": "true", "karpenter.sh/do-not-disrupt": "true"},
      "labels": {"shikiri.dev/cost-centre": "7"}}, None)])
def test_explain_warns_of_a_misspelled_key_before_and_after_the_bind(world, metadata, warning):
    pod = create(world, "only", metadata)
    daemon = serve(world)
    before = json.loads(explain(daemon, pod))
    start(daemon, [pod])
    world.seen(daemon)
    for answer in before, json.loads(explain(daemon, pod)):
        warnings = [text for text in answer["elsewhere"] if text.startswith("Warning: ")]
        assert [warning in text for text in warnings] == [True] * bool(warning)


@pytest.mark.parametrize("priority,is_told", [(1000, True), (0, False)])
def test_explain_says_what_a_group_needs_to_preempt(world, priority, is_told):
    for node in CARDS:
        world.running(node, node, {GPU: 8}, ns=NS)
    pods = job(world, "train", JOB_SET("train"), priority=priority)
    assert ("only if shikirid runs with --reclaim evict" in explain(serve(world), pods[0])) == is_told
