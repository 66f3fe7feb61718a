"""Why a pod waits; test_situations.py has the sentences."""
import json
import re

import pytest

import shapes
from harness import API, ROOT, problem
from live import eventually
from shapes import N
from test_callers import bearer, write_tokens
from test_cli import ctl
from test_situations import SITUATIONS, planted
from town import MINE, documents, listed, running

GPU = N + "gpu"
LATER = [(name, at) for name, one in SITUATIONS.items() for at in range(1, len(one.helps.split()))]


@pytest.mark.parametrize("name, at", LATER)
def test_the_rest_of_the_advice_helps_too(town, name, at):
    here, ns, answer = planted(town, SITUATIONS[name])
    here.follow(answer["unblockers"][at])
    assert here.schedule("p", ns) != []


BESIDE_OTHERS = [name for name, one in SITUATIONS.items()
                 if any(pod["metadata"]["namespace"] != MINE for pod in one.others)]


@pytest.mark.parametrize("name", BESIDE_OTHERS)
def test_members_learn_of_no_other_tenant(make_daemon, tmp_path, name):
    one = SITUATIONS[name]
    own, *others = json.loads(one.documents)["items"]
    own = {**own, "spec": {**own["spec"], "members": {"users": ["mia"]}}}
    write_tokens(tmp_path / "tokens", {"mia": []})
    daemon = make_daemon([*one.items, *one.others, one.pod], listed(own, *others), one.policy,
                         ["--auth", "token", "--token-file", str(tmp_path / "tokens")])
    answer = daemon.admin.request("GET", f"{API}/pods/{MINE}/p/explanation", headers=bearer("mia"))
    assert answer.status == 200 and answer.json()["code"] != "Fits"
    assert not re.search("nlp|audio", answer.text), answer.text


def sections():
    """Of the reference: code, example."""
    for section in (ROOT / "docs/reference/reasons.md").read_text().split("\n## ")[1:]:
        yield section.split("\n")[0], " ".join(section.split("```")[1].split())


def bare(sentence):
    """Without numbers, the node's name and what is said of other nodes."""
    sentence = re.sub(r"\. Only .*? eligible$", "", sentence)
    return re.sub(r"\d+", "0", re.sub(r"\b[a-z]1\b", "gpu-01", sentence))


def test_examples_of_the_reference():
    said = {}
    for one in SITUATIONS.values():
        said.setdefault(one.code, []).append(bare(one.says))
    del said["NotAsked"], said["OtherScheduler"]  # The next test checks these on a live cluster.
    for code, example in sections():
        is_of_bind = example.startswith(code + ": ")
        assert is_of_bind or bare(example) in said.get(code, [bare(example)])


def test_a_live_cluster_names_the_scheduler_as_the_reference_does(world):
    def await_example(name, code):
        def read():
            answer = daemon.admin.get(f"{API}/pods/{MINE}/{name}/explanation").json()
            text = ": ".join(filter(None, (answer.get("headline"), answer.get("detail"))))
            return re.sub(r" on [\w-]+", " on gpu-01", text, count=1)

        eventually(lambda: read().startswith(dict(sections())[code]), read)

    pod = world.pod("p", schedulerName="default-scheduler")
    daemon = world.daemon().start()
    await_example("p", "NotAsked")
    assert daemon.passes(pod)
    await_example("p", "Fits")
    world.pod("other", schedulerName="gpu")
    await_example("other", "OtherScheduler")


def test_every_reason_is_planted():
    """But for those that need a live cluster, and a node that only the scheduler knows."""
    codes = {code for code, example in sections() if not example.startswith(code + ": ")}
    assert codes - {one.code for one in SITUATIONS.values()} == {
        "NotReady", "NodeUnknown", "Fits", "Placed", "Ended", "BoundByOthers", "ForceDeletedPod", "SharingChanging",
        "Queued"}


def test_nodes_that_are_closed_to_it(town):
    _, _, answer = planted(town, SITUATIONS["a selector that leaves one full node"])
    assert answer["nodes"] == {"CardsBusy": 1, "NotAsked": 1}
    assert [entry["code"] for entry in answer["timeline"]] == ["CardsBusy"]
    assert answer["elsewhere"] == [
        "The pod would fit on new, but its nodeSelector rules that out"]


def test_the_scheduler_is_quoted(town):
    one = SITUATIONS["a volume elsewhere"]
    message = one.pod["status"]["conditions"][0]["message"]
    _, _, answer = planted(town, one)
    assert answer["elsewhere"] == ["default-scheduler says: " + message]


def test_who_does_not_wait_for_gpus(town):
    here = town([shapes.cards("n1", 4)], documents(), [
        shapes.pod("none"), running("placed", {GPU: 1}, "n1")])
    said = {name: here.explain(name) for name in ("none", "placed")}
    assert {name: (answer["code"], answer["headline"]) for name, answer in said.items()} == {
        "none": ("NotAsked", "The pod requests no GPU, so shikiri does not manage it"),
        "placed": ("BoundByOthers", "The pod was bound to n1 without shikiri; its GPU usage is still charged to "
                                    "tenant vision")}


