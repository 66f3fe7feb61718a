"""Running pods follow their namespace's tenant and their model's price."""
import json
import subprocess
import time

import pytest

import harness
import shapes
import test_dra_devices as dra
from daemon import BUILD
from fakeapi.store import CUSTOM_KINDS
from harness import API
from live import GPU, eventually
from shapes import A100, H100
from test_callers import bearer, write_tokens
from test_dra_devices import allocations
from test_dry_run import plan
from test_guarantees import apply, classes, findings, policy, verdict
from test_live_reclaim import EVICT, NODES, plans
from test_live_resources import create, edit, install_crd, settle, start
from test_usable_guarantees import SHARED, owner, pod, tenant
from town import band, listed

PAUSED = "not evicted for five minutes"


def tenants(daemon):
    return {name: item["tenant"] for name, item in allocations(daemon).items()}


def costs(daemon):
    return {name: item["charge"].get("costPerHour") for name, item in allocations(daemon).items()}


def audited(daemon, verb):
    return [row for row in daemon.admin.get(API + "/audit").json()["items"] if row["verb"] == verb]


def paused(daemon):
    return sorted(row["name"] for row in audited(daemon, "pause-eviction"))


def set_policy(daemon, query="", **spec):
    answer = daemon.admin.put(f"{API}/policy{query}", json.loads(policy(**spec)), {"If-Match": "*"})
    assert answer.status == 200, answer.text
    return answer.json()


def explanation(daemon, ns, name, headers=None):
    return daemon.admin.request("GET", f"{API}/pods/{ns}/{name}/explanation", headers=headers or {}).text


def restart(daemon):
    daemon.kill()
    daemon.start()


def verified_bill(daemon):
    assert daemon.admin.get(API + "/ledger/verify").json()["sound"]
    rows = daemon.admin.get(API + "/usage?from=2020-01-01&by=tenant,namespace,model,class").json()["items"]
    return [row for row in rows if row["memoryGiBHours"] != "0"]


def assert_compaction_keeps_the_bill(world, daemon):
    eventually(lambda: verified_bill(daemon), "there is something to bill")
    for row in daemon.allocations().values():
        world.api.kubelet.set_phase(row["namespace"], row["name"], "Succeeded")
    eventually(lambda: not daemon.allocations(), "all pods have ended")
    before = verified_bill(daemon)
    daemon.stop()
    subprocess.run([BUILD / "test/bench/compact_ledger", daemon.directory / "ledger.db"], check=True)
    assert before and verified_bill(daemon.start()) == before
    assert daemon.admin.get(API + "/ledger/verify").json()["firstSeq"] > 12


@pytest.fixture
def stored(tmp_path):
    return ["--ledger", str(tmp_path / "ledger.db")]


def test_a_late_tenant_gets_its_pods_and_a_pause_that_outlasts_a_restart(make_daemon, stored):
    cluster = [shapes.cards("n1"), pod("late", "old", 2, "n1", age=90), pod("late", "young", 4, "n1"), pod("lender", "owed", 4)]
    daemon = make_daemon(cluster, listed(owner("lender", 4, 4)), args=[*stored, *EVICT])
    warnings = apply(daemon, listed(owner("lender", 4, 4), owner("late", 2, ceiling=4)))["warnings"]
    above = "Tenant/late: running pods use 6 gpuEquivalents, which is above its ceiling of 4: late/old, late/young"
    assert above in warnings
    assert "Tenant/late: these running pods become borrowed, and may be evicted after five minutes: late/young" in warnings
    for _ in range(2):
        assert classes(daemon) == {"old": "guaranteed", "young": "borrowed"}
        assert verdict(daemon, {GPU: 1}, ns="late") == "QuotaCeiling"
        assert PAUSED in explanation(daemon, "lender", "owed") and paused(daemon) == ["late"]
        pause, ceiling = daemon.admin.get(API + "/warnings").json()["podsBeyondQuota"]
        assert pause.endswith("Z: late/young") and ceiling == above and "PodsBeyondQuota" in findings(daemon)
        restart(daemon)


