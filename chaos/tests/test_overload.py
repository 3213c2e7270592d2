"""Tests the checks of the series `overload` with made-up histories. Each check can pass, and each can fail."""

from __future__ import annotations

import sys
import unittest
from collections.abc import Callable
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from harness.overload import check_progress  # noqa: E402
from harness.side_by_side import History, Section  # noqa: E402

MS = 1000
FAULT_BEGIN_MS, FAULT_END_MS = 2000, 4000


def results(served: Callable[[str, int], bool], rivals: int = 9) -> list[bool]:
    """Four processes take turns every 20 ms. Each turn has `rivals` requests that fail, and one that holds the lock for
    half of the turn if `served(process, ms)`."""
    marks = (("begin", FAULT_BEGIN_MS), ("end", FAULT_END_MS))
    history = History(harness=[{"t": ms * MS, "e": "scenario", "scenario": "delay", "what": what} for what, ms in marks])
    for turn in range(300):
        process, at = f"w{turn % 4 + 1}", turn * 20 * MS
        history.sections += [Section(process, "redlock", "hot", at) for _ in range(rivals)]
        if served(process, at // MS):
            history.sections.append(Section(process, "redlock", "hot", at, granted=at, released=at + 10 * MS))
    return [check.holds for check in check_progress(history)]


class ProgressTest(unittest.TestCase):
    def test_a_fault_and_one_wait_after_it_do_not_count(self) -> None:
        self.assertEqual(results(lambda _, ms: not FAULT_BEGIN_MS <= ms < FAULT_END_MS + 500), [True, True, True])

    def test_a_light_load_proves_nothing(self) -> None:
        self.assertEqual(results(lambda *_: True, rivals=1), [False, True, True])

    def test_a_client_that_does_not_recover_fails(self) -> None:
        self.assertEqual(results(lambda _, ms: ms < FAULT_BEGIN_MS), [True, False, True])

    def test_a_client_that_collapses_before_any_fault_fails(self) -> None:
        self.assertEqual(results(lambda _, ms: ms > FAULT_END_MS), [True, False, True])

    def test_a_starving_process_fails(self) -> None:
        self.assertEqual(results(lambda process, _: process != "w3"), [True, True, False])

    def test_a_history_without_grants_fails(self) -> None:
        self.assertEqual(results(lambda *_: False), [True, False, False])


if __name__ == "__main__":
    unittest.main()
