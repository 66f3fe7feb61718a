"""Cards: what each node's GPUs are cut into, and whose each piece is."""
import json
import re

import pytest
from playwright.sync_api import expect

import harness
import shapes
import sight
from browser import WALL, settle
from clusters import told

SHAPES = """
paths => Object.fromEntries(paths.map(path => {
    const { width, height } = path.getBoundingClientRect();
    const [, light, hue] = /^oklch\\((\\S+) \\S+ ([^ )]+)/.exec(getComputedStyle(path).fill);
    return [path.dataset.uid, { width, height, light, hue }];
}))
"""


def pieces(page):
    """{uid: how its pod's part of a card is drawn}"""
    return page.locator("[data-uid]").evaluate_all(SHAPES)


def test_slices_are_to_scale(window, example):
    drawn = pieces(window(example, "cards"))
    sizes = {}
    for pod in told(example, "/allocations?node=gpu-a100-01"):
        (resource,) = pod["resources"]
        sizes[resource.partition("mig-")[2]] = drawn[pod["uid"]]
    small, large = sizes["1g.10gb"], sizes["3g.40gb"]
    assert large["width"] / small["width"] == pytest.approx(3, rel=0.01)
    assert large["height"] / small["height"] == pytest.approx(4, rel=0.01)


def test_a_domain_has_one_hue_and_each_tenant_its_shade(window, example):
    drawn = pieces(window(example, "cards"))
    pods = told(example, "/allocations")
    assert len(pods) == len(drawn) == 78
    hues = {(pod["trustDomain"], drawn[pod["uid"]]["hue"]) for pod in pods}
    shades = {(pod["tenant"], drawn[pod["uid"]]["hue"], drawn[pod["uid"]]["light"]) for pod in pods}
    assert sorted(domain for domain, _ in hues) == ["customers", "research"]
    assert len({hue for _, hue in hues}) == 2
    assert sorted(tenant for tenant, *_ in shades) == ["hosting", "language", "vision"]
    assert len({(hue, light) for _, hue, light in shades}) == 3


def test_tenants_differ_without_colour(window, university):
    page = window(university, "cards?find=gpu-h200")
    tags = dict(page.locator(".legend button").evaluate_all(
        "all => all.map(one => [one.lastChild.data, one.firstChild.textContent])"))
    assert len(set(tags.values())) == len(tags) == 15
    tiles = page.get_by_role("article").all()
    assert len(tiles) >= 5
    for tile in tiles:
        pods = told(university, f"/allocations?node={tile.get_by_role('button').first.inner_text()}")
        assert sorted(tile.locator(".tag").all_text_contents()) == sorted(
            tags[pod["tenant"]] for pod in pods for _ in range(pod["resources"]["nvidia.com/gpu"]))
        assert all(pod["tenant"] in tile.locator(".size").inner_text() for pod in pods)


def test_similar_names_get_different_tags(window, tmp_path):
    names = ["team-1", "team-11", "team-111", "team-alpha", "team-alps", "tea", "team", "t11"]
    tenants = [shapes.tenant(name, [name]) for name in names]
    documents = json.dumps({"apiVersion": "v1", "kind": "List", "items": tenants})
    with harness.Daemon(tmp_path, [shapes.cards("n")], documents) as daemon:
        page = window(daemon, "cards", forgive="ERR_")
        assert len(set(page.locator(".legend .tagged").all_inner_texts())) == len(names)


def test_borrowed_pods_are_marked(window, example):
    page = window(example, "cards")
    expect(sight.tile(page, "gpu-h200-01")).to_contain_text("8 language (2 borrowed)")
    striped = page.locator(".stripes").evaluate_all("all => all.map(one => one.getAttribute('d'))")
    assert "".join(striped).count("M") == 2
    page.get_by_role("button", name="List view").click()
    settle(page)
    assert [row[0] for row in sight.table(page, "Pods with GPUs") if "borrowed" in row] == [
        "language-train/pretrain-tail"]


