"""Explanations apply every filter that shikiri models, and name the claim."""
import pytest

import shapes
from harness import API
from storage import bound, claim, in_zone, mounts
from test_dry_run_decisions import GPU, node, not_ready, pod
from town import MINE, cordoned, documents, labelled, running, tainted


def listed(here):
    """Code and headline of each pod in `get waiting`."""
    return {one["name"]: (one["code"], one["headline"]) for one in here.daemon.admin.get(API + "/waiting").json()["items"]}


def zones():
    return [in_zone(node("a"), "a"), in_zone(node("b"), "b")]


@pytest.mark.parametrize("change, words", [
    (cordoned, "the node is cordoned"),
    (lambda one: tainted(one, "team"), "does not tolerate the taint team"),
    (not_ready, "the node is not Ready"),
    (lambda one: labelled(one, disk=None), "No node has the label disk=ssd"),
    (lambda one: in_zone(one, "b"), "PersistentVolumeClaim data is not available"),
    (lambda one: running("busy", {"cpu": 64}, "a"), "CPU is insufficient"),
])
def test_a_node_that_was_offered_is_checked_again(town, change, words):
    first = labelled(in_zone(node(), "a"), disk="ssd")
    here = town([first, *bound("data", "a")], documents({"gpuEquivalents": {"ceiling": 0}}),
                [pod({GPU: 1, "cpu": 1}, nodeSelector={"disk": "ssd"}, volumes=mounts("data"))])
    assert here.schedule("p") == []
    assert here.daemon.admin.post(API + "/apply", documents(), "application/yaml").status == 200
    assert here.explain("p")["code"] == listed(here)["p"][0] == "Fits"
    changed = change(first)
    if changed["kind"] == "Pod":
        here.add(changed)
    else:
        assert here.daemon.admin.put(API + "/emulate/nodes/a", changed).status == 200
    explanation = here.explain("p")
    assert words in explanation["headline"] and "Fits" not in explanation["nodes"]
    assert explanation["code"] == listed(here)["p"][0] != "Fits"


def test_each_pod_is_told_of_its_own_claim(town):
    names = ["absent", "gone", "unbound", "far", "further"]
    here = town([*zones(), claim("unbound"), *bound("far", "c"), *bound("further", "c")], documents(),
                [shapes.pod(name, {GPU: 1}, volumes=mounts(name)) for name in names])
    for name, code in zip(names, 3 * ["VolumeNotReady"] + 2 * ["VolumeNodeConflict"], strict=True):
        explanation = here.explain(name)
        for got, headline in [(explanation["code"], explanation["headline"]), listed(here)[name]]:
            assert got == code and f"PersistentVolumeClaim {name}" in headline


def test_free_gpus_in_another_zone_do_not_hide_the_full_one(town):
    here = town([*zones(), *bound("in-a", "a"), *bound("in-b", "b")], documents(),
                [running("r", {GPU: 4}, "a"), pod(volumes=mounts("in-a")), shapes.pod("q", {GPU: 1}, volumes=mounts("in-b"))])
    explanation = here.explain("p")
    assert explanation["code"] == "CardsBusy" and explanation["nodes"] == {"CardsBusy": 1, "VolumeNodeConflict": 1}
    assert "fit on b, but the volume of PersistentVolumeClaim in-a" in explanation["elsewhere"][0]
    assert [one["command"] for one in explanation["unblockers"]] != []
    assert listed(here)["q"][0] != listed(here)["p"][0] == "CardsBusy"


def test_the_cordon_of_the_volumes_node_is_the_cause(town):
    a, b = zones()
    explanation = town([cordoned(a), b, *bound("data", "a")], documents(), [pod(volumes=mounts("data"))]).explain("p")
    assert explanation["headline"] == "The pod would fit on a, but the node is cordoned"
    assert [one["command"] for one in explanation["unblockers"]] == ["kubectl uncordon a"]


@pytest.mark.parametrize("change", [not_ready, cordoned])
def test_a_node_that_is_out_of_service_is_no_alternative(town, change):
    a, b = zones()
    here = town([labelled(a, disk="ssd"), change(b)], documents(),
                [running("r", {GPU: 4}, "a"), pod(nodeSelector={"disk": "ssd"})])
    explanation = here.explain("p")
    assert explanation["code"] == "CardsBusy" and "would fit" not in str(explanation)


def test_a_misspelled_resource_is_named(town):
    explanation = town([node()], documents(), [pod({GPU: 1, "rdma/typo": 1})]).explain("p")
    assert explanation["elsewhere"] == ["The pod requests rdma/typo, which no node lists"]


def test_advice_opens_no_node_that_the_volume_excludes(town):
    a, b = zones()
    here = town([labelled(a, disk="ssd"), b, *bound("data", "a")], documents(),
                [running("r", {GPU: 4}, "a"), pod(nodeSelector={"disk": "ssd"}, volumes=mounts("data"))])
    assert not any("nodeSelector" in one["text"] for one in here.explain("p")["unblockers"])


def test_a_read_write_once_pod_claim_in_use_is_named(town):
    here = town([node(), *bound("data", accessModes=["ReadWriteOncePod"])], documents(),
                [running("r", {"cpu": 1}, "a", volumes=mounts("data")), pod(volumes=mounts("data"))])
    explanation = here.explain("p")
    assert explanation["code"] == "VolumeInUse" and "ReadWriteOncePod claim data" in explanation["headline"]


@pytest.mark.parametrize("gpus, code", [(1, "InsufficientResources"), (4, "CardsBusy")])
def test_a_lack_of_rdma_is_reported_after_a_lack_of_gpus(town, gpus, code):
    fast = node("fast")
    fast["status"]["allocatable"]["rdma/ib"] = "1"
    here = town([node(), fast], documents(),
                [running("r", {GPU: gpus, "rdma/ib": 1}, "fast"), pod({GPU: 1, "rdma/ib": 1})])
    explanation = here.explain("p")
    assert explanation["code"] == code and explanation["nodes"] == {code: 1, "NotAllocatable": 1}
    assert any(f"in {MINE}/r;" in one["command"] for one in explanation["unblockers"])
