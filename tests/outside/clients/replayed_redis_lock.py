"""Sends the commands of python-redis-lock 4, which is not installed here. test_clients.py says what the lines on standard
input and output mean."""
import sys
import time
import uuid

import redis
from orders import serve

server = redis.Redis(port=int(sys.argv[1]))
SIGNAL_MS = 1000
# Both scripts answer 0 for success.
FREE = server.register_script(
    """
    local lock, signal = KEYS[1], KEYS[2]
    if redis.call('get', lock) ~= ARGV[1] then return 1 end
    redis.call('del', signal)
    redis.call('lpush', signal, 1)
    redis.call('pexpire', signal, ARGV[2])
    redis.call('del', lock)
    return 0"""
)
RENEW = server.register_script(
    """
    local lock = KEYS[1]
    if redis.call('get', lock) ~= ARGV[1] then return 1 end
    if redis.call('ttl', lock) < 0 then return 2 end
    redis.call('expire', lock, ARGV[2])
    return 0"""
)


def keys(name: str) -> tuple[str, str]:
    return f"lock:{name}", f"lock-signal:{name}"


def acquire(name: str, value: str, seconds: int | None, timeout: int | None) -> bool:
    """Waits for the signal of a release: not at all if the timeout is None, and for ever if it is 0."""
    lock, signal = keys(name)
    if server.get(lock) == value.encode():
        raise RuntimeError(f"{name} is ours already")
    last = False
    while not server.set(lock, value, nx=True, ex=seconds):
        if last or timeout is None:
            return False
        last = server.blpop(signal, timeout) is None and timeout > 0
    return True


class RedisLock:
    """By default, a lock has no end, and only the signal wakes a waiter. An expiry sends none, so with a ttl this calls
    acquire(timeout=1) again and again."""

    def __init__(self) -> None:
        self.values: dict[str, str] = {}

    def lock(self, name: str, ttl: int, wait: int) -> bool:
        self.values[name] = uuid.uuid4().hex
        timeout = None if wait == 0 else 1 if ttl else 0
        end = time.monotonic() + wait / 1000
        while not acquire(name, self.values[name], ttl // 1000 or None, timeout):
            if time.monotonic() >= end:
                return False
        return True

    def extend(self, name: str, ttl: int) -> bool | None:
        return RENEW(keys(name), (self.values[name], ttl // 1000)) == 0

    def release(self, name: str) -> bool:
        return FREE(keys(name), (self.values[name], SIGNAL_MS)) == 0

    def release_other(self, name: str) -> bool:
        return FREE(keys(name), ("somebody else", SIGNAL_MS)) == 0


serve(RedisLock(), key=lambda name: keys(name)[0])
