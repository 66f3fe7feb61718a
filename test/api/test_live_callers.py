"""Callers whom the API server knows: whose token it is, and what they may do."""
import contextlib
import http.client
import json
import re
import time
from concurrent.futures import ThreadPoolExecutor

import harness
import pytest
import shapes
from harness import API, problem
from live import GPU, eventually

KUBE = ("--auth", "kube")
PEOPLE = {"root": ["system:masters"], "eve": [], "own": [], "lea": [], "nobody": []}


@pytest.fixture
def people(world):
    world.api.people.tokens = {f"t-{user}": {"username": user, "uid": f"uid-{user}", "groups": groups,
                                             "extra": {"scope": ["a"]}} for user, groups in PEOPLE.items()}
    world.api.people.grants = {("system:masters", "*", "*", ""), ("eve", "list", "*", ""), ("eve", "get", "*", ""),
                               ("own", "create", "pods", "vision-train"), ("lea", "get", "tenants", "nlp")}
    return world.api.people


def ask(daemon, user, path, method="GET", body=None):
    return daemon.admin.request(method, API + path, body, {"Authorization": f"Bearer t-{user}"})


def test_who_is_it(world, people):
    daemon = world.start(args=KUBE)
    assert ask(daemon, "root", "/whoami").json() == {
        "user": "root", "groups": ["system:masters"], "how": "kube", "admin": True,
        "everywhere": ["read", "tune", "edit"], "tenants": {}}
    assert ask(daemon, "eve", "/whoami").json()["everywhere"] == ["read"]
    assert ask(daemon, "nobody", "/whoami").json()["everywhere"] == []
    problem(ask(daemon, "stranger", "/whoami"), 401, "Unauthenticated")
    problem(daemon.admin.get(API + "/whoami"), 401, "Unauthenticated")
    assert people.asked[1]["uid"] == "uid-root" and people.asked[1]["extra"] == {"scope": ["a"]}


def test_roles(world, people):
    daemon = world.start(args=KUBE)
    for user, read, write in (("root", 200, 200), ("eve", 200, 403), ("nobody", 403, 403)):
        assert ask(daemon, user, "/export").status == read
        assert ask(daemon, user, "/nodes/cards-a:cordon-gpu", "POST", b"").status == write


def test_only_the_documented_routes_need_a_permission_on_all_resources(world, people):
    """A route without a row in the table of resources falls back to that."""
    daemon = world.start(args=KUBE)
    needs_all = set()
    for path, methods in daemon.admin.get("/openapi.json").json()["paths"].items():
        for method in methods.keys() & {"get", "post", "put", "patch", "delete"} if path.startswith(API) else ():
            user = f"user-{len(people.tokens)}"  # of its own, so that no review is cached
            people.tokens[f"t-{user}"] = {"username": user, "uid": user, "groups": []}
            seen = len(people.asked)
            ask(daemon, user, re.sub(r"\{\w+\}", "x", path.removeprefix(API)) + "?unknown", method.upper(), b"")
            first = next(review for review in people.asked[seen:] if "resourceAttributes" in review)
            if first["resourceAttributes"]["resource"] == "*":
                needs_all.add(path.removeprefix(API))
    assert needs_all == {"/apply", "/export", "/audit", "/doors", "/warnings", "/whoami"}


def test_a_read_only_role_lists_subtenants(world, people):
    people.grants.add(("nobody", "list", "tenants", ""))
    tenant = shapes.tenant("course", ["nlp"])
    tenant["spec"]["subtenants"] = {"by": "namespace", "overrides": {"nlp": {}}}
    daemon = world.daemon(args=KUBE, documents=json.dumps(tenant)).start()
    assert [item["subtenant"] for item in ask(daemon, "nobody", "/subtenants").json()["items"]] == ["nlp"]


def test_the_audit_names_whom_the_api_server_knows(world, people):
    daemon = world.start(args=KUBE)
    assert ask(daemon, "root", "/nodes/cards-a:cordon-gpu", "POST", b"").status == 200
    change = ask(daemon, "eve", "/audit?user=root").json()["items"][0]
    assert (change["groups"], change["how"], change["address"]) == (["system:masters"], "kube", "127.0.0.1")


