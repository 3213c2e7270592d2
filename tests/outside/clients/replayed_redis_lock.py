"""Sends the commands of python-redis-lock 4, which is not installed here. test_clients.py says what the lines on standard
input and output mean."""
import sys
import uuid

import redis
from orders import serve

server = redis.Redis(port=int(sys.argv[1]))
SIGNAL_MS = 1000
UNLIMITED_MS = 60_000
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
    """Waits for the signal of a release: not at all if the timeout is None. If it is 0, tries again after each ttl."""
    lock, signal = keys(name)
    if server.get(lock) == value.encode():
        raise RuntimeError(f"{name} is ours already")
    last = False
    while not server.set(lock, value, nx=True, ex=seconds):
        if last or timeout is None:
            return False
        last = server.blpop(signal, timeout or seconds or 0) is None and timeout > 0
    return True


class RedisLock:
    """By default, a lock has no expiry. The tests' longest wait stands for acquire() without a timeout."""

    def __init__(self) -> None:
        self.values: dict[str, str] = {}

    def lock(self, name: str, ttl: int, wait: int) -> bool:
        self.values[name] = uuid.uuid4().hex
        timeout = None if wait == 0 else 0 if wait >= UNLIMITED_MS else wait // 1000
        return acquire(name, self.values[name], ttl // 1000 or None, timeout)

    def extend(self, name: str, ttl: int) -> bool | None:
        return RENEW(keys(name), (self.values[name], ttl // 1000)) == 0

    def release(self, name: str) -> bool:
        return FREE(keys(name), (self.values[name], SIGNAL_MS)) == 0

    def release_other(self, name: str) -> bool:
        return FREE(keys(name), ("somebody else", SIGNAL_MS)) == 0


serve(RedisLock(), key=lambda name: keys(name)[0])
