"""A list replaces its default, so advice to add an entry prints the whole list."""
import re

import pytest
import yaml

import harness
import shapes
from harness import API
from test_cli import ctl
from test_dra_devices import user
from test_dry_run import plan
from test_dry_run_groups import codes
from test_dry_run_operators import BUSY, INFERRED, WHOLE, offline, ray_cluster
from test_options import set_policy

DEFAULTS = yaml.safe_load((harness.ROOT / "policies/default.yaml").read_text())["spec"]


def printed_list(text):
    """This also matches where the manual prints the list as code."""
    found, = re.findall(r"the whole list is `?(\[.*?\])", text)
    return yaml.safe_load(found)


@pytest.mark.parametrize("own", [None, ["JobSet"], []], ids=["default", "own", "empty"])
def test_the_advice_for_ray_keeps_the_other_kinds(tmp_path, own):
    report = offline(tmp_path, BUSY, ray_cluster(), policy=None if own is None else {"queue": {"inferGroups": own}})
    kinds = printed_list(report["caveats"])
    assert kinds == [*(DEFAULTS["queue"]["inferGroups"] if own is None else own), "Ray"]

    policy = {"queue": {"inferGroups": kinds}}
    assert codes(offline(tmp_path, BUSY, ray_cluster(), policy=policy))[1:] == WHOLE
    assert (codes(offline(tmp_path, BUSY, INFERRED["PyTorchJob"], policy=policy)) == WHOLE) == (own is None)


@pytest.mark.parametrize("own", [None, ["slow"], []], ids=["default", "own", "empty"])
def test_the_advice_for_a_device_class_keeps_the_other_classes(make_daemon, own):
    fast = shapes.device_class("fast", None)
    fast["spec"]["selectors"] = [{"cel": {"expression": "1.5 > 1.0"}}]  # shikirid cannot evaluate this.
    daemon = make_daemon([fast, shapes.claim("c", "nlp", "fast"), shapes.node("n", {}, {}),
                          shapes.resource_slice("n", [shapes.device(0)])], shapes.ALL_LENT)
    if own is not None:
        set_policy(daemon, dra={"classes": own})
    before = daemon.admin.get(API + "/policy").json()["spec"]["dra"]["classes"]
    classes = printed_list("\n".join(plan(daemon, user("p", "c", ns="nlp"))["caveats"]))
    assert classes == [*before, "fast"] and before == (DEFAULTS["dra"]["classes"] if own is None else own)

    set_policy(daemon, dra={"classes": classes})
    assert plan(daemon, user("p", "c", ns="nlp"))["pods"][0]["charge"]["gpuEquivalents"] == "1"


@pytest.mark.parametrize("page, section, field, added", [
    ("guide/distributed-training.md", "queue", "inferGroups", "Ray"), ("reference/dra.md", "dra", "classes", "YOUR-CLASS")])
def test_the_manual_prints_the_whole_default(page, section, field, added):
    assert printed_list((harness.ROOT / "docs" / page).read_text()) == [*DEFAULTS[section][field], added]


def test_the_bands_of_a_preset_are_to_be_added_to_the_sites_documents():
    printed = ctl("recommend", "preset", "--snapshot", harness.ROOT / "deploy/example/cluster.json").out
    assert "add these to that list:\ndocuments:\n" in printed