@pytest.mark.parametrize("order", ["abc", "cba"])
def test_warnings_do_not_depend_on_which_tenant_came_first(make_daemon, order):
    daemon = make_daemon([shapes.cards("n1"), *(pod(name, name, 2, "n1") for name in order)], listed(owner(order[0], 2)))
    for n in (2, 3):
        apply(daemon, listed(*(owner(name, 2) for name in order[:n])))
    told = apply(daemon, listed(*(owner(name, 1, ceiling=1) for name in order)))["warnings"]
    for texts in ([text for text in told if "become borrowed" in text], daemon.admin.get(API + "/warnings").json()["podsBeyondQuota"]):
        assert [text.partition(":")[0] for text in texts] == ["Tenant/a", "Tenant/b", "Tenant/c"]


def test_only_a_move_that_ends_a_protection_starts_a_pause(make_daemon):
    daemon = make_daemon([shapes.cards("n1"), pod("a", "p", 2, "n1")], listed(owner("a", 2)))
    for name, guaranteed, pauses in [("b", 2, ""), ("b", 1, ""), ("c", 1, ""), ("c", 2, ""), ("d", 1, "d"), ("d", 0, "d"), ("e", 1, "de")]:
        apply(daemon, listed(owner(name, guaranteed, namespaces=["a"])))
        assert tenants(daemon) == {"p": name} and paused(daemon) == list(pauses)


@pytest.mark.parametrize("at_start", [False, True])
@pytest.mark.parametrize("quota, class_, pauses", [
    ({GPU + "/H200": {"guaranteed": 2}}, "borrowed", ["a"]),
    ({GPU + "/H100@lab": {"guaranteed": 2}}, "borrowed", ["a"]),
    ({GPU + "/H100/1g.10gb": {"guaranteed": 2}}, "borrowed", ["a"]),
    ({GPU + "/H100/whole": {"guaranteed": 2}}, "guaranteed", []),
    ({GPU + "/H100": {"ceiling": 2}}, "borrowed", ["a"]),
    (None, "borrowed", ["a"]),
    ({GPU + "/H100": {"guaranteed": 2}, "gpuEquivalents": {"guaranteed": 1}}, "borrowed", ["a"]),
    ({"gpuEquivalents": {"guaranteed": 2}}, "guaranteed", []),
    ({GPU + "/H100": {"guaranteed": 0}}, "borrowed", []),
    ({GPU + "/h100": {"guaranteed": 1}, "gpuEquivalents": {"ceiling": 9}}, "borrowed", [])])
def test_other_guaranteed_units_start_a_pause_and_other_amounts_do_not(world, tmp_path, at_start, quota, class_, pauses):
    file, after = tmp_path / "quotas.json", listed(tenant("a", quota), owner("b", 1))
    file.write_text(listed(owner("a", 2, unit=GPU + "/H100"), owner("b", 1)))
    world.api.create_all([shapes.namespace("a"), pod("a", "p", 2, "cards-a")])
    daemon = world.daemon(documents=None, args=["--apply", str(file)]).start()
    preview = daemon.admin.post(f"{API}/apply?dryRun=All", after).text
    assert ("after five minutes: a/p" in preview) == bool(pauses)
    if at_start:
        file.write_text(after)
    else:
        apply(daemon, after)
    for _ in range(2):
        restart(daemon)
        assert (classes(daemon), paused(daemon)) == ({"p": class_}, pauses)
        assert ("may be evicted from" in daemon.admin.get(API + "/warnings").text) == bool(pauses)


