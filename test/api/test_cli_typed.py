"""A command does what was typed, or changes nothing and says so."""
import http.server
import json
import shlex
import threading

import pytest
from harness import API, problem
from test_cli import ctl
from test_cli_grants import Site, grant


@pytest.fixture
def run(make_daemon):
    daemon = make_daemon()

    def run_one(line, **options):
        return ctl(*shlex.split(line), server=daemon.admin.url, **options)

    run_one.daemon = daemon
    return run_one


@pytest.mark.parametrize("line, said", [
    ("set quota vision --override kim --unit gpuEquivalents --ceiling 2", "--override applies only to set subtenants"),
    ("set admins vision --add-user guest --until 2099-01-01", "--until applies only to set quota"),
    ("set quota vision --unit gpuEquivalents --guaranteed 4 --unit memoryGiB --ceiling 200", "--unit takes one value"),
    ("set budget vision -n vision-serve --cost 1", "set subtenants --help"),
    ("cordon gpu-cards --reason --dry-run", "--reason needs a value"),
    ("suspend tenant nlp --reason -h", "--reason needs a value"),
    *((f"suspend tenant nlp --reason {flag}", f"--reason needs a value, but {flag} follows it")
      for flag in ("-nlab", "-n=lab", "-ojson", "-Anlab", "-Ah")),
    ("-n shikiri-system create tenant new", "needs at least one --namespace NS other than shikiri-system"),
    ("get allocatoins --tenant vision -n nlp", "did you mean allocations?"),
    ("set subtenants vision --by namespace --override a", "--override needs"),
    ("get --tenant vision", "get needs a kind"),
    ("set quota vision --unit gpuEquivalents --ceiling 50 --for 7d", "needs --reason"),
    ("delete Tenants nlp -n other", "deletes the whole tenant"),
    ("delete tenant nlp --reason --dry-run", "--reason needs a value, but --dry-run follows it"),
    ("delete tenant nlp --reason --output=json", "--reason needs a value"),
    ("suspend tenant nlp --context staging", "SHIKIRI_SERVER"),
    ("set admins vision --add-user kim --remove-user kim", 'both --add-user and --remove-user name "kim"'),
    ("set subtenants vision --by namespace --period week", "--period needs --gpu-hours or --cost"),
    ("set quota vision --unit gpuEquivalents --guaranteed 60 --ceiling 50 --for 1h --reason x", "--ceiling is below"),
])
def test_a_refused_command_changes_nothing(run, line, said):
    before = run("audit -o json").out
    result = run(line)
    assert (result.status, result.out, run("audit -o json").out) == (64, "", before), result
    assert said in result.err and "warning" not in result.err, result


@pytest.mark.parametrize("line", [
    "suspend tenant nlp --reason=--dry-run", "suspend tenant nlp --reason --why", "suspend tenant nlp --reason a --reason a",
    "suspend tenant nlp --reason=-nlab", "suspend tenant nlp --reason -hello",
    "suspend tenant nlp -A -n nlp -n shikiri-system -o json -o name"])
def test_these_are_no_mistakes(run, line):
    result = run(line)
    assert (result.status, result.err) == (0, "") and run("get tenant nlp -o json").json()["spec"]["suspended"]


@pytest.mark.parametrize("line, idle", [
    ("get quotas", "-n nlp"), ("export", "-n nlp"), ("get allocations -A", "-n nlp"), ("get nodes -o json", "--sort-by NAME"),
    ("usage --month 2020-01 -n vision-serve", "-n nlp"), ("waste --month 2020-01 -n vision-serve", "-n nlp")])
def test_a_read_says_which_flag_had_no_effect(run, line, idle):
    verb, _, rest = line.partition(" ")
    plain, warned = run(line), run(f"{verb} {idle} {rest}")
    assert (warned.status, warned.out) == (0, plain.out) and "no effect" not in plain.err
    assert warned.err.count(f"{idle.split()[1]} had no effect") == 1, warned


def test_a_new_tenant_does_not_get_shikirids_namespace(run):
    assert run("-n shikiri-system create tenant new -n new -n newer").status == 0
    assert run("get tenant new -o json").json()["spec"]["namespaces"] == ["new", "newer"]


def test_the_help_of_a_form_names_no_flag_of_another():
    assert not any(flag in ctl("set", "budget", "--help").out for flag in ("--for", "--unit", "--override", "--namespace"))
    assert "\nFlags of set budget and set subtenants:\n      --gpu-hours" in ctl("set", "--help").out


