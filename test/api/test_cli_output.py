"""What shikirictl prints: every verb in every form that it has, with names that mean harm, and as wide as the terminal."""
import csv
import fcntl
import io
import json
import os
import pty
import re
import struct
import subprocess
import termios

import pytest
import yaml

import harness
from live import eventually
from test_cli import CTL, SNAPSHOT, TENANTS, WORKLOADS, ctl
from test_cli_completion import complete

# Clears the screen, turns the line around, begins one of its own.
HARM = "a\x1b[2J\u202eb\nc"
DOCUMENTS = f"""\
apiVersion: shikiri.dev/v1
kind: Tenant
metadata: {{name: sly, labels: {{team: sly}}}}
spec: {{namespaces: [sly], displayName: {json.dumps(HARM)}, quota: {{gpuEquivalents: {{ceiling: 3}}}}}}
---
apiVersion: shikiri.dev/v1
kind: Grant
metadata: {{name: sly}}
spec: {{tenant: sly, unit: gpuEquivalents, ceiling: 1, until: "2036-01-01T00:00:00Z", reason: {json.dumps(HARM)}}}
"""
HARMFUL = re.compile("[\x00-\x09\x0b-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]")
DRY = ["--reason", "why not", "--dry-run"]
LISTS = ["nodes", "tenants", "quotas", "trust-domains", "priority-bands", "grants", "node-facts", "allocations", "waiting",
         "decisions", "mig-pools", "workloads", "evictions", "reclaims"]
# verb: (further words, exit status); several where they print different things
RUNS = {
    "apply": [(["-f", "DOCUMENTS", "--dry-run"], 0)],
    "diff": [(["-f", "DOCUMENTS", "--prune"], 4), (["-f", "OTHERS"], 1)],
    "export": [([], 0)],
    "assess": [(["-f", SNAPSHOT], 0)],
    "import": [(["resourcequotas", "-f", SNAPSHOT], 0)],
    "recommend": [(["layout"], 0), (["preset"], 0), (["sharing", "--workload", "training", "--model", "T4"], 0)],
    "edit": [(["tenant", "sly", *DRY], 0)],
    "create": [(["tenant", "shy", "--namespace", "shy", *DRY], 0)],
    "set": [(["quota", "sly", "--unit", "gpuEquivalents", "--ceiling", "4", *DRY], 0),
            (["members", "sly", "--add-user", "kim", *DRY], 0)],
    "move": [(["namespace", "vision-lab", "--to", "sly", *DRY], 0)],
    "delete": [(["grant", "sly", *DRY], 0)],
    "suspend": [(["tenant", "sly", *DRY], 0)],
    "resume": [(["tenant", "sly", *DRY], 0)],
    "get": [([kind], 0) for kind in LISTS],
    "describe": [(["tenant", "sly"], 0), (["node", "gpu-l40s-01"], 0), (["pod", "vision-lab/render-hq"], 0)],
    "top": [([], 0), (["nodes"], 0), (["pods"], 0)],
    "map": [([], 0), (["--node", "gpu-l40s-01"], 0)],
    "dry-run": [(["-f", WORKLOADS / "sweep-job.yaml"], 0)],
    "explain": [(["pod", "vision-lab/render-hq"], 0), (["reason"], 0), (["reason", "TrustBoundary"], 0)],
    "cordon": [(["gpu-a100-02"], 0)],
    "uncordon": [(["gpu-a100-02"], 0)],
    "release": [(["nobody", *DRY], 3)],
    "evict": [(["vision-lab/nobody", *DRY], 3)],
    "replay": [(["nothing"], 3)],
    "whoami": [([], 0)],
    "ui": [([], 0)],
    "policy": [(["check", harness.ROOT / "policies" / "default.yaml"], 0)],
    "ledger": [(["verify"], 0)],
    "scheduler-config": [([], 0)],
    "certs": [(["--dir", "NEW", "--host", "localhost"], 0)],
    "doctor": [([], 1)],
    "probe": [(["readyz"], 0)],
    "version": [([], 0)],
    "completion": [(["bash"], 0)],
    "usage": [([], 0)],
    "waste": [([], 0)],
    "audit": [([], 0)],
    "ungate": [([], 64)],
    "selftest": [(["now"], 64)],  # this and the next need kubectl, and have tests of their own
    "support-bundle": [([], 64)],
}
ONE_FORM = {"probe", "completion", "ui", "ungate", "support-bundle"}


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    items = json.loads(SNAPSHOT.read_text())["items"]
    one = harness.Daemon(tmp_path_factory.mktemp("sly"), items, TENANTS.read_text() + "---\n" + DOCUMENTS).start()
    yield one.admin.url
    one.stop()


