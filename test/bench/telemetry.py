#!/usr/bin/env python3
"""The cost of scraping 1,000 simulated exporters every 30 s. Takes two minutes.

Two daemons from SHIKIRI_BUILD serve the same cluster, one with exporters and one without.
"""
import http.client
import json
import multiprocessing
import statistics
import sys
import tempfile
import time
from pathlib import Path

import bench
import scale

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "api"))
from fake_exporter import Exporter, rows

NODES = 1000
LABELS = f',pci_bus_id="00000000:18:00.0",device="nvidia0",modelName="{bench.PRODUCT}",DCGM_FI_DRIVER_VERSION="570.1"'
VALUES = {"PROF_GR_ENGINE_ACTIVE": 0.5, "DEV_GPU_UTIL": 50, "DEV_ENC_UTIL": 0, "DEV_DEC_UTIL": 0, "DEV_FB_USED": 4000,
          "DEV_GPU_TEMP": 60, "DEV_XID_ERRORS": 0, "DEV_ROW_REMAP_FAILURE": 0} | {f"DEV_OTHER_{i}": 1 for i in range(17)}


def page(node):
    """Odd nodes have 32 MIG slices, even ones 8 GPUs. Each runs seven pods."""
    text = ""
    for device in range(32 if node % 2 else 8):
        job = node + device * NODES
        instance = f',GPU_I_PROFILE="1g.10gb",GPU_I_ID="{device}"' if node % 2 else ""
        text += rows(device % 8, device < 7 and f"team-{job % 8}/job-{job}", LABELS + instance, **VALUES)
    return text


def serve(names, pipe):
    with Exporter({name: page(i) for i, name in enumerate(names)}) as exporter:
        pipe.send(exporter.flags("30s"))
        pipe.poll(600)


def filter_p99_ms(daemons, names):
    body = json.dumps({"Pod": bench.pod(1_000_000, scale.GPU), "NodeNames": names}).encode()
    samples = {http.client.HTTPConnection(daemon.extender.host, timeout=30): [] for daemon in daemons}
    end = time.monotonic() + 30
    while time.monotonic() < end:
        for connection, seconds in samples.items():
            seconds.append(bench.timed(connection, "/scheduler/v1/filter", body)[0])
            time.sleep(0.002)
    return [statistics.quantiles(seconds, n=100)[98] * 1e3 for seconds in samples.values()]


def measure(daemons, names):
    time.sleep(62)  # until every pod's activity is being written
    before = [scale.cpu_s(daemon) for daemon in daemons]
    time.sleep(30)
    cpu = [(scale.cpu_s(daemon) - start) / 30 for daemon, start in zip(daemons, before, strict=True)]
    memory = [bench.resident_mib(daemon) for daemon in daemons]
    for row in zip(("without", "with"), cpu, memory, filter_p99_ms(daemons, names), strict=True):
        print("{:<7} exporters: {:.1%} of a core, {:.0f} MiB resident, filter p99 {:.2f} ms".format(*row))
    assert {item["state"] for item in json.loads(scale.get(daemons[1], "/utilization"))["items"]} == {"active"}


def main():
    with tempfile.TemporaryDirectory(prefix="shikiri-bench-") as folder:
        names = bench.write_cluster(folder, NODES, 7 * NODES, 1)
        policy = Path(folder, "policy.json")
        policy.write_text(json.dumps(scale.document("Policy", "bench", {"idle": {"after": "0s"}})))
        ours, theirs = multiprocessing.Pipe()
        multiprocessing.Process(target=serve, args=(names, theirs), daemon=True).start()
        with (bench.serve(folder, f"{folder}/plain.db") as plain,
              bench.serve(folder, f"{folder}/scraping.db", f"--policy={policy}", *ours.recv()) as scraping):
            measure([plain, scraping], names)


if __name__ == "__main__":
    main()
