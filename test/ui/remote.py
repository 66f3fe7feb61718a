"""Drives the dashboard for a test in another language, such as TestDashboard of test/e2e.

    build-venv/bin/python3 test/ui/remote.py URL FOLDER

Each line of the input is a JSON list of a user, one of ACTIONS and its arguments. Each user has a window.
The answer is a line with a JSON string, which is empty or says what failed. FOLDER gets each window's last picture.
"""
import json
import pathlib
import re
import sys
from collections.abc import Callable

from playwright.sync_api import Error, Page, expect, sync_playwright

import browser as browsers


def sign_in(page: Page, token: str) -> None:
    page.get_by_label("Or paste a token").fill(token)
    page.get_by_role("button", name="Sign in").click()
    expect(page.get_by_role("button", name="Sign out")).to_be_visible()


def go(page: Page, view: str) -> None:
    """The page is not loaded again, so it keeps what it knows."""
    page.evaluate("view => { location.hash = view; }", view)


def sees(page: Page, selector: str, pattern: str) -> None:
    expect(page.locator(selector, has_text=re.compile(pattern)).first).to_be_attached()


def lacks(page: Page, selector: str, pattern: str) -> None:
    expect(page.locator(selector, has_text=re.compile(pattern))).to_have_count(0)


def loses_access(page: Page) -> None:
    """shikirid remembers a permission for a minute, and the page asks once a minute."""
    expect(page.get_by_role("heading", name="You have no access yet")).to_be_visible(timeout=240_000)


ACTIONS: dict[str, Callable[..., None]] = {"signIn": sign_in, "go": go, "sees": sees, "lacks": lacks, "losesAccess": loses_access}
REFUSALS = {"signIn": "status of 401", "losesAccess": "status of 403"}


def act(window: browsers.Window, action: str, args: list[str]) -> str:
    try:
        ACTIONS[action](window.page, *args)
    except (AssertionError, Error) as error:
        return f"{error}\nThe page shows:\n{window.page.locator('body').inner_text()}"
    faults = [fault for fault in window.faults if action not in REFUSALS or REFUSALS[action] not in fault]
    window.faults.clear()
    return "\n".join(faults)


def main(url: str, folder: str) -> None:
    expect.set_options(timeout=60_000)
    with sync_playwright() as playwright:
        chromium = browsers.launch(playwright)
        windows: dict[str, browsers.Window] = {}
        for line in sys.stdin:
            user, action, *args = json.loads(line)
            if user not in windows:
                windows[user] = browsers.Window(chromium)
                windows[user].show(url, "now")
            print(json.dumps(act(windows[user], action, args)), flush=True)
        for user, window in windows.items():
            window.page.screenshot(path=pathlib.Path(folder) / f"{user}.png")
        chromium.close()


if __name__ == "__main__":
    main(*sys.argv[1:])
