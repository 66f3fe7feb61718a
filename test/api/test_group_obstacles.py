"""A Pending group is told what stops all of it, in the same words everywhere."""
import json
import os
import re

import pytest

import group_oracle
import mig
import shapes
import test_dra_devices
import test_gpu_quota
from harness import API
from live import GPU, SHARED, eventually
from test_cli import ctl
from test_dry_run import plan
from test_explain_causes import cpu, node
from test_explain_guarantees import EVICT
from test_usable_guarantees import owned, owner, pod, tenant, waiting
from town import band, brief, cordoned, labelled, listed, tainted

world = test_gpu_quota.world

SEEDS = range(0, 2000 if os.environ.get("SHIKIRI_TEST_FULL") == "1" else 80, 20)
NEVER = "Group train would not fit even on an empty cluster, because "
BEYOND = "Group train as a whole exceeds what is left of the guarantee of tenant lab"
NO_NODE_CODES = ("NotAsked", "NodeNotSelected", "NodeTainted", "NodeTooSmall", "NodePoolNotAllowed")
OPT_OUT = "pod-group-size"
LENDER = (owner("lab", 8, 8), tenant("guest"))


def members(*sizes, **last):
    """The last one also gets that spec."""
    pods = [pod("lab", f"train-{i}", gpus, group=("train", len(sizes))) for i, gpus in enumerate(sizes)]
    pods[-1]["spec"].update(last)
    return pods


def borrowed(*nodes):
    """The nodes, each filled by a borrower."""
    return [*nodes, *(pod("guest", f"secret-{i}", one["status"]["allocatable"][GPU], one["metadata"]["name"]) for i, one in enumerate(nodes))]


def text_of(answer):
    return ". ".join(filter(None, [answer["headline"], answer["detail"]]))


def answers(daemon, pods):
    """The code and the text in the list of pods and in each member's explanation. The list of workloads repeats one of them."""
    names = [one["metadata"]["name"] for one in pods]
    rows = waiting(daemon, *names)
    rows += [brief(daemon.admin.get(f"{API}/pods/lab/{name}/explanation").json()) for name in names]
    workloads = {(row["code"], row["headline"]) for row in daemon.admin.get(API + "/workloads").json()["items"] if row["code"]}
    assert workloads and workloads <= {(row["code"], row["headline"]) for row in rows}
    return {(row["code"], text_of(row)) for row in rows}


def dry_run(tmp_path, cluster, documents, pods):
    (tmp_path / "cluster.json").write_text(listed(*cluster))
    (tmp_path / "tenants.json").write_text(documents)
    return json.loads(ctl("dry-run", "--snapshot", tmp_path / "cluster.json", "--apply", tmp_path / "tenants.json",
                          "-f", "-", "-o", "json", stdin=listed(*pods)).out)


# --- random sites ---

def claim_of(code, text):
    """What a user would conclude from the answer."""
    if re.search("even on an empty cluster|needs at least", text):
        return "never"
    if "does not fit as a whole while node" in text:
        return "outage"
    # A fault that all members share has a single pod's answer.
    if code in NO_NODE_CODES and "GPUs are free on" not in text or re.search(f"only 0 of .* gets ({'|'.join(NO_NODE_CODES)})", text):
        return "no node"
    return "beyond" if BEYOND in text else "reclaim" if re.search("Reclaim|reclaimed|Borrowers|lent out", code + text) else "wait"


TRUE_CLAIMS = {"never": {"never"}, "outage": {"outage"}, "borrows": {"beyond", "wait"}, "guaranteed": {"reclaim", "wait"}}


def check_site(site, told):
    truth = group_oracle.truth(site)
    claims = {claim_of(*one) for one in told}
    shares_fault = len(set(site.members)) == 1 or len(told) == 1
    assert claims <= TRUE_CLAIMS[truth] | ({"no node"} if shares_fault and truth in ("never", "outage") else set()), (truth, told, site)
    assert not [text for _, text in told if any(name in text for name in group_oracle.STRANGERS)]
    return claims


