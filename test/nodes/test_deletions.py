"""Every way in which a process may outlive its pod or kubelet's record of its device.

Red holds one of two GPUs and ignores SIGTERM. Blue asks for both while red ends. The watcher judges.
"""
import pytest

from kube import ApiError, call, is_ready, run, until
from nodes import a100
from pods import EDITOR, STUBBORN, Pod, container

# Longer than the hold after a plain force deletion, so that applying the wrong one shows.
GRACE_S = 28
# Long enough for admission to protect the termination.
LONG_GRACE_S = 40
PRE_STOP = {"preStop": {"exec": {"command": ["sleep", "1d"]}}}


def stubborn(node, grace=GRACE_S, resource="gpu", **fields):
    main = container(resource=resource, script=STUBBORN, **fields)
    return Pod("red", node, grace=grace, containers=[main]).await_running()


def terminating(node, **options):
    red = stubborn(node, **options)
    red.delete()
    red.await_killing()
    return red


def with_sidecar(node):
    """Only the sidecar has a GPU. The main container fails on Pod.fail."""
    main = container(count=0, script="until test -e /tmp/fail; do sleep 1; done; exit 1")
    return Pod("red", node, grace=GRACE_S, restartPolicy="Never", containers=[main],
               initContainers=[container("sidecar", script=STUBBORN, restartPolicy="Always")]).await_running()


class Contenders:
    """Two pods of blue. Like a controller, it replaces those that kubelet rejects."""

    def __init__(self, red, resource="gpu"):
        self.red = red
        self.pods = [Pod("blue", red.node, resource) for _ in range(2)]

    def running(self):
        for pod in self.pods:
            if pod.phase() in ("Failed", "Gone"):
                pod.create()
        return all(pod.uuids() for pod in self.pods)

    def assert_take_over(self, release=None):
        """With a release, an administrator ends shikiri's hold once red has exited."""
        def done():
            if release and not self.red.uuids():
                release.release_exited()
            return self.running()
        until(done, "blue to get both GPUs", lambda: [pod.status() for pod in self.pods])
        assert not self.red.uuids()


def test_graceful_delete(shikiri, node):
    Contenders(terminating(node, grace=10)).assert_take_over()


def test_single_force(shikiri, node):
    red = stubborn(node, lifecycle=PRE_STOP)
    red.delete(grace=0, user=EDITOR)
    Contenders(red).assert_take_over()


def test_delete_then_force(shikiri, node):
    """Nobody releases the GPU: the hold ends by itself."""
    red = terminating(node, lifecycle=PRE_STOP)
    red.delete(grace=0)
    Contenders(red).assert_take_over()


def test_delete_then_force_on_mig(shikiri, spare):
    spare.reshape("mixed", [a100("3g 3g")], {"mig-3g.20gb": 2})
    red = terminating(spare, resource="mig-3g.20gb")
    red.delete(grace=0, user=EDITOR)
    Contenders(red, "mig-3g.20gb").assert_take_over(shikiri)


def test_editor_cannot_cut_a_long_termination_short(shikiri, node):
    red = terminating(node, grace=LONG_GRACE_S)
    for attempt, grace in ((red.delete, 0), (red.delete, 1), (red.evict, 0)):
        with pytest.raises(ApiError, match="shikiri"):
            attempt(grace=grace, user=EDITOR)
    Contenders(red).assert_take_over()


def test_short_grace_period_after_a_long_one(shikiri, node):
    red = terminating(node)
    red.delete(grace=1)
    Contenders(red).assert_take_over()


def test_short_grace_period_then_force(shikiri, node):
    """The pod's last version shows neither deletion's grace period."""
    red = stubborn(node, grace=1)
    red.delete(grace=LONG_GRACE_S)
    red.await_killing()
    red.delete(grace=1)
    red.delete(grace=0)
    Contenders(red).assert_take_over(shikiri)


@pytest.mark.parametrize("graces", [[None], [0], [None, 0]], ids=["graceful", "forced", "graceful-then-forced"])
def test_eviction(shikiri, node, graces):
    red = stubborn(node)
    for grace in graces:
        red.evict(grace)
        if grace is None:
            red.await_killing()
    Contenders(red).assert_take_over(shikiri)