def test_a_tenant_admin_cannot_start_a_pause(make_daemon, tmp_path):
    write_tokens(tmp_path / "tokens", {"root": ["shikiri:admins"], "mia": []})
    admins = {"users": ["mia"]}
    daemon = make_daemon([shapes.cards("n1"), pod("a", "p", 2, "n1")], listed(tenant("a", {GPU: {"guaranteed": 2}}, admins=admins)),
                         args=["--auth", "token", "--token-file", str(tmp_path / "tokens")])
    for quota, status in [(None, 403), ({GPU: {"ceiling": 2}}, 403), ({GPU + "/H200": {"guaranteed": 2}}, 403),
                          ({GPU: {"guaranteed": 2}, GPU + "/H100": {"guaranteed": 0}}, 403), ({GPU: {"guaranteed": 0}}, 200)]:
        assert daemon.admin.put(API + "/tenants/a", tenant("a", quota, admins=admins), {"If-Match": "*", **bearer("mia")}).status == status
    audit = daemon.admin.request("GET", API + "/audit", headers=bearer("root")).text
    assert "mia" in audit and "pause-eviction" not in audit


def test_a_tenants_own_pods_and_subtenants_start_no_pause(make_daemon, stored):
    urgent = pod("a", "urgent", 2, priority=9)
    daemon = make_daemon([shapes.cards("n1"), pod("a", "p", 2, "n1"), urgent], listed(owner("a", 2)), args=stored)
    assert daemon.extender.post("/scheduler/v1/bind", shapes.binding(urgent, "n1")).json()["Error"] == ""
    apply(daemon, listed(owner("a", 2, subtenants={"by": "namespace"})))
    for _ in range(2):
        eventually(lambda: classes(daemon) == {"p": "borrowed", "urgent": "guaranteed"}, "the urgent pod fills the guarantee")
        assert paused(daemon) == []
        restart(daemon)


@pytest.mark.parametrize("is_moved", [False, True])
def test_a_pause_also_stops_preemption_and_reclaim_from_the_surplus(make_daemon, is_moved):
    jobs = [pod("a", "old", 1, "n0", age=90), pod("a", "young", 1, "n1")]
    documents = listed(owner("b", 1, namespaces=["a"]), owner("lender", 3, 3))
    daemon = make_daemon([shapes.cards("n0", 3), shapes.cards("n1", 2), *jobs], listed(owner("a", 2)) if is_moved else documents,
                         policy(reclaim={"surplus": True}), EVICT)
    apply(daemon, documents)
    assert classes(daemon) == {"old": "guaranteed", "young": "borrowed"}
    assert ("reclaim evicts 1 pod" in str(plan(daemon, pod("lender", "p", 3)))) != is_moved
    asked = {"Pod": pod("lender", "p", 2, priority=9), "NodeNameToMetaVictims": {"n1": {"Pods": [{"UID": jobs[1]["metadata"]["uid"]}]}}}
    assert bool(daemon.extender.post("/scheduler/v1/preempt", asked).json()["NodeNameToMetaVictims"]) != is_moved


def test_a_guaranteed_pod_is_no_victim_in_place_of_a_paused_borrower(make_daemon):
    train, urgent = pod("a", "train", 8, "n0", age=9000, priority=50), pod("a", "urgent", 1, priority=100)
    cluster = [shapes.cards("n0"), shapes.cards("n1"), train, pod("b", "batch", 8, "n1", age=9000), urgent]
    whole, split = owner("a", 16, namespaces=["a", "b"]), owner("a", 8)
    daemon = make_daemon(cluster, listed(whole))
    asked = {"Pod": urgent, "NodeNameToMetaVictims": {"n0": {"Pods": [{"UID": train["metadata"]["uid"]}]}}}
    for document, borrows in [(split, True), (whole, False)]:
        apply(daemon, listed(document))
        assert paused(daemon) == ["a"]
        assert bool(daemon.extender.post("/scheduler/v1/preempt", asked).json()["NodeNameToMetaVictims"]) != borrows
        assert (PAUSED in explanation(daemon, "a", "urgent")) == borrows


