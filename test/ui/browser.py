"""Debian's Chromium, driven by Playwright, and windows that remember what went wrong in them."""
import mimetypes
import os
import pathlib
import re
import shutil

FLAGS = ["--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
         "--disable-component-update", "--disable-sync"]
DESK, LAPTOP, PHONE, WALL = (1440, 1000), (1440, 790), (390, 844), (2560, 1440)

TELL_VIOLATIONS = """
document.addEventListener("securitypolicyviolation", event =>
    console.error(`CSP: ${event.effectiveDirective} refuses ${event.blockedURI} ${event.sample}`));
"""

# True once nothing says that it is busy, and the page has been left alone for a moment.
# The first drawing removes the noscript element.
# It looks in an animation frame, so a drawing that the page has requested comes first.
# A slow frame can outlast the moment, so it also waits for three frames without a change.
SETTLED = """
([quiet, most]) => new Promise(resolve => {
    const begin = performance.now();
    let changed = begin, frames = 0;
    const observer = new MutationObserver(() => { changed = performance.now(); frames = 0; });
    observer.observe(document, { subtree: true, childList: true, attributes: true, characterData: true });
    const poll = () => setTimeout(() => requestAnimationFrame(look), 20);
    const look = () => {
        const now = performance.now();
        const isBusy = ++frames <= 3 || now - changed < quiet
            || document.querySelector("[aria-busy=true], main > noscript") !== null;
        if (isBusy && now - begin < most) return poll();
        observer.disconnect();
        resolve(!isBusy);
    };
    poll();
})
"""


# A page that couldn't be loaded has no storage, and says so.
FORGET = "() => { try { localStorage.clear(); sessionStorage.clear(); } catch {} }"


def launch(playwright):
    program = shutil.which("chromium")
    assert program, "chromium is missing; run: apt-get install chromium"
    flags = [*FLAGS, "--no-sandbox"] if os.geteuid() == 0 else FLAGS
    return playwright.chromium.launch(executable_path=program, headless=True, args=flags)


def settle(page, quiet_ms=100, most_ms=60_000):
    """Waits until the page has drawn what it has to say; False when it never rests."""
    return page.evaluate(SETTLED, [quiet_ms, most_ms])


def pause(page, after_s):
    """Lets so many seconds of the page's time pass, and stops its clock.

    The time is fixed first, because on a busy machine a running clock can pass the moment of the pause."""
    now = page.evaluate("Date.now() / 1000")
    page.clock.set_fixed_time(now)
    page.clock.pause_at(now)
    page.clock.set_system_time(now)
    page.clock.fast_forward(after_s * 1000)


def answer_from(folder):
    """A route that takes the page's files from their sources; their headers are still the daemon's."""
    folder = pathlib.Path(folder).resolve()

    def answer(route):
        name = re.sub(r"^.*?/ui/|[?#].*", "", route.request.url) or "index.html"
        file = (folder / name).resolve()
        is_there = file.is_relative_to(folder) and file.is_file()
        own = {"content-type": mimetypes.guess_type(name)[0] or "application/octet-stream"}
        headers = {key: value for key, value in route.fetch().headers.items()
                   if key not in ("content-type", "content-length", "content-encoding")}
        route.fulfill(status=200 if is_there else 404, body=file.read_bytes() if is_there else "",
                      headers={**headers, **own})

    return answer


class Window:
    """A browser without history, for one page after another. faults: what no page may do, and one did."""

    def __init__(self, browser):
        self.faults = []
        self.origin = ""
        self.context = browser.new_context(locale="en-GB", timezone_id="UTC", reduced_motion="reduce",
                                           ignore_https_errors=True)  # the tests' CA is their own
        self.context.set_default_timeout(60_000)
        self.context.add_init_script(TELL_VIOLATIONS)
        self.context.on("weberror", lambda error: self.faults.append(f"uncaught: {error.error}"))
        self.context.on("console", self._on_console)
        self.context.on("request", self._on_request)
        self.context.on("dialog", self._on_dialog)
        if os.environ.get("SHIKIRI_UI"):  # of who is writing the page
            self.context.route(re.compile("^https?://[^/]+/ui/(?!session$)"), answer_from(os.environ["SHIKIRI_UI"]))
        self.page = self.context.new_page()

    def _on_console(self, message):
        if message.type == "error":
            self.faults.append(f"console: {message.text} ({message.location.get('url', '')})")

    def _on_request(self, request):
        if not request.url.startswith((f"{self.origin}/", "data:", "blob:")):
            self.faults.append(f"left the origin: {request.method} {request.url}")

    def _on_dialog(self, dialog):
        self.faults.append(f"dialog: {dialog.message}")
        dialog.dismiss()

    def show(self, origin, address, size=DESK, theme="light"):
        """Loads the page at the address of a view, and waits until it is drawn."""
        self.origin = origin
        self.page.set_viewport_size({"width": size[0], "height": size[1]})
        self.page.emulate_media(color_scheme=theme)
        self.page.goto(f"{origin}/ui/#{address}")
        settle(self.page)
        return self.page

    def leave(self):
        """Forgets the page and all that it kept; returns its faults."""
        self.page.evaluate(FORGET)
        self.page.goto("about:blank")
        self.page.unroute_all(behavior="ignoreErrors")  # A test that has failed may have left one.
        self.context.clear_cookies()
        faults, self.faults = self.faults, []
        return faults
