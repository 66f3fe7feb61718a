"""A dry run refuses a pod only if shikirid sees that admission denies it. Otherwise it warns."""
from collections.abc import Callable
from typing import Any

import pytest

import live
import shapes
from live import GPU
from test_dry_run import plan
from test_dry_run_decisions import replica
from test_live_doors import BINDINGS, POLICIES, guard, install
from town import running

Json = dict[str, Any]
VARIABLE = {"name": "other", "image": "cuda", "env": [{"name": "NVIDIA_VISIBLE_DEVICES", "value": "all"}]}
CAUSES: dict[str, tuple[str, Json]] = {
    "NVIDIA_VISIBLE_DEVICES": ("shikiri-visible-devices", {"initContainers": [VARIABLE]}),
    "nvidia.cdi.k8s.io": ("shikiri-cdi-annotations", {"annotations": {"nvidia.cdi.k8s.io/pod": "a"}}),
    "with nodeName;": ("shikiri-pods", {"nodeName": "cards-a"}),
    "terminationGracePeriodSeconds": ("shikiri-pods", {"terminationGracePeriodSeconds": 0, "volumes": [{"name": "a", "image": {"reference": "a"}}]}),
    "scheduler volcano": ("shikiri-pods", {"schedulerName": "volcano"}),
}
EVERY_CAUSE = {key: value for _, spec in CAUSES.values() for key, value in spec.items()}


def pod(gpus: int = 1, ns: str = "vision-train", **spec: Any) -> Json:
    made: Json = shapes.pod("p", {GPU: gpus} if gpus else {}, ns, **spec)
    return made


def judge(daemon: live.Live, manifest: Json) -> tuple[list[str], list[str]]:
    """Returns the causes for which the pod is Invalid, and those that get a warning."""
    report = plan(daemon, manifest)
    detail = report["pods"][0]["detail"] if report["verdict"] == "Invalid" else ""
    warnings = "".join(caveat for caveat in report["caveats"] if "admission rejects" in caveat)
    return [cause for cause in CAUSES if cause in detail], [cause for cause in CAUSES if cause in warnings]


@pytest.fixture
def daemon(world: live.World) -> live.Live:
    install(world.api)
    guard(world, "nlp", label="false")
    started: live.Live = world.start()
    live.eventually(lambda: judge(started, pod(**EVERY_CAUSE)) == (list(CAUSES), []), "every cause is named")
    return started


def test_each_cause_is_enough(daemon: live.Live) -> None:
    for cause, (policy, spec) in CAUSES.items():
        assert judge(daemon, pod(**spec)) == ([cause], [])
        assert judge(daemon, pod(0, **spec)) == ([] if policy == "shikiri-pods" else [cause], [])
    for scheduler in (None, "default-scheduler", "shikiri-scheduler"):
        assert plan(daemon, pod(schedulerName=scheduler))["verdict"] == "Fits"
    assert "set schedulerName" not in str(plan(daemon, pod(schedulerName="volcano"))["caveats"])


@pytest.mark.parametrize("policy", sorted({policy for policy, _ in CAUSES.values()}))
@pytest.mark.parametrize("relax", [
    lambda api, name: api.change(BINDINGS, name, lambda value: value["spec"].update(validationActions=["Warn"])),
    lambda api, name: api.remove(POLICIES, name)], ids=["Warn", "no policy"])
def test_each_policy_denies_by_itself(world: live.World, daemon: live.Live, policy: str, relax: Callable[..., None]) -> None:
    relax(world.api, policy)
    others = [cause for cause, (name, _) in CAUSES.items() if name != policy]
    live.eventually(lambda: judge(daemon, pod(**EVERY_CAUSE))[0] == others, "only the other policies deny")
    for cause in CAUSES.keys() - others:
        report = plan(daemon, pod(**CAUSES[cause][1]))
        assert report["verdict"] == "Fits" and cause in str(report["caveats"])


@pytest.mark.parametrize("expression", ["['shikiri-scheduler', 'volcano']", "['a'] + ['volcano']", "[variables.name]", "[]"])
def test_the_policys_own_list_decides_on_a_scheduler(world: live.World, daemon: live.Live, expression: str) -> None:
    world.api.change(POLICIES, "shikiri-pods", lambda value: value["spec"]["variables"][0].update(expression=expression))
    live.eventually(lambda: plan(daemon, pod(schedulerName="volcano"))["verdict"] == "Fits", "the scheduler is admitted")


def test_a_gpu_claim_gets_a_warning_under_the_default_scheduler(world: live.World, daemon: live.Live) -> None:
    def warns(a_class: str) -> bool:
        items = [shapes.claim("c", a_class=a_class), pod(0, resourceClaims=[{"name": "c", "resourceClaimName": "c"}])]
        return "rejects a ResourceClaim" in str(plan(daemon, {"apiVersion": "v1", "kind": "List", "items": items})["caveats"])

    assert not warns(shapes.DRIVER)
    world.api.change(POLICIES, "shikiri-pods", lambda value: value["spec"]["variables"][0].update(expression="['default-scheduler']"))
    live.eventually(lambda: warns(shapes.DRIVER), "the claim gets a warning")
    assert not warns("network")


