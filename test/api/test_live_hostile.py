"""Objects and answers that no honest server sends: they harm neither the daemon nor its books."""
import json

import pytest

import shapes
from harness import API
from live import GPU, QUICK, SHARED, eventually
from test_cli import ctl

HUGE = "x" * 70_000


def pod_with(**meta):
    return {"kind": "Pod", "apiVersion": "v1", "spec": {"nodeName": "cards-a", "containers": []},
            "status": {"phase": "Running"},
            "metadata": {"name": "odd", "namespace": "vision-train", "uid": "odd-uid",
                         "resourceVersion": "999999", **meta}}


def deep(n):
    value = []
    for _ in range(n):
        value = [value]
    return value


LINES = {
    "not json": b"hello",
    "half": b'{"type":"ADDED","object":{"kind":"Pod"',
    "empty line": b"",
    "null": b"null",
    "array": b"[]",
    "no object": b'{"type":"ADDED"}',
    "null object": b'{"type":"ADDED","object":null}',
    "number as object": b'{"type":"MODIFIED","object":7}',
    "no type": json.dumps({"object": pod_with()}).encode(),
    "unknown type": json.dumps({"type": "WONDER", "object": pod_with()}).encode(),
    "other kind": json.dumps({"type": "ADDED", "object": {**pod_with(), "kind": "Secret"}}).encode(),
    "no metadata": b'{"type":"ADDED","object":{"kind":"Pod","apiVersion":"v1"}}',
    "no name": json.dumps({"type": "ADDED", "object": pod_with(name="")}).encode(),
    "name with slashes": json.dumps({"type": "ADDED", "object": pod_with(name="../../nodes/x")}).encode(),
    "number as uid": json.dumps({"type": "ADDED", "object": pod_with(uid=7)}).encode(),
    "long uid": json.dumps({"type": "ADDED", "object": pod_with(uid=HUGE)}).encode(),
    "no version": json.dumps({"type": "ADDED", "object": pod_with(resourceVersion="")}).encode(),
    "words as version": json.dumps({"type": "BOOKMARK", "object": {
        "kind": "Pod", "metadata": {"resourceVersion": "new&watch=0"}}}).encode(),
    "controls in the version": json.dumps({"type": "BOOKMARK", "object": {
        "kind": "Pod", "metadata": {"resourceVersion": "1\r\nX: y"}}}).encode(),
    "long version": json.dumps({"type": "BOOKMARK", "object": {
        "kind": "Pod", "metadata": {"resourceVersion": "9" * 5000}}}).encode(),
    "duplicate keys": b'{"type":"ADDED","type":"DELETED","object":{"kind":"Pod","metadata":{}}}',
    "nul byte": b'{"type":"ADDED",\x00"object":{}}',
    "bad utf-8": b'{"type":"ADDED","object":{"kind":"Pod","metadata":{"name":"\xff\xfe"}}}',
    "deep": json.dumps({"type": "ADDED", "object": {"kind": "Pod", "metadata": deep(900)}}).encode(),
    "huge": b'{"type":"ADDED","object":{"kind":"Pod","metadata":{"name":"' + b"x" * 20_000_000 + b'"}}}',
}


@pytest.mark.parametrize("line", LINES.values(), ids=LINES.keys())
@pytest.mark.parametrize("resource", ["pods", "nodes"])
def test_lines_of_a_watch(world, resource, line):
    daemon = world.start()
    pod = world.pod("p", {GPU: 3})
    node = daemon.schedule(pod)
    world.api.wait_watching()
    assert world.api.inject(resource, line) == 1
    late = world.running("late", "cards-c", {GPU: 2})
    daemon.wait_state(late, "foreign")
    world.api.create(shapes.cards("late-node"))
    eventually(lambda: daemon.passes(late, ["late-node"]) or daemon.verdicts(late, ["late-node"]) != {
        "late-node": "NodeUnknown"}, "the node is seen")
    rows = daemon.allocations()
    assert set(rows) <= {pod["metadata"]["uid"], late["metadata"]["uid"], "odd-uid"}
    assert rows[pod["metadata"]["uid"]]["node"] == node
    assert [r.path for r in world.api.journal.all() if ".." in r.path] == []
    assert [r.query for r in world.api.journal.all() if r.query.get("watch") == "0" or "X" in r.headers] == []


