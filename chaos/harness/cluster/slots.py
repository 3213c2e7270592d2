"""A Redis Cluster of plain processes, and those of its slots that are the nodes of a series."""

import asyncio
import concurrent.futures
import threading
from collections.abc import Callable
from pathlib import Path
from typing import Any, TypeVar

from shared.processes import Failed
from shared.redis_cluster import HOST, Cluster, Server

from ..child import Broken
from ..resp import Redis, RedisError
from .network import Network, user_of

NODE_TIMEOUT_S = 3
ONLY_TAG = "locks"  # of a series with one slot
T = TypeVar("T")


async def blocking(call: Callable[..., T], *arguments: object) -> T:
    """Makes a call of shared.redis_cluster in a thread, since this loop carries the cluster's traffic. Unlike with
    asyncio.to_thread, a run that is stopped does not wait for the thread."""
    result: concurrent.futures.Future[T] = concurrent.futures.Future()
    result.set_running_or_notify_cancel()

    def work() -> None:
        try:
            result.set_result(call(*arguments))
        except Exception as fault:
            result.set_exception(Broken(f"the cluster: {fault}") if isinstance(fault, (Failed, RedisError)) else fault)

    threading.Thread(target=work, daemon=True).start()
    return await asyncio.wrap_future(result)


class Slot:
    """A node, with the methods of nodes/node.py that every series needs. `master` is its owner in the eyes of the
    majority, as far as the harness knows."""

    servers = ()  # no fault sets the clocks of a cluster

    def __init__(self, number: int, tag: str, master: Server, cluster: Cluster, network: Network, plain: bool) -> None:
        self.id, self.label, self.tag, self.master = number, f"node {number + 1}", tag, master
        self.cluster, self.network, self._plain = cluster, network, plain
        self.state = None
        self.trouble = ""  # the state that a fault has put the master in, until there is a new one
        self._lines = {server: Redis(HOST, server.port) for server in cluster.servers}

    def url(self, listener: int) -> str:
        login = f"{user_of(listener)}:any"
        if self._plain:  # as users of a plain client name a cluster
            return ",".join(f"redis://{login}@{server.address}" for server in self.cluster.servers[:3])
        return self.cluster.url(self.tag, login)

    def key(self, name: str) -> str:
        return f"{{{self.tag}}}{name}"

    async def keys(self) -> list[str]:
        return list(await blocking(self.master.call, "KEYS", self.key("lock:*")))

    async def make_new(self) -> None:
        """Does nothing: each series has a new cluster."""

    async def tell(self, command: str) -> None:
        """Does nothing: the network has the usual delay from the start."""

    async def look(self, guard: bool) -> tuple[str, str]:
        if self.trouble:
            return self.trouble, "master"
        marks = ["MGET", self.key("redlock:guard"), self.key("redlock:settling")]
        try:
            info, found = await self._lines[self.master].pipeline(["INFO", "server"], marks, timeout=2)
        except OSError:
            return "down", "master"
        if isinstance(found, RedisError):
            error, *_, last = str(found).split()
            if error == "MOVED":
                self.master = next(server for server in self.cluster.servers if server.address == last)
            return "down" if error == "CLUSTERDOWN" else "settling", "master"
        run_id = info.partition("run_id:")[2][:16]  # the mark has the slot mixed into the rest
        return "settling" if guard and (run_id not in (found[0] or "") or found[1]) else "up", "master"

    def close(self) -> None:
        for line in self._lines.values():
            line.close()


async def start_slots(count: int, shards: int, plain: bool, node_timeout_s: int, settings: Any, place: Path) -> list[Slot]:
    """Starts `shards` masters, or one for each slot if that is more. Each master has a replica."""
    lines = [f"cluster-node-timeout {node_timeout_s * 1000}", "repl-ping-replica-period 1"]
    lines += ["cluster-require-full-coverage no"] if count > 1 else []
    cluster = Cluster(max(shards, count), replicas=1, settings=lines, place=place)
    network = Network(cluster.servers, settings.listeners, settings.usual_delay_us / 1e6)
    for server in cluster.servers:
        await network.open(server)
        server.start()
    await blocking(cluster.form)
    tags = await blocking(cluster.tags) if count > 1 else [ONLY_TAG]
    return [Slot(i, tag, await blocking(cluster.owner, tag), cluster, network, plain) for i, tag in enumerate(tags)]


def stop_slots(slots: list[Slot]) -> None:
    for slot in slots:
        slot.close()
    slots[0].network.close()
    slots[0].cluster.stop()
