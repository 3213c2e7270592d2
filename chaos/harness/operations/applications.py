"""Applications that keep working while their agents and nodes restart. Handlers with connection pools reject duplicate events,
and the holders of resumable requests move to whichever agent answers."""

import asyncio
from collections import Counter
from collections.abc import Awaitable, Callable
from contextlib import ExitStack, closing
from itertools import count
from typing import Any

from ..agents import Agent, agent_killed
from ..faults import once
from ..resp import RedisError
from .clients import Claims
from .jobs import reply_of, running_agents
from .rollout import host_restart, probe

HANDLERS = 4
DELIVERIES = 3
HOLDERS = 6
TTL_MS = 10_000


class Pool:
    """Sends each command over the connection that has been idle for longest, and returns errors as values."""

    def __init__(self, agents: list[Agent], size: int = HANDLERS * DELIVERIES) -> None:
        self._idle = [agent.connect() for agent in agents * size]

    async def send(self, *command: object) -> Any:
        connection = self._idle.pop(0)
        try:
            return await reply_of(connection, *command)
        finally:
            self._idle.append(connection)

    def close(self) -> None:
        for connection in self._idle:
            connection.close()


async def during_restarts(c: Any, agents: list[Agent], clients: int, client: Callable[[int, Any], Awaitable[None]]) -> None:
    """Each client gets its number, and the task that restarts the hosts."""

    async def restart() -> None:
        await c.sleep(1)
        for node, memory in zip(c.pick(len(c.nodes)), ("empty", "kept", "empty")):
            await once(host_restart(c, [node], [agents[node.id]], memory=memory))
            await probe(c, node)
            async with agent_killed(c, clients=c.random.sample(agents, c.random.randint(1, len(agents)))):
                await c.sleep(1)
            await c.sleep(1)

    restarts = asyncio.create_task(restart())
    await asyncio.gather(restarts, *(client(number, restarts) for number in range(clients)))


class Handlers:
    def __init__(self, c: Any, pool: Pool) -> None:
        self._c, self._pool, self._numbers = c, pool, count()
        self.processed: dict[str, list[int]] = {}  # the times of each event's grants
        self.failed_claims: Counter[str] = Counter()
        self.failed_markers: Counter[str] = Counter()

    async def deliver(self, event: str) -> None:
        grants = self.processed.setdefault(event, [])
        reply = await self._pool.send("SET", event, "working", "NX", "PX", TTL_MS)
        self.failed_claims[event] += isinstance(reply, Exception)
        if reply == "OK":
            grants.append(self._c.now_us())
            reply = await self._pool.send("SET", event, "done", "EX", 86400)
            self.failed_markers[event] += reply != "OK"
        if isinstance(reply, RedisError) and not str(reply).startswith("NOQUORUM"):
            self._c.problem(f"{event} was refused: {reply}")

    async def run(self, _: int, restarts: Any) -> None:
        while not restarts.done():
            event = f"event:{next(self._numbers)}"
            await asyncio.gather(*(self.deliver(event) for _ in range(DELIVERIES - 1)), asyncio.sleep(0.2))


async def duplicate_events(c: Any) -> None:
    async with running_agents(c, len(c.nodes)) as agents:
        with closing(Pool(agents)) as pool:
            handlers = Handlers(c, pool)
            await during_restarts(c, agents, HANDLERS, handlers.run)
            await asyncio.sleep(1.1 * TTL_MS / 1000)  # only markers can reject the last delivery
            events = list(handlers.processed)
            for first in range(0, len(events), HANDLERS * DELIVERIES):
                some = events[first:][: HANDLERS * DELIVERIES]
                await asyncio.gather(*map(handlers.deliver, some))
                await asyncio.gather(*(pool.send("DEL", event) for event in some))
    for event, grants in handlers.processed.items():
        failures = handlers.failed_markers[event]
        if not 1 <= len(grants) <= 1 + failures:
            c.problem(f"{event} was processed {len(grants)} times, at {grants} us, after {failures} failed markers")
    if handlers.failed_claims.total() == 0 or handlers.failed_markers.total() > len(handlers.processed) / 4:
        c.problem(f"{handlers.failed_claims.total()} claims and {handlers.failed_markers.total()} markers failed")


async def hold(c: Any, agents: list[Agent], rival: Pool, number: int, restarts: Any) -> None:
    name, ticket, until_us = f"resumed-{number}", "", 0
    kind = (["FENCE"], ["PERMITS", "1"], ["FENCE", "AND", f"{name}-too"])[number % 3]
    with closing(Claims(c, 1.02 * TTL_MS / 1000)) as claims, ExitStack() as stack:
        connections = [stack.enter_context(closing(Pool([agent], 1))) for agent in agents]
        claim, own = None, connections[0]
        while not restarts.done():
            sent_us = c.now_us()
            reply = await own.send("REDLOCK.REQUEST", name, name, TTL_MS, "WAIT", TTL_MS, *kind, "RESUME", ticket)
            state = "down" if isinstance(reply, ConnectionError) else reply[0] if isinstance(reply, list) else reply
            if ticket and (state not in ("held", "resuming", "down") or c.now_us() > until_us):
                c.problem(f"the holder of {name} was interrupted: {state}")
                return
            if state == "held":
                if claim:
                    claims.release(claim)
                ticket, until_us = ticket or reply[4], max(until_us, sent_us + reply[3] * 1000)
                claim = claims.grant(name, until_us)
                if reply[4] != ticket or await rival.send("SET", name, "rival", "NX", "PX", 100) == "OK":
                    c.problem(f"{name} has another holder")
            if state == "down" or (state == "held" and c.random.random() < 0.05):
                own = c.random.choice(connections)
            await asyncio.sleep(0.5 if state == "held" else 0.1)
    if not ticket:
        c.problem(f"{name} was never granted")


async def resumed_requests(c: Any) -> None:
    async with running_agents(c, len(c.nodes)) as agents:
        with closing(Pool(agents)) as rival:
            await during_restarts(c, agents, HOLDERS, lambda number, restarts: hold(c, agents, rival, number, restarts))


APPLICATION_SCENARIOS = {
    "duplicate-events": ("pooled clients get every event three times while agents and nodes restart", duplicate_events),
    "resumed-requests": ("holders move between agents while agents and nodes restart", resumed_requests),
}
