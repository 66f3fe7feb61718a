"""An empty list or report says which filter has emptied it."""
import collections.abc
import json
import pathlib

import harness
import pki
import pytest
import shapes
from stub_daemon import StubDaemon
from test_callers import DOCUMENTS, PEOPLE, secret, write_tokens
from test_cli import Result, ctl

type Run = collections.abc.Callable[..., Result]

BY_TENANT = [*(f"get {kind}" for kind in ("allocations", "waiting", "workloads", "evictions", "decisions")), "usage --month 2020-01"]
BY_NAMESPACE = [*BY_TENANT, "waste --month 2020-01", "top pods"]
FORMATS = ["table", "json", "csv"]
OWN = "warning: -n shikiri-system limits the result to that namespace; add -A"


@pytest.fixture(scope="module")
def run(tmp_path_factory: pytest.TempPathFactory, authority: pki.Authority) -> collections.abc.Iterator[Run]:
    directory: pathlib.Path = tmp_path_factory.mktemp("empty")
    write_tokens(directory / "tokens", PEOPLE)
    daemon = harness.Daemon(directory, shapes.CLUSTER, DOCUMENTS, context=authority.context(client=None), args=[
        "--auth", "token", "--token-file", str(directory / "tokens"), *authority.server_flags("--admin-")]).start()

    def run_one(line: str, user: str = "root") -> Result:
        result: Result = ctl(*line.split(), "--token-file", "-", "--ca", authority.path("ca.crt"),
                             server=daemon.admin.url, stdin=secret(user))
        assert result.status == 0, result
        return result

    yield run_one
    daemon.stop()


@pytest.mark.parametrize("output", FORMATS)
@pytest.mark.parametrize("line", BY_NAMESPACE)
def test_shikirids_namespace_is_named(run: Run, line: str, output: str) -> None:
    own, other = (run(f"-n {name} {line} -o {output}") for name in ("shikiri-system", "nlp"))
    assert own.err.count(OWN) == 1 and "limits the result" not in other.err, (own, other)
    assert own.out == other.out


@pytest.mark.parametrize("line", ["get allocations -A", "get allocations -n nlp", "get grants", "audit --user nobody"])
def test_a_namespace_that_does_not_filter_is_not_named(run: Run, line: str) -> None:
    result = run(f"-n shikiri-system {line}")
    assert result.err == "no resources found\n", result


@pytest.mark.parametrize("output", FORMATS)
@pytest.mark.parametrize("line, kind, known", [
    *((line, "tenant", "nlp") for line in (*BY_TENANT, "audit --user nobody")), ("get allocations", "node", "gpu-cards")])
def test_an_unknown_name_is_named(run: Run, line: str, kind: str, known: str, output: str) -> None:
    wrong, right = (run(f"{line} --{kind} {name} -o {output}") for name in ("gpu", known))
    assert wrong.err.count(f'there is no {kind} "gpu"') == 1 and "there is no" not in right.err, (wrong, right)
    assert wrong.out == right.out


@pytest.mark.parametrize("name", ["default", "_default"])
def test_the_tenant_of_unmapped_namespaces_needs_no_document(run: Run, name: str) -> None:
    assert "there is no" not in run(f"usage --tenant {name}").err


def test_another_teams_tenant_looks_like_none(run: Run) -> None:
    hidden, missing = (run(f"get waiting --tenant {name}", "mia") for name in ("nlp", "typo"))
    assert "warning" in hidden.err and hidden.err.replace("nlp", "typo") == missing.err


def test_a_caller_without_access_is_not_told_that_a_node_is_missing(run: Run) -> None:
    result = run("get allocations --node gpu-cards", "nobody")
    assert "warning" in result.err and "there is no" not in result.err, result


@pytest.mark.parametrize("items, status, is_named", [
    ([], 404, True), ([], 403, False), ([], 503, False), ([{"name": "on-a-deleted-node"}], 404, False)])
def test_only_an_empty_list_and_a_404_prove_it(items: list[dict[str, str]], status: int, is_named: bool,
                                               monkeypatch: pytest.MonkeyPatch) -> None:
    stub = StubDaemon()
    monkeypatch.setattr(stub.facts, "answer", lambda path: (200, json.dumps({"items": items})) if "?" in path else (status, "{}"))
    try:
        result = ctl("get", "allocations", "--node", "a", "-o", "json", server=stub.url)
    finally:
        stub.close()
    assert (result.status, result.json(), bool(result.err)) == (0, {"items": items}, is_named), result


@pytest.mark.parametrize("output", FORMATS)
def test_an_unknown_tenant_of_subtenants_is_named(run: Run, output: str) -> None:
    wrong, right = (run(f"top subtenants {name} -o {output}") for name in ("gpu", "nlp"))
    assert wrong.err.count('there is no tenant "gpu"') == 1 and "there is no" not in right.err, (wrong, right)
