"""What top, the API and the metrics report about the queue's tenants."""
import json

import pytest

import shapes
from harness import API
from live import GPU, eventually
from postgres import Postgres
from test_telemetry import ctl

TENANT = """\
apiVersion: shikiri.dev/v1
kind: Tenant
metadata: {name: vision}
spec: {namespaces: [vision-train], weight: 0.5, quota: {gpuEquivalents: {guaranteed: 4, ceiling: 8}}}
"""


def top(daemon):
    return {item["tenant"]: item for item in json.loads(ctl(daemon, "top", "-o", "json"))["items"]}


def test_a_gated_pod_is_pending_neither_in_top_nor_in_the_metric(make_daemon):
    daemon = make_daemon([shapes.cards("a"), shapes.pod("gated", {GPU: 1}, schedulingGates=[{"name": "queue"}])], TENANT)
    assert "shikiri_pending_pods{" not in daemon.admin.get("/metrics").text
    row = top(daemon)["vision"]
    assert (row["state"], row["waiting"]) == ("", 0)


def fair_share(daemon):
    status = daemon.admin.get(API + "/tenants/vision").json()["status"]
    return {key: float(value) for key, value in status["fairShare"].items()}


@pytest.fixture(params=["sqlite", "postgres"])
def ledger(request, tmp_path):
    if request.param == "sqlite":
        yield ["--ledger", str(tmp_path / "ledger.db")]
        return
    with Postgres() as server:
        yield ["--ledger", server.database()]


def test_recent_borrowing_survives_a_restart(make_daemon, ledger):
    daemon = make_daemon([shapes.cards("a"), shapes.pod("large", {GPU: 8}, nodeName="a")], TENANT, args=ledger)
    row = top(daemon)["vision"]
    assert row["weight"] == "0.5" and float(row["share"]) == pytest.approx(16, abs=0.1)
    eventually(lambda: fair_share(daemon)["recent"] > 0, "a second of borrowing")
    assert daemon.admin.delete(API + "/emulate/pods/vision-train/large").status < 300
    before = fair_share(daemon)
    daemon.stop()
    after = fair_share(make_daemon([shapes.cards("a")], TENANT, args=ledger))
    assert before["borrowed"] == after["borrowed"] == 0
    assert after["recent"] == pytest.approx(before["recent"], abs=2e-6) and after["recent"] > 0


def reserving_cluster():
    """vision waits for four GPUs on a node that has two free."""
    return [shapes.cards("a", 4), shapes.pod("running", {GPU: 2}, ns="nlp", nodeName="a"), shapes.pod("large", {GPU: 4})]


def test_a_reservation_and_its_wait_are_in_the_metrics(make_daemon):
    text = make_daemon(reserving_cluster(), TENANT).admin.get("/metrics").text
    samples = dict(line.rsplit(" ", 1) for line in text.splitlines() if not line.startswith("#"))
    assert float(samples['shikiri_queue_reserved_gpus{state="idle"}']) == 2
    assert float(samples['shikiri_queue_reserved_gpus{state="used"}']) == 2
    assert int(samples['shikiri_queue_wait_seconds{tenant="vision",class="guaranteed"}']) > 0
    assert samples['shikiri_queue_wait_seconds{tenant="vision",class="borrowed"}'] == "0"
    assert samples["shikiri_pod_groups_stalled"] == "0"


def test_free_gpus_under_a_reservation_are_waste(make_daemon):
    daemon = make_daemon(reserving_cluster(), TENANT, args=["--dcgm-interval", "1s"])

    def reserved():
        return [item for item in daemon.admin.get(API + "/waste").json()["items"] if item["kind"] == "reserved"]
    eventually(reserved, "a reserved item")
    assert [(item["tenant"], item["namespace"], item["model"]) for item in reserved()] == [
        ("vision", "vision-train", shapes.H100)]
    assert "reserved" in ctl(daemon, "waste")
