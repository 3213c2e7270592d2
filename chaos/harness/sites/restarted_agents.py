"""Sentinels promote a replica that lacks the latest locks, while the agents that granted them restart. So neither a server nor an
agent remembers these locks. The judge checks that nobody else gets them before their TTL ends."""

import asyncio
from functools import partial
from typing import Any

from ..agents import agent_killed, agent_terminated
from ..faults import once
from ..operations.lost_locks import rivalry
from .faults import master_crash, planned_failover


async def fail_over(c: Any, failover: Any, restart: Any) -> None:
    (node,) = c.nodes

    async def promote() -> None:
        async with failover(c, [node]):
            node.network.heal()

    async def restart_agents() -> None:
        for agent in c.random.sample(c.workers.agents, len(c.workers.agents)):
            await c.sleep(0.5)
            await once(restart(c, clients=[agent]))

    async with rivalry(c) as take_locks:
        node.network.cut([node.master.name], [server.name for server in node.group if server is not node.master])
        await take_locks()
        await asyncio.gather(promote(), restart_agents())


RESTARTED_AGENT_SCENARIOS = {
    "lost-planned-failover": (
        "SENTINEL FAILOVER to a lagging replica, while each agent gets SIGTERM and restarts",
        partial(fail_over, failover=planned_failover, restart=agent_terminated),
    ),
    "lost-master-crash": (
        "Sentinels replace a crashed master with a lagging replica, while each agent is killed and restarts",
        partial(fail_over, failover=master_crash, restart=agent_killed),
    ),
}
