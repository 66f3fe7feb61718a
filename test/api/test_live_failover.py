"""A PostgreSQL ledger that fails, and replicas that elect a leader."""
import signal

import pytest

import harness
import shapes
from harness import API, problem
from live import NODES, QUICK, background, eventually
from postgres import PASSWORD, Postgres
from tcp_proxy import TcpProxy
from test_events import Stream
from test_live_evict import evict
from town import listed

NS = "shikiri-system"
LEASE = ("--lease", f"{NS}/leader")
SLICE = ("--endpoint-slice", "shikiri", "--advertise-address", "127.0.0.1")
SHORT = ("--lease-duration", "4s")
DOMAIN = "{apiVersion: shikiri.dev/v1, kind: TrustDomain, metadata: {name: added}, spec: {}}"
LEDGER_ID = "shikiri.dev/ledger-id"
UNUSED = ("--ledger", "postgresql://127.0.0.1/never-opened")


@pytest.fixture(scope="module")
def server():
    with Postgres() as one:
        yield one


@pytest.fixture
def uri(server):
    return server.database()


@pytest.fixture
def proxy(server):
    with TcpProxy(server.port) as one:
        yield one


def start(world, uri, *args, ready=True):
    return world.daemon(args=("--ledger", uri, *args)).start(ready)


def metrics(daemon):
    return dict(line.rsplit(" ", 1) for line in daemon.admin.get("/metrics").text.splitlines() if line[0] != "#")


def wait_metric(daemon, name, value):
    eventually(lambda: metrics(daemon)[name] == str(value), f"{name} is {value}")


def serving(daemon):
    wait_metric(daemon, "shikiri_ready", 1)
    return daemon


def lease(world):
    return world.api.get("leases", "leader", NS)


def replace_holder(world, identity):
    world.api.change("leases", "leader", lambda value: value["spec"].update(holderIdentity=identity), NS)


def wait_published(world, daemon):
    def is_published():
        value = world.api.get("endpointslices", "shikiri", NS)
        return value and value["endpoints"] and {port["name"]: port["port"] for port in value["ports"]} == {
            name: int(getattr(daemon, name).url.rpartition(":")[2]) for name in ("extender", "admin")}
    eventually(is_published, "the EndpointSlice names the leader")


def disconnect(proxy):
    proxy.refusing = True
    proxy.cut()


def assert_only_binds_without_gpus(world, daemon, name):
    assert daemon.admin.get("/livez").status == 200
    problem(daemon.admin.get(API + "/export"), 503, "NotReady")
    pod = world.aside(name)
    assert daemon.verdicts(pod) == dict.fromkeys(NODES, "NotReady")
    assert daemon.bind(pod, "cards-a") == "NotReady"
    assert daemon.bind(world.aside(name + "-cpu", {}), "cards-a") == ""


@pytest.mark.parametrize("args, message", [
    (LEASE, "PostgreSQL"), ((*UNUSED, "--lease", "leader"), "NAMESPACE/NAME"),
    ((*UNUSED, "--lease", "a/../b"), "NAMESPACE/NAME"), (SLICE, "--lease"),
    ((*UNUSED, *LEASE, *SLICE[:2]), "--advertise-address"), ((*UNUSED, *LEASE, *SLICE[:3], "localhost"), "IP address"),
    ((*UNUSED, *LEASE, "--lease-duration", "2500ms"), "whole seconds"),
    (("--ledger-id-lease", "leader"), "NAMESPACE/NAME"), ((*UNUSED, "--ledger-id-lease", "a/b"), "SQLite"),
    ((*UNUSED, *LEASE, "--pod-name", "a_b"), "pod name"),
])
def test_invalid_flags(tmp_path, args, message):
    status, _, errors = harness.run("--kubeconfig", tmp_path / "unread", *args)
    assert status == 78 and message in errors


