"""Isolation breaches and missing GPUs that a simulated dcgm-exporter shows."""
import json

import shapes
from fake_exporter import Exporter, rows
from live import GPU, SHARED, eventually
from test_telemetry import ctl, instance, on, wait_metric


def samples(daemon, name):
    return [line.removeprefix(name) for line in daemon.admin.get("/metrics").text.splitlines() if line.startswith(name + "{")]


def test_each_anomaly_is_an_event_a_metric_and_a_finding_without_names(world):
    for namespace in ("vision-train", "nlp"):
        world.api.create_all([shapes.pod("secret", {GPU: 1}, namespace, nodeName="cards-a") | {"status": {"phase": "Running"}}])
    page = rows(0, "secret", DEV_GPU_UTIL=50) + rows(0, "nlp/secret", DEV_GPU_UTIL=50) + rows(1, DEV_GPU_UTIL=90)
    with Exporter({"cards-a": page}) as exporter:
        daemon = world.start(args=exporter.flags())

        def events():
            return [one for one in world.api.objects("events") if one["reason"].startswith("GPU")]

        eventually(lambda: len(events()) >= 3, "three events")
        wait_metric(daemon, 'shikiri_gpu_active_without_pod{node="cards-a",device="GPU-1"} 1')
        assert sorted((one["reason"], one["regarding"]["name"]) for one in events()) == [
            (reason, "cards-a") for reason in ("GPUActiveWithoutPod", "GPUMissing", "GPUSharedAcrossDomains")]
        assert samples(daemon, "shikiri_gpu_shared_across_domains") == ['{node="cards-a",device="GPU-0"} 1']
        findings = [one for one in json.loads(ctl(daemon, "doctor", "-o", "json"))["findings"] if one["id"].startswith("Gpu")]
        assert {one["id"] for one in findings} == {"GpuMissing", "GpuSharedAcrossDomains", "GpuActiveWithoutPod"}
        assert not [name for name in ("secret", "nlp", "vision") if name in json.dumps([events(), findings])]
        assert "nlp/secret" in daemon.log()


def test_slices_and_replicas_are_judged_by_their_own_device(make_daemon):
    small = "nvidia.com/mig-1g.10gb"
    cluster = [shapes.mixed("mig", {"1g.10gb": 7}, 1), shapes.time_sliced("shared"), shapes.node("dra", {}, {}),
               shapes.device_class(), shapes.resource_slice("dra", [shapes.device(i) for i in range(3)]),
               *(on("mig", name, small, ns=ns) for name in "ab" for ns in ("vision-train", "nlp")),
               *(on("shared", f"p{i}", SHARED) for i in range(20)), on("shared", "last", SHARED, ns="nlp")]
    holders = [("a", 1), ("nlp/a", 2), ("b", 3), ("nlp/b", 3)]
    pages = {"dra": rows(0, DEV_GPU_UTIL=0),
             "mig": "".join(rows(0, pod, instance(i), PROF_GR_ENGINE_ACTIVE=1) for pod, i in holders),
             "shared": "".join(rows(0, pod, DEV_GPU_UTIL=9) for pod in [*(f"p{i}" for i in range(20)), "nlp/last"])}
    with Exporter(pages) as exporter:
        daemon = make_daemon(cluster, args=exporter.flags())
        wait_metric(daemon, 'shikiri_gpus_missing{node="dra"')
        for node in ("mig", "shared"):
            wait_metric(daemon, f'shikiri_gpu_shared_across_domains{{node="{node}"')
        assert samples(daemon, "shikiri_gpu_shared_across_domains") == [
            '{node="mig",device="GPU-0/3"} 1', '{node="shared",device="GPU-0"} 1']
        assert samples(daemon, "shikiri_gpus_missing") == ['{node="dra"} 2', '{node="shared"} 1']
