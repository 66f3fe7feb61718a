"""The charts show the published results."""
import subprocess

import lint


def test_the_chart_is_up_to_date():
    drawn = subprocess.check_output([lint.TOP / "test/bench/comparison/chart.py"], encoding="utf-8")
    assert drawn == lint.text(lint.TOP / "docs/comparison.svg"), "run test/bench/comparison/chart.py > docs/comparison.svg"


def test_the_chart_of_shared_gpus_is_up_to_date():
    drawn = subprocess.check_output([lint.TOP / "test/bench/sharing/report.py", "--svg"], encoding="utf-8")
    assert drawn == lint.text(lint.TOP / "docs/sharing.svg"), "run test/bench/sharing/report.py --svg > docs/sharing.svg"
