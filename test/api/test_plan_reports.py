"""The metrics and debug lines that show what the queue's planner does."""
from live import GPU, eventually
from test_live_queue_reports import ON_A, reserve_cards_a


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
    assert changes(daemon, "large") == []
