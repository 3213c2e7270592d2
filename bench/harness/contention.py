"""The set `contention` of bench/run. Several processes with several workers each take one lock as often as they can,
and release it at once. The results are how long they wait, how evenly they get the lock, and how many requests the
servers receive for each grant. Workers of one process form cohorts, except with `strict`."""
import json

from shared.processes import Failed

from . import figures
from .clients import ready, settle
from .peers import as_peer

CASES = ((1, 16), (1, 100), (2, 1), (4, 1), (8, 1), (16, 1), (4, 4), (10, 10), (200, 10))
NAMES = ("floor", "callbacks", "strict", "trying", "unguarded", "blocking")
SPAN_MS = 1000
MAX_BASELINE_CONTENDERS = 8  # the floor polls every millisecond; with more contenders, hardly any gets the lock
MAX_OTHER_CONTENDERS = 100  # more contenders only show how the wait queue grows
MAX_NPM_CONTENDERS = 4    # with more contenders, one second of work takes minutes, because leftover keys last for their ttl


def one_peer(run, peer, nodes, case, rounds):
    processes, workers = case
    drivers = [peer.start("share", nodes.ports, prefix=peer.name, workers=workers) for _ in range(processes)]
    try:
        ready({f"{peer.name} {i}": driver for i, driver in enumerate(drivers)})
        settle()
        before, batches = nodes.requests(), [[] for _ in drivers]
        for _ in range(rounds):
            for driver in drivers:
                driver.tell(SPAN_MS)  # as long in a brief run, because every worker must get the lock once
            for driver, some in zip(drivers, batches):
                some.append(json.loads(driver.line()))
        requests = nodes.requests() - before
    finally:  # end all processes, because one that hangs would disturb the next clients
        for driver in drivers:
            driver.end()
    waits = [t for some in batches for batch in some for t in batch["acquire_us"]]
    shares = [sum(batch["ops"] for batch in some) for some in batches]
    wall_us = sum(max(some[i]["wall_us"] for some in batches) for i in range(rounds))
    return {"sections": sum(shares), "per_s": sum(shares) / wall_us * 1e6, "wait_us": figures.spread(waits),
            "distribution": figures.distribution(waits), "shares": shares, "apart": figures.shares_apart(shares),
            "requests": requests / max(1, sum(shares)),
            "failed": sum(batch["failed"] + batch["errors"] for some in batches for batch in some),
            "overlaps": figures.overlaps([hold for some in batches for batch in some for hold in batch["held_us"]])}


def contention(run):
    nodes = run.nodes(5)
    peers, npm, cases = {name: run.peers[name] for name in NAMES[:run.most]}, run.npm.peers(), []
    for case in (((2, 1), (4, 4)) if run.quick else CASES)[:run.most]:
        processes, workers = case
        chosen = {name: peer for name, peer in peers.items() if name != "floor" or processes * workers <= MAX_BASELINE_CONTENDERS}
        if processes * workers > MAX_OTHER_CONTENDERS:
            chosen = {"callbacks": peers["callbacks"]}
        chosen.update(npm if processes * workers <= MAX_NPM_CONTENDERS else {})
        members, progress = [], run.progress(f"{processes} processes x {workers} workers")
        for i, (name, peer) in enumerate(chosen.items()):
            said = {**peer.described(), **as_peer(name)}
            try:
                members.append({**said, **one_peer(run, peer, nodes, case, max(1, run.rounds // 4))})
            except Failed as error:
                members.append({**said, "stuck": str(error)})
            nodes.forget(peer.name)
            progress(i + 1, len(chosen))
        cases.append({"processes": processes, "workers": workers, "members": members})
    nodes.stop()
    return {"nodes": 5, "cases": cases, "left_out": run.npm.missing}
