"""Seeded random changes of documents have one result through the API, a file and custom resources."""
import contextlib
import copy
import os
import random
import re
import signal
import time

import pytest
import yaml

import live
import shapes
from fakeapi import FakeApi
from fakeapi.store import CUSTOM_KINDS
from harness import API
from live import GPU, SHARED, eventually
from test_live_resources import ON, install_crd, resource

SEEDS = range(40 if os.environ.get("SHIKIRI_TEST_FULL") == "1" else 3)
STEPS = 12
PLURALS = {kind: plural for plural, kind in CUSTOM_KINDS.items()}
NAMESPACES = [f"ns-{i}" for i in range(5)]
USERS = ["mia", "tom"]
ALLOCATION = ("tenant", "subtenant", "trustDomain", "quotaClass", "nodePool", "node")


class Documents:
    """The wanted documents, as {(kind, name): spec}, and the random changes of them."""

    def __init__(self, rng):
        self.rng, self.specs, self.n_names = rng, {}, 0
        self.specs["Tenant", self.name()] = {"namespaces": NAMESPACES[:2], "quota": self.quota()}
        self.specs["Tenant", self.name()] = {"namespaces": NAMESPACES[2:4], "quota": self.quota()}
        self.specs["Tenant", self.name()] = {"namespaceSelector": {"matchLabels": {"shikiri.dev/team": NAMESPACES[4]}}}

    def name(self):
        self.n_names += 1
        return f"d{self.n_names}"

    def names(self, kind):
        return [name for its_kind, name in self.specs if its_kind == kind]

    def tenant(self):
        name = self.rng.choice(self.names("Tenant"))
        return name, self.specs["Tenant", name]

    def quota(self):
        guaranteed = self.rng.choice([0, 1, 2, 4, 400])
        return {"gpuEquivalents": {"guaranteed": guaranteed, "lendable": self.rng.choice([0, guaranteed]),
                                   "ceiling": guaranteed + self.rng.choice([0, 2, 4])}}

    def change_quota(self):
        self.tenant()[1]["quota"] = self.quota()

    def change_subtenants(self):
        _, spec = self.tenant()
        division = self.rng.choice([None, {"by": "namespace"}, {"byLabel": "user"}, {"byLabel": "project"}])
        spec.pop("subtenants", None)
        if division:
            spec["subtenants"] = {**division, "default": {"quota": {"gpuEquivalents": {"ceiling": self.rng.randint(1, 3)}}},
                                  "overrides": {self.rng.choice(USERS + NAMESPACES): {"quota": {"memoryGiB": {"ceiling": 160}}}}}

    def follow(self, old, new):
        for (kind, _), spec in self.specs.items():
            if kind == "Grant" and spec["tenant"] == old:
                spec["tenant"] = new
            if kind == "NodePool":
                spec["tenants"] = sorted({new if name == old else name for name in spec["tenants"]})

    def rename(self):
        old, new = self.tenant()[0], self.name()
        self.specs["Tenant", new] = self.specs.pop(("Tenant", old))
        self.follow(old, new)

    def two_tenants(self):
        names = [name for name in self.names("Tenant") if self.specs["Tenant", name].get("namespaces")]
        return self.rng.sample(names, 2) if len(names) > 1 else (None, None)

    def merge(self):
        old, new = self.two_tenants()
        if old:
            self.specs["Tenant", new]["namespaces"] += self.specs.pop(("Tenant", old))["namespaces"]
            self.follow(old, new)

    def move(self):
        giver, taker = self.two_tenants()
        if giver:
            self.specs["Tenant", taker]["namespaces"].append(self.specs["Tenant", giver]["namespaces"].pop())

    def split(self):
        name, spec = self.tenant()
        if len(spec.get("namespaces", [])) > 1:
            del self.specs["Tenant", name]
            for namespaces in (spec["namespaces"][:1], spec["namespaces"][1:]):
                self.specs["Tenant", self.name()] = {**copy.deepcopy(spec), "namespaces": namespaces}

    def toggle(self, kind, spec):
        """Creates, changes or deletes the one document of that kind."""
        names = self.names(kind)
        if names and self.rng.random() < 0.5:
            del self.specs[kind, names[0]]
        else:
            self.specs[kind, names[0] if names else self.name()] = spec

    def change_grant(self):
        self.toggle("Grant", {"tenant": self.tenant()[0], "unit": "gpuEquivalents", "guaranteed": self.rng.randint(1, 3),
                              "until": self.rng.choice(["2020-01-01T00:00:00Z", "2099-01-01T00:00:00Z"]), "reason": "test"})

    def change_pool(self):
        self.toggle("NodePool", {"nodeSelector": {"matchLabels": {"pool": self.rng.choice(["lab", "typo"])}},
                                 "tenants": [self.tenant()[0]]})

    def change(self):
        change = self.rng.choice([self.change_quota, *[self.change_subtenants] * 4, self.rename, self.rename, self.merge,
                                  self.move, self.split, self.change_grant, self.change_pool])
        change()
        return change.__name__


