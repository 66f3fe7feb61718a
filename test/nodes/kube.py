"""The lab's API server, commands, and waiting."""
import http.client
import json
import ssl
import subprocess
import time
from pathlib import Path

STATE = Path("/mnt/state")
CACHE = Path("/mnt/cache")
ADDRESS = "10.77.0.1"
# Only a failing test waits this long.
PATIENCE_S = 300

TLS = ssl.create_default_context(cafile=STATE / "pki/ca.crt")
TLS.load_cert_chain(STATE / "pki/admin.crt", STATE / "pki/admin.key")


class ApiError(Exception):
    def __init__(self, status, message):
        super().__init__(f"{status}: {message}")
        self.status = status


def call(method, path, body=None, user=None):
    """As the administrator, unless a user is named. PATCH sends a merge patch."""
    headers = {"Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json"}
    if user:
        headers["Impersonate-User"] = user
    connection = http.client.HTTPSConnection(ADDRESS, 6443, context=TLS, timeout=PATIENCE_S)
    try:
        connection.request(method, path, None if body is None else json.dumps(body), headers)
        response = connection.getresponse()
        reply = json.load(response)
    finally:
        connection.close()
    if response.status >= 300:
        raise ApiError(response.status, reply["message"])
    return reply


def find(method, path, body=None, user=None):
    """Like call, but returns None if the object does not exist."""
    try:
        return call(method, path, body, user)
    except ApiError as error:
        if error.status != 404:
            raise
        return None


def items(path):
    return call("GET", path)["items"]


def run(*command, stdin=None, check=True):
    done = subprocess.run([str(word) for word in command], input=stdin, capture_output=True, text=True)
    assert done.returncode == 0 or not check, f"{command} exited with {done.returncode}: {done.stdout}{done.stderr}"
    return done.stdout


def apply(*objects):
    run("kubectl", "apply", "-f", "-", stdin=json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))


def condition(obj, kind):
    return next((c for c in obj["status"].get("conditions", []) if c["type"] == kind), {})


def is_ready(obj):
    return condition(obj, "Ready").get("status") == "True"


def until(predicate, what, detail=str, interval_s=0.25):
    """Returns the predicate's first true result. detail() adds to the message of a timeout."""
    deadline = time.monotonic() + PATIENCE_S
    while not (result := predicate()):
        assert time.monotonic() < deadline, f"timed out waiting for {what}. {detail()}"
        time.sleep(interval_s)
    return result
