"""The set `handover` of bench/run: how fast a lock passes from one process to the next. All processes want one lock.
When the others have waited for a while, the holder is told to release it. The time runs from the call of release until
the next process has the lock, by the clock that all processes share. Only then does the former holder ask for the lock
again. Otherwise it could get the lock by a lucky first attempt, which is not a hand-over.

The lower bound is the round trip of a release to a majority: before that, the next process cannot have the lock. The
floor, a minimal client that polls every millisecond, shows the cost of waiting without a queue."""
import json
import random
import select
import time

from shared.processes import Failed

from . import figures
from .clients import ready, settle
from .peers import as_peer

PROCESSES = (2, 4, 8, 16, 200)
MAX_OTHER_CONTENDERS = 16  # more processes only show how the wait queue grows
NAMES = ("floor", "callbacks", "trying", "unguarded", "blocking")
HANDOVERS = 4  # hand-overs in each round
QUIET_PAIRS = 200
# In seconds. The holder keeps the lock for a random time in this range. So its release is never in step with the
# clients that ask for the lock at regular intervals.
WAITED_S = (0.02, 0.12)


def whose_line(drivers, waiting, until):
    """Returns the number of the first waiting process that has answered, or None after the time limit."""
    while (left := until - time.monotonic()) > 0:
        for i in waiting:
            if drivers[i].has_line():
                return i
        select.select([drivers[i] for i in waiting], [], [], left)
    return None


def hand_over(drivers, times, luck, random_source):
    """Returns a function that does one hand-over. One process holds the lock and all others wait. The results go into
    `times` and `luck`."""
    if drivers[0].ask("A").split()[1] != "1":
        raise Failed(f"{drivers[0].name}: a lock that nobody holds was not granted")
    holder = 0
    waiting = set(range(len(drivers))) - {0}
    for i in waiting:
        drivers[i].tell("A")

    def once():
        nonlocal holder
        time.sleep(random_source.uniform(*WAITED_S))
        drivers[holder].tell("R")
        release = drivers[holder].line().split()
        until = time.monotonic() + 30
        before, holder = holder, None
        while holder is None and (i := whose_line(drivers, waiting, until)) is not None:
            answer = drivers[i].line().split()
            if answer[1] == "0":  # 0: this process gave up waiting
                luck["gave_up"] += 1
                drivers[i].tell("A")
                continue
            waiting.discard(i)
            holder = i
            times.append((int(answer[3]) - int(release[2])) / 1e3)
            luck["round_trips"].append((int(release[3]) - int(release[2])) / 1e3)
            luck["held"][i] += 1
            drivers[before].tell("A")
            waiting.add(before)
        return holder is not None
    return once


def quiet_release_us(run, nodes):
    """Measures the lower bound of a hand-over: the time of a release while no other process wants the lock."""
    driver = run.peers["floor"].start("times", nodes.ports, prefix="quiet", workers=1)
    ready({"floor": driver})
    batch = json.loads(driver.ask(QUIET_PAIRS))
    driver.end()
    return figures.median(batch["release_us"])


def one_peer(run, peer, nodes, processes, handovers):
    drivers = [peer.start("serve", nodes.ports, prefix=peer.name) for _ in range(processes)]
    ready({f"{peer.name} {i}": driver for i, driver in enumerate(drivers)})
    settle()
    times, luck = [], {"gave_up": 0, "round_trips": [], "held": [0] * processes}
    nodes_before = nodes.requests()
    once = hand_over(drivers, times, luck, random.Random(processes))
    while len(times) < handovers and once():
        pass
    requests = nodes.requests() - nodes_before
    for driver in drivers:
        driver.end()
    nodes.forget(peer.name)
    return times, luck, requests


def handover(run):
    nodes = run.nodes(5)
    peers = {**{name: run.peers[name] for name in NAMES[:run.most]}, **run.npm.peers()}
    points = []
    for processes in ((2, 8) if run.quick else PROCESSES)[:run.most]:
        if processes > MAX_OTHER_CONTENDERS:
            peers = {"callbacks": peers["callbacks"]}
        members, progress = [], run.progress(f"{processes} processes")
        bound_us = quiet_release_us(run, nodes)
        for i, (name, peer) in enumerate(peers.items()):
            times, luck, requests = one_peer(run, peer, nodes, processes, max(2, round(HANDOVERS * run.rounds * run.scale)))
            members.append({**peer.described(), **as_peer(name), "handover_us": figures.spread(times),
                            "distribution": figures.distribution(times), "gave_up": luck["gave_up"],
                            "release_us": figures.median(luck["round_trips"]), "held": luck["held"],
                            "requests": requests / max(1, len(times))})
            progress(i + 1, len(peers))
        points.append({"processes": processes, "bound_us": bound_us, "members": members})
    nodes.stop()
    return {"nodes": 5, "points": points, "left_out": run.npm.missing}
