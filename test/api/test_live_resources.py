"""Custom resources on the fake API server. test/e2e has kubectl, the schemas and the admission policy."""
import json
import signal
import subprocess

import pytest
import yaml

import harness
import live
import shapes
from fakeapi.store import CUSTOM_KINDS
from harness import API, problem
from live import eventually
from postgres import Postgres
from test_callers import bearer, write_tokens
from test_cli import ctl

ON = ("--custom-resources",)
CRDS = "customresourcedefinitions"
IN_FILE = "{apiVersion: shikiri.dev/v1, kind: Tenant, metadata: {name: in-file}, spec: {namespaces: [in-file]}}\n"
WANTS_REASONS = "{apiVersion: shikiri.dev/v1, kind: Policy, metadata: {name: p}, spec: {admin: {reasonForRaises: true}}}"


def install_crd(world, plural):
    world.api.create({"kind": "CustomResourceDefinition", "metadata": {"name": f"{plural}.shikiri.dev"}})


@pytest.fixture
def world(world):
    for plural in CUSTOM_KINDS:
        install_crd(world, plural)
    return world


def start(world, *args, **what):
    return world.start(**{"documents": IN_FILE, "args": (*ON, *args), **what})


def resource(name, kind="Tenant", metadata=None, **spec):
    return {"apiVersion": "shikiri.dev/v1", "kind": kind, "metadata": {"name": name, **(metadata or {})}, "spec": spec}


def create(world, name, kind="Tenant", metadata=None, **spec):
    return world.api.create(resource(name, kind, {"generation": 1, **(metadata or {})}, **spec))


def edit(world, name, metadata=None, **spec):
    def change(value):
        value["spec"] = spec
        value["metadata"].update(metadata or {}, generation=value["metadata"]["generation"] + 1)
    world.api.change("tenants", name, change)


def spec_of(daemon, name, plural="tenants"):
    answer = daemon.admin.get(f"{API}/{plural}/{name}")
    assert answer.status in (200, 404), answer
    return answer.json()["spec"] if answer.status == 200 else None


def wait_spec(daemon, name, spec, plural="tenants"):
    eventually(lambda: spec_of(daemon, name, plural) == spec, lambda: f"{name}: {spec_of(daemon, name, plural)}")


def wait_rejected(daemon, *texts):
    def rejected():
        return daemon.admin.get(API + "/warnings").json()["rejectedResources"]
    eventually(lambda: rejected() == list(texts), rejected)


def status_of(world, name):
    def current():
        value = world.api.get("tenants", name)
        return value.get("status", {}).get("observedGeneration") == value["metadata"]["generation"] and value["status"]
    return eventually(current, f"a status for {name}")


def apply(daemon, *documents, query=""):
    return daemon.admin.post(f"{API}/apply{query}", yaml.safe_dump_all(documents), "application/yaml")


def settle(world, daemon):
    """Tenants' earlier events have been acted on: a later one has."""
    name = f"marker-{world.api.store.rv}"
    create(world, name)
    wait_spec(daemon, name, {})


def test_a_resource_is_applied_audited_and_gets_a_status(world):
    daemon = start(world)
    managers = [{"manager": name, "time": f"2026-01-0{day}T00:00:00Z", "fieldsV1": {part: {"f:x": {}}}}
                for name, day, part in [("old", 1, "f:spec"), ("flux", 2, "f:spec"), ("labeller", 3, "f:metadata")]]
    create(world, "vision", metadata={"managedFields": managers, "annotations": {"shikiri.dev/reason": "new team"}},
           namespaces=["vision-serve"], quota={"gpuEquivalents": {"guaranteed": 1, "ceiling": "2.5"}})
    status = status_of(world, "vision")
    ready, warning = status.pop("conditions")
    assert warning["type"] == "Warning" and "borrowers can take every whole GPU" in warning["message"]
    assert (ready["type"], ready["status"], ready["reason"], ready["observedGeneration"]) == ("Ready", "True", "Applied", 1)
    assert status == {"observedGeneration": 1, "guaranteed": "1", "ceiling": "2.5", "used": "0", "borrowed": "0",
                      "pendingPods": 0, "quota": "total 0/1/2.5"}
    row = daemon.admin.get(API + "/audit?tenant=vision").json()["items"][0]
    assert (row["user"], row["how"], row["address"], row["reason"]) == ("flux", "field-manager", "tenants.shikiri.dev", "new team")
    assert daemon.admin.get(API + "/ledger/verify").json()["sound"]


