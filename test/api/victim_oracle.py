"""Small random clusters with one Pending job, and its right victims, found by trying every set of pods.

The rules are those of "Eviction" in docs/guide/queue.md and of docs/reference/pod-groups.md.
"""
import itertools
import random
from dataclasses import dataclass, field, replace

BANDS = {0: "batch", 10: "training", 20: "training", 30: "interactive"}
OWN, TENANTS = "a", ("a", "b", "c")


@dataclass(frozen=True)
class Pod:
    name: str
    tenant: str
    user: int
    gpus: int
    priority: int
    node: int | None = None
    group: str | None = None
    has_pdb: bool = False

    @property
    def namespace(self):
        return f"{self.tenant}{self.user}"


@dataclass
class Scene:
    nodes: list
    running: list = field(default_factory=list)  # the oldest first
    job: list = field(default_factory=list)  # like pods of the tenant OWN
    guaranteed: dict = field(default_factory=dict)
    lendable: dict = field(default_factory=dict)
    ceiling: int = 1000
    user_ceiling: int = 1000
    grant: int = 0  # of the ceiling
    has_expired: bool = False
    preempts: list | None = None  # of the job's band
    unreclaimable: str | None = None
    disruptions: int = 0  # that each namespace's PodDisruptionBudget allows
    moved: str | None = None  # this tenant has just got its pods, so it is paused if it borrows
    borrowed: set = field(default_factory=set)  # names, as `get allocations` shows them


def gpus(pods, **having):
    return sum(pod.gpus for pod in pods if all(getattr(pod, key) == value for key, value in having.items()))


def draw_pods(dice, scene):
    own_share, pdb_share, group_share = dice.choice([0.1, 0.6, 0.9]), dice.choice([0, 0, 0.5]), dice.choice([0, 0, 0.4])
    usable = range(len(scene.nodes) - dice.choice([0, 1]))
    for i in range(dice.randint(5, 10)):
        pod = Pod(f"r{i}", OWN if dice.random() < own_share else dice.choice("bbc"), dice.randrange(2),
                  dice.choice([1, 1, 2, 2, 3, 4]), dice.choice([0, 0, 10, 10, 20, 30]), has_pdb=dice.random() < pdb_share)
        roomy = [node for node in usable if gpus(scene.running, node=node) + pod.gpus <= scene.nodes[node]]
        if not roomy:
            continue
        if scene.running and dice.random() < group_share:
            last = scene.running[-1] = replace(scene.running[-1], group=scene.running[-1].group or f"g{i}")
            pod = replace(last, name=pod.name, gpus=pod.gpus)
        scene.running.append(replace(pod, node=dice.choice(roomy)))


