"""Every route of /openapi.json, asked as one tenant while another is full of words of its own.

Everything of the other one is called canary-something: none of it may come back but what was asked
for by name, and that in the words for what isn't there."""
import itertools
import json
import re
import time

import harness
import pytest
import shapes
from harness import API
from shapes import N
from test_callers import bearer, write_tokens

DOCUMENTS = """\
apiVersion: shikiri.dev/v1
kind: Tenant
metadata: {name: own}
spec:
  namespaces: [own-ns]
  namespaceSelector: {matchLabels: {own-team: own}}
  admins: {groups: [leads]}
  members: {groups: [members]}
  quota: {gpuEquivalents: {guaranteed: "8", ceiling: "16", lendable: "8"}}
---
apiVersion: shikiri.dev/v1
kind: Tenant
metadata: {name: canary-tenant, labels: {canary-key: canary-value}}
spec:
  displayName: canary-display
  trustDomain: canary-domain
  namespaces: [canary-ns]
  namespaceSelector: {matchLabels: {canary-team: canary-team}}
  members: {users: [canary-user], groups: [canary-group]}
  quota: {gpuEquivalents: {guaranteed: "0", ceiling: "61.803398"}}
---
apiVersion: shikiri.dev/v1
kind: TrustDomain
metadata: {name: canary-domain}
spec: {isolation: node}
---
apiVersion: shikiri.dev/v1
kind: Grant
metadata: {name: canary-grant}
spec: {tenant: canary-tenant, unit: gpuEquivalents, guaranteed: "0", ceiling: "1", until: "2099-01-01T00:00:00Z",
       reason: canary-reason}
"""
AMOUNTS = "61.803398|62.803398"
GROUPS = {"admin": ["shikiri:admins"], "lead": ["leads"], "member": ["members"], "stranger": []}
OTHERS = [role for role in GROUPS if role != "admin"]
EACH = 10  # of every role, so that nobody asks faster than he may
turns = itertools.count()


def ask(daemon, role, method, path, body=None, **headers):
    user = f"{role}-{next(turns) % EACH}"
    reply = daemon.admin.request(method, path, body, {**bearer(user), **headers})
    assert reply.status != 429
    return reply


def town():
    nodes = [shapes.cards(name) for name in ("cards-a", "cards-b", "cards-c")]
    nodes[0]["metadata"]["labels"]["team"] = "canary-label"
    return [*nodes, shapes.time_sliced("shared"), shapes.namespace("own-ns"), shapes.namespace("canary-ns"),
            shapes.namespace("canary-selected", **{"canary-team": "canary-team"}),
            shapes.namespace("canary-unmapped"),
            shapes.namespace("torn", **{"canary-team": "canary-team", "own-team": "own"})]


def place(daemon, pod, node):
    assert ask(daemon, "admin", "POST", API + "/emulate/pods", pod).status == 201
    if node:
        reply = daemon.extender.post("/scheduler/v1/bind", shapes.binding(pod, node)).json()
        assert reply["Error"] == "", reply
    else:
        daemon.extender.post("/scheduler/v1/filter", shapes.args(pod, ["cards-a", "cards-b", "cards-c", "shared"]))


def change(daemon):
    """What the audit has to tell."""
    for path in ("/nodes/shared:cordon-gpu", "/nodes/shared:uncordon-gpu"):
        assert ask(daemon, "admin", "POST", f"{API}{path}?reason=canary-reason", b"").status == 200
    for tenant in ("canary-tenant", "own"):
        reply = ask(daemon, "admin", "PATCH", f"{API}/tenants/{tenant}?reason={tenant}-reason",
                    {"spec": {"displayName": f"{tenant}-display"}},
                    **{"If-Match": "*", "Content-Type": "application/merge-patch+json"})
        assert reply.status == 200, reply


