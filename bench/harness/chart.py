"""Draws the published SVG charts: bars for the set `overview`, and curves for the sets `overload` and `orders`."""

import math
from html import escape
from typing import Any

from .table import number

Row = dict[str, Any]

WIDTH, LEFT, HEAD_HEIGHT, ROW_HEIGHT = 960, 250, 76, 25
LABEL_WIDTH = 125  # room for the label after the longest bar
BLUE, GREY, TEXT = "#0b6fb8", "#98a2b0", "#1f2328"
MUTED = 'fill="#59636e"'
# The color and the dashes of each curve, so that nobody needs to distinguish colors.
STROKES = {
    "blocking": (BLUE, "none"),
    "npm-redlock": ("#c0392b", "10 4"),
    "redlocknet": ("#a86400", "2 3"),
    "etcd": ("#3d7d25", "9 3 2 3"),
}


def text(x: float, y: float, content: str, attributes: str = "") -> str:
    return f'<text x="{x:.0f}" y="{y:.0f}" {attributes}>{escape(content)}</text>'


def document(title: str, height: int, parts: list[str]) -> str:
    head = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" width="{WIDTH}" height="{height}" '
        f'font-family="sans-serif" font-size="13" fill="{TEXT}">',
        f"<title>{title}</title>",
        '<rect width="100%" height="100%" fill="#fff"/>',
    ]
    return "\n".join([*head, *parts, "</svg>", ""])


def block(top: int, title: str, subtitle: str, rows: list[Row], panels: dict[str, list[tuple[float, str]]]) -> list[str]:
    """Draws panels side by side. Each has a value and a label for every row. Scales are linear and start at zero."""
    parts = [text(16, top + 24, title, 'font-weight="bold" font-size="15"'), text(LEFT, top + 24, subtitle, MUTED)]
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
        *block(
            0,
            f"{workers} workers, one lock",
            "locks per second (p99 wait in ms), longer bars are better",
            hot[0]["members"],
            hot_panels,
        ),
        *block(middle, "One lock per worker", "acquire latency and throughput without contention", alone, panels),
    ]
    return document("Throughput and latency of redlock and other locks", height, parts)


def curves(points: list[dict[str, Any]], capacity: float, title: str, subtitle: str) -> str:
    """Draws useful throughput against offered load. The load of the `points` increases, and `members` may drop out."""
    left, right, top, bottom, label_height = 60, WIDTH - 245, 70, 370, 17
    loads = [point["offered_per_s"] for point in points]
    xs = [left + 20 + (right - left - 20) * math.log(load / loads[0], loads[-1] / loads[0]) for load in loads]
    decade: int = 10 ** max(1, int(math.log10(capacity)) - 1)
    step = next(factor * decade for factor in (1, 2, 5, 10, 20) if 6 * factor * decade >= capacity)  # at most about 7 grid lines
    highest: int = step * math.ceil(max(1.1 * capacity, *(row["per_s"] for point in points for row in point["members"])) / step)

    def y(per_s: float) -> float:
        return round(bottom - (bottom - top) * per_s / highest, 1)

    parts = [
        text(16, 24, title, 'font-weight="bold" font-size="15"'),
        text(LEFT, 24, subtitle, MUTED),
        text(16, top - 16, "useful grants per second, higher is better", 'font-weight="bold"'),
        text(left, bottom + 62, "offered load in requests per second and as a multiple of the capacity (log scale)", MUTED),
    ]
    for tick in range(0, highest + 1, step):
        parts.append(f'<path d="M{left} {y(tick)}H{right}" stroke="#e3e8ee"/>')
        parts.append(text(left - 8, y(tick) + 4, f"{tick:,}", 'text-anchor="end"'))
    for x, point in zip(xs, points):
        parts.append(text(x, bottom + 22, number(round(point["offered_per_s"])), 'text-anchor="middle"'))
        parts.append(text(x, bottom + 39, f"{point['multiple']:g}×", f'text-anchor="middle" {MUTED}'))
    parts.append(f'<path d="M{left} {y(capacity)}H{right}" stroke="{GREY}" stroke-dasharray="6 4"/>')
    parts.append(text(left + 4, y(capacity) - 6, f"capacity of redlock: {number(capacity)}", MUTED))
    label_y = math.inf
    names = [row["name"] for row in points[0]["members"]]
    series = [[row for point in points for row in point["members"] if row["name"] == name] for name in names]
    # From the lowest curve upwards, so that the labels of curves that end together are stacked.
    for rows in sorted(series, key=lambda rows: float(rows[-1]["per_s"])):
        last = rows[-1]
        color, dashes = STROKES[last["name"]]
        stroke = f'fill="none" stroke="{color}" stroke-width="{3 if last["ours"] else 2}" stroke-dasharray="{dashes}"'
        dots = [(round(x, 1), y(row["per_s"])) for x, row in zip(xs, rows)]
        path = " ".join(f"{x},{height}" for x, height in dots)
        parts.append(f'<polyline points="{path}" {stroke}/>')
        parts += [f'<circle cx="{x}" cy="{height}" r="3.5" fill="{color}"/>' for x, height in dots]
        label_y = min(y(last["per_s"]) + 4, label_y - label_height)
        parts.append(f'<path d="M{right + 14} {label_y - 4:.0f}h26" {stroke}/>')
        parts.append(text(right + 46, label_y, f"{last['title']}: {last['per_s']:,.0f}", f'fill="{color}"'))
    return document("Useful throughput of redlock and other locks against offered load", bottom + 76, parts)
