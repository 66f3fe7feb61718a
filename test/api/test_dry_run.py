"""Where would it go, over HTTP."""
import json
import select

import pytest

import shapes
from harness import API, problem
from test_callers import bearer, write_tokens


def plan(daemon, body, query="", content_type="application/json"):
    response = daemon.admin.post(f"{API}/dry-runs{query}", body, content_type)
    assert response.status == 200, response
    return response.json()


def test_pod(daemon):
    answer = plan(daemon, shapes.pod("web", {"nvidia.com/mig-2g.20gb": 1}))
    assert answer["verdict"] == "Fits" and answer["summary"]
    assert set(answer) >= {"verdict", "summary", "basis", "pods", "quota", "caveats"}
    assert answer["basis"]["ledgerSeq"] >= 0 and answer["basis"]["policy"].startswith("sha256:")
    assert answer["basis"]["inventoryAgeSeconds"] >= 0
    pod = answer["pods"][0]
    assert (pod["namespace"], pod["name"], pod["tenant"]) == ("vision-train", "web", "vision")
    assert pod["request"] == {"nvidia.com/mig-2g.20gb": 1}
    assert pod["verdict"] == "Fits" and pod["node"] == "gpu-mixed" and pod["code"] == ""
    assert pod["charge"]["gpuEquivalents"] == "0.286"
    nodes = {node["name"]: node for node in pod["nodes"]}
    assert sorted(nodes) == shapes.NODES
    assert nodes["gpu-mixed"]["fits"] is True and nodes["gpu-mixed"]["rank"] == 1
    assert nodes["gpu-cards"]["code"] == "ResourceNotOffered"
    assert nodes["gpu-cards"]["class"] == "Unresolvable"
    quota = next(q for q in answer["quota"] if q["unit"] == "gpuEquivalents")
    assert (quota["tenant"], quota["used"], quota["after"]) == ("vision", "0", "0.286")


def test_nothing_is_written(daemon):
    before = daemon.admin.get(API + "/allocations").json()
    for _ in range(3):
        answer = plan(daemon, shapes.pod("web", {"nvidia.com/gpu": 8}))
        assert answer["verdict"] == "Fits"
    assert daemon.admin.get(API + "/allocations").json() == before


def test_workload_in_order(daemon):
    answer = plan(daemon, shapes.deployment("web", 5, {"nvidia.com/mig-1g.10gb": 1}, "nlp"))
    assert [pod["name"] for pod in answer["pods"]] == [f"web-{i}" for i in range(5)]
    assert [pod["verdict"] for pod in answer["pods"]] == ["FitsByBorrowing"] * 4 + ["NoFit"]
    assert answer["verdict"] == "NoFit" and answer["pods"][4]["code"] == "SlicesBusy"


def test_no_replicas(daemon):
    answer = plan(daemon, shapes.deployment("web", 0, {"nvidia.com/gpu": 1}, "nlp"))
    assert answer["verdict"] == "Fits" and answer["pods"] == []


@pytest.mark.parametrize("query, namespace, verdict", [
    ("", "default", "Rejected"), ("?namespace=nlp", "nlp", "FitsByBorrowing"),
    ("?namespace=vision-serve", "vision-serve", "Fits"),
])
def test_namespace_is_filled_in(daemon, query, namespace, verdict):
    answer = plan(daemon, shapes.deployment("web", 1, {"nvidia.com/gpu": 1}), query)
    assert answer["pods"][0]["namespace"] == namespace and answer["verdict"] == verdict


def test_envelope(daemon):
    body = {"namespace": "nlp", "manifests": [shapes.deployment("a", 1, {"nvidia.com/gpu": 1})],
            "hypotheticalNodes": [{"like": "gpu-cards", "count": 2}],
            "options": {"maxNodes": 2, "allReasons": True}}
    answer = plan(daemon, body)
    assert answer["verdict"] == "FitsByBorrowing"
    assert len(answer["pods"][0]["nodes"]) == 2


def test_more_nodes_would_do(daemon):
    pods = [shapes.pod(f"p-{i}", {"nvidia.com/gpu": 8}, ns="nlp") for i in range(3)]
    envelope = {"manifests": pods}
    assert plan(daemon, envelope)["verdict"] == "NoFit"
    envelope["hypotheticalNodes"] = [{"like": "gpu-cards", "count": 2}]
    assert plan(daemon, envelope)["verdict"] == "FitsByBorrowing"


