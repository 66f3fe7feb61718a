"""Draws one-line faults from those that universalmutator generates."""
import random
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

RULES = Path(__file__).resolve().with_name("c.rules")


@dataclass(frozen=True, order=True)
class Mutant:
    file: str
    line: int  # from 1
    new: str
    old: str

    def apply(self, text: str) -> str:
        lines = text.split("\n")
        lines[self.line - 1] = self.new
        return "\n".join(lines)


def generate(root: Path, place: str) -> list[Mutant]:
    """All mutants of FILE, FILE:LINE or FILE:FIRST-LAST."""
    found = re.fullmatch(r"([^:]+\.c)(?::(\d+)(?:-(\d+))?)?", place)
    if not found or not (root / found[1]).is_file():
        sys.exit(f"{place} is neither an area nor a C file of this checkout; see --help")
    old = (root / found[1]).read_text(encoding="utf-8").split("\n")
    first, last = int(found[2] or 1), int(found[3] or found[2] or len(old))
    mutants = set()
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["mutate", root / found[1], "--noCheck", "--only", RULES, "--mutantDir", folder],
                       cwd=folder, check=True, stdout=subprocess.DEVNULL)
        for path in Path(folder).glob("*.mutant.*"):
            new = path.read_text(encoding="utf-8").split("\n")
            mutants |= {Mutant(found[1], number, after, before)
                        for number, (before, after) in enumerate(zip(old, new, strict=True), 1)
                        if before != after and first <= number <= last}
    return sorted(mutants)


def changed_lines(checkout: Path, commit: str, *paths: str) -> dict[str, set[int]]:
    """The lines of each file that are new since the commit."""
    diff = subprocess.run(["git", "diff", "--no-color", "--no-ext-diff", "--no-prefix", "--unified=0", "--diff-filter=d",
                           commit, "--", *paths], cwd=checkout, text=True, stdout=subprocess.PIPE, check=False)
    if diff.returncode:
        sys.exit(f"cannot compare with {commit}")
    parts = re.split(r"^\+\+\+ (.+)$", diff.stdout, flags=re.M)
    return {file: {int(first) + i for first, count in re.findall(r"^@@ \S+ \+(\d+)(?:,(\d+))?", hunks, re.M)
                   for i in range(int(count or 1))}
            for file, hunks in zip(parts[1::2], parts[2::2], strict=True)}


def draw(groups: list[list[Mutant]], seed: int) -> Iterator[Mutant]:
    """Every mutant once, in a random order that takes from each group in turn."""
    generator, seen = random.Random(seed), set()
    left = [generator.sample(group, len(group)) for group in groups]
    while any(left):
        for mutant in [group.pop() for group in left if group]:
            if mutant not in seen:
                seen.add(mutant)
                yield mutant
