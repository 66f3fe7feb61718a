#!/usr/bin/env python3
"""Simulates kube-scheduler for the example cluster: filter, prioritize and bind for each pending pod,
told in words. Called by demo.sh; standard library only.

Exit status 0 when every decision was the one that expected.json announces, else 1."""

import argparse
import copy
import datetime
import http.client
import json
import os
import subprocess
import sys
import textwrap
import urllib.parse
import uuid

WIDTH = 100
NAMES = 3  # nodes named per reason


class Paint:
    """Colours for terminals; symbols say the same without them."""

    CODES = {"bold": "1", "dim": "2", "good": "38;5;36", "bad": "38;5;166", "head": "1;38;5;32"}

    def __init__(self, wanted):
        self.wanted = wanted

    def __call__(self, style, text):
        return f"\033[{self.CODES[style]}m{text}\033[0m" if self.wanted else text


def use_colors():
    return sys.stdout.isatty() and not os.environ.get("NO_COLOR") and \
        os.environ.get("TERM", "dumb") != "dumb"


paint = Paint(use_colors())
# As shikirictl decides it, so that both draw alike; Python's own view of C.UTF-8 is wider.
LOCALE = os.environ.get("LC_ALL") or os.environ.get("LC_CTYPE") or os.environ.get("LANG") or "C"
UNICODE = LOCALE.upper().replace("-", "").endswith("UTF8")
YES, NO, RULE, DASH, SO = ("✓", "✗", "─", "·", "→") if UNICODE else ("+", "x", "-", "-", ">")


def go_json(value):
    """As encoding/json writes it: compact, with < > & escaped."""
    text = json.dumps(value, separators=(",", ":"), ensure_ascii=False)
    for char in "<>&\u2028\u2029":
        text = text.replace(char, f"\\u{ord(char):04x}")
    return text.encode()


class Extender:
    """The extender's address and one keep-alive connection, as the scheduler has it."""

    def __init__(self, url):
        parts = urllib.parse.urlsplit(url)
        self.connection = http.client.HTTPConnection(parts.hostname, parts.port, timeout=10)

    def call(self, verb, body):
        self.connection.request("POST", f"/scheduler/v1/{verb}", go_json(body), {
            "User-Agent": "Go-http-client/1.1", "Content-Type": "application/json",
            "Accept-Encoding": "gzip"})
        response = self.connection.getresponse()
        answer = json.loads(response.read())
        if response.status != 200:
            raise RuntimeError(f"{verb}: status {response.status}")
        return answer


class Cluster:
    def __init__(self, path):
        with open(path, encoding="utf-8") as stream:
            items = json.load(stream)["items"]
        self.nodes = {i["metadata"]["name"]: i for i in items if i["kind"] == "Node"}
        pods = [i for i in items if i["kind"] == "Pod"]
        self.pending = sorted((p for p in pods if not p["spec"].get("nodeName")),
                              key=lambda p: p["metadata"]["creationTimestamp"])
        self.running = [p for p in pods if p["spec"].get("nodeName") and asks(p)
                        and p["status"]["phase"] not in ("Succeeded", "Failed")]

    def selected(self, pod):
        """The nodes that kube-scheduler's own checks leave: here, those of the nodeSelector."""
        wanted = pod["spec"].get("nodeSelector", {}).items()
        names = [name for name, node in self.nodes.items()
                 if wanted <= node["metadata"]["labels"].items()]
        # The scheduler's order isn't sorted, and differs between calls.
        turn = len(pod["metadata"]["name"]) % len(names) if names else 0
        return names[turn:] + names[:turn]


def asks(pod):
    total = {}
    for container in pod["spec"]["containers"]:
        for name, amount in container["resources"].get("limits", {}).items():
            if name.startswith("nvidia.com/"):
                total[name] = total.get(name, 0) + int(amount)
    return total


def key_of(pod):
    return f"{pod['metadata']['namespace']}/{pod['metadata']['name']}"


