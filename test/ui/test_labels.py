"""A filter returns what it names, a count counts what its label says, and no line claims more than the API does."""
import json
import re

import pytest
from playwright.sync_api import expect

import clusters
import harness
import shapes
import sight
import test_current
import test_live_resources as resources
import test_namesakes as jobs
import test_true
from browser import settle
from clusters import told
from live import GPU, eventually
from test_signin import REFUSED, sign_in
from test_true import can_i_start
from test_try import give
from town import listed

serve, authority, members = test_true.serve, test_current.authority, test_current.members

H100 = "H100 80GB HBM3 · GPU"


def shown_with(window, daemon, view, path, answer, **what):
    """The view gets that answer for the path."""
    page = window(daemon, "waste", **what)
    page.route(f"**/v1{path}", lambda route: route.fulfill(json=answer))
    page.evaluate("view => { location.hash = view; }", view)
    settle(page)
    return page


# --- History ------------------------------------------------------------------------------------

@pytest.mark.parametrize("tenant", ["canary-tenant", "misspelled"])
def test_nothing_is_claimed_of_a_tenant_that_the_reader_cannot_see(members, window, tenant):
    page = window(members, f"history?tenant={tenant}", forgive=REFUSED)
    sign_in(page, "mia")
    expect(page.get_by_text("No tenant that you may see has this name.")).to_be_visible()
    expect(page.get_by_role("main")).not_to_contain_text("No GPU usage")


def test_a_visible_tenant_may_have_no_usage(serve, window):
    expect(window(serve([shapes.cards("n")]), "history?tenant=nlp").get_by_text("No GPU usage in this period.")).to_be_visible()


# --- GPUs ---------------------------------------------------------------------------------------

def test_an_administrator_sees_no_others(serve, window):
    """The list of nodes still counts a pod that the list of allocations no longer has."""
    daemon = serve([shapes.cards("n"), shapes.pod("ends", {GPU: 2}, nodeName="n")])
    page = shown_with(window, daemon, "cards", "/allocations", {"items": [], "metadata": {}})
    expect(sight.tile(page, "n")).to_be_visible()
    expect(page.get_by_role("main")).not_to_contain_text("others")


def test_a_node_with_only_hidden_pods_is_not_called_empty(members, window):
    page = window(members, "cards?node=gpu-shared&by=state", forgive=REFUSED)
    sign_in(page, "mia")
    expect(sight.tile(page, "gpu-shared")).to_contain_text("Only other tenants have GPU pods here.")
    heading = page.locator(".group", has=sight.tile(page, "gpu-shared")).locator("h2")
    expect(heading).to_have_text(re.compile("^Partly free"))
    page.get_by_role("combobox", name="by").select_option("domain")
    expect(heading).to_have_text(re.compile("^others"))


@pytest.fixture
def mingled(serve):
    """nlp borrows beside a guaranteed pod of vision, and one of its pods is named after vision."""
    return serve([shapes.cards("a"), shapes.cards("b"), shapes.pod("own", {GPU: 1}, nodeName="a"),
                  shapes.pod("guest", {GPU: 1}, "nlp", nodeName="a"), shapes.pod("vision-port", {GPU: 1}, "nlp", nodeName="b")],
                 {"gpuEquivalents": {"guaranteed": "4"}})


def test_a_tenants_button_selects_only_that_tenant(mingled, window):
    page = window(mingled, "cards")
    page.get_by_role("button", name="vision", exact=True).click()
    expect(page.locator("article h3")).to_have_text(["a"])
    page.get_by_role("button", name="List view").click()
    expect(page.locator("tbody .name")).to_have_text(["vision-train/own"])


def test_all_words_match_one_pod(mingled, window):
    page = window(mingled, "cards?find=guest+borrowed")
    expect(page.locator("article h3")).to_have_text(["a"])
    page.get_by_role("searchbox").fill("vision-train borrowed")
    expect(page.get_by_text("No matching pod, node or tenant.")).to_be_visible()


# --- Overview -----------------------------------------------------------------------------------

def test_each_node_counts_as_a_problem(serve, window):
    nodes = [shapes.cards(f"n{i}") for i in range(8)]
    for node, left in zip(nodes[6:], ("7", "3"), strict=True):
        node["status"]["allocatable"] = {**node["status"]["allocatable"], GPU: left}
    daemon = serve(nodes)
    for i in range(6):
        assert daemon.admin.post(f"{harness.API}/nodes/n{i}:cordon-gpu").status == 200
    page = window(daemon)
    assert sight.figures(page)["Problems"][0] == "8"
    expect(page.locator(".problems li")).to_contain_text(["and 2 more", "n6: unhealthy devices (1)", "n7: unhealthy devices (5)"])


