"""A job is told when its tenant's smaller pods keep filling the guarantee, and the advice starts it."""
import pytest

import shapes
from harness import API
from live import eventually
from test_explain_guarantees import EVICT, explain
from test_situations import policy
from test_stuck_pods import deleted
from test_usable_guarantees import owned, owner, pod, victims, waiting
from town import brief, listed

FILLING = "The tenant's smaller pods can keep filling its guarantee"
ENDLESS = FILLING + ", and pass this job whatever its position"
RAISE = "submit the job with a higher priority"
KEEPS = "The job waits for room in its tenant's guarantee, and keeps it from new pods of a lower priority"
HELD = "The tenant's guarantee is kept for its waiting job of a higher priority"
PATIENT = {"priority": 9, "preemptionPolicy": "Never"}
DAY_S = 86400


def job(gpus=4, age=DAY_S, **spec):
    return pod("l", "p", gpus, age=age, **spec)


def group(**spec):
    return [pod("l", name, 2, age=DAY_S, group=("g", 2), **spec) for name in "pq"]


def small(n=4, **spec):
    return [pod("l", f"small-{i}", 1, "n0", **{"restartPolicy": "Never", **spec}) for i in range(n)]


def queued(gpus=1, ns="l", **spec):
    return pod(ns, "next", gpus, **spec)


def start(make_daemon, pods, ceiling=8, more=(), **options):
    """Each tenant is guaranteed half of the only node, and the other one uses its half."""
    return make_daemon([shapes.cards("n0"), pod("o", "other", 4, "n0"), *pods],
                       listed(owner("l", 4, ceiling=ceiling), owner("o", 4), *more), **options)


@pytest.mark.parametrize("ceiling", [6, "unlimited"])
@pytest.mark.parametrize("pods", [
    [job(), *small()], [job(), *small(3)], [job(age=100), *small()], [*group(), *small()], [*group(), *small(1)],
], ids=["full", "one has ended", "young", "group", "one member fits"])
def test_the_sweep_is_the_cause(make_daemon, pods, ceiling):
    daemon = start(make_daemon, [*pods, queued()], ceiling, args=EVICT)
    answer = explain(daemon)
    assert brief(answer.json())["headline"] == waiting(daemon, "p")[0]["headline"] == ENDLESS
    assert RAISE in answer.text and "queue.reserveAfter (6h)" in answer.text
    assert "Unless its PriorityClass has preemptionPolicy: Never, it may also evict them at once" in answer.text
    assert "Suspending a Job stops its running pods" in answer.text
    assert "small-" not in answer.text and "lower the ceiling" not in answer.text
    assert FILLING not in explain(daemon, "next").text


OTHER_WAITS = {
    "no pod follows": [job(), *small()],
    "the controller's pods are older": [job(), *(owned(one, "Job") for one in small(age=2 * DAY_S))],
    "the next pod is as large": [job(), *small(), queued(4)],
    "the next pod is another tenant's": [job(), *small(), queued(ns="o")],
    "the next pod cannot start": [job(), *small(), queued(group=("incomplete", 2))],
    "the job exceeds the guarantee": [job(5), *small(), queued()],
    "a large pod runs": [job(), pod("l", "large", 4, "n0", restartPolicy="Never"), queued()],
    "a large group runs": [job(), *small(group=("large", 4)), queued()],
    "services run": [job(), *small(restartPolicy="Always"), queued()],
    "the small pods are leaving": [job(), *(deleted(one, -100) for one in small()), queued()],
    "an older job is next": [job(), pod("l", "older", 4, age=2 * DAY_S), *(deleted(one, -100) for one in small()), queued()],
}


@pytest.mark.parametrize("scene", OTHER_WAITS)
def test_other_waits_are_not_blamed_on_a_sweep(make_daemon, scene):
    answer = explain(start(make_daemon, OTHER_WAITS[scene]))
    assert FILLING not in answer.text and RAISE not in answer.text


@pytest.mark.parametrize("spec", [{}, PATIENT])
def test_without_the_queue_a_priority_keeps_nothing(make_daemon, spec):
    daemon = start(make_daemon, [job(**spec), *small(), queued()], policy=policy(queue={"mode": "off"}))
    assert RAISE not in explain(daemon).text and waiting(daemon, "next")[0]["behind"] != "reservation"


