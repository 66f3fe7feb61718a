"""Every way in which a process may outlive its pod or kubelet's record of its device.

Red holds one of two GPUs and ignores SIGTERM. Blue asks for both while red ends. The watcher judges.
"""
import contextlib
import re

import pytest

import processes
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


def force_as_editor(red):
    """If admission rejects the force deletion, runs the command that it suggests, and returns True."""
    try:
        red.delete(grace=0, user=EDITOR)
    except ApiError as error:
        run(*re.search("kubectl delete .*--now", str(error))[0].split(), "--wait=false", f"--as={EDITOR}")
        return True
    return False


def contend_while_blocked(red):
    """Returns once blue has a GPU, although red still runs. kubelet must not have forgotten red's."""
    blue = Contenders(red)
    until(lambda: any(pod.uuids() for pod in blue.pods), "blue to get a GPU")
    assert red.uuids()
    return blue


def test_force_during_a_post_start_hook(shikiri, node):
    """kubelet signals nothing until the hook returns, whatever the grace period."""
    hook = {"postStart": {"exec": {"command": ["sleep", "45"]}}}
    red = Pod("red", node, grace=1, containers=[container(script=STUBBORN, lifecycle=hook)])
    until(red.uuids, "red's process")
    assert force_as_editor(red)
    Contenders(red).assert_take_over()


def test_force_during_a_hook_after_a_restart(shikiri, node):
    """The status says that the container runs, while kubelet restarts it and waits for its hook."""
    restarted = "test -e /state/started"
    hook = {"postStart": {"exec": {"command": ["sh", "-c", f"! {restarted} || exec sleep 1000; touch /state/started"]}}}
    probe = {"exec": {"command": ["sh", "-c", "! test -e /tmp/fail"]}, "periodSeconds": 2, "timeoutSeconds": 60,
             "failureThreshold": 1}
    main = container(script=STUBBORN, lifecycle=hook, livenessProbe=probe,
                     volumeMounts=[{"name": "state", "mountPath": "/state"}])
    red = Pod("red", node, grace=1, containers=[main], volumes=[{"name": "state", "emptyDir": {}}]).await_running()
    red.fail()
    until(lambda: processes.pids_with("cmdline", "sleep", "1000"), "the second hook")
    was_rejected = force_as_editor(red)
    blue = contend_while_blocked(red)
    red.kill()
    blue.assert_take_over()
    assert was_rejected


def pull_second_container(node, image):
    return Pod("red", node, grace=1, containers=[container(script=STUBBORN), container("second", count=0, image=image)])


def pull_new_sidecar_image(node, image):
    red = Pod("red", node, grace=1, containers=[container(script=STUBBORN)],
              initContainers=[container("sidecar", count=0, restartPolicy="Always")]).await_running()
    run("kubectl", "-n", red.tenant, "set", "image", f"pod/{red.name}", f"sidecar={image}")
    return red


def pull_ephemeral_container(node, image):
    red = stubborn(node, grace=1)
    call("PATCH", f"{red.path}/ephemeralcontainers", {"spec": {"ephemeralContainers": [{"name": "debug", "image": image}]}})
    return red


@contextlib.contextmanager
def blocked_by_a_pull(node, pull):
    """Yields a pod whose process runs. kubelet signals nothing in it until the registry closes."""
    with node.silent_registry() as registry:
        red = pull(node, f"{registry}/shell:1")
        red.await_event("Pulling")
        yield red


@pytest.mark.parametrize("pull", [pull_second_container, pull_new_sidecar_image, pull_ephemeral_container])
def test_force_during_an_image_pull(shikiri, node, pull):
    with blocked_by_a_pull(node, pull) as red:
        was_rejected = force_as_editor(red)
        blue = contend_while_blocked(red)
    blue.assert_take_over()
    assert was_rejected


def test_administrators_force_during_an_image_pull_breaks_isolation(shikiri, node, watcher):
    """Admission exempts administrators, so this shows what it prevents for tenants."""
    with blocked_by_a_pull(node, pull_ephemeral_container) as red:
        red.delete(grace=0)
        contend_while_blocked(red)
        assert any(red.name in breach for breach in watcher.take_breaches())


def test_force_during_the_only_containers_pull(shikiri, node):
    """kubelet stops the container before it pulls its new image, so admission allows this."""
    red = stubborn(node, grace=1)
    with node.silent_registry() as registry:
        run("kubectl", "-n", red.tenant, "set", "image", f"pod/{red.name}", f"main={registry}/shell:1")
        red.await_event("Pulling")
        assert not red.uuids()
        assert not force_as_editor(red)
        Contenders(red).assert_take_over(shikiri)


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
