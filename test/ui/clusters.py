"""The clusters on which the page is looked at, each as a running daemon."""
import itertools
import json
import pathlib
import random
import signal
import subprocess
import sys
import tempfile
import urllib.parse

TEST = pathlib.Path(__file__).resolve().parents[1]
ROOT = TEST.parent
sys.path[:0] = [str(TEST / "api"), str(ROOT / "deploy")]

import demo
import harness
import reference_site
import shapes
from shapes import N

EXAMPLE = ROOT / "deploy" / "example"

VIEWS = ["now", "workloads", "cards", "tenants", "tenants/vision", "pod", "try", "history", "waste"]


def address(daemon, view):
    """What stands behind # for a view; "pod" is that of a pod that waits there."""
    return f"pod/{daemon.waiting}" if view == "pod" else view


def told(daemon, path):
    """What its API says there; of a list all items."""
    response = daemon.admin.get(harness.API + path)
    assert response.status == 200, response
    answer = response.json()
    while answer.get("metadata", {}).get("continue"):
        separator = "&" if "?" in path else "?"
        part = daemon.admin.get(f"{harness.API}{path}{separator}continue={answer['metadata']['continue']}").json()
        answer = {"items": answer["items"] + part["items"], "metadata": part["metadata"]}
    return answer.get("items", answer)


# --- what befalls them --------------------------------------------------------------------------


def ask(daemon, pod, names):
    """The pod appears, and its scheduler asks where it may go: the nodes left to it."""
    response = daemon.admin.post(harness.API + "/emulate/pods", pod)
    assert response.status == 201, response
    return daemon.extender.post("/scheduler/v1/filter", shapes.args(pod, names)).json()["NodeNames"]


def bind(daemon, pod, node):
    """Its scheduler has decided; the page hears of it."""
    answer = daemon.extender.post("/scheduler/v1/bind", shapes.binding(pod, node)).json()
    assert answer["Error"] == "", answer


def remove(daemon, pod):
    meta = pod["metadata"]
    response = daemon.admin.delete(f"{harness.API}/emulate/pods/{meta['namespace']}/{meta['name']}")
    assert response.status == 200, response


# --- the example, after its scheduler has had its say -------------------------------------------


def example(directory):
    """Tidewater Robotics: of ten pods five are placed, and five wait, each for another reason."""
    items = json.loads((EXAMPLE / "cluster.json").read_text())["items"]
    daemon = harness.Daemon(directory, items, (EXAMPLE / "tenants.yaml").read_text()).start()
    cluster = demo.Cluster(EXAMPLE / "cluster.json")
    extender = demo.Extender(daemon.extender.url)
    for pod in cluster.pending:
        demo.decide(extender, cluster, pod)
    daemon.waiting = "customer-acme/notebook-sam"
    return daemon


def reference(directory):
    """The cluster of `demo.sh --site`."""
    daemon = reference_site.daemon(directory).start()
    daemon.waiting = "team-a/large"
    return daemon


def empty(directory):
    """On the first day: one node without a GPU, no documents."""
    daemon = harness.Daemon(directory, [shapes.node("cpu-01", {}, {}), shapes.namespace("default")]).start()
    daemon.waiting = "default/trainer"
    ask(daemon, shapes.pod("trainer", {N + "gpu": 1}, "default"), ["cpu-01"])
    return daemon


def university(directory):
    """The cluster of `demo.sh --large`, with its history."""
    def run(command, argument):
        subprocess.run([sys.executable, "-B", EXAMPLE / "large_demo.py", command, argument, directory],
                       check=True, timeout=600)

    run("prepare", harness.PROGRAM)
    daemon = harness.Daemon(directory, None, args=[
        "--snapshot", f"{directory}/cluster.json", "--apply", f"{directory}/tenants.json",
        "--ledger", f"{directory}/ledger.db"]).start()
    run("filter", daemon.extender.url)
    daemon.waiting = "physics/lattice-large-0"
    return daemon


# --- a thousand nodes ---------------------------------------------------------------------------

# How many nodes, and what each offers of its 8 cards.
FLEET = [
    (300, "a100", lambda name: shapes.mixed(name, {"1g.10gb": 16, "2g.20gb": 8, "3g.40gb": 8}, 8)),
    (350, "h100", lambda name: shapes.cards(name, 8)),
    (150, "h200", lambda name: shapes.cards(name, 8, "NVIDIA-H200")),
    (200, "l40s", lambda name: shapes.time_sliced(name, 8, 4, "NVIDIA-L40S")),
]

