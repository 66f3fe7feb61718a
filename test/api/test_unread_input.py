"""Each write in the API's description refuses a body that it does not read, and an ETag that it cannot check."""
import re

import pytest
from harness import API, problem
from test_cli_grants import grant

DRY_RUN = b'{"dryRun": ["All"]}'


@pytest.fixture
def site(make_daemon):
    """It returns the daemon, and its writes with whether each reads a body and checks an ETag."""
    daemon = make_daemon()
    assert daemon.admin.post(API + "/grants", grant("vision", 2040, guaranteed="1")).status == 201
    writes = [(method.upper(), re.sub(r"{\w+}", "vision", path.replace("{node}", "gpu-cards")), "requestBody" in operation,
               any(parameter["name"] == "If-Match" for parameter in operation.get("parameters", [])))
              for path, item in daemon.admin.get("/openapi.json").json()["paths"].items()
              for method, operation in item.items() if method in ("post", "put", "patch", "delete")]
    assert len(writes) > 40
    return daemon, writes


def send(daemon, method, path, body, **headers):
    content_type = "application/merge-patch+json" if method == "PATCH" else "application/json"
    return daemon.admin.request(method, path, body, {"Content-Type": content_type, **headers})


def audit(daemon):
    return daemon.admin.get(API + "/audit").json()["items"]


@pytest.mark.parametrize("body", [DRY_RUN, b"[1]", b"[]", b"0", b'""', b"{", b"{}\0"])
def test_a_body_is_read_or_refused(site, body):
    daemon, writes = site
    before = audit(daemon)
    for method, path, reads_body, _ in writes:
        if reads_body and body != DRY_RUN:
            continue
        response = send(daemon, method, path, body, **{"If-Match": "*"})
        assert response.status >= 400 if reads_body else "takes no body" in problem(response, 400)["detail"], (method, path)
    assert audit(daemon) == before


@pytest.mark.parametrize("header", ["If-Match", "If-None-Match"])
def test_an_etag_is_checked_or_refused(site, header):
    daemon, writes = site
    before = audit(daemon)
    for method, path, _, checks_etag in writes:
        response = send(daemon, method, path, b"{}", **{header: '"999"'})
        if not checks_etag:
            assert "cannot check an ETag" in problem(response, 400)["detail"], (method, path)
        elif header == "If-Match":
            exists = any(part in path for part in ("/tenants/", "/grants/", "/policy"))
            assert response.status == (412 if exists or method == "PUT" else 404), (method, path)
    assert audit(daemon) == before


@pytest.mark.parametrize("body", [b"", b"\r\n", b"null", b"{\n\n}\n", "{}".encode("utf-16"), "{}".encode("utf-8-sig")])
def test_a_body_that_says_nothing_passes(site, body):
    daemon, _ = site
    assert send(daemon, "POST", API + "/nodes/gpu-cards:cordon-gpu", body, **{"If-Match": "*"}).status == 200
    assert send(daemon, "DELETE", API + "/grants/vision", body, **{"If-Match": "*"}).status == 200


def test_only_a_creation_meets_if_none_match(site):
    daemon, _ = site
    for path, status in ("/grants", 201), ("/apply", 400):
        assert daemon.admin.post(API + path, grant("new", 2040, guaranteed="1"), headers={"If-None-Match": "*"}).status == status
