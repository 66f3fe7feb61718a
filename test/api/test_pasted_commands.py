"""A step of the manual warns of the harm that it can do, and destroys nothing if it fails."""
import os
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


def block_with(page, *texts):
    blocks = re.findall(r"^```.*?\n(.*?)^```", (harness.ROOT / "docs" / page).read_text(), re.M | re.S)
    block, = (one for one in blocks if all(text in one for text in texts))
    return block


def sections_with(pattern):
    """A reader who follows a link sees only that section."""
    pages = [harness.ROOT / "README.md", *harness.ROOT.glob("docs/**/*.md"), *harness.ROOT.glob("deploy/chart/templates/*")]
    found = [section for page in pages for section in re.split(r"^(?=##+ )", page.read_text(), flags=re.M) if re.search(pattern, section)]
    assert found
    return found


@pytest.mark.parametrize("page, failing, later", STEPS)
def test_a_failed_step_stops_the_later_ones(tmp_path, page, failing, later):
    block = block_with(page, failing, later)

    def calls(failure):
        return subprocess.run(["bash", "-c", KUBECTL + block, failure], cwd=tmp_path, capture_output=True, text=True,
                              timeout=60, check=False).stderr

    assert later in calls("no step") and later not in calls(failing)


def test_a_warning_precedes_each_command_that_restarts_a_service():
    restart = r"kubectl (?!-n shikiri-system).* (?:patch|rollout restart) deployment"
    for section in sections_with(restart):
        for before in re.split(restart, section)[:-1]:
            assert re.search(r"restart.*jobs.md#change-a-running-workload", before), before


@pytest.mark.parametrize("fact", ["maxSurge: 1, maxUnavailable: 0", "may take its GPUs", "evict pods of a lower priority", "Recreate.*ReadWriteOnce"])
def test_the_linked_warning_says_what_a_restart_costs(fact):
    section, = sections_with("^## Change a running workload")
    assert re.search(fact, section)


@pytest.mark.parametrize("step", ["update all templates", "add their tolerations", "`schedulerName` in your pod templates", "or remove `schedulerName`",
                                  "owners to restart", "[Rr]ecreate (the|any) GPU pods", "To switch to it", "strategy.type: Recreate",
                                  "Then use `kubectl drain`"])
def test_a_step_in_words_that_restarts_a_service_links_to_the_warning(step):
    for section in sections_with(step):
        assert "jobs.md#change-a-running-workload" in section


def test_advice_to_reuse_values_warns_of_a_failed_revision():
    for section in sections_with("--reset-then-reuse-values"):
        assert re.search("helm history.*failed.*repeat that upgrade", section)


def test_no_wait_for_deletion_selects_pods_that_have_ended():
    """A ReplicaSet deletes neither its Failed nor its Succeeded pods."""
    wait = r"wait --for[ =]delete .* -l (?:.*\\\n)*.*"
    for command in re.findall(wait, "".join(sections_with(wait))):
        assert "status.phase!=Failed,status.phase!=Succeeded" in command


# Like a terminal, this kubectl sends each Ctrl-C to its whole process group.
INTERRUPTED_KUBECTL = """#!/bin/sh
case $* in
*maxSurge*) echo 1 ;;
*maxUnavailable*) echo 0 ;;
cordon*) echo cordoned ;;
*"rollout status"*) kill -INT 0 ;;
*" wait "*) echo continued ;;
uncordon*) kill -INT 0; echo uncordoned ;;
esac
"""


@pytest.mark.parametrize("shell", ["bash", "zsh"])
def test_a_second_interrupt_leaves_no_cordon(tmp_path, shell):
    (tmp_path / "kubectl").write_text(INTERRUPTED_KUBECTL)
    (tmp_path / "kubectl").chmod(0o755)
    # A test that runs in the background inherits an ignored SIGINT.
    done = subprocess.run(["env", "--default-signal=INT", shell, "-c", block_with("guide/tasks.md", "trap ")],
                          env={"PATH": f"{tmp_path}:{os.defpath}"}, start_new_session=True,
                          capture_output=True, text=True, timeout=60, check=False)
    assert done.stdout.split() == ["cordoned", "uncordoned"], done


def test_freeing_a_node_keeps_the_sites_own_cordon(tmp_path):
    kubectl = 'kubectl() { case $* in *maxSurge*) echo 1 ;; *maxUnavailable*) echo 0 ;; *unschedulable*) echo true ;; *" get "*) ;; *) echo "$*" ;; esac; }\n'
    done = subprocess.run(["bash", "-c", kubectl + block_with("guide/tasks.md", "trap ")], cwd=tmp_path,
                          capture_output=True, text=True, timeout=60, check=False)
    assert (done.returncode, done.stdout) == (1, "") and "already cordoned" in done.stderr, done
