"""Most nodes restart at once and keep their data, while jobs hold long locks through two agents. Half of the jobs end, and
send their release once. The others keep extending. The judge checks that nobody else gets their locks."""

import asyncio
from contextlib import AsyncExitStack
from functools import partial
from typing import Any

from ..agents import Agent
from ..faults import once
from .clients import CORRECT
from .faults import operator
from .rollout import LOCKS, RELEASE, Jobs, expect_all, host_restart

EXTEND = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], ARGV[2]) else return 0 end"


async def restart_together(c: Any, count: int) -> None:
    agents = [Agent(0, CORRECT.cli(c), c.directory) for _ in range(2)]
    idle = [Agent(0, CORRECT.cli(c), c.directory) for _ in range(count)]  # those of the hosts that restart
    ending, working, rival = (Jobs(c, agents, owner) for owner in ("ending", "working", "rival"))
    ended = [f"ended-{count}-{number}" for number in range(LOCKS // 2)]
    extended = [f"extended-{count}-{number}" for number in range(LOCKS // 2)]
    ttl_ms = int(c.settings.max_ttl_s * 1000 * 0.8)

    async def extend() -> None:
        while True:
            await asyncio.gather(*(working.send("EVAL", EXTEND, 1, name, "working", ttl_ms) for name in extended))
            await asyncio.sleep(0.5)

    async with AsyncExitStack() as running:
        for agent in (*agents, *idle):
            await agent.start()
            running.push_async_callback(agent.terminate)
        expect_all(c, [await ending.take(name) for name in ended], "OK", "requests for a free lock")
        expect_all(c, [await working.take(name) for name in extended], "OK", "requests for a free lock")
        watchdog = asyncio.create_task(extend())
        running.callback(watchdog.cancel)
        await c.sleep(1)
        nodes = c.pick(count)
        await asyncio.gather(*(once(host_restart(c, [node], [agent], memory="kept")) for node, agent in zip(nodes, idle)))
        await c.sleep(1)
        ending.stop_relying()
        await asyncio.gather(*(ending.send("EVAL", RELEASE, 1, name, "ending") for name in ended))
        for node in nodes:
            await once(operator(c, [node], args=["probe", node.url(0), "--wait", "2m"]))
        expect_all(c, await asyncio.gather(*map(rival.take, extended)), None, "requests for an extended lock")
        expect_all(c, await asyncio.gather(*map(rival.take, ended)), "OK", "requests for a released lock")
        watchdog.cancel()
        await working.release_all()
        await rival.release_all()
        await c.last()  # the agents may still have keys to remove from slower nodes


SETTLING_AGENT_SCENARIOS = {
    "agents-most-restart": ("two of three nodes restart together and keep their data", partial(restart_together, count=2)),
    "agents-all-restart": ("all three nodes restart together and keep their data", partial(restart_together, count=3)),
}
