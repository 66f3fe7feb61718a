"""What shikirid does while the API server refuses a DRA kind, and with devices that it has not checked."""
import json

import pytest

import live
import shapes
from harness import API
from live import GPU, eventually
from test_cli import ctl
from test_dry_run import plan as dry_run
from test_live_devices import CLASS, add_dra, allocate, give, names, of, place
from test_live_preempt import preempt
from test_live_reclaim import DOCUMENTS, EVICT, NODES, fill, in_state, plans
from town import member

KINDS = ["deviceclasses", "resourceslices", "resourceclaims"]
RIGHTS = live.rights() | live.rights("reclaim")
USER = {"token": "t"}
SHARES = {"shikiri.dev/accept-shared": "true"}
OWN_NAME = "example.com/h100"


@pytest.fixture
def world(world):
    add_dra(world).api.allow = RIGHTS
    return world


def readiness(daemon):
    return daemon.admin.get("/readyz?verbose").text


def withhold(world, *kinds):
    world.api.allow = {(verb, resource) for verb, resource in RIGHTS if resource not in kinds}


def refuse(world, daemon, kind):
    """An open watch outlasts its permission, so this ends it."""
    withhold(world, kind)
    world.api.wait_watching(kind)
    world.api.end_watches(kind)
    eventually(lambda: f"no permission to list {kind}" in readiness(daemon), "the refusal is known")


def permit(world, daemon):
    world.api.allow = RIGHTS
    eventually(lambda: "no permission" not in readiness(daemon), "the kind is listed again")


def rejection(daemon, pod, node):
    return daemon.ask("filter", shapes.args(pod, [node]))["FailedAndUnresolvableNodes"].get(node, "")


def explanation(daemon, pod):
    meta = pod["metadata"]
    return daemon.admin.get(f"{API}/pods/{meta['namespace']}/{meta['name']}/explanation").text


def claiming(world, name, ns="vision-train", a_class=shapes.DRIVER, resources=None, **spec):
    world.api.create(shapes.claim(name, ns, a_class))
    return world.pod(name, resources or {}, ns, resourceClaims=of(name), **spec)


def give_adapter(world, pod):
    status = shapes.allocated("cards-a", ["nic-0"], pod)
    status["allocation"]["devices"]["results"][0]["driver"] = "nic.example.com"
    world.api.change("resourceclaims", pod["metadata"]["name"], lambda value: value.update(status=status), "vision-train")


def run_dra_pods(world, daemon):
    """nlp uses the shared GPU, and vision has one pod that shikirid bound and one that it adopted."""
    sharer = claiming(world, "sharer", "nlp", annotations=SHARES)
    give(world, "sharer", "dra-b", ["gpu-0"], sharer, ns="nlp")
    assert daemon.bind_error(sharer, "dra-b") == ""
    place(world, daemon, world.pod("bound"), "dra-a", "gpu-0")
    adopted = world.running("adopted", "dra-a")
    allocate(world, adopted, "dra-a", "gpu-1")
    eventually(lambda: (daemon.allocation(adopted) or {}).get("devices"), "its device")


