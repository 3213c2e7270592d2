"""Sends the commands of RLock of Redisson 4, with the defaults for a single server. A ttl of 0 means a lock with the
watchdog; any other is a lease time. The last argument is the port. With `fenced` before it, this is RFencedLock.

Alongside the orders of test_clients.py, it takes these from test_redisson.py:

    {"do": "holds", "name": N}          result: getHoldCount()
    {"do": "is_locked", "name": N}      result: isLocked()
    {"do": "force", "name": N}          result: forceUnlock()
    {"do": "await", "name": N}          answers "waits" when it sleeps, and then [woke at, had the lock at, woke by a message]
    {"do": "hand_over", "name": N}      result: the time just before the release
    {"do": "work", "name": N, "file": F, "until": U}     counts in the file until the file U exists; result: see work()

Times are those of the host's monotonic clock, in seconds.
"""
import contextlib
import json
import math
import os
import random
import sys
import threading
import time
import uuid
from collections import Counter
from collections.abc import Callable
from pathlib import Path
from typing import Any

import orders
import redis
from replayed_subscriber import Subscriber

WATCHDOG = 30_000  # ms
TIMEOUT = 3  # seconds for an answer
RETRIES = 4  # of connecting, each after 1 to 2 s
LATCH = 18_000  # ms; Redisson computes it from the two values above
UNLOCKED = "0"  # the message

TAKE = """
    local name, lease, owner = KEYS[1], ARGV[1], ARGV[2]
    if redis.call('exists', name) ~= 0 and redis.call('hexists', name, owner) ~= 1 then return redis.call('pttl', name) end
    redis.call('hincrby', name, owner, 1)
    redis.call('pexpire', name, lease)
    return nil"""
TAKE_FENCED = TAKE.replace("redis.call('hincrby'", "redis.call('incr', KEYS[2]) redis.call('hincrby'")
RENEW = """
    local held = {}
    for i, name in ipairs(KEYS) do
        held[i] = redis.call('hexists', name, ARGV[i + 1])
        if held[i] == 1 then redis.call('pexpire', name, ARGV[1]) end
    end
    return held"""
UNLOCK = """
    local name, channel, latch = unpack(KEYS)
    local message, lease, owner, publish, latch_life = unpack(ARGV)
    local earlier = redis.call('get', latch)
    if earlier then return tonumber(earlier) end
    if redis.call('hexists', name, owner) == 0 then return nil end
    local freed = redis.call('hincrby', name, owner, -1) > 0 and 0 or 1
    if freed == 1 then
        redis.call('del', name)
        redis.call(publish, channel, message)
    else
        redis.call('pexpire', name, lease)
    end
    redis.call('set', latch, freed, 'px', latch_life)
    return freed"""
FORCE = """
    local removed = redis.call('del', KEYS[1])
    if removed == 1 then redis.call(ARGV[2], KEYS[2], ARGV[1]) end
    return removed"""


def greet(connection: redis.Connection) -> None:
    connection.on_connect()
    connection.send_command("PING")
    connection.read_response()


def channel(name: str) -> str:
    return f"redisson_lock__channel:{{{name}}}"


