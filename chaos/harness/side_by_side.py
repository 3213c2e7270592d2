"""Checks how two versions of the client share the locks of the same nodes, from the events that the clients logged.
chaos_judge already checks that no lock has two holders and that fencing tokens grow. This module checks who got a lock
from whom, how soon, and whether a version was left out. The workers read every token, so there are no cohorts, and the
order of arrival holds for both versions. cohorts.py checks what remains of it with cohorts.

A section is one call for a lock, and the lease that it returned. Machines may be slow and busy. So every limit is a
ratio or a count that only a broken client reaches."""
from __future__ import annotations

import json
from bisect import bisect_left
from collections import defaultdict
from dataclasses import dataclass, field
from itertools import pairwise
from pathlib import Path
from textwrap import wrap
from typing import Any, Iterable, Iterator

Event = dict[str, Any]
VERSIONS = ("old", "new")

MIN_CROSS_VERSION_SHARE = 0.25     # minimum share of hand-overs from one version to the other
MAX_SLOWDOWN = 5         # maximum ratio of the slowest kind of hand-over to the fastest, by median
MAX_OVERTAKEN = 40     # how many later callers may get the lock before a waiter does: each of the 20 threads twice
OFTEN_OVERTAKEN = 15    # the same limit for 99 % of the waiters of a version
MIN_SHARE = 0.1       # minimum share of a version in the grants while only a quorum can vote; half is fair
ENOUGH = 40             # with fewer grants or hand-overs, no share is computed

RESTARTS_AND_FLUSHES = ("kill_restart_kept", "kill_restart_empty", "kill_restart_old", "flushall")
REFUSING = ("invalid", "denied")  # errors that no fault causes: the nodes belong to another deployment


@dataclass
class Section:
    """One call for a lock, and the lease that it returned. Times are in microseconds of the clock that all processes
    share."""
    process: str
    version: str
    name: str
    asked: int
    granted: int | None = None
    failed: int | None = None
    error: str = ""
    released: int | None = None
    token: str = ""
    fence: int = 0


@dataclass
class History:
    sections: list[Section] = field(default_factory=list)
    harness: list[Event] = field(default_factory=list)  # sorted by time


@dataclass
class HandOver:
    """A waiter got the lock from the previous holder."""
    giver: Section
    taker: Section

    @property
    def took_us(self) -> int:
        return (self.taker.granted or 0) - (self.giver.released or 0)


@dataclass
class Check:
    """One condition, and the observed value."""
    title: str
    seen: str
    holds: bool

    def line(self) -> str:
        return f"{'ok' if self.holds else 'FAILED':<7}{self.title:<40}{self.seen}"


# --- reading ------------------------------------------------------------------------------------------------


def events_of(path: Path) -> Iterator[Event]:
    for line in path.read_text(encoding="utf-8", errors="replace").splitlines(keepends=True):
        if line.endswith("\n"):  # a process that was killed may leave an incomplete line
            yield json.loads(line)


def sections_of(process: str, version: str, events: Iterable[Event]) -> list[Section]:
    sections: dict[int, Section] = {}
    for event in events:
        kind, at = event["e"], event["t"]
        if kind == "wait":
            sections[event["id"]] = Section(process, version, event["name"], at)
        elif section := sections.get(event.get("id", -1)):
            if kind == "grant":
                section.granted, section.token, section.fence = at, event.get("token", ""), event.get("fence", 0)
            elif kind == "fail":
                section.failed, section.error = at, event["error"]
            elif kind == "release":
                section.released = at
    return list(sections.values())


def read_history(directory: Path) -> History:
    harness = sorted(events_of(directory / "events" / "harness.jsonl"), key=lambda event: event["t"])
    history = History(harness=harness)
    for event in harness:
        if event["e"] == "version":
            path = directory / "events" / f"{event['w']}.jsonl"
            history.sections += sections_of(event["w"], event["version"], events_of(path))
    return history


# --- what the history shows ---------------------------------------------------------------------------------


def by_name(history: History) -> list[list[Section]]:
    """Returns, for each lock that several processes share, its sections in the order of their calls."""
    names: dict[str, list[Section]] = defaultdict(list)
    for section in sorted(history.sections, key=lambda s: s.asked):
        names[section.name].append(section)
    return [sections for sections in names.values() if len({s.process for s in sections}) > 1]


