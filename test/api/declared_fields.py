"""Checks the dry runs, bills and nodes that any API test receives against their schemas.

Many of their fields appear only in rare states, which the tests of those states already set up.
"""
import json

import pytest
from harness import API, ROOT, Listener
from schema import Schemas

SCHEMAS = Schemas({"components": {"schemas": json.loads((ROOT / "src/http/schemas.json").read_text())}})
MOST_BYTES = 64 << 10  # Larger responses repeat the same fields, and would slow their tests.


def faults(path, response):
    route = path.partition("?")[0].removeprefix(API)
    is_node = route.startswith(("/nodes", "/emulate/nodes/"))
    name = "Node" if is_node else {"/dry-runs": "DryRun", "/usage": "Usage"}.get(route)
    if not name or response.status >= 300 or not 0 < len(response.body) <= MOST_BYTES:
        return []
    values = response.json()["items"] if route == "/nodes" else [response.json()]
    return [fault for value in values for fault in SCHEMAS.faults({"$ref": f"#/components/schemas/{name}"}, value, name)]


@pytest.fixture(scope="session", autouse=True)
def check_declared_fields():
    request = Listener.request

    def checked(self, method, path, *args, **options):
        response = request(self, method, path, *args, **options)
        if found := faults(path, response):
            pytest.fail(f"{method} {path} does not fit src/http/schemas.json: {found}")
        return response

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Listener, "request", checked)
        yield
