"""What happens in the cluster is seen without a reload."""
import re

import pytest
from playwright.sync_api import expect

import clusters
import shapes
import sight
from browser import settle
from shapes import N


@pytest.fixture
def newcomer(example):
    """A pod for which its scheduler finds no place at first."""
    pod = shapes.pod("newcomer", {N + "mig-1g.10gb": 1})
    assert clusters.ask(example, pod, ["gpu-a100-03"]) == []
    yield pod
    clusters.remove(example, pod)


def test_a_pod_waits_until_it_has_a_place(window, example, request):
    page = window(example, "workloads?state=pending")
    link = page.get_by_role("link", name="newcomer")
    expect(link).to_have_count(0)
    pod = request.getfixturevalue("newcomer")
    expect(link).to_be_visible()
    clusters.bind(example, pod, "gpu-a100-02")
    expect(link).to_have_count(0)


# --- what didn't change stays -------------------------------------------------------------------

# Of what changes from now on: in which article, else in which element; and all that is there now.
WATCH = """
() => {
    const say = record => {
        const node = record.target.nodeType === Node.TEXT_NODE ? record.target.parentNode : record.target;
        const article = node.closest("article");
        return article ? article.querySelector("button").textContent
            : `${record.type} in ${node.closest("h2, time, .state") ? "a count or age" : node.outerHTML.slice(0, 80)}`;
    };
    const changes = new Set();
    new MutationObserver(records => records.forEach(record => changes.add(say(record))))
        .observe(document.body, { subtree: true, childList: true, attributes: true, characterData: true });
    window.watched = { changes, elements: [...document.querySelectorAll("article, article *")] };
}
"""
GONE = "() => watched.elements.filter(one => !one.isConnected).map(one => one.outerHTML.slice(0, 80))"


@pytest.fixture
def placed(large):
    """place(node): a pod that gets a card there."""
    made = []

    def place(node):
        made.append(shapes.pod("newcomer", {N + "gpu": 1}, "vision-train"))
        assert clusters.ask(large, made[0], [node]) == [node]
        clusters.bind(large, made[0], node)

    yield place
    for pod in made:
        clusters.remove(large, pod)


def partly_free(page):
    """A node that looks like no other, with a free GPU."""
    for article in page.get_by_role("article").all():
        text = article.get_by_role("img").first.get_attribute("aria-label")
        if " free" in text and "," in text and article.get_by_role("button").count() == 1:
            return article.get_by_role("button").inner_text(), text
    raise AssertionError("none is partly free")


def test_a_bind_changes_its_node_alone(window, large, placed):
    page = window(large, "cards?find=gpu-h100")
    node, before = partly_free(page)
    page.get_by_role("searchbox").focus()
    page.evaluate(WATCH)
    placed(node)
    expect(sight.tile(page, node).get_by_role("img")).not_to_have_attribute("aria-label", before)
    settle(page)
    assert set(page.evaluate("[...watched.changes]")) <= {node, "characterData in a count or age"}
    assert page.evaluate(GONE) == []
    expect(page.get_by_role("searchbox")).to_be_focused()


def test_an_update_takes_no_words_away(window, example, request):
    """What somebody is typing, and where."""
    page = window(example, "now")
    field = page.get_by_label("in namespace")
    field.fill("lang")
    page.get_by_label("GPU count").fill("7")
    field.press("End")
    request.getfixturevalue("newcomer")
    expect(page.locator(".figure", has_text="Pending pods").locator("b")).to_have_text("6")
    expect(field).to_be_focused()
    page.keyboard.type("uage-lab")
    expect(field).to_have_value("language-lab")
    expect(page.get_by_label("GPU count")).to_have_value("7")


def test_an_update_leaves_a_manifest_alone(window, example, request):
    page = window(example, "try")
    field = page.get_by_label("Manifest")
    field.fill("kind: P")
    pod = request.getfixturevalue("newcomer")
    with page.expect_response(re.compile("/allocations")):
        clusters.bind(example, pod, "gpu-a100-02")
    settle(page)
    page.keyboard.type("od")
    expect(field).to_have_value("kind: Pod")
