"""Formats results for a terminal with 80 columns."""

from typing import Any

LINE = "{:<38.38}{:>8}{:>8}{:>9}{:>9}{:>8}"


def number(value: float | None) -> str:
    """Rounds to three significant digits."""
    return "-" if value is None else f"{float(f'{value:.3g}'):,.10g}"


def table(rows: list[dict[str, Any]]) -> str:
    """Each row is a clients.summary() with a title."""
    lines = [f"{'acquire, µs':>54}{'CPU per lock, µs':>26}", LINE.format("", "p50", "p99", "locks/s", "client", "node")]
    for row in rows:
        acquire = row["acquire_us"] or {}
        values = acquire.get("p50"), acquire.get("p99"), row["per_s"], row["cpu_us"], row["node_cpu_us"]
        lines.append(LINE.format("  " + row["title"], *map(number, values)))
        if row["failed"]:
            lines.append(f"    {row['failed']} failed")
    return "\n".join(lines) + "\n"