def test_unknown_example_node(daemon):
    body = {"manifests": [shapes.pod("a")], "hypotheticalNodes": [{"like": "nothing", "count": 1}]}
    answer = problem(daemon.admin.post(API + "/dry-runs", body), 404, "NotFound")
    assert answer["errors"][0]["pointer"] == "/hypotheticalNodes/0/like"


def test_yaml(daemon):
    text = """\
apiVersion: v1
kind: Pod
metadata: {name: a, namespace: nlp}
spec: {containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: 1}}}]}
---
apiVersion: batch/v1
kind: Job
metadata: {name: b, namespace: nlp}
spec:
  completions: 3
  parallelism: 2
  template:
    spec: {containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: "1"}}}]}
"""
    answer = plan(daemon, text, content_type="application/yaml")
    assert [pod["name"] for pod in answer["pods"]] == ["a", "b-0", "b-1"]
    assert daemon.admin.post(API + "/dry-runs", text).status == 400, "JSON was announced"


@pytest.mark.parametrize("resources, verdict, code", [
    ({"nvidia.com/gpu": "1500m"}, "Invalid", "InvalidRequest"),
    ({"nvidia.com/mig-0g.5gb": 1}, "Rejected", "ProfileUnknown"),
    ({"nvidia.com/gpu": 150}, "QuotaExceeded", "QuotaCeiling"),
    ({"nvidia.com/mig-7g.80gb": 1}, "NoFit", "ResourceNotOffered"),
])
def test_verdicts(daemon, resources, verdict, code):
    answer = plan(daemon, shapes.pod("a", resources))
    assert (answer["verdict"], answer["pods"][0]["code"]) == (verdict, code)


@pytest.mark.parametrize("body", ["", "{", "[]", "null", "1", "{}"])
def test_unreadable(daemon, body):
    assert daemon.admin.post(API + "/dry-runs", body).status in (400, 422)


@pytest.mark.parametrize("change", [
    {"kind": 7}, {"spec": []}, {"spec": {"containers": 7}},
])
def test_invalid(daemon, change):
    response = daemon.admin.post(API + "/dry-runs", {**shapes.pod("a"), **change})
    assert problem(response, response.status)["status"] in (400, 422)


def test_too_many_pods(daemon):
    response = daemon.admin.post(API + "/dry-runs", shapes.deployment("a", 1001, {"nvidia.com/gpu": 1}, "nlp"))
    problem(response, 413, "TooLarge")


def test_other_types(daemon):
    response = daemon.admin.post(API + "/dry-runs", json.dumps(shapes.pod("a")), "text/plain")
    problem(response, 415)


def test_same_question_same_answer(daemon):
    body = {"namespace": "nlp", "manifests": [shapes.deployment("a", 3, {"nvidia.com/gpu": 1})]}
    answers = [plan(daemon, body) for _ in range(5)]
    for answer in answers:
        del answer["basis"]["inventoryAgeSeconds"]
    assert all(answer == answers[0] for answer in answers)


# --- rules in force for this run only ---

OPEN = {"isolation": {"unmappedNamespace": "allow"}}
STRANGER = {"manifests": [shapes.pod("a", {"nvidia.com/gpu": 1}, ns="default")]}


def test_documents_for_this_run(make_daemon):
    admin = (one := make_daemon()).admin
    before = admin.get(API + "/export").body
    assert plan(one, STRANGER)["pods"][0]["code"] == "TenantUnknown"
    documents = [shapes.tenant("trial", ["default"], {"gpuEquivalents": {"guaranteed": 4}}),
                 {"apiVersion": "shikiri.dev/v1", "kind": "NodeFacts", "metadata": {"name": "fewer"},
                  "spec": {"nodeSelector": {"matchLabels": {"kubernetes.io/hostname": "gpu-disguised"}},
                           "product": shapes.A100, "cards": 8, "override": True}}]
    tried = plan(one, {**STRANGER, "documents": documents})
    assert (tried["verdict"], tried["pods"][0]["tenant"]) == ("Fits", "trial")
    assert admin.get(API + "/export").body == before and plan(one, STRANGER)["verdict"] == "Rejected"
    assert admin.post(API + "/apply", {"apiVersion": "v1", "kind": "List", "items": documents}).status == 200
    applied = plan(one, STRANGER)
    del tried["basis"], applied["basis"]
    assert tried == applied


@pytest.mark.parametrize("policy", [
    OPEN, {"apiVersion": "shikiri.dev/v1", "kind": "Policy", "metadata": {"name": "default"}, "spec": OPEN}])
