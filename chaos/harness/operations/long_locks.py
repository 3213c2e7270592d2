"""Steps that the scenarios for failovers with long locks share."""

import asyncio
from contextlib import AsyncExitStack
from typing import Any

from ..agents import Agent
from .clients import CORRECT
from .rollout import RELEASE, Jobs, expect_all
from .settling_agents import EXTEND

LOCKS = 20
SHORT_TTL_S = 29  # just below the default max_ttl


async def start_agents(c: Any, running: AsyncExitStack) -> list[Agent]:
    agents = [Agent(0, CORRECT.cli(c), c.directory) for _ in range(2)]
    for agent in agents:
        await agent.start()
        running.push_async_callback(agent.terminate)
    return agents


def new_names(c: Any) -> list[str]:
    return [f"job-{c.now_us()}-{number}" for number in range(LOCKS)]


async def fail_to_release(c: Any, sender: Jobs, names: list[str], owner: str) -> None:
    replies = await asyncio.gather(*(sender.send("EVAL", RELEASE, 1, name, owner) for name in names))
    expect_all(c, [str(reply).split()[0] for reply in replies], "NOQUORUM", "releases during the failover")


async def fail_to_extend(c: Any, sender: Jobs, names: list[str], owner: str) -> None:
    replies = await asyncio.gather(*(sender.send("EVAL", EXTEND, 1, name, owner, SHORT_TTL_S * 1000) for name in names))
    expect_all(c, [str(reply).split()[0] for reply in replies], "NOQUORUM", "extensions during the failover")


async def expect_still_held(c: Any, holder: Jobs, rival: Jobs, names: list[str]) -> None:
    expect_all(c, await asyncio.gather(*map(rival.take, names)), None, "requests for a held lock")
    await holder.release_all()
    await rival.release_all()
