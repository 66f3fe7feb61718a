"""Borrowable room, from docs/concepts/quota.md: what the other tenants' unlent guarantees leave.

A group is the GPUs of one model in one node pool. Amounts are whole parts.
"""
from collections import Counter, defaultdict
from dataclasses import dataclass
from fractions import Fraction
from typing import Any

from nodes import MUTANT, UNITS, Node, models

Group = tuple[str, str | None]
EQUIVALENTS = "gpuEquivalents"
ENDLESS = 1 << 80


@dataclass(frozen=True)
class Unit:
    name: str
    model: str
    pool: str

    @staticmethod
    def of(text: str) -> "Unit":
        rest, _, pool = text.partition("@")
        words = rest.split("/")
        n = 1 if words[0] in UNITS else 2
        return Unit("/".join(words[:n]), "/".join(words[n:]), pool)

    @property
    def is_resource(self) -> bool:
        return self.name not in UNITS

    def covers(self, group: Group) -> bool:
        return (not self.model or self.model in models(group[0])) and self.pool in ("", group[1])

    def lies_within(self, other: "Unit") -> bool:
        return other.model in ("", self.model) and other.pool in ("", self.pool)

    def is_as_narrow_as(self, other: "Unit") -> bool:
        return self.lies_within(other) and (not other.is_resource or self.name == other.name)

    def overlaps(self, wider: "Unit") -> bool:
        return self.is_as_narrow_as(wider) if self.is_resource else self.lies_within(wider)


@dataclass(frozen=True)
class Kept:
    tenant: str
    unit: Unit
    amount: int


class Matching:
    """Gives demands free capacity, and moves earlier ones aside where that helps."""

    def __init__(self, free: dict[Group, int]) -> None:
        self.free = {group: max(0, amount) for group, amount in free.items()}
        self.unserved: list[list[Group]] = []
        self.given: list[tuple[list[Group], Counter[Group]]] = []

    def vacate(self, group: Group, amount: int, seen: set[Group]) -> int:
        """Takes up to amount of the group, along one path."""
        if group in seen:
            return 0
        seen.add(group)
        if self.free[group]:
            amount = min(amount, self.free[group])
            self.free[group] -= amount
            return amount
        for reach, held in self.given:
            for other in reach if held[group] else ():
                if moved := self.vacate(other, min(amount, held[group]), seen):
                    held[group] -= moved
                    held[other] += moved
                    return moved
        return 0

    def give(self, reach: list[Group], amount: int) -> int:
        held: Counter[Group] = Counter()
        for group in reach:
            while held.total() < amount and (got := self.vacate(group, amount - held.total(), set())):
                held[group] += got
        self.given.append((reach, held))
        if held.total() < amount:
            self.unserved.append(reach)
        return held.total()

    def wants(self, group: Group) -> bool:
        """Whether more of the group would serve a demand better."""
        seen: set[Group] = set()
        for other in {other for reach in self.unserved for other in reach}:
            self.vacate(other, 1, seen)
        return group in seen