class Redisson:
    """One instance of Redisson, of which one thread locks."""

    def __init__(self, port: int, fenced: bool) -> None:
        self._fenced = fenced
        self._pool = redis.ConnectionPool(host="127.0.0.1", port=port, socket_timeout=TIMEOUT, redis_connect_func=greet)
        self._subscriber = Subscriber(self._pool.make_connection())
        self._id = uuid.uuid4()
        self.thread = 1
        self.woke, self.by_message = 0.0, False
        self._leases: dict[str, int] = {}
        self._watched: Counter[tuple[str, str]] = Counter()  # how often each owner has taken each name
        self._guard = threading.Lock()  # of _watched
        self._watchdog: threading.Thread | None = None

    @property
    def owner(self) -> str:
        return f"{self._id}:{self.thread}"

    def server(self) -> redis.Redis:
        """Tries to connect several times. A command that was sent is not sent again."""
        for _ in range(RETRIES):
            try:
                self._pool.release(self._pool.get_connection("PING"))
                break
            except redis.ConnectionError:
                time.sleep(random.uniform(1, 2))
        return redis.Redis(connection_pool=self._pool)

    def lock(self, name: str, ttl: int, wait: float, on_sleep: Callable[[], None] = lambda: None) -> bool:
        end = time.monotonic() + wait / 1000
        if self._take(name, ttl) is None:
            return True
        if time.monotonic() >= end:
            return False
        self._subscriber.subscribe("SUBSCRIBE", channel(name))
        try:
            while (left := self._take(name, ttl)) is not None:
                on_sleep()
                seconds = min(end - time.monotonic(), left / 1000 if left >= 0 else math.inf)
                self.by_message = self._subscriber.wait(UNLOCKED, seconds)
                self.woke = time.monotonic()
                if self.woke >= end:
                    return False
            return True
        finally:
            self._subscriber.unsubscribe()

    def extend(self, name: str, ttl: int) -> None:
        return None

    def release(self, name: str) -> bool:
        try:
            return self._unlock(name, self.owner)
        finally:
            with self._guard:
                self._watched -= Counter([(name, self.owner)])

    def release_other(self, name: str) -> bool:
        return self._unlock(name, f"{self._id}:0")

    def force(self, name: str) -> bool:
        return bool(self._run(FORCE, [name, channel(name)], UNLOCKED, "PUBLISH"))

    def holds(self, name: str) -> int:
        return int(self.server().hget(name, self.owner) or 0)

    def _run(self, script: str, keys: list[str], *values: str | int) -> Any:
        """Sends EVALSHA. After NOSCRIPT it sends SCRIPT LOAD, and EVALSHA again."""
        return self.server().register_script(script)(keys, values)

    def _take(self, name: str, ttl: int) -> int | None:
        """Returns None if it has the lock, else the time that the holder has left."""
        script, keys = (TAKE_FENCED, [name, f"redisson_lock_token:{{{name}}}"]) if self._fenced else (TAKE, [name])
        left: int | None = self._run(script, keys, ttl or WATCHDOG, self.owner)
        if left is None:
            self._leases[name] = ttl or WATCHDOG
            if not ttl:
                self._watch(name)
        return left

    def _unlock(self, name: str, owner: str) -> bool:
        latch = f"redisson_unlock_latch:{{{name}}}:{uuid.uuid4().hex}"
        lease = self._leases.get(name, WATCHDOG)
        freed = self._run(UNLOCK, [name, channel(name), latch], UNLOCKED, lease, owner, "PUBLISH", LATCH)
        with contextlib.suppress(redis.RedisError):  # Redisson ignores the answer
            self.server().delete(latch)
        return freed is not None

    def _watch(self, name: str) -> None:
        with self._guard:
            self._watched[name, self.owner] += 1
        if self._watchdog is None:
            self._watchdog = threading.Thread(target=self._renew, daemon=True)
            self._watchdog.start()

    def _renew(self) -> None:
        """One script renews all locks. After an error, the next try comes at the usual time."""
        while True:
            time.sleep(WATCHDOG / 3000)
            with self._guard:
                locks = list(self._watched)
            if not locks:
                continue
            try:
                held = self._run(RENEW, [name for name, _ in locks], WATCHDOG, *(owner for _, owner in locks))
            except redis.RedisError as error:
                print(f"the watchdog failed: {error}", file=sys.stderr)
                continue
            with self._guard:
                self._watched -= Counter(lock for lock, still in zip(locks, held, strict=True) if not still)


def work(redisson: Redisson, name: str, file: Path, until: Path) -> dict[str, Any]:
    """Adds 1 to the number in the file again and again: it reads with the lock taken twice, and writes after one release.
    The last round begins after `until` exists. Returns how often it added, the errors, and the answers that were wrong."""
    added, errors, wrong = 0, list[str](), list[str]()

    def expect(what: str, got: object, wanted: object) -> None:
        if got != wanted:
            wrong.append(f"{what}: {got}")

    while True:
        last = until.exists()
        try:
            redisson.lock(name, 0, math.inf)
            expect("the holder locks again", redisson.lock(name, 0, 0), True)
            expect("holds after two locks", redisson.holds(name), 2)
            number = int(file.read_text())
            expect("inner release", redisson.release(name), True)
            expect("holds after one release", redisson.holds(name), 1)
            draft = file.with_suffix(f".{os.getpid()}")
            draft.write_text(str(number + 1))
            draft.replace(file)
            added += 1
            expect("outer release", redisson.release(name), True)
            if last:
                return {"added": added, "errors": errors, "wrong": wrong}
        except redis.RedisError as error:
            errors.append(str(error))
            give_up(redisson, name)
        time.sleep(0.005)  # or it would take the lock again before any waiter


def give_up(redisson: Redisson, name: str) -> None:
    """A command that failed may have taken effect. So this releases all that the thread has, and goes on as another one."""
    while True:
        try:
            if not redisson.release(name):
                break
        except redis.RedisError:
            time.sleep(0.1)
    redisson.thread += 1


def say(**reply: object) -> None:
    print(json.dumps(reply), flush=True)


def answer(redisson: Redisson, order: dict[str, Any]) -> object:
    name = order["name"]
    match order["do"]:
        case "key":
            return name
        case "holds":
            return redisson.holds(name)
        case "is_locked":
            return bool(redisson.server().exists(name))
        case "force":
            return redisson.force(name)
        case "await":
            news = ["waits"]
            redisson.lock(name, 0, math.inf, lambda: say(result=news.pop()) if news else None)
            return [redisson.woke, time.monotonic(), redisson.by_message]
        case "hand_over":
            before = time.monotonic()
            return before if redisson.release(name) else None
        case "work":
            return work(redisson, name, Path(order["file"]), Path(order["until"]))
    return orders.answer(redisson, order)


def main() -> None:
    redisson = Redisson(int(sys.argv[-1]), fenced="fenced" in sys.argv)
    for line in sys.stdin:
        try:
            say(result=answer(redisson, json.loads(line)))
        except redis.RedisError as error:
            say(error=str(error))


main()