def hand_overs(history: History) -> list[HandOver]:
    found = []
    for sections in by_name(history):
        holders = sorted((s for s in sections if s.granted is not None), key=lambda s: s.granted or 0)
        for giver, taker in pairwise(holders):
            if giver.released is not None and taker.asked < giver.released <= (taker.granted or 0):
                found.append(HandOver(giver, taker))
    return found


def overtaken(history: History) -> dict[str, list[int]]:
    """Returns, for each answered call, how many later calls got the lock first. Grouped by version and sorted by
    size."""
    found: dict[str, list[int]] = {version: [] for version in VERSIONS}
    for sections in by_name(history):
        asked = [s.asked for s in sections]
        for section in sections:
            answered = section.granted or section.failed
            if answered is None:
                continue
            meanwhile = sections[bisect_left(asked, section.asked + 1):bisect_left(asked, answered)]
            found[section.version].append(sum(s.granted is not None and s.granted < answered for s in meanwhile))
    return {version: sorted(counts) for version, counts in found.items()}


def settled_for_nothing(history: History) -> list[int]:
    """Returns the nodes that had to settle although no fault had made them forget anything. That shows that one version
    did not accept what the other had written on the node."""
    excused: dict[int, bool] = defaultdict(lambda: True)  # at the beginning all nodes are new, so they may settle
    hurt: dict[str, list[int]] = {}
    found = []
    for event in history.harness:
        if event["e"] == "fault" and event["what"] == "begin" and event["kind"] in RESTARTS_AND_FLUSHES:
            hurt[event["id"]] = event["nodes"]
            excused.update(dict.fromkeys(event["nodes"], True))
        elif event["e"] == "fault" and event["what"] == "end":
            hurt.pop(event["id"], None)
        elif event["e"] == "node" and event["state"] == "up" and not any(event["node"] in nodes for nodes in hurt.values()):
            excused[event["node"]] = False
        elif event["e"] == "node" and event["state"] == "settling" and not excused[event["node"]]:
            found.append(event["node"])
    return found


def no_vote_to_spare(history: History, quorum: int = 3) -> list[tuple[int, int]]:
    """Returns the times when only a quorum of nodes could vote. A client that refuses one of these nodes gets no lock
    then."""
    spans, began = [], None
    for event in history.harness:
        if event["e"] != "quorum":
            continue
        if began is not None:
            spans.append((began, event["t"]))
        began = event["t"] if event["ready"] == quorum else None
    return spans


def contested(history: History) -> list[Section]:
    """Returns the sections that got their lock while the other version was waiting for it. Other grants say nothing about
    that version, since all its threads may be queued behind a long holder of another lock."""
    found: set[int] = set()
    for sections in by_name(history):
        holders = sorted((s for s in sections if s.granted is not None), key=lambda s: s.granted or 0)
        times = [s.granted or 0 for s in holders]
        for waiter in sections:
            meanwhile = holders[bisect_left(times, waiter.asked):bisect_left(times, waiter.granted or waiter.failed or 0)]
            found.update(id(s) for s in meanwhile if s.version != waiter.version)
    return [s for s in history.sections if id(s) in found]


def shares(history: History) -> list[dict[str, int]]:
    """Returns the number of contested locks that each version got, for each time in which only a quorum could vote. If
    all these numbers are too small to compare, returns their sums."""
    found, sections = [], contested(history)
    for begin, end in no_vote_to_spare(history):
        grants = [s.version for s in sections if s.granted is not None and begin <= s.granted < end]
        found.append({version: grants.count(version) for version in VERSIONS})
    return [share for share in found if sum(share.values()) >= ENOUGH] or [
        {version: sum(share[version] for share in found) for version in VERSIONS}]


# --- conditions ---------------------------------------------------------------------------------------------


