"""Clients of agents that the harness runs itself. Their grants are recorded as claims, so that the judge checks them."""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import AsyncExitStack, asynccontextmanager, closing, suppress
from typing import Any

from shared.resp import EXTEND, RELEASE

from ..agents import Agent
from ..resp import Redis
from .clients import CORRECT, Claims

LOCKS = 20
PAUSE_S = 0.5  # between two extensions or two tries


def expect_all(c: Any, replies: list[object], expected: object, what: str) -> None:
    if others := [reply for reply in replies if reply != expected]:
        c.problem(f"{len(others)} of {len(replies)} {what} did not return {expected!r}; the first returned {others[0]!r}")


@asynccontextmanager
async def running_agents(c: Any, count: int, *options: str) -> AsyncIterator[list[Agent]]:
    agents = [Agent(0, [*CORRECT.cli(c), *options], c.directory) for _ in range(count)]
    async with AsyncExitStack() as running:
        for agent in agents:
            await agent.start()
            running.push_async_callback(agent.terminate)
        yield agents
        await c.last()  # the agents may still have keys to remove from slower nodes


@asynccontextmanager
async def repeating(step: Callable[[], Awaitable[object]]) -> AsyncIterator[None]:
    """Repeats the step in the background during the block."""

    async def repeat() -> None:
        while True:
            await step()
            await asyncio.sleep(PAUSE_S)

    task = asyncio.create_task(repeat())
    try:
        yield
    finally:
        task.cancel()
        with suppress(asyncio.CancelledError):
            await task


async def reply_of(connection: Redis, *command: object) -> object:
    """Returns errors as values, including those of the connection."""
    try:
        return (await connection.pipeline(command))[0]
    except ConnectionError as error:
        return error


class Jobs:
    """The locks of one owner, whose TTL is max_ttl by default. Each command goes to a random agent."""

    def __init__(self, c: Any, agents: list[Agent], owner: str, ttl_s: float | None = None) -> None:
        self._c, self._agents, self._owner = c, agents, owner
        self._ttl_ms = round(1000 * (ttl_s or c.settings.max_ttl_s))
        self._claims = Claims(c, 1.02 * self._ttl_ms / 1000)  # the judge deducts the drift, but an agent promises the whole TTL
        self.id = self._claims.id
        self.held: dict[str, int] = {}  # the claim of each lock that was granted

    def _connect(self) -> Redis:
        agent: Agent = self._c.random.choice(self._agents)
        return agent.connect()

    async def _send(self, *command: object) -> object:
        with closing(self._connect()) as agent:
            return await reply_of(agent, *command)

    async def take(self, name: str) -> object:
        sent_us = self._c.now_us()
        reply = await self._send("SET", name, self._owner, "NX", "PX", self._ttl_ms)
        if reply == "OK":
            self.held[name] = self._claims.grant(name, sent_us + 1000 * self._ttl_ms)
        return reply

    async def take_all(self, names: list[str]) -> list[object]:
        return list(await asyncio.gather(*map(self.take, names)))

    async def acquire_and_reset(self, name: str) -> object:
        """Waits briefly with REDLOCK.ACQUIRE, and resets the connection after the reply. Like a client that reconnects silently,
        the job relies on its lease to the end. Returns "OK" in place of a token."""
        sent_us = self._c.now_us()
        with closing(self._connect()) as agent:
            reply = await reply_of(agent, "REDLOCK.ACQUIRE", name, self._ttl_ms, "WAIT", self._ttl_ms // 4)
            if not isinstance(reply, str):
                return reply
            self.held[name] = self._claims.grant(name, sent_us + 990 * self._ttl_ms - 2000)  # the TTL less the drift
            agent.reset()
        return "OK"

    async def _extend(self, name: str) -> None:
        sent_us = self._c.now_us()
        if await self._send("EVAL", EXTEND, 1, name, self._owner, self._ttl_ms) == 1:
            self._claims.extend(self.held[name], sent_us + 1000 * self._ttl_ms)

    async def extend_all(self) -> None:
        await asyncio.gather(*map(self._extend, self.held))

    def stop_relying(self) -> None:
        for claim in self.held.values():
            self._claims.release(claim)
        self._claims.close()

    async def release_all(self) -> list[object]:
        self.stop_relying()
        return list(await asyncio.gather(*(self._send("EVAL", RELEASE, 1, name, self._owner) for name in self.held)))


@asynccontextmanager
async def locks_kept(c: Any, agents: list[Agent], may_lose: bool = False) -> AsyncIterator[None]:
    """During the block, a holder extends locks whose TTL is max_ttl, while a rival keeps trying them."""
    names = [f"job-{c.now_us()}-{number}" for number in range(LOCKS)]
    holder, rival = Jobs(c, agents, "holder"), Jobs(c, agents, "rival")
    expect_all(c, await holder.take_all(names), "OK", "requests for a free lock")
    async with repeating(holder.extend_all):
        async with repeating(lambda: rival.take_all(names)):
            yield
        if not may_lose:
            expect_all(c, await rival.take_all(names), None, "requests for a held lock")
    releases = await holder.release_all()
    if not may_lose:
        expect_all(c, releases, 1, "releases by the holder")
    await rival.release_all()
