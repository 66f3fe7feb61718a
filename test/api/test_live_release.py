"""What frees a place, and what doesn't."""
import contextlib
import datetime
import sqlite3

import pytest

import shapes
from harness import API
from live import GPU, QUICK, SHARED, TERMINAL, background, eventually
from test_cli import ctl

FULL = {GPU: 8}


def bound(world, daemon, name="p", resources=None, node="cards-a", **spec):
    pod = world.pod(name, FULL if resources is None else resources, **spec)
    assert daemon.bind_error(pod, node) == ""
    return pod


@pytest.mark.parametrize("phase", TERMINAL)
def test_an_ended_pod_frees_once(world, phase):
    daemon = world.start()
    pod = bound(world, daemon)
    world.api.kubelet.set_phase("vision-train", "p", phase)
    daemon.wait_state(pod, "")
    assert daemon.used() == "0"
    world.api.delete_pod("p", "vision-train")
    world.seen(daemon)
    assert daemon.used() == "0"
    bound(world, daemon, "next")
    daemon.assert_settled()


def test_an_ordinary_deletion_frees_at_its_end(world):
    daemon = world.start()
    pod = bound(world, daemon)
    world.api.kubelet.automatic = False
    world.api.delete_pod("p", "vision-train")
    world.seen(daemon)
    assert daemon.state(pod) == "bound"  # a deletion timestamp alone frees nothing
    world.api.kubelet.terminate("vision-train", "p")
    daemon.wait_state(pod, "")
    daemon.assert_settled()


def test_a_pod_that_is_being_deleted_waits_for_nothing(world):
    """As one without a node does for its finalizers."""
    daemon = world.start()
    world.pod("stays")
    world.pod("goes")
    metric = 'shikiri_pending_pods{tenant="vision"} '
    eventually(lambda: metric + "2\n" in daemon.admin.get("/metrics").text, "both wait")
    world.api.change("pods", "goes", lambda pod: pod["metadata"].update(deletionTimestamp=world.api.stamp()),
                     "vision-train")
    eventually(lambda: metric + "1\n" in daemon.admin.get("/metrics").text, "one waits")


def force(world, daemon, pod):
    meta = pod["metadata"]
    world.api.delete_pod(meta["name"], meta["namespace"], force=True)
    world.seen(daemon)


def test_a_forced_deletion_keeps_place_domain_and_charge(world):
    daemon = world.start()
    pod, soft = bound(world, daemon), bound(world, daemon, "soft", {SHARED: 1}, "soft")
    force(world, daemon, pod)
    force(world, daemon, soft)
    assert daemon.state(pod) != "" and daemon.used() == "8.25"
    assert daemon.bind(world.pod("next"), "cards-a") == "CardsBusy"
    assert daemon.bind(world.pod("stranger", {SHARED: 1}, ns="nlp"), "soft") == "TrustBoundary"


def test_a_force_deletion_closes_only_its_own_pool(world):
    daemon = world.start()
    pod = bound(world, daemon, resources={GPU: 1}, terminationGracePeriodSeconds=3600)
    force(world, daemon, pod)
    waiting = world.pod("next", ns="nlp")
    assert daemon.verdicts(waiting)["cards-a"] == "ForceDeletedPod"
    assert daemon.passes(waiting) == ["cards-b", "cards-c"]
    assert daemon.admin.get(f"{API}/nodes/cards-a").json()["status"]["pools"][0]["usable"] == 0
    assert "closed by a force deletion" in ctl("describe", "node", "cards-a", server=daemon.admin.url).out
    answer = daemon.ask("filter", shapes.args(waiting, ["cards-a"]))
    assert (answer["FailedNodes"] | answer["FailedAndUnresolvableNodes"])["cards-a"].endswith("may still use " + GPU)
    assert release(daemon, pod).status == 200
    assert daemon.bind(waiting, "cards-a") == ""


@pytest.mark.parametrize("probes,seconds", [({}, 15), ({"livenessProbe": {"exec": {"command": ["false"]}}}, 3630)])
def test_the_watch_shows_how_a_pod_was_stopped(world, probes, seconds):
    daemon = world.start()
    pod = bound(world, daemon, terminationGracePeriodSeconds=3600)
    world.api.change("pods", "p", lambda now: now["spec"]["containers"][0].update(probes), "vision-train")
    before = datetime.datetime.now(datetime.timezone.utc).replace(microsecond=0)
    world.api.delete_pod("p", "vision-train", grace=0)
    world.seen(daemon)
    kept = datetime.datetime.fromisoformat(daemon.allocation(pod)["until"]) - datetime.timedelta(seconds=seconds)
    assert before <= kept <= datetime.datetime.now(datetime.timezone.utc)


