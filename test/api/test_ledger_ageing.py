"""A ledger with much history. These tests count bytes and rows; test/bench/ageing.py measures time."""
import datetime
import pathlib
import shutil
import signal
import subprocess
import time

import pytest
import yaml

import harness
import shapes
from daemon import BUILD
from harness import API
from live import eventually
from test_cli import ctl
from test_ledger_upgrade import get, rows
from test_live_failover import DOMAIN


@pytest.fixture(scope="module")
def two_days(tmp_path_factory):
    path = tmp_path_factory.mktemp("aged") / "ledger.db"
    subprocess.run([BUILD / "test/bench/make_ledger", path, "2"], check=True)
    assert path.stat().st_size > 16 << 20  # a smaller file is checked whole
    return path


@pytest.fixture
def ledger(two_days, tmp_path):
    return pathlib.Path(shutil.copy(two_days, tmp_path))


def bytes_read(daemon):
    return int(pathlib.Path(f"/proc/{daemon.process.pid}/io").read_text().split()[1])


def damage(ledger, tree):
    """Overwrites a leaf near the beginning of a table or index."""
    page, = rows(ledger, f"SELECT pageno FROM dbstat WHERE name = '{tree}' AND pagetype = 'leaf' LIMIT 20")[-1]
    with ledger.open("r+b") as file:
        file.seek((page - 1) * 4096)
        file.write(bytes(4096))


def test_a_start_and_doctor_skip_the_history(make_daemon, ledger):
    daemon = make_daemon(args=["--ledger", str(ledger)])
    assert bytes_read(daemon) < ledger.stat().st_size
    daemon.kill()
    assert bytes_read(daemon.start()) < ledger.stat().st_size
    report = get(daemon, "/ledger/verify?recent=true")
    assert report["sound"] and report["rows"] == 5000
    ctl("doctor", server=daemon.admin.url)
    assert bytes_read(daemon) < 2 * ledger.stat().st_size


def test_damaged_state_stops_the_start(ledger, tmp_path):
    damage(ledger, "namespaces_tenant")
    status, _, errors = harness.run(*harness.Daemon(tmp_path, [shapes.cards("n1")], args=["--ledger", ledger]).argv[1:])
    assert status == 65 and "damaged pages" in errors


def test_verify_finds_damaged_history(make_daemon, ledger):
    for tree in ("uses_ended", "gpu_activity", "sqlite_autoindex_gpu_activity_1", "journal"):
        damage(ledger, tree)
    daemon = make_daemon(args=["--ledger", str(ledger)])
    findings = get(daemon, "/ledger/verify")["findings"]
    assert len(findings) == 4 and all("is damaged" in finding for finding in findings)
    assert daemon.admin.post(f"{API}/nodes/gpu-cards:cordon-gpu").status == 200


def test_waste_counts_what_it_omits(make_daemon, ledger):
    idle = rows(ledger, "SELECT tenant, sum(gpu_us) / 3.6e9 FROM gpu_activity WHERE kind = 1 GROUP BY 1")
    oversized = rows(ledger, "SELECT 1 FROM gpu_activity WHERE kind = 2 AND peak_mib = 7000 AND model <> 'NVIDIA-L40S'")
    idle_hours = [hours for hours, in rows(ledger, "SELECT gpu_us / 3.6e9 FROM gpu_activity WHERE kind = 1 ORDER BY 1 DESC")]
    report = get(make_daemon(args=["--ledger", str(ledger)]), "/waste?from=2020-01-01")
    assert len(report["items"]) == 1000 < report["omitted"] == len(idle_hours) + len(oversized) - 1000
    totals = {row["tenant"]: float(row["gpuEquivalentHours"]) for row in report["totals"] if row["kind"] == "idle"}
    assert totals == pytest.approx({tenant: hours for tenant, hours in idle}, abs=0.001)
    shown = [float(row["gpuEquivalentHours"]) for row in report["items"] if row["kind"] == "idle"]
    assert shown == pytest.approx(idle_hours[:len(shown)], abs=0.001)
    assert idle_hours[len(shown)] <= float(report["items"][-1]["gpuEquivalentHours"]) + 0.001


def policy(days):
    return f"{{apiVersion: shikiri.dev/v1, kind: Policy, spec: {{ledger: {{keep: {24 * days}h}}}}}}"


def test_a_full_volume_accepts_only_a_policy(world, volume, two_days):
    folder, resize = volume
    assert resize(32).returncode == 0
    daemon = world.daemon(args=("--ledger", shutil.copy(two_days, folder))).start(ready=False)
    headers = {"If-Match": daemon.admin.get(API + "/policy").header("ETag")}
    assert daemon.admin.put(API + "/policy", yaml.safe_load(policy(31)), headers).status == 200
    assert daemon.admin.post(API + "/apply", DOMAIN, "application/yaml").status == 503
    assert resize(64).returncode == 0
    daemon.wait_ready()
    reserve = folder / "ledger.db.reserve"
    eventually(lambda: reserve.exists() and reserve.stat().st_size == 16 << 20, "the reserve is restored")
    assert get(daemon, "/policy")["spec"]["ledger"]["keep"] == "744h"


@pytest.mark.parametrize("how", ["restart", "reload"])
def test_a_shorter_retention_ends_a_full_volume(world, volume, how):
    """The pods of the history ended between 700 and 680 days ago."""
    folder, resize = volume
    assert resize(32).returncode == 0
    subprocess.run([BUILD / "test/crash/make_history", folder / "ledger.db", "2000"], check=True)
    daemon = world.start(policy=policy(800), args=("--ledger", str(folder / "ledger.db")))
    if how == "restart":
        daemon.kill()
    (folder / "filler").write_bytes(bytes(shutil.disk_usage(folder).free))
    if how == "restart":
        daemon.start(ready=False)
    eventually(lambda: "volume is full" in daemon.log() and not daemon.is_ready(), "a full volume")
    assert daemon.bind(world.aside("early"), "cards-a") == "NotReady"
    assert get(daemon, "/ledger/verify")["firstSeq"] == 1
    assert "need a volume of 1Gi" in ctl("doctor", "-o", "json", server=daemon.admin.url).out

    (daemon.directory / "policy.yaml").write_text(policy(685))
    if how == "restart":
        daemon.restart()
    else:
        daemon.process.send_signal(signal.SIGHUP)
    late = world.aside("late")
    eventually(lambda: daemon.bind(late, "cards-a") == "", "a bind")
    report = get(daemon, "/ledger/verify")
    assert report["sound"] and report["firstSeq"] > 1
    assert datetime.datetime.fromisoformat(report["since"]).timestamp() < time.time() - 684 * 86400
