"""Two replicas on PostgreSQL. kube-scheduler reaches the leader through the Service, so through kube-proxy."""
import signal

import pytest

import processes
from kube import ADDRESS, apply, call, is_ready, until
from nodes import a100
from pods import Pod
from postgres import PASSWORD, Postgres
from release import NAMESPACE, ctl


@pytest.fixture
def replicated(uninstalled):
    with Postgres(listen_addresses=f"127.0.0.1,{ADDRESS}") as server:
        with open(server.data / "pg_hba.conf", "a") as rules:
            rules.write("host all shikiri 10.0.0.0/8 scram-sha-256\n")
        server.sql("SELECT pg_reload_conf()")
        keys = {"host": ADDRESS, "port": str(server.port), "dbname": server.database().rpartition("/")[2],
                "user": "shikiri", "password": PASSWORD}
        apply({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": NAMESPACE}},
              {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "database", "namespace": NAMESPACE},
               "stringData": keys})
        uninstalled.install("replicas=2", "postgresql.existingSecret=database")
        yield uninstalled


def holder():
    """Starts with the name of the leader's pod, and differs for each process."""
    lease = call("GET", f"/apis/coordination.k8s.io/v1/namespaces/{NAMESPACE}/leases/shikirid")
    return lease["spec"].get("holderIdentity") or ""


def ready_replicas(release):
    return [pod["metadata"]["name"] for pod in release.daemon_pods()
            if is_ready(pod) and "deletionTimestamp" not in pod["metadata"]]


def test_failover(replicated, spare):
    """After each fault, the new leader binds the pool's trust domain and still rejects the other."""
    spare.reshape("shared", [a100()], {"gpu.shared": 4})
    uuids = Pod("red", spare, "gpu.shared").await_running().uuids()
    for fault in ("delete", signal.SIGSTOP, signal.SIGKILL):
        until(lambda: len(ready_replicas(replicated)) == 2, "a standby")
        old = until(holder, "a leader")
        (leader,) = (name for name in ready_replicas(replicated) if old.startswith(name))
        (pid,) = processes.pids_with("cmdline", f"--pod-name={leader}")
        if fault == "delete":
            call("DELETE", f"/api/v1/namespaces/{NAMESPACE}/pods/{leader}")
        else:
            processes.send([pid], fault)
        early = Pod("red", spare, "gpu.shared")
        until(lambda old=old: holder() not in ("", old), f"a new leader after {fault}")
        for red in (early, Pod("red", spare, "gpu.shared")):
            assert red.await_running().uuids() == uuids
            red.delete()
        blue = Pod("blue", spare, "gpu.shared")
        blue.await_rejection("TrustBoundary")
        blue.delete()
        processes.send([pid], signal.SIGCONT)
    ctl("ledger", "verify")
