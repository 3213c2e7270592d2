"""A fault loses locks that agents have just granted. Their holders send no further command, and work until their TTL ends.
Rivals keep trying these locks, so only the quarantine prevents a second holder."""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import AsyncExitStack, asynccontextmanager
from functools import partial
from typing import Any

from ..faults import once
from ..faults.database import database_promoted
from ..faults.memory import flushall, kill_restart_empty
from .clients import eventually
from .jobs import Jobs, expect_all, repeating
from .upkeep import RECOVERY_S, expect_grants

LOCKS_OF_EACH_KIND = 3
LONG_TTL_S = 600
Request = Callable[[Jobs, str], Awaitable[object]]


@asynccontextmanager
async def rivalry(c: Any) -> AsyncIterator[Callable[[], Awaitable[None]]]:
    """Yields a function that takes the locks. After the block, each of them must pass to the rival."""
    max_ttl_s = c.settings.max_ttl_s
    rival = Jobs(c, c.workers.agents, "rival", max_ttl_s / 2)
    granted: set[str] = set()

    async def try_lock(request: Request, name: str) -> None:
        if name not in rival.held:
            await request(rival, name)

    async def take(request: Request, ttl_s: float) -> None:
        holder = Jobs(c, c.workers.agents, "holder", ttl_s)
        running.callback(holder.stop_relying)
        names = [f"job-{holder.id}-{number}" for number in range(LOCKS_OF_EACH_KIND)]
        codes: list[object] = [str(reply).split()[0] for reply in await asyncio.gather(*(request(holder, n) for n in names))]
        expect_all(c, codes, "OK" if ttl_s <= max_ttl_s else "MAXTTL", f"requests for a free lock with a TTL of {ttl_s} s")
        granted.update(holder.held)
        for name in holder.held:
            await running.enter_async_context(repeating(partial(try_lock, request, name)))

    async def take_locks() -> None:
        ttls_s = (max_ttl_s / 2, max_ttl_s, max_ttl_s + 0.001, LONG_TTL_S)
        await asyncio.gather(*(take(Jobs.take, ttl_s) for ttl_s in ttls_s), take(Jobs.acquire_and_reset, max_ttl_s))
        await c.sleep(0.3)  # a lock that ended with its connection would pass to the rival before the fault

    async with AsyncExitStack() as running:
        running.callback(rival.stop_relying)
        yield take_locks
        await c.ready()
        if not await eventually(lambda: granted == rival.held.keys(), max_ttl_s + RECOVERY_S):
            c.problem(f"these locks did not pass to the rival: {sorted(granted - rival.held.keys())}")
    await expect_grants(c, "after the quarantine")


async def empty_together(c: Any, fault: Any) -> None:
    async with rivalry(c) as take_locks:
        await take_locks()
        await once(fault(c, c.nodes))


async def empty_in_turn(c: Any) -> None:
    async with rivalry(c) as take_locks:
        await take_locks()
        for node in c.pick(len(c.nodes)):
            await once(kill_restart_empty(c, [node]))
            await c.sleep(c.settings.max_ttl_s / 20)


async def promote_standby(c: Any) -> None:
    async with rivalry(c) as take_locks, database_promoted(c, c.nodes):
        await take_locks()


EMPTIED_SCENARIOS = {
    "lost-all-empty": ("agents grant locks, and all nodes restart empty", partial(empty_together, fault=kill_restart_empty)),
    "lost-flushall": ("agents grant locks, and all nodes get FLUSHALL", partial(empty_together, fault=flushall)),
    "lost-rolling": ("agents grant locks, and all nodes restart empty one by one, within a TTL", empty_in_turn),
}
STANDBY_SCENARIOS = {"lost-standby": ("agents grant locks, and a standby that lacks them is promoted", promote_standby)}