def test_check_refuses_a_malformed_uri(tmp_path):
    (tmp_path / "nodes.json").write_text(listed(*shapes.CLUSTER))
    status, *output = harness.run("--check", "--snapshot", tmp_path / "nodes.json",
                                  "--ledger", f"postgresql://user:{PASSWORD}%zz@127.0.0.1/never-opened")
    assert status == 78 and "percent-encode" in str(output) and PASSWORD not in str(output)


def test_a_replica_does_not_start_with_contradictory_files(world, uri, tmp_path):
    rival = tmp_path / "rival.yaml"
    rival.write_text("apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: rival}\nspec: {namespaces: [nlp]}")
    status, _, errors = harness.run(*world.daemon(args=("--ledger", uri, *LEASE, "--apply", rival)).argv[1:])
    assert status == 65 and "nlp" in errors


def test_one_daemon_waits_for_its_database(world, uri, proxy):
    disconnect(proxy)
    daemon = start(world, proxy.route(uri), ready=False)
    assert_only_binds_without_gpus(world, daemon, "early")
    assert daemon.bind(world.aside("maybe-managed", {"example.com/gpu": 1}), "cards-a") == "LedgerUnavailable"
    readyz = daemon.admin.get("/readyz")
    assert readyz.status == 503 and str(proxy.port) in readyz.text
    outputs = [readyz.text, harness.run(*daemon.argv[1:], "--check"), harness.run(uri)]
    proxy.refusing = False
    serving(daemon).schedule(world.pod("first"))
    second = harness.run(*daemon.argv[1:])
    assert second[0] == 75

    disconnect(proxy)
    wait_metric(daemon, "shikiri_ledger_writable", 0)
    assert_only_binds_without_gpus(world, daemon, "later")
    proxy.refusing = False
    serving(daemon).schedule(world.pod("second"))
    daemon.assert_settled()
    assert PASSWORD not in str([outputs, second, daemon.log()])


def test_a_snapshot_waits_for_a_writable_database(make_daemon, server, uri):
    alter = f"ALTER DATABASE {uri.rpartition('/')[2]} SET default_transaction_read_only = "
    server.sql(alter + "on")
    daemon = make_daemon(args=("--ledger", uri))
    assert "read-only" in problem(daemon.admin.get(API + "/tenants"), 503, "NotReady")["detail"]
    server.sql(alter + "off")
    assert serving(daemon).admin.get(API + "/tenants/vision").status == 200


def test_a_commit_without_a_response_is_reloaded(world, uri, proxy):
    daemon = start(world, proxy.route(uri))
    proxy.lose_reply()
    assert "may or may not" in problem(daemon.admin.post(API + "/apply", DOMAIN, "application/yaml"), 503)["detail"]
    assert eventually(lambda: daemon.known("/trust-domains/added"), "the ledger is reloaded").status == 200
    assert metrics(daemon)["shikiri_ledger_regressions_total"] == "0"


def test_an_eviction_is_not_retried_without_the_database(world, uri, proxy):
    daemon = start(world, proxy.route(uri))
    pod = world.pod("victim")
    daemon.schedule(pod)
    held = world.api.faults.arm("hold_before", path="/eviction$", let_pass=1)  # the first is a dry run
    world.api.faults.arm("status", path="/eviction$", let_pass=1, code=429, retry_after=0)
    with background(evict, daemon, pod) as result:
        assert held.reached.wait(30)
        disconnect(proxy)
        eventually(lambda: daemon.events("cannot use the ledger's database, retrying"), "it notices")
        held.release()
    assert result[0].status == 503 and len(world.api.journal.all("POST", "/eviction")) == 2


def test_a_database_that_lost_commits_is_reported_and_used(world, server, uri, proxy):
    name = uri.rpartition("/")[2]
    daemon = start(world, proxy.route(uri))
    disconnect(proxy)
    server.sql(f"CREATE DATABASE behind TEMPLATE {name} OWNER shikiri")
    proxy.refusing = False
    eventually(lambda: daemon.events("ledger loaded"), "it reconnects")
    pod = world.pod("forgotten")
    serving(daemon).schedule(pod)
    disconnect(proxy)
    server.sql(f"DROP DATABASE {name} WITH (FORCE)")
    server.sql(f"ALTER DATABASE behind RENAME TO {name}")
    proxy.refusing = False
    wait_metric(daemon, "shikiri_ledger_regressions_total", 1)
    assert serving(daemon).state(pod) == "foreign"
    daemon.assert_settled()


