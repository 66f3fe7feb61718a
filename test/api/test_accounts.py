"""Accounts: who used how much."""
import time

import pytest

import harness
import shapes
from harness import API, problem
from test_cli import ctl

SUMS = {"gpuEquivalentHours", "memoryGiBHours", "cost", "pendingHours", "waitedHours", "heldBy"}


def usage(daemon, query=""):
    response = daemon.admin.get(f"{API}/usage{query}")
    assert response.status == 200, response
    return response.json()


@pytest.fixture(scope="module")
def busy(tmp_path_factory):
    """Eight cards, for long enough to be seen in thousandths of an hour."""
    pods = [shapes.pod(f"p{i}", {shapes.N + "gpu": 2}, ns, nodeName="gpu-cards")
            for i, ns in enumerate(["vision-train", "vision-train", "vision-serve", "nlp"])]
    for pod in pods:
        pod["status"]["phase"] = "Running"
    one = harness.Daemon(tmp_path_factory.mktemp("busy"), shapes.CLUSTER + pods, shapes.DOCUMENTS).start()
    time.sleep(3.2)
    yield one
    one.stop()


def test_live_pods_count(busy):
    answer = usage(busy)
    assert set(answer) == {"from", "to", "items", "total", "unpricedModels", "examplePrices", "unrecorded",
                           "unpricedGpuHours", "gaps", "ledgerBegan"}
    assert set(answer["total"]) == SUMS
    assert [item["tenant"] for item in answer["items"]] == ["nlp", "vision"]
    assert float(answer["items"][1]["gpuEquivalentHours"]) >= 6 * 3 / 3600 - 0.0006
    assert answer["from"].endswith("-01T00:00:00Z")


@pytest.mark.parametrize("by", ["tenant", "namespace", "model", "profile", "class",
                                "class,tenant", "tenant,namespace,model,profile,class"])
def test_keys(busy, by):
    answer = usage(busy, f"?by={by}")
    names = [tuple(item[key] for key in by.split(",")) for item in answer["items"]]
    assert len(set(names)) == len(names) > 0
    assert all(set(item) == SUMS | set(by.split(",")) for item in answer["items"])


def test_periods(busy):
    assert usage(busy, "?from=2020-01-01&to=2020-02-01T00:00:00%2B01:00")["items"] == []
    answer = usage(busy, "?to=2020-02-01")
    assert (answer["from"], answer["to"]) == ("2020-01-01T00:00:00Z", "2020-02-01T00:00:00Z")


@pytest.mark.parametrize("query", ["by=", "by=node", "by=tenant,", "from=yesterday", "to=2026-13-01",
                                   "from=2026-02-01&to=2026-02-01", "from=2999-01-01"])
def test_bad_questions(busy, query):
    problem(busy.admin.get(f"{API}/usage?{query}"), 400, "BadRequest")


def test_waits_count_once_they_end(make_daemon):
    daemon = make_daemon()
    first, second = (shapes.pod(name, {shapes.N + "gpu": 8}) for name in ("first", "second"))

    def ask(verb, body):
        return daemon.extender.post(f"/scheduler/v1/{verb}", body).json()

    for pod in (first, second):
        assert daemon.admin.post(API + "/emulate/pods", pod).status == 201
    assert ask("bind", shapes.binding(first, "gpu-cards"))["Error"] == ""
    assert "CardsBusy" in ask("filter", shapes.args(second, ["gpu-cards"]))["FailedNodes"]["gpu-cards"]
    time.sleep(2.1)
    assert usage(daemon)["total"]["waitedHours"] == "0"
    assert daemon.admin.delete(API + "/emulate/pods/vision-train/first").status == 200
    assert ask("filter", shapes.args(second, ["gpu-cards"]))["NodeNames"] == ["gpu-cards"]
    assert ask("bind", shapes.binding(second, "gpu-cards"))["Error"] == ""
    item, = usage(daemon, "?by=tenant,class")["items"]
    assert item["tenant"] == "vision" and float(item["waitedHours"]) >= 0.001
    assert item["heldBy"] == {"CardsBusy": item["waitedHours"]}
    assert daemon.admin.get(API + "/ledger/verify").json()["findings"] == []


