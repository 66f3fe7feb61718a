"""Whom a place may cost, and what the preempt verb may answer. See model.py for the rest.

The specification says how victims are found, but leaves open which of two equals goes. So an answer is
judged by what must be true of it, and compared with the model's own only where there are no equals.
"""
import copy
import time
from functools import cached_property
from typing import NamedTuple

from model import Allocation, World, asking
from nodes import MUTANT, matches, native_of
from room import EQUIVALENTS, Room, Unit

SECONDS_OF_TEST = 300  # pods that got their places meanwhile count as equally old


class Cost(NamedTuple):
    """Nodes are compared in this order, before the victims' number and age."""
    violations: int
    has_guaranteed: bool
    priority: int
    displaces: bool


class Place:
    """A node that a pod could get if others went; named are the scheduler's victims there."""

    def __init__(self, world: World, pod: dict, node: str, named: list[str] | tuple = ()):
        self.world, self.pod, self.node, self.tenancy = world, pod, node, world.tenancy
        self.a = asking(pod, world.tenancy)
        self.here = {row.uid: row for row in [*world.allocations.values(), *world.plain.values()]
                     if row.node == node}
        self.named = {uid for uid in named if uid in self.here}
        self.names_strangers = len(self.named) < len(named)
        self.companies = self.find_companies()

    # -- who may be made to pay

    def may_pay(self, row: Allocation) -> bool:
        if row.priority >= self.a.priority or row.is_stuck:
            return False
        if not row.vector:
            return True  # kube-scheduler's affair
        if not self.tenancy.may_lose(row):
            return False
        if row.owner.tenant is not None and row.owner.tenant == self.a.owner.tenant:
            if row.owner.tenant in self.world.paused and any(
                    other.owner.tenant == row.owner.tenant and other.quota_class == "borrowed" for other in self.world.allocations.values()):
                return False
            preempts = self.tenancy.band(self.a.priority)[1].get("preempts")
            return preempts is None or self.tenancy.band(row.priority)[0] in preempts or "pay-same-tenant" in MUTANT
        return (row.quota_class == "borrowed" or not self.world.stated(row.owner, row.charge)
                or "pay-stated" in MUTANT)

    def is_own_guaranteed(self, row: Allocation) -> bool:
        return (row.owner.tenant == self.a.owner.tenant and row.quota_class == "guaranteed"
                and bool(self.world.stated(row.owner, row.charge)))

    @cached_property
    def charge(self) -> dict[str, int]:
        return self.world.nodes[self.node].charge(self.a.request.vector)

    @cached_property
    def would_borrow(self) -> bool:
        """Beyond a guarantee that covers the pod, even without the pods that it outranks."""
        return any(self.world.used_before(self.a, unit) + self.charge[unit] > amount
                   for unit, amount in self.world.stated(self.a.owner, self.charge).items())

    @cached_property
    def guaranteed(self) -> set[str]:
        """The tenant's pods here that would stay guaranteed beside the pod."""
        world = self.world.draft()
        world.allocations = {uid: copy.copy(row) for uid, row in world.allocations.items() if row.owner.tenant == self.a.owner.tenant}
        if self.a.request.vector:
            world.record(self.pod, self.a, self.node, self.charge)
        world.classify()
        return {uid for uid, row in world.allocations.items()
                if uid in self.here and self.is_own_guaranteed(row) and "preempt-borrowers-first" not in MUTANT}

    @cached_property
    def displaced(self) -> set[str]:
        """The tenant's pods here that the pod would push out of the guarantee."""
        return {uid for uid, row in self.here.items()
                if row.vector and self.is_own_guaranteed(row) and "preempt-displaced" not in MUTANT} - self.guaranteed

    def find_companies(self) -> dict[str, set[str]]:
        """By soft pool, all who hold it for other domains: none of them goes alone. Infrastructure shares."""
        if self.a.owner.kind == "infrastructure":
            return {}
        node = self.world.nodes.get(self.node)
        found = {r: {row.uid for row in self.world.holders(self.node, r)
                     if row.owner.domain != self.a.owner.domain}
                 for r, pool in (node.pools.items() if node else ()) if pool.soft}
        return {r: company for r, company in found.items() if company and "whole-pool" not in MUTANT}

    def payers(self) -> set[str]:
        """All who may go at once."""
        away = {uid for uid, row in self.here.items() if self.may_pay(row)}
        may_empty = self.world.policy.preempts_across or "across" in MUTANT
        for _ in self.companies:  # one pod may be in several
            for company in self.companies.values():
                if not (may_empty and company <= away):
                    away -= company
        return away

    # -- what their going gives

    def passes(self, away: set[str]) -> bool:
        return self.node in self.world.nodes and (
            self.world.draft(away).decide(self.pod, [self.node])[self.node].fits)

    def frees_enough(self, away: set[str]) -> bool:
        """As much CPU and memory as the scheduler's victims would free, or as the pod needs."""
        def freed(uids: set[str], resource: str):
            return sum(getattr(self.here[uid], resource) for uid in uids)
        return "freed" in MUTANT or all(
            freed(away, r) >= min(freed(self.named, r), native_of(self.pod["spec"], r))
            for r in ("cpu", "memory"))

    def lacks_other_device(self) -> bool:
        """The pod asks for an extended resource that is no GPU, and that only other nodes have."""
        spec, node = self.pod["spec"], self.world.nodes[self.node]
        return any("/" in name and not self.world.policy.manages(name) and name not in node.offered
                   and str(amount) != "0" and any(name in other.offered for other in self.world.nodes.values())
                   for container in spec["containers"] + spec.get("initContainers", [])
                   for name, amount in container.get("resources", {}).get("limits", {}).items())

    def frees_other_device(self, away: set[str]) -> bool:
        """One of these pods has an extended resource that is no GPU, and that the pod asks for. The model does not count those."""
        def names(pod: dict) -> set[str]:
            return {name for container in pod["spec"]["containers"] for name in container.get("resources", {}).get("limits", {})
                    if "/" in name and not self.world.policy.manages(name)}
        return any(names(pod) & names(self.pod) for pod in self.world.items["Pod"] if pod["metadata"]["uid"] in away)

    def works(self, away: set[str]) -> bool:
        return self.frees_enough(away) and self.passes(away) and not self.lacks_other_device()

    def evicts_excess(self, away: set[str]) -> bool:
        """Above a ceiling, one GPU pod must be enough."""
        return sum(bool(self.here[uid].vector) for uid in away) > 1 and self.world.is_above_ceiling(self.a, self.world.nodes[self.node])

    def pays_shortage(self, away: set[str]) -> bool:
        """A borrower evicts more than it takes, while other tenants lack GPUs that they keep."""
        sizes = sorted(self.here[uid].charge.get(EQUIVALENTS, 0) for uid in away if self.here[uid].vector)
        if len(sizes) < 2 or not self.charge or sum(sizes[1:]) < self.charge[EQUIVALENTS] or "preempt-shortage" in MUTANT:
            return False
        stated = self.world.stated(self.a.owner, self.charge)
        if not (self.would_borrow if stated else self.world.uncovered_class(self.a.owner) == "borrowed"):
            return False
        room = Room(self.world, self.a.owner.tenant, self.a.uid)
        return any(room.is_short(self.world.nodes[self.node].group, self.a.request.vector, room.kept_from(Unit.of(unit)))
                   for unit in stated or [EQUIVALENTS])

    # -- our own set

    def budgets(self, row: Allocation) -> list[dict]:
        return [b for b in self.world.items["PodDisruptionBudget"]
                if b["metadata"]["namespace"] == row.namespace and matches(b["spec"]["selector"], row.labels)]

    def is_spent(self, row: Allocation) -> bool:
        return any(b["status"]["disruptionsAllowed"] <= 0 for b in self.budgets(row))

    def importance(self, uid: str) -> tuple:
        row = self.here[uid]
        key = not self.is_spent(row) or "budget-first" in MUTANT, -row.priority, row.started
        return key[::-1] if "give-back-order" in MUTANT else key

    def tier(self, uid: str) -> int:
        """Pods under a spent budget are spared first, then guaranteed ones. kube-scheduler knows only the former."""
        return 0 if self.is_spent(self.here[uid]) and "budget-first" not in MUTANT else 1 if uid in self.guaranteed else 2

    def rank(self, uid: str) -> tuple:
        """Within a priority, a displaced pod is spared before the ages are compared."""
        *first, last = self.importance(uid)
        return self.tier(uid), first, uid not in self.displaced, last

    def together(self, away: set[str]) -> list[set[str]]:
        """Who can be given back, most important first, with those who stay or go with him."""
        groups = []
        for uid in sorted(away, key=self.rank):
            if uid in self.named and not self.here[uid].vector:
                continue  # may be there for a port or an affinity
            group = {uid}.union(*(c for c in self.companies.values() if uid in c))
            if group not in groups:
                groups.append(group)
        return groups

    def own_set(self) -> set[str]:
        """All go, then whoever needn't is given back. Empty: there is no way, or no need."""
        away = self.payers()
        if not self.works(away):
            return set()
        for group in self.together(away) if "give-back" not in MUTANT else ():
            if self.works(away - group):
                away = away - group
        return set() if self.evicts_excess(away) or self.pays_shortage(away) else away

    def has_equals(self) -> bool:
        """Whether the order in which pods are given back is left open."""
        rows = [self.here[uid] for uid in self.payers()]
        recent = time.time() - SECONDS_OF_TEST
        if self.companies or len({(r.priority, min(r.started, recent)) for r in rows}) < len(rows):
            return True
        return any(self.is_half_spent(b, rows) for row in rows for b in self.budgets(row))

    def is_half_spent(self, budget: dict, rows: list[Allocation]) -> bool:
        """Allows some of them to go and not all: who of them violates it depends on the order."""
        return 0 < budget["status"]["disruptionsAllowed"] < sum(budget in self.budgets(r) for r in rows)

    # -- answers

    def spares_guaranteed(self, away: set[str]) -> bool:
        """Whether these victims include no guaranteed pod and violate no budget."""
        return bool(away) and not away & self.guaranteed and not self.violations(away)[0]

    def named_will_do(self) -> bool | None:
        """Whether the scheduler's own victims are the answer. None: they may be."""
        if not self.named or not self.passes(self.named) or self.evicts_excess(self.named) or self.pays_shortage(self.named) or not all(
                self.may_pay(self.here[uid]) for uid in self.named):
            return False
        if any(self.tier(uid) == 1 or uid in self.displaced for uid in self.named) and self.spares_guaranteed(self.own_set()):
            return False
        touched = {r: c for r, c in self.companies.items() if c & self.named}
        is_whole = all(company <= self.named for company in touched.values())
        if is_whole and (not touched or self.world.policy.preempts_across or "across" in MUTANT):
            return None if self.names_strangers else True
        # For CPU alone, others may go out of a soft pool that the pod doesn't want.
        return False if is_whole and touched.keys() & self.a.request.vector.keys() else None

    def costs(self, away: set[str]) -> list[Cost]:
        """Returns the least and the most that these victims may cost."""
        return [Cost(n, bool(away & self.guaranteed), max(self.here[uid].priority for uid in away), bool(away & self.displaced))
                for n in self.violations(away)]

    def fault(self, answer: list[str] | None, borrowers_suffice: bool, offers: list[list[Cost]]) -> str:
        """What is wrong with the answer for this node; None: the node was left out. borrowers_suffice: on some node of the call.

        offers has the costs of all nodes in the answer.
        """
        will_do = self.named_will_do()
        away = set(answer or (self.named if will_do else self.own_set()))
        if borrowers_suffice and self.guaranteed & away:
            return "a guaranteed pod, though borrowers make room on another node" if answer else ""
        if self.displaced & away:
            if answer and not min(least if least.displaces else most for least, most in offers).displaces:
                return "a displaced pod, though the cheapest node has none"
            if not answer and not min(most if most.displaces else least for least, most in [*offers, self.costs(away)]).displaces:
                return ""
        if answer is not None and will_do is not False and set(answer) == self.named:
            return self.fault_of_order(answer)
        if will_do:
            return "the scheduler's own victims will do"
        own = self.own_set()
        if answer is None:
            return "left out, though others could go" if own and not self.names_strangers else ""
        return self.fault_of_set(set(answer), own) or self.fault_of_order(answer)

    def fault_of_set(self, got: set[str], own: set[str]) -> str:
        if not got or got - self.here.keys():
            return "nobody, or somebody who isn't there"
        if got == own:
            return ""
        if got - self.payers():
            return "somebody who may not be made to pay"
        if any(not self.here[uid].vector for uid in self.named - got):
            return "a victim of the scheduler without GPUs was given back"
        if any(company & got and not company <= got for company in self.companies.values()):
            return "part of another domain's soft pool"
        if self.evicts_excess(got):
            return "several pods, although the tenant is above a ceiling"
        if self.pays_shortage(got):
            return "more than a borrower needs for itself"
        if not self.works(got):
            return "the pod doesn't get its place by this"
        if any(self.works(got - group) and not self.frees_other_device(group) for group in self.together(got)):
            return "somebody who needn't go"
        return "somebody more important than needed" if own and not self.has_equals() else ""

    def fault_of_order(self, answer: list[str]) -> str:
        priorities = [self.here[uid].priority for uid in answer]
        return "" if priorities == sorted(priorities, reverse=True) else "not by descending priority"

    def violations(self, away: set[str]) -> tuple[int, int]:
        """The least and the most that may be said to be covered by a spent budget."""
        rows = [self.here[uid] for uid in away]
        others = [self.here[uid] for uid in self.payers() | away]
        least = sum(self.is_spent(row) for row in rows)
        return least, sum(self.is_spent(row) or any(self.is_half_spent(b, others) for b in self.budgets(row))
                          for row in rows)
