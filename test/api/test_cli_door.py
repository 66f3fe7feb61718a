"""The way of shikirictl to the daemon: what it shows to whom, and what it never shows to anybody."""
import base64
import contextlib
import http.server
import json
import os
import pathlib
import socket
import ssl
import subprocess
import threading
import time

import pytest
import yaml

import pki
from live import eventually
from test_cli import CTL, ctl
from test_cli_errors import failed, fake  # noqa: F401
from test_live_certificates import published

TOKEN = "s3cret-token"
CREATE = "kubectl create token"


class Server:
    """Says yes over TLS, and remembers who asked: header and certificate."""

    def __init__(self, authority):
        self.asked, self.paths = [], []
        self.is_asked, self.is_free = threading.Event(), threading.Event()
        self.is_free.set()
        server = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                subject = (self.connection.getpeercert() or {}).get("subject", ())
                names = [value for part in subject for key, value in part if key == "commonName"]
                server.asked.append((self.headers["Authorization"], *names))
                server.paths.append(self.path)
                self.rfile.read(int(self.headers.get("Content-Length", 0)))
                server.is_asked.set()
                server.is_free.wait(20)
                self.send_response(401 if self.headers["Authorization"] == "Bearer revoked" else server.status)
                self.send_header("Content-Length", "25")
                if server.leader:
                    self.send_header("Shikiri-Leader", server.leader)
                self.end_headers()
                self.wfile.write(b'{"items":[],"title":"no"}')

            do_POST = do_GET

            def log_message(self, *_):
                pass

        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(authority.path("tls.crt"), authority.path("tls.key"))
        context.load_verify_locations(authority.path("ca.crt"))
        context.verify_mode = ssl.CERT_OPTIONAL
        self.status, self.leader = 200, None
        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.server.socket = context.wrap_socket(self.server.socket, server_side=True)
        self.server.handle_error = lambda *_: None
        self.port = self.server.server_port
        self.url = f"https://127.0.0.1:{self.port}"
        threading.Thread(target=self.server.serve_forever, args=(0.02,), daemon=True).start()

    def close(self):
        self.server.shutdown()
        self.server.server_close()


@pytest.fixture
def server(authority):
    one = Server(authority)
    yield one
    one.close()


class Home:
    """Whose kubeconfig it is; and a kubectl that knows one ConfigMap and prints KUBECONFIG."""

    def __init__(self, folder, ca):
        self.folder = folder
        self.env = {"HOME": str(folder), "PATH": f"{folder}/bin:{os.environ['PATH']}"}
        (folder / ".kube").mkdir()
        (folder / "bin").mkdir()
        self.program("kubectl", f"""echo "$@" >> {folder}/kubectl.log
            case "$*" in
            *"--namespace=shikiri-system get configmap shikiri-ca "*) cat {ca} ;;
            "config view --raw --flatten --minify --context="*) cat {folder}/merged ;;
            *" get leases.coordination.k8s.io shikirid "*) cat {folder}/lease ;;
            *" port-forward --address=127.0.0.1 deployment/shikirid "*:8444) exec {folder}/bin/forward ;;
            *" port-forward --address=127.0.0.1 pod/"*:8444) exec {folder}/bin/"${{5#pod/}}" ;;
            *) exit 1 ;;
            esac""")

    def program(self, name, script):
        path = self.folder / "bin" / name
        path.write_text("#!/bin/sh\n" + script + "\n")
        path.chmod(0o755)

    def kubeconfig(self, name=".kube/config", cluster=None, **user):
        text = yaml.safe_dump({
            "apiVersion": "v1", "kind": "Config", "current-context": "here",
            "clusters": [{"name": "c", "cluster": cluster or {"server": "https://127.0.0.1:1"}}],
            "contexts": [{"name": "here", "context": {"cluster": "c", "user": "me"}},
                         {"name": "there", "context": {"cluster": "c", "user": "other", "namespace": "bio"}}],
            "users": [{"name": "me", "user": user}, {"name": "other", "user": {"token": "another"}}]})
        (self.folder / name).write_text(text)

    def ctl(self, *args, server=None, **env):
        return ctl("get", "nodes", *args, server=server, env={**self.env, **env})

    def kubectl_was_asked(self):
        log = self.folder / "kubectl.log"
        return log.read_text().splitlines() if log.exists() else []


