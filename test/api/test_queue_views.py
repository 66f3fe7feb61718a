"""What GET /waiting, explanations and shikirictl say about the queue."""
import datetime
import json
import re

import pytest

import shapes
from harness import API, ROOT
from live import GPU, eventually
from test_callers import bearer, write_tokens
from test_cli import ctl
from town import MINE, documents, listed, member, running

GUARANTEED = {"gpuEquivalents": {"guaranteed": "8", "ceiling": "24", "lendable": "8"}}
QUEUE_FIELDS = ("position", "jobsAhead", "group", "behind", "queueMessage", "reservedNodes")


def waiting(daemon, query="", **options):
    items = daemon.admin.request("GET", f"{API}/waiting{query}", **options).json()["items"]
    return {item["name"]: item for item in items}


def explain(daemon, name, ns=MINE):
    return daemon.admin.get(f"{API}/pods/{ns}/{name}/explanation").json()


def planned(daemon, n):
    """The list once n pods have a position: a plan may be older than the latest pod."""
    def get():
        items = waiting(daemon)
        return sum(item["position"] is not None for item in items.values()) == n and items
    return eventually(get, f"{n} pods are in the queue")


def aged(minutes, pod):
    """Too young to reserve a node beyond its guarantee."""
    created = datetime.datetime.now(datetime.UTC) - datetime.timedelta(minutes=minutes)
    return {**pod, "metadata": {**pod["metadata"], "creationTimestamp": created.strftime("%Y-%m-%dT%H:%M:%SZ")}}


def policy(**queue):
    return json.dumps({"apiVersion": "shikiri.dev/v1", "kind": "Policy", "metadata": {"name": "ours"},
                       "spec": {"queue": queue}})


# Tenants, then pods. The second pod is younger, and is behind the first for the one free GPU.
CAUSES = {
    "guarantee": (documents(GUARANTEED), [shapes.pod("z", {GPU: 1}), shapes.pod("a", {GPU: 1}, "nlp", priority=9)]),
    "priority": (documents(), [shapes.pod("z", {GPU: 1}, priority=9), shapes.pod("a", {GPU: 1}, "nlp")]),
    "fairShare": (documents(), [shapes.pod("z", {GPU: 1}), shapes.pod("a", {GPU: 1}, "nlp")]),
    "age": (documents(), [shapes.pod("z", {GPU: 1}, "nlp"), shapes.pod("a", {GPU: 1}, "nlp")]),
    "reservation": (documents(GUARANTEED), [shapes.pod("z", {GPU: 8}), shapes.pod("a", {GPU: 1}, "nlp")]),
}


def crowded(make_daemon, cause, *more):
    tenants, (first, second) = CAUSES[cause]
    pods = [aged(2, first), aged(1, second), *more]
    return make_daemon([shapes.cards("n1"), running("busy", {GPU: 7}, "n1", ns="nlp"), *pods], tenants)


@pytest.mark.parametrize("cause", CAUSES)
def test_why_a_pod_is_behind(make_daemon, cause):
    daemon = crowded(make_daemon, cause)
    items = planned(daemon, 2)
    first, second = items["z"], items["a"]
    assert (first["position"], first["behind"], second["position"], second["behind"]) == (1, None, 2, cause)
    assert {"fairShare": "fair share", "age": "Older"}.get(cause, cause) in second["queueMessage"]
    assert first["reservedNodes"] == (["n1"] if cause == "reservation" else [])
    assert second["code"] != "Queued"  # a snapshot has no scheduler that could follow the order
    for item in items.values():
        answer = explain(daemon, item["name"], item["namespace"])
        assert [answer[key] for key in ("code", *QUEUE_FIELDS)] == [item[key] for key in ("code", *QUEUE_FIELDS)]


