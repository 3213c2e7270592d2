"""The set `holding` of bench/run: one client holds ten thousand leases, and its watchdog extends them. It measures the
memory and CPU time of client and servers, and how late extensions begin. The ttl is the default of 10 s, and the
watchdog extends a lease every third of it."""
import json
from typing import Any

from shared.processes import Failed

from .clients import ready, settle

TTL_MS = 10000
LEASES = 10000
SPANS = 2  # how long to measure, in ttls


def hold(run: Any, name: str, leases: int) -> dict[str, Any]:
    peer, nodes = run.peers[name], run.nodes(5)
    # Even in a brief run the ttl is long enough that no lease is lost if the machine stalls.
    ttl_ms, count, spans = (6000, 100, 1) if run.brief else (TTL_MS, leases, SPANS)
    driver = peer.start("hold", nodes.ports, n=count, ttl=ttl_ms)
    ready({name: driver})
    settle()
    progress, empty = run.progress(f"{count} leases, {peer.title}"), nodes.memory()
    acquired = json.loads(driver.ask("GO"))
    if not acquired["held"]:
        raise Failed(f"{peer.title}: none of {count} free locks was granted")
    progress(1, 3)
    driver.ask(round(ttl_ms / 3))  # skips the first extensions, which are as far apart as the acquires were
    progress(2, 3)
    before = nodes.cpu_us()
    held = json.loads(driver.ask(spans * ttl_ms))
    servers = nodes.cpu_us() - before
    progress(3, 3)
    case = {**peer.described(), "leases": acquired["held"], "ttl_ms": ttl_ms, "acquire_wall_us": acquired["wall_us"],
            "bytes_per_lease": held["bytes"] / acquired["held"],
            "server_bytes_per_lease": (nodes.memory() - empty) / acquired["held"] / len(nodes.ports),
            "cpu_share": held["cpu_us"] / held["wall_us"], "server_cpu_share": servers / held["wall_us"],
            "cpu_us_per_extension": held["cpu_us"] / max(1, held["extensions"]),
            "extensions": held["extensions"], "lost": held["lost"], "late_us": held["late_us"]}
    driver.end()
    nodes.stop()
    return case


def holding(run):
    return {"nodes": 5, "cases": [hold(run, name, LEASES) for name in (("callbacks",) if run.quick else ("callbacks", "unguarded"))]}
