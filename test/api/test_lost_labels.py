"""A node that loses labels is counted rightly or stays closed, also after its administrator follows the messages.

All variations of one kind of node share a daemon.
"""
import itertools
import json
import re

import pytest

import shapes
from harness import API
from shapes import A100, N
from test_cli import ctl

PROFILE = "1g.10gb"
SLICES = "mig-" + PROFILE


def family(name, product, count, replicas=1, sharing="none", renamed=False, memory=81920, offered=None):
    """Returns GPU Feature Discovery's labels for a resource, and what the device plugin offers."""
    values = {"product": product + "-SHARED" * (replicas > 1 and not renamed), "count": count, "replicas": replicas,
              "sharing-strategy": sharing, "memory": memory} | ({"slices.gi": 1} if "-MIG-" in product else {})
    resources = {N + name + ".shared" * renamed: (offered or count) * replicas} if replicas else {}
    return {f"{N}{name}.{key}": str(value) for key, value in values.items()}, resources


def kind(layout, replicas=1, sharing="none", renamed=False, product=A100, shares=("gpu", SLICES)):
    """Returns the labels, resources and true NodeFacts of a node with eight GPUs."""
    how = {name: (replicas, sharing, renamed) if name in shares else () for name in ("gpu", SLICES)}
    facts = {"product": product, "cards": 8, "replicas": replicas, "sharing": sharing, "migProfile": "", "memoryGiB": 80,
             "computeSlices": 7, "memorySlices": 8}
    cut = f"{product}-MIG-{PROFILE}"
    if layout == "whole":
        parts = [family("gpu", product, 8, *how["gpu"])]
    elif layout == "single":
        parts = [family("gpu", cut, 56, *how["gpu"], memory=9728)]
        facts["migProfile"] = PROFILE
    else:
        n_whole = {"mixed": 0, "one whole": 1, "half": 4}[layout]
        facts["migProfiles"] = {PROFILE: 7 * (8 - n_whole)}
        parts = [family("gpu", product, 8, *(how["gpu"] if n_whole else (0,)), offered=n_whole),
                 family(SLICES, cut, 7 * (8 - n_whole), *how[SLICES], memory=9728)]
    labels, resources = {N + "mig.strategy": "mixed" if len(parts) > 1 else "single"}, {}
    for more_labels, more_resources in parts:
        labels |= more_labels
        resources |= more_resources
    return labels, resources, facts


SHARINGS = {"exclusive": (), "disguised": (4, "time-slicing"), "renamed": (2, "time-slicing", True)}
UNIFORM = {f"{layout}, {name}": kind(layout, *how)
           for layout in ("whole", "single", "mixed", "half") for name, how in SHARINGS.items()}
UNIFORM |= {"whole, mps": kind("whole", 2, "mps"), "single, new model": kind("single", product="NVIDIA-NEXT"),
            "mixed, new model": kind("mixed", product="NVIDIA-NEXT")}
# NodeFacts have one number of replicas, so they cannot describe these nodes in full.
KINDS = UNIFORM | {"one shared GPU beside slices": kind("one whole", 4, "time-slicing", shares=["gpu"])}


def start(make_daemon, labels, resources):
    """Returns a daemon, and by node the lost labels: none, each, each pair and all."""
    losses = [lost for n in (0, 1, 2, len(labels)) for lost in itertools.combinations(labels, n)]
    lost = {f"n{i}": keys for i, keys in enumerate(losses)}
    nodes = [shapes.node(name, resources, {k: v for k, v in labels.items() if k not in keys}) for name, keys in lost.items()]
    return make_daemon(nodes), lost


def statuses(daemon):
    return {item["metadata"]["name"]: item["status"] for item in daemon.admin.get(f"{API}/nodes?limit=500").json()["items"]}


def is_right(status, labels):
    """Whether each device pool has the kind and share that the complete labels state, or no size."""
    for pool in status["pools"]:
        name = pool["resource"].removesuffix(".shared")
        replicas, is_slice = int(labels[name + ".replicas"]), name + ".slices.gi" in labels
        if pool["kind"] != [["card", "mig"], ["shared", "shared-mig"]][replicas > 1][is_slice]:
            return False
        share = 1 / replicas / (7 if is_slice else 1)
        if pool["each"] and float(pool["each"]["gpuEquivalents"]) != pytest.approx(share, abs=0.001):
            return False
    return True


