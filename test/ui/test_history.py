"""History: what was used, from the ledger's accounts."""
import csv
import datetime
import re

import pytest
from playwright.sync_api import expect

import harness
import sight
from axe import violations
from browser import settle
from clusters import told

TABLE = "Usage and wait time"


@pytest.fixture
def month():
    """The last one, which is over: (2026-11, the query for it, its days)."""
    end = datetime.datetime.now(datetime.UTC).date().replace(day=1)
    last = end - datetime.timedelta(days=1)
    return f"{last:%Y-%m}", f"/usage?from={last:%Y-%m}-01&to={end}", last.day


def number(text):
    return float(text.replace(",", ""))


def downloaded(page):
    with page.expect_download() as download:
        page.get_by_role("button", name="Download CSV").click()
    with open(download.value.path(), encoding="utf-8", newline="") as stream:
        return list(csv.DictReader(stream))


def test_a_month_is_its_bill(window, university, month):
    name, query, _ = month
    page = window(university, "history")
    page.get_by_role("combobox", name="of", exact=True).select_option(name)
    for by in ("tenant", "namespace", "class", "day"):
        page.get_by_role("combobox", name="by", exact=True).select_option(by)
        settle(page)
        report = university.admin.get(f"{harness.API}{query}&by={by}").json()
        assert len(report["items"]) > 1
        assert {row[0]: number(row[-2]) for row in sight.table(page, TABLE)} == pytest.approx(
            {item[by]: float(item["cost"]) for item in report["items"]}, abs=0.006)
        assert [number(text) for text in page.locator("tfoot td").all_inner_texts()[-3:]] == pytest.approx(
            [float(report["total"][key]) for key in ("gpuEquivalentHours", "cost", "pendingHours")], abs=0.06)
    expect(page.get_by_text("Example prices:")).to_be_visible()
    assert violations(page) == []


def recorded_hours(report, day):
    began = datetime.datetime.fromisoformat(report.get("ledgerBegan", report["from"]))
    return 24 - max(0, (began - datetime.datetime.fromisoformat(f"{day}T00:00Z")).total_seconds() / 3600)


def test_bars_are_as_high_as_the_axis_says(window, university, month):
    name, query, days = month
    page = window(university, f"history?of={name}&tenant=language")
    top = number(page.locator(".ticks span").last.inner_text())
    heights = page.locator(".column").evaluate_all("""all => all.map(one => [...one.querySelectorAll("span")]
        .reduce((sum, part) => sum + part.getBoundingClientRect().height / one.clientHeight, 0))""")
    report = university.admin.get(f"{harness.API}{query}&by=day&tenant=language").json()
    used = {int(item["day"][-2:]): float(item["gpuEquivalentHours"]) / recorded_hours(report, item["day"]) for item in report["items"]}
    assert [top * height for height in heights] == pytest.approx([used.get(day + 1, 0) for day in range(days)], abs=0.5)
    assert [row[0] for row in sight.table(page, TABLE)] == ["language"]


def test_the_first_day_is_averaged_from_when_the_ledger_began(window, university, month):
    report = university.admin.get(f"{harness.API}{month[1]}&by=tenant,class,day").json()
    report.update(ledgerBegan=f"{month[0]}-05T22:00:00Z",
                  items=[{**report["items"][0], "day": f"{month[0]}-05", "gpuEquivalentHours": "20"}])
    page = window(university, "history")
    page.route("**/usage?*", lambda route: route.fulfill(json=report))
    page.get_by_role("combobox", name="of", exact=True).select_option(month[0])
    expect(page.get_by_role("img", name="up to 10 GPUs in use")).to_be_visible()
    page.unroute("**/usage?*")


@pytest.mark.parametrize("period, bars", [("day", 24), ("week", 7), ("month", 30)])
def test_recent_periods(window, university, period, bars):
    page = window(university, f"history?of={period}")
    expect(page.locator(".column")).to_have_count(bars)
    expect(page.get_by_role("img", name=re.compile(r"^physics: up to [1-9]"))).to_be_visible()


def test_the_file_has_every_row(window, university, month):
    name, query, _ = month
    rows = downloaded(window(university, f"history?of={name}&by=workload"))
    fields = ("tenant", "namespace", "workload", "gpuEquivalentHours", "cost", "pendingHours")
    assert len(rows) > 100 and {row["examplePrices"] for row in rows} == {"true"}
    assert [[row[key] for key in fields] for row in rows] == [
        [item[key] for key in fields] for item in told(university, f"{query}&by=workload")]


def test_names_are_no_formulas_in_the_file(window, university, month):
    names = ["=1+1", "+1", "-1+1", "@SUM(A1)", "\t=1", " =1", 'a,"b"\n=1', "a;=1"]
    report = university.admin.get(f"{harness.API}{month[1]}&by=model").json()
    report.update(items=[{**report["items"][0], "model": name} for name in names], examplePrices=False)
    page = window(university, f"history?of={month[0]}")
    page.route("**/usage?*by=model", lambda route: route.fulfill(json=report))
    page.get_by_role("combobox", name="by", exact=True).select_option("model")
    settle(page)
    page.unroute("**/usage?*by=model")
    assert [row["model"] for row in downloaded(page)] == [f"'{name}" for name in names[:6]] + names[6:]
    expect(page.get_by_role("main")).not_to_contain_text("example prices")


