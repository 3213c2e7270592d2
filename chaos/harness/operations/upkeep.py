"""Routine events that lose no data, on a deployment of one node. Running clients must recover without help."""

import asyncio
from typing import Any

from ..faults import once
from ..faults.failover import failover_keeping_connections
from ..faults.pause import clock_back, clock_forward, clock_slow
from ..sites.faults import sentinel_stale
from .clients import Outcomes, eventually, hold_until_expiry, redlock
from .holders import worker_events
from .leases import Body, with_ttl
from .progress import undisturbed

RECOVERY_S = 15


async def expect_grants(c: Any, when: str) -> None:
    outcomes = [Outcomes(worker) for worker in c.workers.running]
    if not await eventually(lambda: all("granted" in worker.read() for worker in outcomes), RECOVERY_S):
        c.problem(f"not every worker got a lock within {RECOVERY_S} s {when}: {'; '.join(map(str, outcomes))}")


async def demote_master(c: Any) -> None:
    (node,) = c.nodes
    async with with_ttl(c, 30) as worst_moment:
        await worst_moment()
        await once(failover_keeping_connections(c, [node], lag_s=1))
        await c.ready()
        await expect_grants(c, "after the quarantine")
    await node.tell("reset")
    await expect_grants(c, "after the connections were closed")


async def set_clock_back(c: Any) -> None:
    (node,) = c.nodes
    began_us = c.now_us()
    async with undisturbed(c):
        for _ in range(2):  # 460 ms in total, of the 500 ms that the default max_ttl allows
            await once(clock_back(c, [node], by_s=[0.2]))
            async with clock_slow(c, [node], rate=0.03):
                await asyncio.sleep(1)
        await asyncio.sleep(c.settings.max_ttl_s / 3)  # the leader extends its lease
    if lost := [event["w"] for event in worker_events(c, "lost") if event["t"] > began_us]:
        c.problem(f"workers lost their leases: {lost}")
    await c.ready()

    await hold_until_expiry(c)  # its key expires early when the clock returns
    await once(clock_back(c, [node], by_s=[5]))
    if not await eventually(lambda: node.state[0] == "settling", RECOVERY_S):
        c.problem(f"{node.label} kept voting after its clock was set back by 5 s")
    await once(clock_forward(c, [node], by_s=[-c.clock_of(node) / 1e6]))
    await c.ready()
    await expect_grants(c, "after the quarantine")


async def mislead_sentinel(c: Any) -> None:
    (node,) = c.nodes
    async with undisturbed(c), sentinel_stale(c, [node]):
        for pause_s in (0, node.layout.down_after_s + 2):  # before and after the Sentinel considers its master down
            await asyncio.sleep(pause_s)
            if (result := await redlock(c, "run", "--try", "newcomer", "--", "true")).code != 0:
                c.problem(f"a new client got no lock: {result.summary}")
        await expect_grants(c, "while a Sentinel was stale")


UPKEEP_SCENARIOS: dict[str, tuple[str, Body]] = {
    "master-demoted": ("TTL 30 s: FAILOVER behind an address that keeps its connections open", demote_master),
    "clock-corrected": ("the only node's clock is set back a little, then by 5 s, and returns", set_clock_back),
    "sentinel-stale": ("the first Sentinel in the URL names a dead address", mislead_sentinel),
}