@pytest.mark.parametrize("at_start", [True, False], ids=["at the start", "later"])
@pytest.mark.parametrize("kind", KINDS)
def test_only_the_pods_that_need_dra_wait(world, kind, at_start):
    daemon = world.start(user=USER)
    run_dra_pods(world, daemon)
    before = daemon.allocations()
    if at_start:
        withhold(world, kind)
        daemon.restart()
    else:
        refuse(world, daemon, kind)
    cause = f"shikirid has no permission to list {kind}"
    assert daemon.is_ready() and cause in readiness(daemon)
    eventually(lambda: cause in daemon.log(), "the log names the permission")
    assert daemon.allocations() == before

    stranger = claiming(world, "stranger", annotations=SHARES)
    adapter = claiming(world, "adapter", a_class="nic.example.com")
    by_name, by_class = world.pod("by-name"), world.pod("by-class", {CLASS: 1})
    world.seen(daemon)
    for pod, node in ((stranger, "dra-b"), (adapter, "cards-a"), (by_name, "dra-a"), (by_class, "dra-a")):
        assert rejection(daemon, pod, node) == f"NotReady: can't decide now: {cause}", pod["metadata"]["name"]
    for pod in (stranger, adapter, by_class):
        assert cause in explanation(daemon, pod), pod["metadata"]["name"]
    give(world, "stranger", "dra-b", ["gpu-0"], stranger)
    assert cause in daemon.bind_error(stranger, "dra-b")
    assert cause in daemon.bind_error(allocate(world, by_name, "dra-a", "gpu-2"), "dra-a")

    plain = world.pod("plain")
    assert daemon.schedule(plain, ["cards-a", "dra-a"]) == "cards-a"
    bypassing = claiming(world, "bypassing", "nlp", nodeName="dra-a")
    give(world, "bypassing", "dra-a", ["gpu-3"], bypassing, ns="nlp")
    assert not world.nudges(adapter) and not world.nudges(by_class) and plans(daemon) == []

    permit(world, daemon)
    after = daemon.allocations()
    assert {uid: after.get(uid) for uid in before} == before
    assert names(daemon.allocation(bypassing)) == ["gpu-3"]
    assert daemon.verdicts(stranger, ["dra-b"]) == {"dra-b": "TrustBoundary"}
    eventually(lambda: world.nudges(adapter) and world.nudges(by_class), "the waiting pods are retried")
    assert daemon.passes(by_class, ["dra-a"]) == ["dra-a"]


def test_no_pod_is_called_too_large_while_a_node_has_unknown_devices(world):
    daemon = world.start(user=USER, documents=json.dumps(shapes.tenant("vision", ["vision-train"], {"gpuEquivalents": {"ceiling": 2}})))
    place(world, daemon, world.pod("bound"), "dra-a", "gpu-0")

    def is_too_large():
        report = dry_run(daemon, shapes.pod("p", {GPU: 64}))
        assert report["verdict"] == "QuotaExceeded"
        return "no eligible node has 64" in str(report["caveats"])

    assert is_too_large()
    withhold(world, "resourceslices")
    daemon.restart()
    assert not is_too_large()


def test_a_site_without_dra_permissions_reclaims_the_device_plugins_gpus(world):
    withhold(world, *KINDS)
    daemon = world.start(user=USER, documents=DOCUMENTS, args=EVICT)
    fill(world, daemon)
    owed = world.pod("owed", {GPU: 4})
    plan, = in_state(daemon, "carriedOut")
    eventually(lambda: daemon.passes(owed, NODES) == [plan["node"]], "the GPUs are free")
    assert daemon.bind_error(owed, plan["node"]) == ""


def test_a_site_without_dra_permissions_still_hears_what_is_offered(world):
    withhold(world, *KINDS)
    daemon = world.start(user=USER)
    pod = world.pod("mistaken", {shapes.N + "mig-3g.40gb": 1})
    world.seen(daemon)
    text = explanation(daemon, pod)
    assert f"offered: {GPU}" in text and "no permission to list resourceclaims" in text


def test_the_quota_gate_holds_only_the_pods_with_claims(world):
    """The pod's claim is known, so only the refusal can keep its gate."""
    withhold(world, "resourceslices")
    world.api.allow |= {("patch", "pods")}
    gates = [{"name": "shikiri.dev/quota"}]
    adapter = claiming(world, "adapter", a_class="nic.example.com", schedulingGates=gates, priority=1)
    plain = world.pod("plain", schedulingGates=gates)
    daemon = world.start(user=USER, args=["--quota-gate"])
    eventually(lambda: not world.now(plain)["spec"]["schedulingGates"], "the device plugin's pod is ungated")
    assert "holds the pod because shikirid has no permission to list resourceslices" in explanation(daemon, adapter)
    assert world.now(adapter)["spec"]["schedulingGates"] == gates


