"""Measures a hot lock: all workers of one or more processes compete for a single name."""

from typing import Any, NamedTuple

from shared.processes import Failed

from . import figures
from .clients import Client, Several, by_turns, ready, summary
from .cpu import Metered

WORKERS = 64
SPAN_MS = 1000  # several times the default retry delay of the clients that poll
JIT_PAIRS = 200  # on a private name, because a process may rarely get the hot lock


class Load(NamedTuple):
    processes: int
    workers: int  # in each process
    work_us: int = 0  # how long a holder sleeps

    @property
    def title(self) -> str:
        processes = "1 process" if self.processes == 1 else f"{self.processes} processes"
        return f"{processes} × {self.workers}" + (f", {self.work_us / 1000:g} ms of work" if self.work_us else "")


def rate(holds: list[list[float]], span_ms: int) -> float:
    """Returns the grants per second during the span. Afterwards, a driver still serves the workers that are waiting. The lock
    of a client that polls is idle for most of that time, which must not count against it."""
    end = min(holds)[0] + span_ms * 1000
    return sum(began < end for began, _ in holds) / span_ms * 1000


def compete(run: Any, clients: dict[str, Client], load: Load, rounds: int) -> list[dict[str, Any]]:
    """Lets the clients take turns, and returns a clients.summary() for each. Fails if a lock had two holders."""
    span_ms = SPAN_MS // 10 if run.brief else SPAN_MS
    drivers = {}
    for name, one in clients.items():
        options = {"prefix": f"hot-{name}-{'-'.join(map(str, load))}", "workers": load.workers, "work": load.work_us}
        processes = [one.peer.start("share", one.ports, warm=JIT_PAIRS * one.peer.jit, **options) for _ in range(load.processes)]
        drivers[name] = Metered(Several(processes), one.servers)
    ready(drivers)
    for name, driver in drivers.items():
        driver.ask(span_ms if clients[name].peer.jit else span_ms // 10)
    batches = by_turns(drivers, rounds, lambda _: span_ms, run.progress(f"one lock, {load.title}"))
    rows = []
    for name, one in clients.items():
        drivers[name].end()
        holds = [batch["held_us"] for batch in batches[name]]
        if overlaps := sum(map(figures.overlaps, holds)):
            raise Failed(f"{one.title} granted a lock that was still held, {overlaps} times")
        if not all(holds):
            raise Failed(f"{one.title} acquired no lock")
        rows.append({"name": name, "title": one.title, "ours": one.ours, **summary(batches[name], batches[name])})
        rows[-1]["per_s"] = figures.median([rate(some, span_ms) for some in holds])
    return rows
