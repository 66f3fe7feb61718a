#!/usr/bin/env python3
"""shikiri's answer to a device selector is Kubernetes' answer, or unknown.

Without an option, it compares with the answers in recorded.tsv. The options build and run Kubernetes' evaluator,
and need SHIKIRI_TEST_FULL=1.
"""
import argparse
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

from generate import expressions

HERE = Path(__file__).resolve().parent
RECORDED = HERE / "recorded.tsv"
SKIPPED = 77
# Kubernetes' answers that each of ours allows. To kube-scheduler, a selector that does not compile is an error.
ALLOWED = {"t": "t", "f": "f", "e": "ec", "n": "fec", "?": "tfec"}


def ask(command, texts):
    lines = subprocess.run([*command, HERE / "slices.json"], input="".join(json.dumps(text) + "\n" for text in texts),
                           stdout=subprocess.PIPE, text=True, check=True).stdout.split()
    assert len(lines) == len(texts)
    return lines


def ask_kubernetes(texts):
    e2e = HERE.parent / "e2e"
    with tempfile.TemporaryDirectory() as folder:
        program = Path(folder) / "selectors"
        # The flags of the control plane, so that both share Go's cache.
        subprocess.run(["go", "build", "-C", e2e / "controlplane", "-buildvcs=false", "-trimpath",
                        "-ldflags=-s -w", "-o", program, "./selectors"], check=True,
                       env={**os.environ, "GOTOOLCHAIN": "local", "CGO_ENABLED": "0"})
        return ask([program], texts)


def read_recorded():
    """Rows of Kubernetes' answers, whether shikiri must know them all, and the expression."""
    rows = [line.split("\t") for line in RECORDED.read_text().splitlines()]
    return [(answers, support == "known", json.loads(text)) for answers, support, text in rows]


def compare(program, rows):
    n_valid = n_known = n_wrong = 0
    for (theirs, must_know, text), ours in zip(rows, ask([program], [row[2] for row in rows]), strict=True):
        is_known = not set(ours) & set("?n")
        n_valid += "c" not in theirs
        n_known += is_known and "c" not in theirs
        if any(b not in ALLOWED[a] for a, b in zip(ours, theirs, strict=True)) or (must_know and not is_known):
            n_wrong += 1
            print(f"shikiri {ours}, Kubernetes {theirs}: {text}")
    print(f"{len(rows)} expressions, {n_valid} valid, {n_known} of those evaluated on every device, {n_wrong} wrong")
    return n_wrong == 0 and n_known > n_valid / 2


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", help="cel_answers of a build")
    parser.add_argument("--generated", type=int, metavar="N", help="also compare N random expressions")
    parser.add_argument("--file", type=Path, help="compare these expressions instead: one JSON string a line")
    parser.add_argument("--record", action="store_true", help="renew the answers in recorded.tsv")
    args = parser.parse_args()
    rows = read_recorded()
    if args.generated or args.file or args.record:
        if os.environ.get("SHIKIRI_TEST_FULL") != "1":
            print("skipped: Kubernetes' evaluator is built only with SHIKIRI_TEST_FULL=1")
            return SKIPPED
        rows += [("", False, text) for text in expressions(args.generated or 0)]
        if args.file:
            rows = [("", False, json.loads(line)) for line in args.file.read_text().splitlines()]
        rows = [(answers, *row[1:]) for answers, row in zip(ask_kubernetes([row[2] for row in rows]), rows, strict=True)]
    if args.record:
        RECORDED.write_text("".join(f"{answers}\t{'known' if must_know else 'any'}\t{json.dumps(text)}\n"
                                    for answers, must_know, text in rows))
    return 0 if compare(args.program, rows) else 1


if __name__ == "__main__":
    sys.exit(main())
