"""Replicas that return to a former master, reconnect all the time, or exist only to replace their master."""

import asyncio
import itertools
from collections.abc import AsyncIterator
from typing import Any

from shared.polling import poll_async
from shared.redis_cluster import HOST

from ..child import Broken
from ..faults import fault, once
from ..faults.pause import client_stopped
from ..nodes.replication import RECORD, recorded
from ..operations.clients import duration, redlock
from ..operations.holders import holder
from ..operations.leases import Body
from ..operations.progress import undisturbed
from ..operations.upkeep import RECOVERY_S, expect_grants
from .former_master import HELD_LOCK, RESUMED_S, promotion, try_as_new_client
from .node import TIMEOUT_S, SiteServer

PROOF_S = 10  # the longest time for which a proof counts
LOOP_S = 12


async def syncs(server: SiteServer) -> tuple[int, int]:
    facts = await server.redis.info("stats")
    return int(facts["sync_full"]), int(facts["sync_partial_ok"])


async def wait_for_old_links(c: Any) -> None:
    """Waits until the age of each link shows that it has lasted for a whole quarantine, as it does in production."""
    (node,) = c.nodes
    needed_s = 1.01 * c.settings.max_ttl_s + c.settings.grace_s + PROOF_S + 2
    links = (await node.master.redis.call("CLIENT", "LIST", "TYPE", "replica")).split()
    await asyncio.sleep(max([0, *(needed_s - int(word[4:]) for word in links if word.startswith("age="))]))


async def wait_recorded(node: Any, count: int) -> bool:
    async def is_recorded() -> bool:
        return recorded(await node.master.redis.call("GET", RECORD)) == count

    return await poll_async(is_recorded, RECOVERY_S, interval=0.1)


def held_lock(c: Any, may_lose: bool) -> Any:
    ttl = duration(c.settings.max_ttl_s)
    return holder(c, HELD_LOCK, ("--max-ttl", ttl, "--ttl", ttl), may_lose=may_lose)


async def keep_trying(c: Any, seconds: float) -> None:
    until_us = c.now_us() + seconds * 10**6
    while c.now_us() < until_us:
        await asyncio.gather(try_as_new_client(c), asyncio.sleep(0.5))


# --- a former master gets a replica again


async def replace_master_unseen(c: Any) -> tuple[SiteServer, SiteServer]:
    """No client sees the former master without its replicas, so only its count of links shows that they have left."""
    (node,) = c.nodes
    former = node.master
    await node.tell(f"move {HOST}:{node.replicas()[0].port}")
    await node.tell("reset")
    await once(promotion(c, [node]))
    await node.move_clients(node.early, node.late)
    await c.ready()
    await expect_grants(c, "after the quarantine")
    return former, node.master


async def make_all_follow(c: Any) -> None:
    (node,) = c.nodes
    for server in node.replicas():
        await node.attach(server)
    await node.move_clients(node.early, node.late)
    await node.wait_healthy()
    await c.ready()
    await expect_grants(c, "after all servers had followed one master")


@fault("replica_returns", "a replica restarts from an old snapshot, and resumes replication from the former master")
async def replica_returns(c: Any, f: Any, replica: SiteServer, former: SiteServer, snapshot: bytes) -> AsyncIterator[None]:
    (node,) = f.nodes
    full, partial = await syncs(former)
    replica.kill()
    replica.snapshot, node.master = snapshot, former
    await node.start_server(replica)

    async def has_returned() -> bool:
        return await syncs(former) != (full, partial)

    await poll_async(has_returned, RECOVERY_S)
    now = await syncs(former)
    f.prove(now == (full, partial + 1), f"{former.name} has had {now[0] - full} full and {now[1] - partial} partial syncs since")
    await node.move_clients(node.late)
    yield


async def return_from_snapshot(c: Any) -> None:
    (node,) = c.nodes
    snapshots = {server: await server.take_snapshot() for server in node.replicas()}
    former, successor = await replace_master_unseen(c)
    (replica,) = set(snapshots) - {successor}
    async with held_lock(c, may_lose=True):
        async with replica_returns(c, [node], replica=replica, former=former, snapshot=snapshots[replica]):
            await keep_trying(c, RESUMED_S + c.settings.max_ttl_s)
    await make_all_follow(c)


