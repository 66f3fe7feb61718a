"""`shikirictl ledger backup --to` on both databases, and downloads that fail."""
import http.server
import shutil
import threading

import harness
import pytest
from harness import API
from postgres import Postgres
from test_cli import ctl


@pytest.fixture(params=["memory", "file", "postgresql"])
def ledger(request, tmp_path):
    if request.param == "postgresql":
        with Postgres() as server:
            yield server.database()
    else:
        yield ":memory:" if request.param == "memory" else str(tmp_path / "ledger.db")


@pytest.fixture
def folder(tmp_path):
    (tmp_path / "downloads").mkdir()
    return tmp_path / "downloads"


def download(file, url, *flags):
    return ctl("ledger", "backup", "--to", file, *flags, server=url)


def test_a_download_is_audited_and_can_be_restored(make_daemon, ledger, folder, tmp_path, monkeypatch):
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    daemon = make_daemon(args=("--ledger", ledger))
    file = folder / "backup.db"
    result = download(file, daemon.admin.url, "-o", "json")
    assert result.json() == {"path": str(file), "bytes": file.stat().st_size}
    assert list(folder.iterdir()) == [file] and file.stat().st_mode & 0o777 == 0o600
    assert not list(tmp_path.glob("*download[-.]*"))
    assert download(file, daemon.admin.url).status == 4

    assert harness.run("copy-ledger", file, folder / "restored.db")[0] == 0
    restored = make_daemon(documents=None, args=("--ledger", str(folder / "restored.db")))
    assert restored.admin.get(API + "/export").json() == daemon.admin.get(API + "/export").json()
    assert [row["verb"] for row in restored.admin.get(API + "/audit").json()["items"]].count("backup") == 1


def test_a_download_does_not_fill_the_ledgers_volume(make_daemon, volume, folder):
    directory, resize = volume
    daemon = make_daemon(args=("--ledger", str(directory / "ledger.db")))
    assert resize(8).returncode == 0
    result = download(folder / "backup.db", daemon.admin.url)
    assert result.status == 1 and "more free space" in result.err and not list(folder.iterdir())


def test_a_backup_to_a_path_does_not_fill_the_ledgers_volume(make_daemon, volume, folder):
    directory, resize = volume
    daemon = make_daemon(args=("--ledger", str(directory / "ledger.db")))
    assert resize((shutil.disk_usage(directory).used >> 20) + 8).returncode == 0
    result = ctl("ledger", "backup", str(directory / "backup.db"), server=daemon.admin.url)
    assert result.status == 1 and f"{directory}/backup.db needs" in result.err and not list(directory.glob("backup*"))
    assert ctl("ledger", "backup", str(folder / "backup.db"), server=daemon.admin.url).status == 0


def test_another_volume_needs_room_only_for_the_copy(make_daemon, volume, folder):
    directory, resize = volume
    daemon = make_daemon(args=("--ledger", str(folder / "ledger.db")))
    assert resize(8).returncode == 0
    result = ctl("ledger", "backup", str(directory / "backup.db"), server=daemon.admin.url)
    assert result.status == 0 and (directory / "backup.db").stat().st_size > 0, result


@pytest.mark.parametrize("has_length, message", [(True, "is incomplete"), (False, "did not return a complete ledger")])
def test_a_truncated_download_leaves_no_file(make_daemon, folder, has_length, message):
    whole = make_daemon().admin.request("POST", API + "/ledger:download", b"").body

    class Truncating(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            self.send_response(200)
            if has_length:
                self.send_header("Content-Length", str(len(whole)))
            self.end_headers()
            self.wfile.write(whole[:-4096])

    with http.server.HTTPServer(("127.0.0.1", 0), Truncating) as server:
        threading.Thread(target=server.handle_request, daemon=True).start()
        result = download(folder / "backup.db", f"http://127.0.0.1:{server.server_address[1]}")
    assert result.status != 0 and message in result.err and not list(folder.iterdir())


@pytest.mark.parametrize("args, status", [
    (("backup", "--to", "/nonexistent/backup.db"), 1), (("backup", "--to", "-"), 64),
    (("backup", "a", "--to", "b"), 64), (("verify", "--to", "b"), 64)])
def test_a_bad_target_fails_before_any_request(args, status):
    assert ctl("ledger", *args).status == status
