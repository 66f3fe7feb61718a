"""Checks isolation continuously, from the process table and kubelet's checkpoint. It never asks shikiri."""
import threading
from collections import defaultdict

import processes

INTERVAL_S = 0.1


class Watcher:
    """Reports two kinds of breach.

    1. Live processes of two trust domains have one UUID.
    2. kubelet allocates from a pool after it has forgotten a device of it that another domain's
       process still uses. kubelet chooses at random, so the pod may miss that device by luck.
    """

    def __init__(self, nodes):
        self.nodes = nodes
        self.breaches = set()
        self.domains = defaultdict(set)  # by UUID: the trust domains that ever had it
        self.resources = {}  # by pod UID, from the checkpoints
        self.forgotten = {}  # by pod UID: the holders that kubelet had forgotten when it admitted the pod
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self.watch)

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.stopping.set()
        self.thread.join()

    def take_breaches(self):
        """Stops watching, for a test that expects a breach."""
        self.__exit__()
        breaches, self.breaches = self.breaches, set()
        return breaches

    def watch(self):
        try:
            while not self.stopping.wait(INTERVAL_S):
                self.sample()
            self.sample()
        except Exception as error:
            self.breaches.add(f"the watcher failed: {error!r}")
            raise

    def sample(self):
        # The checkpoints come first: a process found afterwards was alive when they were written.
        checkpoints = {node.name: node.checkpoint() for node in self.nodes}
        holders = processes.holders()
        for node, checkpoint in checkpoints.items():
            self.note_admissions(checkpoint, [holder for holder in holders if holder.node == node])
        for holder in holders:
            self.domains[holder.uuid].add(holder.domain)
            self.breaches |= {f"{holder.pod} and {other.pod} both have {holder.uuid}"
                              for other in holders if other.uuid == holder.uuid and other.domain > holder.domain}
            self.breaches |= {f"kubelet could have given {holder.pod} the {other.uuid} of the running {other.pod}"
                              for other in self.forgotten.get(holder.uid, ()) if other.domain != holder.domain}

    def note_admissions(self, checkpoint, holders):
        recorded = {uid for uid, _, _ in checkpoint}
        for uid, resource, _ in checkpoint:
            if uid not in self.resources:
                self.resources[uid] = resource
                self.forgotten[uid] = [holder for holder in holders
                                       if holder.uid not in recorded and self.resources.get(holder.uid) == resource]
