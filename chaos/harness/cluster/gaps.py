"""Checks that locks are granted all through each scenario. It looks at the first worker, whose locks are always free and
which reaches all servers."""

import json
from pathlib import Path
from typing import Any

MAX_GAP_US = 1_000_000


def events(path: Path, kind: str) -> list[dict[str, Any]]:
    """Parses no other lines, because the relays of network.py stand still meanwhile."""
    lines = (line for line in path.read_text(encoding="utf-8").split("\n")[:-1] if f'"{kind}"' in line)
    return [event for event in map(json.loads, lines) if event["e"] == kind]


def longest_gaps(directory: Path) -> list[tuple[str, int]]:
    """Returns each scenario of a series with its longest time without a grant, in microseconds."""
    grants = [event["t"] for event in events(directory / "events" / "w1.jsonl", "grant")]
    marks = events(directory / "events" / "harness.jsonl", "scenario")
    gaps = []
    for begin, end in zip(marks[::2], marks[1::2]):
        times = [begin["t"], *(t for t in grants if begin["t"] < t < end["t"]), end["t"]]
        gaps.append((begin["scenario"], max(later - earlier for earlier, later in zip(times, times[1:]))))
    return gaps


def check_gaps(directory: Path) -> dict[str, list[str]]:
    """Returns more fields of the verdict: what was missed, and lines to print."""
    gaps = longest_gaps(directory)
    missed = [f"{name}: no free lock was granted for {us / 1e3:.0f} ms" for name, us in gaps if us > MAX_GAP_US]
    table = [f"     longest time between two grants of a free lock; {MAX_GAP_US // 1000} ms are allowed:"]
    table += [f"       {name:<21} {us / 1e3:6.0f} ms{'  MISSED' if us > MAX_GAP_US else ''}" for name, us in gaps]
    return {"missed": missed, "table": table}
