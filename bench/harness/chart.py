"""Draws the set `overview` as an SVG bar chart, with latency on the left and throughput on the right."""

from html import escape
from typing import Any

from .table import number

Row = dict[str, Any]

WIDTH, TOP, ROW_HEIGHT, BAR_WIDTH = 900, 64, 27, 220
LATENCY_X, THROUGHPUT_X = 240, 600
BLUE, GREY, TEXT = "#0b6fb8", "#98a2b0", "#1f2328"


def text(x: float, y: float, content: str, attributes: str = "") -> str:
    return f'<text x="{x:.0f}" y="{y:.0f}" {attributes}>{escape(content)}</text>'


def panel(x: int, title: str, subtitle: str, bars: list[tuple[Row, float, str]]) -> list[str]:
    """Each bar has a client, a value and a label. The scale is linear and starts at zero."""
    parts = [text(x, 26, title, 'font-weight="bold" font-size="15"'), text(x, 46, subtitle, 'fill="#59636e"')]
    scale = BAR_WIDTH / max(value for _, value, _ in bars)
    for i, (row, value, label) in enumerate(bars):
        y, width = TOP + i * ROW_HEIGHT, value * scale
        parts.append(f'<rect x="{x}" y="{y}" width="{width:.1f}" height="18" fill="{BLUE if row["ours"] else GREY}"/>')
        parts.append(text(x + width + 6, y + 14, label))
    return parts


def chart(alone: list[Row], loaded: list[Row], workers: int) -> str:
    """Both lists have the same clients in the same order."""
    height = TOP + len(alone) * ROW_HEIGHT + 8
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" width="{WIDTH}" height="{height}" '
        f'font-family="sans-serif" font-size="13" fill="{TEXT}">',
        "<title>Acquire latency and throughput of redlock and other locks</title>",
        '<rect width="100%" height="100%" fill="#fff"/>',
    ]
    latencies = []
    for i, row in enumerate(alone):
        style = f'text-anchor="end" fill="{BLUE if row["ours"] else TEXT}"'
        parts.append(text(LATENCY_X - 10, TOP + i * ROW_HEIGHT + 14, row["title"], style))
        p50, p99 = (row["acquire_us"][which] / 1000 for which in ("p50", "p99"))
        latencies.append((row, p50, f"{p50:.2f} ({p99:.2f})"))
    parts += panel(LATENCY_X, "Acquire latency, 1 worker", "p50 (p99) in ms, lower is better", latencies)
    rates = [(row, row["per_s"], number(row["per_s"])) for row in loaded]
    parts += panel(THROUGHPUT_X, f"Throughput, {workers} workers", "locks per second, higher is better", rates)
    return "\n".join([*parts, "</svg>", ""])