def test_every_kind_is_in_force_before_the_daemon_is_ready(world):
    example = list(yaml.safe_load_all((harness.ROOT / "deploy/example/tenants.yaml").read_text()))
    selector = {"matchLabels": {"a": "b"}}
    example += [resource("facts.example", "NodeFacts", nodeSelector=selector), resource("pool", "NodePool", nodeSelector=selector),
                resource("mig", "MigPool", nodeSelector=selector, layouts={"all": {live.GPU: 8}}),
                resource("more", "Grant", tenant="vision", unit="gpuEquivalents", ceiling=1, until="2099-01-01T00:00:00Z", reason="r")]
    assert {item["kind"] for item in example} == set(CUSTOM_KINDS.values())
    world.api.create_all(example)
    hold = world.api.faults.arm("hold_before", path="/tenants$", watch=False)
    daemon = world.daemon(documents=IN_FILE, args=ON).start(ready=False)
    eventually(lambda: "custom resources have not been read" in daemon.admin.get("/readyz?verbose").text, "the cause")
    assert set(daemon.verdicts(shapes.pod("early", {live.GPU: 1}, "in-file")).values()) == {"NotReady"}
    hold.release()
    daemon.wait_ready()
    assert len(daemon.admin.get(API + "/export").json()["items"]) == len(example) + 1


@pytest.mark.parametrize("spec, text", [
    ({"quota": {"gpuEquivalents": {"guaranteed": 2, "ceiling": 1}}}, "/spec/quota/gpuEquivalents/guaranteed: more than the ceiling"),
    ({"quota": {"example.com/tpu": {"ceiling": 1}}}, "example.com/tpu is not a GPU resource"),
    ({"displayName": "x" * (1 << 20)}, "longer than 1 MiB"),
    ({"weight": json.loads("[" * 100 + "]" * 100)}, "64"),
], ids=["contradiction", "unit", "large", "deep"])
def test_an_invalid_resource_affects_only_itself(world, spec, text):
    create(world, "vision", namespaces=["vision-train"])
    daemon = start(world)
    edit(world, "vision", **spec)
    create(world, "bad", **spec)
    settle(world, daemon)
    ready, stalled = status_of(world, "bad")["conditions"]
    assert (ready["status"], ready["reason"], stalled["type"], stalled["status"]) == ("False", "Invalid", "Stalled", "True")
    assert text in ready["message"]
    assert (spec_of(daemon, "vision"), spec_of(daemon, "bad")) == ({"namespaces": ["vision-train"]}, None)
    wait_rejected(daemon, "Tenant/bad (Invalid)", "Tenant/vision (Invalid)")
    warnings = daemon.admin.get(API + "/warnings").json()
    assert warnings["rejectedResourceDetails"][0] == {"kind": "Tenant", "name": "bad", "reason": "Invalid", "message": ready["message"]}
    assert (len(warnings["rejectedResourceDetails"]), warnings["rejectedResourcesOmitted"]) == (2, 0)


def test_the_warnings_count_the_rejected_resources_that_they_omit(world):
    for i in range(103):
        create(world, f"bad-{i:03}", quota={"gpuEquivalents": {"guaranteed": 2, "ceiling": 1}})
    daemon = start(world)
    wait_rejected(daemon, *(f"Tenant/bad-{i:03} (Invalid)" for i in range(100)))
    warnings = daemon.admin.get(API + "/warnings").json()
    assert [one["name"] for one in warnings["rejectedResourceDetails"]] == [f"bad-{i:03}" for i in range(100)]
    assert warnings["rejectedResourcesOmitted"] == 3


def test_a_tenant_says_that_a_resource_owns_it(world):
    create(world, "vision", namespaces=["vision-train"])
    daemon = start(world)
    tenants = daemon.admin.get(API + "/tenants").json()["items"]
    assert {one["metadata"]["name"]: one["status"].get("ownedByResource") for one in tenants} == {"in-file": None, "vision": True}
    assert ["tenants.shikiri.dev/" in ctl("describe", "tenant", name, server=daemon.admin.url).out
            for name in ("in-file", "vision")] == [False, True]


