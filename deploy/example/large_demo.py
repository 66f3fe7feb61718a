#!/usr/bin/env python3
"""Sets up the cluster of large_cluster.py for `demo.sh --large`.

usage: large_demo.py prepare SHIKIRID FOLDER   Write cluster.json, tenants.json and ledger.db
       large_demo.py filter EXTENDER FOLDER    Call filter for each Pending pod, as kube-scheduler would
"""
import http.client
import json
import math
import os
import subprocess
import sys
import urllib.parse
from datetime import datetime, timedelta, UTC
from pathlib import Path
from typing import Any

import large_cluster  # type: ignore[import-not-found]

API = "/apis/shikiri.dev/v1"
AMPLE_BUDGET_HOURS = 30_000
SPENT = 0.97  # of the budget that is nearly spent


class Client:
    def __init__(self, url: str) -> None:
        self.connection = http.client.HTTPConnection(urllib.parse.urlsplit(url).netloc, timeout=60)

    def call(self, method: str, path: str, body: object | None = None) -> Any:
        self.connection.request(method, path, None if body is None else json.dumps(body).encode(),
                                {} if body is None else {"Content-Type": "application/json"})
        response = self.connection.getresponse()
        text = response.read().decode()
        if response.status >= 300:
            raise OSError(f"{method} {path}: status {response.status}: {text}")
        return json.loads(text)


def set_clock(folder: Path, time: datetime) -> None:
    """libfaketime reads this file whenever shikirid asks for the time."""
    (folder / "clock.new").write_text(time.strftime("%Y-%m-%d %H:%M:%S\n"))
    (folder / "clock.new").replace(folder / "clock")


def replay(jobs: list[Any], now: datetime, folder: Path, extender: Client, admin: Client) -> None:
    """Binds and deletes the jobs' pods in the order of time. A pod that shikirid refuses never ran."""
    events = [(job.started, job, True) for job in jobs if job.started] + \
        [(job.ended, job, False) for job in jobs if job.ended]
    bound = set()
    for hours, job, is_start in sorted(events, key=lambda event: -event[0]):
        set_clock(folder, now - timedelta(hours=hours))
        for pod, node in zip(job.pods(now, is_bound=False), job.nodes, strict=True):
            meta = pod["metadata"]
            if is_start:
                admin.call("POST", f"{API}/emulate/pods", pod)
                binding = {"PodName": meta["name"], "PodNamespace": job.tenant, "PodUID": meta["uid"], "Node": node}
                if not extender.call("POST", "/scheduler/v1/bind", binding)["Error"]:
                    bound.add(meta["uid"])
                    continue
            if is_start or meta["uid"] in bound:
                admin.call("DELETE", f"{API}/emulate/pods/{job.tenant}/{meta['name']}")
    set_clock(folder, now)


def record_history(shikirid: str, library: Path, jobs: list[Any], now: datetime, folder: Path) -> float:
    """Fills the ledger. Returns this month's GPU hours of the tenant whose budget is to be nearly spent."""
    (folder / "cluster.json").write_text(json.dumps(large_cluster.snapshot([])))
    (folder / "tenants.json").write_text(json.dumps(large_cluster.documents(AMPLE_BUDGET_HOURS)))
    set_clock(folder, now - timedelta(hours=large_cluster.HISTORY_HOURS + 1))
    environment = {**os.environ, "LD_PRELOAD": str(library), "TZ": "UTC", "FAKETIME_NO_CACHE": "1",
                   "FAKETIME_TIMESTAMP_FILE": str(folder / "clock"), "DONT_FAKE_MONOTONIC": "1",
                   "FAKETIME_FORCE_MONOTONIC_FIX": "0"}
    command = [shikirid, f"--snapshot={folder}/cluster.json", f"--apply={folder}/tenants.json",
               f"--ledger={folder}/ledger.db", "--listen=127.0.0.1:0", "--admin-listen=127.0.0.1:0"]
    with open(folder / "history.log", "wb") as log, \
            subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, stderr=log, text=True) as daemon:
        try:
            ready = daemon.stdout.readline().split() if daemon.stdout else []
            if len(ready) != 3:
                raise OSError(f"shikirid did not start: {(folder / 'history.log').read_text()}")
            extender, admin = (Client(word.partition("=")[2]) for word in ready[1:])
            replay(jobs, now, folder, extender, admin)
            budget = admin.call("GET", f"{API}/tenants/{large_cluster.NEARLY_SPENT}")["status"]["budget"]
            return float(budget["gpuHours"]["used"])
        finally:
            daemon.terminate()


def prepare(shikirid: str, folder: Path) -> None:
    now = datetime.now(UTC)
    jobs = large_cluster.jobs()
    library = next(Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"), None)
    if library:
        budget_hours = math.floor(record_history(shikirid, library, jobs, now, folder) / SPENT) + 1
    else:
        print("demo: libfaketime is not installed, so the cluster has no history")
        budget_hours = AMPLE_BUDGET_HOURS
    pods = [pod for job in jobs if not job.ended for pod in job.pods(now, is_bound=True)]
    (folder / "cluster.json").write_text(json.dumps(large_cluster.snapshot(pods)))
    (folder / "tenants.json").write_text(json.dumps(large_cluster.documents(budget_hours)))


def filter_pending(extender_url: str, folder: Path) -> None:
    items = json.loads((folder / "cluster.json").read_text())["items"]
    names = [item["metadata"]["name"] for item in items if item["kind"] == "Node"]
    extender = Client(extender_url)
    for item in items:
        if item["kind"] == "Pod" and "nodeName" not in item["spec"]:
            extender.call("POST", "/scheduler/v1/filter", {"Pod": item, "NodeNames": names})


if __name__ == "__main__":
    commands = {"prepare": prepare, "filter": filter_pending}
    if len(sys.argv) != 4 or sys.argv[1] not in commands:
        sys.exit(__doc__)
    try:
        commands[sys.argv[1]](sys.argv[2], Path(sys.argv[3]))
    except (OSError, http.client.HTTPException) as error:
        sys.exit(f"demo: {error}")
