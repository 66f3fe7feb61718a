"""The chart sets no prices, and refuses values whose limits need some. test/e2e/suite/prices_test.go has the upgrades."""
import json

import pytest
import yaml

import harness
import shapes
from test_chart import daemon_file, helm, render

BUDGET = {"budget": {"cost": 0, "period": "week"}}
CEILING = {"quota": {"costPerHour/H100": {"ceiling": "unlimited"}}}
LIMITED = [BUDGET, CEILING, {"quota": {"costPerHour": {"guaranteed": "5"}}},
           {"subtenants": {"by": "namespace", "default": BUDGET}},
           {"subtenants": {"byLabel": "user", "overrides": {"ann": {}, "bob": CEILING}}}]


@pytest.mark.parametrize("policy, units", [
    ({}, {"pricesPerHour": {}}), ({"units": {}}, {"pricesPerHour": {}}), ({"units": {"pricesPerHour": None}}, {"pricesPerHour": {}}),
    ({"units": {"migCharge": "memory"}}, {"migCharge": "memory", "pricesPerHour": {}}),
    ({"units": {"pricesPerHour": {"T4": "1"}}}, {"pricesPerHour": {"T4": "1"}})])
def test_the_policy_has_only_the_prices_of_the_values(policy, units):
    assert daemon_file(render(policy=policy, preset="small"), "policy.yaml")["spec"]["units"] == units


@pytest.mark.parametrize("spec", LIMITED)
def test_a_limit_in_cost_needs_prices(spec):
    document = {"apiVersion": "shikiri.dev/v1", "kind": "Tenant", "metadata": {"name": "b"}, "spec": spec}
    values = {"tenants": {"a": spec, "c": {}}, "documents": [document]}
    refused = helm("template", **values)
    assert refused.returncode != 0 and "would stay Pending: a, b.\n" in refused.stderr
    assert render(policy={"units": {"pricesPerHour": {shapes.H100: "0"}}}, **values)


def test_the_printed_prices_are_the_built_in_examples():
    printed = helm("template", tenants={"a": BUDGET}).stderr.partition("--set-json 'policy.units.pricesPerHour=")[2].partition("'")[0]
    built_in = yaml.safe_load((harness.ROOT / "policies/default.yaml").read_text())["spec"]["units"]["pricesPerHour"]
    assert {model: float(price) for model, price in json.loads(printed).items()} == {model: float(price) for model, price in built_in.items()}


def test_nothing_else_is_taken_for_a_limit_in_cost():
    names = {"cost": "1", "costPerHour": "1"}
    spec = {"displayName": '"cost": 1', "namespaces": ["cost"], "namespaceSelector": {"matchLabels": names},
            "budget": {"gpuHours": 1, "period": "week"}, "quota": {"gpuEquivalents@cost": {"ceiling": 1}},
            "subtenants": {"byLabel": "cost", "overrides": {"cost": {"weight": 2}, "costPerHour": {"budget": {}}}}}
    grant = {"apiVersion": "shikiri.dev/v1", "kind": "Grant", "metadata": {"name": "cost", "labels": names},
             "spec": {"tenant": "cost", "unit": "costPerHour", "ceiling": "1"}}
    assert render(tenants={"cost": spec, "removed": None}, documents=[grant])


@pytest.mark.parametrize("spec", [{"budget": 5}, {"subtenants": []}, {"subtenants": {"default": "a", "overrides": 5}},
                                  {"subtenants": {"overrides": {"a": None, "b": {"quota": 5}}}}])
def test_a_field_of_the_wrong_type_is_left_to_shikirid(spec):
    assert render(tenants={"a": spec})


@pytest.mark.parametrize("values", [{"topology": "advise"}, {"daemon": {"config": {"policy": "/etc/other.yaml"}}}])
def test_prices_are_not_needed_where_the_charts_policy_refuses_no_pod(values):
    assert render(tenants={"a": BUDGET}, **values)
