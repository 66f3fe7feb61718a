"""`set quota --for` gives the amount that was typed, whatever grants are active, and takes nothing away."""
import pytest

import shapes
from harness import API
from test_cli import ctl
from town import documents

UNIT = "gpuEquivalents"


def grant(name, year, unit=UNIT, tenant="vision", **amounts):
    return {"apiVersion": "shikiri.dev/v1", "kind": "Grant", "metadata": {"name": name},
            "spec": {"tenant": tenant, "unit": unit, "until": f"{year}-01-01T00:00:00Z", "reason": "file", **amounts}}


class Site:
    """The tenant is guaranteed 4, and has a ceiling of 10."""

    def __init__(self, make_daemon, *others, unit=UNIT):
        self.daemon = make_daemon([shapes.cards("n1", 64)], documents({unit: {"guaranteed": 4, "ceiling": 10}}, *others))
        self.unit = unit

    def set(self, flags):
        flags += " --reason test" if "--until" in flags or "--for" in flags else ""
        return ctl("set", "quota", "vision", "--unit", self.unit, *flags.split(), server=self.daemon.admin.url)

    def follow(self, steps):
        """Each step is the flags and then the year of the expiry."""
        return [self.set(f"{step[:-4]} --until {step[-4:]}-01-01") for step in steps]

    def limits(self):
        status = self.daemon.admin.get(API + "/tenants/vision/quota").json()["status"][self.unit]
        return int(status["guaranteed"]), int(status["ceiling"])

    def grants(self):
        return {one["metadata"]["name"]: one["spec"] for one in self.daemon.admin.get(API + "/grants").json()["items"]}

    def years(self):
        return sorted(int(spec["until"][:4]) for spec in self.grants().values())


def test_the_same_command_twice(make_daemon):
    site = Site(make_daemon)
    first, second = site.set("--guaranteed 8 --for 72h"), site.set("--guaranteed 8 --for 72h")
    assert (first.status, second.status, site.limits()) == (0, 0, (8, 10))
    (name, created), (same_name, result) = first.out.split()[:2], second.out.split()[:2]
    assert (created, same_name) == ("created:", name)
    assert result == ("unchanged:" if site.grants()[name.removeprefix("grant/")]["until"] in first.out else "replaced:")
    before = site.grants()
    assert site.set("--guaranteed 9 --for 99h --dry-run").status == 0 and site.grants() == before


@pytest.mark.parametrize("steps, limits, years", [
    (["--guaranteed 8 2040", "--guaranteed 8 2041"], (8, 10), [2041]),
    (["--guaranteed 8 2040", "--guaranteed 12 2040"], (12, 12), [2040]),
    (["--ceiling 12 2040", "--guaranteed 14 2041"], (14, 14), [2041]),
    (["--guaranteed 8 2041", "--guaranteed 9 2040"], (9, 10), [2040, 2041]),
    (["--guaranteed 8 2041", "--guaranteed 12 2040", "--guaranteed 13 2042"], (13, 13), [2042, 2042]),
    (["--ceiling 16 2040", "--guaranteed 6 2040"], (6, 16), [2040, 2040]),
    (["--ceiling 16 2040", "--guaranteed 12 2040"], (12, 16), [2040, 2040]),
    (["--ceiling 16 2040", "--guaranteed 6 2041"], (6, 16), [2040, 2041]),
    (["--guaranteed 6 2040", "--ceiling 16 2041"], (6, 16), [2040, 2041]),
    (["--guaranteed 12 2041", "--ceiling 16 2040"], (12, 16), [2040, 2041]),
    (["--ceiling 16 2040", "--guaranteed 6 2040", "--guaranteed 6 --ceiling 16 2041"], (6, 16), [2041, 2041]),
    (["--guaranteed 6 2040", "--guaranteed 6 2041", "--guaranteed 7 2040"], (7, 10), [2040, 2041]),
])
def test_the_limit_is_what_was_typed(make_daemon, steps, limits, years):
    site = Site(make_daemon)
    assert [done.status for done in site.follow(steps)] == [0] * len(steps)
    assert (site.limits(), site.years()) == (limits, years)


