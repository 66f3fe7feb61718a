"""What /openapi.json says of answers is true of them."""
import json
import random
import re
from fnmatch import fnmatch

import pytest

import shapes
from harness import API, ROOT
from schema import Schemas
from test_callers import PEOPLE, write_tokens

DOCUMENTS = shapes.DOCUMENTS + """\
---
apiVersion: shikiri.dev/v1
kind: PriorityBand
metadata: {name: serving, labels: {a: b}}
spec: {minPriority: 5, maxPriority: 9, mayBorrow: false, reclaimable: false, minRuntime: 1m, maxRuntime: 1h, preempts: []}
---
apiVersion: shikiri.dev/v1
kind: Grant
metadata: {name: demo}
spec: {tenant: vision, unit: gpuEquivalents, guaranteed: 1, ceiling: 2, until: "2036-12-24T18:00:00Z", reason: demo}
---
apiVersion: shikiri.dev/v1
kind: NodePool
metadata: {name: lab}
spec: {nodeSelector: {matchLabels: {pool: a}}, tenants: [vision]}
---
apiVersion: shikiri.dev/v1
kind: MigPool
metadata: {name: lab}
spec: {nodeSelector: {matchLabels: {pool: a}}, layouts: {whole: {nvidia.com/gpu: 8}}, drainTimeout: 1m, applyTimeout: 1m}
---
apiVersion: shikiri.dev/v1
kind: NodeFacts
metadata: {name: lab}
spec: {nodeSelector: {matchExpressions: [{key: pool, operator: In, values: [a, b]}]}, product: NVIDIA-A100-SXM4-80GB,
       cards: 8, replicas: 1, sharing: none, migProfiles: {1g.10gb: 7}, override: true}
---
apiVersion: shikiri.dev/v1
kind: Tenant
metadata: {name: whole}
spec: {displayName: All of it, trustDomain: research, namespaces: [w], isolation: card, podIsolation: node,
       admins: {users: [ada]}, members: {groups: [lab]}, budget: {gpuHours: "10", period: week},
       maxPriority: 9, suspended: true, namespaceSelector: {matchLabels: {shikiri.dev/team: w}},
       quota: {gpuEquivalents: {ceiling: unlimited}, memoryGiB: {guaranteed: 3, ceiling: 4, lendable: 1}}}
"""
CHANGES = {"tenant": {"spec": {"suspended": True}}, "domain": {"spec": {"isolation": "node"}},
           "band": {"spec": {"mayBorrow": True}}, "grant": {"spec": {"reason": "more"}},
           "facts": {"spec": {"cards": 4}}, "pool": {"spec": {"minDwell": "1h"}}}


@pytest.fixture(scope="module")
def lab(tmp_path_factory):
    from harness import Daemon
    one = Daemon(tmp_path_factory.mktemp("daemon"), shapes.CLUSTER,
                 DOCUMENTS).start()
    yield one
    one.stop()


@pytest.fixture(scope="module")
def document(lab):
    response = lab.admin.get("/openapi.json")
    assert response.status == 200 and response.json()["openapi"] == "3.1.0"
    return response.json()


def fits(document, path, method, response):
    answers = document["paths"][path][method]["responses"]
    answer = answers.get(str(response.status)) or answers["default"]
    assert not response.header("ETag") or "ETag" in answer.get("headers", {}), (method, path)
    if "content" not in answer:
        assert response.body == b""
        return
    media_type = response.header("Content-Type").partition(";")[0]
    (schema,) = [one["schema"] for pattern, one in answer["content"].items() if fnmatch(media_type, pattern)]
    body = response.json() if media_type.endswith("json") else response.body.decode(errors="replace")
    assert Schemas(document).faults(schema, body) == [], (method, path)


def described(document, method):
    """The paths of documents that have this method."""
    return [path for path, operations in document["paths"].items() if method in operations
            and re.match(API + "/(tenants|quotas|trust-domains|priority-bands|grants|node-facts|mig-pools|node-pools)", path)]


def all_operations(document):
    return [(path, method, operation) for path, ways in document["paths"].items() for method, operation in ways.items()]


def send_required(daemon, operation, method, target, body=b""):
    """Sends only the headers and query parameters that the operation requires, as a generated client does."""
    required = [one for one in operation["parameters"] if one["required"]]
    headers = {one["name"]: "*" for one in required if one["in"] == "header"}
    query = "&".join(f"{one['name']}=test" for one in required if one["in"] == "query")
    if body:
        headers["Content-Type"] = next(iter(operation["requestBody"]["content"]))
    else:
        assert not operation.get("requestBody", {}).get("required"), target
    return daemon.admin.request(method.upper(), target + "?" * bool(query) + query, body, headers)


def test_operation_ids_are_unique_and_never_change(document):
    lines = (ROOT / "test/api/operation_ids.txt").read_text().splitlines()
    pinned = [line.split() for line in lines if not line.startswith("#")]
    assert sorted(pinned) == sorted([one["operationId"], *one["tags"], method.upper(), path]
                                    for path, method, one in all_operations(document))
    assert len({row[0] for row in pinned}) == len(pinned)


