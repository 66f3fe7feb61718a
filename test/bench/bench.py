#!/usr/bin/env python3
"""Numbers for the README and for whoever changes a hot path: printed, never a gate.

    bench.py [--only filter,preempt,dry-run,bind,postgres,events,start] [--rounds 200]     SHIKIRI_BUILD names the build

Times are wall clock over loopback with one keep-alive connection, client included; machines
differ, so compare runs of the same minute on the same machine.
"""
import argparse
import http.client
import itertools
import json
import multiprocessing
import os
import select
import socket
import statistics
import sys
import tempfile
import threading
import time

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "..", "lib"))
from daemon import Daemon
from postgres import Postgres

PRODUCT = "NVIDIA-H100-80GB-HBM3"


def gpu_node(index: int) -> dict:
    labels = {f"example.com/label-{i:02d}": f"value-{i}" for i in range(40)}
    labels |= {"nvidia.com/gpu.product": PRODUCT, "nvidia.com/gpu.count": "8",
               "nvidia.com/gpu.replicas": "1", "nvidia.com/gpu.memory": "81559",
               "nvidia.com/gpu.sharing-strategy": "none", "nvidia.com/mig.strategy": "mixed",
               "nvidia.com/mig.config.state": "success"}
    amounts = {"cpu": "128", "memory": "1024Gi"}
    if index % 2:
        for profile, count in (("1g.10gb", 16), ("2g.20gb", 8), ("3g.40gb", 8)):
            labels |= {f"nvidia.com/mig-{profile}.count": str(count),
                       f"nvidia.com/mig-{profile}.replicas": "1"}
            amounts[f"nvidia.com/mig-{profile}"] = str(count)
        labels["nvidia.com/gpu.replicas"] = "0"
    else:
        amounts["nvidia.com/gpu"] = "8"
    return {"apiVersion": "v1", "kind": "Node",
            "metadata": {"name": f"gpu-node-{index:05d}.cluster-one.example.internal",
                         "labels": labels},
            "status": {"capacity": amounts, "allocatable": amounts,
                       "images": [{"names": [f"registry.example/image-{i}:latest"]}
                                  for i in range(10)]}}


def pod(index: int, resource: str, node: str | None = None) -> dict:
    env = [{"name": f"VARIABLE_{i}", "value": "some value of a usual length"} for i in range(6 if node else 20)]
    container = {"name": "main", "image": "registry.example/train:1", "env": env,
                 "resources": {"requests": {"cpu": "1", "memory": "4Gi"},
                               "limits": {resource: "1"}}}
    spec = {"priority": 100, "schedulerName": "default-scheduler", "containers": [container],
            "tolerations": [{"key": "nvidia.com/gpu", "operator": "Exists"}]}
    if node:
        spec["nodeName"] = node
    return {"apiVersion": "v1", "kind": "Pod",
            "metadata": {"name": f"job-{index}", "namespace": f"team-{index % 8}",
                         "uid": f"00000000-0000-4000-8000-{index:012d}",
                         "creationTimestamp": "2026-11-29T12:00:00Z",
                         "labels": {"app": "train", "job": f"job-{index}"}},
            "spec": spec, "status": {"phase": "Running" if node else "Pending"}}


def write_cluster(folder: str, nodes: int, running: int, pending: int) -> list:
    items = [gpu_node(i) for i in range(nodes)]
    names = [item["metadata"]["name"] for item in items]
    for i in range(running):
        node = i % nodes
        items.append(pod(i, "nvidia.com/mig-1g.10gb" if node % 2 else "nvidia.com/gpu",
                         names[node]))
    items += [pod(1_000_000 + i, "nvidia.com/gpu") for i in range(pending)]
    write_files(folder, items, {"gpuEquivalents": {"guaranteed": "20000"}})
    return names


def write_files(folder: str, items: list, quota: dict) -> None:
    with open(f"{folder}/cluster.json", "w", encoding="utf-8") as file:
        json.dump({"apiVersion": "v1", "kind": "List", "items": items}, file)
    tenants = [{"apiVersion": "shikiri.dev/v1", "kind": "Tenant",
                "metadata": {"name": f"team-{i}"},
                "spec": {"namespaces": [f"team-{i}"], "quota": quota}}
               for i in range(8)]
    with open(f"{folder}/tenants.json", "w", encoding="utf-8") as file:
        json.dump({"apiVersion": "v1", "kind": "List", "items": tenants}, file)