def test_a_standby_does_not_replace_a_lost_ledger_with_an_empty_one(world, server, uri):
    name = uri.rpartition("/")[2]
    first = serving(start(world, uri, *LEASE))
    first.apply(DOMAIN)
    second = start(world, uri, *LEASE, *SHORT)
    eventually(lambda: second.events("ledger found"), "the standby has seen the ledger")
    server.sql(f"ALTER ROLE shikiri IN DATABASE {name} SET search_path = empty")
    server.sql("CREATE SCHEMA empty", uri)
    first.stop()
    eventually(lambda: "no ledger" in second.admin.get("/readyz").text, "it reports the loss")
    assert_only_binds_without_gpus(world, second, "lost")
    server.sql(f"ALTER ROLE shikiri IN DATABASE {name} RESET search_path")
    assert serving(second).known("/trust-domains/added").status == 200


def test_a_clean_stop_hands_everything_over(world, uri):
    helm = {"labels": {"app": "shikiri"}, "annotations": {"meta.helm.sh/release-name": "shikiri"}}
    world.api.create({"kind": "Lease", "metadata": {"name": "leader", "namespace": NS, **helm}})
    first = serving(start(world, uri, *LEASE, *SLICE, "--pod-name", "first", "--lease-duration", "1h"))
    second = start(world, uri, *LEASE, *SLICE)
    wait_published(world, first)
    first.schedule(world.pod("before"))
    first.apply(DOMAIN)
    headers = {"Content-Type": "application/yaml", "If-Match": first.admin.get(API + "/policy").header("ETag")}
    assert first.admin.request("PUT", API + "/policy", QUICK.replace("1s", "4s").encode(), headers).status == 200
    policy = first.admin.get(API + "/policy").json()

    refused = world.pod("refused")
    assert second.verdicts(refused) == dict.fromkeys(NODES, "NotReady")
    assert second.bind(world.aside("cpu", {}), "cards-a") == "NotReady"
    problem(second.admin.request("POST", "/ui/links", b""), 503, "NotReady")
    response = second.admin.get(API + "/export")
    assert "first holds the Lease" in problem(response, 503, "NotReady")["detail"]
    assert (response.header("Connection"), response.header("Shikiri-Leader")) == ("close", "first")
    assert "[i]role: standby\n[i]leader: first_" in second.admin.get("/readyz?verbose").text
    (second.directory / "apply.yaml").write_text(shapes.DOCUMENTS + "\n---\n" + DOMAIN.replace("added", "from-file"))

    listing = world.api.faults.arm("hold_before", path="/pods$", watch=False)
    first.stop()
    assert listing.reached.wait(30) and not second.is_ready()
    unheard = world.pod("unheard", ns="nlp")
    listing.release()
    wait_published(world, serving(second))
    eventually(lambda: len(world.nudges(unheard)) >= 2, "a nudge that had no effect is repeated")
    second.schedule(refused)
    assert second.admin.get(API + "/policy").json() == policy
    assert [second.known(f"/trust-domains/{name}").status for name in ("added", "from-file")] == [200, 200]
    assert lease(world)["spec"]["leaseTransitions"] == 1
    assert all(helm[key].items() <= lease(world)["metadata"][key].items() for key in helm)
    second.assert_settled()