def test_namespaces_move_in_any_order(world):
    create(world, "a", namespaces=["x"])
    create(world, "b", namespaces=["y"])
    daemon = start(world)
    edit(world, "a", namespaces=["y"])
    wait_rejected(daemon, "Tenant/a (Conflict)")
    assert spec_of(daemon, "a") == {"namespaces": ["x"]}
    assert "Tenant/a (Conflict)" in ctl("doctor", server=daemon.admin.url).out
    edit(world, "b", namespaces=["x"])
    wait_spec(daemon, "a", {"namespaces": ["y"]})
    assert spec_of(daemon, "b") == {"namespaces": ["x"]}


def test_a_resource_takes_over_from_the_api_but_not_from_a_file(world):
    daemon = start(world)
    assert apply(daemon, resource("vision", namespaces=["nlp"]), resource("other")).status == 200
    create(world, "vision", namespaces=["nlp"])
    create(world, "in-file", displayName="resource")
    assert status_of(world, "in-file")["conditions"][0]["reason"] == "OwnedByFile"
    status_of(world, "vision")

    refusal = apply(daemon, resource("vision"))
    problem(refusal, 409)
    assert "kubectl edit tenants.shikiri.dev vision" in refusal.text
    assert "kubectl delete tenants.shikiri.dev vision" in ctl("delete", "tenant", "vision", server=daemon.admin.url).err
    assert apply(daemon, resource("vision", namespaces=["nlp"])).status == 200
    assert apply(daemon, yaml.safe_load(IN_FILE), query="?prune=true").status == 200
    assert (spec_of(daemon, "vision"), spec_of(daemon, "other")) == ({"namespaces": ["nlp"]}, None)

    for text, spec in [("", {"displayName": "resource"}), (IN_FILE, {"namespaces": ["in-file"]})]:
        (daemon.directory / "apply.yaml").write_text(text)
        daemon.process.send_signal(signal.SIGHUP)
        wait_spec(daemon, "in-file", spec)
    world.api.remove("tenants", "in-file")
    settle(world, daemon)
    assert spec_of(daemon, "in-file") == {"namespaces": ["in-file"]}


def test_a_raise_needs_the_annotation_if_the_policy_wants_a_reason(world):
    create(world, "vision", weight=1)
    daemon = start(world, policy=WANTS_REASONS)
    edit(world, "vision", weight=2)
    wait_rejected(daemon, "Tenant/vision (ReasonRequired)")
    edit(world, "vision", {"annotations": {"shikiri.dev/reason": "deadline"}}, weight=2)
    wait_spec(daemon, "vision", {"weight": "2"})


def test_a_deleted_tenant_goes_when_its_pods_have_ended(world):
    create(world, "vision", namespaces=["vision-train"])
    create(world, "idle")
    daemon = start(world)
    daemon.schedule(world.aside("runs"))
    daemon.stop()
    world.api.remove("tenants", "vision")
    world.api.remove("tenants", "idle")
    daemon.start()
    assert spec_of(daemon, "idle") is None
    assert set(daemon.verdicts(world.aside("new")).values()) == {"TenantSuspended"}
    assert "or the resource is created again" in apply(daemon, resource("vision")).text
    eventually(lambda: "while they have pods: vision" in ctl("doctor", "-o", "json", server=daemon.admin.url).out, "doctor")
    world.api.kubelet.terminate("vision-train", "runs")
    wait_spec(daemon, "vision", None)


def tenants_of(daemon):
    return {row["name"]: (row["tenant"], row["trustDomain"]) for row in daemon.allocations().values()}


def test_a_renamed_tenant_has_its_pods_and_one_ceiling(world):
    """In Flux's order: the new resource first. It may even take the old name as its trust domain."""
    spec = {"namespaces": ["vision-train"], "quota": {"gpuEquivalents": {"ceiling": 2}}}
    create(world, "old", **spec)
    daemon = start(world)
    daemon.schedule(world.aside("runs"))
    create(world, "new", trustDomain="old", **spec)
    wait_rejected(daemon, "Tenant/new (Conflict)")
    world.api.remove("tenants", "old")
    wait_spec(daemon, "old", None)
    assert tenants_of(daemon) == {"runs": ("new", "old")}
    assert [daemon.verdicts(shapes.pod("next", {live.GPU: n}))["cards-a"] for n in (2, 1)] == ["QuotaCeiling", ""]


