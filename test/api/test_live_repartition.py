"""--repartition apply against the fake API server. The tests play MIG Manager."""
import time

import pytest
import yaml

import mig
import shapes
from fake_exporter import Exporter, rows
from harness import API
from live import GPU, eventually, rights
from mig import LABEL, LARGE, SMALL
from postgres import Postgres
from test_live_failover import LEASE, SHORT, replace_holder, serving, wait_metric


def start(world, *args, **spec):
    world.api.create(mig.node("m"))
    world.api.tokens, world.api.allow = {"t": "shikiri"}, rights() | rights("repartition") | rights("reclaim")
    return world.start(documents=mig.documents(**spec), args=["--repartition", "apply", *args], user={"token": "t"})


def reach(daemon, step):
    return eventually(lambda: [change for change in mig.changes(daemon) if change["step"] == step], step)[0]


def label_and_cordon(world):
    node = world.api.get("nodes", "m")
    return node["metadata"]["labels"][LABEL], node["spec"].get("unschedulable", False)


def stop_plugin(world, state):
    """MIG Manager reports its result while the old labels and capacity remain, and nothing is allocatable."""
    world.api.set_node("m", labels={LABEL + ".state": "pending"})
    world.api.set_node("m", allocatable={SMALL: 0})
    world.api.set_node("m", labels={LABEL + ".state": state})


def show_resources(world, layout):
    status = mig.node("m", layout)["status"]
    world.api.set_node("m", capacity=status["capacity"], allocatable=status["allocatable"])


def show_labels(world, layout):
    world.api.change("nodes", "m", lambda node: node["metadata"].update(labels=mig.node("m", layout)["metadata"]["labels"]))


def report(world, layout, order=(show_resources, show_labels)):
    stop_plugin(world, "success")
    for show in order:
        show(world, layout)


def test_a_node_is_drained_changed_and_reserved_across_a_crash(world):
    daemon = start(world, "--reclaim", "evict")
    daemon.wait_state(world.running("cheap", "m", {SMALL: 1}, ns="nlp"), "foreign")
    pod = world.pod("big", {LARGE: 4}, priority=1)
    reach(daemon, "verifying")
    assert label_and_cordon(world) == ("large", True) and not world.api.get("pods", "cheap", "nlp")
    daemon.kill()
    daemon.start()
    assert daemon.verdicts(pod, ["m"]) == {"m": "MigReconfiguring"}
    report(world, "large")
    assert reach(daemon, "finished")["state"] == "done" and label_and_cordon(world) == ("large", False)
    world.nodes_seen(daemon)
    assert daemon.passes(world.pod("late", {LARGE: 1}, ns="nlp", priority=1), ["m"]) == []
    assert daemon.passes(pod, ["m"]) == ["m"]
    audit = [row["reason"].split(":")[0] for row in daemon.admin.get(API + "/audit").json()["items"] if row["verb"] == "repartition"]
    assert audit[::-1] == ["draining", "cordoning", "relabeling", "verifying", "uncordoning", "finished"]
    assert [item["reason"] for item in daemon.admin.get(API + "/evictions").json()["items"]] == ["MIGLayoutChange"]
    daemon.assert_settled()


def test_a_failure_is_reverted_and_not_retried_until_the_pool_changes(world):
    daemon = start(world, minDwell="0s")
    world.pod("big", {LARGE: 1})
    reach(daemon, "verifying")
    stop_plugin(world, "failed")
    reach(daemon, "verifying-revert")
    stop_plugin(world, "success")
    world.nodes_seen(daemon)
    show_resources(world, "small")
    reach(daemon, "finished")
    assert [change["state"] for change in mig.changes(daemon)] == ["failed"] and label_and_cordon(world) == ("small", False)
    daemon.apply(mig.documents(minDwell="0s", applyTimeout="1h"))
    reach(daemon, "relabeling")


