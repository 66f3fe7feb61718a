"""What a page shows is current, or says that it is old."""
import json
import re
import signal

import pytest
from playwright.sync_api import expect

import harness
import shapes
import test_signin
from browser import PHONE, pause, settle
from shapes import N
from test_callers import bearer
from test_cli import ctl
from test_signin import REFUSED, sign_in
from test_try import give

authority = test_signin.authority

OLD = "the cluster may have changed since"
POD = json.dumps(shapes.pod("one", {N + "gpu": 1}))

# shikirid's heartbeats follow the real clock, so this stream replaces them with some that follow the page's.
HEARTBEATS = """
const realFetch = fetch;
window.fetch = async (url, options) => !url.includes("/events") ? realFetch(url, options)
    : new Response(new ReadableStream({ start(stream) {
        const beat = () => stream.enqueue(new TextEncoder().encode(": still here\\n\\n"));
        beat();
        setInterval(beat, 15000);
    } }));
"""


@pytest.fixture
def quiet(later):
    """A window that stays connected while time passes, and gets no event."""
    later.context.add_init_script(HEARTBEATS)
    return later


def pass_time(page, seconds, step=5):
    for _ in range(seconds // step):
        page.clock.run_for(step * 1000)
        settle(page, quiet_ms=20)


@pytest.fixture
def site(tmp_path):
    items = [shapes.cards("n"), shapes.namespace("vision-train"), shapes.pod("runs", {N + "gpu": 1}, nodeName="n")]
    tenant = shapes.tenant("vision", ["vision-train"], {"gpuEquivalents": {"guaranteed": "8", "ceiling": "40"}})
    with harness.Daemon(tmp_path, items, json.dumps(tenant)) as daemon:
        yield daemon


def cordon(daemon):
    assert daemon.admin.post(f"{harness.API}/nodes/n:cordon-gpu").status == 200


def leave_and_return(page):
    page.get_by_role("navigation").get_by_role("link", name="Tenants").click()
    expect(page.get_by_role("heading", level=1)).to_have_text("Tenants")
    page.go_back()
    settle(page)


# --- answers ------------------------------------------------------------------------------------

def check(page, count):
    page.get_by_label("GPU count").fill(str(count))
    page.get_by_role("button", name="Check").click()
    return page.locator(".question output")


def test_a_yes_is_marked_once_the_cluster_has_changed(site, window):
    page = window(site)
    answer = check(page, 1)
    expect(answer).to_have_text("Yes: n has capacity.")
    cordon(site)
    expect(answer).to_contain_text(OLD)
    expect(page.locator(".yes")).to_have_count(0)
    expect(check(page, 1)).to_have_text(re.compile("^No: "))
    expect(answer).not_to_contain_text(OLD)


def test_a_yes_is_marked_after_a_minute_without_events(site, quiet):
    """A grant may have expired."""
    page = quiet.show(site.admin.url, "now")
    answer = check(page, 1)
    expect(answer).to_contain_text("Yes")
    pass_time(page, 65)
    assert OLD in answer.inner_text()


def test_going_back_restores_the_question_with_its_answer(site, window):
    page = window(site)
    expect(check(page, 3)).to_contain_text("Yes")
    leave_and_return(page)
    expect(page.get_by_label("GPU count")).to_have_value("3")
    expect(page.locator(".question output")).to_contain_text("Yes")


def test_a_late_reply_is_not_shown_under_another_question(site, window):
    page = window(site)
    held = []
    page.route("**/dry-runs", lambda route: held.append(route))
    answer = check(page, 1)
    page.get_by_label("GPU count").fill("64")
    settle(page)
    with page.expect_event("requestfinished", lambda request: "dry-runs" in request.url):
        held[0].continue_()
    page.unroute("**/dry-runs")
    settle(page)
    expect(answer).to_contain_text("For a full manifest")


def test_a_verdict_stays_with_its_manifest(site, window):
    page = window(site, "try")
    give(page, POD)
    verdict = page.get_by_role("heading", name="Fits", exact=True)
    expect(verdict).to_be_visible()
    leave_and_return(page)
    expect(page.get_by_label("Manifest")).to_have_value(POD)
    expect(verdict).to_be_visible()


@pytest.mark.parametrize("field", ["Manifest", "Default namespace"])
def test_another_question_has_no_verdict(site, window, field):
    page = window(site, "try")
    give(page, POD)
    expect(page.locator(".answer")).to_contain_text("Fits")
    page.get_by_label(field).fill("other")
    expect(page.locator(".answer")).to_have_count(0)


def test_a_verdict_is_marked_once_the_cluster_has_changed(site, window):
    page = window(site, "try")
    give(page, POD)
    expect(page.locator(".yes")).to_have_text("Fits")
    cordon(site)
    expect(page.locator(".answer")).to_contain_text(OLD)
    expect(page.locator(".yes")).to_have_count(0)


# --- changes without an event -------------------------------------------------------------------

@pytest.mark.parametrize("view", ["cards", "history"])
def test_a_silent_daemon_is_noticed_within_30_seconds(site, later, view):
    page = later.show(site.admin.url, view, size=(PHONE[0], 200))
    page.evaluate("scrollTo(0, document.scrollingElement.scrollHeight)")
    warning = page.get_by_text(re.compile("^No response yet: updated "))
    site.process.send_signal(signal.SIGSTOP)
    try:
        pause(page, 1)
        for _ in range(58):
            page.clock.run_for(500)
        expect(warning).to_be_in_viewport(ratio=1)
    finally:
        site.process.send_signal(signal.SIGCONT)
    page.clock.resume()
    expect(warning).to_have_count(0)


def test_a_slow_response_is_no_lost_connection(site, quiet):
    page = quiet.show(site.admin.url, "waste")
    held = []
    page.route("**/v1/waste", lambda route: held.append(route))
    pass_time(page, 75)
    assert page.locator(".state").inner_text().startswith("No response yet: updated ")
    held[0].continue_()
    expect(page.locator(".state")).to_have_text("Simulation")


def test_an_expired_grant_goes_within_a_minute(site, quiet):
    """The page opens with the answers of a time when the grant was active, and then gets no event."""
    grant = {"apiVersion": "shikiri.dev/v1", "kind": "Grant", "metadata": {"name": "paper"}, "spec": {
        "tenant": "vision", "unit": "gpuEquivalents", "ceiling": "10", "until": "2099-01-01T00:00:00Z", "reason": "paper"}}
    assert site.admin.post(f"{harness.API}/grants", grant).status == 201
    before = {name: site.admin.get(f"{harness.API}/{name}").json() for name in ("tenants", "quotas")}
    assert ctl("delete", "grant", "paper", server=site.admin.url).status == 0
    lists = re.compile("/v1/(tenants|quotas)$")
    quiet.page.route(lists, lambda route: route.fulfill(json=before[route.request.url.rpartition("/")[2]]))
    page = quiet.show(site.admin.url, "tenants/vision")
    expect(page.get_by_text("50 at most")).to_be_visible()
    page.unroute(lists)
    pass_time(page, 65)
    pause(page, 5)
    expect(page.get_by_text("40 at most")).to_be_visible()


def test_a_month_is_asked_for_again_when_it_is_over(site, later):
    later.page.clock.set_fixed_time("2026-11-30T23:57:00Z")
    page = later.show(site.admin.url, "history?of=2026-11")
    expect(page.get_by_text("No GPU usage in this period.")).to_be_visible()
    page.clock.set_fixed_time("2026-12-01T00:01:00Z")
    with page.expect_request(re.compile("to=2026-12-01T00:00:00Z&by=tenant$"), timeout=30_000):
        page.clock.run_for(15_000)


@pytest.mark.parametrize("view", ["now", "cards", "tenants/vision"])
def test_an_idle_page_asks_little(example, quiet, view):
    page = quiet.show(example.admin.url, view)
    asked = []
    page.on("request", lambda request: asked.append(request.url))
    began = page.evaluate("Date.now()")
    pass_time(page, 180, step=15)
    assert 0 < len(asked) <= 6 * (page.evaluate("Date.now()") - began) / 60_000, asked


@pytest.fixture
def members(tmp_path, authority):
    daemon = test_signin.start(tmp_path, authority)
    yield daemon
    daemon.stop()


def set_members(daemon, tenant, users):
    path = f"{harness.API}/tenants/{tenant}"
    version = daemon.admin.request("GET", path, headers=bearer("root")).header("ETag")
    reply = daemon.admin.request("PATCH", path, {"spec": {"members": {"users": users}}}, headers={
        **bearer("root"), "Content-Type": "application/merge-patch+json", "If-Match": version})
    assert reply.status == 200, reply


def test_a_removed_member_has_no_access(members, window):
    page = window(members, "tenants", forgive=f"{REFUSED}|status of 403")
    sign_in(page, "mia")
    expect(page.get_by_role("link", name="vision", exact=True)).to_be_visible()
    set_members(members, "vision", [])
    expect(page.get_by_role("heading", name="You have no access yet")).to_be_visible()


def test_the_pods_follow_the_memberships(members, window):
    page = window(members, "cards?as=list", forgive=REFUSED)
    sign_in(page, "mia")
    expect(page.get_by_role("link", name="own-0")).to_be_visible()
    others = page.get_by_role("link", name="canary-pod-0")
    set_members(members, "canary-tenant", ["mia"])
    expect(others).to_be_visible()
    set_members(members, "canary-tenant", [])
    expect(others).to_have_count(0)


def test_a_deleted_node_goes_with_its_last_pod(world, window):
    world.running("orphan", "cards-a")
    daemon = world.start()
    page = window(daemon, "cards?node=cards-a")
    world.api.remove("nodes", "cards-a")
    problem = page.get_by_text("deleted, but still has pods")
    expect(problem).to_be_visible()
    world.running("other", "cards-b")
    expect(page.locator("[data-uid]")).to_have_count(1)
    commands = page.locator(".details code").all_inner_texts()
    world.api.kubelet.terminate("vision-train", "orphan")
    expect(problem).to_have_count(0)
    assert commands == []


# --- the map's tooltip --------------------------------------------------------------------------

def test_the_tooltip_stays_on_the_map(site, window):
    page = window(site, "cards")
    page.locator("[data-uid]").hover()
    expect(page.locator(".hint")).to_contain_text("vision-train/runs")
    page.locator("[data-uid]").click()
    expect(page.get_by_role("heading", name="Allocation")).to_be_visible()
    expect(page.locator(".hint")).to_be_hidden()


def test_the_tooltip_goes_with_its_pod(site, window):
    page = window(site, "cards")
    page.locator("[data-uid]").hover()
    expect(page.locator(".hint")).to_contain_text("vision-train/runs")
    assert site.admin.delete(f"{harness.API}/emulate/pods/vision-train/runs").status == 200
    expect(page.locator(".hint:visible", has_text="runs")).to_have_count(0)
