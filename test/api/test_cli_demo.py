"""The example cluster and the demo's driver keep what their README promises."""
import datetime
import json
import os
import re
import subprocess
import sys

import harness
from test_cli import CTL, EXAMPLE, GENERAL_GUARANTEES, SNAPSHOT, TENANTS, ctl, example_daemon

DEMO = harness.ROOT / "deploy" / "demo.py"


def play(daemon, expected=EXAMPLE / "expected.json"):
    done = subprocess.run(
        [sys.executable, str(DEMO), "--extender", daemon.extender.url, "--admin", daemon.admin.url,
         "--ctl", str(CTL), "--snapshot", str(SNAPSHOT), "--expected", str(expected)],
        capture_output=True, timeout=60, stdin=subprocess.DEVNULL,
        env={**os.environ, "LC_ALL": "C.UTF-8"}, check=False)
    return done.returncode, done.stdout.decode(), done.stderr.decode()


def test_cluster_file_is_what_its_generator_writes():
    done = subprocess.run([sys.executable, str(EXAMPLE / "make_cluster.py")], capture_output=True,
                          timeout=60, check=True)
    assert done.stdout == SNAPSHOT.read_bytes()


def test_the_demos_pods_do_not_age_with_the_calendar():
    done = subprocess.run([sys.executable, str(EXAMPLE / "make_cluster.py"), "--now"], capture_output=True,
                          timeout=60, check=True)
    created = [datetime.datetime.strptime(item["metadata"]["creationTimestamp"], "%Y-%m-%dT%H:%M:%S%z")
               for item in json.loads(done.stdout)["items"] if item.get("status", {}).get("phase") == "Pending"]
    now = datetime.datetime.now(datetime.UTC)
    assert len(created) == 10 and all(now - datetime.timedelta(hours=1) < time < now for time in created)


def test_healthy_nodes_contradict_nothing(tmp_path):
    daemon = example_daemon(tmp_path)
    nodes = daemon.admin.get(harness.API + "/nodes").json()["items"]
    daemon.stop()
    assert {n["metadata"]["name"]: n["status"]["contradiction"] for n in nodes} == \
        {n["metadata"]["name"]: "" for n in nodes}
    assert [n["metadata"]["name"] for n in nodes if n["status"]["fence"]] == ["gpu-a100-03"]


def test_check_accepts_the_example():
    status, out, err = harness.run("--check", "--snapshot", SNAPSHOT, "--apply", TENANTS)
    assert (status, out) == (0, ""), (out, err)


def test_the_examples_of_set_quota_take_nothing_from_the_demos_pods(request, tmp_path):
    daemon = example_daemon(tmp_path)
    request.addfinalizer(daemon.stop)
    assert play(daemon)[0] == 0
    examples = re.findall(r"^  shikirictl (set quota .*)", ctl("help", "set").out, re.M)

    def tell_pods():
        allocations = ctl("get", "allocations", "--tenant", "vision", server=daemon.admin.url).out
        waiting = daemon.admin.get(harness.API + "/pods/vision-train/detector-v10/explanation").json()
        return allocations.count(" guaranteed "), waiting["code"]

    assert examples and tell_pods() == (29, "CardsBusy")
    for example in examples:
        assert ctl(*example.split(), server=daemon.admin.url).status == 0
        assert tell_pods() == (29, "CardsBusy"), example


def test_demo_decides_as_announced(tmp_path):
    daemon = example_daemon(tmp_path)
    status, out, err = play(daemon)
    assert (status, err) == (0, ""), out
    assert "10 of 10 decisions as expected" in out
    assert "Its reservation has 2 of 3 GPUs so far, on gpu-h200-02" in out
    assert "Group eval has 2 of 3 members" in out
    assert max(len(line) for line in out.splitlines()) <= 100
    assert len(out.splitlines()) <= 175
    assert all(f"{row['code']}: " in out for row in json.loads((EXAMPLE / "expected.json").read_text())["pods"] if "code" in row)
    daemon.stop()


def test_guarantees_in_gpu_equivalents_give_the_same_decisions(make_daemon):
    status, out, err = play(make_daemon(json.loads(SNAPSHOT.read_text())["items"], GENERAL_GUARANTEES.read_text()))
    assert (status, err) == (0, "") and "10 of 10 decisions as expected" in out, out


def test_demo_repeats_only_the_quota_rows_that_changed(tmp_path):
    def read_quota():
        rows = ctl("get", "quotas", "-o", "csv", server=daemon.admin.url).rows()
        return {(row["TENANT"], row["UNIT"].removeprefix("nvidia.com/"), row["USED"]) for row in rows}

    plan = json.loads((EXAMPLE / "expected.json").read_text())
    plan["queue"]["pods"] = []
    (tmp_path / "expected.json").write_text(json.dumps(plan))
    daemon = example_daemon(tmp_path)
    before = read_quota()
    _, out, _ = play(daemon, tmp_path / "expected.json")
    after = read_quota()
    daemon.stop()
    tables = re.findall(r"^TENANT .*\n((?:.+\n)+)", out, re.M)
    assert [{tuple(line.split()[:3]) for line in table.splitlines()} for table in tables] == [before, after - before]


def test_demo_fails_when_something_is_other_than_announced(tmp_path):
    plan = json.loads((EXAMPLE / "expected.json").read_text())
    plan["pods"][2]["node"] = "gpu-l40s-02"
    plan["queue"]["pods"][2]["waits"]["behind"] = "age"
    other = tmp_path / "expected.json"
    other.write_text(json.dumps(plan))
    daemon = example_daemon(tmp_path)
    status, out, _ = play(daemon, other)
    daemon.stop()
    assert status == 1
    assert "expected: bound to gpu-l40s-02" in out
    assert "language-train/probe: expected behind age" in out


def test_readme_lists_the_pending_pods_as_expected():
    rows = re.findall(r"^\| `([a-z-]+/[a-z0-9-]+)` \|[^|]*\| ([^|]*) \|",
                      (EXAMPLE / "README.md").read_text(), re.M)
    plan = json.loads((EXAMPLE / "expected.json").read_text())["pods"]
    assert [pod for pod, _ in rows] == [row["pod"] for row in plan]
    for (_, outcome), row in zip(rows, plan):
        assert row.get("node", row.get("code")) in outcome
