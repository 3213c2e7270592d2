"""The set `throughput` of bench/run: locks per second, depending on the number of workers. Each worker uses its own
lock, so no one waits for another. The limits are the client, five servers and the processors."""
from .clients import by_turns, ready, settle, summary
from .cpu import Metered
from .table import table

WORKERS = (1, 4, 16, 64, 256, 1024)
NAMES = ("floor", "again", "callbacks", "coroutine", "unguarded", "fenced", "blocking", "floor-threads")
THREADED = ("blocking", "floor-threads")  # one thread per worker
MAX_THREADS = 256
PAIRS = 4000        # pairs per batch, over all workers; enough for start and end not to matter
# The maximum number of pairs for each worker in a batch. A pair is one acquire and its release. Without this limit, a
# single worker would do all 4000 pairs itself, which takes seconds.
PAIRS_ALONE = 200


def point(run, nodes, workers):
    peers = {name: run.peers[name] for name in NAMES if name not in THREADED or workers <= MAX_THREADS}
    peers = {**peers, **run.npm.peers()}
    drivers = {name: Metered(peer.start("times", nodes.ports, workers=workers), nodes.servers) for name, peer in peers.items()}
    ready(drivers)
    settle()
    pairs = min(PAIRS_ALONE, PAIRS / workers) * run.scale
    batches = by_turns(drivers, run.rounds, lambda name: max(2, round(pairs * peers[name].share)),
                       run.progress(f"{workers} workers"))
    for driver in drivers.values():
        driver.end()
    members = [{**peers[name].described(), **summary(some, batches["floor"])} for name, some in batches.items()]
    run.say(table(members))
    noise = next(member["ratio"] for member in members if member["name"] == "again")
    return {"workers": workers, "noise": noise, "members": [member for member in members if member["name"] != "again"]}


def throughput(run):
    nodes = run.nodes(5)
    points = [point(run, nodes, workers) for workers in ((1, 8, 64) if run.quick else WORKERS)[:run.most]]
    nodes.stop()
    return {"nodes": 5, "points": points, "left_out": run.npm.missing}
