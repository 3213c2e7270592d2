"""Scenarios in which one client or node is misconfigured, or an operator intervenes. The judge checks mutual exclusion, and
progress.py checks that the correct clients keep working."""

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import AsyncExitStack
from typing import Any

from ..faults import once
from ..faults.memory import kill_restart_empty
from ..faults.network import partition
from ..faults.pause import clock_fast
from ..proxy import Proxy
from . import faults
from .clients import CORRECT, Config, hold_until_expiry, redlock, urls
from .progress import expect_outcome, undisturbed

Body = Callable[[Any], Awaitable[None]]
ISOLATION_SCENARIOS: dict[str, tuple[str, Body]] = {}
RECONFIGURE = ["init", "--reconfigure", "--yes"]


def scenario(name: str, title: str) -> Callable[[Body], Body]:
    def register(body: Body) -> Body:
        ISOLATION_SCENARIOS[name] = (title, body)
        return body

    return register


async def outlast_lease(c: Any, config: Config = CORRECT) -> None:
    await asyncio.sleep(1.1 * config.max_ttl_s(c))


async def heal_node(c: Any, node: Any) -> None:
    await once(faults.operator(c, [node], args=["init", "--heal", node.url(0), "--yes"]))


# --- misconfigured clients


async def refused_client(c: Any, config: Config) -> None:
    async with undisturbed(c), faults.wrong_settings(c, config=config, name=await hold_until_expiry(c)):
        await outlast_lease(c)


@scenario("shorter-max-ttl", "a client with a tenth of max_ttl requests locks that are held")
async def shorter_max_ttl(c: Any) -> None:
    await refused_client(c, Config(max_ttl_factor=0.1))


@scenario("refused-all-empty", "all nodes restart empty while a client with a tenth of max_ttl keeps running")
async def refused_all_empty(c: Any) -> None:
    async with faults.wrong_settings(c, config=Config(max_ttl_factor=0.1), name=await hold_until_expiry(c)):
        await outlast_lease(c)
        async with kill_restart_empty(c, c.nodes):
            await c.sleep(0.3)
        await outlast_lease(c)


@scenario("longer-max-ttl", "a client with a hundred times max_ttl requests locks for that long")
async def longer_max_ttl(c: Any) -> None:
    await refused_client(c, Config(max_ttl_factor=100))


@scenario("other-deployment", "a client has another deployment name")
async def other_deployment(c: Any) -> None:
    await refused_client(c, Config(deployment="other"))


@scenario("fewer-nodes", "a client lists only some of the nodes")
async def fewer_nodes(c: Any) -> None:
    await refused_client(c, Config(urls(c.pick(c.random.randint(1, 4)))))


@scenario("other-nodes", "a client lists unrelated servers in place of two or three nodes")
async def other_nodes(c: Any) -> None:
    async with undisturbed(c), faults.wrong_node_list(c, c.pick(c.random.randint(2, 3))):
        await outlast_lease(c)  # the unrelated servers settle first
        await c.last()


@scenario("client-clock-drift", "the clocks of two clients run 0.8 % fast and slow, which is within the allowed drift")
async def client_clock_drift(c: Any) -> None:
    async with undisturbed(c):
        for raw in (False, True):
            rate = c.random.choice([0.008, -0.008])
            await once(faults.wrong_client_clock(c, rates=[rate] * 5 + [-rate], raw=raw))


@scenario("client-clock-wrong", "the clocks of two clients run up to 10 % fast and slow: by NTP, and by faulty hardware")
async def client_clock_wrong(c: Any) -> None:
    async with undisturbed(c):
        for raw in (False, True):
            sign = c.random.choice([1, -1])
            rates = [sign * rate for rate in c.random.sample([0.1, 0.1, 0.07, 0.02, -0.03, -0.1], 6)]
            await once(faults.wrong_client_clock(c, rates=rates, raw=raw))


@scenario("stray-mark", "a health check marks an emptied node, and active clients repair it while it settles")
async def stray_mark(c: Any) -> None:
    (node,) = c.pick(1)
    async with undisturbed(c, [node]):
        async with partition(c, [node]):  # the health check bypasses the proxy, so it comes first
            await once(faults.stray_mark(c, [node], config=Config(f"redis://{node.master.address}")))
        await c.ready()
    if (status := await redlock(c, "status")).code != 0:
        c.problem(f"the clients did not repair {node.label}: {status.summary}")
        await heal_node(c, node)


# --- one bad node


