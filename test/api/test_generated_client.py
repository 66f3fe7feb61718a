"""Standard tools accept /openapi.json, and the TypeScript client that they generate from it works."""
import fcntl
import json
import os
import re
import subprocess

import pytest
import shapes
from harness import API, ROOT
from live import eventually
from test_callers import PEOPLE, get, secret, write_tokens

TOOLS = ROOT / "build-tools/openapi"
BIN = TOOLS / "node_modules/.bin"
# openapi-typescript 7.13 needs TypeScript 5.
PACKAGES = ["openapi-typescript@7.13.0", "openapi-fetch@0.17.0", "typescript@5.9.3", "@stoplight/spectral-cli@6.17.1"]
NO_TELEMETRY = {"SCARF_ANALYTICS": "false", "REDOCLY_TELEMETRY": "off", "npm_config_update_notifier": "false"}
MAIN = 'import { run } from "./client.mjs"; console.log(JSON.stringify(await run(...process.argv.slice(2))));'


def run(folder, *command):
    done = subprocess.run(command, cwd=folder, env={**os.environ, **NO_TELEMETRY}, stdin=subprocess.DEVNULL,
                          capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


@pytest.fixture(scope="module", autouse=True)
def install_tools():
    TOOLS.mkdir(parents=True, exist_ok=True)
    stamp, wanted = TOOLS / "installed", " ".join(PACKAGES)
    with (TOOLS / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not stamp.is_file() or stamp.read_text() != wanted:
            run(TOOLS, "npm", "install", "--loglevel=error", "--no-audit", "--no-fund", "--ignore-scripts",
                "--prefix", TOOLS, *PACKAGES)
            stamp.write_text(wanted)


def test_the_linter_finds_no_error(daemon, tmp_path):
    (tmp_path / "openapi.json").write_bytes(daemon.admin.get("/openapi.json").body)
    (tmp_path / ".spectral.json").write_text(json.dumps({"extends": "spectral:oas"}))
    findings = json.loads(run(tmp_path, BIN / "spectral", "lint", "--quiet", "--format=json", "openapi.json"))
    # These are warnings. Operations have summaries instead of descriptions, and the dashboard is at /ui/.
    assert {one["code"] for one in findings} == {"info-contact", "operation-description", "path-keys-no-trailing-slash"}


def compile_client(daemon, folder):
    source = (ROOT / "test/api/generated_client.mts").read_text()
    assert not re.search(r"\b(as|any)\b|@ts-", source), "the client must need no cast"
    (folder / "client.mts").write_text(source)
    (folder / "main.mjs").write_text(MAIN)
    (folder / "node_modules").symlink_to(TOOLS / "node_modules")
    (folder / "openapi.json").write_bytes(daemon.admin.get("/openapi.json").body)
    run(folder, BIN / "openapi-typescript", "openapi.json", "--output", "shikiri.ts")
    options = {"strict": True, "skipLibCheck": True, "target": "es2022", "module": "nodenext", "types": []}
    (folder / "tsconfig.json").write_text(json.dumps({"compilerOptions": options, "files": ["client.mts"]}))
    run(folder, BIN / "tsc")


def test_a_typescript_client_sets_a_quota_and_reads_scores_and_a_bill(make_daemon, tmp_path):
    write_tokens(tmp_path / "tokens", PEOPLE)
    cluster = [shapes.cards("small", 4), shapes.cards("large"), shapes.cards("full"), shapes.namespace("speech"),
               shapes.namespace("nlp"), shapes.pod("runs", {"nvidia.com/gpu": 8}, "nlp", nodeName="full")]
    daemon = make_daemon(cluster, json.dumps(shapes.tenant("nlp", ["nlp"])),
                         args=["--auth", "token", "--token-file", str(tmp_path / "tokens")])
    compile_client(daemon, tmp_path)

    def read_bill():
        return get(daemon, "root", API + "/usage?from=2020-01-01").json()

    eventually(lambda: float(read_bill()["total"]["cost"]) > 0, "the running pod is charged")
    bill = read_bill()
    results = json.loads(run(tmp_path, "node", "main.mjs", daemon.admin.url, secret("root"), bill["to"]))
    assert any("98 gpuEquivalents" in warning for warning in results.pop("warnings"))
    assert results == {
        "refusal": 401, "created": "speech", "ceilings": ["99", "2", "4", "4"], "stale": 412,
        "verdict": "FitsByBorrowing", "node": "small", "free": 4,
        "scores": [["small", True, 10], ["large", True, 9], ["full", False, None]],
        "bill": [["nlp", bill["total"]["gpuEquivalentHours"]]], "total": bill["total"]["cost"]}
