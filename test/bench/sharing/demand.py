"""The sites and pods of the comparison on shared GPUs. Times are in steps of ten minutes."""
import csv
import itertools
import random
from array import array
from pathlib import Path
from typing import NamedTuple

STEP_S, HOUR, DAY = 600, 6, 144
NODE_REPLICAS = 16
NOTEBOOK, SERVICE, JOB = range(3)


class Pod(NamedTuple):
    start: int
    end: int
    team: int
    kind: int


class Workload(NamedTuple):
    seed: int
    teams: int
    nodes: int
    steps: int
    first_counted: int
    pods: list[Pod]
    node_gpus: int = 4

    def on_nodes_of(self, gpus: int) -> Workload:
        """Returns the same pods, teams and GPUs, in nodes of another size."""
        return self._replace(nodes=self.nodes * self.node_gpus // gpus, node_gpus=gpus)

    def encode(self) -> bytes:
        """Returns the input of bench_sharing."""
        pods = sorted(self.pods, key=lambda pod: pod.start)
        return array("i", itertools.chain(self[:-2], [self.node_gpus, len(pods)], *pods)).tobytes()


class Stream(NamedTuple):
    kind: int
    part: float  # It asks for this part of all replica-hours.
    mean_life: int
    sigma: float = 1
    size: int = 1  # So many pods arrive and end together.


NOTEBOOKS, SERVICES, JOBS = Stream(NOTEBOOK, 0.55, 8 * HOUR), Stream(SERVICE, 0.35, 14 * DAY, 0.7), Stream(JOB, 0.1, 9)


class Site(NamedTuple):
    nodes: int
    load: float
    streams: tuple[Stream, ...] = (NOTEBOOKS, SERVICES, JOBS)


SITES = {
    "8x4-70": Site(8, 0.7),
    "16x4-70": Site(16, 0.7),
    "8x4-90": Site(8, 0.9),
    "16x4-90": Site(16, 0.9),
    "three-pods": Site(8, 0.7, (NOTEBOOKS, SERVICES._replace(size=3), JOBS)),
    "long-notebooks": Site(8, 0.7, (NOTEBOOKS._replace(part=0.45), SERVICES._replace(part=0.25), JOBS,
                                    Stream(NOTEBOOK, 0.2, 10 * DAY))),
}
# Each of these has the demand and the GPUs of another site, in nodes of so many GPUs.
SMALL_NODES = {"16x2-70": ("8x4-70", 2), "32x1-70": ("8x4-70", 1), "16x2-90": ("8x4-90", 2), "32x1-90": ("8x4-90", 1)}


def team_weights(rng: random.Random, teams: int, days: int) -> list[list[float]]:
    """Team i has the weight 1/i, times a factor that is drawn again on one day in five."""
    by_day = [[0.0] * teams]
    for _ in range(days):
        by_day.append([weight if weight and rng.random() >= 0.2 else rng.lognormvariate(0, 0.7) / rank
                       for rank, weight in enumerate(by_day[-1], 1)])
    return by_day[1:]


def arrivals(rng: random.Random, stream: Stream, present: float, steps: int) -> list[tuple[float, float]]:
    """Returns the start and end of each pod of a steady state, and then of Poisson arrivals."""
    shift = stream.sigma**2 / 2
    # A running pod's remaining life is a uniform part of a length-biased lifetime.
    spans = [(0.0, stream.mean_life * rng.lognormvariate(shift, stream.sigma) * rng.random()) for _ in range(round(present))]
    by_hour = [0.5 if stream.kind == NOTEBOOK and not 9 <= hour < 18 else 1 for hour in range(24)]
    time, peak_rate = 0.0, present / stream.mean_life * 24 / sum(by_hour)
    while (time := time + rng.expovariate(peak_rate)) < steps:
        if rng.random() < by_hour[int(time % DAY / HOUR)]:
            spans.append((time, time + stream.mean_life * rng.lognormvariate(-shift, stream.sigma)))
    return spans


def pods_of(start: float, end: float, team: int, kind: int, n: int) -> list[Pod]:
    """A pod that starts and ends within one step is left out, so that rounding adds no load."""
    return [Pod(int(start), int(end), team, kind)] * n if int(end) > int(start) else []


def generate(name: str, seed: int, days: int = 98, uncounted_days: int = 42) -> Workload:
    if name in SMALL_NODES:
        original, gpus = SMALL_NODES[name]
        return generate(original, seed, days, uncounted_days).on_nodes_of(gpus)
    site, rng, pods = SITES[name], random.Random(f"{name} {seed}"), []
    teams = site.nodes // 2
    weights = team_weights(rng, teams, days)
    for stream in site.streams:
        present = site.load * site.nodes * NODE_REPLICAS * stream.part / stream.size
        for start, end in arrivals(rng, stream, present, days * DAY):
            pods += pods_of(start, end, rng.choices(range(teams), weights[int(start / DAY)])[0], stream.kind, stream.size)
    rng.shuffle(pods)
    return Workload(seed, teams, site.nodes, days * DAY, uncounted_days * DAY, pods)


def read_trace(directory: Path, seed: int) -> Workload:
    """Each GPU of a job of up to 8 GPUs becomes a pod. The first week does not count, and the rest has 70% load."""
    rng, files, pods = random.Random(seed), sorted(directory.glob("cluster*.csv")), []
    for team, file in enumerate(files):
        for job in csv.DictReader(file.read_text(encoding="utf-8-sig").splitlines()):
            start = int(job["submission_time"]) / STEP_S + rng.random()
            if int(job["num_gpu"]) <= 8:
                pods += pods_of(start, start + int(job["duration"]) / STEP_S, team, JOB, int(job["num_gpu"]))
    first, steps = 7 * DAY, max((pod.start for pod in pods), default=0)
    if steps <= first or len(files) > 16:
        raise ValueError("a trace needs more than a week of jobs, in at most 16 files clusterNN.csv")
    mean = sum(max(0, min(pod.end, steps) - max(pod.start, first)) for pod in pods) / (steps - first)
    rng.shuffle(pods)
    return Workload(seed, len(files), max(len(files), round(mean / 0.7 / NODE_REPLICAS)), steps, first, pods)