def test_places(town):
    here = town([shapes.cards("n1")], documents(), [shapes.pod("p", {GPU: 1})])
    pod = json.loads((here.manifests / f"pod_{MINE}_p").read_text())
    assert here.ask("p") == ["n1"]
    answer = here.explain("p")
    assert (answer["code"], answer["unblockers"]) == ("Fits", [])
    assert answer["headline"] == "The pod fits on n1 now, but no scheduler runs in this simulation"
    bound = here.daemon.extender.post("/scheduler/v1/bind", shapes.binding(pod, "n1"))
    assert bound.json()["Error"] == ""
    answer = here.explain("p")
    assert (answer["code"], answer["state"]) == ("Placed", "Running")
    assert answer["headline"] == "The pod is bound to n1: it is within its tenant's quota"
    assert here.daemon.admin.get(API + "/waiting").json()["items"] == []


def test_while_the_ledger_is_away(make_daemon, volume):
    folder, _ = volume
    daemon = make_daemon([shapes.cards("n1")], documents(), args=["--ledger", str(folder / "ledger.db")])
    pod = shapes.pod("p", {GPU: 1})

    def add(a_pod):
        return daemon.admin.post(API + "/emulate/pods", a_pod).status

    def explain():
        return daemon.admin.get(f"{API}/pods/{MINE}/p/explanation").json()

    assert add(pod) == 201
    with pytest.raises(OSError), open(folder / "rest", "wb", buffering=0) as rest:
        while True:
            rest.write(bytes(4096))
    assert add(running("other", {GPU: 1}, "n1")) == 503
    answer = explain()
    assert (answer["code"], answer["headline"], answer["detail"]) == (
        "NotReady", "No GPU pod can be scheduled now: the ledger can't be written",
        "Running pods are not affected, and Pending pods are retried when shikirid is ready")
    (folder / "rest").unlink()
    eventually(lambda: explain()["code"] != "NotReady", "there is room again")
    assert daemon.extender.post("/scheduler/v1/filter", shapes.args(pod, ["n1"])).json()["NodeNames"] == ["n1"]


def test_who_only_advises_says_so(make_daemon):
    daemon = make_daemon([shapes.cards("n1", 1)], documents(), args=("--mode", "advise"))
    daemon.admin.post(API + "/emulate/pods", shapes.pod("p", {GPU: 2}))
    answer = daemon.admin.get(f"{API}/pods/{MINE}/p/explanation").json()
    assert answer["code"] == "NodeTooSmall"
    assert answer["elsewhere"] == ["shikirid runs in advise mode and does not block pods"]


def test_unknown_pods(daemon):
    for path in ("a/b", f"{MINE}/nothing"):
        problem(daemon.admin.get(f"{API}/pods/{path}/explanation"), 404, "NotFound")


def test_all_that_wait(town):
    here = town([shapes.cards("n1", 1)], documents(), [
        running("a", {GPU: 1}, "n1"), shapes.pod("p", {GPU: 1}, priority=7),
        shapes.pod("q", {GPU: 1}, ns="nlp"), shapes.pod("cpu")])
    answer = here.daemon.admin.get(API + "/waiting").json()["items"]
    assert [(one["namespace"], one["name"], one["tenant"], one["code"], one["priority"])
            for one in answer] == [("nlp", "q", "nlp", "CardsBusy", 0),
                                   (MINE, "p", "vision", "CardsBusy", 7)]
    assert answer[1]["headline"] == here.explain("p")["headline"]
    for query, names in (("tenant=nlp", ["q"]), (f"namespace={MINE}", ["p"]), ("limit=1", ["q"])):
        page = here.daemon.admin.get(f"{API}/waiting?{query}").json()
        assert [one["name"] for one in page["items"]] == names


def test_in_the_terminal(town):
    here = town([shapes.cards("n1", 2)], documents(), [
        running("a", {GPU: 2}, "n1"), shapes.pod("p", {GPU: 1})])
    here.ask("p")
    url = here.daemon.admin.url
    answer = here.explain("p")
    told = ctl("explain", "pod", f"{MINE}/p", server=url)
    assert (told.status, told.err) == (0, "")
    assert answer["headline"] in told.out and answer["unblockers"][0]["command"] in told.out
    assert "1 CardsBusy" in told.out and "insufficient free nvidia.com/gpu" in told.out
    assert ctl("explain", "pod", "p", "-n", MINE, "-o", "json", server=url).json() == answer
    assert ctl("explain", "pod", "a/b", server=url).status == 3
    rows = ctl("get", "waiting", "-o", "csv", "--tenant", "vision", server=url).rows()
    assert [(row["NAME"], row["WHY"]) for row in rows] == [("p", answer["headline"])]
    assert ctl("get", "waiting", "-n", "nlp", "-o", "csv", server=url).rows() == []


@pytest.mark.parametrize("namespace", ["kube-system", "nobodys"])
def test_who_has_no_tenant_is_given_none(town, namespace):
    here = town([shapes.cards("n1")], documents(), [running("p", {GPU: 1}, "n1", ns=namespace)])
    assert here.explain("p", namespace)["headline"].endswith("; its GPU usage is not charged to any tenant")
