"""Steps that the scenarios for failovers with long locks share."""

import asyncio
from contextlib import AsyncExitStack
from typing import Any

from ..agents import Agent
from .clients import CORRECT
from .rollout import RELEASE, Jobs, expect_all

LOCKS = 20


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
