"""A limit on cost refuses a GPU model without a price, and every answer names that price."""
import pytest

import shapes
from live import GPU
from test_cli import ctl
from test_dry_run import plan
from test_guarantees import policy
from town import documents, member, running

T4 = "Tesla-T4"
BUDGET = {"budget": {"cost": "50", "period": "week"}}
LIMITS = [documents(**BUDGET), documents({"costPerHour": {"ceiling": "50"}}),
          documents(subtenants={"by": "namespace", "default": BUDGET})]
limited = pytest.mark.parametrize("text", LIMITS, ids=["budget", "ceiling", "subtenant"])


def refusal(daemon, node="n1"):
    answer = daemon.extender.post("/scheduler/v1/filter", shapes.args(shapes.pod("p", {GPU: 1}), [node])).json()
    return answer["FailedAndUnresolvableNodes"].get(node)


@limited
def test_the_event_the_explanation_and_the_dry_run(town, text):
    pod = shapes.pod("p", {GPU: 1})
    here = town([shapes.cards("n1", 4, T4)], text, [pod])
    assert refusal(here.daemon) == f"QuotaCeiling: a cost limit needs a price for {T4}"
    answer = here.explain("p")
    assert answer["code"] == "QuotaCeiling" and f"has a cost limit, but the policy has no price for {T4}" in answer["headline"]
    assert not answer["unblockers"]
    report = plan(here.daemon, shapes.pod("q", {GPU: 1}))
    assert report["verdict"] == "QuotaExceeded" and f"no price for {T4}" in str(report["pods"])
    assert "a price for" in here.daemon.extender.post("/scheduler/v1/bind", shapes.binding(pod, "n1")).json()["Error"]


@limited
@pytest.mark.parametrize("priced", [[], [shapes.cards("n2", 1)]], ids=["alone", "beside-too-few"])
def test_a_group_is_told_of_the_price(town, text, priced):
    nodes, members = [shapes.cards("n1", 4, T4), *priced], [member(f"m{i}", 2) for i in range(2)]
    here = town(nodes, text, members)
    answer = here.explain("m0")
    assert f"no price for {T4}" in answer["headline"] + answer.get("detail", "") and "ceiling" not in answer["headline"], answer
    report = str(plan(town(nodes, text).daemon, {"manifests": members}))
    assert f"no price for {T4}" in report and "within the tenant's ceiling" not in report


def test_a_price_of_zero_leaves_the_model_open(make_daemon):
    assert refusal(make_daemon([shapes.cards("n1", 4, T4)], LIMITS[0], policy(units={"pricesPerHour": {T4: "0"}}))) is None


def test_a_ceiling_on_a_priced_model_is_the_reason_to_wait(town):
    here = town([shapes.cards("n1", 4, T4), shapes.cards("n2")], documents({GPU: {"ceiling": 1}}, **BUDGET),
                [running("a", {GPU: 1}, "n2"), shapes.pod("p", {GPU: 1})])
    assert "uses 1 of its 1" in here.explain("p")["headline"]


def test_the_reference_of_the_code_has_the_message():
    assert "a cost limit needs a price for <GPU model>" in ctl("explain", "reason", "QuotaCeiling").out
