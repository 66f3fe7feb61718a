"""The dry run of an edit names the pods that become borrowed, whoever owns the document."""
import json

import pytest

import shapes
from fakeapi.store import CUSTOM_KINDS
from harness import API, problem
from live import GPU, eventually
from test_callers import bearer, write_tokens
from test_cli import ctl
from test_guarantees import apply, classes
from test_live_resources import create, edit, install_crd, resource, spec_of, start, status_of
from test_moves import set_policy
from test_stuck_pods import deleted, fail
from test_usable_guarantees import owner, pod, tenant
from town import band, listed

GRANT = resource("more", "Grant", tenant="a", unit="gpuEquivalents", guaranteed=2, until="2099-01-01T00:00:00Z", reason="r")
EDITS = {
    "another model": ([owner("a", 4, unit=GPU + "/H100")], [owner("a", 4, unit=GPU + "/H200")], ["a/high", "a/low"]),
    "a lower guarantee": ([owner("a", 4)], [owner("a", 2)], ["a/low"]),
    "one was borrowed": ([owner("a", 2)], [owner("a", 1)], ["a/high"]),
    "a higher guarantee": ([owner("a", 1)], [owner("a", 2)], []),
    "a deleted grant": ([owner("a", 2), GRANT], [owner("a", 2)], ["a/low"]),
    "a band": ([owner("a", 2)], [owner("a", 2), band("low", 0, 0, mayBorrow=False)], ["a/high"]),
    "the first guarantee": ([tenant("a")], [tenant("a"), owner("b", 2)], ["a/high", "a/low"]),
    "a move": ([owner("a", 4)], [owner("b", 2, namespaces=["a"])], ["a/low"]),
}


def cluster():
    return [shapes.cards("n1"), pod("a", "high", 2, "n1", priority=5), pod("a", "low", 2, "n1")]


def named(warnings):
    return [name for text in warnings if "become borrowed" in text for name in text.rpartition(": ")[2].split(", ")]


def borrowed(daemon):
    return {f"a/{name}" for name, class_ in classes(daemon).items() if class_ == "borrowed"}


def stored(daemon):
    return [daemon.admin.get(API + path).text for path in ("/export", "/audit", "/allocations")]


@pytest.mark.parametrize("before, after, pods", EDITS.values(), ids=EDITS)
def test_the_preview_names_the_pods_that_the_edit_makes_borrowed(make_daemon, before, after, pods):
    daemon = make_daemon(cluster(), listed(*before))
    earlier, state = borrowed(daemon), stored(daemon)
    preview = daemon.admin.post(f"{API}/apply?prune=true&dryRun=All", listed(*after)).json()["warnings"]
    assert named(preview) == pods and stored(daemon) == state
    assert apply(daemon, listed(*after))["warnings"] == preview
    assert sorted(borrowed(daemon) - earlier) == pods
    assert ("five minutes" in str(preview)) == ("pause-eviction" in daemon.admin.get(API + "/audit").text)


@pytest.mark.parametrize("first_owner, when", [("a", "at once"), ("b", "when its eviction pause ends")])
def test_the_warning_says_when_eviction_may_begin(make_daemon, first_owner, when):
    daemon = make_daemon(cluster(), listed(owner(first_owner, 4, namespaces=["a"])))
    apply(daemon, listed(owner("a", 2)))
    assert f"may be evicted {when}: a/high" in str(apply(daemon, listed(owner("a", 1)))["warnings"])


def test_a_lost_pod_fills_no_guarantee(make_daemon):
    lost = [fail(shapes.cards("down"), 3600), deleted(pod("a", "lost", 2, "down", priority=9), 3000)]
    daemon = make_daemon(cluster() + lost, listed(owner("a", 6)))
    assert named(apply(daemon, listed(owner("a", 2)))["warnings"]) == ["a/low"]