LISTS = {
    "items is no list": {"kind": "PodList", "metadata": {"resourceVersion": "5"}, "items": {}},
    "items of numbers": {"kind": "PodList", "metadata": {"resourceVersion": "5"}, "items": [1, None, "x"]},
    "no version": {"kind": "PodList", "metadata": {}, "items": []},
    "no items": {"kind": "PodList", "metadata": {"resourceVersion": "5"}},
    "other kind": {"kind": "SecretList", "metadata": {"resourceVersion": "5"}, "items": []},
    "endless pages": {"kind": "PodList", "metadata": {"resourceVersion": "5", "continue": HUGE}, "items": []},
    "a status": {"kind": "Status", "status": "Failure", "code": 500},
    "an array": [],
}


@pytest.mark.parametrize("value", LISTS.values(), ids=LISTS.keys())
def test_lists_that_cannot_be_read_free_nothing(world, value):
    daemon = world.start()
    pod = world.pod("p")
    daemon.schedule(pod)
    daemon.stop()
    data = json.dumps(value).encode()
    fault = world.api.faults.arm("body", path="/pods$", watch=False, code=200, data=data)
    daemon.start()
    assert fault.hits == 1 and daemon.state(pod) == "bound"
    daemon.assert_settled()


ANSWERS = {"not json": b"<html>", "empty": b"", "null": b"null", "other": b'{"kind":"Pod"}',
           "failure in 201": b'{"kind":"Status","status":"Failure","code":409}', "huge": b"x" * 5_000_000}


@pytest.mark.parametrize("data", ANSWERS.values(), ids=ANSWERS.keys())
@pytest.mark.parametrize("code", [409, 500])
def test_odd_answers_to_a_binding(world, code, data):
    """What can't be read says nothing: the pod itself is asked."""
    daemon = world.start(policy=QUICK)
    pod = world.pod("p")
    world.api.faults.arm("body", path="/binding$", code=code, data=data)
    if daemon.bind(pod, "cards-a") != "":
        eventually(lambda: any(daemon.bind(pod, node) == "" for node in daemon.passes(pod)[:1]),
                   "a later cycle binds it")
    daemon.assert_settled()


def test_hostile_names_stay_out_of_paths(world):
    daemon = world.start()
    mark = world.api.journal.last
    for name in ("../p", "a/b", "a%2fb", "a?x=y", "A", "", "a" * 300, "a b", "a\r\nX: y"):
        pod = shapes.pod("p", {GPU: 1})
        pod["metadata"]["name"] = name
        assert daemon.bind(pod, "cards-a") != ""
        pod = shapes.pod("p", {GPU: 1}, ns=name)
        assert daemon.bind(pod, "cards-a") != ""
    # Only the reflectors' lists and watches have a query.
    assert {r.path for r in world.api.journal.all(after=mark) if not {"limit", "watch"} & set(r.query)} <= {
        "/api/v1/namespaces/vision-train/pods/p"}
    assert world.api.journal.writes(mark) == []


@pytest.mark.parametrize("amount", ["1e30", "-3", "0.5", "9223372036854775808", "many", ""])
def test_amounts_that_cannot_be(world, amount):
    daemon = world.start()
    odd = world.running("odd", "cards-a", {GPU: amount})
    world.seen(daemon)
    assert daemon.is_ready() and daemon.state(odd) in ("", "foreign")
    assert daemon.passes(world.pod("p"), ["cards-b"]) == ["cards-b"]
    assert daemon.restart().is_ready()


def test_many_objects_are_bounded(world):
    daemon = world.start()
    world.api.create_all([shapes.cards(f"many-{i:04}", n=1) for i in range(300)])
    names = [f"many-{i:04}" for i in range(300)]
    pod = world.pod("p")
    eventually(lambda: set(daemon.verdicts(pod, names).values()) == {""}, "all are known")


# --- what a tenant may write --------------------------------------------------------------------------


def spec(**members):
    return lambda pod: pod["spec"].update(members)