def test_prometheus_reads_metrics_and_nothing_else(world, people):
    people.grants.add(("nobody", "get", "/metrics", ""))
    daemon = world.start(args=KUBE)
    headers = {"Authorization": "Bearer t-nobody"}
    assert "shikiri_" in daemon.admin.request("GET", "/metrics", headers=headers).text
    problem(daemon.admin.request("GET", "/metrics", headers={"Authorization": "Bearer t-own"}), 403, "Forbidden")
    problem(ask(daemon, "nobody", "/export"), 403, "Forbidden")


def test_unread_objects_are_shown_to_their_tenant(world, people):
    daemon = world.start(args=KUBE)
    for namespace in ("nlp", "vision-train"):
        world.pod("odd", ns=namespace)
        world.api.change("pods", "odd", lambda pod: pod["metadata"].update(annotations={"a": "x" * 1_100_000}), namespace)
    world.api.change("nodes", "cards-a", lambda node: node["status"]["allocatable"].update({GPU: "many"}))

    def unread(user):
        return {item["name"] + item["namespace"] for item in ask(daemon, user, "/unread-objects").json()["items"]}
    eventually(lambda: unread("eve") == {"oddnlp", "oddvision-train", "cards-a"}, "all of them are known")
    assert ask(daemon, "own", "/namespaces/vision-train/tenant").status == 200
    assert unread("own") == {"oddvision-train"} and unread("nobody") == set()


@pytest.mark.parametrize("method, path, verb, resource", [
    ("POST", "/nodes/cards-a:cordon-gpu", "update", "nodes"), ("POST", "/allocations/u:release", "update", "tenants"),
    ("POST", "/ledger:download", "update", "ledgers"),
    ("POST", "/ledger:backup", "update", "ledgers"), ("POST", "/apply", "*", "*"), ("GET", "/export", "list", "*"),
    ("GET", "/tenants/vision/quota", "get", "quotas"), ("GET", "/nodes", "list", "nodes"),
    ("GET", "/policy", "list", "policies"), ("GET", "/doors", "list", "*"), ("GET", "/usage", "list", "tenants"),
    ("GET", "/grants/g", "get", "grants"), ("PUT", "/policy", "update", "policies"),
    ("DELETE", "/trust-domains/d", "delete", "trustdomains"), ("PATCH", "/tenants/vision", "patch", "tenants"),
])
def test_each_route_takes_a_right(world, people, method, path, verb, resource):
    daemon = world.start(args=KUBE)
    ask(daemon, "nobody", path, method, None if method == "GET" else b"")
    what = people.asked[1]["resourceAttributes"]
    assert (what["group"], what["verb"], what["resource"]) == ("shikiri.dev", verb, resource)


def names(reply):
    return [item["metadata"]["name"] for item in reply.json()["items"]]


def test_who_may_create_pods_is_a_member(world, people):
    daemon = world.start(args=KUBE)
    assert ask(daemon, "own", "/namespaces/vision-train/tenant").json()["tenant"] == "vision"
    assert names(ask(daemon, "own", "/tenants")) == ["vision"]
    assert ask(daemon, "own", "/tenants/vision").status == 200
    problem(ask(daemon, "own", "/tenants/nlp"), 404, "NotFound")
    pod = shapes.pod("p", {GPU: 1}, "vision-train")
    assert ask(daemon, "own", "/dry-runs?namespace=vision-train", "POST", pod).status == 200
    assert ask(daemon, "lea", "/tenants/nlp").status == 200
    problem(ask(daemon, "lea", "/tenants/vision"), 404, "NotFound")


def test_a_member_is_one_in_lists(world, people):
    people.grants.add(("own", "get", "tenants", "nlp"))
    daemon = world.start(args=KUBE)
    assert names(ask(daemon, "own", "/tenants")) == ["nlp", "vision"]
    assert ask(daemon, "lea", "/whoami").json()["tenants"] == {"nlp": ["read"]}
    reply = ask(daemon, "lea", "/nodes")
    assert reply.json()["items"] and not reply.header("Warning")
    asked = [review for review in people.asked if review.get("resourceAttributes", {}).get("namespace")]
    assert ask(daemon, "lea", "/quotas").status == 200
    assert asked == [review for review in people.asked if review.get("resourceAttributes", {}).get("namespace")]


def test_missing_access_names_the_role(world, people):
    daemon = world.start(args=KUBE)
    assert "shikiri-auditor" in ask(daemon, "nobody", "/whoami").json()["advice"]
    for user, path in (("nobody", "/nodes"), ("nobody", "/usage"), ("lea", "/waiting?namespace=vision-train"),
                       ("lea", "/waiting?namespace=absent")):
        assert "the role edit" in ask(daemon, user, path).header("Warning")


