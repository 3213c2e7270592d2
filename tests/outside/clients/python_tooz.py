"""The lock of OpenStack's tooz. test_clients.py says what the lines on standard input and output mean."""
import functools
import sys
import uuid

from orders import serve
from tooz import ToozError, coordination, locking


@functools.cache
def coordinator(ttl: int) -> coordination.CoordinationDriver:
    """A coordinator has one ttl for all its locks. Its heartbeat extends them, and overwrites a key of its own."""
    options = f"?lock_timeout={ttl // 1000}" if ttl else ""
    made = coordination.get_coordinator(f"redis://127.0.0.1:{sys.argv[1]}{options}", uuid.uuid4().hex.encode())
    made.start(start_heart=True)
    return made


def lock_of(name: str, ttl: int) -> locking.Lock:
    return coordinator(ttl).get_lock(name.encode())


class Tooz:
    def __init__(self) -> None:
        self.held: dict[str, locking.Lock] = {}

    def lock(self, name: str, ttl: int, wait: int) -> bool:
        self.held[name] = lock_of(name, ttl)
        return bool(self.held[name].acquire(blocking=wait / 1000 or False))

    def extend(self, name: str, ttl: int) -> bool | None:
        return None

    def release(self, name: str) -> bool:
        return bool(self.held[name].release())

    def release_other(self, name: str) -> bool:
        """tooz refuses this without asking the server."""
        return bool(lock_of(name, 0).release())


serve(Tooz(), key=lambda name: str(lock_of(name, 0).name), failure=ToozError)
