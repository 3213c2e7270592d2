"""All nodes restart at once while every lock has a holder and a queue. The holders must keep their leases."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

from ..faults import fault, once
from ..faults.database import database_killed, database_restored
from .clients import eventually
from .holders import locks_held, worker_events

RESTARTS_PER_ROUND = 4
MIN_WAITERS = 30
OUTAGE_S = (0.5, 1.8)


async def start_empty(server: Any) -> None:
    server.forget()
    await server.start()
    await server.wait_up()


@fault("kill_replace_empty", "kill -9, and within 2 s an empty server answers at the same address")
async def kill_replace_empty(c: Any, f: Any) -> AsyncIterator[None]:
    """On a busy machine, Docker needs more than a TTL to restart five containers. So each node's spare container takes
    over its address, and the killed one restarts as the next spare."""
    killed = [node.master for node in f.nodes]
    kills = asyncio.gather(*(server.kill() for server in killed))
    began_us = c.now_us()
    while not kills.done() and any(alive := await asyncio.gather(*(server.redis.answers() for server in killed))):
        if all(alive):
            began_us = c.now_us()
        await asyncio.sleep(0.02)
    keys = sum(await asyncio.gather(*(node.replica.redis.call("DBSIZE") for node in f.nodes)))
    await asyncio.sleep(c.random.uniform(*OUTAGE_S) - (c.now_us() - began_us) / 1e6)
    await asyncio.gather(*(node.move() for node in f.nodes))
    f.prove(keys == 0, f"all were down, and back with {keys} keys {(c.now_us() - began_us) / 1e6:.1f} s after the first kill")
    await kills
    await asyncio.gather(*map(start_empty, killed))
    yield


def count_waiters(c: Any) -> int:
    return len(worker_events(c, "wait")) - len(worker_events(c, "grant")) - len(worker_events(c, "fail"))


async def hold_through(c: Any, restarts: list[Any], *options: str) -> None:
    async with locks_held(c, *options) as holders:
        # The pauses vary, so that the outages fall on every phase of the holders' extensions.
        for restart in restarts:
            await asyncio.sleep(c.random.uniform(3, 6))
            if any(program.code is not None for program in holders):
                return
            if not await eventually(lambda: count_waiters(c) >= MIN_WAITERS, 5):
                c.problem(f"the restart met only {count_waiters(c)} waiters")
            await once(restart(c, c.nodes))


async def forget_former_masters(c: Any) -> None:
    """A server that was a replica in an earlier series would need the grace, which outlasts the default TTL."""
    for server in (server for node in c.nodes for server in node.servers):
        facts = await server.redis.info("everything")
        if int(facts["master_replid2"], 16) and facts.get("total_net_repl_input_bytes") != "0":
            await server.kill()
            await start_empty(server)
    await c.ready()


async def hold_through_empty_restarts(c: Any) -> None:
    await forget_former_masters(c)
    await hold_through(c, [kill_replace_empty] * RESTARTS_PER_ROUND)  # all but the first hit nodes that are settling


@asynccontextmanager
async def restore_backup(c: Any, nodes: list[Any]) -> AsyncIterator[None]:
    async with database_restored(c, nodes):
        await asyncio.sleep(12)  # each holder extends its lease once, and the restore loses that
        yield


async def hold_through_database_faults(c: Any) -> None:
    # Crash recovery can take longer than half the default TTL.
    await hold_through(c, [database_killed, restore_backup], "--ttl", "30s")


RESTART_SCENARIOS = {
    "holders-all-empty": ("all nodes restart empty four times under holders", hold_through_empty_restarts),
    "holders-database": ("the database crashes and is restored from a backup under holders", hold_through_database_faults),
}
