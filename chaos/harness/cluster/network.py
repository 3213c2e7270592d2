"""The network of a cluster, which can be cut between any two parties.

All clients and servers must use the ports that the cluster announces. So chaos_proxy, which has a port for each client,
cannot tell them apart. These relays know a server by the address that it connects from, and a client by its user name."""

import asyncio
import collections
import re
from typing import cast

from shared.ports import free_port
from shared.redis_cluster import HOST, Server

USER = re.compile(rb"\r\n(listener-\d+)\r\n")


def user_of(listener: int) -> str:
    return f"listener-{listener}"


class Network:
    def __init__(self, servers: list[Server], listeners: int, delay_s: float) -> None:
        """Changes the settings of the servers, which must not run yet. Only clients have a delay."""
        self.delay_s = delay_s
        self.sources = {f"127.0.1.{i + 1}": server.name for i, server in enumerate(servers)}
        self.cuts: set[frozenset[str]] = set()
        self.ends: set["End"] = set()
        self.held: collections.Counter[str] = collections.Counter()  # bytes that met a cut, by who had connected
        self._routes: dict[int, tuple[str, int]] = {}  # the name and own port of the server at each public port
        self._listeners: list[asyncio.AbstractServer] = []
        for source, server in zip(self.sources, servers):
            server.announced_port, server.announced_bus_port = free_port(), free_port()
            server.settings.append(f"bind-source-addr {source}")
            server.settings += [f"user {user_of(listener)} on nopass ~* &* +@all" for listener in range(listeners)]

    async def open(self, server: Server) -> None:
        for public, own in ((server.announced_port, server.port), (server.announced_bus_port, server.bus_port)):
            await self.route(server.name, public, own)

    async def route(self, name: str, public: int, own: int) -> None:
        """Gives a public port to this server, and breaks the connections to the server that had it before."""
        is_new = public not in self._routes
        self._routes[public] = name, own
        for end in list(self.ends):
            if end is end.caller and end.transport.get_extra_info("sockname")[1] == public:
                end.transport.abort()
        if is_new:
            loop = asyncio.get_running_loop()
            self._listeners.append(await loop.create_server(lambda: Caller(self, *self._routes[public]), HOST, public))

    def cut(self, ones: list[str], others: list[str]) -> None:
        """Holds back all bytes between these servers or users, until heal()."""
        self.cuts |= {frozenset((one, other)) for other in others for one in ones}

    def heal(self) -> None:
        self.cuts.clear()
        self.held.clear()
        for end in list(self.ends):
            end.deliver()

    def close(self) -> None:
        for listener in self._listeners:
            listener.close()
        for end in list(self.ends):
            end.transport.abort()


class End(asyncio.Protocol):
    """One socket of a relayed connection. What it reads, the other one writes."""

    transport: asyncio.Transport

    def __init__(self, network: Network, caller: "Caller", other: "End | None") -> None:
        self.network, self.caller, self.other = network, caller, other
        self._due: list[bytes] = []
        self._on_the_way: collections.deque[bytes] = collections.deque()  # empty bytes stand for the end

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self.transport = cast(asyncio.Transport, transport)
        self.network.ends.add(self)

    def data_received(self, data: bytes) -> None:
        self._on_the_way.append(data)
        if self.caller.name.startswith("listener"):
            asyncio.get_running_loop().call_later(self.network.delay_s, self._arrive)
        else:
            self._arrive()

    def connection_lost(self, _: Exception | None) -> None:
        self.data_received(b"")

    def _arrive(self) -> None:
        self._due.append(self._on_the_way.popleft())
        if self.caller.is_cut():
            self.network.held[self.caller.name] += len(self._due[-1])
        self.deliver()

    def deliver(self) -> None:
        if self.other is None or self.caller.is_cut():
            return
        due, self._due = self._due, []
        if not self.other.transport.is_closing():
            self.other.transport.write(b"".join(due))
        if b"" in due:
            self.other.transport.close()
            self.network.ends.discard(self)


class Caller(End):
    """The socket of the party that has connected."""

    def __init__(self, network: Network, called: str, port: int) -> None:
        super().__init__(network, self, None)
        self.name, self._called, self._port = "", called, port

    def is_cut(self) -> bool:
        return frozenset((self.name, self._called)) in self.network.cuts

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        super().connection_made(transport)
        self.name = self.network.sources.get((transport.get_extra_info("peername") or [""])[0], "")
        self._connecting = asyncio.create_task(self._connect())

    async def _connect(self) -> None:
        loop = asyncio.get_running_loop()
        try:
            _, self.other = await loop.create_connection(lambda: End(self.network, self, self), HOST, self._port)
        except OSError:
            self.transport.abort()
            self.network.ends.discard(self)
        self.deliver()

    def data_received(self, data: bytes) -> None:
        if not self.name and (found := USER.search(data)):
            self.name = found[1].decode()
        super().data_received(data)
