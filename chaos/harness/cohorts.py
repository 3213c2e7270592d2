"""Checks the series with cohorts (docs/internals/waiting.md). chaos_judge finds overlaps and fencing tokens out of order.
This module proves that there were cohorts to judge, and that they let a single waiter in another process have its turn.

A worker cannot log which leases share a token, since reading the token ends the cohort. So the checks use only what
follows from the order and the times of events, however slow the machine is."""

from __future__ import annotations

import asyncio
import math
from collections import Counter
from itertools import pairwise
from pathlib import Path
from typing import Any

from .faults import once
from .faults.memory import kill_restart_empty
from .settings import Settings
from .side_by_side import Check, History, Section, by_name, events_of, judged, sections_of

HOT_LOCK = "hot-1"
COHORT_US = 20_000  # Cohort::kDuration
ENOUGH = 10  # cases that a check must have seen
MIN_PASSED_SHARE = 0.1  # of all grants; without cohorts, no lease is passed at all
WATCHED_ENTRIES = 120  # the workers take turns, so about a quarter are the single waiter's
MAX_WATCH_US = 60_000_000
TOKEN_DIGITS = 16  # as many as a worker logs


async def queued_tokens(node: Any) -> set[str]:
    """Returns the tokens of the waiters in the node's queue. src/lock/redis/scripts/parts/queue.lua has the format."""
    records = (await node.master.redis.call("GET", f"redlock:line:lock:{HOT_LOCK}") or "").splitlines()
    return {record.split()[2][:TOKEN_DIGITS] for record in records[1:]}


async def watched_queue(c: Any) -> None:
    """A waiter's turn counts from its arrival on the nodes, which its own events do not show."""
    seen: set[str] = set()
    end = c.now_us() + MAX_WATCH_US
    while len(seen) < WATCHED_ENTRIES and c.now_us() < end:
        arrived = set.intersection(*await asyncio.gather(*map(queued_tokens, c.nodes))) - seen
        for token in arrived:
            c.events.write("queued", token=token)
        seen |= arrived
        await asyncio.sleep(0.02)
    await once(kill_restart_empty(c, c.nodes))
    await c.ready()
    await c.last()


COHORT_SCENARIOS = {"watched-queue": ("the harness watches a wait queue; then all five nodes lose their memory", watched_queue)}


def read_history(directory: Path) -> History:
    """Reads all workers. The `version` of a section is the worker's client, such as redlock-async."""
    history = History(harness=list(events_of(directory / "events" / "harness.jsonl")))
    for path in directory.glob("events/w*.jsonl"):
        if events := list(events_of(path)):
            history.sections += sections_of(path.stem, events[0]["client"], events)
    return history


def holders(history: History) -> list[list[Section]]:
    """Returns the granted sections of each shared lock, in the order of their grants."""
    return [sorted((s for s in sections if s.granted), key=lambda s: s.granted or 0) for sections in by_name(history)]


def was_passed(giver: Section, taker: Section) -> bool:
    """Whether `taker` got the lock sooner than a release can even reach the nodes."""
    if giver.process != taker.process or giver.released is None:
        return False
    return 0 <= (taker.granted or 0) - giver.released < Settings.usual_delay_us


def may_join(cohort: list[Section], section: Section) -> bool:
    """Whether rule L8 lets `section` be the next member. A slow machine cannot make this false: a call and a release
    are logged before they happen, and a grant afterwards."""
    began, released = cohort[0].granted or 0, cohort[-1].released
    if section.process != cohort[0].process or released is None:
        return False
    return section.asked <= began and released <= began + COHORT_US


def cohorts_of(sections: list[Section]) -> list[list[Section]]:
    """Divides consecutive holders into as few cohorts as rule L8 permits."""
    cohorts: list[list[Section]] = []
    for section in sections:
        if cohorts and may_join(cohorts[-1], section):
            cohorts[-1].append(section)
        else:
            cohorts.append([section])
    return cohorts


def check_passing(history: History) -> list[Check]:
    pairs = [pair for sections in holders(history) for pair in pairwise(sections)]
    passed = Counter(taker.version for giver, taker in pairs if was_passed(giver, taker) and giver.fence and taker.fence)
    total, blocking, on_a_loop = passed.total(), passed["redlock"], passed["redlock-async"]
    return [
        Check("leases with fencing tokens are passed", f"{total} of {len(pairs)}", total > MIN_PASSED_SHARE * len(pairs)),
        Check("by LockManager and by AsyncClient", f"{blocking} and {on_a_loop}", min(blocking, on_a_loop) >= ENOUGH),
    ]


def check_attempts(verdict: dict[str, Any]) -> list[Check]:
    """Only an adoption fails with `lost`. One that succeeds is an inversion."""
    refused, cancelled = (verdict["fails"].get(error, 0) for error in ("lost", "cancelled"))
    return [
        Check("released tokens are tried, and refused", f"{refused} times", refused > 0),
        Check("calls are cancelled", f"{cancelled} times", cancelled > 0),
    ]


def check_single_waiter(history: History, process: str) -> list[Check]:
    queued = {event["token"]: event["t"] for event in history.harness if event["e"] == "queued"}
    # A fault may send a waiter to the back of the queue.
    first_fault = min((event["t"] for event in history.harness if event["e"] == "fault"), default=math.inf)
    waits: list[int] = []  # for each watched wait, the most cohorts that one process had meanwhile
    larger: list[bool] = []  # for each grant after a passed lease, whether its fencing token was larger
    for sections in holders(history):
        for at, waiter in enumerate(sections):
            if waiter.process != process:
                continue
            if since := queued.get(waiter.token[:TOKEN_DIGITS]):
                ahead = [
                    cohort for cohort in cohorts_of(sections[:at]) if any(since < (s.granted or 0) < first_fault for s in cohort)
                ]
                waits.append(max(Counter(cohort[0].process for cohort in ahead).values(), default=0))
            if at >= 2 and was_passed(*sections[at - 2 : at]) and sections[at - 1].fence:
                larger.append(waiter.fence > sections[at - 1].fence)
    most = max(waits, default=0)
    return [
        Check(
            "a waiter sees one cohort per process", f"at most {most}, in {len(waits)} waits", most == 1 and len(waits) >= ENOUGH
        ),
        Check("its fencing token exceeds the cohort's", f"{sum(larger)} of {len(larger)}", all(larger) and len(larger) >= ENOUGH),
    ]


def check_cohorts(directory: Path, verdict: dict[str, Any], single_waiter: str | None) -> dict[str, list[str]]:
    """Returns more fields of the verdict: what was missed, and lines to print."""
    history = read_history(directory)
    more = check_single_waiter(history, single_waiter) if single_waiter else check_attempts(verdict)
    checked = [*judged(verdict), *check_passing(history), *more]
    return {
        "missed": [f"{check.title}: {check.seen}" for check in checked if not check.holds],
        "table": [check.line() for check in checked],
    }
