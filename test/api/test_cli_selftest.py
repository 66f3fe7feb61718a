"""shikirictl selftest with a real shikirid. The test plays admission, kube-scheduler and kubelet.

test/nodes/test_selftest.py has the real ones."""
import json
import os
import signal
import subprocess
import threading

import pytest

import live
import shapes
import test_live_doors as doors
from fake_kubectl import Kubectl, Refusal
from harness import API
from live import GPU, SHARED
from test_cli import CTL

RUNTIME_CLASSES = "runtimeclasses.node.k8s.io"
H100 = "GPU {0}: NVIDIA H100 80GB HBM3 (UUID: GPU-{0})\n"


class Cluster(Kubectl):
    def __init__(self, folder, world):
        super().__init__(folder, world.api)
        doors.install(world.api)
        self.daemon = world.start()
        self.created = []
        self.schedules = True
        self.rejects_variable = self.sets_void = False  # as a policy of the site would, in every namespace
        self.image_has_variable = False
        self.objects[RUNTIME_CLASSES] = {"items": []}
        self.has_pod = threading.Event()
        self.smi = {"first": H100.format(0), "second": "".join(map(H100.format, range(1, 8))), "unrequested": None}

    def create(self, _, flags, stdin):
        manifest = json.loads(stdin)
        if manifest["kind"] == "Pod":
            self.hide_gpus(manifest["metadata"]["namespace"], manifest["spec"]["containers"][0])
        if flags.get("--dry-run") == "server":
            if "nodeName" in manifest["spec"] or "schedulerName" not in manifest["spec"]:
                raise Refusal("ValidatingAdmissionPolicy 'shikiri-pods' with binding 'shikiri-pods' denied request")
            return manifest
        for item in manifest.get("items", [manifest]):
            self.created.append(item)
            if item["kind"] != "ServiceAccount":
                self.api.create(item)
        if manifest["kind"] == "Pod":
            self.has_pod.set()
        return manifest

    def hide_gpus(self, namespace, container):
        is_guarded = self.api.get("namespaces", namespace)["metadata"]["labels"].get("shikiri.dev/guarded") != "false"
        if (is_guarded or self.rejects_variable) and "env" in container:
            raise Refusal("ValidatingAdmissionPolicy 'shikiri-visible-devices' denied request")
        if (is_guarded or self.sets_void) and "limits" not in container["resources"]:
            container["env"] = [{"name": "NVIDIA_VISIBLE_DEVICES", "value": "void"}]

    def add_node(self, node):
        self.api.create(node)
        live.eventually(lambda: self.daemon.admin.get(f"{API}/nodes/{node['metadata']['name']}").status == 200, "the node is seen")

    def add_runtime_classes(self, **handlers):
        self.objects[RUNTIME_CLASSES]["items"] = [{"metadata": {"name": name}, "handler": one} for name, one in handlers.items()]

    def get(self, words, flags, stdin):
        if words[:1] != ["pod"]:
            return super().get(words, flags, stdin)
        pod = self.api.get("pods", *words[1:])
        if self.schedules and "nodeName" not in pod["spec"]:
            self.schedule(pod, *words[1:])
        return self.api.get("pods", *words[1:])

    def schedule(self, pod, name, namespace):
        required = pod["spec"]["affinity"]["nodeAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"]
        (node,) = required["nodeSelectorTerms"][0]["matchFields"][0]["values"]
        code = self.daemon.verdicts(pod, [node])[node] or self.daemon.bind(pod, node)
        conditions = [{"type": "PodScheduled", "message": f"0/1 nodes are available: 1 {code}"}] if code else []
        self.api.kubelet.set_phase(namespace, name, "Pending" if code else "Running", conditions=conditions)

    def logs(self, words, *_):
        smi = self.smi[words[0]]
        env = self.pods()[words[0]]["containers"][0].get("env")
        has_all = env[0]["value"] == "all" if env else self.image_has_variable
        return "#all\n" * has_all + ("" if smi is None else f"#smi\n{smi}") + "\n#end\n"

    def delete(self, words, flags, _):
        if flags.get("--interactive") != "false":  # as with a kuberc that asks before deleting
            return "deletion is cancelled"
        if words[0] == "pods":
            for pod in self.api.objects("pods"):
                if pod["metadata"]["namespace"] == words[1]:
                    if "nodeName" in pod["spec"]:
                        self.api.kubelet.terminate(words[1], pod["metadata"]["name"])
                    self.api.remove("pods", pod["metadata"]["name"], words[1])
            return ""
        for kind, _, name in (word.partition("/") for word in words):
            self.api.remove({"namespace": "namespaces", "priorityclass": "priorityclasses"}[kind], name)
        return ""

    def leftovers(self):
        objects = [self.api.objects(kind) for kind in ("pods", "namespaces", "priorityclasses")]
        return "selftest" in json.dumps([objects, self.daemon.admin.get(API + "/tenants").json()])

    def selftest(self, *args):
        """The exit status, and the checks that did not pass."""
        result = self.ctl("selftest", "--yes", "-o", "json", *args, server=self.daemon.admin.url)
        assert not self.leftovers(), result
        return result.status, {check["id"]: f"{check['result']}: {check['detail']}" + (f"; {check['fix']}" if check.get("fix") else "")
                               for check in result.json()["checks"] if check["result"] != "passed"}

    def pods(self):
        return {item["metadata"]["name"]: item["spec"] for item in self.created if item["kind"] == "Pod"}


