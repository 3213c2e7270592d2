"""The set `overview` of bench/run: this library, the baseline and other locks in one run, each with its default settings.
It produces the chart and the first tables of docs/reference/performance.md."""

import json
from collections.abc import Sequence
from typing import Any, NamedTuple

from shared.processes import Failed, Process

from . import etcd, figures, handover
from .agent import dotnet
from .chart import Row, chart
from .clients import Peer, Several, by_turns, ready, summary
from .cpu import Metered
from .nodes import Nodes
from .table import number, table

WORKERS = 64
BATCH_MS = 100
MIN_PAIRS = 8  # per worker and batch, so that slow clients also reach a steady state
WARM_UP_MS = 1000  # mainly for the JIT compilers of Node.js and .NET
HANDOVERS_PER_ROUND = 5


class Client(NamedTuple):
    title: str
    peer: Peer
    ports: list[int]
    servers: Sequence[Process]
    ours: bool = False


def redis_clients(run: Any, nodes: Nodes) -> dict[str, Client]:
    titles = {
        "floor": "baseline (not a safe lock)",
        "callbacks": "redlock AsyncClient",
        "blocking": "redlock LockManager",
        "npm-redlock": "npm redlock 4",
        "npm-redlock-5": "npm redlock 5 beta",
        "redlocknet": "RedLock.net",
    }
    peers = run.peers | run.npm.peers() | dotnet(run)
    return {
        name: Client(title, peers[name], nodes.ports, nodes.servers, ours=name in ("callbacks", "blocking"))
        for name, title in titles.items()
        if name in peers
    }


def pairs_per_batch(run: Any, driver: Metered) -> int:
    """Warms a client up, and returns how many locks each of its workers takes in about BATCH_MS."""
    pairs, elapsed_ms = 2, 0.0
    while elapsed_ms < WARM_UP_MS * run.scale:
        batch_ms = json.loads(driver.ask(pairs))["wall_us"] / 1000
        elapsed_ms += batch_ms
        pairs = max(2, round(MIN_PAIRS * run.scale), round(pairs * BATCH_MS * run.scale / batch_ms))
    return pairs


def separate_locks(run: Any, clients: dict[str, Client], workers: int) -> list[Row]:
    drivers = {
        name: Metered(one.peer.start("times", one.ports, workers=workers, prefix=f"{name}-{workers}-"), one.servers)
        for name, one in clients.items()
    }
    ready(drivers)
    sizes = {name: pairs_per_batch(run, driver) for name, driver in drivers.items()}
    batches = by_turns(drivers, run.rounds, sizes.get, run.progress("1 worker" if workers == 1 else f"{workers} workers"))
    rows = []
    for name, one in clients.items():
        drivers[name].end()
        rows.append({"name": name, "title": one.title, "ours": one.ours, **summary(batches[name], batches["floor"])})
        if not rows[-1]["acquire_us"]:
            raise Failed(f"{one.title} acquired no lock")
    run.say(table(rows))
    return rows


def one_lock(run: Any, nodes: Nodes) -> list[Row]:
    threads = run.peers["blocking"].start("share", nodes.ports, workers=WORKERS)
    processes = Several([run.peers["callbacks"].start("share", nodes.ports, workers=10) for _ in range(10)])
    drivers = {
        f"LockManager, {WORKERS} threads": Metered(threads, nodes.servers),
        "AsyncClient, 10 processes × 10": Metered(processes, nodes.servers),
    }
    ready(drivers)
    batches = by_turns(drivers, run.rounds, lambda _: 2 * BATCH_MS, run.progress("all workers on one lock"))
    for driver in drivers.values():
        driver.end()
    rows = [{"title": title, **summary(some, some)} for title, some in batches.items()]
    run.say(table(rows))
    return rows


def hand_over(run: Any, client: Client, nodes: Nodes) -> Row:
    times, _, _ = handover.one_peer(run, client.peer, nodes, 16, HANDOVERS_PER_ROUND * run.rounds)
    spread = figures.spread(times) or {}
    run.say(f"  hand-over, {client.title}: p50 {number(spread.get('p50'))} µs, p99 {number(spread.get('p99'))} µs")
    return {"title": client.title, "handover_us": spread}


def overview(run: Any) -> dict[str, Any]:
    nodes, synced = run.nodes(5), run.nodes(5, syncs=True)
    clients = redis_clients(run, nodes)
    clients["synced"] = Client("redlock AsyncClient, with fsync", run.peers["callbacks"], synced.ports, synced.servers, True)
    clusters = etcd.clusters(run)
    for name, (peer, cluster) in clusters.items():
        clients[name] = Client(peer.title, peer, [], cluster.members)
    alone, loaded = (separate_locks(run, clients, workers) for workers in (1, WORKERS))
    synced.stop()
    for _, cluster in clusters.values():
        cluster.stop()
    contended = one_lock(run, nodes)
    handovers = [hand_over(run, clients[name], nodes) for name in ("callbacks", "npm-redlock-5") if name in clients]
    nodes.stop()
    (run.out / "overview.svg").write_text(chart(alone, loaded, WORKERS), encoding="utf-8")
    run.say(f"{run.out}/overview.svg")
    return {"alone": alone, "loaded": loaded, "one_lock": contended, "handover": handovers, "left_out": run.npm.missing}
