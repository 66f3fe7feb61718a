"""The chart's hook, and --check-offline. test/e2e/suite/chart_check_test.go runs them with Helm."""
import pytest

import harness
from test_chart import CHART, render


def with_hooks(*flags, **values):
    return render("--no-hooks=false", *flags, **values)


def hooks(objects):
    return {kind: o for (kind, _), o in objects.items() if "helm.sh/hook" in o["metadata"].get("annotations", {})}


def run_hook(folder, *flags, **values):
    objects = with_hooks(*flags, **values)
    files = hooks(objects)["ConfigMap"]["data"]
    assert files == objects["ConfigMap", "shikirid"]["data"]
    container, = hooks(objects)["Job"]["spec"]["template"]["spec"]["containers"]
    mount = container["volumeMounts"][0]["mountPath"]
    for name, text in files.items():
        (folder / name).write_text(text.replace(mount, str(folder)))
    return harness.run(*(word.replace(mount, str(folder)) for word in container["command"][1:] + container.get("args", [])))


@pytest.mark.parametrize("flag", [
    f"--values={CHART}/values-recommended.yaml", "--set=topology=advise", "--set=topology=default,preset=large",
    "--set=replicas=2,postgresql.existingSecret=db", "--set=checkValues=null,replicas=null,daemon.affinity=null"])
def test_valid_values_pass_without_certificates_credentials_or_a_ledger(flag, tmp_path, monkeypatch):
    monkeypatch.setenv("PGHOST", str(tmp_path))
    status, out, err = run_hook(tmp_path, flag, "--set=image.repository=shikiri", tenants={"a": {"namespaces": ["a"]}})
    assert (status, out) == (0, ""), err


@pytest.mark.parametrize("setting, status, message", [
    ("policy.queue.halfLife=2d", 65, "not a duration"),
    ("tenants.a.quota.gpuEquivalents.guaranteed=2,tenants.a.quota.gpuEquivalents.ceiling=1", 65, "ceiling"),
    ("tenants.web.quota.gpuEquivalents.guaranteed=2,tenants.web.quota.gpuEquivalents.ceiling=1,tenants.lab.namespaces={lab}", 65,
     "Tenant/web: more than the ceiling"),
    ("tenants.a.namespaces={twice},tenants.b.namespaces={twice}", 65, "twice"),
    ("daemon.config.logLevl=debug", 78, "did you mean logLevel?"),
    ("daemon.config.auth={none}", 78, "loopback only"),
])
def test_what_stops_shikirid_fails_the_hook(setting, status, message, tmp_path):
    result = run_hook(tmp_path, f"--set={setting}")
    assert result[0] == status and message in result[1] + result[2]


@pytest.mark.parametrize("setting", ["bypass=true", "replicas=0", "checkValues=false"])
def test_nothing_delays_an_emergency(setting):
    assert not hooks(with_hooks(f"--set={setting}"))


def test_the_hook_needs_no_other_object_of_the_release():
    found = hooks(with_hooks(imagePullSecrets=[{"name": "pull"}], daemon={
        "podLabels": {"a": "b", "sidecar.istio.io/inject": "true"}, "affinity": {"podAntiAffinity": {"a": "b"}}}))
    template = found["Job"]["spec"]["template"]
    spec = template["spec"]
    assert not {"serviceAccountName", "priorityClassName"} & set(spec) and set(spec["affinity"]) == {"nodeAffinity"}
    assert spec["volumes"] == [{"name": "config", "configMap": {"name": found["ConfigMap"]["metadata"]["name"]}}]
    assert spec["imagePullSecrets"] == [{"name": "pull"}] and spec["tolerations"]
    assert {"a": "b", "sidecar.istio.io/inject": "false"}.items() <= template["metadata"]["labels"].items()


@pytest.mark.parametrize("api, policy", [("example.com/v1", "hook-failed"), ("helm.toolkit.fluxcd.io/v2", None)])
def test_helm_prints_the_log_unless_that_could_crash_flux(api, policy):
    job = hooks(with_hooks(f"--api-versions={api}"))["Job"]
    assert job["metadata"]["annotations"].get("helm.sh/hook-output-log-policy") == policy


def test_kubectl_apply_never_changes_an_existing_job():
    settings = "reclaim=report", "reclaim=evict", "image.tag=next"
    assert len({hooks(with_hooks(f"--set={setting}"))["Job"]["metadata"]["name"] for setting in settings}) == 3