def test_the_api_pages_by_name_and_the_terminal_shows_queue_order(make_daemon):
    daemon = crowded(make_daemon, "reservation", shapes.pod("gated", {GPU: 1}, "nlp", schedulingGates=[{"name": "x"}]))
    items = planned(daemon, 2)
    assert list(items) == ["a", "gated", "z"]
    assert [items["gated"][key] for key in QUEUE_FIELDS] == [None, None, None, None, "", []]
    assert waiting(daemon, "?limit=1")["a"]["position"] == 2
    rows = ctl("get", "waiting", "-o", "csv", server=daemon.admin.url).rows()
    assert [(row["NAME"], row["POSITION"], row["BEHIND"], row["RESERVED"]) for row in rows] == [
        ("z", "1", "", "n1"), ("a", "2", "reservation", ""), ("gated", "", "", "")]
    out = ctl("explain", "pod", f"{MINE}/z", server=daemon.admin.url).out
    assert "Queue  position 1\n  Its reservation has 1 of 8 GPUs so far\n  Reserved nodes: n1\n" in out


def test_a_tenant_sees_its_position_but_not_who_is_ahead(make_daemon, tmp_path):
    own = shapes.tenant("nlp", ["nlp"])
    own["spec"]["members"] = {"users": ["mia"]}
    write_tokens(tmp_path / "tokens", {"mia": []})
    daemon = make_daemon(
        [shapes.cards("n1"), running("busy", {GPU: 7}, "n1", ns="nlp"), shapes.pod("p", {GPU: 1}, "nlp"),
         member("secret-0", 2, 4, "secret"), member("secret-1", 2, 4, "secret")],
        listed(own, shapes.tenant("vision", [MINE], GUARANTEED)), None,
        ["--auth", "token", "--token-file", str(tmp_path / "tokens")])
    item, = waiting(daemon, headers=bearer("mia")).values()
    assert (item["position"], item["behind"]) == (2, "reservation")
    answer = daemon.admin.request("GET", f"{API}/pods/nlp/p/explanation", headers=bearer("mia"))
    assert answer.status == 200 and not re.search("vision|secret", answer.text + json.dumps(item))


def test_each_group_has_its_own_count(make_daemon):
    pods = [member("a0", 4, group="a"), member("a1", 4, group="a"), member("b0", 3, group="b"),
            member("c0", 1, group="c"), shapes.pod("single", {GPU: 1})]
    items = planned(make_daemon([shapes.cards("n1"), *pods], documents()), len(pods))
    assert {name: (item["group"], item["queueMessage"]) for name, item in items.items()} == {
        "a0": ("a", "Group a has 2 of 4 members"), "a1": ("a", "Group a has 2 of 4 members"),
        "b0": ("b", "Group b has 1 of 3 members"), "c0": ("c", "It is the pod's turn"),
        "single": (None, "It is the pod's turn")}
    assert [name for name, item in items.items() if item["headline"] == item["queueMessage"]] == ["a0", "a1", "b0"]
    assert [name for name, item in items.items() if item["code"] == "GroupIncomplete"] == ["a0", "a1", "b0"]
    assert items["a0"]["position"] == items["a1"]["position"]


@pytest.mark.parametrize("gpus,ceiling,cause", [
    (4, 64, "Group train needs at least 12 GPUs, but the cluster has 8"),
    (1, 2, "Group train needs at least 3 gpuEquivalents, but the ceiling of tenant vision is 2")])
def test_a_group_that_can_never_start_is_not_behind_other_pods(make_daemon, gpus, ceiling, cause):
    pods = [shapes.pod("ahead", {GPU: 1}, "nlp", priority=9), *(member(f"m{i}", 3, gpus) for i in range(3))]
    daemon = make_daemon([shapes.cards("n1"), *pods], documents({"gpuEquivalents": {"ceiling": ceiling}}))
    for item in (planned(daemon, 4)["m0"], explain(daemon, "m0")):
        assert [item[key] for key in ("code", "headline", "queueMessage", "behind")] == [
            "GroupDoesNotFit", cause, cause, None]


