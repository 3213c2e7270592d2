"""The runbook's rolling restart, on hosts that each run a node and an agent. Jobs hold long locks through these agents, and
send no command until the rollout is over. The judge checks that nobody else gets their locks."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, closing
from functools import partial
from typing import Any

from ..agents import Agent
from ..faults import fault, once
from ..faults.memory import start_again
from ..resp import Redis
from .clients import CORRECT, Claims
from .faults import operator

LOCKS = 60
TTL_S = 600
CONTENDED_LOCKS = 10
RIVAL_MS = 500
RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end"
TRANSFER = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('set', KEYS[1], ARGV[2], 'EX', ARGV[3]) end"


@fault("host_restart", "a host's agent and node are stopped and started again")
async def host_restart(c: Any, f: Any, memory: str) -> AsyncIterator[None]:
    (node,), (agent,) = f.nodes, f.clients
    await node.put_probe("kept")
    before = await node.master.run_id()
    await agent.terminate()
    await node.master.kill()
    try:
        yield
    finally:
        await start_again(node, memory)
        await agent.start()
    after, found = await node.master.run_id(), await node.probe() or "empty"
    f.prove(before != after and found == memory, f"{node.label}: run_id {before[:6]} -> {after[:6]}, data: {found}")


class Jobs:
    """The locks of one owner. Each command goes to a random agent."""

    def __init__(self, c: Any, agents: list[Agent], owner: str) -> None:
        self._c, self._agents, self._owner = c, agents, owner
        self._claims = Claims(c, 1.02 * TTL_S)  # the judge deducts the drift, but an agent promises the whole TTL
        self._held: dict[str, int] = {}

    async def send(self, *command: object) -> object:
        with closing(Redis("127.0.0.1", self._c.random.choice(self._agents).port)) as agent:
            return (await agent.pipeline(command))[0]

    async def take(self, name: str) -> object:
        return await self._claim(name, "SET", name, self._owner, "NX", "EX", TTL_S)

    async def take_over(self, former: "Jobs") -> None:
        """Replaces the owner of each of its locks, without releasing them in between."""
        former.stop_relying()
        transfers = (self._claim(name, "EVAL", TRANSFER, 1, name, former._owner, self._owner, TTL_S) for name in former._held)
        expect_all(self._c, await asyncio.gather(*transfers), "OK", "transfers")

    async def _claim(self, name: str, *command: object) -> object:
        sent_us = self._c.now_us()
        reply = await self.send(*command)
        if reply == "OK":
            self._held[name] = self._claims.grant(name, sent_us + TTL_S * 1_000_000)
        return reply

    def stop_relying(self) -> None:
        for claim in self._held.values():
            self._claims.release(claim)
        self._claims.close()

    async def release_all(self) -> None:
        self.stop_relying()
        replies = await asyncio.gather(*(self.send("EVAL", RELEASE, 1, name, self._owner) for name in self._held))
        expect_all(self._c, replies, 1, f"releases by the {self._owner}")


def expect_all(c: Any, replies: list[object], expected: object, what: str) -> None:
    if others := [reply for reply in replies if reply != expected]:
        c.problem(f"{len(others)} of {len(replies)} {what} did not return {expected!r}; the first returned {others[0]!r}")


async def rolling_restart(c: Any, memory: str, down: int = 0) -> None:
    agents = [Agent(node.id, CORRECT.cli(c), c.directory) for node in c.nodes]
    names = [f"job-{memory}-{down}-{number}" for number in range(LOCKS)]
    holder, rival = Jobs(c, agents, "holder"), Jobs(c, agents, "rival")
    async with AsyncExitStack() as running:
        for agent in agents:
            await agent.start()
            running.push_async_callback(agent.terminate)
        # One after the other, so that a restart meets the locks in different phases of their renewal.
        expect_all(c, [await holder.take(name) for name in names], "OK", "requests for a free lock")
        nodes = c.pick(len(c.nodes))
        async with AsyncExitStack() as outage:
            for node in nodes[:down]:
                await outage.enter_async_context(host_restart(c, [node], [agents[node.id]], memory="kept"))
            for node in nodes[down:]:
                await once(host_restart(c, [node], [agents[node.id]], memory=memory))
                await once(operator(c, [node], args=["probe", node.url(0), "--wait", "2m"]))
        expect_all(c, await asyncio.gather(*map(rival.take, names)), None, "requests for a held lock")
        await holder.release_all()
        await rival.release_all()
        await c.last()  # the agents may still have keys to remove from slower nodes


async def restart_after_contention(c: Any) -> None:
    """A rival's failed attempts still occupy a minority when a host's agent grants the locks. That host restarts at once."""
    nodes = c.pick(len(c.nodes))
    first, occupied = nodes[0], nodes[len(nodes) // 2 + 1 :]
    agent = Agent(first.id, CORRECT.cli(c), c.directory)
    names = [f"job-contended-{number}" for number in range(CONTENDED_LOCKS)]
    holder, rival = Jobs(c, [agent], "holder"), Jobs(c, [agent], "rival")
    await agent.start()
    try:
        for node in occupied:
            await node.master.redis.pipeline(*(("SET", f"lock:{name}", "0123" * 8, "PX", RIVAL_MS) for name in names))
        expect_all(c, await asyncio.gather(*map(holder.take, names)), "OK", "requests for a contended lock")
        await once(host_restart(c, [first], [agent], memory="empty"))
        await once(operator(c, [first], args=["probe", first.url(0), "--wait", "2m"]))
        expect_all(c, await asyncio.gather(*map(rival.take, names)), None, "requests for a held lock")
        await holder.release_all()
        await rival.release_all()
        await c.last()  # the agent may still have keys to remove from slower nodes
    finally:
        await agent.terminate()


ROLLOUT_SCENARIOS = {
    "rollout-contended": ("a host restarts empty just after its agent has granted contended locks", restart_after_contention),
    "rollout-kept": ("hosts restart one by one and keep their data", partial(rolling_restart, memory="kept")),
    "rollout-empty": ("hosts restart one by one and lose their data", partial(rolling_restart, memory="empty")),
    "rollout-one-down": ("one host is down while the others restart empty", partial(rolling_restart, memory="empty", down=1)),
}
