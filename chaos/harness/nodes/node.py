"""A node of the deployment: a master, a spare replica that scenarios can attach, and the proxy before both. This class
knows which of the two servers clients reach, and whether they reach it."""
import asyncio

from ..child import Broken
from ..proxy import Proxy
from ..resp import Redis, RedisError
from .replication import RECORD, lacks_replicas

PROBE = "chaos:probe"  # a key of the harness: shows whether a server has lost its data


class Node:
    def __init__(self, number, deployment, proxy_program, listeners, seed):
        self.id, self.label = number, f"node {number + 1}"
        self.servers = [deployment.server(f"node-{number + 1}"), deployment.server(f"replica-{number + 1}")]
        self.master, self.replica = self.servers
        self.proxy = Proxy(proxy_program, self.master.address, listeners, seed * 10 + number)
        self.cut = False
        self.state = None
        self._watch = {}

    async def start(self):
        for server in self.servers:
            server.configure()
            await server.start()
        await asyncio.gather(*(s.wait_up() for s in self.servers))
        await self.proxy.start()

    def url(self, listener: int) -> str:
        return f"redis://127.0.0.1:{self.proxy.ports[listener]}"

    async def keys(self) -> list[str]:
        return list(await self.master.redis.call("KEYS", "lock:*", timeout=10))

    async def tell(self, command, listener=None):
        return await self.proxy.tell(command, listener)

    async def move(self):
        """Lets the node's address lead to its other server. Open connections end, as when an address moves."""
        self.change_places()
        await self.tell(f"move {self.master.address}")
        await self.tell("reset")

    def change_places(self):
        self.master, self.replica = self.replica, self.master

    async def make_new(self):
        """Resets the node to an unused state, whatever earlier tests did to it."""
        self.cut = False
        for server in self.servers:
            await server.redis.call("REPLICAOF", "NO", "ONE")
            await server.redis.call("FLUSHALL")
        self.master, self.replica = self.servers
        await self.tell(f"move {self.master.address}")
        await self.tell("reset")

    async def look(self, guard):
        """Returns the state and the role of the node, as clients see them."""
        server = self.master
        if server.frozen:
            return "stopped", "master"
        if not server.up:
            return "down", "master"
        watch = self._watch.setdefault(server.name, Redis(server.host, server.port))
        try:
            info, marks = await watch.pipeline(["INFO", "everything"], ["MGET", "redlock:guard", "redlock:settling", RECORD],
                                               timeout=2)
        except OSError:
            return "down", "master"
        if isinstance(info, RedisError) or isinstance(marks, RedisError):
            return "down", "master"  # Redis answers with an error while it loads its data
        facts = dict(line.split(":", 1) for line in info.splitlines() if ":" in line)
        role = "master" if facts.get("role") == "master" else "replica"
        if self.cut:
            return "cut", role
        mark, settling, record = marks
        marked = mark is not None and facts["run_id"][:32] in mark and facts["master_replid"][:32] in mark
        evicts = facts["maxmemory"] != "0" and facts["maxmemory_policy"] != "noeviction"
        if guard and (not marked or settling is not None or evicts or lacks_replicas(facts, record)):
            return "settling", role
        return "up", role

    # --- to cause faults, and to check that they took effect --------------------------------------------------

    async def put_probe(self, value):
        await self.master.redis.call("SET", PROBE, value)

    async def probe(self):
        return await self.master.redis.call("GET", PROBE)

    async def attach(self, by=None):
        """Makes the replica follow the master, directly or through `by` (host, port), and waits until it has all data.
        """
        host, port = by or (self.master.host, self.master.port)
        await self.replica.redis.call("REPLICAOF", host, port)
        await self.wait_replica()

    async def wait_replica(self, timeout=15):
        for _ in range(timeout * 20):
            facts = await self.replica.redis.info("replication")
            if facts.get("master_link_status") == "up" and facts.get("master_sync_in_progress") == "0":
                return
            await asyncio.sleep(0.05)
        raise Broken(f"{self.replica.name} did not catch up with {self.master.name}")

    async def wait_replicated(self, value, timeout=15):
        """Waits until the probe key has reached the replica. After the first copy of the data, a master may take a
        moment before it sends new commands."""
        for _ in range(timeout * 20):
            if await self.replica.redis.call("GET", PROBE) == value:
                return
            await asyncio.sleep(0.05)
        raise Broken(f"{self.replica.name} is sent nothing by {self.master.name}")

    async def require_replica(self) -> None:
        await self.attach()
        await self.put_probe("attached")
        await self.wait_replicated("attached")

    async def detach(self):
        await self.replica.redis.call("REPLICAOF", "NO", "ONE")
        await self.replica.redis.call("FLUSHALL")

    async def restart_spare(self) -> None:
        """Starts the server that has been killed again, empty and without a master."""
        self.replica.forget()
        self.replica.configure()
        await self.replica.start()
        await self.replica.wait_up()

    async def hand_over(self):
        """Runs a coordinated FAILOVER to the replica, and then lets the node's address lead to it."""
        await self.demote_master()
        await self.move()

    async def demote_master(self) -> None:
        await self.master.redis.call("FAILOVER")
        for _ in range(200):
            try:
                facts = await self.master.redis.info("replication")
                if facts["role"] == "slave" and facts.get("master_failover_state", "no-failover") == "no-failover":
                    return
            except OSError:
                pass
            await asyncio.sleep(0.05)
        raise Broken(f"{self.label}: FAILOVER did not end")