@pytest.fixture(scope="module")
def daemon(tmp_path_factory):
    directory = tmp_path_factory.mktemp("privacy")
    write_tokens(directory / "tokens", {f"{role}-{i}": groups for role, groups in GROUPS.items() for i in range(EACH)})
    one = harness.Daemon(directory, town(), DOCUMENTS,
                         args=["--auth", "token", "--token-file", str(directory / "tokens")]).start()
    place(one, shapes.pod("canary-evicted", {N + "gpu.shared": 1}, "canary-ns", uid="canary-uid-e"), "shared")
    assert ask(one, "admin", "POST", API + "/allocations/canary-uid-e:evict?reason=canary-reason", b"").status == 200
    for i, node in enumerate(["cards-a", "cards-b", "cards-c", None]):
        place(one, shapes.pod(f"canary-pod-{i}", {N + "gpu": 8}, "canary-ns", uid=f"canary-uid-{i}"), node)
    place(one, shapes.pod("canary-share", {N + "gpu.shared": 1}, "canary-ns", uid="canary-uid-s"), "shared")
    place(one, shapes.pod("canary-stray", {N + "gpu.shared": 1}, "canary-unmapped", nodeName="shared"), None)
    place(one, shapes.pod("owed", {N + "gpu": 8}, "own-ns", uid="own-uid"), None)
    place(one, shapes.pod("soft", {N + "gpu.shared": 1}, "own-ns", uid="own-uid-s"), None)
    change(one)
    end = time.monotonic() + 20
    while not ask(one, "admin", "GET", API + "/reclaims").json()["items"]:
        assert time.monotonic() < end, "nothing is taken back"
        time.sleep(0.05)
    yield one
    one.stop()


PATHS = {
    "tenant": ["own", "canary-tenant"], "domain": ["canary-domain"], "grant": ["canary-grant"],
    "namespace": ["own-ns", "canary-ns", "canary-selected", "torn"], "node": ["cards-a", "shared"],
    "uid": ["own-uid", "canary-uid-0"], "name": ["owed", "soft", "canary-pod-0", "canary-pod-3", "canary-evicted"],
}
QUERIES = {
    "tenant": ["own", "canary-tenant"], "namespace": ["own-ns", "canary-ns"], "since": ["2020-01-01"],
    "from": ["2020-01-01"], "by": ["tenant,namespace,model,profile,class", "workload,pod,day"],
    "limit": ["1", "many"],
    "labelSelector": ["team=canary-label", "canary-key=canary-value", "a=("], "dryRun": ["All"], "prune": ["true"],
}
PODS = [shapes.pod("mine", {N + "gpu": 1}, "own-ns"), shapes.pod("soft", {N + "gpu.shared": 1}, "own-ns"),
        shapes.pod("canary-pod-0", {N + "gpu": 1}, "canary-ns"), shapes.pod("any", {N + "gpu": 1}, "canary-selected"),
        shapes.pod("any", {N + "gpu": 1}, "torn")]
RULES = {"manifests": [], "policy": {"isolation": {"unmappedNamespace": "allow"}}}
BODIES = [b"", json.dumps(RULES).encode(), b"{}", b'{"spec": {"namespaces": ["own-ns", "canary-ns"], "trustDomain": "canary-domain"}}',
          *(json.dumps(pod).encode() for pod in PODS), DOCUMENTS.split("---")[0].encode()]


def expand(path, values):
    """The path with each value of its first parameter, and so on."""
    match = re.search(r"\{(\w+)\}", path)
    if not match:
        return [path]
    return [one for value in values.get(match[1], ["any"])
            for one in expand(path.replace(match[0], value, 1), values)]


def questions(daemon, method):
    """(pattern, path) for all that the daemon says it answers, bare and with each parameter."""
    decisions = ask(daemon, "admin", "GET", API + "/decisions").json()["items"]
    values = {**PATHS, "decision": [one["id"] for one in decisions]}
    for pattern, item in ask(daemon, "admin", "GET", "/openapi.json").json()["paths"].items():
        if method not in item:
            continue
        names = [one["name"] for one in item[method]["parameters"] if one["in"] == "query"]
        queries = [f"?{name}={value}" for name in names for value in QUERIES.get(name, ["canary"])]
        for path in expand(pattern, values):
            yield from ((pattern, path + query) for query in ["", *queries])


def leaks(reply, asked):
    """Words of the other tenant that weren't in the question."""
    text = reply.text + repr([value for name, value in reply.headers if name != "X-Request-Id"])
    text = re.sub(r'\\"([^"\\]+)\\"', lambda quoted: "" if quoted[1] in asked else quoted[0], text)
    return re.findall(rf"canary[\w-]*|{AMOUNTS}", text)


def leaking(daemon, role):
    found = {}
    for pattern, path in questions(daemon, "get"):
        words = leaks(ask(daemon, role, "GET", path), path)
        if words:
            found.setdefault(pattern.removeprefix(API), (path, words))
    return found


@pytest.mark.parametrize("role", OTHERS)
def test_no_answer_tells_of_others(daemon, role):
    assert leaking(daemon, role) == {}


