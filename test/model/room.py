"""Borrowable room, from docs/reference/quota.md: what the other tenants' unlent guarantees leave.

A group is the GPUs of one model in one node pool, on nodes with one kind of nvidia.com/gpu device. Amounts are whole parts.
"""
from collections import Counter, defaultdict
from collections.abc import Callable
from dataclasses import dataclass
from fractions import Fraction
from functools import cache, partial
from typing import Any

from nodes import MUTANT, UNITS, Node, models

Group = tuple[str, str | None, str]
EQUIVALENTS = "gpuEquivalents"
ENDLESS = 1 << 80


@dataclass(frozen=True)
class Unit:
    name: str
    model: str
    pool: str
    kind: str

    @staticmethod
    @cache
    def of(text: str) -> Unit:
        rest, _, pool = text.partition("@")
        words = rest.split("/")
        n = 1 if words[0] in UNITS else 2
        return Unit("/".join(words[:n]), "".join(words[n:n + 1]), pool, "".join(words[n + 1:]))

    @property
    def is_resource(self) -> bool:
        return self.name not in UNITS

    @property
    def narrowness(self) -> int:
        return self.is_resource + bool(self.model) + bool(self.pool) + bool(self.kind)

    def covers(self, group: Group) -> bool:
        return (not self.model or self.model in models(group[0])) and self.pool in ("", group[1]) and self.kind in ("", group[2])

    def lies_within(self, other: Unit) -> bool:
        return other.model in ("", self.model) and other.pool in ("", self.pool) and other.kind in ("", self.kind)

    def is_as_narrow_as(self, other: Unit) -> bool:
        return self.lies_within(other) and (not other.is_resource or self.name == other.name)

    def overlaps(self, wider: Unit) -> bool:
        return self.is_as_narrow_as(wider) if self.is_resource else self.lies_within(wider)


@dataclass(frozen=True)
class Kept:
    tenant: str
    unit: Unit
    amount: int
    ceilings: tuple[tuple[Unit, int], ...]  # of its tenant, with their headroom
    is_unshared: bool


@dataclass(frozen=True)
class Enclosure:
    """Free devices of a group that are in shared pools, or that isolation closes to some tenants."""
    group: Group
    resource: str
    users: frozenset[str]
    is_disguised: bool

    def serves(self, k: Kept) -> bool:
        return (k.tenant in self.users and (not k.unit.is_resource or k.unit.name == self.resource)
                and not (k.is_unshared and self.is_disguised))


Sink = Group | Enclosure


def group_of(sink: Sink) -> Group:
    return sink.group if isinstance(sink, Enclosure) else sink


Ceilings = Callable[[Sink], list[tuple[Any, int]]]  # those that a sink is under, the widest first, with their headroom


class Matching:
    """Gives demands free capacity, and moves earlier ones aside where that helps."""

    def __init__(self, free: dict[Sink, int]) -> None:
        self.free = {sink: max(0, amount) for sink, amount in free.items()}
        self.unserved: list[Any] = []
        self.residual: dict[Any, Counter[Any]] = defaultdict(Counter)

    def paths(self, starts: list[Any]) -> dict[Any, list[tuple[Any, Any]]]:
        """What the demands can reach if earlier ones move, each by the fewest steps."""
        found: dict[Any, list] = {start: [] for start in starts}
        queue = list(found)
        for here in queue:
            for there, left in self.residual[here].items():
                if left > 0 and there not in found:
                    found[there] = [*found[here], (here, there)]
                    queue.append(there)
        return found

    def give(self, reach: list[Any], amount: int, ceilings: Ceilings = lambda _: []) -> int:
        demand, given = object(), 0
        for sink in reach:
            here = demand
            for ceiling, headroom in ceilings(sink):
                self.residual[here][here, ceiling] = max(headroom, self.residual[here][here, ceiling])
                here = (here, ceiling)
            self.residual[here][sink] = ENDLESS
        while given < amount:
            end, steps = next(((sink, path) for sink, path in self.paths([demand]).items() if self.free.get(sink)), (None, []))
            if end is None:
                self.unserved.append(demand)
                break
            moved = min(amount - given, self.free[end], *(self.residual[a][b] for a, b in steps))
            for a, b in steps:
                self.residual[a][b] -= moved
                self.residual[b][a] += moved
            self.free[end] -= moved
            given += moved
        return given

    def wants(self, *sinks: Sink) -> bool:
        """Whether more of one of them would serve a demand better."""
        return not self.paths(self.unserved).keys().isdisjoint(sinks)


