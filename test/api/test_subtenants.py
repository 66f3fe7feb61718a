"""Subtenants: the document, limits, order, isolation, storage, permissions and the CLI."""
import json

import pytest
import shapes
from harness import API, problem
from live import GPU, World, eventually
from postgres import Postgres
from test_callers import bearer, write_tokens
from test_live_failover import LEASE, SHORT, serving
from test_live_quota_gate import GATE
from test_node_pools import apply, cli, document, ledger_flags, stream  # noqa: F401 (a fixture)

USER = "hub.jupyter.org/username"
ONE_GPU = {"quota": {"gpuEquivalents": {"ceiling": 1}}}


def course(quota=None, **subtenants) -> dict:
    if "byLabel" not in subtenants:
        subtenants.setdefault("by", "namespace")
    return document("Tenant", "course", namespaces=["ann", "bob", "hub"], subtenants=subtenants, quota=quota or {},
                    admins={"users": ["lead"]}, members={"users": ["member"]})


def pod(name: str, ns: str = "hub", gpus: int = 1, user: str | None = None, age: int = 0, **spec) -> dict:
    value = shapes.pod(name, {GPU: gpus}, ns, uid=f"uid-{name}", **spec)
    value["metadata"]["creationTimestamp"] = f"2025-01-06T08:{59 - age:02}:00Z"
    if user is not None:
        value["metadata"]["labels"] = {USER: user}
    return value


def get(daemon, path: str):
    answer = daemon.admin.get(API + path)
    assert answer.status == 200, answer
    return answer.json()


def subtenants(daemon) -> dict:
    return {item["subtenant"]: item for item in get(daemon, "/subtenants")["items"]}


def used(daemon) -> dict:
    return {name: item["status"]["used"]["gpuEquivalents"] for name, item in subtenants(daemon).items()}


def bind(daemon, value: dict, node: str = "n") -> str:
    return daemon.extender.post("/scheduler/v1/bind", shapes.binding(value, node)).json()["Error"]


def order(daemon) -> list[str]:
    return [item["name"] for item in sorted(get(daemon, "/waiting")["items"], key=lambda item: item["position"])]


@pytest.mark.parametrize("field, says", [
    ({"default": {"quota": {"gpuEquivalents": {"guaranteed": 1}}}}, "set a ceiling, or make it a Tenant"),
    ({"overrides": {"ann": {"quota": {"memoryGiB": {"ceiling": 1, "lendable": 1}}}}}, "has no guarantee"),
    ({"default": {"quota": {"gpuEquivalents": {}}}}, "needs a ceiling"),
    ({"default": {"quota": {"gpuEquivalent": {"ceiling": 1}}}}, "did you mean"),
    ({"overrides": {"ann": {"quota": {"example.com/fpga": {"ceiling": 1}}}}}, "example.com/fpga"),
    ({"default": {"quota": {f"gpuEquivalents/M{i}": {"ceiling": 1} for i in range(17)}}}, "more than 16 items"),
    ({"default": {"budget": {"gpuHours": 1}}}, "period"),
    ({"default": {"subtenants": {"by": "namespace"}}}, "unknown field"),
    ({"byLabel": USER, "isolate": True}, "give each user a namespace"),
    ({"byLabel": USER, "by": "namespace"}, "exactly one of"),
    ({"by": None}, "exactly one of"),
    ({"by": "user"}, "use byLabel"),
    ({"overrides": {"Ann": {}}}, "not a namespace"),
    ({"byLabel": USER, "overrides": {"a/b": {}}}, "not a label value"),
    ({"overrides": {f"n{i}": {} for i in range(10001)}}, "more than 10000 items"),
])
def test_an_error_says_what_to_do(daemon, field, says):
    answer = apply(daemon, course(**field))
    assert answer.status in (400, 422) and says in answer.text, answer


def test_an_override_may_name_a_selected_namespace(make_daemon):
    tenant = course(overrides={"selected": {}, "unlabelled": {}, "absent": {}})
    tenant["spec"]["namespaceSelector"] = {"matchLabels": {"course": "ml"}}
    daemon = make_daemon([shapes.cards("n"), shapes.namespace("selected", course="ml"), shapes.namespace("unlabelled")])
    warnings = [text for text in apply(daemon, tenant).json()["warnings"] if "override" in text]
    assert sorted(text.split()[4] for text in warnings) == ["absent", "unlabelled"]


