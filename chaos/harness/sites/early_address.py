"""The node's address moves to a lagging replica before that is promoted, so an agent's connection survives the promotion. The agent
has failed releases of former owners, whom the replica still shows. The judge checks that the holder keeps its long locks."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack
from typing import Any

from shared.redis_cluster import HOST

from ..agents import agent_stopped
from ..faults import fault
from ..operations.long_locks import expect_still_held, fail_to_release, new_names, start_agents
from ..operations.rollout import Jobs, expect_all
from .node import SiteServer


@fault("address_moves_first", "a master crashes, and its address leads to a replica before that is promoted")
async def address_moves_first(c: Any, f: Any, successor: SiteServer) -> AsyncIterator[None]:
    (node,) = f.nodes
    former = node.master
    for proxy in (node.early, node.late):
        await proxy.tell(f"move {HOST}:{successor.port}")
    former.kill()
    await asyncio.sleep(2)
    yield
    clients = int((await successor.redis.info("clients"))["connected_clients"])
    f.prove(clients > 2, f"{successor.name} had {clients} clients before its promotion")
    await node.promote(successor)
    node.network.heal()
    await node.start_server(former)
    await node.wait_healthy()


async def promote_after_the_address(c: Any) -> None:
    (node,) = c.nodes
    successor, names = node.replicas()[0], new_names(c)
    async with AsyncExitStack() as running:
        slow, quick = await start_agents(c, running)
        former, holder, rival = Jobs(c, [slow], "former"), Jobs(c, [slow], "holder"), Jobs(c, [quick], "rival")
        expect_all(c, await asyncio.gather(*map(former.take, names)), "OK", "requests for a free lock")
        await c.sleep(1)
        node.network.cut([node.master.name], [successor.name])
        await holder.take_over(former)
        async with agent_stopped(c, clients=[slow]):
            async with address_moves_first(c, [node], successor=successor):
                await fail_to_release(c, rival, names, "former")
                await c.sleep(1)
            await c.sleep(2)
        await c.ready()
        await c.last()
        await expect_still_held(c, holder, rival, names)


EARLY_ADDRESS_SCENARIOS = {
    "address-first": ("releases fail on a lagging replica, which is then promoted", promote_after_the_address),
}
