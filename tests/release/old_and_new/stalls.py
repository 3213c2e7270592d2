"""Runs scenes or test programs, and repeats a test only if it missed a deadline while the machine stalled.

Released tests have their deadlines in a function in_some_round(), which gets one round here. Any other failure is final.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from differences import Difference, unintended
from versions import ROOT

sys.path.append(str(ROOT / "scripts"))
from shared.timed import Meter  # noqa: E402

MARGIN = 0.05  # seconds; the default timeout for a node, which is the shortest deadline that released tests rely on
AT_A_TIME = 2  # jobs wait most of the time
# A job gets the names of the tests that it must run. Without names it runs all.
Job = Callable[[Sequence[str]], list[Difference]]


def measured(job: Job) -> tuple[list[Difference], float]:
    """Returns the differences, and the longest stall while the job ran."""
    with Meter() as meter:
        return job(()), meter.longest_stall()


def run_all(part: str, jobs: Mapping[str, Job], listed: Path, alone: bool = False) -> list[Difference]:
    """Returns the differences of all jobs. A repetition runs alone, at the end, and its result is final."""
    with ThreadPoolExecutor(1 if alone else AT_A_TIME) as several:
        results = dict(zip(jobs, several.map(measured, jobs.values())))
    found = []
    for name, (differences, stall) in results.items():
        faults = [fault for fault in unintended(part, differences, listed) if fault.late_test]
        if faults and stall > MARGIN:
            print(
                f"REPEATED: {part}: {name}: the machine stalled for {stall * 1000:.0f} ms, the margin is {MARGIN * 1000:.0f} ms",
                *(f"    {fault.what}" for fault in faults),
                sep="\n",
                flush=True,
            )
            differences = [each for each in differences if each not in faults] + jobs[name]([each.late_test for each in faults])
        found += differences
    return found
