"""A job that states its size starts with that many pods, and one that runs without a group still runs."""
import pytest

import live
from live import GPU
from storage import claim, mounts, storage_class, volume
from test_cli import ctl
from test_dry_run_groups import beside
from test_inferred_groups import (CARDS, CEILING, JOB_SET, KINDS, NS, OWN_CEILING, SIZE, codes, create, explain, job,
                                  owned, serve, start, wait_code)
from test_live_queue_reports import POLICY

SET = "jobset.sigs.k8s.io/"
PYTORCH = KINDS["PyTorchJob"]("train")
NOT_YET_QUIET = -600  # an age with which a group is never counted, and never misses members for 30 s


def torchrun(nnodes, gpus=8):
    return {"containers": [{"name": "main", "resources": {"limits": {GPU: gpus}},
                            "env": [{"name": "A", "value": "PET_NNODES"}, {"name": "PET_NNODES", "value": nnodes}]}]}


def create_job(world, name, parallelism, completions=None, of_set=None, n_jobs=1, gpus=8):
    """Returns the metadata of its pods."""
    labels = {SET + "jobset-name": of_set, SET + "global-replicas": str(n_jobs)} if of_set else {}
    template = {"metadata": {"labels": labels},
                "spec": {"containers": [{"name": "main", "resources": {"limits": {GPU: gpus} if gpus else {}}}]}}
    created = world.api.create({
        "apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": name, "namespace": NS, "labels": labels},
        "spec": {"parallelism": parallelism, "completions": completions or parallelism, "completionMode": "Indexed",
                 "template": template}})
    metadata = KINDS["IndexedJob"](name) | {"labels": labels}
    metadata["ownerReferences"][0]["uid"] = created["metadata"]["uid"]
    return metadata


def cordon(world, node, is_cordoned=True):
    world.api.change("nodes", node, lambda value: value.setdefault("spec", {}).update(unschedulable=is_cordoned))


def terminate(world, pod):
    world.api.change("pods", pod["metadata"]["name"], lambda value: value["metadata"].update(
        deletionTimestamp="2099-01-01T00:00:00Z", deletionGracePeriodSeconds=600), NS)


def test_an_elastic_job_starts_with_its_minimum_and_then_grows(world):
    world.running("other", "cards-c", {GPU: 8}, ns=NS)
    pods = job(world, "train", PYTORCH, 3, **torchrun("2:4"))
    daemon = serve(world)
    assert codes(daemon, pods[2]) == "GroupIncomplete" and "first 2 members" in explain(daemon, pods[2])
    start(daemon, pods[:2])
    world.api.kubelet.terminate(NS, "other")
    start(daemon, pods[2:])


def test_a_torchrun_job_is_never_split(world):
    pods = job(world, "train", PYTORCH, 4, age_s=86400, **torchrun("4"))
    daemon = serve(world)
    assert [codes(daemon, pod) for pod in pods] == ["GroupDoesNotFit"] * 4
    assert "never split" in explain(daemon, pods[0])
    world.api.kubelet.terminate(NS, "train-3")
    wait_code(daemon, pods[0], "GroupIncomplete")


@pytest.mark.parametrize("source", ["torchrun", "indexed Job", "JobSet"])
def test_a_job_starts_as_soon_as_its_last_pod_exists(world, source):
    spec = torchrun("2") if source == "torchrun" else {}
    first = second = PYTORCH if spec else create_job(world, "a", 2) if source == "indexed Job" else None
    if not first:
        create_job(world, "launcher", 1, of_set="train", n_jobs=3, gpus=0)
        first, second = (create_job(world, name, 1, of_set="train", n_jobs=3) for name in "ab")
    pod = create(world, "train-0", first, age_s=NOT_YET_QUIET, **spec)
    daemon = serve(world)
    live.eventually(lambda: "has 1 of 2 members" in explain(daemon, pod), "the size is known")
    start(daemon, [pod, create(world, "train-1", second, age_s=NOT_YET_QUIET, **spec)])


@pytest.mark.parametrize("nnodes", ["0", "3:2", "two", "2:", "1025", "9" * 30])
def test_a_malformed_size_is_counted_with_a_warning(world, nnodes):
    pods = job(world, "train", PYTORCH, **torchrun(nnodes))
    daemon = serve(world)
    assert "ignores PET_NNODES" in explain(daemon, pods[0])
    start(daemon, pods)


def test_sizes_that_differ_are_counted_with_a_warning(world):
    pods = job(world, "three", PYTORCH, **torchrun("3")) + job(world, "four", PYTORCH, **torchrun("4"))
    assert "ignores PET_NNODES, because the GPU pods differ" in explain(serve(world), pods[0])


