"""Every form of every command, with every flag that its parser knows: no flag is silently ignored."""
import functools
import http.server
import json
import re
import shlex
import shutil
import threading
import time

import harness
import pytest
import shapes
from fake_clock import FakeClock, needs_fake_clock
from test_cli import SNAPSHOT, TENANTS, WORKLOADS, ctl, example_daemon
from test_cli_import import quota

POD = "vision-lab/render-turntable"
KINDS = ["tenant", "trust-domain", "priority-band", "grant", "node-facts", "mig-pool", "node-pool"]
LISTS = [*(f"{kind.removesuffix('s')}s" for kind in KINDS), "nodes", "quotas", "allocations", "waiting", "workloads",
         "evictions", "reclaims", "decisions"]
WRITES = [
    "apply -f tenants", "apply -f tenants --prune", "create tenant audio -n audio", "edit tenant vision",
    *(f"{verb} {kind} vision" for verb in ("delete", "edit") for kind in KINDS[1:]), "delete tenant vision",
    "set quota vision --unit gpuEquivalents --ceiling 40 --reason x",
    "set quota vision --unit gpuEquivalents --ceiling 40 --reason x --for 1h",
    "set budget vision --cost 9", "set members vision --add-user a", "set admins vision --add-user a",
    "set tenant vision --weight 9", "set subtenants vision --unit gpuEquivalents --ceiling 1 --cost 9",
    "move namespace vision-lab --to language", "suspend tenant vision", "resume tenant vision",
    "cordon gpu-rtx-01", "uncordon gpu-rtx-01", f"evict {POD} --reason x", "evict UID --reason x",
    "release UID --reason x",
    "ledger backup copy", "ledger backup --to copy", "ui --no-browser"]
READS = [
    *(f"get {kind}" for kind in LISTS), "get tenant vision", "get allocation UID", "get nodes -o yaml",
    "describe node gpu-rtx-01", "describe tenant vision", f"describe pod {POD}",
    "top", "top tenants", "top nodes", "top pods", "top subtenants", "map", f"explain pod {POD}", "explain reason",
    "dry-run -f job", "dry-run -f job --snapshot cluster", "replay DECISION", "assess -f cluster",
    "recommend layout", "recommend preset", "recommend preset --snapshot cluster",
    "recommend sharing --workload inference --model H100 --memory 8", "usage", "waste", "audit", "diff -f tenants", "export",
    "import resourcequotas -f quotas -n a", "import mig-config -f layouts", "scheduler-config",
    "scheduler-config --topology default", "policy check policy", "ledger verify", "doctor", "probe livez", "probe readyz",
    "whoami", "version", "completion bash", "completion zsh", "completion fish", "certs --dir copy --host a.example",
    "support-bundle --to copy", "selftest --yes --context here"]
# The chart runs this one in a pod, and the end-to-end test of the quota gate needs its only flag.
IN_A_POD = {"ungate"}

# Each value differs from the one that a command line above has, and from the default.
VALUES = {
    "add-group": "d", "add-user": "d", "apply": "tenants", "by": "namespace", "by-label": "b",
    "ca": "missing", "ceiling": "50", "cert": "missing", "client-name": "b", "code": "QuotaCeiling", "color": "always",
    "context": "b", "cost": "7", "days": "7", "device-id": "b", "dir": "copy2", "filename": "missing", "for": "2h",
    "from": "2020-01-01", "gpu-hours": "7", "gpu-memory": "16", "guaranteed": "30", "host": "b.example", "image": "b",
    "isolate": "true", "key": "missing", "kubeconfig": "/b", "layout": "b", "lendable": "1", "memory": "60",
    "mig-strategy": "b", "model": "T4", "month": "2020-01", "namespace": "language-lab", "node": "gpu-l40s-01",
    "output": "json", "override": "b", "period": "week", "policy": "missing", "publish-ca": "missing", "reason": "b",
    "remove-group": "b", "remove-user": "b", "resource": "b", "runtime-class": "b", "scheduler-config": "missing",
    "scheduler-name": "b", "server": "ftp://b", "since": "2020-01-01", "snapshot": "missing", "sort-by": "b",
    "state": "bound", "tenant": "hosting", "timeout": "9s", "tls-ca": "/b", "tls-cert": "/b", "tls-key": "/b", "to": "hosting",
    "token-file": "missing", "topology": "b", "trust-domain": "b", "unit": "memoryGiB", "until": "2099-01-01",
    "url-prefix": "https://b.example/scheduler/v1", "user": "b", "wait": "0s", "weight": "7", "with": "missing",
    "workload": "training"}

