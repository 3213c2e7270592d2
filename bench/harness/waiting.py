"""The set `waiting` of bench/run: many calls of one client wait for a lock that another process keeps. It measures
their cost while nothing happens: CPU time, and requests to the servers."""
import json

from .clients import ready, settle

WAITERS = 200
SPAN_MS = 20000


def waiting(run):
    cases = []
    for name in ("callbacks",) if run.quick else ("callbacks", "unguarded", "trying"):
        peer, nodes = run.peers[name], run.nodes(5)
        waiters, span_ms = (20, 1000) if run.brief else (WAITERS, SPAN_MS)
        holder = peer.start("hold", nodes.ports, n=1, prefix="held")  # the lock is named held0
        driver = peer.start("wait", nodes.ports, workers=waiters, prefix="held0")
        ready({"holder": holder, name: driver})
        holder.ask("GO")
        settle()
        progress = run.progress(f"{waiters} waiters, {peer.title}")
        before = nodes.requests()
        # The holder's watchdog sends requests, too. Count them first, while nobody waits, to report them separately.
        alone = json.loads(holder.ask(span_ms))
        of_holder = nodes.requests() - before
        progress(1, 3)
        driver.ask("GO")
        progress(2, 3)
        before = nodes.requests()
        holder.tell(span_ms)
        said = json.loads(driver.ask(span_ms))
        holder.line()
        of_all = nodes.requests() - before
        progress(3, 3)
        cases.append({**peer.described(), "waiters": said["waiting"], "cpu_share": said["cpu_us"] / said["wall_us"],
                      "requests_per_s": of_all / said["wall_us"] * 1e6, "holder_requests_per_s": of_holder / alone["wall_us"] * 1e6})
        driver.end()
        holder.end()
        nodes.stop()
    return {"nodes": 5, "cases": cases}