def test_an_override_replaces_the_fields_that_it_names(make_daemon):
    budget = {"gpuHours": "40", "period": "week"}
    one = {"gpuEquivalents": {"ceiling": "1"}}
    tenant = course(default={"quota": one, "budget": budget}, isolate=True,
                    overrides={"bob": {"budget": {}, "weight": "4"}, "ann": {"quota": {}}, "nlp": {}})
    daemon = make_daemon()
    assert [text for text in apply(daemon, tenant).json()["warnings"] if "override" in text] == [
        "Tenant/course: the override for nlp has no effect, because the tenant has no such namespace"]
    assert get(daemon, "/tenants/course")["spec"]["subtenants"] == tenant["spec"]["subtenants"]
    assert {name: item["spec"] for name, item in subtenants(daemon).items()} == {
        "ann": {"budget": budget}, "bob": {"quota": one, "weight": "4"}, "nlp": {"quota": one, "budget": budget}}


def test_labels_divide_one_namespace(make_daemon):
    pods = [pod("a1", user="ann"), pod("a2", user="ann"), pod("b1", user="Bob.B"), pod("n1"), pod("n2", user="")]
    daemon = make_daemon([shapes.cards("n"), *pods], stream(course(byLabel=USER, default=ONE_GPU)))
    refusal = "QuotaCeiling: would exceed the subtenant's ceiling for gpuEquivalents"
    assert [bind(daemon, one) for one in pods] == ["", refusal, "", "", refusal]
    assert used(daemon) == {"ann": "1", "Bob.B": "1", "_unlabeled": "1"}
    assert {item["name"]: (item["subtenant"], item["headline"].split(" uses")[0]) for item in get(daemon, "/waiting")["items"]} == {
        "a2": ("ann", "Subtenant course/ann"), "n2": ("_unlabeled", "Subtenant course/_unlabeled")}
    assert "ann" not in [word for line in daemon.admin.get("/metrics").text.splitlines()
                         for word in line.replace("/", '"').split('"')]


@pytest.mark.parametrize("limits, code", [(ONE_GPU, "QuotaCeiling"),
                                          ({"budget": {"gpuHours": 0, "period": "week"}}, "BudgetSpent")])
def test_the_command_that_explain_gives_lets_the_pod_start(make_daemon, limits, code):
    waiting = pod("second", "ann")
    daemon = make_daemon([shapes.cards("n"), pod("other", "bob", nodeName="n"), pod("first", "ann", nodeName="n"), waiting],
                         stream(course(default=limits)))
    explanation = get(daemon, "/pods/ann/second/explanation")
    assert explanation["code"] == code and explanation["headline"].startswith("Subtenant course/ann ")
    assert "bob" not in json.dumps(explanation)
    command, = [one["command"] for one in explanation["unblockers"] if one["kind"] == "grant"]
    assert cli(daemon, *command.split()[1:]).status == 0
    assert bind(daemon, waiting) == ""


def test_subtenants_alternate_by_usage_and_weight(make_daemon):
    waiting = [*(pod(f"a{i}", "ann", age=30 - i) for i in range(4)), *(pod(f"b{i}", "bob", age=20 - i) for i in range(4)),
               pod("urgent", "hub", priority=1)]
    daemon = make_daemon([shapes.cards("n", 1), pod("busy", "kube-system", nodeName="n"), *waiting], stream(course()))
    assert order(daemon) == ["urgent", "a0", "b0", "a1", "b1", "a2", "b2", "a3", "b3"]
    assert [item["behind"] for item in get(daemon, "/waiting")["items"] if item["name"] == "a1"] == ["priority"]
    apply(daemon, course(overrides={"bob": {"weight": 2}}))
    eventually(lambda: order(daemon) == ["urgent", "a0", "b0", "b1", "a1", "b2", "b3", "a2", "a3"], lambda: order(daemon))


def test_subtenants_earn_a_tenant_nothing(make_daemon):
    waiting = [*(pod(f"c{i}", user=f"user{i}", age=30 - i) for i in range(3)),
               *(pod(f"n{i}", "nlp", age=20 - i) for i in range(3))]
    daemon = make_daemon([shapes.cards("n", 1), pod("busy", "kube-system", nodeName="n"), *waiting],
                         stream(course(byLabel=USER), document("Tenant", "nlp", namespaces=["nlp"])))
    assert order(daemon) == ["c0", "n0", "c1", "n1", "c2", "n2"]


