"""Under "Live", every list is current."""
import pytest
from playwright.sync_api import expect

import clusters
import shapes
import test_current
import test_live_resources as resources
import test_true
from browser import pause, settle
from live import GPU
from test_current import pass_time
from test_events import Stream

quiet, site, serve = test_current.quiet, test_current.site, test_true.serve

# The test sends the events, and each response takes window.lag ms of the page's time.
LINK = """
const realFetch = fetch;
Object.assign(window, { lag: 0, asked: [], flights: [] });
window.fetch = async (url, options) => {
    if (url.includes("/events")) return new Response(new ReadableStream({ start(stream) {
        window.send = (text) => stream.enqueue(new TextEncoder().encode(`${text}\\n\\n`));
        send(": still here");
        setInterval(() => send(": still here"), 15000);
    } }));
    asked.push(url);
    const wait = lag > 0 && new Promise((resolve) => setTimeout(resolve, lag));
    flights.push(realFetch(url).then(async (reply) => [reply, await reply.text()]));
    const [[{ ok, status, headers }, text]] = await Promise.all([flights.at(-1), wait]);
    return { ok, status, headers, text: () => text, json: () => JSON.parse(text) };
};
"""
CHANGE = """() => send('data: {"changed": ["allocations"]}')"""
STATE = "Promise.all(flights).then(() => document.querySelector('.state').textContent)"