@pytest.mark.parametrize("first", SEEDS)
def test_no_group_waits_in_vain_and_none_that_fits_is_told_otherwise(make_daemon, tmp_path, first):
    for seed in range(first, first + SEEDS.step):
        site = group_oracle.random_site(seed)
        cluster, documents, pods = group_oracle.cluster(site), group_oracle.documents(site), group_oracle.group(site)
        daemon = make_daemon(cluster + pods, documents)
        told = answers(daemon, pods)
        daemon.stop()
        row = dry_run(tmp_path, cluster, documents, pods)["pods"][0]
        predicted = {(row["code"] or "", row["detail"] or "")}
        if check_site(site, told) & {"never", "outage"}:
            assert {text for _, text in told} == {row["detail"]} or check_site(site, predicted) == {"no node"}, seed
            assert len(told) == 1, seed
        else:
            check_site(site, predicted)


def test_the_random_sites_have_every_truth():
    assert {group_oracle.truth(group_oracle.random_site(seed)) for seed in range(SEEDS.stop)} == set(TRUE_CLAIMS)


# --- each cause ---

def private_pool(name="inference"):
    return {"apiVersion": "shikiri.dev/v1", "kind": "NodePool", "metadata": {"name": name},
            "spec": {"nodeSelector": {"matchLabels": {"kubernetes.io/hostname": "n2"}}, "tenants": ["guest"]}}


def with_lost_gpu(one):
    one["status"]["allocatable"][GPU] = str(int(one["status"]["capacity"][GPU]) - 1)
    return one


def with_rdma(one, healthy):
    one["status"]["capacity"]["rdma/ib"], one["status"]["allocatable"]["rdma/ib"] = "1", str(healthy)
    return one


def needing_rdma(pods):
    for one in pods:
        one["spec"]["containers"][0]["resources"]["limits"]["rdma/ib"] = "1"
    return pods


def apart(pods):
    term = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"shikiri.dev/pod-group": "train"}}}
    for one in pods:
        one["spec"]["affinity"] = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}
    return pods


def two(second=None):
    return borrowed(node("n1", 4), second or node("n2", 4))


