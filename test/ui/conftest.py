"""One browser and one daemon a cluster for all tests; each test gets windows of its own."""
import re
import shutil
import sys

import pytest
from playwright.sync_api import expect, sync_playwright

import browser as browsers
import clusters
import harness

sys.path.insert(0, str(clusters.TEST / "lib"))

from live import world  # a fixture

PICTURES = clusters.ROOT / "build-logs" / "ui"
expect.set_options(timeout=60_000)


def pytest_configure(config):
    if not harness.PROGRAM.exists():
        pytest.exit(f"{harness.PROGRAM} isn't built; SHIKIRI_BUILD names another build", 2)
    if not hasattr(config, "workerinput"):  # once, before those who share the work begin
        shutil.rmtree(PICTURES, ignore_errors=True)


@pytest.fixture(scope="session")
def browser():
    with sync_playwright() as playwright:
        one = browsers.launch(playwright)
        yield one
        one.close()


@pytest.fixture(scope="session")
def pictures():
    """Where each test leaves what its windows showed in the end."""
    PICTURES.mkdir(parents=True, exist_ok=True)
    return PICTURES


def shared(name):
    """A cluster for tests that leave it as it was."""
    @pytest.fixture(scope="session", name=name)
    def start(tmp_path_factory):
        daemon = clusters.ALL[name](tmp_path_factory.mktemp(name))
        yield daemon
        daemon.stop()

    return start


example, empty, large, hostile, strained = map(shared, ["example", "empty", "large", "hostile", "strained"])
university, reference = map(shared, ["university", "reference"])


@pytest.fixture
def cluster(request):
    """The one that the test's parameter names."""
    return request.getfixturevalue(request.param)


@pytest.fixture(scope="session")
def windows(browser):
    """Those that no test has at the moment: a new one costs a second."""
    return []


@pytest.fixture
def later(browser):
    """A window in which time can pass."""
    one = browsers.Window(browser)
    one.page.clock.install()
    yield one
    one.context.close()


@pytest.fixture
def window(browser, windows, pictures, request):
    """window(daemon, view) opens the page there. Whatever goes wrong in it fails the test.

    forgive: a pattern for faults that the test is about, as in "status of 404"."""
    opened = []

    def open_window(daemon, view="now", size=browsers.DESK, theme="light", forgive=None):
        one = windows.pop() if windows else browsers.Window(browser)
        opened.append((one, forgive))
        return one.show(daemon.admin.url, clusters.address(daemon, view), size, theme)

    yield open_window
    faults = []
    for i, (one, forgive) in enumerate(opened):
        name = re.sub(r"\W+", "-", request.node.name.removeprefix("test_")).strip("-")
        one.page.screenshot(path=pictures / f"{name}{f'-{i}' if i else ''}.png")
        faults += [fault for fault in one.leave() if not (forgive and re.search(forgive, fault))]
        windows.append(one)
    assert not faults, "\n".join(faults)
