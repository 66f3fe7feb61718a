"""The policy over REST: replaced by whoever saw it, kept for the next start, a file's when there is one."""
import pytest

from harness import API, problem

POLICY = API + "/policy"
STRICT = {"apiVersion": "shikiri.dev/v1", "kind": "Policy", "metadata": {"name": "mine"},
          "spec": {"isolation": {"acrossDomains": "node"}}}


def etag(response):
    return {"If-Match": response.header("ETag")}


def test_replaces_what_was_seen(make_daemon):
    admin = make_daemon().admin
    before = admin.get(POLICY)
    problem(admin.put(POLICY, STRICT), 428, "PreconditionRequired")
    refused = problem(admin.put(POLICY, STRICT, {"If-Match": '"sha256:0"'}), 412, "PreconditionFailed")
    assert refused["current"] == before.json()
    tried = admin.put(POLICY + "?dryRun=All", STRICT, etag(before))
    assert tried.status == 200 and tried.header("Dry-Run") == "All" and admin.get(POLICY).body == before.body
    done = admin.put(POLICY + "?reason=stricter", STRICT, etag(before))
    assert done.status == 200 and done.json()["spec"]["isolation"]["acrossDomains"] == "node"
    assert admin.get(POLICY).body == done.body and admin.get(POLICY).header("ETag") == done.header("ETag")
    problem(admin.put(POLICY, before.json(), etag(before)), 412)
    assert admin.put(POLICY, before.json(), etag(done)).json() == before.json()


@pytest.mark.parametrize("body, status", [("{", 400), ({**STRICT, "spec": {"colour": 1}}, 422)])
def test_bad_policies(daemon, body, status):
    problem(daemon.admin.put(POLICY, body, {"If-Match": "*"}), status)


def test_survives_a_restart(make_daemon, tmp_path):
    ledger = ["--ledger", str(tmp_path / "ledger.db")]
    first = make_daemon(args=ledger)
    built_in = first.admin.get(POLICY).json()
    done = first.admin.put(POLICY, STRICT, {"If-Match": "*"})
    first.stop()
    second = make_daemon(args=ledger)
    assert second.admin.get(POLICY).body == done.body
    second.stop()
    file = "apiVersion: shikiri.dev/v1\nkind: Policy\nmetadata: {name: file}\nspec: {}\n"
    third = make_daemon(policy=file, args=ledger)
    assert third.admin.get(POLICY).json()["metadata"]["name"] == "file"
    assert "policy.yaml" in problem(third.admin.put(POLICY, STRICT, {"If-Match": "*"}), 409, "Conflict")["detail"]
    third.stop()
    assert make_daemon(args=ledger).admin.get(POLICY).json() == built_in, "the file's isn't kept"


@pytest.mark.parametrize("spec, raises", [
    ({"quota": {"gpuEquivalents": {"guaranteed": 2, "ceiling": 5}}}, True),
    ({"quota": {"gpuEquivalents": {"guaranteed": 3, "ceiling": 4}}}, True),
    ({"quota": {"gpuEquivalents": {"guaranteed": 2, "ceiling": "unlimited"}}}, True),
    ({"quota": {"gpuEquivalents": None}}, True),
    ({"quota": {"memoryGiB": {"guaranteed": 1}}}, True),
    ({"budget": {"gpuHours": "11", "period": "month"}}, True),
    ({"budget": {"gpuHours": "10", "period": "week"}}, True),
    ({"budget": None}, True),
    ({"quota": {"gpuEquivalents": {"guaranteed": 1, "ceiling": 4}}}, False),
    ({"quota": {"memoryGiB": {"ceiling": 80}}}, False),
    ({"budget": {"gpuHours": "9", "period": "month"}}, False),
    ({"weight": "1.5"}, True),
    ({"weight": 1}, False),
    ({"displayName": "Robots"}, False),
])
def test_who_raises_a_limit_says_why(make_daemon, spec, raises):
    admin = make_daemon().admin
    robots = API + "/tenants/robots"
    admin.put(POLICY, {**STRICT, "spec": {"admin": {"reasonForRaises": True}}}, {"If-Match": "*"})
    made = admin.put(robots, {"spec": {"namespaces": ["robots"], "budget": {"gpuHours": "10", "period": "month"},
                                       "quota": {"gpuEquivalents": {"guaranteed": 2, "ceiling": 4}}}})
    assert made.status == 201, made
    anything = {"If-Match": "*"}
    if raises:
        assert "--reason" in problem(admin.patch(robots, {"spec": spec}, anything), 400)["detail"]
        assert admin.get(robots).json()["spec"] == made.json()["spec"]
        assert admin.patch(robots + "?dryRun=All", {"spec": spec}, anything).status == 200
        assert admin.patch(robots + "?reason=demo", {"spec": spec}, anything).status == 200
    else:
        assert admin.patch(robots, {"spec": spec}, anything).status == 200
