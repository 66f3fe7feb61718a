"""What kube-scheduler asks the preempt verb: victims by counts, CPU and memory, blind to tenants."""
import time

from model import ROWS, Verdict, World, among
from nodes import Invalid, native_of
from preempt import Cost, Place

SETTLES_S = 4


def has_room(node, rows: list, pod: dict) -> bool:
    return all(sum(getattr(row, r) for row in rows) + native_of(pod["spec"], r) <= getattr(node, r)
               for r in ("cpu", "memory") if native_of(pod["spec"], r))


def fits(place: Place, away: set[str]) -> bool:
    node = place.world.nodes[place.node]
    staying = [row for uid, row in place.here.items() if uid not in away]
    native = has_room(node, staying, place.pod)
    return native and all(sum(row.vector.get(r, 0) for row in staying) + amount <= node.allocatable.get(r, 0)
                          for r, amount in place.a.request.vector.items())


def victims(place: Place) -> list[str] | None:
    """By descending priority; empty when nobody needs to go, None when it would be for nothing."""
    away = {uid for uid, row in place.here.items() if row.priority < place.a.priority}
    if not fits(place, away):
        return None
    for uid in sorted(away, key=place.importance):
        if fits(place, away - {uid}):
            away = away - {uid}
    return sorted(away, key=lambda uid: (-place.here[uid].priority, place.here[uid].started, uid))


def excludes(world: World, pod: dict, name: str) -> str:
    """The code of the scheduler's filter that the node fails, or "". Generated nodes have no taints."""
    node = world.nodes[name]
    here = [row for row in [*world.allocations.values(), *world.plain.values()] if row.node == name]
    if not pod["spec"].get("nodeSelector", {}).items() <= node.own_labels.items():
        return "NodeNotSelected"
    return "" if has_room(node, here, pod) else "InsufficientResources"


def asks_for_other_devices(world: World, pod: dict) -> bool:
    """For an extended resource that a node has and shikiri does not manage. The model does not count those."""
    containers = [*pod["spec"]["containers"], *pod["spec"].get("initContainers", [])]
    return any("/" in name and not world.policy.manages(name) and name in node.offered
               for container in containers for side in container.get("resources", {}).values() for name in side
               for node in world.nodes.values())


def filter_first(world: World, pod: dict, verdicts: dict[str, Verdict]) -> dict[str, Verdict]:
    """The verdicts of a dry run, given those of each node alone."""
    def first(name: str) -> Verdict:
        code = verdicts[name].row > ROWS.index(("NodeUnknown",)) and excludes(world, pod, name)
        return Verdict(name, code, ROWS.index((code,))) if code else verdicts[name]
    return among({name: first(name) for name in verdicts if name in world.nodes})


def could_preempt(world: World, pod: dict) -> set[bool]:
    """The right answers to whether the scheduler and the preempt verb find victims on some node."""
    found = {False}
    for node in world.nodes:
        named = excludes(world, pod, node) != "NodeNotSelected" and victims(Place(world, pod, node))
        if not named:
            continue
        place = Place(world, pod, node, named)
        will_do = place.named_will_do()
        if will_do or place.own_set():
            return {True}
        if will_do is None:
            found.add(True)
    return found


def request(pod: dict, lists: dict[str, list[str]], numbers: dict[str, int],
            whole: dict[str, dict] | None) -> dict:
    """The body in one of its two forms: whole has the pods by UID, where they are sent."""
    def entry(uid: str, node: str) -> dict:
        if whole is None:
            return {"UID": uid}
        found = whole.get(uid) or {"metadata": {"name": "stranger", "namespace": "nowhere", "uid": uid},
                                   "spec": {"containers": [{"name": "main", "image": "x"}]}}
        return found | {"spec": found["spec"] | {"nodeName": node}}
    victims_of = {node: {"Pods": [entry(uid, node) for uid in uids] or None,
                         "NumPDBViolations": numbers[node]} for node, uids in lists.items()}
    return {"Pod": pod, "NodeNameToVictims": victims_of if whole is not None else None,
            "NodeNameToMetaVictims": victims_of if whole is None else None}


