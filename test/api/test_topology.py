"""A group's pods run close together, unless something matters more."""
import pytest

import live
import shapes
import test_dry_run_decisions as decisions
import test_inferred_groups as inferred
from live import GPU
from test_dry_run_groups import GROUP, codes, job, member
from test_dry_run_operators import offline
from test_inferred_groups import CARDS, JOB_SET, NS
from town import MINE

ZONE, CLIQUE, PRODUCT = "topology.kubernetes.io/zone", "nvidia.com/gpu.clique", "nvidia.com/gpu.product"
H100, L40S = "NVIDIA-H100-80GB-HBM3", "NVIDIA-L40S"
OFF = {"topology": {"levels": []}}
predict = decisions.predict


def cluster(names, cheap=""):
    """Nodes of two GPUs. A name is a zone, a clique and a number, and x stands for no label."""
    nodes = [shapes.cards(name, 2) for name in names.split()]
    for node, name in zip(nodes, names.split(), strict=True):
        node["metadata"]["labels"] |= {key: value for key, value in zip((ZONE, CLIQUE), name, strict=False) if value != "x"}
        node["metadata"]["labels"] |= {PRODUCT: L40S if name in cheap.split() else H100, "number": name[2]}
        node["status"]["allocatable"]["cpu"] = f"3{name[2]}"  # so packing alone goes by number, and scatters a group
    return nodes


def nodes_of(report):
    return " ".join(sorted(pod["node"] for pod in report["pods"]))


SITE = "ap0 ap1 aq0 aq1 ar0 bp0 bp1 bp2 cp0 cq0"


@pytest.mark.parametrize("names,expected,where", [
    (SITE, "bp0 bp1 bp2", f"in {CLIQUE}=p of zone b"),
    (SITE, "ap0 ap1 aq0 aq1", f"in {ZONE}=a, across 2 domains of {CLIQUE}"),
    (SITE, "ap0 ap1 aq0 aq1 ar0 bp0 bp1 bp2", f"across 2 domains of {ZONE}"),
    ("ap0 ax0 bp0 xx0 xx1", "ap0 ax0", f"in {ZONE}=a, partly on nodes without {CLIQUE}"),
    ("ap0 xx0 xx1", "ap0 xx0 xx1", f"partly on nodes without {ZONE}")])
def test_a_dry_run_finds_and_names_the_narrowest_domain(predict, names, expected, where):
    n = len(expected.split())
    report = predict(cluster(names), job(n, str(n)))
    assert nodes_of(report) == expected and f"group Job/train would run {where}" in report["caveats"]


@pytest.mark.parametrize("cheap,expected", [("cp0 cq0 ar0", "ar0 cp0 cq0"), ("cp0 cq0", "bp0 bp1 bp2")])
def test_scoring_first_chooses_a_model_that_holds_the_whole_group(tmp_path, cheap, expected):
    assert nodes_of(offline(tmp_path, cluster(SITE, cheap), job(3, "3"))) == expected


def test_models_mix_if_none_holds_the_group(tmp_path):
    assert nodes_of(offline(tmp_path, cluster("ap0 ap1 ap2 bp0", "ap0 bp0"), job(3, "3"))) == "ap0 ap1 ap2"


def test_no_member_borrows_for_a_narrower_domain(tmp_path):
    quota = {f"{GPU}/{model}": {"guaranteed": gpus, "ceiling": "unlimited"} for model, gpus in (("L40S", "2"), ("H100", "4"))}
    assert offline(tmp_path, cluster(SITE, "cp0"), job(3, "3"), quota)["verdict"] == "Fits"


def test_preferred_node_affinity_comes_first(tmp_path):
    affinity = {"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [
        {"weight": 1, "preference": {"matchExpressions": [{"key": "number", "operator": "In", "values": ["0"]}]}}]}}
    assert nodes_of(offline(tmp_path, cluster(SITE), job(3, "3", affinity=affinity))) == "ap0 aq0 ar0"


def test_a_required_zone_leaves_the_choice_of_a_clique(tmp_path):
    assert nodes_of(offline(tmp_path, cluster(SITE), job(3, "3", topology=ZONE))) == "bp0 bp1 bp2"


def indexed_job(n, topology):
    manifest = job(n, "", topology=topology, subdomain="peers")
    manifest["spec"]["completionMode"] = "Indexed"
    del manifest["spec"]["template"]["metadata"]["annotations"][f"{GROUP}-size"]
    return manifest


def test_an_inferred_group_can_require_a_level_and_is_then_never_split(tmp_path):
    assert nodes_of(offline(tmp_path, cluster(SITE), indexed_job(5, ZONE), policy=OFF)) == "ap0 ap1 aq0 aq1 ar0"
    assert codes(offline(tmp_path, cluster(SITE), indexed_job(6, ZONE))) == ["GroupDoesNotFit"] * 6
    report = offline(tmp_path, cluster(SITE), indexed_job(11, ZONE))
    assert codes(report) == ["GroupDoesNotFit"] * 11 and "is never split" in report["caveats"]


