#!/usr/bin/env python3
"""Compare shikiri with its alternatives on simulated time-sliced nodes. Prints each run as CSV, for report.py."""
import argparse
import os
import subprocess
from pathlib import Path
from typing import NamedTuple

from demand import SITES, SMALL_NODES, Workload, generate, read_trace

BUILD = Path(os.environ.get("SHIKIRI_BUILD", Path(__file__).resolve().parents[3] / "build"))
SYNTHETIC = [*SITES, *SMALL_NODES]
HEADLINE = ["8x4-70", "16x4-70"]
WITH_TEN_SEEDS = [*HEADLINE, "8x4-90", "16x4-90"]
SETUPS = {
    "whole": "A whole GPU for each pod",
    "mixed": "No isolation",
    "fixed": "Fixed nodes for each team",
    "least": "Anti-affinity, default scoring",
    "most": "Anti-affinity, MostAllocated",
    "most-task": "Anti-affinity, MostAllocated, daily task",
    "tuned": "Tuned anti-affinity",
    "tuned-task": "Tuned anti-affinity, daily task",
    "shikiri": "shikiri",
    "shikiri-pool": "shikiri, one guaranteed pool each",
    "shikiri-task": "shikiri, daily task",
    "limit": "The limit: pods move freely",
}


class Measures(NamedTuple):
    served_percent: float
    worst_team_percent: float
    longest_lock_out_hours: float
    restarts_per_week: float


def replay(workload: Workload, setup: str) -> Measures:
    output = subprocess.check_output([BUILD / "test/bench/bench_sharing", setup], input=workload.encode())
    return Measures(*map(float, output.split()))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", nargs="*", choices=SYNTHETIC, default=SYNTHETIC, help="synthetic workloads to run")
    parser.add_argument("--trace", type=Path, help="also replay the trace in this directory")
    parser.add_argument("--setups", nargs="+", choices=SETUPS, default=SETUPS, help="set-ups to run")
    parser.add_argument("--seeds", type=int, help="runs of each workload (default: 10 of the first four, and 3 of the others)")
    parser.add_argument("--first-seed", type=int, default=1000, help="default: 1000")
    args = parser.parse_args()
    try:
        if args.trace:
            read_trace(args.trace, 0)
    except (KeyError, TypeError, ValueError) as error:
        parser.error(f"{args.trace} is not in the format of test/bench/README.md: {error}")
    print("workload", "seed", "setup", *Measures._fields, sep=",")
    for name in args.only + ["trace"] * bool(args.trace):
        for seed in range(args.first_seed, args.first_seed + (args.seeds or (10 if name in WITH_TEN_SEEDS else 3))):
            workload = generate(name, seed) if name in SYNTHETIC else read_trace(args.trace, seed)
            for setup in args.setups:
                print(name, seed, setup, *replay(workload, setup), sep=",", flush=True)


if __name__ == "__main__":
    main()
