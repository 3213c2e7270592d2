"""A slot fails over to a replica that was already disconnected when the agents started, so it lacks all of their long locks. The
judge checks that nobody else gets these locks after the quarantine."""

import asyncio
from contextlib import AsyncExitStack
from functools import partial
from typing import Any

from ..agents import Agent
from ..faults import once
from ..operations.clients import CORRECT
from ..operations.rollout import Jobs, expect_all
from .faults import Parties, cluster_crash, cluster_failover
from .scenarios import on_a_slot, recover
from .slots import Slot, blocking

LOCKS = 20


async def fail_over_to_unseen_replica(fault: Any, restarts: bool, c: Any, slot: Slot) -> None:
    p = await blocking(Parties, slot)
    slot.network.cut([p.old.name], [p.replica.name])
    if restarts:  # it then looks like a master that has restarted, because it has never received any data
        p.replica.kill()
        p.replica.start()
        await blocking(p.replica.wait_up)
    await blocking(p.old.call, "CLIENT", "KILL", "TYPE", "replica")
    agents = [Agent(0, CORRECT.cli(c), c.directory) for _ in range(2)]
    names = [f"job-{c.now_us()}-{number}" for number in range(LOCKS)]
    holder, rival = Jobs(c, agents, "holder"), Jobs(c, agents, "rival")
    async with AsyncExitStack() as running:
        for agent in agents:
            await agent.start()
            running.push_async_callback(agent.terminate)
        expect_all(c, await asyncio.gather(*map(holder.take, names)), "OK", "requests for a free lock")
        if (await blocking(p.old.facts, "INFO", "replication"))["connected_slaves"] != "0":
            c.problem("the agents could see the replica")
        await once(fault(c, [slot]))
        await recover(c)
        expect_all(c, await asyncio.gather(*map(rival.take, names)), None, "requests for a held lock")
        await holder.release_all()
        await rival.release_all()


FORCE = partial(cluster_failover, how="FORCE")
VARIANTS = {
    "crash": ("a master crashes while its replica is disconnected", cluster_crash, False),
    "force": ("CLUSTER FAILOVER FORCE to a disconnected replica", FORCE, False),
    "restart": ("CLUSTER FAILOVER FORCE to a replica that has restarted and not resynchronized", FORCE, True),
}
CLUSTER_LONG_LOCK_SCENARIOS = {
    f"long-locks-{name}": (title, on_a_slot(partial(fail_over_to_unseen_replica, fault, restarts)))
    for name, (title, fault, restarts) in VARIANTS.items()
}
