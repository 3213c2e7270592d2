"""The set `promises` of bench/run: the timed ratios of bench/README.md, each with its limit. A missed limit is only
reported. Unless a promise says otherwise, it measures AsyncClient with callbacks and default settings."""
import functools
import textwrap
import time
from typing import Any

from shared.processes import Failed

from . import figures, hot
from .agent_hung import with_a_hung_node
from .clients import Client, by_turns, middle, pair, ready, settle
from .cluster import against_masters
from .nodes import Delay

DELAY_MS = 2


def acquire(batch):
    return middle(batch, "acquire")


def rate(batch: dict[str, Any]) -> float:
    return float(batch["ops"] / batch["wall_us"])


def turns(run, peers, ports, rounds, pairs, measure, workers=1):
    """Lets the clients take turns, and returns the median ratio of each one to the first. `peers` maps a name for each
    client to its kind and options."""
    drivers = {
        name: run.peers[kind].start("times", ports, prefix=name, workers=workers, warm=5, **options)
        for name, (kind, options) in peers.items()
    }
    ready(drivers)
    settle()
    batches = by_turns(drivers, rounds, lambda name: max(2, round(pairs * run.scale)), lambda *_: None)
    for driver in drivers.values():
        driver.end()
    first, *others = drivers
    base = [measure(batch) for batch in batches[first]]
    ratios = {name: figures.ratio([measure(batch) for batch in batches[name]], base) for name in others}
    for name in (name for name, ratio in ratios.items() if ratio is None):
        raise Failed(f"{name} and {first} had a lock in no batch, so there is nothing to compare")
    return ratios


def delay(run, nodes):
    proxy = Delay(run.programs["bench_delay_proxy"], DELAY_MS, nodes.ports)
    ratios = turns(
        run,
        {"floor": ("floor", {}), "again": ("floor", {}), "redlock": ("callbacks", {})},
        proxy.ports,
        run.rounds * 4,
        20,
        acquire,
    )
    proxy.stop()
    return ratios["redlock"], f"noise {ratios['again']:.3f}"


def manager(run, nodes, floor, rounds, pairs, measure, workers=1):
    names = {f"{floor}-{name}": (kind, {}) for name, kind in (("first", floor), ("again", floor), ("manager", "blocking"))}
    ratios = turns(run, names, nodes.ports, rounds, pairs, measure, workers)
    return ratios[f"{floor}-manager"], f"noise {ratios[f'{floor}-again']:.3f}"


def threads(run, nodes):
    return manager(run, nodes, "floor-threads", run.rounds * 2, 150, rate, workers=64)


def alone(run, nodes):
    return manager(run, nodes, "floor", run.rounds * 8, 200, lambda batch: batch["cpu_us"] / batch["ops"])


def hot_lock(run, nodes):
    variants = {"strict": {"strict": 1}, "plain": {}, "fenced": {"fencing": 1}}
    clients = {
        name: Client(name, run.peers["blocking"].with_options(**options), nodes.ports, nodes.servers)
        for name, options in variants.items()
    }
    strict, plain, fenced = (row["per_s"] for row in hot.compete(run, clients, hot.Load(1, hot.WORKERS), run.rounds))
    return min(plain, fenced) / strict, f"locks/s: {plain:.0f}, fenced {fenced:.0f}, strict {strict:.0f}"


