"""Utilization, waste, GPU health and idle reclaim, with simulated exporters."""
import hashlib
import json
import os
import subprocess

import pytest

import harness
import shapes
from fake_exporter import Exporter, rows
from harness import API
from live import GPU, SHARED, eventually
from schema import Schemas
from test_cli import CTL

SLICE = "nvidia.com/mig-1g.10gb"
BANDED = shapes.DOCUMENTS + """\
  quota: {gpuEquivalents: {guaranteed: 24}}
---
{apiVersion: shikiri.dev/v1, kind: PriorityBand, metadata: {name: all}, spec: {minPriority: 0, maxIdle: %s}}
"""


def policy(spec):
    return f"apiVersion: shikiri.dev/v1\nkind: Policy\nspec: {{{spec}}}\n"


def get(daemon, path, **headers):
    response = daemon.admin.get(API + path, **headers)
    assert response.status == 200, response
    return response.json()


def ctl(daemon, *args):
    return subprocess.run([CTL, "--server", daemon.admin.url, *args], capture_output=True, text=True,
                          timeout=60, check=False).stdout


def wait_metric(daemon, line):
    eventually(lambda: line in daemon.admin.get("/metrics").text, line)


def utilization(daemon):
    return {item["name"]: (item["activity"], item["memoryUsedMiB"], item["state"])
            for item in get(daemon, "/utilization")["items"]}


def health(daemon, node):
    status = get(daemon, f"/nodes/{node}")["status"]
    return status["fence"], status.get("gpuFaults", [])


def on(node, name, resource=GPU, count=1, ns="vision-train"):
    return shapes.pod(name, {resource: count}, ns, nodeName=node)


def instance(number):
    return f',GPU_I_PROFILE="1g.10gb",GPU_I_ID="{number}"'


def test_activity_is_attributed_only_where_it_is_proven(make_daemon):
    cluster = [shapes.cards("whole"), shapes.mixed("mig", {"1g.10gb": 7}, 1),
               *(shapes.time_sliced(name) for name in ("busy", "quiet", "partial")),
               on("whole", "pair", count=2), on("whole", "half-seen", count=2),
               *(on("whole", name) for name in ("new-names", "old-labels", "garbage", "misplaced")),
               on("mig", "slice", SLICE), on("mig", "false-zero", SLICE),
               *(on(name, name, SHARED) for name in ("busy", "quiet", "partial"))]
    pages = {
        "whole": rows(0, "pair", ',gpu="6",pod="garbage"', PROF_GR_ENGINE_ACTIVE=0.5, DEV_GPU_UTIL=99, DEV_FB_USED=10)
        + 2 * rows(1, "pair", PROF_GR_ENGINE_ACTIVE=0, DEV_FB_USED=5) + rows(2, "half-seen", DEV_GPU_UTIL=0)
        + rows(4, "new-names", PROF_GR_ENGINE_UTIL_RATIO="8e-06", DEV_FB_USED_BYTES=3 << 30)
        + rows(6, "garbage", DEV_GPU_UTIL=808334905, DEV_FB_USED="no value", DEV_ROW_REMAP_FAILURE=2**63 - 14)
        + 'DCGM_FI_DEV_GPU_UTIL{gpu="5", uuid="GPU-5",pod_name="old-labels",pod_namespace="vision-train",} 41',
        "mig": rows(0, "slice", instance(7), PROF_GR_ENGINE_ACTIVE=0.25) + rows(0, DEV_GPU_TEMP_CELSIUS=50)
        + rows(0, "false-zero", instance(8), DEV_GPU_UTIL=0) + rows(0, "misplaced", instance(9), PROF_GR_ENGINE_ACTIVE=0),
        "busy": rows(0, "busy", DEV_GPU_UTIL=0) + rows(1, DEV_GPU_UTIL=70),
        "quiet": rows(0, DEV_GPU_UTIL=0) + rows(1, DEV_GPU_UTIL=0),
        "partial": rows(0, "partial", DEV_GPU_UTIL=0),
    }
    with Exporter(pages) as exporter:
        daemon = make_daemon(cluster, policy=policy("idle: {after: 0s}"), args=[*exporter.flags(), "--pod-metrics"])
        wait_metric(daemon, 'shikiri_dcgm_exporters{state="up"} 5')
        assert utilization(daemon) == {
            "pair": (0.25, 15, "active"), "new-names": (8e-06, 3072, "idle"), "old-labels": (0.41, None, "active"),
            "slice": (0.25, None, "active"), "quiet": (None, None, "idle"),
            **dict.fromkeys(("half-seen", "garbage", "misplaced", "false-zero", "busy", "partial"),
                            (None, None, "unknown"))}
        metrics = daemon.admin.get("/metrics").text
        assert metrics.count("shikiri_pod_gpu_utilization_ratio{") == 4 and "shikiri_gpu_unhealthy{" not in metrics
        assert 'ratio{namespace="vision-train",pod="pair",tenant="vision"} 0.25\n' in metrics
        assert 'shikiri_quota_remaining{tenant="vision",unit="gpuEquivalents"} 10.964' in metrics
        table = ctl(daemon, "top", "pods", "-o", "csv").splitlines()
        assert ",idle," in table[1] and "vision-train,pair,vision,whole,25,15,active," in table
        assert "vision-train,garbage,vision,whole,,,unknown," in table


