"""A name server between the workers and the nodes, and its faults. Each worker has a resolv.conf of its own."""

import asyncio
import contextlib
import os
import random
from collections.abc import AsyncIterator
from pathlib import Path
from typing import Any

from shared.name_server import FAIL, HANG, NameServer
from shared.polling import poll_async

from .child import Failed, output
from .faults import fault

HOME, ELSEWHERE = "127.0.0.1", "127.0.0.2"


def name_of(node: Any) -> str:
    return f"node{node.id + 1}.chaos.test"


class Names:
    def __init__(self, server: NameServer, files: dict[str, Path]) -> None:
        self.server = server
        mounts = " && ".join(f'mount --bind "{file}" {place}' for place, file in files.items())
        self.wrapper = ["unshare", "--mount", "sh", "-c", f'{mounts} && exec "$@"', "sh"]

    @classmethod
    async def start(cls, place: Path) -> "Names":
        if os.geteuid() != 0:
            raise Failed("a name server needs root")
        try:
            server = NameServer(f"127.53.{random.randrange(256)}.{random.randrange(1, 255)}")
        except OSError as error:
            raise Failed(f"port 53 cannot be used: {error.strerror}") from None
        names = cls(server, server.settings(place))
        await output([*names.wrapper, "true"])
        return names


@contextlib.asynccontextmanager
async def answering(c: Any, f: Any, answer: str) -> AsyncIterator[None]:
    """Changes the answer for the nodes of the fault. The connections to all nodes are reset, so clients ask again."""
    server = c.workers.names.server
    before = dict(server.asked)
    for node in f.nodes:
        server.set(name_of(node), answer)
    for node in c.nodes:
        await node.tell("reset")
    try:
        yield
    finally:
        for node in f.nodes:
            more = server.asked.get(name_of(node), 0) - before.get(name_of(node), 0)
            f.prove(more > 0, f"{name_of(node)}: {more} questions")
            server.set(name_of(node), HOME)


@fault("name_hangs", "the name server does not answer for this node")
async def name_hangs(c: Any, f: Any) -> AsyncIterator[None]:
    async with answering(c, f, HANG):
        yield


@fault("name_fails", "the name server answers with an error for this node")
async def name_fails(c: Any, f: Any) -> AsyncIterator[None]:
    async with answering(c, f, FAIL):
        yield


@fault("name_moves", "the node's name gets another address, at which this node answers, or another one")
async def name_moves(c: Any, f: Any, to: Any = None) -> AsyncIterator[None]:
    (node,) = f.nodes
    writers: list[asyncio.StreamWriter] = []

    async def carry(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.suppress(OSError):
            while data := await reader.read(65536):
                writer.write(data)
        writer.close()

    async def accept(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        listener = node.proxy.ports.index(writer.get_extra_info("sockname")[1])
        far_reader, far_writer = await asyncio.open_connection(HOME, (to or node).proxy.ports[listener])
        writers.extend((writer, far_writer))
        await asyncio.gather(carry(reader, far_writer), carry(far_reader, writer))

    servers = [await asyncio.start_server(accept, ELSEWHERE, port) for port in node.proxy.ports]
    try:
        async with answering(c, f, ELSEWHERE):
            yield
    finally:
        f.prove(bool(writers), f"{len(writers) // 2} connections to the new address")
        for open_thing in (*servers, *writers):
            open_thing.close()


async def locks_go_on(c: Any, what: str) -> None:
    """Waits for locks that were asked for after the fault began. The resolver gives up only after 10 s."""
    await c.last()
    before = c.grants()
    if not await poll_async(lambda: c.grants() > before, 5, interval=0.1):
        c.problem(f"no lock was granted for 5 s, although only {what}")


def scenario(title: str, occur: Any, count: int) -> tuple[str, Any]:
    async def body(c: Any) -> None:
        async with occur(c, c.pick(count)):
            await (locks_go_on(c, title) if count < 3 else c.sleep(1.5 * c.settings.ttl_s))

    return title, body


async def wrong_address(c: Any) -> None:
    node, other = c.pick(2)
    async with name_moves(c, [node], to=other):
        await c.last()
    await c.sleep(c.settings.max_ttl_s)  # a server that had two names votes again when its votes are over


NAME_SCENARIOS = {
    "names-hang": scenario("two names get no answer", name_hangs, 2),
    "names-hang-all": scenario("no name gets an answer for longer than a ttl", name_hangs, 5),
    "names-fail": scenario("two names get an error", name_fails, 2),
    "name-moves": scenario("a node gets another address", name_moves, 1),
    "name-wrong": ("the name of a node leads to another node", wrong_address),
}
