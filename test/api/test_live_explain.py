"""Why a pod waits, on a live cluster."""
import json
import shlex

import shapes
from harness import API
from live import GPU, QUICK, eventually
from test_cli import ctl
from test_live_release import FULL, bound, force
from town import brief

MINE = "vision-train"
FREELY = json.dumps(shapes.tenant("vision", [MINE]))  # no quota


def explain(daemon, name="p"):
    response = daemon.admin.get(f"{API}/pods/{MINE}/{name}/explanation")
    assert response.status == 200, response
    return brief(response.json())


def test_before_all_is_listed(world):
    held = world.api.faults.arm("hold_before", path="/pods$", times=None)
    daemon = world.daemon().start(ready=False)
    assert held.reached.wait(20)
    answer = explain(daemon, "whoever")
    assert (answer["code"], answer["state"], answer["since"]) == ("NotReady", "Unknown", None)
    assert answer["headline"].startswith("shikirid is not ready: the cluster has not been listed yet")


def test_while_the_api_server_is_away(world):
    world.api.bookmarks = 0.2
    daemon = world.start(policy=QUICK.replace("bindTimeout: 1s", "staleness: 2s"))
    world.pod("p")
    eventually(lambda: daemon.admin.get(f"{API}/pods/{MINE}/p/explanation").status == 200, "it is known")
    world.deaf()
    world.api.faults.arm("status", path="/pods$", watch=False, code=500, times=None)
    answer = eventually(lambda: explain(daemon)["code"] == "NotReady" and explain(daemon), "it is away")
    assert "the data from the API server is stale" in answer["headline"]
    assert answer["state"] == "Pending"


def test_what_the_scheduler_says_comes_by_the_watch(world):
    daemon = world.start()
    world.pod("p")
    said = "0/4 nodes are available: 4 node(s) didn't match pod topology spread constraints. no more"

    def refuse(pod):
        pod["status"]["conditions"] = [{"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": said}]

    world.api.change("pods", "p", refuse, MINE)
    world.seen(daemon)
    answer = explain(daemon)
    assert answer["code"] == "NotAsked"
    assert answer["headline"].endswith("before it calls shikiri")
    assert answer["detail"] == said.removesuffix(". no more")
    assert answer["elsewhere"] == ["shikiri says: " + said]


def test_the_place_of_a_pod_that_vanished(world):
    """Nobody ends there by himself, so an administrator has to say that it is free."""
    daemon = world.start(documents=FREELY)
    for node in ("cards-a", "cards-b", "cards-c"):
        bound(world, daemon, node, FULL, node)
    force(world, daemon, shapes.pod("cards-b"))
    pod = world.pod("p", FULL)
    world.seen(daemon)
    assert daemon.passes(pod) == []
    answer = explain(daemon)
    assert answer["headline"] == f"All 24 eligible {GPU} are in use, and the pod needs 8"
    waits, frees = answer["unblockers"][0], answer["unblockers"][-1]
    assert (waits["kind"], frees["kind"]) == ("waitFor", "admin")
    assert "cards-b" not in waits["command"] and "vision-train/cards-b" in frees["text"]
    done = ctl(*shlex.split(frees["command"])[1:], server=daemon.admin.url)
    assert done.status == 0, done
    assert daemon.passes(pod) == ["cards-b"]


def test_a_node_that_turned_a_pod_away(world):
    daemon = world.start(documents=FREELY)
    pod = world.pod("p", FULL)
    for node in ("cards-b", "cards-c"):
        bound(world, daemon, node, FULL, node)
    world.api.kubelet.refuse_next()
    bound(world, daemon, "refused", {GPU: 1})
    eventually(lambda: daemon.verdicts(pod)["cards-a"] == "Held", "the node rests")
    answer = explain(daemon)
    assert answer["code"] == "Held"
    assert answer["headline"].startswith("The kubelet on cards-a rejected a pod although GPUs are free")
    assert explain(daemon, "refused")["code"] == "Ended"
