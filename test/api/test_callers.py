"""Who calls the admin listener, and what each may do and see there."""
import hashlib
import signal
import time

import harness
import pki
import pytest
import shapes
from harness import API, problem

DOCUMENTS = """\
apiVersion: shikiri.dev/v1
kind: Tenant
metadata: {name: vision}
spec:
  namespaces: [vision-train, vision-serve]
  admins: {groups: [vision-leads]}
  members: {groups: [vision], users: [mia]}
  quota: {gpuEquivalents: {ceiling: "9"}}
---
apiVersion: shikiri.dev/v1
kind: Tenant
metadata: {name: nlp}
spec:
  namespaces: [nlp]
  members: {groups: [nlp]}
"""

PEOPLE = {"root": ["shikiri:admins"], "eve": ["shikiri:auditors"], "lea": ["vision-leads"],
          "mia": [], "nils": ["nlp", "others"], "nobody": []}


def secret(user):
    return f"token-of-{user}"


def token_line(user, groups):
    return f'{hashlib.sha256(secret(user).encode()).hexdigest()},{user},"{",".join(groups)}"\n'


def write_tokens(path, people):
    path.write_text("".join(token_line(user, groups) for user, groups in people.items()))


def bearer(user):
    return {"Authorization": f"Bearer {secret(user)}"}


def get(daemon, user, path):
    return daemon.admin.request("GET", path, headers=bearer(user))


@pytest.fixture(scope="module")
def daemon(tmp_path_factory):
    directory = tmp_path_factory.mktemp("callers")
    write_tokens(directory / "tokens", PEOPLE)
    one = harness.Daemon(directory, shapes.CLUSTER, DOCUMENTS,
                         args=["--auth", "token", "--token-file", str(directory / "tokens")]).start()
    yield one
    one.stop()


WHO = {
    "root": (True, ["read", "tune", "edit"], {}),
    "eve": (False, ["read"], {}),
    "lea": (False, [], {"vision": ["read", "tune"]}),
    "mia": (False, [], {"vision": ["read"]}),
    "nils": (False, [], {"nlp": ["read"]}),
    "nobody": (False, [], {}),
}


@pytest.mark.parametrize("user", WHO)
def test_whoami(daemon, user):
    admin, everywhere, tenants = WHO[user]
    answer = get(daemon, user, API + "/whoami").json()
    assert answer.pop("simulated") is True
    assert bool(answer.pop("advice", None)) == (user == "nobody")
    assert answer == {
        "user": user, "groups": PEOPLE[user], "how": "token", "admin": admin,
        "everywhere": everywhere, "tenants": tenants}


@pytest.mark.parametrize("headers", [
    {}, {"Authorization": ""}, {"Authorization": "Bearer"}, {"Authorization": "Bearer "},
    {"Authorization": "Bearer token-of-roo"}, {"Authorization": "Basic cm9vdDpyb290"},
    {"Authorization": secret("root")}, {"X-Remote-User": "root", "X-Remote-Group": "shikiri:admins"},
])
def test_strangers_are_all_told_the_same(daemon, headers):
    reply = daemon.admin.request("GET", API + "/whoami", headers=headers)
    assert problem(reply, 401, "Unauthenticated")["detail"] == \
        "send a valid bearer token or client certificate"
    assert reply.header("WWW-Authenticate") == "Bearer"


def test_probes_need_nobody(daemon):
    for path in ("/livez", "/readyz", "/version"):
        assert daemon.admin.get(path).status == 200
    problem(daemon.admin.get("/metrics"), 401, "Unauthenticated")
    assert get(daemon, "eve", "/metrics").status == 200