@fault("replica_alternates", "a replica follows the former and the new master in turn, and each has half of the clients")
async def replica_alternates(c: Any, f: Any, replica: SiteServer, masters: tuple[SiteServer, SiteServer]) -> AsyncIterator[None]:
    (node,) = f.nodes
    before = [sum(await syncs(master)) for master in masters]

    async def is_linked() -> bool:
        return bool((await replica.redis.info("replication")).get("master_link_status") == "up")

    # Each visit would give a proof, and each absence is shorter than a proof lasts.
    for turn, node.master in enumerate(itertools.islice(itertools.cycle(masters), 6)):
        await node.master.redis.call("CONFIG", "SET", "repl-diskless-sync-delay", 0)
        await node.attach(replica)
        await poll_async(is_linked, RECOVERY_S)
        if turn == 0:
            await node.move_clients(node.late)
        await keep_trying(c, c.random.uniform(2, 4))
    links = [sum(await syncs(master)) - count for master, count in zip(masters, before)]
    f.prove(min(links) >= 3, f"the masters have had {links[0]} and {links[1]} new links")
    yield


async def alternate(c: Any) -> None:
    (node,) = c.nodes
    masters = await replace_master_unseen(c)
    (replica,) = set(node.group) - set(masters)
    async with held_lock(c, may_lose=True):
        await once(replica_alternates(c, [node], replica=replica, masters=masters))
    await make_all_follow(c)


# --- a sync loop


@fault("sync_loop", "one replica begins a full synchronization again and again")
async def sync_loop(c: Any, f: Any) -> AsyncIterator[None]:
    (node,) = f.nodes
    replica, (before, _) = c.random.choice(node.replicas()), await syncs(node.master)

    async def loop() -> None:
        while True:
            await replica.redis.pipeline(["REPLICAOF", "NO", "ONE"], ["REPLICAOF", HOST, node.master.announced_port])
            await asyncio.sleep(0.3)

    looping = asyncio.create_task(loop())
    try:
        yield
    finally:
        looping.cancel()
        await asyncio.wait([looping])
    count = (await syncs(node.master))[0] - before
    f.prove(count >= LOOP_S, f"{node.master.name} has begun {count} full synchronizations")
    await node.wait_healthy()


async def loop_with_ages(c: Any) -> None:
    await wait_for_old_links(c)
    async with undisturbed(c), sync_loop(c, c.nodes):
        for _ in range(3):
            await asyncio.sleep(LOOP_S / 3)
            if (result := await redlock(c, "run", "--try", "newcomer", "--", "true")).code != 0:
                c.problem(f"a new client got no lock: {result.summary}")


async def loop_without_ages(c: Any) -> None:
    (node,) = c.nodes
    await node.master.redis.call("ACL", "SETUSER", "default", "-client|list")
    async with sync_loop(c, [node]):
        await asyncio.sleep(LOOP_S)
        async with client_stopped(c, clients=c.workers.running):  # only the client that starts a quarantine logs the reason
            await asyncio.sleep(1)
            result = await redlock(c, "-v", "run", "--wait", "3s", "newcomer", "--", "true")
    if result.code == 0 or "+client|list" not in result.err:
        c.problem(f"a new client was not refused with advice to permit CLIENT LIST: {result.summary}")
    await c.ready()
    await expect_grants(c, "after the loop had ended")
    await node.master.redis.call("ACL", "SETUSER", "default", "+client|list")


# --- a single server is replaced


async def replace_through_replica(c: Any) -> None:
    """Managed services replace a server like this. The new one must need no replica, and no help from an operator."""
    (node,) = c.nodes
    former = node.master
    await node.add_replica()
    await node.wait_healthy()
    if not await wait_recorded(node, 1) and node.layout.replica_proof:
        c.problem("no client has recorded the replica")
    if await former.redis.pipeline(["SET", "chaos:probe", "copied"], ["WAIT", 1, 0], timeout=TIMEOUT_S) != ["OK", 1]:
        raise Broken(f"the replica of {former.name} has not caught up")
    async with promotion(c, [node]):
        await node.move_clients(node.early)
        await c.ready()
        async with held_lock(c, may_lose=False):
            await keep_trying(c, c.settings.max_ttl_s)
            await node.lead_to_master(node.late)
            await expect_grants(c, "after the address had moved")
    node.remove(former)


CHANGING_REPLICA_SCENARIOS: dict[str, tuple[str, Body]] = {
    "old-snapshot": ("a replica returns to the former master from an old snapshot, by a partial sync", return_from_snapshot),
    "alternating-replica": ("a replica follows the former and the new master in turn", alternate),
    "sync-loop": ("one of two replicas is stuck in a sync loop, which costs nothing", loop_with_ages),
    "sync-loop-blind": ("the same without CLIENT LIST: locks stop, and the log names the permission", loop_without_ages),
    "temporary-replica": ("a single server is replaced through a temporary replica, and keeps running", replace_through_replica),
}
