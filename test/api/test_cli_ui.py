"""shikirictl ui: an address that signs in, and a browser that opens it."""
import hashlib
import pathlib
import signal
import stat
import subprocess

import harness
import pki
import pytest
import shapes
from live import eventually
from postgres import Postgres
from test_callers import DOCUMENTS, PEOPLE, secret, write_tokens
from test_cli import CTL, ctl
from test_cli_door import PLUGIN, Home, credentials
from test_sessions import Browser


@pytest.fixture
def serve(tmp_path):
    """A daemon that knows tokens, behind a certificate for that host."""
    made = []

    def start(host):
        authority = pki.Authority(tmp_path / "pki", host=host)
        write_tokens(tmp_path / "tokens", PEOPLE)
        context = authority.context(client=None)
        context.check_hostname = False
        one = harness.Daemon(tmp_path, shapes.CLUSTER, DOCUMENTS, context=context, args=[
            "--auth", "token", "--token-file", str(tmp_path / "tokens"), *authority.server_flags("--admin-")]).start()
        made.append(one)
        (tmp_path / "token").write_text(secret("lea"))
        one.flags = ["--token-file", str(tmp_path / "token"), "--ca", authority.path("ca.crt")]
        return one

    yield start
    for one in made:
        one.stop()


def follow(daemon, address):
    """As the page does it: who is signed in then."""
    start, _, link = address.partition("/ui/#link=")
    assert start == daemon.admin.url
    browser = Browser(daemon)
    browser.sign_in(f"Link {link}")
    return browser.whoami().json()["user"]


def test_an_address_to_open(serve):
    daemon = serve("127.0.0.1")
    result = ctl("ui", *daemon.flags, server=daemon.admin.url)
    assert result.status == 0 and follow(daemon, result.out.strip()) == "lea"
    once, certificate = result.err.splitlines()
    assert "works once and expires in one minute" in once and 'the CA "CN=' in certificate


@pytest.mark.parametrize("args, display, is_opened", [
    ([], {"DISPLAY": ":0"}, True), ([], {"WAYLAND_DISPLAY": "wayland-0"}, True), ([], {}, False),
    (["--no-browser"], {"DISPLAY": ":0"}, False)])
def test_a_browser_opens_it(daemon, tmp_path, args, display, is_opened):
    home = Home(tmp_path, "/dev/null")
    opened = tmp_path / "opened"
    home.program("xdg-open", f'echo "$@" > {opened}.new; mv {opened}.new {opened}')
    result = ctl("ui", *args, server=daemon.admin.url, env={**home.env, **display})
    assert (result.status, result.out, result.err) == (0, daemon.admin.url + "/ui/\n", "")
    if is_opened:
        assert eventually(lambda: opened.exists() and opened.read_text(), "it is called") == result.out
    assert opened.exists() == is_opened


def test_no_other_user_can_read_the_link(serve, tmp_path):
    """What the browser is called with is for everybody to see: a file that only its owner may read."""
    daemon = serve("127.0.0.1")
    home = Home(tmp_path, "/dev/null")
    opened = tmp_path / "opened"
    home.program("xdg-open", f'echo "$@" > {opened}.new; mv {opened}.new {opened}')
    env = {**home.env, "DISPLAY": ":0", "XDG_RUNTIME_DIR": str(tmp_path)}
    result = ctl("ui", *daemon.flags, server=daemon.admin.url, env=env)
    eventually(lambda: opened.exists(), "it is called")
    guide = pathlib.Path(opened.read_text().strip())
    assert guide.parent == tmp_path and stat.S_IMODE(guide.stat().st_mode) == 0o600
    assert f'content="0; url={result.out.strip()}"' in guide.read_text()


def test_strangers(serve, tmp_path):
    daemon = serve("127.0.0.1")
    (tmp_path / "token").write_text("nobody's")
    result = ctl("ui", *daemon.flags, server=daemon.admin.url)
    assert (result.status, result.out) == (5, "")