def test_a_pod_that_the_watch_missed_prevents_the_change(world):
    daemon = start(world)
    hold = world.api.faults.arm("hold_after", method="PATCH", path="/nodes/m")
    world.pod("big", {LARGE: 1})
    assert hold.reached.wait(30)
    world.deaf()
    world.running("unseen", "m", {SMALL: 1})
    hold.release()
    assert "GPU pod arrived" in reach(daemon, "finished")["message"] and label_and_cordon(world) == ("small", False)


@pytest.mark.parametrize("reclaim, priority", [("report", 1), ("evict", 0)])
def test_a_drain_expires_without_evicting(world, reclaim, priority):
    daemon = start(world, "--reclaim", reclaim, drainTimeout="2s")
    daemon.wait_state(world.running("stays", "m", {SMALL: 1}, ns="nlp"), "foreign")
    world.pod("big", {LARGE: 1}, ns="nlp", priority=priority)
    assert "drainTimeout" in reach(daemon, "finished")["message"]
    assert not world.api.journal.all("POST", "/eviction") and not world.api.journal.all("PATCH", "/nodes/m")


def test_a_node_that_a_guaranteed_pod_has_reserved_keeps_its_layout(world):
    daemon = start(world)
    daemon.wait_state(world.running("stays", "m", {SMALL: 1}, ns="nlp"), "foreign")
    world.pod("owner", {SMALL: 14})
    world.pod("urgent", {LARGE: 1}, ns="nlp", priority=5)

    def waiting():
        return [pod.get("reservedNodes") for pod in daemon.admin.get(API + "/waiting").json()["items"] if pod.get("position")]
    eventually(lambda: len(waiting()) == 2 and ["m"] in waiting(), "the reservation")
    assert mig.changes(daemon) == []
    world.api.delete_pod("owner", "vision-train", force=True)
    reach(daemon, "draining")


def guaranteeing(resource, **amounts):
    """The documents in which vision has only this guarantee."""
    others = list(yaml.safe_load_all(mig.documents()))[1:]
    return yaml.safe_dump_all([shapes.tenant("vision", ["vision-train"], {resource: amounts}), *others])


def test_slices_change_for_a_borrower_only_once_they_are_lent(world):
    world.api.create(mig.node("m", "large"))
    daemon = world.start(documents=guaranteeing(LARGE, guaranteed=4))
    world.pod("guest", {SMALL: 4}, ns="nlp", nodeSelector={"pool": "mig"})
    world.seen(daemon)
    assert mig.changes(daemon) == []
    daemon.apply(guaranteeing(LARGE, guaranteed=4, lendable=2))
    assert reach(daemon, "planned")["to"] == "balanced"


@pytest.mark.parametrize("has_backlog", [False, True])
def test_the_drain_for_a_lender_evicts_borrowers_of_any_priority(world, has_backlog):
    daemon = start(world, "--reclaim", "evict")
    daemon.apply(guaranteeing(LARGE, guaranteed=4, lendable=4))
    daemon.wait_state(world.running("borrower", "m", {SMALL: 14}, ns="nlp", priority=5), "foreign")
    if has_backlog:
        world.pod("next", {SMALL: 14}, ns="nlp", priority=5)
    world.pod("lender", {LARGE: 4})
    assert reach(daemon, "verifying")["to"] == "large" and not world.api.get("pods", "borrower", "nlp")
    assert "changes for a pod within its guarantee" in daemon.admin.get(API + "/audit").text


def test_the_drain_for_a_lender_spares_a_band_that_is_not_reclaimable(world):
    band = "---\n{apiVersion: shikiri.dev/v1, kind: PriorityBand, metadata: {name: all}, spec: {minPriority: 0, reclaimable: false}}"
    daemon = start(world, "--reclaim", "evict")
    daemon.apply(mig.documents(drainTimeout="2s") + band)
    daemon.wait_state(world.running("stays", "m", {SMALL: 1}, ns="nlp"), "foreign")
    world.pod("lender", {LARGE: 1})
    assert "drainTimeout" in reach(daemon, "finished")["message"] and not world.api.journal.all("POST", "/eviction")


def test_missing_permissions_reopen_the_node(world):
    daemon = start(world)
    world.api.allow = rights()
    world.pod("big", {LARGE: 1})
    assert "not permitted" in reach(daemon, "finished")["message"]
    assert daemon.passes(world.pod("small", {SMALL: 1}), ["m"]) == ["m"]


