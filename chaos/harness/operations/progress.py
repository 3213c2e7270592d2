"""Checks that correctly configured clients keep working. It counts failures instead of measuring latency, which depends on
the machine's load."""

import asyncio
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from typing import Any

from ..child import Broken, Program
from ..cluster.gaps import events
from .clients import CORRECT, Outcomes, duration, eventually, extra_worker


async def expect_outcome(c: Any, outcome: str) -> None:
    """Waits until every worker has had another request with this outcome."""
    workers = [Outcomes(worker) for worker in c.workers.running]
    if not await eventually(lambda: all(outcome in worker.read() for worker in workers), 5 * c.settings.max_ttl_s):
        c.problem(f"not every worker had a request that was {outcome}: {'; '.join(map(str, workers))}")


@asynccontextmanager
async def leader(c: Any) -> AsyncIterator[None]:
    """A `redlock run` must keep its lease throughout the block."""
    argv = [*CORRECT.cli(c), "run", "--wait", "30s", "--ttl", duration(c.settings.max_ttl_s), "leader"]
    program = Program(f"leader{c.workers.next_number()}", 0, [*argv, "--", "sh", "-c", "echo leading; exec cat"], c.directory)
    await program.start()
    try:
        if not await eventually(lambda: program.said() == "leading", 30):
            raise Broken(f"the leader did not get its lock; it said: {program.said()}")
        yield
        if program.code is not None:
            c.problem(f"the leader exited with {program.code}: {program.said()}")
    finally:
        await program.terminate()


@asynccontextmanager
async def undisturbed(c: Any, faulty: Sequence[Any] = ()) -> AsyncIterator[None]:
    """Whatever happens in the block may cost the votes of the `faulty` nodes, and nothing else: a leader keeps its lease,
    every try_acquire of a free lock succeeds, no worker is refused, and no other node settles."""
    async with leader(c), extra_worker(c, "--threads", "1", "--own-percent", "100", "--wait-max", "0ms") as prober:
        since_us, workers = c.now_us(), [Outcomes(worker) for worker in c.workers.running]
        yield
        await asyncio.sleep(c.settings.after_s)
        await expect_outcome(c, "granted")
        if set(prober.read()) != {"granted"}:
            c.problem(f"try_acquire of a free lock did not always succeed: {prober}")
    if refused := [worker.id for worker in workers if "invalid" in worker.read()]:
        c.problem(f"correct workers were refused as invalid: {', '.join(refused)}")
    changes = events(c.directory / "events" / "harness.jsonl", "node")
    settled = {change["node"] for change in changes if change["t"] >= since_us and change["state"] == "settling"}
    if healthy := [node.label for node in c.nodes if node.id in settled and node not in faulty]:
        c.problem(f"healthy nodes had to settle: {', '.join(healthy)}")
