"""A replica is promoted, and nobody tells the former master, which some clients still reach.

It keeps accepting writes. If it resumes after a hang, it also takes the acknowledgements in its socket buffers for new ones, and so
reports replicas without any lag."""

import asyncio
import functools
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager
from typing import Any

from shared.polling import poll_async
from shared.redis_cluster import HOST

from ..child import Broken
from ..faults import fault, once
from ..nodes.node import PROBE
from ..operations.clients import Config, duration
from ..operations.holders import holder
from ..operations.leases import Body, with_ttl
from ..operations.line_client import LineClient, line_client
from ..operations.upkeep import RECOVERY_S, expect_grants
from ..resp import Redis
from .addressed import LATE_LISTENER
from .faults import accepts_writes
from .node import SiteServer

HELD_LOCK = "held"  # no worker uses it, so it is free on the former master
ACKNOWLEDGEMENTS_S = 2.5  # replicas send one each second
ARRIVAL_S = 0.3  # for a request to reach the server's socket; less than the node timeout
RESUMED_S = 12  # longer than any proof lasts


@fault("master_hangs", "SIGSTOP: a master with replicas hangs, while their acknowledgements pile up in its sockets")
async def master_hangs(c: Any, f: Any) -> AsyncIterator[None]:
    (node,) = f.nodes
    node.hung = server = node.master
    await c.poller.look()
    server.pause()
    try:
        silent = not await Redis(HOST, server.port).answers()
        f.prove(silent, f"{server.name}: {'no answer' if silent else 'answered'} to a PING within 0.5 s")
        await asyncio.sleep(ACKNOWLEDGEMENTS_S)
        yield
    finally:
        server.resume()
        node.hung = None


@fault("promotion", "a replica is promoted and the others follow it; the former master is not told")
async def promotion(c: Any, f: Any) -> AsyncIterator[None]:
    (node,) = f.nodes
    await node.promote(c.random.choice(node.replicas()))
    writes = await poll_async(lambda: accepts_writes(node.master), RECOVERY_S)
    f.prove(writes, f"{node.master.name} {'accepts' if writes else 'refuses'} writes")
    yield


@fault("former_master_stays", "a former master keeps its role and its connections, while the address moves on")
async def former_master_stays(c: Any, f: Any, former: SiteServer) -> AsyncIterator[None]:
    (node,) = f.nodes
    clients = sum((await node.late.tell("counters"))["connections"])
    await node.lead_to_master(node.early)
    await node.lead_to_master(node.late)
    yield
    writes = await accepts_writes(former)
    f.prove(
        writes == (node.layout.min_replicas == 0) and clients > 0,
        f"{former.name} had {clients} late connections, and {'accepts' if writes else 'refuses'} writes at the end",
    )
    node.network.heal()
    await node.attach(former)
    await node.wait_healthy()


def late_client(c: Any) -> Any:
    return line_client(c, Config(c.nodes[0].url(LATE_LISTENER)))


@asynccontextmanager
async def idle_clients(c: Any) -> AsyncIterator[list[LineClient]]:
    """Behind agents there are none, so that an overlap in the control can only come from an agent."""
    if c.workers.agents:
        yield []
        return
    async with late_client(c) as client:
        if not await poll_async(lambda: client.gets("free"), 1, interval=0.1):
            raise Broken("a client got no free lock, though nothing is wrong yet")
        yield [client]


async def try_as_new_client(c: Any) -> None:
    if not c.workers.agents:
        async with late_client(c) as client:
            await client.gets(HELD_LOCK)


async def hang(c: Any, is_cut: bool) -> None:
    (node,) = c.nodes
    former, ttl = node.master, duration(c.settings.max_ttl_s)
    async with idle_clients(c) as idle, AsyncExitStack() as stack:
        probe = Redis(HOST, former.port)
        stack.callback(probe.close)
        await probe.call("PING")
        await c.last()
        async with master_hangs(c, [node]):
            if is_cut:
                node.network.cut([former.name], [server.name for server in node.replicas()])
            await once(promotion(c, [node]))
            await node.lead_to_master(node.early)
            await c.ready()
            await stack.enter_async_context(holder(c, HELD_LOCK, ("--max-ttl", ttl, "--ttl", ttl), may_lose=False))
            await c.last()
            write = probe.pipeline(["SET", PROBE, former.name])
            waiting = asyncio.gather(write, *(client.gets(HELD_LOCK) for client in idle), try_as_new_client(c))
            await asyncio.sleep(ARRIVAL_S)
        until_us = c.now_us() + (RESUMED_S if is_cut else 2) * 10**6
        if (await waiting)[0] != ["OK"]:
            c.problem(f"{former.name} refused the write that was waiting when it resumed")
        while c.now_us() < until_us:
            await asyncio.gather(*(client.gets(HELD_LOCK) for client in idle), try_as_new_client(c), asyncio.sleep(0.5))

        async with former_master_stays(c, [node], former=former):
            await expect_grants(c, "after the address had moved")
            await stack.aclose()
            for client in idle:
                await expect_released_lock(c, client)


async def expect_released_lock(c: Any, client: LineClient) -> None:
    until_us = c.now_us() + RECOVERY_S * 10**6
    while not await client.gets(HELD_LOCK):
        if c.now_us() > until_us:
            c.problem(f"the idle client did not get the released lock within {RECOVERY_S} s")
            return
        await asyncio.sleep(0.2)


async def abandon(c: Any) -> None:
    (node,) = c.nodes
    former = node.master
    async with AsyncExitStack() as stack, with_ttl(c, 30) as worst_moment:
        await worst_moment()
        await once(promotion(c, [node]))
        await asyncio.sleep(1)
        await stack.enter_async_context(former_master_stays(c, [node], former=former))
        await c.ready()
        await expect_grants(c, "after the quarantine")


FORMER_MASTER_SCENARIOS: dict[str, tuple[str, Body]] = {
    "hung-cut": ("a master hangs, is replaced, and resumes cut off from its replicas", functools.partial(hang, is_cut=True)),
    "hung-uncut": ("a master hangs, is replaced, and resumes without any partition", functools.partial(hang, is_cut=False)),
    "master-abandoned": ("TTL 30 s: the replicas leave a running master, and its address follows a second later", abandon),
}
