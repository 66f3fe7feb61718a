"""The chart's alerts, dashboard and ServiceMonitor, with promtool and a real Prometheus."""
import contextlib
import functools
import json
import re
import subprocess
import urllib.parse
from pathlib import Path

import pytest
import yaml

import harness
import pki
import shapes
from live import GPU, SHARED, eventually
from test_chart import CHART, daemon_file, helm, render

ALERTS = CHART / "monitoring" / "alerts.yaml"
ALERT_TESTS = Path(__file__).with_name("alerts_test.yaml")
RULES = yaml.safe_load(ALERTS.read_text())["groups"][0]["rules"]
ENABLED = {part: {"enabled": True} for part in ("serviceMonitor", "alerts", "dashboard")}
TENANT = """\
apiVersion: shikiri.dev/v1
kind: Tenant
metadata: {name: vision}
spec:
  namespaces: [vision-train]
  quota: {gpuEquivalents: {ceiling: 4}, nvidia.com/gpu.shared: {guaranteed: 8, ceiling: unlimited}}
  budget: {gpuHours: "100", period: month}
"""


@functools.cache
def tools():
    return Path(subprocess.check_output([harness.ROOT / "test" / "prometheus.sh"], text=True).strip())


def rules_of(objects):
    return objects["PrometheusRule", "shikiri"]["spec"]["groups"][0]["rules"]


def test_alerts_pass_their_promtool_tests():
    result = subprocess.run([tools() / "promtool", "test", "rules", ALERT_TESTS],
                            capture_output=True, text=True, timeout=120, check=False)
    assert result.returncode == 0, result.stdout + result.stderr


def test_each_alert_has_tests_and_a_runbook_entry():
    cases = {(case["alertname"], bool(case["exp_alerts"]))
             for test in yaml.safe_load(ALERT_TESTS.read_text())["tests"] for case in test["alert_rule_test"]}
    assert cases == {(rule["alert"], fires) for rule in RULES for fires in (True, False)}
    runbook = (harness.ROOT / "docs" / "operations" / "runbook.md").read_text()
    assert re.findall(r"^## (\w+)\n\n(\w+)", runbook, re.M) == [
        (rule["alert"], rule["labels"]["severity"].title()) for rule in RULES]


def test_the_service_monitor_refers_to_objects_of_the_chart():
    objects = render(monitoring=ENABLED)
    monitor, service = objects["ServiceMonitor", "shikiri"]["spec"], objects["Service", "shikiri"]
    (endpoint,) = monitor["endpoints"]
    assert monitor["selector"]["matchLabels"].items() <= service["metadata"]["labels"].items()
    assert endpoint["port"] in [port["name"] for port in service["spec"]["ports"]]
    assert ("Secret", endpoint["tlsConfig"]["ca"]["secret"]["name"]) in objects
    (account,) = objects["Secret", endpoint["authorization"]["credentials"]["name"]]["metadata"]["annotations"].values()
    binding = objects["ClusterRoleBinding", "shikiri-scraper"]
    assert ("ServiceAccount", account) in objects and binding["subjects"][0]["name"] == account
    assert objects["ClusterRole", binding["roleRef"]["name"]]["rules"] == [
        {"nonResourceURLs": ["/metrics"], "verbs": ["get"]}]


def test_telemetry_values():
    objects = render(monitoring=ENABLED, telemetry={"podMetrics": True, "interval": "1m"})
    config = daemon_file(objects, "config.yaml")
    assert config["podMetrics"] and config["dcgmInterval"] == "1m" and config["dcgmPods"][0].startswith("gpu-operator/")
    assert objects["ServiceMonitor", "shikiri"]["spec"]["endpoints"][0]["honorLabels"]


