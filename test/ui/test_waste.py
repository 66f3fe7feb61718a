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
    expect(page.locator(".figure > span:first-child")).to_have_text(["Idle", "Oversized", "Fragmented", "Pending", "Reserved"])
    assert sight.table(page, "Waste by tenant")[0][1] + " GPU hours" == page.locator(".figure b").first.inner_text()
    assert "maxIdle" in actions["Idle"] and "mig-1g.10gb" in actions["Oversized"]
    assert violations(page) == []
