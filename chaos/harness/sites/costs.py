"""Measures the table "What replicas cost" in docs/operate/sentinel.md, and compares the results with it."""

import asyncio
import itertools
import re
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

from shared import manual
from shared.polling import poll_async
from shared.redis_cluster import HOST

from ..child import Broken, output
from ..cluster.gaps import events
from ..faults import fault, once
from ..operations.clients import redlock
from ..operations.holders import locks_held
from ..operations.leases import Body
from .changing_replicas import syncs, wait_for_old_links, wait_recorded
from .faults import master_crash, planned_failover, run_id
from .node import TIMEOUT_S, SiteServer

PAGE = "docs/operate/sentinel.md"
TTL_S = 30
RESTART_S, ABSENCE_S, LOADING_S = 1, 45, 10
MIN_GAP_S = 2  # a busy machine causes shorter gaps between grants
TOLERANCE_S = 20  # half a quarantine, which also covers a second election of the Sentinels
NOTICE_S = 3  # until clients have seen what a fault has left behind


def documented(row: str, replicas: int) -> str:
    (cells,) = re.findall(rf"^\| {re.escape(row)} \|(.*)\|$", manual.text(PAGE), re.MULTILINE)
    return str(cells.split("|")[replicas].strip())


@asynccontextmanager
async def measured(c: Any, row: str, outage_s: float = 0) -> AsyncIterator[None]:
    """`outage_s` is added to a cell that begins with a plus sign. The first worker's locks are always free."""
    (node,) = c.nodes
    replicas = len(node.replicas())
    cell = documented(row, replicas)
    spacing_s = TTL_S / 3 / len(c.settings.names)
    async with locks_held(c, "--ttl", f"{TTL_S}s", ttl_s=TTL_S, apart_s=spacing_s, may_lose="(" in cell) as holders:
        began_us = c.now_us()
        yield
        await asyncio.sleep(NOTICE_S)
        await c.ready()
        await asyncio.sleep(NOTICE_S)
        ended_us, lost = c.now_us(), sum(holder.code is not None for holder in holders)
    grants = (grant["t"] for grant in events(c.workers.running[0].events, "grant") if began_us < grant["t"] < ended_us)
    gaps_s = ((later - earlier) / 1e6 for earlier, later in itertools.pairwise([began_us, *grants, ended_us]))
    pause_s = sum(gap for gap in gaps_s if gap > MIN_GAP_S)
    c.figures.append(f"     {row}, {replicas} before: {pause_s:.1f} s without locks, {lost} of {len(holders)} leases lost")

    seconds = int(re.findall(r"\d+", cell)[0])
    expected_s = seconds + (outage_s if cell.startswith("+") else 0)
    if abs(pause_s - expected_s) > (TOLERANCE_S if expected_s else TOLERANCE_S / 4):
        c.problem(f"locking paused for {pause_s:.0f} s, but the manual says: {cell}")


@fault("replica_restart", "a replica stops, and starts again from the snapshot of its shutdown")
async def replica_restart(c: Any, f: Any, replica: SiteServer) -> AsyncIterator[None]:
    (node,) = f.nodes
    old_id, replica.snapshot = await run_id(replica), await replica.take_snapshot()
    replica.kill()
    yield
    await node.start_server(replica)
    await node.wait_healthy()
    f.prove(await run_id(replica) != old_id, f"{replica.name} follows its master again, with a new run ID")


@fault("remote_backup", "redis-cli --rdb copies the master's data over a replication link")
async def remote_backup(c: Any, f: Any) -> AsyncIterator[None]:
    master = f.nodes[0].master
    before, _ = await syncs(master)
    await output(["redis-cli", "-h", HOST, "-p", master.port, "--rdb", master.directory / "backup.rdb"])
    count = (await syncs(master))[0] - before
    f.prove(count == 1, f"{master.name} has had {count} full synchronization")
    yield


