"""The tenants' pods. Each tenant has one namespace and is its own trust domain."""
import contextlib
from pathlib import Path

import processes
from kube import call, condition, find, items, until

TENANTS = ("red", "blue", "green")
# Has only the role `edit`, in the tenants' namespaces.
EDITOR = "editor"

POLITE = "trap exit TERM; sleep 1d & wait"
# A container's first process ignores the signals that it does not handle.
STUBBORN = "exec sleep 1d"


def container(name="main", resource="gpu", count=1, script=POLITE, **more):
    fields = {"TRUST_DOMAIN": "metadata.namespace", "POD_UID": "metadata.uid", "NODE": "spec.nodeName"}
    return {"name": name, "image": "lab.invalid/shell:1", "command": ["sh", "-c", script],
            "env": [{"name": key, "valueFrom": {"fieldRef": {"fieldPath": path}}} for key, path in fields.items()],
            "resources": {"limits": {f"nvidia.com/{resource}": count} if count else {}}, **more}


class Pod:
    def __init__(self, tenant, node, resource="gpu", count=1, script=POLITE, grace=30, **spec):
        self.tenant, self.node = tenant, node
        self.spec = {"schedulerName": "shikiri-scheduler", "nodeSelector": {"kubernetes.io/hostname": node.name},
                     "tolerations": [{"key": "nvidia.com/gpu", "operator": "Exists"}],
                     "automountServiceAccountToken": False, "terminationGracePeriodSeconds": grace,
                     "containers": [container("main", resource, count, script)], **spec}
        self.create()

    def create(self):
        pods = f"/api/v1/namespaces/{self.tenant}/pods"
        metadata = call("POST", pods, {"metadata": {"generateName": f"{self.tenant}-"}, "spec": self.spec})["metadata"]
        self.name, self.uid, self.path = metadata["name"], metadata["uid"], f"{pods}/{metadata['name']}"

    def __repr__(self):
        return self.name

    def get(self):
        return find("GET", self.path)

    def phase(self):
        pod = self.get()
        return pod["status"]["phase"] if pod else "Gone"

    def status(self):
        return (self.get() or {}).get("status")

    def uuids(self):
        """The devices of its live processes."""
        return {holder.uuid for holder in processes.holders() if holder.uid == self.uid}

    def await_running(self):
        until(lambda: self.phase() != "Pending", f"{self} to start", self.status)
        assert self.phase() == "Running", self.status()
        return self

    def await_verdict(self):
        """Returns the scheduler's reason for rejecting the pod, or "bound"."""
        def verdict():
            pod = self.get()
            return "bound" if pod["spec"].get("nodeName") else condition(pod, "PodScheduled").get("message")
        return until(verdict, f"a verdict on {self}")

    def await_rejection(self, reason):
        """Waits out passing reasons, such as NotReady or SharingChanging.

        kube-scheduler would keep such a message for five minutes, so the pod is created anew.
        """
        def rejected():
            verdict = self.await_verdict()
            assert verdict != "bound", f"{self} was bound despite {reason}"
            if reason not in verdict:
                print(f"{self}: {verdict}")
                self.delete()
                self.create()
            return reason in verdict
        until(rejected, reason, interval_s=2)

    def await_exit(self):
        until(lambda: not self.uuids(), f"the processes of {self} to exit")

    def await_gone(self):
        until(lambda: not self.get(), f"{self} to be deleted")

    def await_event(self, reason):
        events = f"/api/v1/namespaces/{self.tenant}/events?fieldSelector=reason={reason},involvedObject.uid={self.uid}"
        until(lambda: items(events), f"the event {reason} of {self}")

    def await_killing(self):
        """Waits until kubelet has begun to stop it."""
        self.await_event("Killing")

    def delete(self, grace=None, user=None):
        """A grace period of 0 is kubectl's --force."""
        find("DELETE", self.path, {"gracePeriodSeconds": grace}, user)

    def expire(self):
        """Lets activeDeadlineSeconds pass."""
        call("PATCH", self.path, {"spec": {"activeDeadlineSeconds": 1}})

    def fail(self):
        """Creates /tmp/fail in its containers, for a script or probe to notice."""
        for pid in processes.pids_with("environ", f"POD_UID={self.uid}"):
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                Path(f"/proc/{pid}/root/tmp/fail").touch()

    def kill(self):
        processes.send(processes.pids_with("environ", f"POD_UID={self.uid}"))
        self.await_exit()

    def evict(self, grace=None, user=None):
        eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": self.name},
                    "deleteOptions": {"gracePeriodSeconds": grace}}
        find("POST", f"{self.path}/eviction", eviction, user)


def tenant_pods():
    return [pod for pod in items("/api/v1/pods") if pod["metadata"]["namespace"] in TENANTS]


def clear():
    """Deletes the tenants' pods, without waiting out their grace periods."""
    for tenant in TENANTS:
        call("DELETE", f"/api/v1/namespaces/{tenant}/pods")

    def all_gone():
        alive = [pid for tenant in TENANTS for pid in processes.pids_with("environ", f"TRUST_DOMAIN={tenant}")]
        processes.send(alive)
        return not alive and not tenant_pods()
    until(all_gone, "the tenants' pods to be deleted", tenant_pods)