NO_NODE = NEVER + "its pod train-1 gets "
CROWD = NEVER + "the nodes cannot hold all its {} pods"
CLOSED = NEVER + "too few nodes suit its pod train-0 "
CAUSES = {
    "selector": (two(), LENDER, members(4, 4, nodeSelector={"rack": "typo"}),
                 NO_NODE + "NodeNotSelected. On n1: the node does not match nodeSelector rack=typo"),
    "the label that no node has": (two(labelled(node("n2", 4), fast="yes")), LENDER, members(4, 4, nodeSelector={"fast": "yes", "rack": "typo"}),
                                   NO_NODE + "NodeNotSelected. On n2: the node does not match nodeSelector rack=typo"),
    "taint": (two(tainted(node("n2", 4), "special")), LENDER, members(4, 4, nodeSelector={"kubernetes.io/hostname": "n2"}),
              NO_NODE + "NodeTainted. On n2: the pod does not tolerate the taint special:NoSchedule"),
    "cpu": (two(), LENDER, [members(4, 4)[0], cpu(members(4, 4)[1], 64)], NO_NODE + "InsufficientResources. On n1: requests 64 of cpu, 16 free"),
    "size": (two(), (owner("lab", 4, 4, ceiling=4), tenant("guest")), members(1, 5), NO_NODE + f"NodeTooSmall. On n1: requests 5 of {GPU}, 4 allocatable"),
    "cluster": (two(), LENDER, members(4, 4, 1), "Group train needs at least 9 GPUs, but the cluster has 8"),
    "ceiling": (two(), (owner("lab", 4, 4, ceiling=4), tenant("guest")), members(4, 1),
                "Group train needs at least 5 gpuEquivalents, but the ceiling of tenant lab is 4"),
    "band": (two(), (owner("lab", 4, 4), tenant("guest"), band("strict", 0, 0, mayBorrow=False)), members(4, 1),
             "Group train needs at least 5 gpuEquivalents, but its PriorityBand strict may not borrow. The guarantee of tenant lab is 4"),
    "kept": (two(), (owner("lab", 4, 4), owner("keeper", 3), tenant("guest")), members(4, 2),
             NEVER + "GPUs are kept for other tenants' guarantees"),
    "kept, beside a sound selector": ([*two(labelled(node("n2", 4), rack="a")), labelled(node("n3", 4), rack="a")], (owner("lab", 4, 4), owner("keeper", 7), tenant("guest")),
                                      members(4, 2, nodeSelector={"rack": "a"}), NEVER + "GPUs are kept for other tenants' guarantees"),
    "packing": (two(), LENDER, members(3, 3, 2), CROWD.format(3)),
    "cpu of all": (two(), LENDER, [cpu(one, 10) for one in members(1, 1, 1)], NEVER + "together its pods get InsufficientResources. On n1: requests 10 of cpu, 6 free"),
    "closed by a taint": (two(tainted(node("n2", 4), "special")), LENDER, members(4, 4),
                          CLOSED + "(NodeTainted). On n2: the pod does not tolerate the taint special:NoSchedule"),
    "closed by a NodePool": (two(), (*LENDER, private_pool()), members(4, 4),
                             CLOSED + "(NodePoolNotAllowed). On n2: the NodePool inference does not admit the tenant"),
    "closed by a NodePool with a tenant's name": (two(), (*LENDER, private_pool("guest-h100")), members(4, 4),
                                                  CLOSED + "(NodePoolNotAllowed). On n2: its NodePool does not admit the tenant"),
    "unlike CPU": (two(), LENDER, [cpu(one, 9 + i) for i, one in enumerate(members(1, 1, 1))], re.compile(NEVER + "together its pods get InsufficientResources")),
    "too many for the CPUs": (borrowed(*(node(f"n{i:02}", 8) for i in range(20))), LENDER, [cpu(one, 9) for one in members(*[1] * 21)],
                              re.compile(NEVER + "together its pods get InsufficientResources")),
    "too large with the lost GPU too": (two(with_lost_gpu(node("n2", 4))), LENDER, members(4, 4, 1), "Group train needs at least 9 GPUs, but the cluster has 8"),
    "too many for a search": (borrowed(*(node(f"n{i:02}", 8) for i in range(30))), LENDER, [cpu(one, 1 + i % 2) for i, one in enumerate(members(*[5] * 31))],
                              CROWD.format(31)),
    "anti-affinity": (two(), LENDER, apart(members(1, 1, 1)), re.compile(re.escape(NEVER + "together its pods get PodAntiAffinity. On n1: "))),
    "lost node": (two(cordoned(node("n2", 4))), LENDER, members(4, 4), "Group train does not fit as a whole while node n2 is out of service (Cordoned)"),
    "the lost node that it needs": (borrowed(cordoned(tainted(node("n0", 4), "special")), node("n1", 4), cordoned(node("n2", 4))), LENDER, members(4, 4),
                                    "Group train does not fit as a whole while node n2 is out of service (Cordoned)"),
    "lost GPU": (two(with_lost_gpu(node("n2", 4))), LENDER, members(4, 4), "Group train does not fit as a whole while node n2 has lost GPUs"),
    "lost RDMA device": (borrowed(with_rdma(node("n1", 4), 1), with_rdma(node("n2", 4), 0)), LENDER, needing_rdma(members(4, 4)),
                         "Group train does not fit as a whole while node n2 has lost devices"),
    "a lost device that it does not need": (borrowed(with_rdma(node("n1", 4), 0), cordoned(node("n2", 4))), LENDER, members(4, 4),
                                            "Group train does not fit as a whole while node n2 is out of service (Cordoned)"),
    "tainted DRA device": (test_dra_devices.cluster(n1=[shapes.device(0)], n2=[shapes.device(0), shapes.device(1, taints=[{"key": "xid", "effect": "NoSchedule"}])]),
                           (tenant("lab"),), members(1, 2), "Group train does not fit as a whole while node n2 has lost GPUs"),
    "GPU that is not listed": (two(labelled(node("n2", 3), **{GPU + ".count": "4"})), LENDER, members(4, 4),
                               re.compile("Group train does not fit as a whole while node n2 ")),
    "dead driver": ([*borrowed(node("n1", 4)), shapes.node("n2", {}, {GPU + ".present": "true"})], LENDER, members(4, 4),
                    re.compile("Group train does not fit as a whole while node n2 ")),
    "too large with the lost node too": (two(cordoned(node("n2", 4))), LENDER, members(4, 4, 4), "Group train needs at least 12 GPUs, but the cluster has 8"),
    "guarantee": (two(), (owner("lab", 4, 4), tenant("guest")), members(4, 4), re.compile(BEYOND)),
}