@pytest.mark.parametrize("user, method, path, status", [
    ("eve", "GET", "/export", 200), ("root", "GET", "/export", 200), ("lea", "GET", "/export", 403),
    ("eve", "POST", "/nodes/gpu-cards:cordon-gpu", 403), ("lea", "POST", "/apply", 403),
    ("nobody", "GET", "/ledger/verify", 403), ("root", "POST", "/nodes/gpu-cards:uncordon-gpu", 200),
])
def test_roles(daemon, user, method, path, status):
    reply = daemon.admin.request(method, API + path, headers={"Content-Length": "0", **bearer(user)})
    assert reply.status == status, reply
    if status == 403:
        assert f"which {user} lacks" in problem(reply, 403, "Forbidden")["detail"]


@pytest.mark.parametrize("user, status", [("root", 200), ("eve", 403), ("lea", 403), ("mia", 403)])
@pytest.mark.parametrize("rules", [{"documents": [shapes.tenant("nlp", ["vision-train", "nlp"])]},
                                   {"policy": {"isolation": {"acrossDomains": "node"}}}])
def test_who_may_set_rules_may_try_them(daemon, user, status, rules):
    body = {"manifests": [shapes.pod("p", {"nvidia.com/gpu": 1})]}
    assert daemon.admin.request("POST", API + "/dry-runs", body, bearer(user)).status == 200
    if "documents" in rules:  # the whole of both: a namespace is one tenant's
        rules = {"documents": [shapes.tenant("vision", ["vision-serve"]), *rules["documents"]]}
    reply = daemon.admin.request("POST", API + "/dry-runs", {**body, **rules}, bearer(user))
    assert reply.status == status, reply


def test_members_look_at_their_own_decisions(daemon):
    for ns in ("vision-train", "nlp", "default"):
        asked = shapes.args(shapes.pod("p", {"nvidia.com/gpu": 1}, ns), ["gpu-cards"])
        answer = daemon.extender.post("/scheduler/v1/filter", asked).body
    unmapped, _, vision = get(daemon, "eve", API + "/decisions?limit=3").json()["items"]
    seen = get(daemon, "mia", API + "/decisions").json()["items"]
    assert vision in seen and {decision["tenant"] for decision in seen} == {"vision"}
    assert get(daemon, "nobody", API + "/decisions").json()["items"] == []
    for user, decision, status in (("mia", vision, 200), ("nils", vision, 404), ("mia", unmapped, 404),
                                   ("eve", unmapped, 200)):
        path = f"{API}/decisions/{decision['id']}"
        replayed = daemon.admin.request("POST", path + ":replay", b"", bearer(user))
        assert get(daemon, user, path).status == replayed.status == status
    assert replayed.body == answer
    policy = {"apiVersion": "shikiri.dev/v1", "kind": "Policy"}
    for user, status in (("mia", 403), ("root", 200)):
        path = f"{API}/decisions/{vision['id']}:replay"
        assert daemon.admin.request("POST", path, policy, bearer(user)).status == status


def edit(daemon, user, path, patch):
    headers = {"If-Match": "*", "Content-Type": "application/merge-patch+json", **bearer(user)}
    return daemon.admin.request("PATCH", API + path, patch, headers)


def test_who_leads_a_tenant_tunes_it(daemon):
    lower = {"spec": {"gpuEquivalents": {"ceiling": "7"}}}
    assert edit(daemon, "lea", "/tenants/vision/quota", lower).json()["spec"]["gpuEquivalents"]["ceiling"] == "7"
    assert edit(daemon, "lea", "/tenants/vision", {"spec": {"displayName": "Eyes"}}).status == 200
    higher = {"spec": {"gpuEquivalents": {"ceiling": "8"}}}
    for path, patch in (("/tenants/vision/quota", higher), ("/tenants/vision", {"spec": {"namespaces": ["more"]}})):
        assert "role admin, which lea lacks" in problem(edit(daemon, "lea", path, patch), 403, "Forbidden")["detail"]
        assert edit(daemon, "root", path + "?dryRun=All", patch).status == 200


