"""shikirictl support-bundle: what it holds, what it never holds, and --snapshot on it."""
import gzip
import io
import json
import tarfile

import pytest
import yaml

import harness
import shapes
from fake_kubectl import Kubectl
from harness import API
from live import GPU
from test_cli import SNAPSHOT, TENANTS, WORKLOADS, ctl

SECRET = "hunter2"
URI = f"postgresql://shikiri:{SECRET}@127.0.0.1:1/ledger"
POLICY = "apiVersion: shikiri.dev/v1\nkind: Policy\nmetadata: {name: strict}\nspec: {isolation: {acrossDomains: node}}\n"
NOBODY = "http://127.0.0.1:1"


@pytest.fixture
def kubectl(tmp_path, world):
    with Kubectl(tmp_path, world.api) as one:
        config = {"ledger": URI, "reclaim": "evict", "dcgmUrl": [f"n=http://u:{SECRET}@h"], "unknown": SECRET}
        scheduler = {"extenders": [{"urlPrefix": f"https://u:{SECRET}@h", "bindVerb": "bind", "tlsConfig": {"keyData": SECRET}}]}
        one.objects["configmap/shikirid"] = {"data": {
            "config.yaml": yaml.safe_dump(config), "policy.yaml": POLICY, "tenants.yaml": shapes.DOCUMENTS}}
        one.objects["configmap/shikiri-scheduler"] = {"data": {"config.yaml": yaml.safe_dump(scheduler)}}
        one.objects["deployments.apps/shikirid"]["spec"]["template"]["spec"]["containers"] = [{
            "image": SECRET, "command": ["shikirid", "--ledger", URI, "--log-level", "debug"],
            "args": [f"--ledger={URI}", "--quota-gate", "--token-file", SECRET], "env": [{"name": "PGPASSWORD", "value": SECRET}]}]
        yield one


@pytest.fixture
def path(tmp_path):
    return tmp_path / "bundle.tar.gz"


def write(kubectl, path, server):
    """The bundle's files by name."""
    result = kubectl.ctl("support-bundle", "--to", path, server=server)
    assert result.status == 0 and path.stat().st_mode & 0o077 == 0, result
    with tarfile.open(path) as archive:
        return {member.name.removeprefix("shikiri-bundle/"): archive.extractfile(member).read().decode()
                for member in archive if member.isfile()}


def plant_secrets(world):
    run = {"exec": {"command": [SECRET]}}
    container = {"name": "main", "image": SECRET, "command": [SECRET], "args": [SECRET, "\0"], "workingDir": SECRET,
                 "env": [{"name": "PET_NNODES", "value": "2"}, {"name": SECRET, "value": SECRET}],
                 "envFrom": [{"secretRef": {"name": SECRET}}], "livenessProbe": run, "lifecycle": {"postStart": run},
                 "resources": {"limits": {GPU: "64"}}}
    spec = {"containers": [container], "initContainers": [{**container, "name": "init"}],
            "imagePullSecrets": [{"name": SECRET}],
            "volumes": [{"name": "a", "csi": {"volumeAttributes": {"key": SECRET}}},
                        {"name": "b", "ephemeral": {"volumeClaimTemplate": {"metadata": {"annotations": {"key": SECRET}}}}}]}
    notes = {"kubectl.kubernetes.io/last-applied-configuration": SECRET, "shikiri.dev/isolation": "mig"}
    metadata = {"name": "leaky", "namespace": "nlp", "annotations": notes}
    world.pod("leaky", ns="nlp", annotations=notes, **spec)
    world.api.kubelet.set_phase("nlp", "leaky", "Pending", message=SECRET, conditions=[{"type": "Ready", "message": SECRET}])
    opaque = [{"opaque": {"driver": "gpu.nvidia.com", "parameters": {"key": SECRET}}}]
    claim = shapes.claim("leaky")
    claim["spec"]["devices"]["config"] = opaque
    world.api.create_all([
        claim, {"apiVersion": "batch/v1", "kind": "Job", "metadata": metadata, "spec": {"template": {"spec": spec}}},
        {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": "leaky"},
         "spec": {"csi": {"volumeAttributes": {"key": SECRET}}, "azureDisk": {"diskURI": SECRET}}},
        {"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": {"name": "leaky"}, "provisioner": "p",
         "parameters": {"key": SECRET}}])


def test_it_has_the_queue_and_no_secrets(world, kubectl, path):
    plant_secrets(world)
    files = write(kubectl, path, world.start().admin.url)
    assert [name for name, text in files.items() if SECRET in text] == []
    assert set(files) == {"metrics.txt", "readyz.txt", *(f"{name}.json" for name in (
        "allocations", "cluster", "configuration", "doctor", "documents", "explanations", "nodes", "policy", "quotas",
        "reclaims", "repartitions", "versions", "waiting", "warnings"))}
    assert json.loads(files["explanations.json"])["nlp/leaky"]["headline"]
    assert json.loads(files["versions.json"])["scheduler"] == "v1.34.3"
    leaky = {item["kind"]: item for item in json.loads(files["cluster.json"])["items"] if item["metadata"]["name"] == "leaky"}
    assert set(leaky) == {"Pod", "Job", "ResourceClaim", "PersistentVolume", "StorageClass"}
    assert leaky["Pod"]["spec"]["containers"][0]["env"] == [{"name": "PET_NNODES", "value": "2"}]
    daemon = json.loads(files["configuration.json"])["daemon"]
    assert daemon["settings"] == {"ledger": "PostgreSQL", "reclaim": "evict"}
    assert daemon["flags"] == ["--log-level", "debug", "--quota-gate"]


