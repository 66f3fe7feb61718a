"""No demo earns a warning about its own documents."""
import json
import re
import shutil

import pytest

import harness
from test_readme import CTL, shell  # noqa: F401


@pytest.mark.parametrize("flag", ["", "--keep", "--large", "--site"])
def test_the_demo_and_its_next_steps_warn_of_no_document(shell, tmp_path, flag):  # noqa: F811
    if flag != "--site":  # These demos choose free ports themselves.
        shutil.rmtree(tmp_path / "build/cmd")
        (tmp_path / "build/cmd").symlink_to(harness.BUILD.resolve() / "cmd")
    # Without libfaketime, the large demo skips its history, which takes a minute on a busy machine.
    large = tmp_path / "deploy/example/large_demo.py"
    large.write_text(large.read_text().replace("libfaketimeMT.so", "absent"))
    # A demo that fails leaves shikirid running too.
    story, hints = shell(f"deploy/demo.sh {flag} 2>&1 || true").stdout.split("\nNext, ")
    try:
        commands = re.findall(rf"^  (?:export|{CTL}) .*", hints.replace("\\\n", ""), re.M)
        printed = shell("\n".join(["set -e", "exec 2>&1", *commands])).stdout
        assert printed and not re.findall(r"^warning: (?!COST includes hours at the built-in example prices|the ledger began).*", story + printed, re.M)
        if flag:
            admin = harness.Listener(re.search(r"admin API at (\S+)", story)[1])
            warnings = admin.get(harness.API + "/warnings").json()
            if flag == "--large":
                del warnings["guaranteesBlocked"]  # This one is about where the invented pods run.
            if flag == "--keep":
                assert warnings.pop("podsWithoutTenant") == ["sandbox/gpu-burn"]  # The demo shows its refusal.
            # These two are about the daemon's settings: the demos evict nothing, and set no prices.
            assert {key for key, value in warnings.items() if value} <= {"waitingLenders", "examplePrices"}, json.dumps(warnings)
    finally:
        if flag:
            shell(hints.splitlines()[-1])
