"""One node that consists of a master, its replicas and three Sentinels. They are plain processes, and reach each other
only through the relays of cluster/network.py, so that the network can be cut between any of them."""

import asyncio
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from shared.polling import poll_async
from shared.redis_cluster import HOST, Server
from shared.redis_server import RedisServer

from ..child import Broken
from ..cluster.network import Network, user_of
from ..nodes.replication import RECORD, followers, lacks_replicas
from ..resp import Redis, RedisError

REPLICAS, SENTINELS = 3, 3
MASTER_NAME = "locks"
GRACE_S = 8.0  # the manual's minimum
TIMEOUT_S = 90  # for Sentinels, which may need several elections


@dataclass(frozen=True)
class Layout:
    """By default, the servers have Redis's default settings, except that they save no snapshots by themselves."""

    replicas: int = REPLICAS
    spares: int = 0  # servers that only a scenario starts
    min_replicas: int = 0  # min-replicas-to-write
    sync_delay_s: int = 5  # repl-diskless-sync-delay; the manual's Sentinel configuration has 0
    down_after_s: int = 3
    by_name: bool = False  # the Sentinels monitor the first master by its hostname
    by_address: bool = False  # there are no Sentinels, and clients know one address (addressed.py)
    replica_proof: bool = True


class SiteServer(Server):
    """A Redis server or a Sentinel with a public port, but outside any cluster."""

    def __init__(self, directory: Path, is_sentinel: bool) -> None:
        super().__init__("redis-server", directory, [], "")
        self._is_sentinel = is_sentinel
        self.role: list[str] = []  # the settings that make it a replica
        self.snapshot = b""  # for the next start
        self.redis = Redis(HOST, self.port)

    async def take_snapshot(self) -> bytes:
        await self.redis.call("SAVE")
        return (self.directory / "dump.rdb").read_bytes()

    def server_line(self) -> list[str]:
        self.directory.mkdir(parents=True, exist_ok=True)
        (self.directory / "dump.rdb").unlink(missing_ok=True)  # a replica stores its first copy there
        if self.snapshot:
            (self.directory / "dump.rdb").write_bytes(self.snapshot)
        self.snapshot = b""
        announce = "sentinel announce" if self._is_sentinel else "replica-announce"
        lines = [f"bind {HOST}", f"port {self.port}", f'dir "{self.directory}"', *self.settings, *self.role]
        lines += [f"{announce}-ip {HOST}", f"{announce}-port {self.announced_port}"]
        (self.directory / "redis.conf").write_text("\n".join(lines) + "\n", encoding="utf-8")
        return [self._program, str(self.directory / "redis.conf"), *(["--sentinel"] if self._is_sentinel else [])]

    def wait_up(self) -> None:
        RedisServer.wait_up(self)

    async def watched(self) -> dict[str, str]:
        """Returns what this Sentinel knows about the master."""
        facts = await self.redis.call("SENTINEL", "MASTER", MASTER_NAME)
        return dict(zip(facts[::2], facts[1::2]))