def test_monitoring_values():
    objects = render(certificates={"days": 10}, monitoring={
        "labels": {"release": "stack"}, "serviceMonitor": {"enabled": True, "interval": "1m"},
        "alerts": {"enabled": True, "disabled": ["ShikiriNeverCalled"], "runbookUrl": "https://example.com/runbook"}})
    rules = {rule["alert"]: rule for rule in rules_of(objects)}
    assert {rule["alert"] for rule in RULES} - set(rules) == {"ShikiriNeverCalled"}
    assert rules["ShikiriNotReady"]["annotations"]["runbook_url"] == "https://example.com/runbook#shikirinotready"
    assert rules["ShikiriCertificateExpiring"]["expr"].endswith("< 2 * 86400")
    assert objects["ServiceMonitor", "shikiri"]["spec"]["endpoints"][0]["interval"] == "1m"
    for kind in ("ServiceMonitor", "PrometheusRule"):
        assert objects[kind, "shikiri"]["metadata"]["labels"]["release"] == "stack"


@pytest.mark.parametrize("values, words", [
    ({"topology": "advise", "monitoring": ENABLED}, "loopback"),
    ({"telemetry": {"exporters": [], "podMetrics": True}}, "needs telemetry.exporters"),
    ({"monitoring": {"alerts": {"enabled": True, "disabled": ["Typo"]}}}, "unknown alert Typo"),
])
def test_values_that_cannot_work_are_rejected(values, words):
    assert words in helm("template", **values).stderr


def test_metrics_have_the_documented_types_and_labels(make_daemon):
    page = (harness.ROOT / "docs" / "reference" / "metrics.md").read_text()
    documented = {name: set(re.findall(r"\w+", labels)) for name, labels in re.findall(r"^\| `(\w+)(.*?)`", page, re.M)}
    text = make_daemon([shapes.cards("n1"), shapes.pod("p", {GPU: 1})], TENANT).admin.get("/metrics").text
    types = dict(re.findall(r"^# TYPE (\w+) (\w+)$", text, re.M))
    assert len(types) > 50
    for name, kind in types.items():
        assert kind == ("counter" if name.endswith("_total") else
                        "histogram" if name.endswith("_duration_seconds") else "gauge"), name
        for labels in re.findall(rf"^{name}(?:_count)?(\{{.*\}})? ", text, re.M):
            assert set(re.findall(r'(\w+)="', labels)) == documented[name], name


def test_pending_pods_count_if_their_nodes_together_have_enough_free_gpus(make_daemon):
    daemon = make_daemon([
        shapes.cards("a"), shapes.cards("b"), shapes.cards("cordoned") | {"spec": {"unschedulable": True}},
        shapes.pod("on-a", {GPU: 6}, nodeName="a"), shapes.pod("on-b", {GPU: 6}, nodeName="b"),
        shapes.pod("scattered", {GPU: 4}), shapes.pod("too-large", {GPU: 5}), shapes.pod("not-offered", {SHARED: 1}),
        shapes.pod("pinned", {GPU: 4}, nodeSelector={"kubernetes.io/hostname": "a"}),
        shapes.pod("gated", {GPU: 1}, schedulingGates=[{"name": "queue"}])])
    assert "shikiri_pods_pending_with_free_gpus 1" in daemon.admin.get("/metrics").text.splitlines()


def test_the_ledger_is_reported_unwritable_until_it_recovers(make_daemon, volume):
    folder, _ = volume
    daemon = make_daemon(args=["--ledger", str(folder / "ledger.db")])
    with pytest.raises(OSError, match="No space"):
        (folder / "filler").write_bytes(bytes(100 << 20))
    assert daemon.admin.post(harness.API + "/apply", TENANT, "application/yaml").status == 503
    eventually(lambda: "\nshikiri_ledger_writable 0\n" in daemon.admin.get("/metrics").text, "unwritable")
    (folder / "filler").unlink()
    eventually(lambda: "\nshikiri_ledger_writable 1\n" in daemon.admin.get("/metrics").text, "writable")


