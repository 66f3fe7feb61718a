"""On the screen of a laptop or a desktop, nothing is cut off at the side or needs sideways scrolling."""
import pytest

import clusters
from browser import settle

# These are common screens, and the narrowest ones of the style sheet's layouts.
WIDTHS = [1024, 1060, 1200, 1280, 1366, 1400, 1440, 1920]

OVERFLOWING = """
() => [...document.querySelectorAll("html, #top, main, main :is(.scroll, .panel, .figure, .node, .limit, code)")]
    .filter(node => node.scrollWidth > node.clientWidth + 1)
    .map(node => `${node.ariaLabel ?? (node.className || node.localName)}: ${node.scrollWidth - node.clientWidth} px`)
"""


@pytest.mark.parametrize("view", clusters.VIEWS)
@pytest.mark.parametrize("cluster", ["reference", "example", "university"], indirect=True)
def test_nothing_overflows(window, cluster, view):
    page = window(cluster, view.replace("vision", clusters.told(cluster, "/tenants")[-1]["metadata"]["name"]))
    page.evaluate("document.body.style.marginRight = '15px'")  # A headless browser leaves no room for its scroll bar.
    found = {}
    for width in WIDTHS:
        page.set_viewport_size({"width": width, "height": 768})
        settle(page)
        found[width] = page.evaluate(OVERFLOWING)
    assert found == {width: [] for width in WIDTHS}
