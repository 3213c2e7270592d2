"""The scenarios on a Redis Cluster. Each lasts until all nodes vote again, and fails if no lock is granted then."""

import asyncio
import functools
from collections.abc import Awaitable, Callable
from typing import Any

from shared.polling import poll_async
from shared.redis_cluster import Server

from ..faults import once
from .faults import (
    cluster_abort,
    cluster_crash,
    cluster_failover,
    cluster_partition,
    cluster_pause,
    cluster_reshard,
    cluster_stranger,
)
from .slots import NODE_TIMEOUT_S, Slot, blocking

CONFIRMATION_S = 10  # for this long, clients may rely on what the masters said before a fault
Body = Callable[[Any, Slot], Awaitable[None]]


async def recover(c: Any) -> None:
    # By then the clients have noticed the fault, and the masters would agree to another failover.
    await asyncio.sleep(2 * NODE_TIMEOUT_S)
    await c.ready()
    before = c.grants()
    await c.last()
    if not await poll_async(lambda: c.grants() > before, 10, interval=0.1):
        c.problem("no lock was granted within 10 s, though all nodes can vote again")


def on_a_slot(body: Body) -> Callable[[Any], Awaitable[None]]:
    async def scenario(c: Any) -> None:
        (slot,) = c.pick(1)
        await body(c, slot)
        await blocking(slot.cluster.wait_healthy)

    return scenario


async def other_master(c: Any, slot: Slot) -> Server:
    chosen: Server = c.random.choice([one for one in await blocking(slot.cluster.masters) if one is not slot.master])
    return chosen


async def passing(fault: Any, c: Any, slot: Slot, **options: object) -> None:
    await once(fault(c, [slot], **options))
    await recover(c)


async def lasting(fault: Any, c: Any, slot: Slot) -> None:
    """The old master learns of its successor only after that has granted locks."""
    async with fault(c, [slot]):
        await recover(c)
    await c.last()


async def reshard(c: Any, slot: Slot) -> None:
    for target in (await other_master(c, slot), slot.master):
        await passing(cluster_reshard, c, slot, target=target)


async def abort(c: Any, slot: Slot) -> None:
    async with cluster_abort(c, [slot], target=await other_master(c, slot)):
        await c.last()  # until a client has noticed it, the node looks ready to the harness
    await recover(c)


async def stranger(c: Any, slot: Slot) -> None:
    async with cluster_stranger(c, [slot]):
        await asyncio.sleep(CONFIRMATION_S)
        await recover(c)
    await c.last()


def by_command(how: str) -> Body:
    return functools.partial(passing, cluster_failover, how=how)


BODIES: dict[str, tuple[str, Body]] = {
    "cluster-crash": ("a master crashes, and its stale replica takes over", functools.partial(passing, cluster_crash)),
    "cluster-partition": ("two masters serve one slot, each to some clients", functools.partial(lasting, cluster_partition)),
    "cluster-pause": ("a paused master wakes up after its failover", functools.partial(lasting, cluster_pause)),
    "cluster-failover": ("CLUSTER FAILOVER", by_command("")),
    "cluster-force": ("CLUSTER FAILOVER FORCE to a stale replica", by_command("FORCE")),
    "cluster-takeover": ("CLUSTER FAILOVER TAKEOVER by a stale replica", by_command("TAKEOVER")),
    "cluster-reshard": ("a slot moves to another master, and later back", reshard),
    "cluster-abort": ("the move of a slot is aborted, and keys are lost", abort),
    "cluster-stranger": ("a foreign cluster takes over the former address of a member", stranger),
}
CLUSTER_SCENARIOS = {name: (title, on_a_slot(body)) for name, (title, body) in BODIES.items()}
