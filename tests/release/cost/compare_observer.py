#!/usr/bin/env python3
"""Counts what an observer costs a program that takes and releases a lock through AsyncClient, in instructions. Fails if it
is more than 3 %.

usage: compare_observer.py ASYNC_PAIRS REDLOCK   (two programs)
Exit code 77 if valgrind is not installed.
"""

from __future__ import annotations

import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "program" / "cli"))
from support import Node  # noqa: E402

LIMIT = 1.03
# The difference between a long and a short run leaves out the start. Replies may arrive in more or fewer iterations of the
# event loop, which adds some instructions. So the smallest of several runs counts.
FEW, MANY, RUNS = 50, 350, 3
ROUNDS = 4


def instructions(program: str, kind: str, times: int, urls: list[str]) -> int:
    with tempfile.NamedTemporaryFile() as profile:
        done = subprocess.run(["valgrind", "--tool=callgrind", f"--callgrind-out-file={profile.name}", program, kind, str(times),
                               *urls], check=True, capture_output=True, text=True)
    seen = int(done.stdout)
    if seen != (times if kind == "observed" else 0):
        sys.exit(f"the observer of a run of kind {kind} saw {seen} of {times} locks")
    found = re.search(r"Collected : (\d+)", done.stderr)
    assert found is not None
    return int(found[1])


def measure(program: str, urls: list[str]) -> float:
    """Returns the cost of a lock with an observer, as a multiple of the cost without one."""
    cost = {}
    for kind in ("plain", "observed"):
        few, many = (min(instructions(program, kind, times, urls) for _ in range(RUNS)) for times in (FEW, MANY))
        cost[kind] = (many - few) / (MANY - FEW)
    ratio = cost["observed"] / cost["plain"]
    print(f"one lock: {cost['plain']:.0f} instructions, with an observer {cost['observed']:.0f}: {100 * (ratio - 1):+.1f} %")
    return ratio


def main() -> int:
    if not shutil.which("valgrind"):
        print("valgrind is not installed: scripts/setup test")
        return 77
    with tempfile.TemporaryDirectory() as folder:
        nodes = [Node(folder) for _ in range(5)]
        urls = [node.url() for node in nodes]
        subprocess.run([sys.argv[2], "--nodes", ",".join(urls), "init"], check=True, stdout=subprocess.DEVNULL)
        # The client also asks each node for its state once a second. So a slow machine can spoil a measurement, but not all.
        ratio = measure(sys.argv[1], urls)
        for _ in range(ROUNDS - 1):
            ratio = ratio if ratio <= LIMIT else measure(sys.argv[1], urls)
        for node in nodes:
            node.kill()
    return 0 if ratio <= LIMIT else 1


if __name__ == "__main__":
    sys.exit(main())
