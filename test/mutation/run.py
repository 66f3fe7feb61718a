#!/usr/bin/env python3
"""Plant seeded one-line faults, and list those that no test notices.

Each test first runs once without a fault, which shows the lines that it reaches. A mutant then meets only
the tests that reach its line. Exits with 1 if a mutant survives.
"""
import argparse
import queue
import re
import sys
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from itertools import islice
from pathlib import Path

sys.dont_write_bytecode = True

import mutants  # noqa: E402
from mutants import Mutant  # noqa: E402
from workspace import Workspace  # noqa: E402

TOP = Path(__file__).resolve().parents[2]
OUT = TOP / "build-mutation"
# The code in which a fault cannot be undone.
AREAS = {
    "victims": "core/toll core/victims core/evictions core/excess core/disruptions core/surplus app/preempt "
               "core/eligibility core/own_pods core/nominations app/preempt_wait core/reclaim/reopening "
               "core/reclaim/node_victims core/reclaim/remote_victims core/reclaim/search core/reclaim/spare",
    "isolation": "core/trust",
    "tenant": "core/tenancy core/subtenants core/reassign core/moves state/reassign",
    "charges": "core/charge core/weight state/gaps state/gap_tracker state/usage ledger/uses ledger/usage",
    "retention": "ledger/retention ledger/fold",
}
# The files of test/api that are about that code.
API = ("accounts ceiling_evictions disruption_budgets dry_run_reclaim history ledger_ageing ledger_upgrade live_gaps "
       "live_group_victims live_lost live_preempt live_reclaim moves own_victims patient_evictions pool_moves "
       "reclaim_reasons shared_claims subtenants trust_domain_edits victims waiting_lenders")


@dataclass
class Baseline:
    """A test's run without a fault."""
    name: str
    seconds: float
    counts: dict[str, dict[int, int]]

    def reaches(self, mutant: Mutant) -> bool:
        """gcov leaves out some lines of a long statement. They count as the line before them.

        A table above the first function may matter to every test that enters the file."""
        counts = self.counts.get(mutant.file, {})
        before = [line for line in counts if line <= mutant.line]
        return counts[max(before)] > 0 if before else any(counts.values())

    def n_lines(self, file: str) -> int:
        return sum(count > 0 for count in self.counts[file].values())


def measure(space: Workspace, name: str, files: list[str]) -> Baseline:
    seconds = space.run(name, 1800)
    counts = space.take_counts(files)
    if seconds is None:
        last_words = (space.build / "test.log").read_text(errors="replace").strip().rpartition("\n")[2]
        print(f"left out, because it does not pass without a fault: {name}: {last_words}", flush=True)
        return Baseline(name, 0, {})
    return Baseline(name, seconds, counts)


def choose(mutant: Mutant, baselines: list[Baseline], budget_s: float) -> tuple[list[Baseline], int]:
    """The tests to run, quickest first, and how many more reach the line.

    The budget goes to the tests that run most of the file, because they are likely to be about it."""
    reaching = [test for test in baselines if test.reaches(mutant)]
    chosen = []
    for test in sorted(reaching, key=lambda test: (test.seconds + 1) / test.n_lines(mutant.file) ** 4):
        if test.seconds + 1 <= budget_s:  # it takes up to a second to link
            chosen.append(test)
            budget_s -= test.seconds + 1
    return sorted(chosen, key=lambda test: test.seconds), len(reaching) - len(chosen)


def changes_code(space: Workspace, mutant: Mutant) -> bool:
    original = space.compile(mutant.file)
    with space.planted(mutant):
        return space.compile(mutant.file) not in (None, original)


def judge(space: Workspace, mutant: Mutant, baselines: list[Baseline], budget_s: float) -> tuple[bool, str]:
    """Whether the mutant is killed, and by what."""
    tests, n_left = choose(mutant, baselines, budget_s)
    with space.planted(mutant):
        for test in tests:
            if space.run(test.name, 60 + 5 * test.seconds) is None:
                return True, f"killed by {test.name}"
    return False, f"survives {len(tests)} of the {len(tests) + n_left} tests that reach it"


