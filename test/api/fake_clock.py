"""A wall clock that stands still until a test sets it, for the programs that the test starts."""
import pathlib
import time

import pytest

import harness

needs_fake_clock = pytest.mark.skipif(b"__asan_init" in harness.PROGRAM.read_bytes(),
                                      reason="AddressSanitizer does not start after a preloaded libfaketime")

# One is before the fixed dates of the examples, and one is years after them.
DATES = {"2025": 1_750_000_000, "2035": 2_053_000_000}


class FakeClock:
    """A program reads this clock if it has the variables of `env`, or its command begins with `prefix`."""

    def __init__(self, directory, now):
        self.file = directory / "clock"
        library = next(pathlib.Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"))
        self.env = {"LD_PRELOAD": str(library), "TZ": "UTC", "FAKETIME_NO_CACHE": "1", "DONT_FAKE_MONOTONIC": "1",
                    "FAKETIME_FORCE_MONOTONIC_FIX": "0", "FAKETIME_TIMESTAMP_FILE": str(self.file), "PYTHONPATH": str(directory)}
        # libfaketime breaks Python's own sleep, which waits for an absolute time.
        (directory / "sitecustomize.py").write_text("import select, time\ntime.sleep = lambda s: select.select([], [], [], s)\n")
        self.prefix = ["env", *(f"{name}={value}" for name, value in self.env.items())]
        self.set(now)

    def set(self, now):
        draft = self.file.with_suffix(".new")
        draft.write_text(time.strftime("%Y-%m-%d %H:%M:%S\n", time.gmtime(now)))
        draft.replace(self.file)