def test_a_size_annotation_alone_is_named_in_the_list(make_daemon):
    pod = shapes.pod("p", {GPU: 1}, annotations={"shikiri.dev/pod-group-size": "2"})
    assert "needs the label" in planned(make_daemon([shapes.cards("n1"), pod], documents()), 1)["p"]["headline"]


def test_a_list_does_not_repeat_the_nodes_of_a_large_group(make_daemon):
    names = [f"n{i:02}" for i in range(17)]
    daemon = make_daemon([*(shapes.cards(name, 1) for name in names), running("busy", {GPU: 1}, "n00", ns="nlp"),
                          *(member(f"m{i}", 17) for i in range(17))],
                         documents({"gpuEquivalents": {"guaranteed": "17", "lendable": "17"}}))
    assert sorted(node for item in planned(daemon, 17).values() for node in item["reservedNodes"]) == names
    assert sorted(explain(daemon, "m0")["reservedNodes"]) == names


def behind_a_reservation(world, n=1, **what):
    """Each node has one free GPU, and a guaranteed pod reserves one of the nodes. n small pods select it."""
    for node in ("cards-a", "cards-b", "cards-c"):
        world.running(f"on-{node}", node, {GPU: 7}, ns="nlp")
    daemon = world.start(documents=documents(GUARANTEED), **what)
    here = {"kubernetes.io/hostname": "cards-a"}
    world.api.change("nodes", "cards-a", lambda node: node["metadata"]["labels"].update(here))
    world.pod("large", {GPU: 8}, nodeSelector=here)
    pods = [world.pod(f"small-{i}", ns="nlp", nodeSelector=here) for i in range(n)]
    planned(daemon, n + 1)
    return daemon, pods


def test_an_explanation_gives_the_code_of_filter(world):
    daemon, pods = behind_a_reservation(world, 3)
    eventually(lambda: waiting(daemon)["large"]["reservedNodes"] == ["cards-a"], "the node is reserved")
    assert daemon.verdicts(pods[0], ["cards-a"]) == {"cards-a": "Queued"}
    answer = explain(daemon, "small-0", "nlp")
    assert (answer["code"], answer["behind"], answer["nodes"]["Queued"]) == ("Queued", "reservation", 1)
    assert answer["headline"] in (ROOT / "docs/reference/reasons.md").read_text()
    assert not re.search("large", json.dumps(answer))  # a Pending pod is no fix to wait for
    assert [item["code"] for item in waiting(daemon, "?tenant=nlp").values()] == ["Queued"] * 3


@pytest.mark.parametrize("what", [{"args": ("--mode", "advise")}, {"policy": policy(mode="off")}], ids=["advise", "off"])
def test_an_order_that_is_not_enforced_queues_no_pod(world, what):
    daemon, (pod,) = behind_a_reservation(world, **what)
    assert waiting(daemon)["small-0"]["position"] == 2  # before filter, whose hold would put the pod first
    assert daemon.passes(pod, ["cards-a"]) == ["cards-a"]
    answer = explain(daemon, "small-0", "nlp")
    assert answer["code"] == "Fits"
    assert re.search("advise mode|queue.mode is off", answer["elsewhere"][0])


def test_a_lapsed_turn(world):
    daemon = world.start()
    world.pod("p")

    def has_lapsed():
        item = waiting(daemon).get("p", {})
        return item.get("behind") == "lapsedTurn" and item

    assert "Its turn lapsed" in eventually(has_lapsed, "no scheduler tries the pod, so its turn lapses")["queueMessage"]


def test_a_stalled_group(world):
    daemon = world.start(policy=policy(groupTimeout="1s"))
    first, _ = (world.api.create(member(name, 2, schedulerName="shikiri")) for name in ("first", "second"))
    eventually(lambda: daemon.passes(first), "the group is complete")
    daemon.schedule(first)
    eventually(lambda: "stalled: only 1 of 2 members" in explain(daemon, "second")["queueMessage"], "it stalls")


