"""The set `overview` of bench/run: this library, the baseline and other locks in one run, each with its default settings.
It produces the chart and the first tables of docs/reference/performance.md."""

import json
from typing import Any

from shared.processes import Failed

from . import etcd, figures, handover, hot
from .agent import dotnet
from .chart import Row, chart
from .clients import Client, by_turns, ready, summary
from .cpu import Metered
from .hot import WORKERS, Load
from .nodes import Nodes
from .table import number, table, waits

BATCH_MS = 100
MIN_PAIRS = 8  # per worker and batch, so that slow clients also reach a steady state
WARM_UP_MS = 1000  # mainly for the JIT compilers of Node.js and .NET
HANDOVERS_PER_ROUND = 5
ROUNDS_PER_HOT_BATCH = 6  # a batch on the hot lock takes much longer than others
HOT_LOADS = (Load(1, WORKERS), Load(4, WORKERS // 4), Load(4, WORKERS // 4, 1000))
NO_COHORTS = Load(16, 1)  # every release hands the lock to another process
# What users of other locks can do about a hot lock. With a local mutex, only one worker of each process asks the servers. That
# makes short retry delays affordable; without the mutex, they only overload the servers.
TUNING = {"npm-redlock": {"local": 1, "retry": 10}, "redlocknet": {"local": 1, "retry": 10}, "etcd": {"local": 1}}


def redis_clients(run: Any, nodes: Nodes) -> dict[str, Client]:
    titles = {
        "floor": "baseline (not a safe lock)",
        "blocking": "redlock LockManager",
        "callbacks": "redlock AsyncClient",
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


def hot_clients(clients: dict[str, Client]) -> dict[str, Client]:
    """npm redlock 5 is left out: with several processes, it stalls for many seconds at a time."""

    def variant(of: Client, title: str, **options: int) -> Client:
        return of._replace(title=f"{of.title}, {title}", peer=of.peer.with_options(**options))

    manager = clients["blocking"]
    chosen = {
        "blocking": manager,
        "fenced": variant(manager, "fenced", fencing=1),
        "synced": clients["synced"],
        "strict": variant(manager, "strict order", strict=1),
    }
    for name, options in TUNING.items():
        if name in clients:
            chosen |= {name: clients[name], f"{name}-tuned": variant(clients[name], "tuned", **options)}
    return chosen


def one_lock(run: Any, clients: dict[str, Client], load: Load) -> dict[str, Any]:
    rows = hot.compete(run, clients, load, max(1, run.rounds // ROUNDS_PER_HOT_BATCH))
    run.say(waits(rows))
    return {"title": load.title, **load._asdict(), "members": rows}


def hand_over(run: Any, client: Client, nodes: Nodes) -> Row:
    times, _, _ = handover.one_peer(run, client.peer, nodes, 16, HANDOVERS_PER_ROUND * run.rounds)
    spread = figures.spread(times) or {}
    run.say(f"  hand-over, {client.title}: p50 {number(spread.get('p50'))} µs, p99 {number(spread.get('p99'))} µs")
    return {"title": client.title, "handover_us": spread}


def overview(run: Any) -> dict[str, Any]:
    nodes, synced = run.nodes(5), run.nodes(5, syncs=True)
    clients = redis_clients(run, nodes)
    clients["synced"] = Client("redlock LockManager, with fsync", run.peers["blocking"], synced.ports, synced.servers, True)
    clusters = etcd.clusters(run)
    for name, (peer, cluster) in clusters.items():
        clients[name] = Client(peer.title, peer, [], cluster.members)
    alone, loaded = (separate_locks(run, clients, workers) for workers in (1, WORKERS))
    contended = [one_lock(run, hot_clients(clients), load) for load in HOT_LOADS]
    synced.stop()
    for _, cluster in clusters.values():
        cluster.stop()
    no_cohorts = one_lock(run, {"blocking": clients["blocking"]}, NO_COHORTS)
    handovers = [hand_over(run, clients[name], nodes) for name in ("blocking", "npm-redlock") if name in clients]
    nodes.stop()
    (run.out / "overview.svg").write_text(chart(alone, loaded, WORKERS, contended), encoding="utf-8")
    run.say(f"{run.out}/overview.svg")
    return {
        "alone": alone,
        "loaded": loaded,
        "one_lock": [*contended, no_cohorts],
        "handover": handovers,
        "left_out": run.npm.missing,
    }
