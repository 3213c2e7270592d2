"""The clients that are measured: the interfaces of the library, the lower bounds, and clients from npm if npm is
available."""
from shared.processes import Failed, output

from .clients import Peer

GUARDED_TTL_MS = 2000  # also the time for which new nodes settle, once per set of nodes
NPM = {"npm-redlock": ("redlock4", "npm: redlock 4"), "npm-redlock-5": ("redlock5", "npm: redlock 5 beta"),
       "npm-universal": ("universal", "npm: redlock-universal")}


def loop_peers(driver, timeout_ms=0):
    """Returns the clients that bench_redlock can measure, by name. All run on one libuv loop, except `blocking` and
    `floor-threads`, which have one thread per worker. `timeout_ms` is the node timeout; 0 means the library's default."""
    def peer(name, title, kind="redlock-async", **options):
        return Peer(name, title, [driver], peer=kind, timeout=timeout_ms, **options)

    guarded = {"guard": 1, "ttl": GUARDED_TTL_MS}
    peers = [
        peer("floor", "bound: the floor over all nodes", "floor", bound=True),
        peer("again", "the floor once more (noise)", "floor", bound=True),
        peer("single", "bound: one node's round trip", "floor", bound=True),
        peer("floor-threads", "bound: the floor with threads", "floor-threads", bound=True),
        peer("bare", "the client under all faces", "redlock"),
        peer("callbacks", "callbacks"),
        peer("trying", "callbacks, no queue", line=0),
        peer("coroutine", "coroutines", "redlock-coroutine"),
        peer("blocking", "LockManager (threads)", "redlock-blocking"),
        peer("guarded", "callbacks, guarded", **guarded),
        peer("fenced", "callbacks, fenced", fencing=1),
        peer("both", "callbacks, guarded and fenced", fencing=1, **guarded),
        peer("tls", "callbacks, TLS"),
        peer("hung", "callbacks, one node hung"),
        peer("dead", "callbacks, one node dead"),
        peer("hung_dead", "callbacks, one hung and one dead"),
    ]
    return {one.name: one for one in peers}


def as_peer(name):
    """Describes a client in measurements where clients wait for a lock. There the floor, the minimal client, is not a
    lower bound: it polls, and others may be faster."""
    return {"bound": False, **({"title": "the floor, polling every ms"} if name == "floor" else {})}


class Npm:
    """Clients from npm. npm installs the packages into a folder of the build, in the versions of package-lock.json."""

    def __init__(self, bench, place, wanted):
        self._run, self._place = bench / "peers" / "npm" / "run", place
        self.missing, self._loads = None, []
        if not wanted:
            return
        try:
            output([self._run, "--install-only", place], timeout=300)
            for name, (kind, _) in NPM.items():
                output([self._run, place, "--mode", "check", "--peer", kind])
                self._loads.append(name)
        except Failed as fault:
            self.missing = str(fault)

    def peers(self):
        return {name: Peer(name, NPM[name][1], [self._run, self._place], peer=NPM[name][0], least_share=0.2)
                for name in self._loads}
