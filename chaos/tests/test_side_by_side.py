"""Tests the checks for two versions of the client that share locks, with events written by hand. Each check can pass,
and each can fail."""
from __future__ import annotations

import json
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from harness import side_by_side as side  # noqa: E402
from harness.side_by_side import Event, History, Section  # noqa: E402

CLEAN: dict[str, Any] = {"overlaps": [], "inversions": [], "leftovers": [], "validity": [],
                         "stale_writes": {"plain": 3, "fenced_refused": 3, "fenced_accepted": 0}}
MS = 1000
VERSION = {"w1": "new", "w2": "old", "w3": "new", "w4": "old"}


def section(process: str, asked: int, granted: int | None, released: int | None = None, **more: Any) -> Section:
    """Returns one call of `process` for the lock, with its result. All times are in milliseconds."""
    def us(at: int | None) -> int | None:
        return None if at is None else at * MS
    return Section(process, VERSION[process], "stock", asked * MS, us(granted), released=us(released), **more)


def in_turn(order: list[str], slow: tuple[str, str] | None = None) -> list[Section]:
    """Each process of `order` waits while the previous one holds the lock, and gets it 10 ms after the release. `slow`
    names two versions: hand-overs from the first to the second take 100 times as long."""
    sections, at = [], 0
    for before, process in zip([order[0], *order], order):
        at += 1000 if slow == (VERSION[before], VERSION[process]) else 10
        sections.append(section(process, max(0, at - 1010), at, at + 5))
        at += 5
    return sections


def node(at: int, number: int, state: str) -> Event:
    return {"t": at, "e": "node", "node": number, "state": state, "role": "master"}


def fault(at: int, kind: str, what: str, nodes: list[int]) -> Event:
    return {"t": at, "e": "fault", "id": "f1", "kind": kind, "what": what, "nodes": nodes}


FAIR = ["w1", "w2", "w3", "w4"] * 25


class ChecksTest(unittest.TestCase):
    def test_versions_that_take_turns_pass_every_check(self) -> None:
        quorum = [{"t": 0, "e": "quorum", "ready": 3}, {"t": 10**9, "e": "quorum", "ready": 5}]
        checked = side.checks(History(in_turn(FAIR), quorum), CLEAN)
        self.assertEqual([one.title for one in checked if not one.holds], [])
        self.assertEqual(checked[3].seen, "99 of 99")

    def test_findings_of_the_judge_fail_their_check(self) -> None:
        for number, what in enumerate(("overlaps", "inversions")):
            checked = side.checks(History(in_turn(FAIR)), {**CLEAN, what: [{}]})
            self.assertEqual((checked[number].holds, checked[number].seen), (False, f"1 {what}"))
        for wrong, seen in (({"leftovers": ["lock:a on node 1"]}, "0 late, 1 left"), ({"validity": [{}]}, "1 late, 0 left"),
                            ({"stale_writes": {"fenced_accepted": 2}}, "2 late, 0 left")):
            checked = side.judged({**CLEAN, **wrong})
            self.assertEqual((checked[2].holds, checked[2].seen), (False, seen))

    def test_versions_that_never_hand_over_to_each_other_fail(self) -> None:
        found = side.hand_overs(History(in_turn(["w1", "w3"] * 40 + ["w2", "w4"] * 40)))
        self.assertEqual((side.check_across(found).holds, side.check_across(found).seen), (False, "1 of 159"))

    def test_too_few_hand_overs_show_nothing(self) -> None:
        self.assertFalse(side.check_across(side.hand_overs(History(in_turn(FAIR[:8])))).holds)
        self.assertFalse(side.check_pace([]).holds)

    def test_a_hand_over_is_from_a_holder_that_released_to_one_that_waited(self) -> None:
        late = [section("w1", 0, 1, 5), section("w2", 6, 7)]  # called only when the lock was free, so it did not wait
        expired = [section("w1", 0, 1), section("w2", 2, 3000)]
        own = [section("w1", 0, 1, 5), section("w1", 2, 7)]  # the lock went to the same process again
        for sections in (late, expired, own):
            self.assertEqual(side.hand_overs(History(sections)), [])
        self.assertEqual([h.took_us for h in side.hand_overs(History([section("w1", 0, 1, 5), section("w2", 2, 7)]))], [2 * MS])

    def test_one_slow_direction_fails(self) -> None:
        self.assertTrue(side.check_pace(side.hand_overs(History(in_turn(FAIR)))).holds)
        slow = side.check_pace(side.hand_overs(History(in_turn(FAIR, slow=("new", "old")))))
        self.assertEqual((slow.holds, slow.seen), (False, "slowest is 100.0 x the quickest"))

    def test_waiter_that_is_overtaken_too_often_fails(self) -> None:
        turns = in_turn(["w1", "w3"] * 120)
        self.assertEqual(side.check_starving(History(turns)).seen, "overtaken by 0, 99 % by 0")
        for waiter in (section("w2", 0, None, failed=10**7, error="contended"), section("w2", 0, 10**4)):
            self.assertFalse(side.check_starving(History([*turns, waiter])).holds)
        died = section("w2", 0, None)
        self.assertTrue(side.check_starving(History([*turns, died])).holds)

    def test_one_waiter_of_many_may_be_overtaken_more_often(self) -> None:
        turns = in_turn(FAIR * 5)
        last = (turns[-1].granted or 0) // MS
        unlucky = section("w2", last - 1010 - 30 * 15, last - 1)
        one, five = (side.check_starving(History([*turns, *[unlucky] * count])) for count in (1, 5))
        self.assertEqual((one.holds, one.seen), (True, "overtaken by 29, 99 % by 0"))
        self.assertEqual((five.holds, five.seen), (False, "overtaken by 29, 99 % by 29"))

    def test_calls_refused_for_another_deployment_fail(self) -> None:
        refused = side.check_refusing(History([section("w2", 0, None, failed=1, error="invalid")]))
        self.assertEqual((refused.holds, refused.seen), (False, "invalid: 1 old, 0 new"))
        self.assertTrue(side.check_refusing(History([section("w2", 0, None, failed=1, error="no_quorum")])).holds)

    def test_node_that_settles_without_a_cause_fails(self) -> None:
        ready = [node(0, 2, "settling"), node(1, 2, "up")]
        restart = [fault(2, "kill_restart_empty", "begin", [2]), node(3, 2, "up"), node(4, 2, "down"),
                   fault(5, "kill_restart_empty", "end", []), node(6, 2, "settling"), node(7, 2, "up")]
        self.assertTrue(side.check_refusing(History(harness=ready + restart)).holds)
        stopped = [fault(2, "stop", "begin", [2]), node(3, 2, "stopped"), fault(4, "stop", "end", []), node(5, 2, "settling")]
        for events in (ready + restart + [node(8, 2, "settling")], ready + stopped):
            self.assertEqual(side.check_refusing(History(harness=events)).seen, "node 3 had to settle for nothing")

    def test_version_without_grants_while_three_nodes_vote_fails(self) -> None:
        quorum = [{"t": 0, "e": "quorum", "ready": 3}, {"t": 10**9, "e": "quorum", "ready": 5}]
        alone = History(in_turn(["w1", "w3"] * 50), quorum)
        self.assertEqual((side.check_shares(alone).holds, side.check_shares(alone).seen), (False, "0 % at least"))
        self.assertFalse(side.check_shares(History(in_turn(FAIR))).holds, "nobody knows of such a time")

    def test_only_locks_that_both_versions_want_count_toward_the_shares(self) -> None:
        quorum = [{"t": t, "e": "quorum", "ready": ready} for t, ready in ((0, 3), (10**8, 3), (10**9, 5))]
        busy = [Section("w1", "new", "busy", t, t + 1) for t in range(10**8, 10**8 + 200, 2)]
        for wanted, holds in (("another", True), ("busy", False)):
            waiter = Section("w2", "old", wanted, 10**8, 10**9)
            self.assertEqual(side.check_shares(History([*in_turn(FAIR), *busy, waiter], quorum)).holds, holds, wanted)

    def test_times_with_few_grants_are_added_up(self) -> None:
        quorum = [{"t": 200 * MS * turn, "e": "quorum", "ready": 5 - 2 * (turn % 2)} for turn in range(8)]
        self.assertEqual([sum(share.values()) for share in side.shares(History(in_turn(FAIR), quorum))], [40])


