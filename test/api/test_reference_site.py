"""The advice that deploy/example/site gets. The e2e test TestReferenceSite runs its workloads."""
import pytest
import yaml

import harness
import shapes
from reference_site import read
from test_explain_guarantees import EVICT, explain
from test_quota_status import cli
from test_usable_guarantees import pod, tenant, victims, waiting
from town import band, listed


def start(make_daemon, more=(), documents=None):
    return make_daemon([*read("nodes.yaml", "rename-off/nodes.yaml", "cluster.yaml"), *more],
                       yaml.safe_dump_all(documents or read("rename-off/tenants.yaml")))


def test_a_dry_run_says_that_accept_shared_gets_a_whole_gpu(make_daemon):
    daemon = start(make_daemon)
    pool, = read("rename-off/pool.yaml")

    def warnings():
        report = daemon.admin.post(harness.API + "/dry-runs?namespace=team-a", pool).json()
        return [text for text in report["caveats"] if text.startswith("warning: ")]

    assert not warnings()
    del pool["spec"]["template"]["spec"]["nodeSelector"]
    warning, = warnings()
    assert "would get a whole GPU" in warning


@pytest.mark.parametrize("values, default, serving", [
    ([], None, 1000), ([100000, 900000, 1000000, 2000001000], 100000, 1000000), ([10, 20], None, 20),
    ([-10, 5000], None, 5001), ([2000, 3000], 3000, 3001)])
def test_the_recommended_bands_fit_the_priority_classes(make_daemon, values, default, serving):
    classes = [{"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": f"p{value}"},
                "value": value, "globalDefault": value == default} for value in values]
    daemon = make_daemon([shapes.cards("n", 40), *classes], (harness.ROOT / "policies/presets/large/bands.yaml").read_text())
    text = cli(daemon, "recommend", "preset").out
    assert text == cli(daemon, "recommend", "preset", "--snapshot", daemon.directory / "snapshot.json").out
    bands = yaml.safe_load(text.partition("\n\n")[2])["documents"]
    assert bands == cli(daemon, "recommend", "preset", "-o", "json").json()["documents"]
    assert [band["spec"]["minPriority"] for band in bands if not band["spec"]["reclaimable"]] == [serving]
    assert daemon.admin.post(harness.API + "/apply", yaml.safe_dump_all(bands), "application/yaml").json()["warnings"] == []


@pytest.mark.parametrize("more, total", [
    ({}, {"guaranteed": "16", "lent": "7"}), ({"nvidia.com/gpu/HBM3": {"guaranteed": 1}}, None),
    ({"nvidia.com/gpu": {"guaranteed": 1}}, None), ({"memoryGiB": {"guaranteed": 80}}, None)])
def test_guarantees_are_added_up_unless_they_overlap(make_daemon, more, total):
    tenant = read("rename-off/tenants.yaml")[0]
    tenant["spec"]["quota"] |= more
    daemon = start(make_daemon, documents=[tenant])
    assert daemon.admin.get(harness.API + "/tenants/team-a").json()["status"].get("total") == total
    row, = cli(daemon, "top", "-o", "json").json()["items"]
    assert (row["guaranteed"] or None, row["ceiling"]) == (total and "16", "24")


@pytest.mark.parametrize("priority, evicted", [(10, ["low", "lowest"]), (2, [])])
def test_a_pod_at_its_ceiling_evicts_its_tenants_pods_on_other_nodes(make_daemon, priority, evicted):
    running = {"lowest": 1, "low": 2, "middle": 3}
    cluster = [shapes.cards("free", 2), *(shapes.cards(name, 1) for name in [*running, "other"]),
               *(pod("l", name, 1, name, priority=value) for name, value in running.items()),
               pod("b", "other", 1, "other"), pod("l", "p", 2, priority=priority)]
    daemon = make_daemon(cluster, listed(tenant("l", {"gpuEquivalents": {"ceiling": 3}}), tenant("b")))
    assert ("eviction is off" in explain(daemon).json()["detail"]) == bool(evicted)
    if evicted:
        assert sorted(victims(daemon)) == evicted


