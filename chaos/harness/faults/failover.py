"""Failovers to a replica, with and without loss of data."""
import asyncio
from collections.abc import AsyncIterator
from typing import Any

from . import fault
from ..proxy import Proxy
from ..resp import Redis


@fault("failover_stale", "replication link cut, master killed, the stale replica promoted, the address moved to it")
async def failover_stale(c, f):
    (node,) = f.nodes
    link = Proxy(c.proxy_program, node.master.address, 1, c.seed, host=c.deployment.host_seen_by_servers)
    await link.start()
    try:
        await node.attach(by=(link.host, link.ports[0]))
        before = f"before {f.id}"  # a new value, which cannot have arrived with the first copy of the data
        await node.put_probe(before)
        await node.wait_replicated(before)
        await link.tell("hold both")
        await node.put_probe("new")
        old = await node.master.run_id()
        yield  # locks granted during this time never reach the replica
        counters = await link.tell("counters")
        await node.master.kill()
        await node.replica.redis.call("REPLICAOF", "NO", "ONE")
        await node.move()
    finally:
        await link.end()
    new, probe = await node.master.run_id(), await node.probe()
    f.prove(old != new and probe == before and sum(counters["held"]) > 0,
            f"{node.label}: run_id {old[:6]} -> {new[:6]}, {sum(counters['held'])} bytes of replication held back, "
            f"the probe reads {probe!r}")


@fault("failover", "FAILOVER: master and replica change places in good order, and the address moves")
async def failover(c, f):
    for node in f.nodes:
        old = await node.master.run_id()
        await node.hand_over()
        new = await node.master.run_id()
        was = (await Redis(node.replica.host, node.replica.port).info("replication"))["role"]
        f.prove(old != new and was == "slave",
                f"{node.label}: run_id {old[:6]} -> {new[:6]}, the former master is a {was} now")
    yield


@fault("master_retired", "the master is stopped for good, its only replica is promoted, and the address moves")
async def master_retired(c: Any, f: Any) -> AsyncIterator[None]:
    (node,) = f.nodes
    await node.put_probe(f.id)
    await node.wait_replicated(f.id)
    await node.master.kill()
    await node.replica.redis.call("REPLICAOF", "NO", "ONE")
    await node.move()
    facts = await node.master.redis.info("replication")
    f.prove(facts["role"] == "master", f"{node.master.name} is a {facts['role']} with {facts['connected_slaves']} replicas")
    yield


@fault("failover_keeping_connections", "FAILOVER; the address follows later and only for new connections, as with DNS")
async def failover_keeping_connections(c: Any, f: Any, lag_s: float) -> AsyncIterator[None]:
    (node,) = f.nodes
    before, after = (Redis("127.0.0.1", node.proxy.ports[-1]) for _ in range(2))
    await before.call("PING")
    await node.demote_master()
    await asyncio.sleep(lag_s)
    node.change_places()
    await node.tell(f"move {node.master.address}")
    old, new = [(await connection.info("replication"))["role"] for connection in (before, after)]
    f.prove((old, new) == ("slave", "master"), f"{node.label}: an old connection leads to a {old}, and a new one to a {new}")
    before.close()
    after.close()
    yield
