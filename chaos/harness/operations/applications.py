"""Applications that keep working while their agents and nodes restart. Handlers with connection pools reject duplicate events,
and the holders of resumable requests move to whichever agent answers."""

import asyncio
from collections import Counter, deque
from collections.abc import Awaitable, Callable
from contextlib import ExitStack, closing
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
CLAIM_MS = 4_000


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
    """A handler claims an event briefly, and then replaces the claim with a marker that lasts for max_ttl."""

    def __init__(self, c: Any, pool: Pool) -> None:
        self._c, self._pool = c, pool
        self.events: list[str] = []
        self.protected_until_us: dict[str, int] = {}  # of each event that was processed
        self.counts: Counter[str] = Counter()

    async def deliver(self, event: str) -> object:
        sent_us = self._c.now_us()
        reply = await self._pool.send("SET", event, "working", "NX", "PX", CLAIM_MS)
        self.counts["failed claims"] += isinstance(reply, Exception)
        if reply == "OK":
            if (early_us := self.protected_until_us.get(event, 0) - self._c.now_us()) > 0:
                self._c.problem(f"{event} was processed again {early_us} us before its claim or marker ended")
            self._protect(event, sent_us + CLAIM_MS * 1000)
            sent_us, marker_ms = self._c.now_us(), round(self._c.settings.max_ttl_s * 1000)
            reply = await self._pool.send("SET", event, "done", "PX", marker_ms)
            self.counts["markers" if reply == "OK" else "failed markers"] += 1
            if reply == "OK":
                self._protect(event, sent_us + marker_ms * 1000)
        if isinstance(reply, RedisError) and not str(reply).startswith("NOQUORUM"):
            self._c.problem(f"{event} was refused: {reply}")
        return reply

    def _protect(self, event: str, until_us: int) -> None:
        self.protected_until_us[event] = max(until_us, self.protected_until_us.get(event, 0))

    async def run(self, _: int, restarts: Any) -> None:
        """Each event is delivered twice at once, and again when only its marker can reject it."""
        recent: deque[tuple[int, str]] = deque()
        while not restarts.done():
            self.events.append(event := f"event:{len(self.events)}")
            await asyncio.gather(*(self.deliver(event) for _ in range(DELIVERIES - 1)), asyncio.sleep(0.2))
            recent.append((self._c.now_us() + CLAIM_MS * 1100, event))
            while recent and recent[0][0] < self._c.now_us():
                if await self.deliver(recent.popleft()[1]) is None:
                    self.counts["late rejections"] += 1


async def duplicate_events(c: Any) -> None:
    async with running_agents(c, len(c.nodes)) as agents:
        with closing(Pool(agents)) as pool:
            handlers = Handlers(c, pool)
            await during_restarts(c, agents, HANDLERS, handlers.run)
            await asyncio.sleep(1.1 * CLAIM_MS / 1000)  # a claim that has failed may have taken effect
            for event in handlers.events:
                if event not in handlers.protected_until_us and await handlers.deliver(event) != "OK":
                    c.problem(f"{event} could not be processed after the restarts")
    counts = handlers.counts
    if not counts["failed claims"] or not counts["late rejections"] or counts["failed markers"] > len(handlers.events) / 4:
        c.problem(f"{len(handlers.events)} events had {dict(counts)}")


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