def test_a_controller_that_replaces_its_pods_needs_no_backlog(make_daemon):
    answer = explain(start(make_daemon, [job(), *(owned(one, "Job") for one in small())]))
    assert ENDLESS in answer.text and RAISE in answer.text and "small-" not in answer.text


def test_a_wait_for_a_large_pod_is_still_advised(make_daemon):
    answer = explain(start(make_daemon, [job(2), *small(2), pod("l", "large", 2, "n0", restartPolicy="Never"), queued()]))
    assert ENDLESS in answer.text and "wait until l/large ends" in answer.text


def test_a_ceiling_at_the_guarantee_bounds_the_wait(make_daemon):
    daemon = start(make_daemon, [job(), pod("l", "young", 4, age=100), *small(), queued()], ceiling=4)
    old, young = waiting(daemon, "p", "young")
    assert FILLING not in old["headline"] and "wait until l/small-" in explain(daemon).text
    assert young["headline"] == FILLING + " until this job has waited for queue.reserveAfter"


@pytest.mark.parametrize("ceiling", [4, 8])
def test_no_ceiling_stops_a_sweep_of_a_higher_priority(make_daemon, ceiling):
    answer = explain(start(make_daemon, [job(), *small(priority=9), queued(priority=9)], ceiling))
    assert ENDLESS in answer.text and RAISE in answer.text


def test_the_job_and_the_pods_that_it_holds_back_get_their_causes(make_daemon):
    service = pod("l", "service", 1, restartPolicy="Always")
    daemon = start(make_daemon, [job(**PATIENT), *small(), queued(), service], args=EVICT)
    first, held, free = waiting(daemon, "p", "next", "service")
    assert first["headline"] == explain(daemon).json()["headline"] == KEEPS and RAISE not in explain(daemon).text
    assert held["headline"].startswith(HELD) and HELD in explain(daemon, "next").text
    assert "small-" not in explain(daemon, "next").text
    assert HELD not in free["headline"]


def test_a_ceiling_that_alone_stops_the_pod_comes_before_the_kept_guarantee(make_daemon):
    answer = explain(start(make_daemon, [job(**PATIENT), *small(), queued()], 4), "next").json()
    assert answer["code"] == "QuotaCeiling" and "uses 4 of its 4" in answer["headline"]
    assert any(note.startswith(HELD) for note in answer["elsewhere"])


@pytest.mark.parametrize("pods, cause", [
    ([job(age=100, **PATIENT), *small()], "once it has waited for queue.reserveAfter (6h)"),
    ([job(**PATIENT), *small(3), pod("l", "peer", 1, "n0", priority=9)], "because that would not start it soon"),
], ids=["young", "beside its own priority"])
def test_a_priority_that_keeps_nothing_is_not_advised_again(make_daemon, pods, cause):
    daemon = start(make_daemon, [*pods, queued()])
    assert cause in explain(daemon).text and RAISE not in explain(daemon).text
    assert HELD not in explain(daemon, "next").text


def test_a_second_job_is_not_passed_by_pods_that_are_held_back(make_daemon):
    first = pod("l", "first", 4, age=2 * DAY_S, **PATIENT)
    daemon = start(make_daemon, [job(**PATIENT), first, *(owned(one, "Job") for one in small()), queued()])
    assert HELD in explain(daemon, "next").text and FILLING not in explain(daemon).text


def test_a_higher_priority_evicts_the_sweep(make_daemon):
    pods = [job(priority=9), *small(), queued()]
    assert FILLING not in explain(start(make_daemon, pods, args=EVICT)).text
    daemon = start(make_daemon, pods)
    assert victims(daemon) == [f"small-{i}" for i in range(4)]
    assert KEEPS in explain(daemon).text and "but eviction is off" in explain(daemon).text


