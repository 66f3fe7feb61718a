"""Bills against the pods' true times, through crashes, outages and restores.

shikirid's wall clock stands still unless a test moves it, so every expectation is exact.
"""
import calendar
import collections
import contextlib
import dataclasses
import json
import os
import random
import resource
import time

import harness
import pytest
import shapes
from fake_clock import FakeClock, needs_fake_clock
from harness import API
from live import GPU, eventually
from postgres import Postgres
from tcp_proxy import TcpProxy
from test_cli import ctl
from test_dra_devices import cluster, user
from test_live_devices import give

pytestmark = needs_fake_clock

HOUR, DAY = 3600, 86400
BEGIN = calendar.timegm((2026, 3, 2, 8, 0, 0))
NODES = [f"big-{i}" for i in range(90)]  # one for each pod, because a vanished pod closes its pool
SEEDS = range(20 if os.environ.get("SHIKIRI_TEST_FULL") == "1" else 1)
INCIDENTS = ["crash", "restore", "api_outage", "api_outage_with_list", "ledger_outage"]
WATCHED = ["api_outage", "ledger_outage"]  # the watch shows every event, at once or afterwards
PRICE = 3600  # so a cost is in GPU seconds


def stamp(seconds):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


def tenant(name, **spec):
    """The guarantee is small, so that one pod's end changes another's class."""
    value = shapes.tenant(name, ["red"], {"gpuEquivalents": {"guaranteed": 2, "ceiling": 500}})
    value["spec"]["budget"] = {"gpuHours": 100000, "cost": 100000000, "period": "month"}
    value["spec"].update(spec)
    return json.dumps(value)


@dataclasses.dataclass
class Life:
    start: int
    end: int | None = None
    is_exact: bool = True  # shikirid saw it end, or its status is still there


