"""The simulator's --checkpoint sets how long the slowest pods of a busy scene take to stop."""
import os
import re
import subprocess
from pathlib import Path

import pytest


@pytest.mark.parametrize("seconds", [30, 180])
def test_the_slowest_pod_stops_after_its_checkpoint(seconds):
    command = [Path(os.environ["SHIKIRI_BUILD"], "test/sim/sim"), "--seed", "8100001", "--whole", "--trace", "--checkpoint", str(seconds)]
    trace = subprocess.check_output(command, stderr=subprocess.STDOUT, text=True)
    deleted, stops = {}, []
    for at, begun, gone in re.findall(r"([\d.]+)  (?:delete ([\w-]+)|(\S+) is gone)", trace):
        if begun:
            deleted[begun] = float(at)
        elif gone in deleted:
            stops.append(float(at) - deleted.pop(gone))
    assert int(max(stops)) == seconds
