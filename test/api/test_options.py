"""The effects of policy fields and shikirid flags that no test of a feature varies."""
import json
from pathlib import Path

import harness
import pytest
import shapes
from fakeapi import FakeApi
from harness import API
from live import GPU, World, eventually
from test_dra_devices import user
from test_live_reclaim import DOCUMENTS, EVICT, fill, plans
from test_scoring import scores


def set_policy(daemon, **spec):
    policy = {"apiVersion": "shikiri.dev/v1", "kind": "Policy", "spec": spec}
    response = daemon.admin.put(API + "/policy", policy, {"If-Match": "*"})
    assert response.status == 200, response


def dry_run(daemon, pod):
    return daemon.admin.post(API + "/dry-runs", pod).json()


def test_dra_drivers_selects_the_devices_that_are_gpus(make_daemon):
    cluster = [shapes.device_class(), shapes.node("n", {}, {}), shapes.resource_slice("n", [shapes.device(0)])]
    daemon = make_daemon(cluster)
    for driver, verdict in ("gpu.example.com", "NoFit"), (shapes.DRIVER, "Fits"):
        set_policy(daemon, dra={"drivers": [driver]})
        assert dry_run(daemon, shapes.pod("p", {GPU: 1}))["verdict"] == verdict


def test_dra_classes_selects_the_claims_that_are_charged(make_daemon):
    fast = shapes.device_class("fast", None)
    fast["spec"]["selectors"] = [{"cel": {"expression": "1.5 > 1.0"}}]  # outside the supported CEL
    daemon = make_daemon([fast, shapes.claim("c", "nlp", "fast"),
                          shapes.node("n", {}, {}), shapes.resource_slice("n", [shapes.device(0)])], shapes.ALL_LENT)
    for classes, charge in ([], None), (["fast"], "1"):
        set_policy(daemon, dra={"classes": classes})
        pod, = dry_run(daemon, user("p", "c", ns="nlp"))["pods"]
        assert pod["charge"].get("gpuEquivalents") == charge


def test_packing_export_changes_the_scores(make_daemon):
    daemon = make_daemon([shapes.cards("small", 1), shapes.cards("large")])
    for export, second in ("rank", 9), ("linear", 5):
        set_policy(daemon, packing={"export": export})
        assert scores(daemon, ["large", "small"]) == {"small": 10, "large": second}


@pytest.mark.parametrize("limit, states", [(1, ["carriedOut", "planned"]), (2, ["carriedOut", "carriedOut"])])
def test_reclaim_per_minute_limits_evictions(world, limit, states):
    daemon = world.start(documents=DOCUMENTS)
    set_policy(daemon, reclaim={"perMinute": limit})
    lent = fill(world, daemon)
    for name in "ab":
        world.pod(name, {GPU: 4})
    daemon.argv += EVICT
    daemon.restart()
    eventually(lambda: sorted(plan["state"] for plan in plans(daemon)) == states, f"the plans are {states}")
    assert eventually(lambda: [world.now(pod) for pod in lent].count(None) == limit, "the victims are gone")


def test_context_selects_the_kubeconfig_context(world):
    daemon = world.daemon()
    config = json.loads(daemon.kubeconfig.read_text())
    daemon.kubeconfig.write_text(json.dumps({**config, "current-context": "absent"}))
    status, _, errors = harness.run(*daemon.argv[1:])
    assert status == 78 and "absent" in errors
    daemon.argv += ["--context", "fake"]
    assert daemon.start().is_ready()


def test_insecure_dev_allows_an_unverified_api_server(tmp_path, authority):
    with FakeApi(cert=authority.path("tls.crt"), key=authority.path("tls.key")) as api:
        daemon = World(tmp_path, api).daemon()
        config = json.loads(daemon.kubeconfig.read_text())
        config["clusters"][0]["cluster"]["insecure-skip-tls-verify"] = True
        daemon.kubeconfig.write_text(json.dumps(config))
        status, _, errors = harness.run(*daemon.argv[1:])
        assert status == 78 and "--insecure-dev" in errors
        daemon.argv.append("--insecure-dev")
        try:
            assert daemon.start().is_ready()
            # Parsing the system's CAs for each connection would read about 10 MiB.
            assert int(Path(f"/proc/{daemon.process.pid}/io").read_text().split()[1]) < 2 << 20
        finally:
            daemon.stop()


@pytest.mark.parametrize("form", ["json", "text"])
def test_log_format(make_daemon, form):
    daemon = make_daemon(args=["--log-format", form])
    daemon.stop()
    assert {line.startswith("{") for line in daemon.log().splitlines()} == {form == "json"}