def test_a_daemon_without_its_database_does_not_leak_the_uri(world, kubectl, path):
    daemon = world.daemon(args=("--ledger", URI)).start(ready=False)
    files = write(kubectl, path, daemon.admin.url)
    assert "NotReady" in files["doctor.json"] and "cluster.json" in files
    assert [name for name, text in files.items() if SECRET in text] == []


def test_without_shikirid_the_chart_gives_policy_and_tenants(world, kubectl, path):
    world.running("first", "cards-a", ns="nlp")
    world.api.create(shapes.tenant("resource", ["nobodys"]))
    files = write(kubectl, path, NOBODY)
    assert "did not respond" in files["missing.txt"] and "metrics.txt" not in files
    with harness.Daemon(path.parent, None, args=("--snapshot", str(path))) as daemon:
        assert daemon.admin.get(API + "/policy").json()["metadata"]["name"] == "strict"
        assert daemon.admin.get(API + "/tenants/resource").status == 200
        assert [item["name"] for item in daemon.admin.get(API + "/allocations").json()["items"]] == ["first"]


def test_the_bundle_gives_the_answers_of_the_whole_cluster(world, kubectl, path, tmp_path):
    """Also with more pods than one page holds."""
    for kind in ("nodes", "namespaces"):
        for item in world.api.objects(kind):
            world.api.remove(kind, item["metadata"]["name"])
    items = [item for item in json.loads(SNAPSHOT.read_text())["items"] if item["kind"] != "ResourceQuota"]
    whole = tmp_path / "whole.json"
    whole.write_text(json.dumps({"kind": "List", "items": items}))
    world.api.create_all([*(shapes.pod(f"cpu-{i}", ns="default") for i in range(500)), *items])
    kubectl.objects["configmap/shikirid"]["data"]["tenants.yaml"] = TENANTS.read_text()
    files = write(kubectl, path, NOBODY)
    assert sum(item["kind"] == "Pod" for item in json.loads(files["cluster.json"])["items"]) == len(world.api.objects("pods"))
    (tmp_path / "strict.yaml").write_text(POLICY)

    def dry_run(*args):
        return ctl("dry-run", "-f", WORKLOADS / "inference-deployment.yaml", "-o", "json", "--snapshot", *args).json()
    assert dry_run(path) == dry_run(whole, "--apply", TENANTS, "--policy", tmp_path / "strict.yaml")
    assert dry_run(path) != dry_run(path, "--policy", harness.ROOT / "policies" / "default.yaml")


def test_a_kind_that_may_not_be_listed_is_named(world, kubectl, path):
    world.api.allow = {("list", "nodes"), ("list", "pods")}
    assert "jobs of batch/v1\n" in write(kubectl, path, NOBODY)["missing.txt"]


def test_it_replaces_no_file_and_writes_no_empty_bundle(path):
    assert ctl("support-bundle", "--to", path, server=NOBODY).status == 6 and not path.exists()
    path.write_text("mine")
    assert ctl("support-bundle", "--to", path, server=NOBODY).status == 4 and path.read_text() == "mine"


def archive(name, data):
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w:gz", compresslevel=1) as tar:
        member = tarfile.TarInfo(f"shikiri-bundle/{name}")
        member.size = len(data)
        tar.addfile(member, io.BytesIO(data))
    return packed.getvalue()


@pytest.mark.parametrize("make,cause", [
    (lambda: archive("cluster.json", SNAPSHOT.read_bytes())[:2000], "truncated or damaged"),
    (lambda: gzip.compress(SNAPSHOT.read_bytes()), "is not a support bundle"),
    (lambda: archive("doctor.json", b"{}"), "has no shikiri-bundle/cluster.json")])
def test_a_bad_bundle(path, make, cause):
    path.write_bytes(make())
    result = ctl("recommend", "preset", "--snapshot", path)
    assert result.status == 65 and cause in result.err
    assert cause in "".join(harness.run("--snapshot", str(path), "--ledger", ":memory:", "--check")[1:])


def test_an_oversized_bundle(path):
    path.write_bytes(archive("cluster.json", bytes(65 << 20)))
    assert "cluster.json: larger than 64 MiB" in "".join(harness.run("--snapshot", str(path), "--ledger", ":memory:", "--check")[1:])


def test_without_tar(path):
    path.write_bytes(archive("cluster.json", SNAPSHOT.read_bytes()))
    assert ctl("recommend", "preset", "--snapshot", path).status == 0
    assert "needs tar" in ctl("recommend", "preset", "--snapshot", path, env={"PATH": str(path.parent)}).err
