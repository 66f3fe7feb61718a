"""NodePools: access, quota, borrowing, storage, warnings and the CLI."""
import json

import pytest
import shapes
from harness import API
from test_cli import ctl
from town import labelled, tainted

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


def test_a_pool_and_its_guarantee_apply_together_without_a_false_warning(make_daemon):
    daemon = make_daemon(nodes(), stream(tenant("a", {})))
    answer = apply(daemon, pool(tenants=["a"]), tenant("a", {"gpuEquivalents@lab": {"guaranteed": 8}}))
    assert not [text for text in answer.json()["warnings"] if "@lab" in text]
    assert "lab" in cli(daemon, "get", "node-pools").out
    assert "kind: NodePool" in cli(daemon, "export").out


@pytest.mark.parametrize("wrong", [
    *(tenant("a", {unit: {"ceiling": 1}}) for unit in (
        "gpuEquivalents@", "gpuEquivalents@Lab", "gpuEquivalents@lab/H100", "gpuEquivalents/@lab",
        "gpuEquivalents@a@b", "@lab")),
    pool(tenants=[]), document("NodePool", "lab")])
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