class Decision:
    """What came back for one pod."""

    def __init__(self, pod, names):
        self.pod = pod
        self.names = names
        self.passed = []
        self.refusals = {}  # node -> "Code: sentence"
        self.scores = {}
        self.node = None
        self.error = ""

    def code_on(self, node):
        return self.refusals.get(node, "").split(":")[0]


def decide(extender, cluster, pod):
    decision = Decision(pod, cluster.selected(pod))
    meta = pod["metadata"]
    sent = {key: pod[key] for key in ("metadata", "spec", "status")}
    answer = extender.call("filter", {"Pod": sent, "Nodes": None, "NodeNames": decision.names})
    decision.error = answer["Error"]
    decision.passed = answer["NodeNames"] or []
    decision.refusals = {**answer["FailedNodes"], **answer["FailedAndUnresolvableNodes"]}
    if not decision.passed:
        return decision
    winner = decision.passed[0]
    if len(decision.passed) > 1:  # the scheduler skips prioritize when one node is left
        scores = extender.call("prioritize",
                               {"Pod": sent, "Nodes": None, "NodeNames": decision.passed})
        decision.scores = {s["Host"]: s["Score"] for s in scores}
        winner = max(decision.passed, key=lambda name: decision.scores.get(name, 0))
    decision.error = extender.call("bind", {
        "PodName": meta["name"], "PodNamespace": meta["namespace"], "PodUID": meta["uid"],
        "Node": winner})["Error"]
    decision.node = None if decision.error else winner
    return decision


# --- telling it ------------------------------------------------------------------------------


def say(text="", indent=0, style=None):
    for line in textwrap.wrap(text, WIDTH - indent) or [""]:
        print(" " * indent + (paint(style, line) if style else line))


def headline(text):
    print(f"\n{paint('head', text)} {paint('dim', RULE * (WIDTH - len(text) - 1))}")


def show_request(number, pod, tenant):
    wish = ", ".join(f"{n} {name.removeprefix('nvidia.com/')}" for name, n in asks(pod).items())
    who = tenant["tenant"] or "no tenant"
    domain = f" in {tenant['trustDomain']}" if tenant["trustDomain"] else ""
    print(f"\n{paint('bold', f'{number:2}  {key_of(pod)}')}  requests {wish}  "
          f"({who}{domain}, {pod['spec']['priorityClassName']})")


def show_selection(decision, cluster):
    selector = decision.pod["spec"].get("nodeSelector")
    if selector:
        text = ", ".join(f"{k.split('/')[-1]}={v}" for k, v in selector.items())
        say(f"nodeSelector {text}: kube-scheduler offers {len(decision.names)} of "
            f"{len(cluster.nodes)} nodes", 4, "dim")


def show_outcome(decision):
    if not decision.node:
        why = decision.error or "no node fits"
        print(f"    {paint('bad', f'{NO} Pending')}  {why}")
        return
    others = [f"{n} {decision.scores.get(n, 0)}" for n in decision.passed if n != decision.node]
    choice = f"  score {decision.scores[decision.node]}; also fits: {', '.join(others)}" \
        if others else ""
    print(f"    {paint('good', f'{YES} bound to {decision.node}')}{choice}")


def show_refusals(decision: Decision, shown_codes: set) -> None:
    groups: dict = {}
    for node, text in sorted(decision.refusals.items()):
        if decision.code_on(node) not in shown_codes:
            groups.setdefault(text, []).append(node)
    for text, nodes in sorted(groups.items(), key=lambda g: (len(g[1]), g[0])):
        code, _, sentence = text.partition(": ")
        names = ", ".join(nodes[:NAMES]) + (f" and {len(nodes) - NAMES} more"
                                            if len(nodes) > NAMES else "")
        print(f"      {DASH} {paint('bad', code)}: {sentence}")
        say(names, 8, "dim")


def tell_why(because, fault):
    text = textwrap.wrap(fault or because, WIDTH - 6)
    print(f"    {paint('bad' if fault else 'head', NO if fault else SO)} "
          + "\n      ".join(text))


