"""A changed --apply file that conflicts with a REST edit."""
import os
import signal

import pytest
import shapes
from harness import API, defaults, run
from live import eventually
from test_cli import ctl
from town import listed

CONFLICT = "namespace nlp is also claimed by tenant vision"


@pytest.fixture
def edited(make_daemon, tmp_path):
    """A daemon in which namespace nlp moved to tenant vision; its file; its flags."""
    (tmp_path / "a ?#%").mkdir()
    file = tmp_path / "documents.yaml"
    file.write_text(shapes.DOCUMENTS)
    args = ["--ledger", str(tmp_path / "a ?#%/ledger.db"), "--apply", str(file)]
    daemon = make_daemon(documents=None, args=args)
    for name, namespaces in (("nlp", []), ("vision", ["nlp"])):
        patch = {"spec": {"namespaces": namespaces}}
        assert daemon.admin.patch(f"{API}/tenants/{name}", patch, {"If-Match": "*"}).status == 200
    return daemon, file, args


def change(file):
    file.write_text(shapes.DOCUMENTS.replace("[nlp]", "[nlp, speech]"))


def snapshot(tmp_path):
    (tmp_path / "nodes.json").write_text(listed(*shapes.CLUSTER))
    return "--snapshot", tmp_path / "nodes.json"


def test_daemon_starts_and_reports_until_the_file_is_fixed(edited, make_daemon):
    daemon, file, args = edited
    daemon.stop()
    change(file)
    daemon = make_daemon(documents=None, args=args)
    assert daemon.admin.get(f"{API}/tenants/vision").json()["spec"]["namespaces"] == ["nlp"]
    [line] = daemon.events("--apply files conflict with the ledger, keeping its documents")
    assert CONFLICT in line["error"]
    assert "\nshikiri_apply_conflict 1" in daemon.admin.get("/metrics").text
    assert CONFLICT in ctl("doctor", "-o", "json", server=daemon.admin.url).out
    file.write_text(shapes.DOCUMENTS)
    os.kill(daemon.process.pid, signal.SIGHUP)
    eventually(lambda: "\nshikiri_apply_conflict 0" in daemon.admin.get("/metrics").text, "it clears")


@pytest.mark.parametrize("end", ["stop", "kill", None])
def test_check_fails_and_leaves_the_ledger_alone(edited, tmp_path, end):
    daemon, file, args = edited
    if end == "kill":
        daemon.kill()
        daemon.process = None
    elif end:
        daemon.stop()
    before = {path: path.read_bytes() for path in tmp_path.glob("a *%/*")}
    assert run("--check", *snapshot(tmp_path), *args)[:2] == (0, "")
    change(file)
    status, out, _ = run("--check", *snapshot(tmp_path), *args)
    assert status == 65 and CONFLICT in out
    if end:
        assert before == {path: path.read_bytes() for path in tmp_path.glob("a *%/*")} != {}


def test_file_that_contradicts_itself_stops_the_start(edited, tmp_path):
    daemon, file, args = edited
    daemon.stop()
    file.write_text(listed(shapes.tenant("a", ["same"]), shapes.tenant("b", ["same"])))
    args = [*snapshot(tmp_path), *args]
    assert run(*defaults(args), *args)[0] == 65


def test_a_file_renames_a_tenant_and_a_rollback_renames_it_back(make_daemon, tmp_path):
    def start(*tenants):
        file.write_text(listed(*tenants))
        status = run("--check", *snapshot(tmp_path), *args)[0]
        daemon = make_daemon([shapes.cards("n"), shapes.pod("runs", {shapes.N + "gpu": 1}, "x", uid="u", nodeName="n")],
                             None, args=args)
        names = [item["metadata"]["name"] for item in daemon.admin.get(f"{API}/tenants").json()["items"]]
        (allocation,) = daemon.admin.get(f"{API}/allocations").json()["items"]
        assert daemon.admin.post(f"{API}/apply", listed(shapes.tenant("by-api", ["z"]))).status == 200
        daemon.stop()
        return status, [name for name in names if name != "by-api"], allocation["tenant"]

    file = tmp_path / "documents.yaml"
    args = ["--ledger", str(tmp_path / "ledger.db"), "--apply", str(file)]
    assert start(shapes.tenant("old", ["x", "y"])) == (0, ["old"], "old")
    assert start(shapes.tenant("new", ["x", "y"])) == (0, ["new"], "new")
    assert start(shapes.tenant("old", ["x", "y"])) == (0, ["old"], "old")
    assert start(shapes.tenant("part", ["x"])) == (65, ["old"], "old")
    assert start(shapes.tenant("thief", ["z"])) == (65, ["old"], "old")
