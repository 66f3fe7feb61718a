"""Advice for a pod with a controller changes the controller's template or strategy."""
import pytest

import shapes
from test_dry_run_decisions import CEILING, GPU, node, owned, pod, replica
from town import MINE, band, cordoned, documents, labelled, running, tainted

KUBECTL = f"kubectl -n {MINE} "
REMOVE = """--type=json -p '[{"op":"remove","path":"/spec/template/spec/nodeSelector"}]'"""


def advice(town, nodes, pods, quota=None):
    here = town(nodes, documents(quota), pods)
    here.schedule("p")
    return here.explain("p")["unblockers"]


@pytest.mark.parametrize("owner, named, command", [
    (("ReplicaSet", "web-abc", {"pod-template-hash": "abc"}), "Deployment web", f"patch deployment web {REMOVE}"),
    (("StatefulSet", "db"), "StatefulSet db", f"patch statefulset db {REMOVE} && {KUBECTL}delete pod p"),
    (("Job", "run", {}, "batch/v1"), "Job run", f"patch job run --dry-run=client -o json {REMOVE} | "),
    (("Job", "run", {}, "batch.volcano.sh/v1alpha1"), "Job run", "edit job.batch.volcano.sh run"),
    (("Job", "set-0", {"jobset.sigs.k8s.io/jobset-name": "set"}), "JobSet set", "edit jobset.jobset.x-k8s.io set"),
])
def test_the_owner_is_changed(town, owner, named, command):
    first, = advice(town, [node()], [owned(pod(nodeSelector={"zone": "x"}), *owner)])
    assert named in first["text"] and first["command"].startswith(KUBECTL + command)


@pytest.mark.parametrize("a_node, a_pod, part", [
    (node(), pod({GPU: 8}), "get deployment web -o json | sed"),
    (node(), pod({GPU: 1, "cpu": 99}), "/spec/template/spec/containers/0/resources/requests/cpu"),
    (tainted(node(), "team"), pod(tolerations=[{"key": "other"}]), '"/spec/template/spec/tolerations","value":[]'),
    (shapes.disguised("a"), pod(), '{"template":{"metadata":{"annotations":{"shikiri.dev/accept-shared":"true"}}}}'),
])
def test_every_change_goes_to_the_template(town, a_node, a_pod, part):
    command = advice(town, [a_node], [replica(a_pod)])[0]["command"]
    assert part in command and "--force" not in command


@pytest.mark.parametrize("kind", ["Job; id", "--all"])
def test_an_odd_kind_reaches_no_command(town, kind):
    assert advice(town, [node()], [owned(pod({GPU: 8}), kind, "x")]) == []


@pytest.mark.parametrize("quota", [None, CEILING])
@pytest.mark.parametrize("sizes, strategy", [([4], '"maxUnavailable":1'), ([2, 2], '"type":"Recreate"')])
def test_a_stalled_rollout_is_named(town, sizes, strategy, quota):
    old = [replica(running(f"old-{i}", {GPU: size}, "a")) for i, size in enumerate(sizes)]
    found = advice(town, [node()], [*old, replica(pod({GPU: 4}), revision="bbb")], quota)
    assert "rollout of Deployment web" in found[0]["text"] and strategy in found[0]["command"]
    assert not any("old-" in one["command"] for one in found)


def test_scaling_up_is_no_rollout(town):
    found = advice(town, [node()], [replica(running("twin", {GPU: 4}, "a")), replica(pod({GPU: 4}))])
    assert found[0]["kind"] == "waitFor"


def test_a_node_without_enough_cpu_is_not_counted_as_fitting(town):
    here = town([node()], documents(), [pod({GPU: 1, "cpu": 99})])
    assert here.explain("p")["nodes"] == {"InsufficientResources": 1}


@pytest.mark.parametrize("others, may_borrow, raises", [
    (0, True, "ceiling only"), (2, False, "guarantee and ceiling"), (3, False, None), (3, True, None)])
def test_a_grant_raises_the_guarantee_only_if_the_pod_cannot_borrow_and_it_fits(town, others, may_borrow, raises):
    other = shapes.tenant("other", ["other"], {"gpuEquivalents": {"guaranteed": others}})
    text = documents({"gpuEquivalents": {"guaranteed": 1}}, other, band("all", 0, 10, mayBorrow=may_borrow))
    grants = [one for one in town([node()], text, [pod({GPU: 2})]).explain("p")["unblockers"] if one["kind"] == "grant"]
    assert [f"1 GPU ({raises})" in grant["text"] for grant in grants] == ([True] if raises else [])
    assert all(("--guaranteed" in grant["command"]) != may_borrow for grant in grants)


def test_a_request_that_counts_as_fewer_gpus_is_explained(town):
    here = town([shapes.cards("a"), shapes.single("b")], documents({"gpuEquivalents": {"ceiling": 0}}), [pod({GPU: 2})])
    assert here.explain("p")["detail"].endswith(f"That is for 2 {GPU} on b, where each is a MIG slice")


def without_devices(a_node):
    for amounts in ("capacity", "allocatable"):
        a_node["status"][amounts].pop(GPU, None)
    return a_node


@pytest.mark.parametrize("selected, cause", [
    (without_devices(node()), "Node a has GPUs but advertises no devices"),
    (cordoned(without_devices(node())), "The pod selects a, but the node is cordoned"),
    (shapes.node("a", {}, {GPU + ".present": "false"}), "its nodeSelector rules that out"),
])
def test_the_selector_is_not_blamed_for_a_broken_node(town, selected, cause):
    here = town([labelled(selected, zone="x"), node("b")], documents(), [pod(nodeSelector={"zone": "x"})])
    assert cause in here.explain("p")["headline"]
