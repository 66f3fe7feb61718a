"""Who hasn't shown a certificate yet may not keep the scheduler out."""
import contextlib
import re
import selectors
import socket
import ssl
import threading
import time

import pytest

import shapes
from harness import Listener
from live import eventually

FILTER = "/scheduler/v1/filter"
CROWD = [f"127.0.0.{n}" for n in range(2, 10)]


def start(make_daemon, authority):
    return make_daemon(args=authority.flags(), context=authority.context())


def open_silent(address, source, n, first=b""):
    """Connections from one address that never finish a handshake."""
    found = []
    for _ in range(n):
        one = socket.create_connection(address, 10, (source, 0))
        if first:
            one.sendall(first)
        one.setblocking(False)
        found.append(one)
    return found


def still_open(connections):
    with selectors.DefaultSelector() as selector:
        for one in connections:
            selector.register(one, selectors.EVENT_READ)
        return len(connections) - len(selector.select(0))


def close(connections):
    for one in connections:
        one.close()


@pytest.fixture
def crowd(make_daemon, authority):
    """Eight addresses that open connections as fast as they can, and a daemon."""
    daemon = start(make_daemon, authority)
    stop, pushing = threading.Event(), set()

    def push(source):
        mine = []
        while not stop.is_set():
            try:
                mine += open_silent(daemon.extender.address, source, 50)
            except OSError:
                stop.wait(0.05)
            if len(mine) > 200:
                pushing.add(source)
            if len(mine) > 700:
                close(mine[:300])
                del mine[:300]
        close(mine)

    threads = [threading.Thread(target=push, args=(source,), daemon=True) for source in CROWD]
    for thread in threads:
        thread.start()
    eventually(lambda: len(pushing) == len(CROWD), "every address has more connections than it may")
    yield daemon
    stop.set()
    for thread in threads:
        thread.join()


def test_the_scheduler_gets_in_through_a_crowd(crowd):
    for _ in range(5):
        fresh = Listener(crowd.extender.url, crowd.context)
        assert fresh.request("POST", FILTER, b"{}").status == 200
        fresh.close()


def test_silence_is_cut_after_two_seconds(make_daemon, authority):
    """With or without the beginning of a handshake; one that is done may wait for its request."""
    daemon = start(make_daemon, authority)
    known = daemon.extender.raw()
    begun = time.monotonic()
    silent = open_silent(daemon.extender.address, "127.0.0.2", 3)
    silent += open_silent(daemon.extender.address, "127.0.0.3", 3, b"\x16\x03\x01\x02\x00\x01")
    eventually(lambda: still_open(silent) < 6, "the first is cut")
    assert time.monotonic() - begun > 1.9
    eventually(lambda: still_open(silent) == 0, "all are cut")
    # Older than they are, so its own ten seconds would have ended first.
    known.send(f"POST {FILTER} HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n{{}}")
    assert known.read_response().status == 200
    close([*silent, known.sock])


def test_an_address_has_64_unfinished_handshakes(make_daemon, authority):
    daemon = start(make_daemon, authority)
    many = open_silent(daemon.extender.address, "127.0.0.2", 200)
    few = open_silent(daemon.extender.address, "127.0.0.3", 10)
    eventually(lambda: still_open(many + few) == 0, "all are cut")
    # The others are cut for their silence. unit/http/server checks the exact number.
    surplus = re.search(r'rejected_total{why="overload"} (\d+)', daemon.admin.get("/metrics").text)
    assert 0 < int(surplus[1]) <= 200 - 64
    close(many + few)


def test_an_address_gets_in_past_its_own_idle_ones(make_daemon, authority):
    """All who come through a port-forward share one."""
    daemon = make_daemon(args=authority.server_flags("--admin-"), context=authority.context(None))
    idle = []
    for number in range(70):
        if number == 60:
            time.sleep(1)  # or they may be about to ask
        idle.append(daemon.admin.raw())
        idle[-1].send("GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n")
        assert idle[-1].read_response().status == 200
    close([raw.sock for raw in idle])


def test_many_binds_at_once(make_daemon, authority):
    """kube-scheduler opens a connection for each; all handshakes come from one address together."""
    daemon = start(make_daemon, authority)
    pods = [shapes.pod(f"p-{i}", ns="nlp") for i in range(120)]
    answers = []

    def bind(pod):
        one = Listener(daemon.extender.url, daemon.context)
        answers.append(one.request("POST", "/scheduler/v1/bind", shapes.binding(pod, "gpu-cards"), timeout=30).status)
        one.close()

    threads = [threading.Thread(target=bind, args=(pod,)) for pod in pods]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert answers == [200] * 120


def test_slow_handshakes_of_a_busy_scheduler_complete(make_daemon, authority):
    """More than 64 handshakes from one address stall after the ClientHello, for longer than silence may last."""
    daemon = start(make_daemon, authority)
    stalled = []
    for _ in range(70):
        incoming, outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        tls = daemon.context.wrap_bio(incoming, outgoing, server_hostname="127.0.0.1")
        with pytest.raises(ssl.SSLWantReadError):
            tls.do_handshake()
        sock = socket.create_connection(daemon.extender.address, 30)
        sock.sendall(outgoing.read())
        stalled.append((sock, tls, incoming, outgoing))
    with socket.create_connection(daemon.extender.address, 30) as silent:
        assert silent.recv(1) == b""
    # All advance together. One after another, their round trips can add up to the ten seconds that each may take.
    while unfinished := [one for one in stalled if not one[1].version()]:
        for sock, tls, incoming, outgoing in unfinished:
            data = sock.recv(65536)
            assert data
            incoming.write(data)
            with contextlib.suppress(ssl.SSLWantReadError):
                tls.do_handshake()
            sock.sendall(outgoing.read())
    for sock, tls, _, outgoing in stalled:
        tls.write(f"POST {FILTER} HTTP/1.0\r\nContent-Length: 2\r\n\r\n{{}}".encode())
        sock.sendall(outgoing.read())
    for sock, tls, incoming, _ in stalled:
        with sock, sock.makefile("rb") as stream:
            incoming.write(stream.read())
        assert tls.read().startswith(b"HTTP/1.1 200")