@pytest.fixture
def home(tmp_path, authority):
    return Home(tmp_path, authority.path("ca.crt"))


@pytest.fixture
def token(tmp_path):
    path = tmp_path / "token"
    path.write_text(TOKEN + "\n")
    return path


# --- a token is sent ---


def test_token_file(server, authority, token):
    args = ["get", "nodes", "--ca", authority.path("ca.crt"), "--token-file"]
    assert ctl(*args, token, server=server.url).status == 0
    assert ctl(*args, "-", server=server.url, stdin=TOKEN).status == 0
    assert server.asked == [(f"Bearer {TOKEN}",)] * 2
    token.write_text("two words\n")
    assert "two words" not in failed(ctl(*args, token, server=server.url), 65)
    failed(ctl(*args, token.parent / "none", server=server.url), 66)


def test_the_kubeconfig_says_who_and_its_cluster_whom_to_trust(server, home):
    home.kubeconfig(token=TOKEN)
    assert home.ctl(server=server.url).status == 0
    assert home.ctl("--context", "there", server=server.url).status == 0
    assert server.asked == [(f"Bearer {TOKEN}",), ("Bearer another",)]
    assert [line.split()[0] for line in home.kubectl_was_asked()] == ["--context=", "--context=there"]


def test_a_dry_run_and_explain_use_the_contexts_namespace(server, home, token, authority):
    home.kubeconfig(token=TOKEN)

    def asked(*args):
        server.paths.clear()
        result = ctl(*args, server=server.url, env=home.env, stdin='{"apiVersion": "v1", "kind": "List", "items": []}')
        return server.paths[0].partition("/v1/")[2] if server.paths else result.status

    dry_run, explain, there = ["dry-run", "-f", "-"], ["explain", "pod", "p"], ["--context", "there"]
    assert "namespace=bio" in asked(*dry_run, *there) and "namespace=nlp" in asked(*dry_run, *there, "-n", "nlp")
    assert "namespace" not in asked(*dry_run)
    assert [asked(*explain, *there), asked(*explain, *there, "-n", "nlp"), asked(*explain)] == ["pods/bio/p/explanation", "pods/nlp/p/explanation", 64]
    (home.folder / ".kube/config").write_text((home.folder / ".kube/config").read_text().replace("current-context: here", "current-context: there"))
    assert "namespace=bio" in asked(*dry_run)
    assert "namespace" not in asked(*dry_run, "--token-file", token, "--ca", authority.path("ca.crt"))


def test_a_context_without_a_kubeconfig_is_nobody(home):
    """It isn't the daemon of this machine, which may be another cluster's."""
    err = failed(home.ctl("--context", "here"), 5)
    assert str(home.folder / ".kube/config") in err and "8444" not in err


def test_flags_go_first(server, home, token, authority):
    home.kubeconfig(**{"auth-provider": {"name": "gone"}})
    assert home.ctl("--token-file", token, server=server.url).status == 0
    home.kubeconfig(token="another")
    assert home.ctl("--token-file", token, server=server.url).status == 0
    pair = ["--cert", authority.path("client.crt"), "--key", authority.path("client.key")]
    assert home.ctl(*pair, server=server.url).status == 0
    assert server.asked == [(f"Bearer {TOKEN}",), (f"Bearer {TOKEN}",), (None, "system:kube-scheduler")]


def test_certificate_of_the_kubeconfig(server, home, authority):
    files = {"client-certificate": authority.path("client.crt"), "client-key": authority.path("client.key")}
    data = {f"{key}-data": base64.b64encode(open(path, "rb").read()).decode() for key, path in files.items()}
    for user in (files, data, {**data, "token": TOKEN}):
        home.kubeconfig(**user)
        assert home.ctl(server=server.url).status == 0
    assert server.asked == [(None, "system:kube-scheduler")] * 2 + [(f"Bearer {TOKEN}",)]


def test_several_kubeconfigs_are_merged_by_kubectl(server, home):
    home.kubeconfig("merged", token=TOKEN)
    assert home.ctl(server=server.url, KUBECONFIG="a:b").status == 0
    assert server.asked == [(f"Bearer {TOKEN}",)]