class Site:
    """A cluster, its daemon, and the truth about its pods."""

    def __init__(self, world, server=None, proxy=None):
        self.world, self.api, self.server, self.proxy = world, world.api, server, proxy
        self.now, self.lives, self.gaps, self.incident = BEGIN, {}, [], None
        self.api.kubelet.automatic = False
        self.api.create_all([shapes.namespace("red"), *map(shapes.cards, NODES)])
        self.clock = FakeClock(world.directory, self.now)
        self.daemon = world.daemon(documents=tenant("red"), args=["--ledger", self.new_ledger()])
        self.daemon.argv[:0] = self.clock.prefix
        self.daemon.start()
        self.set_policy()

    def new_ledger(self):
        return self.proxy.route(self.server.database()) if self.server else f"{self.world.directory}/{self.now}.db"

    def wait(self, seconds):
        self.now += seconds
        self.clock.set(self.now)

    def get(self, path):
        response = self.daemon.admin.get(API + path)
        assert response.status == 200, response
        return response

    def set_policy(self, keep="744h", factor=1, **prices):
        spec = {"ledger": {"keep": keep}, "units": {"modelFactors": {shapes.H100: factor}, "pricesPerHour": {shapes.H100: PRICE, **prices}}}
        response = self.daemon.admin.put(f"{API}/policy", {"apiVersion": "shikiri.dev/v1", "kind": "Policy", "spec": spec},
                                         {"If-Match": self.get("/policy").header("ETag")})
        assert response.status == 200, response

    def sync(self):
        self.world.seen(self.daemon)

    # --- pods ---

    def start(self, name, node=None, by_shikiri=False, skew=0):
        node = node or NODES[len(self.lives)]
        pod = self.world.aside(name, {GPU: 1}, ns="red")
        if by_shikiri:
            assert self.daemon.bind_error(pod, node) == ""
        else:
            self.world.assign(pod, node)
        self.api.kubelet.set_phase("red", name, "Running", startTime=stamp(self.now + skew))
        self.lives[name] = Life(self.now)

    def finish(self, name, skew=0):
        first, last = ({"name": "c", "state": {"terminated": {"finishedAt": stamp(self.now + skew - early)}}} for early in (9, 0))
        self.api.kubelet.set_phase("red", name, "Succeeded", initContainerStatuses=[first], containerStatuses=[last, first])
        self.lives[name].end = self.now

    def delete(self, name):
        self.finish(name)
        self.api.remove("pods", name, "red")
        self.lives[name].is_exact = self.incident in (None, *WATCHED)
        if self.incident == "ledger_outage" and name not in self.before_gap:
            self.lives[name].start = self.now  # a documented limit: it never had a record, and is free

    def fail_without_a_time(self, name):
        self.api.kubelet.set_phase("red", name, "Failed", containerStatuses=[{"name": "c", "state": {"terminated": {"finishedAt": None}}}])
        self.lives[name].end, self.lives[name].is_exact = self.now, not self.incident

    def running(self):
        return [name for name, life in self.lives.items() if life.end is None]

    def set_ready(self, node, is_ready, skew=0):
        condition = {"type": "Ready", "status": "True" if is_ready else "Unknown", "lastTransitionTime": stamp(self.now + skew)}
        self.api.change("nodes", node, lambda value: value["status"].update(conditions=[condition]))
        if self.incident in (None, "ledger_outage"):
            eventually(lambda: ("NotReady" in self.get(f"/nodes/{node}").text) != is_ready, "the node's state")

    def lose(self, name, node):
        """The pod is lost five minutes from now."""
        self.set_ready(node, False)
        self.api.change("pods", name, lambda pod: pod["metadata"].update(deletionTimestamp=stamp(self.now + 30)), "red")

    # --- incidents ---

    @contextlib.contextmanager
    def gap(self, incident):
        self.sync()
        began, self.incident = self.now, incident
        self.before_gap = set(self.lives)
        yield from getattr(self, incident)()
        self.daemon.wait_ready()
        self.incident = None
        if self.now - began > 300:
            self.gaps.append((began, self.now))
            eventually(lambda: f"not recorded since {stamp(began)}" in self.get("/audit").text, "the end of the gap")
        self.sync()

    def crash(self):
        self.daemon.kill()
        yield
        self.daemon.start()

    def restore(self):
        backup = self.world.directory / f"backup-{self.now}.db"
        assert self.daemon.admin.post(f"{API}/ledger:backup", {"path": str(backup)}).status == 200
        yield
        self.daemon.stop()
        self.daemon.argv[-1] = self.new_ledger()
        assert harness.run("copy-ledger", backup, self.daemon.argv[-1])[0] == 0
        self.daemon.start()

    def api_outage(self):
        """The watch resumes, and replays what happened."""
        def complaints():
            return len(self.daemon.events("cannot read from the API server, retrying"))
        before = complaints()
        self.api.faults.arm("status", path="/pods$", code=503, times=None)
        self.api.drop_watches("pods")
        eventually(lambda: complaints() > before, "the outage")
        yield
        self.api.faults.clear()

    def api_outage_with_list(self):
        for _ in self.api_outage():
            yield
            self.api.compact()

    def ledger_outage(self):
        def set_broken(is_broken):
            if self.server:
                self.proxy.refusing = is_broken
                if is_broken:
                    self.proxy.cut()
            else:
                hard = resource.getrlimit(resource.RLIMIT_FSIZE)[1]
                resource.prlimit(self.daemon.process.pid, resource.RLIMIT_FSIZE, (4096 if is_broken else hard, hard))
        set_broken(True)
        assert self.daemon.admin.post(f"{API}/nodes/cards-a:cordon-gpu").status == 503
        yield
        # A watch that is merely slow is no gap, so the daemon must have had every event.
        os.truncate(self.daemon.errors, 0)  # the limit on files applies to the log too
        marker = f"unreadable-{self.now}"
        self.api.create({**shapes.pod(marker, {}, "red"), "status": {"startTime": "never"}})
        eventually(lambda: marker in self.daemon.log(), "the last event")
        set_broken(False)

    # --- bills ---

    def report(self, by="pod", period="from=2026-03-01"):
        return self.get(f"/usage?{period}&namespace=red&by={by}").json()

    def billed(self, by="pod"):
        """In GPU seconds. The budget must agree."""
        seconds = collections.Counter()
        for row in self.report(by)["items"]:
            seconds[row[by]] += float(row["cost"])
        spent = self.get("/tenants/red/quota").json()["status"]["budget"]["cost"]["used"]
        assert spent == self.get("/usage?tenant=red").json()["total"]["cost"]
        return +seconds

    def check(self):
        billed = self.billed()
        for name, life in self.lives.items():
            end = life.end or self.now
            unseen = 0 if life.is_exact else sum(max(0, min(end, to) - max(life.start, since)) for since, to in self.gaps)
            assert end - life.start - unseen <= billed[name] <= end - life.start, (name, life, self.gaps)
        assert self.report()["gaps"] == [{"from": stamp(since), "to": stamp(to)} for since, to in self.gaps]
        assert self.get("/ledger/verify").json()["findings"] == []

    def compact(self):
        """Ends all pods, and compacts their records. A change of the retention starts a compaction."""
        for name in self.running():
            self.finish(name)
        self.sync()
        for uid in self.daemon.allocations():
            assert self.daemon.admin.post(f"{API}/allocations/{uid}:release?reason=test").status in (200, 404)
        period = "from=2026-03-01&to=2026-04-01"
        before = self.report("day,class", period)
        for step in range(40):
            self.wait(2 * DAY)
            self.set_policy(f"{745 - step % 2}h")
        eventually(lambda: [row["pod"] for row in self.report("pod", period)["items"]] == [""], "the compaction")
        assert self.report("day,class", period) == before
        assert self.get("/ledger/verify").json()["findings"] == []


