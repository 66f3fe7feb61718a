"""apply, doctor and the metrics tell the administrator of guarantees that cannot be used."""
import pytest
import yaml

import shapes
from live import GPU, eventually
from test_guarantees import apply, keeps, most, tenants
from test_quota_status import cli, findings

BLOCKED = 'shikiri_reclaim_blocked_by_pdb{tenant="vision"} 1'


def test_the_advised_quota_keeps_whole_gpus_and_ends_the_warning(make_daemon):
    daemon = make_daemon([shapes.cards("n1"), shapes.time_sliced("soft")], tenants(None))
    quota = keeps("gpuEquivalents", 6, lendable=4)
    warning, = [text for text in apply(daemon, tenants(None, quota))["warnings"] if "every whole GPU" in text]
    finding = findings(daemon)["GuaranteeAtRisk"]
    assert (finding["severity"], finding["what"]) == ("note", warning) and most(daemon) == 8
    answer = apply(daemon, tenants(None, yaml.safe_load(warning.partition("replace that entry with ")[2])))
    assert "whole GPU" not in str(answer) and "GuaranteeAtRisk" not in findings(daemon) and most(daemon) == 6


@pytest.mark.parametrize("general, text, lasts", [
    ({"guaranteed": 5, "ceiling": 6}, "guarantee of 5 gpuEquivalents is capped for whole GPUs by the tenant's guarantee of 4", False),
    ({"guaranteed": 4, "ceiling": 7}, "ceiling of 7 gpuEquivalents is capped for whole GPUs by the tenant's ceiling of 6", False),
    ({"guaranteed": 0, "ceiling": 6}, f"guarantee of 4 {GPU} is capped by the tenant's guarantee of 0", True)])
def test_an_edit_is_capped_by_another_unit(make_daemon, general, text, lasts):
    entry = {"guaranteed": 4, "ceiling": 6}
    daemon = make_daemon([shapes.cards("n1"), shapes.time_sliced("soft")], tenants(None, {GPU: entry, "gpuEquivalents": dict(entry)}))
    assert text in " ".join(apply(daemon, tenants(None, {GPU: entry, "gpuEquivalents": general}))["warnings"])
    assert ("is capped" in str(findings(daemon))) == lasts


@pytest.mark.parametrize("flag, warns", [("--ceiling", True), ("--guaranteed", False)])
def test_a_grant_cannot_raise_an_unlimited_ceiling(make_daemon, flag, warns):
    quota = {GPU: {"guaranteed": 2, "ceiling": "unlimited"}, "gpuEquivalents": {"ceiling": 6}}
    daemon = make_daemon([shapes.cards("n1")], yaml.safe_dump(shapes.tenant("vision", ["vision"], quota)))
    done = cli(daemon, "set", "quota", "vision", "--unit", GPU, flag, "4", "--for", "1h", "--reason", "deadline")
    assert (f"has no ceiling in {GPU}, so the grant adds nothing" in done.err) == warns
    assert ("LimitIneffective" in findings(daemon)) == warns


def test_two_trust_domains_are_guaranteed_one_shared_pool(make_daemon):
    daemon = make_daemon([shapes.time_sliced("soft")], tenants(None))
    text = "need at least 2 shared pools, and the cluster has 1"
    assert text in str(apply(daemon, tenants(None, keeps("gpuEquivalents", 1), keeps("gpuEquivalents", 1)))["warnings"])
    assert text in findings(daemon)["GuaranteeAtRisk"]["what"]


def test_a_lost_node_is_a_note_until_a_guaranteed_pod_waits(world):
    quota = {GPU: {"guaranteed": 12}}
    documents = yaml.safe_dump_all([shapes.tenant("vision", ["vision-train"], quota), shapes.tenant("nlp", ["nlp"], quota)])
    daemon = world.start(documents=documents)
    assert "GuaranteeAtRisk" not in findings(daemon)
    for name in ("cards-b", "cards-c"):
        world.api.remove("nodes", name)
    daemon.wait_state(world.running("first", "cards-a", {GPU: 8}, ns="nlp"), "foreign")
    eventually(lambda: "add up to 24, and the cluster has 8" in findings(daemon).get("GuaranteeAtRisk", {}).get("what", ""), "the note")
    assert "GuaranteeUnmet" not in findings(daemon)
    world.pod("late", {GPU: 1})
    assert eventually(lambda: findings(daemon).get("GuaranteeUnmet"), "the warning")["severity"] == "warning"
    assert "GuaranteeAtRisk" not in findings(daemon)


@pytest.mark.parametrize("reclaim, allowed, is_told", [("evict", 0, True), ("evict", 1, False), ("report", 0, False)])
def test_a_budget_keeps_a_lender_waiting(world, reclaim, allowed, is_told):
    world.api.create({"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"name": "all", "namespace": "nlp"},
                      "spec": {"selector": {}}, "status": {"disruptionsAllowed": allowed}})
    for node in ("cards-a", "cards-b", "cards-c"):
        world.running(node, node, {GPU: 8}, ns="nlp")
    waits = "{apiVersion: shikiri.dev/v1, kind: Policy, metadata: {name: waits}, spec: {reclaim: {after: 24h}}}"
    daemon = world.start(args=["--reclaim", reclaim], policy=waits)
    world.pod("lender", {GPU: 1})
    eventually(lambda: 'wait_seconds{tenant="vision",class="guaranteed"}' in daemon.admin.get("/metrics").text, "the entry")
    assert (BLOCKED in daemon.admin.get("/metrics").text.splitlines()) == is_told
    assert ("ReclaimBlocked" in findings(daemon)) == is_told
    if is_told:
        assert "tenant vision waits" in cli(daemon, "doctor").out
        assert "nlp/cards-" in cli(daemon, "explain", "pod", "vision-train/lender").out
