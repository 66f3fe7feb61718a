"""What the edits of a large tenant may add to the ledger, and the size of pages."""
import itertools
import sqlite3
from contextlib import closing

from harness import API, problem
from test_callers import bearer, write_tokens
from test_node_pools import document, ledger_flags, stream  # noqa: F401 (a fixture)

MIB = 1 << 20
BURST = 30  # edits that the rate limit allows after each start
PEOPLE = {"root": ["shikiri:admins"], "lead": [], "deputy": [], "other": []}


def large(name, *admins):
    """Half a MiB that is quick to decode."""
    names = [f"{i:03}".ljust(256, "x") for i in range(490)]
    return document("Tenant", name, admins={"users": [*names, *admins], "groups": names},
                    members={"users": names, "groups": names})


def flags(tmp_path, ledger=()):
    write_tokens(tmp_path / "tokens", PEOPLE)
    return ["--auth", "token", "--token-file", str(tmp_path / "tokens"), *(ledger or ("--ledger", str(tmp_path / "ledger.db")))]


def patch(daemon, user, tenant, **spec):
    return daemon.admin.patch(f"{API}/tenants/{tenant}", {"spec": spec}, {**bearer(user), "If-Match": "*"})


def pages(daemon, path, **headers):
    token = ""
    while True:
        answer = daemon.admin.request("GET", f"{API}{path}?continue={token}", headers=headers)
        page = answer.json()
        yield len(answer.text), page["items"]
        token = page["metadata"]["continue"]
        if not token:
            return


def test_a_tenants_admins_have_a_daily_limit(ledger_flags, make_daemon, tmp_path):  # noqa: F811
    daemon = make_daemon(documents=stream(large("big", "lead", "deputy"), large("second", "lead", "other")),
                         args=flags(tmp_path, ledger_flags))
    for n in itertools.count():
        assert n < 70
        if n == BURST:
            daemon.kill()
            daemon.start()
        answer = patch(daemon, "lead", "big", displayName=f"edit {n}")
        if answer.status != 200:
            break
    assert "80 MiB" in problem(answer, 429, "TooManyRequests")["detail"] and 50 <= n <= 55
    assert 23 * 3600 < int(answer.header("Retry-After")) <= 25 * 3600
    assert [patch(daemon, user, tenant, displayName=user).status
            for user, tenant in (("deputy", "big"), ("lead", "second"), ("other", "second"), ("root", "big"))] == [429, 429, 200, 200]

    sizes, items = zip(*pages(daemon, "/audit", **bearer("deputy")), strict=True)
    assert len(sizes) > 5 and max(sizes) < 10 * MIB
    rows = [row for page in items for row in page]
    assert [row["after"]["spec"].get("displayName") for row in rows] == ["root", *(f"edit {i}" for i in reversed(range(n))), None]
    assert all(len(row["after"]["spec"]["members"]["users"]) == 490 for row in rows)

    backup = {"path": str(tmp_path / "backup.db")}
    assert daemon.admin.request("GET", f"{API}/ledger/verify", headers=bearer("root")).json()["findings"] == []
    assert daemon.admin.request("POST", f"{API}/ledger:backup", backup, bearer("root")).json()["bytes"] < 90 * MIB
    with closing(sqlite3.connect(backup["path"])) as copy:
        assert copy.execute("SELECT count(*) FROM audit WHERE tenant = 'big'").fetchone() == (len(rows),)
    daemon.stop()


def test_300_overrides_can_be_set_one_by_one(make_daemon, tmp_path):
    """The restarts stand in for the 45 minutes that the rate limit asks for."""
    daemon = make_daemon(documents=stream(document("Tenant", "course", admins={"users": ["lead"]}, subtenants={"byLabel": "user"})),
                         args=flags(tmp_path))
    limits = {"quota": {"gpuEquivalents": {"ceiling": 2}}, "budget": {"gpuHours": 40, "period": "week"}}
    for i in range(300):
        if i > 0 and i % BURST == 0:
            daemon.stop()
            daemon.start()
        assert patch(daemon, "lead", "course", subtenants={"overrides": {f"student-{i}": limits}}).status == 200


def test_a_page_of_large_documents_ends_early(make_daemon):
    daemon = make_daemon(documents=None)
    names = [f"t{i:02}" for i in range(70)]
    for name in names:
        assert daemon.admin.post(f"{API}/tenants", large(name)).status == 201
    sizes, items = zip(*pages(daemon, "/tenants"), strict=True)
    assert len(sizes) == 2 and max(sizes) < 33 * MIB
    assert [item["metadata"]["name"] for page in items for item in page] == names