@pytest.mark.parametrize("kind, at_start", [("resourceslices", False), ("resourceslices", True), ("deviceclasses", True)])
def test_a_refusal_evicts_nobody_for_a_pod_that_a_dra_node_may_take(world, kind, at_start):
    daemon = world.start(user=USER, documents=DOCUMENTS, args=EVICT)
    fill(world, daemon)
    place(world, daemon, world.pod("resident"), "dra-a", "gpu-0")
    if at_start:
        withhold(world, kind)
        daemon.restart()
    else:
        refuse(world, daemon, kind)
    owed = world.waiting("owed", {GPU: 3})
    world.seen(daemon)
    answer = json.loads(explanation(daemon, owed))
    assert all(words in json.dumps(answer) for words in ("it may fit on a node with DRA devices", f"no permission to list {kind}"))
    assert not answer["unblockers"] and plans(daemon) == []
    assert f"no permission to list {kind}" in daemon.admin.post(API + "/dry-runs", shapes.pod("p", {GPU: 1})).text
    predicted = daemon.admin.post(API + "/dry-runs", shapes.pod("p", {GPU: 3}, owed["metadata"]["namespace"])).text
    assert f"no permission to list {kind}" in predicted
    assert "it may fit on a node with DRA devices" in predicted and "just closed" not in predicted
    report = ctl("doctor", server=daemon.admin.url).out
    assert "DevicesUnreadable" in report and "PodsStranded" not in report


def test_nobody_is_evicted_from_a_node_that_the_pod_could_not_use(world):
    world.api.set_node("dra-a", labels={"example.com/dra": "true"})
    daemon = world.start(user=USER, documents=DOCUMENTS, args=EVICT)
    place(world, daemon, world.pod("lent", {GPU: 4}, "nlp"), "dra-a", *(f"gpu-{i}" for i in range(4)))
    refuse(world, daemon, "resourceslices")
    owed = world.waiting("owed", {GPU: 4}, nodeSelector={"example.com/dra": "true"})
    world.seen(daemon)
    answer = json.loads(explanation(daemon, owed))
    assert answer["code"] == "NotReady" and "no permission to list resourceslices" in answer["headline"]
    assert plans(daemon) == []


def test_a_preemptor_keeps_its_hold(world):
    daemon = world.start(user=USER, documents=DOCUMENTS)
    victim = world.pod("victim", {GPU: 8}, "nlp")
    daemon.schedule(victim, ["cards-a"])
    urgent = claiming(world, "urgent", a_class="nic.example.com", resources={GPU: 8}, priority=100)
    give_adapter(world, urgent)
    world.seen(daemon)
    uid = victim["metadata"]["uid"]
    eventually(lambda: preempt(daemon, urgent, {"cards-a": [uid]}) == {"cards-a": [uid]}, "it may preempt")
    world.api.change("pods", "urgent", lambda value: value["status"].update(nominatedNodeName="cards-a"), "vision-train")
    world.api.kubelet.terminate("nlp", "victim")
    refuse(world, daemon, "resourceclaims")
    assert preempt(daemon, urgent, {"cards-b": []}) == {}
    # kube-scheduler withdraws the nomination of a pod that no preemption can help.
    world.api.change("pods", "urgent", lambda value: value["status"].update(nominatedNodeName=""), "vision-train")
    replacement = world.pod("replacement", {GPU: 8}, "nlp")
    permit(world, daemon)
    assert daemon.verdicts(replacement, ["cards-a"]) == {"cards-a": "Held"}
    assert daemon.bind_error(world.now(urgent), "cards-a") == ""