ON_H100 = {"nodeSelector": {"nvidia.com/gpu.product": shapes.H100}}


def test_a_job_that_can_never_fit_under_a_ceiling_is_told_so(make_daemon):
    """The general ceiling refuses them first, but only for now."""
    quota = {"gpuEquivalents": {"ceiling": "8"}, f"{GPU}/H100": {"ceiling": "4"}}
    pair = [member(f"m{i}", 2, 3, "pair", **ON_H100) for i in range(2)]
    mixed = [member("x0", 2, 3, "mixed", **ON_H100), member("x1", 2, 3, "mixed", nodeSelector={"kubernetes.io/hostname": "n2"})]
    daemon = make_daemon([shapes.cards("n1"), shapes.cards("n2", 8, "NVIDIA-L40S"), running("busy", {GPU: 8}, "n2"),
                          shapes.pod("never", {GPU: 8}, **ON_H100), shapes.pod("later", {GPU: 8}), *pair, *mixed], documents(quota))
    items = planned(daemon, 6)
    assert "needs at least" not in items["x0"]["headline"]
    assert items["never"]["headline"] == f"The pod needs 8 H100 {GPU}, and can never fit while the ceiling of tenant vision is 4"
    assert items["later"]["headline"] == "Tenant vision uses 8 of its 8 GPUs, and the pod needs 8"
    assert items["m0"]["headline"] == f"Group pair needs at least 6 {GPU}/H100, but the ceiling of tenant vision is 4"
    assert [items[name]["jobsAhead"] for name in ("never", "later", "m0")] == [None, 0, None]


def test_only_jobs_that_want_the_same_gpus_count_as_ahead(make_daemon):
    slices = {"nvidia.com/mig-3g.40gb": 1}
    queue = [  # name, namespace, request, selector, jobs ahead
        ("at-ceiling", MINE, {GPU: 1}, {}, 0),
        ("sweep-0", "nlp", {GPU: 1}, ON_H100, 0),
        ("sweep-1", "nlp", {GPU: 1}, ON_H100, 0),
        ("slice", "nlp", slices, {}, 0),
        ("l40s", "nlp", {GPU: 1}, {"nodeSelector": {"nvidia.com/gpu.product": "NVIDIA-L40S"}}, 0),
        ("h100", "nlp", {GPU: 2}, ON_H100, 1),
        ("any", "nlp", {GPU: 1}, {}, 3),
        ("colleague", MINE, {GPU: 1}, {}, 5),
        ("too-large", "nlp", {GPU: 9}, {}, None),
    ]
    pods = [aged(1, shapes.pod(name, request, ns, priority=20 - i, **spec)) for i, (name, ns, request, spec, _) in enumerate(queue)]
    for pod in pods[1:3]:
        pod["metadata"]["ownerReferences"] = [{"apiVersion": "batch/v1", "kind": "Job", "name": "sweep", "uid": "u", "controller": True}]
    daemon = make_daemon([shapes.cards("n1"), shapes.cards("n2", 8, "NVIDIA-L40S"), shapes.mixed("m1", {"3g.40gb": 1}),
                          running("a", {GPU: 8}, "n1"), running("b", {GPU: 8}, "n2", ns="nlp"), running("c", slices, "m1", ns="nlp"),
                          *pods], documents({GPU: {"ceiling": "8"}}))
    assert {name: item["jobsAhead"] for name, item in planned(daemon, len(queue)).items()} == {row[0]: row[-1] for row in queue}
    assert "Jobs ahead for the same GPUs: 3\n" in ctl("explain", "pod", "nlp/any", server=daemon.admin.url).out
    head, *rows = ctl("get", "workloads", server=daemon.admin.url, columns=80).lines()
    assert [row[head.index("AHEAD"):][:5] for row in rows if "Pod/any" in row] == ["    3"]
