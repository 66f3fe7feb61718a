"""What holds for every view, whatever it shows."""
import pytest

import clusters
import walk
from axe import violations
from browser import settle

each_view = pytest.mark.parametrize("view", clusters.VIEWS)


def each_cluster(*names):
    return pytest.mark.parametrize("cluster", names, indirect=True)


@each_view
@pytest.mark.parametrize("theme", ["light", "dark"])
@each_cluster("example", "empty")
def test_nobody_is_kept_out(window, cluster, theme, view):
    """WCAG 2.2, levels A and AA, as far as a program can judge it."""
    assert violations(window(cluster, view, theme=theme)) == []


@each_view
@each_cluster("example", "large", "hostile")
def test_a_small_phone_scrolls_down_only(window, cluster, view):
    page = window(cluster, view, size=(360, 740))
    assert page.evaluate("document.scrollingElement.scrollWidth") <= 360


@each_view
def test_markup_in_names_stays_text(window, hostile, view):
    page = window(hostile, view)
    for state in walk.states(page):
        assert page.locator("[data-canary]").count() == 0, state
        assert page.locator("[href^='javascript:' i], [src^='javascript:' i]").count() == 0, state


@pytest.mark.parametrize("view", ["tenants", "tenants/vision"])
def test_markup_in_names_is_shown(window, hostile, view):
    page = window(hostile, view)
    assert clusters.CANARY in page.locator("main").inner_text()


@each_view
def test_a_large_cluster_fits_the_page(window, large, view):
    page = window(large, view)
    for state in walk.states(page):
        assert page.evaluate("document.querySelectorAll('*').length") <= 5000, state


@each_view
def test_the_keyboard_goes_everywhere(window, example, view):
    page = window(example, view)
    steps = walk.tab_through(page)
    assert walk.unreached(page) == []
    assert [step["name"] for step in steps if not step["isMarked"]] == [], "focus can't be seen"
    assert [step["name"] for step in steps if not step["isInSight"]] == [], "focus is out of sight"


@each_view
def test_nothing_moves_for_who_asked_for_rest(window, example, view):
    page = window(example, view)
    for state in walk.states(page):
        assert page.evaluate(walk.MOVING) == [], state


@each_view
def test_the_address_alone_opens_a_view(window, example, view):
    """A link can be sent, the way back works, and each view has a title and one headline."""
    page = window(example, view)
    title = page.title()
    assert page.get_by_role("heading", level=1).count() == 1
    page.evaluate("address => { location.hash = address }", "now" if view != "now" else "cards")
    settle(page)
    assert page.title() != title
    page.go_back()
    settle(page)
    assert page.title() == title


def test_a_view_is_not_settled_before_its_frame(window, example):
    """The page draws in an animation frame, which a busy machine delivers late."""
    page = window(example, "cards")
    page.evaluate("""() => {
        const request = requestAnimationFrame;
        window.requestAnimationFrame = draw => setTimeout(() => request(draw), 500);
        location.hash = "now";
    }""")
    settle(page)
    assert page.title() == "Overview · shikiri"


def test_a_view_is_not_settled_between_slow_frames(window, example):
    """An IntersectionObserver reports after a frame, so the drawing that it causes comes a frame or two later."""
    page = window(example, "cards")
    page.evaluate("""() => {
        const after = frames => requestAnimationFrame(() => {
            for (const end = performance.now() + 150; performance.now() < end;);
            if (frames % 3 === 0) document.body.dataset.left = frames;
            if (frames > 0) after(frames - 1);
        });
        after(12);
    }""")
    settle(page)
    assert page.evaluate("document.body.dataset.left") == "0"