def test_the_preview_of_a_policy_names_them(make_daemon):
    daemon = make_daemon(cluster(), listed(tenant("a"), owner("b", 2)))
    set_policy(daemon, quota={"protect": "sameUnit"})
    assert named(set_policy(daemon, "?dryRun=All")["warnings"]) == ["a/high", "a/low"]
    assert not borrowed(daemon)
    set_policy(daemon)
    assert borrowed(daemon) == {"a/high", "a/low"}


def test_a_tenants_admin_sees_no_other_tenant_in_a_preview(make_daemon, tmp_path):
    write_tokens(tmp_path / "tokens", {"lead": []})
    mine = owner("a", 4, admins={"users": ["lead"]})
    daemon = make_daemon([*cluster(), pod("rival", "p", 4, "n1")], listed(mine, owner("rival", 8)),
                         args=["--auth", "token", "--token-file", str(tmp_path / "tokens")])
    headers = {**bearer("lead"), "If-Match": "*"}
    lower = {"spec": {"quota": {"gpuEquivalents": {"guaranteed": 2}}}}
    answer = daemon.admin.patch(API + "/tenants/a?dryRun=All", lower, headers)
    assert answer.status == 200 and "warnings" not in answer.json() and "rival" not in answer.text
    for answer in [daemon.admin.patch(API + "/tenants/a?dryRun=All", {"spec": {"namespaces": ["a", "rival"]}}, headers),
                   daemon.admin.post(API + "/apply?prune=true&dryRun=All", listed(mine), headers=headers)]:
        assert "rival" not in problem(answer, 403)["detail"]


@pytest.fixture
def world(world):
    for plural in CUSTOM_KINDS:
        install_crd(world, plural)
    return world


def test_an_edit_of_a_custom_resource_has_a_preview(world, tmp_path):
    right, wrong = (owner("nlp", 8, unit=f"{GPU}/{model}")["spec"] for model in ("H100", "H200"))
    create(world, "nlp", **right)
    world.running("train", "cards-a", {GPU: 8}, "nlp")
    daemon = start(world)
    status_of(world, "nlp")
    before = spec_of(daemon, "nlp")
    file = tmp_path / "nlp.json"
    file.write_text(json.dumps({**world.api.get("tenants", "nlp"), "apiVersion": "shikiri.dev/v1", "kind": "Tenant", "spec": wrong}))

    previews = [daemon.admin.put(f"{API}/tenants/nlp?dryRun=All", resource("nlp", **wrong), {"If-Match": "*"}).json()["warnings"]]
    for words, status in [(["apply", "--dry-run"], 0), (["diff"], 1)]:
        result = ctl(*words, "-f", file, server=daemon.admin.url)
        assert result.status == status, result.err
        previews.append(result.err.splitlines())
    for warnings in previews:
        assert named(warnings) == ["nlp/train"] and "kubectl edit tenants.shikiri.dev nlp" in warnings[-1]
    problem(daemon.admin.post(API + "/apply", resource("nlp", **wrong)), 409)
    assert (spec_of(daemon, "nlp"), classes(daemon)) == (before, {"train": "guaranteed"})

    edit(world, "nlp", **wrong)
    eventually(lambda: classes(daemon) == {"train": "borrowed"}, "the real edit has that effect")


def test_only_changed_resources_need_kubectl(world):
    for name in "abc":
        create(world, name)
    daemon = start(world)
    documents = listed(resource("a", weight=2), resource("b"), resource("c", weight=2), resource("d"))
    warnings = daemon.admin.post(API + "/apply?dryRun=All", documents).json()["warnings"]
    assert [text[-1] for text in warnings if "kubectl edit" in text] == ["a", "c"]
    result = ctl("delete", "tenant", "b", "--dry-run", server=daemon.admin.url)
    assert result.status == 0 and "kubectl delete tenants.shikiri.dev b" in result.err
    for flags in (["--dry-run"], []):
        assert "use your current context" in ctl("delete", "tenant", "b", *flags, "--server", daemon.admin.url).err
    assert spec_of(daemon, "b") == {}
