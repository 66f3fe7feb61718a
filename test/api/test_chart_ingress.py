"""The chart's Ingress for the dashboard."""
import pytest

from test_chart import helm, kinds, render

INGRESS = {"enabled": True, "host": "gpus.example.com"}


@pytest.mark.parametrize("values", [{}, {"ingress": None}])  # the second, as after --reuse-values
def test_it_is_off_by_default(values):
    assert "Ingress" not in kinds(render(**values))


def test_it_publishes_only_the_admin_port_over_tls():
    objects = render(ingress=INGRESS | {"className": "traefik", "tlsSecret": "gpus", "annotations": {"a": "b"},
                                        "serviceAnnotations": {"c": "d"}})
    ingress = objects["Ingress", "shikiri"]
    (rule,) = ingress["spec"].pop("rules")
    assert ingress["spec"] == {"ingressClassName": "traefik", "tls": [{"hosts": [rule["host"]], "secretName": "gpus"}]}
    assert {path["path"]: path["backend"] for path in rule["http"]["paths"]} == dict.fromkeys(
        ["/apis", "/readyz", "/ui"], {"service": {"name": "shikiri", "port": {"name": "admin"}}})
    assert ingress["metadata"]["annotations"] == {"a": "b"}
    assert objects["Service", "shikiri"]["metadata"]["annotations"] == {"c": "d"}
    assert objects["NetworkPolicy", "shikirid"] == render()["NetworkPolicy", "shikirid"]


@pytest.mark.parametrize("values, message", [
    ({"topology": "advise"}, "needs authentication"),
    *(({"daemon": {"config": {"auth": auth}}}, "needs authentication") for auth in (["none"], "none", ["kube", "none"], ["cert"], [])),
    ({"daemon": {"config": {"adminTlsCert": ""}}}, "needs TLS"),
    ({"ingress": {"enabled": True}}, "needs ingress.host"),
])
def test_it_is_never_rendered_without_authentication(values, message):
    result = helm("template", **{"ingress": INGRESS} | values)
    assert result.returncode != 0 and message in result.stderr
