"""The sets of measurements that bench/run offers, by name."""
from .agent import agent
from .choosing import choosing
from .contention import contention
from .core import core
from .dotnet import package
from .growth import growth
from .handover import handover
from .holding import holding
from .idle import idle
from .latency import latency
from .names import names
from .orders import orders
from .overload import overload
from .overview import overview
from .promises import promises
from .start import start
from .storm import storm
from .throughput import throughput
from .waiting import waiting

# name: (description, function, rounds)
SETS = {
    "overview": ("free locks and a hot lock: this library, npm, .NET and etcd, with a chart", overview, 12),
    "latency": ("acquire and release: 1 to 7 nodes, 0 to 10 ms away, every face and kind, nodes out", latency, 20),
    "throughput": ("locks per second of 1 to 1024 workers on names of their own", throughput, 10),
    "handover": ("from a release to the next holder, 2 to 16 processes", handover, 8),
    "contention": ("one lock, processes and workers: waits, requests, shares", contention, 12),
    "overload": ("one lock, more requests than it can serve: this library, npm, .NET and etcd, with a chart", overload, 4),
    "orders": ("a new lock for each request, up to overload: this library, npm and .NET, with a chart", orders, 4),
    "holding": ("10 000 leases under the watchdog: memory, CPU time, punctuality", holding, 1),
    "waiting": ("200 calls that wait for a lock that is held: CPU time, requests", waiting, 1),
    "idle": ("5 000 clients that have nothing to do, and the CPU time of the nodes", idle, 1),
    "storm": ("2 000 clients lose their connections, and all want a lock at once", storm, 1),
    "names": ("100 000 leases; list, top and doctor with a million locks", names, 1),
    "growth": ("each feature through each interface, at two sizes: CPU time, memory, bytes sent", growth, 1),
    "choosing": ("a lock in Redis, etcd and databases, compared with bare statements; docs/reference/performance.md", choosing, 20),
    "start": ("redlock run x -- true as a whole process, compared with etcdctl lock", start, 30),
    "agent": ("clients of other languages, with the nodes themselves and through redlock agent", agent, 15),
    "dotnet": ("the NuGet package, RedLock.net and DistributedLock.Redis: 64 locks, and a hot one", package, 18),
    "core": ("machines and codec without any node: ns, allocations, MB/s", core, 5),
    "promises": ("the timed ratios, with their limits", promises, 5),
}
BUNDLES = {
    "quick": ("a small part of every set but promises, in about two minutes", [name for name in SETS if name != "promises"]),
    "all": ("every set in full", list(SETS)),
}


def names_of(chosen):
    return BUNDLES[chosen][1] if chosen in BUNDLES else [chosen]


def explain():
    for title, lines in (("sets", SETS), ("bundles", BUNDLES)):
        print(f"{title}:")
        for name, (text, *_) in lines.items():
            print(f"  {name:<11} {text}")
