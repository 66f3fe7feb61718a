"""Starts and stops a shikirid on free loopback ports. SHIKIRI_BUILD names the build directory."""
import json
import os
import re
import select
import subprocess
import time
from pathlib import Path

from raw_http import Listener

ROOT = Path(__file__).resolve().parents[2]
BUILD = Path(os.environ.get("SHIKIRI_BUILD", ROOT / "build"))
PROGRAM = BUILD / "cmd/shikirid/shikirid"
API = "/apis/shikiri.dev/v1"
START_S = 60
STOP_S = 30  # a pod's default grace period
SANITIZER = re.compile(r"(Address|Leak|Memory|Thread|UndefinedBehavior)Sanitizer|runtime error:")
READY = re.compile(r"^ready extender=(https?://\S+) admin=(https?://\S+)\n$")
DEFAULTS = {"--listen": "127.0.0.1:0", "--admin-listen": "127.0.0.1:0", "--ledger": ":memory:"}


class Failure(AssertionError):
    """The daemon did not behave as expected."""


def defaults(args):
    """The flags that isolate a test, except those already in args: a flag may appear only once."""
    return [text for flag, value in DEFAULTS.items() if flag not in args for text in (flag, value)]


class Daemon:
    """Keeps its input files and its log in `directory`. As a context manager, it starts and stops.

    snapshot is a list of objects, or None for no --snapshot. documents and policy are YAML text.
    context is the TLS context of the clients `extender` and `admin`, which start() creates.
    """

    def __init__(self, directory, snapshot=(), documents=None, policy=None, args=(), context=None):
        self.directory = Path(directory)
        self.context = context
        self.process = self.extender = self.admin = None
        self.errors = self.directory / "stderr"
        self.argv = [str(PROGRAM), *defaults(args)]
        if snapshot is not None:
            snapshot = json.dumps({"apiVersion": "v1", "kind": "List", "items": list(snapshot)})
        for flag, name, text in (("--snapshot", "snapshot.json", snapshot), ("--apply", "apply.yaml", documents),
                                 ("--policy", "policy.yaml", policy)):
            if text is not None:
                (self.directory / name).write_text(text)
                self.argv += [flag, str(self.directory / name)]
        self.argv += args

    def __enter__(self):
        return self.start()

    def __exit__(self, *_):
        self.stop()

    def spawn(self):
        """Starts the process and returns its first line of output, or "" if it exits without one."""
        with open(self.errors, "ab") as errors:
            self.process = subprocess.Popen(self.argv, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=errors)
        line, end = b"", time.monotonic() + START_S
        while not line.endswith(b"\n"):
            if not select.select([self.process.stdout], [], [], max(0, end - time.monotonic()))[0]:
                self.kill()
                raise Failure(f"no ready line in {START_S} s\n{self.log()[-4000:]}")
            data = os.read(self.process.stdout.fileno(), 4096)
            if not data:
                self.process.wait(STOP_S)
                break
            line += data
        return line.decode()

    def start(self):
        line = self.spawn()
        match = READY.match(line)
        if not match:
            self.kill()
            raise Failure(f"not ready: {line!r}\n{self.log()[-4000:]}")
        self.extender, self.admin = (Listener(url, self.context) for url in match.groups())
        return self

    def log(self):
        return self.errors.read_text(errors="replace")

    def events(self, message):
        """The JSON log records with this message. A line that is still being written is left out."""
        records = (json.loads(line) for line in self.log().split("\n")[:-1] if line.startswith("{"))
        return [record for record in records if record.get("msg") == message]

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait(STOP_S)
            self.process.stdout.close()

    def stop(self, expect=0):
        """Sends SIGTERM. The daemon must exit in time, with this status and no sanitizer report."""
        if self.process is None:
            return
        self.process.terminate()
        try:
            status = self.process.wait(STOP_S)
        except subprocess.TimeoutExpired:
            raise Failure(f"did not stop in {STOP_S} s\n{self.log()[-4000:]}") from None
        finally:
            self.kill()
        log = self.log()
        if SANITIZER.search(log) or status != expect:
            raise Failure(f"exit status {status}, expected {expect} and no sanitizer report\n{log[-8000:]}")