def test_a_budget_is_spent(make_daemon):
    documents = shapes.DOCUMENTS + """\
---
apiVersion: shikiri.dev/v1
kind: Tenant
metadata: {name: thrifty}
spec: {namespaces: [thrifty], budget: {gpuHours: "0.0005", cost: 100, period: month}}
"""
    pods = [shapes.pod("runs", {shapes.N + "gpu": 2}, "thrifty", nodeName="gpu-cards")]
    pods[0]["status"]["phase"] = "Running"
    daemon = make_daemon(shapes.CLUSTER + pods + [shapes.namespace("thrifty")], documents)
    time.sleep(1.2)
    body = {"namespace": "thrifty", "manifests": [shapes.pod("late", {shapes.N + "gpu": 1}, "thrifty")]}
    answer = daemon.admin.post(API + "/dry-runs", body).json()
    assert (answer["verdict"], answer["pods"][0]["code"]) == ("QuotaExceeded", "BudgetSpent")
    budget = daemon.admin.get(API + "/tenants/thrifty/quota").json()["status"]["budget"]
    assert budget["gpuHours"]["percent"] >= 100 > budget["cost"]["percent"]
    assert [(budget[name]["spent"], budget[name]["limit"]) for name in ("gpuHours", "cost")] == [(True, "0.0005"), (False, "100")]
    assert ctl("describe", "tenant", "thrifty", server=daemon.admin.url).out.count("spent: no new GPU pods") == 1
    assert 'shikiri_budget_spent_percent{tenant="thrifty",unit="cost"} 0\n' in daemon.admin.get("/metrics").text


def changes(daemon, query=""):
    response = daemon.admin.get(f"{API}/audit{query}")
    assert response.status == 200, response
    return response.json()


def apply(daemon, spec, name="audio"):
    document = {"apiVersion": "shikiri.dev/v1", "kind": "Tenant", "metadata": {"name": name}, "spec": spec}
    response = daemon.admin.post(API + "/apply", document)
    assert response.status == 200, response


@pytest.fixture
def edited(make_daemon):
    daemon = make_daemon()
    apply(daemon, {"namespaces": ["audio"]})
    apply(daemon, {"namespaces": ["audio"], "maxPriority": 5})
    assert daemon.admin.post(API + "/nodes/gpu-cards:cordon-gpu").status == 200
    return daemon


def test_the_audit_says_who_did_what(edited):
    cordon, second, first = changes(edited)["items"][:3]
    assert (cordon["verb"], cordon["kind"], cordon["name"], cordon["tenant"]) == ("cordon", "Node", "gpu-cards", "")
    assert first["before"] is None and first["after"] == second["before"]
    assert second["after"]["spec"]["maxPriority"] == 5
    assert (second["user"], second["groups"], second["how"]) == ("anonymous", [], "none")
    assert second["address"].startswith("127.0.0.1") and second["requestId"] and second["seq"] > first["seq"]


def test_the_audit_is_filtered(edited):
    assert [item["name"] for item in changes(edited, "?tenant=audio")["items"]] == ["audio", "audio"]
    assert changes(edited, "?user=nobody")["items"] == []
    assert changes(edited, "?since=2999-01-01")["items"] == []
    assert {item["user"] for item in changes(edited, "?user=shikirid")["items"]} == {"shikirid"}
    problem(edited.admin.get(API + "/audit?since=24h"), 400, "BadRequest")
    problem(edited.admin.get(API + "/audit?continue=1aa"), 400, "BadRequest")


def test_the_audit_has_pages(edited):
    whole, got, token = changes(edited)["items"], [], ""
    for _ in range(len(whole)):
        page = changes(edited, f"?limit=1&continue={token}")
        assert len(page["items"]) == 1
        got += page["items"]
        token = page["metadata"]["continue"]
    assert got == whole and token == ""