@pytest.mark.parametrize("text", ["a: [b\n", "#" * (2 << 20)], ids=["syntax", "size"])
def test_kubectl_reads_what_shikirictl_cannot(server, home, text):
    home.kubeconfig("merged")
    (home.folder / ".kube/config").write_text(text)
    assert home.ctl("--context", "there", server=server.url).status == 0
    assert home.kubectl_was_asked()[0].endswith("--minify --context=there")
    assert server.asked == [("Bearer another",)]


def test_connection_settings_are_left_to_kubectl(server, home, authority):
    cluster = {"server": "https://api_1.example", "proxy-url": "socks5://127.0.0.1:1", "tls-server-name": "API"}
    home.kubeconfig(cluster=cluster, token=TOKEN, **{"as-user-extra": {}})
    assert home.ctl(server=server.url).status == 0
    home.kubeconfig(cluster={"server": "127.0.0.1:1"}, token=TOKEN)  # plain HTTP to kubectl
    assert "--ca" in failed(home.ctl(server=server.url), 6)
    assert home.ctl("--ca", authority.path("ca.crt"), server=server.url).status == 0


# --- plugins ---


PLUGIN = {"apiVersion": "client.authentication.k8s.io/v1", "command": "sign-in", "args": ["--as", "me & you"],
          "env": [{"name": "WHERE", "value": "here"}]}


def credentials(**status):
    return json.dumps({"apiVersion": PLUGIN["apiVersion"], "kind": "ExecCredential", "status": status})


def test_plugin(server, home, authority):
    home.kubeconfig(exec=PLUGIN)
    home.program("sign-in", f"""test "$2" = "me & you" -a "$WHERE" = here || exit 1
        echo "$KUBERNETES_EXEC_INFO" > {home.folder}/question
        echo '{credentials(token=TOKEN)}'""")
    assert home.ctl(server=server.url).status == 0
    assert json.loads((home.folder / "question").read_text()) == {
        "apiVersion": PLUGIN["apiVersion"], "kind": "ExecCredential", "spec": {"interactive": False}}
    pair = credentials(clientCertificateData=open(authority.path("client.crt")).read(),
                       clientKeyData=open(authority.path("client.key")).read())
    (home.folder / "answer").write_text(pair)
    home.program("sign-in", f"cat {home.folder}/answer")
    assert home.ctl(server=server.url).status == 0
    assert server.asked == [(f"Bearer {TOKEN}",), (None, "system:kube-scheduler")]


@pytest.mark.parametrize("script", [
    f"echo {TOKEN}", f"echo '{credentials(token=TOKEN)}'; exit 1", f"echo '{credentials()}'",
    f"echo '{credentials(token=TOKEN + ' X')}'", None], ids=["text", "failure", "nothing", "blank", "missing"])
def test_plugin_that_gives_nothing(server, home, script):
    home.kubeconfig(exec=PLUGIN)
    if script:
        home.program("sign-in", script)
    err = failed(home.ctl(server=server.url), 5)
    assert CREATE in err and "sign-in" in err and TOKEN not in err
    assert server.asked == []


def test_plugin_receives_cluster_info(server, home, authority):
    common = {"server": "https://127.0.0.1:1", "tls-server-name": "API", "proxy-url": "socks5://127.0.0.1:1",
              "disable-compression": True}
    data = {"certificate-authority-data": base64.b64encode((authority.directory / "ca.crt").read_bytes()).decode()}
    extensions = [{"name": "client.authentication.k8s.io/exec", "extension": {"audience": "gpu"}},
                  {"name": "other", "extension": {}}]
    home.program("sign-in", f"printenv KUBERNETES_EXEC_INFO > {home.folder}/info; echo '{credentials(token=TOKEN)}'")
    for ca in (data, {"certificate-authority": authority.path("ca.crt")}):
        home.kubeconfig(cluster={**common, **ca, "extensions": extensions}, exec={**PLUGIN, "provideClusterInfo": True})
        assert home.ctl(server=server.url).status == 0
        assert json.loads((home.folder / "info").read_text())["spec"]["cluster"] == {
            **common, **data, "config": {"audience": "gpu"}}


@contextlib.contextmanager
def watching(home, *args):
    with subprocess.Popen([CTL, "get", "nodes", "--watch", *args], env=home.env) as process:
        try:
            yield
        finally:
            process.terminate()


@pytest.mark.parametrize("first", [{"token": "revoked"},
                                   {"token": "old", "expirationTimestamp": "2020-01-01T00:00:00Z"}])