def serve(folder: str, ledger: str, *flags: str) -> Daemon:
    """A daemon for the files of write_cluster, not yet started."""
    return Daemon(folder, None, args=["--snapshot", f"{folder}/cluster.json", "--apply", f"{folder}/tenants.json",
                                      "--ledger", ledger, "--log-level", "error", *flags])


def resident_mib(daemon: Daemon, field: str = "VmRSS") -> float:
    with open(f"/proc/{daemon.process.pid}/status", encoding="ascii") as file:
        line = next(row for row in file if row.startswith(field))
    return int(line.split()[1]) / 1024


def processor_s(daemon: Daemon) -> float:
    with open(f"/proc/{daemon.process.pid}/stat", encoding="ascii") as file:
        fields = file.read().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def timed(connection: http.client.HTTPConnection, path: str, body: bytes) -> tuple[float, bytes]:
    started = time.perf_counter()
    connection.request("POST", path, body, {"Content-Type": "application/json"})
    answer = connection.getresponse().read()
    return time.perf_counter() - started, answer


def percentiles(samples: list) -> str:
    ordered = sorted(samples)
    p99 = ordered[min(len(ordered) - 1, int(len(ordered) * 0.99))]
    return f"p50 {statistics.median(ordered) * 1e3:7.2f} ms   p99 {p99 * 1e3:7.2f} ms"


def bench_filter(folder: str, rounds: int) -> None:
    for nodes in (100, 1000, 5000):
        names = write_cluster(folder, nodes, nodes, 1)
        asking = pod(1_000_000, "nvidia.com/gpu")
        body = json.dumps({"Pod": asking, "Nodes": None, "NodeNames": names}).encode()
        with serve(folder, ":memory:") as daemon:
            connection = http.client.HTTPConnection(daemon.extender.host, timeout=30)
            for verb in ("filter", "prioritize"):
                timed(connection, f"/scheduler/v1/{verb}", body)
                samples = []
                for _ in range(rounds):
                    seconds, answer = timed(connection, f"/scheduler/v1/{verb}", body)
                    samples.append(seconds)
                print(f"{verb:<11} {nodes:>5} names  {percentiles(samples)}   "
                      f"request {len(body)} B, answer {len(answer)} B")


def dra_node(index: int) -> list[dict]:
    name = f"dra-{index:04}"
    attributes = {"type": {"string": "gpu"}, "productName": {"string": PRODUCT.replace("-", " ")}}
    devices = [{"name": f"gpu-{i}", "capacity": {"memory": {"value": "81559Mi"}},
                "attributes": {**attributes, "uuid": {"string": f"GPU-{index}-{i}"}}} for i in range(8)]
    return [{"apiVersion": "v1", "kind": "Node", "metadata": {"name": name},
             "status": {"allocatable": {"cpu": "64", "memory": "512Gi"}}},
            {"apiVersion": "resource.k8s.io/v1", "kind": "ResourceSlice", "metadata": {"name": name},
             "spec": {"driver": "gpu.nvidia.com", "nodeName": name, "pool": {"name": name}, "devices": devices}}]


def bench_selectors(folder: str, rounds: int) -> None:
    """Every selector matches all GPUs, so the answers are equal. The calls take turns."""
    gpu = "device.attributes['gpu.nvidia.com']"
    selectors = {"none": [], "uuid": [f"{gpu}.uuid != 'GPU-x'"], "model": [
        f"{gpu}.productName.lowerAscii().matches('^.*h100.*$')",
        "device.capacity['gpu.nvidia.com'].memory.compareTo(quantity('70Gi')) >= 0"]}
    items = [item for i in range(1000) for item in dra_node(i)]
    names = [item["metadata"]["name"] for item in items[::2]]
    items.append({"apiVersion": "resource.k8s.io/v1", "kind": "DeviceClass", "metadata": {"name": "gpu.nvidia.com"},
                  "spec": {"selectors": [{"cel": {"expression": f"{gpu}.type == 'gpu'"}}]}})
    bodies = {}
    for name, expressions in selectors.items():
        request = {"deviceClassName": "gpu.nvidia.com", "selectors": [{"cel": {"expression": text}} for text in expressions]}
        items.append({"apiVersion": "resource.k8s.io/v1", "kind": "ResourceClaim",
                      "metadata": {"name": name, "namespace": "team-0"},
                      "spec": {"devices": {"requests": [{"name": "gpu", "exactly": request}]}}})
        asking = pod(0, "cpu")
        asking["spec"]["resourceClaims"] = [{"name": "gpu", "resourceClaimName": name}]
        bodies[name] = json.dumps({"Pod": asking, "Nodes": None, "NodeNames": names}).encode()
    write_files(folder, items, {"gpuEquivalents": {"ceiling": 100}})
    samples: dict[str, list[float]] = {name: [] for name in selectors}
    with serve(folder, ":memory:") as daemon:
        connection = http.client.HTTPConnection(daemon.extender.host, timeout=30)
        for name, body in list(bodies.items()) * rounds:
            seconds, answer = timed(connection, "/scheduler/v1/filter", body)
            assert len(json.loads(answer)["NodeNames"]) == len(names)
            samples[name].append(seconds)
    for name, times in samples.items():
        print(f"filter, 1000 DRA nodes, selector {name:<6} {percentiles(times)}   fastest {min(times) * 1e3:.2f} ms")