def test_questions_tell_nothing_of_others(world, people):
    """How long an answer takes, and how many there may be, depends on what is asked about the caller."""
    daemon = world.start(args=KUBE)

    def cost(path, name, body=None):
        before = len(people.asked)
        problem(ask(daemon, "nobody", path.format(name), "POST" if body else "GET", body), 404, "NotFound")
        return len(people.asked) - before

    for path, three in (("/tenants/{}", ("any", "nlp", "nix")),
                         ("/namespaces/{}/tenant", ("any-train", "vision-train", "nix-train"))):
        _, there, not_there = (cost(path, name) for name in three)  # something is asked but once
        assert there == not_there > 0, path
    pods = [shapes.pod("p", {GPU: 1}, name) for name in ("any-serve", "vision-serve", "nix-serve")]
    _, there, not_there = (cost("/dry-runs", "", pod) for pod in pods)
    assert there == not_there > 0


def test_a_dry_run_names_its_namespaces_late(world, people):
    """In the body, which is read once the caller is known."""
    people.grants |= {("own", "create", "pods", "nlp")}
    daemon = world.start(args=KUBE)

    def run(*namespaces):
        pods = [shapes.pod(f"p-{i}", {GPU: 1}, ns) for i, ns in enumerate(namespaces)]
        return ask(daemon, "own", "/dry-runs", "POST", {"apiVersion": "v1", "kind": "List", "items": pods})
    assert "\"vision-serve\"" in problem(run("vision-serve"), 404, "NotFound")["detail"]
    assert [pod["tenant"] for pod in run("vision-train", "nlp", "vision-train").json()["pods"]] == \
        ["vision", "nlp", "vision"]
    problem(run("nobodys"), 404, "NotFound")
    fault = world.api.faults.arm("status", path="subjectaccessreviews$", code=500, times=None, let_pass=1)
    problem(ask(daemon, "lea", "/dry-runs", "POST", shapes.pod("p", {GPU: 1}, "nlp")), 503, "ReviewUnavailable")
    world.api.faults.clear(fault)


def test_trying_rules_takes_the_right_to_set_them(world, people):
    daemon = world.start(args=KUBE)
    body = {"manifests": [shapes.pod("p", {GPU: 1}, "vision-train")]}
    for user, status in (("root", 200), ("eve", 403), ("own", 403)):
        assert ask(daemon, user, "/dry-runs?namespace=vision-train", "POST", body).status == 200
        tried = ask(daemon, user, "/dry-runs?namespace=vision-train", "POST", {**body, "policy": {}})
        assert tried.status == status, tried


def test_a_right_in_a_namespace_is_at_most_to_tune(world, people):
    people.grants |= {("own", "*", "*", "vision-serve"), ("lea", "tune", "tenants", "")}
    daemon = world.start(args=KUBE)
    headers = {"If-Match": "*", "Content-Type": "application/merge-patch+json"}

    def edit(user, spec, tenant="vision"):
        return daemon.admin.request("PATCH", f"{API}/tenants/{tenant}", {"spec": spec},
                                    {"Authorization": f"Bearer t-{user}", **headers}).status
    assert edit("own", {"displayName": "Eyes"}) == 200
    assert edit("own", {"suspended": True}) == 403
    assert edit("own", {"displayName": "Ears"}, "nlp") == 403
    assert edit("lea", {"displayName": "Ears"}, "nlp") == 200
    assert edit("eve", {"displayName": "Eyes"}) == 403
    assert edit("root", {"suspended": True}) == 200


def test_nobody_uses_up_the_questions(world, people):
    large = [f"large-{number}" for number in range(300)]
    world.api.create_all([shapes.namespace(name) for name in large])
    documents = shapes.DOCUMENTS + f"""---
apiVersion: shikiri.dev/v1
kind: Tenant
metadata: {{name: large}}
spec: {{namespaces: [{", ".join(large)}]}}
"""
    daemon = world.start(args=KUBE, documents=documents)
    problem(ask(daemon, "nobody", "/tenants/large"), 404, "NotFound")
    assert len(people.asked) == 32
    problem(ask(daemon, "nobody", "/tenants/large"), 404, "NotFound")
    # Requests in sequence stay below the limit if the API server is slow. Beyond 48 connections from one address,
    # or 192 in all, the listener closes the idle ones.
    with contextlib.ExitStack() as stack:
        burst = [stack.enter_context(daemon.admin.raw(timeout=120, source=f"127.0.0.{2 + i % 4}")) for i in range(180)]
        for raw in burst:
            raw.send(f"GET {API}/tenants/large HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer t-nobody\r\n\r\n")
        statuses = {raw.read_response().status for raw in burst}
    assert statuses - {404} == {429}
    assert ask(daemon, "eve", "/tenants/large").status == 200


