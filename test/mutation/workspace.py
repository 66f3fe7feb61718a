"""A copy of the checkout in which faults are planted, built and tested. The checkout itself is never edited."""
import contextlib
import json
import os
import re
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

from mutants import Mutant

QUICK = re.compile(r"(?!.*/postgres/)(unit/|prop/|scenario|sim/)")
PROGRAMS = ["cmd/shikirid/shikirid", "cmd/shikirictl/shikirictl", "test/bench/make_ledger", "test/bench/compact_ledger",
            "test/crash/make_history"]


@dataclass
class Test:
    name: str
    command: list[str]
    targets: list[str]
    env: dict[str, str] = field(default_factory=dict)
    folder: str | None = None


class Workspace:
    def __init__(self, checkout: Path, root: Path, api_files: list[str]) -> None:
        self.root, self.build = root, root / "build"
        # ccache hashes the first three, which test/run.sh sets too. Outside Git, a commit links no program again.
        self.env = {**os.environ, "CCACHE_NOHASHDIR": "1", "CCACHE_DEPEND": "1", "LC_ALL": "C.UTF-8",
                    "GIT_CEILING_DIRECTORIES": str(root.parent),
                    "PYTHONDONTWRITEBYTECODE": "1", "SHIKIRI_BUILD": str(self.build)}
        self.copy(checkout)
        if not (self.build / "build.ninja").exists():
            subprocess.run(["meson", "setup", "build", "--werror", "-Doptimization=1", "-Ddebug=false",
                            "-Dfailpoints=true", "-Dc_link_args=--coverage"], cwd=root, check=True,
                           stdout=subprocess.DEVNULL, env={**self.env, "CC": str(root / "test/mutation/cc")})
        self.must_make(["build.ninja"])
        self.tests = {test.name: test for test in [*self.meson_tests(), *map(self.api_test, api_files)]}

    def copy(self, checkout: Path) -> None:
        """Writes only what differs, so that an earlier build stays valid."""
        names = subprocess.check_output(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"],
                                        cwd=checkout, text=True).split("\0")
        for copy in [*self.root.rglob("*")]:
            if self.build not in copy.parents and copy.is_file() and not (checkout / copy.relative_to(self.root)).exists():
                copy.unlink()
        for name in filter(lambda name: (checkout / name).is_file(), names):
            content, copy = (checkout / name).read_bytes(), self.root / name
            if not copy.exists() or copy.read_bytes() != content:
                copy.parent.mkdir(parents=True, exist_ok=True)
                copy.write_bytes(content)
            copy.chmod((checkout / name).stat().st_mode)

    def meson_tests(self) -> Iterator[Test]:
        def read(kind: str) -> list:
            return json.loads((self.build / f"meson-info/intro-{kind}.json").read_text(encoding="utf-8"))

        files = {target["id"]: os.path.relpath(target["filename"][0], self.build) for target in read("targets")}
        for test in read("tests"):
            if QUICK.match(test["name"]):
                yield Test(test["name"], test["cmd"], [files[target] for target in test["depends"]], test["env"],
                           test["workdir"])

    def api_test(self, name: str) -> Test:
        command = [sys.executable, "-m", "pytest", "-xq", "-p", "no:cacheprovider", f"test/api/test_{name}.py"]
        return Test(f"api/{name}", command, PROGRAMS, folder=str(self.root))

    def make(self, targets: list[str]) -> subprocess.CompletedProcess:
        return subprocess.run(["ninja", "-C", self.build, *targets], env=self.env, check=False, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def must_make(self, targets: list[str]) -> None:
        made = self.make(targets)
        if made.returncode:
            sys.exit(made.stdout)

    def run(self, name: str, limit_s: float) -> float | None:
        """The seconds that the test took, or None if it failed or hung. Its output is in build/test.log."""
        test = self.tests[name]
        self.must_make(test.targets)
        started = time.monotonic()
        with open(self.build / "test.log", "wb") as log:
            process = subprocess.Popen(test.command, cwd=test.folder or self.build, env={**self.env, **test.env},
                                       stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)
        try:
            return time.monotonic() - started if process.wait(limit_s) == 0 else None
        except subprocess.TimeoutExpired:
            return None
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()

    def object_of(self, file: str) -> str:
        commands = json.loads((self.build / "compile_commands.json").read_text(encoding="utf-8"))
        return next(command["output"] for command in commands if command["file"] == f"../{file}")

    def compile(self, file: str) -> bytes | None:
        target = self.object_of(file)
        return None if self.make([target]).returncode else (self.build / target).read_bytes()

    def instrument(self, files: list[str]) -> None:
        """Makes these files, and no others, count the lines that run."""
        listed = self.build / "instrumented"
        for file in {*files, *(listed.read_text(encoding="utf-8").split() if listed.exists() else [])}:
            (self.root / file).touch()
        listed.write_text("".join(f"{file}\n" for file in files), encoding="utf-8")

    def take_counts(self, files: list[str]) -> dict[str, dict[int, int]]:
        """How often each line with code ran since the last call."""
        found = {}
        for data in filter(Path.exists, (self.build / (self.object_of(file)[:-1] + "gcda") for file in files)):
            report = json.loads(subprocess.check_output(["gcov", "--json-format", "--stdout", data], cwd=self.build))
            data.unlink()
            found |= {name: {line["line_number"]: line["count"] for line in source["lines"]}
                      for source in report["files"] if (name := source["file"].removeprefix("../")) in files}
        return found

    @contextlib.contextmanager
    def planted(self, mutant: Mutant) -> Iterator[None]:
        path = self.root / mutant.file
        text = path.read_text(encoding="utf-8")
        path.write_text(mutant.apply(text), encoding="utf-8")
        try:
            yield
        finally:
            path.write_text(text, encoding="utf-8")
