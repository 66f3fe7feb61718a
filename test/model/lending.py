"""Quotas that are made to fit a cluster, so that one pod decides whether a guarantee can be met.

Random guarantees are mostly far too large or far too small for that.
"""
import copy
import random
from fractions import Fraction

from model import World
from nodes import GPU, PARTS, Node, Pool, parts
from preempt import Place


def free_pools(world: World, tenant: str) -> list[tuple[Node, Pool, int]]:
    """Those that the tenant may use, with their free devices."""
    owner = world.tenancy.member(tenant, "*", {})
    level = world.tenancy.level(owner, None)
    found = [(node, pool, pool.allocatable - world.taken(node.name, pool.resource))
             for node in world.nodes.values() if node.in_service() and world.tenancy.admits(node.node_pool, tenant)
             for pool in node.pools.values()
             if pool.weight and not world.is_closed(node, [pool], owner.domain, level, world.residents(node.name))]
    return [entry for entry in found if entry[2] > 0]


def text(amount: int) -> str:
    millionths = amount * 10**6 // PARTS
    return f"{millionths // 10**6}.{millionths % 10**6:06d}"


class Lending:
    """The part of a case in which one tenant keeps free GPUs, and the others lend, borrow or keep the rest."""

    def fitted_documents(self, dice: random.Random) -> list[dict]:
        documents = copy.deepcopy(self.documents)
        tenants = [d for d in documents if d["kind"] == "Tenant"]
        dice.shuffle(tenants)
        usage = {d["metadata"]["name"]: self.world.used(d["metadata"]["name"], "gpuEquivalents") for d in tenants}
        roles = {max(usage, key=usage.get): "guest"} if len(usage) > 2 else {}
        roles[next(name for name in usage if name not in roles)] = "keeper"
        for tenant in tenants:
            name = tenant["metadata"]["name"]
            role = roles.get(name) or dice.choice(("lender", "lender", "lender", "owner", "guest"))
            tenant["spec"]["quota"] = self.fitted_quota(name, role, dice)
            tenant["spec"]["suspended"] = False
        for document in documents:
            if document["kind"] == "Grant":
                document["spec"]["until"] = "2020-01-01T00:00:00Z"
        return documents

    def fitted_quota(self, tenant: str, role: str, dice: random.Random) -> dict:
        pools = free_pools(self.world, tenant)
        if role == "guest" or not pools:
            return {"gpuEquivalents": {"ceiling": "unlimited"}}
        node, pool, _ = dice.choice(pools)
        unit = dice.choice(("gpuEquivalents", "gpuEquivalents", "gpuEquivalents", f"gpuEquivalents/{node.product}",
                            "computeSlices", pool.resource))
        if pool.resource == GPU and random.Random(f"kind {self.seed} {tenant}").random() < 0.25:
            unit = f"{GPU}/{node.product}/{node.kind}"
        free = sum(n.charge({p.resource: count}).get(unit, 0) for n, p, count in pools)
        device = node.charge({pool.resource: 1})[unit]
        share = dice.choice((1, 1, 1, Fraction(3, 4), Fraction(1, 2)))
        unused = int(free * share) if role == "keeper" else device * dice.choice((1, 2)) + parts(Fraction(1, 1000))
        entry = {"guaranteed": text(self.world.used(tenant, unit) + unused), "ceiling": "unlimited"}
        return {unit: entry | ({"lendable": text(unused)} if role == "lender" else {})}

    def small_pods(self, dice: random.Random) -> list[dict]:
        """A few for each tenant, for devices that it could get."""
        found = []
        for tenant, spaces in self.generator.tenants.items():
            pools = free_pools(self.world, tenant)
            strictest = {"shikiri.dev/isolation": self.world.tenancy.pod_limit(self.world.tenancy.member(tenant, "*", {}))}
            for _, pool, _ in dice.sample(pools, min(3, len(pools))):
                notes = {"shikiri.dev/accept-shared": "true"} | ({} if pool.soft else dice.choice(({}, strictest)))
                pod = self.generator.pod(spaces[0]) | {"status": {"phase": "Pending"}}
                pod["metadata"] |= {"annotations": notes, "creationTimestamp": self.asked[0]["metadata"]["creationTimestamp"]}
                pod["spec"]["priority"] = dice.choice((0, 0, 5000, 950000))
                pod["spec"]["containers"][0]["resources"] = {"limits": {pool.resource: "1"}}
                found.append(pod)
        return found

    def lending_scene(self) -> tuple[list[dict], list[dict]]:
        """Documents and pods. Its own generator makes them the same with and without a daemon."""
        dice = random.Random(f"lending {self.seed}")
        return self.fitted_documents(dice), self.small_pods(dice)

    def lend_some(self) -> None:
        original = self.documents
        documents, pods = self.lending_scene()
        self.apply(documents)
        contested = []
        for pod in pods:
            verdicts = self.ask(pod)
            contested += [(pod, name) for name, v in verdicts.items() if v.is_about_kept][:1]
        for pod, _ in contested[:3]:
            self.ask_preempt(pod, {name: Place(self.world, pod, name) for name in self.world.nodes})
        for pod, name in contested[:3]:  # a bind has no other candidate, so it accepts a last resort
            self.add_pending(pod)
            self.bind(pod, name)
            self.delete(pod["metadata"]["namespace"], pod["metadata"]["name"])
            self.world.release(pod["metadata"]["uid"])
        self.apply(original)