def guard(run, nodes):
    """Most of the guard's cost on loopback is the time that the servers take for INFO, and its share depends on the
    machine. So the limit is relative to a baseline that sends the same commands. The ratio varies by a few percent from one
    start of the clients to the next, so this takes the median of many."""
    peers = {f"guard-{kind}": (kind, {}) for kind in ("floor-checked", "callbacks", "unguarded")}
    starts = [turns(run, peers, nodes.ports, 60, 100, pair) for _ in range(5 * run.rounds)]
    ratios = sorted(starts, key=lambda start: start["guard-callbacks"])[len(starts) // 2]
    ratio = ratios["guard-callbacks"]
    return ratio, f"{ratio / ratios['guard-unguarded']:.2f} against the guard disabled"


def guard_delay(run, nodes):
    proxy = Delay(run.programs["bench_delay_proxy"], DELAY_MS, nodes.ports)
    peers = {"far-plain": ("unguarded", {}), "far-again": ("unguarded", {}), "far-guarded": ("callbacks", {})}
    ratios = turns(run, peers, proxy.ports, run.rounds * 4, 20, acquire)
    proxy.stop()
    return ratios["far-guarded"], f"noise {ratios['far-again']:.3f}"


def cluster(run, _):
    """Each round has new servers and clients: two starts of the same processes differ by more than two turns do."""
    found = sorted(against_masters(run, 0, 16, 200) for _ in range(run.rounds))
    ratio, beside = found[len(found) // 2]
    return ratio, f"{len(found)} starts, from {found[0][0]:.3f} to {found[-1][0]:.3f}; in the median one: {beside}"


def cluster_far(run, _):
    return against_masters(run, DELAY_MS, run.rounds * 4, 20)


HURT = {"hung": (1, None), "dead": (None, 3), "both": (1, 3)}  # positions of the nodes to stop and to kill


def fault_times(run, nodes, ports, hung=None, dead=None):
    driver = run.peers["callbacks"].start("fault", ports, prefix="f", n=max(3, round(100 * run.scale)), warm=5)
    ready({"fault": driver})
    if dead is not None:
        nodes.kill(dead)
    if hung is not None:
        nodes.hang(hung)
    time.sleep(0.1)
    driver.tell("GO")
    times = []
    while (line := driver.line()) != "DONE":
        times.append(float(line.split()[3]))
    driver.end()
    if hung is not None:
        nodes.go_on(hung)
    if dead is not None:
        nodes.start_again(dead)
        nodes.initialize(run.programs["redlock"])  # skips the quarantine; no client is running
    return figures.spread(times)


@functools.cache
def fault_rounds(run, nodes):
    """One measurement serves both the p50 and the p99 promise."""
    proxy = Delay(run.programs["bench_delay_proxy"], DELAY_MS, nodes.ports)
    rounds = [
        {name: fault_times(run, nodes, proxy.ports, *victims) for name, victims in {"healthy": (), **HURT}.items()}
        for _ in range(run.rounds)
    ]
    proxy.stop()
    return rounds


def fault(which):
    def measure(run, nodes):
        rounds = fault_rounds(run, nodes)
        healthy = [one["healthy"][which] for one in rounds]
        ratios = {name: figures.ratio([one[name][which] for one in rounds], healthy) for name in HURT}
        each = ", ".join(f"{name} {ratio:.2f}" for name, ratio in ratios.items())
        return max(ratios.values()), f"{each}; healthy {figures.median(healthy):.0f} us"

    return measure


# name: (function that measures a ratio, comparison, bound, description of the ratio)
PROMISES = {
    "delay": (delay, "<=", 1.1, "2 ms each way to every node: acquire, against the baseline"),
    "threads": (threads, ">=", 0.6, "64 threads on names of their own, with LockManager: locks per second, against the baseline"),
    "hot": (hot_lock, ">=", 3, "64 threads on one name, with or without fencing: locks per second, against strict order"),
    "alone": (alone, "<=", 1.8, "one thread and LockManager: CPU time for lock and release, against the baseline"),
    "guard": (guard, "<=", 1.25, "lock and release on loopback, against the baseline with the guard's commands"),
    "guard_delay": (guard_delay, "<=", 1.03, "acquire with the guard, 2 ms each way, against without"),
    "fault": (fault("p50"), "<=", 1.1, "one node hung, one dead, or both, 2 ms each way: median acquire, against healthy"),
    "fault_p99": (fault("p99"), "<=", 2, "the same: what 99 of 100 do not exceed"),
    "agent_hung": (with_a_hung_node, "<=", 1.1, "GET and an extension through the agent with one node hung, against healthy"),
    "cluster": (cluster, "<=", 1.1, "acquire on five slots of a cluster on loopback, against five independent masters"),
    "cluster_far": (cluster_far, "<=", 1.1, "the same, 2 ms each way, where a second round trip would double the time"),
}


def promises(run):
    nodes, rows = run.nodes(5), []
    for name, (measure, relation, bound, title) in PROMISES.items():
        if run.only not in (None, name):
            continue
        ratio, beside = measure(run, nodes)
        holds = ratio <= bound if relation == "<=" else ratio >= bound
        rows.append(
            {"name": name, "title": title, "ratio": ratio, "bound": f"{relation} {bound}", "holds": holds, "beside": beside}
        )
        line = f"  {name:<11} {ratio:6.3f}  {relation} {bound:<5} {beside}"
        run.say(textwrap.fill(line, 80, subsequent_indent=" " * 31))
        if not holds:  # scripts/test shows this line
            run.say(f"MISSED: {name} is {ratio:.3f}; its limit is {relation} {bound}")
    nodes.stop()
    return {"rows": rows}