class ReadingTest(unittest.TestCase):
    def test_files_of_a_series(self) -> None:
        files: dict[str, list[Event]] = {
            "harness": [{"t": 1, "e": "version", "w": "w1", "version": "old"}, {"t": 2, "e": "keys", "left": []}],
            "w1": [{"t": 3, "e": "worker", "w": "w1"}, {"t": 4, "e": "wait", "w": "w1.1", "id": 1, "name": "a"},
                   {"t": 5, "e": "grant", "w": "w1.1", "id": 1}, {"t": 6, "e": "release", "w": "w1.1", "id": 1},
                   {"t": 7, "e": "wait", "w": "w1.1", "id": 2, "name": "a"},
                   {"t": 8, "e": "fail", "w": "w1.1", "id": 2, "error": "contended"}]}
        with tempfile.TemporaryDirectory() as place:
            (Path(place) / "events").mkdir()
            for name, events in files.items():
                text = "".join(json.dumps(event) + "\n" for event in events) + '{"t": 9, "e": "gr'
                (Path(place) / "events" / f"{name}.jsonl").write_text(text, encoding="utf-8")
            history = side.read_history(Path(place))
        self.assertEqual(history.sections, [Section("w1", "old", "a", 4, granted=5, released=6),
                                            Section("w1", "old", "a", 7, failed=8, error="contended")])


class TableTest(unittest.TestCase):
    def test_table_fits_a_terminal(self) -> None:
        refused = [section("w2", 0, None, failed=1, error="invalid")] * 99999
        settled = [node(0, 4, "up"), node(1, 4, "settling")]
        for history in (History(in_turn(FAIR * 100)), History(in_turn(FAIR), settled), History(in_turn(FAIR) + refused)):
            lines = side.table(history, side.checks(history, CLEAN))
            self.assertLessEqual(max(map(len, lines)), 80, lines)

    def test_messages_of_workers_are_shown_once(self) -> None:
        with tempfile.TemporaryDirectory() as place:
            (Path(place) / "output").mkdir()
            for name, text in (("w1", ""), ("w2", "no node\nmore\n"), ("w3", "no node\n"), ("w4", "long " * 30)):
                (Path(place) / "output" / f"{name}.txt").write_text(text, encoding="utf-8")
            told = side.complaints(Path(place))
        self.assertEqual((told[0], len(told)), ("w2 said: no node", 3))
        self.assertLessEqual(max(map(len, told)), 80)


if __name__ == "__main__":
    unittest.main()
