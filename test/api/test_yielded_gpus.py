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


def start(world, pods, args=()):
    """The reserved node is full, and a pod with two GPUs has just entered it. Only cards-b has free GPUs."""
    world.api.create_all([
        *(shapes.namespace(name) for name in "lkb"),
        pod("l", "job", 8, age=DAY_S, nodeSelector={"kubernetes.io/hostname": "cards-a"}, **SPEC),
        pod("k", "early", 6, "cards-a", age=DAY_S, **SPEC), pod("b", "eight", 8, "cards-c", **SPEC),
        *(one for one in pods if one["spec"].get("nodeName"))])
    daemon = world.start(documents=listed(owner("l", 8, 8), owner("k", 10, 10), tenant("b")), args=list(args))
    eventually(lambda: samples(daemon)['shikiri_queue_reserved_gpus{state="idle"}'] == 2, "the reservation")
    world.api.create(pod("k", "entered", 2, "cards-a", age=-2, **SPEC))
    eventually(lambda: samples(daemon)["shikiri_queue_yielded_gpus"], "the pod has entered")
    world.api.create_all([one for one in pods if not one["spec"].get("nodeName")])
    world.seen(daemon)
    return daemon


def small(n, **more):
    return [pod("b", f"small-{i}", 1, "cards-b", **more, **SPEC) for i in range(n)]


def held_back(daemon):
    eventually(lambda: "left free for guaranteed pods" in explain(daemon, "p", "b").text, "the pod is held back")
    return explain(daemon, "p", "b")


def test_a_started_group_gets_its_replacement(world):
    replacement = pod("b", "p", 1, group=("g", 8), age=2, **SPEC)
    daemon = start(world, [*small(7, group=("g", 8), age=4000), replacement])
    eventually(lambda: "It is the group's turn" in explain(daemon, "p", "b").text, lambda: explain(daemon, "p", "b").text)


def test_a_group_is_not_told_that_the_gpus_are_kept(world):
    daemon = start(world, [*small(6), *(pod("b", name, 1, group=("g", 2), **SPEC) for name in "pq")])
    assert "not lent" not in held_back(daemon).text


def test_advice_frees_the_yielded_gpus_too(world):
    daemon = start(world, [*small(7), pod("b", "p", 1, **SPEC)])
    fixes = [fix["text"] for fix in held_back(daemon).json()["unblockers"]]
    assert fixes and all(text.count("small-") != 1 for text in fixes)


def test_a_dry_run_evicts_nothing_for_them(world):
    daemon = start(world, small(6, priority=-1, age=4000), ["--reclaim", "evict"])
    eventually(lambda: samples(daemon)["shikiri_queue_yielded_gpus"] == 2, "two GPUs are yielded")
    held = dry_run(daemon, pod("b", "p", 2, **SPEC))
    assert held["pods"][0]["code"] == "Queued" and "small-" not in str(held)


def test_filter_and_the_reports_agree_on_yielded_gpus(world):
    daemon = start(world, small(5), ["--dcgm-interval", "1s"])
    borrower = world.api.create(pod("b", "borrower", 2, **SPEC))
    world.seen(daemon)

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
