"""Pictures of the page, for whoever changes how it looks.

    build-venv/bin/python3 test/ui/pictures.py                              all views of all clusters
    build-venv/bin/python3 test/ui/pictures.py --cluster example --view now --theme dark --size phone

The page is the daemon's own (SHIKIRI_BUILD names its build); SHIKIRI_UI=src/ui takes it from that folder."""
import argparse
import itertools
import pathlib
import re
import sys
import tempfile

from playwright.sync_api import sync_playwright

import browser
import clusters

SIZES = {"desk": browser.DESK, "laptop": browser.LAPTOP, "phone": browser.PHONE, "wall": browser.WALL}
THEMES = ["light", "dark"]


def take(window, origin, name, addresses, args):
    """name: what the files begin with. The number of faults that the page had."""
    faults = 0
    for view, theme, size in itertools.product(addresses, args.theme, args.size):
        path = args.to / f"{name}-{re.sub('[^a-z0-9]+', '-', view)}-{theme}-{size}.png"
        page = window.show(origin, addresses[view], SIZES[size], theme)
        page.screenshot(path=path, full_page=args.whole)
        wrong = window.leave()
        print(path, *wrong, sep="\n    ", flush=True)
        faults += len(wrong)
    return faults


def take_cluster(window, name, args):
    with tempfile.TemporaryDirectory() as work:
        daemon = clusters.ALL[name](pathlib.Path(work))
        try:
            addresses = {view: clusters.address(daemon, view) for view in args.view}
            return take(window, daemon.admin.url, name, addresses, args)
        finally:
            daemon.stop()


def read_arguments():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter,
                                     epilog="--cluster, --view, --theme and --size may be repeated.")
    parser.add_argument("--cluster", action="append", choices=clusters.ALL)
    parser.add_argument("--view", action="append",
                        help="what stands behind # in its address; pod: that of one that waits")
    parser.add_argument("--theme", action="append", choices=THEMES)
    parser.add_argument("--size", action="append", choices=SIZES, help="without it: desk and phone")
    parser.add_argument("--whole", action="store_true", help="also what the window doesn't show")
    parser.add_argument("--url", help="the admin address of a daemon that is there already")
    parser.add_argument("--to", type=pathlib.Path, default="build-logs/pictures", help="folder (%(default)s)")
    args = parser.parse_args()
    for name, every in (("cluster", clusters.ALL), ("view", clusters.VIEWS), ("theme", THEMES),
                        ("size", ["desk", "phone"])):
        setattr(args, name, getattr(args, name) or list(every))
    return args


def main():
    args = read_arguments()
    args.to.mkdir(parents=True, exist_ok=True)
    with sync_playwright() as playwright:
        window = browser.Window(browser.launch(playwright))
        if args.url:
            return take(window, args.url.rstrip("/"), "page", {view: view for view in args.view}, args)
        return sum(take_cluster(window, name, args) for name in args.cluster)


if __name__ == "__main__":
    sys.exit(1 if main() else 0)
