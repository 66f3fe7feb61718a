"""A GPU node of the lab: its mock hardware, its kubelet and its device plugin."""
import contextlib
import json
import subprocess
from pathlib import Path

import processes
from kube import STATE, call, find, is_ready, items, run, until

T4 = "Tesla T4;15360;7.5;-"
LISTEN = "import socket, sys; s = socket.create_server(('127.0.0.1', 0)); print(s.getsockname()[1]); sys.stdin.read()"


def a100(mig="off"):
    """A line of the file that lab/nvml.c reads."""
    return f"NVIDIA A100-SXM4-40GB;40960;8.0;{mig}"


class Node:
    def __init__(self, name):
        self.name = name
        self.path = f"/api/v1/nodes/{name}"
        self.directory = STATE / name
        self.init_pid = run("pgrep", "--parent", (self.directory / "unshare.pid").read_text().strip()).strip()
        self.kubelet_directory = Path(f"/proc/{self.init_pid}/root/var/lib/kubelet")
        self.shape = None

    def command(self, *words):
        """The command line that runs a program on the node."""
        return ["nsenter", "--target", self.init_pid, "--net", "--mount", "--pid", "--ipc", "--uts", *words]

    def get(self):
        return call("GET", self.path)

    def label(self, key, value):
        call("PATCH", self.path, {"metadata": {"labels": {f"nvidia.com/{key}": value}}})

    def labels(self):
        return self.get()["metadata"]["labels"]

    def offers(self):
        """The allocatable GPU resources, without their prefix."""
        allocatable = self.get()["status"]["allocatable"]
        return {name.removeprefix("nvidia.com/"): int(count) for name, count in allocatable.items()
                if name.startswith("nvidia.com/") and count != "0"}

    def await_offers(self, offers):
        until(lambda: self.offers() == offers, f"{self.name} to offer {offers}", self.offers)

    def await_report(self):
        """Returns just after kubelet's next status report, which repairs this field."""
        call("PATCH", f"{self.path}/status", {"status": {"nodeInfo": {"osImage": "stale"}}})
        until(lambda: self.get()["status"]["nodeInfo"]["osImage"] != "stale", f"a report from {self.name}")

    def read_checkpoint(self):
        return json.loads((self.kubelet_directory / "device-plugins/kubelet_internal_checkpoint").read_text())["Data"]

    def registered(self, resource):
        """The devices that kubelet knows, which it may not have reported yet."""
        return self.read_checkpoint()["RegisteredDevices"].get(f"nvidia.com/{resource}") or []

    def checkpoint(self):
        """kubelet's record of the devices in use, as (pod UID, resource, UUID)."""
        return {(entry["PodUID"], entry["ResourceName"], device.partition("::")[0])
                for entry in self.read_checkpoint()["PodDeviceEntries"] or []
                for devices in entry["DeviceIDs"].values() for device in devices}

    def install_gpus(self, gpus):
        self.shape = None
        (self.directory / "mock/gpus").write_text("".join(f"{gpu}\n" for gpu in gpus))

    def configure(self, config):
        """Selects one of nvidia.CONFIGS. The plugin reloads by itself."""
        self.shape = None
        self.label("device-plugin.config", config)

    def reshape(self, config, gpus, offers):
        """Gives an empty node these GPUs and this configuration, as after a reboot."""
        if self.shape != (config, gpus):
            self.remove_plugin()
            self.install_gpus(gpus)
            self.configure(config)
            self.restart_kubelet()
            self.label("gpu.present", "true")
            until(lambda: sum(map(is_ready, self.plugin_pods())) == 2, f"NVIDIA's pods on {self.name}")
            self.await_labels()
            self.await_report()
        self.await_offers(offers)
        self.shape = (config, gpus)

    def as_whole_gpus(self, count=2):
        self.reshape("whole", [a100()] * count, {"gpu": count})

    def await_labels(self):
        features = self.directory / "etc/kubernetes/node-feature-discovery/features.d/gfd"
        until(lambda: features.exists() and features.read_text() == (self.directory / "labels").read_text(),
              f"the labels of {self.name}")

    def plugin_pods(self):
        """The device plugin and GPU Feature Discovery."""
        return items(f"/api/v1/namespaces/gpu-operator/pods?fieldSelector=spec.nodeName={self.name}")

    def remove_plugin(self):
        self.shape = None
        self.label("gpu.present", None)
        until(lambda: not self.plugin_pods(), f"NVIDIA's pods to leave {self.name}")

    def restart_plugin(self):
        old = {pod["metadata"]["name"] for pod in self.plugin_pods()}
        for name in old:
            find("DELETE", f"/api/v1/namespaces/gpu-operator/pods/{name}")
        until(lambda: sum(is_ready(pod) for pod in self.plugin_pods() if pod["metadata"]["name"] not in old) == 2,
              f"new NVIDIA pods on {self.name}")

    def kubelet_pids(self):
        return processes.pids_with("cmdline", "kubelet", f"../{self.name}.conf")

    @contextlib.contextmanager
    def holding(self, what):
        """Pauses a loop of lab/node.sh: kubelet's supervisor, or the publisher of labels."""
        flag = self.directory / f"hold-{what}"
        flag.touch()
        try:
            yield
        finally:
            flag.unlink()

    @contextlib.contextmanager
    def kubelet_stopped(self):
        pids = until(self.kubelet_pids, f"kubelet on {self.name}")
        with self.holding("kubelet"):
            processes.send(pids)
            until(lambda: not self.kubelet_pids(), f"kubelet on {self.name} to exit")
            yield
        until(self.kubelet_pids, f"a new kubelet on {self.name}")

    def restart_kubelet(self):
        with self.kubelet_stopped():
            pass

    def register_again(self):
        """Recreates a deleted Node. kubelet registers only when it starts."""
        self.restart_kubelet()
        until(lambda: find("GET", self.path), f"{self.name} to register")
        (self.directory / "labels").write_text("")

    @contextlib.contextmanager
    def disk_pressure(self):
        ballast = self.kubelet_directory / "ballast"
        ballast.write_bytes(bytes(48 << 20))
        try:
            yield
        finally:
            ballast.unlink()

    @contextlib.contextmanager
    def silent_registry(self):
        """Yields an address on the node's loopback that accepts connections and never answers."""
        command = self.command("python3", "-uc", LISTEN)
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as server:
            yield f"localhost:{int(server.stdout.readline())}"
