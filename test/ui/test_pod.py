"""Pod: why it waits, what would help, and what was said of it before."""
import pytest
from playwright.sync_api import expect

import sight
from clusters import told
from test_explain_queue import start_with_a_queue


def test_a_pod_that_waits(window, example):
    page = window(example, "pod")
    said = told(example, f"/pods/{example.waiting}/explanation")
    expect(page.get_by_role("heading", level=1)).to_have_text(example.waiting)
    expect(page.get_by_text(said["headline"], exact=True)).to_be_visible()
    for event in said["timeline"]:
        item = page.get_by_role("listitem").filter(has=page.locator(f"time[datetime='{event['at']}']"))
        expect(item).to_contain_text(event["text"])
    for code, words in {"TrustBoundary": "trust boundary", "MigReconfiguring": "MIG layout changing"}.items():
        expect(page.get_by_role("listitem").filter(has_text=words)).to_contain_text(str(said["nodes"][code]))


@pytest.mark.parametrize("pod", ["customer-acme/notebook-sam", "vision-lab/render-hq"])
def test_what_would_help_can_be_copied(window, example, pod):
    page = window(example, f"pod/{pod}")
    helps = told(example, f"/pods/{pod}/explanation")["unblockers"]
    assert len(helps) > 0
    for help in helps:
        item = page.get_by_role("listitem").filter(has_text=help["text"][1:])
        words = sight.copied(page, item.get_by_role("button"))
        assert page.evaluate("navigator.clipboard.readText()") == help["command"] and "kubectl" in words


def test_only_a_simulation_cautions_against_kubectl(world, window, example):
    caution = "kubectl commands would act on your real cluster"
    expect(window(example, "pod/vision-lab/render-hq").get_by_text(caution)).to_be_visible()
    world.aside("p")
    page = window(world.start(), "pod/vision-train/p")
    expect(page.get_by_text("Live", exact=True)).to_be_visible()
    expect(page.get_by_text("kubectl -n")).to_be_visible()
    expect(page.get_by_text(caution)).to_have_count(0)


def test_nothing_is_promised_to_a_pod_behind_others(world, window):
    daemon = start_with_a_queue(world, "Never")
    page = window(daemon, "pod/vision-train/second")
    expect(page.get_by_text("wait until vision-train/")).to_be_visible()
    expect(page.get_by_text("lets the pod pass")).to_have_count(0)
    expect(page.get_by_text("this pod may still wait")).to_be_visible()


def test_a_placed_pod(window, example):
    pod = next(pod for pod in told(example, "/allocations?tenant=language") if pod["quotaClass"] == "borrowed")
    page = window(example, f"pod/{pod['namespace']}/{pod['name']}")
    expect(page.get_by_role("heading", name="Allocation")).to_be_visible()
    facts = dict(zip(page.get_by_role("term").all_inner_texts(), page.get_by_role("definition").all_inner_texts()))
    assert facts["Node"] == pod["node"] and facts["Tenant"] == "language" and facts["GPU"] == "2"
    assert facts["Quota"] == "borrowed (can be reclaimed)" and facts["Isolation"] == "dedicated GPUs"
    expect(page.get_by_text("Pending for")).to_have_count(0)
    page.get_by_role("link", name=pod["node"]).click()
    expect(page.get_by_role("region", name=f"Pods on {pod['node']}")).to_be_visible()


def test_a_pod_that_isnt_there(window, example):
    page = window(example, "pod/vision-lab/nobody", forgive="status of 404")
    expect(page.get_by_role("heading", name="Not found")).to_be_visible()
    expect(page.get_by_role("heading", level=1)).to_have_text("vision-lab/nobody")
