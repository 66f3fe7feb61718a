"""shikirictl selftest, doctor and support-bundle on an installation that works, and on broken ones."""
import json
import os
import signal
import subprocess
import tarfile

import pytest

import nvidia
from kube import CACHE, STATE, call, items, run, until
from nodes import a100
from pods import Pod
from release import NAMESPACE, ctl

IMAGE = "lab.invalid/smi:1"
OPEN_IMAGE = "lab.invalid/smi-open:1"  # It shows a GPU for `all` too, as the toolkit does with NVIDIA's defaults.
# The lab has no container toolkit. This lists the devices that the device plugin names, and none for `all`.
NVIDIA_SMI = """#!/bin/sh
for uuid in $(echo "$NVIDIA_VISIBLE_DEVICES" | tr , ' '); do
    case $uuid in
    GPU-*) echo "GPU 0: NVIDIA A100-SXM4-40GB (UUID: $uuid)" ;;
    MIG-*) echo "GPU 0: NVIDIA A100-SXM4-40GB (UUID: GPU-0)" && echo "  MIG 1g.5gb      Device  0: (UUID: $uuid)" ;;
    esac
done
"""


@pytest.fixture(scope="module", autouse=True)
def images(gpu_nodes):
    import_image(gpu_nodes, IMAGE, NVIDIA_SMI)
    import_image(gpu_nodes, OPEN_IMAGE, NVIDIA_SMI.replace("| tr , ' '", "| tr , ' ' | sed s/^all/GPU-0/"))


def import_image(gpu_nodes, name, nvidia_smi):
    """The shell image with that nvidia-smi."""
    repository = name.partition(":")[0]
    layout, script, archive = STATE / repository.partition("/")[2], STATE / "nvidia-smi", STATE / "smi.tar"
    layout.mkdir()
    script.write_text(nvidia_smi)
    script.chmod(0o755)
    run("tar", "-C", layout, "-xf", CACHE / "oci/lab.invalid/shell.tar", "--no-same-owner")
    run("tar", "-C", STATE, "-cf", archive, "--transform", "s,^,bin/,", script.name)
    run("umoci", "raw", "add-layer", "--image", f"{layout}:1", archive)
    run("tar", "-C", layout, "-cf", archive, "oci-layout", "index.json", "blobs")
    for node in gpu_nodes:
        run(*node.command("ctr", "-n", "k8s.io", "images", "import", "--base-name", repository, archive))


def leftovers():
    namespaces = [item for item in items("/api/v1/namespaces") if item["status"]["phase"] != "Terminating"]
    objects = namespaces + items("/apis/scheduling.k8s.io/v1/priorityclasses") + json.loads(ctl("export", "-o", "json"))["items"]
    return [name for name in (*(item["metadata"]["name"] for item in objects),
                              *(pod["metadata"]["namespace"] for pod in items("/api/v1/pods"))) if "selftest" in name]


def selftest(*words):
    """The exit status, and the checks that did not pass."""
    done = subprocess.run(["shikirictl", "selftest", "--yes", "--image", IMAGE, "-o", "json", *words], stdout=subprocess.PIPE)
    print(done.stdout.decode())
    assert leftovers() == []
    return done.returncode, {check["id"]: f"{check['result']}: {check['detail']}"
                             for check in json.loads(done.stdout)["checks"] if check["result"] != "passed"}


def await_untainted(node):
    """A restart of kubelet taints the node as not ready for a moment."""
    until(lambda: [taint["key"] for taint in node.get()["spec"]["taints"]] == ["nvidia.com/gpu"], "the taints to go")


def test_whole_gpus(shikiri, node):
    await_untainted(node)
    assert selftest() == (0, {})


def test_an_open_toolkit_fails_although_admission_hides_gpus(shikiri, node):
    await_untainted(node)
    status, checks = selftest("--node", node.name, "--image", OPEN_IMAGE)
    assert status == 1 and list(checks) == ["UnrequestedGPUs"] and "bypasses quota and isolation" in checks["UnrequestedGPUs"]


