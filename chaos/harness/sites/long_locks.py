"""SENTINEL FAILOVER while jobs take and release long locks through two agents. The former master keeps granting them for about a
second after its replica was promoted. The judge checks that nobody else gets these locks after the quarantine."""

import asyncio
from contextlib import AsyncExitStack
from typing import Any

from shared.polling import poll_async

from ..agents import Agent
from ..faults import once
from ..operations.long_locks import start_agents
from ..operations.rollout import RELEASE, Jobs, expect_all
from .faults import planned_failover
from .node import TIMEOUT_S, SiteServer

PAUSE_S = 0.02
LOOPS = 4  # so that many steps fit into the former master's last second


async def has_master(servers: list[SiteServer]) -> bool:
    try:
        return "master" in [(await server.redis.info("replication"))["role"] for server in servers]
    except OSError:  # a Sentinel disconnects the clients of a server that it promotes
        return False


class LongJobs:
    """In each step, a passing job takes a lock and releases it. In every second step, a holder then takes and keeps it."""

    def __init__(self, c: Any, agents: list[Agent]) -> None:
        self.passing, self.holder = Jobs(c, agents, "passing"), Jobs(c, agents, "holder")
        self.names: list[str] = []
        self.held: list[str] = []
        self.released: list[str] = []

    async def work(self) -> None:
        while True:
            number = len(self.names)
            self.names.append(name := f"job-{number}")
            await asyncio.sleep(PAUSE_S)
            if await self.passing.send("SET", name, "passing", "NX", "EX", 600) != "OK":
                continue
            if await self.passing.send("EVAL", RELEASE, 1, name, "passing") != 1:
                continue
            if number % 2 == 0:
                self.released.append(name)
            elif await self.holder.take(name) == "OK":
                self.held.append(name)


async def fail_over_with_long_locks(c: Any) -> None:
    (node,) = c.nodes
    replicas = [server for server in node.group if server is not node.master]
    async with AsyncExitStack() as running:
        agents = await start_agents(c, running)
        jobs, rival = LongJobs(c, agents), Jobs(c, agents, "rival")
        work = asyncio.gather(*(jobs.work() for _ in range(LOOPS)))
        running.callback(work.cancel)
        await c.sleep(1)
        failover = asyncio.create_task(once(planned_failover(c, [node])))
        await poll_async(lambda: has_master(replicas), TIMEOUT_S, interval=PAUSE_S)
        replicated = len(jobs.held) + LOOPS
        await asyncio.sleep(3)
        work.cancel()
        await asyncio.gather(work, return_exceptions=True)
        if len(jobs.held) <= replicated:
            c.problem("the former master granted no lock after the promotion")
        await failover
        await c.ready()
        await c.last()
        expect_all(c, await asyncio.gather(*map(rival.take, jobs.held)), None, "requests for a held lock")
        expect_all(c, await asyncio.gather(*map(rival.take, jobs.released)), "OK", "requests for a released lock")
        await jobs.holder.release_all()
        await rival.release_all()
        for name in jobs.names:  # a command that has failed may have taken effect
            await rival.send("DEL", name)


LONG_LOCK_SCENARIOS = {
    "long-locks-failover": ("SENTINEL FAILOVER while agents grant and release long locks", fail_over_with_long_locks),
}
