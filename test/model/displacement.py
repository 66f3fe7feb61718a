"""Whether a pod on one node leaves less for what other tenants keep, from src/core/guarantees/README.md.

room.py counts the free capacity of whole groups. Here, free devices serve only the tenants that isolation admits
to them. The kept amounts are matched to them twice: before the pod's arrival and after it.
"""
from collections import Counter
from typing import Any

from nodes import MUTANT, PARTS, UNITS, Node, parts, strictest
from room import Enclosure, Kept, Room, Sink, Unit, group_of

NOTHING, RECLAIMABLE, KEPT, FORBIDDEN = "nothing", "reclaimable", "kept", "forbidden"
STRANGER = ""  # stands for every tenant that keeps nothing

Free = dict[str, tuple[Enclosure, int]]  # a node's free devices, by resource


class Vacancy:
    """The free devices of all nodes, and who may use them."""

    def __init__(self, room: Room, holds: bool = False, reclaims: bool = False) -> None:
        self.room, self.world, self.holds, self.reclaims = room, room.world, holds, reclaims
        tenancy = self.world.tenancy
        owners = {name: tenancy.member(name, "*", {}) for name in tenancy.tenants}  # in a namespace without pods
        levels = {name: tenancy.level(owner, None) for name, owner in owners.items()}
        self.parties = {name: (owners[name].domain, levels[name]) for name in {room.tenant, *(k.tenant for k in room.kept)}
                        if name in owners} | {STRANGER: (STRANGER, strictest(*levels.values()))}
        self.splits_groups = room.splits_groups()
        self.nodes = [(node, self.on(node)) for node in room.nodes]
        self.sums: dict[str, Counter[Sink]] = {}

    def on(self, node: Node, *newcomers: Any) -> Free:
        rows = [row for row in self.world.residents(node.name) if not (self.reclaims and row.quota_class == "borrowed")]
        rows += newcomers
        found: Free = {}
        for resource, pool in node.pools.items():
            count = pool.allocatable - sum(row.vector.get(resource, 0) for row in rows)
            if count > 0 and pool.kind != "unknown":
                users = frozenset(name for name, (domain, level) in self.parties.items()
                                  if "closure" in MUTANT or not self.world.is_closed(node, [pool], domain, level, rows))
                found[resource] = Enclosure(node.group, resource, users, pool.disguised and self.room.has_unshared), count
        return found

    def worth(self, node: Node, free: Free, name: str) -> Counter[Sink]:
        """What is open to all tenants counts for its group. A guarantee for a resource tells shared pools apart."""
        by_resource = self.room.has_unshared or (name in UNITS and (self.splits_groups or not self.room.names <= set(UNITS)))
        sums: Counter[Sink] = Counter()
        for resource, (enclosure, count) in free.items():
            pool = node.pools[resource]
            is_open = len(enclosure.users) == len(self.parties) and not ((pool.soft or self.splits_groups) and by_resource)
            amount = count * PARTS if name == resource else parts(count * (pool.weight or {}).get(name, 0))
            sums[node.group if is_open else enclosure] += amount
        return +sums

    def before(self, name: str) -> Counter[Sink]:
        if name not in self.sums:
            sums: Counter[Sink] = Counter()
            for group, amount in self.room.free(name, self.reclaims).items():
                sums[group] = amount + self.room.held[name][group]
            for node, free in self.nodes:
                for sink, amount in self.worth(node, free, name).items():
                    sums[node.group] -= amount
                    sums[sink] += amount
            self.sums[name] = sums
        return self.sums[name]

    def unheld(self, name: str, sums: Counter[Sink]) -> dict[Sink, int]:
        """A hold takes open capacity first."""
        left = {sink: amount for sink, amount in sums.items() if self.room.stock[name][group_of(sink)]}
        for group, held in self.room.held[name].items() if self.holds else ():
            for sink in sorted((s for s in left if group_of(s) == group), key=lambda s: s != group):
                taken = min(held, max(0, left[sink]))
                left[sink], held = left[sink] - taken, held - taken
        return left