# tenant, its name for people, domain, share of the pods; GPUs guaranteed, ceiling
TENANTS = [
    ("vision", "Vision (perception models)", "research", 25, 1200, 2000),  # borrows
    ("language", "Language (planning models)", "research", 22, 1600, 2400),
    ("robots", "Robots (simulation)", "research", 15, 1000, 1200),
    ("hosting", "Hosting (customers' own models)", "customers", 18, 1400, 1400),
    ("rendering", "Rendering (films of others)", "customers", 8, 400, 545),  # has no room for 8 more
    ("fraud", "Fraud (payment data)", "payments", 12, 1000, 1400),
]


def large_documents():
    documents = []
    for name, people, domain, _, guaranteed, ceiling in TENANTS:
        quota = {"gpuEquivalents": {"guaranteed": str(guaranteed), "ceiling": str(ceiling),
                                    "lendable": str(guaranteed // 4)}}
        tenant = shapes.tenant(name, [f"{name}-train", f"{name}-serve"], quota, domain)
        tenant["spec"]["displayName"] = people
        documents.append(tenant)
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": documents})


def break_it(node, fault):
    """One of the states that keep new pods away."""
    labels, status = node["metadata"]["labels"], node["status"]
    if fault == 0:
        labels[N + "mig.config.state"] = "pending"
    elif fault == 1:
        labels[N + "gpu-driver-upgrade-state"] = "pod-restart-required"
    elif fault == 2:  # the device plugin is gone
        status["allocatable"].update({key: "0" for key in status["allocatable"] if key.startswith(N)})
    else:
        status["conditions"][0]["status"] = "False"


def large_nodes():
    nodes = [make(f"gpu-{model}-{i:03}") for count, model, make in FLEET for i in range(1, count + 1)]
    for i, node in enumerate(nodes[::20]):
        break_it(node, i % 4)
    return nodes


def fill(dice, node):
    """Who has what of a node: all, some or nothing. Those that share a card's time are of one domain."""
    domain = dice.choice(["research", "research", "customers"])
    fullness = dice.choice([1, 1, 1, 0.75, 0.5, 0])
    for resource, amount in node["status"]["allocatable"].items():
        left = int(int(amount) * fullness) if resource.startswith(N) else 0
        may = [row for row in TENANTS if row[2] == domain or not resource.endswith(".shared")]
        while left:
            each = min(left, dice.choice([1, 1, 2, 4, 8])) if resource == N + "gpu" else 1
            left -= each
            yield dice.choices(may, [row[3] for row in may])[0][0], {resource: each}


def large_pods(nodes):
    dice = random.Random(1)
    numbers = itertools.count(1)
    for node in nodes:
        for tenant, resources in fill(dice, node):
            namespace = f"{tenant}-{dice.choice(['train', 'serve'])}"
            yield shapes.pod(f"work-{next(numbers):05}", resources, namespace,
                             nodeName=node["metadata"]["name"], priority=dice.choice([0, 0, 1000]))


def large(directory):
    """1,000 nodes with 8 GPUs each, some 70 % in use, and 40 pods that wait."""
    nodes = large_nodes()
    namespaces = [shapes.namespace(f"{row[0]}-{what}") for row in TENANTS for what in ("train", "serve")]
    daemon = harness.Daemon(directory, [*nodes, *large_pods(nodes), *namespaces], large_documents()).start()
    names = [node["metadata"]["name"] for node in nodes]
    for i in range(40):
        resources = [{N + "gpu": 16}, {N + "mig-7g.80gb": 1}, {N + "gpu": 8}][i % 3]
        tenant = TENANTS[i % 6][0] if i % 3 < 2 else "rendering"
        pod = shapes.pod(f"waiting-{i:02}", resources, f"{tenant}-train")
        ask(daemon, pod, names)
    daemon.waiting = "vision-train/waiting-00"
    return daemon


# --- words that would like to be more than words ------------------------------------------------

CANARY = ("""javascript:alert(1)//'"><img src=x data-canary onerror=alert(2)>"""
          "<svg data-canary onload=alert(3)>")


def hostile_nodes():
    labelled, named = shapes.cards("gpu-01"), shapes.cards("gpu-02")
    labelled["metadata"]["labels"].update({N + "gpu.product": CANARY, "example.org/room": CANARY})
    labelled["status"]["conditions"][0]["message"] = CANARY
    for amounts in (named["status"]["capacity"], named["status"]["allocatable"]):
        amounts[N + CANARY] = "8"
    drawn = shapes.resource_slice("gpu-03", [shapes.device(0, CANARY)])
    return [labelled, named, shapes.node("gpu-03", {}, {}), drawn, shapes.device_class()]


def hostile_pod(name, resources):
    pod = shapes.pod(name, resources, annotations={"shikiri.dev/isolation": CANARY, "note": CANARY})
    pod["metadata"]["labels"] = {"app": CANARY}
    pod["spec"]["containers"][0]["image"] = CANARY
    pod["status"]["conditions"] = [{"type": "PodScheduled", "status": "False", "reason": "Unschedulable",
                                    "message": CANARY}]
    return pod


def hostile_documents():
    people = {"users": [CANARY], "groups": [CANARY]}
    tenant = shapes.tenant("vision", ["vision-train"], {"gpuEquivalents": {"guaranteed": "1"}}, "research")
    tenant["spec"].update(displayName=CANARY, admins=people, members=people)
    grant = {"apiVersion": "shikiri.dev/v1", "kind": "Grant", "metadata": {"name": "week"},
             "spec": {"tenant": "vision", "unit": "gpuEquivalents", "ceiling": "1", "guaranteed": "1",
                      "until": "2099-01-01T00:00:00Z", "reason": CANARY}}
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": [tenant, grant]})


def hostile(directory):
    """Markup in every text that isn't a DNS name; also where a real API server would refuse it."""
    running = shapes.pod("runs", {N + "gpu": 1}, nodeName="gpu-01")
    items = [*hostile_nodes(), running, shapes.namespace("vision-train", room=CANARY)]
    daemon = harness.Daemon(directory, items, hostile_documents()).start()
    cordon = f"{harness.API}/nodes/gpu-02:cordon-gpu?reason={urllib.parse.quote(CANARY)}"
    assert daemon.admin.post(cordon).status == 200
    for name, resources in (("trainer", {N + "gpu": 1}), ("strange", {N + CANARY: 1})):
        ask(daemon, hostile_pod(name, resources), ["gpu-01", "gpu-02", "gpu-03"])
    daemon.waiting = "vision-train/trainer"
    return daemon


# --- where little is as it should be ------------------------------------------------------------

def strained_documents():
    quota = {"gpuEquivalents": {"guaranteed": "4"}, "gpuEquivalents/H100": {"ceiling": "6"},
             "nvidia.com/gpu/H100": {"ceiling": "unlimited"}}
    tenant = shapes.tenant("vision", ["vision-train"], quota)
    tenant["spec"]["budget"] = {"gpuHours": "0.001", "cost": "50000", "period": "week"}
    return json.dumps(tenant)


def strained(directory):
    """A tenant over its ceiling and its budget, a node that contradicts itself, one that is closed, and a
    pod of which no scheduler has asked."""
    odd = shapes.cards("gpu-odd")
    del odd["metadata"]["labels"][N + "gpu.product"]
    running = [shapes.pod(f"runs-{i}", {N + "gpu": 2}, nodeName="gpu-01") for i in range(3)]
    items = [shapes.cards("gpu-01"), shapes.cards("gpu-02"), odd, *running, shapes.pod("unasked", {N + "gpu": 1}),
             shapes.namespace("vision-train")]
    daemon = harness.Daemon(directory, items, strained_documents()).start()
    assert daemon.admin.post(f"{harness.API}/nodes/gpu-02:cordon-gpu").status == 200
    daemon.waiting = "vision-train/unasked"
    return daemon


ALL = {"example": example, "empty": empty, "large": large, "hostile": hostile, "strained": strained,
       "university": university, "reference": reference}


def main():
    """python3 clusters.py NAME: one of them, until this process is told to end."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    with tempfile.TemporaryDirectory() as work:
        daemon = ALL[sys.argv[1]](pathlib.Path(work))
        try:
            print(f"admin={daemon.admin.url} extender={daemon.extender.url}", flush=True)
            daemon.process.wait()
        finally:
            daemon.stop()


if __name__ == "__main__":
    main()
