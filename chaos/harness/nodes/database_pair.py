"""A PostgreSQL node whose URL lists two hosts, each with a proxy. The second one is dead until a fault starts a server."""

from typing import Any

from shared.ports import free_port

from ..proxy import Proxy
from .database_node import DatabaseNode
from .database_servers import Database


class DatabasePair(DatabaseNode):
    def __init__(self, database: Database, programs: dict[str, Any], settings: Any) -> None:
        super().__init__(database, programs, settings)
        self.spare = Proxy(programs["chaos_proxy"], f"127.0.0.1:{free_port()}", settings.listeners, settings.seed)
        self._hosts = (self.proxy, self.spare)

    async def create(self) -> None:
        await super().create()
        await self.spare.start()

    async def end(self) -> None:
        await self.spare.end()
        await super().end()

    def url(self, listener: int) -> str:
        first, second = (proxy.ports[listener] for proxy in self._hosts)
        hosts = self.database.url(first).replace(f":{first}/", f":{first},127.0.0.1:{second}/")
        return f"{hosts}?target_session_attrs=read-write"

    def switch(self, successor: Database) -> None:
        """Makes the server behind the spare host the node's own."""
        self.database, self.proxy, self.spare = successor, self.spare, self.proxy


async def start_database(kind: str, database: Database, programs: dict[str, Any], settings: Any) -> DatabaseNode:
    node = (DatabasePair if kind.endswith("-pair") else DatabaseNode)(database, programs, settings)
    await node.create()
    return node