def test_a_stuck_engine_field_and_unlabelled_sharing_give_no_false_figures(make_daemon):
    cluster = [shapes.cards("stuck"), shapes.node("sliced", {GPU: 4}, {}), shapes.node("single", {GPU: 1}, {})]
    pages = {name: rows(0, name, PROF_GR_ENGINE_ACTIVE=0, DEV_GPU_UTIL=80) for name in ("stuck", "sliced", "single")}
    with Exporter(pages) as exporter:
        daemon = make_daemon(cluster + [on(name, name) for name in pages], policy=policy("idle: {after: 0s}"), args=exporter.flags())
        wait_metric(daemon, 'shikiri_dcgm_exporters{state="up"} 3')
        assert utilization(daemon) == {"stuck": (0.8, None, "active"), "single": (0.8, None, "active"),
                                       "sliced": (None, None, "unknown")}


def test_dra_gpus_are_matched_by_uuid(make_daemon):
    devices = [shapes.device(i) for i in range(2)]
    cluster = [shapes.node("dra", {}, {}), shapes.device_class(), shapes.resource_slice("dra", devices)]
    for i, names in enumerate([["alone"], ["first", "second"]]):
        devices[i]["attributes"]["uuid"]["string"] = f"GPU-{i}"
        pods = [shapes.pod(name, nodeName="dra", resourceClaims=[{"name": "gpu", "resourceClaimName": f"c{i}"}])
                for name in names]
        cluster += [*pods, shapes.claim(f"c{i}") | {"status": shapes.allocated("dra", [f"gpu-{i}"], *pods)}]
    with Exporter({"dra": rows(0, DEV_GPU_UTIL=30) + rows(1, "first", DEV_GPU_UTIL=60)}) as exporter:
        daemon = make_daemon(cluster, args=exporter.flags())
        wait_metric(daemon, '{state="up"} 1')
        assert {name: row[0] for name, row in utilization(daemon).items()} == {"alone": 0.3, "first": None, "second": None}
        assert "shikiri_pod_gpu" not in daemon.admin.get("/metrics").text


def test_a_broken_exporter_affects_only_its_node(make_daemon):
    pages = {"hangs": None, "redirects": 302, "large": ("#" * 999 + "\n") * 9000, "long-line": "x" * 70000,
             "other": "up 1\n", "works": rows(0, "p", DEV_GPU_UTIL=50)}
    with Exporter(pages) as exporter:
        daemon = make_daemon([*map(shapes.cards, [*pages, "none"]), on("works", "p")], args=exporter.flags())
        for node in ("large", "long-line", "redirects", "other"):
            wait_metric(daemon, f'shikiri_dcgm_exporter_failing{{node="{node}"')
        eventually(lambda: utilization(daemon)["p"][0] == 0.5, "the working exporter")
        assert daemon.admin.get("/metrics").text.count("the response is too large") == 2
        findings = ctl(daemon, "doctor", "-o", "json")
        assert "ExporterFailing" in findings and "without a dcgm-exporter: 1" in findings
        pages["works"] = 500
        eventually(lambda: utilization(daemon)["p"][2] == "unknown", "unknown after a failure")
        assert "/redirected" not in dict(exporter.requests)


@pytest.mark.parametrize("flag", ["--dcgm-pods=app=x", "--dcgm-pods=ns/", "--dcgm-url=n", "--dcgm-url=n=file:///none",
                                  *(f"--dcgm-pods=ns/app=x:{port}" for port in ("", 0, 65536, "http", "1k")),
                                  "--dcgm-url=n=http://u:p@127.0.0.1/", "--dcgm-interval=0s", "--pod-metrics"])
