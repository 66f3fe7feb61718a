"""An HTTP client that controls every byte, so that tests can also send malformed requests."""
import _ssl
import ctypes
import json
import socket
import ssl
import urllib.parse


class Response:
    def __init__(self, status, headers, body):
        self.status = status
        self.headers = headers  # list of (name, value)
        self.body = body

    def header(self, name):
        for key, value in self.headers:
            if key.lower() == name.lower():
                return value
        return None

    def json(self):
        return json.loads(self.body)

    @property
    def text(self):
        return self.body.decode()

    def __repr__(self):
        return f"<{self.status} {self.body[:300]!r}>"


class Raw:
    """One connection, byte by byte."""

    def __init__(self, address, timeout=10, context=None, source=None):
        self.sock = socket.create_connection(address, timeout=timeout, source_address=source and (source, 0))
        self.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if context:
            self.sock = context.wrap_socket(self.sock, server_hostname=address[0])
        self.buffer = b""

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.sock.close()

    def send(self, data):
        if isinstance(data, str):
            data = data.encode("latin-1")
        try:
            self.sock.sendall(data)
        except OSError:
            # Python 3.15 leaves this error in the thread's queue of OpenSSL, and would raise it on the next connection.
            ctypes.CDLL(getattr(_ssl, "__file__", None)).ERR_clear_error()
            raise

    def send_some(self, data):
        """Sends until the other side has had enough."""
        try:
            self.send(data)
        except (BrokenPipeError, ConnectionResetError, ssl.SSLEOFError):
            pass

    def _more(self):
        try:
            data = self.sock.recv(65536)
        except ConnectionResetError:
            return False
        self.buffer += data
        return bool(data)

    def read_response(self, head_only=False):
        """The next response, or None when the connection ended instead."""
        while b"\r\n\r\n" not in self.buffer:
            if not self._more():
                return None
        head, self.buffer = self.buffer.split(b"\r\n\r\n", 1)
        lines = head.decode("latin-1").split("\r\n")
        status = int(lines[0].split(" ")[1])
        headers = [tuple(line.split(": ", 1)) for line in lines[1:]]
        response = Response(status, headers, b"")
        if status == 100:
            return response
        length = response.header("Content-Length")
        if length is None or head_only:
            return response
        while len(self.buffer) < int(length):
            if not self._more():
                break
        response.body, self.buffer = self.buffer[: int(length)], self.buffer[int(length):]
        return response

    def read_until(self, end):
        """Everything up to the end, which is left out."""
        while end not in self.buffer:
            assert self._more(), f"cut off: {self.buffer[-300:]!r}"
        data, self.buffer = self.buffer.split(end, 1)
        return data

    def read_chunk(self):
        """The next piece of a reply without a length; b"" at its end."""
        size = int(self.read_until(b"\r\n"), 16)
        while len(self.buffer) < size + 2:
            assert self._more(), f"cut off: {self.buffer[-300:]!r}"
        data, self.buffer = self.buffer[:size], self.buffer[size + 2:]
        return data

    def read_all(self):
        """Everything until the end."""
        while self._more():
            pass
        return self.buffer

    def is_closed(self, within=9):
        """Does the other side close (with nothing more to say), before the daemon's 10 s deadline would?"""
        self.sock.settimeout(within)
        try:
            return not self._more()
        except TimeoutError:
            return False


class Listener:
    """An address of the daemon, and one keep-alive connection to it."""

    def __init__(self, url, context=None):
        self.url = url
        self.context = context  # of TLS
        parts = urllib.parse.urlsplit(url)
        self.address = (parts.hostname, parts.port)
        self.host = parts.netloc
        self.connection = None

    def raw(self, timeout=10, source=None):
        return Raw(self.address, timeout, self.context, source)

    def close(self):
        if self.connection:
            self.connection.sock.close()
            self.connection = None

    def request(self, method, path, body=None, headers=None, timeout=30):
        """One request; the connection is kept when the daemon keeps it."""
        lines = [f"{method} {path} HTTP/1.1", f"Host: {self.host}"]
        if body is not None and not isinstance(body, bytes):
            body = body.encode() if isinstance(body, str) else json.dumps(body).encode()
        if body is not None:
            lines.append(f"Content-Length: {len(body)}")
        lines += [f"{name}: {value}" for name, value in (headers or {}).items()]
        data = ("\r\n".join(lines) + "\r\n\r\n").encode("latin-1") + (body or b"")
        for attempt in (0, 1):
            fresh = self.connection is None
            if fresh:
                self.connection = self.raw(timeout)
            self.connection.sock.settimeout(timeout)
            try:
                # Refused before all was sent: the answer is there all the same.
                self.connection.send_some(data)
                response = self.connection.read_response(head_only=method == "HEAD")
            except OSError:
                self.close()  # or the next request would read this one's late response
                raise
            if response is not None:
                break
            self.close()  # a kept connection may have timed out meanwhile
            assert not fresh and attempt == 0, "the daemon closed without an answer"
        if response.header("Transfer-Encoding") and method != "HEAD":
            response.body = self.connection.read_chunk()  # it goes on for as long as we stay
            self.close()
        if (response.header("Connection") or "").lower() == "close":
            self.close()
        return response

    def get(self, path, **headers):
        return self.request("GET", path, headers={k.replace("_", "-"): v for k, v in headers.items()})

    def post(self, path, body=b"", content_type="application/json", headers=None):
        return self.request("POST", path, body, {"Content-Type": content_type, **(headers or {})})

    def put(self, path, body, headers=None):
        return self.request("PUT", path, body, {"Content-Type": "application/json", **(headers or {})})

    def patch(self, path, body, headers=None):
        return self.request("PATCH", path, body,
                            {"Content-Type": "application/merge-patch+json", **(headers or {})})

    def delete(self, path, headers=None):
        return self.request("DELETE", path, headers=headers)
