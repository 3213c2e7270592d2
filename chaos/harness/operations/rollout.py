"""Hosts that each run a node and an agent restart, one by one as in the runbook or together. A job keeps extending its locks
through agents, and must not lose them."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack
from functools import partial
from typing import Any

from ..faults import fault, once
from ..faults.memory import start_again
from .faults import operator
from .jobs import locks_kept, running_agents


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


async def probe(c: Any, node: Any) -> None:
    await once(operator(c, [node], args=["probe", node.url(0), "--wait", "2m"]))


async def rolling_restart(c: Any, memory: str, down: int = 0) -> None:
    nodes = c.pick(len(c.nodes))
    async with running_agents(c, len(nodes)) as agents, locks_kept(c, agents), AsyncExitStack() as outage:
        for node in nodes[:down]:
            await outage.enter_async_context(host_restart(c, [node], [agents[node.id]], memory="kept"))
        for node in nodes[down:]:
            await once(host_restart(c, [node], [agents[node.id]], memory=memory))
            await probe(c, node)


async def restart_together(c: Any, count: int) -> None:
    """The job's extensions fail while most nodes settle, but must still take effect. Its own two agents keep running."""
    nodes = c.pick(count)
    async with running_agents(c, count + 2) as agents, locks_kept(c, agents[count:]):
        await c.sleep(1)
        await asyncio.gather(*(once(host_restart(c, [node], [agent], memory="kept")) for node, agent in zip(nodes, agents)))
        for node in nodes:
            await probe(c, node)


ROLLOUT_SCENARIOS = {
    "rollout-kept": ("hosts restart one by one and keep their data", partial(rolling_restart, memory="kept")),
    "rollout-empty": ("hosts restart one by one and lose their data", partial(rolling_restart, memory="empty")),
    "rollout-one-down": ("one host is down while the others restart empty", partial(rolling_restart, memory="empty", down=1)),
    "agents-most-restart": ("two of three nodes restart together and keep their data", partial(restart_together, count=2)),
    "agents-all-restart": ("all three nodes restart together and keep their data", partial(restart_together, count=3)),
}
