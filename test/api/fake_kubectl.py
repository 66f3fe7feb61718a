"""A kubectl that the test answers, on the objects of the fake API server."""
import json
import marshal
import os
import socketserver
import sys
import threading
import time
import urllib.error
import urllib.request

from test_cli import ctl

CLIENT = """#!{python} -IS
import marshal, socket, sys
with socket.create_connection(("127.0.0.1", {port})) as server, server.makefile("rwb") as stream:
    marshal.dump((sys.argv[1:], sys.stdin.read()), stream)
    stream.flush()
    out, err = marshal.load(stream)
sys.stdout.write(out)
sys.exit(err or 0)
"""


class Refusal(Exception):
    """kubectl prints it and exits with 1."""


def deployment(name, replicas=1, **container):
    return {"metadata": {"name": name}, "spec": {"replicas": replicas, "template": {"spec": {"containers": [container]}}}}


def lease(age_s=0, holder="scheduler_1"):
    renewed = time.strftime("%Y-%m-%dT%H:%M:%S.123456Z", time.gmtime(time.time() - age_s))
    return {"spec": {"holderIdentity": holder, "leaseDurationSeconds": 600, "renewTime": renewed}}


class Kubectl:
    """`objects` are the chart's, by the names that kubectl gets. A subclass adds verbs as methods."""

    def __init__(self, folder, api=None):
        self.api, self.calls = api, []
        self.version = "v1.34.3-eks-1"
        self.objects = {
            "deployments.apps/shikirid": deployment("shikirid"),
            "deployments.apps/shikiri-scheduler": deployment("shikiri-scheduler", image="mirror:5000/scheduler:v1.34.3"),
            "leases.coordination.k8s.io/shikiri-scheduler": lease()}
        kubectl = self

        class Handler(socketserver.StreamRequestHandler):
            def handle(self):
                marshal.dump(kubectl.answer(*marshal.load(self.rfile)), self.wfile)

        self.server = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.server.serve_forever, args=(0.02,), daemon=True).start()
        program = folder / "bin" / "kubectl"
        program.parent.mkdir()
        program.write_text(CLIENT.format(python=sys.executable, port=self.server.server_address[1]))
        program.chmod(0o755)
        self.env = {"PATH": f"{program.parent}:{os.environ['PATH']}"}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.server.shutdown()
        self.server.server_close()

    def ctl(self, *args, **options):
        return ctl(*args, "--context", "here", env=self.env, **options)

    def answer(self, args, stdin):
        self.calls.append(args)
        verb, *words = (word for word in args if not word.startswith("-"))
        flags = dict(word.partition("=")[::2] for word in args if word.startswith("-"))
        try:
            out = getattr(self, verb.replace("-", "_"))(words, flags, stdin)
        except Refusal as refusal:
            return "", str(refusal)
        return out if isinstance(out, str) else json.dumps(out), ""

    def api_resources(self, *_):
        return "pods\n"

    def get(self, words, flags, _):
        if "--raw" in flags:
            return self.get_raw(flags["--raw"])
        found = self.objects.get("/".join(words))
        if found is None and "--ignore-not-found" not in flags:
            raise Refusal("Error from server (NotFound): not found")
        return found() if callable(found) else found or ""

    def get_raw(self, path):
        if path == "/version":
            return {"gitVersion": self.version}
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(self.api.url + path) as response:
                return response.read().decode()
        except urllib.error.HTTPError as error:
            raise Refusal(f"Error from server ({json.load(error)['reason']}): {path}") from None