def check_form(form, out):
    if form == "json":
        json.loads(out)
    elif form == "yaml":
        list(yaml.safe_load_all(out))
    elif form == "csv":
        assert len({len(row) for row in csv.reader(io.StringIO(out))}) <= 1, out
    elif form == "markdown":
        assert len({len(re.findall(r"(?<!\\)\|", line)) for line in out.splitlines()}) <= 1, out
    elif form == "name":
        assert all(re.fullmatch(r"[\w-]+/\S+", line) for line in out.splitlines()), out


def test_every_verb_is_here():
    assert sorted(RUNS) == sorted(set(complete("")[0]) - {"help"})


@pytest.mark.parametrize("verb", RUNS)
def test_every_form(verb, server, tmp_path):
    forms = complete(verb, "-o", "")[0]
    assert verb in ONE_FORM or {"json", "yaml"} <= set(forms)
    (tmp_path / "documents").write_text(DOCUMENTS)
    (tmp_path / "others").write_text(DOCUMENTS.replace("ceiling: 3", "ceiling: 5"))
    for form in forms or [None]:
        files = {"DOCUMENTS": tmp_path / "documents", "OTHERS": tmp_path / "others", "NEW": tmp_path / f"new-{form}"}
        for words, status in RUNS[verb]:
            result = ctl(verb, *(files.get(word, word) for word in words), *(["-o", form] if form else []),
                         server=server, env={"EDITOR": "sed -i 's/^  displayName:.*/  displayName: other/'"})
            assert result.status == status, result
            assert not HARMFUL.search(result.out + result.err), result
            if status < 2:
                check_form(form, result.out)


def test_harm_survives_where_programs_read_it(server):
    """Harmless to a terminal, and still what was written."""
    for form, read in (("json", json.loads), ("yaml", yaml.safe_load)):
        tenant = read(ctl("get", "tenant", "sly", "-o", form, server=server).out)
        assert tenant["spec"]["displayName"] == HARM


# --- width -----------------------------------------------------------------------------------------


@pytest.mark.parametrize("columns", [80, 100, 130])
@pytest.mark.parametrize("words", [*(["get", kind] for kind in LISTS), ["usage"], ["audit"], ["map"],
                                   ["explain", "reason"], ["dry-run", "-f", WORKLOADS / "sweep-job.yaml"]], ids=str)
def test_it_fits(server, words, columns):
    result = ctl(*words, server=server, columns=columns)
    assert result.status == 0 and max(map(len, result.lines()), default=0) <= columns, result


@pytest.mark.parametrize("columns", [40, 80, 120])
@pytest.mark.parametrize("kind", ["waiting", "workloads", "allocations"])
def test_a_row_is_one_line_and_names_stay_whole(server, kind, columns):
    def names(**how):
        return [line.split()[:2] for line in ctl("get", kind, server=server, **how).lines()]

    assert len(names()) > 2 and names(columns=columns) == names()


def test_only_a_terminal_cuts_sentences(server):
    def whys(*words, **how):
        head, *rows = ctl("get", "waiting", *words, server=server, **how).lines()
        return [row[head.index("WHY"):] for row in rows]

    whole, short = whys(), whys(columns=120)
    assert short != whole == whys("-o", "wide", columns=120) == whys(env={"COLUMNS": "80"})
    assert all(cut == text or (cut.endswith("...") and text.startswith(cut[:-3])) for cut, text in zip(short, whole, strict=True))
    for env in ({}, {"COLUMNS": "80"}):
        head, *_ = ctl("get", "waiting", server=server, env=env).lines()
        assert head.split() == "NAMESPACE NAME TENANT CODE AGE POSITION BEHIND WHY".split()


def test_a_terminal_is_asked_for_its_width(server):
    """Without COLUMNS, which shells keep to themselves."""
    leader, follower = pty.openpty()
    fcntl.ioctl(follower, termios.TIOCSWINSZ, struct.pack("HHHH", 24, 70, 0, 0))
    env = {"PATH": os.environ["PATH"], "LC_ALL": "C.UTF-8", "TERM": "dumb", "SHIKIRI_SERVER": server}
    with subprocess.Popen([CTL, "get", "waiting", "-n", "vision-lab"], stdout=follower, env=env) as process:
        assert process.wait(60) == 0
    os.close(follower)
    lines = os.read(leader, 1 << 16).decode().splitlines()
    os.close(leader)
    assert len(lines) > 1 and 50 < max(map(len, lines)) <= 70


def test_usage_names_its_unit_and_an_unknown_tenant(server):
    eventually(lambda: ctl("usage", "--from", "2020-01-01", server=server).out, "the first second is charged")
    assert ctl("usage", "--from", "2020-01-01", server=server, columns=120).lines()[0].endswith("COST  HOURS PENDING")
    for tenant, is_unknown in (("sly", False), ("nobody", True)):
        result = ctl("usage", "--tenant", tenant, server=server)
        assert (result.status, "there is no tenant" in result.err) == (0, is_unknown)
