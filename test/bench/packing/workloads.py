"""The clusters and pod arrivals of the packing benchmark. docs/benchmarks.md describes them."""
import csv
import itertools
import math
import random
from collections import Counter
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

GPU = "nvidia.com/gpu"
T4, L4, A100, H100 = "Tesla-T4", "NVIDIA-L4", "NVIDIA-A100-SXM4-80GB", "NVIDIA-H100-80GB-HBM3"
PRICES = {T4: 0.4, L4: 0.8, A100: 3.5, H100: 4.5}
BATCH, TRAIN, SERVING = 100, 1000, 10000
SMALL = {1: 0.5, 2: 0.3, 4: 0.2}  # devices per pod: part of the demand
PROFILES = {1: "1g.10gb", 2: "2g.20gb", 3: "3g.40gb", 4: "4g.40gb", 7: "7g.80gb"}
LAYOUTS = [(1,) * 7, (2, 2, 2, 1), (3, 3), (4, 2, 1), (7,)]


class Node(NamedTuple):
    cpu_milli: int
    memory_mib: int
    labels: dict[str, object]
    resources: dict[str, int]


class Shape(NamedTuple):
    devices: int
    cpu_milli: int
    memory_mib: int
    models: tuple[str, ...] = ()  # empty: any
    resource: str = GPU
    slices: int = 7  # per device
    tenant: str = "t00"
    priority: int = 0
    preempts: bool = False


class Stream(NamedTuple):
    shape: Shape
    demand: float  # devices in use if every pod were accepted
    life: float = 1


class Arrival(NamedTuple):
    time: float
    life: float
    shape: Shape
    counts: bool = True  # false during warm-up


@dataclass
class Workload:
    nodes: list[Node]
    arrivals: list[Arrival]
    guarantees: dict[str, int] = field(default_factory=dict)

    def encode(self) -> str:
        """The input of bench_packing."""
        shapes = {shape: i for i, shape in enumerate(sorted({a.shape for a in self.arrivals}))}
        return "\n".join([
            listed(PRICES.items()),
            listed((name, self.guarantees.get(name, -1)) for name in sorted({s.tenant for s in shapes})),
            listed((f"node-{i:03}", n.cpu_milli, n.memory_mib, listed(sorted(n.labels.items())),
                    listed(sorted(n.resources.items()))) for i, n in enumerate(self.nodes)),
            listed((s.tenant, s.priority, int(s.preempts), s.resource, s.devices, s.cpu_milli,
                    s.memory_mib, len(s.models), *s.models) for s in shapes),
            listed((a.time, a.life, shapes[a.shape]) for a in self.arrivals),
        ])


def listed(rows: Iterable[Iterable[object]]) -> str:
    lines = [" ".join(map(str, row)) for row in rows]
    return "\n".join([str(len(lines)), *lines])


