#!/usr/bin/env python3
"""Simulated dcgm-exporters for `demo.sh --keep`. Every value is invented.
shikirid recognizes the UUID prefix GPU-simulated, and the dashboard labels these values.

usage: exporters.py SNAPSHOT READY-FILE

Prints shikirid's flags on one line, finds its address in READY-FILE, and exits when shikirid does.
"""
import http.server
import json
import math
import sys
import threading
import time
import urllib.request
import zlib
from pathlib import Path
from typing import Any

POLICY = {"apiVersion": "shikiri.dev/v1", "kind": "Policy", "metadata": {"name": "simulated-exporters"},
          "spec": {"idle": {"after": "10s"}}}
HEADER = "# Simulated for the shikiri demo. No GPU was measured.\n"
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))
allocations: list[dict[str, Any]] = []


def load(name: str) -> tuple[float, float]:
    """Activity and the fraction of memory in use: some workloads idle, some are oversized, most work."""
    seed = zlib.crc32(name.encode())
    level, memory = {0: (0.0, 0.6), 1: (0.08, 0.09)}.get(seed % 6, (0.6 + seed % 30 / 100, 0.8))
    return level * (1 + 0.1 * math.sin(seed + time.time() / 30)), memory


def page(node: str) -> str:
    text = HEADER + "".join(f'DCGM_FI_DEV_GPU_TEMP{{gpu="{i}",UUID="GPU-simulated-{i}"}} 55\n' for i in range(8))
    gpus = slices = 0
    for pod in allocations:
        if pod["node"] != node or pod["isolation"] in ("shared", "mps"):
            continue
        activity, memory = load(pod["name"].rpartition("-")[0])
        count = sum(pod["resources"].values())
        gib = float(pod["charge"].get("memoryGiB", 0)) / count
        for _ in range(count):
            if pod["isolation"] == "mig":
                slices += 1
                device = f'gpu="31",UUID="GPU-simulated-31",GPU_I_PROFILE="simulated",GPU_I_ID="{slices}"'
            else:
                device = f'gpu="{gpus}",UUID="GPU-simulated-{gpus}"'
                gpus += 1
            labels = f'{{{device},namespace="{pod["namespace"]}",pod="{pod["name"]}"}}'
            text += f"DCGM_FI_PROF_GR_ENGINE_ACTIVE{labels} {activity:.4f}\n"
            text += f"DCGM_FI_DEV_FB_USED{labels} {gib * 1024 * memory:.0f}\n"
    return text


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.end_headers()
        self.wfile.write(page(self.path[1:]).encode())

    def log_message(self, *_: object) -> None:
        pass


def follow(api: str) -> None:
    """Shortens idle.after, then tracks the allocations until a request fails."""
    with OPENER.open(api + "/policy", timeout=30) as response:
        headers = {"If-Match": response.headers["ETag"], "Content-Type": "application/json"}
    request = urllib.request.Request(api + "/policy", json.dumps(POLICY).encode(), headers, method="PUT")
    OPENER.open(request, timeout=30).close()
    while True:
        with OPENER.open(api + "/allocations", timeout=30) as response:
            allocations[:] = json.load(response)["items"]
        time.sleep(1)


def main() -> None:
    snapshot, ready = map(Path, sys.argv[1:])
    nodes = [item["metadata"]["name"] for item in json.loads(snapshot.read_text())["items"] if item["kind"] == "Node"]
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    print("--dcgm-interval=2s", *(f"--dcgm-url={node}=http://127.0.0.1:{server.server_port}/{node}" for node in nodes),
          flush=True)
    for _ in range(300):
        admin = ready.read_text().partition(" admin=")[2].strip()
        if admin:
            follow(admin + "/apis/shikiri.dev/v1")
        time.sleep(0.1)


if __name__ == "__main__":
    try:
        main()
    except OSError as error:
        sys.exit(f"simulated exporters stopped: {error}")
