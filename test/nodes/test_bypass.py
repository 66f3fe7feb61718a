"""The emergency switch, with the steps of docs/operations/emergencies.md."""
import json
import re
import subprocess
import time
from pathlib import Path

import pytest

from kube import apply, call, find, run, until
from pods import Pod
from release import CURRENT, NAMESPACE, ctl

MANUAL = Path("/mnt/src/docs/operations/emergencies.md")
GATED = ("quotaGate=true", "tenants.blue.quota.gpuEquivalents.guaranteed=1")
# Generous for a busy machine, but far below kube-scheduler's own retry after 300 s.
LIMIT_S = 120


def gates(pod):
    return pod.get()["spec"].get("schedulingGates", [])


def ungated(pod, nominated=False):
    """What shikirid did to the pod before it failed."""
    call("PATCH", pod.path, {"spec": {"schedulingGates": None}})
    pod.await_verdict()
    if nominated:
        call("PATCH", f"{pod.path}/status", {"status": {"nominatedNodeName": pod.node.name}})
    return pod


def bypass(release, waiting, *settings):
    started = time.monotonic()
    release.upgrade(*settings, "bypass=true")
    for pod in waiting:
        pod.await_running()
    elapsed = time.monotonic() - started
    print(f"the waiting pods ran {elapsed:.0f} s after the start of helm upgrade")
    assert elapsed < LIMIT_S


def interrupt_an_upgrade():
    def status():
        return json.loads(run("helm", "status", "shikiri", "-n", NAMESPACE, "-o", "json"))["info"]["status"]

    with subprocess.Popen(["helm", "upgrade", "shikiri", CURRENT[0], "-n", NAMESPACE, "--reuse-values", "--wait",
                           "--no-hooks"]) as helm:
        try:
            until(lambda: status() == "pending-upgrade", "the upgrade to start")
        finally:
            helm.kill()


def test_bypass_while_shikirid_is_down(uninstalled, node, spare):
    spare.as_whole_gpus()
    uninstalled.install(*GATED)
    apply({"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": "high"}, "value": 1000})
    guaranteed = Pod("blue", node).await_running()
    run("kubectl", "cordon", "cpu-1")  # the node of the ledger's volume
    try:
        run("kubectl", "-n", NAMESPACE, "delete", "pods", "-l", "app.kubernetes.io/name=shikirid")
        # The second pod's nomination keeps the first from the free GPU.
        blocked = ungated(Pod("green", node, priorityClassName="high"))
        preemptor = ungated(Pod("red", node, count=2, priorityClassName="high"), nominated=True)
        nominee, gated = ungated(Pod("red", spare), nominated=True), Pod("red", spare)
        assert gates(gated) and preemptor.status()["nominatedNodeName"] == node.name

        interrupt_an_upgrade()
        with pytest.raises(AssertionError, match="another operation"):
            uninstalled.upgrade(*GATED, "bypass=true")
        run("helm", "rollback", "shikiri", "-n", NAMESPACE)
        bypass(uninstalled, [nominee, gated], *GATED)
        run("sh", "-ec", re.search(r"### On Kubernetes 1\.34.*?```sh\n(.*?)```", MANUAL.read_text(), re.S)[1])
        blocked.await_running()
    finally:
        run("kubectl", "uncordon", "cpu-1")
    assert "deletionTimestamp" not in guaranteed.get()["metadata"] and preemptor.phase() == "Pending"
    assert "bypass is on" in ctl("doctor", check=False)
    assert not gates(new := Pod("red", spare))
    new.delete()
    preemptor.delete()

    uninstalled.upgrade(*GATED, "tenants.red.quota.gpuEquivalents.ceiling=1")
    assert {allocation["uid"] for allocation in uninstalled.allocations()} == {
        pod.uid for pod in (guaranteed, blocked, nominee, gated)}
    assert gates(Pod("red", spare))
    assert find("GET", f"/apis/apps/v1/namespaces/{NAMESPACE}/deployments/shikiri-ungate")
    uninstalled.upgrade()
    until(lambda: not find("GET", "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/shikiri-ungate"),
          "shikiri-ungate to remove itself")


def test_bypass_while_shikirid_rejects_everything(shikiri, node):
    shikiri.upgrade("tenants.red.suspended=true")
    pod = Pod("red", node)
    pod.await_rejection("Suspended")
    bypass(shikiri, [pod])
    shikiri.upgrade()
    assert [allocation["uid"] for allocation in shikiri.allocations()] == [pod.uid]
    Pod("blue", node).await_running()


def test_bypass_needs_no_image_volume_or_certificate(uninstalled, node):
    broken = "image.tag=missing", "image.pullPolicy=Never", "storage.storageClassName=missing"
    uninstalled.install(*broken, "checkValues=false", wait=False)
    bypass(uninstalled, [Pod("red", node)], *broken)
