"""A fictional university's cluster for `demo.sh --large`: its nodes, its tenants, and 40 days of invented jobs.

Times are ages, so the cluster is the same on any day.
"""
import dataclasses
import itertools
import random
from collections.abc import Iterator
from datetime import datetime, timedelta
from typing import Any

import make_cluster  # type: ignore[import-not-found]

Object = dict[str, Any]

HISTORY_HOURS = 40 * 24
USER_LABEL = "hub.jupyter.org/username"
STUDENTS = [f"{first}-{last}" for first in "ada ben chen dara eli fay gus hana ivo jun kai lea mia noor omar".split()
            for last in "bkmrst"]
NEARLY_SPENT = "chemistry"  # the tenant whose budget is
PARTS = ["gpu.shared", "mig-1g.10gb", "mig-2g.20gb", "mig-3g.40gb"]
BROKEN_NODE = "gpu-h100-17"


@dataclasses.dataclass
class Tenant:
    title: str
    guaranteed: int  # whole GPUs of its model
    ceiling: int
    whole_gpus: int  # in use now
    jobs: str
    domain: str | None = None
    model: str = "H100"
    parts: tuple[int, ...] = ()  # its guarantees of PARTS

    @property
    def lends(self) -> bool:
        return 0 < self.whole_gpus < self.guaranteed

    def quota(self) -> Object:
        guarantees = {f"gpu/{self.model}": self.guaranteed, **dict(zip(PARTS, self.parts, strict=False))}
        return {"gpuEquivalents": {"ceiling": self.ceiling}} | {
            f"nvidia.com/{unit}": {"guaranteed": count, "lendable": count if self.lends else 0, "ceiling": "unlimited"}
            for unit, count in guarantees.items() if count}


TENANTS = {
    "astronomy": Tenant("Astronomy", 16, 24, 16, "lensing survey-stack transients"),
    "chemistry": Tenant("Computational chemistry", 24, 32, 24, "dft-scan docking force-field"),
    "climate": Tenant("Climate modelling", 32, 48, 16, "downscale ensemble ocean-model", model="H200"),
    "course": Tenant("Deep learning course", 0, 20, 0, "jupyter", parts=(96,)),
    "economics": Tenant("Economics", 0, 20, 0, "agents forecast", parts=(32, 21, 7, 16)),
    "genomics": Tenant("Genomics", 24, 32, 12, "assembly basecall fold"),
    "inference": Tenant("Campus inference service", 0, 48, 0, "chat embed rerank transcribe", parts=(64, 42, 35, 40)),
    "language": Tenant("Language models", 64, 128, 96, "distil pretrain reward sft", "ai-lab"),
    "materials": Tenant("Materials science", 24, 32, 25, "alloy-search phonons"),
    "medical": Tenant("Medical imaging", 0, 20, 0, "ct-denoise segment triage", parts=(32, 21, 14, 8)),
    "neuro": Tenant("Neuroscience", 16, 24, 18, "connectome spike-sort"),
    "physics": Tenant("Particle physics", 48, 64, 16, "jet-tagger lattice unfolding"),
    "robotics": Tenant("Robotics", 24, 48, 32, "grasp policy sim2real", "ai-lab"),
    "speech": Tenant("Speech", 16, 16, 16, "asr codec tts", "ai-lab"),
    "vision": Tenant("Computer vision", 40, 80, 55, "detector diffusion video", "ai-lab", model="H200"),
}

# Tenant, job, pods, resource, units for each pod, hours waited, and whether the pods start together.
PENDING = [
    ("physics", "lattice-large", 3, "gpu", 8, 5.2, True),
    ("physics", "detector-sim", 2, "gpu", 4, 3.1, False),
    ("climate", "reanalysis", 2, "gpu", 8, 4.4, True),
    ("genomics", "fold-batch", 6, "gpu", 2, 2.6, False),
    ("language", "sft-70b", 4, "gpu", 8, 9.5, True),
    ("language", "lr-sweep", 32, "gpu", 2, 7.3, False),
    ("language", "eval-nightly", 8, "gpu", 2, 1.2, False),
    ("vision", "video-pretrain", 2, "gpu", 8, 6.1, True),
    ("vision", "ablation", 24, "gpu", 2, 3.8, False),
    ("vision", "render-views", 5, "gpu", 4, 0.4, False),
    ("robotics", "rollouts", 16, "gpu", 2, 2.2, False),
    ("speech", "asr-finetune", 10, "gpu", 2, 11.0, False),
    ("chemistry", "docking-screen", 12, "gpu", 2, 1.7, False),
    ("neuro", "em-align", 1, "gpu", 4, 0.7, False),
    ("medical", "mri-recon", 9, "mig-3g.40gb", 1, 0.9, False),
]
STUDENTS_WAITING = 14  # each for a second notebook, beyond the student's ceiling


