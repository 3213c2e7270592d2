"""One node that consists of a master and its replicas, without Sentinels. Clients reach it by an address, such as a DNS name,
which leads new connections to the master and leaves open ones where they are."""

from pathlib import Path
from typing import Any

from shared.redis_cluster import HOST

from ..proxy import Proxy
from .node import Layout, ReplicatedNode, SiteServer

LATE_LISTENER = 1


class AddressedNode(ReplicatedNode):
    """The address is two proxies, so that half of the clients can learn of a new master later, as with a DNS cache."""

    def __init__(self, layout: Layout, settings: Any, place: Path, proxy_program: Path) -> None:
        super().__init__(layout, settings, place)
        self.sentinels = []
        self.hung: SiteServer | None = None
        self.early, self.late = (
            Proxy(proxy_program, f"{HOST}:{self.master.port}", settings.listeners, settings.seed) for _ in range(2)
        )

    async def start(self) -> "AddressedNode":
        await super().start()
        await self.early.start()
        await self.late.start()
        return self

    async def end(self) -> None:
        await self.early.end()
        await self.late.end()
        await super().end()

    async def follow(self, sentinels: list[SiteServer]) -> bool:
        """Does nothing: only promote() changes the master."""
        return True

    def url(self, listener: int) -> str:
        proxy = self.late if listener % 2 == LATE_LISTENER else self.early
        return f"redis://{HOST}:{proxy.ports[listener]}{'' if self.layout.replica_proof else '?replica_proof=off'}"

    async def tell(self, command: str) -> None:
        await self.early.tell(command)
        await self.late.tell(command)

    async def look(self, guard: bool) -> tuple[str, str]:
        return ("stopped", "master") if self.master is self.hung else await super().look(guard)

    async def promote(self, successor: SiteServer) -> None:
        """Makes the other replicas follow it. Neither the former master nor the address learns of that."""
        others = [server for server in self.replicas() if server is not successor]
        await successor.redis.call("REPLICAOF", "NO", "ONE")
        self.master = successor
        for server in others:
            await self.attach(server)

    async def attach(self, server: SiteServer) -> None:
        await server.redis.call("REPLICAOF", HOST, self.master.announced_port)

    async def lead_to_master(self, proxy: Proxy) -> None:
        await proxy.tell(f"move {HOST}:{self.master.port}")

    async def move_clients(self, *proxies: Proxy) -> None:
        """Also closes their connections."""
        for proxy in proxies:
            await self.lead_to_master(proxy)
            await proxy.tell("reset")
