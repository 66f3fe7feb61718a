"""What the chart renders for PostgreSQL and several replicas. test/e2e/suite/chart_ha_test.go installs it."""
import pytest

from test_chart import daemon_file, helm, kinds, pod, render
from test_manifests import grants, rights

DATABASE = {"existingSecret": "db-app"}
ELECTION = "shikirid-leader-election"


def environment(template):
    return {variable["name"]: variable for variable in template["spec"]["containers"][0]["env"]}


@pytest.mark.parametrize("topology, deployments", [("second", {"shikirid", "shikiri-scheduler"}), ("default", {"shikirid"})])
def test_two_replicas_are_spread_and_protected(topology, deployments):
    objects = render(replicas=2, postgresql=DATABASE, topology=topology)
    assert {name for kind, name in objects if kind == "PodDisruptionBudget"} == deployments
    for name in deployments:
        spec = objects["Deployment", name]["spec"]
        (term,) = pod(objects, name)["spec"]["affinity"]["podAntiAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"]
        assert spec["replicas"] == 2
        assert spec["selector"] == term["labelSelector"] == objects["PodDisruptionBudget", name]["spec"]["selector"]
    assert objects["Deployment", "shikirid"]["spec"]["strategy"]["rollingUpdate"]["maxUnavailable"] == 0
    assert "nodeAffinity" in pod(objects, "shikirid")["spec"]["affinity"]
    assert "podAntiAffinity" not in str(objects["CronJob", "shikiri-certs"])
    assert "PersistentVolumeClaim" not in kinds(objects)


def test_anti_affinity_can_be_replaced():
    objects = render(replicas=3, postgresql=DATABASE, daemon={"affinity": {"podAntiAffinity": {}}})
    assert pod(objects, "shikirid")["spec"]["affinity"]["podAntiAffinity"] == {}
    assert objects["Deployment", "shikiri-scheduler"]["spec"]["replicas"] == 2


def test_one_replica_also_holds_the_lease():
    objects = render(postgresql=DATABASE)
    assert "PodDisruptionBudget" not in kinds(objects)
    assert {"ledger": "postgresql://", "lease": "shikiri-system/shikirid", "endpointSlice": "shikiri"}.items() <= (
        daemon_file(objects, "config.yaml").items())
    lease, endpoints = ("coordination.k8s.io", ["leases"]), ("discovery.k8s.io", ["endpointslices"])
    assert grants(objects["Role", ELECTION]) == (
        rights(*lease, ["create"]) | rights(*lease, ["get", "update"], "shikirid")
        | rights(*endpoints, ["create"]) | rights(*endpoints, ["get", "update"], "shikiri")
        | rights("discovery.k8s.io", ["endpointslices/restricted"], ["create"], "shikiri"))
    assert rights(*lease, ["get"], "shikirid") < grants(objects["ClusterRole", "shikiri-connect"])


def test_only_the_metrics_service_selects_pods_and_is_scraped():
    objects = render(replicas=2, postgresql=DATABASE, monitoring={"serviceMonitor": {"enabled": True}})
    scraped = objects["ServiceMonitor", "shikiri"]["spec"]["selector"]["matchLabels"]
    labels = pod(objects, "shikirid")["metadata"]["labels"]
    for name, expected in (("shikiri", False), ("shikiri-metrics", True)):
        service = objects["Service", name]
        assert (service["spec"]["selector"].items() <= labels.items()) == expected
        assert (scraped.items() <= service["metadata"]["labels"].items()) == expected


def test_advise_uses_the_database_without_an_election():
    objects = render(topology="advise", postgresql=DATABASE)
    assert {verb for o in objects.values() if "rules" in o for *_, verb in grants(o)} == {"get", "list", "watch"}
    assert objects["Deployment", "shikirid"]["spec"]["strategy"] == {"type": "Recreate"}
    assert "lease" not in daemon_file(objects, "config.yaml") and "PGHOST" in environment(pod(objects, "shikirid"))


def test_connection_settings_are_not_passed_as_arguments():
    objects = render(replicas=0, postgresql=DATABASE | {"caSecret": "db-ca", "copy": "from-volume"})
    for template in (pod(objects, "shikirid"), objects["Job", "shikiri-ledger-copy"]["spec"]["template"]):
        assert environment(template)["PGPASSWORD"]["valueFrom"]["secretKeyRef"]["name"] == "db-app"
        assert environment(template)["PGSSLMODE"]["value"] == "verify-full"
        assert template["spec"]["volumes"][-1]["secret"]["items"] == [{"key": "ca.crt", "path": "ca.crt"}]
        assert "$(PG" not in str(template)


def test_the_host_name_check_can_be_turned_off():
    objects = render(postgresql=DATABASE | {"caSecret": "db-ca", "verifyHostname": False})
    assert environment(pod(objects, "shikirid"))["PGSSLMODE"]["value"] == "verify-ca"
    reused = render(postgresql=DATABASE | {"caSecret": "db-ca", "verifyHostname": None})
    assert environment(pod(reused, "shikirid"))["PGSSLMODE"]["value"] == "verify-full"


@pytest.mark.parametrize("values, is_recorded", [
    ({}, True), ({"postgresql": DATABASE}, False), ({"topology": "advise"}, False),
    ({"daemon": {"config": {"ledger": ":memory:"}}}, False)])
def test_only_a_sqlite_ledger_gets_a_lease_for_its_id(values, is_recorded):
    objects = render(**values)
    assert (("Lease", "shikiri-ledger") in objects) == is_recorded
    assert ("ledgerIdLease" in daemon_file(objects, "config.yaml")) == is_recorded


def test_values_reused_from_an_older_chart_mean_one_replica():
    assert render(replicas=None, postgresql=None) == render()


@pytest.mark.parametrize("settings, message", [
    ("replicas=2", "set postgresql.existingSecret"),
    ("replicas=2,topology=advise,postgresql.existingSecret=a", "needs topology"),
    ("postgresql.existingSecret=a,postgresql.verifyHostname=false", "needs postgresql.caSecret"),
    ("postgresql.caSecret=a", "need postgresql.existingSecret"),
    ("postgresql.existingSecret=a,postgresql.copy=to-volume", "needs replicas: 0"),
    ("postgresql.existingSecret=a,daemon.config.ledger=/a.db", "remove daemon.config.ledger"),
    ("daemon.config.ledger=postgres://user:password@db", "remove daemon.config.ledger"),
    ("daemon.config.lease=a/b", "remove daemon.config.lease"),
])
def test_invalid_values_are_rejected(settings, message):
    result = helm("template", f"--set={settings}")
    assert result.returncode != 0 and message in result.stderr