@pytest.mark.parametrize("unmapped", ["deny", "allow"])
def test_pods_stay_without_a_tenant_and_a_lower_guarantee_then_starts_no_pause(make_daemon, unmapped):
    daemon = make_daemon([shapes.cards("n1"), pod("a", "p", 2, "n1")], listed(owner("a", 2)), policy(isolation={"unmappedNamespace": unmapped}))
    for guaranteed in (2, 1):
        apply(daemon, listed(owner("a", guaranteed, namespaces=["other"])))
    assert (tenants(daemon), classes(daemon), paused(daemon)) == ({"p": "a"}, {"p": "borrowed"}, [])


def test_pods_without_a_tenant_follow_the_policy_and_spare_the_tenant_default(make_daemon):
    daemon = make_daemon([shapes.cards("n1"), pod("x", "p", 1, "n1")], listed(tenant("a")))
    for unmapped in ("allow", "deny"):
        set_policy(daemon, isolation={"unmappedNamespace": unmapped})
        assert tenants(daemon) == {"p": "default"}
    apply(daemon, listed(tenant("default")))
    assert tenants(daemon) == {"p": "_default"}


def test_a_pod_gains_the_isolation_that_its_tenant_allows_and_loses_none(make_daemon):
    daemon = make_daemon([shapes.cards("n1"), pod("x", "p", 1, "n1", annotations={"shikiri.dev/isolation": "node"})], listed(tenant("b")))
    for name, level, fits in [("c", "mig", True), ("d", "node", False), ("e", "mig", False)]:
        apply(daemon, listed(tenant("b"), tenant(name, namespaces=["x"], podIsolation=level)))
        assert (verdict(daemon, {GPU: 1}, ns="b") == "Fits") == fits


def test_a_moved_pod_counts_against_its_user_in_the_new_tenant(make_daemon):
    def course(name, namespace):
        return tenant(name, namespaces=[namespace], subtenants={"byLabel": "user", "default": {"quota": {"gpuEquivalents": {"ceiling": 1}}}})

    runs, waits = pod("hub", "runs", 1, "n1"), pod("hub", "waits", 1)
    runs["metadata"]["labels"] = waits["metadata"]["labels"] = {"user": "ann"}
    daemon = make_daemon([shapes.cards("n1"), runs, waits], listed(course("a", "hub")))
    apply(daemon, listed(course("a", "other"), course("b", "hub")))
    assert "Subtenant b/ann uses 1 of its 1 GPU" in explanation(daemon, "hub", "waits")


@pytest.mark.parametrize("guaranteed, warns", [(6, False), (7, True)])
def test_the_pods_that_a_tenant_gains_count_as_delivered(make_daemon, guaranteed, warns):
    daemon = make_daemon([shapes.cards("n1"), pod("a", "p", 6, "n1"), pod("b", "q", 2, "n1")], listed(tenant("b")))
    assert ("can deliver only 6 now" in str(apply(daemon, listed(tenant("b"), owner("a", guaranteed))))) == warns
    assert "can deliver only" not in str(apply(daemon, listed(tenant("b"), owner("c", 6, namespaces=["a"]))))


@pytest.mark.parametrize("is_paused", [True, False])
def test_no_service_is_told_to_stop_for_a_pause(make_daemon, is_paused):
    cluster = [shapes.cards("n1"), pod("a", "borrower", 4, "n1"), pod("l", "service", 4, "n1", restartPolicy="Always"), pod("l", "p", 4)]
    protected = [] if is_paused else [band("all", 0, 9, reclaimable=False)]
    daemon = make_daemon(cluster, listed(owner("l", 8, 8), *protected), args=EVICT)
    apply(daemon, listed(owner("l", 8, 8), *protected, tenant("a")))
    assert ("stop or scale down l/service" in explanation(daemon, "l", "p")) != is_paused