def test_bad_flags_are_rejected(flag):
    status, _, errors = harness.run("--check", flag)
    assert status in (64, 78) and flag.partition("=")[0] in errors


def test_bad_policies_are_rejected(daemon):
    for spec in ("health: {xids: [31]}", "health: {xids: [999]}", "health: {xids: 48}", "health: {action: on}",
                 "health: {maxCordoned: 2}", "idle: {below: 0}", "idle: {below: []}"):
        assert daemon.admin.post(API + "/policy:validate", policy(spec), "application/yaml").status in (400, 422), spec


@pytest.mark.parametrize("unusable", [[], [shapes.disguised("replicas", product=shapes.H100)]])
def test_pending_pods_count_each_free_gpu_once(make_daemon, unusable):
    """Three GPUs are free on three nodes, and fifty pods need two on one node."""
    cluster = [*(one for node in "abc" for one in (shapes.cards(node, 2), on(node, f"on-{node}"))),
               *(shapes.pod(f"wide-{i}", {GPU: 2}, "nlp") for i in range(50)), *unusable]
    with Exporter({"a": ""}) as exporter:
        daemon = make_daemon(cluster, json.dumps(shapes.tenant("all", []) | {"spec": {"namespaces": ["nlp", "vision-train"]}}),
                             policy(f"units: {{modelFactors: {{{shapes.H100}: 1000}}}}"), exporter.flags())
        totals = eventually(lambda: get(daemon, "/waste")["totals"], "waste has been counted")
    hours = {total["kind"]: float(total["gpuEquivalentHours"]) for total in totals}
    assert hours["fragmented"] > 0 and hours["pending"] == pytest.approx(hours["fragmented"], abs=0.002)


def test_waste_and_hours_are_private_and_survive_a_restart(make_daemon, tmp_path):
    cluster = [shapes.cards("a", 4), shapes.cards("b", 1), on("a", "lab", ns="nlp"), on("a", "small"), on("a", "right"),
               shapes.pod("wide", {GPU: 2})]
    page = (rows(0, "nlp/lab", DEV_GPU_UTIL=0) + rows(1, "small", DEV_GPU_UTIL=10, DEV_FB_USED=6000)
            + rows(2, "right", DEV_GPU_UTIL=80, DEV_FB_USED=6000))
    ledger = ["--ledger", str(tmp_path / "ledger.db")]
    documents = "".join("\n---\n" + json.dumps(shapes.tenant(name, []) | {"spec": spec}) for name, spec in {
        "vision": {"namespaces": ["vision-train"]}, "nlp": {"namespaces": ["nlp"], "members": {"users": ["nina"]}}}.items())
    # A large factor makes a second visible in hours.
    scaled = policy(f"idle: {{after: 0s}}, units: {{modelFactors: {{{shapes.H100}: 1000}}}}")
    with Exporter({"a": page}) as exporter:
        daemon = make_daemon(cluster, documents, scaled, [*ledger, *exporter.flags()])
        eventually(lambda: len(get(daemon, "/waste")["items"]) == 5, "five kinds")
        daemon.stop()
    daemon = make_daemon(cluster, documents, scaled, ledger)
    report = get(daemon, "/waste")
    assert not Schemas(daemon.admin.get("/openapi.json").json()).faults({"$ref": "#/components/schemas/Waste"}, report)
    assert {item["kind"]: (item["tenant"], item["subject"]) for item in report["items"]} == {
        "idle": ("nlp", "Pod/lab"), "oversized": ("vision", "Pod/small"),
        "fragmented": ("", "CardsBusy"), "pending": ("vision", "CardsBusy"), "reserved": ("vision", "Queued")}
    assert "Pending pods may take their GPUs" in json.dumps(report)
    assert "Request nvidia.com/mig-1g.10gb" in ctl(daemon, "waste") and "MEASURED" in ctl(daemon, "usage")
    for verb in ("waste", "usage"):
        assert {item["tenant"] for item in json.loads(ctl(daemon, verb, "-n", "nlp", "-o", "json"))["items"]} == {"nlp"}
    total = get(daemon, "/usage")["total"]
    assert float(total["activeGpuHours"]) / float(total["measuredGpuHours"]) == pytest.approx(0.3, abs=0.02)
    daemon.stop()

    (tmp_path / "tokens").write_text(hashlib.sha256(b"secret").hexdigest() + ",nina\n")
    daemon = make_daemon(cluster, documents, scaled, [*ledger, "--auth=token", f"--token-file={tmp_path}/tokens"])
    for path in ("/waste", "/usage", "/utilization"):
        answer = get(daemon, path, Authorization="Bearer secret")
        assert {item["tenant"] for item in answer["items"] + answer.get("totals", [])} == {"nlp"}