def test_a_restart_without_apply_reopens_the_node(world):
    daemon = start(world)
    hold = world.api.faults.arm("hold_after", method="PATCH", path="/nodes/m")
    world.pod("big", {LARGE: 1})
    assert hold.reached.wait(30)
    daemon.kill()
    hold.release()
    daemon.argv[daemon.argv.index("--repartition") + 1] = "off"
    daemon.start()
    eventually(lambda: not mig.changes(daemon), "the change is canceled")
    assert label_and_cordon(world) == ("small", False)


def test_the_cordon_of_another_client_is_kept(world):
    def cordon_again(node):
        node["metadata"]["managedFields"] = [{"manager": "kubectl", "fieldsV1": {"f:spec": {"f:unschedulable": {}}}}]

    daemon = start(world)
    world.pod("big", {LARGE: 1})
    reach(daemon, "verifying")
    world.api.change("nodes", "m", cordon_again)
    report(world, "large", (show_labels, show_resources))
    assert reach(daemon, "finished")["state"] == "done" and label_and_cordon(world) == ("large", True)


def test_a_node_that_loses_its_labels_during_a_change_causes_no_second_change(world):
    daemon = start(world, nodeSelector={"matchLabels": {"nvidia.com/gpu.count": "2"}})
    world.pod("big", {LARGE: 1})
    reach(daemon, "verifying")
    world.api.change("nodes", "m", lambda node: node["metadata"].update(labels={LABEL: "large", LABEL + ".state": "pending"}))
    world.api.create(mig.node("other"))
    eventually(lambda: daemon.admin.get(API + "/nodes/other").status == 200, "the second node")
    assert [change["node"] for change in mig.changes(daemon)] == ["m"]


def planned_nodes(world, daemon):
    world.nodes_seen(daemon)
    return [change["node"] for change in mig.changes(daemon)]


def follow_the_advice(world, **spec):
    """Two nodes could serve a pod, and an administrator relabels the first."""
    for name in ("m", "other"):
        world.api.create(mig.node(name))
    pod = world.pod("big", {LARGE: 1})
    daemon = world.start(documents=mig.documents(**spec))
    assert reach(daemon, "planned")["node"] == "m"
    world.api.set_node("m", labels={LABEL: "large"})
    return daemon, pod


@pytest.mark.parametrize("order", [(show_resources, show_labels), (show_labels, show_resources)])
def test_a_manual_change_causes_no_second_plan(world, order):
    daemon, pod = follow_the_advice(world, nodeSelector={"matchLabels": {"nvidia.com/gpu.count": "2"}})
    eventually(lambda: not planned_nodes(world, daemon), "the plan is gone")
    explanation = daemon.admin.get(API + "/pods/vision-train/big/explanation")
    assert "kubectl label" not in explanation.text and "is already changing a node" in explanation.json()["detail"]
    world.api.change("nodes", "m", lambda node: node["metadata"].update(labels={LABEL: "large"}))
    assert planned_nodes(world, daemon) == []
    stop_plugin(world, "success")
    for show in order:
        assert planned_nodes(world, daemon) == [] and daemon.verdicts(pod, ["m"]) == {"m": "MigReconfiguring"}
        show(world, "large")
    assert planned_nodes(world, daemon) == [] and daemon.passes(pod, ["m"]) == ["m"]


def test_a_manual_change_is_awaited_only_for_the_apply_timeout(world):
    daemon, _ = follow_the_advice(world)
    stop_plugin(world, "pending")
    eventually(lambda: not planned_nodes(world, daemon), "the plan is gone")
    daemon.apply(mig.documents(applyTimeout="1s"))
    assert reach(daemon, "planned")["node"] == "other"