def test_an_absurd_parallelism_is_counted_with_a_warning(world):
    pods = job(world, "train", create_job(world, "train", 100000))
    daemon = serve(world)
    live.eventually(lambda: "ignores the Jobs' parallelism" in explain(daemon, pods[0]), "a warning")
    start(daemon, pods)


def test_without_permission_for_jobs_the_pods_are_counted(world):
    pods = job(world, "train", create_job(world, "train", 3))
    world.api.faults.arm("status", path="/jobs", code=403, times=None)
    daemon = serve(world)
    start(daemon, pods)
    live.eventually(lambda: "cannot list or watch jobs" in ctl("doctor", server=daemon.admin.url).out, "doctor reports it")


@pytest.mark.parametrize("attempt", ["0", "1"])
def test_replacements_wait_for_the_members_that_still_terminate(world, attempt):
    old = job(world, "old", JOB_SET("train"), 3, gpus=1)
    daemon = serve(world)
    start(daemon, old)
    for pod in old:
        terminate(world, pod)
    labels = {"labels": JOB_SET("train")["labels"] | {SET + "restart-attempt": attempt}}
    new = job(world, "new", labels, gpus=1)
    world.seen(daemon)
    live.eventually(lambda: "has 2 of 3 members" in explain(daemon, new[0]), "the former size holds")
    start(daemon, [*new, create(world, "new-2", labels, gpus=1)])


def test_a_cordon_splits_a_group_only_once_it_has_lasted(world):
    cordon(world, "cards-c")
    young, old = job(world, "young", JOB_SET("young"), 3), job(world, "old", JOB_SET("old"), 3, age_s=86400)
    daemon = serve(world)
    assert codes(daemon, young[0]) == "GroupDoesNotFit NodeUnschedulable"
    assert "out of service" in explain(daemon, young[0]) and "one by one, because" in explain(daemon, old[0])


def test_a_claim_that_is_not_bound_yet_splits_no_group(world):
    pods = [create(world, "a", JOB_SET("train"), age_s=10),
            create(world, "b", JOB_SET("train"), age_s=10, volumes=mounts("data"))]
    world.api.create(claim("data", NS, storageClassName=""))
    daemon = serve(world)
    live.eventually(lambda: "not bound" in explain(daemon, pods[0]), "the claim is named")
    assert codes(daemon, pods[0]) == "GroupDoesNotFit"


def share_a_new_claim(world):
    late = storage_class("late", "x")
    del late["allowedTopologies"]
    world.api.create_all([late, claim("data", NS, storageClassName="late", accessModes=["ReadWriteMany"])])
    world.running("other", "cards-c", {GPU: 8}, ns=NS)
    return job(world, "train", JOB_SET("train"), volumes=mounts("data"))


def select_node(world, node, nominates):
    if nominates:
        world.api.change("pods", "train-0", lambda value: value["status"].update(nominatedNodeName=node), NS)
    world.api.change("persistentvolumeclaims", "data", lambda value: value["metadata"]["annotations"].update(
        {"volume.kubernetes.io/selected-node": node}), NS)


def test_no_member_is_bound_if_a_node_was_lost_in_a_restart_during_provisioning(world):
    pods = share_a_new_claim(world)
    select_node(world, "cards-a", nominates=True)
    world.running("later", "cards-b", {GPU: 1}, ns=NS)
    daemon = serve(world)
    wait_code(daemon, pods[0], "GroupDoesNotFit")
    assert "GroupDoesNotFit" in daemon.bind_error(pods[0], "cards-a")


@pytest.mark.parametrize("nominates", [False, True])
def test_a_group_keeps_its_nodes_while_its_shared_claim_is_provisioned(world, nominates):
    pods = share_a_new_claim(world)
    daemon = serve(world)
    for pod in pods:
        codes(daemon, pod)
    node = live.eventually(lambda: daemon.passes(pods[0], CARDS), "the group's turn")[0]
    select_node(world, node, nominates)
    later = create(world, "later", {}, gpus=1)
    world.seen(daemon)
    live.eventually(lambda: '"position":2' in explain(daemon, later), "it is in the queue")
    assert daemon.passes(later, CARDS) == []

    def bind_claim(value):
        value["metadata"]["annotations"]["pv.kubernetes.io/bind-completed"] = "yes"
        value["spec"]["volumeName"] = "pv"
    world.api.create(volume("pv"))
    world.api.change("persistentvolumeclaims", "data", bind_claim, NS)
    assert daemon.bind(pods[0], node) == ""
    start(daemon, pods[1:])


