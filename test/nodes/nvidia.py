"""NVIDIA's device plugin chart and DRA driver, on the mock NVML."""
import contextlib
import json
import shutil
import subprocess

import yaml

import processes
from kube import CACHE, STATE, apply, run


def plugin_config(mig_strategy, sliced=None, replicas=0, renamed=True):
    config = {"version": "v1", "flags": {"migStrategy": mig_strategy, "useNodeFeatureAPI": False}}
    if sliced:
        resources = [{"name": f"nvidia.com/{sliced}", "replicas": replicas}]
        config["sharing"] = {"timeSlicing": {"renameByDefault": renamed, "resources": resources}}
    return json.dumps(config)


CONFIGS = {
    "whole": plugin_config("none"),
    "shared": plugin_config("none", "gpu", 4),
    "disguised": plugin_config("none", "gpu", 4, renamed=False),
    "single": plugin_config("single"),
    "mixed": plugin_config("mixed"),
    "mixed-shared-slices": plugin_config("mixed", "mig-1g.5gb", 2),
    "mixed-shared-gpus": plugin_config("mixed", "gpu", 4),
}


def install_plugin():
    values = {"gfd": {"enabled": True}, "nfd": {"enabled": False}, "config": {"default": "whole", "map": CONFIGS}}
    manifests = run("helm", "template", "nvdp", CACHE / "nvidia-chart", "-n", "gpu-operator", "--kube-version", "1.34.0",
                    "-f", "-", stdin=json.dumps(values))
    objects = [obj for obj in yaml.safe_load_all(manifests) if obj]
    for pod in (obj["spec"]["template"]["spec"] for obj in objects if obj["kind"] == "DaemonSet"):
        pod["volumes"].append({"name": "mock", "hostPath": {"path": "/run/mock"}})
        for container in pod["containers"]:
            container["volumeMounts"].append({"name": "mock", "mountPath": "/mock"})
    apply({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "gpu-operator"}}, *objects)


def make_driver_root(node):
    """The files of the kernel driver and its libraries that the DRA driver looks for."""
    root = node.directory / "driver"
    files = {f"dev/{name}": "" for name in ("nvidia0", "nvidia1", "nvidiactl", "nvidia-uvm")}
    access = "DeviceFileMinor: 1\nDeviceFileMode: 292\nDeviceFileModify: 1\n"
    files |= {f"proc/nvidia/capabilities/gpu{gpu}/mig/gi{gi}/{ci}access": access
              for gpu in range(2) for gi in range(7) for ci in ("", "ci0/")}
    files["devices"] = "Character devices:\n195 nvidia\n238 nvidia-caps\n\nBlock devices:\n"
    files["usr/bin/nvidia-smi"] = ""
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    libraries = root / "usr/lib/x86_64-linux-gnu"
    libraries.mkdir(parents=True, exist_ok=True)
    for name in ("libnvidia-ml.so.1", "libnvidia-ml.so.580.65.06", "libcuda.so.580.65.06"):
        shutil.copy(CACHE / "libnvidia-ml.so.1", libraries / name)
    shutil.copy("/bin/true", root / "usr/bin/nvidia-smi")
    return root


START_DRIVER = """
for device in "$0"/dev/*; do mount --bind /dev/null "$device"; done
mount --bind "$0/proc" /proc/driver
mount --bind "$0/devices" /proc/devices
MOCK_DIR=/run/mock exec gpu-kubelet-plugin --node-name "$1" --kubeconfig "$KUBECONFIG" --image-name none \
    --cdi-root /run/cdi --container-driver-root "$0" --nvidia-driver-root "$0" --nvidia-cdi-hook-path /bin/true
"""


def device_class(kind):
    selector = f"device.driver == 'gpu.nvidia.com' && device.attributes['gpu.nvidia.com'].type == '{kind}'"
    return {"apiVersion": "resource.k8s.io/v1", "kind": "DeviceClass", "metadata": {"name": f"{kind}.nvidia.com"},
            "spec": {"selectors": [{"cel": {"expression": selector}}]}}


@contextlib.contextmanager
def dra_driver(node):
    """Runs the driver as a process of the node. containerd 1.6 has no CDI, so containers get no devices from it."""
    apply(device_class("gpu"), device_class("mig"))
    command = node.command("unshare", "--mount", "sh", "-ec", START_DRIVER, make_driver_root(node), node.name)
    with open(STATE / "log" / node.name / "dra", "a") as log, subprocess.Popen(command, stdout=log, stderr=log):
        try:
            yield
        finally:
            processes.send(processes.pids_with("cmdline", "gpu-kubelet-plugin", node.name))
    run("kubectl", "delete", "resourceslices", "--field-selector", f"spec.nodeName={node.name}")