def test_a_deleted_tenant_keeps_only_the_pods_that_nobody_takes(world):
    create(world, "old", namespaces=["vision-train", "nlp"])
    daemon = start(world)
    daemon.schedule(world.aside("taken"))
    daemon.schedule(world.aside("left", ns="nlp"))
    world.api.remove("tenants", "old")
    wait_spec(daemon, "old", {"namespaces": ["vision-train", "nlp"], "suspended": True})
    create(world, "first", namespaces=["vision-train"])
    wait_spec(daemon, "old", {"suspended": True})
    assert tenants_of(daemon) == {"taken": ("first", "first"), "left": ("old", "old")}
    create(world, "second", namespaceSelector={"matchLabels": {"shikiri.dev/team": "second"}})
    settle(world, daemon)
    world.api.change("namespaces", "nlp", lambda value: value["metadata"]["labels"].update({"shikiri.dev/team": "second"}))
    wait_spec(daemon, "old", None)
    assert tenants_of(daemon)["left"] == ("second", "second")


def test_a_deleted_tenant_with_an_unknown_unit_stalls_nothing(world):
    policy = "{apiVersion: shikiri.dev/v1, kind: Policy, metadata: {name: p}, spec: {resources: {cards: [%s]}}}"
    create(world, "old", namespaces=["vision-train"], quota={"amd.com/gpu": {"ceiling": 1}})
    daemon = start(world, policy=policy % "amd.com/gpu")
    daemon.schedule(world.aside("runs"))
    (daemon.directory / "policy.yaml").write_text(policy % "")
    daemon.restart()
    world.api.remove("tenants", "old")
    settle(world, daemon)
    assert spec_of(daemon, "old")["suspended"]


def test_a_refused_plan_is_reported_until_it_passes(world):
    def error():
        return daemon.admin.get(API + "/warnings").json()["resourcesError"]

    with Postgres() as server:
        uri = server.database()
        daemon = start(world, "--ledger", uri)
        server.sql("ALTER TABLE tenants ADD CHECK (name <> 'refused')", uri)
        create(world, "refused")
        assert "refused a write" in eventually(error, "the error")
        assert "ResourcesStalled" in ctl("doctor", "-o", "json", server=daemon.admin.url).out
        world.api.remove("tenants", "refused")
        eventually(lambda: not error(), "its end")
        daemon.stop()


def test_a_raise_with_the_previous_reason_is_applied_and_marked(world):
    def change(weight, reason):
        edit(world, "vision", {"annotations": {"shikiri.dev/reason": reason}}, weight=weight)
        settle(world, daemon)
        warnings = daemon.admin.get(API + "/warnings").json()["documents"]
        return daemon.admin.get(API + "/audit?tenant=vision").json()["items"][0]["reason"], "previous change" in str(warnings)

    create(world, "vision", metadata={"annotations": {"shikiri.dev/reason": "new team"}}, weight=3)
    daemon = start(world, policy=WANTS_REASONS)
    assert change(2, "new team") == ("new team", False)
    assert change(600, "new team") == ("(previous reason) new team", True)
    daemon.restart()
    assert "update the annotation" in status_of(world, "vision")["conditions"][1]["message"]
    assert change(500, "new team") == ("(previous reason) new team", True)
    assert change(500, "deadline") == ("deadline", False)
    assert change(700, "another deadline") == ("another deadline", False)
    assert daemon.admin.get(API + "/ledger/verify").json()["sound"]


def test_a_warning_is_a_condition_for_as_long_as_it_is_true(world):
    create(world, "vision", namespaces=["vision-train"], quota={live.GPU: {"guaranteed": 400}})
    create(world, "nlp", namespaces=["nlp"])
    daemon = start(world)
    ready, warning = status_of(world, "vision")["conditions"]
    assert (ready["status"], warning["type"], warning["status"]) == ("True", "Warning", "True")
    assert warning["message"] == "the guarantees in nvidia.com/gpu add up to 400, and the cluster has 24"
    assert len(status_of(world, "nlp")["conditions"]) == 1
    daemon.stop()
    edit(world, "vision", namespaces=["vision-train"], quota={live.GPU: {"guaranteed": 4}})
    daemon.start()
    assert len(status_of(world, "vision")["conditions"]) == 1


def test_an_expired_grant_stays_ready_and_says_so(world):
    create(world, "vision", weight=0.000001, quota={"gpuEquivalents": {"ceiling": 1}})
    create(world, "more", "Grant", tenant="vision", unit="gpuEquivalents", ceiling=1, until="2020-01-01T00:00:00Z", reason="r")
    daemon = start(world)
    (ready,) = eventually(lambda: world.api.get("grants", "more").get("status"), "a status")["conditions"]
    assert (ready["status"], ready["message"]) == ("True", "the grant expired at 2020-01-01T00:00:00Z, and can be deleted")
    assert spec_of(daemon, "vision")["weight"] == "0.000001"


