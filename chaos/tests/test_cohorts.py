"""Tests the checks of the series with cohorts, with histories written by hand. Each check can pass, and each can fail."""

from __future__ import annotations

import sys
import unittest
from dataclasses import replace
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from harness import cohorts  # noqa: E402
from harness.side_by_side import Check, History, Section  # noqa: E402

MS = 1000
CLIENT = {"w1": "redlock", "w2": "redlock", "w3": "redlock-async"}
WAITER = "w2"


def history_of(turns: list[str], size: int = 4, step_ms: int = 1, asked_ms: int = -30) -> History:
    """Each turn is a grant by the nodes. A hot process then has `size` holders, `step_ms` apart, which have called
    `asked_ms` after that grant. The waiter has one, and is in the queue since just after its previous turn."""
    history, at, queued = History(), 1000 * MS, 999 * MS
    for process in turns:
        began = at
        for member in range(1 if process == WAITER else size):
            asked = began + (asked_ms if member else -30) * MS
            number = len(history.sections) + 1
            token = f"{number:016x}" if process == WAITER else ""
            history.sections.append(Section(process, CLIENT[process], "hot", asked, at, None, "", at + 500, token, number))
            at += step_ms * MS
        if process == WAITER:
            history.harness.append({"t": queued, "e": "queued", "token": token})
            queued = at
        at += 25 * MS
    return history


def results(checked: list[Check]) -> list[bool]:
    return [check.holds for check in checked]


FAIR = ["w1", "w3", WAITER] * 10


class PassingTest(unittest.TestCase):
    def test_cohorts_of_both_clients_pass(self) -> None:
        self.assertEqual(results(cohorts.check_passing(history_of(FAIR))), [True, True])

    def test_grants_through_the_nodes_prove_nothing(self) -> None:
        self.assertEqual(results(cohorts.check_passing(history_of(FAIR, step_ms=21))), [False, False])
        self.assertEqual(results(cohorts.check_passing(History())), [False, False])

    def test_leases_without_fencing_tokens_prove_nothing(self) -> None:
        unfenced = History([replace(section, fence=0) for section in history_of(FAIR).sections])
        self.assertEqual(results(cohorts.check_passing(unfenced)), [False, False])

    def test_each_client_must_pass_leases(self) -> None:
        for process in ("w1", "w3"):
            self.assertEqual(results(cohorts.check_passing(history_of([process, WAITER] * 10))), [True, False])

    def test_tokens_must_be_reused_and_calls_cancelled(self) -> None:
        self.assertEqual(results(cohorts.check_attempts({"fails": {"lost": 1}})), [True, False])
        self.assertEqual(results(cohorts.check_attempts({"fails": {"cancelled": 1}})), [False, True])


class SingleWaiterTest(unittest.TestCase):
    def check(self, history: History) -> list[bool]:
        return results(cohorts.check_single_waiter(history, WAITER))

    def test_one_cohort_of_each_process_passes(self) -> None:
        self.assertEqual(self.check(history_of(FAIR)), [True, True])

    def test_second_cohort_of_a_process_fails(self) -> None:
        self.assertEqual(self.check(history_of([*FAIR, "w1", "w3", "w1", WAITER])), [False, True])

    def test_cohorts_before_the_arrival_do_not_count(self) -> None:
        history = history_of([*FAIR, "w1", "w3", "w1", WAITER])
        history.harness[-1]["t"] += 40 * MS
        self.assertEqual(self.check(history), [True, True])

    def test_cohorts_after_a_fault_do_not_count(self) -> None:
        history = history_of([*FAIR, "w1", "w3", "w1", WAITER])
        history.harness.append({"t": history.harness[-1]["t"] + 70 * MS, "e": "fault"})
        self.assertEqual(self.check(history), [True, True])

    def test_cohort_that_lasts_too_long_fails(self) -> None:
        self.assertEqual(self.check(history_of(FAIR, size=21)), [True, True])
        self.assertEqual(self.check(history_of(FAIR, size=22)), [False, True])

    def test_cohort_that_admits_later_callers_fails(self) -> None:
        self.assertEqual(self.check(history_of(FAIR, asked_ms=1)), [False, True])

    def test_repeated_fencing_token_fails(self) -> None:
        history = history_of(FAIR)
        history.sections[-1].fence -= 1
        self.assertEqual(self.check(history), [True, False])

    def test_too_few_waits_prove_nothing(self) -> None:
        self.assertEqual(self.check(history_of(FAIR[3:])), [False, False])
        self.assertEqual(self.check(History(history_of(FAIR).sections)), [False, True])


if __name__ == "__main__":
    unittest.main()
