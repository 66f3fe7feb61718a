"""Now: what is free, who waits and why, and what needs somebody."""
import collections
import json
import re

import pytest
from playwright.sync_api import expect

import clusters
import harness
import mig
import shapes
import sight
from clusters import told
from shapes import N


def amounts(daemon):
    """{model: [(free, of), ...]} of the pools that the API tells of, one for each name of a resource."""
    sums = collections.defaultdict(lambda: [0, 0])
    for node in told(daemon, "/nodes"):
        status = node["status"]
        is_open = status["ready"] and not (status["unschedulable"] or status["fence"] or status["contradiction"])
        for pool in filter(lambda pool: pool["capacity"], status["pools"]):
            size = (status["product"], pool["resource"], pool["each"]["memoryGiB"])
            sums[size][0] += pool["free"] if is_open else 0
            sums[size][1] += pool["capacity"]
    found = collections.defaultdict(list)
    for (product, *_), pair in sums.items():
        found[product.removeprefix("NVIDIA-").replace("-", " ") or "Unknown model"].append(tuple(pair))
    return {model: sorted(pairs) for model, pairs in found.items()}


@pytest.mark.parametrize("cluster", ["example", "large", "strained"], indirect=True)
def test_what_is_free(window, cluster):
    found = collections.defaultdict(list)
    for model, _, free, of, _ in sight.table(window(cluster), "Free GPUs"):
        found[model].append((int(free.replace(",", "")), int(of.replace(",", ""))))
    assert {model: sorted(pairs) for model, pairs in found.items()} == amounts(cluster)


def test_sizes_have_their_true_names(window, example):
    """Also where a resource is called a GPU and is a part of one."""
    rows = sight.table(window(example), "Free GPUs")
    assert [row[1] for row in rows] == [
        "3g.40gb", "2g.20gb", "1g.10gb", "1/4 GPU, shared", "1/7 GPU", "GPU", "1/4 GPU, shared", "1/8 GPU, shared"]
    assert [row[4] for row in rows][5] == "4 gpu-h200-02"


def test_each_waits_with_its_sentence(window, example):
    page = window(example)
    pods = told(example, "/waiting")
    assert len(pods) == 5
    for pod in pods:
        link = page.get_by_role("link", name=f"{pod['namespace']}/{pod['name']}")
        expect(page.get_by_role("listitem").filter(has=link)).to_contain_text(pod["headline"])


def test_who_waits_for_the_same_shares_a_sentence(window, large):
    page = window(large)
    pods = told(large, "/waiting")
    links = page.get_by_role("link", name="waiting-", include_hidden=True)
    assert links.count() == len(pods) == 40
    sentences = {(pod["tenant"], pod["headline"], pod["queueMessage"]) for pod in pods}
    assert page.get_by_role("listitem").filter(has=links).count() == len(sentences) < 10


# --- Can I start four H200? ---------------------------------------------------------------------

@pytest.fixture
def scheduler(example):
    """Where it may put a pod with so many GPUs."""
    made = []

    def ask(count):
        made.append(shapes.pod("question", {N + "gpu": count}))
        return clusters.ask(example, made[0], ["gpu-h200-01", "gpu-h200-02", "gpu-h200-03"])

    yield ask
    for pod in made:
        clusters.remove(example, pod)


@pytest.mark.parametrize("count, words", [
    (3, "Yes: gpu-h200-02 has capacity."),
    (4, "Yes, on gpu-h200-02, with borrowed GPUs that can be reclaimed."),
    (5, "No: ")])
def test_can_i_start(window, example, scheduler, count, words):
    page = window(example)
    page.get_by_label("GPU count").fill(str(count))
    page.get_by_label("GPU type").select_option("H200 · GPU")
    page.get_by_label("in namespace").fill("vision-train")
    page.get_by_role("button", name="Check").click()
    expect(page.get_by_role("main").get_by_role("status")).to_contain_text(words)
    assert scheduler(count) == (["gpu-h200-02"] if words.startswith("Yes") else [])


def test_borrowing_is_reported_for_a_model_beyond_the_ten_best_nodes(world, window):
    world.api.create_all([*(shapes.cards(f"n{i}") for i in range(11)), shapes.cards("dear", product="NVIDIA-B200")])
    tenant = shapes.tenant("vision", ["vision-train"], {"gpuEquivalents": {"guaranteed": "1", "ceiling": "8"}})
    page = window(world.start(documents=json.dumps(tenant), policy="apiVersion: shikiri.dev/v1\nkind: Policy\n"
                              "spec: {units: {modelFactors: {NVIDIA-B200: 2}}}"))
    page.get_by_label("GPU type").select_option("B200 · GPU")
    page.get_by_label("in namespace").fill("vision-train")
    page.get_by_role("button", name="Check").click()
    expect(page.get_by_role("main").get_by_role("status")).to_contain_text("Yes, on dear, with borrowed GPUs")


# --- what needs somebody ------------------------------------------------------------------------

def test_what_needs_somebody(window, strained):
    page = window(strained)
    nodes = {node["metadata"]["name"]: node["status"] for node in told(strained, "/nodes")}
    for text in ("gpu-02: cordoned for GPU pods", f"gpu-odd: {nodes['gpu-odd']['contradiction']}",
                 "no scheduler has called shikirid"):
        expect(page.get_by_role("listitem").filter(has_text=text)).to_be_visible()
    expect(page.get_by_text(re.compile("^3 *problems$"))).to_be_visible()


def test_what_has_been_asked_needs_nobody(window, example):
    page = window(example)
    expect(page.get_by_role("listitem").filter(has_text="MIG layout changing")).to_be_visible()
    expect(page.get_by_text("no scheduler has called")).to_have_count(0)


def test_what_cant_be_read_needs_somebody(world, window):
    daemon = world.start()
    page = window(daemon)
    expect(page.get_by_text("No problems found.")).to_be_visible()
    world.api.change("nodes", "cards-a", lambda node: node["status"]["allocatable"].update({N + "gpu": "many"}))
    expect(page.get_by_role("listitem").filter(has_text="1 object of the cluster can't be read")).to_be_visible()


def test_the_first_day(window, empty):
    page = window(empty)
    expect(page.get_by_role("heading", name="No GPUs yet")).to_be_visible()
    expect(page.get_by_text("shikirictl doctor")).to_be_visible()
    expect(page.get_by_role("button", name="Check")).to_have_count(0)


def test_a_planned_layout_change_shows_its_command(world, window):
    world.api.create(mig.node("m"))
    world.pod("big", {mig.LARGE: 1})
    page = window(world.start(documents=mig.documents()))
    expect(page.get_by_text("m: small to large (planned), for vision-train/big")).to_contain_text("kubectl label node m")


@pytest.fixture
def mistyped(tmp_path):
    pool = {"apiVersion": "shikiri.dev/v1", "kind": "NodePool", "metadata": {"name": "typo"},
            "spec": {"nodeSelector": {"matchLabels": {"a": "b"}}}}
    tenant = shapes.tenant("lab", ["lab"], {N + "gpu": {"guaranteed": 400}})
    documents = json.dumps({"apiVersion": "v1", "kind": "List", "items": [pool, tenant]})
    with harness.Daemon(tmp_path, [shapes.cards("n")], documents) as daemon:
        yield daemon


def test_warnings_are_listed(mistyped, window):
    expect(window(mistyped).locator("section", has_text="Warnings").locator("li")).to_have_text([
        "the guarantees in nvidia.com/gpu add up to 400, and the cluster has 8",
        "NodePool/typo: its nodeSelector selects no GPU node now"])