def test_pods_beyond_their_ceiling_leave_the_guarantee_to_the_others(make_daemon):
    """ann's weight puts all her pods first, but only one of them can use the guarantee."""
    waiting = [*(pod(f"a{i}", "ann", age=30 - i) for i in range(3)), pod("b0", "bob")]
    tenant = course({"gpuEquivalents": {"guaranteed": 3}}, overrides={"ann": {**ONE_GPU, "weight": 100}})
    daemon = make_daemon([shapes.cards("n", 3), pod("bobs", "bob", nodeName="n"), pod("busy", "kube-system", 2, nodeName="n"),
                          *waiting], stream(tenant))
    assert order(daemon) == ["a0", "b0", "a1", "a2"]


def test_a_user_at_the_ceiling_costs_no_other_user_a_place(make_daemon):
    """The plan examines the pods of bob and dora together, but not with those of ann and carl."""
    waiting = [pod(name, user=name.rstrip("12"), age=30 - i) for i, name in enumerate(("ann2", "carl1", "carl2", "bob", "dora"))]
    daemon = make_daemon([shapes.cards("n"), pod("ann1", user="ann", nodeName="n"), *waiting],
                         stream(course(byLabel=USER, default={**ONE_GPU, "weight": 1000})))
    assert {item["name"] for item in get(daemon, "/waiting")["items"] if item["behind"]} == {"ann2", "carl2"}


def test_running_pods_follow_a_new_division(make_daemon):
    daemon = make_daemon([shapes.cards("n"), pod("a", "ann", 2, "carl", nodeName="n"), pod("b", "bob", 1, "carl", nodeName="n")],
                         stream(document("Tenant", "course", namespaces=["ann", "bob"])))
    apply(daemon, course(default=ONE_GPU))
    assert used(daemon) == {"ann": "2", "bob": "1"}
    assert [item["status"]["overCeiling"] for item in subtenants(daemon).values()] == [True, False]
    apply(daemon, course(byLabel=USER))
    assert {name: gpus for name, gpus in used(daemon).items() if gpus != "0"} == {"carl": "3"}
    apply(daemon, document("Tenant", "course", namespaces=["ann", "bob"]))
    assert subtenants(daemon) == {} and "subtenant" not in json.dumps(get(daemon, "/allocations"))
    assert get(daemon, "/ledger/verify")["findings"] == []


def test_a_label_is_read_at_bind_and_usage_survives_a_restart(ledger_flags: list[str], world: World) -> None:  # noqa: F811
    def create(name: str, user: str) -> dict:
        world.aside(name, ns="hub")
        return world.api.change("pods", name, lambda value: value["metadata"].update(labels={USER: user}), "hub")

    def spent() -> dict:
        return {name: item["status"]["budget"]["gpuHours"]["percent"] >= 100 for name, item in subtenants(daemon).items()}

    world.api.create_all([shapes.cards("n"), shapes.namespace("hub")])
    tenant = course(byLabel=USER, default={"budget": {"gpuHours": "0.0002", "period": "month"}},
                    overrides={"bob": {**ONE_GPU, "budget": {"gpuHours": "1000", "period": "month"}}})
    daemon = world.daemon(documents=stream(tenant), args=ledger_flags).start()
    ann, bob = create("a1", "ann"), create("b1", "bob")
    world.seen(daemon)
    assert [daemon.bind(ann, "n"), daemon.bind(bob, "n")] == ["", ""]
    world.api.change("pods", "b1", lambda value: value["metadata"].update(labels={USER: "carl"}), "hub")
    eventually(lambda: spent()["ann"], "ann's budget is spent")
    world.api.kubelet.set_phase("hub", "a1", "Succeeded")
    daemon.wait_state(ann, "")
    later = [create("a2", "ann"), create("b2", "bob"), create("c1", "carl")]
    daemon.restart()
    assert spent() == {"ann": True, "bob": False, "carl": False}
    assert used(daemon) == {"ann": "0", "bob": "1", "carl": "0"}
    assert float(subtenants(daemon)["ann"]["status"]["fairShare"]["recent"]) > 0
    assert [daemon.bind(one, "n") for one in later] == ["BudgetSpent", "QuotaCeiling", ""]
    rows = cli(daemon, "usage", "--by", "subtenant", "-n", "hub", "-o", "csv").out.splitlines()
    assert [row.split(",")[:2] for row in rows[1:3]] == [["course", "ann"], ["course", "bob"]]
    assert get(daemon, "/ledger/verify")["findings"] == []


