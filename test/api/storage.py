"""PersistentVolumeClaims, PersistentVolumes and StorageClasses, as an API server returns them."""
ZONE = "topology.kubernetes.io/zone"


def volume(name, zone=None):
    spec = {"csi": {"driver": "disk.example.com", "volumeHandle": name}}
    if zone:
        spec["nodeAffinity"] = {"required": {"nodeSelectorTerms": [
            {"matchExpressions": [{"key": ZONE, "operator": "In", "values": [zone]}]}]}}
    return {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": name}, "spec": spec}


def claim(name, ns="vision-train", **spec):
    annotations = {"pv.kubernetes.io/bind-completed": "yes"} if "volumeName" in spec else {}
    return {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "spec": spec,
            "metadata": {"name": name, "namespace": ns, "annotations": annotations}}


def bound(name, zone=None, ns="vision-train", **spec):
    """A claim and its volume."""
    return [claim(name, ns, volumeName=f"pv-{name}", **spec), volume(f"pv-{name}", zone)]


def storage_class(name, zone, default_since=None):
    metadata = {"name": name}
    if default_since:
        metadata |= {"creationTimestamp": f"{default_since}-01-01T00:00:00Z",
                     "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}}
    return {"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": metadata,
            "provisioner": "disk.example.com", "volumeBindingMode": "WaitForFirstConsumer",
            "allowedTopologies": [{"matchLabelExpressions": [{"key": ZONE, "values": [zone]}]}]}


def mounts(*names):
    return [{"name": f"v{i}", "persistentVolumeClaim": {"claimName": name}} for i, name in enumerate(names)]


def in_zone(node, zone):
    node["metadata"]["labels"][ZONE] = zone
    return node
