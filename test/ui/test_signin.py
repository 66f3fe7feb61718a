"""People who have to say who they are, over TLS."""
import json
import re
import signal

import pytest
from playwright.sync_api import expect

import clusters
import harness
import pki
import shapes
import walk
from browser import settle
from live import eventually
from shapes import N
from test_callers import bearer, secret, write_tokens

PEOPLE = {"root": ["shikiri:admins"], "mia": [], "guest": [], "late": ["shikiri:admins"]}
REFUSED = "status of 401"
CANARY = "canary"


def documents():
    quota = {"gpuEquivalents": {"guaranteed": "4", "ceiling": "20"}}
    own = shapes.tenant("vision", ["vision-train"], quota, "research")
    own["spec"]["members"] = {"users": ["mia"]}
    others = shapes.tenant(f"{CANARY}-tenant", [f"{CANARY}-space"], {
        "gpuEquivalents": {"guaranteed": "12", "ceiling": "12", "lendable": "8"}}, f"{CANARY}-domain")
    others["spec"]["displayName"] = f"The {CANARY}s"
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": [own, others]})


def pods():
    """Of both tenants, on the same nodes."""
    for i, (node, resource) in enumerate([("gpu-cards", "gpu"), ("gpu-mixed", "mig-1g.10gb"), ("gpu-cards", "gpu")]):
        for space, name in (("vision-train", "own"), (f"{CANARY}-space", f"{CANARY}-pod")):
            yield shapes.pod(f"{name}-{i}", {N + resource: 2}, space, nodeName=node)
    yield shapes.pod(f"{CANARY}-pod", {N + "gpu.shared": 1}, f"{CANARY}-space", nodeName="gpu-shared")


def start(directory, authority, port=0):
    """A daemon that knows who is in its file of tokens."""
    write_tokens(directory / "tokens", PEOPLE)
    spaces = [shapes.namespace("vision-train"), shapes.namespace(f"{CANARY}-space")]
    nodes = [item for item in shapes.CLUSTER if item["kind"] == "Node"]
    return harness.Daemon(directory, [*nodes, *pods(), *spaces], documents(), context=authority.context(None), args=[
        *authority.server_flags("--admin-"), "--admin-listen", f"127.0.0.1:{port}",
        "--auth", "token", "--token-file", str(directory / "tokens")]).start()


@pytest.fixture(scope="module")
def authority(tmp_path_factory):
    return pki.Authority(tmp_path_factory.mktemp("signin") / "pki")


@pytest.fixture(scope="module")
def daemon(tmp_path_factory, authority):
    one = start(tmp_path_factory.mktemp("signin"), authority)
    for space in ("vision-train", f"{CANARY}-space"):
        name = f"{CANARY}-waits" if CANARY in space else "waits"
        appear(one, shapes.pod(name, {N + "mig-7g.80gb": 1}, space))
    one.waiting = "vision-train/waits"
    yield one
    one.stop()


def appear(daemon, pod):
    """A new pod that its scheduler asks about."""
    path = f"{harness.API}/emulate/pods"
    assert daemon.admin.post(path, pod, headers=bearer("root")).status == 201
    http = harness.Listener(daemon.extender.url)
    assert http.post("/scheduler/v1/filter", shapes.args(pod, ["gpu-cards", "gpu-mixed"])).status == 200


def sign_in(page, user):
    page.get_by_label("Or paste a token").fill(secret(user))
    page.get_by_role("button", name="Sign in").click()
    expect(page.get_by_role("button", name="Sign out")).to_be_visible()


def test_with_a_token(window, daemon):
    page = window(daemon, "tenants", forgive=REFUSED)
    expect(page.get_by_role("heading", name="Sign in to shikiri")).to_be_visible()
    expect(page.get_by_role("navigation")).to_have_count(0)
    sign_in(page, "mia")
    expect(page.get_by_role("banner")).to_contain_text("mia")
    expect(page.get_by_role("link", name="vision", exact=True)).to_be_visible()
    page.reload()
    expect(page.get_by_role("banner")).to_contain_text("mia")


def test_missing_access_is_not_an_empty_cluster(window, daemon):
    advice = daemon.admin.request("GET", f"{harness.API}/whoami", headers=bearer("guest")).json()["advice"]
    page = window(daemon, forgive=REFUSED)
    sign_in(page, "guest")
    for view in clusters.VIEWS:
        page.evaluate("view => { location.hash = view }", view)
        settle(page)
        expect(page.get_by_role("heading")).to_have_text(["You have no access yet"])
        expect(page.get_by_role("main")).to_contain_text(advice[1:])


def test_a_wrong_token(window, daemon):
    page = window(daemon, forgive=REFUSED)
    page.get_by_label("Or paste a token").fill("nobody's")
    page.get_by_role("button", name="Sign in").click()
    expect(page.get_by_role("alert")).to_have_text("Invalid token.")
    expect(page.get_by_label("Or paste a token")).to_be_focused()
    sign_in(page, "mia")


def link(daemon):
    """The address that `shikirictl ui` opens."""
    reply = daemon.admin.post("/ui/links", headers=bearer("mia"))
    assert reply.status == 201, reply
    return reply.json()["path"].partition("#")[2]