@pytest.fixture(scope="module")
def server():
    with Postgres() as one:
        yield one


@pytest.fixture
def site(world, request):
    if getattr(request, "param", "sqlite") == "sqlite":
        yield Site(world)
        return
    database = request.getfixturevalue("server")
    with TcpProxy(database.port) as proxy:
        one = Site(world, database, proxy)
        yield one
        one.daemon.stop()


def churn(site, rng, events, is_serving):
    for _ in range(events):
        site.wait(rng.randrange(60, 2 * HOUR))
        if len(site.running()) < 3 or rng.random() < 0.4:
            site.start(f"pod-{len(site.lives)}", by_shikiri=is_serving and rng.random() < 0.7)
        else:
            rng.choice([site.finish, site.finish, site.delete, site.fail_without_a_time])(rng.choice(site.running()))
        if is_serving:
            site.sync()
    site.wait(rng.randrange(HOUR))


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("site", ["sqlite", "postgres"], indirect=True)
def test_bills_match_the_true_times(site, seed):
    rng = random.Random(2 * seed + bool(site.server))
    for incident in rng.sample(INCIDENTS, len(INCIDENTS)):
        churn(site, rng, 4, True)
        with site.gap(incident):
            churn(site, rng, 14, incident == "restore")
        site.check()
    site.compact()


@pytest.mark.parametrize("incident", ["crash", "api_outage", "api_outage_with_list"])
def test_a_wrong_node_clock_changes_only_the_gap(site, incident):
    for name in ("recorded", "ends-early", "ends-late", "vanishes", "reused"):
        site.start(name, skew=HOUR)
    site.sync()
    site.wait(100)
    site.finish("recorded", skew=HOUR)  # its status now lies within the gap
    site.delete("reused")
    with site.gap(incident):
        site.wait(HOUR)
        site.finish("ends-early", skew=-DAY)
        site.finish("ends-late", skew=DAY)
        site.start("starts-early", skew=-DAY)
        site.start("starts-late", skew=DAY)
        site.start("reused")
        site.api.remove("pods", "vanishes", "red")
        site.wait(HOUR)
    site.wait(10)
    assert site.billed() == {"recorded": 100, "ends-early": 100, "ends-late": 100 + 2 * HOUR, "vanishes": 100,
                             "starts-early": 2 * HOUR + 10, "starts-late": 10, "reused": 100 + HOUR + 10}
    assert site.daemon.used("red") == "4"  # the vanished pod keeps its quota


