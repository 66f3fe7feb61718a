"""shikirictl import: the ResourceQuotas that exist, as documents that the daemon takes."""
import json

import pytest
import yaml

from test_cli import api, ctl


def quota(namespace, name, hard, **spec):
    return {"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"name": name, "namespace": namespace},
            "spec": {"hard": hard, **spec}, "status": {"hard": hard}}


def load(*quotas, args=()):
    return ctl("import", "resourcequotas", "-f", "-", *args,
               stdin=json.dumps({"apiVersion": "v1", "kind": "List", "items": list(quotas)}))


def quotas(result):
    assert result.status == 0, result
    return {tenant["metadata"]["name"]: tenant["spec"]["quota"] for tenant in yaml.safe_load_all(result.out) if tenant}


def test_limits_become_ceilings(daemon):
    result = load(quota("audio", "all", {"requests.nvidia.com/gpu": "8", "requests.cpu": "64", "pods": "10"}),
                  quota("audio", "slices", {"requests.nvidia.com/mig-1g.10gb": "1k", "requests.nvidia.com/gpu": "4"}),
                  quota("radio", "none", {"requests.nvidia.com/gpu.shared": "0"}),
                  quota("video", "much", {"requests.nvidia.com/gpu": "1G"}),
                  quota("words", "cpu", {"requests.cpu": "64"}))
    assert result.err == ""
    assert quotas(result) == {
        "audio": {"nvidia.com/gpu": {"ceiling": 4}, "nvidia.com/mig-1g.10gb": {"ceiling": 1000}},
        "radio": {"nvidia.com/gpu.shared": {"ceiling": 0}},
        "video": {"nvidia.com/gpu": {"ceiling": "unlimited"}}}
    assert ctl("apply", "--dry-run", "-f", "-", server=daemon.admin.url, stdin=result.out).lines() == [
        f"Tenant/{name} created (dry run)" for name in ("audio", "radio", "video")]
    assert "audio" not in [tenant["metadata"]["name"] for tenant in api(daemon.admin.url, "/tenants")["items"]]


def test_what_kubernetes_never_enforced():
    result = load(quota("audio", "q", {"limits.nvidia.com/gpu": 8, "nvidia.com/gpu.shared": "2"}))
    assert quotas(result) == {"audio": {"nvidia.com/gpu": {"ceiling": 8}, "nvidia.com/gpu.shared": {"ceiling": 2}}}
    assert result.err.splitlines() == [
        "note: audio/q: limits.nvidia.com/gpu: Kubernetes never enforced it, shikiri will",
        "note: audio/q: nvidia.com/gpu.shared: Kubernetes never enforced it, shikiri will"]


@pytest.mark.parametrize("requests,has_note", [(4, False), (8, False), (9, True)])
def test_a_limit_that_requests_enforced_needs_no_note(requests, has_note):
    result = load(quota("audio", "q", {"requests.nvidia.com/gpu": requests, "limits.nvidia.com/gpu": 8}))
    assert ("never enforced" in result.err) == has_note


@pytest.mark.parametrize("hard,spec,why", [
    ({"requests.nvidia.com/gpu": "8"}, {"scopes": ["BestEffort"]}, "scopes"),
    ({"requests.nvidia.com/gpu": "8"}, {"scopeSelector": {"matchExpressions": [
        {"scopeName": "PriorityClass", "operator": "In", "values": ["high"]}]}}, "scopes"),
    ({"limits.nvidia.com/gpumem": "8000"}, {}, "not a GPU resource"),
    ({"requests.volcano.sh/vgpu-number": "8"}, {}, "not a GPU resource"),
    ({"gpu.nvidia.com.deviceclass.resource.k8s.io/devices": "8"}, {}, "gpuEquivalents"),
    ({"requests.deviceclass.resource.kubernetes.io/gpu.nvidia.com": "8"}, {}, "gpuEquivalents"),
])
def test_what_cant_be_carried_over_is_named(hard, spec, why):
    """And makes no tenant: without any limit it would be one that may have everything."""
    result = load(quota("audio", "q", hard, **spec))
    assert (result.status, result.out) == (0, "")
    left_out, nothing = result.err.splitlines()
    assert left_out.startswith(f"skipped: audio/q: {next(iter(hard))}: ") and why in left_out
    assert "limits GPUs" in nothing


@pytest.mark.parametrize("dump", [json.dumps, yaml.safe_dump])
def test_each_skipped_object_that_limits_gpus_is_named(dump):
    two, hard = {"nvidia.com/gpu": 2}, {"hard": {"requests.nvidia.com/mig-1g.10gb": "2"}}
    pod = {"containers": [{"resources": {"limits": two}}]}
    limiting = [
        ("ClusterResourceQuota", {"quota": hard}), ("ElasticQuota", {"max": two}), ("Queue", {"capability": two}),
        ("Queue", {"resources": {"gpu": {"quota": 0}}}), ("LimitRange", {"limits": [{"max": two}]}),
        ("ClusterQueue", {"resourceGroups": [{"flavors": [{"resources": [{"name": "nvidia.com/gpu"}]}]}]}),
        ("Profile", {"resourceQuotaSpec": hard}), ("Tenant", {"resourceQuotas": {"items": [hard]}}),
        ("NodePool", {"limits": two}), ("ResourceQuota", hard)]
    others = [
        ("ClusterResourceQuota", {"quota": {"hard": {"cpu": "2"}}, "selector": {"labels": {"gpu": "yes"}}}),
        ("Deployment", {"template": {"spec": pod}}), ("NIMService", {"resources": {"limits": two}}),
        ("LocalQueue", {"clusterQueue": "gpus"}), ("ResourceFlavor", {"nodeLabels": {"nvidia.com/gpu.present": "true"}})]
    items = [{"apiVersion": "example.com/v1", "kind": kind, "metadata": {"name": f"o{i}"}, "spec": spec}
             for i, (kind, spec) in enumerate(limiting + others)]
    result = ctl("import", "resourcequotas", "-f", "-", stdin=dump(
        {"kind": "List", "items": [*items, quota("audio", "q", {"requests.nvidia.com/gpu": "8"})]}))
    assert quotas(result) == {"audio": {"nvidia.com/gpu": {"ceiling": 8}}}
    assert [line.split(",")[0] for line in result.err.splitlines()] == [
        f"warning: skipped {kind} o{i}" for i, (kind, _) in enumerate(limiting)]


def test_other_input():
    broken = load(quota("audio", "q", {"requests.nvidia.com/gpu": "1500m"}))
    assert (broken.status, broken.out) == (65, "") and "1500m" in broken.err
    assert ctl("import", "resourcequotas", "-f", "-", stdin="{").status == 65
    assert ctl("import", "resourcequotas").status == 64
    assert ctl("import", "quotas", "-f", "-").status == 64
    named = load(quota("audio", "q", {"requests.nvidia.com/gpu": "1"}), args=["-o", "name"])
    assert named.out == "Tenant/audio\n"
