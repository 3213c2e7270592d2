"""Formats results for a terminal with 80 columns."""

from typing import Any

LINE = "{:<38.38}{:>8}{:>8}{:>9}{:>9}{:>8}"


def number(value: float | None) -> str:
    """Rounds to three significant digits."""
    return "-" if value is None else f"{float(f'{value:.3g}'):,.10g}"


def line(row: dict[str, Any], *values: float | None) -> str:
    failures = f"    {row['failed']} failed\n" if row["failed"] else ""
    return LINE.format("  " + row["title"], *map(number, values)) + "\n" + failures


def table(rows: list[dict[str, Any]]) -> str:
    """Each row is a clients.summary() with a title."""
    text = f"{'acquire, µs':>54}{'CPU per lock, µs':>26}\n" + LINE.format("", "p50", "p99", "locks/s", "client", "node") + "\n"
    for row in rows:
        acquire = row["acquire_us"] or {}
        text += line(row, acquire.get("p50"), acquire.get("p99"), row["per_s"], row["cpu_us"], row["node_cpu_us"])
    return text


def waits(rows: list[dict[str, Any]]) -> str:
    """The same for a hot lock, where only the longest wait shows that a worker starves."""
    text = f"{'wait, ms':>63}{'CPU, µs':>17}\n" + LINE.format("", "p50", "p99", "max", "locks/s", "node") + "\n"
    for row in rows:
        text += line(row, *(row["acquire_us"][which] / 1000 for which in ("p50", "p99", "max")), row["per_s"], row["node_cpu_us"])
    return text