def test_tenants_quotas_and_dry_runs_come_first(document):
    tags = [tag["name"] for tag in document["tags"]]
    assert tags[:3] == ["tenants", "quotas", "dry-runs"]
    assert list(dict.fromkeys(one["tags"][0] for _, _, one in all_operations(document))) == tags


def test_security_is_declared_where_a_token_is_needed(make_daemon, document, tmp_path):
    write_tokens(tmp_path / "tokens", PEOPLE)
    daemon = make_daemon(args=["--auth", "token", "--token-file", str(tmp_path / "tokens")])
    assert document["components"]["securitySchemes"]["bearerToken"]["scheme"] == "bearer"
    for path, method, operation in all_operations(document):
        status = daemon.admin.request(method.upper(), re.sub(r"{\w+}", "x", path), b"").status
        assert operation["security"] == ([{"bearerToken": []}] if status == 401 else []), (method, path, status)


def test_examples_work(make_daemon, document):
    daemon = make_daemon([shapes.cards("gpu"), shapes.namespace("team-a")], json.dumps(shapes.tenant("a", ["team-a"])))
    results = {}
    for path, method, operation in all_operations(document):
        for content in operation.get("requestBody", {}).get("content", {}).values():
            if "example" in content:
                response = send_required(daemon, operation, method, path.format(tenant="a"), content["example"])
                assert response.status == 200, response
                results[operation["operationId"]] = response.json()
    assert results["patchQuota"]["spec"]["gpuEquivalents"]["ceiling"] == "16"
    assert results["createDryRun"]["verdict"] == "Fits"


@pytest.mark.parametrize("action", ["evict", "release"])
def test_a_required_reason_is_declared(lab, document, action):
    path = API + "/allocations/{uid}:" + action
    assert lab.admin.post(path.format(uid="none")).status == 400
    assert send_required(lab, document["paths"][path]["post"], "post", path.format(uid="none")).status == 404


def objects_in(value):
    if isinstance(value, dict):
        yield value
    for part in value.values() if isinstance(value, dict) else value if isinstance(value, list) else []:
        yield from objects_in(part)


def test_an_undeclared_field_is_found_at_any_depth(lab, document):
    pod = shapes.pod("p", {"nvidia.com/gpu": 1}, "vision-train")
    for name, response in (("DryRun", lab.admin.post(API + "/dry-runs", pod)), ("Usage", lab.admin.get(API + "/usage")),
                           ("Node", lab.admin.get(API + "/nodes/gpu-cards"))):
        schema, body = document["components"]["schemas"][name], response.json()
        assert Schemas(document).faults(schema, body) == []
        for part in objects_in(body):
            part["surprise"] = None
            assert Schemas(document).faults(schema, body), (name, part)
            del part["surprise"]


def test_schemas_with_required_fields_are_open(document):
    strict = [one for one in objects_in(document["components"]["schemas"]) if "required" in one]
    assert strict and all(one.get("additionalProperties") == {} for one in strict)


def test_no_field_is_declared_twice():
    def check_keys(pairs):
        assert [key for key, _ in pairs] == list(dict(pairs))

    json.loads((ROOT / "src/http/schemas.json").read_text(), object_pairs_hook=check_keys)


def test_every_reference_resolves(document):
    names = re.findall(r'"#/components/schemas/([^"]*)"', json.dumps(document))
    assert set(names) <= set(document["components"]["schemas"])


def test_successful_responses_are_described(make_daemon, document, tmp_path):
    daemon = make_daemon(documents=DOCUMENTS)
    bound, pending = (shapes.pod(name, {"nvidia.com/gpu": n}, "nlp") for name, n in (("bound", 1), ("pending", 99)))
    values = {"tenant": "vision", "domain": "research", "band": "serving", "grant": "demo", "facts": "lab", "pool": "lab",
              "namespace": "nlp", "name": "pending", "node": "gpu-cards", "file": "app.js",
              "uid": bound["metadata"]["uid"]}

    def call(method, path, body=b""):
        response = send_required(daemon, document["paths"][path][method], method, path.format(**values), body)
        assert response.status < 400, (path, response)
        fits(document, path, method, response)
        return response

    for pod in (bound, pending):
        call("post", API + "/emulate/pods", pod)
        daemon.extender.post("/scheduler/v1/filter", {"Pod": pod, "NodeNames": ["gpu-cards"]})
    daemon.extender.post("/scheduler/v1/bind", shapes.binding(bound, "gpu-cards"))
    values["decision"] = call("get", API + "/decisions").json()["items"][0]["id"]
    read = {path: call("get", path).body for path, operations in document["paths"].items() if "get" in operations}
    values["name"] = "bound"
    call("get", API + "/pods/{namespace}/{name}/explanation")
    for path in ("/ui/links", "/ui/session", API + "/nodes/{node}:cordon-gpu", API + "/decisions/{decision}:replay"):
        call("post", path)
    call("post", API + "/apply", read[API + "/export"])
    call("post", API + "/dry-runs", pending)
    call("post", API + "/policy:validate", read[API + "/policy"])
    call("post", API + "/ledger:backup", {"path": str(tmp_path / "backup.db")})
    call("post", API + "/ledger:download")
    call("put", API + "/policy", read[API + "/policy"])
    call("put", API + "/tenants/{tenant}/quota", read[API + "/tenants/{tenant}/quota"])
    call("patch", API + "/tenants/{tenant}", CHANGES["tenant"])
    for path in ("/ui/session", API + "/grants/{grant}", API + "/emulate/pods/{namespace}/{name}"):
        call("delete", path)