def as_yaml(specs):
    return yaml.safe_dump_all([resource(name, kind, **copy.deepcopy(spec)) for (kind, name), spec in specs.items()])


class Route:
    """A cluster and its daemon. send() puts the documents in force, perhaps across a restart."""

    def __init__(self, world, rng, specs):
        self.world, self.rng, self.specs = world, rng, copy.deepcopy(specs)
        world.api.create_all([shapes.namespace(name, **{"shikiri.dev/team": name}) for name in NAMESPACES])
        world.api.change("nodes", "cards-c", lambda node: node["metadata"]["labels"].update(pool="lab"))
        self.daemon = self.start()

    def get(self, path):
        answer = self.daemon.admin.get(API + path)
        assert answer.status == 200, answer
        return answer.json()

    def run(self, name, namespace, labels, resources, node):
        """The code with which bind refuses the pod, or ""."""
        self.world.aside(name, resources, ns=namespace)
        pod = self.world.api.change("pods", name, lambda value: value["metadata"].update(labels=labels), namespace)
        self.world.seen(self.daemon)
        code = self.daemon.bind(pod, node)
        if code:
            self.world.api.remove("pods", name, namespace)
            self.world.seen(self.daemon)
        return code

    def usage(self, to):
        return self.get(f"/usage?from=2020-01-01&to={to}&by=tenant,subtenant,class")["items"]

    def verdicts(self):
        """All probes have one UID, so that none leaves a hold against the next."""
        found = {}
        for namespace in NAMESPACES:
            for user, resources in zip(USERS, ({GPU: 2}, {SHARED: 1}), strict=True):
                probe = shapes.pod("probe", resources, namespace, uid="probe")
                probe["metadata"]["labels"] = {"user": user, "project": user}
                found[namespace, user] = self.daemon.verdicts(probe)
        return found

    def observe(self):
        return {
            "documents": self.get("/export")["items"],
            "allocations": {item["name"]: {key: item.get(key) for key in ALLOCATION} for item in self.get("/allocations")["items"]},
            "used": {item["metadata"]["name"]: item["status"].get("gpuEquivalents") for item in self.get("/quotas")["items"]},
            "subtenants": {(item["tenant"], item["subtenant"]): item["status"]["used"] for item in self.get("/subtenants")["items"]
                           if item["status"]["allocations"]},
            "filter": self.verdicts(),
            # Each daemon gets an edit at its own time, from which its pause of evictions counts.
            "warnings": {key: re.sub(r"evicted from \S+", "", str(value)) for key, value in self.get("/warnings").items() if value},
        }


class Api(Route):
    def start(self):
        daemon = self.world.start(documents=None)
        daemon.apply(as_yaml(self.specs))
        return daemon

    def send(self, specs):
        answer = self.daemon.admin.post(f"{API}/apply?prune=true", as_yaml(specs), "application/yaml")
        assert answer.status == 200, answer
        if self.rng.random() < 0.3:
            self.daemon.restart()


class File(Route):
    def start(self):
        return self.world.start(documents=as_yaml(self.specs))

    def send(self, specs):
        """A file deletes only a tenant that others replace, so the API deletes the rest."""
        for kind, name in self.specs.keys() - specs.keys():
            spec = self.specs[kind, name]
            if not spec.get("namespaces") and not spec.get("namespaceSelector"):
                path = f"{API}/{'node-pools' if kind == 'NodePool' else PLURALS[kind]}/{name}"
                assert self.daemon.admin.request("DELETE", path, headers={"If-Match": "*"}).status == 200
        (self.daemon.directory / "apply.yaml").write_text(as_yaml(specs))
        if self.rng.random() < 0.7:
            self.daemon.restart()
        else:
            self.daemon.process.send_signal(signal.SIGHUP)