@pytest.mark.parametrize("query", ["", "?dryRun=All"])
def test_the_admin_of_an_owned_tenant_is_told_whom_to_ask(world, tmp_path, query):
    write_tokens(tmp_path / "tokens", {"lead": []})
    create(world, "vision", admins={"users": ["lead"]}, subtenants={"by": "namespace"})
    daemon = world.daemon(documents=IN_FILE, args=(*ON, "--auth", "token", "--token-file", str(tmp_path / "tokens"))).start()
    answer = daemon.admin.patch(f"{API}/tenants/vision{query}", {"spec": {"subtenants": {"default": {"weight": 2}}}},
                                {**bearer("lead"), "If-Match": "*"})
    assert "ask a cluster administrator" in problem(answer, 409)["detail"] and "kubectl" not in answer.text


@pytest.mark.parametrize("how", ["terminating", "replaced while down", "option off"])
def test_no_document_is_lost_with_its_crd(world, how):
    create(world, "vision", namespaces=["vision-train"])
    daemon = start(world)
    if how == "terminating":
        world.api.change(CRDS, "tenants.shikiri.dev", lambda crd: crd["metadata"].update(deletionTimestamp="2026-01-01T00:00:00Z"))
        world.api.remove("tenants", "vision")
    else:
        daemon.stop()
        world.api.remove("tenants", "vision")
        if how == "option off":
            daemon.argv.remove(*ON)
        else:
            world.api.remove(CRDS, "tenants.shikiri.dev")
            install_crd(world, "tenants")
        daemon.start()
    change = (f"{API}/tenants/vision", {"spec": {"displayName": "Vision"}}, {"If-Match": "*"})
    eventually(lambda: daemon.admin.patch(*change).status == 200, "the API may edit it")
    assert spec_of(daemon, "vision") == {"namespaces": ["vision-train"], "displayName": "Vision"}


@pytest.mark.parametrize("path, code", [("/tenants$", 403), ("/tenants.shikiri.dev$", 403), ("tenants", 404)])
def test_an_unreadable_kind_leaves_the_ledger_in_force(world, path, code):
    create(world, "vision", namespaces=["vision-train"])
    daemon = start(world)
    daemon.stop()
    edit(world, "vision", namespaces=["nlp"])
    fault = world.api.faults.arm("status", path=path, code=code, times=None)
    daemon.start()
    assert spec_of(daemon, "vision") == {"namespaces": ["vision-train"]}
    assert "cannot read tenants.shikiri.dev" in ctl("doctor", server=daemon.admin.url).out
    if code == 404:
        world.api.faults.clear(fault)
        wait_spec(daemon, "vision", {"namespaces": ["nlp"]})
        assert daemon.admin.get(API + "/warnings").json()["unreadableResources"] == []


def test_a_restart_writes_no_status_again(world):
    create(world, "vision", namespaces=["vision-train"])
    create(world, "bad", weight="é\u2028<")
    daemon = start(world)
    before = status_of(world, "vision"), status_of(world, "bad")
    daemon.restart()
    seen = world.api.journal.last
    create(world, "marker")
    status_of(world, "marker")
    assert [request.path for request in world.api.journal.all("PATCH", "/status", seen)] == [API + "/tenants/marker/status"]
    assert len(world.api.journal.all("PATCH", "/vision/status")) == 1
    assert (status_of(world, "vision"), status_of(world, "bad")) == before


def test_the_next_leader_knows_the_owners(world):
    create(world, "gone")
    create(world, "stays")
    with Postgres() as server:
        args = ("--ledger", server.database(), "--lease", "shikiri-system/leader")
        leader = world.daemon(documents=IN_FILE, args=(*ON, *args)).start()
        eventually(lambda: leader.known("/tenants/gone") and spec_of(leader, "gone") == {}, "the leader has it")
        standby = world.daemon(documents=IN_FILE, args=(*ON, *args)).start(ready=False)
        leader.stop()
        world.api.remove("tenants", "gone")
        eventually(lambda: standby.admin.get(API + "/tenants/gone").status == 404, "the new leader deletes it")
        problem(apply(standby, resource("stays", weight=2)), 409)
        assert standby.admin.get(API + "/ledger/verify").json()["sound"]
        standby.stop()