def test_the_words_are_there_for_who_may_see_them(daemon):
    assert set(leaking(daemon, "admin")) >= {
        "/tenants", "/tenants/{tenant}", "/tenants/{tenant}/quota", "/quotas", "/trust-domains", "/grants",
        "/namespaces/{namespace}/tenant", "/nodes", "/nodes/{node}", "/allocations", "/allocations/{uid}", "/reclaims",
        "/waiting", "/pods/{namespace}/{name}/explanation", "/audit", "/usage", "/export", "/metrics", "/decisions",
        "/decisions/{decision}", "/workloads", "/evictions"}


def documents(daemon):
    """Without what a tenant's admin may well change."""
    return ask(daemon, "admin", "GET", API + "/export").text.replace('"displayName":"own-display",', "")


@pytest.mark.parametrize("role", OTHERS)
@pytest.mark.parametrize("method", ["post", "put", "patch", "delete"])
def test_no_refusal_tells_of_others(daemon, role, method):
    """Nor does anything change: what could isn't theirs, or a dry run."""
    before = documents(daemon)
    for pattern, path in questions(daemon, method):
        for body in BODIES:
            kind = "application/merge-patch+json" if method == "patch" else "application/yaml"
            reply = ask(daemon, role, method.upper(), path, body, **{"Content-Type": kind, "If-Match": "*"})
            assert leaks(reply, path + body.decode()) == [], f"{method} {path} {body}: {reply}"
    assert documents(daemon) == before


def test_warnings_speak_of_everybody(daemon):
    def edit(role):
        return ask(daemon, role, "PATCH", API + "/tenants/own?dryRun=All", {"spec": {"displayName": "Own"}},
                   **{"If-Match": "*", "Content-Type": "application/merge-patch+json"}).json()
    assert edit("admin")["warnings"] and "warnings" not in edit("lead")


@pytest.mark.parametrize("path", ["/allocations?tenant=canary-tenant", "/allocations?namespace=canary-ns",
                                  "/waiting?tenant=canary-tenant", "/nodes?labelSelector=team%3Dcanary-label",
                                  "/tenants?labelSelector=canary-key%3Dcanary-value", "/audit?tenant=canary-tenant"])
def test_filters_find_nothing_of_others(daemon, path):
    assert ask(daemon, "admin", "GET", API + path).json()["items"] != []
    assert ask(daemon, "lead", "GET", API + path).json()["items"] == []


def test_own_side_of_a_reclaim(daemon):
    plan, = ask(daemon, "lead", "GET", API + "/reclaims").json()["items"]
    assert plan["pod"] == "own-ns/owed"
    assert plan["victims"] == [{"namespace": "", "name": "", "tenant": "others", "why": "uses borrowed GPUs"}]
    assert ask(daemon, "stranger", "GET", API + "/reclaims").json()["items"] == []


def test_a_node_shows_that_others_hold_it(daemon):
    node = ask(daemon, "lead", "GET", API + "/nodes/cards-a").json()
    assert [pool["owner"] for pool in node["status"]["pools"]] == ["others"]
    assert ask(daemon, "stranger", "GET", API + "/nodes").json()["items"] == []
    assert ask(daemon, "stranger", "GET", API + "/nodes/cards-a").status == 404


def test_own_side_of_the_rest(daemon):
    """So that none of it is empty."""
    def names(path, key="name"):
        return {item[key] for item in ask(daemon, "member", "GET", API + path).json()["items"]}
    assert names("/waiting") == names("/workloads") == {"owed", "soft"}
    assert ask(daemon, "member", "GET", API + "/pods/canary-ns/canary-evicted/explanation").status == 404
    assert names("/audit", "reason") == {"", "own-reason"}
    assert ask(daemon, "member", "GET", API + "/pods/own-ns/soft/explanation").json()["code"] == "TrustBoundary"


def test_dry_runs_are_for_own_pods(daemon):
    report = ask(daemon, "member", "POST", API + "/dry-runs", PODS[0]).json()
    assert report["pods"][0]["tenant"] == "own" and report["quota"]
    harness.problem(ask(daemon, "member", "POST", API + "/dry-runs", PODS[2]), 404, "NotFound")


def test_rules_are_tried_by_who_may_make_them(daemon):
    own = RULES | {"manifests": [PODS[0]]}
    assert ask(daemon, "admin", "POST", API + "/dry-runs", own).status == 200
    for role in OTHERS:
        harness.problem(ask(daemon, role, "POST", API + "/dry-runs", own), 403, "Forbidden")
