"""Dry runs, explanations and doctor report what reclaim's own search finds, or why it finds nothing."""
import re

import mig
import pytest
import shapes
from harness import API
from test_callers import bearer, write_tokens
from test_dry_run import plan
from test_dry_run_groups import items
from test_explain_causes import headlines
from test_explain_guarantees import EVICT, budget, explain, lender, local
from test_guarantees import policy
from test_quota_status import findings
from test_usable_guarantees import owner, pod, tenant, victims, waiting
from town import band, listed

OFF = ["--reclaim", "off"]
NEVER = "Nothing is evicted for the pod, because it has preemptionPolicy: Never"


def stuck(one):
    one["metadata"] |= {"deletionTimestamp": "2020-01-01T00:00:00Z", "deletionGracePeriodSeconds": 30}
    return one


@pytest.mark.parametrize("job", [[pod("l", "p", 8)], [pod("l", f"m-{i}", gpus, group=("g", 2)) for i, gpus in enumerate((7, 1))]],
                         ids=["pod", "group"])
def test_a_dry_run_predicts_evictions_by_surplus(make_daemon, job):
    cluster = [shapes.cards("n0"), shapes.cards("n1"), *(pod("b", f"b-{i}", 1, f"n{i % 2}", age=900 - i) for i in range(16))]
    documents, surplus = listed(owner("l", 8, 8), owner("b", 8)), policy(reclaim={"surplus": True})
    report = plan(make_daemon(cluster, documents, surplus, args=EVICT), items(*job))
    assert sum(int(n) for n in re.findall(r"reclaim evicts (\d+)", str(report["pods"]))) == 8
    if len(job) == 1:
        assert len(victims(make_daemon(cluster + job, documents, surplus))) == 8
    report = plan(make_daemon(cluster, documents, args=EVICT), items(*job))
    assert report["verdict"] == "NoFit" and "reclaim.surplus" in str(report["caveats"])


@pytest.mark.parametrize("may_borrow", [True, False])
def test_surplus_takes_only_pods_whose_band_may_borrow(make_daemon, may_borrow):
    cluster = [shapes.cards("n0"), shapes.cards("n1"), *(pod("b", f"b-{i}", 1, f"n{i % 2}", age=900 - i) for i in range(16))]
    documents = listed(owner("l", 8, 8), owner("b", 8), band("all", 0, 9, mayBorrow=may_borrow))
    report = plan(make_daemon(cluster, documents, policy(reclaim={"surplus": True}), args=EVICT), pod("l", "p", 8))
    assert ("reclaim evicts 8" in str(report)) == may_borrow


def test_a_pod_that_never_preempts_is_told_so_and_its_twin_is_not(make_daemon):
    never = pod("l", "p", 2)
    never["spec"]["preemptionPolicy"] = "Never"
    daemon = make_daemon([*local(), never, pod("l", "a-twin", 2)], lender(local), policy(reclaim={"after": "24h"}), args=EVICT)
    assert headlines(daemon) == {NEVER}
    assert "reclaim.after" in explain(daemon, "a-twin").json()["headline"]


@pytest.mark.parametrize("args", [EVICT, OFF], ids=["evict", "off"])
def test_a_borrower_that_cannot_terminate_is_the_cause(make_daemon, args):
    cluster = [shapes.cards("n0"), shapes.cards("n1"), stuck(pod("b", "x", 8, "n0")), pod("c", "y", 8, "n1"), pod("l", "p", 8)]
    daemon = make_daemon(cluster, listed(owner("l", 8, 8), tenant("b"), owner("c", 8)), args=args)
    assert headlines(daemon) == {"Reclaim cannot get the GPUs back, because a pod that holds them cannot terminate"}
    assert "guaranteed pods" not in explain(daemon).text


def test_a_fix_that_overrides_a_guarantee_starts_the_pod(make_daemon):
    cluster = [shapes.cards("n0", 4), shapes.cards("n1", 4), pod("a", "kept-0", 1, "n0"), pod("a", "kept-1", 1, "n1"),
               pod("b", "large", 3, "n0"), pod("b", "small", 1, "n1")]
    documents = listed(owner("l", 4, 4), owner("a", 4), tenant("b"))
    fix, = explain(make_daemon([*cluster, pod("l", "p", 4)], documents)).json()["unblockers"]
    evicted = re.findall(r"pods/(\S+)/eviction", fix["command"])
    assert evicted == re.findall(r"\w/([\w-]+)", fix["text"])
    rest = [one for one in cluster if one["metadata"]["name"] not in evicted]
    assert plan(make_daemon(rest, documents), pod("l", "p", 4))["verdict"] == "Fits"


