"""After three evictions in a row, nothing is evicted for a workload's pods where they would borrow."""
import calendar
import itertools
import re
import time

import pytest

from harness import API
from live import eventually
from test_ceiling_evictions import nodes, preempts
from test_dry_run import plan
from test_emulate import bind
from test_explain_guarantees import EVICT, explain
from test_guarantees import policy
from test_usable_guarantees import owner, pod, tenant, waiting
from town import listed

BACKOFF = "its workload was evicted three times in a row"
NUMBERS = itertools.count()


def submit(daemon, one):
    one["metadata"]["uid"] = f"pod-{next(NUMBERS)}"
    assert daemon.admin.post(API + "/emulate/pods", one).status in (200, 201)
    return one


def start(daemon, one):
    submit(daemon, one)
    eventually(lambda: not bind(daemon, one, "n0"), f"{one['metadata']['name']} is bound")
    return one


def await_eviction(daemon, job):
    eventually(lambda: job["metadata"]["uid"] not in daemon.admin.get(API + "/allocations").text, "the job is evicted")


def service(gpus=8, name="p", **spec):
    return pod("l", name, gpus, priority=100, **spec)


def evicted(make_daemon, times=3, own=None, fair_share=False, per_minute=60, **spec):
    """Returns a daemon with one empty node, on which a lender has evicted l/p so many times."""
    documents = listed(own or tenant("l"), owner("a", 4, 4), tenant("b"))
    daemon = make_daemon(nodes(1), documents, policy(reclaim={"perMinute": per_minute, "fairShare": fair_share}), args=EVICT)
    for _ in range(times):
        start(daemon, service(6, **spec))
        start(daemon, pod("a", "lender", 4))
        assert daemon.admin.delete(API + "/emulate/pods/a/lender").status == 200
    return daemon


@pytest.mark.parametrize("times, waits", [(2, False), (3, True)])
def test_preempt_and_dry_runs_agree(make_daemon, times, waits):
    daemon = evicted(make_daemon, times)
    job = start(daemon, pod("b", "job", 8))
    report = str(plan(daemon, service()))
    assert (BACKOFF in report, "preempting 1 pod" in report) == (waits, not waits)
    assert preempts(daemon, service(), [job]) == (0 if waits else 1)


def test_explain_says_when_it_ends(make_daemon):
    began = int(time.time())
    daemon = evicted(make_daemon)
    start(daemon, pod("b", "job", 8))
    submit(daemon, service())
    end = re.search(BACKOFF + r".*? The backoff ends at (\S+Z)", explain(daemon).text)[1]
    assert began <= calendar.timegm(time.strptime(end, "%Y-%m-%dT%H:%M:%SZ")) - 1200 <= time.time()


def test_the_headline_names_it_before_a_shorter_wait(make_daemon):
    daemon = evicted(make_daemon)
    start(daemon, pod("b", "job", 8))
    tried = service()
    tried["status"]["conditions"] = [{"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}]
    submit(daemon, tried)
    assert BACKOFF in explain(daemon).json()["headline"]


def test_a_like_pod_of_another_workload_still_evicts(make_daemon):
    daemon = evicted(make_daemon)
    job = start(daemon, pod("b", "job", 8))
    submit(daemon, service(age=90))
    submit(daemon, service(name="other"))
    await_eviction(daemon, job)


@pytest.mark.parametrize("gpus, waits", [(4, False), (5, True)])
def test_a_pod_within_its_guarantee_is_not_held_back(make_daemon, gpus, waits):
    daemon = evicted(make_daemon, own=owner("l", 4, 4))
    job = start(daemon, pod("b", "job", 8))
    assert preempts(daemon, service(gpus), [job]) == (0 if waits else 1)


def test_a_pod_may_displace_its_tenants_lower_priority_from_the_guarantee(make_daemon):
    daemon = evicted(make_daemon, own=owner("l", 4, 4, ceiling=6))
    job = start(daemon, pod("l", "job", 4))
    submit(daemon, service(4))
    assert BACKOFF not in explain(daemon).text
    await_eviction(daemon, job)


def test_a_pod_without_gpus_is_not_held_back(make_daemon):
    daemon = evicted(make_daemon)
    job = start(daemon, pod("b", "job", 8))
    assert preempts(daemon, service(0), [job]) == 1


@pytest.mark.parametrize("gpus, waits", [(2, False), (4, True)])
def test_a_group_borrows_as_a_whole(make_daemon, gpus, waits):
    daemon = evicted(make_daemon, own=owner("l", 4, 4), group=("g", 1))
    start(daemon, pod("b", "job", 8))
    members = [service(gpus, name, group=("g", 2)) for name in "pq"]
    assert (BACKOFF in str(plan(daemon, {"apiVersion": "v1", "kind": "List", "items": members}))) == waits


def test_it_spares_its_tenants_pods_at_a_ceiling(make_daemon):
    daemon = evicted(make_daemon, own=owner("l", 0, ceiling=6))
    start(daemon, pod("l", "job", 6))
    assert BACKOFF in str(plan(daemon, service(2)))


def test_it_stops_fair_share(make_daemon):
    daemon = evicted(make_daemon, fair_share=True)
    for i in range(4):
        start(daemon, pod("b", f"job-{i}", 2, priority=100))
    submit(daemon, service(2))
    assert BACKOFF in explain(daemon).text


def test_it_is_named_if_the_victim_at_a_ceiling_is_on_another_node(make_daemon):
    daemon = evicted(make_daemon, own=owner("l", 0, ceiling=6))
    start(daemon, pod("l", "job", 6))
    other = nodes(2)[1]
    other["metadata"]["labels"]["disk"] = "fast"
    assert daemon.admin.put(API + "/emulate/nodes/n1", other).status in (200, 201)
    assert BACKOFF in str(plan(daemon, service(2, nodeSelector={"disk": "fast"})))


def test_the_list_names_it_only_for_its_workload(make_daemon):
    daemon = evicted(make_daemon, per_minute=3)  # No eviction is left, so the other pod stays Pending.
    start(daemon, pod("b", "job", 8))
    submit(daemon, service(age=90))
    submit(daemon, service(name="other"))
    assert [BACKOFF in row["headline"] for row in waiting(daemon, "p", "other")] == [True, False]


def test_a_new_member_is_told_no_end(make_daemon):
    daemon = evicted(make_daemon, group=("g", 1))
    start(daemon, pod("b", "job", 8))
    submit(daemon, service(4, group=("g", 2)))
    submit(daemon, service(4, "new", group=("g", 2), age=-900))
    text = explain(daemon, "new").text
    assert BACKOFF in text and "The backoff ends" not in text
