"""Checks progress in the series where far more requests arrive than one lock can serve. chaos_judge checks safety.

Only calm periods count: one before the first scenario, and one that begins one wait after the end of each scenario. The
bounds are ratios, far below what a correct client reaches on a busy machine."""

from __future__ import annotations

from collections import Counter
from pathlib import Path
from typing import Any

from .cohorts import HOT_LOCK, read_history
from .side_by_side import Check, History, judged

WAIT_US = 500_000
CALM_US = 1_500_000
PAUSE_S = (WAIT_US + CALM_US) / 1e6  # before and after each scenario
MIN_LOAD = 5  # requests per grant
MIN_USE = 0.15  # of each calm period; a correct client reaches about 0.5, the control about 0.05
MIN_SHARE = 0.25  # of an equal share of the grants

# A worker has about 100 waiting requests, so one of its threads is always free for the next arrival.
OVERLOADED = {
    "locks": (HOT_LOCK,),
    "workers": [(150, 0)] * 4,
    "worker_options": f"--rate 200 --wait-max {WAIT_US // 1000}ms --hold-max 100ms --long-percent 0 --secret-percent 80".split(),
}


def calm_periods(history: History, recovery_us: int = WAIT_US) -> list[tuple[str, int]]:
    """Returns a description and the start of each calm period."""
    marks = [event for event in history.harness if event["e"] == "scenario"]
    after = [(f"after {mark['scenario']}", mark["t"] + recovery_us) for mark in marks if mark["what"] == "end"]
    return [("before the faults", marks[0]["t"] - CALM_US), *after]


def check_progress(history: History) -> list[Check]:
    """Returns three checks: the load was high, the lock was used, and every process had its share."""
    held = [(s.process, s.granted, s.released) for s in history.sections if s.granted and s.released]
    use: dict[str, float] = {}
    requests: Counter[str] = Counter()
    grants: Counter[str] = Counter()
    equal: dict[str, float] = {}  # a process that is killed, and its replacement, miss some periods
    for title, start in calm_periods(history):
        end = start + CALM_US
        used = sum(max(0, min(end, released) - max(start, granted)) for _, granted, released in held) / CALM_US
        use[title] = min(used, use.get(title, used))
        asking = Counter(s.process for s in history.sections if start <= s.asked < end)
        served = Counter(process for process, granted, _ in held if start <= granted < end)
        requests += asking
        grants += served
        for process in asking:
            equal[process] = equal.get(process, 0) + served.total() / len(asking)
    least_use, period = min((used, title) for title, used in use.items())
    least_share, process = min(((grants[name] / max(due, 1), name) for name, due in equal.items()), default=(0, "all"))
    asked, given = requests.total(), grants.total()
    return [
        Check("requests far outnumber grants", f"{asked} and {given}", asked > MIN_LOAD * given),
        Check("the lock is used in every calm period", f"at least {least_use:.0%} of the time ({period})", least_use >= MIN_USE),
        Check("no process starves", f"at least {least_share:.2f} of an equal share ({process})", least_share >= MIN_SHARE),
    ]


def check_overload(directory: Path, verdict: dict[str, Any], collapses: bool) -> dict[str, list[str]]:
    """Returns more fields of the verdict: what was missed, and lines to print. A control `collapses`."""
    load, use, share = check_progress(read_history(directory))
    progress = [Check("the check of progress fails", use.seen, not use.holds)] if collapses else [use, share]
    checked = [*judged(verdict), load, *progress]
    return {
        "missed": [f"{check.title}: {check.seen}" for check in checked if not check.holds],
        "table": [check.line() for check in checked],
    }
