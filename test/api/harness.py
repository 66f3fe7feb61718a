"""What the API tests share: the daemon, its HTTP client, and checks of their results."""
import pathlib
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "lib"))

from daemon import API, BUILD, PROGRAM, ROOT, SANITIZER, Daemon, defaults
from raw_http import Listener, Raw, Response


def run(*args, timeout=30):
    """shikirid for as long as it takes: status, stdout, stderr."""
    done = subprocess.run([str(PROGRAM), *map(str, args)], capture_output=True, timeout=timeout,
                          stdin=subprocess.DEVNULL)
    errors = done.stderr.decode(errors="replace")
    assert not SANITIZER.search(errors), errors
    return done.returncode, done.stdout.decode(errors="replace"), errors


def problem(response, status, code=None):
    """The response is a problem of that status; returns it."""
    assert response.status == status, response
    assert response.header("Content-Type") == "application/problem+json"
    body = response.json()
    assert body["status"] == status
    assert body["type"].startswith("urn:shikiri:problem:")
    assert body["title"] and body["detail"]
    assert body["requestId"] == response.header("X-Request-Id")
    if code is not None:
        assert body["code"] == code
    return body