@pytest.mark.parametrize("query", ["", "?of=2099-01&by=constructor&page=x", "?of=2026-13&sort=nothing"])
def test_nothing_was_used(window, empty, query):
    expect(window(empty, f"history{query}").get_by_text("No GPU usage in this period.")).to_be_visible()


def test_the_whole_cluster_has_a_capacity_line(window, university):
    page = window(university, "history?of=week")
    capacity = number(page.get_by_text("capacity today").inner_text().split()[2])
    plot, line = (page.locator(name).bounding_box() for name in (".plot", ".plot .capacity"))
    top = number(page.locator(".ticks span").last.inner_text())
    assert 1 - (line["y"] - plot["y"]) / plot["height"] == pytest.approx(capacity / top, abs=0.02)
    expect(window(university, "history?of=week&tenant=physics").locator(".capacity")).to_have_count(0)


@pytest.mark.parametrize("rows", [0, 1])
def test_a_bill_says_what_it_lacks(window, university, month, rows):
    report = university.admin.get(f"{harness.API}{month[1]}&by=model").json()
    report.update(items=report["items"][:rows], ledgerBegan=report["from"], gaps=[{"from": report["from"], "to": report["to"]}],
                  unpricedModels=["B200"], unpricedGpuHours="80")
    page = window(university, f"history?of={month[0]}")
    page.route("**/usage?*by=model", lambda route: route.fulfill(json=report))
    page.get_by_role("combobox", name="by", exact=True).select_option("model")
    for text in ("the ledger began on", "Not recorded:", "too low or too high", "the cost omits 80 GPU hours of B200"):
        expect(page.get_by_role("main")).to_contain_text(text)
    page.unroute("**/usage?*by=model")


@pytest.mark.parametrize("lacks, words", [
    ({}, ""),
    ({"ledgerBegan": "2020-01-02T00:00:00Z"}, "Incomplete period: the ledger began on 2 Jan 2020, 00:00 UTC, and has no earlier usage."),
    ({"gaps": [{"from": "2020-01-02T00:00:00Z", "to": "2020-01-03T00:00:00Z"}]},
     "Not recorded: 2 Jan 2020, 00:00 UTC to 3 Jan 2020, 00:00 UTC. The bill may be too low or too high: deleted pods may lack hours, pods on nodes "
     "that were down are billed, and tenants and prices may be wrong. To leave that time out, use shikirictl usage --from TIME --to TIME."),
    ({"unpricedModels": ["B200"], "unpricedGpuHours": "80", "unrecorded": ["workload"]},
     "No price: the cost omits 80 GPU hours of B200. Prices are set in the policy (chart value policy.units.pricesPerHour). "
     "Older records of this period lack: workload.")],
    ids=["nothing", "beginning", "gap", "price"])
def test_the_file_says_what_the_bill_lacks(window, university, month, lacks, words):
    report = university.admin.get(f"{harness.API}{month[1]}&by=model").json()
    report.update({"ledgerBegan": None, "gaps": [], "unpricedModels": [], "unpricedGpuHours": "0", "unrecorded": [], **lacks})
    page = window(university, f"history?of={month[0]}")
    page.route("**/usage?*by=model", lambda route: route.fulfill(json=report))
    page.get_by_role("combobox", name="by", exact=True).select_option("model")
    settle(page)
    rows = downloaded(page)
    assert list(rows[0])[-2:] == ["examplePrices", "warnings"]
    assert {(row["warnings"], row["to"]) for row in rows} == {(words, report["to"])}


def test_the_file_ends_when_its_figures_do(university, later):
    now = datetime.datetime.now(datetime.UTC).replace(microsecond=0)
    later.page.clock.set_fixed_time(now)
    rows = downloaded(later.show(university.admin.url, "history?of=week"))
    assert {datetime.datetime.fromisoformat(row["to"]) for row in rows} == {now}


def test_a_fraction_of_a_gpu_keeps_its_digits(window, university, month):
    report = university.admin.get(f"{harness.API}{month[1]}&by=tenant,class,day").json()
    report.update(ledgerBegan=None, items=[{**report["items"][0], "class": "borrowed", "day": f"{month[0]}-05", "gpuEquivalentHours": "18"}])
    page = window(university, "history")
    page.route("**/usage?*", lambda route: route.fulfill(json=report))
    page.get_by_role("combobox", name="of", exact=True).select_option(month[0])
    expect(page.locator(".column").nth(4)).to_have_attribute("title", re.compile(": 0.75 GPUs, 0.75 of them borrowed$"))
    expect(page.get_by_role("img", name="up to 0.75 GPUs")).to_have_count(2)
