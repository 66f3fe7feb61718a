"""NodePools: access, quota, borrowing, storage, warnings and the CLI."""
import json
from collections.abc import Iterator

import pytest
import shapes
from harness import API
from live import World, eventually
from postgres import Postgres
from test_callers import bearer, write_tokens
from test_cli import ctl
from town import labelled, listed, tainted

GPU = shapes.N + "gpu"


def document(kind: str, name: str, **spec) -> dict:
    return {"apiVersion": "shikiri.dev/v1", "kind": kind, "metadata": {"name": name}, "spec": spec}


def pool(name: str = "lab", **spec) -> dict:
    return document("NodePool", name, nodeSelector={"matchLabels": {"owner": "lab"}}, **spec)


def tenant(name: str, quota: dict) -> dict:
    return document("Tenant", name, namespaces=[name], quota=quota)


def stream(*documents: dict) -> str:
    return "".join(f"---\n{json.dumps(one)}\n" for one in documents)


def nodes() -> list[dict]:
    return [shapes.cards("general"), tainted(labelled(shapes.cards("owned"), owner="lab"), "owner", value="lab")]


def apply(daemon, *documents: dict):
    return daemon.admin.post(f"{API}/apply", stream(*documents), "application/yaml")


def cli(daemon, *args: str):
    return ctl(*args, server=daemon.admin.url)


def test_apply_warns_of_missing_names_and_overlap(make_daemon):
    daemon = make_daemon(nodes(), stream(pool()))
    answer = apply(daemon, pool("second", tenants=["ghost"]), tenant("a", {"gpuEquivalents@nowhere": {"ceiling": 1}}))
    warnings = "\n".join(answer.json()["warnings"])
    assert "NodePool/second: tenant ghost does not exist" in warnings
    assert "Tenant/a: gpuEquivalents@nowhere limits nothing: there is no such NodePool" in warnings
    assert "NodePools lab and second both select node owned" in warnings
    assert daemon.admin.get(f"{API}/nodes/owned").json()["status"]["state"] == "NodeInconsistent"
    assert cli(daemon, "delete", "node-pool", "second").out.startswith("node-pool/second deleted")
    assert daemon.admin.get(f"{API}/nodes/owned").json()["status"]["nodePool"] == "lab"


def test_apply_warns_of_a_pool_that_selects_no_gpu_node(make_daemon):
    daemon = make_daemon(nodes(), stream(tenant("a", {})))
    typo = document("NodePool", "typo", nodeSelector={"matchLabels": {"owner": "Lab"}})
    assert [text for text in apply(daemon, pool(), typo).json()["warnings"] if "selects" in text] == [
        "NodePool/typo: its nodeSelector selects no GPU node now"]
    assert not [text for text in apply(daemon, pool(tenants=["a"]), typo).json()["warnings"] if "selects" in text]


def test_set_quota_takes_a_pool(make_daemon):
    daemon = make_daemon(nodes(), stream(pool(), tenant("a", {})))
    for lasting in (["--ceiling", "2"], ["--ceiling", "5", "--for", "1h", "--reason", "demo"]):
        assert cli(daemon, "set", "quota", "a", "--unit", "gpuEquivalents@lab", *lasting).status == 0
        limits = daemon.admin.get(f"{API}/tenants/a").json()["status"]["limits"]
        assert str(limits["gpuEquivalents@lab"]["ceiling"]) == lasting[1]


def test_doctor_and_explain_name_an_overlap_and_its_fix(make_daemon):
    daemon = make_daemon([nodes()[1], shapes.pod("p", {GPU: 1}, "a", tolerations=[{"operator": "Exists"}])],
                         stream(pool(), pool("second"), tenant("a", {})))
    for command in (["doctor"], ["explain", "pod", "a/p"]):
        out = " ".join(cli(daemon, *command).out.split())
        assert "more than one NodePool selects" in out and "nodeSelectors" in out
        assert "restart GPU Feature Discovery" not in out and "GPU labels" not in out


