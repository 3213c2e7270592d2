"""Checks progress in the series with many locks or holders. As in overload.py, only the calm periods count.

In `flood`, requests for many names exceed what the throttled connections can carry. In `many-readers`, the nodes' lists of
holders are long enough for all shortcuts of their scripts."""

from __future__ import annotations

import asyncio
from collections import Counter
from itertools import accumulate
from pathlib import Path
from typing import Any

from .child import Broken
from .cohorts import read_history
from .nodes.node import Node
from .overload import CALM_US, WAIT_US, calm_periods
from .side_by_side import Check, History, judged

THROTTLE = "throttle up 30000"  # bytes per second and connection, enough for about 60 fenced locks
RECOVERY_US = 4_000_000  # a new connection needs half of this for the text of the scripts
FLOOD_PAUSE_S = (RECOVERY_US + CALM_US) / 1e6
DELIVERY_TIMEOUT_S = 60
MIN_LOAD = 2  # requests per grant
MIN_GRANTS = 20  # for each process in each calm period; without a send window, it gets none
LONG_LIST = 48  # as in share_ranges.lua

FLOODED = {
    "locks": tuple(f"order{number}" for number in range(3000)),
    "workers": [(250, 0)] * 4,
    "worker_options": f"--rate 450 --wait-max {WAIT_US // 1000}ms --hold-max 100ms --long-percent 0".split(),
}
MANY_READERS = {
    "locks": ("prices",),
    "workers": [(40, 0)] * 4,
    "worker_options": "--share-percent 99.8 --wait-max 10s --hold-max 1s --long-percent 0".split(),
}


async def wait_until_delivered(nodes: list[Node], listeners: int) -> None:
    """A throttled proxy still delivers the requests of a worker that has exited. The TTL of their keys starts only then."""
    for _ in range(DELIVERY_TIMEOUT_S * 10):
        counters = [await node.tell("counters") for node in nodes]
        if not any(any(proxy["connections"][:listeners]) for proxy in counters):
            return
        await asyncio.sleep(0.1)
    raise Broken(f"a proxy still has a worker's connection {DELIVERY_TIMEOUT_S} s after the workers have exited")


def check_flood(history: History) -> list[Check]:
    asked, served = 0, []
    for title, start in calm_periods(history, RECOVERY_US):
        asking = Counter(s.process for s in history.sections if start <= s.asked < start + CALM_US)
        grants = Counter(s.process for s in history.sections if s.granted and start <= s.granted < start + CALM_US)
        asked += asking.total()
        served += [(grants[process], f"{process} {title}") for process in asking]
    given = sum(count for count, _ in served)
    least, where = min(served, default=(0, "all"))
    return [
        Check("requests far outnumber grants", f"{asked} and {given}", asked > MIN_LOAD * given),
        Check("every process keeps getting locks", f"at least {least} ({where})", least >= MIN_GRANTS),
    ]


def check_readers(history: History) -> list[Check]:
    changes = sorted(step for s in history.sections if s.granted and s.released for step in ((s.granted, 1), (s.released, -1)))
    most = max(accumulate(change for _, change in changes), default=0)
    return [Check("many readers share the lock", f"up to {most}", most > LONG_LIST)]


def check_load(directory: Path, verdict: dict[str, Any], kind: str) -> dict[str, list[str]]:
    """Returns more fields of the verdict: what was missed, and lines to print."""
    checked = [*judged(verdict), *{"flood": check_flood, "readers": check_readers}[kind](read_history(directory))]
    return {
        "missed": [f"{check.title}: {check.seen}" for check in checked if not check.holds],
        "table": [check.line() for check in checked],
    }