def test_who_may_share_a_card_is_said(window, example):
    page = window(example, "cards")
    locks = {name: sight.tile(page, name).get_by_title("Locked to trust domain research")
             for name in ("gpu-l40s-01", "gpu-l40s-02", "gpu-rtx-01", "gpu-a100-01", "gpu-h100-01")}
    locks["gpu-rtx-01"].first.wait_for()
    assert {name for name, lock in locks.items() if lock.count()} == {"gpu-l40s-01", "gpu-l40s-02", "gpu-rtx-01"}


def test_a_share_that_is_called_a_gpu_is_named(window, example):
    page = window(example, "cards")
    expect(sight.tile(page, "gpu-rtx-01")).to_contain_text("disguised sharing")
    expect(page.get_by_text("disguised sharing")).to_have_count(1)


def state(node):
    """(all, free, unavailable) of each of its pools."""
    status = node["status"]
    is_closed = status["fence"] or status["contradiction"] or status["unschedulable"] or not status["ready"]
    for pool in filter(lambda pool: pool["capacity"], status["pools"]):
        lost = pool["capacity"] - max(pool["allocatable"], pool["used"])
        yield pool["capacity"], 0 if is_closed else pool["free"], lost + (pool["free"] if is_closed else 0)


def number(text, words):
    found = re.search(rf"(\d+) {words}", text)
    return int(found[1]) if found else 0


def test_free_and_out_of_order(window, example):
    page = window(example, "cards")
    out = 0
    for node in filter(lambda node: node["status"]["pools"], told(example, "/nodes")):
        images = sight.tile(page, node["metadata"]["name"]).get_by_role("img")
        texts = images.evaluate_all("images => images.map(image => image.getAttribute('aria-label'))")
        seen = sorted((number(text, "×"), number(text, "free"), number(text, "unavailable")) for text in texts)
        assert seen == sorted(state(node)), node["metadata"]["name"]
        out += sum(lost for *_, lost in seen)
    assert out == 16 + 8 + 8 + 8


def test_a_node_opens_by_keyboard(window, example):
    page = window(example, "cards")
    button = page.get_by_role("button", name="gpu-h200-02", exact=True)
    pods = page.get_by_role("region", name="Pods on gpu-h200-02")
    button.focus()
    page.keyboard.press("Enter")
    expect(pods).to_be_visible()
    expect(button).to_be_focused()
    held = told(example, "/allocations?node=gpu-h200-02")
    assert [row[0] for row in sight.table(page, "Pods on gpu-h200-02")] == [
        f"{pod['namespace']}/{pod['name']}" for pod in held] != []
    page.reload()
    expect(pods).to_be_visible()
    button.press("Enter")
    expect(pods).to_have_count(0)


def nodes_in(page):
    return sorted(page.get_by_role("article").get_by_role("heading").get_by_role("button").all_inner_texts())


def test_search(window, example):
    page = window(example, "cards")
    page.get_by_role("searchbox").press_sequentially("vision-lab NOTEBOOK")
    expect(page.get_by_role("article")).to_have_count(1)
    assert nodes_in(page) == ["gpu-l40s-01"]
    expect(page.get_by_role("searchbox")).to_be_focused()
    page.reload()
    expect(page.get_by_role("searchbox")).to_have_value("vision-lab NOTEBOOK")
    expect(page.get_by_role("article")).to_have_count(1)
    page.get_by_role("searchbox").fill("nobody's")
    expect(page.get_by_text("No matching pod, node or tenant.")).to_be_visible()


def test_a_tenant_of_the_legend_finds_its_nodes(window, example):
    page = window(example, "cards")
    page.get_by_role("list", name="Trust domains").get_by_role("button", name="language").click()
    settle(page)
    assert nodes_in(page) == sorted({pod["node"] for pod in told(example, "/allocations?tenant=language")})


