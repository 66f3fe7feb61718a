"""A simulation says that it is one, and a live cluster does not."""
import pytest

import shapes
from harness import API
from live import GPU, eventually
from test_cli import ctl
from town import MINE, documents

CAUTION = "kubectl commands would act on your real cluster"


def test_explain_cautions_before_it_prints_kubectl(make_daemon):
    daemon = make_daemon([shapes.cards("n1", 2), shapes.pod("large", {GPU: 3}), shapes.pod("small", {GPU: 1})], documents())
    large, small = (ctl("explain", "pod", f"{MINE}/{name}", server=daemon.admin.url) for name in ("large", "small"))
    assert "kubectl -n" in large.out.partition(CAUTION)[2] and not large.err, large
    assert small.status == 0 and "kubectl" not in small.out, small


def test_explain_has_no_caution_on_a_live_cluster(world):
    daemon = world.start()
    world.aside("p")
    eventually(lambda: daemon.admin.get(f"{API}/pods/{MINE}/p/explanation").status == 200, "the pod is known")
    said = ctl("explain", "pod", f"{MINE}/p", server=daemon.admin.url)
    assert "kubectl -n" in said.out and CAUTION not in said.out and not said.err, said


@pytest.mark.parametrize("reason, blame", [("Unschedulable", "filters the node out before it calls shikiri"),
                                           ("SchedulerError", "had an error and will retry the pod")])
def test_the_schedulers_last_message_is_the_cause_only_on_a_live_cluster(world, make_daemon, reason, blame):
    pod = shapes.pod("p", {GPU: 1})
    pod["status"]["conditions"] = [{"type": "PodScheduled", "status": "False", "reason": reason, "message": "no volume"}]
    simulation = make_daemon([shapes.cards("n1"), pod], documents())
    world.api.create(pod)
    for daemon, cause in ((simulation, "no scheduler runs in this simulation"), (world.daemon().start(), blame)):
        answer = daemon.admin.get(f"{API}/pods/{MINE}/p/explanation").json()
        assert cause in answer["headline"] and "no volume" in str(answer)
        assert ("simulated" in answer) == ("simulated" in daemon.admin.get(API + "/whoami").json()) == (daemon is simulation)


def test_waste_blames_the_scheduler_only_on_a_live_cluster(world, make_daemon):
    pod = shapes.pod("p", {GPU: 1})
    simulation = make_daemon([shapes.cards("n1"), pod], documents(), args=["--dcgm-interval=100ms"])
    world.api.create(pod)
    live = world.daemon(args=["--dcgm-interval=100ms"]).start()
    for daemon, action in ((simulation, "no scheduler runs in this simulation"), (live, "check their events and schedulerName")):
        items = eventually(lambda daemon=daemon: daemon.admin.get(API + "/waste").json()["items"], "the wait is counted")
        assert action in items[0]["action"]
