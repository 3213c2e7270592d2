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
from ..resp import Redis

REPLICAS, SENTINELS = 3, 3
MASTER_NAME = "locks"
GRACE_S = 8.0  # the manual's minimum, which covers the usual lag of a layout
TIMEOUT_S = 90  # for Sentinels, which may need several elections


@dataclass(frozen=True)
class Layout:
    min_replicas: int
    replicas: int = REPLICAS
    max_lag_s: int = 3
    down_after_s: int = 3
    by_name: bool = False  # the Sentinels monitor the first master by its hostname
    by_address: bool = False  # there are no Sentinels, and clients know one address (addressed.py)
    replica_proof: bool = True  # only a node with an address can turn it off


class SiteServer(Server):
    """A Redis server or a Sentinel with a public port, but outside any cluster."""

    def __init__(self, directory: Path, is_sentinel: bool) -> None:
        super().__init__("redis-server", directory, [], "")
        self._is_sentinel = is_sentinel
        self.role: list[str] = []  # the settings that make it a replica
        self.redis = Redis(HOST, self.port)

    def server_line(self) -> list[str]:
        self.directory.mkdir(parents=True, exist_ok=True)
        (self.directory / "dump.rdb").unlink(missing_ok=True)  # a replica stores its first copy there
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
        self.group = [SiteServer(directory / f"server-{i + 1}", False) for i in range(layout.replicas + 1)]
        self.sentinels = [SiteServer(directory / f"sentinel-{i + 1}", True) for i in range(SENTINELS)]
        self.network = Network([*self.group, *self.sentinels], settings.listeners, settings.usual_delay_us / 1e6)
        self.master = self.group[0]
        self.state = None

    async def start(self) -> "ReplicatedNode":
        address = f"{'localhost' if self.layout.by_name else HOST} {self.master.announced_port}"
        for server in self.group:
            server.settings += ['save ""', "repl-diskless-sync-delay 0"]
            server.settings += [
                f"min-replicas-to-write {self.layout.min_replicas}",
                f"min-replicas-max-lag {self.layout.max_lag_s}",
            ]
        for sentinel in self.sentinels:
            if self.layout.by_name:
                sentinel.settings += ["sentinel resolve-hostnames yes", "sentinel announce-hostnames yes"]
            sentinel.settings += [
                f"sentinel monitor {MASTER_NAME} {address} {SENTINELS // 2 + 1}",
                f"sentinel down-after-milliseconds {MASTER_NAME} {self.layout.down_after_s * 1000}",
                f"sentinel failover-timeout {MASTER_NAME} 5000",
            ]
        for server in (*self.group, *self.sentinels):
            await self.network.route(server.name, server.announced_port, server.port)
            await self.start_server(server)
        await self.wait_healthy()
        return self

    async def start_server(self, server: SiteServer) -> None:
        """Starts it without data. A server other than the master becomes its replica."""
        is_replica = server in self.group and server is not self.master
        server.role = [f"replicaof {HOST} {self.master.announced_port}"] if is_replica else []
        server.start()
        await asyncio.to_thread(server.wait_up)

    async def end(self) -> None:
        self.network.close()
        for server in (*self.sentinels, *self.group):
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
                known = int(facts["num-slaves"]), int(facts["num-other-sentinels"])
                if facts["flags"] != "master" or known != (self.layout.replicas, SENTINELS - 1):
                    return False
            return bool((await self.master.redis.info("replication")).get("min_slaves_good_slaves") == str(self.layout.replicas))
        except OSError:  # a Sentinel disconnects the clients of a server that it reconfigures
            return False

    def url(self, listener: int) -> str:
        user, hosts = user_of(listener), ",".join(sentinel.address for sentinel in self.sentinels)
        return f"redis+sentinel://{user}:any@{hosts}/{MASTER_NAME}?sentinel_user={user}&sentinel_password=any"

    async def keys(self) -> list[str]:
        return list(await self.master.redis.call("KEYS", "lock:*"))

    async def make_new(self) -> None:
        """Does nothing: each series has new servers."""

    async def tell(self, command: str) -> None:
        """Does nothing: the network has the usual delay from the start."""

    async def look(self, guard: bool) -> tuple[str, str]:
        try:
            facts = await self.master.redis.info("replication")
            mark, settling = await self.master.redis.call("MGET", "redlock:guard", "redlock:settling")
        except OSError:
            return "down", "master"
        if int(facts.get("min_slaves_good_slaves", 0)) < self.layout.min_replicas:
            return "cut", "master"
        return "settling" if guard and (settling or facts["master_replid"][:32] not in (mark or "")) else "up", "master"