@pytest.mark.parametrize("cause", CAUSES)
def test_the_lists_each_explanation_and_a_dry_run_name_the_cause(make_daemon, tmp_path, cause):
    cluster, documents, pods, expected = CAUSES[cause]
    daemon = make_daemon(cluster + pods, listed(*documents), args=EVICT)
    (code, text), = answers(daemon, pods)
    assert code == "GroupDoesNotFit"
    assert text == expected if isinstance(expected, str) else expected.match(text), text
    report = dry_run(tmp_path, cluster, listed(*documents), pods[::-1])
    assert {(row["code"], row["detail"]) for row in report["pods"]} == {(code, BEYOND if cause == "guarantee" else text)}


@pytest.mark.parametrize("cause", ["selector", "guarantee"])
def test_no_note_blames_borrowers_but_filter_replies_as_for_one_pod(make_daemon, cause):
    cluster, documents, pods, _ = CAUSES[cause]
    daemon = make_daemon(cluster + pods, listed(*documents))
    waiting(daemon, "train-0")
    assert "borrower" not in daemon.admin.get(f"{API}/pods/lab/train-0/explanation").text
    assert "ReclaimNeeded" in daemon.extender.post("/scheduler/v1/filter", shapes.args(pods[0], ["n1", "n2"])).text


@pytest.mark.parametrize("documents, code", [((owner("lab", 8, ceiling=8),), "QuotaCeiling"),
                                             ((owner("lab", 8), band("strict", 0, 0, mayBorrow=False)), "BandMayNotBorrow")])
def test_a_dry_run_also_names_the_quota_that_keeps_a_group_from_borrowing(tmp_path, documents, code):
    cluster = [*(node(f"n{i}", 4) for i in range(4)), pod("lab", "old", 4, "n0")]
    detail, = {row["detail"] for row in dry_run(tmp_path, cluster, listed(*documents), members(4, 4))["pods"]}
    assert detail.startswith(f"{BEYOND}. Its pod train-1 gets {code}: requests 4 of gpuEquivalents"), detail


def codes(daemon, pods):
    """Each member's code, once the lists and its explanation agree on it."""
    answers(daemon, pods)
    rows = waiting(daemon, *(one["metadata"]["name"] for one in pods))
    for row in rows:
        assert daemon.admin.get(f"{API}/pods/lab/{row['name']}/explanation").json()["code"] == row["code"]
    return [row["code"] for row in rows]


def on_replicas(one):
    one["spec"]["containers"][0]["resources"] = {"limits": {SHARED: "1"}}
    return one


def with_host_port(one):
    one["spec"]["containers"][0]["ports"] = [{"containerPort": 80, "hostPort": 80}]
    return one


# Each guarantee has room for the first member, but not for the second.
OWN_LIMITS = {
    "band": ([node("n1", 8), node("n2", 8), pod("lab", "old", 6, "n1")], (owner("lab", 8), band("strict", 0, 0, mayBorrow=False)),
             members(1, 4), "BandMayNotBorrow"),
    "nothing to borrow": ([*borrowed(node("n1", 4)), node("n2", 4)], (owner("lab", 2, 2), owner("keeper", 2), tenant("guest")),
                          members(1, 4), "QuotaBorrowUnavailable"),
    "kept pool": ([node("n1", 4), shapes.time_sliced("s1"), shapes.time_sliced("s2"), pod("guest", "secret", 1, "s2", SHARED)],
                  (owner("lab", 1, unit=GPU), owner("keeper", 4, unit=SHARED), tenant("guest")),
                  [members(1, 1)[0], on_replicas(members(1, 1)[1])], "QuotaBorrowUnavailable"),
}