def test_a_watch_runs_the_plugin_again(server, home, first):
    home.kubeconfig(exec=PLUGIN)
    answer = home.folder / "answer"
    answer.write_text(credentials(**first))
    home.program("sign-in", f"cat {answer}; echo '{credentials(token=TOKEN)}' > {answer}")
    with watching(home, "--server", server.url):
        eventually(lambda: (f"Bearer {TOKEN}",) in server.asked, "the new token is sent")


def test_a_rotated_token_file_is_read_again(server, home, token):
    token.write_text("revoked")
    home.kubeconfig(tokenFile=str(token))
    assert home.ctl(server=server.url).status == 5 and len(server.asked) == 1
    server.is_free.clear()
    with watching(home, "--server", server.url):
        eventually(lambda: len(server.asked) == 2, "the old token is sent")
        token.write_text(TOKEN)
        server.is_free.set()
        eventually(lambda: (f"Bearer {TOKEN}",) in server.asked, "the new token is sent")


# --- a token is never sent ---


def test_never_over_plain_http(fake, home, token):  # noqa: F811
    fake.reply = (200, {}, b'{"items":[]}')
    for url in (fake.url, "http://127.0.0.2:1", "http://127.0.0.1:80@127.0.0.2:1"):
        assert TOKEN not in failed(home.ctl("--token-file", token, server=url), 64)
    home.kubeconfig(token=TOKEN)
    assert home.ctl(server=fake.url).status == 0
    ((*_, headers, _),) = fake.asked
    assert "Authorization" not in headers and home.kubectl_was_asked() == []


def test_never_to_who_has_another_certificate(server, home, stranger, token):
    home.kubeconfig(token=TOKEN)
    theirs = Server(stranger)
    for args, url in (((), theirs.url), (("--token-file", token), theirs.url),
                      (("--ca", stranger.path("ca.crt")), server.url),
                      ((), server.url.replace("127.0.0.1", "localhost"))):
        assert "nothing was sent" in failed(home.ctl(*args, server=url), 6)
    assert server.asked == theirs.asked == []
    theirs.close()


def test_a_named_ca_replaces_the_system_cas(server, authority, stranger, token, tmp_path):
    """The server's CA is installed as a system CA, in a private mount namespace."""
    store = tmp_path / "certs"
    store.mkdir()
    (store / "ca-certificates.crt").write_text((authority.directory / "ca.crt").read_text())
    subprocess.run(["openssl", "rehash", store], check=True)
    isolated = ["unshare", "-rm", "sh", "-c", 'mount --bind "$0" /etc/ssl/certs && exec "$@"', store]
    if subprocess.run([*isolated, "true"], check=False).returncode != 0:
        pytest.skip("this user cannot create a mount namespace")
    home = Home(tmp_path, stranger.path("ca.crt"))

    def status(*args):
        command = [*isolated, CTL, "get", "nodes", "--server", server.url, "--token-file", token, *args]
        return subprocess.run(command, env=home.env, timeout=30, check=False).returncode

    assert status() == 0
    assert status("--ca", stranger.path("ca.crt")) == 6
    home.kubeconfig()
    assert status() == 6
    assert len(server.asked) == 1


@pytest.mark.parametrize("cluster", [{"server": "https://127.0.0.1:1", "insecure-skip-tls-verify": True},
                                     {"server": "http://127.0.0.1:1"}], ids=["insecure", "plain"])
def test_whom_to_trust_is_not_asked_of_strangers(server, home, cluster, authority):
    home.kubeconfig(cluster=cluster, token=TOKEN)
    assert "--ca" in failed(home.ctl(server=server.url), 6)
    assert server.asked == home.kubectl_was_asked() == []
    assert home.ctl("--ca", authority.path("ca.crt"), server=server.url).status == 0


def test_without_a_ca(server, home):
    home.kubeconfig(token=TOKEN)
    home.program("kubectl", "exit 1")
    advice = home.ctl(server=server.url).err
    assert "--ca FILE" in advice and "shikiri-connect" in advice
    result = home.ctl(server=server.url, PATH="/nowhere")
    assert "kubectl isn't in PATH" in failed(result, 6)
    assert server.asked == []


# --- through a forwarded port ---


