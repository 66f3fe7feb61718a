"""A job is told when its tenant's smaller pods keep filling the guarantee, and the advice starts it."""
import shlex

import pytest

import shapes
from fakeapi.store import CUSTOM_KINDS
from live import eventually
from test_explain_guarantees import EVICT, explain
from test_live_resources import ON, create, install_crd
from test_quota_status import cli
from test_situations import policy
from test_stuck_pods import deleted
from test_usable_guarantees import owned, owner, pod, victims, waiting
from town import brief, listed

FILLING = "The tenant's smaller pods can keep filling its guarantee"
ENDLESS = FILLING + ", and pass this job whatever its position"
LOWER = "shikirictl set quota l --unit gpuEquivalents --ceiling 4"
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


def commands(answer):
    return [fix["command"] for fix in answer.json()["unblockers"]]


@pytest.mark.parametrize("ceiling", [6, "unlimited"])
@pytest.mark.parametrize("pods", [
    [job(), *small()], [job(), *small(3)], [job(age=100), *small()], [*group(), *small()], [*group(), *small(1)],
    [job(priority=9, preemptionPolicy="Never"), *small()],
], ids=["full", "one has ended", "young", "group", "one member fits", "never preempts"])
def test_the_sweep_is_the_cause(make_daemon, pods, ceiling):
    daemon = start(make_daemon, [*pods, queued()], ceiling, args=EVICT)
    answer = explain(daemon)
    assert brief(answer.json())["headline"] == waiting(daemon, "p")[0]["headline"] == ENDLESS
    assert commands(answer)[0] == LOWER and f"set it back to {ceiling} once" in answer.text
    assert "small-" not in answer.text and "and not with preemptionPolicy: Never" in answer.text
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
    assert FILLING not in answer.text and LOWER not in commands(answer)


def test_without_the_queue_no_ceiling_is_advised(make_daemon):
    assert LOWER not in commands(explain(start(make_daemon, [job(), *small(), queued()], policy=policy(queue={"mode": "off"}))))


def test_a_controller_that_replaces_its_pods_needs_no_backlog(make_daemon):
    answer = explain(start(make_daemon, [job(), *(owned(one, "Job") for one in small())]))
    assert ENDLESS in answer.text and LOWER in commands(answer) and "small-" not in answer.text


def test_a_wait_for_a_large_pod_is_still_advised(make_daemon):
    answer = explain(start(make_daemon, [job(2), *small(2), pod("l", "large", 2, "n0", restartPolicy="Never"), queued()]))
    assert ENDLESS in answer.text and "wait until l/large ends" in answer.text


def test_a_ceiling_at_the_guarantee_bounds_the_wait(make_daemon):
    daemon = start(make_daemon, [job(), pod("l", "young", 4, age=100), *small(), queued()], ceiling=4)
    old, young = waiting(daemon, "p", "young")
    assert FILLING not in old["headline"] and "wait until l/small-" in explain(daemon).text
    assert young["headline"] == FILLING + " until this job has waited for queue.reserveAfter"
    assert LOWER not in commands(explain(daemon, "young"))


GRANT = {"apiVersion": "shikiri.dev/v1", "kind": "Grant", "metadata": {"name": "more"},
         "spec": {"tenant": "l", "unit": "gpuEquivalents", "ceiling": "4", "until": "2099-01-01T00:00:00Z", "reason": "test"}}


@pytest.mark.parametrize("priority, ceiling, more", [(9, 8, []), (9, 4, []), (0, 8, [GRANT])])
def test_a_ceiling_that_would_not_stop_the_sweep_is_not_advised(make_daemon, priority, ceiling, more):
    answer = explain(start(make_daemon, [job(), *small(priority=priority), queued(priority=priority)], ceiling, more))
    assert ENDLESS in answer.text and LOWER not in commands(answer)


def test_a_higher_priority_evicts_the_sweep(make_daemon):
    pods = [job(priority=9), *small(), queued()]
    assert FILLING not in explain(start(make_daemon, pods, args=EVICT)).text
    daemon = start(make_daemon, pods)
    assert victims(daemon) == [f"small-{i}" for i in range(4)]
    assert ENDLESS in explain(daemon).text and "but eviction is off" in explain(daemon).text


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


both_jobs = pytest.mark.parametrize("members", [[job(**Sweep.SPEC)], group(**Sweep.SPEC)], ids=["pod", "group"])


@both_jobs
def test_the_advised_ceiling_starts_the_job_while_the_sweep_goes_on(world, members):
    sweep = Sweep(world, members)
    sweep.replace_all()
    waiting(sweep.daemon, sweep.next["metadata"]["name"])
    answer = explain(sweep.daemon)
    assert answer.json()["headline"] == ENDLESS
    cli(sweep.daemon, *shlex.split(commands(answer)[0])[1:])
    eventually(lambda: FILLING not in explain(sweep.daemon).text, "the ceiling applies")
    for _ in range(4):
        assert not sweep.starts(sweep.next)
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


def test_the_ceiling_of_a_custom_resource_is_lowered_with_kubectl(world):
    for plural in CUSTOM_KINDS:
        install_crd(world, plural)
    create(world, "l", **owner("l", 4, ceiling=6)["spec"])
    world.api.create_all([shapes.namespace("l"), job(**Sweep.SPEC), queued(3, **Sweep.SPEC),
                          *(pod("l", f"small-{i}", 1, "cards-a", **Sweep.SPEC) for i in range(4))])
    daemon = world.start(documents=listed(owner("o", 4)), args=ON)
    eventually(lambda: "queue.reserveAfter (6h)" in explain(daemon).text, lambda: explain(daemon).text)
    assert commands(explain(daemon))[0] == (
        """kubectl patch tenants.shikiri.dev l --type=merge -p '{"spec":{"quota":{"gpuEquivalents":{"ceiling":"4"}}}}'""")
