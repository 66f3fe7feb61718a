"""The queue in the overview, on a pod's page and on the GPU map."""
import pytest
from playwright.sync_api import expect

import harness
import shapes
import sight
from shapes import N
from town import documents, member, running


@pytest.fixture(scope="module")
def queued(tmp_path_factory):
    """A guaranteed pod reserves n1, a borrower is behind it, and a group lacks a member."""
    items = [shapes.cards("n1"), shapes.cards("n2"), running("a", {N + "gpu": 6}, "n1", ns="nlp"),
             running("b", {N + "gpu": 8}, "n2", ns="nlp"), shapes.pod("large", {N + "gpu": 8}),
             shapes.pod("small", {N + "gpu": 1}, "nlp", priority=1), member("worker", 2, ns="nlp")]
    quota = {"gpuEquivalents": {"guaranteed": "8", "lendable": "8"}}
    daemon = harness.Daemon(tmp_path_factory.mktemp("queued"), items, documents(quota)).start()
    yield daemon
    daemon.stop()


def test_pending_workloads_are_in_queue_order(window, queued):
    assert [row[:2] for row in sight.table(window(queued), "Next in the queue")] == [
        ["1", "vision-train/large"], ["2", "nlp/small"], ["3", "nlp/train"]]


@pytest.mark.parametrize("pod, text", [("vision-train/large", "Reserved: n1"), ("nlp/small", "under a reservation")])
def test_a_pod_says_why_it_is_behind(window, queued, pod, text):
    expect(window(queued, f"pod/{pod}").get_by_role("main")).to_contain_text(text)


def test_a_pod_has_its_position_and_group(window, queued):
    expect(window(queued, "pod/nlp/worker").get_by_text("Position 3, with its group train")).to_be_visible()


def test_a_reserved_node_is_marked(window, queued):
    page = window(queued, "cards?node=n1")
    expect(page.get_by_role("heading", level=3).filter(has_text="reserved")).to_contain_text(["n1"])
    expect(page.get_by_text("Reserved for")).to_contain_text("vision-train/large")
