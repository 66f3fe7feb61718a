#!/usr/bin/env python3
"""Print the chart of the results of TestAgainstQuotasAndKueue, as SVG."""
import argparse
import csv
import statistics
from html import escape
from pathlib import Path

# Each panel's column in the results, and its title.
PANELS = {
    "All jobs: mean wait, min": "Mean wait of all jobs, min",
    "Guaranteed: longest wait, min": "Longest guaranteed wait, min",
    "Lost work, %": "Work lost to evictions, %",
}
COLOURS = {"ResourceQuotas": "#bbb", "Kueue": "#bbb", "shikiri": "#5ae"}
LEFT, WIDTH, BAR, TOP, ROW = 120, 260, 130, 48, 24


def figure(value: float) -> str:
    return f"{value:.{0 if value >= 10 or value == 0 else 1 if value >= 1 else 2}f}"


def panel(left: int, title: str, series: dict[str, list[float]]) -> list[str]:
    scale = BAR / (max(map(max, series.values())) or 1)
    parts = [f'<text x="{left}" y="24" font-weight="bold">{escape(title)}</text>']
    for i, (setup, values) in enumerate(series.items()):
        y, low, median, high = TOP + i * ROW, min(values), statistics.median(values), max(values)
        spread = "" if figure(low) == figure(high) else f" ({figure(low)}&#8211;{figure(high)})"
        parts += [f'<path d="M{left} {y - 12}h{median * scale:.1f}v16H{left}" fill="{COLOURS[setup]}"/>',
                  f'<path d="M{left + low * scale:.1f} {y - 4}H{left + high * scale:.1f}" stroke="#000"/>',
                  f'<text x="{left + high * scale + 5:.0f}" y="{y}">{figure(median)}{spread}</text>']
    return parts


def draw(replays: list[dict[str, str]]) -> str:
    setups = list(dict.fromkeys(row["Set-up"] for row in replays))
    if not setups or not COLOURS.keys() >= set(setups):
        raise ValueError(f"expected the set-ups {list(COLOURS)}, but found {setups}")
    bottom = TOP + len(setups) * ROW + 4
    lines = [f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {LEFT + len(PANELS) * WIDTH} {bottom + 12}"'
             ' font-family="sans-serif" font-size="12">',
             '<rect width="100%" height="100%" fill="#fff"/>',
             *(f'<text x="12" y="{TOP + i * ROW}">{name}</text>' for i, name in enumerate(setups))]
    for i, (column, title) in enumerate(PANELS.items()):
        lines += panel(LEFT + i * WIDTH, title,
                       {name: [float(row[column]) for row in replays if row["Set-up"] == name] for name in setups})
    rounds = len({row["Seed"] for row in replays})
    return "\n".join([*lines, f'<text x="{LEFT}" y="{bottom}" fill="#555">'
                      f"Median and range of {rounds} replay{'s' * (rounds > 1)}, each of one simulated day. Less is better.</text>",
                      "</svg>"])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("results", nargs="?", type=Path, default=Path(__file__).with_name("results.csv"),
                        help="the comparison.csv of a run. Default: the published results")
    path = parser.parse_args().results
    try:
        print(draw(list(csv.DictReader(path.read_text(encoding="utf-8-sig").splitlines(), restval=""))))
    except KeyError as error:
        parser.error(f"the first line of {path} lacks the comma-separated column {error}")
    except (OSError, ValueError) as error:
        parser.error(f"{path}: {error}")


if __name__ == "__main__":
    main()
