"""One name means one figure, in the API, the metrics, a dry run and the CLI."""
import json
import re

import pytest
import yaml

import shapes
from harness import API, ROOT
from live import GPU
from reference_site import read
from test_dry_run import plan
from test_quota_status import cli
from test_usable_guarantees import pod, tenant
from town import documents

EXAMPLE = ROOT / "deploy/example"
NAMES = ("used", "guaranteed", "ceiling", "borrowed")
# Each site has its objects, its documents, and a node with a free GPU.
SITES = {
    "demo": (json.loads((EXAMPLE / "cluster.json").read_text())["items"],
             list(yaml.safe_load_all((EXAMPLE / "tenants.yaml").read_text())), "gpu-h200-02"),
    "reference": (read("nodes.yaml", "rename-off/nodes.yaml", "cluster.yaml", "rename-off/pods.yaml"),
                  read("rename-off/tenants.yaml"), "h100-2"),
}


def figures(row):
    return {name: float(row[name]) for name in NAMES if row.get(name) not in (None, "-", "unlimited")}


def items(daemon, route):
    return daemon.admin.get(f"{API}/{route}").json()["items"]


def from_tenants(daemon):
    return {(one["metadata"]["name"], unit): limit | {name: one["status"][name].get(unit, 0) for name in ("used", "borrowed")}
            for one in items(daemon, "tenants") for unit, limit in one["status"]["limits"].items()}


def from_metrics(daemon):
    text, rows = daemon.admin.get("/metrics").text, {}
    for name, unit, kind, value in re.findall(r'shikiri_quota_limit{tenant="(.*)",unit="(.*)",kind="(.*)"} (.*)', text):
        rows.setdefault((name, unit), {"used": 0, "borrowed": 0})[kind] = value
    for name, unit, a_class, value in re.findall(r'shikiri_quota_used{tenant="(.*)",unit="(.*)",class="(.*)"} (.*)', text):
        if (name, unit) in rows:
            rows[name, unit]["used"] += float(value)
            rows[name, unit]["borrowed"] += float(value) * (a_class == "borrowed")
    return rows


def from_dry_runs(daemon):
    return {(row["tenant"], row["unit"]): row for one in items(daemon, "tenants")
            for row in plan(daemon, shapes.pod("trial", {GPU: 1}, one["status"]["namespaces"][0]))["quota"]}


def from_table(daemon):
    head, *rows = (line.split() for line in cli(daemon, "get", "quotas").out.splitlines())
    return {(row[0], row[1]): dict(zip(map(str.lower, head), row, strict=False)) for row in rows}


def share(allocation, unit, products):
    """Returns what the allocation counts in a general unit, or in a resource that a model and a MIG profile may narrow."""
    if unit in allocation["charge"]:
        return float(allocation["charge"][unit])
    vendor, name, *scope = unit.split("/")
    return int(allocation["resources"].get(f"{vendor}/{name}", 0)) * all(part in products[allocation["node"]] for part in scope)


@pytest.mark.parametrize("site", SITES)
def test_all_reports_agree_with_the_allocations(make_daemon, site):
    cluster, tenants, node = SITES[site]
    daemon = make_daemon([*cluster, shapes.namespace("guest"), pod("guest", "borrower", 1, node)],
                         yaml.safe_dump_all([*tenants, tenant("guest", {"gpuEquivalents": {"ceiling": 2}})]))
    quotas = {(one["metadata"]["name"], unit): figures(one["status"][unit]) for one in items(daemon, "quotas") for unit in one["spec"]}
    assert quotas["guest", "gpuEquivalents"] == {"used": 1, "ceiling": 2, "borrowed": 1}

    # Amounts are printed with three decimals.
    for source in (from_tenants, from_metrics, from_dry_runs, from_table):
        assert {key: pytest.approx(figures(row), abs=0.0011) for key, row in source(daemon).items()} == quotas, source
    products = {one["metadata"]["name"]: one["metadata"]["labels"].get(GPU + ".product") for one in cluster if one["kind"] == "Node"}
    allocations = items(daemon, "allocations")
    for (name, unit), row in quotas.items():
        own = [one for one in allocations if one["tenant"] == name]
        for figure, counted in (("used", own), ("borrowed", [one for one in own if one["quotaClass"] == "borrowed"])):
            total = sum(share(one, unit, products) for one in counted)
            assert row[figure] == pytest.approx(total, abs=0.001 * len(counted)), (name, unit, figure)


GRANT = " --for 1h --reason test"


@pytest.mark.parametrize("ceiling, flags, after, is_told", [
    (4, "--guaranteed 6", "6", True), (4, "--guaranteed 0", "0", True), (None, "--guaranteed 2", "2", True),
    (8, "--guaranteed 8", "8", True), (4, "--guaranteed 6 --dry-run", "4", True), (5, "--guaranteed 6" + GRANT, "6", True),
    (8, "--guaranteed 6", "8", False), ("unlimited", "--guaranteed 6", "unlimited", False), (5, "--guaranteed 6", "5", False),
    (4, "--lendable 1", "4", False), (4, "--guaranteed 6 --ceiling 6", "6", False), (4, "--ceiling 6" + GRANT, "6", False),
    (8, "--guaranteed 6" + GRANT, "8", False), ("unlimited", "--guaranteed 6" + GRANT, "unlimited", False)])
def test_set_quota_says_when_the_ceiling_follows(make_daemon, ceiling, flags, after, is_told):
    daemon = make_daemon([shapes.cards("n1")], documents({GPU: {"guaranteed": 4, "ceiling": ceiling}} if ceiling else None))
    done = cli(daemon, "set", "quota", "vision", "--unit", GPU, *flags.split())
    assert ("the ceiling follows the guarantee" in done.err) == is_told
    assert from_table(daemon)["vision", GPU]["ceiling"] == after