@pytest.fixture
def cluster(tmp_path, world):
    with Cluster(tmp_path, world) as one:
        yield one


def test_it_asks_first(cluster):
    for answer in ("", "n\n", "yellow\n"):
        result = cluster.ctl("selftest", server=cluster.daemon.admin.url, stdin=answer)
        assert result.status == 1 and "two pods on cards-a: one requests 1 nvidia.com/gpu, and the other 7" in result.err
    assert cluster.created == [] and "selftest" not in cluster.daemon.admin.get(API + "/audit").text
    result = cluster.ctl("selftest", server=cluster.daemon.admin.url, stdin="y\n")
    assert result.status == 0 and "passed: 9, failed: 0, skipped: 0" in result.out, result
    assert not cluster.leftovers()
    (priority_class,) = (item for item in cluster.created if item["kind"] == "PriorityClass")
    assert priority_class["preemptionPolicy"] == "Never"
    assert {spec["priorityClassName"] for spec in cluster.pods().values()} == {priority_class["metadata"]["name"]}


def test_ctrl_c_cleans_up(cluster):
    cluster.schedules = False
    command = [CTL, "selftest", "--yes", "--context", "here", "--server", cluster.daemon.admin.url]
    with subprocess.Popen(command, env={**os.environ, **cluster.env}, stdout=subprocess.PIPE, text=True,
                          start_new_session=True) as process:
        assert cluster.has_pod.wait(live.EVENTUALLY_S) and cluster.leftovers()
        os.killpg(process.pid, signal.SIGINT)
        out = process.communicate(timeout=live.EVENTUALLY_S)[0]
    assert process.returncode == 1 and not cluster.leftovers()
    assert "FAILED" not in out and "interrupted" in out and "PASSED   Cleanup" in out


def test_beside_a_tenant_it_takes_two_gpus_and_skips_the_variable(cluster, world):
    world.running("real", "cards-a")
    world.seen(cluster.daemon)
    assert cluster.selftest("--node", "cards-a") == (0, {"UnrequestedGPUs": "skipped: it needs a node without GPU pods"})
    assert {name: spec["containers"][0]["resources"]["limits"] for name, spec in cluster.pods().items()} == {
        "first": {GPU: 1}, "second": {GPU: 1}}


