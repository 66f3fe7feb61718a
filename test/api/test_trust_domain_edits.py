"""Running pods follow their tenant into its new trust domain."""
import pytest

import shapes
from test_guarantees import apply, findings, verdict
from test_usable_guarantees import SHARED, pod, tenant
from town import listed


def test_a_pool_follows_its_tenant_and_a_mixed_one_closes(make_daemon):
    cluster = [shapes.time_sliced("own"), shapes.time_sliced("both"), shapes.cards("whole"), pod("a", "alone", 1, "own", SHARED),
               *(pod(ns, "replica", 1, "both", SHARED) for ns in "ab"), *(pod(ns, "gpu", 1, "whole") for ns in "ab")]
    together = listed(tenant("a", trustDomain="d"), tenant("b", trustDomain="d"))
    daemon = make_daemon(cluster, together)

    def fitting():
        return [(ns, node) for ns in "ab" for node in ("own", "both") if verdict(daemon, {SHARED: 1}, node, ns) == "Fits"]

    warnings = apply(daemon, listed(tenant("a"), tenant("b", trustDomain="d")))["warnings"]
    assert fitting() == [("a", "own")]
    assert any(f"{SHARED} on both" in text and text.endswith(": a/replica, b/replica") for text in warnings)
    assert f"({SHARED} on both)" in str(findings(daemon)["TrustConflict"])
    apply(daemon, together)
    assert len(fitting()) == 4 and "TrustConflict" not in findings(daemon)


@pytest.mark.parametrize("namespaces", [["a"], ["elsewhere"]], ids=["owned", "without a tenant"])
def test_a_common_domain_does_not_open_an_isolated_subtenants_pool(make_daemon, namespaces):
    isolated = {"by": "namespace", "isolate": True}
    cluster = [shapes.time_sliced("used"), shapes.time_sliced("free"), pod("a", "replica", 1, "used", SHARED)]
    daemon = make_daemon(cluster, listed(tenant("a", subtenants=isolated), tenant("b")))
    apply(daemon, listed(tenant("a", subtenants=isolated, trustDomain="d", namespaces=namespaces), tenant("b", trustDomain="d")))
    assert [verdict(daemon, {SHARED: 1}, node, "b") for node in ("used", "free")] == ["TrustBoundary", "Fits"]