def test_workers_wait_for_an_unschedulable_member_without_gpus(world):
    metadata = {"labels": {"kueue.x-k8s.io/pod-group-name": "g"}, "annotations": {"kueue.x-k8s.io/pod-group-total-count": "3"}}
    workers = job(world, "worker", metadata, age_s=60)
    head = create(world, "head", metadata, gpus=0, age_s=60)
    world.api.change("pods", "head", lambda value: value["status"].update(
        conditions=[{"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}]), NS)
    daemon = serve(world)
    assert codes(daemon, workers[0]) == "GroupIncomplete" and "without GPUs" in explain(daemon, workers[0])
    world.assign(head, "cards-c")
    start(daemon, workers)


def test_a_launcher_that_is_created_last_is_a_late_member(world):
    workers = job(world, "node", create_job(world, "node", 2, of_set="train", n_jobs=2))
    world.running("other", "cards-c", {GPU: 8}, ns=NS)
    daemon = serve(world)
    start(daemon, workers)
    assert "remove dependsOn" in explain(daemon, workers[0])
    older = create(world, "older", {}, age_s=60)
    launcher = create(world, "launcher", create_job(world, "launcher", 1, of_set="train", n_jobs=2))
    world.seen(daemon)
    live.eventually(lambda: '"position":2' in explain(daemon, older), "the launcher goes first")
    assert "remove dependsOn" in explain(daemon, launcher)
    world.api.kubelet.terminate(NS, "other")
    start(daemon, [launcher])


def test_explain_names_the_subtenants_ceiling_that_a_group_exceeds(world):
    pods = job(world, "train", owned("Job", "train") | {"annotations": {SIZE: "3"}}, 3)
    assert "the ceiling of subtenant" in explain(serve(world, OWN_CEILING), pods[0])


RAY = {"labels": {"ray.io/cluster": "serve", "ray.io/node-type": "worker"}}


@pytest.mark.parametrize("kinds,sidecar,code", [
    (None, "logs", "Fits"), ("[Ray]", "logs", "GroupDoesNotFit"), ("[Ray]", "autoscaler", "Fits")])
def test_a_ray_cluster_that_is_one_worker_short(world, kinds, sidecar, code):
    world.running("other", "cards-c", {GPU: 8}, ns=NS)
    create(world, "head", {"labels": RAY["labels"] | {"ray.io/node-type": "head"}}, gpus=0, age_s=10,
           containers=[{"name": "ray-head"}, {"name": sidecar}])
    workers = job(world, "worker", RAY, 3)
    assert codes(serve(world, policy=kinds and POLICY % f"inferGroups: {kinds}"), workers[0]) == code


def test_a_sweep_that_is_wider_than_the_ceiling_runs(world):
    pods = [create(world, name, create_job(world, name, 1, of_set="sweep", n_jobs=3), age_s=10, **torchrun("1"))
            for name in "abc"]
    daemon = serve(world, CEILING)
    start(daemon, pods[:2])
    world.api.kubelet.terminate(NS, "a", "Succeeded")
    start(daemon, pods[2:])


def test_a_job_with_fewer_completions_than_its_parallelism_runs(world):
    pods = job(world, "train", create_job(world, "train", 8, completions=2), age_s=NOT_YET_QUIET)
    start(serve(world), pods)


def test_workers_do_not_wait_for_a_launcher_that_has_affinity_to_them(world):
    metadata = {"labels": {"kueue.x-k8s.io/pod-group-name": "g"}, "annotations": {"kueue.x-k8s.io/pod-group-total-count": "3"}}
    workers = job(world, "worker", metadata | {"labels": metadata["labels"] | {"app": "worker"}})
    create(world, "launcher", metadata, gpus=0, affinity=beside("worker", "kubernetes.io/hostname"))
    world.api.change("pods", "launcher", lambda value: value["status"].update(
        conditions=[{"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}]), NS)
    start(serve(world), workers)


@pytest.mark.parametrize("reason", ["TopologyAffinityError", "SMTAlignmentError"])
def test_a_pod_that_kubelet_has_rejected_is_retried_on_another_node(world, reason):
    world.running("other", "cards-a", {GPU: 4}, ns=NS)
    daemon = serve(world)
    world.api.kubelet.refuse_next(reason, message="Resources cannot be allocated with Topology locality")
    first = create(world, "first", owned("Job", "train"), gpus=4)
    wait_code(daemon, first, "Fits")
    assert daemon.schedule(first, CARDS) == "cards-a"
    daemon.wait_state(first, "")
    second = create(world, "second", owned("Job", "train"), gpus=4)
    world.seen(daemon)
    wait_code(daemon, second, "Fits")
    assert daemon.schedule(second, CARDS) != "cards-a"