@pytest.mark.parametrize("forced", [False, True], ids=["kept", "forced"])
def test_node_pressure_eviction(shikiri, node, forced):
    red = stubborn(node, grace=LONG_GRACE_S)
    with node.disk_pressure():
        red.await_killing()
    if forced:
        red.delete(grace=0)
    Contenders(red).assert_take_over(shikiri)


@pytest.mark.parametrize("forced", [False, True], ids=["kept", "forced"])
@pytest.mark.parametrize("end", [Pod.fail, Pod.expire], ids=["main-fails", "deadline"])
def test_failed_pod_with_a_slow_sidecar(shikiri, node, end, forced):
    red = with_sidecar(node)
    end(red)
    red.await_killing()
    if forced:
        red.delete(grace=0)
    Contenders(red).assert_take_over(shikiri)


def test_force_while_a_probe_stops_the_container(shikiri, node):
    """The probe's grace period applies, not the pod's.

    Nobody releases the GPU: kubelet starts the container once more before it handles the deletion.
    """
    probe = {"exec": {"command": ["sh", "-c", "! test -e /tmp/fail"]}, "periodSeconds": 2, "timeoutSeconds": 60,
             "failureThreshold": 1, "terminationGracePeriodSeconds": LONG_GRACE_S + 10}
    red = stubborn(node, grace=1, livenessProbe=probe)
    red.fail()
    red.await_killing()
    red.delete(grace=0)
    Contenders(red).assert_take_over()


def test_force_after_an_image_change(shikiri, node):
    red = stubborn(node)
    run("kubectl", "-n", red.tenant, "set", "image", f"pod/{red.name}", "main=lab.invalid/shell:2")
    red.await_killing()
    red.delete(grace=0)
    Contenders(red).assert_take_over()


def assert_editor_cannot_force(red):
    with pytest.raises(ApiError, match="shikiri"):
        red.delete(grace=0, user=EDITOR)
    red.delete(grace=1, user=EDITOR)


def test_force_during_a_post_start_hook(shikiri, node):
    """kubelet signals nothing until the hook returns, whatever the grace period."""
    hook = {"postStart": {"exec": {"command": ["sleep", "45"]}}}
    red = Pod("red", node, grace=1, containers=[container(script=STUBBORN, lifecycle=hook)])
    until(red.uuids, "red's process")
    assert_editor_cannot_force(red)
    Contenders(red).assert_take_over()


def test_force_during_an_image_pull(shikiri, node):
    """kubelet signals nothing until the second container's pull ends. Admission protects only a long grace period."""
    with node.silent_registry() as registry:
        red = Pod("red", node, grace=LONG_GRACE_S,
                  containers=[container(script=STUBBORN), container("second", count=0, image=f"{registry}/shell:1")])
        red.await_event("Pulling")
        assert red.uuids()
        assert_editor_cannot_force(red)
        blue = Contenders(red)
        until(lambda: any(pod.uuids() for pod in blue.pods), "blue to get the other GPU")
    blue.assert_take_over()


@pytest.mark.parametrize("forced", [False, True], ids=["terminating", "forced"])
def test_kubelet_restart_during_termination(shikiri, node, forced):
    red = terminating(node)
    if forced:
        red.delete(grace=0)
    blue = Contenders(red)
    node.restart_kubelet()
    blue.assert_take_over(shikiri)


def test_force_while_kubelet_is_stopped(shikiri, node):
    """kubelet kills the process only some seconds after the node is Ready again.

    shikiri cannot protect a pod that is force-deleted before the node becomes NotReady.
    """
    red = stubborn(node, grace=1)
    with node.kubelet_stopped():
        until(lambda: not is_ready(node.get()), "the node to become NotReady")
        red.delete(grace=0)
        blue = Contenders(red)
        assert red.uuids()
    blue.assert_take_over()


@pytest.mark.parametrize("collected", [False, True], ids=["forced-before", "garbage-collected"])
def test_deleted_node(shikiri, node, collected):
    """The pod garbage collector force-deletes the pods of a Node that stays away."""
    red = terminating(node, grace=600)
    if not collected:
        red.delete(grace=0)
    node.shape = None
    call("DELETE", node.path)
    red.await_gone()
    blue = Contenders(red)
    assert red.uuids()
    node.register_again()
    blue.assert_take_over(shikiri)