def test_the_scheduler_is_told_of_an_overlap(make_daemon):
    daemon = make_daemon([nodes()[1], shapes.namespace("a")], stream(pool(), pool("second"), tenant("a", {})))
    answer = daemon.extender.post("/scheduler/v1/filter", shapes.args(shapes.pod("p", {GPU: 1}, "a"), ["owned"]))
    assert "NodeInconsistent: more than one NodePool selects the node" in answer.text


def test_a_warning_gives_the_capacity_of_the_pool(make_daemon):
    answer = apply(make_daemon(nodes(), stream(pool())), tenant("a", {"gpuEquivalents@lab": {"guaranteed": 9}}))
    assert "the guarantees in gpuEquivalents@lab add up to 9, and the pool has 8" in answer.json()["warnings"]
    assert "Tenant/a: 9 gpuEquivalents@lab are guaranteed, but the pool can deliver only 8 now" in answer.json()["warnings"]


def test_a_warning_names_pools_that_keep_a_tenant_from_its_guarantee(make_daemon):
    daemon = make_daemon(nodes(), stream(pool(tenants=["b"]), tenant("b", {})))
    assert apply(daemon, tenant("a", {"gpuEquivalents": {"guaranteed": 9}})).json()["warnings"][-1] == (
        "Tenant/a: 9 gpuEquivalents are guaranteed, but the nodes that NodePools leave to the tenant can deliver only 8 now")


def test_a_pool_and_its_guarantee_apply_together_without_a_false_warning(make_daemon):
    daemon = make_daemon(nodes(), stream(tenant("a", {})))
    answer = apply(daemon, pool(tenants=["a"]), tenant("a", {"gpuEquivalents@lab": {"guaranteed": 8}}))
    assert not [text for text in answer.json()["warnings"] if "@lab" in text]
    assert cli(daemon, "get", "node-pools").out.splitlines()[1].split() == ["lab", "a", "owner=lab"]
    assert "kind: NodePool" in cli(daemon, "export").out


@pytest.mark.parametrize("wrong", [
    *(tenant("a", {unit: {"ceiling": 1}}) for unit in (
        "gpuEquivalents@", "gpuEquivalents@Lab", "gpuEquivalents@lab/H100", "gpuEquivalents/@lab",
        "gpuEquivalents@a@b", "@lab")),
    pool(tenants=[]), pool(tenants=None), document("NodePool", "lab")])
def test_malformed_documents_are_refused(daemon, wrong):
    assert apply(daemon, wrong).status in (400, 422)


def test_doctor_drafts_a_pool_for_tainted_nodes(make_daemon):
    def findings() -> dict:
        return {one["id"]: one for one in cli(daemon, "doctor", "-o", "json").json()["findings"]}

    daemon = make_daemon(nodes(), stream(tenant("a", {})))
    draft = findings()["NodePoolNeeded"]["fix"].split("\n", 1)[1]
    draft = draft.replace("<name-1>", "lab").replace("<tenants that may use them>", "a")
    assert daemon.admin.post(f"{API}/apply", draft, "application/yaml").status == 200
    assert "NodePoolNeeded" not in findings()


@pytest.mark.parametrize("allowed, quota, code", [
    ("a", {}, "Fits"), ("b", {}, "NodePoolNotAllowed"), ("a", {"gpuEquivalents@lab": {"ceiling": 1}}, "QuotaExceeded")])
def test_a_dry_run_sees_pools(tmp_path, allowed: str, quota: dict, code: str) -> None:
    (tmp_path / "cluster.json").write_text(listed(labelled(shapes.cards("owned"), owner="lab"), shapes.namespace("a")))
    (tmp_path / "documents.yaml").write_text(stream(pool(tenants=[allowed]), tenant("a", quota), tenant("b", {})))
    report = ctl("dry-run", "--snapshot", tmp_path / "cluster.json", "--apply", tmp_path / "documents.yaml",
                 "-f", "-", "-o", "json", stdin=json.dumps(shapes.pod("p", {GPU: 2}, "a", priority=None))).out
    assert code in json.dumps(json.loads(report)["pods"])