# These only restate a default, or concern how a result looks or is awaited. A file has no subdirectories.
HARMLESS = {"all-namespaces", "color", "no-headers", "timeout", "recursive"}
# A command that calls nothing has no use for these, and a shell alias adds them to every command.
CONNECTION = {"server", "context", "token-file", "ca", "cert", "key"}
# Their effects need a cluster or never end, so these files test them.
ELSEWHERE = {("selftest", flag): "test_cli_selftest.py" for flag in ("node", "resource", "image", "runtime-class")} | {
    (verb, "watch"): "test_cli_door.py" for verb in ("get", "top")}


class Recorder(http.server.BaseHTTPRequestHandler):
    """It records requests, answers an edit itself, and repeats the daemon's first answer to anything else."""

    def serve(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        asks = self.command == "GET" or any(word in self.path for word in ("/dry-runs", ":replay", ":download", "dryRun="))
        self.server.requests.append((self.command, self.path, body))
        status, answer = self.server.ask(self.command, self.path, body, self.headers["Content-Type"]) if asks else (200, b"{}")
        self.send_response(status)
        self.send_header("Content-Length", str(len(answer)))
        self.end_headers()
        self.wfile.write(answer)

    do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = serve

    def log_message(self, *_):
        pass


@pytest.fixture(scope="module")
def proxy(tmp_path_factory):
    daemon = example_daemon(tmp_path_factory.mktemp("example"))
    assert daemon.extender.post("/scheduler/v1/filter", shapes.args(
        shapes.pod("asked", {"nvidia.com/gpu": 1}, ns="vision-lab"), ["gpu-rtx-01"])).status == 200

    listed = {"users": ["b"], "groups": ["b"]}
    assert daemon.admin.request("PATCH", harness.API + "/tenants/vision", {"spec": {"members": listed, "admins": listed}},
                                {"If-Match": "*", "Content-Type": "application/merge-patch+json"}).status == 200

    @functools.cache
    def ask(method, path, body, content_type):
        if any(path == f"{harness.API}/{kind.removesuffix('s')}s/vision" for kind in KINDS):
            path = f"{harness.API}/tenants/vision"
        response = daemon.admin.request(method, path, None if method == "GET" else body,
                                        {"Content-Type": content_type} if body else None)
        return response.status, response.body

    with http.server.HTTPServer(("127.0.0.1", 0), Recorder) as server:
        server.ask, server.url = ask, f"http://127.0.0.1:{server.server_port}"
        server.ids = {name: daemon.admin.get(f"{harness.API}/{kind}").json()["items"][0][key]
                      for name, kind, key in [("UID", "allocations", "uid"), ("DECISION", "decisions", "id")]}
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        yield server
        server.shutdown()
    daemon.stop()


@pytest.fixture
def run(proxy, tmp_path, monkeypatch):
    """It returns the result of a command, with its requests and its calls of kubectl."""
    monkeypatch.chdir(tmp_path)
    for name, target in {"tenants": TENANTS, "cluster": SNAPSHOT, "job": WORKLOADS / "demo-job.yaml",
                         "policy": harness.ROOT / "policies/strict.yaml"}.items():
        (tmp_path / name).symlink_to(target)
    unnamed = quota("a", "a", {"requests.nvidia.com/gpu": "1"})
    del unnamed["metadata"]["namespace"]
    (tmp_path / "quotas").write_text(json.dumps(unnamed))
    (tmp_path / "layouts").write_text(json.dumps({"version": "v1", "mig-configs": {
        name: [{"devices": "all", "device-filter": "0x233510DE", "mig-enabled": True, "mig-devices": {"1g.18gb": n}}]
        for name, n in [("a", 7), ("b", 3)]}}))
    (tmp_path / "kubectl").write_text('#!/bin/sh\necho "$@" >>calls\nexit 1\n')
    (tmp_path / "kubectl").chmod(0o755)
    env = FakeClock(tmp_path, time.time()).env | {"PATH": f"{tmp_path}:/usr/bin:/bin", "EDITOR": "sed -i s/vision-lab/b/"}

    def run_one(words):
        proxy.requests = []
        (tmp_path / "calls").write_text("")
        for made in tmp_path / "copy", tmp_path / "copy2", tmp_path / "hosting":
            shutil.rmtree(made) if made.is_dir() else made.unlink(missing_ok=True)
        result = ctl(*(proxy.ids.get(word, word) for word in words), server=proxy.url, env=env)
        result.sent = proxy.requests + (tmp_path / "calls").read_text().splitlines()
        effects = result.status, result.out, result.sent, sorted(path.name for path in tmp_path.iterdir())
        result.seen = [re.sub(r"selftest-\w{6}", "selftest-RANDOM", str(effect)) for effect in effects]
        return result

    return run_one


def offered(*words):
    return [line.partition("\t")[0] for line in ctl("__complete", *words, server="ftp://none").lines()[:-1]]


def flags_in(help_text):
    """It maps each flag to whether it takes a value, and whether it may repeat."""
    return {name: (bool(value), "(repeatable)" in text) for name, value, text in
            re.findall(r"^ +(?:-\w, )?--([a-z-]+)( [^ ]+)? +(.*)", help_text, re.M)}


@functools.cache
def flags_of(verb):
    return flags_in(ctl("help", verb).out) | flags_in(ctl("help").out)


def with_flag(words, flag):
    """The flag replaces the one that the command line has. None says that nothing would change."""
    short = {"filename": "-f", "namespace": "-n", "output": "-o"}.get(flag)
    at = next((i for i, word in enumerate(words) if word in (f"--{flag}", short)), len(words))
    if flags_of(words[0])[flag][0]:
        return [*words[:at], f"--{flag}", VALUES[flag], *words[at + 2:]]
    return [*words, f"--{flag}"] if at == len(words) else None


def test_the_command_lines_cover_every_form():
    lines = [shlex.split(line) for line in WRITES + READS]
    for verb in set(offered("")) - {"help"} - IN_A_POD:
        forms = {words[1] if len(words) > 1 else "" for words in lines if words[0] == verb}
        assert forms and set(offered(verb, "")) <= forms, verb
    for (_, flag), file in ELSEWHERE.items():
        assert f"--{flag}" in (harness.ROOT / "test/api" / file).read_text()


@needs_fake_clock
@pytest.mark.parametrize("line", WRITES + READS)
def test_each_flag_has_an_effect_or_says_that_it_has_none(run, line):
    words = shlex.split(line)
    plain = run(words)
    assert plain.status in (0, 1) and run(words).seen == plain.seen, plain
    ignored = []
    for flag in flags_of(words[0]).keys() - HARMLESS:
        changed = with_flag(words, flag)
        if not changed or (words[0], flag) in ELSEWHERE or (flag in CONNECTION and not plain.sent):
            continue
        result = run(changed)
        if re.search(f"warning: --{flag} .* had no effect", result.err):
            assert result.seen[:2] == plain.seen[:2] and (line in READS or flag in CONNECTION | {"namespace"}), (flag, result)
        elif result.seen == plain.seen:
            ignored.append(flag)
        elif result.status == 64:
            assert not any(request[0] in ("POST", "PUT", "PATCH", "DELETE") for request in result.sent), (flag, result)
    assert not ignored


@needs_fake_clock
@pytest.mark.parametrize("line", WRITES + READS)
def test_the_help_and_the_completion_offer_what_the_form_takes(run, line):
    words = shlex.split(line)
    form = words[:2] if len(words) > 1 and not words[1].startswith("-") else words[:1]
    shown = flags_in(ctl(*form, "--help").out)
    assert offered(*form, "--") == [f"--{flag}" for flag in shown] and ctl("help", *form).out == ctl(*form, "--help").out
    for flag in flags_of(words[0]).keys() - shown.keys() - {"namespace"}:
        result = run(with_flag(words, flag))
        assert (result.status, result.sent) == (64, []) and f"--{flag} applies only to {words[0]} " in result.err, result


@needs_fake_clock
@pytest.mark.parametrize("line", WRITES + READS)
def test_a_second_value_counts_or_is_refused(run, line):
    words = shlex.split(line)
    own = flags_in(ctl(*words, "--help").out.partition("Global flags:")[0])
    same = [word for flag, (has_value, _) in own.items() if has_value for word in (f"--{flag}", VALUES[flag])] * 2
    assert "takes one value" not in run(words[:2] + same).err
    for flag, (has_value, repeats) in own.items():
        if not has_value:
            continue
        last = with_flag(words, flag)
        at = last.index(f"--{flag}")
        both = run([*last[:at], f"--{flag}", "c", *last[at:]])
        if repeats:
            alone = run(last)
            assert "takes one value" not in both.err, (flag, both)
            assert (both.seen, both.err) != (alone.seen, alone.err) or alone.status == 64, (flag, both)
        else:
            assert (both.status, both.sent) == (64, []) and f"--{flag} takes one value" in both.err, (flag, both)
        swallowed = run([*words, f"--{flag}", "--no-headers"])
        assert (swallowed.status, swallowed.sent) == (64, []) and f"--{flag} needs a value" in swallowed.err


@needs_fake_clock
@pytest.mark.parametrize("line", WRITES + READS)
def test_only_these_forms_refuse_a_namespace(run, line):
    words = shlex.split(line)
    refuses = line.startswith(("set", "suspend", "resume", "move", "delete tenant", f"evict {POD}", "assess")) or "--prune" in line
    other, own = run([*words, "-n", "language-lab"]), run([*words, "-n", "shikiri-system"])
    assert (other.status == 64 and "--namespace" in other.err and not other.sent) == refuses, other
    assert own.status in (0, 1) and "no effect" not in own.err, own