@pytest.mark.parametrize("limit", OWN_LIMITS)
def test_only_the_member_that_quota_stops_keeps_its_code(make_daemon, limit):
    cluster, documents, pods, code = OWN_LIMITS[limit]
    daemon = make_daemon(cluster + pods, listed(*documents))
    assert codes(daemon, pods) == ["GroupDoesNotFit", code]
    assert [BEYOND in text for _, text in sorted(answers(daemon, pods), key=lambda one: one[0] == code)] == [True, False]


def test_the_guarantee_is_named_before_a_host_port_that_reclaim_would_free(make_daemon):
    pods = [with_host_port(one) for one in members(4, 4)]
    cluster = [with_host_port(one) if one["kind"] == "Pod" else one for one in two()]
    (code, text), = answers(make_daemon(cluster + pods, listed(owner("lab", 4, 4), tenant("guest"))), pods)
    assert code == "GroupDoesNotFit" and text.startswith(BEYOND)


def test_a_dry_run_names_a_spent_budget_once_and_not_the_guarantee(tmp_path):
    documents = listed(owner("lab", 4, budget={"gpuHours": "0", "period": "month"}))
    detail, = {row["detail"] for row in dry_run(tmp_path, [node("n1", 4), node("n2", 4)], documents, members(4, 4))["pods"]}
    assert detail.count("BudgetSpent") == 1 and BEYOND not in detail, detail


@pytest.mark.parametrize("sizes, code", [(("3", "3"), "GroupIncomplete"), (("2", "3"), "InvalidRequest")])
def test_a_group_that_is_not_whole_does_not_blame_borrowers(make_daemon, tmp_path, sizes, code):
    pods = members(4, 4)
    for one, size in zip(pods, sizes, strict=True):
        one["metadata"]["annotations"]["shikiri.dev/pod-group-size"] = size
    daemon = make_daemon(two() + pods, listed(*LENDER))
    assert {told for told, _ in answers(daemon, pods)} == {code}
    assert {row["code"] for row in dry_run(tmp_path, two(), listed(*LENDER), pods)["pods"]} == {code}
    assert "ReclaimNeeded" in daemon.extender.post("/scheduler/v1/filter", shapes.args(pods[0], ["n1", "n2"])).text


def test_groups_of_one_shape_each_name_their_own_pod(make_daemon):
    pods = members(4, 4, nodeSelector={"rack": "typo"})
    twins = [pod("lab", "a", 4, group=("twin", 2), nodeSelector={"rack": "typo"}), pod("lab", "b", 4, group=("twin", 2))]
    sound = [pod("lab", name, 4, group=("sound", 2)) for name in "cd"]
    rows = waiting(make_daemon([*two(), *pods, *twins, *sound], listed(*LENDER)), "train-0", "b", "c")
    assert "its pod train-1 " in rows[0]["headline"] and re.match("Group twin .* its pod a ", rows[1]["headline"])
    assert rows[2]["code"] == "ReclaimNeeded"


def test_a_fault_of_all_members_keeps_its_code(make_daemon):
    pods = members(5, 5)
    assert {code for code, _ in answers(make_daemon([node("n1", 4), *pods], listed(tenant("lab"))), pods)} == {"NodeTooSmall"}


@pytest.mark.parametrize("others, is_kept", [([], True), ([pod("keeper", "own", 4, "n2")], False)])
def test_a_group_that_fits_later_is_told_that_free_gpus_are_kept(make_daemon, others, is_kept):
    pods = members(4, 4)
    cluster = [*borrowed(node("n1", 4)), node("n2", 4), node("n3", 4), *others, *pods]
    (code, text), = answers(make_daemon(cluster, listed(tenant("lab"), tenant("guest"), owner("keeper", 4))), pods)
    assert code == "GroupDoesNotFit" and claim_of(code, text) == "wait" and ("kept for guarantees" in text) == is_kept


