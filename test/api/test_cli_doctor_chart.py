"""shikirictl doctor on the chart's Deployments, and on what a bypass leaves behind."""
import itertools
import re
import shutil
import subprocess

import pytest
import yaml

import shapes
from fake_kubectl import Kubectl, Refusal, lease
from harness import API, ROOT
from live import SHARED
from test_chart import CHART, helm_path
from test_cli import ctl
from test_cli_doctor import stub  # noqa: F401

DAEMON, SCHEDULER = "deployments.apps/shikirid", "deployments.apps/shikiri-scheduler"
LEASE = "leases.coordination.k8s.io/shikiri-scheduler"


@pytest.fixture
def kubectl(tmp_path):
    with Kubectl(tmp_path) as one:
        yield one


def findings(result):
    return {finding["id"]: finding["what"] for finding in result.json()["findings"]}


@pytest.fixture
def doctor(stub, kubectl):  # noqa: F811
    return lambda: findings(kubectl.ctl("doctor", "-o", "json", server=stub.url))


@pytest.mark.parametrize("held,cause", [(None, "has never started"), (lease(holder=""), "is not running"),
                                        (lease(age_s=7200), "its Lease was last renewed at 20")])
def test_a_scheduler_that_does_not_run(doctor, kubectl, held, cause):
    assert doctor() == {}
    kubectl.objects[LEASE] = held
    assert cause in doctor()["SchedulerDown"]


def test_a_scheduler_without_replicas(doctor, kubectl):
    kubectl.objects[SCHEDULER]["spec"]["replicas"] = 0
    assert "no replicas" in doctor()["SchedulerDown"]


@pytest.mark.parametrize("ready, expected", [(0, []), (1, ["StandbyNotReady"]), (2, []), (3, [])])
def test_a_standby_that_is_not_ready(doctor, kubectl, ready, expected):
    kubectl.objects[DAEMON]["spec"]["replicas"] = 2
    kubectl.objects[DAEMON]["status"] = {"readyReplicas": ready}
    assert list(doctor()) == expected


def test_a_clock_that_is_ahead_is_no_fault(doctor, kubectl):
    ages = itertools.count(7200, -60)
    kubectl.objects[LEASE] = lambda: lease(next(ages))
    assert doctor() == {}


def test_no_second_scheduler_is_no_fault(doctor, kubectl):
    del kubectl.objects[SCHEDULER], kubectl.objects[LEASE]
    assert doctor() == {}


def test_a_user_who_may_not_read_the_lease(stub, kubectl):  # noqa: F811
    def forbidden():
        raise Refusal("Error from server (Forbidden)")
    kubectl.objects[LEASE] = forbidden
    result = kubectl.ctl("doctor", server=stub.url)
    assert result.status == 0 and "skipping the checks of the second scheduler" in result.err


@pytest.mark.parametrize("image,skew", [("s:v1.35.0", "too new"), ("s:v1.32.9@sha256:ab", "too old"), ("s:v1.33.0", None),
                                        ("mirror:1/s@sha256:ab", None)])
def test_version_skew(doctor, kubectl, image, skew):
    kubectl.objects[SCHEDULER]["spec"]["template"]["spec"]["containers"][0]["image"] = image
    found = doctor()
    assert skew in found["SchedulerVersionSkew"] if skew else found == {}


@pytest.mark.parametrize("ahead", [0, 1])
def test_doctor_and_the_notes_warn_above_the_newest_tested_release(doctor, kubectl, tmp_path, ahead):
    newest = max(map(int, re.findall(r"e2e-1\.(\d+)", (ROOT / "test/run.sh").read_text())))
    kubectl.version = f"v1.{newest + ahead}.0-eks-1"
    chart = shutil.copytree(CHART, tmp_path / "chart")
    (chart / "templates/notes.yaml").write_text('notes: {{ include "shikiri/templates/NOTES.txt" . | toJson }}')
    notes = subprocess.check_output([helm_path(), "template", chart, "--namespace=shikiri-system", "--set=image.repository=shikiri",
                                     f"--kube-version={kubectl.version}", "--show-only=templates/notes.yaml"], text=True)
    for text in notes, doctor().get("KubernetesUntested", ""):
        assert (f"is newer than 1.{newest}," in text) == bool(ahead)


def test_the_bypass_is_seen_without_shikirid(kubectl):
    kubectl.objects[DAEMON]["metadata"]["annotations"] = {"shikiri.dev/bypass": "true"}
    kubectl.objects[DAEMON]["spec"]["replicas"] = 0
    result = kubectl.ctl("doctor", "-o", "json")
    assert result.status == 6 and "the chart's bypass is on" in findings(result)["DaemonOff"]
    assert not any("port-forward" in call for call in kubectl.calls)


def test_what_pods_breached_during_a_bypass(world):
    daemon = world.start(documents=yaml.safe_dump_all([
        shapes.tenant("vision", ["vision-train"], {"gpuEquivalents": {"ceiling": 1}}),
        {**shapes.tenant("nlp", []), "spec": {"namespaces": ["nlp"], "isolation": "node"}}]))
    assert daemon.admin.post(f"{API}/nodes/cards-b:cordon-gpu", b"").status == 200
    for name, node, namespace in (("a", "cards-a", "vision-train"), ("b", "cards-a", "nlp"), ("c", "cards-b", "vision-train"),
                                  ("harmless", "cards-c", "nlp")):
        world.running(name, node, ns=namespace)
    world.running("shared", "soft", {SHARED: 1})
    world.seen(daemon)
    found = findings(ctl("doctor", "-o", "json", server=daemon.admin.url))
    assert sorted(found["BypassBreach"].split("; ")) == [
        "nlp/b on cards-a is not isolated from vision-train/a", "vision-train/a on cards-a is not isolated from nlp/b",
        "vision-train/c on cards-b runs on a node that shikiri has cordoned"]
    assert "tenant vision" in found["QuotaOverCeiling"]


def test_example_prices_get_a_note(make_daemon):
    policy = "{apiVersion: shikiri.dev/v1, kind: Policy, metadata: {name: p}, spec: {units: {pricesPerHour: {T4: '1'}}}}"
    assert ["ExamplePrices" in findings(ctl("doctor", "-o", "json", server=make_daemon(policy=text).admin.url))
            for text in (None, policy)] == [True, False]