class Room:
    """For one tenant, without the hold of the pod with this uid."""

    def __init__(self, world: Any, tenant: str, uid: str) -> None:
        self.world, self.tenant, self.uid = world, tenant, uid
        self.stock: dict[str, Counter[Group]] = defaultdict(Counter)
        self.taken: dict[str, Counter[Group]] = defaultdict(Counter)
        self.borrowed: dict[str, Counter[Group]] = defaultdict(Counter)
        self.held: dict[str, Counter[Group]] = defaultdict(Counter)  # a part of what is taken
        self.for_good: dict[str, Counter[Group]] = defaultdict(Counter)  # the borrowed part that is not reclaimable
        # An autoscaler's template adds no capacity.
        self.nodes = [node for node in world.nodes.values() if node.in_service() and node.name != "template"]
        self.devices: dict[tuple[str, str], list[dict[str, int]]] = defaultdict(list)  # by model and kind
        self.offers = {(node.group, pool.resource, bool(pool.disguised)) for node in self.nodes
                       for pool in node.pools.values() if pool.allocatable and pool.kind != "unknown"}
        self.count_capacity(uid)
        self.kept = self.find_kept()
        self.known: dict[Any, int] = {}

    def count_capacity(self, uid: str) -> None:
        def add(sums: dict[str, Counter[Group]], node: Node, charge: dict[str, int]) -> None:
            for name in charge.keys() & {*UNITS, *node.pools}:
                sums[name][node.group] += charge[name]

        for node in self.nodes:
            for pool in node.pools.values():
                if pool.allocatable and pool.kind != "unknown":
                    self.devices[node.product, node.kind].append(node.charge({pool.resource: pool.allocatable}))
                    add(self.stock, node, self.devices[node.product, node.kind][-1])
            for row in self.world.residents(node.name):
                for name in {*UNITS, *row.vector}:
                    self.taken[name][node.group] += row.charge.get(name, 0)
                    if row.quota_class == "borrowed":
                        self.borrowed[name][node.group] += row.charge.get(name, 0)
                        if not self.world.tenancy.is_reclaimable(row.priority):
                            self.for_good[name][node.group] += row.charge.get(name, 0)
        for row in self.world.allocations.values():
            if row.node not in self.world.nodes or not self.world.nodes[row.node].in_service():
                for name in {*UNITS, *row.vector}:  # capacity that is in use
                    self.stock[name][row.group] += row.charge.get(name, 0)
                    self.taken[name][row.group] += row.charge.get(name, 0)
        for row, _ in self.world.holds.values():
            if row.uid != uid:
                add(self.taken, self.world.nodes[row.node], row.charge)
                add(self.held, self.world.nodes[row.node], row.charge)

    def find_kept(self) -> list[Kept]:
        """Of the other tenants. Also finds the units in which something is kept."""
        kept = [k for other in sorted(self.world.tenancy.quotas) if other != self.tenant and "room" not in MUTANT
                for k in self.kept_by(other, {})]
        own = self.in_order(self.kept_by(self.tenant, {})) if self.in_order(kept) else []
        self.has_unshared = any(k.is_unshared for k in kept + own)
        self.names = {k.unit.name for k in kept + own} | {EQUIVALENTS}
        return self.in_order(kept)

    def kept_by(self, tenant: str, charge: dict[str, int]) -> list[Kept]:
        """Once it has got the charge too."""
        return self.promised_to(tenant, lambda text: charge.get(text, 0) + self.world.used(tenant, text, self.uid), True)

    def promised_to(self, tenant: str, used: Callable[[str], int], lends: bool) -> list[Kept]:
        """A guarantee that disguised replicas could meet is also kept on the unshared devices alone."""
        quota = [(Unit.of(text), text, limit) for text, limit in sorted(self.world.tenancy.quotas.get(tenant, {}).items())]
        ceilings = tuple((unit, limit.ceiling - used(text)) for unit, text, limit in sorted(quota, key=lambda q: q[0].narrowness)
                         if limit.ceiling is not None and unit.narrowness and len(quota) > 1)
        return [Kept(tenant, unit, max(0, limit.guaranteed - lends * limit.lendable - used(text)), ceilings, is_unshared)
                for unit, text, limit in quota if (limit.guaranteed or 0) > lends * limit.lendable
                for is_unshared in sorted({False, self.hides_replicas(unit)})]

    def hides_replicas(self, unit: Unit) -> bool:
        kinds = {disguised for group, resource, disguised in self.offers if resource == unit.name and unit.covers(group)}
        return len(kinds) == 2 and not self.world.policy.allows_disguised

    def resources_of(self, group: Group) -> set[str]:
        return {resource for other, resource, _ in self.offers if other == group}

    def splits_groups(self) -> bool:
        """Whether a ceiling keeps a general guarantee off one of several resources of a group."""
        return any(resource == unit.name and unit.covers(group) and len(self.resources_of(group)) > 1
                   for k in self.kept if not k.unit.is_resource for unit, _ in k.ceilings for group, resource, _ in self.offers)

    def ceilings_over(self, k: Kept, name: str, given: dict[Kept, int], sink: Sink) -> list[tuple[Any, int]]:
        """In the unit of that name, less what the tenant's narrower guarantees have been given under them."""
        group, found = group_of(sink), []
        for unit, headroom in k.ceilings:
            resources = {name} if name not in UNITS else {sink.resource} if isinstance(sink, Enclosure) else self.resources_of(group)
            if k.unit.is_as_narrow_as(unit) or not unit.covers(group) or (unit.is_resource and (
                    resources != {unit.name} or k.unit.name not in (*UNITS, unit.name))):
                continue
            rate = max((Fraction(charge.get(name, 0), charge[unit.name]) for charge in self.devices[group[0], group[2]]
                        if charge.get(unit.name)), default=0)
            within = sum(n for other, n in given.items() if other.tenant == k.tenant and other.unit.is_as_narrow_as(unit))
            found.append((unit, int(max(0, headroom) * rate) - within))
        return found

    def kept_beside(self, charge: dict[str, int]) -> list[Kept]:
        """Of all tenants, beside a new pod of this one."""
        own = [] if "kept-own" in MUTANT else self.kept_by(self.tenant, charge)
        return [k for k in self.in_order(self.kept + own) if k.amount]

    def in_order(self, kept: list[Kept]) -> list[Kept]:
        """Narrow ones first, and of those the ones whose tenant has no other place."""
        tenancy = self.world.tenancy
        kept = [k for k in kept if tenancy.admits(k.unit.pool or None, k.tenant)]
        listed = {tenant for pool in tenancy.node_pools.values() for tenant in pool.get("tenants", [])}
        counts = Counter(k.tenant for k in kept)
        return sorted(kept, key=lambda k: (not k.unit.pool, not k.unit.model, not k.unit.is_resource, not k.unit.kind, not k.is_unshared,
                                           counts[k.tenant] > 1 or k.tenant == self.tenant or bool(k.ceilings)
                                           or (k.tenant in listed and not k.unit.pool)))

    def free(self, name: str, reclaims: bool = False) -> dict[Group, int]:
        return {group: amount - self.taken[name][group] + reclaims * self.borrowed[name][group]
                for group, amount in self.stock[name].items() if amount}

    def reach(self, tenant: str, unit: Unit) -> list[Group]:
        return [group for group in self.free(unit.name)
                if unit.covers(group) and self.world.tenancy.admits(group[1], tenant)]

    def usable(self, k: Kept, name: str) -> tuple[list[Group], Fraction]:
        """The groups that can serve the amount, and the least that it is worth there in another unit."""
        key = (k.tenant, k.unit, k.is_unshared, name)
        if key not in self.known:
            groups = [group for group in self.reach(k.tenant, k.unit)
                      if (self.stock[name][group] or self.stock["computeSlices"][group])
                      and (not k.is_unshared or (group, k.unit.name, False) in self.offers)]
            rates = [Fraction(charge.get(name, 0), charge[k.unit.name]) for model, _, kind in groups
                     for charge in self.devices[model, kind] if charge.get(k.unit.name) and "kept-units" not in MUTANT]
            self.known[key] = [group for group in groups if self.stock[name][group]], min(rates, default=Fraction(0))
        return self.known[key]

    def assign(self, name: str, kept: list[Kept], free: Callable[[str], dict]) -> tuple[Matching, dict[Kept, int]]:
        """The matching in one unit, and how much of each guarantee it serves. free: the capacity in a unit."""
        matching = Matching(free(name))
        given: dict[Kept, int] = {}
        served: dict[Kept, int] = {}
        for k in kept:
            groups, rate = self.usable(k, name)
            reach = groups + [sink for sink in matching.free
                              if isinstance(sink, Enclosure) and sink.group in groups and sink.serves(k)]
            amount = k.amount
            if k.unit.name != name:
                if k.unit.is_resource:  # only the devices that there are
                    amount = self.assign(k.unit.name, kept, free)[1][k] if name in UNITS else 0
                amount = int(amount * rate)
            within = sum(n for other, n in given.items()
                         if other.tenant == k.tenant and other.unit.overlaps(k.unit) and "kept-overlap" not in MUTANT)
            given[k] = matching.give(reach, amount - within, partial(self.ceilings_over, k, name, given))
            served[k] = min(amount, within + given[k])
        return matching, served

    def left(self, name: str, groups: list[Group], kept: list[Kept], reclaims: bool = False) -> int:
        key = (name, tuple(groups), tuple(kept), reclaims)
        if key not in self.known:
            deficit = sum(min(0, self.free(name)[group]) for group in groups)
            matching = self.assign(name, kept, lambda unit: self.free(unit, reclaims))[0]
            self.known[key] = max(0, matching.give(groups, ENDLESS) + deficit)
        return self.known[key]

    def kept_from(self, unit: Unit) -> list[Kept]:
        return [k for k in self.kept
                if self.world.policy.protects_all or (k.unit.name, k.unit.model, k.unit.kind) == (unit.name, unit.model, unit.kind)]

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
        return has_room and (self.assign(name, kept, self.free)[0].wants(group) or any(
            row.owner.tenant in keepers and row.group == group and row.charge.get(name)
            for row, _ in self.world.holds.values()))

    def is_short(self, group: Group, vector: dict[str, int], kept: list[Kept]) -> bool:
        """Whether a tenant that could use such devices keeps more than is free for it."""
        def counts(unit: Unit) -> bool:
            return unit.covers(group) and (not unit.is_resource or unit.name in vector)

        def lacks(k: Kept, name: str) -> bool:
            plenty = self.assign(name, kept, lambda unit: dict.fromkeys(self.free(unit), ENDLESS))[1][k]
            return self.assign(name, kept, self.free)[1][k] < (k.amount if name == k.unit.name else plenty)

        return any(lacks(k, name) for k in kept for name in self.names
                   if counts(k.unit) and not k.is_unshared and self.world.tenancy.admits(group[1], k.tenant)
                   and not any(counts(unit) and headroom <= 0 for unit, headroom in k.ceilings))

    def refuses(self, node: Node, vector: dict[str, int], charge: dict[str, int], within: list[str]) -> bool:
        """within: the guarantees that the pod stays within; none if it borrows."""
        group = node.group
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
        """The promise itself, without any matching: a guarantee that no ceiling confines stays as deliverable."""
        for k in (k for k in self.kept if all(k.unit.is_as_narrow_as(unit) for unit, _ in k.ceilings)):
            free, reach = self.free(k.unit.name), self.reach(k.tenant, k.unit)
            asked = charge.get(k.unit.name, 0)
            if group in reach and 0 < asked <= free[group] and sum(max(0, free[g]) for g in reach) - asked < k.amount:
                return False
        return True

    def takes_guaranteed(self, group: Group, charge: dict[str, int], but: str = "") -> bool:
        """Whether the guarantees, lent or not, need the GPUs. They can count on what reclaim would free."""
        def free(name: str) -> dict[Group, int]:
            return {g: amount - self.for_good[name][g] for g, amount in self.free(name, True).items()}

        def filled(tenant: str, text: str) -> int:
            return sum(row.charge.get(text, 0) for row in self.world.rows_of(tenant, self.uid)
                       if row.quota_class != "borrowed" or row.uid in self.world.holds)

        owed = [k for tenant in sorted(self.world.tenancy.quotas)
                for k in self.promised_to(tenant, partial(filled, tenant), "unreclaimable-lent" in MUTANT)]
        names, owed = {k.unit.name for k in owed} | {EQUIVALENTS}, self.in_order([k for k in owed if k.tenant != but])
        return any(self.assign(name, owed, free)[0].give([group], ENDLESS) < min(charge[name], free(name)[group])
                   for name in names if charge.get(name) and self.stock[name][group])
