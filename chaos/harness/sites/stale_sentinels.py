"""No majority of the Sentinels names the master: the first one in the URL is stale, and one or both of the others are down."""

import asyncio
import re
from collections.abc import AsyncIterator
from typing import Any

from shared.polling import poll_async
from shared.redis_cluster import HOST

from ..child import Broken
from ..faults import fault
from ..operations.clients import extra_worker, redlock
from ..operations.faults import CONTENDING, MARK
from ..operations.leases import Body
from ..operations.progress import undisturbed
from ..operations.upkeep import expect_grants
from .faults import accepts_writes, restart_sentinel
from .node import MASTER_NAME, TIMEOUT_S, ReplicatedNode, SiteServer
from .scenarios import SENTINEL_POLL_S


async def restart_naming(node: ReplicatedNode, sentinel: SiteServer, server: SiteServer) -> None:
    monitor = rf"(?<=monitor {MASTER_NAME} )\S+ \d+"
    await restart_sentinel(node, sentinel, [re.sub(monitor, f"{HOST} {server.announced_port}", s) for s in sentinel.settings])


async def names(sentinel: SiteServer, server: SiteServer) -> bool:
    return int((await sentinel.watched())["port"]) == server.announced_port


@fault("sentinels_down", "Sentinels other than the first are killed")
async def sentinels_down(c: Any, f: Any, count: int) -> AsyncIterator[None]:
    (node,) = f.nodes
    sentinels = c.random.sample(node.sentinels[1:], count)
    for sentinel in sentinels:
        sentinel.kill()
    yield
    for sentinel in sentinels:
        silent = not await sentinel.redis.answers()
        f.prove(silent, f"{sentinel.name}: {'no answer' if silent else 'answers'}")
        await restart_naming(node, sentinel, node.master)


@fault("sentinel_names_stranger", "the first Sentinel restarts with an outdated address, where an unrelated, empty server runs")
async def sentinel_names_stranger(c: Any, f: Any) -> AsyncIterator[None]:
    (node,) = f.nodes
    first, *others = node.sentinels
    stranger = SiteServer(first.directory.with_name("stranger"), False)
    stranger.settings = ['save ""', *(line for line in node.master.settings if line.startswith("user "))]
    await node.start_server(stranger)
    try:
        node.network.cut([first.name], [sentinel.name for sentinel in others])  # after a failover, they would correct it
        await restart_naming(node, first, stranger)
        yield
        is_named = await names(first, stranger)
        is_reached = bool({"cmdstat_auth", "cmdstat_hello"} & set(await stranger.redis.info("commandstats")))
        f.prove(is_named and is_reached, f"{first.name} names it at the end: {is_named}; clients logged in there: {is_reached}")
        if mark := await stranger.redis.call("GET", MARK):
            c.problem(f"the unrelated server got the mark {mark!r}")
        await restart_naming(node, first, node.master)
    finally:
        node.network.heal()
        stranger.redis.close()
        stranger.kill()
    await node.wait_healthy()


@fault("sentinel_misses_failover", "the master and the first Sentinel are cut off from the other servers, but not from clients")
async def sentinel_misses_failover(c: Any, f: Any) -> AsyncIterator[None]:
    (node,) = f.nodes
    former, (first, *others) = node.master, node.sentinels
    node.network.cut([former.name, first.name], [server.name for server in (*node.group, *others) if server is not former])

    async def has_failed_over() -> bool:
        return await node.follow(others) and node.master is not former

    try:
        if not await poll_async(has_failed_over, TIMEOUT_S, interval=0.2):
            raise Broken(f"the other Sentinels promoted no replica within {TIMEOUT_S} s")
        yield
        is_named, writes = await names(first, former), await accepts_writes(former)
        f.prove(is_named and writes, f"{first.name} names {former.name} at the end: {is_named}; that accepts writes: {writes}")
    finally:
        node.network.heal()
    await node.wait_healthy()


async def lock_during_tie(c: Any) -> None:
    async with sentinels_down(c, c.nodes, count=1), extra_worker(c, *CONTENDING) as new_worker:
        for pause_s in (0, SENTINEL_POLL_S + 1):  # before and after the running clients have seen the tie
            await asyncio.sleep(pause_s)
            if (result := await redlock(c, "run", "--try", "newcomer", "--", "true")).code != 0:
                c.problem(f"a new client got no lock: {result.summary}")
        if "granted" not in new_worker.read():
            c.problem(f"a new worker got no lock: {new_worker}")
        await expect_grants(c, "during the tie")


async def tie_with_stranger(c: Any) -> None:
    async with undisturbed(c), sentinel_names_stranger(c, c.nodes):
        await lock_during_tie(c)


async def tie_with_former_master(c: Any) -> None:
    async with sentinel_misses_failover(c, c.nodes):
        await c.ready()
        await expect_grants(c, "after the quarantine")
        async with undisturbed(c):
            await lock_during_tie(c)


async def leave_stale_sentinel_alone(c: Any) -> None:
    wait_s = SENTINEL_POLL_S + c.settings.max_ttl_s  # a server that got a mark would finish its quarantine meanwhile
    async with sentinel_names_stranger(c, c.nodes), sentinels_down(c, c.nodes, count=2), extra_worker(c, *CONTENDING):
        if (await redlock(c, "run", "--wait", f"{wait_s:.0f}s", "newcomer", "--", "true")).code == 0:
            c.problem("a new client got a lock, though it could only find the unrelated server")
    await expect_grants(c, "after the Sentinels had returned")


STALE_SENTINEL_SCENARIOS: dict[str, tuple[str, Body]] = {
    "tie-stranger": ("one Sentinel is down, and one names an unrelated, empty server", tie_with_stranger),
    "tie-former-master": ("one Sentinel is down, and one names a former master that still runs", tie_with_former_master),
    "lone-stale-sentinel": ("two Sentinels are down, and the third names an unrelated, empty server", leave_stale_sentinel_alone),
}