@pytest.mark.parametrize("first, line, why", [
    ("set admins vision --add-user kim@example.com", "set admins vision --remove-user kim", "no such user or group is listed"),
    ("set admins vision --add-user a --add-user b", "set admins vision --add-user a", "they are listed already"),
    (None, "set budget vision --period week", "there is no budget"),
    ("set subtenants vision --by namespace", "set subtenants vision --override a --period week", "there is no budget"),
    ("set subtenants vision --by namespace", "set subtenants vision --override typo --remove", 'it has no override "typo"'),
    (None, "set subtenants vision --remove", "its subtenants have no default"),
    ("set tenant vision --weight 3", "set tenant vision --weight 3.0", "it has these values already"),
    ("set quota vision --unit memoryGiB --ceiling 9", "set quota vision --unit memoryGiB --ceiling 9", "it has these values"),
    ("set quota vision --unit memoryGiB --ceiling 9", "set quota vision --unit memoryGiB --ceiling 9 --for 1h --reason x",
     "its permanent quota gives that"),
    ("suspend tenant nlp", "suspend tenant nlp", "it is suspended already"),
    (None, "resume tenant nlp --dry-run", "it is not suspended"),
    ("cordon gpu-cards", "cordon gpu-cards", "it is cordoned already"),
    (None, "uncordon gpu-cards", "shikiri has not cordoned it"),
    (None, "move namespace vision-serve --to vision", "tenant/vision has it already"),
])
def test_an_edit_that_stores_nothing_says_why(run, first, line, why):
    if first:
        done = run(first)
        assert done.status == 0 and "unchanged" not in done.out, done
    before = run("audit -o json").out
    table, as_json = run(line), run(line + " -o json")
    assert (table.status, as_json.status, run("audit -o json").out) == (0, 0, before), table
    assert f" unchanged: {why}" in table.out and f" unchanged: {why}" in as_json.err and as_json.json()


def test_a_name_that_was_not_removed_is_named_beside_a_change(run):
    result = run("set members vision --add-user lee --remove-user kim")
    assert result.out == "tenant/vision members updated\n" and '"kim" is not among the members' in result.err


def test_a_period_without_a_limit_is_named(run):
    assert run("set budget vision --cost 5").status == 0
    result = run("set budget vision --cost none --period week")
    assert result.out == "tenant/vision budget updated\n" and "--period week had no effect" in result.err


def overtaken(daemon, line, other):
    """The other command runs after this one has read, and before its first write arrives."""
    others = [other]

    class Proxy(http.server.BaseHTTPRequestHandler):
        def serve(self):
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            if self.command != "GET" and others:
                self.server.other = ctl(*others.pop().split(), server=daemon.admin.url)
            headers = {name: self.headers[name] for name in ("Content-Type", "If-Match") if name in self.headers}
            response = daemon.admin.request(self.command, self.path, body or None, headers)
            self.send_response(response.status)
            self.send_header("Content-Length", str(len(response.body)))
            self.end_headers()
            self.wfile.write(response.body)

        do_GET = do_POST = do_PUT = serve

    with http.server.HTTPServer(("127.0.0.1", 0), Proxy) as server:
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        result = ctl(*line.split(), server=f"http://127.0.0.1:{server.server_port}")
        server.shutdown()
    assert server.other.status == 0, server.other
    return result


@pytest.mark.parametrize("other, status", [
    ("suspend tenant vision", 4), ("suspend tenant idle", 4), ("delete tenant idle", 4), ("suspend tenant nlp", 0)])
def test_a_move_undoes_no_concurrent_edit(run, other, status):
    assert run("create tenant idle -n idle").status == 0
    result = overtaken(run.daemon, "move namespace vision-serve --to idle", other)
    tenants = {one["metadata"]["name"]: one["spec"] for one in run("get tenants -o json").json()["items"]}
    verb, _, name = other.split()
    assert result.status == status and (tenants[name]["suspended"] if verb == "suspend" else name not in tenants), result
    assert ("vision-serve" in tenants["vision"]["namespaces"]) == ("modified concurrently" in result.err) == bool(status)


RAISE = "set quota vision --unit gpuEquivalents --reason x --guaranteed "