def test_answers_are_remembered(world, people):
    daemon = world.start(args=KUBE)
    for _ in range(5):
        assert ask(daemon, "root", "/tenants").status == 200
        problem(ask(daemon, "stranger", "/tenants"), 401)
    assert len(people.asked) == 3  # two tokens, one right


def test_a_body_comes_after_the_answer(world, people):
    daemon = world.start(args=KUBE)
    body = shapes.DOCUMENTS.encode() + b"#" * 60000
    reply = daemon.admin.request("POST", API + "/apply?dryRun=All", body,
                                 {"Authorization": "Bearer t-root", "Content-Type": "application/yaml"})
    assert reply.status == 200, reply
    reply = daemon.admin.request("POST", API + "/apply?dryRun=All", body,
                                 {"Authorization": "Bearer t-eve", "Content-Type": "application/yaml"})
    problem(reply, 403, "Forbidden")


def test_without_the_api_server_nobody_new_is_known(world, people):
    daemon = world.start(args=KUBE)
    assert ask(daemon, "root", "/export").status == 200
    world.api.stop()
    reply = ask(daemon, "eve", "/export")
    problem(reply, 503, "ReviewUnavailable")
    assert reply.header("Retry-After") == "1"
    assert ask(daemon, "root", "/export").status == 200
    world.api.start()
    eventually(lambda: ask(daemon, "eve", "/export").status == 200, "eve is known again")


@pytest.mark.parametrize("kind, how", [
    ("status", {"code": 500}), ("status", {"code": 403}), ("status", {"code": 429, "retry_after": 9}),
    ("lost_before", {}), ("body", {"code": 201, "data": b'{"status":{"authenticated":true'}),
    ("body", {"code": 200, "data": b"<html>who are you</html>"}),
])
def test_whatever_fails_there_lets_nobody_in(world, people, kind, how):
    daemon = world.start(args=KUBE)
    fault = world.api.faults.arm(kind, path="reviews$", times=None, **how)
    told = problem(ask(daemon, "root", "/export"), 503, "ReviewUnavailable")
    assert told["detail"] == "authentication is temporarily unavailable"
    world.api.faults.clear(fault)
    assert ask(daemon, "root", "/export").status == 200


def test_a_slow_review_holds_up_nobody_else(world, people):
    """More of them than are asked at once."""
    daemon = world.start(args=KUBE)
    assert ask(daemon, "root", "/export").status == 200
    held = world.api.faults.arm("hold_before", path="reviews$", times=None)

    def wait(number):
        with contextlib.closing(harness.Listener(daemon.admin.url)) as listener:
            return listener.request("GET", API + "/whoami", headers={"Authorization": f"Bearer s-{number}"}).status
    with ThreadPoolExecutor(60) as pool:
        waiting = [pool.submit(wait, number) for number in range(60)]
        eventually(lambda: held.hits >= 32, "as many questions as there may be")
        pod = world.pod("p")
        assert daemon.passes(pod) and daemon.bind(pod, "cards-a") == ""
        assert ask(daemon, "root", "/export").status == 200
        assert {one.result() for one in waiting} == {503}
        world.api.faults.clear(held)


def statuses_from(daemon, source, users):
    """The status of one request for each user, sent from that local address."""
    found = []
    with contextlib.closing(http.client.HTTPConnection(*daemon.admin.address, 30, (source, 0))) as connection:
        for user in users:
            connection.request("GET", API + "/whoami", headers={"Authorization": f"Bearer t-{user}"})
            reply = connection.getresponse()
            reply.read()
            found.append(reply.status)
    return found


def test_strangers_cost_few_questions(world, people):
    daemon = world.start(args=KUBE)
    assert set(statuses_from(daemon, "127.0.0.2", (f"stranger-{i}" for i in range(30)))) == {401, 429}
    assert 10 <= len(people.asked) <= 12


