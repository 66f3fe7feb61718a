"""GET /events: whoever reads it is told at once what changes, and of all that he has missed."""
import json
import os
import socket
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

import shapes
from harness import API, problem
from live import eventually
from test_callers import DOCUMENTS, PEOPLE, bearer, write_tokens

EVENTS = API + "/events"
GPU = "nvidia.com/gpu"
TOPICS = {"nodes", "allocations", "waiting", "tenants", "policy", "reclaims"}
FIRST = "retry: 1000\n\n"
HEARTBEAT = ": still here\n\n"


class Stream:
    """An open reply: what is said, piece by piece."""

    def __init__(self, listener, query="", headers=None, raw=None):
        self.raw = raw or listener.raw(timeout=20)
        lines = [f"GET {EVENTS}{query} HTTP/1.1", f"Host: {listener.host}",
                 *(f"{name}: {value}" for name, value in (headers or {}).items())]
        self.raw.send("\r\n".join(lines) + "\r\n\r\n")
        self.response = self.raw.read_response()
        self.text = ""

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.raw.sock.close()

    def next(self):
        """The next event, heartbeats left out, as (id, topics)."""
        while True:
            while "\n\n" not in self.text:
                self.text += self.raw.read_chunk().decode()
            block, self.text = self.text.split("\n\n", 1)
            if block + "\n\n" not in (FIRST, HEARTBEAT):
                break
        (_, number), (_, kind), (_, data) = (line.split(": ", 1) for line in block.split("\n"))
        event = json.loads(data)
        assert kind == "change" and event["seq"] == int(number)
        return int(number), set(event["changed"])

    def is_silent(self, for_s=0.6):
        """Is nothing said but how soon to come back?"""
        self.raw.sock.settimeout(for_s)
        try:
            while True:
                self.text += self.raw.read_chunk().decode()
                assert self.text == FIRST
        except socket.timeout:
            return True
        finally:
            self.raw.sock.settimeout(20)


def come(daemon, name, n=1):
    """A pod that waits."""
    pod = shapes.pod(name, {GPU: n})
    assert daemon.admin.post(API + "/emulate/pods", pod).status == 201
    return pod


def go(daemon, pod):
    path = f"{API}/emulate/pods/{pod['metadata']['namespace']}/{pod['metadata']['name']}"
    assert daemon.admin.delete(path).status == 200


def bind(daemon, pod, node="gpu-cards"):
    reply = daemon.extender.post("/scheduler/v1/bind", json.dumps(shapes.binding(pod, node)).encode())
    assert reply.json()["Error"] == ""


def count(daemon):
    """How many streams there are."""
    metrics = daemon.admin.get("/metrics").text.splitlines()
    return int(next(line.split()[1] for line in metrics if line.startswith("shikiri_event_followers ")))


def wait_for_count(daemon, n):
    """Fails before the first heartbeat could reveal a closed connection."""
    eventually(lambda: count(daemon) == n, f"{n} streams", 14)


def test_the_first_event_names_all(daemon):
    with Stream(daemon.admin) as stream:
        assert stream.response.status == 200
        assert stream.response.header("Content-Type") == "text/event-stream"
        assert stream.next()[1] == TOPICS


def test_a_bind_is_told_at_once(daemon):
    pod = come(daemon, "told")
    with Stream(daemon.admin) as stream:
        first, _ = stream.next()
        bind(daemon, pod)
        number, topics = stream.next()
        assert number > first and {"nodes", "allocations"} <= topics
        assert not topics & {"tenants", "policy", "reclaims"}
    go(daemon, pod)


def test_what_filter_says_is_news(daemon):
    pod = come(daemon, "refused", 9)
    with Stream(daemon.admin) as stream:
        stream.next()
        args = json.dumps(shapes.args(pod, shapes.NODES)).encode()
        assert daemon.extender.post("/scheduler/v1/filter", args).status == 200
        assert stream.next()[1] == {"waiting"}
    go(daemon, pod)


def test_documents_are_news(daemon):
    with Stream(daemon.admin) as stream:
        stream.next()
        band = {"spec": {"minPriority": 7, "maxPriority": 8}}
        assert daemon.admin.post(API + "/priority-bands", {"metadata": {"name": "new"}, **band}).status == 201
        assert "tenants" in stream.next()[1]
    assert daemon.admin.delete(API + "/priority-bands/new", {"If-Match": "*"}).status == 200


@pytest.mark.parametrize("resume", [lambda number: (f"?after={number}", {}),
                                    lambda number: ("", {"Last-Event-ID": number}),
                                    lambda number: ("?after=1", {"Last-Event-ID": number})])