def judge(decision, expected):
    """What is other than announced, as a sentence; "" when nothing is."""
    if expected["outcome"] == "bound":
        if decision.node != expected["node"]:
            return f"expected: bound to {expected['node']}"
        return ""
    if decision.node or decision.passed:
        return f"expected: rejected with {expected['code']}"
    wrong = [n for n in expected["on"] if decision.code_on(n) != expected["code"]]
    return f"expected: {expected['code']} on {', '.join(wrong)}" if wrong else ""


class Control:
    """shikirictl, told where the daemon is."""

    def __init__(self, program, admin):
        self.program = program
        self.admin = admin

    def _run(self, *args, **options):
        # A pipe would cost shikirictl its colours, so it prints to our own stdout.
        sys.stdout.flush()
        return subprocess.run([self.program, *args], check=True, timeout=30,
                              env={**os.environ, "SHIKIRI_SERVER": self.admin}, **options)

    def show(self, *args):
        self._run("--color", "always" if paint.wanted else "never", *args)

    def read(self, *args: str) -> str:
        color = "always" if paint.wanted else "never"
        return self._run("--color", color, *args, stdout=subprocess.PIPE).stdout.decode()

    def ask(self, *args):
        return json.loads(self._run("-o", "json", *args, stdout=subprocess.PIPE).stdout)


def read_quota(control: Control) -> list:
    """Returns the lines of the quota table. The units lose their prefix, so that the lines fit into WIDTH."""
    prefix, reset = "nvidia.com/", "\033[0m"
    # The header's style must end on its own line, because the next one may be left out.
    lines = control.read("get", "quotas").replace(f"\n{reset}", f"{reset}\n").splitlines()
    return [line.replace(prefix if prefix in line else " " * len(prefix), "", 1) for line in lines]


def show_changed_rows(before: list, after: list) -> None:
    old = [line.split() for line in before]
    print(after[0], *(line for line in after[1:] if line.split() not in old), sep="\n")


def call_admin(control: Control, path: str, body: dict = None) -> dict:
    parts = urllib.parse.urlsplit(control.admin)
    connection = http.client.HTTPConnection(parts.hostname, parts.port, timeout=10)
    connection.request("POST" if body else "GET", f"/apis/shikiri.dev/v1{path}", body and go_json(body),
                       {"Content-Type": "application/json"} if body else {})
    response = connection.getresponse()
    answer = json.loads(response.read())
    connection.close()
    if response.status >= 300:
        raise RuntimeError(f"{path}: status {response.status}")
    return answer


def tenant_of(control, namespace):
    return call_admin(control, f"/namespaces/{namespace}/tenant")


def check_books(control, plan):
    """Whether the ledger holds exactly what was announced."""
    held = {f"{a['namespace']}/{a['name']}": a for a in control.ask("get", "allocations")["items"]}
    faults = []
    for row in plan:
        record = held.get(row["pod"])
        wanted = row.get("node")
        if (record or {}).get("node") != wanted:
            faults.append(f"{row['pod']}: the ledger says {record and record['node']}")
        elif record and row.get("class", record["quotaClass"]) != record["quotaClass"]:
            faults.append(f"{row['pod']}: class {record['quotaClass']}, not {row['class']}")
    return faults


# --- the queue -------------------------------------------------------------------------------


def new_pod(template: dict, row: dict) -> dict:
    """A Pending pod like the template, with the name, request and group of a row of expected.json."""
    pod = copy.deepcopy(template)
    namespace, name = row["pod"].split("/")
    now = datetime.datetime.now(datetime.timezone.utc)
    pod["metadata"] = {"namespace": namespace, "name": name, "uid": str(uuid.uuid4()),
                       "creationTimestamp": now.strftime("%Y-%m-%dT%H:%M:%SZ"), **row.get("metadata", {})}
    pod["spec"]["nodeSelector"] = row.get("nodeSelector", {})
    pod["spec"]["containers"][0]["resources"] = {"requests": row["requests"], "limits": row["requests"]}
    return pod