def meta(**members):
    return lambda pod: pod["metadata"].update(members)


def container(**members):
    return lambda pod: pod["spec"]["containers"][0].update(members)


def many_containers(pod):
    pod["spec"]["initContainers"] = [{"name": f"c{i}", "image": "x"} for i in range(45_000)]


LONG = {
    "many tokens": container(args=[""] * 400_001),
    "six bytes for one": container(args=["<>&\u2028" * 375_000]),
    "deep": meta(managedFields=[{"fieldsV1": deep(700)}]),
    "deep elsewhere": spec(affinity=deep(700)),
    "annotations": meta(annotations={f"a/{i}": "x" for i in range(100_000)}),
    "labels": meta(labels={f"a/{i}": "x" for i in range(100_000)}),
    "names": container(resources={"limits": {**{f"a.b/{i}": "1" for i in range(80_000)}, GPU: "1"}}),
    "containers": many_containers,
    "volumes": spec(volumes=[{"name": f"v{i}", "emptyDir": {}} for i in range(60_000)]),
    "a scheduler's name": spec(schedulerName="&" * 1_500_000),
}
ABSURD = {
    "huge integer": spec(priority=10 ** 400),
    "large integer": spec(priority=2 ** 40),
    "huge amount": container(resources={"limits": {GPU: "9" * 400}}),
    "wrong types": lambda pod: pod.update(spec={**pod["spec"], "containers": "none"}, status=[7]),
    "wrong amounts": container(resources=[{"limits": 7}]),
}


@pytest.mark.parametrize("name", {**LONG, **ABSURD})
def test_one_pod_never_spoils_a_list(world, name):
    """Neither the list after a start nor the watch, and its own row stays with place and charge."""
    spoil = {**LONG, **ABSURD}[name]
    daemon = world.start()
    bound = world.pod("bound")
    node = daemon.schedule(bound)
    before = daemon.allocation(bound)
    world.api.change("pods", "bound", spoil, "vision-train")
    world.api.create(shapes.pod("idle", {}, "nlp", schedulerName="none"))
    world.api.change("pods", "idle", spoil, "nlp")
    for _ in range(2):
        late = world.running("late", "cards-c", {GPU: 2})
        daemon.wait_state(late, "foreign")
        assert daemon.is_ready() and daemon.allocation(bound) == {**before, "state": "bound"}
        assert daemon.allocation(bound)["node"] == node
        assert "cards-b" in daemon.passes(world.pod("other", ns="nlp"))
        world.api.kubelet.terminate("vision-train", "late")
        daemon.wait_state(late, "")
        world.api.remove("pods", "other", "nlp")
        world.touch(bound)
        daemon.restart()
    objects = daemon.admin.get(API + "/unread-objects").json()["items"]
    assert {(item["namespace"], item["name"]) for item in objects} == {("vision-train", "bound"), ("nlp", "idle")}
    assert 'shikiri_unread_objects{resource="pods"} 2' in daemon.admin.get("/metrics").text
    notes = daemon.events("cannot fully decode an object")
    assert sorted(note["pod"] for note in notes) == 3 * ["bound"] + 3 * ["idle"]  # once after each start
    assert "pods nlp/idle: " in " ".join(ctl("doctor", server=daemon.admin.url).out.split())  # lines are broken


def test_who_knows_what_an_unread_pod_holds(world):
    """Where it runs, a card at least; where it waits, nothing may be given to it."""
    daemon = world.start()
    runs = world.running("runs", "cards-a", {})
    waits = world.pod("waits")
    for pod in (runs, waits):
        meta = pod["metadata"]
        world.api.change("pods", meta["name"], ABSURD["wrong amounts"], meta["namespace"])
    for _ in range(2):
        daemon.wait_state(runs, "foreign")
        assert daemon.allocation(runs)["resources"] == {GPU: 1}
        assert daemon.verdicts(world.pod("all", {GPU: 8}), ["cards-a", "cards-b"]) == {"cards-a": "CardsBusy", "cards-b": ""}
        assert daemon.bind(waits, "cards-b") == "InvalidRequest"
        assert daemon.ask("filter", shapes.args(world.now(waits), ["cards-b"]))["Error"]
        world.api.remove("pods", "all", "vision-train")
        daemon.restart()
    world.api.kubelet.terminate("vision-train", "runs")
    daemon.wait_state(runs, "")


