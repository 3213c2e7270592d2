"""A password command prints a new password before the nodes accept it. Since Redis 7.2, a refused AUTH in a pipeline has no
reply. Two busy agents must keep their connections and their locks, and grant no lock that is held."""

import asyncio
import shlex
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, closing
from functools import partial
from pathlib import Path
from typing import Any

from shared.polling import poll_async
from shared.resp import RELEASE

from ..agents import Agent
from ..faults import fault
from .jobs import Jobs, expect_all, repeating, running_agents

USER = "rotating"
CALLERS = 12
TIMEOUT_S = 120


def publish(file: Path, password: str) -> None:
    file.with_suffix(".new").write_text(password, encoding="utf-8")
    file.with_suffix(".new").replace(file)


async def unanswered_logins(nodes: list[Any]) -> int:
    count = 0
    for node in nodes:
        stats = await node.master.redis.info("stats", "errorstats")
        count += int(stats.get("acl_access_denied_auth", 0)) - int(stats.get("errorstat_WRONGPASS", "count=0").split("=")[1])
    return count


async def connections(nodes: list[Any]) -> set[tuple[str, str]]:
    lists = {node.label: await node.master.redis.call("CLIENT", "LIST") for node in nodes}
    return {(label, line.split()[0]) for label, text in lists.items() for line in text.splitlines() if f"user={USER}" in line}


@fault("password_refused", "clients get a new password that the nodes refuse for a while; the old one stays valid")
async def password_refused(c: Any, f: Any, file: Path) -> AsyncIterator[None]:
    before = await unanswered_logins(f.nodes)

    async def enough() -> bool:
        return await unanswered_logins(f.nodes) - before >= len(f.nodes)

    publish(file, "second")
    try:
        reached = await poll_async(enough, TIMEOUT_S, interval=0.2)
        f.prove(reached, f"{await unanswered_logins(f.nodes) - before} refused logins had no reply")
        yield
    finally:
        for node in f.nodes:
            await node.master.redis.call("ACL", "SETUSER", USER, ">second")


async def rotate(c: Any, options: tuple[str, ...]) -> None:
    file = c.directory / "password"
    publish(file, "first")
    for node in c.nodes:
        await node.master.redis.call("ACL", "SETUSER", USER, "reset", "on", ">first", "~*", "&*", "+@all")
    login = ["--user", USER, "--password-command", f"cat {shlex.quote(str(file))}", "--password-refresh", "1s"]
    names = [f"rotation-{len(options)}-{number}" for number in range(CALLERS)]
    over = asyncio.Event()

    async def work(name: str, agent: Agent, rival: Jobs) -> list[object]:
        rounds: list[object] = []
        with closing(agent.connect()) as caller:
            while not over.is_set():
                free = [("SET", f"{name}-free", "me", "NX", "PX", 5000), ("EVAL", RELEASE, 1, f"{name}-free", "me")]
                rounds.append([await rival.take(name), *await caller.pipeline(*free)])
        return rounds

    async with running_agents(c, 2, *login, *options) as agents, AsyncExitStack() as running:
        holder, rival = Jobs(c, agents[:1], "holder"), Jobs(c, agents[1:], "rival")
        expect_all(c, await holder.take_all(names), "OK", "requests for a free lock")
        await running.enter_async_context(repeating(holder.extend_all))
        callers = asyncio.gather(*(work(name, agents[number % 2], rival) for number, name in enumerate(names)))
        running.callback(callers.cancel)
        await c.last()
        before = await connections(c.nodes)
        async with password_refused(c, c.nodes, file=file):
            await c.last()
        await c.last()
        over.set()
        expect_all(c, sum(await callers, []), [None, "OK", 1], "rounds with a held lock, a free lock and its release")
        if closed := before - await connections(c.nodes):
            c.problem(f"the agents lost {len(closed)} of {len(before)} connections")
        await running.aclose()
        expect_all(c, await holder.release_all(), 1, "releases by the holder")
        await rival.release_all()


ROTATION_SCENARIOS = {
    "password-refused": ("the nodes refuse a rotated password while two agents are busy", partial(rotate, options=())),
    "password-refused-plain": ("the same with agents that have no guard", partial(rotate, options=("--no-guard",))),
}