def lasting(world, daemon, grace):
    """A pod on cards-a that somebody else placed, as we place none with so long a grace."""
    pod = world.running("p", "cards-a", FULL, terminationGracePeriodSeconds=grace)
    daemon.wait_state(pod, "foreign")
    return pod


def seconds_left(record):
    end = datetime.datetime.fromisoformat(record["until"].replace("Z", "+00:00"))
    return (end - datetime.datetime.now(datetime.timezone.utc)).total_seconds()


@pytest.mark.parametrize("grace", [0, 600, 10**9])
def test_the_record_says_how_long_a_place_is_kept(world, grace):
    daemon = world.start()
    pod = lasting(world, daemon, grace)
    assert "until" not in daemon.allocation(pod)
    force(world, daemon, pod)
    assert grace < seconds_left(daemon.allocation(pod)) <= grace + 31
    one = daemon.admin.get(f"{API}/allocations/{pod['metadata']['uid']}").json()
    assert one == daemon.allocation(pod)


@pytest.mark.parametrize("restarts", [False, True])
def test_a_deletion_may_give_more_time_than_the_pod_had(world, restarts):
    """And a forced one after it doesn't take it back: kubelet lets the processes go on."""
    daemon = world.start()
    pod = bound(world, daemon, terminationGracePeriodSeconds=0)
    world.api.kubelet.automatic = False
    world.api.delete_pod("p", "vision-train", grace=3600)
    if restarts:
        daemon.restart()
    force(world, daemon, pod)
    assert 3600 < seconds_left(daemon.allocation(pod)) <= 3631


def test_nobody_knows_how_long_while_the_node_is_not_ready(world):
    daemon = world.start()
    pod = bound(world, daemon)
    world.api.set_node("cards-a", ready=False)
    force(world, daemon, pod)
    eventually(lambda: daemon.allocation(pod)["until"] is None, "its node isn't Ready")
    world.api.set_node("cards-a", ready=True)
    eventually(lambda: daemon.allocation(pod)["until"], "its time has begun")
    assert 30 < seconds_left(daemon.allocation(pod)) <= 61
    world.api.set_node("cards-a", ready=False)
    eventually(lambda: daemon.allocation(pod)["until"] is None, "it begins anew when the node is back")


def test_a_forced_deletion_frees_after_its_grace(world):
    daemon = world.start()
    pod = bound(world, daemon, terminationGracePeriodSeconds=0)
    world.api.delete_pod("p", "vision-train", grace=0)
    world.seen(daemon)
    assert daemon.state(pod) != ""
    daemon.wait_state(pod, "", timeout=60)
    bound(world, daemon, "next")


def test_a_forced_deletion_on_a_node_that_goes(world):
    daemon = world.start()
    pod = bound(world, daemon)
    force(world, daemon, pod)
    assert daemon.state(pod) != ""
    world.api.remove("nodes", "cards-a")
    daemon.wait_state(pod, "")


def test_the_same_name_again_is_another_pod(world):
    daemon = world.start()
    pod = bound(world, daemon)
    force(world, daemon, pod)
    again = world.pod("p")
    assert daemon.bind(again, "cards-b") == "" and daemon.state(pod) != ""


@pytest.mark.parametrize("what", ["not ready", "gone"])
def test_nodes_release_nothing(world, what):
    daemon = world.start()
    pod = bound(world, daemon)
    if what == "gone":
        world.api.remove("nodes", "cards-a")
    else:
        world.api.set_node("cards-a", ready=False)
    world.seen(daemon)
    assert (daemon.state(pod), daemon.used()) == ("bound", "8")
    daemon.restart()
    assert (daemon.state(pod), daemon.used()) == ("bound", "8")


def test_late_events_revive_nobody(world):
    daemon = world.start()
    pod = bound(world, daemon)
    old = world.now(pod)
    world.api.delete_pod("p", "vision-train")
    daemon.wait_state(pod, "")
    world.api.inject_event("pods", "MODIFIED", {"kind": "Pod", "apiVersion": "v1", **old})
    world.seen(daemon)
    assert daemon.state(pod) == "" and daemon.used() == "0"


def test_a_pod_that_kubelet_refused_leaves_its_node_alone(world):
    daemon = world.start()
    world.api.kubelet.refuse_next()
    pod = bound(world, daemon, resources={GPU: 1})
    daemon.wait_state(pod, "")
    waiting = world.pod("waiting")
    assert daemon.verdicts(waiting)["cards-a"] == "Held"
    assert daemon.bind(waiting, "cards-a") == "Held"
    assert daemon.passes(waiting) == ["cards-b", "cards-c"]
    eventually(lambda: "cards-a" in daemon.passes(waiting), "ten seconds pass")
    assert daemon.bind(waiting, "cards-a") == ""