def test_a_frozen_leader_becomes_a_standby_and_can_lead_again(world, uri):
    first = serving(start(world, uri, *LEASE, *SHORT))
    second = start(world, uri, *LEASE, *SHORT)
    ends, late = world.pod("ends"), world.aside("late")
    first.schedule(ends)
    binding = world.api.faults.arm("hold_before", path="/late/binding$")
    with Stream(first.admin) as stream, background(first.bind, late, "cards-a") as result:
        assert binding.reached.wait(30)
        first.process.send_signal(signal.SIGSTOP)
        try:
            world.api.kubelet.terminate("vision-train", "ends")
            assert serving(second).allocations() == {}
            binding.release()
            second.schedule(world.pod("meanwhile"))
        finally:
            first.process.send_signal(signal.SIGCONT)
        eventually(lambda: not stream.raw.read_chunk(), "the event stream ends")
    assert result != [""] and world.node_of(late) == ""
    first.wait_ready()
    assert metrics(first)["shikiri_leader"] == "0"
    assert not [name for name in metrics(first) if name.startswith(("shikiri_quota", "shikiri_nodes"))]
    second.stop()
    serving(first).schedule(late)
    first.assert_settled()


def test_a_leader_without_its_database_yields_only_to_a_standby_with_one(world, uri, proxy):
    first = serving(start(world, proxy.route(uri), *LEASE, *SHORT))
    disconnect(proxy)
    eventually(lambda: "shikiri.dev/ledger" in lease(world)["metadata"]["annotations"], "the Lease is marked")
    assert_only_binds_without_gpus(world, first, "outage")
    second = serving(start(world, uri, *LEASE))
    proxy.refusing = False
    first.wait_ready()
    second.schedule(world.pod("after"))
    assert lease(world)["spec"]["leaseTransitions"] == 1


def test_the_leader_repairs_its_objects_and_stops_retrying_when_replaced(world, uri):
    daemon = serving(start(world, uri, *LEASE, *SLICE, *SHORT))
    wait_published(world, daemon)
    world.api.change("endpointslices", "shikiri", lambda value: value.update(endpoints=[]), NS)
    wait_published(world, daemon)
    world.api.remove("leases", "leader", NS)
    world.api.remove("endpointslices", "shikiri", NS)
    wait_published(world, daemon)
    eventually(lambda: lease(world), "the Lease is recreated")

    pod = world.aside("throttled")
    held = world.api.faults.arm("hold_before", path="/binding$")
    world.api.faults.arm("status", path="/binding$", code=429, retry_after=0)
    with background(daemon.bind, pod, "cards-a") as result:
        assert held.reached.wait(30)
        replace_holder(world, "other")
        wait_metric(daemon, "shikiri_leader", 0)
        held.release()
    # A leader may send the retry, so the Lease returns only after the retry would have been due.
    mark = world.api.journal.last
    eventually(lambda: len(world.api.journal.all("GET", "/leases/leader", mark)) >= 3, "three more reads of the Lease")
    assert result != [""] and len(world.api.journal.binds()) == 1
    replace_holder(world, "")
    serving(daemon).assert_settled()


@pytest.mark.parametrize("code", [403, 422])
def test_a_refused_endpoint_slice_quotes_the_api_server(world, uri, code):
    why = "endpoint address 127.0.0.1 is not allowed"
    world.api.faults.arm("status", method="POST", path="/endpointslices$", times=None, code=code, message=why + "\nmore")
    daemon = start(world, uri, *LEASE, *SLICE, ready=False)
    eventually(lambda: f"EndpointSlice {NS}/shikiri: {why}\n" in daemon.admin.get("/readyz?verbose").text, "the cause")


def test_a_stopping_replica_withdraws_only_its_own_address(world, uri):
    leader = serving(start(world, uri, *LEASE, *SLICE, "--lease-duration", "1h"))
    wait_published(world, leader)
    recorded_id(world)
    start(world, uri, *LEASE, *SLICE).stop()
    assert world.api.get("endpointslices", "shikiri", NS)["endpoints"]
    releasing = world.api.faults.arm("hold_before", method="PUT", path="/leases/leader$")
    with background(leader.stop):
        assert releasing.reached.wait(30)
        assert not world.api.get("endpointslices", "shikiri", NS)["endpoints"]
        releasing.release()