class Preempting:
    """The part of a case that calls the verb."""

    def preempt_some(self) -> None:
        for pod in self.contested():
            self.ask_preempt(pod, {name: Place(self.world, pod, name) for name in self.world.nodes})

    def contested(self) -> list[dict]:
        """Pods that could get a place which kube-scheduler would empty for them, and some others."""
        found = []
        for pod in [self.generator.urgent() for _ in range(40)]:
            try:
                places = [Place(self.world, pod, name) for name in self.world.nodes]
            except Invalid:
                continue  # kube-scheduler never sees one
            if self.random.random() < 0.05 or any(
                    victims(p) and p.passes(p.here.keys()) for p in places):
                found.append(pod)
        return found[:12]

    def ask_preempt(self, pod: dict, places: dict[str, Place]) -> None:
        """All nodes that kube-scheduler would offer, and some with other victims."""
        lists = {name: self.some_victims(place) for name, place in places.items()}
        lists = {name: uids for name, uids in lists.items() if uids is not None}
        numbers = {name: places[name].violations(set(uids) & places[name].here.keys())[0]
                   for name, uids in lists.items()}
        pods = {p["metadata"]["uid"]: p for p in [*self.world.items["Pod"], *self.asked]}
        whole = pods if self.random.random() < 0.5 else None
        # A list with only a pod that has gone leaves the choice to the daemon. An empty one says that the node has room.
        sent = {name: uids or ["gone"] for name, uids in lists.items()}
        asked = {name: Place(self.world, pod, name, uids) for name, uids in lists.items()}
        call = request(pod, sent, numbers, whole)
        got = self.daemon.verb("preempt", call)["NodeNameToMetaVictims"]
        # The model has no clock, and the daemon does not preempt at once if a GPU pod has just ended.
        if not got and any(place.fault(None, False, []) for place in asked.values()):
            time.sleep(SETTLES_S)
            got = self.daemon.verb("preempt", call)["NodeNameToMetaVictims"]
        self.check("only nodes that were asked", set(), got.keys() - lists.keys(), pod=pod)
        borrowers_suffice = any(not got[name]["NumPDBViolations"] and not any(p["UID"] in place.guaranteed for p in got[name]["Pods"])
                                for name, place in asked.items() if name in got)
        offers = [place.costs({p["UID"] for p in got[name]["Pods"]}) for name, place in asked.items() if name in got]
        for name, place in asked.items():
            self.compare_victims(place, got.get(name), numbers[name], borrowers_suffice, offers)

    def some_victims(self, place: Place) -> list[str] | None:
        """Mostly the scheduler's own; or some of them, nobody, or somebody who has gone."""
        uids, chance = victims(place), self.random.random()
        if chance < 0.25:
            return []
        if chance < 0.35:
            return [uid for uid in uids or [] if self.random.random() < 0.5]
        if chance < 0.4:
            return [*(uids or []), "00000000-0000-4000-8000-00000000dead"]
        return uids or None

    def compare_victims(self, place: Place, entry: dict | None, number: int, borrowers_suffice: bool, offers: list[list[Cost]]) -> None:
        answer = None if entry is None else [p["UID"] for p in entry["Pods"]]
        fault, context = place.fault(answer, borrowers_suffice, offers), {}
        if fault:
            context = self.context(place.pod, place.node) | {
                "named": sorted(place.named), "answer": entry, "our own": sorted(place.own_set()),
                "here": [f"{uid} {r.owner.tenant} {r.owner.domain} {r.priority} {r.vector} {r.quota_class}"
                         for uid, r in place.here.items()]}
        if self.check("victims", "", fault, **context) and answer is not None:
            least, most = place.violations(set(answer))
            violations = entry["NumPDBViolations"]
            is_echo = set(answer) == place.named and violations == number
            self.check("budget violations", True, is_echo or least <= violations <= most,
                       pod=place.pod, answer=entry, least=least, most=most)
