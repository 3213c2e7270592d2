"""Three `redlock run --campaign` compete through faults. Their commands ignore SIGTERM, and hold a file lock as a witness."""

import asyncio
from contextlib import AsyncExitStack
from typing import Any

from ..child import Broken, Program
from ..faults.memory import kill_restart_empty
from .clients import CORRECT, eventually

TERM = """trap '' TERM; exec 9>>"$1"; flock -n 9 && alone=yes || alone=no; echo $0 $REDLOCK_FENCE $alone >&9; cat"""


async def campaign(c: Any) -> None:
    log = c.directory / f"terms{c.workers.next_number()}.txt"
    log.touch()
    hosts: dict[str, Program] = {}

    def terms() -> list[list[str]]:
        return [line.split() for line in log.read_text().splitlines()]

    async def leader_after(count: int) -> Program:
        if not await eventually(lambda: len(terms()) > count, 60):
            raise Broken(f"no leader was elected; the candidates said: {[host.said() for host in hosts.values()]}")
        return hosts[terms()[-1][0]]

    async def crash(host: Program) -> None:
        if host.code is None:
            await host.kill()

    async with AsyncExitStack() as stack:
        for _ in range(3):
            name = f"candidate{c.workers.next_number()}"
            argv = [*CORRECT.cli(c), "run", "--campaign", "--fence", "elected", "--", "sh", "-c", TERM, name, str(log)]
            hosts[name] = Program(name, 0, argv, c.directory)
            await hosts[name].start()
            stack.push_async_callback(crash, hosts[name])
        frozen = await leader_after(0)
        frozen.freeze()
        await leader_after(1)
        frozen.thaw()
        async with kill_restart_empty(c, c.nodes):
            await asyncio.sleep(c.settings.max_ttl_s)
            count = len(terms())
        for _ in hosts:  # each must still be a candidate
            leader = await leader_after(count)
            count = len(terms())
            await crash(leader)
    fences = [int(fence) for _, fence, _ in terms()]
    if any(alone != "yes" for _, _, alone in terms()) or fences != sorted(set(fences)):
        c.problem(f"terms overlapped, or their fencing tokens are out of order: {terms()}")
    await asyncio.sleep(c.settings.max_ttl_s)  # until the last leader's keys have expired


CAMPAIGN_SCENARIOS = {"campaign": ("a leader freezes, all nodes restart empty, and each later leader crashes", campaign)}
