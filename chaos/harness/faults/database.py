"""Faults of a database that keeps the locks in a table, and their scenarios."""

import asyncio
import contextlib
from collections.abc import AsyncIterator
from typing import Any

from ..nodes.database_servers import MariaDB
from . import fault, once
from .network import partition, reset, truncation, unreachable


@fault("database_killed", "the database's server is killed (-9), and started again")
async def database_killed(c: Any, f: Any) -> AsyncIterator[None]:
    database = f.nodes[0].database
    code = await database.kill()
    f.prove(code == -9, f"ended by signal {-code}")
    try:
        yield
    finally:
        await database.start()


@fault("database_promoted", "the server is killed, a replica that lags is promoted, and the address moves to it")
async def database_promoted(c: Any, f: Any, down_s: float = 0) -> AsyncIterator[None]:
    (node,) = f.nodes
    replica = await node.database.replica()
    yield  # locks granted during this time never reach the replica
    latest = await node.versions()
    await node.database.end()
    await asyncio.gather(replica.promote(), asyncio.sleep(down_s))
    old, node.database = node.database, replica
    left = await node.versions()
    f.prove(left < latest, f"port {old.port} -> {replica.port}, the latest changes are lost: {left < latest}")
    await node.move(replica)


@fault("database_rival", "a standby is promoted while the primary keeps running, and half of the clients reach only the standby")
async def database_rival(c: Any, f: Any, hidden: bool = False) -> AsyncIterator[None]:
    """With `hidden`, the other half reaches only the former primary, so that no client can see both."""
    (node,) = f.nodes
    former, successor = node.database, await node.database.replica()
    listeners = range(c.settings.listeners)
    for listener in listeners[::2] if hidden else ():
        await node.spare.tell("refuse", listener)
    await node.spare.tell(f"move 127.0.0.1:{successor.port}")
    await c.sleep(3)  # clients connect to the standby
    await successor.promote()
    for listener in listeners[1::2]:
        await node.proxy.tell("refuse", listener)
        await node.proxy.tell("reset", listener)
    node.switch(successor)
    before = await node.versions()
    try:
        yield
        writable = [await server.sql("SHOW transaction_read_only") for server in (former, successor)] == ["off", "off"]
        granted = await node.versions() > before
        f.prove(writable and granted, f"both are writable: {writable}, the successor granted locks: {granted}")
    finally:
        await former.end()
        for proxy in (node.proxy, node.spare):
            await proxy.tell("heal")


@fault("database_restored", "the tables are replaced by a backup of a while ago")
async def database_restored(c: Any, f: Any) -> AsyncIterator[None]:
    (node,) = f.nodes
    await node.database.back_up()
    saved = await node.versions()
    yield
    lost = await node.versions() - saved
    async with unreachable(c, f.nodes) if isinstance(node.database, MariaDB) else contextlib.nullcontext():
        await node.database.restore()
        await c.sleep(0.3)
    f.prove(lost > 0, f"changes since the backup: {lost > 0}")


@fault("database_volatile", "commits no longer wait for the disk, while clients are connected")
async def database_volatile(c: Any, f: Any) -> AsyncIterator[None]:
    database = f.nodes[0].database
    await database.set_durable(False)
    setting = await database.sql(database.durability)
    f.prove(setting in ("0", "off"), f"the setting is {setting}")
    try:
        yield
    finally:
        await database.set_durable(True)


def lasting(title: str, occur: Any, ttls: float) -> tuple[str, Any]:
    async def body(c: Any) -> None:
        async with occur(c, c.nodes):
            await c.sleep(ttls * c.settings.ttl_s)

    return title, body


def crash_without_durability(title: str, ttls: float) -> tuple[str, Any]:
    async def body(c: Any) -> None:
        async with database_volatile(c, c.nodes):
            await c.sleep(ttls * c.settings.ttl_s)
            await once(database_killed(c, c.nodes))

    return title, body


def two_primaries(title: str, hidden: bool) -> tuple[str, Any]:
    async def body(c: Any) -> None:
        async with database_rival(c, c.nodes, hidden=hidden):
            await asyncio.sleep(c.settings.grace_s + 4 * c.settings.max_ttl_s)  # well beyond the quarantine

    return title, body


DATABASE_SCENARIOS = {
    "database-killed": lasting("the server is killed and comes back at once", database_killed, 0),
    "database-promoted": lasting("a replica that lags takes the place of the server", database_promoted, 0.5),
    "database-restored": lasting("a backup is restored", database_restored, 0.5),
    "database-volatile": crash_without_durability("durability is switched off, and the server crashes at once", 0.25),
    "database-volatile-long": crash_without_durability("durability is switched off, and the server crashes later", 2),
    "database-reset": lasting("all connections are reset", reset, 0.5),
    "database-truncated": lasting("connections are cut within a reply", truncation, 1),
    "database-cut-off": lasting("the database is cut off for longer than a ttl", partition, 1.5),
}
OF_A_FILE = ["database-restored", "client-killed", "client-stopped"]
OF_A_SERVER = [*DATABASE_SCENARIOS, "client-killed", "client-stopped"]
# These need a URL with two hosts.
DATABASE_SCENARIOS |= {
    "database-rival": two_primaries("both hosts of the URL are writable", hidden=False),
    "database-rival-hidden": two_primaries("both hosts are writable, and each client reaches only one", hidden=True),
}
# The grace leaves a client time to ask the other host. The locks are so few that they are nearly always held.
ON_A_PAIR = {
    "database": "postgresql-pair",
    "near": True,
    "grace_s": 6.0,
    "locks": ("stock-1", "stock-2"),
    "workers": [(3, 0)] * 4,
}
