"""What the chart renders for quotaGate. test/e2e/suite/quota_gate_test.go installs it."""
import pytest

from test_chart import daemon_file, helm, render


def test_the_chart_turns_the_gate_on() -> None:
    objects = render(quotaGate=True)
    assert daemon_file(objects, "config.yaml")["quotaGate"] is True
    assert {name for _, name in objects.keys() - render().keys()} == {
        "shikiri-quota-gate", "shikirid-quota-gate", "shikiri-ungate"}


def test_argo_cd_prunes_nothing_that_helm_keeps() -> None:
    annotations = {key: o["metadata"].get("annotations", {}) for key, o in render(quotaGate=True).items()}
    kept = {key for key, values in annotations.items() if values.get("helm.sh/resource-policy") == "keep"}
    assert ("Deployment", "shikiri-ungate") in kept
    assert {key for key, values in annotations.items()
            if "Prune=false" in values.get("argocd.argoproj.io/sync-options", "").split(",")} == kept


@pytest.mark.parametrize("flag, message", [("--kube-version=1.34.4", "needs MutatingAdmissionPolicy"),
                                           ("--set=topology=advise", "needs topology")])
def test_the_chart_says_why_it_cannot_add_the_gate(flag: str, message: str) -> None:
    result = helm("template", flag, quotaGate=True)
    assert result.returncode != 0 and message in result.stderr