@pytest.fixture
def inside(tmp_path):
    """The daemon in the cluster, whose certificate has the Service's name."""
    authority = pki.Authority(tmp_path / "inside", host="shikiri.shikiri-system.svc")
    one = Server(authority)
    one.ca, one.authority = authority.path("ca.crt"), authority
    yield one
    one.close()


def forwards(home, server, pod="forward"):
    """Says where, waits to be stopped, and leaves its pid."""
    home.program(pod, f"""echo $$ > {home.folder}/pid
        echo "Forwarding from 127.0.0.1:{server.port} -> 8444"
        exec sleep 60""")


def is_gone(home):
    return not pathlib.Path("/proc", (home.folder / "pid").read_text().strip()).exists()


def test_port_forward(inside, tmp_path):
    home = Home(tmp_path, inside.ca)
    home.kubeconfig(token=TOKEN)
    forwards(home, inside)
    assert home.ctl("--context", "here").status == 0 and is_gone(home)
    assert inside.asked == [(f"Bearer {TOKEN}",)]
    assert [line.split()[:2] for line in home.kubectl_was_asked()] == [
        ["--context=here", "--namespace=shikiri-system"]] * 3


def test_a_watch_follows_the_daemon_to_another_pod(inside, tmp_path):
    home = Home(tmp_path, inside.ca)
    home.kubeconfig(token=TOKEN)
    forwards(home, inside)
    with subprocess.Popen([CTL, "get", "nodes", "-w", "--context", "here"], env=home.env) as process:
        assert inside.is_asked.wait(20)
        other = Server(inside.authority)
        forwards(home, other)
        inside.server.server_close()
        inside.status = 503  # of connections that are open still
        assert other.is_asked.wait(20)
        process.terminate()
    other.close()


@pytest.fixture
def replicas(inside, tmp_path):
    """The pods shikirid-a, which kubectl picks for the Deployment, and shikirid-b."""
    home = Home(tmp_path, inside.ca)
    home.kubeconfig(token=TOKEN)
    with contextlib.closing(Server(inside.authority)) as other:
        forwards(home, inside)
        forwards(home, inside, "shikirid-a")
        forwards(home, other, "shikirid-b")
        yield home, inside, other


@pytest.mark.parametrize("holder, requests", [
    ("shikirid-b_1234", (0, 1)), ("shikirid-a_1234", (1, 1)), ("deleted_1234", (1, 1)), ("", (1, 1)), (None, (1, 1))])
def test_the_port_forward_reaches_the_leader(replicas, holder, requests):
    home, standby, leader = replicas
    standby.status, standby.leader = 503, "shikirid-b"
    if holder is not None:
        (home.folder / "lease").write_text(holder)
    result = home.ctl("--context", "here")
    assert result.status == 0 and "lease" not in result.err and is_gone(home)
    assert (len(standby.asked), len(leader.asked)) == requests


def test_only_one_referral_is_followed(replicas):
    home, a, b = replicas
    a.status, a.leader, b.status, b.leader = 503, "shikirid-b", 503, "shikirid-a"
    assert home.ctl("--context", "here").status == 6
    assert len(a.asked) == len(b.asked) == 1


@pytest.mark.parametrize("fault", ["hangs", "disconnects"])
def test_a_watch_follows_a_failover(replicas, fault):
    home, old, new = replicas
    home.kubeconfig(**{"client-certificate": old.authority.path("client.crt"), "client-key": old.authority.path("client.key")})
    (home.folder / "lease").write_text("shikirid-a_1")
    with watching(home, "--context", "here", "--timeout", "3s"):
        assert old.is_asked.wait(20)
        (home.folder / "lease").write_text("shikirid-b_2")
        old.server.RequestHandlerClass.do_GET = lambda _: fault == "hangs" and new.is_asked.wait(30)
        assert new.is_asked.wait(30)


def test_a_watch_drains_the_output_of_kubectl(inside, tmp_path):
    home = Home(tmp_path, inside.ca)
    home.kubeconfig(token=TOKEN)
    home.program("forward", f"""echo "Forwarding from 127.0.0.1:{inside.port} -> 8444"
        yes "Handling connection for 12345" | head -n 3000
        touch {tmp_path}/printed
        exec sleep 60""")
    with watching(home, "--context", "here"):
        eventually((tmp_path / "printed").exists, "kubectl prints more than a pipe holds")


