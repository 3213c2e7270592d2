"""Restarts and failovers of a master that Sentinels watch. Each proof says when the node accepted writes again."""

from collections.abc import AsyncIterator
from typing import Any

from shared.polling import poll_async
from shared.ports import free_port

from ..child import Broken
from ..faults import fault
from ..nodes.node import PROBE
from .node import MASTER_NAME, TIMEOUT_S, ReplicatedNode, SiteServer

CRASH_DOWN_AFTER_S = 1


async def accepts_writes(server: SiteServer) -> bool:
    return bool(await server.redis.pipeline(["SET", PROBE, server.name]) == ["OK"])


async def run_id(server: SiteServer) -> str:
    return str((await server.redis.info("server"))["run_id"])


async def wait_successor(c: Any, f: Any, old_id: str, began_us: int) -> None:
    (node,) = f.nodes

    async def has_successor() -> bool:
        try:
            return await node.follow(node.sentinels) and await run_id(node.master) != old_id and await accepts_writes(node.master)
        except OSError:
            return False

    found = await poll_async(has_successor, TIMEOUT_S, interval=0.1)
    f.prove(
        found, f"{node.master.name} has a new run ID and accepts writes: {found}, after {(c.now_us() - began_us) / 1e6:.1f} s"
    )
    if not found:
        raise Broken(f"{node.label} had no new master within {TIMEOUT_S} s")


async def set_down_after(node: ReplicatedNode, seconds: int) -> None:
    """Leaves out one Sentinel, which then only votes. Three candidates can tie, and the next election is 10 s later."""
    for sentinel in node.sentinels[1:]:
        await sentinel.redis.call("SENTINEL", "SET", MASTER_NAME, "down-after-milliseconds", seconds * 1000)


@fault("planned_failover", "SENTINEL FAILOVER: a replica is promoted while its master runs")
async def planned_failover(c: Any, f: Any) -> AsyncIterator[None]:
    (node,) = f.nodes
    old_id, began_us = await run_id(node.master), c.now_us()
    await c.random.choice(node.sentinels).redis.call("SENTINEL", "FAILOVER", MASTER_NAME)
    await wait_successor(c, f, old_id, began_us)
    yield
    await node.wait_healthy()


@fault("master_restart", "a master with replicas is killed, and restarts empty before the Sentinels replace it")
async def master_restart(c: Any, f: Any) -> AsyncIterator[None]:
    (node,) = f.nodes
    old_id, began_us = await run_id(node.master), c.now_us()
    node.master.kill()
    yield
    await node.start_server(node.master)
    await wait_successor(c, f, old_id, began_us)
    await node.wait_healthy()


@fault("master_crash", "a master is killed, the Sentinels replace it, and it returns as a replica")
async def master_crash(c: Any, f: Any, down_after_s: int = CRASH_DOWN_AFTER_S) -> AsyncIterator[None]:
    (node,) = f.nodes
    old, old_id, began_us = node.master, await run_id(node.master), c.now_us()
    old.kill()
    await set_down_after(node, down_after_s)

    async def has_promoted() -> bool:
        return "master" in [(await replica.redis.info("replication"))["role"] for replica in node.replicas()]

    # On a busy machine, the Sentinels would take the successor for dead too, before they have connected to it.
    await poll_async(has_promoted, TIMEOUT_S, interval=0.1)
    await set_down_after(node, node.layout.down_after_s)
    await wait_successor(c, f, old_id, began_us)
    yield
    await node.start_server(old)
    await node.wait_healthy()


async def restart_sentinel(node: ReplicatedNode, sentinel: SiteServer, settings: list[str]) -> None:
    sentinel.kill()
    sentinel.settings = settings
    await node.start_server(sentinel)


@fault("sentinel_stale", "the first Sentinel restarts with an outdated configuration, and names a dead address")
async def sentinel_stale(c: Any, f: Any) -> AsyncIterator[None]:
    (node,) = f.nodes
    first, live, dead = node.sentinels[0], node.master.announced_port, free_port()
    correct = first.settings
    await restart_sentinel(node, first, [line.replace(f" {live} ", f" {dead} ") for line in correct])
    yield
    named = [int((await sentinel.watched())["port"]) for sentinel in node.sentinels]
    f.prove(named == [dead, live, live], f"at the end, the Sentinels name the ports {named}, and the master has {live}")
    await restart_sentinel(node, first, correct)
    await node.wait_healthy()
