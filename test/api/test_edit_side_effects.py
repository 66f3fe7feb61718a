"""An edit warns of the nodes that it closes, the guarantees that it voids and the ceilings that pods then exceed."""
import json

import pytest

import shapes
from fakeapi.store import CUSTOM_KINDS
from harness import API
from live import GPU, eventually
from test_cli import ctl
from test_live_resources import create, install_crd, resource, start
from test_moves import set_policy
from test_usable_guarantees import owner, pod, tenant
from town import listed

UNIT = GPU + "/H100"


def selector(*nodes):
    return {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": list(nodes)}]}


def facts(name, *nodes, **spec):
    return resource(name, "NodeFacts", nodeSelector=selector(*nodes), **spec)


def pool(name, *nodes, **spec):
    return resource(name, "NodePool", nodeSelector=selector(*nodes), **spec)


def grant(to, unit, **spec):
    return resource("more", "Grant", tenant=to, unit=unit, until="2099-01-01T00:00:00Z", reason="r", **spec)


def guest(ceiling, unit="gpuEquivalents", **spec):
    return tenant("guest", {unit: {"ceiling": ceiling}}, **spec)


def cluster():
    return [shapes.cards("n1"), shapes.cards("n2"), pod("guest", "sweep", 8, "n1")]


def site(*documents):
    """A later document replaces an earlier one of the same kind and name."""
    everything = [owner("lab", 8, unit=UNIT), tenant("guest"), *documents]
    return listed(*{(one["kind"], one["metadata"]["name"]): one for one in everything}.values())


def about_gpus(warnings):
    return [text for text in warnings if "can bypass" not in text]


TYPO = facts("typo", "n2", product="NVIDIA-H100")
WIDE = pool("wide", "n1", "n2", tenants=["guest"])
OVERLAP = [pool("a", "n1"), pool("b", "n1")]
CLOSED = "NodeFacts/typo: no GPU pod can start on node n2 (NodeInconsistent): NodeFacts typo and the node's labels disagree about product"
VOID = f"Tenant/lab: 8 {UNIT} are guaranteed, but the nodes that it may use have only 0"
ABOVE = "Tenant/guest: running pods use 8 gpuEquivalents, which is above its ceiling of 4: guest/sweep"
EDITS = {
    "facts close a node": ([], [TYPO], [CLOSED]),
    "facts close all nodes": ([owner("lab", 12)], [owner("lab", 12), facts("typo", "n1", "n2", cards=4)],
                              ["nodes n1, n2 (NodeInconsistent); on n1:", "add up to 12, and the cluster has 8"]),
    "facts stay wrong": ([TYPO], [facts("typo", "n2", product="H100")], [CLOSED]),
    "facts are corrected": ([TYPO], [facts("typo", "n2", product=shapes.H100)], []),
    "correct facts beside wrong ones": ([TYPO], [TYPO, facts("right", "n1", "n2", cards=8)], []),
    "facts disagree": ([facts("b", "n2", cards=8)], [facts("a", "n2", cards=4), facts("b", "n2", cards=8)], ["NodeFacts/a: no", "NodeFacts/b: no"]),
    "a pool voids a guarantee": ([], [WIDE], [VOID]),
    "a pool leaves enough": ([], [pool("half", "n1", tenants=["guest"])], []),
    "a pool and a guarantee": ([], [WIDE, owner("lab", 6, unit=UNIT)], ["leave to the tenant can deliver only 0 now"]),
    "a new pool is full": ([], [pool("p", "n1"), owner("lab", 8, unit=UNIT + "@p")], ["the pool can deliver only 0 now"]),
    "a grant exceeds the open nodes": ([pool("p", "n1", tenants=["guest"])], [pool("p", "n1", tenants=["guest"]), grant("lab", UNIT, guaranteed=2)],
                                       ["the nodes that it may use have only 8"]),
    "an older void guarantee": ([WIDE], [WIDE, facts("right", "n1", cards=8)], []),
    "an older overlap": (OVERLAP, [*OVERLAP, pool("c", "n2"), facts("right", "n1", cards=8)], []),
    "a second overlap": (OVERLAP, [*OVERLAP, pool("c", "n2"), pool("d", "n2")], ["c and d both select node n2"]),
    "a lower ceiling": ([], [guest(4)], [ABOVE]),
    "a ceiling at the usage": ([], [guest(8)], []),
    "its own older excess": ([guest(4)], [guest(4, weight=2)], [ABOVE]),
    "another's older excess": ([guest(4)], [guest(4), pool("p", "n1")], []),
    "a deleted grant": ([guest(4), grant("guest", "gpuEquivalents", ceiling=8)], [guest(4)], [ABOVE]),
    "pods enter a pool": ([guest(4, UNIT + "@p"), pool("p", "n2")], [guest(4, UNIT + "@p"), pool("p", "n1")], ["@p, which is above"]),
}


@pytest.mark.parametrize("before, after, texts", EDITS.values(), ids=EDITS)
def test_the_preview_and_the_edit_warn_of_what_the_edit_causes(make_daemon, before, after, texts):
    daemon = make_daemon(cluster(), site(*before))
    nodes = daemon.admin.get(API + "/nodes").json()["items"]
    preview = about_gpus(daemon.admin.post(API + "/apply?prune=true&dryRun=All", site(*after)).json()["warnings"])
    assert len(preview) == len(texts) and all(text in found for text, found in zip(texts, preview, strict=True)), preview
    assert daemon.admin.get(API + "/nodes").json()["items"] == nodes
    assert about_gpus(daemon.admin.post(API + "/apply?prune=true", site(*after)).json()["warnings"]) == preview


def test_a_deletion_names_the_nodes_that_needed_the_facts(make_daemon):
    names = [f"bare-{i:02}" for i in range(12)]
    daemon = make_daemon([shapes.node(name, {GPU: 8}, {}) for name in ["always-closed", *names]],
                         site(facts("bare", *names, product=shapes.H100, cards=8)))
    for flags in (["--dry-run"], []):
        result = ctl("delete", "node-facts", "bare", *flags, server=daemon.admin.url)
        assert f"after this edit, no GPU pod can start on nodes {', '.join(names[:10])} and 2 more" in result.err
        assert "add up to 8, and the cluster has 0" in result.err


def test_edits_of_one_document_warn(make_daemon):
    daemon = make_daemon(cluster(), site(pool("p", "n2"), owner("lab", 8, unit=UNIT + "@p")))
    for flags in (["--dry-run"], []):
        assert ABOVE in ctl("set", "quota", "guest", "--unit", "gpuEquivalents", "--ceiling", "4", *flags, server=daemon.admin.url).err
        assert "add up to 8, and the pool has 0" in ctl("delete", "node-pool", "p", *flags, server=daemon.admin.url).err


def test_a_trust_domain_warns_of_the_guarantees_that_its_isolation_voids(make_daemon):
    daemon = make_daemon(cluster(), site(owner("lab", 4, unit=UNIT, trustDomain="d"), owner("guest", 12, unit=UNIT)))
    answer = daemon.admin.post(API + "/apply", resource("d", "TrustDomain", isolation="node"))
    assert "need at least 3 nodes" in answer.text


def test_a_policy_warns_of_the_guarantees_that_it_voids(make_daemon):
    daemon = make_daemon(cluster(), site(owner("lab", 12)))
    for query in ("?dryRun=All", ""):
        assert set_policy(daemon, query, units={"modelFactors": {shapes.H100: "0.5"}})["warnings"] == [
            "the guarantees in gpuEquivalents add up to 12, and the cluster has 8"]


def test_custom_resources_have_the_warnings_in_their_status(world):
    def conditions(plural, name):
        return json.dumps(world.api.get(plural, name).get("status", {}).get("conditions"))

    for plural in CUSTOM_KINDS:
        install_crd(world, plural)
    world.running("train", "cards-a", {GPU: 8}, "nlp")
    create(world, "nlp", **owner("nlp", 4, unit=UNIT + "/whole", ceiling=4)["spec"])
    start(world)
    create(world, "typo", "NodeFacts", nodeSelector=selector("cards-b"), cards=4)
    create(world, "wide", "NodePool", nodeSelector=selector("cards-a", "cards-c"), tenants=["other"])
    eventually(lambda: "no GPU pod can start on node cards-b" in conditions("nodefacts", "typo"), "the closed node")
    eventually(lambda: "may use have only 0" in conditions("tenants", "nlp"), lambda: conditions("tenants", "nlp"))
    assert "above its ceiling of 4" in conditions("tenants", "nlp")
    world.api.change("nodes", "cards-b", lambda node: node["metadata"]["labels"].update({"kubernetes.io/hostname": "other"}))
    eventually(lambda: "Warning" not in conditions("nodefacts", "typo"), "the warning ends with its cause")
