"""A workload without replicas keeps the size that it has in the cluster."""
import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

import shapes
from harness import API, Daemon
from test_callers import bearer, write_tokens
from test_cli import ctl
from test_dry_run import plan
from test_dry_run_decisions import GPU, owned, replica
from town import MINE, documents, listed, running

Json = dict[str, Any]


def unsized(resources: Json, kind: str = "Deployment", ns: str = MINE) -> Json:
    manifest: Json = shapes.deployment("web", 1, resources, ns) | {"kind": kind}
    del manifest["spec"]["replicas"]
    return manifest


def replicas(n: int, revision: str = "aaa", node: str | None = "a", ns: str = MINE) -> list[Json]:
    return [replica(running(f"web-{revision}-{i}", {GPU: 1}, node, ns=ns), revision=revision) for i in range(n)]


def terminating(pod: Json) -> Json:
    return pod | {"metadata": pod["metadata"] | {"deletionTimestamp": "2099-01-01T00:00:00Z"}}


def autoscaler(least: int, ns: str = MINE) -> Json:
    return {"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": "web", "namespace": ns},
            "spec": {"scaleTargetRef": {"kind": "Deployment", "name": "web"}, "minReplicas": least}}


STATEFUL = [owned(running(f"web-{i}", {GPU: 1}, "a"), "StatefulSet", "web") for i in range(2)]


@pytest.mark.parametrize("pods, manifest, size", [
    (replicas(3), unsized({GPU: 1}), 3),
    ([], unsized({GPU: 1}), 1),
    (replicas(3) + replicas(2, "bbb"), unsized({GPU: 1}), 3),
    (replicas(2) + replicas(3, "bbb", node=None), unsized({GPU: 1}), 2),
    (replicas(2) + [terminating(pod) for pod in replicas(3, "bbb")], unsized({GPU: 1}), 2),
    (replicas(3, ns="nlp"), unsized({GPU: 1}), 1),
    (replicas(3) + STATEFUL, unsized({GPU: 1}, "StatefulSet"), 2),
    (replicas(3), unsized({"cpu": 1}), 1),
    (replicas(3), shapes.deployment("web", 2, {GPU: 1}, MINE), 2),
    ([owned(pod, "Job", "web", api_version="batch/v1") for pod in replicas(3)], unsized({GPU: 1}, "Job") | {"apiVersion": "batch/v1"}, 1),
], ids=["running", "new", "surge", "Pending", "terminating", "another namespace", "StatefulSet", "no GPUs", "stated", "Job"])
def test_the_pods_that_count(make_daemon: Callable[..., Daemon], tmp_path: Path, pods: list[Json], manifest: Json, size: int) -> None:
    cluster = [shapes.cards("a", 16), *pods]
    (tmp_path / "cluster.json").write_text(listed(*cluster))
    offline = ctl("dry-run", "--snapshot", tmp_path / "cluster.json", "-f", "-", "-o", "json", stdin=json.dumps(manifest)).json()
    assert len(plan(make_daemon(cluster, documents()), manifest)["pods"]) == len(offline["pods"]) == size


def test_the_quota_counts_every_replica(make_daemon: Callable[..., Daemon]) -> None:
    daemon = make_daemon([shapes.cards("a"), *replicas(3)], documents({GPU: {"ceiling": 4}}))
    assert plan(daemon, unsized({GPU: 2}))["verdict"] == "QuotaExceeded"


def test_an_autoscalers_minimum_is_compared_with_that_size(make_daemon: Callable[..., Daemon]) -> None:
    daemon = make_daemon([shapes.cards("a"), *replicas(3)], documents())
    assert "at least" not in str(plan(daemon, {"manifests": [autoscaler(3), unsized({GPU: 1})]})["caveats"])
    assert "at least 4 replicas, but the dry run places 3" in str(plan(daemon, {"manifests": [autoscaler(4), unsized({GPU: 1})]})["caveats"])


@pytest.mark.parametrize("target, status", [
    (unsized({GPU: 1}, ns="nlp"), 404), (unsized({"cpu": 1}, ns="nlp"), 404), (shapes.deployment("web", 0, {GPU: 1}, "nlp"), 200)])
def test_a_member_learns_no_size_of_another_tenant(make_daemon: Callable[..., Daemon], tmp_path: Path, target: Json, status: int) -> None:
    write_tokens(tmp_path / "tokens", {"member": ["members"]})
    answers = []
    for pods in ([], replicas(5, ns="nlp")):
        daemon = make_daemon([shapes.cards("a"), *pods], documents(members={"groups": ["members"]}),
                             args=["--auth", "token", "--token-file", str(tmp_path / "tokens")])
        reply = daemon.admin.request("POST", API + "/dry-runs", {"manifests": [autoscaler(9, "nlp"), target]}, bearer("member"))
        assert reply.status == status
        answers.append({key: reply.json().get(key) for key in ("detail", "verdict", "summary", "pods", "quota", "caveats")})
    assert answers[0] == answers[1]