@pytest.mark.parametrize("path, found", [("/warnings", {"rejectedResourcesOmitted": 3}), ("/unread-objects", {"items": [{}] * 3})])
def test_a_line_for_three_objects_counts_as_three_problems(serve, window, path, found):
    daemon = serve([shapes.cards("n")])
    page = shown_with(window, daemon, "now", path, {**daemon.admin.get(harness.API + path).json(), **found})
    assert sight.figures(page)["Problems"][0] == "3"


def has_shadow(region):
    """Between the first two columns, its foot looks different without its background."""
    box, cell = region.bounding_box(), region.locator("td").first.bounding_box()
    clip = {"x": cell["x"] + cell["width"] - 6, "y": box["y"] + box["height"] - 8, "width": 2, "height": 4}
    before = region.page.screenshot(clip=clip)
    region.evaluate("region => { region.style.background = 'none'; }")
    after = region.page.screenshot(clip=clip)
    region.evaluate("region => { region.style.background = ''; }")
    return before != after


def test_hidden_rows_leave_a_sign(serve, window):
    page = window(serve([shapes.cards(f"n{i}", 8, f"NVIDIA-M{i}") for i in range(20)]), size=(1440, 700))
    region = page.get_by_role("region", name="Free GPUs")
    assert has_shadow(region)
    region.evaluate("region => { region.scrollTop = region.scrollHeight; }")
    assert not has_shadow(region)


def test_a_refusal_by_a_ceiling_names_the_quota(serve, window):
    page = window(serve([shapes.cards("n")], {"gpuEquivalents": {"ceiling": "2"}}))
    expect(can_i_start(page, 4, H100)).to_have_text(re.compile("^No, quota exceeded: .*2 left"))


def test_waiting_for_a_deleted_pod_is_no_preemption(world, window):
    for node in ("cards-a", "cards-b", "cards-c"):
        world.running(f"on-{node}", node, {GPU: 8}, ns="nlp" if node == "cards-a" else "kube-system")
    daemon = world.start()
    world.api.kubelet.automatic = False
    world.api.delete_pod("on-cards-a", "nlp")
    world.seen(daemon)
    answer = can_i_start(window(daemon), 1, H100)
    expect(answer).to_contain_text("once terminating pods have stopped")
    expect(answer).not_to_contain_text("preempt")
    page = window(daemon, "try")
    give(page, json.dumps(shapes.pod("p", {GPU: 1})))
    expect(page.locator(".answer h2").first).to_have_text("Fits after other pods have stopped or been preempted")
    expect(page.get_by_role("heading", name="Preemption")).to_have_count(0)


# --- Dry run ------------------------------------------------------------------------------------

def lines(page, heading):
    return page.locator("section", has=page.get_by_role("heading", name=heading)).locator("li")


def test_pods_of_one_name_are_told_apart(serve, window):
    page = window(serve([shapes.cards("n")]), "try")
    give(page, listed(shapes.pod("p", {GPU: 8}), shapes.pod("p", {GPU: 8}, "nlp")))
    expect(sight.tile(page, "n")).to_contain_text("vision-train/p")
    expect(lines(page, "Unschedulable pods").locator("b")).to_have_text(["nlp/p"])


def test_the_replicas_that_borrow_are_named(serve, window):
    page = window(serve([shapes.cards("n")], {"gpuEquivalents": {"guaranteed": "2", "ceiling": "8"}}), "try")
    give(page, json.dumps(shapes.deployment("web", 3, {GPU: 1})), "vision-train")
    expect(lines(page, "Borrowed GPUs")).to_have_text(["vision-train/web-2: can be reclaimed"])


def test_a_pod_without_gpus_has_its_detail(serve, window):
    page = window(serve([shapes.cards("n")]), "try")
    give(page, json.dumps(shapes.pod("p", {"cpu": 1})))
    expect(lines(page, "Pods without GPUs")).to_have_text(["vision-train/p: requests no GPUs: kube-scheduler chooses the node"])


# --- Tenants ------------------------------------------------------------------------------------

@pytest.mark.parametrize("evicts", [False, True])
def test_a_plan_without_victims_has_no_state(serve, window, evicts):
    daemon = serve([shapes.cards("n")], args=["--reclaim", "evict" if evicts else "report"])
    plan = {"node": "n", "since": "2020-01-01T00:00:00Z", "state": "planned"}
    page = shown_with(window, daemon, "tenants", "/reclaims", {**daemon.admin.get(f"{harness.API}/reclaims").json(), "items": [
        {**plan, "pod": "v/a", "victims": [{"namespace": "nlp", "name": "x"}]}, {**plan, "pod": "v/b", "victims": []}]})
    assert [row[2:] for row in sight.table(page, "Reclaims")] == [["nlp/x", "would be evicted"], ["none of its own", "–"]]
    expect(page.get_by_text("Eviction is off")).to_have_count(0 if evicts else 1)


