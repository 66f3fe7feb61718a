"""shikirictl doctor on clusters where DRA gives out GPUs, which it learns of by kubectl."""
import json
import os

import pytest

import live
import shapes
import stub_daemon
import test_live_doors as doors
from shapes import N
from test_cli import ctl

SERVED = {"DeviceClass": "deviceclasses.resource.k8s.io", "GPUCluster": "gpuclusters.nvidia.com"}
SLICES = "resourceslices.resource.k8s.io"


class Kubectl:
    """Knows the cluster's devices. Asked for a kind that isn't served it fails, as the real one does."""

    def __init__(self, folder):
        self.folder, self.objects, self.sliced = folder, [], []
        self.kinds = list(SERVED.values())
        self.others = ["pods"]
        (folder / "kubectl").write_text(f"""#!/bin/sh
            echo "$@" >> {folder}/log
            [ "$1" = --context=here ] || exit 1
            exec cat "{folder}/$2 $3"
            """)
        (folder / "kubectl").chmod(0o755)

    def answer(self):
        resources = [*self.others, *self.kinds, *([SLICES] if SERVED["DeviceClass"] in self.kinds else [])]
        (self.folder / "api-resources --output=name").write_text("".join(f"{name}\n" for name in resources))
        (self.folder / f"get {','.join(self.kinds)}").write_text(json.dumps({"kind": "List", "items": self.objects}))
        (self.folder / f"get {SLICES}").write_text(" ".join(["List", *self.sliced]))

    def doctor(self, url, *args, context="here"):
        """{id: finding}"""
        self.answer()
        done = ctl("doctor", "-o", "json", "--context", context, *args, server=url,
                   env={"PATH": f"{self.folder}:{os.environ['PATH']}"})
        return {finding["id"]: finding for finding in done.json()["findings"]}, done.err

    def asked(self):
        log = self.folder / "log"
        return log.read_text().splitlines() if log.exists() else []


@pytest.fixture
def kubectl(tmp_path):
    (tmp_path / "bin").mkdir()
    return Kubectl(tmp_path / "bin")


@pytest.fixture
def stub():
    one = stub_daemon.StubDaemon()
    yield one
    one.close()


def device_class(name, made, extended=N + "gpu"):
    value = shapes.device_class(name, extended)
    value["metadata"]["creationTimestamp"] = f"2026-01-0{made}T00:00:00Z"
    return value


def test_classes_that_give_out_gpus(stub, kubectl):
    kubectl.objects = [device_class("gpu.nvidia.com", 1), device_class("nic", 1, "example.com/nic"),
                       device_class("mig.nvidia.com", 1, None), device_class("slice", 1, N + "mig-1g.10gb")]
    found, err = kubectl.doctor(stub.url)
    assert set(found) == {"ClassesMapped"} and found["ClassesMapped"]["severity"] == "note"
    assert found["ClassesMapped"]["what"] == ("DeviceClass gpu.nvidia.com provides nvidia.com/gpu; DeviceClass slice "
                                              "provides nvidia.com/mig-1g.10gb")
    assert "DRA" not in err


@pytest.mark.parametrize("made,winner,loser", [((1, 2), "b", "a"), ((2, 1), "a", "b"), ((1, 1), "a", "b")])
def test_of_two_classes_of_a_name_the_newer_has_it(stub, kubectl, made, winner, loser):
    kubectl.objects = [device_class("a", made[0]), device_class("b", made[1])]
    found, _ = kubectl.doctor(stub.url)
    assert found["ClassesMapped"]["what"] == f"DeviceClass {winner} provides nvidia.com/gpu"
    assert found["ClassesRival"]["severity"] == "warning"
    assert f"DeviceClass {loser} does not" in found["ClassesRival"]["what"]


def test_an_operator_that_sets_up_dra(stub, kubectl):
    kubectl.objects = [{"kind": "GPUCluster", "metadata": {"name": "gpus"}}]
    found, _ = kubectl.doctor(stub.url)
    assert set(found) == {"OperatorUsesDRA"} and "GPUCluster gpus" in found["OperatorUsesDRA"]["what"]


@pytest.mark.parametrize("served", [[], ["DeviceClass"], ["GPUCluster"]])
def test_nothing_is_said_of_kinds_that_are_not_served(stub, kubectl, served):
    kubectl.kinds = [SERVED[kind] for kind in served]
    found, err = kubectl.doctor(stub.url)
    assert found == {} and "DRA" not in err


def labelled(name, *pools):
    node = stub_daemon.node(name, *pools)
    node["metadata"]["labels"] = {N + "gpu.count": "8", N + "gpu.product": shapes.H100}
    return node


def test_labels_that_a_device_plugin_left(stub, kubectl):
    gone = stub_daemon.pool(N + "gpu", capacity=8, allocatable=0)
    stub.facts.nodes = [labelled("old", gone), labelled("older", stub_daemon.pool(N + "gpu", kind="dra")),
                        labelled("both", stub_daemon.pool(N + "gpu")), labelled("no-slices", gone),
                        stub_daemon.node("new", gone)]
    kubectl.sliced = ["old", "older", "both", "new"]
    found, _ = kubectl.doctor(stub.url)
    left = found["LabelsLeft"]
    assert left["severity"] == "warning" and left["what"].endswith("labels on old, older")
    assert "kubectl label node old older nvidia.com/gpu.count- " in left["fix"]


def test_native_pod_groups_may_bring_group_preemption(stub, kubectl):
    kubectl.others.append("podgroups.scheduling.volcano.sh")
    assert kubectl.doctor(stub.url)[0] == {}
    kubectl.others.append("podgroups.scheduling.k8s.io")
    assert kubectl.doctor(stub.url)[0]["GroupPreemption"]["severity"] == "warning"


def test_kubectl_that_may_not_look(stub, kubectl):
    found, err = kubectl.doctor(stub.url, context="there")
    assert found == {} and "skipping the DRA checks: kubectl failed" in err


def test_a_daemon_of_who_knows_which_cluster(stub, kubectl):
    """The kubeconfig's may be another one."""
    assert ctl("doctor", server=stub.url, env={"PATH": f"{kubectl.folder}:{os.environ['PATH']}"}).status == 0
    assert kubectl.asked() == []


def test_a_class_that_is_a_way_past_us(world, kubectl):
    """Where the cluster's own scheduler asks, the policy has to name every class of GPUs."""
    doors.install(world.api)
    daemon = world.start()
    kubectl.objects = [device_class("mine", 1)]
    assert "PoliciesDiffer" not in kubectl.doctor(daemon.admin.url)[0]

    def own(policy):
        policy["spec"]["variables"][0]["expression"] = "['default-scheduler']"
    world.api.change(doors.POLICIES, "shikiri-pods", own)
    differs = live.eventually(lambda: kubectl.doctor(daemon.admin.url)[0].get("PoliciesDiffer"), "it is found")
    assert "classes lacks mine" in differs["what"]