def spread(spaces: list[Workspace], work: Callable, items: Iterable) -> Iterator:
    """The results of work(workspace, item) in order, with one item at a time in each workspace."""
    idle: queue.SimpleQueue[Workspace] = queue.SimpleQueue()
    for space in spaces:
        idle.put(space)

    def call(item: object) -> object:
        space = idle.get()
        try:
            return work(space, item)
        finally:
            idle.put(space)

    with ThreadPoolExecutor(len(spaces)) as pool:
        yield from pool.map(call, items)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("places", nargs="*", default=list(AREAS), metavar="PLACE",
        help=f"FILE, FILE:LINE, FILE:FIRST-LAST or an area. Each gets an equal share. Default: {' '.join(AREAS)}")
    add("--since", metavar="COMMIT",
        help="draw from the product's C lines that changed since then, and also use the API tests that changed")
    add("--seed", type=int, default=1, help="selects the mutants. Default: 1")
    add("--count", type=int, default=40, help="the number of mutants. Default: 40")
    add("--after", type=int, default=0, metavar="N", help="leave out the seed's first N mutants, which a run on the same files has tried")
    add("--tests", default="", metavar="REGEX", help="use only the tests whose names match, such as unit/core/")
    add("--api", action="append", default=API.split(), metavar="NAME", help="also use test/api/test_NAME.py")
    add("--seconds", type=float, default=120, help="the time for one mutant's tests. Default: 120")
    add("--jobs", type=int, default=2, help="the number of mutants that are tested at once. Default: 2")
    options = parser.parse_args()
    if options.since:
        if options.places != list(AREAS):
            parser.error("give either --since or places")
        changed = mutants.changed_lines(TOP, options.since, "test/api/test_*.py")
        options.api += [Path(file).stem.removeprefix("test_") for file in changed]
    return options


def generate(root: Path, options: argparse.Namespace) -> list[list[Mutant]]:
    """The groups that get equal shares."""
    if options.since:
        return [[mutant for file, lines in mutants.changed_lines(TOP, options.since, "src/*.c", "cmd/*.c").items()
                 for mutant in mutants.generate(root, file) if mutant.line in lines]]
    groups = [[f"src/{name}.c" for name in AREAS[place].split()] if place in AREAS else [place] for place in options.places]
    return [[mutant for place in group for mutant in mutants.generate(root, place)] for group in groups]


def draw(space: Workspace, options: argparse.Namespace) -> list[Mutant]:
    drawn = mutants.draw(generate(space.root, options), options.seed)
    space.instrument([])
    return list(islice((mutant for mutant in drawn if changes_code(space, mutant)), options.after, options.after + options.count))


def main() -> int:
    options = parse_arguments()
    spaces = [Workspace(TOP, OUT / str(number), options.api) for number in range(max(options.jobs, 1))]
    names = [name for name in spaces[0].tests if re.search(options.tests, name)]
    drawn = draw(spaces[0], options)
    if not drawn or not names:
        sys.exit("no test has such a name" if drawn else "there is no mutant that changes the compiled code")
    files = sorted({mutant.file for mutant in drawn})
    print(f"{len(drawn)} mutants; finding the lines that {len(names)} tests reach", flush=True)
    for space in spaces:
        space.instrument(files)
        for stale in space.build.rglob("*.gcda"):
            stale.unlink()
    baselines = list(spread(spaces, lambda space, name: measure(space, name, files), names))
    for space in spaces:
        space.instrument([])
    verdicts = spread(spaces, lambda space, mutant: judge(space, mutant, baselines, options.seconds), drawn)
    n_killed = 0
    for mutant, (is_killed, verdict) in zip(drawn, verdicts, strict=True):
        print(f"{'ok' if is_killed else 'not ok'} {mutant.file}:{mutant.line} {verdict}", flush=True)
        if not is_killed:
            print(f"    - {mutant.old.strip()}\n    + {mutant.new.strip()}", flush=True)
        n_killed += is_killed
    print(f"{n_killed} passed, {len(drawn) - n_killed} failed")
    return int(n_killed < len(drawn))


if __name__ == "__main__":
    sys.exit(main())