@scenario("node-clock-fast", "the clock of one node runs 8 % fast")
async def node_clock_fast(c: Any) -> None:
    nodes = c.pick(1)
    async with undisturbed(c, nodes), clock_fast(c, nodes, rate=0.08):
        await outlast_lease(c)


@scenario("node-alias", "two of the five addresses lead to the same server")
async def node_alias(c: Any) -> None:
    node, target = c.pick(2)
    async with undisturbed(c, [node]):
        async with faults.alias(c, [node], target=target):
            await outlast_lease(c)
        await outlast_lease(c)  # a server that changed its address votes again after this time


@scenario("node-mark-corrupt", "the mark of one node is corrupt until `init --heal` replaces it")
async def node_mark_corrupt(c: Any) -> None:
    (node,) = c.pick(1)
    async with undisturbed(c, [node]), faults.corrupt_mark(c, [node]):
        await outlast_lease(c)
        await heal_node(c, node)


@scenario("node-foreign-replica", "one node becomes a replica of another deployment")
async def node_foreign_replica(c: Any) -> None:
    nodes = c.pick(1)
    async with undisturbed(c, nodes), faults.foreign_replica(c, nodes):
        await outlast_lease(c)


# --- the operator


@scenario("heal", "`init --heal` takes a node back from a one-node client that holds a long lease there")
async def heal(c: Any) -> None:
    (node,) = c.pick(1)
    alone = Config(f"redis://{node.master.address}", max_ttl_factor=2)
    async with partition(c, [node]):  # so that no client repairs the node while it settles
        await once(faults.stray_mark(c, [node], config=alone))
        await outlast_lease(c, alone)
        await asyncio.sleep(c.settings.grace_s)
    await expect_outcome(c, "invalid")
    await outlast_lease(c)  # nothing protects the leases that they already had from that client
    await hold_until_expiry(c, alone)
    await heal_node(c, node)
    await expect_outcome(c, "granted")


@scenario("reconfigure-max-ttl", "`init --reconfigure` doubles max_ttl and halves it again, while leases are held")
async def reconfigure_max_ttl(c: Any) -> None:
    longer = Config(max_ttl_factor=2)
    for old, new in ((CORRECT, longer), (longer, CORRECT)):
        await hold_until_expiry(c, old)
        await once(faults.operator(c, args=RECONFIGURE, config=new))
    await expect_outcome(c, "granted")


@scenario("reconfigure-shrink", "`init --reconfigure` keeps one node, which hosts with the old list cannot reach")
async def reconfigure_shrink(c: Any) -> None:
    kept, *dropped = c.pick(5)
    alone = Config(urls([kept]))
    async with AsyncExitStack() as stack:
        for worker in c.workers.running:
            if worker.listener != 0:
                await stack.enter_async_context(partition(c, [kept], [worker], listener=worker.listener))
        if (await redlock(c, *RECONFIGURE, config=alone)).code != 0:  # it may refuse while the others can vote
            await stack.enter_async_context(kill_restart_empty(c, dropped))
            await once(faults.operator(c, args=[*RECONFIGURE, "--old-is-off"], config=alone))
        await hold_until_expiry(c, alone)
        await outlast_lease(c)
    await once(faults.operator(c, args=RECONFIGURE))
    await expect_outcome(c, "granted")


@scenario("replace", "`replace` moves a node to a new server, and the hosts get the new list one by one")
async def replace(c: Any) -> None:
    (node,) = c.pick(1)
    old_url, old_proxy = node.url(0), node.proxy
    new_proxy = Proxy(c.proxy_program, node.replica.address, c.settings.listeners, c.seed)
    await new_proxy.start()
    await new_proxy.tell(f"usual {c.settings.usual_delay_us} {c.settings.usual_jitter_us}")
    early, *late = c.random.sample(c.workers.running, len(c.workers.running))
    async with undisturbed(c, [node]):
        node.proxy = new_proxy
        node.change_places()
        await restart_worker(c, early)
        await hold_until_expiry(c)
        await once(faults.operator(c, [node], args=["replace", old_url, node.url(0)]))
        for worker in late:
            await restart_worker(c, worker)
    await old_proxy.end()
    await node.detach()


async def restart_worker(c: Any, worker: Any) -> None:
    if error := await worker.finish(30):
        c.problem(error)
    await c.workers.replace(worker)


@scenario("break", "`break` takes a lock from a holder that hangs, while others wait for it")
async def break_lock(c: Any) -> None:
    async with undisturbed(c):
        await once(faults.operator(c, args=["break", "--yes", await hold_until_expiry(c)]))
