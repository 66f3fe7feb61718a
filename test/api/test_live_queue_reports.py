"""What dry runs, events and doctor report about the queue of a live cluster."""
import json

import pytest

import live
import shapes
from harness import API
from live import GPU
from test_cli import ctl
from test_dry_run import plan
from test_dry_run_groups import GROUP, codes, job
from town import documents, member

POLICY = "apiVersion: shikiri.dev/v1\nkind: Policy\nmetadata: {name: queue}\nspec: {queue: {%s}}\n"
ON_A = {"kubernetes.io/hostname": "cards-a"}


def reserve_cards_a(world: live.World) -> None:
    """vision waits for all eight GPUs of a node that has six free."""
    world.running("running", "cards-a", {GPU: 2}, ns="nlp")
    world.pod("large", {GPU: 8}, nodeSelector=ON_A)


def test_a_dry_run_sees_a_reservation(world: live.World) -> None:
    reserve_cards_a(world)
    daemon = world.start()
    small = shapes.pod("small", {GPU: 1}, ns="nlp", nodeSelector=ON_A)
    live.eventually(lambda: codes(plan(daemon, small)) == ["Queued"], "the node is reserved")
    assert plan(daemon, small)["verdict"] == "NoFit"
    assert plan(daemon, shapes.pod("anywhere", {GPU: 1}, ns="nlp"))["pods"][0]["node"] in ("cards-b", "cards-c")
    # A smaller version of the pod that reserves is not behind its own reservation.
    assert codes(plan(daemon, shapes.pod("large", {GPU: 6}, nodeSelector=ON_A))) == ["Fits"]


def test_a_dry_run_queues_only_the_pods_that_the_queue_holds(world: live.World) -> None:
    reserve_cards_a(world)
    daemon = world.start()
    small = shapes.pod("small", {GPU: 1}, ns="nlp", nodeSelector=ON_A)
    live.eventually(lambda: codes(plan(daemon, small)) == ["Queued"], "the node is reserved")
    for exempt in (shapes.pod("no-gpu", {"cpu": 1}, ns="nlp", nodeSelector=ON_A),
                   shapes.pod("assigned", {GPU: 1}, ns="nlp", nodeName="cards-a"),
                   shapes.pod("validator", {GPU: 1}, ns="gpu-operator", nodeSelector=ON_A)):
        assert plan(daemon, exempt)["verdict"] in ("Fits", "FitsByBorrowing")


def test_a_dry_run_keeps_a_group_with_a_topology_off_a_reserved_node(world: live.World) -> None:
    reserve_cards_a(world)
    daemon = world.start()
    small = shapes.pod("small", {GPU: 1}, ns="nlp", nodeSelector=ON_A)
    live.eventually(lambda: codes(plan(daemon, small)) == ["Queued"], "the node is reserved")
    group = job(2, "2", gpus=1, topology="kubernetes.io/hostname")
    group["metadata"]["namespace"] = "nlp"
    assert {pod["node"] for pod in plan(daemon, group)["pods"]} in ({"cards-b"}, {"cards-c"})


def test_a_dry_run_sees_kept_quota(world: live.World) -> None:
    reserve_cards_a(world)
    daemon = world.start()
    daemon.apply(json.dumps(shapes.tenant("vision", ["vision-train"], {"gpuEquivalents": {"guaranteed": "8"}})))
    small = shapes.pod("small", {GPU: 1})
    live.eventually(lambda: codes(plan(daemon, small)) == ["Queued"], "the guarantee is kept for the large pod")
    assert codes(plan(daemon, shapes.pod("large", {GPU: 1}))) == ["Fits"]


@pytest.mark.parametrize("limit, priority, starts", [
    ({"guaranteed": "8"}, 1, True), ({"guaranteed": "8"}, 0, False), ({"ceiling": "8"}, 1, False),
    ({"guaranteed": "6", "lendable": "6", "ceiling": "8"}, 1, True), ({"guaranteed": "6", "lendable": "6", "ceiling": "8"}, 0, False)])
