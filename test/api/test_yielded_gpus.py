"""Borrowers leave GPUs free in place of those that guaranteed pods have taken on a reserved node."""
import shapes
from harness import API
from live import eventually
from test_explain_guarantees import explain
from test_options import dry_run
from test_plan_reports import samples
from test_usable_guarantees import owner, pod, tenant
from town import listed

DAY_S = 86400
SPEC = {"schedulerName": "shikiri", "restartPolicy": "Never"}


def test_filter_and_the_reports_agree_on_yielded_gpus(world):
    """The reserved node is full, and a pod with two GPUs has just entered it. Three GPUs are free on cards-b."""
    world.api.create_all([
        *(shapes.namespace(name) for name in "lkb"),
        pod("l", "job", 8, age=DAY_S, nodeSelector={"kubernetes.io/hostname": "cards-a"}, **SPEC),
        pod("k", "early", 6, "cards-a", age=DAY_S, **SPEC), pod("k", "entered", 2, "cards-a", **SPEC),
        pod("b", "five", 5, "cards-b", **SPEC), pod("b", "eight", 8, "cards-c", **SPEC)])
    borrower = world.api.create(pod("b", "borrower", 2, **SPEC))
    daemon = world.start(documents=listed(owner("l", 8, 8), owner("k", 10, 10), tenant("b")), args=["--dcgm-interval", "1s"])

    eventually(lambda: samples(daemon)["shikiri_queue_yielded_gpus"] == 2, "two GPUs are yielded")
    assert [samples(daemon)[f'shikiri_queue_reserved_gpus{{state="{state}"}}'] for state in ("idle", "used")] == [0, 8]
    eventually(lambda: explain(daemon, "borrower", "b").json()["code"] == "Queued", "the queue is enforced")
    assert daemon.verdicts(borrower, ["cards-b"]) == {"cards-b": "Queued"}

    held = explain(daemon, "borrower", "b").json()
    assert held["behind"] == "reservation" and "GPUs that are left free for guaranteed pods" in held["queueMessage"]
    job = explain(daemon, "job").json()
    assert job["reservedNodes"] == ["cards-a"] and "borrowers leave 2 free on other nodes" in job["queueMessage"]

    assert dry_run(daemon, pod("b", "alike", 2, **SPEC))["pods"][0]["code"] == "Queued"
    assert dry_run(daemon, pod("b", "smaller", 1, **SPEC))["verdict"] == "FitsByBorrowing"
    assert dry_run(daemon, pod("k", "successor", 2, **SPEC))["verdict"] == "Fits"

    def reserved():
        rows = daemon.admin.get(API + "/waste").json()["items"]
        return [(row["tenant"], row["subject"]) for row in rows if row["kind"] == "reserved"]
    assert eventually(reserved, "the yielded GPUs count as reserved") == [("l", "Queued")]
