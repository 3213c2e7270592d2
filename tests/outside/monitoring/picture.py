"""Draws rows of the dashboard with the answers of a Prometheus. Grafana is not needed; draw.js has the charts."""

from __future__ import annotations

import json
import math
import os
import subprocess
from pathlib import Path
from typing import Any

import dashboard
from prometheus_server import Prometheus
from shared.standalone import D3

Panel = dict[str, Any]


def number(text: str) -> float | None:
    """Returns None for NaN, such as an average without any locks. A line has a gap there."""
    value = float(text)
    return None if math.isnan(value) else value


def name_of(series: dict[str, Any], legend: str) -> str:
    for label, value in series["metric"].items():
        legend = legend.replace("{{" + label + "}}", value)
    return legend


def table(panel: Panel, answers: list[list[dict[str, Any]]]) -> Panel:
    """Joins the answers by kind, as the panel's transformations do, and sorts them by the first value."""
    names = next(step for step in panel["transformations"] if step["id"] == "organize")["options"]["renameByName"]
    columns: list[dict[str, Any]] = [{"name": name, "unit": "s" if name.startswith("Average") else "none"}
                                     for name in names.values()]
    for override in panel["fieldConfig"]["overrides"]:
        for column in columns:
            if column["name"] == override["matcher"]["options"]:
                column.update({each["id"]: each["value"] for each in override["properties"]})
    kinds: dict[str, list[float | None]] = {}
    for column, answer in enumerate(answers):
        for series in answer:
            kinds.setdefault(series["metric"]["kind"], [None] * len(answers))[column] = number(series["value"][1])
    rows = sorted(kinds.items(), key=lambda row: row[1][0] or 0, reverse=True)
    return {"columns": columns, "rows": [[kind, *values] for kind, values in rows]}


def answered(panel: Panel, prometheus: Prometheus, values: dict[str, str],
             start: float, end: float, step: float) -> Panel:
    """Returns the panel together with the answers to its queries."""
    queries = list(dashboard.queries(panel, values))
    if panel["type"] == "table":
        return {**panel, "series": [], **table(panel, [prometheus.query(query.expression) for query in queries])}
    series = []
    for query in queries:
        if panel["type"] == "stat":
            found = [{**one, "values": [one["value"]]} for one in prometheus.query(query.expression)]
        else:
            found = prometheus.query_range(query.expression, start, end, step)
        for one in found:
            points = [[float(time), number(value)] for time, value in one["values"]]
            series.append({"name": name_of(one, query.legend), "points": points})
    return {**panel, "series": series}


def draw(panels: list[Panel], start: float, end: float, step: float) -> str:
    """Returns an SVG with the answered panels."""
    d3 = next(path for path in D3 if os.path.isfile(path))
    data = json.dumps({"from": start, "to": end, "step": step, "panels": panels}, allow_nan=False)
    return subprocess.run(["node", Path(__file__).parent / "draw.js", os.path.abspath(d3)], input=data, text=True,
                          stdout=subprocess.PIPE, check=True).stdout
