"""Try: the answer to a manifest is that of `shikirictl dry-run`."""
import collections
import json

import pytest
from playwright.sync_api import expect

import clusters
import harness
import shapes
import sight
from shapes import N
from test_cli import ctl
from test_node_pools import pool
from test_scoring import SPREAD
from town import labelled, listed

WORKLOADS = clusters.EXAMPLE / "workloads"


def give(page, text, namespace=""):
    page.get_by_label("Manifest").fill(text)
    page.get_by_label("Default namespace").fill(namespace)
    page.get_by_role("button", name="Run").click()


def dry_run(daemon, text):
    done = ctl("dry-run", "-f", "-", "-o", "json", server=daemon.admin.url, stdin=text)
    assert done.status == 0, done
    return done.json()


def placed(page, node):
    """On how many of its pieces new pods are drawn."""
    paths = sight.tile(page, node).locator("path.placed").evaluate_all("all => all.map(one => one.getAttribute('d'))")
    return sum(path.count("M") for path in paths)


TOLERATIONS = [{"key": N + "gpu", "operator": "Exists"}]
ONE = json.dumps(shapes.pod("one", {N + "mig-1g.10gb": 3}, tolerations=TOLERATIONS))
BIG = json.dumps(shapes.pod("big", {N + "mig-7g.80gb": 1}, tolerations=TOLERATIONS))
JOB, SERVICE = ((WORKLOADS / f"{name}.yaml").read_text() for name in ("sweep-job", "inference-deployment"))


@pytest.mark.parametrize("text, verdict", [
    (ONE, "Fits"), (BIG, "No node fits"), (JOB, "Fits with borrowed GPUs, which can be reclaimed"),
    (SERVICE.replace("replicas: 3", "replicas: 5"), "Quota exceeded")], ids=["one", "big", "job", "service"])
def test_it_says_what_the_terminal_does(window, example, text, verdict):
    page = window(example, "try")
    give(page, text)
    report = dry_run(example, text)
    expect(page.get_by_role("heading", name=verdict, exact=True)).to_be_visible()
    expect(page.get_by_text(report["summary"], exact=True)).to_be_visible()
    wanted = collections.Counter()
    for pod in report["pods"]:
        wanted.update({pod["node"]: sum(pod["request"].values())} if pod["node"] else {})
    assert {node: placed(page, node) for node in wanted} == wanted
    assert page.get_by_role("article").count() == len(wanted)
    for pod in filter(lambda pod: not pod["node"], report["pods"]):
        expect(page.get_by_role("listitem").filter(has_text=f"{pod['name']}: {pod['detail']}")).to_be_visible()


def test_taints_and_victims_are_shown(window, example):
    page = window(example, "try")
    give(page, json.dumps(shapes.pod("plain", {N + "gpu": 1})))
    expect(page.get_by_role("listitem").filter(has_text="plain: ")).to_contain_text("does not tolerate")
    give(page, (WORKLOADS / "demo-job.yaml").read_text())
    expect(page.get_by_role("listitem").filter(has_text="demo-1: ")).to_contain_text("after preempting")


def test_the_deciding_term_is_shown(window, example):
    page = window(example, "try")
    give(page, ONE)
    decided = dry_run(example, ONE)["pods"][0]["decidedBy"]
    expect(page.get_by_text(decided["text"])).to_be_visible()
    assert sight.table(page, "Score terms")[0][0] == f"{decided['term']} (decides)"


@pytest.fixture
def twins(tmp_path):
    with harness.Daemon(tmp_path, [shapes.cards("n-1"), shapes.cards("n-2")], shapes.DOCUMENTS) as daemon:
        yield daemon


def test_equal_nodes_get_no_table_of_terms(twins, window):
    page = window(twins, "try")
    give(page, json.dumps(shapes.pod("p", {N + "gpu": 1}, **SPREAD)))
    expect(page.get_by_text("n-1 ranks above n-2")).to_be_visible()
    expect(page.get_by_role("region", name="Score terms")).to_have_count(0)


