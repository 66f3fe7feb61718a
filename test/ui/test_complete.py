"""What a user looks for is found, and a list says how much it leaves out."""
import json

import pytest
from playwright.sync_api import expect

import harness
import shapes
import sight
from browser import DESK, PHONE, settle
from shapes import N
from test_try import give
from test_widths import OVERFLOWING, WIDTHS
from town import listed

LONG = "nightly-finetune-of-the-multilingual-speech-model-2026-12-31"


def of_job(job, name, gpus=1, **spec):
    pod = shapes.pod(name, {N + "gpu": gpus}, **spec)
    pod["metadata"]["ownerReferences"] = [{"apiVersion": "batch/v1", "kind": "Job", "name": job, "uid": job, "controller": True}]
    return pod


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    """It has 31 nodes and 32 tenants. Six workloads are Pending."""
    items = [*(shapes.cards(f"n{i:02}") for i in range(31)),
             *(of_job("train", f"train-{i}", nodeName="n00") for i in "abc"),
             shapes.pod("neighbour", {N + "gpu": 1}, "team-00", nodeName="n00"),
             *(of_job(LONG, f"{LONG}-{i}", 16, priority=1) for i in "ab"), of_job(LONG, f"{LONG}-c", nodeName="n00"),
             *(shapes.pod(f"large-{i}", {N + "gpu": 16}) for i in range(5))]
    tenants = [shapes.tenant("vision", ["vision-train"]), *(shapes.tenant(f"team-{i:02}", [f"team-{i:02}"]) for i in range(31))]
    with harness.Daemon(tmp_path_factory.mktemp("site"), items, listed(*tenants)) as daemon:
        yield daemon


# --- searches -----------------------------------------------------------------------------------

@pytest.mark.parametrize("names", [["train-a", "train-b", "vision-train/train-c"], [f"{LONG}-a", f"{LONG}-b"]],
                         ids=["running", "pending"])
def test_a_pod_is_found_by_its_name(window, site, names):
    page = window(site, "workloads")
    for name in names:
        page.get_by_role("searchbox").fill(name)
        expect(page.get_by_role("link", name=name)).to_have_attribute("href", f"#pod/vision-train/{name.split('/')[-1]}")
        expect(page.get_by_text("No matching workload.")).to_have_count(0)
    page.get_by_role("combobox", name="tenant").select_option("team-00")
    expect(page.get_by_text("No matching workload.")).to_be_visible()


def test_an_evicted_pod_is_found_by_its_name(window, site):
    page = window(site, "workloads")
    evicted = {"namespace": "vision-train", "name": "train-gone", "tenant": "vision"}
    page.route("**/evictions", lambda route: route.fulfill(json={"items": [evicted]}))
    page.get_by_role("searchbox").fill("train-gone")
    expect(page.get_by_role("link", name="vision-train/train-gone")).to_be_visible()
    page.unroute("**/evictions")


@pytest.mark.parametrize("find, pods", [("team-00", 1), ("n00", 5), ("n00+train-b", 1), ("neighbour+train-b", 0)])
def test_the_list_has_only_the_pods_that_match(window, site, find, pods):
    page = window(site, f"cards?as=list&find={find}")
    assert len(sight.table(page, "Pods with GPUs")) == pods
    expect(page.get_by_text("No matching pod.")).to_have_count(0 if pods else 1)


def expect_in_view(page, node):
    expect(page.get_by_role("button", name=node, exact=True)).to_be_attached()
    settle(page)
    expect(sight.tile(page, node).get_by_role("heading")).to_be_in_viewport(ratio=1)


@pytest.mark.parametrize("size", [DESK, PHONE], ids=["desk", "phone"])
def test_a_linked_node_is_in_view(window, large, size):
    page = window(large, "cards?node=gpu-h200-100", size=size)
    expect_in_view(page, "gpu-h200-100")
    assert page.get_by_role("article").count() < 150
    page.reload()
    expect_in_view(page, "gpu-h200-100")
    page.evaluate("location.hash = 'waste'")
    settle(page)
    page.go_back()
    expect_in_view(page, "gpu-h200-100")