def test_a_gated_pod_comes_before_the_running_ones(serve, window):
    gated = shapes.pod("waits", {GPU: 1}, schedulingGates=[{"name": "shikiri.dev/quota"}])
    daemon = serve([shapes.cards("n", 16), gated, *(shapes.pod(f"runs-{i}", {GPU: 1}, nodeName="n") for i in range(13))])
    page = window(daemon, "tenants/vision")
    assert sight.table(page, "Workloads")[0][:2] == ["vision-train/waits", "Pending"]
    expect(page.get_by_text("0 Pending (not counting gated pods)")).to_be_visible()


def test_a_deleted_tenant_is_named_as_deleted(world, window):
    world.running("lab", "cards-a")
    daemon = test_true.start_with_resources(world, guaranteed=2)
    overview, page = window(daemon), window(daemon, "tenants/vision")
    expect(page.locator(".limit code").first).to_contain_text("kubectl edit")
    spec = world.api.get("tenants", "vision")["spec"]
    world.api.remove("tenants", "vision")
    expect(overview.locator(".problems li")).to_have_text([re.compile("^vision was deleted, but keeps")])
    expect(page.locator(".subtitle .badge")).to_have_text(["deleted"])
    expect(page.locator(".limit code")).to_have_count(0)
    assert re.search(r"^vision .* deleted", jobs.cli(daemon, "get", "tenants").out, re.MULTILINE)
    described = jobs.cli(daemon, "describe", "tenant", "vision").out
    assert "Deleted" in described and "Suspended" not in described and "Owned by" not in described
    resources.create(world, "vision", **spec, suspended=True)
    expect(page.locator(".subtitle .badge")).to_have_text(["suspended"])
    expect(overview.get_by_text("No problems found.")).to_be_visible()


# --- Workloads ----------------------------------------------------------------------------------

def test_an_unknown_tenant_is_not_said_to_have_no_workloads(serve, window):
    expect(window(serve([shapes.cards("n")]), "workloads?tenant=hidden").get_by_text("No matching workload.")).to_be_visible()


@pytest.mark.parametrize("find", ["train-b", "vision-train train-b"])
def test_a_second_pod_is_found_under_no_false_count(world, window, find):
    daemon = world.start()
    for name in ("train-a", "train-b"):
        jobs.start(world, daemon, name, "same")
    page = window(daemon, "workloads")
    page.get_by_role("searchbox").fill(find)
    expect(page.get_by_role("link", name="vision-train/train-b")).to_be_visible()
    expect(page.locator(".tabs button").first).to_have_text("All")


def test_the_labels_say_what_is_counted(world, window):
    daemon = world.start()
    victim = jobs.start(world, daemon, "a", "same")
    jobs.evicted(daemon, victim)
    jobs.completed(world, daemon, jobs.start(world, daemon, "b", "same"))
    page = window(daemon, "workloads")
    expect(page.get_by_role("columnheader", name="Elapsed")).to_be_visible()
    expect(page.get_by_text("includes any later waits")).to_be_visible()
    expect(page.get_by_role("button", name="Last ended by eviction")).to_be_visible()


def test_an_eviction_has_its_own_age_and_a_shared_row_says_so(serve, window):
    pod = shapes.pod("p", {GPU: 1}, nodeName="n")
    daemon = serve([shapes.cards("n"), pod])
    clusters.remove(daemon, pod)
    (row,) = eventually(lambda: told(daemon, "/workloads?state=Ended"), "its end")
    page = shown_with(window, daemon, "workloads", "/workloads", {"items": [
        {**row, "endReasonTime": "2020-01-01T00:00:00Z"}, {**row, "name": "q", "allRuns": True}]})
    expect(page.locator("tbody time").first).to_have_attribute("datetime", "2020-01-01T00:00:00Z")
    assert ["covers all runs of this name" in cells[-1] for cells in sight.table(page, "Workloads")] == [False, True]


def test_namesakes_that_run_together_say_so(world, window):
    """A Job that is deleted with --cascade=orphan leaves its pods running."""
    daemon = world.start()
    for name, uid in (("a", "old"), ("b", "new")):
        jobs.start(world, daemon, name, uid)
    (row,) = sight.table(window(daemon, "workloads?find=Job"), "Workloads")
    assert row[-1] == "This row covers all runs of this name"