def bench_preempt(folder: str, rounds: int) -> None:
    """Full nodes with 110 pods, of which 8 have a card; what the scheduler names will do, or won't."""
    nodes = [gpu_node(2 * i) for i in range(100)]
    names = [node["metadata"]["name"] for node in nodes]
    pods = [pod(i, "nvidia.com/gpu" if i < 800 else "cpu", names[i % 100]) for i in range(11_000)]
    write_files(folder, nodes + pods, {"gpuEquivalents": {"ceiling": "20000"}})
    victims = {name: {"Pods": [{"UID": pods[i]["metadata"]["uid"]}]} for i, name in enumerate(names)}
    with serve(folder, ":memory:") as daemon:
        connection = http.client.HTTPConnection(daemon.extender.host, timeout=30)
        for cards in (1, 4):
            asking = pod(1_000_000, "nvidia.com/gpu")
            asking["spec"]["priority"] = 1000
            asking["spec"]["containers"][0]["resources"]["limits"]["nvidia.com/gpu"] = str(cards)
            body = json.dumps({"Pod": asking, "NodeNameToMetaVictims": victims}).encode()
            samples = [timed(connection, "/scheduler/v1/preempt", body) for _ in range(rounds)]
            found = len(json.loads(samples[0][1])["NodeNameToMetaVictims"])
            print(f"preempt     {cards} of 8 cards, {found} nodes  "
                  f"{percentiles([seconds for seconds, _ in samples])}")


def bench_dry_run(folder: str) -> None:
    write_cluster(folder, 1000, 1000, 0)
    deployment = {"apiVersion": "apps/v1", "kind": "Deployment",
                  "metadata": {"name": "many", "namespace": "team-1"},
                  "spec": {"replicas": 100, "template": {"spec": pod(0, "nvidia.com/gpu")["spec"]}}}
    body = json.dumps(deployment).encode()
    with serve(folder, ":memory:") as daemon:
        connection = http.client.HTTPConnection(daemon.admin.host, timeout=60)
        samples = [timed(connection, "/apis/shikiri.dev/v1/dry-runs", body)[0] for _ in range(5)]
    print(f"dry run     100 pods on 1,000 nodes  {percentiles(samples)}")