@pytest.mark.parametrize("incident, new", [("api_outage", {"new": HOUR}), ("ledger_outage", {})])
def test_a_deleted_pod_is_billed_until_the_end_that_the_watch_showed(site, incident, new):
    site.start("old")
    with site.gap(incident):
        site.wait(HOUR)
        site.start("new")
        site.wait(HOUR)
        site.delete("old")
        site.delete("new")
        site.wait(HOUR)
    assert site.billed() == {"old": 2 * HOUR, **new}


def test_a_subtenants_budget_is_refunded_after_an_outage(site):
    site.daemon.apply(tenant("red", subtenants={"by": "namespace", "default": {"budget": {"gpuHours": 2, "period": "month"}}}))
    site.start("short")
    with site.gap("api_outage"):
        site.wait(HOUR)
        site.finish("short")
        site.wait(9 * HOUR)
    subtenant, = site.get("/subtenants?tenant=red").json()["items"]
    assert subtenant["status"]["budget"]["gpuHours"]["used"] == "1"
    site.start("next", by_shikiri=True)


def test_a_restart_keeps_the_later_of_two_pauses(site):
    site.daemon.apply(tenant("red", quota={"costPerHour": {"guaranteed": 2 * PRICE, "ceiling": "unlimited"}}))
    for name in "pq":
        site.start(name)
    site.sync()
    for price in (2 * PRICE, 3 * PRICE):  # each makes one more pod borrowed
        site.wait(100)
        site.set_policy(**{shapes.H100: price})
    site.daemon.restart()
    assert f"may be evicted from {stamp(site.now + 300)}: red/p, red/q" in site.get("/warnings").text


def test_closed_charges_stay_closed_through_moves_and_restarts(site):
    for name, node in (("vanishes", "big-0"), ("lost", "big-1"), ("runs", "big-2")):
        site.start(name, node)
    site.sync()
    site.wait(100)
    with site.gap("crash"):
        site.api.remove("pods", "vanishes", "red")
        site.lose("lost", "big-1")
        site.start("lost-unseen", "big-1")
        site.lose("lost-unseen", "big-1")
        site.wait(HOUR)
    site.daemon.apply(tenant("red").replace('["red"]', "[]") + "\n---\n" + tenant("blue"))
    with site.gap("crash"):
        site.wait(HOUR)
    assert {row["tenant"] for row in site.daemon.allocations().values()} == {"blue"}
    assert site.billed() == {"vanishes": 100, "lost": 400, "lost-unseen": 300, "runs": 100 + 2 * HOUR}
    assert site.billed("tenant")["blue"] == HOUR
    assert site.get("/ledger/verify").json()["findings"] == []


def test_a_new_price_applies_after_the_gap_and_only_to_running_pods(site):
    for name in ("vanishes", "finishes", "runs"):
        site.start(name)
    site.sync()
    site.wait(100)
    with site.gap("crash"):
        site.wait(400)
        site.finish("finishes")
        site.api.remove("pods", "vanishes", "red")
        site.wait(500)
        policy = site.world.directory / "policy.json"
        policy.write_text(json.dumps({"apiVersion": "shikiri.dev/v1", "kind": "Policy",
                                      "spec": {"units": {"pricesPerHour": {shapes.H100: 2 * PRICE}}}}))
        site.daemon.argv += ["--policy", str(policy)]
    site.wait(1000)
    assert site.billed() == {"vanishes": 100, "finishes": 500, "runs": 3000}
    assert [row["costPerHour"] for row in site.report()["items"]] == ["3600", "5400", "3600"]


