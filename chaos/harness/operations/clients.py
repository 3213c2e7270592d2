"""The clients that a scenario runs in addition to the workers: the CLI, and workers with a configuration of their own."""

import asyncio
import json
from collections import Counter
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass
from typing import Any

from shared.polling import poll_async

from ..child import Broken, end, spawn
from ..events import Events
from ..workers import Worker

COMMAND_TIMEOUT_S = 150
# A busy machine must not make a call fail that has only one attempt.
NODE_TIMEOUT = "1s"


def duration(seconds: float) -> str:
    return f"{round(seconds * 1000)}ms"


def urls(nodes: list[Any]) -> str:
    """Returns the nodes' URLs as the host of the first worker knows them."""
    return ",".join(node.url(0) for node in nodes)


async def eventually(condition: Callable[[], object], timeout_s: float) -> bool:
    return await poll_async(condition, timeout_s, interval=0.1)


@dataclass(frozen=True)
class Config:
    """How a client's configuration differs from the correct one."""

    nodes: str = ""
    max_ttl_factor: float = 1
    deployment: str = "chaos"

    def max_ttl_s(self, c: Any) -> float:
        return float(c.settings.max_ttl_s * self.max_ttl_factor)

    def options(self, c: Any) -> list[str]:
        return ["--nodes", self.nodes or urls(c.nodes), "--max-ttl", duration(self.max_ttl_s(c)), "--deployment", self.deployment]

    def cli(self, c: Any) -> list[str]:
        timing = ["--guard-grace", duration(c.settings.grace_s), "--node-timeout", NODE_TIMEOUT]
        return [c.programs["redlock"], *self.options(c), *timing]


CORRECT = Config()


@dataclass(frozen=True)
class Result:
    code: int
    out: str
    err: str
    summary: str


async def redlock(c: Any, *args: str, config: Config = CORRECT) -> Result:
    process = await spawn([*config.cli(c), *args], stdout=asyncio.subprocess.PIPE, stderr=asyncio.subprocess.PIPE)
    command = f"`redlock {' '.join(args)}`"
    try:
        out, err = await asyncio.wait_for(process.communicate(), COMMAND_TIMEOUT_S)
    except asyncio.TimeoutError:
        await end(process)
        raise Broken(f"{command} did not exit within {COMMAND_TIMEOUT_S} s") from None
    reason = f": {' '.join((err or out).decode().split())[-400:]}" if process.returncode else ""
    return Result(process.returncode, out.decode(), err.decode(), f"{command} exited with {process.returncode}{reason}")


class Claims:
    """Records the locks that the harness takes as if it were a worker, so that the judge checks them too."""

    def __init__(self, c: Any, ttl_s: float) -> None:
        self.id = f"w{c.workers.next_number()}"
        self._events = Events(c.directory / "events" / f"{self.id}.jsonl")
        self._events.write("worker", w=self.id, client="harness", threads=1, ttl_us=round(ttl_s * 1e6))
        self._count = 0

    def grant(self, name: str, until_us: int, **fields: int) -> int:
        self._count += 1
        self._events.write("grant", w=f"{self.id}.1", id=self._count, name=name, until=until_us, **fields)
        return self._count

    def extend(self, claim: int, until_us: int) -> None:
        self._events.write("extend", w=f"{self.id}.1", id=claim, until=until_us)

    def release(self, claim: int) -> None:
        self._events.write("release", w=f"{self.id}.1", id=claim)

    def close(self) -> None:
        self._events.close()


async def hold_until_expiry(c: Any, config: Config = CORRECT) -> str:
    """Takes one of the workers' locks for max_ttl and returns its name. The holder never contacts the nodes again, so it
    relies on its lease to the end, whatever happens to its keys."""
    name, ttl_s = str(c.random.choice(c.settings.names)), config.max_ttl_s(c)
    result = await redlock(c, "--json", "acquire", "--wait", "30s", "--ttl", duration(ttl_s), name, config=config)
    # The validity counts from a moment during the command. An extension does not queue, so its start is a close bound.
    began_us = c.now_us()
    if result.code == 0:
        token = json.loads(result.out)["token"]
        result = await redlock(c, "--json", "extend", "--ttl", duration(ttl_s), name, token, config=config)
    if result.code == 0:
        claims = Claims(c, ttl_s)
        claims.grant(name, began_us + json.loads(result.out)["validity_ms"] * 1000)
        claims.close()
    else:
        c.problem(result.summary)
    return name


class Outcomes:
    """Counts a worker's requests from now on, by their result: `granted`, or the error."""

    def __init__(self, worker: Worker) -> None:
        self.id, self._file = worker.id, worker.events
        self._offset = self._file.read_bytes().rfind(b"\n") + 1 if self._file.exists() else 0
        self._counts: Counter[str] = Counter()

    def read(self) -> dict[str, int]:
        with suppress(FileNotFoundError), self._file.open("rb") as file:
            file.seek(self._offset)
            for line in file.read().split(b"\n")[:-1]:  # the last line is empty or incomplete
                self._offset += len(line) + 1
                if (event := json.loads(line))["e"] in ("grant", "fail"):
                    self._counts[event.get("error", "granted")] += 1
        return dict(self._counts)

    def __str__(self) -> str:
        return f"{self.id}: {self.read()}"


@asynccontextmanager
async def extra_worker(
    c: Any, *options: str, config: Config = CORRECT, judged: bool = True, env: dict[str, str] | None = None
) -> AsyncIterator[Outcomes]:
    """Runs one more worker during the block, which begins once it has had an answer."""
    directory = c.directory if judged else c.directory / "unjudged"
    (directory / "events").mkdir(parents=True, exist_ok=True)
    argv = [c.programs["chaos_worker"], *config.options(c), "--ttl", duration(config.max_ttl_s(c)), *options]
    argv += ["--grace", duration(c.settings.grace_s), "--long-percent", "0", "--seed", c.random.randrange(1 << 30)]
    for option, usual in (("--names", ",".join(c.settings.names)), ("--min-node-timeout", NODE_TIMEOUT)):
        argv += [] if option in options else [option, usual]
    worker = Worker(c.workers.next_number(), 0, argv, directory)
    worker.env.update(env or {})
    outcomes = Outcomes(worker)
    await worker.start()
    try:
        if not await eventually(outcomes.read, 30):
            raise Broken(f"{worker.id} made no request; it said: {worker.said()}")
        yield outcomes
    finally:
        if error := await worker.finish(30):
            c.problem(error)