def test_one_free_gpu_beside_a_tenant(shikiri, node, tmp_path):
    red = Pod("red", node).await_running()
    assert selftest("--node", node.name) == (0, {"UnrequestedGPUs": "skipped: it needs a node without GPU pods"})
    assert red.phase() == "Running"

    bundle = tmp_path / "bundle.tar.gz"
    ctl("support-bundle", "--to", bundle)
    with tarfile.open(bundle) as archive:
        assert "shikiri-bundle/missing.txt" not in archive.getnames()
        cluster = archive.extractfile("shikiri-bundle/cluster.json").read().decode()
    assert red.name in cluster and "lab.invalid" not in cluster
    assert ctl("recommend", "preset", "--snapshot", bundle) == ctl("recommend", "preset")


def test_ctrl_c(shikiri, node):
    """It also ends kubectl port-forward."""
    with subprocess.Popen(["shikirictl", "selftest", "--yes", "--image", IMAGE], start_new_session=True) as process:
        until(shikiri.allocations, "the first pod")
        os.killpg(process.pid, signal.SIGINT)
    assert process.returncode == 1 and leftovers() == []


def test_stopped_scheduler(shikiri):
    run("kubectl", "-n", NAMESPACE, "scale", "deployment", "shikiri-scheduler", "--replicas=0")
    try:
        status, checks = selftest()
        assert status == 1 and checks["Scheduler"].startswith("failed: shikiri-scheduler is not running")
        assert "SchedulerDown" in str(shikiri.findings())
    finally:
        run("kubectl", "-n", NAMESPACE, "scale", "deployment", "shikiri-scheduler", "--replicas=1")
    until(lambda: "SchedulerDown" not in str(shikiri.findings()), "the scheduler", interval_s=2)


def test_missing_admission_policy(shikiri, node):
    policies = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies"
    policy = call("GET", f"{policies}/shikiri-pods")
    call("DELETE", f"{policies}/shikiri-pods")
    try:
        status, checks = selftest("--node", "none")
        assert status == 1 and checks["Admission"] == "failed: admission policy shikiri-pods isn't installed"
    finally:
        del policy["metadata"]["resourceVersion"]
        call("POST", policies, policy)


def test_gpus_that_are_shared_in_secret(shikiri, spare):
    """The labels first admit the sharing, and then claim eight whole GPUs."""
    spare.reshape("disguised", [a100(), a100()], {"gpu": 8})
    await_untainted(spare)
    status, checks = selftest("--node", spare.name)
    assert status == 1 and list(checks) == ["Sharing"] and f"{spare.name} advertises shared GPUs" in checks["Sharing"]

    with spare.holding("labels"):
        spare.shape = None
        (spare.directory / "labels").write_text("")
        lies = {"count": "8", "replicas": "1", "sharing-strategy": "none", "product": "NVIDIA-A100-SXM4-40GB"}
        call("PATCH", spare.path, {"metadata": {"labels": {f"nvidia.com/gpu.{key}": value for key, value in lies.items()}}})
        until(lambda: "ready" in shikiri.node_row(spare) and "shared" not in shikiri.node_row(spare), "whole GPUs",
              lambda: shikiri.node_row(spare), interval_s=2)
        status, checks = selftest("--node", spare.name)
    assert status == 1 and list(checks) == ["Isolation"] and f"{spare.name} shares its GPUs" in checks["Isolation"]


def test_mig(shikiri, spare):
    spare.reshape("mixed", [a100("1g " * 7)], {"mig-1g.5gb": 7})
    await_untainted(spare)
    assert selftest("--node", spare.name) == (0, {})


def test_dra(shikiri, spare):
    """The lab's containers get no devices from DRA."""
    spare.remove_plugin()
    spare.install_gpus([a100(), a100()])
    spare.await_offers({})
    with nvidia.dra_driver(spare):
        until(lambda: "dra" in shikiri.node_row(spare), "the ResourceSlices", lambda: shikiri.node_row(spare), interval_s=2)
        status, checks = selftest("--node", spare.name, "--image", "lab.invalid/shell:1")
    assert status == 1 and list(checks) == ["Devices", "Isolation", "UnrequestedGPUs"]
    assert "no nvidia-smi" in checks["Devices"]


def test_quota_gate_and_bypass(uninstalled, node):
    uninstalled.install("quotaGate=true")
    assert selftest("--node", node.name) == (0, {})
    uninstalled.upgrade("quotaGate=true", "bypass=true")
    assert [finding["id"] for finding in uninstalled.findings()] == ["DaemonOff"]
    assert "the chart's bypass is on" in ctl("selftest", check=False)
