"""The chart's life cycle, with pods running throughout."""
import re

import pytest

from kube import apply, run, until
from pods import STUBBORN, Pod
from release import CURRENT, NAMESPACE, RELEASED, ctl, provide_volume


def test_upgrade_and_rollback(shikiri, node):
    first = Pod("red", node).await_running()
    uuids = first.uuids()
    shikiri.upgrade("tenants.red.quota.gpuEquivalents.ceiling=1")
    second = Pod("red", node)
    second.await_rejection("Quota")
    shikiri.rollback()
    assert second.await_running().uuids() != uuids
    assert first.uuids() == uuids


def test_a_tenant_as_a_custom_resource(shikiri, node):
    shikiri.upgrade("tenants.red=null")
    apply({"apiVersion": "shikiri.dev/v1", "kind": "Tenant", "metadata": {"name": "red"},
           "spec": {"namespaces": ["red"], "quota": {"gpuEquivalents": {"ceiling": 1}}}})
    try:
        run("kubectl", "wait", "--for=condition=Ready", "tenants.shikiri.dev/red")
        Pod("red", node).await_running()
        Pod("red", node).await_rejection("Quota")
    finally:
        run("kubectl", "delete", "tenants.shikiri.dev/red")


def test_reclaim_from_a_slow_borrower(shikiri, node):
    shikiri.upgrade("reclaim=evict", "tenants.red.quota.gpuEquivalents.guaranteed=1",
                    "tenants.red.quota.gpuEquivalents.ceiling=2",
                    "tenants.blue.quota.gpuEquivalents.guaranteed=1", "tenants.blue.quota.gpuEquivalents.lendable=1")
    guaranteed = Pod("red", node).await_running()
    borrower = Pod("red", node, script=STUBBORN, grace=15).await_running()
    borrowed = borrower.uuids()
    assert Pod("blue", node).await_running().uuids() == borrowed
    assert guaranteed.uuids()


def test_upgrade_from_the_released_image(uninstalled, node):
    """The ledger must remember a pod that was force-deleted under the old release."""
    uninstalled.install(source=RELEASED)
    red = Pod("red", node, script=STUBBORN, grace=1800).await_running()
    red.delete()
    red.await_killing()
    red.delete(grace=0)
    uninstalled.upgrade()
    (daemon,) = uninstalled.daemon_pods()
    assert daemon["spec"]["containers"][0]["image"].startswith(f"{CURRENT[1]}:")
    ctl("ledger", "verify")
    blue = Pod("blue", node)
    blue.await_rejection("ForceDeletedPod")
    assert red.uuids()
    red.kill()
    uninstalled.release_exited()
    blue.await_running()


def test_host_path_ledger_explains_itself(uninstalled):
    """kubelet applies no fsGroup to a hostPath volume."""
    uninstalled.install(volume="hostPath", wait=False)
    command = "kubectl", "-n", NAMESPACE, "logs", "deployment/shikirid"
    log = until(lambda: re.search(".*not writable.*", run(*command, check=False)), "shikirid to fail")[0]
    assert "by user 65532; the directory has owner 0:0 and mode 0755" in log


def test_a_static_volume_without_a_default_storage_class(uninstalled):
    run("kubectl", "delete", "storageclass", "local", "--ignore-not-found")
    with pytest.raises(AssertionError, match=r"no default StorageClass.*\(found: none\)"):
        uninstalled.helm("install")
    provide_volume("local")
    run("kubectl", "patch", "persistentvolume", "ledger", "--type=merge", "-p", '{"spec": {"storageClassName": null}}')
    uninstalled.helm("install", "storage.volumeName=ledger")
    ctl("ledger", "verify")
