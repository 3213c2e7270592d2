"""A database as the only node of a series, with a proxy before it. It has the methods of node.py that the runner and the
faults of the network use."""

import asyncio
import json
import time
from typing import Any

from ..child import spawn
from .database_servers import Database
from ..proxy import Proxy


class DatabaseNode:
    id, label = 0, "the database"
    servers: list[Any] = []  # whose clocks can be set

    def __init__(self, database: Database, programs: dict[str, Any], settings: Any) -> None:
        self.database: Any = database
        self.proxy = Proxy(programs["chaos_proxy"], f"127.0.0.1:{database.port}", settings.listeners, settings.seed)
        self.cut = False
        self.state: tuple[str, str] | None = None
        self._redlock = [programs["redlock"], "--max-ttl", f"{round(settings.max_ttl_s * 1000)}ms", "--deployment", "chaos"]

    async def create(self) -> None:
        await self.database.create()
        await self.proxy.start()

    async def end(self) -> None:
        await self.proxy.end()
        await self.database.end()

    def url(self, listener: int) -> str:
        return str(self.database.url(self.proxy.ports[listener]))

    async def tell(self, command: str, listener: int | None = None) -> Any:
        return await self.proxy.tell(command, listener)

    async def make_new(self) -> None:
        """It is new."""

    async def move(self, other: Database) -> None:
        """Lets the node's address lead to another server."""
        self.database = other
        await self.tell(f"move 127.0.0.1:{other.port}")
        await self.tell("reset")

    async def keys(self) -> list[str]:
        held = f"SELECT name FROM redlock_locks WHERE owner IS NOT NULL AND expires > {time.time_ns() // 10**6}"
        return [name for name in (await self.database.sql(held)).split() if name != "redlock:guard"]

    async def versions(self) -> int:
        """Returns a number that grows with each change of a lock."""
        return sum(map(int, (await self.database.sql("SELECT version FROM redlock_locks WHERE fence > 1e15")).split()))

    async def look(self, guard: bool) -> tuple[str, str]:
        await asyncio.sleep(0.15)  # each look starts a process
        argv = [*self._redlock, "--nodes", self.database.url(self.database.port), *([] if guard else ["--no-guard"])]
        process = await spawn([*argv, "--json", "status"], stdout=asyncio.subprocess.PIPE, stderr=asyncio.subprocess.DEVNULL)
        state = json.loads((await process.communicate())[0])["nodes"][0]["state"]
        if state in ("unreachable", "refused", "replica"):
            return "down", "master"
        return "cut" if self.cut else "up" if state in ("ready", "off") else "settling", "master"
