"""The dashboard's figures equal the CLI's, on a site with the guide's quotas and several models."""
import pytest
from playwright.sync_api import expect

import harness
import shapes
import sight
from browser import LAPTOP
from live import GPU, eventually
from shapes import A100
from test_cli import ctl
from test_usable_guarantees import SHARED, pod, tenant
from town import listed


def team(name, guarantees):
    return tenant(name, {"gpuEquivalents": {"ceiling": 32},
                         **{unit: {"guaranteed": n, "lendable": n, "ceiling": "unlimited"} for unit, n in guarantees.items()}})


def replica(number, node=None, age=7200):
    one = pod("speech", f"asr-{number}", 1, node, age=age, nodeSelector={GPU + ".product": "NVIDIA-H200"})
    one["metadata"]["ownerReferences"] = [{"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "asr", "uid": "asr", "controller": True}]
    return one


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    """40 GPUs. The A100s come in three sizes under one name, so the guarantees of research have no total."""
    nodes = [shapes.cards("h200-1", 8, "NVIDIA-H200"), shapes.cards("h200-2", 8, "NVIDIA-H200"), shapes.cards("a100", 4, A100),
             shapes.single("small", "1g.10gb", 56, A100), shapes.single("large", "3g.40gb", 16, A100),
             shapes.time_sliced("l40s", 4, 4, "NVIDIA-L40S")]
    pods = [pod("research", "train", 8, "h200-1", priority=1), pod("research", "sweep", 6, "h200-2"), pod("research", "tune", 4, "a100"),
            pod("research", "next", 8, age=600, nodeSelector={GPU + ".product": "NVIDIA-H200"}),
            replica(0, "h200-2"), replica(1, "h200-2"), replica(2, age=3600), pod("course", "notebook", 2, "l40s", SHARED)]
    teams = [team("research", {GPU + "/A100": 6, GPU + "/H200": 8}), team("speech", {GPU + "/H200": 8}), team("course", {SHARED: 16})]
    daemon = harness.Daemon(tmp_path_factory.mktemp("site"), [*nodes, *pods], listed(*teams)).start()
    yield daemon
    daemon.stop()


def items(daemon, *words):
    return ctl(*words, "-o", "json", server=daemon.admin.url).json()["items"]


def test_the_overview_has_each_tenants_usage(window, site):
    page = window(site, size=LAPTOP)
    assert {row[0]: (row[1], row[2]) for row in sight.table(page, "Tenants")} == {
        item["tenant"]: (item["state"], item["gpuEquivalents"]) for item in items(site, "top")} == {
        "speech": ("starved", "2"), "research": ("waits", "18"), "course": ("", "0.5")}
    assert sight.figures(page)["Borrowed GPUs"][0] == "6"


def test_the_tenants_have_their_limits(window, site):
    rows = {row[0]: row[3:8] for row in sight.table(window(site, "tenants"), "Tenants")}
    borrowed = {item["metadata"]["name"]: item["status"]["borrowed"]["gpuEquivalents"] for item in items(site, "get", "tenants")}
    for item in items(site, "top"):
        assert [cell.replace("–", "0") for cell in rows[item["tenant"]][:4]] == [
            item["gpuEquivalents"], item["guaranteed"] or "by unit", item["ceiling"], borrowed[item["tenant"]]]
    assert rows["research"] == ["18", "by unit", "32", "6", "by unit"]


def test_the_queue_begins_with_the_pending_part_of_a_service(window, site):
    rows = sight.table(window(site), "Next in the queue")
    assert {row[0]: (row[1], row[3], row[4]) for row in rows} == {
        str(item["position"]): (f"{item['namespace']}/{item['name']}", str(item["pods"]["pending"]), item["pendingGpuEquivalents"])
        for item in items(site, "get", "workloads") if item["position"]}
    assert rows[0][:6] == ["1", "speech/asr", "speech", "1", "1", "1 h"] and len(rows) == 2


def test_the_overview_and_the_history_have_the_same_capacity(window, site):
    assert {item["status"]["gpuEquivalents"]["capacity"] for item in items(site, "get", "quotas")} == {"40"}
    assert sight.figures(window(site))["Free GPUs"][0] == "19.5 of 40"
    eventually(lambda: items(site, "usage"), "there is some history")
    expect(window(site, "history").get_by_text("capacity today")).to_have_text("capacity today: 40 GPU-equivalents")


def test_the_reference_site_has_44_gpus(window, reference):
    assert sight.figures(window(reference))["Free GPUs"][0] == "33.4 of 44"
    expect(window(reference, "cards").get_by_text("11.9 of 12 GPUs free")).to_be_visible()


@pytest.mark.parametrize("gpus, slices, shown", [
    (8, {"1g.10gb": 28, "3g.40gb": 8}, "7.5 of 8"),  # Each GPU has one profile.
    (8, {"1g.10gb": 16, "2g.20gb": 8, "3g.40gb": 8}, "7.5 of 8"),  # Each GPU has all three.
    (4, {"1g.10gb": 11, "2g.20gb": 2, "3g.40gb": 4}, "3.5 of 4")])  # There are GPUs of both kinds.
def test_slices_add_up_to_their_gpus(window, tmp_path, gpus, slices, shown):
    items = [shapes.mixed("n", slices, gpus), shapes.pod("half", {shapes.N + "mig-3g.40gb": 1}, nodeName="n")]
    with harness.Daemon(tmp_path, items, shapes.DOCUMENTS) as daemon:
        page = window(daemon)
        assert sight.figures(page)["Free GPUs"][0] == shown
        page.goto("about:blank")


@pytest.mark.parametrize("profile, n, whole, shown", [
    ("2g.20gb", 24, 0, "7.7 of 8"), ("4g.40gb", 8, 0, "7 of 8"), ("4g.40gb", 4, 4, "7 of 8")])
def test_a_layout_that_leaves_a_part_unused_loses_no_gpu(window, tmp_path, profile, n, whole, shown):
    node = shapes.mixed("n", {profile: n}, 8)
    if whole:
        node["metadata"]["labels"][GPU + ".replicas"] = "1"
        node["status"]["capacity"][GPU] = node["status"]["allocatable"][GPU] = str(whole)
    with harness.Daemon(tmp_path, [node, shapes.pod("one", {f"{shapes.N}mig-{profile}": 1}, nodeName="n")], shapes.DOCUMENTS) as daemon:
        page = window(daemon)
        assert sight.figures(page)["Free GPUs"] == [shown, f"{whole or 'none'} of them whole"]
        page.get_by_role("link", name="Map").click()
        expect(page.get_by_text(f"{shown} GPUs free")).to_be_visible()
        assert ctl("recommend", "preset", "-o", "json", server=daemon.admin.url).json()["gpus"] == 8
        page.goto("about:blank")