GRANT = {"apiVersion": "shikiri.dev/v1", "kind": "Grant", "metadata": {"name": "deadline"},
         "spec": {"tenant": "keeper", "unit": "gpuEquivalents", "guaranteed": 3, "until": "2099-01-01T00:00:00Z", "reason": "paper"}}


@pytest.mark.parametrize("cluster, documents, sizes", [
    (two(), (owner("keeper", 0), GRANT), (4, 2)),
    ([*borrowed(node("n1", 4)), cordoned(node("n2", 4)), pod("keeper", "own", 4, "n2")], (owner("keeper", 4),), (2, 2))],
    ids=["a grant ends", "the guarantee is in use on a cordoned node"])
def test_gpus_that_are_not_kept_for_good_are_no_obstacle(make_daemon, cluster, documents, sizes):
    pods = members(*sizes)
    told = answers(make_daemon(cluster + pods, listed(tenant("lab"), tenant("guest"), *documents)), pods)
    assert {claim_of(*one) for one in told} == {"wait"}, told


def test_a_suspended_tenant_hears_that_first(make_daemon):
    pods = members(4, 2)
    assert {code for code, _ in answers(make_daemon(two() + pods, listed(tenant("lab", suspended=True))), pods)} == {"TenantSuspended"}


def test_members_that_must_spread_are_not_judged_node_by_node(make_daemon):
    pods = members(2, 2, 2, 2)
    for one in pods:
        one["spec"]["topologySpreadConstraints"] = [{"maxSkew": 1, "topologyKey": "kubernetes.io/hostname", "whenUnsatisfiable": "DoNotSchedule",
                                                     "labelSelector": {"matchLabels": {"shikiri.dev/pod-group": "train"}}}]
    assert {code for code, _ in answers(make_daemon(two() + pods, listed(*LENDER)), pods)} == {"ReclaimNeeded"}


@pytest.mark.parametrize("spec, others", [({}, {}), ({"nodeSelector": {mig.LABEL: "whole"}}, {}), ({}, {"rdma/ib": "1"})], ids=["plain", "selector", "RDMA"])
def test_a_group_that_needs_another_mig_layout_has_no_obstacle(make_daemon, spec, others):
    nodes = [node("n1", 1), mig.node("n2")]
    pods = members(1, 2, **spec)
    for amounts in *pods[1]["spec"]["containers"][0]["resources"].values(), *(one["status"][key] for one in nodes for key in ("capacity", "allocatable")):
        amounts.update(others)
    pool = {"apiVersion": "shikiri.dev/v1", "kind": "MigPool", "metadata": {"name": "mig"},
            "spec": {"nodeSelector": {"matchLabels": {"pool": "mig"}}, "layouts": {"whole": {GPU: 2}}, "allowModeChange": True}}
    told = answers(make_daemon(nodes + pods, listed(owner("lab", 3), pool)), pods)
    assert not {claim_of(*one) for one in told} & {"never", "outage", "beyond"}, told


def test_a_placement_that_only_a_full_search_finds_is_not_denied(make_daemon):
    """The first fit puts both pods of 3 GPUs on one node, which leaves no room for the last pod."""
    pods = members(3, 3, 2, 2, 2, 2)
    told = answers(make_daemon([*borrowed(node("n1", 7), node("n2", 7)), *pods], listed(owner("lab", 14, 14), tenant("guest"))), pods)
    assert {claim_of(*one) for one in told} <= TRUE_CLAIMS["guaranteed"]


# --- torchrun ---

def torchrun(*sizes, **last):
    pods = members(*sizes, **last)
    for one in pods:
        one["metadata"] |= {"labels": {}, "annotations": {}, "ownerReferences": [
            {"apiVersion": "kubeflow.org/v1", "kind": "PyTorchJob", "name": "train", "uid": "o", "controller": True}]}
        one["spec"]["containers"][0]["env"] = [{"name": "PET_NNODES", "value": str(len(sizes))}]
    return pods


@pytest.mark.parametrize("pods, may_opt_out", [(torchrun(4, 4, 4), True), (torchrun(4, 4, nodeSelector={"rack": "typo"}), False), (torchrun(4, 5), False)],
                         ids=["too many", "selector", "size"])
