"""A failed step of the manual destroys nothing."""
import re
import subprocess

import pytest

import harness

# Each row has a page, a step that fails, and a later step of its block that must not run then.
STEPS = [
    ("guide/upgrade.md", "cp BACKUP", "mv restore.db"),
    ("guide/rollout.md", "apply -f node-pools.yaml", "cordon l40s-4"),
    ("guide/rollout.md", "trustDomain: null", "delete -f node-pools.yaml"),
    ("guide/rollout.md", "wait --for", "delete -f node-pools.yaml"),
    ("guide/rollout.md", "trustDomain: common", "delete --ignore-not-found"),
    ("guide/rollout.md", "get resourcequotas", "delete resourcequota"),
    ("guide/rollout.md", "get resourcequotas", "patch resourcequota"),
    ("reference/certificates.md", "wait --for", "rollout restart"),
]
KUBECTL = 'kubectl() { echo "$*" >&2; [[ $* != *"$0"* ]]; }\n'


@pytest.mark.parametrize("page, failing, later", STEPS)
def test_a_failed_step_stops_the_later_ones(tmp_path, page, failing, later):
    blocks = re.findall(r"^```.*?\n(.*?)^```", (harness.ROOT / "docs" / page).read_text(), re.M | re.S)
    block, = (one for one in blocks if failing in one and later in one)

    def calls(failure):
        return subprocess.run(["bash", "-c", KUBECTL + block, failure], cwd=tmp_path, capture_output=True, text=True,
                              timeout=60, check=False).stderr

    assert later in calls("no step") and later not in calls(failing)