def test_no_service_is_told_to_stop_for_a_force_deleted_pod(world):
    daemon = world.start(documents=listed(tenant("a", namespaces=["nlp"])))
    for node in ("cards-b", "cards-c"):
        daemon.wait_state(world.running(f"service-{node}", node, {GPU: 8}, "nlp", restartPolicy="Always"), "foreign")
    daemon.wait_state(world.running("gone", "cards-a", ns="nlp", terminationGracePeriodSeconds=600, activeDeadlineSeconds=9999), "foreign")
    world.api.remove("pods", "gone", "nlp")
    world.pod("p", {GPU: 7}, "nlp")
    world.seen(daemon)
    assert "ForceDeletedPod" in explanation(daemon, "nlp", "p") and "nlp/service" not in explanation(daemon, "nlp", "p")


def test_a_pod_that_is_gone_does_not_move(world):
    daemon = world.start(documents=listed(tenant("a", namespaces=["nlp", "a"]), tenant("b")))
    for name in ("there", "gone"):
        daemon.wait_state(world.running(name, "cards-a", ns="nlp", terminationGracePeriodSeconds=600, activeDeadlineSeconds=9999), "foreign")
    world.api.remove("pods", "gone", "nlp")
    world.seen(daemon)
    apply(daemon, listed(tenant("a"), tenant("b", namespaces=["nlp"])))
    assert tenants(daemon) == tenants(daemon.restart()) == {"there": "b", "gone": "a"}


@pytest.mark.parametrize("order", ["source first", "target first", "source while down"])
@pytest.mark.parametrize("is_split", [True, False], ids=["split", "move"])
def test_two_edits_evict_nothing_for_a_waiting_lender(world, is_split, order):
    """The lender waits for a borrower that its band protects, and would take any other."""
    def spec(guaranteed, *namespaces):
        return owner("", guaranteed, guaranteed, namespaces=list(namespaces))["spec"]

    def edit_source():
        edit(world, "source", **spec(8, "vision-train"))

    def edit_target():
        (create if is_split else edit)(world, "target", **spec(8, "target", "vision-serve"))

    for plural in CUSTOM_KINDS:
        install_crd(world, plural)
    create(world, "kept", "PriorityBand", minPriority=5, maxPriority=5, reclaimable=False)
    create(world, "source", **spec(16, "vision-train", "vision-serve"))
    create(world, "guest", **spec(0, "nobodys"))
    create(world, "lender", **spec(8, "nlp"))
    if not is_split:
        create(world, "target", **spec(0, "target"))
    for ns, node in zip(("vision-train", "vision-serve", "nobodys"), NODES, strict=True):
        world.running(ns, node, {GPU: 8}, ns, priority=5 * (ns == "nobodys"))
    daemon = start(world, *EVICT)
    before = classes(daemon)
    assert daemon.passes(world.waiting("owed", {GPU: 8}, "nlp"), NODES) == []
    if order == "source while down":
        daemon.stop()
    (edit_target if order == "target first" else edit_source)()
    if order == "source while down":
        daemon.start()
    settle(world, daemon)
    if order != "target first":
        assert classes(daemon) != before
        eventually(lambda: PAUSED in explanation(daemon, "nlp", "owed"), "the lender is told of the pause")
    (edit_source if order == "target first" else edit_target)()
    eventually(lambda: tenants(daemon)["vision-serve"] == "target" and classes(daemon) == before, "the pod has moved")
    assert not plans(daemon) and not world.api.journal.all("POST", "/eviction")
    daemon.assert_settled()
    world.api.remove("prioritybands", "kept")
    planned, = eventually(lambda: plans(daemon), "the pause does not protect other tenants")
    assert [victim["name"] for victim in planned["victims"]] == ["nobodys"]
    eventually(lambda: "nobodys" not in tenants(daemon), "the victim has ended")
    assert_compaction_keeps_the_bill(world, daemon)


