"""The set `overload` of bench/run: requests for one lock arrive whether or not earlier ones are done, and each has a deadline.
It produces the chart of useful throughput against offered load in docs/reference/performance.md."""

import json
import random
import time
from typing import Any

from shared.processes import Failed

from . import etcd, figures, hot
from .chart import Row, curves
from .clients import Client, Peer, ready
from .nodes import Delay
from .overview import redis_clients
from .processes import TIMEOUT_S
from .table import LINE, number

LOAD = hot.Load(processes=4, workers=16, work_us=5000)  # the workers only measure the capacity
MULTIPLES = (0.2, 0.5, 1, 2, 10, 50)  # of the capacity
QUICK_MULTIPLES = (0.5, 2)
DELAY_MS = 2  # each way
WAIT_MS = 500
# An overloaded FIFO queue serves requests just before they expire. Timer resolution and scheduling must not decide whether
# such a grant counts.
TOLERANCE_MS = 10
RAMP_S = 2  # not counted, so that the queues reach a steady state
ARRIVAL_TITLES = {"redlock LockManager": "redlock acquire_async"}  # no thread waits for a request
MARGIN_S = 0.2  # for the drivers to read their input before the first arrival, and to finish the last hold


def arrivals(per_s: float, phases: list[float], seed: int) -> list[float]:
    """Returns the sorted arrival times of one process, in seconds. `phases` are the boundaries of consecutive intervals. This
    is a Poisson process conditioned on the expected count in each interval, so the offered load has no sampling error."""
    uniform = random.Random(seed).uniform
    return sorted(uniform(a, b) for a, b in zip(phases, phases[1:]) for _ in range(round(per_s * (b - a))))


def useful(title: str, answers: list[Row], from_us: float, seconds: float) -> Row:
    """Like in_time(), but fails if the lock ever had two holders."""
    if overlaps := figures.overlaps([hold for answer in answers for hold in answer["held_us"]]):
        raise Failed(f"{title} granted a lock that was still held, {overlaps} times")
    return in_time(answers, from_us, seconds)


def in_time(answers: list[Row], from_us: float, seconds: float) -> Row:
    """Summarizes the grants of all processes in the measured interval."""
    grants = [grant for answer in answers for grant in zip(answer["held_us"], answer["acquire_us"])]
    waits = [wait for (began, _), wait in grants if 0 <= began - from_us < seconds * 1e6]
    timely = sum(wait <= (WAIT_MS + TOLERANCE_MS) * 1000 for wait in waits)
    return {"per_s": timely / seconds, "late_per_s": (len(waits) - timely) / seconds, "acquire_us": figures.spread(waits)}


def offer(run: Any, client: Client, per_s: float, **options: object) -> Row:
    """Measures one client at one load. It gets new processes and a new lock, since a backlog can take minutes to drain."""
    ramp, seconds = (0.1, 0.4) if run.brief else (RAMP_S, run.rounds)
    options |= {"prefix": f"overload-{client.peer.name}-{per_s:.0f}", "work": LOAD.work_us, "wait": WAIT_MS}
    options["warm"] = hot.JIT_PAIRS // 2 * client.peer.jit
    drivers = {i: client.peer.start("arrive", client.ports, **options) for i in range(LOAD.processes)}
    schedules = [arrivals(per_s / LOAD.processes, [0, ramp, ramp + seconds], seed) for seed in drivers]
    ready(drivers)
    began = time.monotonic() + MARGIN_S
    for driver, schedule in zip(drivers.values(), schedules):
        driver.tell(" ".join(f"{(began + at) * 1e6:.0f}" for at in [*schedule, ramp + seconds + MARGIN_S]))
    answers = [json.loads(driver.line(seconds + TIMEOUT_S)) for driver in drivers.values()]
    for driver in drivers.values():
        driver.end()
    found = useful(client.title, answers, (began + ramp) * 1e6, seconds)
    return {"name": client.peer.name, "title": ARRIVAL_TITLES.get(client.title, client.title), "ours": client.ours, **found}


def offer_to_etcd(run: Any, peer: Peer, per_s: float) -> Row:
    """etcd's servers keep a backlog too, so each load gets a new cluster."""
    cluster = etcd.Etcd(syncs=True)
    delay = Delay(run.programs["bench_delay_proxy"], DELAY_MS, [cluster.url.rpartition(":")[2]])
    leases = LOAD.workers + round(2 * per_s / LOAD.processes * WAIT_MS / 1000)  # twice the requests that wait at a time
    row = offer(run, Client(peer.title, peer, [], []), per_s, node=f"http://127.0.0.1:{delay.ports[0]}", workers=leases)
    delay.stop()
    cluster.stop()
    return row


def overload(run: Any) -> dict[str, Any]:
    nodes = run.nodes(5)
    delay = Delay(run.programs["bench_delay_proxy"], DELAY_MS, nodes.ports)
    known = redis_clients(run, nodes)
    clients = [known[name]._replace(ports=delay.ports) for name in ("blocking", "npm-redlock", "redlocknet") if name in known]
    etcd_driver = etcd.driver_if_installed(run)
    capacity = hot.compete(run, {"blocking": clients[0]}, LOAD, run.rounds)[0]["per_s"]
    run.say(f"  capacity: {number(capacity)} locks/s\n" + LINE.format("", "offered", "useful", "late", "p50, ms", "p99"))
    points = []
    for multiple in QUICK_MULTIPLES if run.quick else MULTIPLES:
        per_s = multiple * capacity
        rows = [offer(run, client, per_s) for client in clients]
        if etcd_driver:
            rows.append(offer_to_etcd(run, Peer("etcd", "etcd, with fsync", [etcd_driver]), per_s))
        for row in rows:
            waits = (row["acquire_us"] and row["acquire_us"][which] / 1000 for which in ("p50", "p99"))
            run.say(LINE.format("  " + row["title"], *map(number, (per_s, row["per_s"], row["late_per_s"], *waits))))
        points.append({"multiple": multiple, "offered_per_s": per_s, "members": rows})
    delay.stop()
    nodes.stop()
    subtitle = (
        f"{LOAD.processes} processes, {LOAD.work_us / 1000:g} ms of work, a {WAIT_MS} ms deadline, a {2 * DELAY_MS} ms round trip"
    )
    (run.out / "overload.svg").write_text(curves(points, capacity, "One lock under overload", subtitle), encoding="utf-8")
    run.say(f"{run.out}/overload.svg")
    return {"capacity_per_s": capacity, "points": points, "left_out": run.npm.missing}
