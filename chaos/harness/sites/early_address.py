"""The node's address moves to a lagging replica before that is promoted, so the agents' connections survive the promotion. The
judge checks that nobody else gets the locks that the replica lacks before their TTL ends."""

import asyncio
from collections.abc import AsyncIterator
from typing import Any

from shared.redis_cluster import HOST

from ..faults import fault
from ..operations.lost_locks import rivalry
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
    successor = node.replicas()[0]
    async with rivalry(c) as take_locks:
        node.network.cut([node.master.name], [successor.name])
        await take_locks()
        async with address_moves_first(c, [node], successor=successor):
            await c.sleep(1)


EARLY_ADDRESS_SCENARIOS = {
    "address-first": ("agents reach a lagging replica, which is then promoted", promote_after_the_address),
}