@pytest.mark.parametrize("user, path", [
    ("mia", "/tenants/vision"), ("eve", "/tenants/vision"), ("lea", "/tenants/nlp"), ("lea", "/tenants/nix"),
    ("lea", "/tenants/nlp/quota"), ("nobody", "/tenants/vision")])
def test_nobody_else_does(daemon, user, path):
    told = problem(edit(daemon, user, path, {"spec": {"displayName": "Ears"}}), 403, "Forbidden")["detail"]
    assert told == f"this requires the role admin or tenant admin, which {user} lacks"


def test_a_tenant_is_made_by_an_admin(daemon):
    body = {"spec": {"namespaces": ["mine"]}}
    problem(daemon.admin.request("PUT", API + "/tenants/mine", body, bearer("lea")), 403, "Forbidden")
    problem(daemon.admin.request("DELETE", API + "/tenants/vision", None, {"If-Match": "*", **bearer("lea")}), 403)


@pytest.mark.parametrize("user, tenants", [
    ("root", ["nlp", "vision"]), ("eve", ["nlp", "vision"]), ("lea", ["vision"]), ("nobody", [])])
def test_lists_show_own_tenants(daemon, user, tenants):
    for path in ("/tenants", "/quotas"):
        items = get(daemon, user, API + path).json()["items"]
        assert [item["metadata"]["name"] for item in items] == tenants


@pytest.mark.parametrize("path, others", [
    ("/tenants/{}", ("nlp", "nix")), ("/tenants/{}/quota", ("nlp", "nix")),
    ("/namespaces/{}/tenant", ("nlp", "nix")), ("/namespaces/{}/tenant", ("nlp", "kube-system")),
])
def test_what_one_may_not_see_is_not_there(daemon, path, others):
    """The answers differ in nothing but the name that was asked for."""
    told = []
    for name in others:
        body = problem(get(daemon, "lea", API + path.format(name)), 404, "NotFound")
        told.append(body["detail"].replace(name, "NAME"))
    assert told[0] == told[1]


def test_the_audit_knows_the_caller(daemon):
    for action in ("cordon-gpu", "uncordon-gpu"):
        reply = daemon.admin.request("POST", f"{API}/nodes/gpu-cards:{action}", b"", bearer("root"))
        assert reply.status == 200
    change = get(daemon, "eve", API + "/audit?user=root&limit=1").json()["items"][0]
    assert (change["groups"], change["how"], change["address"]) == (["shikiri:admins"], "token", "127.0.0.1")


def test_tokens_are_read_again(make_daemon, tmp_path):
    path = tmp_path / "tokens"
    write_tokens(path, {"mia": []})
    daemon = make_daemon(documents=DOCUMENTS, args=["--auth", "token", "--token-file", str(path)])
    write_tokens(path, {"lea": []})
    daemon.process.send_signal(signal.SIGHUP)
    end = time.monotonic() + 20
    while get(daemon, "lea", API + "/whoami").status != 200:
        assert time.monotonic() < end
        time.sleep(0.05)
    assert get(daemon, "mia", API + "/whoami").status in (401, 429)
    path.write_text("nonsense")
    daemon.process.send_signal(signal.SIGHUP)
    while not daemon.events("tokens not reloaded; keeping the previous ones"):
        assert time.monotonic() < end
        time.sleep(0.05)
    assert get(daemon, "lea", API + "/whoami").status == 200


def test_no_token_is_logged(daemon):
    assert get(daemon, "root", API + "/whoami").status == 200
    assert "token-of-" not in daemon.log()


# --- certificates ----------------------------------------------------------------------------

@pytest.fixture(scope="module")
def by_certificate(tmp_path_factory):
    directory = tmp_path_factory.mktemp("certificates")
    authority = pki.Authority(directory / "pki")
    authority.sign("lea", "/O=vision-leads/O=others/CN=lea")
    authority.sign("two", "/O=shikiri:admins/CN=lea/CN=root")
    write_tokens(directory / "tokens", PEOPLE)
    one = harness.Daemon(directory, shapes.CLUSTER, DOCUMENTS, context=authority.context(None), args=[
        *authority.server_flags("--admin-"), "--admin-client-ca", authority.path("ca.crt"),
        "--auth", "cert", "--auth", "token", "--token-file", str(directory / "tokens")]).start()
    yield one, authority
    one.stop()