def test_the_next_leader_knows_ceilings_and_budgets(world: World) -> None:
    world.api.create_all([shapes.cards("n"), *map(shapes.namespace, ("ann", "bob", "hub"))])
    tenant = course(default=ONE_GPU, overrides={"ann": {"budget": {"gpuHours": "0.0002", "period": "month"}}})
    later = [world.aside("later", ns=ns) for ns in ("ann", "bob", "hub")]
    with Postgres() as server:
        flags = ["--ledger", server.database(), *LEASE]
        first = serving(world.daemon(documents=stream(tenant), args=flags).start())
        second = world.daemon(documents=stream(tenant), args=[*flags, *SHORT]).start()
        ended, running = world.aside("ended", ns="ann"), world.aside("running", ns="bob")
        assert [first.bind(ended, "n"), first.bind(running, "n")] == ["", ""]
        eventually(lambda: subtenants(first)["ann"]["status"]["budget"]["gpuHours"]["percent"] >= 100, "the budget is spent")
        world.api.kubelet.set_phase("ann", "ended", "Succeeded")
        first.wait_state(ended, "")
        first.stop()
        assert [serving(second).bind(one, "n") for one in later] == ["BudgetSpent", "QuotaCeiling", ""]
        second.stop()


def test_the_quota_gate_holds_only_the_subtenant_that_is_at_its_limit(world: World) -> None:
    def ungated() -> set[str]:
        return {one["metadata"]["name"] for one in world.api.objects("pods")
                if one["metadata"]["namespace"] in ("ann", "bob", "hub") and not one["spec"]["schedulingGates"]}

    world.api.create_all([shapes.cards("n"), *map(shapes.namespace, ("ann", "bob", "hub"))])
    for name, ns in (("a0", "ann"), ("a1", "ann"), ("a2", "ann"), ("b0", "bob"), ("b1", "bob"), ("h0", "hub")):
        world.pod(name, ns=ns, schedulingGates=[GATE])
    tenant = course({"gpuEquivalents": {"ceiling": 2}}, default={"quota": {"gpuEquivalents": {"ceiling": 2}}},
                    overrides={"hub": {"budget": {"gpuHours": 0, "period": "week"}}})
    daemon = world.daemon(documents=stream(tenant), args=["--quota-gate"]).start()
    eventually(lambda: ungated() == {"a0", "b0"}, ungated)
    tenant["spec"]["quota"] = {}
    daemon.apply(stream(tenant))
    eventually(lambda: ungated() == {"a0", "a1", "b0", "b1"}, ungated)
    assert "subtenant course/ann has a ceiling of 2" in json.dumps(get(daemon, "/pods/ann/a2/explanation"))
    assert "subtenant course/hub has spent its gpuHours" in json.dumps(get(daemon, "/pods/hub/h0/explanation"))


def test_only_the_tenant_sees_its_subtenants_and_its_admins_edit_their_limits(make_daemon, tmp_path):
    def read(user: str) -> set[str]:
        return {path for path in ("/subtenants", "/subtenants?tenant=course", "/allocations", "/waiting", "/nodes", "/export",
                                  "/usage?from=2020-01-01&by=subtenant", "/audit", "/decisions", "/tenants")
                if "canary" in daemon.admin.request("GET", API + path, headers=bearer(user)).text}

    def edit(user: str, field) -> int:
        return daemon.admin.patch(f"{API}/tenants/course", {"spec": {"subtenants": field}},
                                  {**bearer(user), "If-Match": "*"}).status

    write_tokens(tmp_path / "tokens", {"lead": [], "member": [], "stranger": []})
    daemon = make_daemon([shapes.cards("n"), pod("running", user="canary", nodeName="n"), pod("waiting", user="canary")],
                         stream(course(byLabel=USER, overrides={"canary": ONE_GPU}),
                                document("Tenant", "nlp", namespaces=["nlp"], admins={"users": ["stranger"]})),
                         args=["--auth", "token", "--token-file", str(tmp_path / "tokens")])
    assert read("member") >= {"/subtenants", "/subtenants?tenant=course", "/allocations", "/waiting", "/tenants"}
    assert read("stranger") == set()
    assert daemon.admin.request("GET", f"{API}/allocations?tenant=default", headers=bearer("stranger")).json()["items"] == []
    raised = {"default": {"weight": 2}, "overrides": {"canary": {"quota": {"gpuEquivalents": {"ceiling": 9}}}}}
    assert [edit(user, raised) for user in ("stranger", "member", "lead")] == [403, 403, 200]
    assert [edit("lead", field) for field in (None, {"byLabel": "other"})] == [403, 403]
    answer = daemon.admin.patch(f"{API}/tenants/nlp", {"spec": {"subtenants": {"by": "namespace"}}},
                                {**bearer("stranger"), "If-Match": "*"})
    assert "default and overrides" in problem(answer, 403)["detail"]


