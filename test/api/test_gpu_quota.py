"""The GPUQuota of each namespace, on the fake API server. test/e2e has kubectl, RBAC and the CRD's schema."""
import itertools
import json
import time

import pytest
import yaml

import harness
import shapes
from fakeapi.store import CUSTOM_KINDS
from harness import API
from live import GPU, NODES, PROBE, SHARED, Live, World, eventually
from test_dra_devices import MIG, cluster, mig, running
from test_dry_run import plan
from test_dry_run_decisions import replica
from test_live_reclaim import DOCUMENTS as ALL_LENT
from test_live_reclaim import EVICT, fill
from test_live_resources import install_crd

ON = ("--custom-resources", "--namespace-status")
CRD, *_ = filter(None, yaml.safe_load_all((harness.ROOT / "deploy/manifests/custom-resources/11-gpu-quota.yaml").read_text()))


@pytest.fixture
def world(world):
    for plural in CUSTOM_KINDS:
        install_crd(world, plural)
    yield world
    for write in writes(world):
        if write.method == "PATCH":
            assert_in_schema(write.value["status"], CRD["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["status"])


def assert_in_schema(value, schema):
    """The API server would reject any other field."""
    assert isinstance(value, {"object": dict, "array": list, "string": str, "integer": int, "boolean": bool}[schema["type"]])
    for name, part in value.items() if isinstance(value, dict) else ():
        assert_in_schema(part, schema["properties"][name])
    for item in value if isinstance(value, list) else ():
        assert_in_schema(item, schema["items"])


def tenant(name, **spec):
    return "---\n" + json.dumps({"apiVersion": "shikiri.dev/v1", "kind": "Tenant", "metadata": {"name": name}, "spec": spec}) + "\n"


def writes(world, after=0):
    return [one for one in world.api.journal.writes(after) if "/gpuquotas/" in one.path]


def status(world, namespace, **expected):
    """The status, once it has these fields."""
    def now():
        return (world.api.get("gpuquotas", "shikiri", namespace) or {}).get("status", {})
    return eventually(lambda: (found := now()) and expected.items() <= found.items() and found, lambda: f"{expected} in {now()}")


def namespaces(world):
    return {one["metadata"]["namespace"] for one in world.api.objects("gpuquotas")}


def available(found):
    return {(row["resource"], row["type"]): (row["count"], row["perPod"]) for row in found["availableByModel"]}


def test_it_has_the_quota_what_can_start_and_why_pods_wait(world):
    world.running("secret", "cards-a", {GPU: 8}, ns="nlp")
    world.running("sibling", "cards-b", {GPU: 3}, ns="vision-serve")
    for i in range(22):
        world.waiting(f"large-{i:02}", {GPU: 9})
    for i in range(2):
        world.waiting(f"a-train-{i}", {GPU: 21}, controller="train", priority=1)
    daemon = world.daemon(args=ON).start()
    found = status(world, "vision-train")
    assert {"tenant": "vision", "guaranteed": "12", "ceiling": "20", "used": "3", "borrowed": "0", "pendingPods": 24}.items() <= found.items()
    assert available(found) == {(GPU, "whole GPU"): (13, 8), (PROBE, "MIG slice"): (7, 7), (SHARED, "shared GPU"): (8, 8)}
    assert found["available"] == "16" and found["availableByModel"][0]["model"] == shapes.H100
    assert found["canStart"] == "13 x H100-80GB-HBM3, 7 x mig-1g.10gb, 8 x shared A100-SXM4-80GB"
    assert f"Available: 13 whole GPUs as {GPU}, 8 for one pod, on nvidia.com/gpu.product={shapes.H100}" in found["summary"]

    listed = {one["name"]: one for one in daemon.admin.get(API + "/waiting").json()["items"]}
    job, *others = found["pendingWorkloads"]
    first = min(listed["a-train-0"], listed["a-train-1"], key=lambda one: one["position"])
    assert (job["workload"], job["pods"], job["position"], job["reason"]) == ("Job/train", 2, first["position"], first["code"])
    assert job["message"].startswith(first["headline"])
    assert [one["position"] for one in others] == sorted(one["position"] for name, one in listed.items() if "large" in name)[:19]
    assert not [name for name in ("secret", "nlp", "sibling", "vision-serve") if name in json.dumps(found)]

    assert status(world, "vision-serve")["pendingWorkloads"] == []
    assert "ceiling" not in status(world, "nlp")
    assert namespaces(world) == {"vision-train", "vision-serve", "nlp"}
    meta = world.api.get("gpuquotas", "shikiri", "nlp")["metadata"]
    assert meta["labels"]["velero.io/exclude-from-backup"] == "true" and "finalizers" not in meta


def test_a_higher_priority_at_the_ceiling_reads_that_eviction_is_off(world):
    world.running("low", "cards-a", {GPU: 2}, ns="nlp")
    world.waiting("urgent", {GPU: 2}, ns="nlp", priority=10)
    world.daemon(args=ON, documents=tenant("nlp", namespaces=["nlp"], quota={GPU: {"ceiling": 3}})).start()
    eventually(lambda: "eviction is off" in str(status(world, "nlp")["pendingWorkloads"]), "the message has the cause")


def test_it_says_in_words_what_is_guaranteed_available_borrowed_and_pending(world):
    product = "nvidia.com/gpu.product"
    quota = {"gpuEquivalents": {"ceiling": 20}, f"{GPU}/H100": {"guaranteed": 8, "ceiling": "unlimited"}, PROBE: {"ceiling": 2}}
    world.running("thesis", "cards-a", {GPU: 8})
    world.running("colleague", "cards-b", {GPU: 8}, priority=9)
    world.running("sibling", "cards-c", ns="vision-serve")
    world.waiting("next", {GPU: 8})
    world.waiting("never", {PROBE: 3})
    shared, = [node["metadata"] for node in world.api.objects("nodes") if SHARED in node["status"]["allocatable"]]
    world.api.set_node(shared["name"], labels={product: "NVIDIA-L4-SHARED"})
    world.daemon(args=ON, documents=tenant("vision", namespaces=["vision-train", "vision-serve"], quota=quota)).start()
    eventually(lambda: "jobs ahead" in str(status(world, "vision-train")["summary"]), "the pods are in the queue")
    found = status(world, "vision-train", pendingPods=2)
    assert found["quota"] == "total 17/-/20, gpu/H100 17/8/-, mig-1g.10gb 0/-/2"
    assert found["borrowingWorkloads"] == [{"workload": "Pod/thesis", "pods": 1, "borrowed": "8"}]
    assert [row["nodeLabel"] for row in found["availableByModel"] if row["resource"] == SHARED] == [f"{product}=NVIDIA-L4-SHARED"]
    assert {
        "Quota gpuEquivalents: 17 used, none guaranteed, at most 20",
        f"Quota {GPU}/H100: 17 used, 8 guaranteed",
        "Borrowing: Pod/thesis, with 1 pod",
        "Pending: Pod/next, with 0 jobs ahead. QuotaCeiling: Tenant vision uses 17 of its 20 GPUs, and the pod needs 8",
        f"Pending: Pod/never. QuotaCeiling: The pod needs 3 {PROBE}, and can never fit while the ceiling of tenant vision is 2",
    } <= set(found["summary"]), found["summary"]
    assert [one["workload"] for one in status(world, "vision-serve")["borrowingWorkloads"]] == ["Pod/sibling"]


def test_exactly_the_available_gpus_can_be_started(world):
    """Another tenant keeps 6, and a pod with a turn takes 4."""
    daemon = world.start(args=ON, documents=shapes.DOCUMENTS.replace("gpuEquivalents", "gpuEquivalents/H100"))
    world.pod("ahead", {GPU: 4}, ns="nlp")
    count, per_pod = available(status(world, "nlp", pendingPods=1))[GPU, "whole GPU"]
    assert (count, per_pod) == (14, 8)
    daemon.schedule(world.api.get("pods", "ahead", "nlp"))
    pods = [shapes.pod(f"p-{i}", {GPU: 1}, "nlp") for i in range(count + 1)]
    report = daemon.admin.post(API + "/dry-runs", {"namespace": "nlp", "manifests": pods}).json()
    assert [bool(pod["node"]) for pod in report["pods"]] == [True] * count + [False]


def test_kept_gpus_are_available_beside_another_tenants_reservation(world):
    def guarantee(name, namespace, gpus, lendable):
        return tenant(name, namespaces=[namespace], quota={"gpuEquivalents/H100": {"guaranteed": gpus, "lendable": lendable}})
    for node, gpus in ("cards-a", 4), ("cards-b", 8), ("cards-c", 8):
        world.running(node, node, {GPU: gpus}, ns="vision-serve", activeDeadlineSeconds=86400)
    world.waiting("lender", {GPU: 8})
    documents = guarantee("vision", "vision-train", 8, 8) + guarantee("nlp", "nlp", 4, 0) + tenant("guest", namespaces=["vision-serve"])
    daemon = world.daemon(args=ON, documents=documents)
    daemon.start()
    eventually(lambda: "cards-a" in daemon.admin.get(API + "/waiting").text, "the reservation")
    assert available(status(world, "nlp"))[GPU, "whole GPU"] == (4, 4)
    assert plan(daemon, shapes.pod("p", {GPU: 4}, "nlp"))["verdict"] == "Fits"


@pytest.mark.parametrize("quota", [{}, {GPU: {"ceiling": 8}}], ids=["busy", "ceiling"])
def test_a_rollout_that_waits_for_its_old_pod_is_named(world, quota):
    spec = {"schedulerName": "shikiri", "nodeSelector": {"kubernetes.io/hostname": "cards-a"}}
    old = replica(shapes.pod("old", {GPU: 8}, "nlp", nodeName="cards-a"))
    world.api.create({**old, "status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}})
    world.api.create(replica(shapes.pod("new", {GPU: 8}, "nlp", **spec), revision="bbb"))
    world.daemon(args=ON, documents=tenant("nlp", namespaces=["nlp"], quota=quota)).start()
    eventually(lambda: "The rollout of Deployment web waits" in str(status(world, "nlp")["pendingWorkloads"]), "the message")


def test_a_subtenant_has_its_own_limits(world):
    course = tenant("course", namespaces=["vision-train", "nlp"], budget={"period": "month", "cost": 100000},
                    quota={"gpuEquivalents": {"ceiling": "unlimited"}, SHARED: {"ceiling": 3}},
                    subtenants={"by": "namespace", "default": {"quota": {"gpuEquivalents": {"ceiling": 2}}},
                                "overrides": {"nlp": {"budget": {"period": "week", "gpuHours": 0}}}})
    world.running("notebook", "cards-a")
    world.daemon(args=ON, documents=course).start()
    found = status(world, "vision-train")
    assert (found["ceiling"], found["available"], found["subtenant"]) == ("unlimited", "1", {"used": "1", "ceiling": "2"})
    assert found["otherLimits"] == [{"unit": SHARED, "ceiling": "3", "used": "0", "borrowed": "0"}]
    assert [(one["unit"], one["limit"], one["usedPercent"]) for one in found["budgets"]] == [("cost", "100000", 0)]
    assert available(found) == {(GPU, "whole GPU"): (1, 1), (PROBE, "MIG slice"): (7, 7), (SHARED, "shared GPU"): (3, 3)}
    spent = status(world, "nlp")
    assert spent["available"] == "0" and spent["subtenant"]["budgets"][0]["usedPercent"] >= 100


def test_taints_node_pools_and_dra_decide_what_is_available(world):
    world.api.create_all([shapes.node("dra", {}, {}), shapes.device_class(),
                          shapes.resource_slice("dra", [shapes.device(i, "NVIDIA H200") for i in range(3)])])
    for node in world.api.objects("nodes"):
        name = node["metadata"]["name"]
        keys = ["sku", *(["dedicated"] if name in ("cards-a", "cards-b") else [])]
        world.api.change("nodes", name, lambda now, keys=keys: now["spec"].update(taints=[{"key": key, "effect": "NoSchedule"} for key in keys]))
    pool = {"apiVersion": "shikiri.dev/v1", "kind": "NodePool", "metadata": {"name": "lab"},
            "spec": {"nodeSelector": {"matchLabels": {"kubernetes.io/hostname": "cards-a"}}, "tenants": ["lab"]}}
    world.daemon(args=ON, documents=f"{tenant('lab', namespaces=['vision-train'])}{tenant('nlp', namespaces=['nlp'])}---\n{json.dumps(pool)}").start()
    for namespace, expected in (("vision-train", [3, 16]), ("nlp", [3, 8])):
        rows = status(world, namespace)["availableByModel"]
        assert sorted(row["count"] for row in rows if row["type"] == "whole GPU") == expected, rows


@pytest.mark.parametrize("ceiling, counts", [("0.3", {"1g.10gb": 2, "1g.10gb+me": 2, "3g.40gb": 0}),
                                             ("9", {"1g.10gb": 4, "1g.10gb+me": 2, "3g.40gb": 2})])
def test_each_profile_of_a_device_class_is_counted(world, ceiling, counts):
    slices = [mig(f"s{i}", profile) for i, profile in enumerate(["1g.10gb", "3g.40gb", "1g.10gb", "1g.10gb+me"])]
    world.api.create_all(cluster(a=slices, b=slices))
    world.daemon(args=ON, documents=tenant("nlp", namespaces=["nlp"], quota={"gpuEquivalents": {"ceiling": ceiling}})).start()
    found = status(world, "nlp")
    assert {row.get("profile"): row["count"] for row in found["availableByModel"] if "deviceclass" in row["resource"]} == counts
    assert "with a claim that selects the profile 1g.10gb+me" in str(found["summary"])


def test_the_largest_pod_of_a_profile_need_not_fit_the_emptiest_node(world):
    large = [mig(f"large-{i}", "3g.40gb") for i in range(2)]
    small = [mig(f"small-{i}", "1g.10gb") for i in range(3)]
    world.api.create_all(cluster(a=large + small, b=large) + running("other", "a", "large-0", MIG, ns="vision-train"))
    world.daemon(args=ON, documents=tenant("nlp", namespaces=["nlp"], quota={"gpuEquivalents": {"ceiling": "1"}})).start()
    rows = status(world, "nlp")["availableByModel"]
    assert {row["profile"]: (row["count"], row["perPod"]) for row in rows if "profile" in row} == {"1g.10gb": (3, 3), "3g.40gb": (2, 2)}


def test_each_share_of_a_slice_is_available(world):
    shares = {"allowMultipleAllocations": True, "capacity": {"shares": {"value": "4", "requestPolicy": {"default": "1"}}}}
    world.api.create_all(cluster(a=[mig("s", "1g.10gb") | shares]))
    world.daemon(args=ON, documents=tenant("nlp", namespaces=["nlp"])).start()
    assert [row["count"] for row in status(world, "nlp")["availableByModel"] if "profile" in row] == [4]


def test_it_comes_back_follows_its_tenant_and_leaves_a_terminating_namespace(world):
    daemon = world.start(args=ON)
    eventually(lambda: len(namespaces(world)) == 3, "all are there")
    world.api.change("namespaces", "vision-serve", lambda now: now["metadata"].update(deletionTimestamp="2026-01-02T00:00:00Z"))
    world.api.create(shapes.namespace("new"))
    daemon.apply(tenant("nlp", namespaces=["new"]))
    status(world, "new", tenant="nlp")  # so the earlier change has been seen too
    world.api.remove("gpuquotas", "shikiri", "vision-serve")
    world.api.remove("gpuquotas", "shikiri", "vision-train")
    world.api.change("gpuquotas", "shikiri", lambda now: now["status"].update(tenant="vision", ceiling="99"), "new")
    assert "ceiling" not in status(world, "new", tenant="nlp")
    eventually(lambda: namespaces(world) == {"vision-train", "new"}, lambda: namespaces(world))
    assert "quota" not in daemon.admin.get(API + "/tenants/nlp").json()["spec"]


def test_an_eviction_is_listed_and_a_restart_writes_nothing(world):
    daemon = world.start(documents=ALL_LENT, args=(*ON, *EVICT))
    fill(world, daemon)
    status(world, "nlp", used="24")  # before the last bind, it had the amounts that are expected below
    owed = world.pod("owed", {GPU: 4})
    daemon.schedule(owed, eventually(lambda: daemon.passes(owed, NODES), "a borrower has been evicted"))
    world.pod("again", {GPU: 4}, ns="nlp")
    found = status(world, "nlp", used="20", pendingPods=1)
    evicted, = found["evictions"]
    assert (evicted["workload"], evicted["pod"], evicted["reason"]) == ("Pod/lent-5", "lent-5", "Reclaimed")
    assert not [name for name in ("vision", "owed") if name in json.dumps(found).replace("borrowed", "")]
    for namespace in ("vision-train", "vision-serve"):
        assert status(world, namespace, used="4", pendingPods=0)["evictions"] == []

    daemon.stop()
    mark = world.api.journal.last
    world.api.change("gpuquotas", "shikiri", lambda now: now["status"].update(used="7"), "vision-serve")
    daemon.start()
    status(world, "vision-serve", used="4")
    world.api.remove("gpuquotas", "shikiri", "vision-serve")
    status(world, "vision-serve")  # in a later round
    assert [one.path.split("/")[5] for one in writes(world, mark)] == ["vision-serve"] * 2


def test_writes_are_few_and_pending_pods_and_small_tenants_go_first(world):
    world.api.create_all([shapes.namespace(f"student-{i}", course="ml") for i in range(300)])
    world.pod("p", {GPU: 9}, ns="student-299")
    began = time.monotonic()
    world.daemon(args=ON, documents=tenant("course", namespaceSelector={"matchLabels": {"course": "ml"}}) + tenant("nlp", namespaces=["nlp"])).start()
    eventually(lambda: len(writes(world)) >= 12, "three rounds")
    assert len(writes(world)) <= 4 * (time.monotonic() - began + 1)
    assert {"student-299", "nlp"} <= {one.path.split("/")[5] for one in writes(world)[:8]}


def open_course(world: World, n: int) -> tuple[Live, list[str]]:
    """Returns the daemon and n namespaces with a Pending pod each, once all have a GPUQuota. Their tenant also owns `nlp`."""
    names = [f"student-{i:02}" for i in range(n)]
    world.api.create_all([shapes.namespace(name) for name in names])
    for name in names:
        world.pod("first", {GPU: 9}, ns=name)
    daemon = world.start(args=ON, documents=tenant("course", namespaces=[*names, "nlp"]))
    eventually(lambda: namespaces(world) == {*names, "nlp"}, "every GPUQuota")
    return daemon, names


def test_a_new_pending_pod_is_counted_before_other_changes(world: World) -> None:
    """After a restart, shikirid sees both changes at once, and the last name is the last in the rotation."""
    daemon, names = open_course(world, 16)
    daemon.stop()
    world.running("outdates-all", "cards-a", ns="nlp")
    world.pod("second", {GPU: 9}, ns=names[-1])
    mark = world.api.journal.last
    daemon.start()
    status(world, names[-1], pendingPods=2)
    assert names[-1] in [one.path.split("/")[5] for one in writes(world, mark)[:8]]


def test_no_gpu_quota_starves_behind_miscounted_ones(world: World) -> None:
    _, (waiting, *busy) = open_course(world, 25)
    serial = itertools.count()
    mark = world.api.journal.last

    def add_pods(names: list[str]) -> None:
        for name in names:
            world.pod(f"later-{next(serial)}", {GPU: 9}, ns=name)

    def outdate_and_list() -> set[str]:
        """Gives each busy namespace a new pod after each write, and returns all namespaces that have shown the running pod."""
        nonlocal mark
        for one in writes(world, mark):
            mark = one.number
            add_pods([name for name in busy if name in one.path])
        return {one["metadata"]["namespace"] for one in world.api.objects("gpuquotas") if one["status"]["used"] == "1"}

    add_pods(busy)
    world.running("outdates-all", "cards-a", ns="nlp")
    eventually(lambda: outdate_and_list() == {waiting, "nlp", *busy}, "the new usage in every GPUQuota")


def test_without_the_crd_or_a_permission_pods_are_scheduled(world):
    missing = world.api.faults.arm("status", path="/gpuquotas$", code=404, times=None)
    forbidden = world.api.faults.arm("status", path="/nlp/gpuquotas/shikiri$", code=403, times=None)
    daemon = world.start(args=ON)
    daemon.schedule(world.pod("p"))
    eventually(lambda: "cannot read gpuquotas.shikiri.dev" in daemon.admin.get("/readyz?verbose").text, "it is reported")
    assert writes(world) == []
    world.api.faults.clear(missing)
    status(world, "vision-train", used="1")
    eventually(lambda: daemon.events("the API server refuses the status of a custom resource"), "it is logged")
    world.api.faults.clear(forbidden)
    status(world, "nlp")


def test_it_is_off_without_the_flag(world):
    daemon = world.start(args=ON[:1])
    pod = world.waiting("p", {GPU: 9})
    eventually(lambda: world.events(pod, "GPUWaiting"), "a round has run")
    assert not [one for one in world.api.journal.all() if "gpuquotas" in one.path] and daemon.is_ready()


def test_the_summary_names_the_annotation_that_disguised_replicas_need(world):
    world.api.create(shapes.disguised("disguised", product="NVIDIA-L40S"))
    world.daemon(args=ON).start()
    line, = (line for line in status(world, "vision-train")["summary"] if "shikiri.dev/accept-shared=true" in line)
    assert line.startswith(f"Available: 8 shared GPUs as {GPU},")