@fault("replica_added", "one more replica copies the master's data, and loads it")
async def replica_added(c: Any, f: Any, loading_s: int) -> AsyncIterator[None]:
    (node,) = f.nodes
    # Redis serves its connections after every 2 MB that it has loaded, and this much data takes `loading_s`.
    keys = [f"chaos:ballast:{i}" for i in range(100 * loading_s)]
    value = c.random.randbytes(10_000).hex()
    await node.master.redis.call(
        "EVAL", "for _, key in ipairs(KEYS) do redis.call('SET', key, ARGV[1]) end", len(keys), *keys, value
    )
    node.spares[-1].settings.append("key-load-delay 10000")
    replica = await node.add_replica()
    if not await poll_async(node.is_followed_by_all, TIMEOUT_S, interval=0.2):
        raise Broken(f"{replica.name} did not follow its master within {TIMEOUT_S} s")
    count = await replica.redis.call("DBSIZE")
    f.prove(count > len(keys), f"{replica.name} has {count} keys")
    await node.master.redis.call("DEL", "chaos:probe", *keys)
    yield


async def restart(c: Any, replica: SiteServer, away_s: float = RESTART_S) -> None:
    async with replica_restart(c, c.nodes, replica=replica):
        await asyncio.sleep(away_s)


async def restart_replica(c: Any) -> None:
    async with measured(c, "a replica restarts"):
        await restart(c, c.random.choice(c.nodes[0].replicas()))


async def lose_replica(c: Any) -> None:
    async with measured(c, "a replica is down", ABSENCE_S):
        await restart(c, c.random.choice(c.nodes[0].replicas()), ABSENCE_S)


async def patch(c: Any) -> None:
    (node,) = c.nodes
    former = node.master
    async with measured(c, "all servers restart in turn"):
        for replica in node.replicas():
            await restart(c, replica)
            await asyncio.sleep(NOTICE_S)
        await once(planned_failover(c, [node]))
        await asyncio.sleep(NOTICE_S)
        await restart(c, former)


async def fail_over(c: Any) -> None:
    async with measured(c, "a planned failover"):
        await once(planned_failover(c, c.nodes))


async def crash(c: Any) -> None:
    (node,) = c.nodes
    async with measured(c, "the master crashes"), master_crash(c, [node], down_after_s=node.layout.down_after_s):
        await c.ready()


async def back_up(c: Any) -> None:
    await wait_for_old_links(c)
    async with measured(c, "`redis-cli --rdb`"):
        await once(remote_backup(c, c.nodes))


async def add_replica(c: Any) -> None:
    """Afterwards, an operator removes it again as the manual says."""
    (node,) = c.nodes
    count = len(node.replicas())
    async with measured(c, "a new replica loads its data", LOADING_S):
        await once(replica_added(c, [node], loading_s=LOADING_S))
    node.remove(node.group[-1])
    for sentinel in node.sentinels:
        await sentinel.redis.call("SENTINEL", "RESET", "*")
    await node.wait_healthy()
    result = await redlock(c, "init", "--reconfigure", "--old-is-off", "--yes")
    if result.code != 0 or not await wait_recorded(node, count):
        c.problem(f"the record does not have {count} replicas again: {result.summary}")


COST_SCENARIOS: dict[str, tuple[str, Body]] = {
    "cost-restart": ("a replica restarts", restart_replica),
    "cost-absence": (f"a replica is down for {ABSENCE_S} s", lose_replica),
    "cost-patch": ("the replicas restart, one is promoted, and the former master restarts", patch),
    "cost-failover": ("SENTINEL FAILOVER", fail_over),
    "cost-crash": ("the master crashes, and returns after its successor's quarantine", crash),
    "cost-backup": ("redis-cli --rdb", back_up),
    "cost-new-replica": (f"a new replica loads its data for {LOADING_S} s, and is later removed", add_replica),
}
WITHOUT_REPLICAS = ["cost-backup", "cost-new-replica"]