def test_an_open_node_lets_the_user_scroll_away(window, large):
    page = window(large, "cards?node=gpu-h200-100")
    page.evaluate("scrollTo(0, 0)")
    settle(page)
    page.get_by_role("searchbox").fill("l40s")
    settle(page)
    page.get_by_role("searchbox").fill("")
    settle(page)
    assert page.evaluate("scrollY") == 0


def test_a_second_node_stays_in_view(window, university):
    page = window(university, "cards?find=l40s&node=gpu-l40s-01", size=(DESK[0], 500))
    page.evaluate("document.documentElement.style.overflowAnchor = 'none'")  # Not every browser anchors.
    second = page.locator(".node.open ~ .node h3 .plain").first
    name = second.inner_text()
    second.evaluate("button => button.scrollIntoView()")
    second.click()
    expect_in_view(page, name)


def test_a_link_to_a_missing_node_says_so(window, site):
    expect(window(site, "cards?node=gone").get_by_text("There is no GPU node named gone.")).to_be_visible()


def test_skipping_to_the_content_keeps_the_view(window, site):
    page = window(site, "tenants")
    page.keyboard.press("Tab")
    page.keyboard.press("Enter")
    settle(page)
    expect(page.get_by_role("main")).to_be_focused()
    expect(page.get_by_role("heading", level=1)).to_have_text("Tenants")


# --- what is left out ---------------------------------------------------------------------------

def test_a_dry_run_counts_the_nodes_that_it_does_not_draw(window, site):
    page = window(site, "try")
    give(page, json.dumps(shapes.deployment("wide", 30, {N + "gpu": 8})), "vision-train")
    expect(page.get_by_role("article")).to_have_count(24)
    expect(page.get_by_text("and 6 more nodes")).to_be_visible()


def test_a_refused_pod_lists_the_nodes_that_offer_its_resource(window, large):
    page = window(large, "try")
    give(page, json.dumps(shapes.pod("p", {N + "gpu.shared": 64})))
    rejected = page.locator("section", has=page.get_by_role("heading", name="Rejected nodes"))
    expect(rejected.get_by_role("listitem").first).to_contain_text("gpu-l40s-")
    expect(rejected).to_contain_text("The report leaves out 950 nodes.")


def test_the_overview_counts_what_it_leaves_out(window, site):
    page = window(site)
    for panel, text in (("Tenants", "and 2 more"), ("Next in the queue", "and 1 more")):
        expect(page.locator(".panel", has=page.get_by_role("heading", name=panel)).get_by_role("link", name=text)).to_be_visible()


def test_waste_has_pages(window, site):
    report = site.admin.get(f"{harness.API}/waste").json()
    items = [{"kind": "idle", "tenant": "vision", "namespace": "vision-train", "subject": f"Job/j{i}",
              "gpuEquivalentHours": str(200 - i), "cost": "1", "action": "stop it"} for i in range(146)]
    page = window(site, "try")
    page.route("**/v1/waste", lambda route: route.fulfill(json={**report, "items": items, "omitted": 7}))
    page.get_by_role("link", name="Waste").click()
    expect(page.get_by_text("The list leaves out 7 smaller items.")).to_be_visible()
    page.get_by_role("button", name="Next").click()
    expect(page.get_by_text("101–146 of 146")).to_be_visible()
    assert [row[2] for row in sight.table(page, "Waste items")] == [f"vision-train: Job/j{i}" for i in range(100, 146)]
    page.unroute("**/v1/waste")


def test_the_file_is_named_after_its_tenant(window, university):
    page = window(university, "history?of=month&tenant=physics")
    with page.expect_download() as download:
        page.get_by_role("button", name="Download CSV").click()
    assert download.value.suggested_filename == "shikiri-usage-physics-month-by-tenant.csv"


@pytest.mark.parametrize("view", ["now", "workloads", "tenants/vision", "cards?as=list", "cards?node=n00"])
def test_a_long_name_cuts_nothing_off(window, site, view):
    page = window(site, view)
    expect(page.get_by_role("link", name=LONG).first).to_be_visible()
    page.evaluate("document.body.style.marginRight = '15px'")
    found = {}
    for width in WIDTHS:
        page.set_viewport_size({"width": width, "height": 768})
        settle(page)
        found[width] = page.evaluate(OVERFLOWING)
    assert found == {width: [] for width in WIDTHS}
