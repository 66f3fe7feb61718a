"""Input as kubectl takes it: directories, URLs, encodings and charts, offline and through the daemon."""
import functools
import http.server
import json
import shlex
import threading

import pytest
import yaml

import harness
import shapes
from test_callers import write_tokens
from test_cli import ctl

GPU = {"nvidia.com/gpu": 1}
TENANT = "apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: audio}\nspec: {}\n"
encodings = pytest.mark.parametrize("encoding", ["utf-8", "utf-16-le", "utf-16-be"])


def windows(text, encoding):
    return ("\ufeff" + text.replace("\n", "\r\n")).encode(encoding)


def workload(name="web", resources=GPU, kind="Deployment", **spec):
    one = shapes.deployment(name, 1, resources, "nlp")
    one["spec"]["template"]["spec"].update(spec)
    return {**one, "kind": kind}


def names(result):
    assert result.status == 0, result
    return [pod["name"] for pod in result.json()["pods"]]


def warnings(report):
    return [text for text in report["caveats"] if text.startswith("warning: ")]


@pytest.fixture(params=["offline", "daemon"])
def dry_run(request, daemon):
    offline = ["--snapshot", daemon.directory / "snapshot.json", "--apply", daemon.directory / "apply.yaml"]
    return functools.partial(ctl, "dry-run", "-o", "json", *(offline if request.param == "offline" else []),
                             server=daemon.admin.url)


@pytest.fixture
def plan(dry_run):
    def run(*objects):
        result = dry_run("-f", "-", stdin=yaml.safe_dump_all(objects))
        assert result.status == 0, result
        return result.json()
    return run


def test_directories(dry_run, tmp_path):
    (tmp_path / "sub").mkdir()
    assert dry_run("-f", tmp_path).status == 66
    (tmp_path / "a.json").write_bytes(windows(json.dumps(workload("a")), "utf-16-le"))
    (tmp_path / "b.yml").write_bytes(windows(yaml.safe_dump(workload("b")), "utf-8"))
    (tmp_path / "empty.yaml").write_text("")
    (tmp_path / "NOTES.txt").write_text("{{")
    (tmp_path / "sub/c.yaml").write_text(yaml.safe_dump(workload("c")))
    (tmp_path / "sub/loop").symlink_to(tmp_path)
    assert names(dry_run("-f", tmp_path)) == ["a-0", "b-0"]
    assert names(dry_run("-R", "-f", tmp_path)) == ["a-0", "b-0", "c-0"]
    assert names(dry_run("-f", f"{tmp_path}/b.yml,{tmp_path}/a.json")) == ["b-0", "a-0"]


@pytest.mark.parametrize("file, text, command", [
    ("kustomization.yaml", "resources: [a.yaml]", ["kubectl", "kustomize"]),
    ("Kustomization", "", ["kubectl", "kustomize"]),
    ("Chart.yaml", "{apiVersion: v2, name: a, version: 1.0.0}", ["helm", "template"]),
])
def test_unrendered_directories_are_refused(dry_run, tmp_path, file, text, command):
    directories = [tmp_path / "base", tmp_path / "it's $prod"]
    for directory in directories:
        directory.mkdir()
        (directory / file).write_text(text)
        (directory / "a.yaml").write_text(yaml.safe_dump(workload()))

    def commands(*arguments):
        result = dry_run(*arguments)
        assert (result.status, result.out) == (65, "")
        return [shlex.split(line.partition("render it: ")[2]) for line in result.err.splitlines()]

    base, prod = [[*command, str(one), "|", "shikirictl", "dry-run", "-f", "-"] for one in directories]
    assert commands("-f", directories[1]) == [prod]
    assert commands("-R", "-f", tmp_path) == [base, prod]
    if text:
        assert commands("-f", directories[0] / file) == [base]
    assert names(dry_run("-f", directories[0] / "a.yaml")) == ["web-0"]


