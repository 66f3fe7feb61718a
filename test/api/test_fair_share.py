"""What top, the API and the metrics report about the queue's tenants."""
import json

import shapes
from live import GPU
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