def test_a_policy_that_is_not_installed_rejects_only_by_default(world: live.World, daemon: live.Live) -> None:
    world.api.remove(POLICIES, "shikiri-visible-devices")
    live.eventually(lambda: "by default, admission rejects" in str(plan(daemon, pod(initContainers=[VARIABLE]))), "the warning changes")


def test_an_invalid_deployment_evicts_nothing(world: live.World, daemon: live.Live) -> None:
    for name in ("cards-a", "cards-b", "cards-c"):
        world.api.create(running(f"job-{name}", {GPU: 7 if name == "cards-a" else 8}, name, ns="nlp"))
    world.api.create(replica(running("web-0", {GPU: 1}, "cards-a", priority=100)))
    world.seen(daemon)
    deployment = shapes.deployment("web", 1, {GPU: 1}, "vision-train")
    deployment["spec"]["template"]["spec"]["priority"] = 100
    assert "evicts pods" in str(plan(daemon, deployment))
    deployment["spec"]["template"]["spec"]["initContainers"] = [VARIABLE]
    report = plan(daemon, deployment)
    assert report["verdict"] == "Invalid" and "evicts pods" not in str(report)


def test_a_pod_that_exists_is_not_created_again(world: live.World, daemon: live.Live) -> None:
    assert judge(daemon, pod(nodeName="cards-a")) == (["with nodeName;"], [])
    world.running("p", "cards-a")
    world.running("web-0", "cards-a")
    world.seen(daemon)
    assert judge(daemon, pod(nodeName="cards-a")) == ([], ["with nodeName;"])
    assert judge(daemon, pod(ns="vision-serve", nodeName="cards-a")) == (["with nodeName;"], [])
    deployment = shapes.deployment("web", 1, {GPU: 1}, "vision-train")
    deployment["spec"]["template"]["spec"]["nodeName"] = "cards-a"
    assert judge(daemon, deployment) == (["with nodeName;"], [])


def test_in_doubt_a_cause_is_a_warning(daemon: live.Live) -> None:
    assert judge(daemon, pod(ns="not-created-yet", **EVERY_CAUSE)) == ([], list(CAUSES))
    unknown = {"apiVersion": "example.com/v1", "kind": "Agent", "metadata": {"name": "a", "namespace": "vision-train"},
               "spec": {"template": {"spec": pod(initContainers=[VARIABLE])["spec"]}}}
    assert judge(daemon, unknown) == ([], ["NVIDIA_VISIBLE_DEVICES"])


def test_each_entry_of_the_variable_is_judged(daemon: live.Live) -> None:
    source = {"fieldRef": {"fieldPath": "metadata.name"}}
    cases: list[tuple[list[Json], bool]] = [
        ([{"value": "void"}, {"value": "all"}], True), ([{}, {"value": "0"}], True), ([{"value": "", "valueFrom": source}], True),
        ([{"value": "void"}, {"value": "none"}], False), ([{"valueFrom": None}], False)]
    for entries, is_rejected in cases:
        container = VARIABLE | {"env": [{"name": "NVIDIA_VISIBLE_DEVICES", **entry} for entry in entries]}
        assert judge(daemon, pod(initContainers=[container])) == (["NVIDIA_VISIBLE_DEVICES"] if is_rejected else [], []), entries


def test_an_invalid_pod_keeps_its_fault(daemon: live.Live) -> None:
    assert "not a valid quantity" in plan(daemon, shapes.pod("p", {"cpu": "x"}, nodeName="cards-a"))["pods"][0]["detail"]


@pytest.mark.parametrize("owner", ["DaemonSet", "ClusterPolicy"])
def test_a_node_agent_may_set_the_variable(daemon: live.Live, owner: str) -> None:
    agent = pod(0, initContainers=[VARIABLE])
    agent["metadata"]["ownerReferences"] = [{"apiVersion": "apps/v1", "kind": owner, "name": "a", "uid": "a"}]
    assert judge(daemon, agent) == ([], [])


def test_an_exempt_namespace_gets_no_advice(daemon: live.Live) -> None:
    assert judge(daemon, pod(ns="nlp", **EVERY_CAUSE)) == ([], [])
    for scheduler in ("default-scheduler", "volcano"):
        caveats = str(plan(daemon, pod(ns="nlp", schedulerName=scheduler))["caveats"])
        assert "namespace nlp is exempt" in caveats and "schedulerName" not in caveats
    assert "namespace kube-system is exempt" in str(plan(daemon, pod(ns="kube-system", schedulerName="volcano"))["caveats"])
    assert "exempt" not in str(plan(daemon, pod(ns="nlp", schedulerName="shikiri"))["caveats"])
