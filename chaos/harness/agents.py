"""Two processes of `redlock agent` between the workers and the nodes, and the faults that hit them."""
import asyncio
from collections.abc import AsyncIterator
from pathlib import Path
from typing import Any

from shared.ports import free_port

from .child import Broken, Program
from .faults import fault
from .resp import Redis

# The agents use the listeners of the workers that faults choose. So what cuts off such a worker cuts off its agent.
LISTENERS = (1, 2)
PASSWORD = "chaos"  # an agent's TCP port needs one if the nodes have a login or are databases


class Agent(Program):
    def __init__(self, listener: int, argv: list[str], directory: Path) -> None:
        self._port, password_file = free_port(), directory / "client-password"
        if not password_file.exists():
            password_file.touch(0o600)
            password_file.write_text(PASSWORD, encoding="ascii")
        self.url = f"redis://:{PASSWORD}@127.0.0.1:{self._port}"
        options = ["--listen", f"127.0.0.1:{self._port}", "--client-password-file", str(password_file)]
        super().__init__(f"a{listener}", listener, [*argv, "agent", *options], directory)

    def connect(self) -> Redis:
        return Redis("127.0.0.1", self._port, PASSWORD)

    async def answers(self) -> bool:
        line = self.connect()
        try:
            return bool(await line.answers())
        finally:
            line.close()

    async def start(self) -> None:
        await super().start()
        for _ in range(300):
            if self.code is not None:
                break
            if await self.answers():
                return
            await asyncio.sleep(0.05)
        raise Broken(f"the agent {self.id} does not answer; it said: {self.said()}")


@fault("agent_killed", "an agent is killed (-9) with the commands under way, and started again")
async def agent_killed(c: Any, f: Any) -> AsyncIterator[None]:
    for agent in f.clients:
        code = await agent.kill()
        f.prove(code == -9, f"{agent.id}: ended by signal {-code}")
    try:
        yield
    finally:
        for agent in f.clients:
            await agent.start()


@fault("agent_terminated", "SIGTERM: an agent exits, and is started again")
async def agent_terminated(c: Any, f: Any) -> AsyncIterator[None]:
    for agent in f.clients:
        await agent.terminate()
        f.prove(agent.code == 0, f"{agent.id}: exited with {agent.code}")
    try:
        yield
    finally:
        for agent in f.clients:
            await agent.start()


@fault("agent_stopped", "SIGSTOP: an agent stands still with the commands under way, and is continued")
async def agent_stopped(c: Any, f: Any) -> AsyncIterator[None]:
    for agent in f.clients:
        agent.freeze()
        state = await agent.wait_state("T")
        f.prove(state == "T", f"{agent.id}: the kernel says state {state}")
    try:
        yield
    finally:
        for agent in f.clients:
            agent.thaw()


def scenario(title: str, occur: Any, count: int, ttls: float, times: int = 1) -> tuple[str, Any]:
    async def body(c: Any) -> None:
        for _ in range(times):
            async with occur(c, clients=c.random.sample(c.workers.agents, count)):
                await c.sleep(ttls * c.settings.ttl_s)
            await c.sleep(0.3 * c.settings.ttl_s)
    return title, body


AGENT_SCENARIOS = {
    "agent-killed": scenario("an agent is killed, and is away for longer than a ttl", agent_killed, 1, 1.5),
    "agents-killed": scenario("both agents are killed and come back at once, three times", agent_killed, 2, 0, times=3),
    "agent-stopped-short": scenario("an agent stands still for a part of a ttl, three times", agent_stopped, 1, 0.3, times=3),
    "agent-stopped-long": scenario("an agent stands still for longer than a ttl", agent_stopped, 1, 1.5),
}
