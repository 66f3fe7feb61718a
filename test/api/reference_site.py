"""The simulation that `deploy/demo.sh --site` starts, but on free ports."""
from datetime import UTC, datetime, timedelta

import yaml

import harness

SITE = harness.ROOT / "deploy/example/site"


def read(*names):
    return [one for name in names for one in yaml.safe_load_all((SITE / name).read_text())]


def daemon(directory):
    pods = read("rename-off/pods.yaml")
    for number, pod in enumerate(reversed(pods), 1):
        pod["metadata"]["creationTimestamp"] = f"{datetime.now(UTC) - timedelta(minutes=10 * number):%FT%TZ}"
    return harness.Daemon(directory, [*read("nodes.yaml", "rename-off/nodes.yaml", "cluster.yaml"), *pods],
                          (SITE / "rename-off/tenants.yaml").read_text())