class Resources(Route):
    def start(self):
        for plural in CUSTOM_KINDS:
            install_crd(self.world, plural)
        for key, spec in self.specs.items():
            self.write(key, None, spec)
        return self.world.start(documents=None, args=ON)

    def write(self, key, old, new):
        def edit(value):
            value["spec"] = copy.deepcopy(new)
            value["metadata"]["generation"] += 1

        kind, name = key
        if old is None:
            self.world.api.create(resource(name, kind, {"generation": 1}, **copy.deepcopy(new)))
        elif new is None:
            self.world.api.remove(PLURALS[kind], name)
        elif new != old:
            self.world.api.change(PLURALS[kind], name, edit)

    def send(self, specs):
        keys = sorted({*self.specs, *specs})
        self.rng.shuffle(keys)
        is_down = self.rng.random() < 0.4
        if is_down:
            self.daemon.stop()
        for key in keys:
            self.write(key, self.specs.get(key), specs.get(key))
        if is_down:
            self.daemon.start()

    def conditions(self):
        """The messages of the conditions Warning."""
        return " ".join(condition["message"] for kind, name in self.specs
                        for condition in self.world.api.get(PLURALS[kind], name).get("status", {}).get("conditions", [])
                        if condition["type"] == "Warning")


def differences(wanted, route):
    seen = route.observe()
    return {key: (wanted[key], seen[key]) for key in wanted if wanted[key] != seen[key]}


def assert_agreement(routes, history):
    wanted = routes[0].observe()
    tenants = {item["metadata"]["name"] for item in wanted["documents"] if item["kind"] == "Tenant"}
    assert {allocation["tenant"] for allocation in wanted["allocations"].values()} <= tenants, history
    for route in routes[1:]:
        eventually(lambda route=route: not differences(wanted, route),
                   lambda route=route: f"{type(route).__name__} after {history}: {differences(wanted, route)}")


def start_pod(routes, rng, name):
    resources, node = rng.choice([*[({GPU: 1}, node) for node in ("cards-a", "cards-b", "cards-c")], ({SHARED: 1}, "soft")])
    pod = (name, rng.choice(NAMESPACES), {"user": rng.choice(USERS), "project": rng.choice(USERS)}, resources, node)
    assert len({route.run(*pod) for route in routes}) == 1, pod


@pytest.mark.parametrize("seed", SEEDS)
def test_every_route_has_the_same_result(tmp_path, seed):
    rng = random.Random(seed)
    documents, routes, history = Documents(rng), [], []
    with contextlib.ExitStack() as stack:
        for kind in (Api, File, Resources):
            (tmp_path / kind.__name__).mkdir()
            world = live.World(tmp_path / kind.__name__, stack.enter_context(FakeApi()))
            stack.callback(world.close)
            routes.append(kind(world, random.Random(rng.random()), documents.specs))
        for i in range(6):
            start_pod(routes, rng, f"first-{i}")
        for step in range(STEPS):
            now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 1))
            past = [route.usage(now) for route in routes]
            history.append(documents.change())
            for route in routes:
                route.send(documents.specs)
                route.specs = copy.deepcopy(documents.specs)
            assert_agreement(routes, history)
            assert [route.usage(now) for route in routes] == past, history
            if rng.random() < 0.4:
                start_pod(routes, rng, f"later-{step}")
        for route in routes:
            route.daemon.restart()  # which also lets it write statuses at once
            assert route.get("/ledger/verify")["findings"] == []
        assert_agreement(routes, history)
        assert any(past[0]), "no usage was compared"
        warnings = routes[0].get("/warnings")
        texts = [text for key in ("documents", "ineffectiveLimits", "guaranteesAtRisk") for text in warnings[key]]
        eventually(lambda: all(text in routes[2].conditions() for text in texts), lambda: f"{texts} in {routes[2].conditions()}")