def test_a_pod_is_not_charged_while_it_is_lost(site):
    def is_lost():
        return site.daemon.used("red") == "0"
    site.start("lost", "big-0")
    site.lose("lost", "big-0")
    site.sync()
    site.wait(300)
    eventually(is_lost, "the loss")
    site.wait(2 * DAY)
    assert site.billed() == {"lost": 300}
    site.api.set_node("big-0", ready=True)
    eventually(lambda: not is_lost(), "the node's return")
    site.wait(20)
    assert site.billed() == {"lost": 320}
    row, = ctl("usage", "--by", "pod", "-n", "red", "-o", "csv", server=site.daemon.admin.url).rows()
    assert list(row.values())[-3:] == [stamp(BEGIN), stamp(site.now), str(PRICE)]
    site.compact()


@pytest.mark.parametrize("skew", [0, -9 * DAY, DAY])
def test_a_pod_on_a_failed_node_keeps_its_quota_and_is_billed_for_five_minutes(site, skew):
    site.start("p", "big-0", by_shikiri=True)
    site.sync()
    seconds = 0
    for outage in (299, 60 * HOUR, HOUR):
        site.set_ready("big-0", False)
        site.wait(outage)
        seconds += min(outage, 300)
        eventually(lambda due=seconds: site.report()["total"]["cost"] == str(due), site.report)
        assert site.daemon.used("red") == "1"
        site.set_ready("big-0", True, skew)
        site.wait(20)
        seconds += 20
        assert site.billed() == {"p": seconds}
    site.compact()


@pytest.mark.parametrize("incident", ["crash", "ledger_outage"])
def test_a_node_fails_in_one_gap_and_returns_in_another(site, incident):
    site.start("p", "big-0")
    for is_ready, seconds in [(False, HOUR + 300), (True, 3 * HOUR + 300)]:
        with site.gap(incident):
            site.wait(HOUR)
            site.set_ready("big-0", is_ready)
            site.wait(2 * HOUR)
        assert site.billed() == {"p": seconds}
    assert site.get("/ledger/verify").json()["findings"] == []


def test_a_pod_that_a_list_missed_loses_no_hours(site):
    site.start("missed")
    with site.gap("crash"):
        pod = site.api.get("pods", "missed", "red")
        site.api.remove("pods", "missed", "red")
        site.wait(HOUR)
    site.api.create({**pod, "kind": "Pod"})
    site.sync()
    site.check()


@pytest.mark.parametrize("incident", ["crash", "api_outage"])
def test_a_shared_claim_has_one_payer_at_a_time(site, incident):
    site.api.create_all([*cluster(a=[shapes.device(0)]), shapes.claim("c", "red")])
    pods = [site.api.create(user(name, "c", uid=uid)) for name, uid in zip("pqr", "321", strict=True)]
    give(site.world, "c", "a", ["gpu-0"], *pods, ns="red")
    site.daemon.restart()  # it now knows the device
    for pod in pods:
        site.world.assign(pod, "a")
        site.lives[pod["metadata"]["name"]] = Life(site.now)
    with site.gap(incident):
        for name in "pq":
            site.wait(HOUR)
            site.finish(name)
        site.wait(HOUR)
    assert {row["pod"]: row["gpuEquivalentHours"] for row in site.report()["items"]} == dict.fromkeys("pqr", "1")


def test_reports_name_long_gaps_and_the_beginning(site):
    with site.gap("crash"):
        site.wait(300)
    site.wait(DAY)
    eventually(lambda: site.report()["gaps"] == [], "the note of an idle cluster")
    with site.gap("api_outage"):
        site.wait(301)
        gaps = [{"from": stamp(site.now - 301), "to": stamp(site.now)}]
        assert site.report()["gaps"] == gaps
    assert site.report()["gaps"] == gaps
    warnings = ctl("usage", "-o", "csv", server=site.daemon.admin.url).err
    assert f"the ledger began at {stamp(BEGIN)}" in warnings
    assert f"did not record the cluster from {gaps[0]['from']} to {gaps[0]['to']}" in warnings
    assert "too low or too high" in warnings and "--from and --to" in warnings
    for period in (f"from={stamp(BEGIN)}&to={gaps[0]['from']}", f"from={gaps[0]['to']}&to=2026-04-01"):
        report = site.report(period=period)
        assert report["gaps"] == [] and "ledgerBegan" not in report