def median_ms(times_us: list[int]) -> float:
    return sorted(times_us)[len(times_us) // 2] / 1000 if times_us else 0.0


def by_direction(found: list[HandOver]) -> dict[tuple[str, str], list[int]]:
    times: dict[tuple[str, str], list[int]] = {(giver, taker): [] for giver in VERSIONS for taker in VERSIONS}
    for hand_over in found:
        times[hand_over.giver.version, hand_over.taker.version].append(hand_over.took_us)
    return times


def check_across(found: list[HandOver]) -> Check:
    across = sum(h.giver.version != h.taker.version for h in found)
    return Check("hand-overs between the versions", f"{across} of {len(found)}",
                 len(found) >= ENOUGH and across >= MIN_CROSS_VERSION_SHARE * len(found))


def check_pace(found: list[HandOver]) -> Check:
    medians = [median_ms(times) for times in by_direction(found).values() if times]
    slower = max(medians) / max(min(medians), 1) if medians else 0.0
    return Check("each direction as quick as the others", f"slowest is {slower:.1f} x the quickest", 0 < slower <= MAX_SLOWDOWN)


def percentile_99(counts: list[int]) -> int:
    return counts[len(counts) * 99 // 100] if counts else 0


def check_starving(history: History) -> Check:
    counts = overtaken(history).values()
    often, most = max(map(percentile_99, counts)), max((max(c, default=0) for c in counts))
    return Check("no waiter starves", f"overtaken by {most}, 99 % by {often}",
                 often <= OFTEN_OVERTAKEN and most <= MAX_OVERTAKEN)


def check_refusing(history: History) -> Check:
    refused = [s for s in history.sections if s.error in REFUSING]
    settled = settled_for_nothing(history)
    if refused:
        by = ", ".join(f"{sum(s.version == v for s in refused)} {v}" for v in VERSIONS)
        return Check("no node is refused", f"{refused[0].error}: {by}", False)
    if settled:
        return Check("no node is refused", f"node {settled[0] + 1} had to settle for nothing", False)
    return Check("no node is refused", "no call, no node", True)


def check_shares(history: History) -> Check:
    least = min(min(share.values()) / max(sum(share.values()), 1) for share in shares(history))
    return Check("both get locks while three nodes vote", f"{100 * least:.0f} % at least", least >= MIN_SHARE)


def judged(verdict: dict[str, Any]) -> list[Check]:
    """Returns the checks for the violations that chaos_judge looks for."""
    overlaps, inversions, left = (len(verdict[what]) for what in ("overlaps", "inversions", "leftovers"))
    late = len(verdict["validity"]) + verdict["stale_writes"]["fenced_accepted"]
    return [Check("never two holders", f"{overlaps} overlaps", overlaps == 0),
            Check("fencing tokens grow", f"{inversions} inversions", inversions == 0),
            Check("leases end in time and leave no key", f"{late} late, {left} left", late + left == 0)]


def checks(history: History, verdict: dict[str, Any]) -> list[Check]:
    found = hand_overs(history)
    return [*judged(verdict), check_across(found), check_pace(found), check_starving(history), check_refusing(history),
            check_shares(history)]


def table(history: History, checked: list[Check]) -> list[str]:
    """The table for people, at most 80 columns wide."""
    times = by_direction(hand_overs(history))
    lines = [f"{'':<26}{'old version':>16}{'new version':>16}"]

    def row(title: str, cells: Iterable[str]) -> None:
        lines.append(f"{title:<26}" + "".join(f"{cell:>16}" for cell in cells))
    granted = {v: [s for s in history.sections if s.version == v and s.granted is not None] for v in VERSIONS}
    row("locks granted", (str(len(granted[v])) for v in VERSIONS))
    longest = (max(((s.granted or 0) - s.asked for s in granted[v]), default=0) for v in VERSIONS)
    row("longest wait for one", (f"{wait / 1e6:.1f} s" for wait in longest))
    counts = overtaken(history)
    row("overtaken by (99 %, all)", (f"{percentile_99(counts[v])}, {max(counts[v], default=0)}" for v in VERSIONS))
    for giver in VERSIONS:
        row(f"handed over by {giver} to", (f"{len(times[giver, v])}, {median_ms(times[giver, v]):.0f} ms" for v in VERSIONS))
    lines.append("")
    lines += [check.line() for check in checked]
    return lines


def complaints(directory: Path) -> list[str]:
    """The messages of the workers, each text once. Workers print only when something is wrong."""
    said: dict[str, str] = {}
    for path in sorted((directory / "output").glob("*.txt")):
        for line in path.read_text(encoding="utf-8", errors="replace").splitlines()[:1]:
            said.setdefault(line, path.stem)
    return [part for line, process in said.items() for part in wrap(f"{process} said: {line}", 80)]