def test_policy_for_this_run(daemon, policy):
    answer = plan(daemon, {**STRANGER, "policy": policy})
    assert answer["verdict"] == "FitsByBorrowing"
    whole = {"apiVersion": "shikiri.dev/v1", "kind": "Policy", "metadata": {"name": "default"}, "spec": OPEN}
    assert answer["basis"]["policy"] == daemon.admin.post(API + "/policy:validate", whole).json()["hash"]
    assert plan(daemon, STRANGER)["verdict"] == "Rejected"


@pytest.mark.parametrize("rules, pointer", [
    ({"documents": [shapes.tenant("thief", ["nlp"])]}, "Tenant/"),
    ({"documents": [{**shapes.tenant("x", []), "spec": {"colour": 1}}]}, "/documents/0/spec/colour"),
    ({"documents": {}}, "/documents"),
    ({"policy": {"colour": 1}}, "/policy/colour"),
    ({"policy": {"kind": "Policy"}}, "/policy/apiVersion"),
    ({"policy": []}, "/policy"),
])
def test_rules_that_cant_be(daemon, rules, pointer):
    answer = problem(daemon.admin.post(API + "/dry-runs", {**STRANGER, **rules}), 422, "InvalidDocument")
    assert answer["errors"][0]["pointer"].startswith(pointer)


def many(replicas):
    template = {"spec": shapes.pod("p", {"nvidia.com/gpu": 1})["spec"]}
    job = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "d", "namespace": "vision-train"},
           "spec": {"replicas": replicas, "template": template}}
    return {"manifests": [job], "options": {"maxNodes": 1000}}


@pytest.fixture
def large(make_daemon):
    return make_daemon([shapes.cards(f"cards-{i}") for i in range(2001)])


def test_one_question_stays_small(large):
    """Whatever is asked about, and however much of it."""
    refused = large.admin.post(API + "/dry-runs", many(1000))
    assert problem(refused, 413, "TooLarge")["detail"] == "more than 999 pods, for 2001 nodes"
    assert {len(pod["nodes"]) for pod in plan(large, many(100))["pods"]} == {500}
    assert {len(pod["nodes"]) for pod in plan(large, many(10))["pods"]} == {1000}


def test_probes_are_answered_before_long_dry_runs(large):
    body = json.dumps(many(300))
    asked = [large.admin.raw(timeout=300) for _ in range(5)]
    for raw in asked:
        raw.send(f"POST {API}/dry-runs HTTP/1.1\r\nHost: localhost\r\nContent-Length: {len(body)}\r\n\r\n{body}")
    assert large.admin.get("/livez").status == 200
    assert select.select([raw.sock for raw in asked], [], [], 0)[0] == []
    for raw in asked[2:]:  # their turn comes when they are gone
        raw.sock.close()
    assert [raw.read_response().status for raw in asked[:2]] == [200, 200]
    body = json.dumps(many(1))  # it may wait behind a dry run whose caller is gone
    last = large.admin.raw(timeout=300)
    last.send(f"POST {API}/dry-runs HTTP/1.1\r\nHost: localhost\r\nContent-Length: {len(body)}\r\n\r\n{body}")
    assert last.read_response().json()["verdict"] == "Fits"
    for raw in [*asked[:2], last]:
        raw.sock.close()


def test_users_take_turns(make_daemon, tmp_path):
    write_tokens(tmp_path / "tokens", {"mia": ["shikiri:auditors"], "eve": ["shikiri:auditors"]})
    daemon = make_daemon([shapes.cards(f"cards-{i}") for i in range(2001)],
                         args=["--auth", "token", "--token-file", str(tmp_path / "tokens")])
    body = json.dumps(many(200))
    head = f"POST {API}/dry-runs HTTP/1.1\r\nHost: localhost\r\nAuthorization: {bearer('mia')['Authorization']}\r\n"
    asked = [daemon.admin.raw() for _ in range(5)]
    for raw in asked:
        raw.send(f"{head}Content-Length: {len(body)}\r\n\r\n{body}")
    assert daemon.admin.request("POST", API + "/dry-runs", many(1), bearer("eve"), timeout=300).status == 200
    assert len(select.select([raw.sock for raw in asked], [], [], 0)[0]) < 5
    for raw in asked:
        raw.sock.close()
    # A dry run that has begun goes on without its caller, and would use up the time that the daemon has to stop.
    assert daemon.admin.request("POST", API + "/dry-runs", many(1), bearer("mia"), timeout=300).status == 200