def test_somebody_else_behind_the_port(server, home):
    """The CA is right, the name isn't: it is a machine's, not the Service's."""
    home.kubeconfig(token=TOKEN)
    forwards(home, server)
    assert "nothing was sent" in failed(home.ctl("--context", "here"), 6)
    assert server.asked == [] and is_gone(home)


def test_the_port_is_closed_when_we_are_killed(inside, tmp_path):
    home = Home(tmp_path, inside.ca)
    home.kubeconfig(token=TOKEN)
    forwards(home, inside)
    inside.is_free.clear()
    with subprocess.Popen([CTL, "get", "nodes", "--context", "here"], env=home.env) as process:
        assert inside.is_asked.wait(20)
        process.kill()
    inside.is_free.set()
    end = time.monotonic() + 60
    while not is_gone(home):
        assert time.monotonic() < end
        time.sleep(0.02)


@pytest.mark.parametrize("script", ["exit 1", "echo 'Forwarding from [::1]:1 -> 8444'",
                                    "echo 'Forwarding from 127.0.0.1:99999 -> 8444'"])
def test_no_port(home, script):
    home.kubeconfig(token=TOKEN)
    home.program("forward", script)
    advice = failed(home.ctl("--context", "here"), 6)
    assert "shikiri-connect" in advice and "rollout status" in advice


def test_plain_http_to_a_tls_port_is_explained(server, home):
    assert "expects TLS" in failed(home.ctl(server=server.url.replace("https:", "http:")), 6)


def test_the_cluster_is_asked_when_nobody_is_here(home):
    with socket.socket() as here:
        if here.connect_ex(("127.0.0.1", 8444)) == 0:
            pytest.skip("somebody listens at the default address of this machine")
    assert "can't reach http://127.0.0.1:8444" in failed(home.ctl(), 6)
    home.kubeconfig(token=TOKEN)
    home.program("forward", "exit 1")
    assert "nothing is listening at http://127.0.0.1:8444" in failed(home.ctl(), 6)


def test_the_whole_way(world, tmp_path, stranger):
    """As the manifests have it: a daemon that asks the cluster, by token and by certificate."""
    authority = pki.Authority(tmp_path / "inside", host="shikiri.shikiri-system.svc")
    world.api.create(published(stranger))
    world.api.people.tokens = {TOKEN: {"username": "ada", "uid": "1", "groups": ["admins"]}}
    world.api.people.grants = {("admins", "*", "*", "")}
    daemon = world.daemon(args=["--auth", "kube", "--auth", "cert", *authority.server_flags("--admin-")])
    daemon.context = authority.context(client=None)
    daemon.context.check_hostname = False
    daemon.start()
    home = Home(tmp_path, authority.path("ca.crt"))
    home.program("forward", f"""echo "Forwarding from 127.0.0.1:{daemon.admin.address[1]} -> 8444"
        exec sleep 60""")
    stranger.sign("ada", "/O=admins/CN=ada", "extendedKeyUsage=clientAuth\n")
    pair = {"client-certificate": stranger.path("ada.crt"), "client-key": stranger.path("ada.key")}
    for user in ({"token": TOKEN}, pair):
        home.kubeconfig(**user)
        assert "cards-a" in home.ctl("--context", "here").out
    home.kubeconfig(token="nobody's")
    assert CREATE in failed(home.ctl("--context", "here"), 5)


# --- nothing that helps ---


def test_what_the_kubeconfig_has_can_not_be_used(server, home):
    for user in ({"auth-provider": {"name": "oidc"}}, {"username": "a", "password": "b"}, {"as": "root"}):
        home.kubeconfig(**user)
        assert CREATE in failed(home.ctl(server=server.url), 5)
    assert server.asked == []


def test_the_daemon_does_not_know_who_it_is(server, home):
    home.kubeconfig(token=TOKEN)
    server.status = 401
    assert CREATE in home.ctl(server=server.url).err


def test_the_daemon_does_not_take_the_certificate(make_daemon, home, authority, stranger):
    daemon = make_daemon(args=[*authority.server_flags("--admin-"), "--admin-client-ca", authority.path("ca.crt")],
                         context=authority.context())
    home.kubeconfig(**{"client-certificate": stranger.path("client.crt"), "client-key": stranger.path("client.key")})
    assert CREATE in failed(home.ctl(server=daemon.admin.url), 5)
