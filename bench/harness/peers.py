"""The clients that are measured: the interfaces of the library, the lower bounds, and clients from npm if npm is
available."""
from shared.processes import Failed, output

from .clients import Peer

NPM = {"npm-redlock": ("redlock4", "npm: redlock 4"), "npm-redlock-5": ("redlock5", "npm: redlock 5 beta"),
       "npm-universal": ("universal", "npm: redlock-universal")}


def loop_peers(driver, timeout_ms=0):
    """Returns the clients that bench_redlock can measure, by name. All run on one libuv loop, except `blocking` and
    `floor-threads`, which have one thread per worker. `timeout_ms` is the node timeout; 0 means the library's default."""
    def peer(name, title, kind="redlock-async", **options):
        return Peer(name, title, [driver], peer=kind, timeout=timeout_ms, **options)

    peers = [
        peer("floor", "baseline", "floor", bound=True),
        peer("again", "baseline again (noise)", "floor", bound=True),
        peer("single", "baseline, one node", "floor", bound=True),
        peer("floor-checked", "baseline with the guard's commands", "floor-checked", bound=True),
        peer("floor-threads", "baseline with threads", "floor-threads", bound=True),
        peer("callbacks", "callbacks"),
        peer("trying", "callbacks, no queue", line=0),
        peer("strict", "callbacks, strict order", strict=1),
        peer("coroutine", "coroutines", "redlock-coroutine"),
        peer("blocking", "LockManager (threads)", "redlock-blocking"),
        peer("unguarded", "callbacks, unguarded", guard=0),
        peer("fenced", "callbacks, fenced", fencing=1),
        peer("tls", "callbacks, TLS"),
        peer("hung", "callbacks, one node hung"),
        peer("dead", "callbacks, one node dead"),
        peer("hung_dead", "callbacks, one hung and one dead"),
    ]
    return {one.name: one for one in peers}


def as_peer(name):
    """Describes a client in measurements where clients wait for a lock. There the floor, the minimal client, is not a
    lower bound: it polls, and others may be faster."""
    return {"bound": False, **({"title": "baseline, polling every ms"} if name == "floor" else {})}


class Npm:
    """Clients from npm. npm installs the packages into a directory of the build, in the versions of package-lock.json."""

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
        except Failed as error:
            self.missing = str(error)

    def peers(self):
        return {name: Peer(name, NPM[name][1], [self._run, self._place], peer=NPM[name][0], min_share=0.2, jit=True)
                for name in self._loads}
