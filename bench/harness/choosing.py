"""The set `choosing` of bench/run: what a lock costs in five Redis nodes, in one, in etcd, and in a database, alongside the bare
statements that such a lock needs, and alongside the row itself. docs/reference/performance.md quotes from its table."""
import itertools
import os
import re
from typing import Any

from shared.databases import MariaDB, PostgreSQL, SQLite
from shared.processes import Failed

from . import etcd
from .clients import Peer, Several, by_turns, ready, settle, summary
from .nodes import Delay, Nodes, initialize
from .processes import directory

CLIENTS = (1, 16)          # processes, each with a connection and a lock of its own
PAIRS = {1: 200, 16: 60}   # pairs of each client in a batch; a pair is an acquire and its release
AWAY_MS = 0.5              # the round trip to a database on another machine

# A bare client whose name has another client's behind `bare-` sends the statements that this one needs.
TITLES = {"five": "five Redis nodes", "synced": "the same with `appendfsync always`", "one": "one Redis node",
          "etcd": "etcd, three members", "etcd-unsynced": "the same without syncing to disk",
          "table": "table in {}", "bare-table": "bare statements for a table in {}",
          "session": "session lock in {}", "bare-session": "bare statements for a session lock in {}",
          "bare-row": "`SELECT ... FOR UPDATE` in {}", "bare-condition": "`UPDATE ... WHERE` in {}"}


_numbers = itertools.count()


def several(peer: Peer, count: int) -> Several:
    return Several([peer.start("times", (), prefix=f"{peer.name}-{next(_numbers)}-", workers=1, warm=5) for _ in range(count)])


def turns(run, title, peers, count):
    """Lets `count` processes of each client take turns. Returns {client: summary}."""
    drivers = {peer: several(options, count) for peer, options in peers.items()}
    ready(drivers)
    settle()
    pairs = max(2, round(PAIRS[count] * run.scale))
    batches = by_turns(drivers, run.rounds, lambda _: pairs, run.progress(title))
    for driver in drivers.values():
        driver.end()
    return {peer: summary(batches[peer], batches.get("bare-" + peer, batches[peer])) for peer in peers}


def compare(run, name, peers):
    """Compares the clients of one place: first one process of each, then 16."""
    rows = {peer: {"name": peer, "title": TITLES[peer].format(name), "clients": {}, "compared": "bare-" + peer in peers}
            for peer in peers}
    for count in CLIENTS:
        title = f"{name}, {count} client{'s' if count > 1 else ''}"
        for peer, found in turns(run, title, peers, count).items():
            rows[peer]["clients"][str(count)] = found
    return list(rows.values())


def library(run, name, **options):
    return Peer(name, name, [run.programs["bench_redlock"]], peer="redlock-async", timeout=run.timeout_ms, **options)


def redis(run: Any, name: str, nodes: Nodes) -> Peer:
    return library(run, name, ports=",".join(map(str, nodes.ports)))


def redis_and_etcd(run: Any) -> tuple[list[dict[str, Any]], list[str]]:
    """All of them take turns. Returns the rows, and etcd's version."""
    nodes = {"one": run.nodes(1), "five": run.nodes(5), "synced": run.nodes(5, syncs=True)}
    peers = {name: redis(run, name, some) for name, some in nodes.items()}
    clusters = etcd.clusters(run)
    peers |= {name: peer for name, (peer, _) in clusters.items()}
    rows = compare(run, "Redis and etcd", peers)
    for servers in [*nodes.values(), *(cluster for _, cluster in clusters.values())]:
        servers.stop()
    return rows, [etcd.version()] if clusters else []


def clients(run, url, names):
    """Returns clients of the database at this URL."""
    return {name: Peer(name, name, [run.programs["bench_redlock"]], peer=name, node=url) if name.startswith("bare-") else
            library(run, name, node=url + ("?lock=session" if name == "session" else "")) for name in names}


def create_database(kind: Any) -> Any:
    """Returns a running database with default settings, and the table for the bare statements (bench/bare/)."""
    place = directory()
    place.chmod(0o755)  # PostgreSQL may run as another user
    if kind is SQLite:
        created = SQLite(place / "locks.db")
        created.query("PRAGMA journal_mode = WAL")
    else:
        created = kind(place / "server", "--max-connections=400")  # more than all clients have together
        created.authentication = "trust"  # or PostgreSQL's password check would be measured, too
        created.create()
    created.query("CREATE TABLE bench_rows (name VARCHAR(100) NOT NULL PRIMARY KEY, owner VARCHAR(100), "
                  "expires BIGINT NOT NULL, fence BIGINT NOT NULL, stock BIGINT NOT NULL)")
    os.sync()  # or the new files would be flushed during a measurement
    return created


def database(run, kind):
    place, name = create_database(kind), kind.__name__
    initialize(run.programs["redlock"], place.url())
    locks = ["table", "bare-table", *(["session", "bare-session"] if place.port else [])]
    rows = compare(run, name, clients(run, place.url(), [*locks, *(["bare-row"] if place.port else []), "bare-condition"]))
    if place.port:
        proxy = Delay(run.programs["bench_delay_proxy"], AWAY_MS / 2, [place.port])
        url = place.url(port=proxy.ports[0])
        away = turns(run, f"{name}, {AWAY_MS} ms away", clients(run, url, locks), 1)
        proxy.stop()
        for row in rows:
            row["away"] = away.get(row["name"])
    [[version]] = place.query("SELECT version()" if place.port else "SELECT sqlite_version()")
    place.end()
    return rows, f"{name} {re.findall('[0-9.]+', version)[0]}"


def rounded(value):
    """Two digits: a measurement like this one does not tell more."""
    return f"{float(f'{value:.2g}'):,.10g}"


def markdown(rows):
    """Returns the table from which docs/reference/performance.md quotes. The bare statements are in its last columns."""
    lines = ["| lock | latency | locks/s | locks/s (16 clients) | overhead | remote overhead |",
             "|---|---|---|---|---|---|"]
    compared = {"bare-" + row["name"] for row in rows}
    for row in (row for row in rows if row["name"] not in compared):
        alone, many = row["clients"]["1"], row["clients"]["16"]
        both = (alone["acquire_us"]["p50"] + alone["release_us"]["p50"]) / 1000
        ratios = [f"{one['ratio']['pair'] - 1:+.0%}" if one and row["compared"] else "" for one in (alone, row.get("away"))]
        lines.append(f"| {row['title']} | {rounded(both)} ms | {rounded(alone['per_s'])} | "
                     f"{rounded(many['per_s'])} | {' | '.join(ratios)} |")
    return lines


def choosing(run):
    rows, versions = redis_and_etcd(run)
    kinds = [PostgreSQL, MariaDB, SQLite]
    try:
        MariaDB.find_program()
    except Failed as missing:
        run.say(f"without MariaDB: {missing}")
        kinds.remove(MariaDB)
    for kind in kinds:
        more, version = database(run, kind)
        rows += more
        versions.append(version)
    for line in [*markdown(rows), ", ".join(versions)]:
        run.say(line)
    return {"rows": rows, "databases": versions}
