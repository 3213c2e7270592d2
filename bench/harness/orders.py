"""The set `orders` of bench/run: like `overload`, but one process locks a new name for each request, and releases it at once."""

import json
import time
from typing import Any

from . import hot
from .chart import Row, curves
from .clients import ready
from .overload import ARRIVAL_TITLES, MARGIN_S, RAMP_S, WAIT_MS, arrivals, in_time
from .overview import redis_clients
from .processes import TIMEOUT_S
from .table import LINE, number

LOADS = (2000, 4000, 8000, 16_000, 32_000, 64_000, 128_000)  # requests per second
QUICK_LOADS = (200, 400)


def offer(run: Any, name: str, per_s: int) -> Row | None:
    """Measures one client at one load, on new nodes. Returns None if it is not installed."""
    ramp, seconds = (0.1, 0.4) if run.brief else (RAMP_S, run.rounds)
    nodes = run.nodes(5)
    client = redis_clients(run, nodes).get(name)
    if client is None:
        nodes.stop()
        return None
    driver = client.peer.start(
        "arrive", client.ports, prefix="order:", work=0, wait=WAIT_MS, warm=hot.JIT_PAIRS * client.peer.jit
    )
    schedule = arrivals(per_s, [0, ramp, ramp + seconds], seed=0)
    ready({name: driver})
    began = time.monotonic() + MARGIN_S + len(schedule) * 5e-6  # to write and read the schedule
    driver.tell(" ".join(f"{(began + at) * 1e6:.0f}" for at in [*schedule, ramp + seconds + MARGIN_S]))
    answer = json.loads(driver.line(seconds + TIMEOUT_S))
    driver.end()
    nodes.stop()
    title = ARRIVAL_TITLES.get(client.title, client.title)
    return {"name": name, "title": title, "ours": client.ours, **in_time([answer], (began + ramp) * 1e6, seconds)}


def orders(run: Any) -> dict[str, Any]:
    run.say(LINE.format("", "offered", "useful", "late", "p50, ms", "p99"))
    points: list[dict[str, Any]] = []
    names = ["blocking", "npm-redlock", "redlocknet"]
    for per_s in QUICK_LOADS if run.quick else LOADS:
        rows = [row for name in names if (row := offer(run, name, per_s))]
        # A client that has collapsed would need minutes to work off a still higher load.
        names = [row["name"] for row in rows if row["ours"] or row["per_s"] > 0]
        for row in rows:
            waits = (row["acquire_us"] and row["acquire_us"][which] / 1000 for which in ("p50", "p99"))
            run.say(LINE.format("  " + row["title"], *map(number, (per_s, row["per_s"], row["late_per_s"], *waits))))
        points.append({"offered_per_s": per_s, "members": rows})
    capacity = max(1, *(point["members"][0]["per_s"] for point in points))
    for point in points:
        point["multiple"] = float(f"{point['offered_per_s'] / capacity:.2g}")
    chart = curves(points, capacity, "A lock for each request", f"one process, five local nodes, a {WAIT_MS} ms deadline")
    (run.out / "orders.svg").write_text(chart, encoding="utf-8")
    run.say(f"{run.out}/orders.svg")
    return {"capacity_per_s": capacity, "points": points, "left_out": run.npm.missing}