@pytest.mark.parametrize("resource, name, spoil", [
    ("nodes", "cards-a", lambda node: node["status"]["allocatable"].update({GPU: "many"})),
    ("nodes", "cards-a", lambda node: node["spec"].update(unschedulable=deep(600))),
    ("namespaces", "nlp", lambda value: value["metadata"].update(labels=deep(600))),
    ("namespaces", "nlp", lambda value: value["metadata"].update(annotations={"a": "<" * 1_500_000})),
    ("priorityclasses", "high", lambda value: value.update(value=10 ** 400)),
])
def test_one_object_never_spoils_a_list(world, resource, name, spoil):
    daemon = world.start()
    world.api.create({"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "value": 7,
                      "metadata": {"name": "high"}})
    world.api.change(resource, name, spoil)
    for _ in range(2):
        eventually(lambda: f'"{name}"' in daemon.admin.get(API + "/unread-objects").text, "it is named")
        assert daemon.is_ready()
        assert "cards-b" in daemon.passes(world.pod("other"))
        world.api.remove("pods", "other", "vision-train")
        daemon.restart()
    assert f"{resource} {name}: " in ctl("doctor", server=daemon.admin.url).out


@pytest.mark.parametrize("while_away", [False, True])
def test_a_pod_without_a_device_closes_nothing(world, while_away):
    """Kubelet drops a request for what its node has never offered: a preset pod runs without a device."""
    daemon = world.start()
    other = world.pod("other", {GPU: 1}, "nlp")
    stray = world.pod("stray", {SHARED: 1}, nodeName="cards-a")
    daemon.wait_state(stray, "foreign")
    assert daemon.passes(other, ["cards-a"]) == ["cards-a"]
    if while_away:
        daemon.stop()
    world.api.kubelet.set_phase("vision-train", "stray", "Running")
    if while_away:
        daemon.start()
    world.seen(daemon)
    assert daemon.passes(other, ["cards-a"]) == ["cards-a"]
    assert daemon.allocation(stray)["charge"]["gpuEquivalents"] == "1"


def test_a_pod_of_many_names_hides_no_gpu(world):
    """Whoever placed it past us: junk by the thousand doesn't push what it holds out of the count."""
    daemon = world.start()
    names = {GPU: 3} | {f"{shapes.N}mig-1g.{n}gb": 1 for n in range(5000, 0, -1)}
    pod = world.running("names", "cards-a", names)
    daemon.wait_state(pod, "foreign")
    held = daemon.allocations()[pod["metadata"]["uid"]]["resources"]
    assert held[GPU] == 3 and len(held) <= 256
    assert set(daemon.verdicts(world.pod("waits", names)).values()) == {"InvalidRequest"}
    assert daemon.bind(world.pod("other", ns="nlp"), "cards-b") == ""


def test_a_pod_that_only_its_finalizers_keep_holds_nothing(world):
    """Nor does it when its scheduler asks once more: neither room to borrow nor a pool."""
    daemon = world.start()
    for name, node in (("fills", "cards-a"), ("uses", "cards-b")):
        assert daemon.bind(world.pod(name, {GPU: 8 if name == "fills" else 4}), node) == ""
    volumes = [{"name": "v", "persistentVolumeClaim": {"claimName": "c"}}]
    for number, amounts in enumerate(({GPU: 8}, {GPU: 8}, {SHARED: 1})):
        gone = world.pod(f"gone-{number}", amounts, "nlp", volumes=volumes)
        world.seen(daemon)
        assert daemon.passes(gone)
        world.api.change("pods", f"gone-{number}", lambda pod: pod["metadata"].update(
            deletionTimestamp=world.api.stamp(), finalizers=["example.com/never"]), "nlp")
        world.seen(daemon)
        daemon.verdicts(gone)
    others = world.pod("borrows", {GPU: 1}), world.pod("shares", {SHARED: 1})
    assert [daemon.passes(pod, ["cards-c", "soft"]) for pod in others] == [["cards-c"], ["soft"]]
