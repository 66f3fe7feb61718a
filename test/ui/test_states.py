"""What the page says of itself: that it waits, that it is cut off, and who may see it."""
import re

import pytest
from playwright.sync_api import expect

import clusters
import harness
import ports
import shapes
from shapes import N


@pytest.fixture
def serve(tmp_path):
    """A daemon with a node of that name; the next one takes the place of the last."""
    made, reservation = [], ports.reserve()

    def start(node):
        directory = tmp_path / node
        directory.mkdir()
        made.append(harness.Daemon(directory, [shapes.cards(node), shapes.namespace("vision-train")], args=[
            "--admin-listen", f"127.0.0.1:{reservation.getsockname()[1]}"]).start())
        return made[-1]

    yield start
    for one in made:
        one.stop()
    reservation.close()


def test_a_lost_connection_is_said_and_comes_back(later, serve):
    first = serve("gpu-before")
    page = later.show(first.admin.url, "cards")
    expect(page.get_by_text("Simulation", exact=True)).to_be_visible()
    expect(page.get_by_role("button", name="gpu-before")).to_be_visible()
    first.stop()
    lost = page.get_by_text(re.compile(r"^Disconnected: updated \d+ s ago$"))
    expect(lost).to_be_visible()
    expect(page.get_by_role("status")).to_have_text("The data shown is out of date")
    expect(page.get_by_role("button", name="gpu-before")).to_be_visible()
    page.clock.fast_forward("03:00")
    expect(page.get_by_text("Disconnected: updated 3 min ago")).to_be_visible()
    serve("gpu-after")
    expect(page.get_by_role("button", name="gpu-after")).to_be_visible()
    expect(page.get_by_text("Simulation", exact=True)).to_be_visible()
    expect(lost).to_have_count(0)


STALE = """apiVersion: shikiri.dev/v1
kind: Policy
metadata: {name: quick}
spec: {limits: {staleness: 3s}}
"""


@pytest.mark.parametrize("view", ["cards", "now"])
def test_a_cluster_that_cant_be_read_is_said(world, window, view):
    """Nobody can be placed then, so nothing may look as if all were well."""
    daemon = world.start(policy=STALE)
    page = window(daemon, view, forgive="status of 503")
    expect(page.get_by_text("Live", exact=True)).to_be_visible()
    world.api.stop()
    doubt = page.get_by_text(re.compile("^Cluster unavailable: updated "))
    expect(doubt).to_be_visible()
    world.api.start()
    expect(doubt).to_have_count(0)


def test_many_tabs_share_one_line(later, example):
    """Browsers have six connections for a host."""
    tabs = [later.context.new_page() for _ in range(9)]
    for tab in tabs:
        tab.goto(f"{example.admin.url}/ui/#tenants")
    for tab in tabs:
        expect(tab.get_by_role("link", name="hosting")).to_be_visible()


def test_what_takes_time_says_so(window, example):
    page = window(example)
    held = []
    page.route("**/usage?*", held.append)
    page.get_by_role("link", name="History").click()
    expect(page.get_by_text("Loading")).to_be_attached()
    expect(page.locator("[aria-busy=true]")).to_be_visible()
    for route in held:
        route.continue_()
    page.unroute("**/usage?*")
    expect(page.get_by_role("region", name="Usage and wait time")).to_be_visible()
    expect(page.get_by_text("Loading")).to_have_count(0)


def test_who_knows_nobody_says_so(window, example):
    page = window(example)
    expect(page.get_by_role("banner").get_by_text("authentication disabled")).to_be_visible()
    expect(page.get_by_role("button", name="Sign out")).to_have_count(0)