@pytest.fixture(params=["SQLite", "PostgreSQL"])
def ledger_flags(request) -> Iterator[list[str]]:
    if request.param == "SQLite":
        yield []
        return
    with Postgres() as server:
        yield ["--ledger", server.database()]


def test_an_allocation_follows_its_node_across_a_restart(ledger_flags: list[str], world: World) -> None:
    world.api.create_all([*nodes(), shapes.namespace("a")])
    daemon = world.daemon(documents=stream(tenant("a", {"gpuEquivalents@lab": {"ceiling": 2}})),
                          args=ledger_flags).start()
    daemon.apply(stream(pool()))
    inside, outside = world.aside("inside", {GPU: 2}, ns="a"), world.aside("outside", ns="a")
    assert [daemon.bind(inside, "owned"), daemon.bind(outside, "general")] == ["", ""]
    daemon.stop()
    world.api.change("nodes", "owned", lambda node: node["metadata"]["labels"].update(owner="nobody"))
    world.api.change("nodes", "general", lambda node: node["metadata"]["labels"].update(owner="lab"))
    daemon.start()
    assert [daemon.allocation(pod).get("nodePool") for pod in (inside, outside)] == [None, "lab"]
    assert daemon.used("a", "gpuEquivalents@lab") == "1"
    eventually(lambda: "lab" in cli(daemon, "usage", "--by", "nodePool", "--from", "2020-01-01").out, "usage in lab")
    assert daemon.passes(world.aside("next", {GPU: 2}, ns="a"), ["general", "owned"]) == ["owned"]
    daemon.assert_settled()


def test_pools_show_a_tenant_no_other_tenants_name(make_daemon, tmp_path):
    """One pool is named after the tenant that owns it. The other is shared with that tenant."""
    write_tokens(tmp_path / "tokens", {"admin": ["shikiri:admins"], "lead": ["leads"]})
    waiting = shapes.pod("mine", {GPU: 1}, "a", nodeSelector={"owner": "lab"})
    daemon = make_daemon(
        [labelled(shapes.cards("owned"), owner="lab"), labelled(shapes.cards("both"), owner="both"),
         shapes.namespace("a"), waiting],
        stream(document("Tenant", "a", namespaces=["a"], admins={"groups": ["leads"]}), tenant("canary", {}),
               pool("canary-pool", tenants=["canary"]),
               document("NodePool", "shared", nodeSelector={"matchLabels": {"owner": "both"}}, tenants=["a", "canary"])),
        args=["--auth", "token", "--token-file", str(tmp_path / "tokens")])

    def read(user: str) -> dict[str, str]:
        return {path: daemon.admin.request("GET", API + path, headers=bearer(user)).text for path in (
            "/node-pools", "/node-pools/shared", "/export", "/nodes", "/nodes/owned", "/nodes/both", "/waiting",
            "/pods/a/mine/explanation", "/decisions", "/tenants/a/quota", "/audit", "/usage?from=2020-01-01&by=nodePool")}

    filtered = daemon.extender.post("/scheduler/v1/filter", shapes.args(waiting, ["owned"])).text
    assert "NodePoolNotAllowed" in filtered and "canary" not in filtered
    seen = read("lead")
    assert "NodePoolNotAllowed" in seen["/pods/a/mine/explanation"]
    assert json.loads(seen["/nodes/both"])["status"]["nodePool"] == "shared"
    assert {path: text for path, text in seen.items() if "canary" in text} == {}
    assert {path for path, text in read("admin").items() if "canary" in text} >= {
        "/node-pools", "/node-pools/shared", "/export", "/nodes", "/nodes/owned"}