def test_a_tenants_status_shows_its_use_and_its_queue(world):
    """With a new ledger, too, running pods are charged to the tenants of the resources."""
    create(world, "vision", namespaces=["vision-train"], quota={"gpuEquivalents": {"guaranteed": 1, "ceiling": 2}})
    for name in ("first", "second"):
        world.running(name, "cards-a")
    world.pod("waits")
    start(world)
    wanted = {"used": "2", "borrowed": "1", "pendingPods": 1}
    eventually(lambda: wanted.items() <= status_of(world, "vision").items(), lambda: status_of(world, "vision"))


def test_the_holder_of_a_namespace_can_still_be_edited(world):
    """Also if an older resource wants its namespace, and both change at once."""
    create(world, "older")
    create(world, "holder", namespaces=["x"])
    daemon = start(world)
    daemon.stop()
    edit(world, "older", namespaces=["x"])
    edit(world, "holder", namespaces=["x"], weight=2)
    create(world, "rival-b", namespaces=["y"])
    create(world, "rival-a", namespaces=["y"])
    create(world, "low", "PriorityBand", maxPriority=10)
    create(world, "all", "PriorityBand")
    create(world, "guest", trustDomain="holder")
    daemon.start()
    assert spec_of(daemon, "holder") == {"namespaces": ["x"], "weight": "2"}
    wait_rejected(daemon, "PriorityBand/all (Conflict)", "Tenant/guest (Conflict)", "Tenant/older (Conflict)", "Tenant/rival-a (Conflict)")


def lua(value):
    if isinstance(value, dict):
        return "{" + ",".join(f"[{lua(key)}]={lua(part)}" for key, part in value.items()) + "}"
    return "{" + ",".join(map(lua, value)) + "}" if isinstance(value, list) else json.dumps(value)


def test_argo_cds_health_check(world):
    scripts = yaml.safe_load((harness.ROOT / "deploy/argocd-health.yaml").read_text())["data"]
    assert set(scripts) == {f"resource.customizations.health.shikiri.dev_{kind}" for kind in CUSTOM_KINDS.values()}
    (script,) = set(scripts.values())

    def health(name):
        """Argo CD gives the script only Lua's base and table libraries."""
        program = (f"obj = {lua(world.api.get('tenants', name))}\nlocal write = io.write\nstring, math, io = nil\n"
                   f"write((function()\n{script}\nend)().status)")
        return subprocess.run(["lua5.1", "-"], input=program, capture_output=True, text=True, check=True).stdout

    create(world, "good")
    create(world, "bad", weight=0)
    assert health("good") == "Progressing"
    daemon = start(world)
    status_of(world, "good")
    status_of(world, "bad")
    assert (health("good"), health("bad")) == ("Healthy", "Degraded")
    daemon.stop()
    edit(world, "good", weight=2)
    assert health("good") == "Progressing"


def test_a_snapshot_may_hold_resources(tmp_path):
    served = {"generation": 2, "uid": "1", "finalizers": ["foregroundDeletion"], "managedFields": [{"manager": "kubectl"}]}
    rejected = {"status": {"conditions": [{"type": "Ready", "status": "False", "reason": "Conflict"}]}}
    vision = resource("vision", metadata=served, namespaces=["vision-train"], quota={"gpuEquivalents": {"ceiling": 1}})
    items = [*live.CLUSTER, vision, resource("rival", namespaces=["vision-train"]) | rejected, resource("bad", weight=0),
             resource("in-file", displayName="resource")]
    with harness.Daemon(tmp_path, items, IN_FILE) as daemon:
        assert [spec_of(daemon, name) for name in ("rival", "bad", "in-file")] == [None, None, {"namespaces": ["in-file"]}]
        assert apply(daemon, vision).json()["changes"] == [{"kind": "Tenant", "name": "vision", "operation": "unchanged"}]
    (tmp_path / "snapshot.yaml").write_text(yaml.safe_dump({"apiVersion": "v1", "kind": "List", "items": items}))
    for name in ("snapshot.json", "snapshot.yaml"):
        result = ctl("dry-run", "-f", "-", "--snapshot", tmp_path / name, stdin=json.dumps(shapes.pod("p", {live.GPU: 2}, "vision-train")))
        assert "QuotaCeiling" in result.out
        assert "skipped Tenant rival: its condition Ready is False; skipped Tenant bad: /spec/weight" in result.err
