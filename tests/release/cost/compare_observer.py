#!/usr/bin/env python3
"""Counts what an observer costs a program that takes and releases a lock through AsyncClient, in instructions. Fails if it
is more than 3 %.

usage: compare_observer.py ASYNC_PAIRS REDLOCK   (two programs)
Exit code 77 if valgrind is not installed.
"""

from __future__ import annotations

import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from support import Node, end_with_us
from shared.processes import state

LIMIT = 1.03
TIMES = 100


def run_until_idle(pids: list[int]) -> None:
    """Lets the processes run until each waits for input or has ended, and stops them again."""
    for pid in pids:
        os.kill(pid, signal.SIGCONT)
    for pid in pids:
        while state(pid) not in "SZX":
            time.sleep(0.0005)
        os.kill(pid, signal.SIGSTOP)
        os.waitid(os.P_PID, pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)


def run_in_turns(arguments: list[str], nodes: list[Node]) -> str:
    """Client and nodes run in turns. So all five replies arrive in one iteration of the client's loop, on any machine."""
    client = subprocess.Popen(arguments, stdout=subprocess.PIPE, text=True, preexec_fn=end_with_us)
    while client.poll() is None:
        run_until_idle([node.process.pid for node in nodes])
        run_until_idle([client.pid])
    if client.returncode != 0:
        raise subprocess.CalledProcessError(client.returncode, arguments)
    return client.communicate()[0]


def instructions(program: str, kind: str, nodes: list[Node]) -> int:
    """Counts each lock separately. The start and the client's periodic checks of the nodes only add to a count. On a slow
    machine nearly all locks have such a check, so the lowest count is the result."""
    with tempfile.TemporaryDirectory() as directory:
        options = [
            "--quiet",
            "--tool=callgrind",
            f"--callgrind-out-file={directory}/lock",
            "--dump-before=redlock::AsyncClient::acquire(*",
        ]
        seen = int(run_in_turns(["valgrind", *options, program, kind, str(TIMES), *(node.url() for node in nodes)], nodes))
        profiles = "".join(path.read_text(encoding="utf-8") for path in Path(directory).glob("lock.*"))
    if seen != (TIMES if kind == "observed" else 0):
        sys.exit(f"the observer of a run of kind {kind} saw {seen} of {TIMES} locks")
    counts = [int(count) for count in re.findall(r"^summary: (\d+)", profiles, re.MULTILINE)]
    if len(counts) != TIMES:
        sys.exit(f"valgrind counted {len(counts)} of {TIMES} locks")
    return min(counts)


def measure(program: str, nodes: list[Node]) -> float:
    """Returns the cost of a lock with an observer, as a multiple of the cost without one."""
    plain, observed = (instructions(program, kind, nodes) for kind in ("plain", "observed"))
    print(f"one lock: {plain} instructions, with an observer {observed}: {100 * (observed / plain - 1):+.1f} %")
    return observed / plain


def main() -> int:
    if not shutil.which("valgrind"):
        print("valgrind is not installed: scripts/setup test")
        return 77
    with tempfile.TemporaryDirectory() as directory:
        nodes = [Node(directory) for _ in range(5)]
        urls = [node.url() for node in nodes]
        subprocess.run([sys.argv[2], "--nodes", ",".join(urls), "init", "--force", "--yes"], check=True, stdout=subprocess.DEVNULL)
        ratio = measure(sys.argv[1], nodes)
        for node in nodes:
            node.kill()
    return 0 if ratio <= LIMIT else 1


if __name__ == "__main__":
    sys.exit(main())
