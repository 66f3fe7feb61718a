"""A fix that changes a tenant works for that tenant, whether a file or a custom resource defines it."""
import os
import subprocess

import pytest

from fake_kubectl import Kubectl
from fakeapi.store import CUSTOM_KINDS
from harness import API
from live import GPU, eventually
from test_cli import CTL
from test_live_resources import create, edit, install_crd, resource, start
from town import listed

OWN = {"namespaces": ["vision-train"]}
ONE_GPU = {"quota": {"gpuEquivalents": {"ceiling": 1}}}
BY_LABEL = {"namespaceSelector": {"matchLabels": {"team": "both"}}}

# Each has the tenant's spec, the start of the fix, and what an administrator types into the editor.
CASES = {
    "suspended": ({**OWN, "suspended": True}, "resume tenant vision", {"suspended": False}),
    "budget": ({**OWN, "budget": {"gpuHours": 0, "period": "week"}}, "raise the budget of tenant vision to 24",
               {"budget": {"gpuHours": 24, "period": "week"}}),
    "subtenant": ({**OWN, "subtenants": {"by": "namespace", "default": ONE_GPU}}, "raise the ceiling of subtenant",
                  {"subtenants": {"by": "namespace", "overrides": {"vision-train": {"quota": {"gpuEquivalents": {"ceiling": 2}}}}}}),
    "contested": (BY_LABEL, "assign namespace vision-train to tenant vision", OWN),
    "grant": ({**OWN, **ONE_GPU}, "grant 1 GPU", None),
}


@pytest.fixture
def world(world):
    for plural in CUSTOM_KINDS:
        install_crd(world, plural)
    return world


class Editor(Kubectl):
    def __init__(self, world, spec):
        super().__init__(world.directory)
        self.world, self.spec = world, spec

    def edit(self, words, *_):
        assert words == ["tenants.shikiri.dev", "vision"]
        edit(self.world, "vision", **self.spec)
        return ""


def explain(daemon, name):
    return daemon.admin.get(f"{API}/pods/vision-train/{name}/explanation").json()


@pytest.mark.parametrize("is_resource", [False, True], ids=["file", "resource"])
@pytest.mark.parametrize("case", CASES)
def test_the_printed_command_starts_the_pod(world, case, is_resource):
    spec, text, typed = CASES[case]
    world.api.change("namespaces", "vision-train", lambda value: value["metadata"]["labels"].update(team="both"))
    if is_resource:
        create(world, "vision", **spec)
    rival = resource("rival", namespaceSelector={"matchExpressions": [{"key": "team", "operator": "Exists"}]})
    pod = world.pod("p", {GPU: 2})
    daemon = start(world, documents=listed(rival, *([] if is_resource else [resource("vision", **spec)])))
    assert not daemon.passes(pod)
    fix, = (fix for fix in explain(daemon, "p")["unblockers"] if fix["text"].startswith(text))
    with Editor(world, {**spec, **(typed or {})}) as kubectl:
        env = {**os.environ, "PATH": f"{CTL.parent}:{kubectl.env['PATH']}", "SHIKIRI_SERVER": daemon.admin.url}
        done = subprocess.run(["sh", "-c", fix["command"]], env=env, input="", capture_output=True, text=True, check=False)
    assert done.returncode == 0, (fix, done.stderr)
    assert bool(kubectl.calls) == bool(is_resource and typed)
    assert not kubectl.calls or f"change spec.{next(iter(typed))}" in fix["text"]
    eventually(lambda: daemon.passes(pod), "the pod passes")


@pytest.mark.parametrize("gates", [[], [{"name": "shikiri.dev/quota"}]], ids=["filter", "gate"])
def test_a_deleted_tenant_is_not_called_suspended(world, gates):
    create(world, "vision", **OWN)
    daemon = start(world)
    daemon.schedule(world.aside("runs"))
    world.api.remove("tenants", "vision")
    eventually(lambda: daemon.admin.get(API + "/tenants/vision").json()["status"].get("deleted"), "the tenant is deleted")
    pod = world.pod("p", schedulingGates=gates)
    world.seen(daemon)
    daemon.verdicts(pod)
    answer = explain(daemon, "p")
    assert "enant vision was deleted" in answer["headline"] and answer["unblockers"] == []
