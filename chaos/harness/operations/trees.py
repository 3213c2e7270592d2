"""Process trees under `redlock run` write to one file while they are stopped, crash, exit or lose their lease. Each line
has the writer's fencing token, so a write after one of a later holder is an overlap."""

import asyncio
import contextlib
import itertools
import os
import signal
from pathlib import Path
from typing import Any

from ..child import Program
from .clients import CORRECT, eventually

# After SIGTERM, a worker writes for another second, and the others go on. All exit once their script is deleted.
WRITER = """left=-1; trap '[ $1 != worker ] || left=20' TERM
while [ -e "$0" ] && [ $((left -= 1)) != 0 ]; do echo "$REDLOCK_FENCE $COMMAND $1" >> "$0.log"; sleep 0.05; done"""
WRITERS = {"worker": 'sh "$0" worker &', "group": 'timeout 1h sh "$0" group &', "daemon": '(setsid sh "$0" daemon &);'}
FAULTS = ("stop", "crash", "exit", "kill", "freeze", "break")


def writes_in(log: Path) -> list[list[str]]:
    return [line.split() for line in log.read_text().split("\n")[:-1]]


async def inject(c: Any, fault: str, holder: Program, name: str, command: int) -> None:
    if fault == "stop":
        await holder.terminate()
    elif fault == "crash":
        os.kill(command, signal.SIGKILL)
    elif fault == "exit":
        os.kill(command, signal.SIGUSR2)
        await asyncio.sleep(2)  # the writers still need the lock
        if holder.code is None:
            await holder.terminate()
    elif fault == "kill":
        await holder.kill()
    elif fault == "freeze":
        holder.freeze()
    else:
        breaker = Program(f"{name}-break", 0, [*CORRECT.cli(c), "break", "--yes", name], c.directory)
        await breaker.start()
        await breaker.wait()


async def hand_over(c: Any, fault: str) -> None:
    name = f"tree{c.workers.next_number()}"
    script, log = c.directory / name, c.directory / f"{name}.log"
    script.write_text(WRITER)
    log.touch()
    tree = f"export COMMAND=$$; trap 'exit 3' USR2; {' '.join(WRITERS.values())} wait"
    argv = [*CORRECT.cli(c), "run", "--fence", name, "--", "sh", "-c", tree, str(script)]
    hosts = [Program(f"{name}-{number}", 0, argv, c.directory) for number in (1, 2)]

    async def await_trees(count: int) -> None:
        if not await eventually(lambda: len({tuple(write) for write in writes_in(log)}) == count * len(WRITERS), 60):
            c.problem(f"tree {count} did not start around the fault '{fault}': {hosts[count - 1].said()}")
        await asyncio.sleep(1)

    async def end(host: Program) -> None:
        if host.code is None:
            await host.kill()

    async with contextlib.AsyncExitStack() as stack:
        stack.callback(script.unlink)
        for host in hosts:
            await host.start()
            stack.push_async_callback(end, host)
            await await_trees(1)
        await inject(c, fault, hosts[0], name, int(writes_in(log)[0][1]))
        await await_trees(2)

    writes = writes_in(log)
    newest: list[int] = list(itertools.accumulate((int(fence) for fence, _, _ in writes), max))
    if late := [kind for (fence, _, kind), highest in zip(writes, newest) if int(fence) < highest]:
        c.problem(
            f"after the fault '{fault}', {len(late)} writes came under the next holder, from: {', '.join(sorted(set(late)))}"
        )


async def trees(c: Any) -> None:
    await asyncio.gather(*(hand_over(c, fault) for fault in FAULTS))
    await asyncio.sleep(c.settings.max_ttl_s)  # until the last holders' keys have expired


TREE_SCENARIOS = {"trees": ("run is stopped, killed, frozen or revoked, or its command crashes or exits", trees)}
