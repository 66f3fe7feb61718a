"""Thread names, as top -H and debuggers show them."""
import pathlib

from live import eventually

EXPECTED = {"state", "kube", "monitor", "reclaimer", "repartitioner", "dry-runs", "http-events", "http-sweeper"}


def test_every_thread_has_a_name(world):
    tasks = pathlib.Path(f"/proc/{world.start().process.pid}/task")

    def names():
        return [(task / "comm").read_text().strip() for task in tasks.iterdir()]

    eventually(lambda: set(names()) >= EXPECTED and names().count("shikirid") == 1, lambda: f"names: {names()}")