def test_it_enters_no_shared_pool_that_is_in_use(cluster, world):
    cluster.smi["first"] = "GPU 0: NVIDIA A100-SXM4-80GB (UUID: GPU-0)\n"
    assert cluster.selftest("--resource", SHARED) == (0, {})
    cluster.created.clear()
    world.running("real", "soft", {SHARED: 1}, ns="kube-system")
    world.seen(cluster.daemon)
    status, checks = cluster.selftest("--resource", SHARED)
    assert status == 4 and cluster.pods() == {} and "Admission" not in checks
    assert checks["Isolation"] == "skipped: no free GPU matches --node and --resource"


def test_a_mig_slice(cluster):
    gpu = "GPU 0: NVIDIA A100-SXM4-80GB (UUID: GPU-0)\n"
    slices = [f"  MIG 1g.10gb     Device  {i}: (UUID: MIG-{i})\n" for i in range(7)]
    cluster.smi |= {"first": gpu + slices[0], "second": gpu + "".join(slices[1:])}
    assert cluster.selftest("--node", live.PROBES) == (0, {})


def test_a_pod_that_gets_no_gpu_fails(cluster):
    cluster.smi = dict.fromkeys(cluster.smi)
    status, checks = cluster.selftest()
    assert status == 1 and "deviceListStrategy" in checks["Devices"]
    assert {name: text.split(":")[0] for name, text in checks.items()} == {
        "Devices": "failed", "Isolation": "skipped", "UnrequestedGPUs": "skipped"}


def test_gpus_through_a_runtime_class_of_nvidia_are_found(cluster):
    def logs(words, *rest):
        has_runtime = cluster.pods()[words[0]].get("runtimeClassName") == "gpu"
        return Cluster.logs(cluster, ["first"] if has_runtime else words, *rest)
    cluster.logs = logs
    cluster.add_runtime_classes(kata="kata-qemu-nvidia-gpu", gpu="nvidia", legacy="nvidia-legacy")
    status, checks = cluster.selftest()
    assert status == 1 and list(checks) == ["UnrequestedGPUs"] and "runtimeClassName: gpu" in checks["UnrequestedGPUs"]
    assert "runtimeClassName" not in cluster.pods()["first"]


@pytest.mark.parametrize("handlers, chosen", [(["", "runc"], None), (["runc", "nvidia"], "nvidia"), ([], "experimental")])
def test_only_a_runtime_class_that_the_node_has_is_used(cluster, handlers, chosen):
    cluster.add_runtime_classes(experimental="nvidia-experimental", nvidia="nvidia")
    for node in live.NODES:
        cluster.objects[f"node/{node}"] = {"status": {"runtimeHandlers": [{"name": name} for name in handlers]}}
    assert cluster.selftest() == (0, {})
    assert cluster.pods()["unrequested"].get("runtimeClassName") == chosen


def test_unknown_runtime_classes_prove_nothing(cluster):
    del cluster.objects[RUNTIME_CLASSES]
    assert cluster.selftest()[1]["UnrequestedGPUs"].startswith("skipped: cannot list RuntimeClasses")


@pytest.mark.parametrize("policy, step", [("rejects_variable", "--image"), ("sets_void", "shikiri.dev/selftest")])
def test_admission_alone_does_not_pass_for_the_toolkit(cluster, policy, step):
    setattr(cluster, policy, True)
    checks = cluster.selftest()[1]
    assert list(checks) == ["UnrequestedGPUs"] and checks["UnrequestedGPUs"].startswith("skipped") and step in checks["UnrequestedGPUs"]


@pytest.mark.parametrize("smi, failed", [(None, []), (H100.format(0), ["UnrequestedGPUs"])])
def test_an_image_with_the_variable_tests_the_toolkit_behind_admission(cluster, smi, failed):
    cluster.rejects_variable, cluster.smi["unrequested"] = True, smi
    cluster.image_has_variable = True
    assert list(cluster.selftest("--image", "cuda")[1]) == failed


def test_a_node_with_an_unusual_taint_comes_last(cluster):
    for name, key in ("a-broken", "repair"), ("b-healthy", GPU):
        node = shapes.cards(name, 8)
        node.setdefault("spec", {})["taints"] = [{"key": key, "value": "x", "effect": "NoSchedule"}]
        cluster.add_node(node)
    assert "two pods on b-healthy" in cluster.ctl("selftest", server=cluster.daemon.admin.url, stdin="n\n").err


