"""The events of "What maintenance costs" in docs/operate/runbook.md. Holders go through one event with the downtime and the TTL
that the manual names, while the workers wait for their locks and further clients keep trying them."""

import asyncio
import functools
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from typing import Any

from ..cluster.faults import cluster_crash, cluster_failover, cluster_slow_reshard
from ..cluster.scenarios import other_master
from ..cluster.slots import blocking
from ..faults import once
from ..faults.database import database_promoted
from ..faults.memory import backup, kill_restart_empty, kill_restart_kept, kill_restart_old, take_snapshot
from ..sites.faults import master_crash, master_restart, planned_failover
from .clients import duration, extra_worker
from .holders import DEFAULT_TTL_S, locks_held, worker_events
from .restarts import forget_former_masters

LEAD_S = 0.25  # the harness learns of a grant up to this much later
Body = Callable[[Any], Awaitable[None]]
Moment = Callable[[], Awaitable[None]]


def trying(c: Any, *options: str) -> Any:
    return extra_worker(c, "--wait-max", "0ms", "--min-node-timeout", "50ms", *options)


@asynccontextmanager
async def contested(c: Any, ttl_s: int, *options: str, may_lose: bool = False) -> AsyncIterator[Moment]:
    """Yields a function that waits for the worst moment for a fault: just before the first holder extends its lease. The
    extensions of the others are spread over the interval."""
    interval_s = ttl_s / 3
    held = locks_held(c, *options, ttl_s=ttl_s, apart_s=interval_s / len(c.settings.names), may_lose=may_lose)
    async with trying(c, "--threads", "2") as tries, held as holders:

        async def worst_moment() -> None:
            await asyncio.sleep(2 * LEAD_S)  # a lease that was just handed over is shorter
            await asyncio.sleep(((holders[0].granted_us - c.now_us()) / 1e6 - LEAD_S) % interval_s)

        began_us, tried = c.now_us(), sum(tries.read().values())
        yield worst_moment
        await c.ready()
        waited_for = {event["name"] for event in worker_events(c, "wait") if event["t"] > began_us}
        if not waited_for.issuperset(c.settings.names) or sum(tries.read().values()) == tried:
            c.problem(f"the holders had too little competition: waits for {sorted(waited_for)}, tries of {tries}")


def with_ttl(c: Any, ttl_s: int, may_lose: bool = False) -> Any:
    return contested(c, ttl_s, "--ttl", duration(ttl_s), may_lose=may_lose)


# --- nodes without replicas


async def restart_empty(c: Any) -> None:
    await forget_former_masters(c)
    # Unlike exclusive tries of one process, those of readers overlap, so their keys would leave no gap for the holder's.
    readers = trying(c, "--threads", "8", "--share-percent", "100", "--names", c.settings.names[0])
    async with contested(c, DEFAULT_TTL_S) as worst_moment, readers:
        await worst_moment()
        async with kill_restart_empty(c, c.nodes):
            await asyncio.sleep(4)
        await asyncio.sleep(DEFAULT_TTL_S)


async def restart_after_backup(c: Any) -> None:
    await forget_former_masters(c)
    async with contested(c, DEFAULT_TTL_S) as worst_moment, backup(c, c.nodes):
        await worst_moment()
        await take_snapshot(c.nodes)  # as a shutdown does
        async with kill_restart_old(c, c.nodes):
            await asyncio.sleep(4)


async def restart_slowly(c: Any) -> None:
    await forget_former_masters(c)
    async with with_ttl(c, 30) as worst_moment:
        await worst_moment()
        async with kill_restart_kept(c, c.nodes):
            await asyncio.sleep(13)


# --- a Redis Cluster


async def through_cluster_fault(c: Any, holders: Any, fault: Any, slot: Any, **options: object) -> None:
    async with holders as worst_moment:
        await worst_moment()
        await once(fault(c, [slot], **options))
    await blocking(slot.cluster.wait_healthy)


async def reshard(c: Any, **options: object) -> None:
    (slot,) = c.nodes
    target = await other_master(c, slot)
    await through_cluster_fault(c, contested(c, DEFAULT_TTL_S), cluster_slow_reshard, slot, target=target, **options)


async def fail_over_slot(c: Any) -> None:
    """Of the two servers, only the first master is in the clients' URL."""
    (slot,) = c.nodes
    for _ in range(2):
        await through_cluster_fault(c, contested(c, DEFAULT_TTL_S), cluster_failover, slot, how="")


async def crash_slot(c: Any) -> None:
    holders = contested(c, DEFAULT_TTL_S) if len(c.nodes) > 1 else with_ttl(c, 30, may_lose=True)
    # An old master that returns at once confirms its successor, which spares the holders the grace.
    await through_cluster_fault(c, holders, cluster_crash, *c.pick(1), away_s=20)


# --- a node with replicas


async def fail_over_as_planned(c: Any) -> None:
    async with contested(c, 30) as worst_moment:  # the default for this kind of node
        await worst_moment()
        await once(planned_failover(c, c.nodes))


async def restart_master(c: Any) -> None:
    async with with_ttl(c, 30) as worst_moment:
        await worst_moment()
        async with master_restart(c, c.nodes):
            await asyncio.sleep(2)  # it then refuses writes until its replica reconnects, which takes up to a second more


async def crash_master(c: Any) -> None:
    async with with_ttl(c, 30) as worst_moment:
        await worst_moment()
        async with master_crash(c, c.nodes):
            await asyncio.sleep(30)  # the old master would shorten the grace by returning as a replica


async def promote_standby(c: Any) -> None:
    async with with_ttl(c, 30) as worst_moment, database_promoted(c, c.nodes, down_s=3):
        await worst_moment()


LEASE_SCENARIOS: dict[str, tuple[str, Body]] = {
    "held-empty": ("default TTL: all nodes are down for 4 s, and restart empty", restart_empty),
    "held-backup": ("default TTL: after a backup, all nodes are down for 4 s, and load a snapshot", restart_after_backup),
    "held-long-outage": ("TTL 30 s: all nodes are down for 13 s, and load their append-only files", restart_slowly),
    "held-reshard": (
        "default TTL: the only slot migrates for 35 s, and the guard's mark moves last",
        functools.partial(reshard, seconds=35, mark_first=False),
    ),
    "held-reshard-mark-first": (
        "default TTL: the only slot migrates for 20 s, and the guard's mark moves first",
        functools.partial(reshard, seconds=20, mark_first=True),
    ),
    "held-cluster-failover": ("default TTL: CLUSTER FAILOVER, there and back", fail_over_slot),
    "held-cluster-crash": ("a cluster master crashes; holders may lose their leases only if it has the only slot", crash_slot),
    "held-planned-failover": ("default TTL: SENTINEL FAILOVER of the only node", fail_over_as_planned),
    "held-master-restart": ("TTL 30 s: a master with a replica is down for 3 s, and restarts empty", restart_master),
    "held-master-crash": ("TTL 30 s: a master crashes, and the Sentinels promote a replica", crash_master),
    "held-standby": ("TTL 30 s: the database is down for 3 s, until a standby is promoted", promote_standby),
}
