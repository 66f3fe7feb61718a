"""A PostgreSQL password that is rotated, with the environment and the volume that the chart renders."""
import pytest

import harness
from postgres import PASSWORD, scram_secret
from test_chart import daemon_file, pod, render
from test_live_failover import LEASE, proxy, server, serving, start, uri, wait_metric  # noqa: F401

VARIABLE = "SHIKIRI_PG_CREDENTIALS"
ROTATED = " it's:a\\new %40 password"


def mount(spec, secret, root):
    """Writes the Secret's volumes, as kubelet does at the start and after each change."""
    paths = {one["name"]: one["mountPath"] for one in spec["containers"][0]["volumeMounts"] if "subPath" not in one}
    for volume in spec["volumes"]:
        if volume.get("secret", {}).get("secretName") == "db":
            folder = root / paths[volume["name"]].lstrip("/")
            folder.mkdir(parents=True, exist_ok=True)
            for item in volume["secret"]["items"]:
                (folder / "next").write_text(secret[item["key"]])
                (folder / "next").rename(folder / item["path"])


def test_replicas_follow_a_rotated_password(world, server, uri, proxy, tmp_path, monkeypatch):  # noqa: F811
    objects = render(replicas=2, postgresql={"existingSecret": "db"})
    spec = pod(objects, "shikirid")["spec"]
    server.sql(f"CREATE ROLE rotating LOGIN IN ROLE shikiri PASSWORD '{scram_secret(PASSWORD)}'")
    secret = {"host": "127.0.0.1", "port": str(proxy.port), "dbname": uri.rpartition("/")[2], "user": "rotating", "password": PASSWORD}
    mount(spec, secret, tmp_path)
    for variable in spec["containers"][0]["env"]:
        key = variable.get("valueFrom", {}).get("secretKeyRef", {}).get("key")
        if key in secret or variable["name"] == VARIABLE:
            monkeypatch.setenv(variable["name"], secret[key] if key else f"{tmp_path}{variable['value']}")
    ledger = daemon_file(objects, "config.yaml")["ledger"]
    leader = serving(start(world, ledger, *LEASE))
    standby = start(world, ledger, *LEASE)

    server.sql(f"ALTER ROLE rotating PASSWORD '{scram_secret(ROTATED)}'")
    wait_metric(standby, "shikiri_ledger_writable", 0)
    readyz = standby.admin.get("/readyz")
    assert readyz.status == 503 and "password authentication failed" in readyz.text

    mount(spec, secret | {"password": ROTATED}, tmp_path)
    wait_metric(standby, "shikiri_ledger_writable", 1)
    assert "password authentication failed" in standby.log()
    leader.stop()
    serving(standby).schedule(world.pod("after"))
    assert ROTATED not in standby.log()


@pytest.mark.parametrize("files, message", [
    ({}, "user: no such file"),
    ({"user": "shikiri", "password": "x" * 16385}, "password: larger than"),
    ({"user": "shikiri"}, "no password supplied"),
    ({"user": "stranger", "password": "wrong"}, 'failed for user "stranger"'),
    ({"user": "shikiri", "password": PASSWORD + "\n"}, "the password ends with white space"),
    ({"user": "shikiri", "password": PASSWORD + " "}, "the password ends with white space"),
    ({"user": "shikiri\r\n", "password": PASSWORD}, "the user ends with white space"),
    ({"user": "shikiri", "password": ""}, "no password supplied"),
], ids=["no user", "too large", "no password", "another user", "newline", "space", "CRLF", "empty"])
def test_credentials_that_do_not_work_are_explained(uri, tmp_path, monkeypatch, files, message):  # noqa: F811
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    monkeypatch.setenv(VARIABLE, str(tmp_path))
    status, _, errors = harness.run("copy-ledger", "postgresql://" + uri.partition("@")[2], tmp_path / "copy.db")
    assert status != 0 and message in errors
    assert ("white space" in errors) == ("white space" in message)
