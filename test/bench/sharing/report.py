#!/usr/bin/env python3
"""Print the results of run.py as Markdown tables, or as the README's chart."""
import argparse
import csv
from pathlib import Path
from statistics import fmean

from run import HEADLINE, SETUPS

Runs = list[dict[str, str]]
CHARTED = [
    ("Nodes of four GPUs, 20 runs", HEADLINE, ["fixed", "most", "tuned", "shikiri", "tuned-task", "shikiri-task"]),
    ("Nodes of two GPUs, 3 runs", ["16x2-70"], ["fixed", "tuned", "shikiri"]),
    ("Nodes of one GPU, 3 runs", ["32x1-70"], ["fixed", "tuned", "shikiri"]),
]
# The README's readers have not seen the method, so the chart describes the set-ups that the tables only name.
LABELS = SETUPS | {
    "most": "Anti-affinity, fullest node first",
    "tuned": "Anti-affinity, Deployments kept together",
    "tuned-task": "Anti-affinity, Deployments together, repacked daily",
    "shikiri-task": "shikiri, Deployments repacked daily",
}
LEFT, BAR, TOP, ROW = 340, 500, 50, 20


def values(runs: Runs, workloads: list[str], setup: str, measure: str) -> list[float]:
    return [float(run[measure]) for run in runs if run["workload"] in workloads and run["setup"] == setup]


def table(header: list[str], rows: dict[str, list[str]]) -> str:
    return "\n".join([f"| Set-up | {' | '.join(header)} |", "|---" * (1 + len(header)) + "|",
                      *(f"| {SETUPS[setup]} | {' | '.join(cells)} |" for setup, cells in rows.items())])


def tables(runs: Runs) -> str:
    """Each measure has a table. The two headline sites share a column."""
    names = dict.fromkeys(run["workload"] for run in runs)
    columns = {"70% load" if name in HEADLINE else name: HEADLINE if name in HEADLINE else [name] for name in names}
    setups = dict.fromkeys(run["setup"] for run in runs)
    parts = []
    for title, measure, cell in [
        ("Demand served, %", "served_percent", lambda all_: f"{fmean(all_):.1f}"),
        ("Demand served for the worst team, %", "worst_team_percent", lambda all_: f"{fmean(all_):.0f}"),
        ("Runs with a lock-out of over a day", "longest_lock_out_hours", lambda all_: f"{sum(h > 24 for h in all_)}/{len(all_)}"),
        ("Pods restarted in a week", "restarts_per_week", lambda all_: f"{fmean(all_):.1f}"),
    ]:
        parts += [title, table(list(columns), {setup: [cell(values(runs, workloads, setup, measure)) for workloads in columns.values()]
                                               for setup in setups})]
    return "\n\n".join(parts)


def chart(runs: Runs) -> str:
    """The bars show what is not served, so that they can start at zero."""
    groups = {title: {setup: 100 - fmean(values(runs, workloads, setup, "served_percent")) for setup in setups}
              for title, workloads, setups in CHARTED}
    scale = BAR / (max(max(unserved.values()) for unserved in groups.values()) or 1)
    lines, y = [], TOP
    for title, unserved in groups.items():
        lines.append(f'<text x="12" y="{y}" font-weight="bold">{title}</text>')
        for setup, percent in unserved.items():
            y, width = y + ROW, percent * scale
            lines += [f'<text x="24" y="{y}">{LABELS[setup]}</text>',
                      f'<path d="M{LEFT} {y - 11}h{width:.1f}v14H{LEFT}" fill="{"#5ae" if "shikiri" in setup else "#bbb"}"/>',
                      f'<text x="{LEFT + width + 5:.0f}" y="{y}">{percent:.1f}%</text>']
        y += ROW * 3 // 2
    return "\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 900 {y - ROW}" font-family="sans-serif" font-size="12">',
        '<rect width="100%" height="100%" fill="#fff"/>',
        '<text x="12" y="20" font-size="14" font-weight="bold">Demand left unserved on simulated time-sliced nodes at 70% load. Less is better.</text>',
        *lines, "</svg>"])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("results", nargs="?", type=Path, default=Path(__file__).with_name("results.csv"),
                        help="the output of run.py. Default: the published results")
    parser.add_argument("--svg", action="store_true", help="print the chart")
    args = parser.parse_args()
    try:
        print((chart if args.svg else tables)(list(csv.DictReader(args.results.read_text(encoding="utf-8-sig").splitlines(), restval=""))))
    except (KeyError, OSError, ValueError) as error:
        parser.error(f"{args.results} is not a complete output of run.py: {error}")


if __name__ == "__main__":
    main()