class Room:
    """For one tenant, without the hold of the pod with this uid."""

    def __init__(self, world: Any, tenant: str, uid: str) -> None:
        self.world, self.tenant = world, tenant
        self.stock: dict[str, Counter[Group]] = defaultdict(Counter)
        self.taken: dict[str, Counter[Group]] = defaultdict(Counter)
        self.borrowed: dict[str, Counter[Group]] = defaultdict(Counter)
        self.devices: dict[str, list[dict[str, int]]] = defaultdict(list)  # by model
        self.count_capacity(uid)
        self.kept = self.find_kept(uid)
        self.known: dict[Any, int] = {}

    def count_capacity(self, uid: str) -> None:
        def add(sums: dict[str, Counter[Group]], node: Node, charge: dict[str, int]) -> None:
            for name in charge.keys() & {*UNITS, *node.pools}:
                sums[name][node.product, node.node_pool] += charge[name]

        for node in self.world.nodes.values():
            if not node.in_service() or node.name == "template":  # an autoscaler's, which adds no capacity
                continue
            for pool in node.pools.values():
                if pool.allocatable and pool.kind != "unknown":
                    self.devices[node.product].append(node.charge({pool.resource: pool.allocatable}))
                    add(self.stock, node, self.devices[node.product][-1])
            for row in self.world.residents(node.name):
                for name in {*UNITS, *row.vector}:
                    self.taken[name][node.product, node.node_pool] += row.charge.get(name, 0)
                    if row.quota_class == "borrowed":
                        self.borrowed[name][node.product, node.node_pool] += row.charge.get(name, 0)
        for row in self.world.allocations.values():
            if row.node not in self.world.nodes or not self.world.nodes[row.node].in_service():
                for name in {*UNITS, *row.vector}:  # capacity that is in use
                    self.stock[name][row.group] += row.charge.get(name, 0)
                    self.taken[name][row.group] += row.charge.get(name, 0)
        for row, _ in self.world.holds.values():
            if row.uid != uid:
                add(self.taken, self.world.nodes[row.node], row.charge)

    def find_kept(self, uid: str) -> list[Kept]:
        """Narrow ones first, and of those the ones whose tenant has no other place."""
        tenancy = self.world.tenancy
        kept = [Kept(other, Unit.of(text), max(0, limit.guaranteed - limit.lendable - self.world.used(other, text, uid)))
                for other, quota in sorted(tenancy.quotas.items()) for text, limit in sorted(quota.items())
                if other != self.tenant and (limit.guaranteed or 0) > limit.lendable and "room" not in MUTANT]
        self.names = {k.unit.name for k in kept} | {EQUIVALENTS}
        kept = [k for k in kept if tenancy.admits(k.unit.pool or None, k.tenant)]
        listed = {tenant for pool in tenancy.node_pools.values() for tenant in pool.get("tenants", [])}
        counts = Counter(k.tenant for k in kept)
        return sorted(kept, key=lambda k: (not k.unit.pool, not k.unit.model, not k.unit.is_resource,
                                           counts[k.tenant] > 1 or (k.tenant in listed and not k.unit.pool)))

    def free(self, name: str, reclaims: bool = False) -> dict[Group, int]:
        return {group: amount - self.taken[name][group] + reclaims * self.borrowed[name][group]
                for group, amount in self.stock[name].items() if amount}

    def reach(self, tenant: str, unit: Unit) -> list[Group]:
        return [group for group in self.free(unit.name)
                if unit.covers(group) and self.world.tenancy.admits(group[1], tenant)]

    def least_worth(self, amount: int, unit: str, name: str, reach: list[Group]) -> int:
        rates = [Fraction(charge.get(name, 0), charge[unit]) for model, _ in reach
                 for charge in self.devices[model] if charge.get(unit)]
        return 0 if "kept-units" in MUTANT else int(amount * min(rates, default=0))

    def assign(self, name: str, kept: list[Kept], reclaims: bool) -> tuple[Matching, dict[Kept, int]]:
        """The matching in one unit, and how much of each guarantee it serves."""
        matching = Matching(self.free(name, reclaims))
        given: dict[Kept, int] = {}
        served: dict[Kept, int] = {}
        for k in kept:
            usable = [group for group in self.reach(k.tenant, k.unit)
                      if group in matching.free or self.stock["computeSlices"][group]]
            reach = [group for group in usable if group in matching.free]
            amount = k.amount
            if k.unit.name != name:
                if k.unit.is_resource:  # only the devices that there are
                    amount = self.assign(k.unit.name, kept, reclaims)[1][k] if name in UNITS else 0
                amount = self.least_worth(amount, k.unit.name, name, usable)
            within = sum(n for other, n in given.items()
                         if other.tenant == k.tenant and other.unit.overlaps(k.unit) and "kept-overlap" not in MUTANT)
            given[k] = matching.give(reach, amount - within)
            served[k] = min(amount, within + given[k])
        return matching, served

    def left(self, name: str, groups: list[Group], kept: list[Kept], reclaims: bool = False) -> int:
        key = (name, tuple(groups), tuple(kept), reclaims)
        if key not in self.known:
            deficit = sum(min(0, self.free(name)[group]) for group in groups)
            self.known[key] = max(0, self.assign(name, kept, reclaims)[0].give(groups, ENDLESS) + deficit)
        return self.known[key]

    def kept_from(self, unit: Unit) -> list[Kept]:
        return [k for k in self.kept
                if self.world.policy.protects_all or (k.unit.name, k.unit.model) == (unit.name, unit.model)]

    def in_unit(self, unit: Unit) -> int:
        return self.left(unit.name, self.reach(self.tenant, unit), self.kept_from(unit))

    def in_pool(self, unit: Unit, pool: str | None) -> int:
        groups = [group for group in self.reach(self.tenant, unit) if group[1] == pool]
        return self.left(unit.name, groups, self.kept_from(unit))

    def takes_kept(self, name: str, group: Group, asked: int, kept: list[Kept], has_room: bool) -> bool:
        """If the group lacks free capacity anyway, a node without room has another reason."""
        if not self.stock[name][group] or self.left(name, [group], kept) >= asked:
            return False
        if self.left(name, [group], kept) < self.free(name)[group] and asked <= self.stock[name][group]:
            return True
        keepers = {k.tenant for k in self.kept}
        return has_room and (self.assign(name, kept, False)[0].wants(group) or any(
            row.owner.tenant in keepers and row.group == group and row.charge.get(name)
            for row, _ in self.world.holds.values()))

    def refuses(self, node: Node, vector: dict[str, int], charge: dict[str, int], within: list[str]) -> bool:
        """within: the guarantees that the pod stays within; none if it borrows."""
        group = (node.product, node.node_pool)
        kept = [k for k in self.kept if not any(Unit.of(text).is_as_narrow_as(k.unit) for text in within)]
        if "kept" in MUTANT or (within and "kept-narrow" in MUTANT):
            return False
        has_room = all(n <= node.pools[resource].allocatable - self.world.taken(node.name, resource)
                       for resource, n in vector.items())
        if not any(self.takes_kept(name, group, charge.get(name, 0), kept, has_room) for name in self.names):
            assert within or MUTANT or self.spares_each(group, charge), "a borrower takes what a tenant keeps"
            return False
        return "kept-elsewhere" in MUTANT or all(
            charge[text] <= self.left(unit.name, self.reach(self.tenant, unit), kept, True)
            for text, unit in ((text, Unit.of(text)) for text in within))

    def spares_each(self, group: Group, charge: dict[str, int]) -> bool:
        """The promise itself, without any matching: each guarantee is as deliverable afterwards as before."""
        for k in self.kept:
            free, reach = self.free(k.unit.name), self.reach(k.tenant, k.unit)
            asked = charge.get(k.unit.name, 0)
            if group in reach and 0 < asked <= free[group] and sum(max(0, free[g]) for g in reach) - asked < k.amount:
                return False
        return True
