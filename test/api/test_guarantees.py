"""An unlent guarantee holds against every other tenant, whichever units the two use."""
import json

import pytest

import shapes
from harness import API
from shapes import N
from test_dry_run import plan
from test_quota_status import cli, findings
from town import MINE, band, listed, running

GPU, SLICE = N + "gpu", N + "mig-1g.10gb"
A100 = "NVIDIA-A100-SXM4-80GB"
# What one H100 is in each unit.
UNITS = {"gpuEquivalents": 1, "gpuEquivalents/H100": 1, GPU: 1, "memoryGiB": 80, "computeSlices": 7}
GUESTS = {"no quota": None, "ceiling": {"gpuEquivalents": {"ceiling": 8}},
          **{unit: {unit: {"guaranteed": 0, "ceiling": "unlimited"}} for unit in UNITS}}


def tenants(guest, *owners, more=()):
    return listed(shapes.tenant("vision", [MINE], guest),
                  *(shapes.tenant(f"owner-{i}", [f"owner-{i}"], quota) for i, quota in enumerate(owners)), *more)


def keeps(unit, gpus, **more):
    return {unit: {"guaranteed": gpus * UNITS.get(unit, 1), **more}}


def policy(**spec):
    return json.dumps({"apiVersion": "shikiri.dev/v1", "kind": "Policy", "metadata": {"name": "test"}, "spec": spec})


def apply(daemon, text):
    answer = daemon.admin.post(f"{API}/apply?prune=true", text)
    assert answer.status == 200, answer.text
    return answer.json()


def verdict(daemon, request, node="n1", ns=MINE):
    answer = daemon.extender.post("/scheduler/v1/filter", shapes.args(shapes.pod("p", request, ns), [node])).json()
    return {**answer["FailedNodes"], **answer["FailedAndUnresolvableNodes"]}.get(node, "Fits").partition(":")[0]


def most(daemon, node="n1", resource=GPU):
    return max(n for n in range(9) if n == 0 or verdict(daemon, {resource: n}, node) == "Fits")


def classes(daemon):
    return {one["name"]: one["quotaClass"] for one in daemon.admin.get(f"{API}/allocations").json()["items"]}


@pytest.mark.parametrize("owner", UNITS)
def test_every_pair_of_quotas(make_daemon, owner):
    daemon = make_daemon([shapes.cards("n1")], tenants(None))
    for name, guest in GUESTS.items():
        for lent in (0, 3):
            apply(daemon, tenants(guest, keeps(owner, 8, lendable=lent * UNITS[owner])))
            assert most(daemon) == lent, name
            assert verdict(daemon, {GPU: lent + 1}) == "QuotaBorrowUnavailable", name
            assert verdict(daemon, {GPU: 8}, ns="owner-0") == "Fits", name


def test_same_unit_protects_only_from_a_guarantee_in_that_unit(make_daemon):
    daemon = make_daemon([shapes.cards("n1")], tenants(None), policy(quota={"protect": "sameUnit"}))
    for owner in UNITS:
        for name, guest in GUESTS.items():
            apply(daemon, tenants(guest, keeps(owner, 8)))
            assert most(daemon) == (0 if name == owner else 8), (owner, name)


def test_same_unit_warns_of_a_ceiling_that_reaches_into_a_guarantee(make_daemon):
    daemon = make_daemon([shapes.cards("n1")], tenants(None), policy(quota={"protect": "sameUnit"}))
    for limit, warns in (({"ceiling": 3}, False), ({"ceiling": 4}, True), ({"guaranteed": 0, "ceiling": 4}, False)):
        answer = apply(daemon, tenants({"gpuEquivalents": limit}, keeps("gpuEquivalents", 6, lendable=1)))
        assert ("add guaranteed: 0" in str(answer["warnings"])) == warns, limit


def test_guarantees_of_different_tenants_add_up_across_units(make_daemon):
    daemon = make_daemon([shapes.cards("n1")], tenants(None, *(keeps(unit, 1) for unit in UNITS)))
    assert most(daemon) == 3


def test_guarantees_of_one_tenant_overlap(make_daemon):
    quota = {unit: {"guaranteed": (5 if unit == GPU else 2) * size, "ceiling": "unlimited"} for unit, size in UNITS.items()}
    assert most(make_daemon([shapes.cards("n1")], tenants(None, quota))) == 3