def test_a_dry_run_gives_the_guarantee_to_the_higher_priority(
        world: live.World, limit: dict[str, str], priority: int, starts: bool) -> None:
    world.running("running", "cards-a", {GPU: 2}, ns="nlp", priority=9)
    large = shapes.pod("large", {GPU: 8}, nodeSelector=ON_A, schedulerName="shikiri")
    large["metadata"]["creationTimestamp"] = "2020-01-01T00:00:00Z"  # A borrower reserves only after a wait.
    world.api.create(large)
    daemon = world.start(documents=documents({"gpuEquivalents": limit}))
    other = shapes.pod("small", {GPU: 1}, ns="nlp", nodeSelector=ON_A, priority=-1)
    live.eventually(lambda: codes(plan(daemon, other)) == ["Queued"], "the node is reserved")
    predicted = codes(plan(daemon, shapes.pod("urgent", {GPU: 6}, nodeSelector=ON_A, priority=priority)))
    urgent = world.pod("urgent", {GPU: 6}, nodeSelector=ON_A, priority=priority)
    live.eventually(lambda: "position" in daemon.admin.get(API + "/pods/vision-train/urgent/explanation").text, "the plan has the pod")
    assert (predicted, daemon.passes(urgent, ["cards-a"])) == ((["Fits"], ["cards-a"]) if starts else (["Queued"], []))


def test_a_higher_priority_is_not_sent_to_borrow_another_model(world: live.World) -> None:
    world.api.create(shapes.cards("older", 4, shapes.A100))
    for node, gpus in (("cards-a", 1), ("cards-b", 3), ("cards-c", 8)):
        world.running(node, node, {GPU: gpus}, ns="nlp", priority=9)
    world.pod("large", {GPU: 8})
    daemon = world.start(documents=documents({f"{GPU}/H100": {"guaranteed": 8, "lendable": 4, "ceiling": "unlimited"}}))
    other = shapes.pod("small", {GPU: 1}, ns="nlp", nodeSelector=ON_A, priority=-1)
    live.eventually(lambda: codes(plan(daemon, other)) == ["Queued"], "the node is reserved")
    (row,) = plan(daemon, shapes.pod("urgent", {GPU: 2}, priority=1))["pods"]
    assert (row["verdict"], row["node"], row["quotaClass"]) == ("Fits", "cards-b", "guaranteed")


def test_a_higher_priority_that_would_borrow_leaves_the_guarantee(world: live.World) -> None:
    world.running("running", "cards-a", {GPU: 6}, ns="nlp", priority=9)
    world.pod("large", {GPU: 4}, nodeSelector=ON_A)
    daemon = world.start(documents=documents({"gpuEquivalents": {"guaranteed": "4", "ceiling": "8"}}))
    live.eventually(lambda: codes(plan(daemon, shapes.pod("urgent", {GPU: 6}, priority=1))) == ["Queued"], "the quota is kept")


def test_a_started_group_keeps_the_guarantee_from_a_higher_priority(world: live.World) -> None:
    world.running("running", "cards-a", {GPU: 6}, ns="nlp", priority=9)
    world.api.create_all([member("first", 2, 4, nodeName="cards-b"), member("second", 2, 4, nodeSelector=ON_A, schedulerName="shikiri")])
    daemon = world.start(documents=documents({"gpuEquivalents": {"guaranteed": "8"}}))
    live.eventually(lambda: codes(plan(daemon, shapes.pod("small", {GPU: 1}))) == ["Queued"], "the quota is kept")
    assert codes(plan(daemon, shapes.pod("urgent", {GPU: 1}, priority=1))) == ["Queued"]


