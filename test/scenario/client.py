"""Requests to the daemon of a scenario. An unexpected answer is a Failure."""
import json

from daemon import API, Daemon, Failure


class Client:
    def __init__(self, daemon: Daemon):
        self.daemon = daemon

    def exchange(self, listener, method: str, path: str, body=None) -> tuple[int, str]:
        headers = {"Content-Type": "application/json"} if body is not None else {}
        try:
            answer = listener.request(method, path, None if body is None else json.dumps(body), headers)
        except (OSError, AssertionError) as error:
            raise Failure(f"{method} {path}: {error!r}; stderr:\n{self.daemon.log()[-3000:]}") from error
        return answer.status, answer.text

    def verb(self, name: str, body) -> str:
        status, answer = self.exchange(self.daemon.extender, "POST", f"/scheduler/v1/{name}", body)
        if status != 200:
            raise Failure(f"{name} answered {status}: {answer[:500]}")
        return answer

    def ask(self, method: str, path: str, body=None, status=(200, 201, 204)):
        got, answer = self.exchange(self.daemon.admin, method, API + path, body)
        if got not in status:
            raise Failure(f"{method} {path} answered {got}, not {status}: {answer[:800]}")
        return read(answer) if answer.strip() else {}


def no_twice(pairs: list) -> dict:
    result = dict(pairs)
    if len(result) != len(pairs):
        raise Failure("an answer has a key twice: " + ", ".join(k for k, _ in pairs))
    return result


def read(answer: str):
    try:
        return json.loads(answer, object_pairs_hook=no_twice)
    except ValueError as error:
        raise Failure(f"an answer is no JSON ({error}): {answer[:300]}") from None
