"""Two promises of bench/run: a free lock on five slots of a Redis Cluster, against one on five independent masters. On
both sides the guard is on, and each master has a replica."""

import contextlib
from collections.abc import Iterator
from typing import Any

from shared.processes import Failed
from shared.redis_cluster import Cluster, wait_until

from .clients import by_turns, ready, settle, summary
from .nodes import Delay, Nodes, initialize
from .processes import directory

COUNT = 5


@contextlib.contextmanager
def both_sides(run: Any, delay_ms: float) -> Iterator[tuple[Cluster, Nodes, list[int]]]:
    """Yields the cluster, the independent servers, and the ports at which clients reach the masters among these."""
    cluster = Cluster(COUNT, replicas=1, settings=["cluster-require-full-coverage no"], place=directory())
    nodes = Nodes(2 * COUNT)
    ports = nodes.ports[:COUNT]
    with contextlib.ExitStack() as stack:
        stack.callback(nodes.stop)
        if delay_ms:
            proxy = Delay(run.programs["bench_delay_proxy"], delay_ms, ports + [s.port for s in cluster.servers])
            stack.callback(proxy.stop)
            ports = proxy.ports[:COUNT]
            for server, port in zip(cluster.servers, proxy.ports[COUNT:]):
                server.announced_port = port
        for i, port in enumerate(ports):
            nodes.follow(COUNT + i, port)
        stack.enter_context(cluster)
        wait_until(lambda: all(nodes.follows(COUNT + i) for i in range(COUNT)), "the replicas follow their masters")
        yield cluster, nodes, ports


def cpu_us(cluster: Cluster) -> float:
    stats = [server.facts("INFO", "cpu") for server in cluster.servers]
    return sum(float(one["used_cpu_user"]) + float(one["used_cpu_sys"]) for one in stats) * 1e6


def against_masters(run: Any, delay_ms: float, rounds: int, pairs: int) -> tuple[float, str]:
    """Returns the ratio of the times for an acquire, and the figures that explain it."""
    with both_sides(run, delay_ms) as (cluster, nodes, ports):
        masters = ",".join(f"redis://127.0.0.1:{port}" for port in ports)
        urls = {"apart": masters, "again": masters, "slots": ",".join(map(cluster.url, cluster.tags()))}
        for name in ("apart", "slots"):
            initialize(run.programs["redlock"], urls[name])
        peer = run.peers["callbacks"]
        drivers = {name: peer.start("times", None, node=url, prefix=name, workers=1, warm=5) for name, url in urls.items()}
        ready(drivers)
        settle()
        before = nodes.cpu_us(), cpu_us(cluster)
        batches = by_turns(drivers, rounds, lambda _: max(2, round(pairs * run.scale)), lambda *_: None)
        used = nodes.cpu_us() - before[0], cpu_us(cluster) - before[1]
        for driver in drivers.values():
            driver.end()
    apart, again, slots = (summary(batches[name], batches["apart"]) for name in urls)
    if slots["ratio"]["acquire"] is None:
        raise Failed("the two sides had a lock in no batch, so there is nothing to compare")
    locks = {name: sum(batch["ops"] for batch in some) for name, some in batches.items()}
    return slots["ratio"]["acquire"], (
        f"noise {again['ratio']['acquire']:.3f}; {slots['acquire_us']['p50']:.0f} us against {apart['acquire_us']['p50']:.0f}; "
        f"with the release {slots['ratio']['pair']:.3f}; CPU time for both: "
        f"servers {used[1] / locks['slots']:.0f} us against {used[0] / (locks['apart'] + locks['again']):.0f}, "
        f"client {slots['cpu_us']:.0f} against {apart['cpu_us']:.0f}; {slots['failed']} failed against {apart['failed']}"
    )