@pytest.mark.parametrize("source", ["127.0.0.1", "127.0.0.2"])
def test_a_repeated_bad_token_limits_only_itself(world, people, source):
    daemon = world.start(args=KUBE)
    statuses = statuses_from(daemon, source, ["expired"] * 150 + ["eve", "mistyped"])
    assert 429 in statuses and statuses[-2:] == [200, 401]


def test_bad_tokens_do_not_lock_out_other_port_forwards(world, people):
    daemon = world.start(args=KUBE)
    assert statuses_from(daemon, "127.0.0.1", [*range(30), "eve"]) == [401] * 30 + [200]


def test_an_approval_holds_while_access_reviews_fail(world, people):
    daemon = world.start(args=KUBE)
    assert ask(daemon, "own", "/tenants/vision").status == 200
    assert ask(daemon, "nobody", "/whoami").status == 200
    fault = world.api.faults.arm("status", path="subjectaccessreviews$", code=403, times=None)

    def denial_has_expired():
        assert ask(daemon, "own", "/tenants/vision").status == 200
        return fault.hits
    eventually(denial_has_expired, "the cluster-wide review is repeated")
    assert names(ask(daemon, "own", "/tenants")) == ["vision"]
    assert ask(daemon, "own", "/waiting?namespace=vision-train").status == 200
    for path in ("/tenants/nlp", "/tenants/none", "/waiting?namespace=nlp", "/export"):
        problem(ask(daemon, "own", path), 503, "ReviewUnavailable")
    problem(ask(daemon, "own", "/tenants/vision", "PATCH", {}), 503, "ReviewUnavailable")
    problem(ask(daemon, "nobody", "/tenants"), 503, "ReviewUnavailable")


def test_missing_right_of_our_own(world, people):
    daemon = world.start(args=KUBE)
    world.api.allow = set()
    problem(ask(daemon, "root", "/export"), 503, "ReviewUnavailable")


def add_tenant(world, n_namespaces):
    """The documents, with a tenant whose namespaces are searched after `nlp` and before `vision-train`."""
    namespaces = [f"project-{number:03}" for number in range(n_namespaces)]
    world.api.create_all([shapes.namespace(name) for name in namespaces])
    return shapes.DOCUMENTS + "---\n" + json.dumps(shapes.tenant("projects", namespaces))


def test_new_users_get_their_lists_before_any_search_is_finished(world, people):
    users = [f"new-{number}" for number in range(40)]
    people.tokens.update({f"t-{user}": {"username": user, "uid": user, "groups": []} for user in users})
    people.grants |= {(user, "create", "pods", "nlp") for user in users}
    daemon = world.start(args=KUBE, documents=add_tenant(world, 500))

    def tenants_of(user):
        with contextlib.closing(harness.Listener(daemon.admin.url)) as listener:
            def listed():
                reply = listener.request("GET", API + "/tenants", headers={"Authorization": f"Bearer t-{user}"})
                if reply.status == 503:
                    time.sleep(int(reply.header("Retry-After")))
                return reply.status == 200 and names(reply)
            return eventually(listed, f"the list of {user}")
    with ThreadPoolExecutor(len(users)) as pool:
        assert list(pool.map(tenants_of, users)) == [["nlp"]] * len(users)
    assert len(people.asked) < 16 * 1000


def test_a_long_search_asks_for_a_namespace(world, people):
    """The rate limit makes 4,000 reviews take longer than a request waits."""
    people.grants.add(("nobody", "get", "tenants", "vision-train"))
    daemon = world.start(args=KUBE, documents=add_tenant(world, 2000))
    assert "name one of your namespaces" in problem(ask(daemon, "nobody", "/tenants"), 503, "ReviewUnavailable")["detail"]
    assert ask(daemon, "nobody", "/waiting?namespace=vision-train").status == 200
    assert names(ask(daemon, "nobody", "/tenants")) == ["vision"]


def test_a_known_member_needs_no_review_of_the_other_namespaces(world, people):
    people.grants.add(("nobody", "create", "pods", "project-049"))
    daemon = world.start(args=KUBE, documents=add_tenant(world, 50))
    assert ask(daemon, "nobody", "/waiting?namespace=project-049").status == 200
    assert ask(daemon, "nobody", "/tenants/projects").status == 200
    assert {review.get("resourceAttributes", {}).get("namespace") or None for review in people.asked} == {None, "project-049"}