def test_the_command_for_a_wrapper_stays_on_one_line(daemon):
    chart = {"apiVersion": "helm.cattle.io/v1", "kind": "HelmChart", "metadata": {"name": "a", "namespace": "kube-system"},
             "spec": {"chart": "a b" * 40, "targetNamespace": "nlp"}}
    result = ctl("dry-run", "--exit-code", "-f", "-", server=daemon.admin.url, stdin=json.dumps(chart))
    assert result.status == 15 and "nlp/a" in result.out
    assert f"    helm template -f VALUES a '{'a b' * 40}' | shikirictl dry-run -f -" in result.out.splitlines()


def test_outdated_claim_field_is_invalid(plan):
    report = plan(workload(resourceClaims=[{"name": "c", "source": {"resourceClaimTemplateName": "t"}}]))
    assert (report["verdict"], warnings(report)) == ("Invalid", [])
    assert "spec.template.spec.resourceClaims[0].source" in report["pods"][0]["detail"]


def test_url(dry_run, tmp_path):
    (tmp_path / "a.yaml").write_text(yaml.safe_dump(workload()))
    handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory=tmp_path)
    with http.server.HTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        found, missing = [dry_run("-f", f"http://127.0.0.1:{server.server_port}/{name}.yaml") for name in "ab"]
        server.shutdown()
    assert names(found) == ["web-0"]
    assert missing.status == 66 and "404" in missing.err


@pytest.mark.parametrize("text", ["kind: Pod\nmetadata:\n  name: 5\n", "kind: Pod\nmetadata:\n  name: *a\n"])
def test_errors_name_the_file_and_its_line(dry_run, tmp_path, text):
    (tmp_path / "a.yaml").write_text(yaml.safe_dump(workload()))
    (tmp_path / "b.yaml").write_text(text)
    result = dry_run("-f", tmp_path)
    assert result.status == 65 and "b.yaml: " in result.err and "line 3" in result.err


@pytest.mark.parametrize("separator", ["\n", "\n---\n", "\r\n---\r\n", "\n# the next one\n---\n"])
def test_apply_takes_several_json_documents_in_one_file(daemon, tmp_path, separator):
    audio = json.dumps(yaml.safe_load(TENANT))
    apply = functools.partial(ctl, "apply", "--dry-run", "-f", tmp_path / "a.json", server=daemon.admin.url)
    (tmp_path / "a.json").write_text(audio + separator + audio.replace("audio", "video"))
    assert [line.split()[0] for line in apply().lines()] == ["Tenant/audio", "Tenant/video"]
    (tmp_path / "a.json").write_text(audio + separator + audio.replace("audio", "video")[:-1])
    assert apply().status != 0


def test_apply_names_files(daemon, tmp_path):
    apply = functools.partial(ctl, "apply", "--dry-run", "-f", tmp_path, server=daemon.admin.url)
    (tmp_path / "a.json").write_text(json.dumps(yaml.safe_load(TENANT)))
    (tmp_path / "b.yaml").write_text(TENANT.replace("audio", "video"))
    assert len(apply().lines()) == 2
    (tmp_path / "b.yaml").write_text(TENANT)
    assert f"b.yaml: Tenant/audio is also in {tmp_path}/a.json" in apply().err
    (tmp_path / "b.yaml").write_text(TENANT.replace("{}", "&a {}"))
    assert "b.yaml: line 4: anchors" in ctl("apply", "-f", tmp_path, **apply.keywords).err


@encodings
def test_encodings_of_the_daemons_files(tmp_path, authority, encoding):
    write_tokens(tmp_path / "tokens", {"ana": []})
    files = {
        "--snapshot": json.dumps({"kind": "List", "items": shapes.CLUSTER}),
        "--apply": shapes.DOCUMENTS,
        "--policy": "apiVersion: shikiri.dev/v1\nkind: Policy\nmetadata: {name: p}\nspec: {}\n",
        "--config": "apiVersion: shikiri.dev/v1\nkind: DaemonConfiguration\n",
        "--token-file": (tmp_path / "tokens").read_text(),
        "--admin-tls-cert": (authority.directory / "tls.crt").read_text(),
        "--admin-tls-key": (authority.directory / "tls.key").read_text(),
    }
    for flag, text in files.items():
        (tmp_path / flag).write_bytes(windows(text, encoding))
    status, _, errors = harness.run("--check", "--auth=token", *harness.defaults([]),
                                    *(f"{flag}={tmp_path / flag}" for flag in files))
    assert status == 0, errors


