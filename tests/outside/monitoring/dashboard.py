"""Reads the queries of docs/operate/monitoring/dashboard.json, and fills in the variables as Grafana does."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

DOCS = Path(__file__).resolve().parents[3] / "docs/operate/monitoring"


@dataclass(frozen=True)
class Query:
    panel: str
    expression: str
    legend: str


def load() -> dict[str, Any]:
    return json.loads((DOCS / "dashboard.json").read_text(encoding="utf-8"))


def fill(expression: str, values: dict[str, str]) -> str:
    """Replaces all variables. An unknown one is an error."""
    return re.sub(r"\$(\w+)", lambda match: values[match[1]], expression)


def queries(panel: dict[str, Any], values: dict[str, str]) -> Iterator[Query]:
    for target in panel.get("targets", []):
        yield Query(panel["title"], fill(target["expr"], values), target.get("legendFormat", ""))


def metrics_in(expression: str) -> set[str]:
    """Returns the names of redlock's metrics in the expression."""
    return set(re.findall(r"\bredlock_\w+", expression))


def rows() -> dict[str, list[dict[str, Any]]]:
    """Returns the panels of each row by the row's title. The first panel is the title itself."""
    found: dict[str, list[dict[str, Any]]] = {}
    for panel in load()["panels"]:
        if panel["type"] == "row":
            found[panel["title"]] = []
        found[list(found)[-1]].append(panel)
    return found
