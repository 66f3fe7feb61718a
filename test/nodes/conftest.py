"""All tests share one lab. Each gets empty nodes, and fails if isolation breaks at any time."""
import pytest

import isolation
import nvidia
import pods
from kube import apply, find, is_ready, items, until
from nodes import Node, a100
from release import Release


def tenant_objects(name):
    rbac = "rbac.authorization.k8s.io"
    return ({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}},
            {"apiVersion": f"{rbac}/v1", "kind": "RoleBinding", "metadata": {"name": "edit", "namespace": name},
             "roleRef": {"apiGroup": rbac, "kind": "ClusterRole", "name": "edit"},
             "subjects": [{"apiGroup": rbac, "kind": "User", "name": pods.EDITOR}]})


@pytest.fixture(scope="session")
def gpu_nodes():
    until(lambda: sum(map(is_ready, items("/api/v1/nodes"))) == 4, "four Ready nodes", lambda: "See build-nodes/log.")
    nodes = Node("gpu-1"), Node("gpu-2")
    for node in nodes:
        node.install_gpus([a100(), a100()])
    nvidia.install_plugin()
    apply(*(obj for name in pods.TENANTS for obj in tenant_objects(name)))
    for name in pods.TENANTS:
        until(lambda name=name: find("GET", f"/api/v1/namespaces/{name}/serviceaccounts/default"), "service accounts")
    for node in nodes:
        node.as_whole_gpus()
    return nodes


@pytest.fixture
def node(gpu_nodes):
    """A node with two whole GPUs."""
    gpu_nodes[0].as_whole_gpus()
    return gpu_nodes[0]


@pytest.fixture
def spare(gpu_nodes):
    """A node that the test must reshape."""
    return gpu_nodes[1]


@pytest.fixture(scope="session")
def release():
    return Release()


@pytest.fixture
def shikiri(release, gpu_nodes):
    """The README's installation."""
    release.ensure_default()
    yield release
    pods.clear()
    release.release_exited()


@pytest.fixture
def uninstalled(release, gpu_nodes):
    release.remove()
    yield release
    pods.clear()


@pytest.fixture(autouse=True)
def watcher(gpu_nodes):
    return isolation.Watcher(gpu_nodes)


@pytest.hookimpl(hookwrapper=True)
def pytest_pyfunc_call(pyfuncitem):
    """A breach fails the test itself, which a fixture's teardown cannot do."""
    test, watcher = pyfuncitem.obj, pyfuncitem.funcargs["watcher"]

    def watched(**arguments):
        try:
            with watcher:
                test(**arguments)
        finally:
            assert not watcher.breaches, "\n".join(sorted(watcher.breaches))
    pyfuncitem.obj = watched
    yield
    pyfuncitem.obj = test
