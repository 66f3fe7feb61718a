"""A printed fix starts the pod, also if something else is wrong."""
import copy
import json

import pytest
import shapes
from harness import API
from shapes import N
from test_dry_run_decisions import replica
from test_situations import GPU, SITUATIONS
from town import MINE, cordoned, labelled, listed, tainted


def nodes(one):
    return [item for item in one.items if item["kind"] == "Node"]


def a_ceiling(one):
    items = json.loads(one.documents)["items"]
    items[0]["spec"].setdefault("quota", {})["computeSlices"] = {"ceiling": "0"}
    return one._replace(documents=listed(*items))


def no_tenant(one):
    return one._replace(documents=listed(*json.loads(one.documents)["items"][1:]))


def a_failed_driver(one):
    for node in nodes(one):
        labelled(node, **{N + "gpu-driver-upgrade-state": "upgrade-failed"})
    return one


def a_cordon(one):
    for node in nodes(one):
        cordoned(node)
    return one


def a_gpu_cordon(one):
    def first(town):
        one.first(town)
        for name in town.nodes:
            town.paste(f"shikirictl cordon {name}")

    return one._replace(first=first)


def taints(one):
    for node in nodes(one):
        tainted(node, "only-" + node["metadata"]["name"])
    return one


def another_scheduler(one):
    def first(town):
        one.first(town)
        town.add(shapes.pod("caller", {GPU: 1}, schedulerName="gpus"))
        town.ask("caller")
        assert town.daemon.admin.request("DELETE", f"{API}/emulate/pods/{MINE}/caller").status == 200

    one.pod["spec"]["schedulerName"] = "gpu"
    return one._replace(first=first)


def disguised_replicas(one):
    for node in nodes(one):
        if GPU in node["status"]["capacity"]:
            labelled(node, **{GPU + ".replicas": "2", GPU + ".sharing-strategy": "time-slicing"})
            for amounts in ("capacity", "allocatable"):
                node["status"][amounts][GPU] = str(2 * int(node["status"][amounts][GPU]))
    return one


def a_group(one):
    one.pod["metadata"].setdefault("labels", {})["shikiri.dev/pod-group"] = "pair"
    one.pod["metadata"]["annotations"]["shikiri.dev/pod-group-size"] = "2"
    twin = copy.deepcopy(one.pod)
    twin["metadata"] |= {"name": "twin", "uid": shapes.uid()}
    return one._replace(others=[*one.others, twin])


def a_group_with_a_template(one):
    return a_group(one._replace(pod=replica(one.pod)))


CAUSES = [a_ceiling, no_tenant, a_failed_driver, a_cordon, a_gpu_cordon, taints, another_scheduler, disguised_replicas,
          a_group, a_group_with_a_template]


def plant(town, one):
    here = town(one.items, one.documents, [*one.others, one.pod], one.policy)
    one.first(here)
    return here


@pytest.mark.parametrize("cause", CAUSES)
@pytest.mark.parametrize("name", [name for name, one in SITUATIONS.items() if one.helps])
def test_each_fix_starts_the_pod(town, name, cause):
    one = cause(copy.deepcopy(SITUATIONS[name]))
    ns = one.pod["metadata"]["namespace"]
    members = [pod["metadata"]["name"] for pod in [*one.others, one.pod] if pod["metadata"]["name"] in ("twin", "p")]
    here = plant(town, one)
    answer = here.explain("p", ns)
    assert answer["headline"]
    for i, fix in enumerate(answer["unblockers"]):
        here = plant(town, one) if i else here
        here.follow(fix)
        for member in members:  # A group starts once each member has been offered its nodes.
            here.schedule(member, ns)
        assert all(here.schedule(member, ns) for member in members), (fix, here.explain("p", ns))