@pytest.mark.parametrize("who,why", [
    ("foreign", {}), ("ours", {"reason": "OutOfcpu", "message": "no CPU left"}),
    ("ours", {"reason": "TopologyAffinityError", "message": "no such place"})])
def test_a_refusal_that_is_not_about_our_devices_closes_no_node(world, who, why):
    daemon = world.start()
    if who == "foreign":
        pod = world.running("p", "cards-a")
        world.api.kubelet.set_phase("vision-train", "p", "Failed", reason="OutOf" + GPU)
    else:
        world.api.kubelet.refuse_next(**why)
        pod = bound(world, daemon, resources={GPU: 1})
    world.seen(daemon)
    assert daemon.state(pod) == ""
    for tenant in ("vision-train", "nlp"):
        assert "cards-a" in daemon.passes(world.pod("next", ns=tenant))


def test_a_tenant_closes_a_node_to_the_others_once(world):
    daemon = world.start()
    own, others = world.pod("own"), world.pod("others", ns="nlp")

    def refused(name):
        world.api.kubelet.refuse_next()
        daemon.wait_state(bound(world, daemon, name, {GPU: 1}), "")
        return daemon.verdicts(own)["cards-a"], daemon.verdicts(others)["cards-a"]
    assert refused("first") == ("Held", "Held")
    eventually(lambda: "cards-a" in daemon.passes(own), "ten seconds pass")
    assert refused("second") == ("Held", "")


def test_a_node_with_a_lost_gpu_ranks_last(world):
    world.running("packed", "cards-a", {GPU: 4})
    daemon = world.start()
    spread = [{"maxSkew": 1, "topologyKey": "kubernetes.io/hostname", "whenUnsatisfiable": "ScheduleAnyway"}]

    def avoids(ns, **spec):
        pod = shapes.pod("next", {GPU: 1}, ns, **spec)
        scores = {one["Host"]: one["Score"] for one in daemon.ask("prioritize", shapes.args(pod, ["cards-a", "cards-b"]))}
        return scores["cards-a"] < scores["cards-b"]
    world.api.kubelet.refuse_next(message="Allocate failed due to rpc error: GPU is lost")
    daemon.wait_state(bound(world, daemon, resources={GPU: 1}), "")
    probe = world.aside("probe")
    eventually(lambda: "cards-a" in daemon.passes(probe), "ten seconds pass")
    assert avoids("vision-serve") and avoids("vision-serve", topologySpreadConstraints=spread)
    assert not avoids("nlp", topologySpreadConstraints=spread)
    findings = ctl("doctor", "-o", "json", server=daemon.admin.url).json()["findings"]
    assert ["cards-a" in one["what"] for one in findings if one["id"] == "KubeletRejects"] == [True]


def test_a_pod_that_failed_by_itself_holds_nothing(world):
    daemon = world.start()
    pod = bound(world, daemon, resources={GPU: 1})
    daemon.wait_state(pod, "bound")
    world.api.kubelet.set_phase("vision-train", "p", "Failed", reason="Error")
    daemon.wait_state(pod, "")
    assert "cards-a" in daemon.passes(world.pod("next"))


def test_a_namespace_that_moves_takes_its_pods_along(world):
    daemon = world.start()
    pod = bound(world, daemon)
    daemon.apply(shapes.DOCUMENTS.replace("[vision-train, vision-serve]", "[vision-serve]")
                 .replace("[nlp]", "[nlp, vision-train]"))
    later = bound(world, daemon, "later", node="cards-b")
    assert (daemon.allocation(pod)["tenant"], daemon.allocation(later)["tenant"]) == ("nlp", "nlp")
    daemon.restart()
    assert (daemon.allocation(pod)["tenant"], daemon.allocation(later)["tenant"]) == ("nlp", "nlp")


# --- released by hand ------------------------------------------------------------------------------


def release(daemon, pod, query="?reason=looked+at+the+node"):
    return daemon.admin.post(f"{API}/allocations/{pod['metadata']['uid']}:release{query}")


def audited(daemon):
    """What the ledger's audit has of releases, once the daemon has let go of it."""
    with contextlib.closing(sqlite3.connect(daemon.directory / "ledger.db")) as ledger:
        return ledger.execute("SELECT object, reason FROM audit WHERE verb = 'release'").fetchall()


