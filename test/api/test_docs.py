"""The manual's commands run and print what the pages show.

A `yaml NAME` block is a file. A `console` block holds commands and their output, in which whitespace is
flexible and an ellipsis matches any text.
A page that does not start shikirid uses the reference site.
"""
import re
import shlex
import subprocess
import time

import pytest
import yaml

import harness
import reference_site
from fake_clock import DATES, FakeClock, needs_fake_clock
from printed import matches
from test_cli import ctl

DOCS = harness.ROOT / "docs"
# Plans are made in the background, so these may not show the previous command's effect at once.
READS_A_PLAN = re.compile(r"shikirictl (get (waiting|reclaims|workloads)|explain pod|top)\b")
STARTS = re.compile(r"^shikirid ((?:.*\\\n)*.*) &$", re.M)
RESTART = "\nkill $! && wait $!\n"
QUICK_START = "guide/quickstart.md"
# A reader's site has documents that no page knows of.
OWN_DOCUMENTS = """
apiVersion: shikiri.dev/v1
kind: TrustDomain
metadata: {name: own-domain}
spec: {isolation: card}
---
apiVersion: shikiri.dev/v1
kind: Tenant
metadata: {name: own-team, labels: {example.com/owner: lab}}
spec: {namespaces: [own-team], trustDomain: own-domain, members: {users: [mia@example.com]}}
"""
PAGES = sorted(str(path.relative_to(DOCS)) for path in DOCS.rglob("*.md") if "\n```console\n" in path.read_text())


def daemon_of(text, tmp_path):
    """shikirid as the text runs it, but on free ports."""
    own = STARTS.findall(text)
    if not own:
        return reference_site.daemon(tmp_path)
    return harness.Daemon(tmp_path, snapshot=None, args=shlex.split(own[0].replace("\\\n", "")))


def wait_for_usage(daemon):
    """Pods are charged per second, so a report omits those that have only just started."""
    def groups(path, key):
        return {(row["tenant"], row[key]) for row in daemon.admin.get(harness.API + path).json()["items"]}

    deadline = time.monotonic() + 60
    while not groups("/allocations", "quotaClass") <= groups("/usage?by=tenant,class", "class"):
        assert time.monotonic() < deadline
        time.sleep(0.05)


def run(command, daemon, **options):
    command = command.replace("http://127.0.0.1:8443", daemon.extender.url)
    program, *args = shlex.split(command.replace("http://127.0.0.1:8444", daemon.admin.url))
    if program == "curl":
        return subprocess.run([program, "--noproxy", "*", *args], capture_output=True, text=True, check=True,
                              timeout=60).stdout
    assert program == "shikirictl"
    if args[0] == "usage":
        wait_for_usage(daemon)
    result = ctl(*args, server=daemon.admin.url, **options)
    assert result.status == (1 if args[0] in ("diff", "doctor") else 0), (command, result)
    return result.out


def check_examples(text, daemon, tmp_path, execute=run):
    for name, content in re.findall(r"^```yaml (\S+)\n(.*?)^```", text, re.M | re.S):
        (tmp_path / name).write_text(content)
    consoles = "\n".join(re.findall(r"^```console\n.*?^```", text, re.M | re.S))
    examples = re.findall(r"^\$ (.*?)\n(.*?)(?=^\$ |^```)", consoles, re.M | re.S)
    assert examples
    for command, shown in examples:
        printed = execute(command, daemon)
        deadline = time.monotonic() + 60
        while READS_A_PLAN.match(command) and not matches(shown, printed) and time.monotonic() < deadline:
            time.sleep(0.05)
            printed = execute(command, daemon)
        assert matches(shown, printed), f"$ {command}\n{printed}"


def site_state(daemon):
    """Returns each field of each document, and the pods that run within a guarantee."""
    documents = list(yaml.safe_load_all(ctl("export", server=daemon.admin.url).out))
    assert "own-team" in [one["metadata"]["name"] for one in documents]
    allocations = daemon.admin.get(harness.API + "/allocations").json()["items"]
    fields = {(one["kind"], one["metadata"]["name"], key, str(value))
              for one in documents for key, value in {**one["metadata"], **one["spec"]}.items()}
    return fields | {(one["namespace"], one["name"]) for one in allocations if one["quotaClass"] == "guaranteed"}


@pytest.fixture
def checkout(tmp_path, monkeypatch):
    (tmp_path / "deploy").symlink_to(harness.ROOT / "deploy")
    (tmp_path / "build").mkdir()
    monkeypatch.chdir(tmp_path)
    return tmp_path


@pytest.mark.parametrize("page", [page for page in PAGES if page != QUICK_START])
def test_commands_print_what_the_page_shows(page, checkout):
    text = (DOCS / page).read_text()
    with daemon_of(text, checkout) as daemon:
        assert daemon.admin.post(harness.API + "/apply", OWN_DOCUMENTS, "application/yaml").status == 200
        before = site_state(daemon)
        check_examples(text, daemon, checkout)
        assert before - site_state(daemon) == set()


@needs_fake_clock
@pytest.mark.parametrize("year", DATES)
def test_the_quick_start_prints_its_figures_and_no_log_on_any_date(year, checkout):
    clock = FakeClock(checkout, DATES[year])

    def run_in_terminal(command, daemon):
        if command.startswith("shikirictl usage"):
            clock.set(DATES[year] + 60)
        return run(command, daemon, columns=120, env={**clock.env, "NO_COLOR": "1"})

    for text in (DOCS / QUICK_START).read_text().split(RESTART):
        daemon = daemon_of(text, checkout)
        daemon.argv[:0] = clock.prefix
        with daemon:
            check_examples(text, daemon, checkout, run_in_terminal)
        assert daemon.log() == ""


def test_a_pod_fits_on_the_hand_written_mig_node(checkout):
    node = re.search(r"^```yaml node.yaml\n(.*?)^```", (DOCS / "reference/dry-runs.md").read_text(), re.M | re.S)[1]
    (checkout / "node.yaml").write_text(node)
    (checkout / "tenant.yaml").write_text("apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: a}\nspec: {namespaces: [a]}\n")
    result = ctl("dry-run", "--snapshot", "node.yaml", "--apply", "tenant.yaml", "-n", "a", "-o", "json",
                 "-f", "deploy/example/site/workloads/online.yaml")
    assert [(pod["verdict"], pod["node"]) for pod in result.json()["pods"]] == [("Fits", "a100")] and not result.err


def test_reference_of_commands_is_current():
    generated = subprocess.run([DOCS / "generate-commands.py", harness.BUILD], capture_output=True, text=True,
                               check=True, timeout=600).stdout
    assert "\n### dry-run\n" in generated
    assert (DOCS / "reference/commands.md").read_text() == generated, "run the command in the page's first line"
