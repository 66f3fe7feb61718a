"""packing.narrow with the queue: a pod whose turn takes the last room gets the node of that turn."""
import json

import pytest

from harness import API
from live import GPU, Live, World, eventually
from test_decisions import ask, decisions, replay
from test_live_nudge import quota
from test_scoring import policy

NODES = ["cards-a", "cards-b", "cards-c"]


def start(world: World, ceiling: int, mode: str = "enforce") -> tuple[Live, dict]:
    """A daemon, and a Pending pod that needs a whole node."""
    document = json.loads(policy(narrow=True))
    document["spec"]["queue"] = {"mode": mode}
    daemon = world.start(documents=quota(ceiling), policy=json.dumps(document))
    pod = world.pod("whole-node", {GPU: 8})
    eventually(lambda: b"whole-node" in daemon.admin.get(API + "/waiting").body, "the plan has the pod")
    return daemon, pod


def passed(answer: bytes) -> list[str]:
    return json.loads(answer)["NodeNames"]


@pytest.mark.parametrize("ceiling, mode, n_considered", [(8, "enforce", 1), (16, "enforce", 3), (8, "off", 3)])
def test_only_the_last_room_skips_the_other_nodes(world: World, ceiling: int, mode: str, n_considered: int) -> None:
    daemon, pod = start(world, ceiling, mode)
    first, retry = ask(daemon, pod, NODES), ask(daemon, pod, NODES)
    assert len(passed(first)) == 1 and passed(retry) == NODES
    newest, oldest = decisions(daemon)[:2]
    assert (oldest["passed"], newest["passed"]) == (n_considered, 3)
    assert [replay(daemon, one).body for one in (oldest, newest)] == [first, retry]


@pytest.mark.parametrize("node", NODES)
def test_another_node_passes_if_that_of_the_turn_is_not_offered(world: World, node: str) -> None:
    daemon, pod = start(world, 8)
    assert passed(ask(daemon, pod, [node])) == [node]