def test_explain_names_a_namespace_without_a_tenant_to_administrators(make_daemon, tmp_path):
    write_tokens(tmp_path / "tokens", {"root": ["shikiri:admins"], "mia": []})
    cluster = [shapes.cards("n1"), pod("canary", "p", 6, "n1"), pod("a", "blocked", 4), pod("a", "huge", 9)]
    daemon = make_daemon(cluster, listed(owner("a", 4, members={"users": ["mia"]})),
                         args=["--auth", "token", "--token-file", str(tmp_path / "tokens")])
    assert "the namespace canary, which has no tenant" in explanation(daemon, "a", "blocked", bearer("root"))
    assert "in the way" not in explanation(daemon, "a", "huge", bearer("root"))
    told = explanation(daemon, "a", "blocked", bearer("mia"))
    assert "a namespace that has no tenant" in told and "canary" not in told


# --- prices -------------------------------------------------------------------------------------

def test_only_the_price_changes_a_cost_and_a_start_audits_it(make_daemon, stored):
    cluster = [shapes.cards("n1", product=A100), shapes.time_sliced("n2", replicas=29), shapes.mixed("n3", {"3g.40gb": 2}, 1),
               pod("a", "whole", 2, "n1"), pod("a", "replica", 1, "n2", SHARED), pod("a", "slice", 1, "n3", shapes.N + "mig-3g.40gb")]
    daemon = make_daemon(cluster, listed(tenant("a")), policy(units={"modelFactors": {A100: "0.333333"}, "pricesPerHour": {}}), stored)
    for price, factor, expected in [("58", "2", ["2", "29", "116"]), ("58", "3", ["2", "29", "116"]), ("0", "3", ["0"] * 3),
                                    (None, "3", [None] * 3), ("5.8", "1", ["0.2", "2.9", "11.6"])]:
        prices = {A100: price} if price else {}
        (daemon.directory / "policy.yaml").write_text(policy(units={"modelFactors": {A100: factor}, "migCharge": "compute", "pricesPerHour": prices}))
        restart(daemon)
        assert [cost for _, cost in sorted(costs(daemon).items())] == expected
        assert audited(daemon, "reload")[0]["after"]["spec"]["units"].get("pricesPerHour", {}) == prices
    restart(daemon)
    assert len(audited(daemon, "reload")) == 5 and allocations(daemon)["whole"]["charge"]["gpuEquivalents"] == "0.667"


