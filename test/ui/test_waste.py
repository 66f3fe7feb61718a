"""Activity on the GPU map, and the waste report."""
import pytest
from playwright.sync_api import expect

import harness
import shapes
import sight
from axe import violations
from clusters import told
from fake_exporter import Exporter, rows
from live import GPU, eventually
from town import listed


@pytest.fixture(scope="module")
def measured(tmp_path_factory):
    cluster = [shapes.cards("n"), *(shapes.pod(name, {GPU: 1}, nodeName="n") for name in ("lab", "serve", "unseen"))]
    page = rows(0, "lab", DEV_GPU_UTIL=0) + rows(1, "serve", DEV_GPU_UTIL=10, DEV_FB_USED=2048, DEV_XID_ERRORS=79)
    policy = "apiVersion: shikiri.dev/v1\nkind: Policy\nspec: {idle: {after: 0s}}"
    with Exporter({"n": page}) as exporter:
        daemon = harness.Daemon(tmp_path_factory.mktemp("measured"), cluster, shapes.DOCUMENTS, policy,
                                exporter.flags()).start()
        try:
            eventually(lambda: len(told(daemon, "/waste")) == 2, "waste")
            yield daemon
        finally:
            daemon.stop()


def test_the_map_shows_activity_and_faults(window, measured):
    page = window(measured, "cards?node=n")
    expect(page.locator(".meter-track")).to_have_count(2)
    for text in ("1 idle pod", "measured activity", "10% active, 2 GiB", "unknown", "GPU 1 (GPU-1): XID 79"):
        expect(page.get_by_text(text, exact=True)).to_be_visible()
    assert violations(page) == []


def test_only_simulated_exporters_are_labelled(world, window, measured):
    world.running("lab", "cards-a", {GPU: 1})
    with Exporter({"cards-a": rows(0, "lab", DEV_GPU_UTIL=5).replace("GPU-0", "GPU-simulated-0")}) as exporter:
        daemon = world.start(args=exporter.flags())
        eventually(lambda: [item for item in told(daemon, "/utilization") if item["activity"]], "a sample")
        for view in ("cards", "waste", "pod/vision-train/lab"):
            expect(window(daemon, view).get_by_role("main")).to_contain_text("simulated", ignore_case=True)
    expect(window(measured, "cards").get_by_role("main")).not_to_contain_text("simulated", ignore_case=True)


def test_waste_follows_the_exporters(world, window):
    world.running("lab", "cards-a", {GPU: 1})
    with Exporter({"cards-a": rows(0, "lab", DEV_GPU_UTIL=0)}) as exporter:
        daemon = world.start(args=exporter.flags(), policy="apiVersion: shikiri.dev/v1\nkind: Policy\nspec: {idle: {after: 0s}}")
        eventually(lambda: any("Stop" in item["action"] for item in told(daemon, "/waste")), "advice")
        expect(window(daemon, "waste").get_by_role("main")).not_to_contain_text("Not measured now")
        exporter.pages["cards-a"] = 500
        eventually(lambda: told(daemon, "/utilization")[0]["state"] == "unknown", "a failed scrape")
        main = window(daemon, "waste").get_by_role("main")
        expect(main).to_contain_text("Not measured now: the activity of 1 running pod.")
        expect(main).not_to_contain_text("Stop")


def test_each_waste_item_has_an_action(window, measured):
    page = window(measured, "waste")
    actions = {row[0]: row[-1] for row in sight.table(page, "Waste items")}
    expect(page.locator(".figure > span:first-child")).to_have_text(["Idle", "Oversized", "Fragmented", "Pending", "Reserved", "Kept"])
    assert sight.table(page, "Waste by tenant")[0][1] + " GPU hours" == page.locator(".figure b").first.inner_text()
    assert "maxIdle" in actions["Idle"] and "mig-1g.10gb" in actions["Oversized"]
    assert violations(page) == []


@pytest.fixture(scope="module")
def unpriced(tmp_path_factory):
    """The policy has no prices, and the tenant keeper keeps the free GPUs from a pod."""
    cluster = [shapes.cards("n"), shapes.pod("lab", {GPU: 1}, nodeName="n"), shapes.pod("waits", {GPU: 1})]
    tenants = listed(shapes.tenant("vision", ["vision-train"]), shapes.tenant("keeper", ["keeper"], {GPU: {"guaranteed": 8}}))
    policy = f"apiVersion: shikiri.dev/v1\nkind: Policy\nspec: {{units: {{pricesPerHour: {{}}, modelFactors: {{{shapes.H100}: 1000}}}}}}"
    daemon = harness.Daemon(tmp_path_factory.mktemp("unpriced"), cluster, tenants, policy, ["--dcgm-interval=100ms"]).start()
    try:
        eventually(lambda: told(daemon, "/waste") and told(daemon, "/usage"), "waste and usage")
        yield daemon
    finally:
        daemon.stop()


def test_kept_gpus_stand_under_their_keeper(window, unpriced):
    page = window(unpriced, "waste")
    (kind, tenant, subject, _, _, action), = sight.table(page, "Waste items")
    assert (kind, tenant) == ("Kept", "keeper") and subject.endswith(f"kept as {GPU}") and "Raise lendable" in action
    (tenant, hours), = sight.table(page, "Waste by tenant")
    assert tenant == "keeper"
    expect(page.locator(".figure b").last).to_have_text(f"{hours} GPU hours")
    assert violations(page) == []


def test_without_prices_no_page_shows_a_cost(window, unpriced):
    page = window(unpriced, "waste")
    expect(page.get_by_role("main")).to_contain_text(f"No price: the cost omits some GPU hours of {shapes.H100}.")
    expect(page.get_by_role("main")).not_to_contain_text("at a cost of")
    assert [row[4] for row in sight.table(page, "Waste items")] == ["–"]
    page = window(unpriced, "history")
    expect(page.locator(".figure", has_text="Cost").locator("b")).to_have_text("–")
    assert {row[3] for row in sight.table(page, "Usage and wait time")} == {"–"}


def test_waste_has_the_warnings_of_the_bill_and_says_what_was_measured(window, measured):
    report = measured.admin.get(f"{harness.API}/waste").json()
    assert report["examplePrices"] and report["ledgerBegan"]
    report.update(measuredGpuHours="63", allocatedGpuHours="64492", gaps=[{"from": "2020-01-02T00:00:00Z", "to": "2020-01-03T00:00:00Z"}])
    page = window(measured, "cards")
    page.route("**/waste", lambda route: route.fulfill(json=report))
    page.get_by_role("link", name="Waste", exact=True).click()
    for text in ("Measured: 63 of 64,492 allocated GPU hours", "Incomplete period:", "Not recorded:", "shikirictl waste --from", "Example prices:"):
        expect(page.get_by_role("main")).to_contain_text(text)
    page.unroute("**/waste")