@dataclasses.dataclass
class Job:
    """Its times are hours before now."""

    tenant: str
    name: str
    resource: str
    each: int
    nodes: list[str | None]  # one for each pod; None while it is Pending
    created: float
    started: float | None = None
    ended: float | None = None
    is_group: bool = False
    is_borrowed: bool = False
    student: str | None = None

    def pods(self, now: datetime, is_bound: bool) -> Iterator[Object]:
        for i, node in enumerate(self.nodes):
            pod = make_cluster.pod(self.tenant, self.name if self.student else f"{self.name}-{i}",
                                   None if self.student else ("Job", self.name), now - timedelta(hours=self.created),
                                   {self.resource: self.each}, node_name=node if is_bound else None)
            if self.student:
                pod["metadata"]["labels"][USER_LABEL] = self.student
            if self.is_group:
                pod["metadata"]["labels"]["shikiri.dev/pod-group"] = self.name
                pod["metadata"]["annotations"] = {"shikiri.dev/pod-group-size": str(len(self.nodes))}
            yield pod


def node_names(model: str) -> list[str]:
    return [f"gpu-{model.lower()}-{i + 1:02}" for i in range({"H100": 33, "H200": 9, "A100": 8, "L40S": 10}[model])]


def nodes() -> list[Object]:
    shared = {"gpu.count": "4", "gpu.replicas": "8", "gpu.sharing-strategy": "time-slicing"}
    models = {
        "H100": (make_cluster.gpu_labels("H100", **{"gpu.count": "8"}), {"gpu": 8}),
        "H200": (make_cluster.gpu_labels("H200", **{"gpu.count": "8"}), {"gpu": 8}),
        "A100": (make_cluster.balanced_labels(8), make_cluster.balanced_resources(8)),
        "L40S": (make_cluster.gpu_labels("L40S", **shared), {"gpu.shared": 32}),
    }
    numbers = itertools.count(1)
    return [make_cluster.node(name, next(numbers), model, labels, capacity, {"gpu": 0} if name == BROKEN_NODE else None)
            for model, (labels, capacity) in models.items() for name in node_names(model)]


def documents(budget_hours: int) -> Object:
    specs: dict[str, Object] = {
        name: {"displayName": tenant.title, "namespaces": [name], "trustDomain": tenant.domain or name,
               "quota": tenant.quota()}
        for name, tenant in TENANTS.items()}
    specs[NEARLY_SPENT]["budget"] = {"gpuHours": budget_hours, "period": "month"}
    specs["language"]["budget"] = {"gpuHours": 90_000, "period": "month"}
    specs["course"]["subtenants"] = {"byLabel": USER_LABEL, "default": {
        "quota": {"gpuEquivalents": {"ceiling": "0.25"}}, "budget": {"gpuHours": 20, "period": "week"}}}
    domains = sorted({spec["trustDomain"] for spec in specs.values()})
    return as_list([*(document("TrustDomain", name, {"isolation": "mig"}) for name in domains),
                    *(document("Tenant", name, spec) for name, spec in specs.items())])


def document(kind: str, name: str, spec: Object) -> Object:
    return {"apiVersion": "shikiri.dev/v1", "kind": kind, "metadata": {"name": name}, "spec": spec}


def as_list(items: list[Object]) -> Object:
    return {"apiVersion": "v1", "kind": "List", "items": items}


def snapshot(pods: list[Object]) -> Object:
    namespaces = [make_cluster.cluster_object("v1", "Namespace", name) for name in TENANTS]
    return as_list([*nodes(), *namespaces, *make_cluster.priority_classes(), *pods])


