"""The advice that deploy/example/site gets. The e2e test TestReferenceSite runs its workloads."""
import pytest
import yaml

import harness
import shapes
from test_quota_status import cli

SITE = harness.ROOT / "deploy/example/site"


def read(*names):
    return [one for name in names for one in yaml.safe_load_all((SITE / name).read_text())]


def start(make_daemon, more=(), documents=None):
    return make_daemon([*read("nodes.yaml", "rename-off/nodes.yaml", "cluster.yaml"), *more],
                       yaml.safe_dump_all(documents or read("rename-off/tenants.yaml")))


def test_a_dry_run_says_that_accept_shared_gets_a_whole_gpu(make_daemon):
    daemon = start(make_daemon)
    pool, = read("rename-off/pool.yaml")

    def warnings():
        report = daemon.admin.post(harness.API + "/dry-runs?namespace=team-a", pool).json()
        return [text for text in report["caveats"] if text.startswith("warning: ")]

    assert not warnings()
    del pool["spec"]["template"]["spec"]["nodeSelector"]
    warning, = warnings()
    assert "would get a whole GPU" in warning


@pytest.mark.parametrize("values, default, serving", [
    ([], None, 1000), ([100000, 900000, 1000000, 2000001000], 100000, 1000000), ([10, 20], None, 20),
    ([-10, 5000], None, 5001), ([2000, 3000], 3000, 3001)])
def test_the_recommended_bands_fit_the_priority_classes(make_daemon, values, default, serving):
    classes = [{"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": f"p{value}"},
                "value": value, "globalDefault": value == default} for value in values]
    daemon = make_daemon([shapes.cards("n", 40), *classes], (harness.ROOT / "policies/presets/large/bands.yaml").read_text())
    text = cli(daemon, "recommend", "preset").out
    assert text == cli(daemon, "recommend", "preset", "--snapshot", daemon.directory / "snapshot.json").out
    bands = yaml.safe_load(text.partition("\n\n")[2])["documents"]
    assert bands == cli(daemon, "recommend", "preset", "-o", "json").json()["documents"]
    assert [band["spec"]["minPriority"] for band in bands if not band["spec"]["reclaimable"]] == [serving]
    assert daemon.admin.post(harness.API + "/apply", yaml.safe_dump_all(bands), "application/yaml").json()["warnings"] == []


@pytest.mark.parametrize("more, total", [
    ({}, {"guaranteed": "16", "lent": "7"}), ({"nvidia.com/gpu/HBM3": {"guaranteed": 1}}, None),
    ({"nvidia.com/gpu": {"guaranteed": 1}}, None), ({"memoryGiB": {"guaranteed": 80}}, None)])
def test_guarantees_are_added_up_unless_they_overlap(make_daemon, more, total):
    tenant = read("rename-off/tenants.yaml")[0]
    tenant["spec"]["quota"] |= more
    daemon = start(make_daemon, documents=[tenant])
    assert daemon.admin.get(harness.API + "/tenants/team-a").json()["status"].get("total") == total
    row, = cli(daemon, "top", "-o", "json").json()["items"]
    assert (row["guaranteed"] or None, row["ceiling"]) == (total and "16", "24")
