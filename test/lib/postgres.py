"""A PostgreSQL server on loopback for tests.

    with Postgres() as server:
        uri = server.database()

As a program, it runs a command with the URI of an empty database in SHIKIRI_TEST_POSTGRES.
The defaults are unhelpful on purpose: an unprivileged role, a collation other than C, and
synchronous_commit = off.
"""
import base64
import contextlib
import hashlib
import hmac
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import ports

PASSWORD = "s3cret-of-the-ledger"
# PostgreSQL refuses to run as root.
OWNER = {"user": "nobody", "group": "nogroup", "extra_groups": []} if os.geteuid() == 0 else {}


def scram_secret(password):
    """A SCRAM secret (RFC 5803) with one iteration. The usual 4,096 cost a sanitized client so much
    CPU that a busy machine exceeds the daemon's connect timeout."""
    salt = b"shikiri-test"
    salted = hashlib.pbkdf2_hmac("sha256", password.encode(), salt, 1)
    client_key, server_key = (hmac.digest(salted, name, "sha256") for name in (b"Client Key", b"Server Key"))
    parts = (base64.b64encode(part).decode() for part in (salt, hashlib.sha256(client_key).digest(), server_key))
    return "SCRAM-SHA-256$1:{}${}:{}".format(*parts)


def program(name):
    found = sorted(Path("/usr/lib/postgresql").glob(f"*/bin/{name}"))
    if not found:
        raise RuntimeError("PostgreSQL is not installed: apt-get install postgresql")
    return str(found[-1])


class Postgres:
    def __init__(self, **settings):
        self.settings = {"fsync": "off", "synchronous_commit": "off", "shared_buffers": "32MB",
                         "listen_addresses": "127.0.0.1", "unix_socket_directories": "",
                         **settings}
        self.directory = Path(tempfile.mkdtemp(prefix="shikiri-pg-", dir="/tmp"))
        self.data = self.directory / "data"
        self.process = None
        self.databases = 0
        self.reservation = ports.reserve()
        self.port = self.reservation.getsockname()[1]

    def __enter__(self):
        try:
            self._create()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        self.stop()
        self.reservation.close()
        shutil.rmtree(self.directory)

    def _create(self):
        if OWNER:
            shutil.chown(self.directory, OWNER["user"])
        subprocess.run([program("initdb"), "--no-sync", "--username=postgres", "--auth=trust",
                        "--encoding=UTF8", "--locale=C", "--locale-provider=icu",
                        "--icu-locale=en-US", self.data],
                       check=True, stdout=subprocess.DEVNULL, cwd="/", **OWNER)
        (self.data / "pg_hba.conf").write_text(
            "host all postgres 127.0.0.1/32 trust\nhost all all 127.0.0.1/32 scram-sha-256\n")
        with open(self.data / "postgresql.conf", "a") as conf:
            conf.writelines(f"{key} = '{value}'\n" for key, value in self.settings.items())
        self.start()
        self.sql(f"CREATE ROLE shikiri LOGIN PASSWORD '{scram_secret(PASSWORD)}'")

    def start(self):
        with open(self.directory / "log", "ab") as log:
            self.process = subprocess.Popen(
                [program("postgres"), "-D", self.data, "-p", str(self.port)],
                stdout=log, stderr=log, cwd="/", **OWNER)
        ready = [program("pg_isready"), "-q", "-d", self.admin_uri()]
        deadline = time.monotonic() + 60
        while subprocess.run(ready, check=False).returncode != 0:
            if self.process.poll() is not None or time.monotonic() > deadline:
                raise RuntimeError((self.directory / "log").read_text())
            time.sleep(0.05)

    def stop(self):
        """Stops without a checkpoint, like a crash."""
        if self.process:
            self.process.send_signal(signal.SIGQUIT)
            self.process.wait(60)
            self.process = None

    def admin_uri(self):
        return f"postgresql://postgres@127.0.0.1:{self.port}/postgres"

    def sql(self, statement, uri=None):
        """Runs as the superuser, unless a URI is given. Returns psql's unaligned output."""
        return subprocess.run([program("psql"), "-XAtq", "-c", statement, uri or self.admin_uri()],
                              check=True, stdout=subprocess.PIPE, text=True,
                              timeout=60).stdout.strip()

    def configure(self, name, value):
        self.sql(f"ALTER SYSTEM SET {name} = '{value}'")
        self.sql("SELECT pg_reload_conf()")

    def database(self):
        """Creates an empty database and returns its URI."""
        self.databases += 1
        name = f"ledger{self.databases}"
        self.sql(f"CREATE DATABASE {name} OWNER shikiri")
        return f"postgresql://shikiri:{PASSWORD}@127.0.0.1:{self.port}/{name}"

    @contextlib.contextmanager
    def pgbouncer(self, uri, **settings):
        """Runs PgBouncer in front of the server, and yields the URI that goes through it."""
        reservation = ports.reserve()
        port = reservation.getsockname()[1]
        users, ini = self.directory / "users", self.directory / "pgbouncer.ini"
        settings |= {"listen_addr": "127.0.0.1", "listen_port": port, "unix_socket_dir": "",
                     "auth_type": "scram-sha-256", "auth_file": users, "log_connections": 0,
                     "log_disconnections": 0}
        users.write_text(f'"shikiri" "{scram_secret(PASSWORD)}"\n')
        ini.write_text(f"[databases]\n* = host=127.0.0.1 port={self.port}\n[pgbouncer]\n"
                       + "".join(f"{key} = {value}\n" for key, value in settings.items()))
        with reservation, subprocess.Popen(["/usr/sbin/pgbouncer", ini], stderr=subprocess.PIPE,
                                           text=True, cwd="/", **OWNER) as process:
            try:
                if not any("process up" in line for line in process.stderr):
                    raise RuntimeError("PgBouncer did not start")
                yield uri.replace(f":{self.port}/", f":{port}/")
            finally:
                process.kill()


def main():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    with Postgres() as server:
        env = {**os.environ, "SHIKIRI_TEST_POSTGRES": server.database(),
               "SHIKIRI_TEST_POSTGRES_ADMIN": server.admin_uri()}
        return subprocess.run(sys.argv[1:], env=env, check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
