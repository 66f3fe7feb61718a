"""meson shows the output of failed tests only, so tally.py names the skipped ones."""
import json
import subprocess
import sys

import lint


def test_each_skip_of_a_meson_suite_is_named(tmp_path):
    log = tmp_path / "unit.json"
    log.write_text("\n".join(json.dumps({"name": f"shikiri:unit / unit/{name}", **run}) for name, run in {
        "passes": {"result": "OK", "stdout": "skipped: a line of the tested program\n"},
        "explains": {"result": "SKIP", "stdout": "starting\nskipped: it needs Go\n"},
        "silent": {"result": "SKIP"},
        "cases": {"result": "OK", "stdout": "[  SKIPPED ] ipv6\n", "stderr":
                  "[  PASSED  ] 2 test(s).\n[  SKIPPED ] 1 test(s), listed below:\n[  SKIPPED ] ipv6\n"},
    }.items()))
    done = subprocess.run([sys.executable, lint.TOP / "test/tally.py", log], capture_output=True, text=True, check=True)
    assert done.stdout == "3 0 3\n"
    assert done.stderr.splitlines() == ["skipped: unit/explains: it needs Go", "skipped: unit/silent", "skipped: unit/cases: ipv6"]