def test_a_guarantee_keeps_only_what_it_covers(make_daemon):
    cluster = [shapes.cards("n1"), shapes.cards("n2", product=A100), shapes.mixed("m1", {"1g.10gb": 7}, 1)]
    daemon = make_daemon(cluster, tenants(None, keeps("gpuEquivalents/H100", 20), keeps(SLICE, 70)))
    assert (most(daemon), most(daemon, "n2"), most(daemon, "m1", SLICE)) == (0, 8, 0)


def test_a_gpu_that_failed_under_a_pod_opens_no_guarantee(make_daemon):
    failed = shapes.node("n2", {GPU: 8}, shapes.gpu_labels(shapes.H100, 8), allocatable={GPU: 7})
    daemon = make_daemon([shapes.cards("n1", 1), failed, running("old", {GPU: 8}, "n2")], tenants(None, keeps(GPU, 1)))
    assert verdict(daemon, {GPU: 1}) == "QuotaBorrowUnavailable"
    assert verdict(daemon, {GPU: 1}, "n2") == "CardsBusy"


@pytest.mark.parametrize("narrow", ["gpuEquivalents/H100", "gpuEquivalents@lab"])
def test_a_narrow_guarantee_is_safe_while_a_wider_one_has_room_elsewhere(make_daemon, narrow):
    lab = {"apiVersion": "shikiri.dev/v1", "kind": "NodePool", "metadata": {"name": "lab"},
           "spec": {"nodeSelector": {"matchLabels": {"kubernetes.io/hostname": "n1"}}}}
    text = tenants(keeps("gpuEquivalents", 8), keeps(narrow, 6), None, keeps("gpuEquivalents/A100", 8, lendable=8),
                   more=[lab])
    nodes = [shapes.cards("n1"), shapes.cards("n2", product=A100)]
    assert most(make_daemon(nodes, text)) == 2
    assert most(make_daemon([*nodes, running("borrower", {GPU: 8}, "n2", ns="owner-1")], text)) == 2
    assert most(make_daemon([*nodes, running("guaranteed", {GPU: 8}, "n2", ns="owner-2")], text)) == 8


def test_a_band_that_may_not_borrow_stops_no_tenant_without_a_guarantee(make_daemon):
    text = tenants(None, keeps("gpuEquivalents", 6), more=[band("serving", 0, 10, mayBorrow=False)])
    assert most(make_daemon([shapes.cards("n1")], text)) == 2


def test_uncovered_pods_are_borrowed_while_somebody_has_a_guarantee(make_daemon):
    pods = [running(name, {GPU: 1}, "n1", ns=ns) for name, ns in
            (("guest", MINE), ("infrastructure", "kube-system"), ("unknown", "stray"))]
    daemon = make_daemon([shapes.cards("n1", 3), *pods], tenants(None))
    assert set(classes(daemon).values()) == {"guaranteed"} and "PodsUncovered" not in findings(daemon)
    apply(daemon, tenants(None, keeps("memoryGiB", 1)))
    assert classes(daemon) == {"guest": "borrowed", "infrastructure": "guaranteed", "unknown": "guaranteed"}
    assert verdict(daemon, {GPU: 1}, ns="owner-0") == "ReclaimNeeded"
    assert findings(daemon)["PodsUncovered"]["what"].endswith(f"can be reclaimed: {MINE}/guest")
    apply(daemon, tenants(None, keeps("memoryGiB", 0)))
    assert set(classes(daemon).values()) == {"guaranteed"}


def test_doctor_lists_the_pods_that_would_become_borrowed(make_daemon):
    daemon = make_daemon([shapes.cards("n1"), running("guest", {GPU: 1}, "n1")], tenants(None, keeps(GPU, 1)),
                         policy(quota={"protect": "sameUnit"}))
    assert classes(daemon) == {"guest": "guaranteed"}
    assert findings(daemon)["PodsUncovered"]["what"].endswith(f"would count them as borrowed: {MINE}/guest")


def test_a_guarantee_for_other_devices_does_not_lower_the_fair_share(make_daemon):
    daemon = make_daemon([shapes.cards("n1"), running("large", {GPU: 7}, "n1")], tenants(keeps(SLICE, 1)))
    assert daemon.admin.get(f"{API}/tenants/vision").json()["status"]["fairShare"]["borrowed"] == "7"