def test_a_new_ledger_starts_without_a_gap(site):
    site.daemon.stop()
    site.start("runs")
    site.start("finishes")
    site.wait(HOUR)
    site.finish("finishes")
    site.daemon.argv[-1] = site.new_ledger()
    site.daemon.start()
    report = site.report()
    assert (report["items"], report["gaps"], report["ledgerBegan"]) == ([], [], stamp(site.now))


def test_hours_without_a_price_are_reported_beside_priced_ones(site):
    site.api.create(shapes.cards("new", product="Unreleased"))
    site.daemon.restart()
    for name, hours in (("unpriced", 10), ("priced", 1)):
        site.start(name, "new")
        site.sync()
        site.wait(hours * HOUR)
        assert site.report()["unpricedGpuHours"] == "10"
        site.finish(name)
        site.sync()
        site.set_policy(Unreleased=9)
    assert site.report()["total"]["cost"] == "9"
    assert "pricesPerHour: Unreleased (10 GPU hours)" in ctl("usage", "-n", "red", server=site.daemon.admin.url).err
    site.compact()


@pytest.mark.parametrize("source", ["labels", "labels in a gap", "NodeFacts"])
def test_a_pod_gets_a_price_when_its_node_gets_a_model(site, source):
    site.set_policy(factor=2)
    site.api.create(shapes.node("bare", {GPU: 8}, {"rack": "new"}))
    site.daemon.restart()
    site.start("early", "bare")
    site.sync()
    with site.gap("crash") if source == "labels in a gap" else contextlib.nullcontext():
        site.wait(HOUR)
        if source == "NodeFacts":
            spec = {"nodeSelector": {"matchLabels": {"rack": "new"}}, "product": shapes.H100, "cards": 8}
            site.daemon.apply(json.dumps({"apiVersion": "shikiri.dev/v1", "kind": "NodeFacts", "metadata": {"name": "new"}, "spec": spec}))
        else:
            site.api.change("nodes", "bare", lambda node: node["metadata"]["labels"].update(shapes.gpu_labels(shapes.H100, 8)))
    eventually(lambda: any("costPerHour" in row["charge"] for row in site.daemon.allocations().values()), "the price")
    for seconds in (100, 200):
        site.wait(100)
        assert site.billed() == {"early": seconds} and site.report()["unpricedGpuHours"] == "1"
        site.daemon.restart()
    site.compact()


@pytest.mark.parametrize("in_gap", [False, True])
@pytest.mark.parametrize("node, count", [(shapes.disguised("bare", product=shapes.H100), 4), (shapes.single("bare"), 7)], ids=["replica", "slice"])
def test_an_adopted_pod_counts_as_its_real_device_once_its_node_is_described(site, node, count, in_gap):
    site.set_policy(factor=2)
    site.api.create(shapes.node("bare", {GPU: node["status"]["capacity"][GPU]}, {}))
    site.daemon.restart()
    site.world.running("early", "bare", {GPU: count}, "red")
    site.sync()
    site.set_policy(factor=3)
    with site.gap("crash") if in_gap else contextlib.nullcontext():
        site.wait(HOUR)
        site.api.set_node("bare", labels=node["metadata"]["labels"])
    eventually(lambda: site.daemon.used("red") == "2", "one GPU, with the earlier factor")
    for hours in (1, 2):
        site.wait(HOUR)
        assert site.billed() == {"early": hours * HOUR}
        assert site.report()["total"]["gpuEquivalentHours"] == str(count + 2 * hours)
        site.daemon.restart()
    assert site.get("/ledger/verify").json()["findings"] == []