def whole_gpu_jobs(dice: random.Random) -> list[Job]:
    """They fill the nodes but for two GPUs. The borrowers' jobs are the youngest."""
    jobs = []
    for name, tenant in TENANTS.items():
        own = min(tenant.whole_gpus, tenant.guaranteed)
        borrowed = tenant.whole_gpus - own
        for left, ages, is_borrowed in ((own, (16 if borrowed else 6, 70), False), (borrowed, (6, 16), True)):
            while left:
                gpus = dice.choice([size for size in (16, 8, 8, 4, 4, 2) if size <= left] or [1])
                left -= gpus
                age = dice.uniform(*ages)
                jobs.append(Job(name, "", "gpu", min(gpus, 8), [None] * max(1, gpus // 8), age, age,
                                is_group=gpus > 8, is_borrowed=is_borrowed))
    names = [name for name in node_names("H100") + node_names("H200") if name != BROKEN_NODE]
    dice.shuffle(names)
    dice.shuffle(jobs)
    free = {name: 7 if name in ("gpu-h100-01", "gpu-h200-01") else 8 for name in names}
    for job in sorted(jobs, key=lambda job: -job.each):
        of_model = node_names(TENANTS[job.tenant].model)
        for i in range(len(job.nodes)):
            node = job.nodes[i] = next(name for name in names if name in of_model and free[name] >= job.each)
            free[node] -= job.each
    return jobs


def mig_jobs(dice: random.Random) -> Iterator[Job]:
    """One job for each node and profile. They take all of the largest slices."""
    tenants = ["inference", "medical", "inference", "economics", "inference"]
    for i, (node, profile) in enumerate(itertools.product(node_names("A100"), ["1g.10gb", "2g.20gb", "3g.40gb"])):
        pods = {"1g.10gb": dice.randint(5, 12), "2g.20gb": dice.randint(3, 7), "3g.40gb": 8}[profile]
        age = dice.uniform(30, 300)
        yield Job(tenants[i % len(tenants)], "", f"mig-{profile}", 1, [node] * pods, age, age)


def shared_services(dice: random.Random) -> Iterator[Job]:
    for node, tenant in zip(node_names("L40S")[4:], ["inference", "inference", "economics", "medical"], strict=False):
        age = dice.uniform(30, 300)
        yield Job(tenant, "", "gpu.shared", 4, [node] * dice.randint(3, 6), age, age)


def notebooks(dice: random.Random) -> Iterator[Job]:
    """They fill one node after another."""
    used = 0
    for i, student in enumerate(STUDENTS):
        replicas = 2 if i < STUDENTS_WAITING else 1
        age = 30 - i / 3 - dice.random() / 3
        yield Job("course", "", "gpu.shared", replicas, [node_names("L40S")[used // 32]], age, age, student=student)
        used += replicas


def predecessors(job: Job, dice: random.Random) -> Iterator[Job]:
    """The jobs that had the same GPUs before. Those that are borrowed now mostly ran their lenders' jobs."""
    lenders = [name for name, tenant in TENANTS.items() if tenant.lends and tenant.model == TENANTS[job.tenant].model]
    runtime = (4, 60) if job.student else (20, 160) if job.resource == "gpu" else (200, 500)
    pause = (50, 400) if job.student else (0.1, 30)
    ended = job.created + pause[0]
    while ended < HISTORY_HOURS - 1:
        started = min(ended + dice.uniform(*runtime), HISTORY_HOURS)
        tenant = dice.choice([job.tenant, job.tenant, *lenders]) if job.is_borrowed else job.tenant
        yield dataclasses.replace(job, tenant=tenant, created=started, started=started, ended=ended)
        ended = started + dice.uniform(*pause)


def jobs() -> list[Job]:
    """All ended, running and Pending jobs."""
    dice = random.Random(1)
    running = [*whole_gpu_jobs(dice), *mig_jobs(dice), *shared_services(dice), *notebooks(dice)]
    started = running + [earlier for job in running for earlier in predecessors(job, dice)]
    for number, job in enumerate(sorted(started, key=lambda job: -job.created), 1):
        job.name = f"jupyter-{job.student}-{number}" if job.student \
            else f"{dice.choice(TENANTS[job.tenant].jobs.split())}-{number}"
        job.created += dice.expovariate(4 / job.each)
    pending = [Job(tenant, name, resource, each, [None] * pods, hours, is_group=is_group)
               for tenant, name, pods, resource, each, hours, is_group in PENDING]
    pending += [Job("course", f"jupyter-{student}-second", "gpu.shared", 1, [None], dice.uniform(0.05, 0.5),
                    student=student) for student in STUDENTS[:STUDENTS_WAITING]]
    return started + pending