def arrivals(rng: random.Random, streams: list[Stream], n: int, sigma: float = 1) -> list[Arrival]:
    """The pods of a steady state, then n Poisson arrivals with lognormal lifetimes."""
    present = [s.demand / s.shape.devices for s in streams]
    rates = [s.demand / s.shape.devices / s.life for s in streams]
    # A running pod's remaining life is a uniform part of a length-biased lifetime.
    pods = [Arrival(0, s.life * rng.lognormvariate(sigma**2 / 2, sigma) * rng.random(), s.shape, False)
            for s in rng.choices(streams, present, k=round(sum(present)))]
    time, rate = 0.0, sum(rates)
    for i, s in enumerate(rng.choices(streams, rates, k=n)):
        time += rng.expovariate(rate)
        pods.append(Arrival(time, s.life * rng.lognormvariate(-sigma**2 / 2, sigma), s.shape, i >= n // 5))
    return pods


def gpu_node(gpus: int, model: str = H100) -> Node:
    labels = {f"{GPU}.product": model, f"{GPU}.count": gpus, f"{GPU}.replicas": 1}
    return Node(16000 * gpus, 131072 * gpus, labels, {GPU: gpus})


def gpu_pods(demand: float, sizes: dict[int, float], life: float = 1, **shape: Any) -> list[Stream]:
    return [Stream(Shape(n, n * cores * 1000, n * cores * 6144, **shape), demand * part / 3, life)
            for (n, part), cores in itertools.product(sizes.items(), (4, 8, 12))]


def openb(name: str) -> dict[Shape, int]:
    with Path(__file__).with_name("openb.csv").open(encoding="utf-8") as file:
        return {Shape(int(row["gpus"]), int(row["cpu_milli"]), int(row["memory_mib"]),
                      tuple(filter(None, row["models"].split("|")))): int(row["count"])
                for row in csv.DictReader(file) if row["list"] == name}


def openb_nodes() -> list[Node]:
    return [gpu_node(s.devices, s.models[0])._replace(cpu_milli=s.cpu_milli, memory_mib=s.memory_mib)
            for s, count in openb("nodes").items() for _ in range(count)]


def gpus_of(nodes: list[Node]) -> int:
    return sum(node.resources[GPU] for node in nodes)


def openb_fill(trace: str, rng: random.Random) -> Workload:
    nodes, shapes = openb_nodes(), list(Counter(openb(trace)).elements())
    pods, left = [], 1.3 * gpus_of(nodes)
    while left > 0:
        pods.append(Arrival(0, math.inf, rng.choice(shapes)))
        left -= pods[-1].shape.devices
    return Workload(nodes, pods)


def openb_churn(trace: str, rng: random.Random) -> Workload:
    nodes, shapes = openb_nodes(), openb(trace)
    scale = 0.9 * gpus_of(nodes) / sum(s.devices * n for s, n in shapes.items())
    return Workload(nodes, arrivals(rng, [Stream(s, s.devices * n * scale) for s, n in shapes.items()], 1200))


def mixed_lifetimes(rng: random.Random) -> Workload:
    demand = 0.9 * 256
    streams = (gpu_pods(0.3 * demand, SMALL, priority=BATCH)
               + gpu_pods(0.45 * demand, {2: 0.1, 4: 0.2, 8: 0.7}, 3, priority=TRAIN)
               + gpu_pods(0.25 * demand, SMALL, 20, priority=SERVING))
    return Workload([gpu_node(8)] * 32, arrivals(rng, streams, 2400, 1.2))


def mig_node(layouts: list[tuple[int, ...]]) -> Node:
    resources = Counter(f"nvidia.com/mig-{PROFILES[size]}" for layout in layouts for size in layout)
    labels = gpu_node(4, A100).labels | {"nvidia.com/mig.strategy": "mixed", f"{GPU}.replicas": 0}
    for name, count in resources.items():
        labels |= {f"{name}.count": count, f"{name}.replicas": 1}
    return Node(72000, 524288, labels, resources)


def mig(load: float, rng: random.Random) -> Workload:
    nodes = [mig_node(rng.choices(LAYOUTS, (2, 2, 1, 2, 1), k=4) if i % 3 else [rng.choice(LAYOUTS[:4])] * 4)
             for i in range(30)]
    streams = []
    for (size, profile), cores in itertools.product(PROFILES.items(), (1, 2, 4)):
        name = f"nvidia.com/mig-{profile}"
        demand = load * sum(node.resources.get(name, 0) for node in nodes) / 3
        streams += [Stream(Shape(n, n * size * cores * 1000, n * size * 8192, (), name, size), demand * part)
                    for n, part in (SMALL if size <= 2 else {1: 1.0}).items()]
    return Workload(nodes, arrivals(rng, streams, 1200))


def shared(load: float, rng: random.Random) -> Workload:
    name, sizes = f"{GPU}.shared", [1] * 16 + [2] * 16 + [4] * 8 + [8] * 6
    nodes = [gpu_node(gpus)._replace(resources={name: 4 * gpus}) for gpus in sizes]
    for node in nodes:
        node.labels.update({f"{GPU}.replicas": 4, f"{GPU}.sharing-strategy": "time-slicing"})
    zipf = [rank**-1.1 for rank in range(1, 25)]
    streams = [Stream(Shape(1, 2000, 8192, (), name, tenant=f"t{i:02}"), load * 4 * sum(sizes) * z / sum(zipf))
               for i, z in enumerate(zipf)]
    return Workload(nodes, arrivals(rng, streams, 2500))


def preemption(rng: random.Random) -> Workload:
    streams = (gpu_pods(0.25 * 256, {8: 1}, 0.5, priority=TRAIN, preempts=True)
               + gpu_pods(0.5 * 256, SMALL, priority=BATCH) + gpu_pods(0.35 * 256, SMALL, priority=SERVING))
    return Workload([gpu_node(8)] * 32, arrivals(rng, streams, 1440))


def reclaim(rng: random.Random) -> Workload:
    streams = gpu_pods(0.25 * 256, {8: 1}, 0.5, preempts=True)
    for tenant, part in {"t01": 0.15, "t02": 0.15, "t03": 0.3, "t04": 0.25}.items():
        streams += gpu_pods(part * 256, SMALL, tenant=tenant)
    guarantees = {"t00": 160, "t01": 48, "t02": 32, "t03": 16, "t04": 0}
    return Workload([gpu_node(8)] * 32, arrivals(rng, streams, 1440), guarantees)


def models(pinned: dict[str, int], flexible: int, rng: random.Random) -> Workload:
    nodes = ([gpu_node(4, T4)] * 12 + [gpu_node(8, L4)] * 8 + [gpu_node(4, A100)] * 8
             + [gpu_node(8, A100)] * 4 + [gpu_node(8, H100)] * 6)
    streams = gpu_pods(flexible, SMALL)
    for model, demand in pinned.items():
        sizes = dict.fromkeys((1, 2, 4, 8), 0.25) if model in (A100, H100) else SMALL
        streams += gpu_pods(demand, sizes, models=(model,))
    return Workload(nodes, arrivals(rng, streams, 1000))


WORKLOADS: dict[str, Callable[[random.Random], Workload]] = {
    "W1a": partial(openb_fill, "default"),
    "W1b": partial(openb_fill, "multigpu50"),
    "W1c": partial(openb_fill, "gpuspec33"),
    "W2a": mixed_lifetimes,
    "W2b": partial(openb_churn, "multigpu50"),
    "W2c": partial(openb_churn, "default"),
    "W3a": partial(mig, 1.0),
    "W3b": partial(mig, 0.4),
    "W4a": partial(shared, 0.9),
    "W4b": partial(shared, 0.7),
    "W5a": preemption,
    "W5b": reclaim,
    "W6a": partial(models, {H100: 36, A100: 36}, 110),
    "W6b": partial(models, {T4: 36, L4: 36}, 110),
    "W6c": partial(models, {H100: 16, A100: 16}, 80),
}


def generate(name: str, seed: int) -> Workload:
    rng = random.Random(f"{name} {seed}")
    workload = WORKLOADS[name](rng)
    rng.shuffle(workload.nodes)  # a node's name must say nothing about its size or model
    return workload
