"""Faults in which nodes lose their data, return to older data, or run out of memory. Redlock as published does not
survive this."""
import asyncio
import shutil
from contextlib import asynccontextmanager

from . import fault
from ..child import output
from ..resp import RedisError


async def take_snapshot(nodes):
    """Saves the current data of the nodes, which the scenario `restart-old` brings back later."""
    async def one(node):
        await node.put_probe("old")
        await node.master.redis.call("SAVE", timeout=10)
        shutil.copy(node.master.directory / "dump.rdb", node.master.directory / "kept.snapshot")
        await node.put_probe("new")
    await asyncio.gather(*(one(n) for n in nodes))


async def start_again(node, memory):
    server = node.master
    if memory != "kept":
        server.forget()
    if memory == "old":
        shutil.copy(server.directory / "kept.snapshot", server.directory / "dump.rdb")
    # To bring back old data, Redis must load the snapshot dump.rdb. It does so only if appendonly is off. So switch
    # appendonly on after the start.
    server.configure(append_only=memory != "old")
    await server.start()
    await server.wait_up()
    if memory == "old":
        await server.redis.call("CONFIG", "SET", "appendonly", "yes")
        server.configure()


@asynccontextmanager
async def killed(f, memory, remembers):
    """Kills the nodes, and starts them again after the yield. To prove what a node has lost, a probe key was written
    before. At the end it must have the value `remembers`."""
    if memory != "old":
        await asyncio.gather(*(n.put_probe("new") for n in f.nodes))
    before = await asyncio.gather(*(n.master.run_id() for n in f.nodes))
    await asyncio.gather(*(n.master.kill() for n in f.nodes))
    try:
        yield
    finally:
        await asyncio.gather(*(start_again(n, memory) for n in f.nodes))
    after = await asyncio.gather(*(n.master.run_id() for n in f.nodes))
    probes = await asyncio.gather(*(n.probe() for n in f.nodes))
    for node, old, new, probe in zip(f.nodes, before, after, probes):
        f.prove(old != new and probe == remembers,
                f"{node.label}: run_id {old[:6]} -> {new[:6]}, a key written before the kill reads {probe!r}")


@fault("kill_restart_kept", "kill -9, started again with what its append-only file (fsync always) holds")
async def kill_restart_kept(c, f):
    async with killed(f, "kept", "new"):
        yield


@fault("kill_restart_empty", "kill -9, started again without its memory")
async def kill_restart_empty(c, f):
    async with killed(f, "empty", None):
        yield


@fault("kill_restart_old", "kill -9, started again with the memory of a while ago (an RDB file)")
async def kill_restart_old(c, f):
    async with killed(f, "old", "old"):
        yield


@fault("backup", "redis-cli --rdb: after the next restart from a snapshot, the server looks like a promoted replica")
async def backup(c, f):
    for server in (node.master for node in f.nodes):
        await output(["redis-cli", "-h", server.host, "-p", server.port, "--rdb", server.directory / "backup.snapshot"])
    yield
    for node in f.nodes:
        former = (await node.master.redis.info("replication"))["master_replid2"]
        f.prove(int(former, 16) != 0, f"{node.label}: the secondary replication ID is {former[:6]}")


@fault("flushall", "FLUSHALL: everything is forgotten while the server runs on")
async def flushall(c, f):
    for node in f.nodes:
        await node.put_probe("new")
        keys = await node.master.redis.call("DBSIZE")
        await node.master.redis.call("FLUSHALL")
        probe = await node.probe()
        f.prove(probe is None, f"{node.label}: {keys} keys, then the probe reads {probe!r}")
    yield


@fault("script_flush", "SCRIPT FLUSH: the server no longer knows the scripts by their hashes")
async def script_flush(c, f):
    for node in f.nodes:
        sha = await node.master.redis.call("SCRIPT", "LOAD", "return 1")
        await node.master.redis.call("SCRIPT", "FLUSH")
        known = await node.master.redis.call("SCRIPT", "EXISTS", sha)
        f.prove(known == [0], f"{node.label}: a script that was loaded: known {known[0]}")
    yield


async def fill(node, bytes_each=65536, count=64):
    commands = [["SET", f"chaos:ballast:{i}", "x" * bytes_each] for i in range(count)]
    return await node.master.redis.pipeline(*commands, timeout=10)


async def limit_memory(node, policy):
    used = int((await node.master.redis.info("memory"))["used_memory"])
    await node.master.redis.call("CONFIG", "SET", "maxmemory-policy", policy)
    await node.master.redis.call("CONFIG", "SET", "maxmemory", str(used + (1 << 20)))


async def free_memory(node):
    await node.master.redis.call("CONFIG", "SET", "maxmemory", "0")
    await node.master.redis.call("CONFIG", "SET", "maxmemory-policy", "noeviction")
    await node.master.redis.call("DEL", *[f"chaos:ballast:{i}" for i in range(64)])


@fault("memory_full", "memory full, nothing is evicted: writes are refused (OOM)")
async def memory_full(c, f):
    for node in f.nodes:
        await limit_memory(node, "noeviction")
        replies = await fill(node)
        refused = [r for r in replies if isinstance(r, RedisError) and str(r).startswith("OOM")]
        f.prove(bool(refused), f"{node.label}: {len(refused)} of {len(replies)} writes refused as out of memory")
        await node.master.redis.call("CONFIG", "SET", "maxmemory", "1mb")
    try:
        yield
    finally:
        for node in f.nodes:
            await free_memory(node)


@fault("eviction", "an evicting policy and too little memory: keys vanish")
async def eviction(c, f):
    for node in f.nodes:
        before = int((await node.master.redis.info("stats"))["evicted_keys"])
        await limit_memory(node, "allkeys-random")
        await fill(node)
        after = int((await node.master.redis.info("stats"))["evicted_keys"])
        f.prove(after > before, f"{node.label}: evicted_keys {before} -> {after}")
    try:
        yield
    finally:
        for node in f.nodes:
            await free_memory(node)