def test_past_hours_keep_their_tenant_and_price(make_daemon):
    def bill(until=""):
        return {row["tenant"]: float(row["cost"]) for row in daemon.admin.get(f"{API}/usage?from=2020-01-01&by=tenant{until}").json()["items"]}

    daemon = make_daemon([shapes.cards("n1"), pod("a", "p", 1, "n1")], listed(tenant("a")))
    eventually(lambda: bill().get("a"), "a second has passed")
    until = time.strftime("&to=%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time()))
    before = bill(until)
    apply(daemon, listed(tenant("b", namespaces=["a"], budget={"cost": "100", "period": "month"})))
    set_policy(daemon, units={"pricesPerHour": {H100: "360000"}})
    eventually(lambda: verdict(daemon, {GPU: 1}, ns="a") == "BudgetSpent", "the new tenant pays the new price")
    assert bill(until)["a"] == before["a"] and bill()["a"] < 1 and bill()["b"] >= 100


def test_only_the_periods_of_a_pod_warn_of_its_missing_price(make_daemon):
    daemon = make_daemon([shapes.cards("n1"), pod("a", "p", 1, "n1")], listed(tenant("a")), policy(units={"pricesPerHour": {A100: "1"}}))
    assert daemon.admin.get(API + "/usage?from=2020-01-01&to=2099-01-01").json()["unpricedModels"] == [H100]
    assert daemon.admin.get(API + "/usage?from=2020-01-01&to=2020-02-01").json()["unpricedModels"] == []


def test_a_model_that_becomes_free_has_no_unpriced_hours(make_daemon):
    def unpriced():
        return daemon.admin.get(API + "/usage?from=2020-01-01").json()["unpricedGpuHours"]

    daemon = make_daemon([shapes.cards("n1"), pod("a", "p", 8, "n1")], listed(tenant("a")))
    set_policy(daemon, units={"pricesPerHour": {A100: "1"}})
    eventually(lambda: unpriced() != "0", "a second has passed")
    set_policy(daemon, units={"pricesPerHour": {H100: "0"}})
    assert unpriced() == "0"


def test_an_emulated_node_corrects_the_charge_of_an_adopted_pod(make_daemon):
    daemon = make_daemon([shapes.node("n", {GPU: 8}, {}), pod("a", "p", 1, "n")], listed(tenant("a")))
    assert daemon.admin.put(API + "/emulate/nodes/n", shapes.disguised("n")).status == 200
    assert allocations(daemon)["p"]["charge"]["gpuEquivalents"] == "0.25"


def test_rounding_is_no_change_of_price(make_daemon, stored):
    units = {"modelFactors": {A100: "0.000007"}, "pricesPerHour": {A100: "2900"}}
    daemon = make_daemon([shapes.time_sliced("n", replicas=29), pod("a", "p", 1, "n", SHARED)], listed(tenant("a")), policy(units=units), stored)
    restart(daemon)
    assert costs(daemon) == {"p": "100"}


def test_a_price_that_makes_pods_borrowed_warns_and_pauses(make_daemon):
    daemon = make_daemon([shapes.cards("n1"), pod("a", "p", 2, "n1")], listed(owner("a", 20, unit="costPerHour")))
    for query, cost, pauses in [("?dryRun=All", costs(daemon)["p"], []), ("", "90", ["a"])]:
        answer = set_policy(daemon, query, units={"pricesPerHour": {H100: "45"}})
        assert answer["warnings"][0].endswith("after five minutes: a/p")
        assert (costs(daemon), paused(daemon)) == ({"p": cost}, pauses)
    assert daemon.admin.put(API + "/policy", answer, {"If-Match": "*"}).status == 200
    assert classes(daemon) == {"p": "borrowed"}
    assert "warnings" not in set_policy(daemon, units={"pricesPerHour": {H100: "10"}})
    assert classes(daemon) == {"p": "guaranteed"}


def test_each_device_of_a_shared_claim_follows_its_own_price(make_daemon, stored):
    nodes = dra.cluster(a=[shapes.device(0), shapes.device(1, "NVIDIA A100-SXM4-80GB")])
    pods = [dra.user(name, "c", nodeName="a", uid=name) for name in "pq"]
    claim = dra.allocated("c", "a", ["gpu-0", "gpu-1"], *pods)
    daemon = make_daemon([*nodes, *pods, claim], dra.tenants(), args=stored)
    set_policy(daemon, units={"pricesPerHour": {H100: "100", A100: "10"}})
    assert costs(daemon) == {"p": "110", "q": "0"}
    (daemon.directory / "snapshot.json").write_text(listed(*nodes, pods[1], claim))
    restart(daemon)
    assert costs(daemon) == {"q": "110"}
    set_policy(daemon, units={"pricesPerHour": {H100: "100"}})
    assert costs(daemon) == {"q": "100"}


@pytest.mark.parametrize("prices, missing", [({"H100-80GB-HBM3": "4.5", A100: "0"}, [H100]), ({H100: "1", A100: "1"}, []), ({}, [])])
def test_doctor_and_check_name_the_key_of_a_missing_price(make_daemon, prices, missing):
    daemon = make_daemon([shapes.cards("n1"), shapes.cards("n2"), shapes.time_sliced("n3")], None, policy(units={"pricesPerHour": prices}))
    status, _, errors = harness.run("--check", *daemon.argv[1:])
    assert status == 0
    for text in (errors, str(findings(daemon).get("PriceMissing"))):
        assert [part.split()[0] for part in text.split("add the key ")[1:]] == missing
