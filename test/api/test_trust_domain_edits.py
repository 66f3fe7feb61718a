"""Running pods follow their tenant into its new trust domain."""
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
    assert any(text.endswith(f": {SHARED} on both") for text in warnings)
    assert f"({SHARED} on both)" in str(findings(daemon)["TrustConflict"])
    apply(daemon, together)
    assert len(fitting()) == 4 and "TrustConflict" not in findings(daemon)
