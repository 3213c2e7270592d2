"""Runs tests that depend on a real deadline, and measures whether the machine stalled meanwhile.

    class ExampleTimed(TimedTest):
        @with_margin(0.4)
        def test_answers_within_a_second(self) -> None:
            ...
            on_time(seconds < 1, f"it took {seconds} s")

The margin is the slack of the test in seconds: a correct program meets the deadline despite any shorter stall. A test
is repeated only if it raised Late, and a stall longer than the margin was measured. Any other failure is final.

ctest runs classes whose name ends in Timed alone. It runs the rest of their file with REDLOCK_TEST_SKIP_TIMED=1.
"""

from __future__ import annotations

import ctypes
import functools
import mmap
import os
import re
import signal
import time
import unittest
from collections.abc import Callable
from typing import NoReturn, TypeVar

MAX_RUNS = 5
SLEEP = 0.001  # seconds


class Late(AssertionError):
    """A deadline was missed. `margin` replaces the test's margin, for a deadline that has more slack than the others."""

    def __init__(self, what: str, margin: float | None = None) -> None:
        super().__init__(what)
        self.margin = margin


def on_time(condition: object, what: str, margin: float | None = None) -> None:
    """Raises Late unless the condition is true. Use it only for what a stall can break in a correct program."""
    if not condition:
        raise Late(what, margin)


class Sleeper:
    """A process on one processor that sleeps again and again, and records its longest oversleep in shared memory."""

    WOKE, LONGEST = 0, 1

    def __init__(self, processor: int) -> None:
        self._record = (ctypes.c_double * 2).from_buffer(mmap.mmap(-1, 16))
        self._record[self.WOKE] = time.monotonic()
        parent = os.getpid()
        self.pid = os.fork()
        if self.pid == 0:
            self._sleep_on(processor, parent)

    def _sleep_on(self, processor: int, parent: int) -> NoReturn:
        try:
            os.closerange(0, os.sysconf("SC_OPEN_MAX"))  # a copy of a pipe would hide its end from the reader
            os.sched_setaffinity(0, {processor})
            while os.getppid() == parent:
                time.sleep(SLEEP)
                now = time.monotonic()
                self._record[self.LONGEST] = max(self._record[self.LONGEST], now - self._record[self.WOKE] - SLEEP)
                self._record[self.WOKE] = now
        finally:
            os._exit(0)

    def longest_stall(self) -> float:
        if os.waitid(os.P_PID, self.pid, os.WEXITED | os.WNOHANG | os.WNOWAIT):
            raise RuntimeError("a process that measures stalls has ended")  # its silence would look like a stall
        now = time.monotonic()  # read first, so that a delay of this process is not taken for a stall
        going_on = now - self._record[self.WOKE] - SLEEP
        return float(max(going_on, self._record[self.LONGEST]))

    def close(self) -> None:
        os.kill(self.pid, signal.SIGKILL)
        os.waitpid(self.pid, 0)


class Meter:
    """Measures stalls on each processor that this process may use. It has its own processes, which need no GIL of ours."""

    def __init__(self) -> None:
        self.sleepers = [Sleeper(processor) for processor in sorted(os.sched_getaffinity(0))]

    def longest_stall(self) -> float:
        """Returns the longest stall in seconds, including one that is still going on."""
        return max(sleeper.longest_stall() for sleeper in self.sleepers)

    def __enter__(self) -> Meter:
        return self

    def __exit__(self, *error: object) -> None:
        for sleeper in self.sleepers:
            sleeper.close()


class TimedTest(unittest.TestCase):
    """The base of tests with a real deadline."""

    def __init_subclass__(cls) -> None:
        super().__init_subclass__()
        # With another name, ctest would skip the tests in one entry and not select them in the other.
        if unittest.TestLoader().getTestCaseNames(cls) and not re.fullmatch("[A-Za-z]*Timed", cls.__name__):
            raise TypeError(f"the name of {cls.__name__} must consist of letters and end in Timed")
        if os.environ.get("REDLOCK_TEST_SKIP_TIMED") == "1":
            for name in unittest.TestLoader().getTestCaseNames(cls):
                setattr(cls, name, None)  # a skip would be counted, although the test runs in its own entry of ctest


def run_timed(test: unittest.TestCase, margin: float, body: Callable[[], None]) -> None:
    """Runs `body`, and repeats it if a measured stall explains a missed deadline. The test is set up anew for each run."""
    if not isinstance(test, TimedTest):
        raise TypeError(f"{type(test).__name__} has a deadline, so it must derive from TimedTest")
    for run in range(1, MAX_RUNS + 1):
        with Meter() as meter:
            try:
                return body()
            except Late as late:
                stall, slack = meter.longest_stall(), max(margin, late.margin or 0)
                measured = f"the machine stalled for {stall * 1000:.0f} ms, the margin is {slack * 1000:.0f} ms"
                if stall <= slack or run == MAX_RUNS:
                    raise AssertionError(f"{late} (run {run}: {measured})") from late
        # unittest leaves its line open while a test runs.
        print(f"\nREPEATED: {test.id().removeprefix('__main__.')}: {measured}", flush=True)
        test.tearDown()
        test.doCleanups()
        test.setUp()


Test = TypeVar("Test", bound=unittest.TestCase)


def with_margin(margin: float) -> Callable[[Callable[[Test], None]], Callable[[Test], None]]:
    """Decorates a test method, so that run_timed() runs it."""

    def decorate(method: Callable[[Test], None]) -> Callable[[Test], None]:
        @functools.wraps(method)
        def run(test: Test) -> None:
            run_timed(test, margin, lambda: method(test))

        return run

    return decorate
