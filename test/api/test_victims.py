"""Reclaim and preemption choose the victims that victim_oracle.py finds by trying every set of pods."""
import os

import harness
import pytest
import shapes
import victim_oracle as oracle
from harness import API
from live import eventually
from test_guarantees import SLICE, apply
from test_live_reclaim import plans
from test_usable_guarantees import pod, tenant
from town import band, listed

BATCH = 40
SEEDS = range(0, 2000 if os.environ.get("SHIKIRI_TEST_FULL") == "1" else 200, BATCH)
KNOWN_FAULTS = {
    # Reclaim does not try every set, and misses a smaller one of the same highest priority.
    **{seed: ["fewer victims would do"] for seed in (200, 470, 835, 985, 1025, 1149, 1460, 1715, 1725)},
}
# This pod always gets a plan, in the same round as the scene's job. That shows when the round is over.
MARKER = [shapes.mixed("marker", {"1g.10gb": 1}, 1), pod("marker", "low", 1, "marker", SLICE, priority=-2),
          pod("marker", "high", 1, resource=SLICE, priority=-1)]


def manifest(scene, one, names):
    everyone = scene.running + scene.job
    group = one.group and (one.group, sum(other.group == one.group for other in everyone))
    value = pod(one.namespace, one.name, one.gpus, None if one.node is None else names[one.node], group=group,
                age=900 - 10 * everyone.index(one), priority=one.priority)
    value["metadata"]["uid"] = one.name
    value["metadata"].setdefault("labels", {})["pdb"] = str(one.has_pdb)
    return value


def cluster(scene, names):
    budgets = [{"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"name": "some", "namespace": ns},
                "spec": {"selector": {"matchLabels": {"pdb": "True"}}}, "status": {"disruptionsAllowed": scene.disruptions}}
               for ns in sorted({one.namespace for one in scene.running})]
    return [*map(shapes.cards, names, scene.nodes, strict=True), *budgets, *MARKER,
            *(manifest(scene, one, names) for one in scene.running + scene.job)]


def documents(scene, without=None):
    """While a tenant is left out, the marker gets no plan."""
    found = [shapes.tenant(name, [f"{name}0", f"{name}1"], {"nvidia.com/gpu/H100": {
        "guaranteed": scene.guaranteed[name], "lendable": scene.lendable[name], "ceiling": "unlimited"}}) for name in oracle.TENANTS]
    found[0]["spec"]["quota"]["gpuEquivalents"] = {"ceiling": scene.ceiling}
    if scene.user_ceiling < 1000:
        found[0]["spec"]["subtenants"] = {"by": "namespace", "default": {"quota": {"gpuEquivalents": {"ceiling": scene.user_ceiling}}}}
    for name, low, high in (("batch", 0, 9), ("training", 10, 29), ("interactive", 30, 99)):
        lists = scene.preempts is not None and name == oracle.BANDS[scene.job[0].priority]
        found.append(band(name, low, high, reclaimable=name != scene.unreclaimable, **({"preempts": scene.preempts} if lists else {})))
    if scene.grant:
        found.append({"apiVersion": "shikiri.dev/v1", "kind": "Grant", "metadata": {"name": "more"}, "spec": {
            "tenant": oracle.OWN, "unit": "gpuEquivalents", "ceiling": scene.grant, "reason": "a deadline",
            "until": f"{2020 if scene.has_expired else 2099}-01-01T00:00:00Z"}})
    return listed(*(one for one in [*found, tenant("marker", suspended=bool(without))] if one["spec"].get("tenant", one["metadata"]["name"]) != without))


def preempted(daemon, scene, names):
    """The victims that shikirid allows kube-scheduler, by node."""
    asked = {names[node]: {"Pods": [{"UID": one.name} for one in pods]} for node, pods in oracle.proposals(scene).items()}
    if not asked or len(scene.job) > 1:
        return {}
    answer = daemon.extender.post("/scheduler/v1/preempt", {"Pod": manifest(scene, scene.job[0], names), "NodeNameToMetaVictims": asked})
    return {names.index(name): {one for one in scene.running if {"UID": one.name} in victims["Pods"]}
            for name, victims in answer.json()["NodeNameToMetaVictims"].items()}


def finished_round(daemon):
    found = plans(daemon)
    return any(victim["name"] == "low" for plan in found for victim in plan["victims"]) and found


def ask(directory, scene, names):
    """The victims of reclaim, and those of preemption."""
    with harness.Daemon(directory, cluster(scene, names), documents(scene, scene.moved)) as daemon:
        if scene.moved:
            apply(daemon, documents(scene))
        planned = {victim["name"] for plan in eventually(lambda: finished_round(daemon), "a round of reclaim") for victim in plan["victims"]}
        scene.borrowed = {row["name"] for row in daemon.admin.get(API + "/allocations").json()["items"] if row["quotaClass"] == "borrowed"}
        return frozenset(one for one in scene.running if one.name in planned), preempted(daemon, scene, names)


def check(directory, scene):
    """Reclaim's victims, and all faults."""
    names = [f"n{i}" for i in range(len(scene.nodes))]
    victims, by_node = ask(directory, scene, names)
    renamed, _ = ask(directory, scene, names[::-1])
    faults = [oracle.judge(scene, victims, renamed), *(oracle.judge_preemption(scene, *item) for item in by_node.items())]
    return victims, [fault for fault in faults if fault]


@pytest.mark.parametrize("first", SEEDS)
def test_victims_are_eligible_needed_and_independent_of_node_names(tmp_path, first):
    results = {seed: check(tmp_path, oracle.draw(seed)) for seed in range(first, first + BATCH)}
    assert {seed: faults for seed, (_, faults) in results.items() if faults} == {seed: KNOWN_FAULTS[seed] for seed in results if seed in KNOWN_FAULTS}
    assert sum(bool(victims) for victims, _ in results.values()) >= BATCH // 5


@pytest.mark.parametrize("seed, victim", [(458, "r0"), (748, "r2")])
def test_one_guaranteed_pod_goes_before_a_partly_guaranteed_group(tmp_path, seed, victim):
    victims, faults = check(tmp_path, oracle.draw(seed))
    assert ([one.name for one in victims], faults) == ([victim], [])