GROUPS = {
    "trust domain": {"customers and research": 3, "research": 5, "Unused": 2},
    "model": {"H200": 3, "H100 80GB HBM3": 1, "A100 SXM4 80GB": 3, "L40S": 2, "GeForce RTX 4090": 1},
    "state": {"Full": 1, "Needs attention": 2, "Partly free": 7},
}


def groups(page):
    """{name: how many nodes}"""
    settle(page)
    texts = page.get_by_role("main").get_by_role("heading", level=2).all_inner_texts()
    return {text.splitlines()[0]: number(text, "node") or 1 for text in texts}


def test_groups(window, example):
    page = window(example, "cards")
    for by, wanted in GROUPS.items():
        page.get_by_role("combobox", name="by", exact=True).select_option(by)
        assert groups(page) == wanted
    page.reload()
    assert groups(page) == GROUPS["state"]


POOL_QUOTA = {"gpuEquivalents@lab": {"ceiling": "8"}, "gpuEquivalents/H100@lab": {"ceiling": "4"}}


@pytest.fixture
def pooled(tmp_path):
    nodes = [shapes.cards(name) for name in ("general", "lab-1", "lab-2")]
    for node in nodes[1:]:
        node["metadata"]["labels"]["owner"] = "lab"
    daemon = harness.Daemon(tmp_path, nodes, "apiVersion: shikiri.dev/v1\nkind: NodePool\nmetadata: {name: lab}\n"
                                             "spec: {nodeSelector: {matchLabels: {owner: lab}}}\n---\n"
                                             + json.dumps(shapes.tenant("vision", ["vision"], POOL_QUOTA))).start()
    yield daemon
    daemon.stop()


def test_groups_by_node_pool(pooled, window):
    page = window(pooled, "cards")
    page.get_by_role("combobox", name="by", exact=True).select_option("node pool")
    assert groups(page) == {"lab": 2, "No pool": 1}


def test_units_name_their_node_pool(pooled, window):
    page = window(pooled, "tenants/vision")
    for name in ("GPUs in node pool lab", "GPUs on H100 in node pool lab"):
        expect(page.get_by_role("heading", name=name, exact=True)).to_be_visible()


# --- many nodes ---------------------------------------------------------------------------------

def test_alike_nodes_fold(window, large):
    page = window(large, "cards?find=gpu-h200-0", size=WALL)
    more = page.get_by_role("button", name=re.compile(r"^and \d+ similar$"))
    alike = [int(text.split()[1]) for text in more.all_inner_texts()]
    shown = page.get_by_role("article").count()
    assert min(alike) >= 2 and shown + sum(alike) == 99
    more.first.click()
    expect(more).to_have_count(len(alike) - 1)
    expect(page.get_by_role("article")).to_have_count(shown + alike[0])


def test_the_list_has_pages_and_an_order(window, large):
    page = window(large, "cards")
    page.get_by_role("button", name="List view").click()
    page.get_by_role("button", name="Node", exact=True).click()
    page.get_by_role("button", name="Next").click()
    nodes = sorted(pod["node"] for pod in told(large, "/allocations"))
    for _ in range(2):
        expect(page.get_by_text(f"101–200 of {len(nodes):,}")).to_be_visible()
        assert [row[2] for row in sight.table(page, "Pods with GPUs")] == nodes[100:200]
        page.reload()
    page.get_by_role("button", name="Pod", exact=True).click()
    expect(page.get_by_text(re.compile("^1–100 of"))).to_be_visible()


def test_nodes_keep_their_room_while_another_grouping_is_shown(window, large):
    """Parts without a height would all be near the window, and so be drawn at once."""
    page = window(large, "cards")
    first = page.locator("[data-part]").first
    height = first.bounding_box()["height"]
    page.locator("main select").select_option("state")
    settle(page)
    page.evaluate("scrollTo(0, document.scrollingElement.scrollHeight / 2)")
    settle(page)
    page.locator("main select").select_option("model")
    settle(page)
    assert first.inner_html() == ""
    assert first.bounding_box()["height"] >= height / 2
