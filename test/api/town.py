"""A cluster that exists on paper, with what kube-scheduler and kubectl would do to it."""
import json
import os
import re
import subprocess

import shapes
from harness import API, BUILD, ROOT
from shapes import N

MINE = "vision-train"
SCHEDULERS = ("default-scheduler", "gpus")  # that run


def documents(quota=None, *others, **spec):
    """Tenant vision with the namespace MINE, tenant nlp, and others."""
    tenant = shapes.tenant("vision", [MINE], quota, "research")
    tenant["spec"].update(spec)
    return listed(tenant, shapes.tenant("nlp", ["nlp"]), *others)


def listed(*items):
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": items})


def band(name, low, high, **spec):
    return {"apiVersion": "shikiri.dev/v1", "kind": "PriorityBand", "metadata": {"name": name},
            "spec": {"minPriority": low, "maxPriority": high, **spec}}


def priority_class(name, value):
    return {"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": name},
            "value": value}


def labelled(node, **labels):
    """null takes a label away."""
    merged = {**node["metadata"]["labels"], **labels}
    node["metadata"]["labels"] = {key: value for key, value in merged.items() if value is not None}
    return node


def running(name, resources, node, **spec):
    return shapes.pod(name, resources, nodeName=node, **spec)


def member(name, size, gpus=1, group="train", **spec):
    pod = shapes.pod(name, {N + "gpu": gpus}, annotations={"shikiri.dev/pod-group-size": str(size)}, **spec)
    pod["metadata"]["labels"] = {"shikiri.dev/pod-group": group}
    return pod


def tainted(node, key, effect="NoSchedule", value=""):
    node["spec"].setdefault("taints", []).append({"key": key, "value": value, "effect": effect})
    return node


def cordoned(node):
    """By kubectl, and marked by the cluster's own controller."""
    node["spec"]["unschedulable"] = True
    return tainted(node, "node.kubernetes.io/unschedulable")


def tolerates(pod, taint):
    return any(item.items() >= {"key": taint["key"], "effect": taint["effect"]}.items() and
               item.get("value", "") == taint["value"] for item in pod["spec"].get("tolerations", []))


def requiring(key, value):
    """A node affinity."""
    terms = [{"matchExpressions": [{"key": key, "operator": "In", "values": [value]}]}]
    return {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": terms}}}


def selects(pod, labels):
    """It knows only the node affinities that requiring makes."""
    affinity = pod["spec"].get("affinity", {}).get("nodeAffinity")
    return (pod["spec"].get("nodeSelector", {}).items() <= labels.items() and
            affinity in [None, *(requiring(*label)["nodeAffinity"] for label in labels.items())])


def read_load(amounts):
    """Cores and GiB."""
    cpu, memory = amounts.get("cpu", "0"), amounts.get("memory", "0Gi")
    return (int(cpu[:-1]) / 1000 if cpu.endswith("m") else int(cpu),
            int(memory[:-2]) / {"Mi": 1024, "Gi": 1}[memory[-2:]])


def has_room(node, pods):
    loads = [read_load(pod["spec"]["containers"][0]["resources"]["requests"]) for pod in pods]
    return all(sum(column) <= there
               for column, there in zip(zip(*loads), read_load(node["status"]["allocatable"])))


def brief(explanation):
    """Every explanation that a test reads has one short sentence as its headline."""
    assert len(explanation["headline"]) <= 120 and ". " not in explanation["headline"], explanation
    return explanation


class Town:
    """A daemon with an emulated cluster, and a shell whose kubectl and shikirictl talk to it."""

    def __init__(self, make_daemon, directory, items, text, pods=(), policy=None):
        self.manifests = directory / "manifests"
        self.manifests.mkdir()
        self.nodes = [item["metadata"]["name"] for item in items if item["kind"] == "Node"]
        for item in items:
            (self.manifests / f"{item['kind'].lower()}__{item['metadata']['name']}").write_text(
                json.dumps(item))
        self.daemon = make_daemon(items, text, policy)
        for pod in pods:
            self.add(pod)

    def read(self, pattern):
        return [json.loads(path.read_text()) for path in sorted(self.manifests.glob(pattern))]

    def add(self, pod):
        meta = pod["metadata"]
        assert self.daemon.admin.post(API + "/emulate/pods", pod).status == 201
        (self.manifests / f"pod_{meta['namespace']}_{meta['name']}").write_text(json.dumps(pod))

    def ask(self, name, nodes=None, ns=MINE):
        """What filter says to the scheduler."""
        pod, = self.read(f"pod_{ns}_{name}")
        body = shapes.args(pod, self.nodes if nodes is None else nodes)
        return self.daemon.extender.post("/scheduler/v1/filter", body).json()["NodeNames"]

    def suits(self, node, pod):
        """As kube-scheduler finds before it asks anybody."""
        there = [one for one in self.read("pod_*")
                 if one["spec"].get("nodeName") == node["metadata"]["name"]]
        return (selects(pod, node["metadata"]["labels"]) and
                all(tolerates(pod, taint) for taint in node["spec"].get("taints", [])) and has_room(node, [*there, pod]))

    def schedule(self, name, ns=MINE):
        """One cycle of the pod's scheduler: the nodes that are left to it."""
        pod, = self.read(f"pod_{ns}_{name}")
        spec = pod["spec"]
        if (spec.get("schedulingGates") or spec.get("schedulerName", SCHEDULERS[0]) not in SCHEDULERS or
                pod["status"].get("conditions")):  # it has reasons of its own
            return []
        nodes = [node["metadata"]["name"] for node in self.read("node_*") if self.suits(node, pod)]
        return self.ask(name, nodes, ns) if nodes else []

    def explain(self, name, ns=MINE):
        response = self.daemon.admin.get(f"{API}/pods/{ns}/{name}/explanation")
        assert response.status == 200, response
        return brief(response.json())

    def follow(self, fix: dict[str, str]) -> None:
        """Pastes a fix, which may stop only the pods that its text names."""
        def placed() -> set[str]:
            return {"{namespace}/{name}".format(**one) for one in self.daemon.admin.get(API + "/allocations").json()["items"]}

        before = placed()
        self.paste(fix["command"])
        assert before - placed() <= set(re.split("[ ,]", fix["text"])), fix
        assert "replace --force" not in fix["command"] or "recreates" in fix["text"], fix

    def paste(self, command):
        assert "\n" not in command
        path = [ROOT / "test/lib/bin", BUILD / "cmd/shikirictl", os.environ["PATH"]]
        done = subprocess.run(["bash", "-o", "pipefail", "-c", command], capture_output=True, text=True,
                              timeout=60, env={**os.environ, "PATH": ":".join(map(str, path)),
                                               "MANIFESTS": str(self.manifests),
                                               "SHIKIRI_SERVER": self.daemon.admin.url})
        assert done.returncode == 0, (command, done.stdout, done.stderr)