@pytest.mark.parametrize("quota", [None, {"nvidia.com/gpu": {"guaranteed": 4}}])
@pytest.mark.parametrize("rule", [{"reclaimable": False}, {"minRuntime": "1h"}])
def test_explain_names_the_band_that_protects_the_victims(make_daemon, quota, rule):
    cluster = [shapes.cards("n", 4), pod("l", "low", 4, "n", priority=1000), pod("l", "p", 1, priority=2000)]
    daemon = make_daemon(cluster, listed(tenant("l", quota), band("serving", 1000, 9000, **rule)), args=EVICT)
    detail = explain(daemon).json()["detail"]
    assert "PriorityBand serving" in detail and next(iter(rule)) in detail


@pytest.mark.parametrize("unit, amount", [("gpuEquivalents", 9), ("nvidia.com/gpu.shared", 1)])
def test_explain_says_that_a_general_guarantee_closes_a_pool(make_daemon, unit, amount):
    notebook = pod("l", "p", 1)
    notebook["spec"]["containers"][0]["resources"] = {"limits": {"nvidia.com/gpu.shared": "1"}}
    daemon = make_daemon([shapes.cards("n", 8), shapes.time_sliced("shared"), notebook],
                         listed(tenant("keeper", {unit: {"guaranteed": amount}}), tenant("l")))
    answer = explain(daemon).json()
    assert answer["code"] == "QuotaBorrowUnavailable" and "keeper" not in answer["detail"]
    assert ("moving those guarantees" in answer["detail"]) == (unit == "gpuEquivalents")


@pytest.mark.parametrize("node, state", [("h100", "starved"), ("a100", "waits")])
def test_a_tenant_is_starved_of_one_of_its_guarantees(make_daemon, node, state):
    quota = {f"nvidia.com/gpu/{model}": {"guaranteed": 8, "lendable": 8, "ceiling": "unlimited"} for model in ("H100", "A100")}
    cluster = [shapes.cards("h100"), shapes.cards("a100", 8, shapes.A100), pod("l", "own", 8, "a100"), pod("b", "borrower", 8, "h100"),
               pod("l", "p", 1, nodeSelector={"kubernetes.io/hostname": node})]
    daemon = make_daemon(cluster, listed(tenant("l", quota), tenant("b")))
    waiting(daemon, "p")
    assert daemon.admin.get(harness.API + "/tenants/l").json()["status"]["state"] == state


@pytest.mark.parametrize("gpus, state", [(4, "starved"), (8, "waits")])
def test_only_a_pod_within_the_guarantee_starves_its_tenant(make_daemon, gpus, state):
    quota = {"nvidia.com/gpu/H100": {"guaranteed": 4, "lendable": 4, "ceiling": "unlimited"}}
    daemon = make_daemon([shapes.cards("h100"), pod("b", "borrower", 8, "h100"), pod("l", "p", gpus)], listed(tenant("l", quota), tenant("b")))
    waiting(daemon, "p")
    assert daemon.admin.get(harness.API + "/tenants/l").json()["status"]["state"] == state


@pytest.mark.parametrize("spec, words", [({"taints": [{"key": "nvidia.com/gpu", "effect": "NoSchedule"}]}, "taint nvidia.com/gpu"),
                                         ({"unschedulable": True}, "cordoned")])
@pytest.mark.parametrize("is_full", [False, True])
@pytest.mark.parametrize("others", [[], [shapes.node("cpu", {}, {})]])
def test_the_list_of_waiting_pods_says_what_closes_the_gpu_nodes(make_daemon, spec, words, is_full, others):
    nodes = [node | {"spec": spec} for node in (shapes.disguised("a"), shapes.cards("b", 1), shapes.cards("c", 2))]
    daemon = make_daemon([*nodes, *others, pod("l", "p", 2), *[pod("l", "old", 2, "c")] * is_full], listed(tenant("l")))
    row, = waiting(daemon, "p")
    assert row["headline"].startswith("The pod needs a node like c,") and words in row["headline"]


@pytest.mark.parametrize("running", [[], [pod("team-b", "own", 4, "h100-2")]])
def test_a_group_is_told_that_gpus_are_always_kept(make_daemon, running):
    daemon = start(make_daemon, [*running, *(pod("team-a", f"p{i}", 8, group=("train", 2)) for i in range(2))])
    row, _ = waiting(daemon, "p0", "p1")
    assert row["code"] == "GroupDoesNotFit" and row["headline"].endswith("empty cluster, because GPUs are kept for other tenants' guarantees")