def test_who_comes_back_is_told_what_he_missed(daemon, resume):
    with Stream(daemon.admin) as stream:
        number, _ = stream.next()
    with Stream(daemon.admin, *resume(number)) as stream:
        assert stream.is_silent()
    pods = [come(daemon, f"missed-{i}") for i in range(3)]
    with Stream(daemon.admin, *resume(number)) as stream:
        later, topics = stream.next()  # one event, whatever has been
        assert later > number and topics == {"waiting"}
    for pod in pods:
        go(daemon, pod)


def names(reply):
    return {item.get("name") or item["metadata"]["name"] for item in reply["items"]}


def test_lists_of_what_changed_after_an_event(daemon):
    stays, pod = come(daemon, "stays"), come(daemon, "changes")
    bind(daemon, stays, "gpu-cards")
    with Stream(daemon.admin) as stream:
        known, _ = stream.next()
    bind(daemon, pod, "gpu-single")
    nodes = daemon.admin.get(f"{API}/nodes?after={known}").json()
    assert names(nodes) == {"gpu-single"} and nodes["metadata"]["nodes"] == ["gpu-single"]
    allocations = daemon.admin.get(f"{API}/allocations?after={known}").json()
    assert names(allocations) == {"changes"} and allocations["metadata"]["nodes"] == ["gpu-single"]
    go(daemon, pod)
    left = daemon.admin.get(f"{API}/allocations?after={known}").json()
    assert (left["items"], left["metadata"]["nodes"]) == ([], ["gpu-single"]), "what is gone shows, too"
    for after in (0, 2**53 - 1):
        everything = daemon.admin.get(f"{API}/nodes?after={after}").json()
        assert names(everything) == set(shapes.NODES) and "nodes" not in everything["metadata"]
    problem(daemon.admin.get(f"{API}/nodes?after=x"), 400, "BadRequest")
    go(daemon, stays)


def test_a_new_node_means_the_whole_list(make_daemon):
    daemon = make_daemon()
    with Stream(daemon.admin) as stream:
        known, _ = stream.next()
    node = shapes.cards("gpu-new", n=2)
    assert daemon.admin.put(f"{API}/emulate/nodes/gpu-new", node).status in (200, 201)
    for path in ("nodes", "allocations"):
        assert "nodes" not in daemon.admin.get(f"{API}/{path}?after={known}").json()["metadata"]


def test_the_end_of_a_pod_whose_node_was_deleted(world):
    def latest():
        with Stream(daemon.admin) as stream:
            return stream.next()[0]

    def changes(after):
        return daemon.admin.get(f"{API}/allocations?after={after}").json()

    daemon = world.start()
    orphan = world.running("orphan", "cards-a")
    daemon.wait_state(orphan, "foreign")
    world.api.remove("nodes", "cards-a")
    eventually(lambda: daemon.admin.get(API + "/nodes/cards-a").status == 404, "the node is gone")
    daemon.wait_state(world.running("other", "cards-b"), "foreign")
    known = latest()
    assert names(changes(known)) == {"orphan", "other"}
    world.api.kubelet.terminate("vision-train", "orphan")
    daemon.wait_state(orphan, "")
    world.seen(daemon)
    assert "nodes" not in changes(known)["metadata"] and names(changes(known)) == {"other"}
    eventually(lambda: "nodes" in changes(latest())["metadata"], "a client that knows of the end gets only changes")


@pytest.mark.parametrize("after", [0, 1, 2**53 - 1, 2**63 - 1])
def test_a_number_of_another_process_means_all(daemon, after):
    with Stream(daemon.admin, f"?after={after}") as stream:
        assert stream.next()[1] == TOPICS


def test_numbers_grow_with_the_next_process(make_daemon):
    daemon = make_daemon()
    with Stream(daemon.admin) as stream:
        before, _ = stream.next()
    daemon.stop()
    with Stream(make_daemon().admin, f"?after={before}") as stream:
        after, topics = stream.next()
        assert 2**53 > after > before and topics == TOPICS


@pytest.mark.parametrize("number", ["", "x", "-1", "1.5", "9223372036854775808"])
def test_no_number(daemon, number):
    problem(daemon.admin.get(f"{EVENTS}?after={number}"), 400, "BadRequest")
    if number:
        problem(daemon.admin.get(EVENTS, Last_Event_ID=number), 400, "BadRequest")


def test_changes_are_gathered(daemon):
    with Stream(daemon.admin) as stream:
        stream.next()
        begun = time.monotonic()
        for i in range(60):
            go(daemon, come(daemon, f"many-{i}"))
        with Stream(daemon.admin) as other:
            last, _ = other.next()
        n = 1
        while stream.next()[0] < last:
            n += 1
        assert n <= 2 + 4 * (time.monotonic() - begun)


