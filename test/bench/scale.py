#!/usr/bin/env python3
"""How cost grows with the cluster and the ledger. Runs each benchmark on each build in turn.

    scale.py [--only verbs,offline,reload,memory,verify] BUILD-DIR...
"""
import argparse
import concurrent.futures
import http.client
import json
import os
import random
import signal
import statistics
import subprocess
import tempfile
import time
from pathlib import Path

import bench

API = "/apis/shikiri.dev/v1"
GPU = "nvidia.com/gpu"


def write_list(path, items):
    Path(path).write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": items}), encoding="utf-8")


def document(kind, name, spec):
    return {"apiVersion": "shikiri.dev/v1", "kind": kind, "metadata": {"name": name}, "spec": spec}


def start(build, folder, ledger=":memory:", *flags):
    daemon = bench.serve(folder, ledger, *flags)
    daemon.argv[0] = f"{build}/cmd/shikirid/shikirid"
    return daemon


def get(daemon, path):
    connection = http.client.HTTPConnection(daemon.admin.host, timeout=600)
    connection.request("GET", API + path)
    return connection.getresponse().read()


def cpu_s(daemon):
    return sum(int(path.read_text().split()[0]) for path in Path(f"/proc/{daemon.process.pid}/task").glob("*/schedstat")) / 1e9


def time_verb(daemon, verb, names, rounds=500):
    """The median round trip and the daemon's mean CPU time, in milliseconds."""
    body = json.dumps({"Pod": bench.pod(1_000_000, GPU), "Nodes": None, "NodeNames": names}).encode()
    connection = http.client.HTTPConnection(daemon.extender.host, timeout=30)
    before = cpu_s(daemon)
    median = statistics.median(bench.timed(connection, f"/scheduler/v1/{verb}", body)[0] for _ in range(rounds))
    return median * 1e3, (cpu_s(daemon) - before) * 1e3 / rounds


def verbs(build, folder):
    names = bench.write_cluster(folder, 5000, 5000, 1)
    orders = {"sorted": names, "shuffled": random.Random(1).sample(names, len(names))}
    with start(build, folder) as daemon:
        return "".join("\n  {:<10} {:<8} {:.2f} ms, CPU {:.2f} ms".format(verb, order, *time_verb(daemon, verb, sent))
                       for verb in ("filter", "prioritize") for order, sent in orders.items())


def offline(build, folder):
    seconds = []
    write_list(f"{folder}/pod.json", [bench.pod(1_000_000, GPU)])
    for size in (1, 10):
        nodes = [bench.gpu_node(2 * i) for i in range(600 * size)]
        pods = [bench.pod(i, GPU, nodes[i % len(nodes)]["metadata"]["name"]) for i in range(3000 * size)]
        for i, pod in enumerate(pods):
            pod["metadata"]["namespace"] = f"team-{i % (100 * size)}"
        write_list(f"{folder}/cluster.json", nodes + pods)
        quota = {"gpuEquivalents": {"guaranteed": "20", "ceiling": "60", "lendable": "10"}}
        write_list(f"{folder}/tenants.json", [document("Tenant", f"team-{i}", {"namespaces": [f"team-{i}"], "quota": quota})
                                              for i in range(100 * size)])
        samples = []
        for _ in range(3):
            began = sum(os.times()[2:4])
            subprocess.run([f"{build}/cmd/shikirictl/shikirictl", "dry-run", "--snapshot", "cluster.json", "--apply",
                            "tenants.json", "-f", "pod.json"], cwd=folder, check=True, capture_output=True)
            samples.append(sum(os.times()[2:4]) - began)
        seconds.append(min(samples))
    return f"CPU {seconds[0]:.2f} s, ten times the cluster {seconds[1]:.2f} s ({seconds[1] / seconds[0]:.1f} x)"


def write_parts(folder, documents):
    """Four --apply files, since each may have 1 MiB. Returns the flags."""
    for part in range(4):
        write_list(f"{folder}/part-{part}.json", documents[part::4])
    return [word for part in range(4) for word in ("--apply", f"{folder}/part-{part}.json")]


def reload(build, folder):
    """SIGHUP after every NodeFacts document has changed. Each selects one node by host name."""
    seconds = []
    for count in (1000, 10_000):
        labels = [{"kubernetes.io/hostname": f"n{i}", "accelerator": "nvidia"} for i in range(count)]
        write_list(f"{folder}/cluster.json", [
            {"apiVersion": "v1", "kind": "Node", "metadata": {"name": f"n{i}", "labels": labels[i]},
             "status": {"capacity": {GPU: "8"}, "allocatable": {GPU: "8"}}} for i in range(count)])
        before, after = ([document("NodeFacts", f"n{i}", {"nodeSelector": {"matchLabels": labels[i]}, "product": product})
                          for i in range(count)] for product in ("NVIDIA-L4", "NVIDIA-L40S"))
        write_list(f"{folder}/tenants.json", [document("Tenant", "team", {"namespaces": ["team"]})])
        with start(build, folder, ":memory:", *write_parts(folder, before)) as daemon:
            write_parts(folder, after)
            began, before = time.perf_counter(), cpu_s(daemon)
            daemon.process.send_signal(signal.SIGHUP)
            while b"L40S" not in get(daemon, "/nodes/n0"):
                assert time.perf_counter() - began < 300, "the reload did not finish"
                time.sleep(0.02)
            seconds.append(cpu_s(daemon) - before)
    return f"CPU for 1,000 NodeFacts {seconds[0]:.2f} s, 10,000 {seconds[1]:.2f} s"


def memory(build, folder):
    bench.write_cluster(folder, 5000, 40_000, 100)
    with start(build, folder, f"{folder}/ledger.db") as daemon:
        return f"{bench.resident_mib(daemon):.0f} MiB resident"


def verify(build, folder):
    """Binds during `ledger verify` of a million pods. make_history comes from the same build."""
    names = bench.write_cluster(folder, 2000, 0, 8000)[::2]
    ledger = f"{folder}/ledger.db"
    subprocess.run([f"{build}/test/crash/make_history", ledger, "1000000"], check=True)
    with start(build, folder, ledger) as daemon, concurrent.futures.ThreadPoolExecutor() as pool:
        connection = http.client.HTTPConnection(daemon.extender.host, timeout=120)
        report, slowest = pool.submit(get, daemon, "/ledger/verify"), 0.0
        for i in range(8000):
            meta = bench.pod(1_000_000 + i, GPU)["metadata"]
            body = {"PodName": meta["name"], "PodNamespace": meta["namespace"], "PodUID": meta["uid"],
                    "Node": names[i % len(names)]}
            slowest = max(slowest, bench.timed(connection, "/scheduler/v1/bind", json.dumps(body).encode())[0])
            if concurrent.futures.wait([report], 0.02).done:
                break
        assert json.loads(report.result())["sound"]
        return f"{os.path.getsize(ledger) / 2**30:.1f} GiB, slowest bind {slowest * 1e3:.0f} ms"


def main():
    benchmarks = {function.__name__: function for function in (verbs, offline, reload, memory, verify)}
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--only", default=",".join(benchmarks))
    parser.add_argument("builds", nargs="+")
    arguments = parser.parse_args()
    for name in arguments.only.split(","):
        for build in arguments.builds:
            with tempfile.TemporaryDirectory(prefix="shikiri-bench-") as folder:
                print(f"{name:<8} {build}: {benchmarks[name](os.path.abspath(build), folder)}", flush=True)


if __name__ == "__main__":
    main()