class Trial:
    """One arrival in one vacancy."""

    def __init__(self, vacancy: Vacancy, node: Node, row: Any) -> None:
        self.room = vacancy.room
        old, new = vacancy.on(node), vacancy.on(node, row)
        same = {resource for resource in old if old[resource] == new.get(resource)}
        old, new = ({resource: free[resource] for resource in free if resource not in same} for free in (old, new))
        self.drawn = {name: vacancy.worth(node, old, name) for name in self.room.names}
        self.before, self.after = {}, {}
        for name, drawn in self.drawn.items():
            sums = vacancy.before(name).copy()
            sums.update(dict.fromkeys(drawn, 0))  # those of a template node are new
            self.before[name] = vacancy.unheld(name, sums)
            sums.subtract(drawn)
            sums.update(vacancy.worth(node, new, name))
            self.after[name] = vacancy.unheld(name, sums)

    def is_short(self, kept: list[Kept]) -> bool:
        """Whether an amount that lacks capacity could use what the pod takes or closes."""
        return any(self.room.assign(name, kept, self.before.__getitem__)[0].wants(*drawn)
                   for name, drawn in self.drawn.items() if drawn)

    def loss(self, kept: list[Kept]) -> Counter[str]:
        """By unit, how much less of the amounts can be served afterwards."""
        def served(name: str, free: dict) -> int:
            return sum(self.room.assign(name, kept, free.__getitem__)[1].values())
        return Counter({name: served(name, self.before) - served(name, self.after)
                        for name, drawn in self.drawn.items() if drawn and kept})

    def displaces(self, kept: list[Kept]) -> bool:
        """What the pod's own tenant keeps is served first, and the other tenants get the rest."""
        own = [k for k in kept if k.tenant == self.room.tenant]
        return bool(self.loss(kept) - self.loss(own)) or self.is_short(kept)


class Displacement:
    """For the pods of the room's tenant."""

    def __init__(self, room: Room) -> None:
        self.room = room
        self.vacancies: dict[tuple[bool, bool], Vacancy] = {}

    def trial(self, node: Node, row: Any, holds: bool = False, reclaims: bool = False) -> Trial:
        key = holds and bool(self.room.world.holds), reclaims
        if key not in self.vacancies:
            self.vacancies[key] = Vacancy(self.room, *key)
        return Trial(self.vacancies[key], node, row)

    def of(self, node: Node, row: Any, is_inside: bool, takes_back: bool, opens_within: list[Unit] | None) -> str:
        """opens_within: the kept guarantees by which the pod opens a shared pool. None: it opens none."""
        others = [k for k in self.room.kept if k.amount]
        if not others:
            return NOTHING
        trial, kept = self.trial(node, row, holds=True), self.room.kept_beside(row.charge)
        if not is_inside and trial.displaces(others):
            return KEPT
        if self.room.has_unshared and self.trial(node, row).is_short(kept):
            kept = [k for k in kept if not k.is_unshared]
        if not trial.displaces(kept) or ("lender-short" not in MUTANT and self.trial(node, row).is_short(kept)):
            return NOTHING
        if takes_back and ("lender-few" in MUTANT or not self.trial(node, row, reclaims=True).displaces(kept)):
            return RECLAIMABLE
        if opens_within is None:
            return KEPT
        narrower = [k for k in others if k.unit.is_resource and not any(unit.is_as_narrow_as(k.unit) for unit in opens_within)]
        return FORBIDDEN if self.trial(node, row).displaces(narrower) else KEPT

    def closes_more(self, node: Node, row: Any, plain: Any) -> bool:
        kept = self.room.kept_beside(row.charge)
        return bool(self.trial(node, row, holds=True).loss(kept) - self.trial(node, plain, holds=True).loss(kept))
