"""A pod that borrows behind its tenant's waiting entry leaves the guarantee to it, across restarts and failovers."""
import harness
import pytest
from harness import API
from live import GPU, Live, World, eventually
from postgres import Postgres
from test_live_failover import LEASE, SHORT, serving
from test_node_pools import ledger_flags, stream, tenant  # noqa: F401 (a fixture)

TENANTS = stream(tenant("vision-train", {"gpuEquivalents": {"guaranteed": 8, "ceiling": 12}}), tenant("nlp", {}))


def classes(daemon: Live) -> dict:
    rows = daemon.allocations().values()
    assert daemon.admin.get(API + "/ledger/verify").json()["findings"] == []
    return {row["name"]: row["quotaClass"] for row in rows if row["tenant"] == "vision-train"}


def defer(world: World, *flags: str) -> tuple[Live, dict]:
    """Returns the daemon and the entry, which needs the whole guarantee and finds no empty node."""
    for node in ("cards-a", "cards-b", "cards-c"):
        world.running(f"on-{node}", node, ns="nlp")
    daemon = world.start(documents=TENANTS, args=flags)
    entry = world.pod("entry", {GPU: 8})
    later = world.pod("later")
    world.seen(daemon)
    assert daemon.passes(entry) == []
    eventually(lambda: daemon.passes(later), "the later pod's turn")
    daemon.schedule(later)
    assert classes(daemon) == {"later": "borrowed"}
    return daemon, entry


def start_entry(world: World, daemon: Live, entry: dict) -> None:
    for node in ("cards-a", "cards-b", "cards-c"):
        world.api.kubelet.terminate("nlp", f"on-{node}")
    eventually(lambda: daemon.passes(entry), "room for the entry")
    daemon.schedule(entry)


def test_the_entry_fills_the_guarantee_first(ledger_flags: list[str], world: World) -> None:  # noqa: F811
    daemon, entry = defer(world, *ledger_flags)
    assert classes(daemon.restart()) == {"later": "borrowed"}
    start_entry(world, daemon, entry)
    assert classes(daemon) == {"entry": "guaranteed", "later": "borrowed"}
    assert classes(daemon.restart()) == {"entry": "guaranteed", "later": "borrowed"}
    world.api.kubelet.terminate("vision-train", "entry")
    eventually(lambda: classes(daemon) == {"later": "guaranteed"}, "the later pod is guaranteed")


@pytest.mark.parametrize("is_down", [False, True], ids=["while shikirid runs", "while it is down"])
def test_the_entry_is_deleted(ledger_flags: list[str], world: World, is_down: bool) -> None:  # noqa: F811
    daemon, _ = defer(world, *ledger_flags)
    if is_down:
        daemon.stop()
    world.api.remove("pods", "entry", "vision-train")
    if is_down:
        daemon.start()
    eventually(lambda: classes(daemon) == {"later": "guaranteed"}, "the later pod is guaranteed")
    assert classes(daemon.restart()) == {"later": "guaranteed"}


def test_a_new_leader_keeps_the_deferral(world: World) -> None:
    with Postgres() as server:
        flags = ("--ledger", server.database(), *LEASE, *SHORT)
        leader, entry = defer(world, *flags)
        standby = world.daemon(documents=TENANTS, args=flags).start()
        leader.stop()
        eventually(lambda: serving(standby), "the standby leads")
        assert classes(standby) == {"later": "borrowed"}
        start_entry(world, standby, entry)
        assert classes(standby) == {"entry": "guaranteed", "later": "borrowed"}
        standby.stop()


def test_backups_and_copies_keep_the_deferral(world: World) -> None:
    daemon, _ = defer(world)
    backup, copy = world.directory / "backup.db", world.directory / "copy.db"
    assert daemon.admin.post(API + "/ledger:backup", {"path": str(backup)}).status < 300
    daemon.stop()
    with Postgres() as server:
        uri = server.database()
        for source, target in ((backup, uri), (uri, copy)):
            status, _, errors = harness.run("copy-ledger", source, target)
            assert status == 0, errors
    assert classes(world.daemon(documents=TENANTS, args=("--ledger", str(copy))).start()) == {"later": "borrowed"}
