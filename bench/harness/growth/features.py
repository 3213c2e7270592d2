"""The features that `growth` measures, as steps that the driver of every interface understands.

A step is a line with a verb and calls. A call is KIND/NAME, or KIND/NAME,NAME,... for several locks at once. The kinds are
lock, fenced, shared, permitN, leader, and key for the agent's SET NX. A driver answers DONE, or else says what failed.

each      acquires and releases, one call after another
pass      starts all calls at once, and releases each lock as soon as it is granted
hold      starts all calls at once, each for one lock, and keeps the locks
extend    lasts until every held lock has been extended once
free      releases the held locks
find, list, inspect, break      do what the CLI's leader, list, inspect and break do
"""

from collections.abc import Callable
from typing import NamedTuple

Step = tuple[str, list[str]]

LIBRARY = ("C++", "C", ".NET")
ACCOUNTS = 20  # that the calls of `carts` share


class Feature(NamedTuple):
    name: str
    sizes: dict[str, int]  # the usual size for each interface that has the feature
    steps: Callable[[int], list[Step]]
    blocked: bool = False  # another client holds the locks at first, so that all calls wait
    stored: bool = False  # the nodes have as many locks as the size


def everywhere(size: int, cli: int = 5) -> dict[str, int]:
    """The CLI's size is smaller, because each of its calls is a process."""
    return {**dict.fromkeys(LIBRARY, size), "CLI": cli, "agent": size}


def distinct(kind: str, count: int) -> list[str]:
    return [f"{kind}/order:{i + 1}" for i in range(count)]


def held(calls: list[str]) -> list[Step]:
    return [("hold", calls), ("extend", []), ("free", [])]


def several(count: int) -> list[Step]:
    return [("each", ["lock/" + ",".join(f"item:{i}" for i in range(count))] * 5)]


def carts(count: int) -> list[Step]:
    pairs = ((i % ACCOUNTS, (i + 1 + i // ACCOUNTS % (ACCOUNTS - 1)) % ACCOUNTS) for i in range(count))
    return [("pass", [f"lock/account:{a},account:{b}" for a, b in pairs])]


def mixed(count: int) -> list[Step]:
    return [("pass", [f"{'shared' if i % 4 else 'lock'}/prices" for i in range(count)])]


FEATURES = [
    Feature("locks", everywhere(200), lambda n: [("each", distinct("lock", n))]),
    Feature("fencing", everywhere(200), lambda n: [("each", distinct("fenced", n))]),
    Feature("leases", everywhere(1000), lambda n: held(distinct("lock", n))),
    Feature("several", everywhere(100, cli=100), several),
    Feature("permits", everywhere(99), lambda n: [("hold", [f"permit{n}/pool"] * n), ("free", [])]),
    Feature("readers", everywhere(99), lambda n: [("hold", ["shared/prices"] * n), ("free", [])]),
    Feature("waiters", everywhere(500), lambda n: [("pass", ["lock/hot"] * n)], blocked=True),
    Feature("queues", everywhere(200), lambda n: [("pass", distinct("lock", n))], blocked=True),
    Feature("semaphore", everywhere(200), lambda n: [("pass", ["permit3/pool"] * n)], blocked=True),
    Feature("read-write", everywhere(200), mixed, blocked=True),
    Feature("carts", everywhere(200), carts, blocked=True),
    Feature("transfers", everywhere(1000), lambda n: [("pass", ["lock/account:1,account:2"] * n)], blocked=True),
    Feature("leaders", {"C++": 100, ".NET": 100, "CLI": 5}, lambda n: [("hold", distinct("leader", n)), ("free", [])]),
    Feature("find-leader", {"C++": 10, "CLI": 5}, lambda n: [("find", distinct("lock", n))], stored=True),
    Feature("list", {"C++": 2000, "CLI": 2000, "agent": 2000}, lambda n: [("list", [])], stored=True),
    Feature("inspect", {"C++": 200, "CLI": 200, "agent": 200}, lambda n: [("inspect", distinct("lock", n))], stored=True),
    Feature("break", {"C++": 10, "CLI": 100}, lambda n: [("break", distinct("lock", n))], stored=True),
    Feature("keys", {"agent": 200}, lambda n: [("each", distinct("key", n))]),
    Feature("held-keys", {"agent": 1000}, lambda n: held(distinct("key", n))),
]