def test_a_tenant_that_lends_nothing_is_not_told_that_it_has_lent(make_daemon):
    daemon = make_daemon([*local(), pod("l", "p", 4)], listed(owner("l", 4), tenant("b")), args=OFF)
    assert headlines(daemon) == {"Borrowers hold GPUs that the guarantee of tenant l needs, and eviction is off"}
    assert not re.search(r"\blent\b", explain(daemon).text)


def test_a_young_member_on_another_node_protects_its_group(make_daemon):
    cluster = [shapes.cards("n0", 4), shapes.cards("n1", 1), pod("b", "old", 4, "n0", group=("g", 2)),
               pod("b", "young", 1, "n1", group=("g", 2), priority=-5), pod("l", "p", 4)]
    headline, = headlines(make_daemon(cluster, lender(local, band("low", -10, -1, minRuntime="1h")), args=EVICT))
    assert "minRuntime" in headline


@pytest.mark.parametrize("objects, bands, reason", [([budget(1)], [], "podDisruptionBudget"),
                                                    ([], [band("low", -10, -1, reclaimable=False)], "notReclaimable")])
def test_every_report_gives_the_same_reason(make_daemon, objects, bands, reason):
    daemon = make_daemon([*local(priority=-5), *objects, pod("l", "p", 4)], lender(local, *bands), args=EVICT)
    headline, = headlines(daemon)
    assert headline in findings(daemon)["ReclaimBlocked"]["what"]
    assert headline in plan(daemon, pod("l", "q", 4, priority=-5))["caveats"]
    assert f'shikiri_reclaim_blocked{{tenant="l",reason="{reason}"}} 1' in daemon.admin.get("/metrics").text
    assert ("the band low" in explain(daemon).text) == bool(bands)


@pytest.mark.parametrize("spec, words", [({"drainTimeout": "0s"}, "no change is planned, because its nodes run GPU pods"), ({}, None)])
def test_the_mig_planner_says_why_it_plans_no_change(make_daemon, spec, words):
    cluster = [mig.node("m"), pod("nlp", "small", 1, "m", mig.SMALL), pod("vision-train", "p", 1, resource=mig.LARGE)]
    text = str(waiting(make_daemon(cluster, mig.documents(**spec)), "p"))
    assert words in text if words else "no change" not in text, text


@pytest.mark.parametrize("args", [EVICT, OFF], ids=["evict", "off"])
def test_guaranteed_pods_on_every_node_are_the_cause(make_daemon, args):
    cluster = [shapes.cards("n0"), shapes.cards("n1"), pod("b", "x", 1, "n0"), pod("b", "y", 1, "n0"), pod("b", "alone", 2, "n1")]
    daemon = make_daemon([*cluster, pod("l", "p", 8)], listed(owner("l", 8), owner("b", 4)), args=args)
    headline, = headlines(daemon)
    assert "guaranteed pods" in headline
    assert 'These pods would have to stop: b/alone"' in explain(daemon).text
    assert findings(daemon)["GuaranteeBlocked"]["what"].endswith("in the way: b/alone")
    assert "Pending pods may then take their GPUs" in findings(daemon)["GuaranteeBlocked"]["fix"]


def test_guaranteed_pods_are_no_finding_while_only_a_borrower_waits(make_daemon):
    daemon = make_daemon([shapes.cards("n0"), pod("b", "x", 1, "n0"), pod("l", "p", 8)], listed(owner("l", 4), owner("b", 4, 4)))
    assert "guaranteed pods" not in explain(daemon).text
    assert "GuaranteeBlocked" not in findings(daemon)


def test_a_member_learns_that_guaranteed_pods_are_in_the_way_but_not_whose(make_daemon, tmp_path):
    write_tokens(tmp_path / "tokens", {"member": ["team"]})
    cluster = [shapes.cards("n0"), shapes.cards("n1"), pod("canary", "x", 2, "n0"), pod("canary", "y", 2, "n1"), pod("l", "p", 8)]
    daemon = make_daemon(cluster, listed(owner("l", 8, members={"groups": ["team"]}), owner("canary", 4)),
                         args=["--auth", "token", "--token-file", str(tmp_path / "tokens")])
    explanation, warnings = (daemon.admin.request("GET", API + path, None, bearer("member")).text for path in ("/pods/l/p/explanation", "/warnings"))
    assert "guaranteed pods" in explanation and "canary" not in explanation + warnings


@pytest.mark.parametrize("args", [EVICT, OFF], ids=["evict", "off"])
def test_pods_without_a_tenant_are_not_called_guaranteed(make_daemon, args):
    daemon = make_daemon([shapes.cards("n0"), pod("stray", "x", 6, "n0"), pod("l", "p", 8)], listed(owner("l", 8)), args=args)
    headline, = headlines(daemon)
    assert "no Tenant" in headline and "guaranteed pods" not in explain(daemon).text
    found = findings(daemon)
    assert "GuaranteeBlocked" not in found and (headline in str(found.get("ReclaimBlocked"))) == (args == EVICT)