def test_a_request_that_no_empty_node_holds_is_not_fragmentation(make_daemon):
    cluster = [shapes.cards("a"), shapes.cards("b"), shapes.pod("wide", {GPU: 16}), shapes.pod("cpus", {GPU: 1, "cpu": 99}),
               shapes.cards("no-cpu", product=shapes.A100), on("no-cpu", "batch", "cpu", 64),
               shapes.mixed("mig", {"1g.10gb": 7}, 1), shapes.pod("slice", {"nvidia.com/mig-3g.40gb": 1})]
    daemon = make_daemon(cluster, args=["--dcgm-interval=100ms"])
    items = eventually(lambda: get(daemon, "/waste")["items"], "a report")
    assert {(item["model"], item["profile"], item["subject"]) for item in items if item["kind"] == "fragmented"} == {
        (shapes.A100, "", "InsufficientResources"), (shapes.A100, "1g.10gb", "ResourceNotOffered")}
    assert f"{shapes.A100} 1g.10gb" in ctl(daemon, "waste")


def booted(name, boot_id="first", *conditions):
    node = shapes.cards(name)
    node["status"]["nodeInfo"] = {"bootID": boot_id}
    node["status"]["conditions"] += [dict(zip(("type", "status", "message", "reason"), one, strict=False)) for one in conditions]
    return node


def put_policy(daemon, spec):
    headers = {"If-Match": daemon.admin.get(API + "/policy").header("ETag"), "Content-Type": "application/yaml"}
    assert daemon.admin.put(API + "/policy", policy(spec), headers).status == 200


def test_faults_cordon_up_to_the_limit_until_a_reboot_or_an_uncordon(make_daemon, tmp_path):
    cluster, evidence = [booted("a"), booted("b"), on("a", "running")], ["GPU 3 (GPU-3): XID 79"]
    pages = dict.fromkeys("ab", rows(3, DEV_XID_ERRORS=79))
    with Exporter(pages) as exporter:
        daemon = make_daemon(cluster, args=["--ledger", str(tmp_path / "ledger.db"), *exporter.flags()])
        eventually(lambda: health(daemon, "a") == health(daemon, "b") == ("", evidence), "only reported")
        put_policy(daemon, "health: {action: cordon}")
        wait_metric(daemon, "shikiri_gpu_cordons_withheld 1")
        pages["a"] = rows(3, DEV_XID_ERRORS=0)
        daemon.kill()
        daemon.start()
        answer = daemon.extender.post("/scheduler/v1/filter", shapes.args(shapes.pod("p", {GPU: 1}), "ab")).json()
        assert answer["NodeNames"] == ["b"] and answer["FailedAndUnresolvableNodes"]["a"].startswith("GpuUnhealthy: ")
        assert evidence[0] in ctl(daemon, "describe", "node", "a") and "running" in utilization(daemon)
        assert "GpuUnhealthy" in ctl(daemon, "doctor") and evidence[0] in json.dumps(get(daemon, "/audit"))

        daemon.admin.put(API + "/emulate/nodes/a", booted("a", "second"))
        eventually(lambda: health(daemon, "b") == ("GpuUnhealthy", evidence), "room below the limit")
        assert health(daemon, "a") == ("", [])
        ctl(daemon, "uncordon", "b")
        daemon.stop()
        pages["b"] += rows(4, DEV_ROW_REMAP_FAILURE=1)
        daemon.start()
        eventually(lambda: health(daemon, "b") == ("GpuUnhealthy", ["GPU 4 (GPU-4): row remap failed"]), "a new fault")
        put_policy(daemon, "health: {action: off}")
        assert health(daemon, "b") == ("", []) and get(daemon, "/ledger/verify")["sound"]


def test_node_conditions_need_no_exporter(make_daemon):
    bad = [("AcceleratedHardwareReady", "False"), ("GpuMemWatch", "True"), ("XIDErrors", "True", "XID 31, 79")]
    fine = [("AcceleratedHardwareReady", "Unknown"), ("GPUClockThrottling", "True"), ("XidCriticalError", "False"),
            ("SysLogsXIDError", "True", "ErrorCode:31 PCI:0000:00:08")]
    daemon = make_daemon([booted("bad", "first", *bad), booted("fine", "first", *fine)])
    eventually(lambda: len(health(daemon, "bad")[1]) == 3, "three conditions")
    assert health(daemon, "fine") == ("", [])
    assert ["unhealthy" in ctl(daemon, "get", "node", name) for name in ("bad", "fine")] == [True, False]
    daemon.admin.put(API + "/emulate/nodes/bad", booted("bad"))
    eventually(lambda: health(daemon, "bad") == ("", []), "cleared")


