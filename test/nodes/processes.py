"""The lab's process table: which containers hold which GPUs."""
import contextlib
import os
import signal
from dataclasses import dataclass


@dataclass(frozen=True)
class Holder:
    """A live process of a test pod, with one device that NVIDIA's plugin gave its container."""
    pid: int
    node: str
    domain: str
    pod: str
    uid: str
    uuid: str


def read_all(name):
    """Yields the PID and the NUL-separated fields of /proc/PID/NAME. Zombies have none."""
    for pid in filter(str.isdigit, os.listdir("/proc")):
        try:
            with open(f"/proc/{pid}/{name}", errors="replace") as file:
                yield int(pid), file.read().split("\0")
        except (FileNotFoundError, ProcessLookupError, PermissionError):
            continue


def holders():
    found = []
    for pid, fields in read_all("environ"):
        env = dict(field.split("=", 1) for field in fields if "=" in field)
        if "TRUST_DOMAIN" in env:
            found += [Holder(pid, env["NODE"], env["TRUST_DOMAIN"], env["HOSTNAME"], env["POD_UID"], uuid)
                      for uuid in env.get("NVIDIA_VISIBLE_DEVICES", "").split(",") if uuid not in ("", "void")]
    return found


def pids_with(name, *fields):
    """The processes whose cmdline or environ has all these fields."""
    return [pid for pid, found in read_all(name) if set(fields) <= set(found)]


def send(pids, number=signal.SIGKILL):
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)
