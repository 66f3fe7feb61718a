"""A dry run lists the nodes that tell most, and says how many it leaves out."""
import json

import shapes
from live import GPU, SHARED
from shapes import A100, H100, N
from test_cli import ctl
from test_dry_run import plan
from town import running, tainted

WHOLE = [shapes.cards(f"a-{i:02}") for i in range(60)]


def dry_run(daemon, tmp_path, pod, *flags):
    (tmp_path / "pod.json").write_text(json.dumps(pod))
    return ctl("dry-run", "-f", str(tmp_path / "pod.json"), *flags, server=daemon.admin.url).out


def test_nodes_that_offer_the_resource_come_first(make_daemon, tmp_path):
    daemon = make_daemon([tainted(shapes.cards("a"), "other"), *WHOLE, tainted(shapes.time_sliced("y"), "other"),
                          shapes.time_sliced("z"), running("theirs", {SHARED: 1}, "z", ns="nlp")])
    wanted = shapes.pod("web", {SHARED: 1})
    pod, = plan(daemon, wanted)["pods"]
    assert [(node["name"], node["code"]) for node in pod["nodes"][:4]] == [
        ("y", "NodeTainted"), ("z", "TrustBoundary"), ("a", "NodeTainted"), ("a-00", "ResourceNotOffered")]
    assert (len(pod["nodes"]), pod["omittedNodes"]) == (50, 13)
    for flags in (), ("-o", "wide"):
        text = dry_run(daemon, tmp_path, wanted, *flags)
        assert text.index("TrustBoundary") < text.index("ResourceNotOffered") and "13 more nodes are not listed\n" in text
    assert "-o wide lists up to 50 nodes for each pod" in " ".join(ctl("dry-run", "--help").out.split())


def test_the_selected_model_comes_first_and_gives_the_reason(make_daemon):
    daemon = make_daemon([*WHOLE, shapes.cards("z", product=A100), running("full", {GPU: 8}, "z")])
    pod, = plan(daemon, shapes.pod("web", {GPU: 1}, nodeSelector={N + "gpu.product": A100}))["pods"]
    assert A100 != H100 and (pod["code"], pod["nodes"][0]["name"]) == ("CardsBusy", "z")


def test_whole_gpus_come_before_slices_and_replicas_of_their_name(make_daemon):
    daemon = make_daemon([shapes.time_sliced("a"), shapes.single("b"), shapes.disguised("c"), shapes.cards("d"),
                          running("full", {GPU: 8}, "d")])
    pod, = plan(daemon, shapes.pod("web", {GPU: 2}))["pods"]
    assert [(node["name"], node["code"]) for node in pod["nodes"]] == [
        ("d", "CardsBusy"), ("b", "NotWholeGpus"), ("c", "SharedDisguised"), ("a", "ResourceNotOffered")]


def test_a_list_that_is_cut_gives_no_exact_count(make_daemon, tmp_path):
    pod = shapes.pod("web", {GPU: 1})
    assert "50 or more nodes fit" in dry_run(make_daemon(WHOLE), tmp_path, pod)
    daemon = make_daemon(WHOLE[:50])
    text = dry_run(daemon, tmp_path, pod)
    assert "50 nodes fit" in text and "not listed" not in text and plan(daemon, pod)["pods"][0]["omittedNodes"] == 0
