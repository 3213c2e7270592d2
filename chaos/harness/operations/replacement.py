"""Two of three nodes are replaced, one after the other, while a job extends its locks through an agent. The operator is hasty:
the second replacement begins before the agent has learned of the first. The job may lose its locks, but the judge checks that
nobody else gets them before their TTL ends."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

from ..agents import Agent
from ..faults import once
from ..proxy import Proxy
from .clients import CORRECT
from .faults import operator
from .jobs import locks_kept
from .rollout import probe
from .scenarios import restart_worker

HEAD_START_S = 2


@asynccontextmanager
async def replacing(c: Any, node: Any) -> AsyncIterator[None]:
    """Runs `replace` during the block. Afterwards the workers get the new list, and the old server becomes unreachable."""
    old_proxy, new_proxy = node.proxy, Proxy(c.proxy_program, node.replica.address, c.settings.listeners, c.seed)
    await new_proxy.start()
    args = ["replace", node.url(0), f"redis://127.0.0.1:{new_proxy.ports[0]}"]
    command = asyncio.create_task(once(operator(c, [node], args=args)))
    try:
        yield
    finally:
        await command
    node.proxy = new_proxy
    node.change_places()
    for worker in list(c.workers.running):
        await restart_worker(c, worker)
    await old_proxy.end()
    await node.detach()


async def double_replacement(c: Any) -> None:
    agents = [Agent(0, CORRECT.cli(c), c.directory)]

    async def update_agent() -> None:
        await agents[0].terminate()
        agents[0] = Agent(0, CORRECT.cli(c), c.directory)
        await agents[0].start()

    first, second = c.pick(2)
    await agents[0].start()
    try:
        async with locks_kept(c, agents, may_lose=True):
            async with replacing(c, first):
                pass
            async with replacing(c, second):
                await c.sleep(HEAD_START_S)
                await update_agent()
            await update_agent()
            await probe(c, second)
        await c.last()  # the agent may still have keys to remove from slower nodes
    finally:
        await agents[0].terminate()


REPLACEMENT_SCENARIOS = {"replace-twice": ("two nodes are replaced, and the agent gets each new list late", double_replacement)}