def test_no_pod_is_evicted_unless_the_manual_change_fails(world):
    world.api.create(mig.node("other"))
    daemon = start(world, "--reclaim", "evict")
    daemon.wait_state(world.running("cheap", "other", {SMALL: 1}, ns="nlp"), "foreign")
    world.api.set_node("m", labels={LABEL: "large"})
    world.nodes_seen(daemon)
    world.pod("big", {LARGE: 1}, priority=1)
    world.seen(daemon)
    assert mig.changes(daemon) == [] and not world.api.journal.all("POST", "/eviction")
    stop_plugin(world, "failed")
    assert reach(daemon, "verifying")["node"] == "other" and not world.api.get("pods", "cheap", "nlp")


def test_a_demoted_leader_resumes_scraping_and_the_change_when_it_leads_again(world):
    scraped = 'shikiri_dcgm_exporters{state="up"}'
    world.api.create(mig.node("m"))
    world.pod("big", {LARGE: 1})
    with Postgres() as server, Exporter({"m": rows(0, DEV_GPU_UTIL=0)}) as exporter:
        args = ["--ledger", server.database(), *LEASE, *SHORT, "--repartition=apply", *exporter.flags()]
        daemon = serving(world.start(documents=mig.documents(), args=args))
        reach(daemon, "verifying")
        wait_metric(daemon, scraped, 1)
        replace_holder(world, "another")
        wait_metric(daemon, "shikiri_ready", 0)
        report(world, "large")
        assert reach(serving(daemon), "finished")["state"] == "done" and label_and_cordon(world) == ("large", False)
        wait_metric(daemon, scraped, 1)
        daemon.stop()


def test_a_new_leader_drains_no_pod_for_a_workload_that_was_reclaimed_as_idle(world):
    world.api.create(mig.node("m"))
    world.running("cheap", "m", {SMALL: 1}, ns="nlp")
    band = "---\n{apiVersion: shikiri.dev/v1, kind: PriorityBand, metadata: {name: all}, spec: {minPriority: 0, maxIdle: 1h}}"
    with Postgres() as server:
        uri = server.database()
        options = {"documents": mig.documents(drainTimeout="2s") + band,
                   "args": ["--repartition", "apply", "--reclaim", "evict", "--ledger", uri, *LEASE]}
        first = serving(world.daemon(**options).start())
        second = world.daemon(**options).start()
        # The row that an idle eviction writes. A real one follows a warning of five minutes.
        server.sql("INSERT INTO audit (seq, ts, actor, source, verb, object) SELECT max(seq) + 100, "
                   f"{int(time.time())}, 'test', 'test', 'reclaim-idle', 'Pod/vision-train/big' FROM audit", uri)
        first.stop()
        assert serving(second).passes(world.pod("big", {LARGE: 4}, priority=1), ["m"]) == []
        assert "drainTimeout" in reach(second, "finished")["message"]
        assert not world.api.journal.all("POST", "/eviction")
        assert "displaces no pod until" in second.admin.get(API + "/pods/vision-train/big/explanation").json()["headline"]
        second.stop()


def test_a_drain_shares_the_eviction_limit_with_reclaim(world):
    """reclaim.perMinute is 6, and reclaim has just evicted 8 pods."""
    for i in range(8):
        world.running(f"cheap-{i}", "cards-a", {GPU: 1}, ns="nlp")
    for node in ("cards-b", "cards-c"):
        world.running(node, node, {GPU: 8}, ns="nlp", priority=9)
    daemon = start(world, "--reclaim", "evict", drainTimeout="2s")
    stays = world.running("stays", "m", {SMALL: 1}, ns="nlp")
    daemon.wait_state(stays, "foreign")
    urgent = world.pod("urgent", {GPU: 8}, priority=1)
    eventually(lambda: daemon.passes(urgent, ["cards-a"]), "reclaim has freed the node")
    assert daemon.bind_error(urgent, "cards-a") == ""
    daemon.apply(mig.documents(drainTimeout="2s").replace("guaranteed: '8'", "guaranteed: '9'"))
    world.pod("big", {LARGE: 1}, priority=1)
    eventually(lambda: [change for change in mig.changes(daemon) if change["step"] not in ("planned", "draining")], "the drain ends")
    assert world.now(stays) and "drainTimeout" in reach(daemon, "finished")["message"]
