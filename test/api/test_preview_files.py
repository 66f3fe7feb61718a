"""diff and apply --dry-run read the files that kubectl applies."""
import json

import pytest
import yaml

import shapes
from test_cli import ctl

TENANT = """\
apiVersion: shikiri.dev/v1
kind: Tenant
metadata: {name: lab}
spec:
  namespaces: [lab]
  quota:
    nvidia.com/gpu/H100: {guaranteed: 6, ceiling: unlimited}
"""
OTHERS = """\
apiVersion: v1
kind: Namespace
metadata: {name: lab}
---
apiVersion: karpenter.sh/v1
kind: NodePool
metadata: {name: lab}
"""
TEAM = f"{OTHERS}---\n{TENANT}"
FILES = {
    "other groups": (TEAM, "skipping 2 objects"),
    "a list": (json.dumps({"apiVersion": "v1", "kind": "List", "items": list(yaml.safe_load_all(TEAM))}), "skipping 2 objects"),
    "a namespace": (TENANT.replace("name: lab", "name: lab, namespace: lab"), "/metadata/namespace"),
    "an anchor": (TENANT.replace("name: lab", "name: &n lab").replace("[lab]", "[*n]"), "only kubectl"),
}


@pytest.fixture
def cli(make_daemon):
    daemon = make_daemon([shapes.cards("n1")], TENANT.replace("6", "8"))
    return lambda *words, stdin=None: ctl(*words, stdin=stdin, server=daemon.admin.url)


@pytest.mark.parametrize("text, note", FILES.values(), ids=FILES)
def test_only_a_preview_takes_a_file_for_kubectl(cli, text, note):
    result = cli("diff", "-f", "-", stdin=text)
    assert result.status == 1 and "guaranteed: 8 -> 6" in result.out
    assert result.err.count("note:") == 1 and note in result.err
    assert cli("apply", "--dry-run", "-f", "-", stdin=text).out == "Tenant/lab updated (dry run)\n"
    assert cli("apply", "-f", "-", stdin=text).status == 65


def test_a_directory_gets_one_note(cli, tmp_path):
    (folder := tmp_path / "team").mkdir()
    for name, text in {"a.yaml": OTHERS, "b.yaml": TENANT, "c.yaml": OTHERS}.items():
        (folder / name).write_text(text)
    result = cli("diff", "-f", folder)
    assert "guaranteed: 8 -> 6" in result.out and result.err.count("note:") == 1 and "skipping 4 objects" in result.err
    assert "note:" not in cli("diff", "-f", folder / "b.yaml").err
    (folder / "c.yaml").write_text(TEAM)
    assert "Tenant/lab is also in" in cli("diff", "-f", folder).err


def test_mistakes_stay_errors(cli):
    cases = [(OTHERS, "no document of shikiri.dev/v1"), (TEAM.replace("ceiling", "celing"), "(line 15)"),
             (TEAM.replace("apiVersion: v1\n", ""), "document 1"), (TEAM.replace("kind: Namespace\n", ""), "/kind: missing")]
    cases += [(TEAM.replace("shikiri.dev/v1", typo), "not shikiri.dev/v1") for typo in ("v1", "shikiri.io/v1", "shikri.dev/v1")]
    for text, error in cases:
        result = cli("diff", "--prune", "-f", "-", stdin=text)
        assert (result.status, result.out) == (65, "") and error in result.err


def test_a_kustomization_must_be_rendered(cli, tmp_path):
    (folder := tmp_path / "team").mkdir()
    (folder / "kustomization.yaml").write_text("apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources: [lab.yaml]\n")
    (folder / "a-patch.yaml").write_text("- {op: remove, path: /spec/quota}\n")
    for command in ("diff", "apply --dry-run --prune"):
        for path in (folder, folder / "kustomization.yaml"):
            result = cli(*command.split(), "-f", path)
            assert result.status == 65 and f"kubectl kustomize {folder} | shikirictl {command} -f -" in result.err


def test_an_error_names_the_unit_as_it_was_typed(cli):
    for unit in ("nvidia.com/gpu/H100/1g.10GB", "nvidia.com/gpu/H~1"):
        assert f"/{unit}: " in cli("diff", "-f", "-", stdin=TENANT.replace("nvidia.com/gpu/H100", unit)).err
        assert f"/{unit}: " in cli("set", "quota", "lab", "--unit", unit, "--ceiling", "1").err


@pytest.mark.parametrize("command", ["diff", "apply --dry-run", "apply"])
def test_a_missing_separator_hides_no_tenant(cli, command):
    result = cli(*command.split(), "-f", "-", stdin=TENANT + TENANT.replace("lab", "guest"))
    assert (result.status, result.out) == (65, "") and "--- missing" in result.err
    assert f"line {8 if command == 'apply' else 9}:" in result.err


def test_the_hint_after_a_prune_deletes_no_tenant(cli, tmp_path):
    (folder := tmp_path / "teams/guest").mkdir(parents=True)
    (folder / "kustomization.yaml").write_text("resources: [guest.yaml]\n")
    (folder.parent / "lab.yaml").write_text(TENANT)
    before = cli("export").out
    hint = cli("apply", "--prune", "-R", "-f", folder.parent).err
    assert cli(*hint.split("| shikirictl ")[1].split(), stdin=TENANT.replace("lab", "guest")).status == 0
    assert cli("export").out == before and "your other flags and files" in hint