def test_pods_are_counted_if_their_claims_are_listed_last(world):
    fault = world.api.faults.arm("status", path="/resourceclaims$", code=404, times=None)
    bypassing = claiming(world, "bypassing", nodeName="dra-a")
    give(world, "bypassing", "dra-a", ["gpu-3"], bypassing)
    daemon = world.start(user=USER)
    assert daemon.allocation(bypassing) is None
    world.api.faults.clear(fault)
    daemon.wait_state(bypassing, "foreign")


@pytest.mark.parametrize("resources", [{OWN_NAME: 1}, {OWN_NAME: 1, GPU: 1}], ids=["alone", "beside the plugin's"])
@pytest.mark.parametrize("is_refused", [True, False], ids=["refused", "late"])
def test_a_binding_is_not_repeated_with_a_claim_of_an_unseen_class(world, is_refused, resources):
    """The Binding conflicts with the scheduler's update of the pod, which only the next read shows."""
    world.api.remove("deviceclasses", "h100")
    withhold(world, *(["deviceclasses"] if is_refused else []))
    daemon = world.start(user=USER)
    world.deaf("deviceclasses")
    world.api.create(shapes.device_class("h100", OWN_NAME))
    pod = world.aside("stranger", resources)
    world.seen(daemon)
    world.deaf("pods")
    allocate(world, pod, "cards-a", "gpu-0")
    assert daemon.bind(pod, "cards-a") == "ApiRefused"
    assert world.node_of(pod) == "" and daemon.allocation(pod) is None
    if is_refused:
        assert "no permission to list deviceclasses" in rejection(daemon, world.now(pod), "cards-a")


@pytest.mark.parametrize("resources", [{}, {GPU: 1}], ids=["alone", "beside a GPU"])
def test_a_binding_is_repeated_with_the_claim_that_was_checked(world, resources):
    daemon = world.start(user=USER)
    pod = claiming(world, "adapter", a_class="nic.example.com", resources=resources, schedulerName="aside")
    give_adapter(world, pod)
    world.seen(daemon)
    world.deaf("pods")
    world.touch(pod)
    assert daemon.bind_error(pod, "cards-a") == ""
    assert len(world.api.journal.all("POST", "/binding")) == 2


def test_a_bind_is_not_repeated_with_another_device(world):
    """After a lost Binding, kube-scheduler allocates the claim again. The watch never shows that."""
    daemon = world.start(user=USER, policy=live.QUICK)
    pod = claiming(world, "train", schedulerName="aside")
    give(world, "train", "dra-a", ["gpu-0"], pod)
    lost = world.api.faults.arm("lost_before", path="/pods/train", times=None)
    world.seen(daemon)
    eventually(lambda: daemon.bind(pod, "dra-a") == "ApiUncertain" and daemon.state(pod) == "unknown", "the lost Binding")
    world.deaf("resourceclaims")
    give(world, "train", "dra-a", ["gpu-1"], pod)
    sent = len(world.api.journal.all("POST", "/binding"))
    assert daemon.bind(pod, "dra-a") == "ApiUncertain"
    assert len(world.api.journal.all("POST", "/binding")) == sent

    world.api.faults.clear(lost)
    daemon.wait_state(pod, "")
    daemon.end_quick_policy()
    assert daemon.bind_error(pod, "dra-a") == ""
    assert (daemon.state(pod), names(daemon.allocation(pod))) == ("bound", ["gpu-1"])


def test_a_group_is_not_told_that_unseen_gpus_do_not_exist(world):
    withhold(world, "resourceslices")
    world.api.set_node("dra-a", labels={"example.com/dra": "true"})
    daemon = world.start(user=USER)
    pods = [world.api.create(member(f"train-{n}", 2, n, schedulerName="shikiri", nodeSelector={"example.com/dra": "true"}))
            for n in (1, 2)]
    text = eventually(lambda: '"train"' in (text := explanation(daemon, pods[0])) and "GroupIncomplete" not in text and text, "the group is queued")
    assert "no permission to list resourceslices" in text and "empty cluster" not in text
