"""A policy without prices decides exactly as one with the built-in examples."""
import json
import random

import pytest

import shapes
from harness import API
from live import GPU
from test_dry_run import plan
from test_guarantees import policy
from town import listed, priority_class

MODELS = [shapes.A100, shapes.H100, "NVIDIA-H200", "NVIDIA-L40S", "NVIDIA-GeForce-RTX-4090", "Tesla-T4", "Unknown-X1"]
RESOURCES = [GPU, GPU, GPU, GPU + ".shared", "nvidia.com/mig-1g.10gb"]
TENANTS = ["red", "blue", "green"]
# These hold a cost or the time, or they name the policy.
MAY_DIFFER = {"costPerHour", "policy", "policyHash", "time", "evaluatedAt", "since"}


def random_node(dice, name):
    """It returns the objects of one node. A node with DRA may have two models."""
    model, count, mig_model = dice.choice(MODELS), dice.choice([1, 2, 4]), dice.choice(MODELS[:2])
    devices = [shapes.device(i, dice.choice([model, model, dice.choice(MODELS)]).replace("-", " ")) for i in range(count)]
    return dice.choice([
        [shapes.cards(name, count, model)], [shapes.cards(name, count, model)], [shapes.node(name, {GPU: count}, {})],
        [shapes.time_sliced(name, count, 2, model)], [shapes.disguised(name, count, 2, model)],
        [shapes.single(name, n=7, product=mig_model)], [shapes.mixed(name, {"1g.10gb": 7}, 1, mig_model)],
        [shapes.node(name, {}, {}), shapes.resource_slice(name, devices)], [shapes.node(name, {}, {}), shapes.resource_slice(name, devices)]])


def without_costs(value):
    if isinstance(value, dict):
        return {key: without_costs(item) for key, item in value.items() if key not in MAY_DIFFER}
    return [without_costs(item) for item in value] if isinstance(value, list) else value


def decide(daemon, pod, names):
    """It returns the dry run, with its scores and victims, and the extender's answers. It binds the pod to the best node."""
    answers = {"dry run": without_costs(plan(daemon, pod))}
    assert daemon.admin.post(API + "/emulate/pods", pod).status == 201
    answers["filter"] = daemon.extender.post("/scheduler/v1/filter", shapes.args(pod, names)).json()
    if passed := answers["filter"]["NodeNames"]:
        answers["scores"] = daemon.extender.post("/scheduler/v1/prioritize", shapes.args(pod, passed)).json()
        best = max(answers["scores"], key=lambda one: one["Score"])["Host"]
        answers["bind"] = daemon.extender.post("/scheduler/v1/bind", shapes.binding(pod, best)).json()
    else:
        assert daemon.admin.delete(f"{API}/emulate/pods/{pod['metadata']['namespace']}/{pod['metadata']['name']}").status < 300
    return answers


@pytest.mark.parametrize("seed", range(20))
def test_every_decision_is_that_of_the_examples(make_daemon, seed):
    dice = random.Random(seed)
    names = [f"n{i}" for i in range(10)]
    cluster = [shapes.device_class(), priority_class("high", 100), *(one for name in names for one in random_node(dice, name))]
    quota = {"gpuEquivalents": {"guaranteed": "3", "lendable": "3", "ceiling": "unlimited"}}
    tenants = listed(*(shapes.tenant(name, [name], quota, "site") for name in TENANTS))
    units = {"modelFactors": {model: dice.choice(["0.25", "2"]) for model in dice.sample(MODELS, seed % 3)}}
    packing = {"objective": "spread" if seed % 5 == 0 else "pack"}
    examples, none = (make_daemon(cluster, tenants, policy(units=units | prices, packing=packing)) for prices in ({}, {"pricesPerHour": {}}))
    n_scored = 0
    for i in range(25):
        spec = dice.choice([{}, {}, {"priority": 100, "priorityClassName": "high"}, {"nodeSelector": {GPU + ".product": dice.choice(MODELS)}}])
        pod = shapes.pod(f"p{i}", {dice.choice(RESOURCES): dice.choice([1, 1, 2])}, dice.choice(TENANTS), **spec)
        wanted = decide(examples, pod, names)
        assert decide(none, pod, names) == wanted, json.dumps(pod)
        n_scored += len(wanted.get("scores", [])) > 1
    assert n_scored > 0
