"""Draws the set `overview` as an SVG bar chart, with the hot lock above, and uncontended locks below."""

from html import escape
from typing import Any

from .table import number

Row = dict[str, Any]

WIDTH, LEFT, HEAD_HEIGHT, ROW_HEIGHT = 960, 250, 76, 25
LABEL_WIDTH = 125  # room for the label after the longest bar
BLUE, GREY, TEXT = "#0b6fb8", "#98a2b0", "#1f2328"


def text(x: float, y: float, content: str, attributes: str = "") -> str:
    return f'<text x="{x:.0f}" y="{y:.0f}" {attributes}>{escape(content)}</text>'


def block(top: int, title: str, subtitle: str, rows: list[Row], panels: dict[str, list[tuple[float, str]]]) -> list[str]:
    """Draws panels side by side. Each has a value and a label for every row. Scales are linear and start at zero."""
    parts = [text(16, top + 24, title, 'font-weight="bold" font-size="15"'), text(LEFT, top + 24, subtitle, 'fill="#59636e"')]
    tops = [top + HEAD_HEIGHT + i * ROW_HEIGHT for i in range(len(rows))]
    for row, y in zip(rows, tops):
        parts.append(text(LEFT - 10, y + 14, row["title"], f'text-anchor="end" fill="{BLUE if row["ours"] else TEXT}"'))
    step = (WIDTH - LEFT) // len(panels)
    for i, (heading, bars) in enumerate(panels.items()):
        x, scale = LEFT + i * step, (step - LABEL_WIDTH) / max(value for value, _ in bars)
        parts.append(text(x, top + HEAD_HEIGHT - 10, heading, 'font-weight="bold"'))
        for row, y, (value, label) in zip(rows, tops, bars):
            parts.append(
                f'<rect x="{x}" y="{y}" width="{value * scale:.1f}" height="18" fill="{BLUE if row["ours"] else GREY}"/>'
            )
            parts.append(text(x + value * scale + 6, y + 14, label))
    return parts


def latency(row: Row) -> tuple[float, str]:
    p50, p99 = (row["acquire_us"][which] / 1000 for which in ("p50", "p99"))
    return p50, f"{p50:.2f} ({p99:.2f})"


def hot_rate(row: Row) -> tuple[float, str]:
    return row["per_s"], f"{number(row['per_s'])} ({number(round(row['acquire_us']['p99'] / 1000, 1))})"


def chart(alone: list[Row], loaded: list[Row], workers: int, hot: list[dict[str, Any]]) -> str:
    """`alone` and `loaded` have the same clients in the same order, and so have the `members` of all loads in `hot`."""
    middle = HEAD_HEIGHT + len(hot[0]["members"]) * ROW_HEIGHT + 16
    height = middle + HEAD_HEIGHT + len(alone) * ROW_HEIGHT + 8
    hot_panels = {load["title"]: [hot_rate(row) for row in load["members"]] for load in hot}
    panels = {
        "1 worker: p50 (p99) in ms, lower is better": [latency(row) for row in alone],
        f"{workers} workers: locks per second, higher is better": [(row["per_s"], number(row["per_s"])) for row in loaded],
    }
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" width="{WIDTH}" height="{height}" '
        f'font-family="sans-serif" font-size="13" fill="{TEXT}">',
        "<title>Throughput and latency of redlock and other locks</title>",
        '<rect width="100%" height="100%" fill="#fff"/>',
        *block(
            0,
            f"{workers} workers, one lock",
            "locks per second (p99 wait in ms), longer bars are better",
            hot[0]["members"],
            hot_panels,
        ),
        *block(middle, "One lock per worker", "acquire latency and throughput without contention", alone, panels),
    ]
    return "\n".join([*parts, "</svg>", ""])
