"""test/run.sh --full reuses only what passed for the same sources. Two suites are scripts that log their runs."""
import os
import re
import subprocess


def run(checkout, program="test/run.sh", mode="--full", **env):
    """The suites that ran, and the output."""
    ran = checkout / "build-logs/ran"
    ran.write_text("")
    done = subprocess.run([program, mode, "--suite", "arm64", "--suite", "macos"], cwd=checkout, text=True, check=False,
                          env={"PATH": os.environ["PATH"], **env}, stdout=subprocess.PIPE)
    assert (done.returncode == 0) == (" 0 failed, " in done.stdout.splitlines()[-1]), done.stdout
    return sorted(ran.read_text().split()), done.stdout


def test_a_failed_suite_runs_again_and_a_passed_one_is_named(checkout):
    ran, printed = run(checkout, THEN="exit 1")
    assert ran == ["arm64", "macos"] and printed.endswith("1 passed, 1 failed, 0 skipped\n")
    assert re.search(r"^ +\d+ s  macos$", printed, re.M)
    ran, printed = run(checkout)
    assert ran == ["macos"] and "same sources: arm64\n" in printed and printed.endswith("2 passed, 0 failed, 0 skipped\n")


def test_nothing_is_reused_in_ci_or_after_a_change(checkout):
    assert [run(checkout)[0], run(checkout)[0]] == [["arm64", "macos"], []]
    for other in ({"program": ".ci/run"}, {"mode": "--ci"}, {"SHIKIRI_E2E_CHURN": "1s"}):
        assert run(checkout, **other)[0] == ["arm64", "macos"]
    for content in ("new", "edited"):
        (checkout / "a.c").write_text(content)
        assert run(checkout)[0] == ["arm64", "macos"]


def test_a_pass_during_an_edit_is_not_recorded(checkout):
    run(checkout, THEN="touch a.c")
    (checkout / "a.c").unlink()
    assert "macos" in run(checkout)[0]


def test_the_last_line_counts_skipped_tests(checkout):
    printed = run(checkout, THEN="echo 3 passed, 0 failed, 2 skipped")[1]
    assert printed.endswith("4 passed, 0 failed, 2 skipped\n")
    ran, printed = run(checkout)
    assert ran == [] and printed.endswith("4 passed, 0 failed, 2 skipped\n")


def test_known_faults_are_listed_above_the_last_line(checkout):
    assert "known faults" not in run(checkout, mode="--ci")[1]
    suite = "echo KNOWN seed 7, churn: One; echo KNOWN seed 10, churn: Two; echo 3 passed, 0 failed, 3 skipped"
    for expected in (["arm64", "macos"], []):
        ran, printed = run(checkout, THEN=suite)
        heading, *rest = printed.splitlines()[-4:]
        assert ran == expected and "2 of the skipped tests" in heading
        assert rest == ["    seed 7, churn: One", "    seed 10, churn: Two", "4 passed, 0 failed, 3 skipped"]


def test_failures_and_their_reasons_stand_above_the_last_line(checkout):
    log = ("=== RUN   TestGood\n    a_test.go:1: fine\n--- PASS: TestGood (1s)\n"
           "=== RUN   TestBad\n=== RUN   TestBad/part\n    b_test.go:2: no pod\n=== NAME  TestBad\n    bed.go:3: logs\n"
           "--- FAIL: TestBad (2s)\n    --- FAIL: TestBad/part (2s)\n=== RUN   TestSlow\npanic: timeout\n" + "later\n" * 50)
    heading, *rest, _ = run(checkout, LOG=log, THEN='echo "$LOG"; exit 1')[1].splitlines()[-7:]
    assert heading.startswith("macos ") and "FAILED" in heading
    assert sorted(map(str.strip, rest)) == ["--- FAIL: TestBad (2s)", "--- FAIL: TestBad/part (2s)", "TestSlow: panic: timeout",
                                            "b_test.go:2: no pod", "bed.go:3: logs"]
