"""What the packing benchmark measures, and the targets that shikiri's score has to meet."""
from collections.abc import Callable
from statistics import fmean, quantiles
from typing import NamedTuple

from workloads import PRICES, Shape, Workload, gpus_of


class Pod(NamedTuple):
    shape: Shape
    model: str  # empty if the pod never ran
    wait: float
    evictions: int
    empty: int
    freeable: int


def accepted(pods: list[Pod]) -> float:
    return 100 * fmean([bool(p.model) for p in pods], [p.shape.devices * p.shape.slices for p in pods])


def worst_tenant(pods: list[Pod]) -> float:
    return min(accepted([p for p in pods if p.shape.tenant == t]) for t in {p.shape.tenant for p in pods})


def price(pods: list[Pod]) -> float:
    flexible = [p for p in pods if p.model and not p.shape.models]
    return fmean([PRICES[p.model] for p in flexible], [p.shape.devices for p in flexible])


def large(pods: list[Pod]) -> list[Pod]:
    return [p for p in pods if p.shape.devices == 8]


def waits(pods: list[Pod]) -> list[float]:
    """In minutes, if a lifetime of 1 is an hour. Only a pod that fits no empty node never runs."""
    return [60 * p.wait for p in pods if p.model]


class Measure(NamedTuple):
    title: str
    of: Callable[[list[Pod], Workload], float]
    best: Callable[[list[float]], float] = max


ALLOCATED = Measure("GPUs allocated, %",
                    lambda pods, w: 100 * sum(p.shape.devices for p in pods if p.model) / gpus_of(w.nodes))
ACCEPTED = Measure("demand accepted, %", lambda pods, _: accepted(pods))
LARGE = Measure("8-GPU pods placed, %", lambda pods, _: accepted(large(pods)))
PINNED = Measure("pinned demand accepted, %", lambda pods, _: accepted([p for p in pods if p.shape.models]))
WORST = Measure("worst-served tenant, %", lambda pods, _: worst_tenant(pods))
EMPTY = Measure("empty nodes", lambda pods, _: fmean(p.empty for p in pods))
FREEABLE = Measure("nodes that preemption can free", lambda pods, _: fmean(p.freeable for p in pods))
EVICTIONS = Measure("evictions per 8-GPU pod",
                    lambda pods, _: fmean(p.evictions for p in large(pods) if p.model), min)
PRICE = Measure("price per GPU, unpinned pods", lambda pods, _: price(pods), min)
WAIT = Measure("mean wait, min", lambda pods, _: fmean(waits(pods)), min)
WAIT_P99 = Measure("p99 wait, min", lambda pods, _: quantiles(waits(pods), n=100)[-1], min)
WAIT_LARGE = Measure("mean wait of 8-GPU pods, min", lambda pods, _: fmean(waits(large(pods))), min)


class Row(NamedTuple):
    measure: Measure
    ratio: float = 0  # target: the least ratio to the best baseline
    value: float = 0  # target: the worst value


DROP = {
    "W1a": [Row(ALLOCATED, 0.995)],
    "W1b": [Row(ALLOCATED, 1), Row(LARGE, 0.96)],
    "W1c": [Row(ALLOCATED, 1)],
    "W2a": [Row(ACCEPTED, 0.985), Row(LARGE, 0.94)],
    "W2b": [Row(ACCEPTED, 0.975), Row(LARGE, 0.93)],
    "W2c": [Row(ACCEPTED, 0.985), Row(LARGE, 0.93)],
    "W3a": [Row(ACCEPTED, 0.975)],
    "W3b": [Row(ACCEPTED, 0.99), Row(EMPTY, 1.15)],
    "W4a": [Row(ACCEPTED, 1.08), Row(WORST)],
    "W4b": [Row(ACCEPTED, value=94.5), Row(WORST, value=60)],
    "W5a": [Row(LARGE, 1.09), Row(FREEABLE, 1.7), Row(EVICTIONS)],
    "W5b": [Row(LARGE, 1.01), Row(FREEABLE, 1.2), Row(EVICTIONS)],
    "W6a": [Row(ACCEPTED, 1), Row(PINNED, 1.06)],
    "W6b": [Row(ACCEPTED, 1), Row(PINNED, 1), Row(PRICE)],
    "W6c": [Row(ACCEPTED, 0.99), Row(PRICE, value=0.65)],
}
# Workloads whose demand is below capacity, so that a queue can be stable.
QUEUE = {
    "W2a": [Row(WAIT), Row(WAIT_LARGE)],
    "W2b": [Row(WAIT), Row(WAIT_LARGE)],
    "W2c": [Row(WAIT), Row(WAIT_LARGE)],
    "W4b": [Row(WAIT), Row(WAIT_P99)],
    "W6a": [Row(WAIT), Row(WAIT_P99)],
    "W6b": [Row(WAIT), Row(WAIT_P99)],
}