@pytest.fixture
def pooled(tmp_path, general):
    """One H100 node in the tenant's node pool, and one node of the model `general` outside it."""
    nodes = [shapes.cards("general", product=general), labelled(shapes.cards("owned"), owner="lab")]
    documents = listed(shapes.tenant("vision", ["vision-train"]), pool(tenants=["vision"]))
    with harness.Daemon(tmp_path, nodes, documents) as daemon:
        yield daemon


@pytest.mark.parametrize("general, row", [(shapes.H100, ["nodePool (decides)", "-1", "0"]),
                                          (shapes.A100, ["nodePool", "0", "-1"])])
def test_terms_are_paired_when_only_one_node_has_a_node_pool(pooled, window, row):
    page = window(pooled, "try")
    give(page, json.dumps(shapes.pod("p", {N + "gpu": 1})))
    expect(page.get_by_role("region", name="Score terms")).to_be_visible()
    rows = sight.table(page, "Score terms")
    assert row in rows and "waste" not in [name for name, *_ in rows]


def test_quota_afterwards(window, example):
    page = window(example, "try")
    give(page, ONE)
    expect(page.get_by_role("region", name="Quota afterwards")).to_be_visible()
    rows = {row[1]: row for row in sight.table(page, "Quota afterwards")}
    quota = next(part for part in dry_run(example, ONE)["quota"] if part["unit"] == "gpuEquivalents")
    assert rows["GPUs"] == ["vision", "GPUs", quota["used"], quota["after"], "–", "28"]
    assert rows[N + "mig-1g.10gb"][2:] == ["7", "10", "12", "–"]


def test_each_node_says_why_not(window, example):
    page = window(example, "try")
    give(page, BIG)
    (pod,) = dry_run(example, BIG)["pods"]
    assert len(pod["nodes"]) == 11
    section = page.locator("section", has=page.get_by_role("heading", name="Rejected nodes")).last
    for node in pod["nodes"]:
        item = section.get_by_role("listitem").filter(has_text=node["detail"])
        expect(item.filter(has_text=node["name"])).to_be_visible()


def test_a_namespace_where_none_is_named(window, example):
    page = window(example, "try")
    text = "kind: Pod\napiVersion: v1\nmetadata: {name: a}\nspec: {containers: [{name: a, resources: {limits: " \
           "{nvidia.com/mig-1g.10gb: 1}}}]}"
    give(page, text)
    expect(page.get_by_role("heading", name="Rejected by policy")).to_be_visible()
    give(page, text, "language-lab")
    expect(page.get_by_role("region", name="Quota afterwards")).to_contain_text("language")


def test_what_is_no_manifest(window, example):
    page = window(example, "try", forgive="status of 4")
    give(page, "kind: [Pod")
    told = ctl("dry-run", "-f", "-", server=example.admin.url, stdin="kind: [Pod")
    alert = page.get_by_role("alert")
    expect(alert).to_contain_text("line 2: ")
    assert alert.inner_text() in told.err, told
    expect(page.get_by_label("Manifest")).to_have_value("kind: [Pod")
    give(page, ONE)
    expect(alert).to_be_empty()


def test_what_must_be_rendered_first(window, example):
    page = window(example, "try", forgive="status of 4")
    give(page, "resources: [../base]")
    expect(page.get_by_role("alert")).to_contain_text("kubectl kustomize DIR | shikirictl dry-run -f -")
    give(page, "{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: chat}}", "language-lab")
    expect(page.get_by_text("argocd app manifests chat | shikirictl dry-run -f -").first).to_be_visible()


def test_the_example_has_a_tenants_namespace(window, example):
    page = window(example, "try")
    page.get_by_role("button", name="Run").click()
    expect(page.locator(".answer")).to_contain_text("Fits")