def as_client(by_certificate, name):
    daemon, authority = by_certificate
    return harness.Listener(daemon.admin.url, authority.context(name))


def test_certificate(by_certificate):
    body = as_client(by_certificate, "lea").get(API + "/whoami").json()
    assert body["user"] == "lea" and body["how"] == "cert"
    assert sorted(body["groups"]) == ["others", "vision-leads"]
    assert body["tenants"] == {"vision": ["read", "tune"]}


def test_certificate_of_two_users_is_nobodys(by_certificate):
    problem(as_client(by_certificate, "two").get(API + "/whoami"), 401)


def test_without_certificate_a_token_does(by_certificate):
    client = as_client(by_certificate, None)
    assert client.get("/livez").status == 200
    problem(client.get(API + "/whoami"), 401)
    reply = client.request("GET", API + "/whoami", headers=bearer("nils"))
    assert reply.json()["how"] == "token"


def test_a_token_counts_before_a_certificate(by_certificate):
    client = as_client(by_certificate, "lea")
    reply = client.request("GET", API + "/whoami", headers=bearer("nils"))
    assert reply.json()["user"] == "nils"
    problem(client.request("GET", API + "/whoami", headers=bearer("x")), 401)


# --- limits ----------------------------------------------------------------------------------

def test_failed_logins_of_an_address_are_few(make_daemon, tmp_path):
    write_tokens(tmp_path / "tokens", PEOPLE)
    daemon = make_daemon(documents=DOCUMENTS, args=["--auth", "token", "--token-file", str(tmp_path / "tokens")])
    replies = [get(daemon, f"guess-{i}", API + "/whoami") for i in range(12)]
    assert [reply.status for reply in replies[:10]] == [401] * 10
    problem(replies[11], 429, "TooManyRequests")
    assert replies[11].header("Retry-After") == "6"
    assert get(daemon, "mia", API + "/whoami").status == 200  # who is known is let in all the same
    problem(daemon.admin.get(API + "/whoami"), 401)


def test_who_leads_a_tenant_fills_no_ledger(make_daemon, tmp_path):
    write_tokens(tmp_path / "tokens", PEOPLE)
    daemon = make_daemon(documents=DOCUMENTS, args=["--auth", "token", "--token-file", str(tmp_path / "tokens")])
    for spec in ({"displayName": "x" * 257}, {"members": {"users": [f"user-{i}" for i in range(501)]}}):
        problem(edit(daemon, "lea", "/tenants/vision", {"spec": spec}), 422, "InvalidDocument")
    replies = [edit(daemon, "lea", "/tenants/vision", {"spec": {"displayName": f"Eyes {i}"}}) for i in range(40)]
    assert [reply.status for reply in replies[:30]] == [200] * 30
    problem(replies[39], 429, "TooManyRequests")
    for user, path in (("lea", "/tenants/vision?dryRun=All"), ("root", "/tenants/vision")):
        assert edit(daemon, user, path, {"spec": {"displayName": "Ears"}}).status == 200


def test_each_caller_has_a_pace(make_daemon, tmp_path):
    write_tokens(tmp_path / "tokens", PEOPLE)
    daemon = make_daemon(documents=DOCUMENTS, args=["--auth", "token", "--token-file", str(tmp_path / "tokens")])
    request = f"GET {API}/whoami HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer {secret('mia')}\r\n\r\n"
    with daemon.admin.raw() as raw:
        raw.send(request * 2000)
        statuses = [raw.read_response().status for _ in range(2000)]
    assert statuses[:200] == [200] * 200 and 429 in statuses
    assert get(daemon, "lea", API + "/whoami").status == 200
