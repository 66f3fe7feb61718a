"""What the chart renders for OpenShift, static volumes and parent charts."""
import json
import shutil
import subprocess

import pytest

from test_chart import CHART, helm, helm_path, pod, render

OPENSHIFT = "--api-versions=security.openshift.io/v1"
IDS = {"runAsUser", "runAsGroup", "fsGroup"}


def pod_specs(objects):
    specs = [o["spec"]["jobTemplate"] if o["kind"] == "CronJob" else o for o in objects.values()
             if o["kind"] in ("Deployment", "Job", "CronJob")]
    return [o["spec"]["template"]["spec"] for o in specs]


def test_pods_run_on_linux_and_let_openshift_assign_their_ids():
    specs = pod_specs(render(OPENSHIFT, quotaGate=True))
    assert len(specs) == 5
    for spec in specs:
        assert spec["nodeSelector"] == {"kubernetes.io/os": "linux"}
        assert spec["securityContext"]["runAsNonRoot"] and not IDS & set(spec["securityContext"])


def test_openshift_keeps_an_id_that_the_values_set():
    objects = render(OPENSHIFT, podSecurityContext={"runAsUser": 1000750000, "fsGroup": None})
    context = pod(objects, "shikirid")["spec"]["securityContext"]
    assert {key: context[key] for key in IDS & set(context)} == {"runAsUser": 1000750000}


@pytest.mark.parametrize("storage_class", ["", "local"])
def test_a_static_volume_does_not_get_the_default_class(storage_class):
    storage = {"volumeName": "disk", "storageClassName": storage_class}
    assert storage.items() <= render(storage=storage)["PersistentVolumeClaim", "shikiri-ledger"]["spec"].items()


@pytest.mark.parametrize("enabled", [True, False])
def test_a_parent_chart_can_switch_it(enabled, tmp_path):
    shutil.copytree(CHART, tmp_path / "charts" / "shikiri")
    (tmp_path / "Chart.yaml").write_text(json.dumps({
        "apiVersion": "v2", "name": "platform", "version": "1.0.0",
        "dependencies": [{"name": "shikiri", "version": "*", "condition": "shikiri.enabled"}]}))
    output = subprocess.check_output([helm_path(), "template", tmp_path, "--namespace=shikiri-system", "--kube-version=1.36.3",
                                      f"--set=shikiri.enabled={enabled},shikiri.image.repository=shikiri"], text=True)
    assert ("name: shikirid" in output) == enabled


def test_enabled_is_not_ignored_without_a_parent():
    assert "needs a parent chart" in helm("template", enabled=False).stderr