def test_the_forwarded_port_stays_open(serve, tmp_path):
    """If kubectl stops, the port is reopened and the session is kept."""
    daemon = serve("shikiri.shikiri-system.svc")
    home = Home(tmp_path, tmp_path / "pki" / "ca.crt")
    home.kubeconfig(token=secret("lea"))
    home.program("forward", f"""echo $$ > {tmp_path}/pid
        echo "Forwarding from 127.0.0.1:{daemon.admin.address[1]} -> 8444"
        while sleep 0.01; do echo "Handling connection for 1"; done""")
    with subprocess.Popen([CTL, "ui", "--context", "here"], env=home.env, stdout=subprocess.PIPE,
                          stderr=subprocess.PIPE, text=True) as process:
        try:
            address = process.stdout.readline().strip()
            assert any("Ctrl-C" in line for line in iter(process.stderr.readline, ""))
            assert follow(daemon, address) == "lea" and process.poll() is None
            subprocess.run(["kill", (tmp_path / "pid").read_text().strip()], check=True)
            assert "Reconnecting" in process.stderr.readline() and "Ctrl-C" in process.stderr.readline()
            assert home.kubectl_was_asked()[-1].endswith(f" {daemon.admin.address[1]}:8444")
        finally:
            process.kill()
        assert process.stdout.read() == ""


def test_the_session_outlives_the_first_token_of_a_plugin(serve, tmp_path):
    daemon = serve("shikiri.shikiri-system.svc")
    home = Home(tmp_path, tmp_path / "pki" / "ca.crt")
    home.kubeconfig(exec=PLUGIN)
    home.program("forward", f'echo "Forwarding from 127.0.0.1:{daemon.admin.address[1]} -> 8444"; exec sleep 90')
    answer = credentials(token="%s", expirationTimestamp="%s")
    home.program("sign-in", f"printf '{answer}' $(cat {tmp_path}/token) $(date -u -d '2 seconds' +%FT%TZ)")
    with subprocess.Popen([CTL, "ui", "--context", "here"], env=home.env, stdout=subprocess.PIPE, text=True) as process:
        try:
            browser = Browser(daemon)
            browser.sign_in("Link " + process.stdout.readline().strip().partition("#link=")[2])
            process.send_signal(signal.SIGSTOP)
            (tmp_path / "token").write_text(secret("rotated"))
            old, new = (hashlib.sha256(secret(name).encode()).hexdigest() for name in ("lea", "rotated"))
            (tmp_path / "tokens").write_text((tmp_path / "tokens").read_text().replace(old, new))
            daemon.process.send_signal(signal.SIGHUP)
            eventually(lambda: Browser(daemon).ask("POST", "/ui/links", "Bearer " + secret("lea")).status == 401,
                       "the first token is revoked")
            seen = len(daemon.events("request"))
            process.send_signal(signal.SIGCONT)
            eventually(lambda: any(event["status"] == 204 for event in daemon.events("request")[seen:]),
                       "the session is renewed", timeout=60)
            assert browser.whoami().json()["user"] == "lea"
        finally:
            process.kill()


def test_the_dashboard_follows_the_leader_without_reading_the_lease(world, tmp_path):
    """kubectl picks the pod `second`, which is the standby at first."""
    authority = pki.Authority(tmp_path / "pki", host="shikiri.shikiri-system.svc")
    write_tokens(tmp_path / "tokens", PEOPLE)
    home = Home(tmp_path, authority.path("ca.crt"))
    home.kubeconfig(token=secret("lea"))

    def start(name, uri):
        daemon = world.daemon(args=[
            "--ledger", uri, "--lease", "shikiri-system/shikirid", "--pod-name", name,
            "--auth", "token", "--token-file", str(tmp_path / "tokens"), *authority.server_flags("--admin-")])
        daemon.context = authority.context(client=None)
        daemon.context.check_hostname = False
        daemon.start()
        for program in (name, "forward"):
            home.program(program, f'echo "Forwarding from 127.0.0.1:{daemon.admin.address[1]} -> 8444"; exec sleep 90')
        return daemon

    with Postgres() as server:
        uri = server.database()
        first, second = start("first", uri), start("second", uri)
        with subprocess.Popen([CTL, "ui", "--context", "here"], env=home.env, stdout=subprocess.PIPE, text=True) as process:
            try:
                for leader in (first, second):
                    assert follow(leader, process.stdout.readline().strip()) == "lea"
                    leader.stop()
            finally:
                process.kill()