class Link:
    """The page's time passes only in run(), and not while a real request is under way."""

    def __init__(self, window, daemon, view):
        window.context.add_init_script(LINK)
        self.page = window.show(daemon.admin.url, view)
        pause(self.page, 5)
        self.page.evaluate("asked.length = 0")

    def run(self, ms, step=250, is_busy=False):
        """Returns what the header said meanwhile."""
        states = set()
        for _ in range(ms // step):
            if is_busy:
                self.page.evaluate(CHANGE)
            self.page.clock.run_for(step)
            states.add(self.page.evaluate(STATE).partition(":")[0])
        return states


def start_pod(daemon, name):
    pod = shapes.pod(name, {GPU: 1})
    clusters.ask(daemon, pod, ["n"])
    clusters.bind(daemon, pod, "n")


def test_a_slow_link_renews_a_list_within_seconds(site, later):
    link = Link(later, site, "workloads")
    link.page.evaluate("lag = 1000")
    for name in ("first", "second"):
        start_pod(site, name)
        link.page.evaluate(CHANGE)
        assert link.run(6000) == {"Simulation"}
        assert link.page.get_by_role("link", name=name).count() == 1


def test_a_list_that_is_not_renewed_in_time_is_marked(site, later):
    """No single response takes 7 s, but the pause and the response together do."""
    link = Link(later, site, "workloads")
    link.page.evaluate("lag = 5000")
    assert "No response yet" in link.run(16000, step=500, is_busy=True)


def test_a_busy_site_stays_live_on_an_ordinary_link(site, later):
    link = Link(later, site, "now")
    link.page.evaluate("lag = 250")
    assert link.run(12000, is_busy=True) == {"Simulation"}
    assert link.page.evaluate("asked.filter(url => url.endsWith('/waiting')).length") <= 5


def go(link, view):
    link.page.evaluate("view => new Promise(done => { onhashchange = done; location.hash = view; }).then(() => null)", view)


@pytest.mark.parametrize("lag, states", [(0, {"Simulation"}), (3000, {"Simulation", "No response yet"})])
def test_a_list_is_marked_on_return_until_it_is_renewed(site, later, lag, states):
    link = Link(later, site, "workloads")
    go(link, "waste")
    link.run(1000)
    link.page.evaluate(CHANGE)
    link.run(1000)
    link.page.evaluate("ms => { lag = ms; }", lag)
    go(link, "workloads")
    assert link.run(1000, step=100) == states
    go(link, "waste")
    link.run(250)
    assert link.run(250) == {"Simulation"}


def test_waste_is_renewed_on_return_although_no_event_names_it(site, later):
    link = Link(later, site, "waste")
    go(link, "workloads")
    link.run(6000, step=1000)
    link.page.evaluate("asked.length = 0")
    go(link, "waste")
    link.run(500)
    assert sum("/waste" in url for url in link.page.evaluate("asked")) == 1


def test_a_list_is_marked_on_return_to_its_tab(site, later):
    link = Link(later, site, "workloads")
    link.page.evaluate("lag = 3000; for (const _ of ['hidden', 'visible']) document.dispatchEvent(new Event('visibilitychange'))")
    link.page.evaluate(CHANGE)
    assert "No response yet" in link.run(1000)


# --- two tabs -----------------------------------------------------------------------------------

HOLD_LOCK = "void navigator.locks.request('news', { steal: true }, () => new Promise(done => { window.release = done; })).catch(() => {})"


def is_stream(request):
    return "/events" in request.url


def test_a_tab_takes_over_from_a_frozen_one(site, later):
    """A frozen tab keeps its lock, and says nothing."""
    later.context.add_init_script(HOLD_LOCK)
    page = later.show(site.admin.url, "cards?as=list")
    with page.expect_request(is_stream):
        page.clock.run_for(24_000)
    start_pod(site, "newcomer")
    expect(page.get_by_role("link", name="newcomer")).to_be_visible()


def test_a_tab_that_was_replaced_stops_listening_and_waits_for_its_turn(site, later):
    page = later.show(site.admin.url, "cards?as=list")
    start_pod(site, "first")
    expect(page.get_by_role("link", name="first")).to_be_visible()
    pause(page, 5)
    with page.expect_event("requestfailed", is_stream):
        page.evaluate(HOLD_LOCK)
    with page.expect_request(is_stream):
        page.evaluate("release()")


# --- the overview's problems --------------------------------------------------------------------

def relay_until(stream, link, text):
    """The page's time passes only after an event, so a poll cannot take the event's place."""
    while text not in link.page.get_by_role("main").inner_text():
        _, topics = stream.next()
        link.page.evaluate("changed => send(`data: ${JSON.stringify({ changed })}`)", sorted(topics))
        link.run(7000, step=1000)


def test_a_rejected_edit_shows_at_once_and_so_does_its_undoing(world, later):
    daemon = test_true.start_with_resources(world, guaranteed=2)
    link = Link(later, daemon, "now")
    spec = world.api.get("tenants", "vision")["spec"]
    with Stream(daemon.admin) as stream:
        stream.next()
        resources.edit(world, "vision", **{**spec, "quota": {"gpuEquivalents": {"guaranteed": 2, "ceiling": 1}}})
        relay_until(stream, link, "Tenant/vision is not in effect")
        resources.edit(world, "vision", **spec)
        relay_until(stream, link, "No problems found")


def test_the_warnings_follow_the_allocations(site, later):
    link = Link(later, site, "now")
    link.page.evaluate(CHANGE)
    link.run(5000, step=1000)
    assert link.page.evaluate("asked.some(url => url.endsWith('/warnings'))")


@pytest.mark.parametrize("reply", [{"json": {"message": "no upstream"}}, {"body": "no upstream", "content_type": "text/plain"}], ids=["json", "text"])
def test_a_gateways_error_is_no_list_of_checks(site, window, reply):
    page = window(site, forgive="status of 503")
    page.route("**/readyz?*", lambda route: route.fulfill(status=503, **reply))
    test_current.cordon(site)
    expect(page.locator(".state")).to_contain_text("Cluster unavailable: updated")
    expect(page.get_by_role("region", name="Free GPUs")).to_be_visible()


def test_a_bill_is_renewed_in_place(university, quiet):
    page = quiet.show(university.admin.url, "history?of=month", size=(1440, 400))
    page.evaluate("""() => {
        scrollTo(0, 300);
        window.wasLoading = false;
        new MutationObserver(() => { wasLoading ||= document.querySelector(".loading") !== null; })
            .observe(document.body, { subtree: true, childList: true, attributes: true });
    }""")
    asked = []
    page.on("request", lambda request: "/usage" in request.url and asked.append(request.url))
    pass_time(page, 330, step=15)
    settle(page)
    assert 2 <= len(asked) <= 4 and page.evaluate("[scrollY, wasLoading]") == [300, False]
