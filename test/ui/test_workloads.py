"""Workloads: the Pending, running and ended jobs in one table."""
import re

import pytest
from playwright.sync_api import expect

import sight
from axe import violations
from browser import settle
from clusters import told

NAME, STATE, POSITION, PODS, GPUS, DETAILS = 0, 1, 4, 6, 7, 10


def rows(page):
    settle(page)
    return sight.table(page, "Workloads")


def names(items):
    return sorted(f"{item['namespace']}/{item['name']}" for item in items)


def test_pending_jobs_come_first_in_queue_order(window, university):
    page = window(university, "workloads")
    pending = [row for row in rows(page) if row[STATE] == "Pending"]
    positions = [int(row[POSITION]) for row in pending]
    assert pending == rows(page)[:len(pending)] and positions == sorted(positions)
    assert sum(int(row[PODS]) for row in pending) == 150
    assert [row[PODS:GPUS + 1] for row in pending if row[NAME] == "physics/lattice-large"] == [["3", "24"]]
    page.get_by_role("link", name="physics/lattice-large").click()
    expect(page.get_by_role("heading", name="Queue")).to_be_visible()


@pytest.mark.parametrize("label, is_wanted", [
    ("Running", lambda item: item["state"] == "Running"),
    ("Borrowing", lambda item: item["state"] == "Running" and item["borrowed"]),
    ("Ended", lambda item: item["state"] == "Ended")])
def test_filters(window, university, label, is_wanted):
    wanted = [item for item in told(university, "/workloads?tenant=language") if is_wanted(item)]
    page = window(university, "workloads")
    page.get_by_role("combobox", name="tenant").select_option("language")
    page.get_by_role("button", name=f"{label} {len(wanted)}").click()
    assert sorted(row[NAME] for row in rows(page)) == names(wanted) != []
    assert sorted(row[NAME] for row in rows(page) if "borrowed" in row[STATE]) == names(
        item for item in wanted if item["borrowed"] and label != "Ended")
    assert violations(page) == []


def test_search_filter_and_order_are_in_the_url(window, university):
    page = window(university, "workloads?page=2")
    page.get_by_role("searchbox").press_sequentially("VISION")
    page.get_by_role("button", name="Pending").click()
    page.get_by_role("button", name="GPUs").click()
    assert page.url.endswith("#workloads?find=VISION&state=pending&sort=-gpus")
    page.reload()
    assert [row[NAME] for row in rows(page)] == ["vision/ablation", "vision/render-views", "vision/video-pretrain"]
    page.get_by_role("button", name="GPUs").click()
    expect(page.get_by_role("columnheader", name="GPUs")).to_have_attribute("aria-sort", "ascending")
    assert [row[GPUS] for row in rows(page)] == ["16", "20", "48"]
    page.get_by_role("searchbox").fill("nothing like it")
    expect(page.get_by_text("No matching workload.")).to_be_visible()


def test_an_ended_job_says_why(window, university):
    item = next(item for item in told(university, "/workloads?tenant=language") if item["state"] == "Ended")
    page = window(university, f"workloads?find={item['name']}")
    assert item["endMessage"] in rows(page)[0][DETAILS]
    page.get_by_role("link", name=item["name"]).click()
    expect(page.locator(".headline")).to_be_visible()
    expect(page.get_by_text(re.compile("^Pending for"))).to_have_count(0)


def test_a_tenants_page_says_why_its_jobs_wait_on_a_phone_too(window, university):
    first = min(told(university, "/workloads?tenant=physics&state=Pending"), key=lambda item: item["position"])
    page = window(university, "tenants/physics")
    row = rows(page)[0]
    assert (row[NAME], row[-1]) == (f"{first['namespace']}/{first['name']}", first["headline"])
    page.set_viewport_size({"width": 390, "height": 800})
    assert first["headline"] in page.locator("[data-reason]").first.evaluate("name => getComputedStyle(name, '::after').content")
