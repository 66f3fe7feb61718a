"""Small random sites with one Pending group, and what exhaustive packing says of each. It shares no rule with shikirid's code."""
import itertools
import random
from collections import Counter
from dataclasses import dataclass, field
from typing import Any

import shapes
from live import GPU
from test_usable_guarantees import pod, tenant
from town import band, labelled, listed, tainted

Json = dict[str, Any]
MODELS = {"H100": shapes.H100, "A100": shapes.A100}
# The texts about the group of tenant lab must contain none of these names.
STRANGERS = ("guest", "keeper", "secret")


@dataclass
class Node:
    name: str
    gpus: int
    model: str
    cores: int
    zone: str
    is_tainted: bool = False
    is_private: bool = False
    is_down: bool = False
    lost: int = 0


@dataclass(frozen=True)
class Member:
    gpus: int
    cores: int
    selector: tuple[str, str] | None
    tolerates: bool


@dataclass
class Site:
    nodes: list[Node]
    members: list[Member]
    guaranteed: int
    ceiling: int
    h100_ceiling: int
    may_borrow: bool
    kept: int
    needs_one_zone: bool
    running: list[tuple[str, Node, int]] = field(default_factory=list)

    def left_of_guarantee(self) -> int:
        return self.guaranteed - sum(gpus for owner, _, gpus in self.running if owner == "lab")


def random_member(rng: random.Random) -> Member:
    selectors = [None] * 12 + [("zone", "a"), ("zone", "b"), ("zone", "typo"), (GPU + ".product", shapes.H100)]
    return Member(rng.choice([1, 1, 2, 2, 2, 3, 3, 4, 5]), rng.choice([1] * 8 + [6, 6, 10, 20]), rng.choice(selectors), rng.random() < .4)


def random_site(seed: int) -> Site:
    rng = random.Random(seed)
    nodes = [Node(f"n{i}", rng.choice([4, 4, 6, 8]), rng.choice(list(MODELS)), rng.choice([16, 16, 32]), rng.choice("ab"),
                  is_tainted=rng.random() < .15, is_private=rng.random() < .1, is_down=rng.random() < .1, lost=int(rng.random() < .15))
             for i in range(rng.randint(2, 4))]
    kinds = [random_member(rng) for _ in range(rng.randint(1, 3))]
    members = [kinds[i % len(kinds)] for i in range(rng.randint(2, 5))]
    need = sum(member.gpus for member in members)
    has_kept = rng.random() < .2 and not any(node.is_private or node.is_down or node.lost or node.is_tainted for node in nodes)
    capacity = sum(node.gpus for node in nodes)
    guaranteed = min(capacity, max(1, need + rng.choice([-3, -1, 0, 0, 4])))
    site = Site(nodes, members, guaranteed, rng.choice([99, 99, 99, guaranteed]), rng.choice([99, 99, 99, 2, 4]),
                may_borrow=rng.random() > .15, kept=rng.randint(0, capacity - guaranteed) if has_kept else 0, needs_one_zone=rng.random() < .15)
    for node in nodes:
        own = rng.choice([0, 0, 0, 1])
        site.running += [("lab", node, own)] * own
        site.running += [("guest", node, node.gpus - node.lost - own - rng.choice([0, 0, 0, 2]))] * (rng.random() < .9)
    site.running = [one for one in site.running if one[2] > 0 and not one[1].is_down]
    return site


# --- the truth ---

def suits(node: Node, member: Member, is_repaired: bool) -> bool:
    labels = {("zone", node.zone), (GPU + ".product", MODELS[node.model])}
    return (not node.is_private and (is_repaired or not node.is_down) and (member.tolerates or not node.is_tainted)
            and (member.selector is None or member.selector in labels))


def holds(site: Site, placement: tuple[Node, ...], is_repaired: bool) -> bool:
    gpus: Counter[str] = Counter()
    cores: Counter[str] = Counter()
    for member, node in zip(site.members, placement, strict=True):
        gpus[node.name] += member.gpus
        cores[node.name] += member.cores
    return (all(gpus[node.name] <= node.gpus - (0 if is_repaired else node.lost) and cores[node.name] <= node.cores for node in site.nodes)
            and sum(gpus[node.name] for node in site.nodes if node.model == "H100") <= site.h100_ceiling
            and not (site.needs_one_zone and len({node.zone for node in placement}) > 1))


def fits_empty_site(site: Site, is_repaired: bool) -> bool:
    need = sum(member.gpus for member in site.members)
    borrowable = sum(node.gpus for node in site.nodes) - site.kept if site.may_borrow else 0
    choices = [[node for node in site.nodes if suits(node, member, is_repaired)] for member in site.members]
    return (need <= min(site.ceiling, max(site.guaranteed, borrowable))
            and any(holds(site, placement, is_repaired) for placement in itertools.product(*choices)))


def truth(site: Site) -> str:
    if not fits_empty_site(site, is_repaired=True):
        return "never"
    if not fits_empty_site(site, is_repaired=False):
        return "outage"
    return "borrows" if sum(member.gpus for member in site.members) > site.left_of_guarantee() else "guaranteed"


# --- the site as objects ---

def node_object(node: Node) -> Json:
    one: Json = shapes.node(node.name, {GPU: node.gpus}, shapes.gpu_labels(MODELS[node.model], node.gpus), str(node.cores), {GPU: node.gpus - node.lost})
    labelled(one, zone=node.zone, private="yes" if node.is_private else None)
    if node.is_tainted:
        tainted(one, "special")
    if node.is_down:
        one["status"]["conditions"][0]["status"] = "False"
    return one


def cluster(site: Site) -> list[Json]:
    return [*map(node_object, site.nodes),
            *(pod(owner, f"secret-{i}", gpus, node.name, priority=int(owner == "lab")) for i, (owner, node, gpus) in enumerate(site.running))]


def group(site: Site) -> list[Json]:
    pods = []
    for i, member in enumerate(site.members):
        one = pod("lab", f"train-{i}", member.gpus, group=("train", len(site.members)), nodeSelector=dict([member.selector] if member.selector else []),
                  tolerations=[{"key": "special", "operator": "Exists"}] * member.tolerates)
        one["spec"]["containers"][0]["resources"] = {"limits": {GPU: str(member.gpus), "cpu": str(member.cores)},
                                                     "requests": {GPU: str(member.gpus), "cpu": str(member.cores)}}
        if site.needs_one_zone:
            one["metadata"]["annotations"]["shikiri.dev/pod-group-topology"] = "zone"
        pods.append(one)
    return pods


def documents(site: Site) -> str:
    quota = {"gpuEquivalents": {"guaranteed": site.guaranteed, "lendable": site.guaranteed, "ceiling": site.ceiling},
             f"{GPU}/H100": {"ceiling": site.h100_ceiling}}
    pool = {"apiVersion": "shikiri.dev/v1", "kind": "NodePool", "metadata": {"name": "private"},
            "spec": {"nodeSelector": {"matchLabels": {"private": "yes"}}, "tenants": ["guest"]}}
    text: str = listed(tenant("lab", quota), tenant("guest"), tenant("keeper", {"gpuEquivalents": {"guaranteed": site.kept, "lendable": 0}}),
                       pool, band("jobs", 0, 0, mayBorrow=site.may_borrow))
    return text