def test_only_a_job_of_sound_members_is_advised_to_opt_out(make_daemon, tmp_path, pods, may_opt_out):
    daemon = make_daemon(two() + pods, listed(*LENDER))
    waiting(daemon, "train-0")
    assert (OPT_OUT in daemon.admin.get(f"{API}/pods/lab/train-0/explanation").text) == may_opt_out
    assert (OPT_OUT in str(dry_run(tmp_path, two(), listed(*LENDER), pods)["caveats"])) == may_opt_out


def test_a_lost_gpu_does_not_read_as_lasting_for_a_torchrun_job(make_daemon, tmp_path):
    cluster, pods = two(with_lost_gpu(node("n2", 4))), torchrun(4, 4)
    assert "never fit" not in str(answers(make_daemon(cluster + pods, listed(*LENDER)), pods))
    assert "never fit" not in str(dry_run(tmp_path, cluster, listed(*LENDER), pods))


# --- kubectl ---

def submit(world, pods):
    """Creates the pods so that their events are due. Returns a function that lists each pod's GPUWaiting notes."""
    for one in pods:
        one["spec"]["schedulerName"] = "shikiri"
        one["metadata"]["creationTimestamp"] = pod("lab", "due", 1, age=10)["metadata"]["creationTimestamp"]
    created = [world.api.create(one) for one in pods]
    return lambda: [[event["note"] for event in world.events(one, "GPUWaiting")] for one in created]


def test_the_event_and_the_gpu_quota_say_the_same(world):
    world.api.create(shapes.namespace("lab"))
    pods = [owned(one, "Job") for one in members(4, 4, nodeSelector={"rack": "typo"})]
    daemon = world.start(documents=listed(tenant("lab")), args=test_gpu_quota.ON)
    expected = "GroupDoesNotFit: " + plan(daemon, json.loads(listed(*pods)))["pods"][0]["detail"]
    assert NO_NODE in expected
    notes = submit(world, pods)
    eventually(lambda: all(any(note.startswith(expected) for note in of_pod) for of_pod in notes()), notes)
    eventually(lambda: expected in str(test_gpu_quota.status(world, "lab")), "the GPUQuota has it")
    assert {f"{code}: {text}" for code, text in answers(daemon, pods)} == {expected}

    daemon.apply(listed(tenant("lab", quota={"gpuEquivalents": {"ceiling": 4}})))
    world.api.set_node("cards-a", labels={"rack": "typo"})
    eventually(lambda: any("the ceiling of tenant lab is 4" in note for note in notes()[0]), notes, timeout=150)  # It waits a minute.


FOUR = {"gpuEquivalents": {"ceiling": 4}}
SIX_GUARANTEED = {GPU: {"guaranteed": 6, "ceiling": "unlimited"}}


@pytest.mark.parametrize("lab, who", [
    (tenant("lab", SIX_GUARANTEED | FOUR), "Tenant lab"),
    (tenant("lab", SIX_GUARANTEED, subtenants={"by": "namespace", "default": {"quota": FOUR}}), "Subtenant lab/lab")], ids=["tenant", "subtenant"])
def test_a_job_at_a_ceiling_is_told_of_that_and_not_of_the_guarantee(world, lab, who):
    """The guarantee has room for two of the three members, and the ceiling for none."""
    world.api.create(shapes.namespace("lab"))
    world.running("old", "cards-a", {GPU: 4}, ns="lab")
    daemon = world.start(documents=listed(lab), args=test_gpu_quota.ON)
    pods = torchrun(1, 1, 1)
    notes = submit(world, pods)
    (code, text), = answers(daemon, pods)
    assert code == "QuotaCeiling" and text.startswith(who) and BEYOND not in text, text
    eventually(lambda: all(any(note.startswith(f"QuotaCeiling: {who}") for note in of_pod) for of_pod in notes()), notes)
    eventually(lambda: f"QuotaCeiling: {who}" in str(test_gpu_quota.status(world, "lab")), "the GPUQuota has it")
    assert BEYOND not in str([notes(), test_gpu_quota.status(world, "lab")])