class Sweep:
    """The test plays kube-scheduler on one node, and always tries the small pod before the job."""

    SPEC = {"schedulerName": "shikiri", "restartPolicy": "Never", "nodeSelector": {"kubernetes.io/hostname": "cards-a"}}

    def __init__(self, world, members):
        world.api.create_all([shapes.namespace(name) for name in "lo"])
        self.world, self.n_created = world, 0
        self.daemon = world.start(documents=listed(owner("l", 4, ceiling=8), owner("o", 4)), args=EVICT)
        self.running = [self.submit() for _ in range(4)]
        for one in [*self.running, world.api.create(pod("o", "other", 4, **self.SPEC))]:
            eventually(lambda one=one: self.starts(one), "the node fills")
        self.members = [world.api.create(one) for one in members]
        self.next = self.submit()

    def submit(self):
        self.n_created += 1
        return self.world.api.create(pod("l", f"small-{self.n_created}", 1, **self.SPEC))

    def starts(self, one):
        return bool(self.world.node_of(one) or (self.daemon.passes(one, ["cards-a"]) and not self.daemon.bind(one, "cards-a")))

    def job_starts(self):
        return sum(self.starts(one) for one in self.members) == len(self.members)

    def end_one(self):
        one = self.running.pop(0)
        self.world.api.kubelet.terminate("l", one["metadata"]["name"])
        self.daemon.wait_state(one, "")

    def replace_all(self):
        for _ in range(4):
            self.end_one()
            eventually(lambda: self.starts(self.next), "the next small pod passes the job")
            self.running.append(self.next)
            self.next = self.submit()
            assert not self.job_starts()


def resubmit(one):
    return {**one, "metadata": {**one["metadata"], "uid": one["metadata"]["uid"] + "-2"}, "spec": {**one["spec"], **PATIENT}}


both_jobs = pytest.mark.parametrize("members", [[job(**Sweep.SPEC)], group(**Sweep.SPEC)], ids=["pod", "group"])


@both_jobs
def test_the_advised_priority_starts_the_job_while_the_sweep_goes_on(world, members):
    sweep = Sweep(world, members)
    sweep.replace_all()
    waiting(sweep.daemon, sweep.next["metadata"]["name"])
    answer = explain(sweep.daemon)
    assert answer.json()["headline"] == ENDLESS
    for one in members:
        world.api.remove("pods", one["metadata"]["name"], "l")
    sweep.members = [world.api.create(resubmit(one)) for one in members]
    eventually(lambda: HELD in explain(sweep.daemon, sweep.next["metadata"]["name"]).text, "the priority applies")
    for _ in range(4):
        assert not sweep.starts(sweep.next) and HELD in explain(sweep.daemon, sweep.next["metadata"]["name"]).text
        sweep.end_one()
    eventually(sweep.job_starts, "the job starts")
    assert not world.api.journal.all("POST", "/eviction")


@both_jobs
def test_holding_back_the_small_pods_starts_the_job(world, members):
    sweep = Sweep(world, members)
    world.api.remove("pods", sweep.next["metadata"]["name"], "l")
    for _ in range(4):
        sweep.end_one()
    assert eventually(sweep.job_starts, "the job starts")


def test_a_job_that_reserves_as_a_borrower_is_told_too(make_daemon):
    cluster = [shapes.cards("n0", 6), job(), *small(), queued()]
    daemon = make_daemon(cluster, listed(owner("l", 4)))
    row, = waiting(daemon, "p")
    assert (row["reservedNodes"], row["headline"]) == (["n0"], ENDLESS)
    assert "small-" not in explain(daemon).text


@pytest.mark.parametrize("kind, spec, quota_class", [
    ("batch/v1 Job", {"restartPolicy": "Never"}, "borrowed"), ("batch/v1 Job", {}, "borrowed"),
    ("batch/v1 Job", PATIENT, "guaranteed"), ("apps/v1 Deployment", {}, "guaranteed"),
])
def test_a_dry_run_knows_which_pods_are_held_back(world, kind, spec, quota_class):
    sweep = Sweep(world, [job(**Sweep.SPEC, **PATIENT)])
    world.api.remove("pods", sweep.next["metadata"]["name"], "l")
    sweep.end_one()
    eventually(lambda: KEEPS in explain(sweep.daemon).text, "the job keeps its guarantee")
    version, kind = kind.split()
    manifest = {"apiVersion": version, "kind": kind, "metadata": {"name": "new", "namespace": "l"},
                "spec": {"template": {"spec": pod("l", "new", 1, **spec)["spec"]}}}
    predicted, = sweep.daemon.admin.post(API + "/dry-runs", manifest).json()["pods"]
    assert predicted["quotaClass"] == quota_class, predicted