def test_an_administrator_frees_the_place_of_a_ghost(world):
    daemon = world.start()
    ghost = lasting(world, daemon, 10**9)
    force(world, daemon, ghost)
    answer = release(daemon, ghost)
    assert answer.status == 200 and answer.json()["uid"] == ghost["metadata"]["uid"]
    assert (daemon.state(ghost), daemon.used()) == ("", "0")
    assert release(daemon, ghost).status == 404
    daemon.kill()
    assert audited(daemon) == [(f"Allocation/{ghost['metadata']['uid']}", "looked at the node")]
    daemon.start()
    bound(world, daemon, "next")
    daemon.assert_settled()


def test_and_that_of_one_whose_node_is_never_ready_again(world):
    daemon = world.start()
    ghost = bound(world, daemon)
    world.api.set_node("cards-a", ready=False)
    force(world, daemon, ghost)
    assert release(daemon, ghost).status == 200 and daemon.state(ghost) == ""


def test_a_release_says_why_and_may_be_tried(world):
    daemon = world.start()
    ghost = bound(world, daemon)
    force(world, daemon, ghost)
    for query in ("", "?reason=", "?reason=+%20", "?reason=x&dryRun=Some", "?reason=x&why=y"):
        assert release(daemon, ghost, query).status == 400, query
    tried = release(daemon, ghost, "?reason=x&dryRun=All")
    assert (tried.status, tried.header("Dry-Run")) == (200, "All") and tried.json()["until"]
    assert daemon.state(ghost) == "bound"
    assert daemon.admin.get(f"{API}/allocations/{ghost['metadata']['uid']}:release").status == 405


@pytest.mark.parametrize("pod", ["bound", "foreign", "ending", "lost with its node"])
def test_a_pod_that_is_there_is_not_released(world, pod):
    daemon = world.start()
    there = world.running("p", "cards-a") if pod == "foreign" else bound(world, daemon)
    daemon.wait_state(there, "foreign" if pod == "foreign" else "bound")
    world.api.kubelet.automatic = False
    if pod == "ending":
        world.api.delete_pod("p", "vision-train")
    if pod == "lost with its node":
        world.api.remove("nodes", "cards-a")
    world.seen(daemon)
    answer = release(daemon, there)
    assert (answer.status, answer.json()["code"]) == (409, "Conflict")
    assert "vision-train/p on cards-a: the pod still exists" in answer.json()["detail"]
    assert daemon.state(there) != ""


def test_a_binding_that_nobody_can_tell_of_is_released(world):
    """Not before the API server was asked; and if it lands after all, the pod is counted as it is."""
    daemon = world.start(policy=QUICK)
    pod = world.aside("p", FULL)
    late = world.api.faults.arm("hold_before", path="/binding$", times=None)
    world.api.faults.arm("status", method="PATCH", path="/pods/p/status$", code=500, times=None)
    with background(daemon.bind, pod, "cards-a"):
        daemon.wait_state(pod, "reserved")
        answer = release(daemon, pod)
        assert answer.status == 409 and "not known yet" in answer.json()["detail"]
    eventually(lambda: release(daemon, pod).status == 200, "it is given up")
    # Filtering a known pod would make `aside` one of our schedulers, and give p a turn on that node.
    assert daemon.state(pod) == "" and daemon.passes(shapes.pod("next", FULL), ["cards-a"])
    late.release()
    daemon.wait_state(pod, "foreign")
    daemon.assert_settled()


def test_the_cli_releases(world):
    daemon = world.start()
    ghost, there = bound(world, daemon), bound(world, daemon, "there", node="cards-b")
    force(world, daemon, ghost)
    uids = [pod["metadata"]["uid"] for pod in (ghost, there)]
    rows = {row["NAME"]: row["UNTIL"] for row in
            ctl("get", "allocations", "-o", "csv", server=daemon.admin.url).rows()}
    assert rows["p"] == daemon.allocation(ghost)["until"] and rows["there"] == ""

    def exits(*words):
        return ctl("release", *words, server=daemon.admin.url).status
    assert [exits(), exits(uids[0]), exits(*uids, "--reason", "x")] == [64, 64, 64]
    assert [exits(uids[1], "--reason", "x"), exits("unheard-of", "--reason", "x")] == [4, 3]
    assert exits(uids[0], "--reason", "x", "--dry-run") == 0 and daemon.state(ghost) == "bound"
    done = ctl("release", uids[0], "--reason", "rebooted & looked", server=daemon.admin.url)
    assert (done.status, done.out) == (
        0, f"allocation/{uids[0]} released: 8 gpu of vision-train/p on cards-a\n")
    daemon.stop()
    assert [reason for _, reason in audited(daemon)] == ["rebooted & looked"]