def bench_bind(folder: str, server: Postgres | None = None) -> None:
    for clients in (1, 8, 64):
        each = max(2000 // clients, 30)
        names = write_cluster(folder, 1000, 0, clients * each)
        cards = names[::2]
        ledger = server.database() if server else f"{folder}/ledger-{clients}.db"
        with serve(folder, ledger) as daemon:
            refused = []

            def work(first: int) -> None:
                connection = http.client.HTTPConnection(daemon.extender.host, timeout=30)
                for i in range(first, first + each):
                    asked = pod(1_000_000 + i, "nvidia.com/gpu")["metadata"]
                    body = json.dumps({"PodName": asked["name"], "PodNamespace": asked["namespace"],
                                       "PodUID": asked["uid"], "Node": cards[i % len(cards)]})
                    error = json.loads(timed(connection, "/scheduler/v1/bind", body.encode())[1])
                    if error["Error"]:
                        refused.append(error["Error"])

            threads = [threading.Thread(target=work, args=(c * each,)) for c in range(clients)]
            started = time.monotonic()
            for thread in threads:
                thread.start()
            for thread in threads:
                thread.join()
            rate = clients * each / (time.monotonic() - started)
        note = f", {len(refused)} refused ({refused[0]})" if refused else ""
        database = "PostgreSQL" if server else "SQLite"
        print(f"bind        {clients:>3} clients  {rate:8.0f} durable binds/s on {database}{note}")


def bench_postgres(folder: str) -> None:
    with Postgres(fsync="on", shared_buffers="128MB") as server:
        bench_bind(folder, server)


def follow(address: str, n: int, opened) -> None:
    """n streams of events, read by a process of its own."""
    poll = select.epoll()
    streams = {}
    for _ in range(n):
        stream = socket.create_connection(tuple(address.split(":")))
        stream.sendall(b"GET /apis/shikiri.dev/v1/events HTTP/1.1\r\nHost: localhost\r\n\r\n")
        streams[stream.fileno()] = stream
        poll.register(stream, select.EPOLLIN)
    opened.set()
    while streams:
        for number, _ in poll.poll():
            if not streams[number].recv(65536):
                streams.pop(number).close()


def bind_steadily(address: str, cards: list, first: int, stopped: threading.Event) -> None:
    connection = http.client.HTTPConnection(address, timeout=30)
    for i in itertools.count(first):
        if stopped.wait(0.02):
            return
        asked = pod(1_000_000 + i, "nvidia.com/gpu")["metadata"]
        body = json.dumps({"PodName": asked["name"], "PodNamespace": asked["namespace"],
                           "PodUID": asked["uid"], "Node": cards[i % len(cards)]})
        timed(connection, "/scheduler/v1/bind", body.encode())


def bench_events(folder: str, rounds: int) -> None:
    """What filter takes while there are 50 binds a second, and so many are told of them."""
    names = write_cluster(folder, 1000, 0, 3000)
    asking = pod(1_000_000 + 2999, "nvidia.com/gpu")
    body = json.dumps({"Pod": asking, "Nodes": None, "NodeNames": names}).encode()
    for readers in (0, 500, 0, 500):
        opened, stopped = multiprocessing.Event(), threading.Event()
        with serve(folder, ":memory:") as daemon:
            following = multiprocessing.Process(target=follow, args=(daemon.admin.host, readers, opened))
            following.start()
            opened.wait()
            binding = threading.Thread(target=bind_steadily, args=(daemon.extender.host, names[::2], 0, stopped))
            binding.start()
            connection = http.client.HTTPConnection(daemon.extender.host, timeout=30)
            started, before_s = time.monotonic(), processor_s(daemon)
            samples = [timed(connection, "/scheduler/v1/filter", body)[0] for _ in range(rounds * 10)]
            busy = (processor_s(daemon) - before_s) / (time.monotonic() - started)
            stopped.set()
            binding.join()
            print(f"events      {readers:>3} readers  filter {percentiles(samples)}   "
                  f"{busy * 100:.0f} % of a processor, {resident_mib(daemon):.0f} MiB")
        following.join()


def bench_start(folder: str) -> None:
    for nodes, pods in ((1000, 10_000), (5000, 40_000)):
        write_cluster(folder, nodes, pods, 100)
        size = os.path.getsize(f"{folder}/cluster.json") / 2**20
        if size > 64:
            print(f"start       {nodes} nodes, {pods} pods: {size:.0f} MiB is over the limit")
            continue
        started = time.monotonic()
        with serve(folder, f"{folder}/start-{nodes}.db") as daemon:
            first = time.monotonic() - started
            resident = resident_mib(daemon)
        started = time.monotonic()
        with serve(folder, f"{folder}/start-{nodes}.db") as daemon:
            again = time.monotonic() - started
        print(f"start       {nodes:>5} nodes, {pods} pods ({size:.0f} MiB): ready in {first:.2f} s, "
              f"again {again:.2f} s, resident {resident:.0f} MiB")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--only", default="filter,selectors,preempt,dry-run,bind,postgres,events,start")
    parser.add_argument("--rounds", type=int, default=200)
    arguments = parser.parse_args()
    benches = {"filter": lambda folder: bench_filter(folder, arguments.rounds),
               "selectors": lambda folder: bench_selectors(folder, arguments.rounds),
               "preempt": lambda folder: bench_preempt(folder, arguments.rounds),
               "dry-run": bench_dry_run, "bind": bench_bind, "start": bench_start,
               "postgres": bench_postgres,
               "events": lambda folder: bench_events(folder, arguments.rounds)}
    for name in arguments.only.split(","):
        with tempfile.TemporaryDirectory(prefix="shikiri-bench-") as folder:
            benches[name](folder)
    return 0


if __name__ == "__main__":
    sys.exit(main())
