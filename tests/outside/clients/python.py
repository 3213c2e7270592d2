"""The lock of the Python package redis. test_clients.py says what the lines on standard input and output mean."""
import sys

import redis
from orders import serve
from redis.exceptions import LockError
from redis.lock import Lock

server = redis.Redis(port=int(sys.argv[1]))


def lock_of(name: str, ttl: int, wait: int) -> Lock:
    return server.lock(name, timeout=ttl / 1000, sleep=0.03, blocking=wait > 0, blocking_timeout=wait / 1000 or None)


def release(lock: Lock) -> bool:
    try:
        lock.release()
    except LockError:
        return False
    return True


class Python:
    def __init__(self) -> None:
        self.held: dict[str, Lock] = {}

    def lock(self, name: str, ttl: int, wait: int) -> bool:
        self.held[name] = lock_of(name, ttl, wait)
        return self.held[name].acquire()

    def extend(self, name: str, ttl: int) -> bool | None:
        try:
            return self.held[name].extend(ttl / 1000, replace_ttl=True)
        except LockError:
            return False

    def release(self, name: str) -> bool:
        return release(self.held[name])

    def release_other(self, name: str) -> bool:
        other = lock_of(name, 1000, 0)
        other.local.token = b"somebody else"
        return release(other)


serve(Python())
