"""A refused pod's detail is about the node that comes closest, and says what to change."""
from collections.abc import Callable
from typing import Any

import pytest

import shapes
from harness import Daemon
from test_dry_run import plan
from test_dry_run_answers import printed
from test_dry_run_decisions import GPU
from town import MINE, documents, running, tainted

Json = dict[str, Any]
SHARED = {GPU + ".product": shapes.A100 + "-SHARED"}
ACCEPT = {"shikiri.dev/accept-shared": "true"}
TAINT = "b: the pod does not tolerate the taint team:NoSchedule, although that node has the GPUs"


def whole_and_tainted() -> Json:
    node: Json = tainted(shapes.cards("b"), "team")
    return node


@pytest.mark.parametrize("cluster, resources, detail", [
    ([shapes.cards("a", 2), shapes.cards("b", 8), shapes.cards("c", 4)], {GPU: 10}, f"b: requests 10 of {GPU}, 8 allocatable"),
    ([shapes.cards("a"), shapes.cards("b"), running("x", {GPU: 8}, "a"), running("y", {GPU: 5}, "b")], {GPU: 4}, f"b: requests 4 of {GPU}, 3 free"),
    ([shapes.cards("a"), shapes.cards("b"), shapes.node("c", {}, {}, cpu="68"), running("x", {"cpu": 60}, "a")], {GPU: 1, "cpu": 70},
     "b: requests 70 of cpu, 64 free"),
    ([shapes.cards("a")], {"cpu": 70}, "a: requests 70 of cpu, 64 free"),
    ([shapes.time_sliced("a")], {GPU: 1}, "a: node offers gpu.shared only"),
    ([shapes.single("a"), whole_and_tainted()], {GPU: 2}, TAINT),
    ([shapes.disguised("a"), whole_and_tainted()], {GPU: 1}, TAINT),
    ([shapes.cards("a", 2), whole_and_tainted()], {GPU: 4}, TAINT),
    ([shapes.cards("a", 2), whole_and_tainted()], {GPU: 10}, f"a: requests 10 of {GPU}, 2 allocatable"),
    ([shapes.cards("a"), running("x", {GPU: 8}, "a"), whole_and_tainted()], {GPU: 1}, f"a: requests 1 of {GPU}, 0 free"),
], ids=["size", "free GPUs", "cpu", "no GPUs", "offer", "slices", "replicas", "small", "tainted is small too", "busy"])
def test_the_detail_names_the_closest_node(make_daemon: Callable[..., Daemon], cluster: list[Json], resources: Json, detail: str) -> None:
    assert plan(make_daemon(cluster, documents()), shapes.pod("p", resources))["pods"][0]["detail"] == detail


def test_a_sentence_about_the_tenant_names_no_node(make_daemon: Callable[..., Daemon]) -> None:
    daemon = make_daemon([shapes.cards("a")], documents({GPU: {"ceiling": 1}}))
    assert plan(daemon, shapes.pod("p", {GPU: 2}))["pods"][0]["detail"] == f"requests 2 of {GPU}, 1 left"
    assert plan(daemon, shapes.pod("p", {GPU: 2}, "nobodys"))["pods"][0]["detail"].startswith("namespace nobodys")


def test_the_cli_leads_with_the_taint(make_daemon: Callable[..., Daemon]) -> None:
    text = printed(make_daemon([shapes.single("a"), whole_and_tainted()], documents()), shapes.pod("p", {GPU: 2}))
    assert f"{MINE}/p: no node fits {TAINT}" in " ".join(text.split())


def test_a_pod_that_selects_replicas_is_told_the_annotation(make_daemon: Callable[..., Daemon]) -> None:
    daemon = make_daemon([shapes.disguised("a"), shapes.cards("b")], documents())
    assert plan(daemon, shapes.pod("p", {GPU: 6}, nodeSelector=SHARED))["pods"][0]["detail"].endswith("shikiri.dev/accept-shared=true")
    assert plan(daemon, shapes.pod("p", {GPU: 6}, nodeSelector=SHARED, annotations=ACCEPT))["verdict"] == "Fits"


def test_without_whole_gpus_it_is_told_the_selector_too(make_daemon: Callable[..., Daemon]) -> None:
    daemon = make_daemon([shapes.disguised("a")], documents())
    advice, selector = plan(daemon, shapes.pod("p", {GPU: 6}))["pods"][0]["detail"].split(" and add nodeSelector: ")
    key, value = selector.strip("{}").split(": ")
    assert advice.endswith("shikiri.dev/accept-shared=true")
    assert plan(daemon, shapes.pod("p", {GPU: 6}, nodeSelector={key: value}, annotations=ACCEPT))["verdict"] == "Fits"
    for pod in (shapes.pod("p", {GPU: 1}), shapes.pod("p", {GPU: 6}, nodeSelector=SHARED)):
        assert "nodeSelector" not in plan(daemon, pod)["pods"][0]["detail"]


def test_a_job_is_not_sent_to_replicas_while_whole_gpus_are_excluded(make_daemon: Callable[..., Daemon]) -> None:
    daemon = make_daemon([shapes.disguised("a"), whole_and_tainted(), running("x", {GPU: 8}, "b")], documents())
    report = plan(daemon, shapes.pod("p", {GPU: 6}))
    assert report["pods"][0]["code"] == "SharedDisguised" and "accept-shared" not in str(report)
