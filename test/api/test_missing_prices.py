"""A limit on cost refuses a GPU model without a price, and every answer names that price."""
import pytest

import shapes
from harness import API
from live import GPU
from test_cli import ctl
from test_dry_run import plan
from test_guarantees import policy
from town import documents, member, running

T4 = "Tesla-T4"
NEEDS = "cost limits need pricesPerHour for"
NO_PRICES = policy(units={"pricesPerHour": {}})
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
    assert refusal(here.daemon) == f"QuotaCeiling: {NEEDS} {T4}"
    answer = here.explain("p")
    assert answer["code"] == "QuotaCeiling" and f"has a cost limit, but the policy has no price for {T4}" in answer["headline"]
    assert not answer["unblockers"] and "policy.units.pricesPerHour" in answer["headline"] + answer["detail"]
    report = plan(here.daemon, shapes.pod("q", {GPU: 1}))
    assert report["verdict"] == "QuotaExceeded" and f"no price for {T4}" in str(report["pods"])
    assert NEEDS in here.daemon.extender.post("/scheduler/v1/bind", shapes.binding(pod, "n1")).json()["Error"]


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
    assert f"{NEEDS} <GPU model>" in ctl("explain", "reason", "QuotaCeiling").out


@limited
def test_doctor_names_the_setting(make_daemon, text):
    done = ctl("doctor", "-o", "json", server=make_daemon([shapes.cards("n1")], text, NO_PRICES).admin.url)
    finding, = (one for one in done.json()["findings"] if one["id"] == "LimitIneffective")
    assert shapes.H100 in finding["what"] and "chart value policy.units.pricesPerHour" in finding["fix"]


def test_no_prices_are_no_problem_without_a_limit_in_cost(make_daemon):
    daemon = make_daemon([shapes.cards("n1"), shapes.cards("n2", 4, T4)], documents(), NO_PRICES)
    warnings = daemon.admin.get(API + "/warnings").json()
    assert not (warnings["examplePrices"] or warnings["missingPrices"] or warnings["ineffectiveLimits"])
    for command in (["doctor"], ["describe", "tenant", "vision"]):
        done = ctl(*command, server=daemon.admin.url)
        assert done.out and "price" not in (done.out + done.err).lower()


@pytest.mark.parametrize("text, prices, models", [
    (LIMITS[0], {}, [shapes.A100, T4]), (LIMITS[1], {}, [shapes.A100, T4]), (LIMITS[0], {shapes.A100: "2"}, [T4]),
    (documents({"costPerHour/A100": {"ceiling": "50"}}), {}, [shapes.A100]), (LIMITS[0], {shapes.A100: "2", T4: "0"}, None),
    (documents({GPU: {"ceiling": 1}}, budget={"gpuHours": "50", "period": "week"}), {}, None)],
    ids=["budget", "ceiling", "one-price", "one-model", "all-prices", "hours"])
def test_a_tenant_is_told_which_models_its_cost_omits(make_daemon, text, prices, models):
    nodes = [shapes.cards("n1", 4, T4), shapes.cards("n2", 4, shapes.A100), shapes.single("n3", product=shapes.A100)]
    daemon = make_daemon(nodes, text, policy(units={"pricesPerHour": prices}))
    assert daemon.admin.get(API + "/tenants/vision").json()["status"].get("unpricedModels") == models
    lines = [line for line in ctl("describe", "tenant", "vision", server=daemon.admin.url).out.splitlines() if "No price" in line]
    assert [", ".join(models) + ": the cost omits" in line and "units.pricesPerHour" in line for line in lines] == [True] * bool(models)


@pytest.mark.parametrize("prices", [{}, {T4: "1"}], ids=["missing", "set"])
def test_top_marks_a_budget_that_lacks_a_price(make_daemon, prices):
    daemon = make_daemon([shapes.cards("n1", 4, T4), running("a", {GPU: 1}, "n1")], LIMITS[2], policy(units={"pricesPerHour": prices}))
    assert ("0 (price missing)" in ctl("top", "subtenants", server=daemon.admin.url).out) == (not prices)
    assert ctl("top", "subtenants", "-o", "json", server=daemon.admin.url).json()["items"][0]["budgetPercent"] == "0"