def test_a_new_xid_in_a_dismissed_condition_counts(make_daemon):
    daemon = make_daemon([booted("a", "first", ("SysLogsXIDError", "True", "ErrorCode:119"))], policy=policy("health: {action: cordon}"))
    eventually(lambda: health(daemon, "a")[0], "the cordon")
    ctl(daemon, "uncordon", "a")
    assert health(daemon, "a") == ("", [])
    daemon.admin.put(API + "/emulate/nodes/a", booted("a", "first", ("SysLogsXIDError", "True", "ErrorCode:119;ErrorCode:31;ErrorCode:79")))
    eventually(lambda: health(daemon, "a") == ("GpuUnhealthy", ["Node condition SysLogsXIDError is True: XID 79"]), "the new XID")


def test_a_condition_counts_unless_a_program_can_raise_all_its_codes(make_daemon):
    messages = {"kernel": "NVRM: Xid (PCI:0000:3b:00): 31, pid=79", "dash": "detected XID-13 on the instance",
                "bad-kernel": "Xid 31; Xid (PCI:0000:3b:00): 79, pid=31", "bad-dash": "XID 43, then XID-48",
                "bad-name": "ErrorCode:31 GPU:0;ErrorCode:DCGM_FR_VOLATILE_DBE_DETECTED GPU:1", "bad-cut": "Xid (PCI"}
    daemon = make_daemon([booted(name, "first", ("XIDErrors", "True", text)) for name, text in messages.items()])
    wait_metric(daemon, "shikiri_gpu_unhealthy{")
    assert [name for name in messages if health(daemon, name)[1]] == [name for name in messages if "bad" in name]


def test_absent_software_is_no_evidence_but_hides_none(make_daemon):
    imex = "ErrorCode:DCGM_FR_IMEX_UNHEALTHY GPU:1 IMEX daemon is not ready;"
    lost, code = "failed to initialize DCGM: no connection", "DCGM detected issues in health check system with error code "
    nvsentinel = {"imex": imex * 2, "imex-app": imex + "ErrorCode:31", "no-dcgm": "ErrorCode:DCGM_CONNECTIVITY_ERROR",
                  "bad-link": imex + "ErrorCode:DCGM_FR_NVLINK_DOWN GPU:2", "bad-xid": "ErrorCode:74;" + imex,
                  "bad-other": imex + "ErrorCode:GPU_LOST"}
    eks = {"lost": (lost, "DCGMError"), "silent": ("", "DCGMError"), "code": (code + "122", "DCGMHealthCode122"),
           "bad-code": (f"{code}4; {code}122", "DCGMHealthCode122"), "bad-reason": (lost, "NvidiaNVLinkError"),
           "bad-earlier": ("detected XID-79 on the instance; " + lost, "DCGMError"),
           "bad-words": ("detected 1 Nvidia Double Bit error(s); " + lost, "DCGMError")}
    daemon = make_daemon([*(booted(name, "first", ("GpuNvlinkWatch", "True", text)) for name, text in nvsentinel.items()),
                          *(booted(name, "first", ("AcceleratedHardwareReady", "False", *rest)) for name, rest in eks.items())])
    wait_metric(daemon, "shikiri_gpu_unhealthy{")
    assert [name for name in nvsentinel | eks if health(daemon, name)[1]] == [name for name in nvsentinel | eks if "bad" in name]


def test_the_daemon_and_an_offline_dry_run_cordon_the_same_gpu_nodes(make_daemon, tmp_path):
    no_gpu = shapes.node("a-no-gpu", {}, {})
    cluster = [*(booted(name, "first", ("AcceleratedHardwareReady", "False")) for name in "cb"), no_gpu]
    no_gpu["status"]["conditions"] = cluster[0]["status"]["conditions"]
    files = {"snapshot": json.dumps({"apiVersion": "v1", "kind": "List", "items": cluster}), "apply": shapes.DOCUMENTS,
             "policy": policy("health: {action: cordon}"), "pod": json.dumps(shapes.pod("p", {GPU: 1}))}
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    daemon = make_daemon(cluster, policy=files["policy"])
    wait_metric(daemon, "shikiri_gpu_unhealthy{")
    assert "shikiri_gpu_cordons_withheld 1" in daemon.admin.get("/metrics").text
    for source in ([f"--server={daemon.admin.url}"], [f"--{name}={name}" for name in ("snapshot", "apply", "policy")]):
        report = subprocess.check_output([CTL, "dry-run", "-f", "pod", "-o", "json", *source], cwd=tmp_path, timeout=60)
        pod, = json.loads(report)["pods"]
        assert pod["node"] == "c" and [one["name"] for one in pod["nodes"] if one.get("code") == "GpuUnhealthy"] == ["b"]


