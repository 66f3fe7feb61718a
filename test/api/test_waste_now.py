"""The waste report tells the past from the present."""
import hashlib
import json
import signal

import pytest

import shapes
from fake_exporter import Exporter, rows
from live import GPU, SHARED, eventually
from test_cli import ctl
from test_telemetry import get, on, policy, utilization
from town import listed

AT_ONCE = policy("idle: {after: 0s}")
IDLE = rows(0, "lab", DEV_GPU_UTIL=0)
STOP = "Stop or scale down"
WARNING = "running pods whose activity is not measured now: 1"


def action(daemon):
    return next((item["action"] for item in get(daemon, "/waste")["items"] if item["kind"] == "idle"), "")


@pytest.fixture
def exporter():
    with Exporter({"cards-a": IDLE}) as one:
        yield one


@pytest.fixture
def idling(world, exporter):
    """The report advises stopping the pod lab."""
    world.running("lab", "cards-a", {GPU: 1})
    daemon = world.start(policy=AT_ONCE, args=exporter.flags())
    eventually(lambda: STOP in action(daemon), "advice to stop")
    return daemon


def test_a_workload_that_works_again_is_not_to_be_stopped(idling, exporter):
    exporter.pages["cards-a"] = rows(0, "lab", DEV_GPU_UTIL=90)
    eventually(lambda: utilization(idling)["lab"][2] == "active", "work")
    assert action(idling).startswith("Not known to be idle now.")
    assert STOP not in ctl("waste", "-o", "csv", server=idling.admin.url).out


def test_a_deleted_workload_is_not_to_be_stopped(world, idling):
    world.api.kubelet.automatic = False
    world.api.delete_pod("lab", "vision-train")
    world.seen(idling)
    assert utilization(idling)["lab"][2] == "idle"
    assert action(idling).startswith("Not known to be idle now.")


def test_a_pause_is_not_idleness(idling):
    (idling.directory / "policy.yaml").write_text(policy("idle: {after: 1h}"))
    idling.process.send_signal(signal.SIGHUP)
    eventually(lambda: utilization(idling)["lab"][2] == "active", "the longer period applies")
    assert action(idling).startswith("Inactive now, but")


@pytest.mark.parametrize("page", [500, rows(0, DEV_GPU_UTIL=50)], ids=["fails", "names no pod"])
def test_the_report_says_what_is_not_measured_now(idling, exporter, page):
    eventually(lambda: get(idling, "/waste")["measured"], "measured hours")
    assert get(idling, "/waste")["unmeasuredPods"] == 0
    assert "not measured" not in ctl("waste", server=idling.admin.url).err
    exporter.pages["cards-a"] = page
    eventually(lambda: utilization(idling)["lab"][2] == "unknown", "no sample")
    assert get(idling, "/waste")["unmeasuredPods"] == 1 and STOP not in action(idling)
    assert WARNING in ctl("waste", server=idling.admin.url).err
    for period in ("from=2020-01-01&to=2020-02-01", "from=2099-01-01&to=2099-02-01"):
        assert get(idling, f"/waste?{period}")["unmeasuredPods"] == 0


def test_a_shared_gpu_is_measured_while_its_exporter_answers(make_daemon):
    with Exporter({"n": rows(0, DEV_GPU_UTIL=50) + rows(1, DEV_GPU_UTIL=50)}) as exporter:
        daemon = make_daemon([shapes.time_sliced("n"), on("n", "lab", SHARED)], args=exporter.flags())
        eventually(lambda: get(daemon, "/waste")["unmeasuredPods"] == 0, "a sample")
        exporter.pages["n"] = 500
        eventually(lambda: get(daemon, "/waste")["unmeasuredPods"] == 1, "no sample")


def test_a_member_counts_only_her_own_pods(make_daemon, tmp_path):
    (tmp_path / "tokens").write_text(hashlib.sha256(b"secret").hexdigest() + ",nina\n")
    own = shapes.tenant("nlp", ["nlp"])
    own["spec"]["members"] = {"users": ["nina"]}
    daemon = make_daemon([shapes.cards("n"), on("n", "own", ns="nlp"), on("n", "a"), on("n", "b")],
                         listed(own, shapes.tenant("vision", ["vision-train"])), args=["--auth=token", f"--token-file={tmp_path}/tokens"])
    assert get(daemon, "/waste", Authorization="Bearer secret")["unmeasuredPods"] == 1


def test_advice_on_past_fragmentation_has_its_condition(make_daemon):
    cluster = [*(one for node in "ab" for one in (shapes.cards(node, 2), on(node, f"on-{node}"))), shapes.pod("wide", {GPU: 2}),
               shapes.mixed("mig", {"1g.10gb": 7}, 1), shapes.pod("slice", {"nvidia.com/mig-3g.40gb": 1})]
    daemon = make_daemon(cluster, args=["--dcgm-interval=100ms"])
    text = json.dumps(eventually(lambda: get(daemon, "/waste")["items"], "a report"))
    assert "If pods still wait, restart small pods" in text and "If pods still wait, change the MIG layout" in text