def check_queue(control: Control, rows: list) -> list:
    """Differences between GET /waiting and the rows, which are in queue order."""
    items = {f"{pod['namespace']}/{pod['name']}": pod for pod in control.ask("get", "waiting")["items"]}
    rows = [row for row in rows if "waits" in row]
    faults = [f"{row['pod']}: expected {key} {value}" for row in rows for key, value in row["waits"].items()
              if items.get(row["pod"], {}).get(key) != value]
    positions = [items.get(row["pod"], {}).get("position") or 0 for row in rows]
    return faults if positions == sorted(positions) else [*faults, f"the queue's order is {positions}"]


def play_queue(control: Control, extender: Extender, cluster: Cluster, scene: dict) -> list:
    """Adds pods that have to wait, and shows why. Returns what differs from the scene."""
    template = next(pod for pod in cluster.pending if key_of(pod) == scene["template"])
    for row in sorted(scene["pods"], key=lambda row: row["arrives"]):
        pod = new_pod(template, row)
        call_admin(control, "/emulate/pods", pod)
        if "waits" not in row:
            decide(extender, cluster, pod)
    say(scene["story"])
    for row in scene["pods"]:
        if "because" in row:
            namespace, name = row["pod"].split("/")
            answer = call_admin(control, f"/pods/{namespace}/{name}/explanation")
            print(f"\n{paint('bold', row['pod'])}  position {answer['position']}, {answer['code']}")
            say(answer["queueMessage"] + "".join(f", on {node}" for node in answer["reservedNodes"]), 4)
            tell_why(row["because"], "")
    return check_queue(control, scene["pods"])


def play(args):
    cluster = Cluster(args.snapshot)
    control = Control(args.ctl, args.admin)
    extender = Extender(args.extender)
    with open(args.expected, encoding="utf-8") as stream:
        script = json.load(stream)
    plan = script["pods"]
    announced = {row["pod"]: row for row in plan}

    headline("The cluster")
    say(f"Tidewater Robotics: {len(cluster.nodes)} nodes, {len(cluster.running)} GPU pods running, "
        f"{len(cluster.pending)} Pending. Vision and language trust each other (domain research); "
        "hosting runs untrusted customer code (domain customers).")
    print()
    control.show("get", "nodes")
    headline("Quota before")
    quota = read_quota(control)
    print(*quota, sep="\n")
    headline("Scheduling ten pods (each reason to reject a node is shown only once)")
    shown_codes = set()
    faults = []
    for number, pod in enumerate(cluster.pending, 1):
        show_request(number, pod, tenant_of(control, pod["metadata"]["namespace"]))
        decision = decide(extender, cluster, pod)
        show_selection(decision, cluster)
        show_outcome(decision)
        show_refusals(decision, shown_codes)
        shown_codes.update(map(decision.code_on, decision.refusals))
        expected = announced.get(key_of(pod), {"because": ""})
        fault = judge(decision, expected) if "pod" in expected else "missing from expected.json"
        tell_why(expected["because"], fault)
        if fault:
            faults.append(f"{key_of(pod)}: {fault}")
    headline("Quota that changed")
    show_changed_rows(quota, read_quota(control))
    headline("GPU map")
    control.show("map")
    faults += check_books(control, plan)
    headline("The queue")
    faults += play_queue(control, extender, cluster, script["queue"])
    headline("Result")
    for fault in faults:
        say(f"{NO} {fault}", 0, "bad")
    if not faults:
        say(f"{YES} {len(plan)} of {len(plan)} decisions as expected in "
            "deploy/example/README.md; ledger and queue agree.", 0, "good")
    return 1 if faults else 0


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    for name in ("extender", "admin", "ctl", "snapshot", "expected"):
        parser.add_argument(f"--{name}", required=True)
    try:
        sys.exit(play(parser.parse_args()))
    except (OSError, RuntimeError, ValueError, KeyError, subprocess.SubprocessError,
            http.client.HTTPException) as error:
        print(f"demo: {type(error).__name__}: {error}", file=sys.stderr)
        sys.exit(1)


if __name__ == "__main__":
    main()
