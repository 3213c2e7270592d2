"""Two sites lose contact. The east has the master, one Sentinel and half of the workers. The west has the other workers
and two Sentinels, which promote a replica there. The scenarios differ in how the replicas are distributed."""

import asyncio
import functools
from collections.abc import AsyncIterator
from typing import Any

from shared.polling import poll_async

from ..child import Broken
from ..cluster.network import user_of
from ..faults import fault
from .faults import accepts_writes
from .node import REPLICAS, TIMEOUT_S

SENTINEL_POLL_S = 5  # clients ask the Sentinels for the master this often


@fault("site_split", "two sites lose contact; the Sentinels of one promote a replica while the other keeps the old master")
async def site_split(c: Any, f: Any, east_replicas: int) -> AsyncIterator[None]:
    (node,) = f.nodes
    old = node.master
    replicas = c.random.sample([server for server in node.group if server is not old], REPLICAS)
    east, west = [old, *replicas[:east_replicas], node.sentinels[0]], [*replicas[east_replicas:], *node.sentinels[1:]]
    users = [user_of(worker.listener) for worker in c.workers.running]
    node.network.cut([server.name for server in east] + users[::2], [server.name for server in west] + users[1::2])

    async def has_failed_over() -> bool:
        return await node.follow(node.sentinels[1:]) and node.master in west

    try:
        if not await poll_async(has_failed_over, TIMEOUT_S, interval=0.2):
            raise Broken(f"the Sentinels in the west promoted no replica within {TIMEOUT_S} s")
        yield
        for site, master, followers in (("east", old, east_replicas), ("west", node.master, REPLICAS - 1 - east_replicas)):
            role, writes = (await master.redis.info("replication"))["role"], await accepts_writes(master)
            f.prove(
                role == "master" and writes,
                f"{master.name} in the {site} is a {role} with {followers} of the replicas, "
                f"and {'accepts' if writes else 'refuses'} writes",
            )
    finally:
        node.network.heal()
    await node.wait_healthy()


async def expect_grants(c: Any, when: str) -> None:
    before = c.grants()
    if not await poll_async(lambda: c.grants() > before, 20, interval=0.1):
        c.problem(f"no lock was granted within 20 s {when}")


async def split(c: Any, east_replicas: int) -> None:
    (node,) = c.nodes
    await node.wait_healthy()
    async with site_split(c, [node], east_replicas=east_replicas):
        # By then the workers in the west have found their master, and it has finished settling if it can.
        await asyncio.sleep(SENTINEL_POLL_S + c.settings.grace_s + c.settings.max_ttl_s)
        await c.sleep(3 * c.settings.fault_s)
        if 2 * max(east_replicas, REPLICAS - 1 - east_replicas) >= REPLICAS:
            await expect_grants(c, "on the site that has enough replicas")
    await c.ready()
    await expect_grants(c, "after the sites were reconnected")


SITE_SCENARIOS = {
    name: (f"two sites lose contact, and {title}", functools.partial(split, east_replicas=count))
    for name, title, count in (
        ("sites-master-alone", "the master is cut off from all its replicas", 0),
        ("sites-even", "each has a master with one replica", 1),
        ("sites-replica-alone", "the promoted replica is alone", 2),
    )
}
