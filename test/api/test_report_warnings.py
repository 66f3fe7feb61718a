"""The bill and the waste report show no cost of 0 for lack of a price, and have the same warnings."""
import csv
import io

import pytest

import shapes
from fake_exporter import Exporter, rows
from live import GPU, eventually
from test_cli import ctl
from test_telemetry import get, on, policy

FACTORS = f"modelFactors: {{{shapes.H100}: 1000, {shapes.A100}: 1000}}"


def prices(text):
    return policy(f"idle: {{after: 0s}}, units: {{{FACTORS}{text and ', pricesPerHour: ' + text}}}")


@pytest.fixture
def idling(make_daemon):
    """One of two pods is measured, and is idle."""
    with Exporter({"h100": rows(0, "lab", DEV_GPU_UTIL=0)}) as exporter:
        def start(text):
            cluster = [shapes.cards("h100"), shapes.cards("a100", product=shapes.A100), on("h100", "lab"), on("a100", "unseen", GPU, 7)]
            daemon = make_daemon(cluster, policy=prices(text), args=exporter.flags())
            eventually(lambda: get(daemon, "/waste")["items"] and len(get(daemon, "/usage?by=class")["items"]), "waste")
            eventually(lambda: float(get(daemon, "/usage")["total"]["gpuEquivalentHours"]) > 0, "usage")
            return daemon
        yield start


def costs(daemon, *command, output):
    text = ctl(*command, "-o", output, server=daemon.admin.url).out
    if output == "csv":
        return [row["COST"] for row in csv.DictReader(io.StringIO(text))]
    head, *lines = [line.removesuffix(" |").split(" | ") for line in text.splitlines() if not line.startswith("|-")]
    return [line[head.index("COST")] for line in lines]


def warnings(daemon, verb):
    return [line.split(" (")[0] for line in ctl(verb, server=daemon.admin.url).err.splitlines() if "warning" in line and "measured" not in line]


@pytest.mark.parametrize("command", [["usage"], ["waste"]], ids=" ".join)
def test_without_prices_tables_have_no_cost_and_csv_keeps_its_number(idling, command):
    daemon = idling("{}")
    assert (costs(daemon, *command, output="markdown"), costs(daemon, *command, output="csv")) == ([""], ["0"])
    head, line = ctl(*command, server=daemon.admin.url).out.splitlines()
    assert line[head.index("COST"):][:4] == "   -"


def test_a_cost_stays_beside_a_model_without_a_price(idling):
    daemon = idling(f'{{{shapes.H100}: "9000"}}')
    unpriced, priced = costs(daemon, "usage", "--by", "model", output="markdown")
    assert unpriced == "" and float(priced) > 0


def test_free_models_cost_nothing(idling):
    daemon = idling(f'{{{shapes.H100}: "0", {shapes.A100}: "0"}}')
    assert costs(daemon, "usage", output="markdown") == costs(daemon, "waste", output="markdown") == ["0"]
    assert get(daemon, "/waste")["unpricedModels"] == []


@pytest.mark.parametrize("text, words", [("", "example prices"), ("{}", "had no price"), ('{Other: "1"}', "had no price")])
def test_waste_has_the_warnings_of_the_bill(idling, text, words):
    daemon = idling(text)
    bill, waste = get(daemon, "/usage"), get(daemon, "/waste")
    for field in ("unpricedModels", "examplePrices", "gaps", "ledgerBegan"):
        assert waste[field] == bill[field]
    assert warnings(daemon, "waste") == warnings(daemon, "usage")
    assert words in str(warnings(daemon, "waste")) and "the ledger began" in str(warnings(daemon, "waste"))


@pytest.mark.parametrize("cluster", [[shapes.pod("waits", {GPU: 1})], [on("n", "batch", "cpu", 64)]], ids=["pending", "fragmented"])
def test_free_gpus_without_a_price_are_named_although_the_bill_is_empty(make_daemon, cluster):
    daemon = make_daemon([shapes.cards("n"), *cluster], policy=prices("{}"), args=["--dcgm-interval=100ms"])
    eventually(lambda: get(daemon, "/waste")["items"], "waste")
    assert (get(daemon, "/waste")["unpricedModels"], get(daemon, "/usage")["unpricedModels"]) == ([shapes.H100], [])


def test_waste_says_how_much_was_measured(idling):
    daemon = idling("")
    before = float(get(daemon, "/usage")["total"]["gpuEquivalentHours"])
    waste = get(daemon, "/waste")
    assert before <= float(waste["allocatedGpuHours"]) <= float(get(daemon, "/usage")["total"]["gpuEquivalentHours"])
    assert waste["measuredGpuHours"] == waste["items"][0]["gpuEquivalentHours"]
    assert "allocated GPU hours whose activity was measured" in ctl("waste", server=daemon.admin.url).err
