"""The ledger's volume fills up: said once, long before nothing can be written."""
import time

QUIET_S = 60  # it is measured every ten seconds


def await_low(daemon, is_low):
    deadline = time.monotonic() + QUIET_S
    while f"shikiri_ledger_space_low {int(is_low)}\n" not in daemon.admin.get("/metrics").text:
        assert time.monotonic() < deadline
        time.sleep(0.2)


def test_a_small_volume_is_named_once(make_daemon, volume):
    folder, resize = volume
    daemon = make_daemon(args=["--ledger", str(folder / "ledger.db")])
    await_low(daemon, True)
    ready = daemon.admin.get("/readyz?verbose")
    assert ready.status == 200
    assert "[i]the ledger is low on disk space: 99 MiB left" in ready.text
    assert resize(600).returncode == 0
    await_low(daemon, False)
    assert "low on disk space" not in daemon.admin.get("/readyz?verbose").text
    assert len(daemon.events("the ledger is low on disk space; GPU scheduling stops when the volume is full")) == 1
    assert len(daemon.events("the ledger has enough disk space again")) == 1