def test_explain_names_the_deadline_that_lets_a_queued_pod_backfill(world: live.World) -> None:
    reserve_cards_a(world)
    daemon = world.start(policy=POLICY % "backfill: 10m")
    small = world.pod("small", {GPU: 1}, ns="nlp", nodeSelector=ON_A, activeDeadlineSeconds=571)
    command = """kubectl -n nlp patch pod small -p '{"spec":{"activeDeadlineSeconds":570}}'"""
    live.eventually(lambda: command in ctl("explain", "pod", "nlp/small", server=daemon.admin.url).out, "the advice")
    assert not daemon.passes(small, ["cards-a"])
    for seconds, code in ((571, "Queued"), (570, "Fits")):
        new = shapes.pod("new", {GPU: 1}, ns="nlp", nodeSelector=ON_A, activeDeadlineSeconds=seconds)
        assert codes(plan(daemon, new)) == [code]
    world.api.change("pods", "small", lambda pod: pod["spec"].update(activeDeadlineSeconds=570), "nlp")
    live.eventually(lambda: world.nudges(small), "the nudge")
    assert daemon.schedule(world.now(small), ["cards-a"]) == "cards-a"


def test_a_service_is_offered_no_deadline(world: live.World) -> None:
    reserve_cards_a(world)
    daemon = world.start()
    for name, kind in (("job", "Job"), ("notebook", "StatefulSet")):
        one = shapes.pod(name, {GPU: 1}, ns="nlp", nodeSelector=ON_A, schedulerName="shikiri")
        one["metadata"]["ownerReferences"] = [{"apiVersion": "apps/v1", "kind": kind, "name": name, "uid": name, "controller": True}]
        assert not daemon.passes(world.api.create(one), ["cards-a"])
    world.seen(daemon)
    live.eventually(lambda: "activeDeadlineSeconds" in ctl("explain", "pod", "nlp/job", server=daemon.admin.url).out, "the advice")
    assert "can fail its whole job" in daemon.admin.get(API + "/pods/nlp/job/explanation").text
    out = ctl("explain", "pod", "nlp/notebook", server=daemon.admin.url).out
    assert "Queued" in out and "activeDeadlineSeconds" not in out


def test_backfill_can_be_turned_off(world: live.World) -> None:
    reserve_cards_a(world)
    small = world.pod("small", {GPU: 1}, ns="nlp", nodeSelector=ON_A, activeDeadlineSeconds=1)
    daemon = world.start(policy=POLICY % "backfill: 0s")
    assert not daemon.passes(small, ["cards-a"])
    out = ctl("explain", "pod", "nlp/small", server=daemon.admin.url).out
    assert "Queued" in out and "activeDeadlineSeconds" not in out


@pytest.mark.parametrize("mode,args", [("off", []), ("enforce", ["--mode", "advise"])])
def test_a_dry_run_ignores_a_queue_that_rejects_nothing(world: live.World, mode: str, args: list[str]) -> None:
    reserve_cards_a(world)
    daemon = world.start(policy=POLICY % f'mode: "{mode}"', args=args)
    assert codes(plan(daemon, shapes.pod("small", {GPU: 1}, ns="nlp", nodeSelector=ON_A))) == ["Fits"]


def test_a_stalled_group_gets_an_event_a_metric_and_a_finding(world: live.World) -> None:
    for name, spec in (("bound", {"nodeName": "cards-a"}), ("left", {"nodeSelector": ON_A})):
        pod = shapes.pod(name, {GPU: 6}, schedulerName="shikiri", **spec)
        pod["metadata"] |= {"labels": {GROUP: "g"}, "annotations": {f"{GROUP}-size": "2"}}
        left = world.api.create(pod)
    daemon = world.start(policy=POLICY % "groupTimeout: 1s")
    live.eventually(lambda: world.events(left, "PodGroupStalled"), "the event")
    assert "shikiri_pod_groups_stalled 1" in daemon.admin.get("/metrics").text.splitlines()
    report = ctl("doctor", "-o", "json", server=daemon.admin.url).json()
    assert "PodGroupStalled" in [finding["id"] for finding in report["findings"]]