def draw_quotas(dice, scene):
    """The guarantees fit in the cluster, and what tenants keep is free."""
    used, asked = gpus(scene.running, tenant=OWN), gpus(scene.job)
    left, free = sum(scene.nodes), sum(scene.nodes) - gpus(scene.running)
    for tenant in TENANTS:
        uses = gpus(scene.running, tenant=tenant)
        wish = dice.choice([0, uses // 2, uses + asked, uses + asked] if tenant == OWN else [0, 0, uses // 2, uses + free])
        scene.guaranteed[tenant] = min(left, wish)
        unused = max(0, scene.guaranteed[tenant] - uses)
        keeps = 0 if tenant == OWN else dice.randint(0, min(free, unused))
        scene.lendable[tenant] = unused - keeps if keeps else scene.guaranteed[tenant]
        left, free = left - scene.guaranteed[tenant], free - keeps
    if used > asked and dice.random() < 0.75:
        scene.ceiling = max(asked, used + dice.choice([-3, -1, 0, 0, asked - 1, asked // 2]))
        scene.grant, scene.has_expired = dice.choice([(0, False), (1, False), (8, True)])
    if dice.random() < 0.3:
        scene.user_ceiling = max(asked, gpus(scene.running, namespace=scene.job[0].namespace) + dice.choice([-2, -1, 0, 0, 1]))


def spread(dice, scene):
    """The job needs the quota of pods on several nodes, and the last node is empty."""
    scene.nodes, scene.job = [4] * 4, [replace(pod, gpus=4, priority=30) for pod in scene.job]
    scene.running = [Pod(f"r{i}", OWN, dice.choice([0, 0, 1]), dice.randint(1, 1 + i % 2), dice.choice([0, 10, 20]), node=i % 3)
                     for i in range(6)]


def draw(seed):
    """A scene whose job cannot start as it is."""
    dice = random.Random(seed)
    while True:
        scene = Scene([dice.choice([4, 4, 6]) for _ in range(dice.randint(2, 4))], disruptions=dice.randrange(3),
                      preempts=dice.choice([None, None, None, None, [], ["batch"], ["training"]]),
                      unreclaimable=dice.choice([None] * 12 + ["batch", "training"]))
        pod = Pod("p0", OWN, 0, dice.choice([1, 2, 3, 4]), dice.choice([10, 20, 30, 30]))
        scene.job = [pod] if dice.random() < 0.8 else [replace(pod, name=name, group="job") for name in ("p0", "p1")]
        (draw_pods if seed % 5 else spread)(dice, scene)
        draw_quotas(dice, scene)
        if not starts(scene, ()):
            has_both_classes = 0 < scene.guaranteed[OWN] < gpus(scene.running, tenant=OWN)
            scene.moved = dice.choice([None, OWN] if has_both_classes else [None] * 10 + [OWN, "b"])
            return scene


def headroom(scene, pods):
    ceiling = scene.ceiling + (0 if scene.has_expired else scene.grant)
    return min(ceiling - gpus(pods, tenant=OWN), scene.user_ceiling - gpus(pods, namespace=scene.job[0].namespace))


def starts(scene, victims, nodes=None):
    """Whether the job can start without the victims, on any of those nodes."""
    rest = [pod for pod in scene.running if pod not in victims]
    kept = sum(max(0, scene.guaranteed[other] - scene.lendable[other] - gpus(rest, tenant=other)) for other in TENANTS[1:])
    slots = sum((scene.nodes[node] - gpus(rest, node=node)) // scene.job[0].gpus for node in nodes or range(len(scene.nodes)))
    return slots >= len(scene.job) and gpus(scene.job) <= min(headroom(scene, rest), sum(scene.nodes) - gpus(rest) - kept)


def is_entitled(scene):
    pods = scene.running + scene.job
    return gpus(pods, tenant=OWN) <= scene.guaranteed[OWN] and gpus(pods, namespace=scene.job[0].namespace) <= scene.user_ceiling


def is_paused(scene, pod):
    spared_with = [other for other in scene.running if other.tenant == OWN] if pod.tenant == OWN else [pod]
    return pod.tenant == scene.moved and any(other.name in scene.borrowed for other in spared_with)


def fits_guarantee(scene, pod):
    """Whether it is within the guarantee of OWN once the job's first pod runs too."""
    order = sorted((other for other in scene.running + scene.job[:1] if other.tenant == OWN), key=lambda other: -other.priority)
    return pod in order and gpus(order[:order.index(pod) + 1]) <= scene.guaranteed[OWN]


def is_eligible(scene, pod, by_reclaim=True):
    is_lower, is_borrowed = pod.priority < scene.job[0].priority, pod.name in scene.borrowed
    if BANDS[pod.priority] == scene.unreclaimable or is_paused(scene, pod):
        return False
    if pod.tenant == OWN and scene.preempts is not None and BANDS[pod.priority] not in scene.preempts:
        return False
    return (is_lower and (pod.tenant == OWN or is_borrowed)) or (by_reclaim and is_borrowed and is_entitled(scene))


def evicts_excess(scene, victims):
    """Above a ceiling, one pod must be enough for the job's first pod."""
    if not victims or headroom(scene, scene.running) >= 0:
        return False
    if len(scene.job) == 1:
        return len(victims) > 1 or any(pod.group for pod in victims)
    return not any(starts(replace(scene, job=scene.job[:1]), [pod]) for pod in scene.running)


def broken_rule(scene, victims):
    """Why reclaim may not evict this set for the job, or None."""
    for pod in victims:
        members = [other for other in scene.running if pod.group and other.group == pod.group]
        if not is_eligible(scene, pod):
            return "ineligible"
        if all(is_eligible(scene, other) for other in members) and not victims.issuperset(members):
            return "part of a group"
        if sum(other.has_pdb for other in victims if other.namespace == pod.namespace) > scene.disruptions:
            return "PodDisruptionBudget"
    if evicts_excess(scene, victims):
        return "above the ceiling"
    return None if starts(scene, victims) else "in vain"


def allowed_sets(scene):
    every = (frozenset(pods) for n in range(1, len(scene.running) + 1) for pods in itertools.combinations(scene.running, n))
    return [victims for victims in every if not broken_rule(scene, victims)]


def cost(scene, victims):
    return (any(fits_guarantee(scene, pod) for pod in victims), sum(bool(pod.group) for pod in victims),
            max(pod.priority for pod in victims), len(victims))


def is_promised(scene, victims):
    """Whether reclaim must find this set or one that costs no more. See "Limits of eviction" for the others."""
    if len(scene.job) > 1 or any(pod.group or pod.has_pdb for pod in victims):
        return False
    if scene.preempts == [] and not is_entitled(scene):
        return False
    nodes = {pod.node for pod in victims}
    is_at_ceiling = headroom(scene, scene.running) < gpus(scene.job)
    return (len(nodes) == 1 and starts(scene, victims, nodes)) or (is_at_ceiling and all(pod.tenant == OWN for pod in victims))


def judge(scene, victims, renamed):
    """What is wrong with reclaim's victims, and those under other node names; or None."""
    allowed = allowed_sets(scene)
    promised = [cost(scene, other) for other in allowed if is_promised(scene, other)]
    for chosen in (victims, renamed):
        if chosen and chosen not in allowed:
            return broken_rule(scene, chosen)
        if any(other < chosen for other in allowed):
            return "a victim can be spared"
    if bool(victims) != bool(renamed) or (victims and cost(scene, victims) != cost(scene, renamed)):
        return "node names decide"
    if promised and not victims:
        return "no plan"
    if not promised or min(promised) >= cost(scene, victims):
        return None
    return "fewer victims would do" if min(promised)[:-1] == cost(scene, victims)[:-1] else "cheaper victims would do"


def proposals(scene):
    """kube-scheduler's victims on each node that lacks room: it spares the most important pods that it can."""
    pod, found = scene.job[0], {}
    for node, size in enumerate(scene.nodes):
        lower = [other for other in scene.running if other.node == node and other.priority < pod.priority]
        spare = size - gpus(scene.running, node=node) + gpus(lower) - pod.gpus
        for other in sorted(lower, key=lambda other: -other.priority) if spare >= 0 else ():
            if other.gpus <= spare:
                spare -= other.gpus
            else:
                found.setdefault(node, []).append(other)
    return found


def judge_preemption(scene, node, victims):
    if not all(is_eligible(scene, pod, by_reclaim=False) for pod in victims):
        return "preemption: ineligible"
    if evicts_excess(scene, victims):
        return "preemption: above the ceiling"
    return None if starts(scene, victims, [node]) else "preemption: in vain"
