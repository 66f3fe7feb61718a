"""A conflict over a namespace blames the tenant that wants it, and names the one that has it."""
import pytest
import shapes
from harness import API, problem
from test_callers import DOCUMENTS, PEOPLE, bearer, write_tokens
from town import listed


@pytest.mark.parametrize("name", ["a", "z"])
def test_the_owner_is_named_whichever_name_sorts_first(make_daemon, name):
    admin = make_daemon().admin
    rival = shapes.tenant(name, ["nlp"])
    both = listed(rival, shapes.tenant("nlp", ["nlp", "more"]))
    responses = [admin.post(API + "/tenants", rival), admin.post(API + "/apply", both)]
    assert admin.post(API + "/tenants", shapes.tenant(name, ["own"])).status == 201
    responses += [admin.patch(f"{API}/tenants/{name}", rival, {"If-Match": "*"}), admin.post(API + "/apply", both)]
    for response in responses:
        assert problem(response, 422)["errors"] == [
            {"pointer": f"Tenant/{name}", "detail": "namespace nlp is also claimed by tenant nlp"}]


def test_a_tenant_admin_does_not_learn_the_owner(make_daemon, tmp_path):
    write_tokens(tmp_path / "tokens", PEOPLE)
    admin = make_daemon(documents=DOCUMENTS.replace("name: nlp", "name: hidden"),
                        args=["--auth", "token", "--token-file", str(tmp_path / "tokens")]).admin
    rival = shapes.tenant("vision", ["nlp"])
    trial = {"manifests": [shapes.pod("p", {"nvidia.com/gpu": 1}, "vision-train")], "documents": [rival]}
    for user, status in (("root", 422), ("lea", 403)):
        for response in (admin.patch(API + "/tenants/vision?dryRun=All", rival, {"If-Match": "*", **bearer(user)}),
                         admin.post(API + "/apply", rival, headers=bearer(user)),
                         admin.post(API + "/dry-runs", trial, headers=bearer(user))):
            assert (response.status, "hidden" in response.text) == (status, user == "root"), response
