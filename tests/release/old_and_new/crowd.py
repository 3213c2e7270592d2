"""Lets processes of two versions contend for one lock, and checks what they did under it.

A section is one `redlock run`. Its command appends a line to a common file when it begins, and another when it ends. So
the order of the lines is the order of the events, and no clock is needed.
"""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass, field
from itertools import pairwise
from pathlib import Path

from clients import Client, wait_until

SECTION = 'echo "in $REDLOCK_TOKEN $1 $REDLOCK_FENCE" >>"$0"; sleep 0.02; echo "out $REDLOCK_TOKEN" >>"$0"'
PROCESSES = 2  # of each version
# While the server is down, `run` may also find no server (69), wait in vain (75), or lose its lock (76).
DURING_OUTAGE = (0, 69, 75, 76)


@dataclass
class History:
    versions: list[str] = field(default_factory=list)  # of the sections, in the order in which they began
    fences: list[int] = field(default_factory=list)
    overlaps: int = 0  # sections that still ran after a later one had begun

    def hand_overs(self) -> int:
        """Returns how often the lock went from one version to the other, in the rarer direction."""
        pairs = list(pairwise(self.versions))
        return min(pairs.count(("old", "new")), pairs.count(("new", "old")))

    def faults(self) -> list[str]:
        inversions = sum(later <= earlier for earlier, later in pairwise(self.fences))
        counts = {"two holders at once": self.overlaps, "a fencing token did not grow": inversions}
        return [f"{what}, in {count} of {len(self.versions)} sections" for what, count in counts.items() if count]


def history_of(text: str) -> History:
    """A section without an end is no fault: `run` ends its command if the lock is lost."""
    history, latest = History(), ""
    for line in text.split("\n")[:-1]:
        event, token, *more = line.split()
        if event == "in":
            latest = token
            history.versions.append(more[0])
            history.fences.append(int(more[1]))
        elif token != latest:
            history.overlaps += 1
    return history


class Crowd:
    def __init__(self, clients: Sequence[Client], log: Path) -> None:
        self._clients, self._log = clients, log
        self._stop = threading.Event()
        log.write_text("", encoding="utf-8")

    def history(self) -> History:
        return history_of(self._log.read_text(encoding="utf-8"))

    def _work(self, client: Client, codes: Sequence[int]) -> None:
        arguments = ["run", "--fence", "--ttl", "10s", "--wait", "30s", "crowd", "--", "sh", "-c", SECTION, str(self._log)]
        try:
            while not self._stop.is_set():
                with client.started(*arguments, client.version) as process:
                    client.finished(process, *codes)
                if process.returncode != 0:
                    self._stop.wait(0.1)
        finally:
            self._stop.set()

    @contextmanager
    def running(self, codes: Sequence[int] = (0,)) -> Iterator[None]:
        """The processes contend during the block. Afterwards, raises the error of one that had another exit code."""
        self._stop.clear()
        with ThreadPoolExecutor(PROCESSES * len(self._clients)) as threads:
            workers = [threads.submit(self._work, client, codes) for client in [*self._clients] * PROCESSES]
            try:
                yield
            finally:
                self._stop.set()
        for worker in workers:
            worker.result()

    def wait(self, condition: Callable[[History], object], what: str) -> None:
        wait_until(lambda: self._stop.is_set() or condition(self.history()), what)

    def wait_for_hand_overs(self, count: int) -> None:
        wanted = self.history().hand_overs() + count
        self.wait(lambda history: history.hand_overs() >= wanted, f"{count} hand-overs from each version to the other")
