"""What explain says if other tenants' guaranteed pods keep reclaim from freeing a node."""
import pytest

import shapes
from harness import API
from live import GPU
from test_live_reclaim import NODES, lenders
from test_live_release import force


@pytest.mark.parametrize("deleted, is_blocked", [("nlp", True), ("late", False)])
def test_a_force_deleted_pod_counts_as_gone(world, deleted, is_blocked):
    world.api.create(shapes.namespace("late"))
    daemon = world.start(documents=lenders((8, 8), (3, 3)))
    pods = {ns: [world.running(node, node, {GPU: 1}, ns=ns) for node in NODES] for ns in ("nlp", "late")}
    world.pod("owed", {GPU: 8})
    world.seen(daemon)
    force(world, daemon, pods[deleted][0])
    text = daemon.admin.get(API + "/pods/vision-train/owed/explanation").text
    assert ("Reclaim cannot free" in text) == is_blocked, text
