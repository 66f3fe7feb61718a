"""What the chart renders for bypass. test/nodes/test_bypass.py switches it."""
import pytest
import yaml

from test_chart import helm, pod, render

EVERYTHING = {"quotaGate": True, "reclaim": "evict", "replicas": 2, "postgresql": {"existingSecret": "db"},
              "monitoring": {"alerts": {"enabled": True}}}


@pytest.mark.parametrize("topology", ["second", "default"])
def test_bypass_needs_no_pruning_in_either_direction(topology):
    off, on = (render(bypass=bypass, topology=topology, **EVERYTHING) for bypass in (False, True))
    assert off.keys() == on.keys()
    daemon, gate = on["Deployment", "shikirid"], on["MutatingAdmissionPolicyBinding", "shikiri-quota-gate"]
    assert daemon["spec"]["replicas"] == 0
    assert daemon["metadata"]["annotations"] == gate["metadata"]["annotations"] == {"shikiri.dev/bypass": "true"}
    assert "shikiri.dev/bypass" not in str(off)
    assert on["Deployment", "shikiri-ungate"] == off["Deployment", "shikiri-ungate"]
    alert = on["PrometheusRule", "shikiri"]["spec"]["groups"][0]["rules"][0]
    assert (alert["alert"], alert["expr"]) == ("ShikiriBypassed", "vector(1)")


def test_the_scheduler_restarts_without_the_extender_or_its_certificate():
    objects = render(bypass=True)
    assert "extenders" not in yaml.safe_load(objects["ConfigMap", "shikiri-scheduler"]["data"]["config.yaml"])
    scheduler = pod(objects, "shikiri-scheduler")
    assert scheduler["metadata"]["annotations"] != pod(render(), "shikiri-scheduler")["metadata"]["annotations"]
    assert [volume["name"] for volume in scheduler["spec"]["volumes"]] == ["config"]


def test_advise_has_nothing_to_bypass():
    assert "bypass needs topology" in helm("template", bypass=True, topology="advise").stderr
