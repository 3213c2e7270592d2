"""Runs the drivers, and lets them take turns. A driver is a program that measures one lock client. All drivers take the
same commands and answer in the same way (bench/README.md)."""
import copy
import json
import time
from collections.abc import Sequence
from typing import NamedTuple

from shared.processes import Failed, Process

from . import figures
from .processes import Talker


class Peer:
    """A client to measure: how to start its driver, and its name on the report page."""

    def __init__(self, name, title, argv, env=None, bound=False, min_share=1.0, jit=False, **options):
        self.name, self.title, self.argv, self.env, self.options = name, title, argv, env, options
        self.bound = bound
        self.jit = jit  # whether it is compiled at run time, and so needs a long warm-up
        self.share = min_share  # share of the usual pairs in each batch; slow clients do fewer

    def start(self, mode, ports, **options):
        arguments = [*self.argv, "--mode", mode, *(["--ports", ",".join(map(str, ports))] if ports else [])]
        for name, value in {"prefix": self.name, **self.options, **options}.items():
            arguments += ["--" + name, value]
        return Talker(arguments, self.env)

    def with_options(self, **options):
        other = copy.copy(self)
        other.options = {**self.options, **options}
        return other

    def described(self):
        return {"name": self.name, "title": self.title, "bound": self.bound}


class Client(NamedTuple):
    """A peer with its servers."""

    title: str
    peer: Peer
    ports: list[int]
    servers: Sequence[Process]
    ours: bool = False


class Several:
    """The same client in several processes, which work at the same time. It is used like one driver."""

    def __init__(self, drivers):
        self._drivers = drivers

    def line(self):
        lines = {driver.line() for driver in self._drivers}
        return lines.pop() if len(lines) == 1 else " ".join(sorted(lines))

    def ask(self, pairs):
        for driver in self._drivers:
            driver.tell(pairs)
        parts = [json.loads(driver.line()) for driver in self._drivers]
        whole = {name: sum((part[name] for part in parts), type(parts[0][name])()) for name in parts[0]}
        return json.dumps({**whole, "wall_us": max(part["wall_us"] for part in parts)})

    def end(self):
        for driver in self._drivers:
            driver.end()


def ready(drivers):
    for name, driver in drivers.items():
        if (line := driver.line()) != "READY":
            raise Failed(f"{name}: its driver says '{line}' where READY was to come")


def by_turns(drivers, rounds, size_of, progress):
    """Lets the running drivers take turns with small batches, in an order that is reversed each time. A batch is a
    number of acquires and releases. Returns {name: [batch, ...]}."""
    batches = {name: [] for name in drivers}
    for i in range(rounds):
        for name in list(drivers)[:: 1 if i % 2 else -1]:
            batches[name].append(json.loads(drivers[name].ask(size_of(name))))
        progress(i + 1, rounds)
    return batches


def middle(batch, what):
    return figures.median(batch[f"{what}_us"])


def pair(batch):
    """Returns the median time of an acquire plus that of a release, or None if no lock was acquired or released."""
    both = middle(batch, "acquire"), middle(batch, "release")
    return None if None in both else sum(both)


def summary(batches, base):
    """Summarizes the batches of one client. The ratios compare it with `base`, the batches of another client."""
    rate = lambda batch: batch["ops"] / batch["wall_us"] * 1e6
    done = sum(batch["ops"] for batch in batches)
    return {
        "acquire_us": figures.spread([t for batch in batches for t in batch["acquire_us"]]),
        "release_us": figures.spread([t for batch in batches for t in batch["release_us"]]),
        "per_s": figures.median([rate(batch) for batch in batches]),
        "cpu_us": sum(batch["cpu_us"] for batch in batches) / max(1, done),
        "node_cpu_us": sum(batch["node_cpu_us"] for batch in batches) / max(1, done) if "node_cpu_us" in batches[0] else None,
        "failed": sum(batch["failed"] + batch["errors"] for batch in batches),
        "ratio": {
            "acquire": figures.ratio([middle(b, "acquire") for b in batches], [middle(b, "acquire") for b in base]),
            "pair": figures.ratio([pair(b) for b in batches], [pair(b) for b in base]),
            "per_s": figures.ratio([rate(b) for b in batches], [rate(b) for b in base]),
        },
    }


def settle():
    """Waits a moment, so that processes that just started or ended do not disturb the first measurement."""
    time.sleep(0.1)
