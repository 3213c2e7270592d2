"""Gives each of the workers' locks to a `redlock run`, which must keep it. The judge checks the claims and fencing tokens of these
holders together with those of the workers."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager
from typing import Any

from ..child import Broken, Program
from ..cluster.gaps import events
from .clients import Claims, eventually, urls

DEFAULT_TTL_S = 10
MAX_HOLD_S = 600
EXIT_LOST = 76


def worker_events(c: Any, kind: str) -> list[dict[str, Any]]:
    return [event for worker in c.workers.running for event in events(worker.events, kind)]


class Holder(Program):
    granted_us = 0


@asynccontextmanager
async def holder(c: Any, name: str, options: tuple[str, ...], may_lose: bool) -> AsyncIterator[Holder]:
    """Its claim lasts until it exits, so the judge finds an overlap if it is not told that it has lost the lease."""
    argv = [c.programs["redlock"], "--nodes", urls(c.nodes), "--deployment", "chaos", "run", "--fence", *options, name]
    argv += ["--", "sh", "-c", "echo $REDLOCK_FENCE; exec cat"]
    program = Holder(f"holder{c.workers.next_number()}", 0, argv, c.directory)
    async with AsyncExitStack() as stack:
        await program.start()
        stack.push_async_callback(program.terminate)
        if not await eventually(lambda: program.said().isdigit(), 60):
            raise Broken(f"{program.id} did not get {name}; it said: {program.said()}")
        program.granted_us = c.now_us()
        claims = Claims(c, 2 * MAX_HOLD_S)
        stack.callback(claims.close)
        claim = claims.grant(name, c.now_us() + MAX_HOLD_S * 10**6, fence=int(program.said()))
        exited = asyncio.create_task(program.wait())
        exited.add_done_callback(lambda _: claims.release(claim))
        try:
            yield program
        finally:
            exited.cancel()
            await asyncio.wait([exited])
        if program.code is not None and not (may_lose and program.code == EXIT_LOST):
            c.problem(f"{program.id} lost its lease on {name}, and exited with {program.code}: {program.said()}")


@asynccontextmanager
async def locks_held(
    c: Any, *options: str, ttl_s: float = DEFAULT_TTL_S, apart_s: float = 0, may_lose: bool = False
) -> AsyncIterator[list[Holder]]:
    """The holders start `apart_s` after each other, and stay until the nodes vote again after the block. Then each lock must
    pass to a worker. `ttl_s` is the TTL that results from the options."""
    began_us = c.now_us()
    async with AsyncExitStack() as stack:
        holders: list[Holder] = []
        for name in c.settings.names:
            if holders:
                await asyncio.sleep(len(holders) * apart_s - (c.now_us() - holders[0].granted_us) / 1e6)
            holders.append(await stack.enter_async_context(holder(c, name, options, may_lose)))
        yield holders
        await c.ready()
        await asyncio.sleep(0.4 * ttl_s)  # one more extension, now on nodes that vote
        released_us = c.now_us()

    def still_idle() -> set[str]:
        return set(c.settings.names) - {grant["name"] for grant in worker_events(c, "grant") if grant["t"] > released_us}

    if not await eventually(lambda: not still_idle(), 20):
        c.problem(f"these locks did not pass to a waiter: {sorted(still_idle())}")
    if lost := [event["w"] for event in worker_events(c, "lost") if event["t"] > began_us]:
        c.problem(f"workers lost their leases: {lost}")