@contextlib.contextmanager
def prometheus(directory, scrape_config):
    """Yields a function that evaluates a query."""
    config, log = directory / "prometheus.json", directory / "prometheus.log"
    config.write_text(json.dumps({"global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
                                  "rule_files": [str(ALERTS)], "scrape_configs": [scrape_config]}))
    with log.open("w") as stderr:
        process = subprocess.Popen([tools() / "prometheus", f"--config.file={config}", "--web.listen-address=127.0.0.1:0",
                                    f"--storage.tsdb.path={directory}/tsdb"], stderr=stderr)

    def query(expression):
        response = api.get("/api/v1/query?" + urllib.parse.urlencode({"query": expression}))
        assert response.status == 200, (expression, response)
        return response.json()["data"]["result"]

    try:
        address = eventually(lambda: re.search(r"address=(127\.0\.0\.1:[1-9]\d*)\s", log.read_text()), log)[1]
        with contextlib.closing(harness.Listener(f"http://{address}")) as api:
            eventually(lambda: api.get("/-/ready").status == 200, log)
            yield query
    finally:
        process.kill()
        process.wait()


def start_scraped_daemon(world, directory, endpoint):
    """Returns the scrape configuration that corresponds to the ServiceMonitor's endpoint."""
    authority = pki.Authority(directory, "--host", "shikiri.shikiri-system.svc")
    world.api.people.tokens = {"secret": {"username": "scraper", "uid": "1", "groups": []}}
    world.api.people.grants = {("scraper", "get", "/metrics", "")}
    for namespace in ("vision-train", "nlp"):
        world.running("notebook", "soft", {SHARED: 1}, namespace)
    faulty = shapes.cards("faulty")
    faulty["status"]["conditions"].append({"type": "GPUMissing", "status": "True"})
    faulty["metadata"]["labels"]["nvidia.com/mig.config.state"] = "failed"
    world.api.create_all([faulty])
    pod = world.pod("over-quota", {GPU: 8})
    daemon = world.daemon(documents=TENANT, args=["--auth", "kube", *authority.server_flags("--admin-")])
    daemon.context = authority.context(client=None)
    assert daemon.start().verdicts(pod)["cards-a"] == "QuotaCeiling"
    return {"job_name": "shikiri", "scheme": endpoint["scheme"], "authorization": {"credentials": "secret"},
            "tls_config": {"ca_file": authority.path("ca.crt"), "server_name": endpoint["tlsConfig"]["serverName"]},
            "static_configs": [{"targets": [daemon.admin.url.removeprefix("https://")]}]}


def dashboard_queries(dashboard):
    queries = [target["expr"] for panel in dashboard["panels"] for target in panel["targets"]]
    queries += [re.sub(r"label_values\((.*), \w+\)", r"\1", variable["query"])
                for variable in dashboard["templating"]["list"] if variable["type"] == "query"]
    return [query.replace("$__rate_interval", "1m").replace("$tenant", "vision") for query in queries]


def test_prometheus_has_data_for_every_query_and_rule(world, tmp_path):
    objects = render(monitoring=ENABLED)
    assert rules_of(objects) == RULES
    queries = dashboard_queries(json.loads(objects["ConfigMap", "shikiri-dashboard"]["data"]["shikiri.json"]))
    selectors = re.findall(r"\bshikiri_\w+(?:\{.*?\})?", " ".join(queries + [rule["expr"] for rule in RULES]))
    scrape = start_scraped_daemon(world, tmp_path / "pki", objects["ServiceMonitor", "shikiri"]["spec"]["endpoints"][0])
    with prometheus(tmp_path, scrape) as query:
        eventually(lambda: query("count_over_time(shikiri_gpu_unhealthy[1m]) > 1"), "two scrapes", timeout=90)
        # These have series only while something is wrong: see test_guarantee_warnings.py and test_breaches.py.
        assert [text for text in queries + selectors if not query(text)] == [
            "shikiri_reclaim_blocked_by_pdb", "shikiri_gpus_missing", "shikiri_gpu_shared_across_domains",
            "shikiri_gpu_active_without_pod"]
        active = 'ALERTS{alertname!="ShikiriLedgerNearlyFull"}'  # that one depends on the machine
        eventually(lambda: {alert["metric"]["alertname"] for alert in query(active)} ==
                   {"ShikiriTrustConflict", "ShikiriGPUUnhealthy", "ShikiriNodeFault", "ShikiriPodsPendingWithFreeGPUs"},
                   "the expected alerts")
