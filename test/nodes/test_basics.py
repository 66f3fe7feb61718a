"""Each kind of GPU, on nodes that do not change."""
import nvidia
from kube import apply, items
from nodes import a100
from pods import STUBBORN, Pod, container
from processes import holders
from release import ctl


def test_whole_gpus(shikiri, node):
    red, blue = Pod("red", node).await_running(), Pod("blue", node).await_running()
    assert len(red.uuids() | blue.uuids()) == 2
    assert node.checkpoint() == {(holder.uid, "nvidia.com/gpu", holder.uuid) for holder in holders()}
    assert shikiri.findings() == []


def test_init_container_keeps_its_gpus(shikiri, node):
    Pod("red", node, initContainers=[container("init", count=2, script="true")]).await_running()
    assert len(node.checkpoint()) == 2
    Pod("blue", node).await_rejection("Insufficient")


def test_kubelet_restart(shikiri, node):
    red = Pod("red", node).await_running()
    before = red.uuids()
    node.restart_kubelet()
    node.await_report()
    node.await_offers({"gpu": 2})
    blue = Pod("blue", node).await_running()
    assert red.uuids() == before != blue.uuids()


def test_time_slicing_serves_one_trust_domain(shikiri, spare):
    spare.reshape("shared", [a100()], {"gpu.shared": 4})
    first = Pod("red", spare, "gpu.shared").await_running()
    second = Pod("red", spare, "gpu.shared", script=STUBBORN, grace=10).await_running()
    uuids = first.uuids()
    assert second.uuids() == uuids
    blue = Pod("blue", spare, "gpu.shared")
    blue.await_rejection("TrustBoundary")
    first.delete()
    second.delete()
    assert blue.await_running().uuids() == uuids


def test_isolate_keeps_one_tenants_namespaces_apart(uninstalled, node, spare, watcher):
    uninstalled.install("tenants.red.namespaces={red,blue}", "tenants.blue.namespaces={unused}",
                        "tenants.red.subtenants.by=namespace", "tenants.red.subtenants.isolate=true")
    spare.reshape("shared", [a100()], {"gpu.shared": 4})
    reds = [Pod("red", spare, "gpu.shared").await_running() for _ in range(2)]
    shared = reds[0].uuids()
    assert len(shared) == 1 and reds[1].uuids() == shared
    blue = Pod("blue", spare, "gpu.shared")
    blue.await_rejection("TrustBoundary")
    assert Pod("blue", node).await_running().uuids().isdisjoint(shared)
    for pod in reds:
        pod.delete()
    assert blue.await_running().uuids() == shared
    blue.delete()
    blue.await_gone()
    assert not watcher.take_breaches()

    ctl("set", "subtenants", "red", "--isolate", "false")
    assert [Pod(name, spare, "gpu.shared").await_running().uuids() for name in ("red", "blue")] == [shared, shared]


def test_mig(shikiri, spare):
    spare.reshape("mixed", [a100("3g 2g 1g 1g+me"), a100()],
                  {"mig-3g.20gb": 1, "mig-2g.10gb": 1, "mig-1g.5gb": 1, "mig-1g.5gb.me": 1, "gpu": 1})
    pods = Pod("red", spare, "mig-3g.20gb"), Pod("blue", spare, "mig-1g.5gb.me"), Pod("blue", spare)
    assert [uuid[:3] for pod in pods for uuid in pod.await_running().uuids()] == ["MIG", "MIG", "GPU"]


def claiming_pod(tenant, node, kind):
    request = {"name": "gpu", "exactly": {"deviceClassName": f"{kind}.nvidia.com"}}
    apply({"apiVersion": "resource.k8s.io/v1", "kind": "ResourceClaimTemplate",
           "metadata": {"name": kind, "namespace": tenant}, "spec": {"spec": {"devices": {"requests": [request]}}}})
    return Pod(tenant, node, containers=[container(resources={"claims": [{"name": "gpu"}]})],
               resourceClaims=[{"name": "gpu", "resourceClaimTemplateName": kind}])


def test_dra_allocations_match_the_claims(shikiri, spare):
    spare.remove_plugin()
    spare.install_gpus([a100(), a100("3g 2g 1g 1g+me")])
    spare.await_offers({})
    with nvidia.dra_driver(spare):
        pods = [claiming_pod(*arguments).await_running()
                for arguments in (("red", spare, "gpu"), ("red", spare, "mig"), ("blue", spare, "mig"))]
        claims = [claim["status"] for claim in items("/apis/resource.k8s.io/v1/resourceclaims")]
        claimed = {claim["reservedFor"][0]["uid"]: claim["allocation"]["devices"]["results"][0]["device"]
                   for claim in claims}
        charged = {allocation["uid"]: allocation["devices"][0]["name"] for allocation in shikiri.allocations()}
        for pod in pods:  # while the driver can still unprepare their claims
            pod.delete()
            pod.await_gone()
    assert len(set(claimed.values())) == 3
    assert charged == claimed