@pytest.mark.parametrize("port, suffix", [(9400, ""), (9445, ":9445")])
def test_only_selected_pods_are_scraped_and_events_are_sent(world, port, suffix):
    ip = f"127.94.{os.getpid() >> 8 & 255}.{os.getpid() & 255}"
    lab = world.running("lab", "cards-a", {GPU: 1})
    for node, namespace, app in [("cards-a", "nobodys", "dcgm"), ("cards-b", "nlp", "dcgm"), ("cards-c", "nobodys", "x")]:
        pod = shapes.pod(node, ns=namespace, nodeName=node) | {"status": {"phase": "Running", "podIP": ip}}
        pod["metadata"]["labels"] = {"app": app}
        world.api.create_all([pod])
    with Exporter({"metrics": rows(0, "lab", DEV_GPU_UTIL=0, DEV_XID_ERRORS=48)}, (ip, port)) as exporter:
        daemon = world.start(documents=BANDED % "1ms",
                             args=["--dcgm-pods=nobodys/app=dcgm" + suffix, "--dcgm-interval=100ms", "--reclaim=evict"])
        assert "maxIdle" in eventually(lambda: world.events(lab, "GPUIdle"), "a warning")[0]["note"]
        event, = eventually(lambda: [one for one in world.api.objects("events") if one["reason"] == "GPUUnhealthy"], "event")
        assert (event["regarding"]["kind"], event["regarding"]["name"]) == ("Node", "cards-a")
        wait_metric(daemon, '{state="missing"} 4')
        assert ctl(daemon, "get", "priority-bands").split()[-1] == "1ms"
        assert set(exporter.requests[0][1]) == {"Host", "Accept"}


@pytest.mark.skipif(os.environ.get("SHIKIRI_TEST_FULL") != "1", reason="waits out the five-minute warning")
def test_an_idle_pod_is_evicted_and_its_replacement_evicts_nothing(make_daemon):
    def replica(name, **spec):
        pod = shapes.pod(name, {GPU: 1}, "nlp", priority=50, **spec)
        pod["metadata"]["ownerReferences"] = [{"apiVersion": "batch/v1", "kind": "Job", "name": "lab", "controller": True}]
        return pod

    owed, worker = shapes.pod("owed", {GPU: 1}), on("a", "worker", ns="nlp")
    with Exporter({"a": rows(0, "nlp/lab-1", DEV_GPU_UTIL=0) + rows(1, "nlp/worker", DEV_GPU_UTIL=90)}) as exporter:
        daemon = make_daemon([shapes.cards("a", 2), replica("lab-1", nodeName="a"), worker, owed], BANDED % "1s",
                             args=[*exporter.flags("1s"), "--reclaim=evict"])
        eventually(lambda: daemon.events("pod evicted to reclaim its GPUs"), "the eviction", timeout=400)
        eventually(lambda: list(utilization(daemon)) == ["worker"], "the idle pod is gone")
        assert daemon.extender.post("/scheduler/v1/bind", shapes.binding(owed, "a")).json()["Error"] == ""
        victims = {"a": {"Pods": [{"UID": worker["metadata"]["uid"]}], "NumPDBViolations": 0}}
        for pod, nodes in [(replica("lab-2"), []), (shapes.pod("other", {GPU: 1}, "nlp", priority=50), ["a"])]:
            answer = daemon.extender.post("/scheduler/v1/preempt", {"Pod": pod, "NodeNameToMetaVictims": victims}).json()
            assert list(answer["NodeNameToMetaVictims"]) == nodes
        assert "Job/nlp/lab" in ctl(daemon, "audit")
        assert daemon.admin.post(API + "/emulate/pods", replica("lab-2")).status < 300
        assert "displaces no pod until" in get(daemon, "/pods/nlp/lab-2/explanation")["headline"]