@pytest.mark.parametrize("first, second", [
    ("--guaranteed 8 2040", "--guaranteed 6 2041"), ("--guaranteed 8 2040", "--guaranteed 6 2040"),
    ("--guaranteed 8 2041", "--guaranteed 8 2040"), ("--guaranteed 8 2041", "--guaranteed 6 --ceiling 20 2040"),
    ("--ceiling 16 2041", "--guaranteed 6 --ceiling 12 2040"), ("--guaranteed 8 --ceiling 16 2040", "--guaranteed 8 2041"),
    ("--ceiling 16 2040", "--guaranteed 12 2041")])
def test_no_grant_is_lowered_or_shortened(make_daemon, first, second):
    site = Site(make_daemon)
    site.follow([first])
    before = site.grants()
    (name,), (done,) = before, site.follow([second])
    assert done.status == 4 and f"edit grant {name}" in done.err and "It expires at 20" in done.err and site.grants() == before


@pytest.mark.parametrize("limit, amount, year, said", [
    ("guaranteed", 40, 2043, "gives a higher guarantee than you ask for"), ("ceiling", 40, 2043, "gives a higher ceiling than you ask for"),
    ("guaranteed", 40, 2039, "already gives more"), ("guaranteed", 42, 2039, "already gives that for at least as long")])
def test_a_refusal_for_the_sum_of_grants_names_each(make_daemon, limit, amount, year, said):
    site = Site(make_daemon)
    site.follow([f"--{limit} 40 2041", f"--{limit} 42 2040"])
    to_42, to_40 = site.grants()
    (done,) = site.follow([f"--{limit} {amount} {year}"])
    assert done.status == 4 and f"grant {to_40}, together with {to_42}, {said}. It expires at 2041" in done.err, done


def test_a_refusal_for_one_grant_names_no_other(make_daemon):
    site = Site(make_daemon, grant("launch", 2040, guaranteed="1", ceiling="0"), grant("long", 2044, guaranteed="1", ceiling="0"))
    assert "grant launch raises this quota too" in site.follow(["--guaranteed 8 2042"])[0].err
    site = Site(make_daemon)
    assert "together" not in site.follow(["--guaranteed 8 2041", "--guaranteed 8 2040"])[1].err


@pytest.mark.parametrize("name", ["launch", "vision-gpuequivalents-for-the-spring-paper"])
def test_a_grant_from_a_file_is_never_changed(make_daemon, name):
    site = Site(make_daemon, grant(name, 2041, guaranteed="2", ceiling="0"))
    before = site.grants()
    longer, as_long = site.follow(["--guaranteed 8 2042", "--guaranteed 8 2041"])
    assert longer.status == 4 and f"edit grant {name}" in longer.err
    assert as_long.status == 0 and site.limits() == (8, 10) and site.grants()[name] == before[name]


def test_other_grants_do_not_count(make_daemon):
    site = Site(make_daemon, grant("expired", 2020, guaranteed="2"),
                grant("theirs", 2040, tenant="nlp", guaranteed="2"), grant("memory", 2040, "memoryGiB", guaranteed="2"))
    assert site.follow(["--guaranteed 8 2041"])[0].status == 0 and site.limits() == (8, 10)


def test_a_grant_counts_however_it_spells_the_model(make_daemon):
    site = Site(make_daemon, grant("launch", 2042, UNIT + "/h100", guaranteed="2"), unit=UNIT + "/H100")
    assert site.follow(["--guaranteed 8 2041"])[0].status == 0 and site.limits() == (8, 12)


@pytest.mark.parametrize("flags, note", [
    ("--guaranteed 1", "guaranteed is 4"), ("--guaranteed 1 --dry-run", "guaranteed is 4"), ("--ceiling 5", "ceiling is 8"),
    ("--ceiling 4", "ceiling is 7"), ("--ceiling unlimited", None), ("--lendable 1", None)])
def test_a_permanent_edit_says_that_a_grant_keeps_the_limit_higher(make_daemon, flags, note):
    done = Site(make_daemon, grant("launch", 2040, guaranteed="3")).set(flags)
    assert done.status == 0 and (f"{note} until a grant expires" in done.err if note else "grant" not in done.err), done.err


def test_a_permanent_edit_without_a_grant_has_no_note(make_daemon):
    done = Site(make_daemon).set("--guaranteed 0.000001 --ceiling 1.0006")
    assert done.status == 0 and "grant" not in done.err
