"""The metrics and debug lines that show what the queue's planner does."""
import shapes
from live import GPU, eventually
from test_live_queue_reports import ON_A, reserve_cards_a
from town import listed


def samples(daemon):
    lines = daemon.admin.get("/metrics").text.splitlines()
    return {name: float(value) for name, _, value in (line.rpartition(" ") for line in lines if not line.startswith("#"))}


def changes(daemon, pod):
    return [(line["state"], line.get("turn"), line.get("reserved"), line.get("lapsed"))
            for line in daemon.events("queue entry changed") if line["pod"] == pod]


def test_a_reservation_a_turn_and_its_lapse_are_logged_once(world):
    reserve_cards_a(world)
    daemon = world.start(args=["--log-level", "debug"])
    eventually(lambda: changes(daemon, "large"), "the reservation")
    world.pod("other", {GPU: 9}, ns="nlp", nodeSelector=ON_A)
    world.seen(daemon)
    assert changes(daemon, "large") == [("blocked", None, "cards-a", None)] and changes(daemon, "other") == []
    world.api.kubelet.set_phase("nlp", "running", "Succeeded")
    eventually(lambda: ("turn", "cards-a", None, None) in changes(daemon, "large"), "the turn")
    eventually(lambda: any(lapsed for *_, lapsed in changes(daemon, "large")), "the lapse")
    world.api.remove("pods", "large", "vision-train")
    eventually(lambda: changes(daemon, "large")[-1][0] == "gone", "the end")


def test_plans_are_measured_and_not_logged_by_default(world):
    reserve_cards_a(world)
    daemon = world.start()
    eventually(lambda: samples(daemon)['shikiri_queue_reserved_gpus{state="idle"}'] == 6, "the reservation")
    assert samples(daemon)["shikiri_queue_plan_duration_seconds_count"] > 0
    assert samples(daemon)["shikiri_queue_plan_bytes"] > 0 and samples(daemon)["shikiri_queue_skipped_entries"] == 0
    assert changes(daemon, "large") == []


def test_entries_beyond_a_tenants_share_of_the_work_are_counted(make_daemon):
    """100 tenants share 2 million node checks, and one has 200 kinds of pods for 200 nodes."""
    names = [f"team-{i}" for i in range(100)]
    pods = [shapes.pod(f"p-{i}", {GPU: 9 + i}, names[0]) for i in range(200)] + [shapes.pod("p", {GPU: 9}, name) for name in names[1:]]
    daemon = make_daemon([*(shapes.cards(f"n{i}") for i in range(200)), *pods], listed(*(shapes.tenant(name, [name]) for name in names)))
    assert 0 < eventually(lambda: samples(daemon)["shikiri_queue_skipped_entries"], "a plan that skips") < 200