def is_open(status):
    return status["state"] == "Ready" and all(pool["each"] for pool in status["pools"])


def fixes(daemon):
    return {f["id"]: f["fix"] for f in ctl("doctor", "-o", "json", server=daemon.admin.url).json()["findings"]}


def apply(daemon, text):
    answer = daemon.admin.post(f"{API}/apply", text, "application/yaml")
    assert answer.status == 200, answer.text
    return answer.json()


def document(name, spec):
    return json.dumps({"apiVersion": "shikiri.dev/v1", "kind": "NodeFacts", "metadata": {"name": name},
                       "spec": {"nodeSelector": {"matchLabels": {"kubernetes.io/hostname": name}}, **spec}})


@pytest.mark.parametrize("name", KINDS)
def test_supplying_what_the_messages_ask_for(make_daemon, name):
    labels, resources, facts = KINDS[name]
    daemon, lost = start(make_daemon, labels, resources)
    told, before = {node: {} for node in lost}, None
    while told != before:
        before, now, unknown_size = dict(told), statuses(daemon), fixes(daemon).get("ProfileUnknown", "")
        assert [(lost[node], told[node]) for node in lost if now[node]["state"] == "Ready" and not is_right(now[node], labels)] == []
        for node, status in now.items():
            message = "" if is_open(status) else status["contradiction"] or unknown_size
            assert "override" not in message
            told[node] = told[node] | {word: facts[word] for word in re.findall(r"\w+", message.partition(" set ")[2]) if word in facts}
        apply(daemon, "".join(f"---\n{document(node, spec)}\n" for node, spec in told.items() if spec))
    assert is_open(now["n0"])
    if name in UNIFORM:
        assert [(lost[node], now[node]["contradiction"]) for node in lost if not is_open(now[node])] == []


@pytest.mark.parametrize("name", UNIFORM)
def test_completing_the_templates_of_doctor(make_daemon, name):
    labels, resources, facts = UNIFORM[name]
    daemon, lost = start(make_daemon, labels, resources)
    closed = [node for node, status in statuses(daemon).items() if status["contradiction"]]
    text = re.sub(r"<(name-\d+)>", r"\1", fixes(daemon)["NodeFactsNeeded"].split("\n", 1)[1])
    text = re.sub(r"(\w+): {?<.*", lambda found: f"{found[1]}: {json.dumps(facts[found[1]])}", text)
    assert [warning for warning in apply(daemon, text).get("warnings", []) if "NodeFacts" in str(warning)] == []
    now = statuses(daemon)
    assert [lost[node] for node in closed if not (is_open(now[node]) and is_right(now[node], labels))] == []


def test_the_template_for_slices_does_not_offer_an_empty_profile(make_daemon):
    node = shapes.single("n")
    del node["metadata"]["labels"]["nvidia.com/gpu.product"]
    assert fixes(make_daemon([node]))["NodeFactsNeeded"].endswith("the labels count slices, not GPUs>")


def test_a_true_number_of_cards_leads_to_the_profile(make_daemon):
    labels, resources, _ = kind("single")
    daemon = make_daemon([shapes.node("n0", resources, labels | {N + "gpu.product": A100})])
    apply(daemon, document("n0", {"cards": 8}))
    assert statuses(daemon)["n0"]["contradiction"].endswith("about cards; the labels show MIG slices, so set migProfile")
    apply(daemon, document("n0", {"cards": 4, "migProfile": PROFILE}))
    assert statuses(daemon)["n0"]["contradiction"].endswith("about cards")
    apply(daemon, document("n0", {"cards": 8, "migProfile": PROFILE}))
    assert is_open(statuses(daemon)["n0"]) and is_right(statuses(daemon)["n0"], labels)


def test_only_sizes_that_differ_from_the_geometry_table_earn_a_warning(make_daemon):
    specs = {"same": {"memoryGiB": 79, "computeSlices": 7, "memorySlices": 8}, "less": {"memoryGiB": 40},
             "more": {"memoryGiB": 94}, "compute": {"computeSlices": 4}, "memory": {"memorySlices": 4}}
    answer = apply(make_daemon(), "".join(f"---\n{document(name, spec | {'product': A100})}\n" for name, spec in specs.items()))
    assert set(re.findall(r"NodeFacts/(\w+): the geometry table", str(answer["warnings"]))) == set(specs) - {"same"}