@pytest.mark.parametrize("steps, late, early", [
    ([], "8 --for 8h", "8 --for 9h"),
    (["--guaranteed 6 2040"], "8 --until 2041-01-01", "8 --for 8h"),
    (["--guaranteed 6 2040"], "8 --for 8h", "8 --until 2041-01-01"),
])
def test_two_temporary_quotas_do_not_add_up(make_daemon, steps, late, early):
    site = Site(make_daemon)
    site.follow(steps)
    result = overtaken(site.daemon, RAISE + late, RAISE + early)
    assert (result.status, site.limits()) == (4, (8, 10)) and "modified concurrently" in result.err, result


@pytest.mark.parametrize("other", [grant("theirs", 2040, tenant="nlp", guaranteed="2"),
                                   grant("memory", 2040, "memoryGiB", guaranteed="2")])
def test_a_concurrent_grant_of_another_tenant_or_unit_does_not_matter(make_daemon, tmp_path, other):
    site = Site(make_daemon)
    (tmp_path / "grant").write_text(json.dumps(other))
    assert overtaken(site.daemon, RAISE + "8 --for 8h", f"apply -f {tmp_path}/grant").status == 0 and site.limits() == (8, 10)


@pytest.mark.parametrize("version", ["x", "-1", "1k", ""])
def test_a_condition_that_is_no_version_is_refused(daemon, version):
    for path in "/apply", "/grants":
        refusal = daemon.admin.post(f"{API}{path}?unchangedSince={version}", grant("g", 2040, guaranteed="1"))
        assert "resourceVersion" in problem(refusal, 400)["detail"]


def test_a_condition_does_not_cover_pruning(daemon):
    refusal = daemon.admin.post(API + "/apply?unchangedSince=1&prune=true", grant("g", 2040, guaranteed="1"))
    assert "prune" in problem(refusal, 400)["detail"]


def follow_advice(site, result):
    command = result.err.rpartition("shikirictl ")[2]
    return ctl(*shlex.split(command), server=site.daemon.admin.url)


@pytest.mark.parametrize("first, second, reason, limits", [
    ("--guaranteed 11 --for 2h", "--ceiling 12 --for 24h", "also raises the guarantee", (11, 12)),
    ("--guaranteed 8 --ceiling 16 --for 2h", "--guaranteed 8 --for 24h", "also raises the ceiling", (8, 16)),
])
def test_a_refusal_has_the_true_reason_and_a_command_that_works(make_daemon, first, second, reason, limits):
    site = Site(make_daemon)
    site.set(first)
    result = site.set(second)
    assert result.status == 4 and reason in result.err, result
    assert follow_advice(site, result).status == 0 and site.limits() == limits


@pytest.mark.parametrize("others, second, reason", [
    ([], "--guaranteed 6 --for 24h", "a higher guarantee than"), ([], "--ceiling 10.5 --for 24h", "a higher ceiling than"),
    ([grant("file", 2040, guaranteed="1", ceiling="0")], "--ceiling 20 --until 2041-01-01", "also raises the guarantee")])
def test_a_command_that_would_fail_is_not_suggested(make_daemon, others, second, reason):
    site = Site(make_daemon, *others)
    assert site.set("--guaranteed 12 --for 2h").status == 0
    result = site.set(second)
    assert result.status == 4 and reason in result.err and "next:" not in result.err, result


@pytest.mark.parametrize("period, hours", [("7d", "168h"), ("2w", "336h"), ("1d12h", "36h"), ("1.5days", "36h")])
def test_days_are_refused_with_the_same_command_in_hours(make_daemon, period, hours):
    site = Site(make_daemon)
    result = ctl(*RAISE.split(), "8", "--for", period, "--reason=x", "-o", "name", server=site.daemon.admin.url)
    assert result.status == 64 and f"--for {hours}" in result.err, result
    assert follow_advice(site, result).out.startswith("grant/") and site.limits() == (8, 10)


def test_no_grant_is_made_for_an_unlimited_ceiling(make_daemon):
    site = Site(make_daemon)
    site.set("--ceiling unlimited")
    assert site.set("--ceiling 12 --for 1h").status == 64 and not site.grants()


def test_no_grant_is_made_for_a_guarantee_that_is_absent(run):
    assert run("set quota vision --unit memoryGiB --ceiling 900").status == 0
    result = run("set quota vision --unit memoryGiB --guaranteed 80 --for 1h --reason x")
    assert result.status == 4 and "has no guarantee" in result.err and not run("get grants -o json").json()["items"]