def test_by_a_link_that_works_once(window, daemon):
    once = link(daemon)
    page = window(daemon, once, forgive=REFUSED)
    expect(page.get_by_role("banner")).to_contain_text("mia")
    assert page.url.endswith("/ui/#now")
    other = window(daemon, once, forgive=REFUSED)
    expect(other.get_by_role("alert")).to_have_text("This link has expired or was already used.")


def test_a_link_signs_in_a_tab_that_shows_the_form(window, daemon):
    page = window(daemon, forgive=REFUSED)
    expect(page.get_by_label("Or paste a token")).to_be_visible()
    page.goto(f"{daemon.admin.url}/ui/#{link(daemon)}")
    expect(page.get_by_role("banner")).to_contain_text("mia")
    assert page.url.endswith("/ui/#now")


def test_a_link_takes_nobodys_place_unasked(window, daemon):
    """It may be anybody's: the question is answered with no."""
    page = window(daemon, "cards", forgive=f"{REFUSED}|Sign in with this link instead")
    sign_in(page, "root")
    expect(page.get_by_role("banner")).to_contain_text("root")
    page.goto(f"{daemon.admin.url}/ui/#{link(daemon)}")
    expect(page).to_have_url(re.compile("#now$"))
    expect(page.get_by_role("banner")).to_contain_text("root")


def test_signing_out(window, daemon):
    page = window(daemon, "cards", forgive=REFUSED)
    sign_in(page, "mia")
    expect(page.get_by_role("article").first).to_be_visible()
    page.get_by_role("button", name="Sign out").click()
    expect(page.get_by_role("heading", name="Sign in to shikiri")).to_be_visible()
    expect(page.get_by_role("article")).to_have_count(0)
    assert page.context.cookies() == []
    page.reload()
    expect(page.get_by_role("heading", name="Sign in to shikiri")).to_be_visible()


def forget(daemon, user):
    """The token of that user is withdrawn."""
    write_tokens(daemon.directory / "tokens", {name: groups for name, groups in PEOPLE.items() if name != user})
    daemon.process.send_signal(signal.SIGHUP)
    path = f"{harness.API}/whoami"
    eventually(lambda: daemon.admin.request("GET", path, headers=bearer(user)).status == 401, "it counts no more")


def test_who_is_not_known_any_more_is_asked_again(window, daemon):
    """Without a reload, and whoever comes next is where the other was."""
    page = window(daemon, "cards?by=state&node=gpu-cards", forgive=REFUSED)
    sign_in(page, "late")
    expect(page.get_by_role("region", name="Pods on gpu-cards")).to_be_visible()
    forget(daemon, "late")
    cordon = f"{harness.API}/nodes/gpu-single:cordon-gpu"
    assert daemon.admin.post(cordon, headers=bearer("root")).status == 200
    expect(page.get_by_role("heading", name="Sign in to shikiri")).to_be_visible()
    assert page.url.endswith("#cards?by=state&node=gpu-cards")
    sign_in(page, "root")
    expect(page.get_by_role("region", name="Pods on gpu-cards")).to_be_visible()


def test_a_restart_asks_again(window, authority, tmp_path):
    """Sessions end with the daemon: that is no lost connection."""
    first = start(tmp_path, authority)
    page = window(first, "tenants", forgive=f"{REFUSED}|ERR_")
    sign_in(page, "mia")
    first.stop()
    second = start(tmp_path, authority, first.admin.address[1])
    expect(page.get_by_role("heading", name="Sign in to shikiri")).to_be_visible()
    assert page.url.endswith("#tenants")
    sign_in(page, "mia")
    expect(page.get_by_role("link", name="vision", exact=True)).to_be_visible()
    second.stop()


STORES = "() => [{ ...localStorage }, { ...sessionStorage }, document.cookie, location.href, history.state]"


def test_no_script_can_read_a_token(window, daemon):
    page = window(daemon, forgive=REFUSED)
    sign_in(page, "mia")
    (cookie,) = page.context.cookies()
    assert cookie["httpOnly"] and cookie["secure"] and cookie["sameSite"] == "Strict"
    *stores, history_entry = page.evaluate(STORES)
    assert stores == [{}, {}, "", f"{daemon.admin.url}/ui/#now"] and 0 <= history_entry < 1
    assert secret("mia") not in page.content() and cookie["value"] not in page.content() + page.url


@pytest.mark.parametrize("view", clusters.VIEWS)
def test_members_see_nothing_of_others(window, daemon, view):
    page = window(daemon, view, forgive=REFUSED)
    heard = []
    page.on("requestfinished", heard.append)
    sign_in(page, "mia")
    for state in walk.states(page):
        assert CANARY not in page.content().lower(), state
        assert page.get_by_text("Permission denied").count() == 0, state
    answers = [request.response().text() for request in heard if re.search("/apis/(?!.*/events)", request.url)]
    assert len(answers) > 1 and not any(CANARY in text.lower() for text in answers)


@pytest.mark.parametrize("view", ["now", "workloads", "cards", "tenants"])
def test_admins_see_them(window, daemon, view):
    page = window(daemon, view, forgive=REFUSED)
    sign_in(page, "root")
    expect(page.get_by_role("main")).to_contain_text(f"{CANARY}-")
