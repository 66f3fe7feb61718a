"""Dry runs, advice and the preempt verb respect constraints between pods, and name no other tenant's pods."""
import json

import pytest

import shapes
from test_dry_run import plan
from test_situations import policy
from town import MINE, documents, running

GPU = "nvidia.com/gpu"
HOST = "kubernetes.io/hostname"


def required(kind, app, **term):
    return {kind: {"requiredDuringSchedulingIgnoredDuringExecution": [
        {"topologyKey": HOST, "labelSelector": {"matchLabels": {"app": app}}, **term}]}}


def app(pod, name):
    pod["metadata"]["labels"] = {"app": name}
    return pod


def web(replicas, resources, **spec):
    deployment = shapes.deployment("web", replicas, resources, MINE)
    deployment["spec"]["template"]["spec"].update(spec)
    return deployment


def full(node):
    node["status"]["allocatable"]["pods"] = "1"
    return node


APART = {"affinity": required("podAntiAffinity", "web")}
SPREAD = {"topologySpreadConstraints": [{"maxSkew": 1, "minDomains": 3, "topologyKey": HOST, "whenUnsatisfiable": "DoNotSchedule",
                                         "labelSelector": {"matchLabels": {"app": "web"}}}]}


def test_replicas_constrain_each_other(make_daemon):
    daemon = make_daemon([shapes.cards("a", 2), shapes.cards("b", 2)], documents())
    for manifest, code in [(web(3, {GPU: 1}, **APART), "PodAntiAffinity"), (web(3, {"cpu": 1}, **APART), "PodAntiAffinity"),
                           (web(3, {GPU: 1}, **SPREAD), "TopologySpread"),
                           (web(3, {GPU: 1}, affinity=required("podAffinity", "web")), "CardsBusy")]:
        report = plan(daemon, manifest)
        assert [pod["verdict"] for pod in report["pods"]] == ["Fits", "Fits", "NoFit"]
        assert report["pods"][2]["code"] == code and report["caveats"] == []


def test_pods_have_the_labels_of_their_controller(make_daemon):
    old = app(running("old", {}, "a"), "web")
    old["metadata"]["labels"]["pod-template-hash"] = "abc"
    daemon = make_daemon([shapes.cards("a"), old], documents())
    revision = web(2, {GPU: 1}, affinity=required("podAntiAffinity", "web", matchLabelKeys=["pod-template-hash"]))
    template = web(1, {GPU: 1}, affinity=required("podAntiAffinity", "", labelSelector={"matchLabels": {"job-name": "run"}}))["spec"]["template"]
    job = {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "run", "namespace": MINE},
           "spec": {"parallelism": 2, "template": template}}
    for manifest in (revision, job):
        assert [pod["verdict"] for pod in plan(daemon, manifest)["pods"]] == ["Fits", "NoFit"]


def test_advice_waits_for_a_terminating_pod_first(town):
    leaving = running("leaving", {GPU: 1}, "a", priority=5)
    leaving["metadata"]["deletionTimestamp"] = "2099-01-01T00:00:00Z"
    here = town([shapes.cards("a", 2), leaving, running("bystander", {GPU: 1}, "a")], documents(), [shapes.pod("p", {GPU: 1})])
    assert "pod/leaving" in here.explain("p")["unblockers"][0]["command"]


def test_advice_does_not_delete_a_terminating_pod(town):
    leaving = running("leaving", {GPU: 1}, "a", priority=-1)
    leaving["metadata"]["deletionTimestamp"] = "2099-01-01T00:00:00Z"
    here = town([shapes.cards("a", 1), leaving], documents(), [shapes.pod("p", {GPU: 1})])
    assert [one["kind"] for one in here.explain("p")["unblockers"]] == ["waitFor"]


def test_each_hypothetical_node_is_a_host_of_its_own(make_daemon):
    request = {"manifests": [web(3, {GPU: 1}, **APART)], "hypotheticalNodes": [{"like": "a", "count": 2}]}
    report = plan(make_daemon([shapes.cards("a")], documents()), request)
    assert len({pod["node"] for pod in report["pods"]} - {""}) == 3


@pytest.mark.parametrize("phase, verdict", [("Running", "NoFit"), ("Succeeded", "Fits")])
def test_a_node_has_a_limit_of_pods(make_daemon, phase, verdict):
    other = {**running("logs", {}, "a", ns="nlp"), "status": {"phase": phase}}
    pod, = plan(make_daemon([full(shapes.cards("a")), other], documents()), web(1, {GPU: 1}))["pods"]
    assert pod["verdict"] == verdict and ("limit of 1 pods" in pod["detail"]) == (verdict == "NoFit")


def test_advice_names_the_obstacle_and_no_bystander(town):
    here = town([shapes.cards("a", 2)], documents(), [
        app(running("first", {GPU: 1}, "a"), "web"), running("bystander", {GPU: 1}, "a", priority=-1),
        app(shapes.pod("p", {GPU: 1}, **APART), "web")])
    found = here.explain("p")
    assert found["code"] == "PodAntiAffinity" and HOST in found["headline"]
    assert f"{MINE}/first" in json.dumps(found["unblockers"]) and "bystander" not in json.dumps(found)


def test_another_tenants_anti_affinity_stays_anonymous(town):
    secret = running("secret", {}, "a", ns="nlp", affinity=required("podAntiAffinity", "web", namespaceSelector={}))
    here = town([shapes.cards("a")], documents(), [secret, app(shapes.pod("p", {GPU: 1}), "web")])
    for answer in (here.explain("p"), plan(here.daemon, web(1, {GPU: 1}))):
        text = json.dumps(answer)
        assert "anti-affinity of another pod" in text and "secret" not in text and "nlp" not in text


@pytest.mark.parametrize("is_ignored", [False, True])
def test_a_volume_is_named_as_the_reason_for_no_eviction(town, is_ignored):
    here = town([shapes.cards("a", 1)], documents(), [
        running("low", {GPU: 1}, "a", priority=-1), shapes.pod("p", {GPU: 1}, volumes=[{"persistentVolumeClaim": {"claimName": "c"}}])],
        policy(reclaim={"ignoreVolumes": is_ignored}))
    found = here.explain("p")
    assert ("cannot evaluate the pod's PersistentVolumeClaims" in json.dumps(found)) != is_ignored
    assert ("can mount claim c, an admin can set reclaim.ignoreVolumes" in json.dumps(found)) != is_ignored
    assert ("preempt" in [one["kind"] for one in found["unblockers"]]) == is_ignored


def test_the_preempt_verb_substitutes_no_victim_for_an_obstacle(make_daemon):
    guaranteed = app(running("guaranteed", {GPU: 1}, "a", ns="nlp"), "web")
    low = running("low", {GPU: 1}, "a")
    tenants = json.loads(documents())
    tenants["items"][1]["spec"]["quota"] = {"gpuEquivalents": {"guaranteed": "1"}}
    daemon = make_daemon([shapes.cards("a", 2), guaranteed, low], json.dumps(tenants))

    def victims(**spec):
        body = {"Pod": shapes.pod("p", {GPU: 1}, priority=9, **spec),
                "NodeNameToMetaVictims": {"a": {"Pods": [{"UID": guaranteed["metadata"]["uid"]}]}}}
        return json.dumps(daemon.extender.post("/scheduler/v1/preempt", body).json())

    assert low["metadata"]["uid"] not in victims(affinity=required("podAntiAffinity", "web", namespaces=["nlp"]))
    assert low["metadata"]["uid"] in victims()
