"""The set `growth` of bench/run: what each feature costs through each interface, at a usual size and at ten times that."""

import contextlib
import os
import shlex
import threading
from collections.abc import Callable
from pathlib import Path
from typing import Any

from shared.processes import Failed, need, output
from shared.resp import RedisError

from ..agent import dotnet
from ..cpu import cpu_us
from ..nodes import Nodes
from ..processes import directory
from ..table import number
from .drivers import TTL_MS, AgentClient, Cli, Driver, Library
from .features import FEATURES, Feature

FACTOR = 10
BLOCKED_S = 0.3  # long enough for all calls to begin waiting
# The unit of each column, and the least cost at the usual size that gives a meaningful factor.
COLUMNS = {"cpu_us": (1e3, 1), "node_cpu_us": (1e3, 1), "memory_bytes": (1e6, 1e5), "sent_bytes": (1e3, 1)}
LINE = "{:<12}{:<6}{:>6}" + "{:>8}{:>6}" * len(COLUMNS)

Drivers = dict[str, Callable[[], Driver]]


def compiled_for(prefix: Path) -> Path:
    """The installed headers may differ from those of this tree, so the driver is compiled again."""
    program, source = Path(directory(), "bench_growth"), Path(__file__).resolve().parents[2] / "growth.cpp"
    libraries = shared_library(prefix).parent
    flags = ["-std=c++20", "-O1", "-pthread", f"-I{prefix}/include", f"-L{libraries}", f"-Wl,-rpath,{libraries}", "-lredlock"]
    output([*shlex.split(os.environ.get("CXX", "c++")), source, "-o", program, *flags], timeout=None)
    return program


def shared_library(place: Path) -> Path:
    for pattern in ("libredlock.so", "lib*/libredlock.so", "lib/*/libredlock.so"):
        for path in place.glob(pattern):
            return path
    raise Failed(f"{place} has no libredlock.so; build or install the shared library")


def interfaces(run: Any, nodes: Nodes) -> Drivers:
    need("time", "'scripts/setup bench' installs it")
    native = compiled_for(run.prefix) if run.prefix else run.programs["bench_growth"]
    extension_s = 0 if run.brief else TTL_MS / 3000 + 0.2
    drivers: Drivers = {
        "C++": lambda: Library([native, "c++", nodes.urls()], extension_s),
        "C": lambda: Library([native, "c", nodes.urls()], extension_s),
        "CLI": lambda: Cli(run.programs["redlock"], nodes, extension_s),
        "agent": lambda: AgentClient(run.programs["redlock"], nodes, extension_s),
    }
    if built := dotnet(run):
        argv = [*built["redlocknet"].argv, "growth", shared_library(run.prefix or run.build), nodes.urls()]
        drivers[".NET"] = lambda: Library(argv, extension_s)
    return drivers


def costs(driver: Driver, nodes: Nodes) -> dict[str, float]:
    cpu, memory = driver.usage()
    node_cpu, sent = sum(map(cpu_us, nodes.servers)), nodes.received()
    return dict(zip(COLUMNS, (cpu, node_cpu / len(nodes.servers), memory, sent / len(nodes.servers))))


def measure(run: Any, nodes: Nodes, drivers: Drivers, feature: Feature, interface: str, size: int) -> dict[str, float]:
    """Uses a new client and empty nodes, so that no measurement inherits memory or keys from another."""
    nodes.flush()
    nodes.initialize(run.programs["redlock"])
    steps = feature.steps(size)
    with contextlib.ExitStack() as stack:
        driver = drivers[interface]()
        stack.callback(driver.end)
        driver.step("each", ["lock/warm-up"])
        if feature.stored:
            nodes.fill(size)
        release = None
        if feature.blocked:
            rival = drivers["C++"]()
            stack.callback(rival.end)
            rival.step("hold", list({f"lock/{name}" for call in steps[0][1] for name in call.split("/")[1].split(",")}))
            release = threading.Timer(0 if run.brief else BLOCKED_S, rival.step, ("free", []))
        before = costs(driver, nodes)
        if release:
            release.start()
            stack.callback(release.join)
        for verb, calls in steps:
            driver.step(verb, calls)
        after = costs(driver, nodes)
    return {name: after[name] - before[name] for name in COLUMNS}


def line(row: dict[str, Any]) -> str:
    if "failed" in row:
        return f"{row['feature']:<12}{row['interface']:<6}failed: {row['failed']}"
    cells = []
    for name, (unit, least) in COLUMNS.items():
        usual, large = row["usual"][name], row["large"][name]
        cells += [number(round(large / unit, 1)), f"×{number(round(large / usual, 1))}" if usual >= least else "-"]
    return LINE.format(row["feature"], row["interface"], row["size"] * FACTOR, *cells)


def growth(run: Any) -> dict[str, Any]:
    nodes, rows = Nodes(5), []
    drivers = interfaces(run, nodes)
    titles = "{:>38}{:>14}{:>14}{:>14}".format("client CPU", "node CPU", "memory", "sent")
    run.say(titles + "\n" + LINE.format("feature", "via", "size", "ms", "", "ms", "", "MB", "", "kB", "").rstrip())
    chosen = [feature for feature in FEATURES if run.feature in (None, feature.name)]
    for feature in chosen[:1] if run.quick and not run.brief else chosen:
        for interface in filter(drivers.__contains__, feature.sizes):
            size = 1 if run.brief else feature.sizes[interface]
            row: dict[str, Any] = {"feature": feature.name, "interface": interface, "size": size}
            try:
                row["usual"] = measure(run, nodes, drivers, feature, interface, size)
                row["large"] = measure(run, nodes, drivers, feature, interface, size * FACTOR)
            except (Failed, RedisError) as error:  # a feature that fails at some size is a result
                row["failed"] = str(error)
            run.say(line(row))
            rows.append(row)
    nodes.stop()
    return {"nodes": len(nodes.servers), "factor": FACTOR, "rows": rows}