class ReplicatedNode:
    """Has the methods of nodes/node.py that every series needs. `master` is the server that most Sentinels name."""

    id, label = 0, "node 1"
    servers = ()  # no fault sets their clocks

    def __init__(self, layout: Layout, settings: Any, place: Path) -> None:
        directory = Path(tempfile.mkdtemp(prefix="sites-", dir=place))
        self.layout = layout
        servers = [SiteServer(directory / f"server-{i + 1}", False) for i in range(1 + layout.replicas + layout.spares)]
        self.group, self.spares = servers[: layout.replicas + 1], servers[layout.replicas + 1 :]
        self.sentinels = [SiteServer(directory / f"sentinel-{i + 1}", True) for i in range(SENTINELS)]
        self.network = Network([*servers, *self.sentinels], settings.listeners, settings.usual_delay_us / 1e6)
        self.master = self.group[0]
        self.state = None

    async def start(self) -> "ReplicatedNode":
        address = f"{'localhost' if self.layout.by_name else HOST} {self.master.announced_port}"
        for server in (*self.group, *self.spares):
            server.settings += ['save ""', f"min-replicas-to-write {self.layout.min_replicas}"]
            server.settings += [f"repl-diskless-sync-delay {self.layout.sync_delay_s}"]
        for sentinel in self.sentinels:
            if self.layout.by_name:
                sentinel.settings += ["sentinel resolve-hostnames yes", "sentinel announce-hostnames yes"]
            sentinel.settings += [
                f"sentinel monitor {MASTER_NAME} {address} {SENTINELS // 2 + 1}",
                f"sentinel down-after-milliseconds {MASTER_NAME} {self.layout.down_after_s * 1000}",
                f"sentinel failover-timeout {MASTER_NAME} 5000",
            ]
        for server in (*self.group, *self.spares, *self.sentinels):
            await self.network.route(server.name, server.announced_port, server.port)
        for server in (*self.group, *self.sentinels):
            await self.start_server(server)
        await self.wait_healthy()
        return self

    def replicas(self) -> list[SiteServer]:
        return [server for server in self.group if server is not self.master]

    async def add_replica(self) -> SiteServer:
        self.group.append(server := self.spares.pop())
        await self.start_server(server)
        return server

    def remove(self, server: SiteServer) -> None:
        server.kill()
        self.group.remove(server)
        self.spares.append(server)

    async def start_server(self, server: SiteServer) -> None:
        """Starts it without data, unless it has a snapshot. A server other than the master becomes its replica."""
        is_replica = server in self.group and server is not self.master
        server.role = [f"replicaof {HOST} {self.master.announced_port}"] if is_replica else []
        server.start()
        await asyncio.to_thread(server.wait_up)

    async def end(self) -> None:
        self.network.close()
        for server in (*self.sentinels, *self.group, *self.spares):
            server.redis.close()
            server.kill()

    async def follow(self, sentinels: list[SiteServer]) -> bool:
        """Updates `master`, unless these Sentinels disagree. Returns whether they agree."""
        ports = {int((await sentinel.watched())["port"]) for sentinel in sentinels}
        if len(ports) == 1:
            (self.master,) = (server for server in self.group if server.announced_port in ports)
        return len(ports) == 1

    async def wait_healthy(self) -> None:
        if not await poll_async(self._is_healthy, TIMEOUT_S, interval=0.2):
            raise Broken(f"the servers and Sentinels of {self.label} did not agree on a master within {TIMEOUT_S} s")

    async def _is_healthy(self) -> bool:
        try:
            if not await self.follow(self.sentinels):
                return False
            for sentinel in self.sentinels:
                facts = await sentinel.watched()
                knows_replicas = int(facts["num-slaves"]) >= len(self.replicas())  # it may also take a backup for one
                if facts["flags"] != "master" or not knows_replicas or int(facts["num-other-sentinels"]) != SENTINELS - 1:
                    return False
            return await self.is_followed_by_all()
        except OSError:  # a Sentinel disconnects the clients of a server that it reconfigures
            return False

    async def is_followed_by_all(self) -> bool:
        links = [(await server.redis.info("replication")).get("master_link_status") for server in self.replicas()]
        return set(links) <= {"up"} and followers(await self.master.redis.info("replication")) == len(links)

    def url(self, listener: int) -> str:
        user, hosts = user_of(listener), ",".join(sentinel.address for sentinel in self.sentinels)
        proof = "" if self.layout.replica_proof else "&replica_proof=off"
        return f"redis+sentinel://{user}:any@{hosts}/{MASTER_NAME}?sentinel_user={user}&sentinel_password=any{proof}"

    async def keys(self) -> list[str]:
        return list(await self.master.redis.call("KEYS", "lock:*"))

    async def make_new(self) -> None:
        """Does nothing: each series has new servers."""

    async def tell(self, command: str) -> None:
        """Does nothing: the network has the usual delay from the start."""

    async def look(self, guard: bool) -> tuple[str, str]:
        try:
            facts = await self.master.redis.info("replication")
            mark, settling, record = await self.master.redis.call("MGET", "redlock:guard", "redlock:settling", RECORD)
        except (OSError, RedisError):  # such as LOADING
            return "down", "master"
        if lacks_replicas(facts, record) or followers(facts) < self.layout.min_replicas:
            return "cut", "master"
        return "settling" if guard and (settling or facts["master_replid"][:32] not in (mark or "")) else "up", "master"
