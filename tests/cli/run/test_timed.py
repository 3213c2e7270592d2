"""scripts/shared/timed.py repeats a test only if it missed a deadline, and a measured stall explains that."""

import contextlib
import io
import os
import signal
import time
import unittest
from collections.abc import Callable
from unittest import mock

from support import eventually, main

from shared import timed

STALL = 0.05  # seconds
NEVER = 3600  # a margin that no real stall exceeds


def stall(meter: timed.Meter) -> None:
    """Stops one sleeper, and leaves it stopped."""
    os.kill(meter.sleepers[-1].pid, signal.SIGSTOP)
    os.waitid(os.P_PID, meter.sleepers[-1].pid, os.WSTOPPED)
    time.sleep(STALL + 2 * timed.SLEEP)


class Meter(unittest.TestCase):
    def test_each_processor_has_a_sleeper(self) -> None:
        with timed.Meter() as meter:
            wanted = [{processor} for processor in sorted(os.sched_getaffinity(0))]
            eventually(lambda: [os.sched_getaffinity(sleeper.pid) for sleeper in meter.sleepers] == wanted, "each is pinned")
        for sleeper in meter.sleepers:
            self.assertRaises(ProcessLookupError, os.kill, sleeper.pid, 0)

    def test_a_stall_counts_while_it_lasts_and_afterwards(self) -> None:
        with timed.Meter() as meter:
            stall(meter)
            self.assertGreater(meter.longest_stall(), STALL)
            os.kill(meter.sleepers[-1].pid, signal.SIGCONT)
            eventually(lambda: meter.longest_stall() == meter.longest_stall(), "the stall does not grow any more")
            self.assertGreater(meter.longest_stall(), STALL)

    def test_a_sleeper_that_ended_is_no_stall(self) -> None:
        with timed.Meter() as meter:
            os.kill(meter.sleepers[0].pid, signal.SIGKILL)
            os.waitid(os.P_PID, meter.sleepers[0].pid, os.WEXITED | os.WNOWAIT)
            self.assertRaises(RuntimeError, meter.longest_stall)


class Repetition(unittest.TestCase):
    def setUp(self) -> None:
        self.enterContext(mock.patch.dict(os.environ, REDLOCK_TEST_SKIP_TIMED=""))
        self.steps: list[str] = []

    def outcome(self, margin: float, body: Callable[[int], None]) -> tuple[unittest.TestResult, list[str]]:
        """Runs a test in which each run has a stall, and then calls `body` with its number. Also returns the printed lines."""
        steps, meters, new_meter = self.steps, [], timed.Meter

        def kept_meter() -> timed.Meter:
            meters.append(new_meter())
            return meters[-1]

        class ExampleTimed(timed.TimedTest):
            def setUp(self) -> None:
                steps.append("set up")
                self.addCleanup(steps.append, "clean up")

            @timed.with_margin(margin)
            def test_it(self) -> None:
                steps.append("run")
                stall(meters[-1])
                body(len(meters))

        result = unittest.TestResult()
        with mock.patch.object(timed, "Meter", kept_meter), contextlib.redirect_stdout(io.StringIO()) as printed:
            ExampleTimed("test_it").run(result)
        return result, [line for line in printed.getvalue().splitlines() if line]

    def assert_fails_at_once(self, margin: float, error: Exception) -> None:
        result, lines = self.outcome(margin, mock.Mock(side_effect=error))
        self.assertEqual((result.wasSuccessful(), self.steps.count("run"), lines), (False, 1, []))

    def test_a_success_is_not_repeated(self) -> None:
        result, lines = self.outcome(STALL, lambda run: None)
        self.assertEqual((result.wasSuccessful(), self.steps.count("run"), lines), (True, 1, []))

    def test_a_stall_beyond_the_margin_repeats_the_test_and_says_so(self) -> None:
        result, lines = self.outcome(STALL, lambda run: timed.on_time(run == 2, "late"))
        self.assertTrue(result.wasSuccessful())
        self.assertEqual(self.steps, ["set up", "run", "clean up"] * 2)
        self.assertRegex("\n".join(lines), r"^REPEATED: \S*ExampleTimed.test_it: the machine stalled for \d+ ms, .* is 50 ms$")

    def test_five_runs_at_most(self) -> None:
        result, lines = self.outcome(STALL, lambda run: timed.on_time(False, "late"))
        self.assertEqual((len(result.failures), self.steps.count("run"), len(lines)), (1, 5, 4))

    def test_a_stall_within_the_margin_excuses_nothing(self) -> None:
        self.assert_fails_at_once(NEVER, timed.Late("late"))

    def test_a_deadline_may_have_a_longer_margin(self) -> None:
        self.assert_fails_at_once(STALL, timed.Late("late", margin=NEVER))

    def test_an_ordinary_assertion_is_never_repeated(self) -> None:
        self.assert_fails_at_once(STALL, AssertionError("two holders"))

    def test_an_error_is_never_repeated(self) -> None:
        self.assert_fails_at_once(STALL, OSError("no such file"))

    def test_ctest_can_leave_it_out(self) -> None:
        for skip, count in (("", 1), ("1", 0)):
            os.environ["REDLOCK_TEST_SKIP_TIMED"] = skip
            example = type("ExampleTimed", (timed.TimedTest,), {"test_it": lambda test: None})
            self.assertEqual(unittest.TestLoader().loadTestsFromTestCase(example).countTestCases(), count)

    def test_other_classes_are_refused(self) -> None:
        self.assertRaises(TypeError, timed.run_timed, self, STALL, lambda: None)
        self.assertRaises(TypeError, type, "Example", (timed.TimedTest,), {"test_it": lambda test: None})


if __name__ == "__main__":
    main()