def test_it_says_what_to_do_if_every_gpu_is_kept(cluster):
    keeper = shapes.tenant("keeper", ["keeper"], {"gpuEquivalents/H100": {"guaranteed": 24, "lendable": 0}})
    assert cluster.daemon.admin.post(API + "/tenants", keeper).status == 201
    status, checks = cluster.selftest("--node", "cards-a")
    assert status == 4 and "must lend a GPU" in checks["Devices"]


def test_the_runtime_class_gives_the_pods_nvidia_smi(cluster):
    def logs(words, *rest):
        has_runtime = cluster.pods()[words[0]].get("runtimeClassName") == "nvidia"
        return Cluster.logs(cluster, words, *rest) if has_runtime else "\n#end\n"
    cluster.logs = logs
    assert "pass --runtime-class" in cluster.selftest()[1]["Devices"]
    assert cluster.selftest("--runtime-class", "nvidia") == (0, {})
    assert {name: spec["runtimeClassName"] for name, spec in cluster.pods().items()} == dict.fromkeys(cluster.smi, "nvidia")


@pytest.mark.parametrize("pod,output,check,cause", [
    ("first", "GPU 0: Tesla T4 (UUID: GPU-0)\n", "Devices", "the ledger has the model H100-80GB-HBM3, but the pod sees Tesla-T4"),
    ("first", H100.format(0) + H100.format(8), "Devices", "it sees 2 GPUs"),
    ("first", "Failed to initialize NVML: Unknown Error\n", "Devices", "Failed to initialize NVML"),
    ("second", H100.format(0), "Isolation", "got the same device: cards-a shares its GPUs"),
    ("second", H100.format(1), "Isolation", "7 of nvidia.com/gpu are only 1 devices"),
    ("unrequested", H100.format(0), "UnrequestedGPUs", "bypasses quota and isolation")])
def test_what_a_pod_sees_is_wrong(cluster, pod, output, check, cause):
    cluster.smi[pod] = output
    status, checks = cluster.selftest()
    assert status == 1 and checks[check].startswith("failed") and cause in checks[check]
    assert ("may take their GPUs" in checks[check]) == (check == "Isolation")


def test_the_gpu_of_a_preempted_pod_is_not_shared(cluster):
    def preempt_first(words, *rest):
        if words[0] == "second":
            cluster.api.kubelet.terminate(words[1][:-1] + "a", "first")
        return Cluster.logs(cluster, words, *rest)
    cluster.logs, cluster.smi["second"] = preempt_first, cluster.smi["first"]
    assert cluster.selftest() == (0, {"Isolation": "skipped: the first pod ended too early"})


def test_a_scheduler_that_tries_no_pod(cluster):
    cluster.schedules = False
    status, checks = cluster.selftest("--wait", "1s")
    assert status == 1 and "shikiri-scheduler has not tried it" in checks["Ceiling"]


def test_disguised_sharing_fails_where_the_resource_can_be_renamed(cluster):
    gke = {"accelerator": "nvidia-l4", "gpu-sharing-strategy": "time-sharing", "max-shared-clients-per-gpu": "4"}
    cluster.add_node(shapes.node("a-gke", {GPU: 4}, {f"cloud.google.com/gke-{key}": value for key, value in gke.items()}))
    status, checks = cluster.selftest()
    assert status == 0 and checks["Sharing"].startswith("skipped: a-gke") and "accept-shared" in checks["Sharing"]
    assert "may take their GPUs" in checks["Sharing"]
    cluster.add_node(shapes.disguised("disguised"))
    status, checks = cluster.selftest()
    assert status == 1 and list(checks) == ["Sharing"] and "disguised advertises shared GPUs" in checks["Sharing"]
    assert checks["Sharing"].index("accept-shared") < checks["Sharing"].index("drain") < checks["Sharing"].index("renameByDefault")
