"""All nodes restart at once while every lock has a holder and a queue. The holders must keep their leases. The judge checks
their claims and fencing tokens together with those of the workers."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager
from typing import Any

from ..child import Broken, Program
from ..cluster.gaps import events
from ..faults import fault, once
from ..faults.database import database_killed, database_restored
from .clients import Claims, eventually, urls

RESTARTS_PER_ROUND = 4
MIN_WAITERS = 30
MAX_HOLD_S = 600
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


def worker_events(c: Any, kind: str) -> list[dict[str, Any]]:
    return [event for worker in c.workers.running for event in events(worker.events, kind)]


def count_waiters(c: Any) -> int:
    return len(worker_events(c, "wait")) - len(worker_events(c, "grant")) - len(worker_events(c, "fail"))


@asynccontextmanager
async def holder(c: Any, name: str, *options: str) -> AsyncIterator[Program]:
    """Its claim lasts for the whole block, so the judge may also report a lost lease as overlaps."""
    argv = [c.programs["redlock"], "--nodes", urls(c.nodes), "--deployment", "chaos", "run", "--fence", *options, name]
    argv += ["--", "sh", "-c", "echo $REDLOCK_FENCE; exec cat"]
    program = Program(f"holder{c.workers.next_number()}", 0, argv, c.directory)
    async with AsyncExitStack() as stack:
        await program.start()
        stack.push_async_callback(program.terminate)
        if not await eventually(lambda: program.said().isdigit(), 60):
            raise Broken(f"{program.id} did not get {name}; it said: {program.said()}")
        claims = Claims(c, 2 * MAX_HOLD_S)
        stack.callback(claims.close)
        stack.callback(claims.release, claims.grant(name, c.now_us() + MAX_HOLD_S * 10**6, fence=int(program.said())))
        yield program
        if program.code is not None:
            c.problem(f"{program.id} lost its lease on {name}, and exited with {program.code}: {program.said()}")


async def hold_through(c: Any, restarts: list[Any], *options: str) -> None:
    began_us = c.now_us()
    async with AsyncExitStack() as stack:
        holders = [await stack.enter_async_context(holder(c, name, *options)) for name in c.settings.names]
        # The pauses vary, so that the outages fall on every phase of the holders' extensions.
        for restart in restarts:
            await asyncio.sleep(c.random.uniform(3, 6))
            if any(program.code is not None for program in holders):
                return
            if not await eventually(lambda: count_waiters(c) >= MIN_WAITERS, 5):
                c.problem(f"the restart met only {count_waiters(c)} waiters")
            await once(restart(c, c.nodes))
        await c.ready()
        await asyncio.sleep(4)  # one more extension, now on nodes that vote
        released_us = c.now_us()

    def still_idle() -> set[str]:
        return set(c.settings.names) - {grant["name"] for grant in worker_events(c, "grant") if grant["t"] > released_us}

    if not await eventually(lambda: not still_idle(), 20):
        c.problem(f"these locks did not pass to a waiter: {sorted(still_idle())}")
    if lost := [event["w"] for event in worker_events(c, "lost") if event["t"] > began_us]:
        c.problem(f"workers lost their leases: {lost}")


async def hold_through_empty_restarts(c: Any) -> None:
    # A server that was a replica in an earlier series would need the grace, which outlasts the default TTL.
    for server in (server for node in c.nodes for server in node.servers):
        if int((await server.redis.info("replication"))["master_replid2"], 16):
            await server.kill()
            await start_empty(server)
    await c.ready()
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
