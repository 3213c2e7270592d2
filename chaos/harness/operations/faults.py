"""Clients and nodes that are set up wrongly, and the commands of an operator."""

import asyncio
import sys
from collections.abc import AsyncIterator
from typing import Any

from ..child import output
from ..faults import fault
from ..faults.memory import start_again
from ..resp import Redis
from .clients import CORRECT, Config, duration, extra_worker, redlock

MARK = "redlock:guard"
CONTENDING = ("--threads", "3", "--own-percent", "10", "--wait-max", "1s")


@fault("wrong_settings", "a client with other deployment settings keeps requesting the workers' locks")
async def wrong_settings(c: Any, f: Any, config: Config, name: str) -> AsyncIterator[None]:
    # A new process sends its first request before it has seen the nodes' settings.
    for kind in (["--shared"], ["--permits", "2"], ["--fence"]):
        result = await redlock(c, "acquire", "--try", "--ttl", duration(config.max_ttl_s(c)), *kind, name, config=config)
        f.prove(result.code != 0, f"acquire {kind[0]} exited with {result.code}")
    async with extra_worker(c, *CONTENDING, "--share-percent", "50", config=config) as worker:
        yield
        seen = worker.read()
    f.prove("invalid" in seen and "granted" not in seen, f"{worker.id}: {seen}")


@fault("wrong_node_list", "a client lists unrelated servers in place of these nodes")
async def wrong_node_list(c: Any, f: Any) -> AsyncIterator[None]:
    nodes = ",".join(f"redis://{node.replica.address}" if node in f.nodes else node.url(0) for node in c.nodes)
    async with extra_worker(c, *CONTENDING, config=Config(nodes)):
        yield
        for node in f.nodes:
            clients = int((await node.replica.redis.info("clients"))["connected_clients"]) - 1
            f.prove(clients > 0, f"{node.replica.name} has {clients} clients besides the harness")
    for node in f.nodes:
        await node.detach()


@fault("wrong_client_clock", "the clocks of one more client change their rate every second")
async def wrong_client_clock(c: Any, f: Any, rates: list[float], raw: bool = False) -> AsyncIterator[None]:
    """Within 1 %, the client is as correct as any other: it is judged, and must not be stopped."""
    correct = all(abs(rate) < 0.01 for rate in rates)
    env = {"LD_PRELOAD": str(c.programs["clock_rate_shim"].resolve()), "REDLOCK_CLOCK_RATES": " ".join(map(str, [0, *rates]))}
    if raw:
        env["REDLOCK_CLOCK_RAW"] = "1"
    measure = f"import time; time.sleep({len(rates) + 1}); print(time.time() - time.monotonic())"
    async with extra_worker(c, *CONTENDING, judged=correct, env=env) as worker:
        offset = asyncio.create_task(output([sys.executable, "-c", measure], env))
        yield
        gained = float(await offset) - (c.wall_us() - c.now_us()) / 1e6
        seen = worker.read()
    f.prove(gained / sum(rates) > 0.5, f"such a clock gained {gained * 1e3:+.0f} ms; {worker.id}: {seen}")
    if correct and set(seen) - {"granted", "contended", "too_slow"}:
        c.problem(f"{worker.id} was stopped although its clock stayed within 1 %: {seen}")


@fault("stray_mark", "a node is emptied, and a health check that lists only this node marks it first")
async def stray_mark(c: Any, f: Any, config: Config) -> AsyncIterator[None]:
    (node,) = f.nodes
    before = await node.master.redis.call("GET", MARK)
    await node.master.redis.call("FLUSHALL")
    await redlock(c, "run", "--try", "health-check", "--", "true", config=config)
    after = await node.master.redis.call("GET", MARK)
    f.prove(after not in (None, before), f"{node.label}: the mark was {before!r} and is {after!r}")
    yield


@fault("alias", "a node's address leads to the server of another node")
async def alias(c: Any, f: Any, target: Any) -> AsyncIterator[None]:
    (node,) = f.nodes
    await node.tell(f"move {target.master.address}")
    await node.tell("reset")
    node.cut = True
    try:
        connection = Redis("127.0.0.1", node.proxy.ports[-1])
        reached, expected = (await connection.info("server"))["run_id"], await target.master.run_id()
        connection.close()
        f.prove(reached == expected, f"{node.label} has run_id {reached[:6]}, {target.label} has {expected[:6]}")
        yield
    finally:
        await node.tell(f"move {node.master.address}")
        await node.tell("reset")
        node.cut = False


@fault("corrupt_mark", "a node's mark is overwritten with garbage")
async def corrupt_mark(c: Any, f: Any) -> AsyncIterator[None]:
    (node,) = f.nodes
    _, mark = await node.master.redis.pipeline(["SET", MARK, "garbage"], ["GET", MARK])
    f.prove(mark == "garbage", f"{node.label}: the mark is {mark!r}")
    yield


@fault("foreign_replica", "a node replicates a master of another deployment; later it is restarted empty")
async def foreign_replica(c: Any, f: Any) -> AsyncIterator[None]:
    (node,) = f.nodes
    foreign = node.replica
    await redlock(c, "init", "--force", "--yes", config=Config(f"redis://{foreign.address}", deployment="other"))
    await node.master.redis.call("REPLICAOF", foreign.host, foreign.port)
    try:
        yield
        mark, expected = [await server.redis.call("GET", MARK) for server in (node.master, foreign)]
        f.prove(mark and mark == expected, f"{node.label}: the mark is {mark!r}")
    finally:
        await node.master.kill()
        await start_again(node, "empty")
        await node.detach()


@fault("operator", "an operator runs a command of the runbook")
async def operator(c: Any, f: Any, args: list[str], config: Config = CORRECT) -> AsyncIterator[None]:
    result = await redlock(c, *args, config=config)
    f.prove(result.code == 0, result.summary)
    yield