def test_set_changes_only_what_it_names(make_daemon):
    def change(*options: str) -> dict:
        result = cli(daemon, "set", "subtenants", "course", *options)
        assert result.status == 0, result
        return get(daemon, "/tenants/course")["spec"]["subtenants"]

    daemon = make_daemon([shapes.cards("n")], stream(document("Tenant", "course", namespaces=["ann"])))
    one, budget = {"gpuEquivalents": {"ceiling": "1"}}, {"gpuHours": "40", "period": "week"}
    assert change("--by", "namespace", "--isolate", "true", "--unit", "gpuEquivalents", "--ceiling", "1",
                  "--gpu-hours", "40", "--period", "week") == {
        "by": "namespace", "isolate": True, "default": {"quota": one, "budget": budget}}
    assert change("--override", "ann", "--unit", "memoryGiB", "--ceiling", "80", "--gpu-hours", "90")["overrides"] == {
        "ann": {"quota": {**one, "memoryGiB": {"ceiling": "80"}}, "budget": {**budget, "gpuHours": "90"}}}
    assert change("--override", "ann", "--gpu-hours", "none")["overrides"]["ann"]["budget"] == {}
    assert "overrides" not in change("--override", "ann", "--remove")
    assert change("--by-label", USER, "--isolate", "false", "--remove") == {"byLabel": USER}
    for wrong in ([], ["--override", "ann"], ["--ceiling", "1"], ["--guaranteed", "1"], ["--isolate", "yes"],
                  ["--remove", "--weight", "2"], ["--weight", "2", "--for", "1h"]):
        assert cli(daemon, "set", "subtenants", "course", *wrong).status == 64


def test_top_describe_and_dry_runs_show_subtenants(make_daemon, tmp_path):
    daemon = make_daemon([shapes.cards("n"), pod("a1", "ann", nodeName="n"), pod("a2", "ann"), pod("b1", "bob", nodeName="n")],
                         stream(course(default=ONE_GPU)))
    rows = cli(daemon, "top", "subtenants", "course", "-o", "json").json()["items"]
    assert [(row["subtenant"], row["gpuEquivalents"], row["ceiling"], row["waiting"], row["code"]) for row in rows] == [
        ("course/ann", "1", "1", 1, "QuotaCeiling"), ("course/bob", "1", "1", 0, "")]
    assert "Subtenants, by namespace SUBTENANT" in " ".join(cli(daemon, "describe", "tenant", "course").out.split())
    (tmp_path / "job.json").write_text(json.dumps(shapes.deployment("job", 2, {GPU: 1}, "hub")))
    report = cli(daemon, "dry-run", "-f", tmp_path / "job.json", "-o", "json").json()
    assert [(one["subtenant"], one["code"]) for one in report["pods"]] == [("hub", ""), ("hub", "QuotaCeiling")]
    assert [(row["subtenant"], row["used"], row["after"], row["ceiling"]) for row in report["quota"]] == [("hub", "0", "1", "1")]


@pytest.mark.parametrize("name, row", [("default", "_default"), ("other", "default")])
def test_top_has_a_row_for_namespaces_without_a_tenant(make_daemon, name, row):
    policy = {"apiVersion": "shikiri.dev/v1", "kind": "Policy", "spec": {"isolation": {"unmappedNamespace": "allow"}}}
    daemon = make_daemon([shapes.cards("n"), pod("stray", "lost", 2, nodeName="n")],
                         stream(document("Tenant", name, namespaces=["a"])), json.dumps(policy))
    assert {item["tenant"]: item["gpuEquivalents"] for item in cli(daemon, "top", "-o", "json").json()["items"]} == {
        name: "0", row: "2"}
