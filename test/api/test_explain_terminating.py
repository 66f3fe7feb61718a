"""A pod that waits for terminating pods is told so."""
import pytest

import shapes
from fakeapi.store import CUSTOM_KINDS
from harness import API
from live import GPU, eventually
from test_gpu_quota import ON, status
from test_live_resources import install_crd
from test_stuck_pods import advice, deleted, down
from town import MINE, band, documents, member, running

CEILING = documents({"gpuEquivalents": {"ceiling": 8}})
CLAUSE = "It can start once its tenant's terminating pods have stopped"


def leaving(name, gpus, node="a", **spec):
    return deleted(running(name, {GPU: gpus}, node, **spec), -3600)


def headline(daemon):
    explanation = daemon.admin.get(f"{API}/pods/{MINE}/new/explanation").json()
    return f"{explanation['headline']}; {explanation.get('detail')}"


@pytest.mark.parametrize("others, fits", [
    ([leaving("old", 8)], True),
    ([leaving("one", 4), leaving("two", 4, "b")], True),
    ([running("old", {GPU: 8}, "a")], False),
    ([leaving("one", 4), running("two", {GPU: 4}, "a")], False),
    ([deleted(running("old", {GPU: 8}, "a"), 3600)], False),
], ids=["one", "two", "running", "too few", "stuck"])
def test_at_a_ceiling(make_daemon, others, fits):
    daemon = make_daemon([*map(shapes.cards, "abc"), *others, shapes.pod("new", {GPU: 8})], CEILING)
    assert "uses 8 of its 8 GPUs" in headline(daemon) and (CLAUSE in headline(daemon)) == fits


def test_a_pod_on_a_node_that_is_down_will_not_stop(make_daemon):
    daemon = make_daemon([down(10), shapes.cards("b"), leaving("old", 8), shapes.pod("new", {GPU: 8})], CEILING)
    assert "uses 8 of its 8 GPUs" in headline(daemon) and CLAUSE not in headline(daemon)


@pytest.mark.parametrize("nodes, limits", [
    ("ab", documents(subtenants={"by": "namespace", "default": {"quota": {"gpuEquivalents": {"ceiling": 8}}}})),
    ("ab", documents({"gpuEquivalents": {"guaranteed": 8, "ceiling": 16}}, band("all", 0, 9, mayBorrow=False))),
    ("a", CEILING),
    ("a", documents()),
    ("a", documents({"gpuEquivalents": {"guaranteed": 8}})),
    ("ab", documents({"gpuEquivalents": {"ceiling": 8}, GPU + "/H100": {"guaranteed": 8, "ceiling": "unlimited"}})),
], ids=["subtenant", "band", "ceiling and full node", "full node", "guarantee and full node", "guarantee"])
def test_other_obstacles(make_daemon, nodes, limits):
    daemon = make_daemon([*map(shapes.cards, nodes), leaving("old", 8), shapes.pod("new", {GPU: 8})], limits)
    assert CLAUSE in headline(daemon)
    assert f"wait until the terminating pod {MINE}/old ends" in advice(daemon)[0]["text"]


def test_nothing_is_said_of_another_tenants_pods(make_daemon):
    daemon = make_daemon([shapes.cards("a"), leaving("old", 8, ns="nlp"), shapes.pod("new", {GPU: 8})], CEILING)
    assert "terminating" not in headline(daemon)


@pytest.mark.parametrize("gpus, fits", [(2, True), (4, False)])
def test_a_group_must_fit_whole(make_daemon, gpus, fits):
    pods = [leaving("one", 4), running("two", {GPU: 4}, "a"), member("new", 2, gpus), member("peer", 2, gpus)]
    assert (CLAUSE in headline(make_daemon([*map(shapes.cards, "ab"), *pods], CEILING))) == fits


def test_the_gpu_quota_says_it_when_the_pod_is_deleted(world):
    def told():
        return str(status(world, MINE)["pendingWorkloads"])

    for plural in CUSTOM_KINDS:
        install_crd(world, plural)
    world.api.kubelet.automatic = False
    world.running("old", "cards-a", {GPU: 8}, terminationGracePeriodSeconds=600)
    world.waiting("new", {GPU: 8})
    daemon = world.daemon(documents=CEILING, args=ON).start()
    eventually(lambda: "uses 8 of its 8 GPUs" in told(), told)
    world.api.change("pods", "old", lambda pod: deleted(pod, -3600), MINE)
    eventually(lambda: CLAUSE in told(), told)
    world.api.remove("pods", "old", MINE)  # a force deletion keeps the quota, but nothing is terminating
    world.seen(daemon)
    assert "uses 8 of its 8 GPUs" in headline(daemon) and CLAUSE not in headline(daemon)