@encodings
def test_encodings_of_request_bodies(daemon, encoding):
    response = daemon.admin.post(harness.API + "/dry-runs", windows(json.dumps(workload()), encoding))
    assert response.json().get("verdict") == "FitsByBorrowing", response


def test_import_takes_the_namespace_from_the_command_line():
    text = ("{kind: Pod, metadata: {name: p}}\n---\n"
            "{kind: ResourceQuota, metadata: {name: q, namespace: ''}, spec: {hard: {requests.nvidia.com/gpu: 3}}}")
    load = functools.partial(ctl, "import", "resourcequotas", "-f", "-", "-o", "json", stdin=text)
    assert load("-n", "audio").json()["items"][0]["spec"] == {
        "namespaces": ["audio"], "quota": {"nvidia.com/gpu": {"ceiling": 3}}}
    assert "use -n NAMESPACE (line 3)" in load().err


def test_chart(plan):
    report = plan({"kind": "Service", "metadata": {"name": "web"}}, None, workload(priorityClassName="own"),
                  {"kind": "PriorityClass", "metadata": {"name": "own"}, "value": 77})
    assert (report["verdict"], report["pods"][0]["priority"]) == ("FitsByBorrowing", 77)
    assert report["caveats"][0] == "skipped (not a GPU workload): Service/web"


def test_compute_domain_provides_its_claim_template(plan):
    domain = {"kind": "ComputeDomain", "metadata": {"name": "d", "namespace": "nlp"},
              "spec": {"channel": {"resourceClaimTemplate": {"name": "channel"}}}}
    user = workload(resourceClaims=[{"name": "c", "resourceClaimTemplateName": "channel"}])
    assert plan(domain, user)["verdict"] == "FitsByBorrowing"


def test_pod_without_gpus_is_not_reported_as_unschedulable(daemon):
    result = ctl("dry-run", "-f", "-", server=daemon.admin.url, stdin=json.dumps(workload(resources={})))
    assert "Fits" in result.out and "no node fits" not in result.out


def test_unknown_kind_with_gpus_is_invalid(plan):
    report = plan(workload(), workload(kind="Experiment"))
    assert report["verdict"] == "Invalid"
    assert "Experiment/web requests GPUs at spec.template.spec.containers[0]" in report["pods"][1]["detail"]


def test_pods_of_an_unknown_kind_are_inferred(plan):
    report = plan({"apiVersion": "example.com/v1", "kind": "Model", "metadata": {"name": "m", "namespace": "nlp"},
                   "spec": {"replicas": 2, "resources": {"gpu": 1},
                            "nodeSelector": {"kubernetes.io/hostname": "gpu-cards"}}})
    assert [(pod["verdict"], pod["node"], pod["request"]) for pod in report["pods"]] == [
        ("FitsByBorrowing", "gpu-cards", GPU)] * 2
    assert report["caveats"][0].startswith("Model/m: inferred 2 pods from spec ")


