"""The effects of shikirictl options, on each command that takes them."""
import functools
import json

import pytest
import shapes
from live import GPU
from released_ledgers import DAY, cluster
from test_cli import ctl
from test_cli_import import load, quota, quotas
from test_cli_scheduler_config import BUILT_IN, extender
from test_ledger_upgrade import unpack

CHANGES = [
    "create tenant audio -n audio",
    "edit tenant audio",
    "set quota audio --unit gpuEquivalents --ceiling 2",
    "set budget audio --cost 5",
    "set members audio --add-user kim",
    "set admins audio --add-user lee",
    "move namespace vision-serve --to audio",
    "suspend tenant audio",
    "resume tenant audio",
    "delete tenant audio",
    "set quota vision --unit gpuEquivalents --ceiling 30 --for 1h",
]


def client(daemon):
    def run(*words):
        result = ctl(*words, "-o", "json", server=daemon.admin.url, env={"EDITOR": "sed -i 's/- audio/- sound/'"})
        assert result.status == 0, (words, result)
        return result.json()
    return run


def test_dry_run_changes_nothing_and_reason_is_audited(make_daemon):
    run = client(make_daemon())
    for command in CHANGES:
        before = run("export")
        run(*command.split(), "--reason", "trial", "--dry-run")
        assert run("export") == before, command
        run(*command.split(), "--reason", command)
        assert run("export") != before, command
    for verb in "cordon", "uncordon":
        run(verb, "gpu-cards", "--reason", verb)
    assert {row["reason"] for row in run("audit")["items"]} - {""} == {*CHANGES, "cordon", "uncordon"}


def test_audit_user_filters_rows(make_daemon):
    run = client(make_daemon())
    run("cordon", "gpu-cards")
    newest, *at_startup = run("audit")["items"]
    assert at_startup and run("audit", "--user", newest["user"])["items"] == [newest]


def test_lendable_lets_another_tenant_borrow(make_daemon, tmp_path):
    run = client(make_daemon([shapes.cards("a"), shapes.cards("b", 4)]))
    (tmp_path / "pod").write_text(json.dumps(shapes.pod("p", {GPU: 2}, "nlp")))
    run("set", "quota", "nlp", "--unit", "gpuEquivalents", "--guaranteed", 0, "--ceiling", 8)
    for lendable, code in (1, "QuotaBorrowUnavailable"), (2, ""):
        run("set", "quota", "vision", "--unit", "gpuEquivalents", "--lendable", lendable)
        assert run("dry-run", "-f", tmp_path / "pod")["pods"][0]["code"] == code


def test_all_namespaces_overrides_namespace(make_daemon):
    get = functools.partial(client(make_daemon(cluster())), "get", "allocations", "-n", "vision-serve")
    assert get()["items"] == []
    assert [item["namespace"] for item in get("-A")["items"]] == ["nlp"]


def test_usage_counts_only_the_period(make_daemon, tmp_path):
    """In the fixture, nlp holds one GPU from 08:00 on January 6."""
    unpack("2bad536", tmp_path)
    run = client(make_daemon(cluster(), None, args=["--ledger", str(tmp_path / "stopped.db")]))
    for period, hours in [(f"--from {DAY} --to {DAY}T12:00:00Z", "4"),
                          (f"--from {DAY} --to {DAY}T10:00:00Z", "2"),
                          (f"--from {DAY}T09:00:00Z --to {DAY}T10:00:00Z", "1"),
                          ("--month 2025-02", "672")]:
        items = run("usage", "--by", "namespace", *period.split())["items"]
        assert [item["gpuEquivalentHours"] for item in items if item["namespace"] == "nlp"] == [hours]


@pytest.mark.parametrize("command, make", [
    ("apply --dry-run", lambda name: shapes.tenant(name, [name])),
    ("diff", lambda name: shapes.tenant(name, [name])),
    ("import resourcequotas", lambda name: quota(name, "q", {f"requests.{GPU}": "1"})),
    ("assess", shapes.disguised),
])
def test_recursive_reads_subdirectories(daemon, tmp_path, command, make):
    (tmp_path / "below").mkdir()
    (tmp_path / "a.json").write_text(json.dumps(make("outer")))
    (tmp_path / "below/b.json").write_text(json.dumps(make("inner")))
    for flags in [], ["-R"]:
        result = ctl(*command.split(), "-f", tmp_path, *flags, server=daemon.admin.url)
        assert "outer" in result.out and ("inner" in result.out) == bool(flags), result


def test_import_namespace_applies_to_quotas_without_one():
    named, unnamed = (quota("named", name, {f"requests.{GPU}": "1"}) for name in "ab")
    del unnamed["metadata"]["namespace"]
    assert set(quotas(load(named, unnamed, args=["-n", "given"]))) == {"given", "named"}


def test_scheduler_config_uses_the_given_paths_and_policy(tmp_path):
    assert extender("--tls-ca", "/a", "--tls-cert", "/b", "--tls-key", "/c")["tlsConfig"] == {
        "caFile": "/a", "certFile": "/b", "keyFile": "/c"}
    other = "vendor.example/gpu"
    nodes, policy = tmp_path / "nodes", tmp_path / "policy"
    nodes.write_text(json.dumps({"kind": "List", "items": [shapes.cards("a"), shapes.node("b", {other: 1}, {})]}))
    policy.write_text(json.dumps({"apiVersion": "shikiri.dev/v1", "kind": "Policy",
                                  "spec": {"resources": {"cards": [other]}}}))
    default = ["--topology", "default", "--snapshot", nodes]
    for flags, names in ([], BUILT_IN), (["--policy", policy], [*BUILT_IN, other]):
        assert [one["name"] for one in extender(*default, *flags)["managedResources"]] == names
    config = ctl("scheduler-config", *default, "--kubeconfig", "/d", "-o", "json").json()
    assert config["clientConnection"]["kubeconfig"] == "/d"


def test_version_client_omits_the_server(daemon):
    assert set(client(daemon)("version")) == {"client", "server"}
    assert set(client(daemon)("version", "--client")) == {"client"}
