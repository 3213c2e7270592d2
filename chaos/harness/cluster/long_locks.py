"""A slot fails over to a disconnected replica, which lacks the latest changes of long locks. The judge checks that nobody else gets
these locks after the quarantine."""

import asyncio
from contextlib import AsyncExitStack
from functools import partial
from typing import Any

from ..agents import agent_stopped
from ..faults import once
from ..operations.long_locks import SHORT_TTL_S, expect_still_held, fail_to_extend, fail_to_release, new_names, start_agents
from ..operations.rollout import RELEASE, Jobs, expect_all
from .faults import Parties, cluster_crash, cluster_failover
from .scenarios import on_a_slot, recover
from .slots import Slot, blocking

FORCE = partial(cluster_failover, how="FORCE")


async def disconnect_replica(slot: Slot, p: Parties, restarts: bool) -> None:
    slot.network.cut([p.old.name], [p.replica.name])
    if restarts:  # it then looks like a master that has restarted, because it has never received any data
        p.replica.kill()
        p.replica.start()
        await blocking(p.replica.wait_up)
    await blocking(p.old.call, "CLIENT", "KILL", "TYPE", "replica")


async def fail_over_to_unseen_replica(fault: Any, restarts: bool, c: Any, slot: Slot) -> None:
    p = await blocking(Parties, slot)
    await disconnect_replica(slot, p, restarts)
    names = new_names(c)
    async with AsyncExitStack() as running:
        agents = await start_agents(c, running)
        holder, rival = Jobs(c, agents, "holder"), Jobs(c, agents, "rival")
        expect_all(c, await asyncio.gather(*map(holder.take, names)), "OK", "requests for a free lock")
        if (await blocking(p.old.facts, "INFO", "replication"))["connected_slaves"] != "0":
            c.problem("the agents could see the replica")
        await once(fault(c, [slot]))
        await recover(c)
        await expect_still_held(c, holder, rival, names)


async def release_outdated_locks(c: Any, slot: Slot) -> None:
    """The successor still shows the former owner, whose locks are released before the holder's agent has replayed anything."""
    p = await blocking(Parties, slot)
    names = new_names(c)
    async with AsyncExitStack() as running:
        slow, quick = await start_agents(c, running)
        former, holder, rival = Jobs(c, [slow], "former"), Jobs(c, [slow], "holder"), Jobs(c, [quick], "rival")
        expect_all(c, await asyncio.gather(*map(former.take, names)), "OK", "requests for a free lock")
        await c.sleep(1)
        await blocking(p.replica.save)
        await disconnect_replica(slot, p, restarts=True)
        await holder.take_over(former)
        async with agent_stopped(c, clients=[slow]):
            await once(FORCE(c, [slot]))
            await c.sleep(3)
            await fail_to_release(c, rival, names, "former")
            await c.sleep(2)
        await recover(c)
        await expect_still_held(c, holder, rival, names)


async def extend_released_locks(c: Any, slot: Slot) -> None:
    """The successor still shows the former owner's short locks. Its extensions would keep them for longer than replays are sent."""
    p = await blocking(Parties, slot)
    names = new_names(c)
    async with AsyncExitStack() as running:
        agents = await start_agents(c, running)
        former, holder, rival = (Jobs(c, agents, owner) for owner in ("former", "holder", "rival"))
        takes = (former.send("SET", name, "former", "NX", "EX", SHORT_TTL_S) for name in names)
        expect_all(c, await asyncio.gather(*takes), "OK", "requests for a free lock")
        await c.sleep(1)
        await disconnect_replica(slot, p, restarts=False)
        releases = (former.send("EVAL", RELEASE, 1, name, "former") for name in names)
        expect_all(c, await asyncio.gather(*releases), 1, "releases by the former owner")
        expect_all(c, await asyncio.gather(*map(holder.take, names)), "OK", "requests for a released lock")
        await once(FORCE(c, [slot]))
        await c.sleep(7)
        await fail_to_extend(c, former, names, "former")
        await recover(c)
        await expect_still_held(c, holder, rival, names)


VARIANTS = {
    "crash": ("a master crashes while its replica is disconnected", cluster_crash, False),
    "force": ("CLUSTER FAILOVER FORCE to a disconnected replica", FORCE, False),
    "restart": ("CLUSTER FAILOVER FORCE to a replica that has restarted and not resynchronized", FORCE, True),
}
CLUSTER_LONG_LOCK_SCENARIOS = {
    f"long-locks-{name}": (title, on_a_slot(partial(fail_over_to_unseen_replica, fault, restarts)))
    for name, (title, fault, restarts) in VARIANTS.items()
} | {
    "long-locks-outdated": (
        "releases fail on a restarted and promoted replica that shows former owners",
        on_a_slot(release_outdated_locks),
    ),
    "long-locks-extended": (
        "extensions fail on a promoted replica that shows released locks",
        on_a_slot(extend_released_locks),
    ),
}