@pytest.mark.parametrize("guest", ["no quota", "gpuEquivalents"])
def test_explain_names_the_kept_guarantee_and_suggests_no_overcommitting_grant(town, guest):
    here = town([shapes.cards("n1")], tenants(GUESTS[guest], keeps("memoryGiB", 8)), [shapes.pod("p", {GPU: 8})])
    assert here.schedule("p") == []
    told = here.explain("p")
    assert "Other tenants' unlent guarantees keep" in told["headline"] and "owner-0" not in str(told)
    assert [way for way in told["unblockers"] if way["kind"] == "grant"] == []


def test_namespaces_without_a_tenant_do_not_use_the_tenant_named_default(make_daemon):
    default = shapes.tenant("default", ["default"], {"gpuEquivalents": {"ceiling": 2}})
    daemon = make_daemon([shapes.cards("n1"), running("visitor", {GPU: 4}, "n1", ns="elsewhere")], listed(default),
                         policy(isolation={"unmappedNamespace": "allow"}))
    assert verdict(daemon, {GPU: 2}, ns="default") == "Fits"
    assert verdict(daemon, {GPU: 3}, ns="default") == "QuotaCeiling"
    assert verdict(daemon, {GPU: 4}, ns="elsewhere") == "Fits"
    assert [one["tenant"] for one in daemon.admin.get(f"{API}/allocations").json()["items"]] == ["_default"]
    assert "_default" in cli(daemon, "get", "allocations", "-A").out


def test_a_new_tenant_named_default_gets_no_pod_of_another_namespace(make_daemon):
    daemon = make_daemon([shapes.cards("n1"), running("visitor", {GPU: 4}, "n1", ns="elsewhere")], tenants(None),
                         policy(isolation={"unmappedNamespace": "allow"}))
    apply(daemon, listed(shapes.tenant("default", ["default"])))
    assert [one["tenant"] for one in daemon.admin.get(f"{API}/allocations").json()["items"]] == ["_default"]


@pytest.mark.parametrize("reclaim", ["off", "report", "evict"])
def test_apply_and_doctor_say_that_a_lender_may_wait(make_daemon, reclaim):
    daemon = make_daemon([shapes.cards("n1")], tenants(None), args=["--reclaim", reclaim])
    says = "may wait for days to get back what it lends: owner-0"
    assert (says in str(apply(daemon, tenants(None, keeps(GPU, 8, lendable=4))))) == (reclaim != "evict")
    assert (says in str(findings(daemon).get("LendersWait"))) == (reclaim != "evict")
    assert says not in str(apply(daemon, tenants(None, keeps(GPU, 7, lendable=4))))


@pytest.mark.parametrize("unit", [GPU, "memoryGiB", "gpuEquivalents/H100"])
def test_apply_warns_of_guarantees_that_overcommit_across_units(make_daemon, unit):
    daemon = make_daemon([shapes.cards("n1")], tenants(keeps("gpuEquivalents", 6)))
    assert "can deliver only" not in str(apply(daemon, tenants(keeps("gpuEquivalents", 6), keeps(unit, 2))))
    warnings = apply(daemon, tenants(keeps("gpuEquivalents", 6), keeps(unit, 3)))["warnings"]
    assert f"beside the other guarantees, can deliver only {2 * UNITS[unit]} now" in str(warnings)


def test_a_dry_run_says_that_free_gpus_may_be_kept(make_daemon):
    daemon = make_daemon([shapes.cards("n1")], tenants(None, keeps("memoryGiB", 8)))
    assert "kept for other tenants' guarantees" in plan(daemon, shapes.pod("p", {GPU: 1}))["pods"][0]["detail"]


@pytest.mark.parametrize("reclaim", ["off", "report", "evict"])
def test_explain_tells_a_lender_that_nothing_is_evicted(make_daemon, reclaim):
    daemon = make_daemon([shapes.cards("n1"), running("guest", {GPU: 8}, "n1", ns="owner-0"), shapes.pod("p", {GPU: 8})],
                         tenants(keeps(GPU, 8, lendable=8), None), policy(reclaim={"perMinute": 0}), args=["--reclaim", reclaim])
    told = daemon.admin.get(f"{API}/pods/{MINE}/p/explanation").json()
    assert told["code"] == "ReclaimNeeded"
    assert ("--reclaim evict" in str(told["elsewhere"])) == (reclaim != "evict")
