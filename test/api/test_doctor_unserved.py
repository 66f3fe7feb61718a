"""doctor names the pods that lack a tenant, and those whose replacements would not get their slices or replicas."""
import pytest

import shapes
from harness import API
from live import GPU, background, eventually
from test_cli import ctl
from test_whole_gpus import PRODUCT, SHARES, SLICES, requires

ON_SLICES = f"(nodeSelector: {{{PRODUCT}: {SLICES}}})"
REPLICAS = shapes.A100 + "-SHARED"


def finding(daemon, name):
    report = ctl("doctor", "-o", "json", server=daemon.admin.url).json()
    return next((one for one in report["findings"] if one["id"] == name), None)


def expect_listed(daemon, key, texts):
    def listed():
        return daemon.admin.get(API + "/warnings").json()[key]
    eventually(lambda: listed() == texts, listed)


def test_a_pod_without_a_tenant_is_a_note_until_it_has_one(world):
    daemon = world.start()
    world.pod("has-tenant")
    world.pod("infrastructure", ns="kube-system")
    world.pod("no-gpus", {}, ns="nobodys")
    world.aside("other-scheduler", ns="nobodys")
    world.running("runs", "cards-a", ns="nobodys")
    world.pod("gated", ns="nobodys", schedulingGates=[{"name": "shikiri.dev/quota"}])
    pod = world.pod("waits", ns="nobodys")
    expect_listed(daemon, "podsWithoutTenant", ["nobodys/gated", "nobodys/waits"])
    assert set(daemon.verdicts(pod).values()) == {"TenantUnknown"}
    note = finding(daemon, "TenantUnknown")
    assert note["severity"] == "note" and note["what"].endswith("have no tenant: nobodys/gated, nobodys/waits")
    assert "whose guarantee covers its running pods" in note["fix"]

    daemon.apply("{apiVersion: shikiri.dev/v1, kind: Tenant, metadata: {name: new}, spec: {namespaces: [nobodys]}}")
    assert finding(daemon, "TenantUnknown") is None


def test_in_advise_mode_no_pod_waits_for_a_tenant(world):
    world.pod("waits", ns="nobodys")
    assert world.daemon(args=["--mode", "advise"]).start().admin.get(API + "/warnings").json()["podsWithoutTenant"] == []


def member_of(world, group, name, node, **spec):
    value = shapes.pod(name, {GPU: 1}, nodeName=node, **spec)
    value["metadata"]["labels"] = {"shikiri.dev/pod-group": group}
    value["metadata"]["annotations"] = {"shikiri.dev/pod-group-size": "2", **SHARES}
    world.api.create(value)


@pytest.mark.parametrize("mode", ["advise", "enforce"])
def test_running_pods_that_do_not_select_their_slices_or_replicas_are_a_warning(world, mode):
    world.api.create_all([shapes.single("slices", n=28), shapes.disguised("replicas")])
    world.running("several", "slices", {GPU: 2})
    world.running("zoned", "slices", {GPU: 2}, nodeSelector={GPU + ".present": "true"})
    world.running("shares", "replicas", {GPU: 2}, annotations=dict(SHARES))
    for i in "01":
        member_of(world, "sliced", "member-" + i, "slices")
        member_of(world, "shared", "shared-member-" + i, "replicas")
    world.running("one", "slices")
    world.running("whole", "cards-a", {GPU: 2})
    world.running("selects", "slices", {GPU: 2}, nodeSelector={PRODUCT: SLICES})
    world.running("requires", "slices", {GPU: 2}, **requires(PRODUCT, "In", SLICES))
    world.running("infrastructure", "slices", {GPU: 2}, ns="kube-system")
    world.running("leaves", "slices", {GPU: 2})
    world.api.change("pods", "leaves", lambda pod: pod["metadata"].update(deletionTimestamp="2099-01-01T00:00:00Z"), "vision-train")
    daemon = world.daemon(args=["--mode", mode]).start()

    named = [f"vision-train/member-0 {ON_SLICES}", f"vision-train/member-1 {ON_SLICES}", f"vision-train/several {ON_SLICES}",
             f"vision-train/shares (nodeSelector: {{{PRODUCT}: {REPLICAS}}})", f"vision-train/zoned {ON_SLICES}"]
    expect_listed(daemon, "podsNeedingWholeGpus", named)
    warning = finding(daemon, "NotWholeGpus")
    assert warning["severity"] == "warning" and warning["what"].endswith("need whole GPUs: " + ", ".join(named))
    assert "may take their GPUs" in warning["fix"]


@pytest.mark.parametrize("mode, named", [("enforce", ["through"]), ("advise", ["bypasses", "through"])])
def test_another_schedulers_pod_in_an_exempt_namespace_keeps_its_slices(world, mode, named):
    world.api.create(shapes.single("slices", n=28))
    world.api.change("namespaces", "vision-train", lambda ns: ns["metadata"].update(labels={"shikiri.dev/guarded": "false"}))
    world.running("bypasses", "slices", {GPU: 2}, schedulerName="volcano")
    world.running("through", "slices", {GPU: 2})
    daemon = world.daemon(args=["--mode", mode]).start()
    pod = world.pod("shows-the-scheduler")
    world.seen(daemon)
    daemon.verdicts(pod)
    expect_listed(daemon, "podsNeedingWholeGpus", [f"vision-train/{name} {ON_SLICES}" for name in named])


@pytest.mark.parametrize("node, product", [(shapes.single("parts"), SLICES), (shapes.disguised("parts"), REPLICAS)])
def test_the_printed_selector_lets_the_replacement_start_and_ends_the_warning(world, node, product):
    world.api.create(node)
    world.running("old", "parts", {GPU: 2})
    daemon = world.start()
    expect_listed(daemon, "podsNeedingWholeGpus", [f"vision-train/old (nodeSelector: {{{PRODUCT}: {product}}})"])
    assert daemon.verdicts(world.pod("unchanged", {GPU: 2}, annotations=dict(SHARES)), ["parts"]) == {"parts": "NotWholeGpus"}

    new = world.aside("new", {GPU: 2}, annotations=dict(SHARES), nodeSelector={PRODUCT: product})
    held = world.api.faults.arm("hold_before", path="/binding$")
    with background(daemon.bind, new, "parts") as answer:
        daemon.wait_state(new, "reserved")
        assert "/new" not in finding(daemon, "NotWholeGpus")["what"]
        held.release()
    assert answer == [""]
    assert "/new" not in finding(daemon, "NotWholeGpus")["what"]
    world.api.kubelet.set_phase("vision-train", "old", "Succeeded")
    expect_listed(daemon, "podsNeedingWholeGpus", [])
    assert finding(daemon, "NotWholeGpus") is None