def test_daemon_set_has_a_pod_on_each_matching_node(plan):
    nodes = ["gpu-cards", "gpu-single"]
    terms = [{"matchFields": [{"key": "metadata.name", "operator": "In", "values": [node]}]} for node in nodes]
    affinity = {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": terms}}}
    assert [pod["node"] for pod in plan(workload(kind="DaemonSet", affinity=affinity))["pods"]] == nodes


@pytest.mark.parametrize("objects, words", [
    ([workload(resources={"nvidia.com/gpus": 1})], "did you mean nvidia.com/gpu?"),
    ([workload(resources={"GPU": 1})], "did you mean nvidia.com/gpu?"),
    ([workload(schedulerName="other")], "schedulerName other"),
    ([workload(), workload()], "only the last definition counts"),
    ([workload(kind="DaemonSet", nodeSelector={"a": "b"})], "creates no pods"),
    ([{**workload(kind="RayCluster"), "apiVersion": "ray.io/v1",
       "spec": {"workerGroupSpecs": [{**workload()["spec"], "replicas": 0}]}}], "starts with 0 replicas"),
])
def test_warnings(plan, objects, words):
    [warning] = warnings(plan(*objects))
    assert words in warning


def test_default_scheduler_bypasses_a_second_scheduler(tmp_path):
    running = shapes.pod("a", GPU, schedulerName="shikiri-scheduler", nodeName="gpu-cards")
    (tmp_path / "cluster").write_text(json.dumps({"kind": "List", "items": [*shapes.CLUSTER, running]}))
    text = yaml.safe_dump_all([workload("a"), workload("b", schedulerName="shikiri-scheduler")])
    [warning] = warnings(ctl("dry-run", "--snapshot", tmp_path / "cluster", "-f", "-", "-o", "json", stdin=text).json())
    assert "Deployment/a" in warning and "set schedulerName: shikiri-scheduler" in warning


def test_input_that_evaluates_no_gpu_is_not_passed_in_silence(daemon):
    service = {"apiVersion": "serving.kserve.io/v1beta1", "kind": "InferenceService",
               "metadata": {"name": "llm", "namespace": "nlp"},
               "spec": {"predictor": {"model": {"modelFormat": {"name": "vLLM"}}}}}
    for text, warning in (("---\n# Source: chart\n", "the input has no objects"), (json.dumps(service), "may add GPUs")):
        assert warning in ctl("dry-run", "-f", "-", stdin=text, server=daemon.admin.url).out


def test_a_missing_separator_hides_no_pod(dry_run):
    result = dry_run("-f", "-", stdin=yaml.safe_dump(workload()) + "apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {}\n")
    assert result.status == 65 and "--- missing" in result.err


def test_a_missing_separator_hides_no_node_of_a_snapshot():
    result = ctl("assess", "-f", "-", stdin="".join(yaml.safe_dump(shapes.cards(name)) for name in "ab"))
    assert result.status == 65 and "--- missing" in result.err


JOINED = "# A notebook.apiVersion: v1kind: Podmetadata: {name: p}"


def post_yaml(daemon, text):
    return daemon.admin.request("POST", harness.API + "/dry-runs", text.encode(), {"Content-Type": "application/yaml"})


def test_a_dry_run_that_lost_its_manifest_is_refused(daemon):
    for text, cause in (("", "file name"), ("\ufeff \r\n", "file name"), (JOINED, "--data-binary"),
                        (f"--- {JOINED}", "--data-binary"), (f"---{JOINED}", "--data-binary"), (f"\ufeff\n {JOINED}\r\n", "--data-binary")):
        reply = post_yaml(daemon, text)
        assert reply.status == 400 and cause in reply.json()["detail"], text


def test_other_input_without_objects_still_fits(daemon):
    for text in ("# Nothing yet.", "# kind: Pod", "# apiVersion: v1", "# apiVersion: v1\n# kind: Pod\n", "---\n", "--- # Nothing yet.", f"{JOINED}\n---\n",
                 "{apiVersion: v1, kind: List, items: []}"):
        assert post_yaml(daemon, text).json()["verdict"] == "Fits", text


def test_a_joined_comment_is_refused_only_as_the_whole_input(dry_run, tmp_path):
    (path := tmp_path / "joined.yaml").write_text(JOINED)
    assert dry_run("-f", path).status == 65
    assert names(dry_run("-f", path, "-f", "-", stdin=json.dumps(workload()))) == ["web-0"]