def test_lists_and_objects(lab, document):
    paths = described(document, "get")
    assert len(paths) >= 12
    for path in paths:
        if "{" in path:
            continue
        response = lab.admin.get(path)
        assert response.json()["items"], path
        fits(document, path, "get", response)
        one = next((p for p in paths if p.startswith(path + "/{") and p.endswith("}")), None)
        for item in response.json()["items"] if one else []:
            name = item["metadata"]["name"]
            fits(document, one, "get", lab.admin.get(f"{path}/{name}"))


def test_edits(lab, document):
    for path in described(document, "patch"):
        lists, _, name = path.partition("/{")
        if not name.endswith("}"):
            continue
        item = lab.admin.get(lists).json()["items"][0]["metadata"]["name"]
        change = {"spec": {"tenants": ["vision"]}} if lists.endswith("node-pools") else CHANGES[name[:-1]]
        response = lab.admin.patch(f"{lists}/{item}", change, {"If-Match": "*"})
        assert response.status == 200, response
        fits(document, path, "patch", response)


@pytest.mark.parametrize("headers, body", [({}, {}), ({"If-Match": '"1"'}, {}),
                                           ({"If-Match": "*"}, {"spec": {"colour": 1}})])
def test_problems(lab, document, headers, body):
    response = lab.admin.patch(API + "/tenants/vision", body, headers)
    assert response.status >= 400
    fits(document, API + "/tenants/{tenant}", "patch", response)


WORDS = ["", "*", "vision", "gpu-cards", "research", "demo", "0", "-1", "18446744073709551616", "All", "a=b,c in (d)",
         "%00", "..", "2026-12-01", "\u00e9\u4ed5\u5207", "x" * 300, "tenant,model", "true", "null"]


def anything(dice, deep=3):
    """A JSON value of any kind, with keys that documents have."""
    keys = ["spec", "metadata", "name", "quota", "namespaces", "gpuEquivalents", "ceiling", "kind", "apiVersion",
            "budget", "members", "users", "manifests", "policy", "documents", "until", "items", "preempts"]
    kind = dice.randrange(7 if deep else 4)
    if kind > 4:
        return {dice.choice(keys): anything(dice, deep - 1) for _ in range(dice.randrange(5))}
    if kind == 4:
        return [anything(dice, deep - 1) for _ in range(dice.randrange(4))]
    return [dice.choice(WORDS), dice.choice([0, -1, 2**63, 1.5]), None, dice.random() < 0.5][kind]


def spoil(dice, value):
    """The same with something else in one place."""
    if isinstance(value, dict) and value and dice.random() < 0.8:
        key = dice.choice(sorted(value))
        return {**value, key: spoil(dice, value[key])}
    return anything(dice)


def quote(word):
    return "".join(c if c.isascii() and (c.isalnum() or c in "-._%") else "".join(f"%{b:02x}" for b in c.encode())
                   for c in word)


@pytest.mark.parametrize("seed", range(8))
def test_anything_is_answered_as_documented(lab, document, seed):
    dice = random.Random(seed)
    objects = [item for path in described(document, "get") if "{" not in path
               for item in lab.admin.get(path).json()["items"]]
    operations = [(path, method) for path, ways in document["paths"].items() for method in ways
                  if method != "parameters"]
    for _ in range(400):
        path, method = dice.choice(operations)
        operation = document["paths"][path][method]
        names = [one["name"] for one in operation.get("parameters", []) if one["in"] == "query"] + ["other"]
        query = "&".join(f"{dice.choice(names)}={quote(dice.choice(WORDS))}" for _ in range(dice.randrange(3)))
        target = re.sub(r"{\w+}", lambda _: quote(dice.choice(WORDS)) or "x", path) + "?" * bool(query) + query
        headers = {"If-Match": dice.choice(["*", '"1"', "W/1"])} if dice.random() < 0.7 else {}
        types = sorted(operation.get("requestBody", {}).get("content", {}))
        headers["Content-Type"] = dice.choice(types * 4 + ["application/json"])
        body = None if method == "get" else json.dumps(
            spoil(dice, dice.choice(objects)) if dice.random() < 0.7 else anything(dice)).encode()
        response = lab.admin.request(method.upper(), target, body, headers)
        answers = operation["responses"]
        assert response.status < 500 and (str(response.status) in answers or "default" in answers), (target, response)
        fits(document, path, method, response)