def recorded_id(world):
    return eventually(lambda: lease(world)["metadata"].get("annotations", {}).get(LEDGER_ID), "the ledger is recorded")


def remove_record(world):
    def remove(value):
        del value["metadata"]["annotations"][LEDGER_ID]
    world.api.change("leases", "leader", remove, NS)


def wait_refusal(daemon, text):
    eventually(lambda: text in daemon.admin.get("/readyz").text, text)
    assert f"kubectl -n {NS} annotate lease leader {LEDGER_ID}-" in daemon.admin.get("/readyz").text


def test_a_new_process_refuses_an_empty_database_until_the_ledger_is_restored(world, server, uri):
    first = serving(start(world, uri, *LEASE, "--lease-duration", "1h"))
    first.apply(DOMAIN)
    known = recorded_id(world)
    first.stop()
    empty = server.database()
    second = start(world, empty, *LEASE, *SHORT, ready=False)
    wait_refusal(second, f"found no ledger, but the Lease records ledger {known}")
    world.api.remove("leases", "leader", NS)
    eventually(lambda: lease(world), "the Lease is recreated")
    assert_only_binds_without_gpus(world, second, "refused")
    assert harness.run("copy-ledger", uri, empty)[0] == 0
    assert serving(second).known("/trust-domains/added").status == 200 and recorded_id(world) == known


def test_another_ledger_is_refused_until_the_record_is_removed(world, uri):
    serving(start(world, uri)).stop()
    world.api.create({"kind": "Lease", "metadata": {"name": "leader", "namespace": NS, "annotations": {LEDGER_ID: "x"}}})
    daemon = start(world, uri, *LEASE, *SHORT, ready=False)
    wait_refusal(daemon, "but the Lease records ledger x; restore it, or accept this one")
    remove_record(world)
    serving(daemon)
    assert recorded_id(world) != "x"


def test_running_replicas_start_afresh_when_the_record_is_removed(world, server, uri):
    first = serving(start(world, uri, *LEASE, *SHORT))
    first.apply(DOMAIN)
    first.schedule(pod := world.pod("running"))
    known = recorded_id(world)
    second = start(world, uri, *LEASE, *SHORT)
    server.sql("DROP SCHEMA public CASCADE; CREATE SCHEMA public", uri)
    wait_refusal(first, "found no ledger")
    remove_record(world)
    assert recorded_id(world) != known
    leader, standby = (first, second) if metrics(first)["shikiri_leader"] == "1" else (second, first)
    assert serving(leader).known("/trust-domains/added").status == 404 and leader.state(pod) == "foreign"
    leader.stop()
    serving(standby).assert_settled()
    assert metrics(standby)["shikiri_ledger_regressions_total"] == "0"


@pytest.mark.parametrize("has_lease", [True, False], ids=["helm", "argo-cd-skips-leases"])
def test_a_lost_or_replaced_sqlite_file_stops_the_start(world, tmp_path, has_lease):
    if has_lease:
        world.api.create({"kind": "Lease", "metadata": {"name": "leader", "namespace": NS}})
    file, saved, other = (tmp_path / name for name in ("volume.db", "saved.db", "other.db"))
    start(world, str(other)).stop()
    daemon = start(world, str(file), "--ledger-id-lease", f"{NS}/leader")
    known = recorded_id(world)
    daemon.kill()
    daemon.start().stop()
    file.rename(saved)
    status, _, errors = harness.run(*daemon.argv[1:])
    assert status == 66 and f"found no ledger, but the Lease records ledger {known}" in errors and not file.exists()
    world.api.faults.arm("status", method="GET", path="/leases/leader$", times=2, code=500)
    assert harness.run(*daemon.argv[1:])[0] == 69 and not file.exists()
    saved.rename(file)
    daemon.start().stop()

    other.rename(file)
    before = file.read_bytes()
    assert harness.run(*daemon.argv[1:])[0] == 65 and file.read_bytes() == before
    remove_record(world)
    daemon.start()
    assert recorded_id(world) != known