def test_a_required_level_is_invalid_if_no_group_is_inferred(tmp_path):
    report = offline(tmp_path, cluster(SITE), indexed_job(2, ZONE), policy={"queue": {"inferGroups": []}})
    assert codes(report) == ["InvalidRequest"] * 2 and "queue.inferGroups" in report["pods"][0]["detail"]


def test_the_policy_names_the_levels(tmp_path):
    assert nodes_of(offline(tmp_path, cluster(SITE), job(3, "3"), policy={"topology": {"levels": ["number"]}})) == "ap0 aq0 ar0"


def test_deployments_and_pods_that_ask_to_be_spread_are_not_moved(tmp_path):
    deployment = shapes.deployment("web", 3, {GPU: 2}, MINE)
    deployment["spec"]["template"].setdefault("metadata", {})["annotations"] = {f"{GROUP}-size": "3"}
    deployment["spec"]["strategy"] = {"type": "Recreate"}
    spread = job(3, "3", topologySpreadConstraints=[{"maxSkew": 1, "topologyKey": ZONE, "whenUnsatisfiable": "ScheduleAnyway"}])
    for manifest in deployment, spread:
        on, off = (offline(tmp_path, cluster(SITE), manifest, policy=policy) for policy in (None, OFF))
        assert codes(on) == ["Fits"] * 3 and nodes_of(on) == nodes_of(off) != "bp0 bp1 bp2"


@pytest.mark.parametrize("running,expected", [("ap0", "ap1"), ("aq1", "aq0"), ("cp0", "cq0")])
def test_a_replacement_joins_the_running_members(tmp_path, running, expected):
    survivor = member("old", 2, nodeName=running) | {"status": {"phase": "Running"}}
    assert nodes_of(offline(tmp_path, [*cluster(SITE), survivor], member("new", 2))) == expected


def wait_explained(daemon, pod, words):
    live.eventually(lambda: words in inferred.explain(daemon, pod), lambda: f"{words} in {inferred.explain(daemon, pod)}")


def set_zones(world, zones):
    for name, zone in zip(CARDS, zones, strict=True):
        world.api.change("nodes", name, lambda node, zone=zone: node["metadata"]["labels"].update({ZONE: zone}))


@pytest.mark.parametrize("zones", ["aab", "baa"])
def test_filter_keeps_members_and_replacements_in_the_domain_that_explain_names(world, zones):
    set_zones(world, zones)
    pods = inferred.job(world, "train", JOB_SET("train"))
    daemon = inferred.serve(world)
    inferred.wait_code(daemon, pods[0], "Fits")
    wait_explained(daemon, pods[0], f"JobSet/train are planned in {ZONE}=a")
    inferred.start(daemon, pods)
    wait_explained(daemon, pods[0], f"JobSet/train run in {ZONE}=a")
    freed = world.node_of(pods[1])
    world.api.kubelet.terminate(NS, "train-1")
    replacement = inferred.create(world, "train-2", JOB_SET("train"))
    live.eventually(lambda: daemon.passes(replacement, CARDS) == [freed], "only the freed node passes")


@pytest.mark.parametrize("refused", CARDS[:2])
def test_a_group_starts_elsewhere_if_kube_scheduler_refuses_a_node(world, refused):
    set_zones(world, "aab")
    pods = inferred.job(world, "train", JOB_SET("train"))
    daemon = inferred.serve(world)
    offered = [node for node in CARDS if node != refused]
    live.eventually(lambda: min(len(daemon.passes(pod, offered)) for pod in pods), "both members pass")
    for pod in pods:
        live.eventually(lambda pod=pod: daemon.passes(pod, offered), "the member passes")
        offered.remove(daemon.schedule(pod, offered))
    wait_explained(daemon, pods[0], f"run across 2 domains of {ZONE}")


def test_an_inferred_group_waits_for_the_level_that_it_requires(world):
    set_zones(world, "abc")
    pods = inferred.job(world, "train", JOB_SET("train") | {"annotations": {f"{GROUP}-topology": ZONE}})
    daemon = inferred.serve(world)
    inferred.wait_code(daemon, pods[0], "GroupDoesNotFit")
    set_zones(world, "aba")
    inferred.start(daemon, pods)
    assert sorted(map(world.node_of, pods)) == ["cards-a", "cards-c"]


@pytest.mark.parametrize("label", [ZONE, "example.com/rack"])
def test_a_required_label_that_no_node_has_is_named(world, tmp_path, label):
    says = f"no GPU node has the label {label}"
    assert (says in offline(tmp_path, cluster(SITE), indexed_job(6, label))["caveats"]) == (label != ZONE)
    set_zones(world, "abc")
    pods = inferred.job(world, "train", JOB_SET("train") | {"annotations": {f"{GROUP}-topology": label}})
    daemon = inferred.serve(world)
    inferred.wait_code(daemon, pods[0], "GroupDoesNotFit")
    assert (says in inferred.explain(daemon, pods[0])) == (label != ZONE)