def test_head_and_old_clients(daemon):
    reply = daemon.admin.request("HEAD", EVENTS)
    assert reply.status == 200 and reply.header("Content-Type") == "text/event-stream"
    with daemon.admin.raw() as raw:
        raw.send(f"GET {EVENTS} HTTP/1.0\r\nHost: localhost\r\n\r\n")
        assert raw.read_response().status == 200
        assert raw.read_until(b"]}\n\n").startswith((FIRST + "id: ").encode())


def test_who_goes_frees_his_place(make_daemon):
    daemon = make_daemon()
    streams = [Stream(daemon.admin) for _ in range(20)]
    wait_for_count(daemon, 20)
    for stream in streams:
        stream.raw.sock.close()
    wait_for_count(daemon, 0)


def test_who_takes_nothing_is_dropped(make_daemon):
    """His window is full after some events; ten seconds later he is given up."""
    daemon = make_daemon()
    raw = daemon.admin.raw()
    raw.sock.close()
    raw.sock = socket.socket()
    raw.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1)
    raw.sock.connect(daemon.admin.address)
    with raw:
        raw.send(f"GET {EVENTS} HTTP/1.1\r\nHost: {daemon.admin.host}\r\n\r\n")
        wait_for_count(daemon, 1)
        end = time.monotonic() + 55  # a reply ends after a minute in any case
        for i in range(100000):
            go(daemon, come(daemon, f"p-{i}"))
            if count(daemon) == 0:
                break
            assert time.monotonic() < end
            time.sleep(0.1)


def test_a_stop_is_not_held_up(make_daemon):
    daemon = make_daemon()
    streams = [Stream(daemon.admin) for _ in range(20)]
    for stream in streams:
        stream.next()
    begun = time.monotonic()
    daemon.stop()
    assert time.monotonic() - begun < 10  # the time that a stop would wait for them
    for stream in streams:
        assert stream.raw.read_chunk() == b""  # an end, not a torn reply
        stream.raw.sock.close()


def test_500_of_one_address(make_daemon):
    """They are told at once, and leave the others their places."""
    daemon = make_daemon()
    # A stream lasts a minute, and 500 TLS handshakes in a row can take that long on a busy machine.
    with ThreadPoolExecutor(16) as pool:
        streams = list(pool.map(Stream, [daemon.admin] * 500))
    for stream in streams:
        stream.next()
    idle = [daemon.admin.raw() for _ in range(40)]
    pod = come(daemon, "p")
    for stream in streams:
        stream.next()
    bind(daemon, pod)
    for stream in streams:
        assert "allocations" in stream.next()[1]
    assert daemon.admin.get(API + "/tenants").status == 200
    assert count(daemon) == 500
    for one in [*idle, *(stream.raw for stream in streams)]:
        one.sock.close()


@pytest.fixture(scope="module")
def private(tmp_path_factory):
    from harness import Daemon
    directory = tmp_path_factory.mktemp("private")
    write_tokens(directory / "tokens", PEOPLE)
    one = Daemon(directory, shapes.CLUSTER, DOCUMENTS,
                 args=["--auth", "token", "--token-file", str(directory / "tokens")]).start()
    yield one
    one.stop()


@pytest.mark.parametrize("user, topics", [("root", TOPICS), ("eve", TOPICS), ("mia", TOPICS), ("nobody", {"tenants"})])
def test_whoever_is_known_is_told(private, user, topics):
    with Stream(private.admin, headers=bearer(user)) as stream:
        assert stream.next()[1] == topics


def test_strangers_are_told_nothing(private):
    problem(private.admin.get(EVENTS), 401, "Unauthenticated")


def test_one_caller_leaves_others_their_places(private):
    streams = [Stream(private.admin, headers=bearer("mia")) for _ in range(32)]
    refused = private.admin.request("GET", EVENTS, headers=bearer("mia"))
    problem(refused, 429, "TooManyRequests")
    assert int(refused.header("Retry-After")) > 0
    with Stream(private.admin, headers=bearer("nils")) as stream:
        assert stream.next()[1] == TOPICS
    for stream in streams:
        stream.raw.sock.close()


@pytest.mark.skipif(os.environ.get("SHIKIRI_TEST_FULL") != "1", reason="takes a minute; needs SHIKIRI_TEST_FULL=1")
def test_a_reply_ends_after_a_minute(daemon):
    """By then there were heartbeats, and the connection goes on."""
    begun, text = time.monotonic(), ""
    with Stream(daemon.admin, raw=daemon.admin.raw(timeout=60)) as stream:
        while chunk := stream.raw.read_chunk():
            text += chunk.decode()
            assert text.count(HEARTBEAT) <= 4
        assert time.monotonic() - begun > 55
        assert text.startswith(FIRST) and HEARTBEAT in text
        stream.raw.send(f"GET /livez HTTP/1.1\r\nHost: {daemon.admin.host}\r\n\r\n")
        assert stream.raw.read_response().text == "ok"
