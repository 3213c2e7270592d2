"""The lock of redis-py behind the line protocol, which ../README.md describes. REDLOCK_NODES lists agents here. Most
commands go to the first one and the rest to any, so a lock is often extended or released through another agent.

Each command and its answer are written to the file REDLOCK_COMMANDS, as ../../events.md describes. With the
argument `mixed`, some names are locked with the scripts of other_ways.py, and every lock gets a fencing token.
With `several`, each lock has several keys or shares, which no single command of the judge's model describes.
With `cluster TAG`, REDLOCK_NODES lists members of a Redis Cluster, and each lock is a plain SET NX in the slot of TAG."""

import functools
import itertools
import json
import logging
import os
import random
import sys
import time
import uuid
import zlib
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import suppress
from typing import Any

import redis  # type: ignore[import]
from redis.exceptions import LockNotOwnedError, RedisClusterException, RedisError  # type: ignore[import]

from other_ways import EITHER, HASH, SORTED_SET, Way

MODE = sys.argv[1] if sys.argv[1:] else ""
MOVES = 0.4  # the share of commands that go to any agent
READS = 0.2  # the share of releases that follow a GET

agents = [redis.Redis.from_url(url) for url in os.environ["REDLOCK_NODES"].split(",")]
history = os.open(os.devnull if MODE == "cluster" else os.environ["REDLOCK_COMMANDS"], os.O_WRONLY | os.O_CREAT | os.O_APPEND, 0o644)
numbers = itertools.count(1)


def now_us() -> int:
    return time.monotonic_ns() // 1000


def say(what: str, id_: str, *rest: object) -> None:
    with suppress(BrokenPipeError):  # the driver was killed
        os.write(1, " ".join(map(str, (what, id_, now_us(), *rest))).encode() + b"\n")


def note(e: str, **fields: object) -> int:
    at = now_us()
    os.write(history, json.dumps({"t": at, "e": e, **fields}).encode() + b"\n")
    return at


def valid_until(sent_us: int, ttl_us: int) -> int:
    return sent_us + ttl_us - ttl_us // 100 - 2000  # chaos_judge wants an allowance for drift


class Lock(redis.lock.Lock):  # type: ignore[misc]
    """Chooses an agent for each command, and records the command."""

    redis: Any
    until_us = 0

    def choose_agent(self) -> None:
        self.redis = random.choice(agents) if random.random() < MOVES else agents[0]

    def command(self, kind: str, token: bytes, send: Callable[[], object]) -> bool:
        """Returns whether the answer was yes. Raises RedisError if there was no definite answer."""
        self.choose_agent()
        number = next(numbers)
        port = self.redis.connection_pool.connection_kwargs["port"]
        ttl_us = round((self.timeout or 0) * 1e6) if kind in ("take", "extend") else 0
        sent = note("sent", id=number, kind=kind, name=self.name, value=token.decode(), ttl_us=ttl_us, to=str(port))
        try:
            answer = send()
        except LockNotOwnedError:
            answer = False
        except RedisError as error:
            note("answered", id=number, result="unknown", error=str(error))
            raise
        seen = {"value": answer.decode(errors="replace")} if isinstance(answer, bytes) else {}
        note("answered", id=number, result="yes" if answer else "no", **seen)
        if answer and ttl_us:
            self.until_us = valid_until(sent, ttl_us)
        return bool(answer)

    def do_acquire(self, token: Any) -> bool:
        return self.command("take", token, lambda: super(Lock, self).do_acquire(token))

    def do_release(self, token: Any) -> Any:
        return self.command("release", token, lambda: super(Lock, self).do_release(token) or True)

    def count(self) -> Any:
        return self.redis.execute_command("REDLOCK.FENCE", self.name, self.local.token)

    def fence(self) -> int:
        """Returns a fencing token, or 0 if there was none before the end of the lease."""
        self.choose_agent()
        with suppress(RedisError):
            fence = self.count()
            return int(fence) if fence and now_us() < self.until_us else 0
        return 0


class ScriptLock(Lock):
    """Uses the scripts of another library. Each has the same keys and arguments."""

    way: Way

    def run(self, script: str, token: bytes, *more_keys: str) -> bool:
        keys = [self.name, *more_keys]
        return bool(self.redis.eval(script, len(keys), *keys, token, round(self.timeout * 1000)) == 1)

    def do_acquire(self, token: Any) -> bool:
        return self.command("take", token, lambda: self.run(self.way.take, token))

    def extend(self, *_: Any, **__: Any) -> bool:
        return self.run(self.way.extend, self.local.token)

    def do_release(self, token: Any) -> Any:
        return self.command("release", token, lambda: self.run(self.way.release, token))


class SortedSetLock(ScriptLock):
    way = SORTED_SET


class HashLock(ScriptLock):
    way = HASH

    def acquire(self, blocking_timeout: float) -> bool:
        """Tries again after each message of a release, and after a second without one."""
        end, self.local.token = time.monotonic() + blocking_timeout, uuid.uuid4().hex.encode()
        with self.redis.pubsub() as messages:
            while not self.do_acquire(self.local.token):
                if (left := end - time.monotonic()) <= 0:
                    return False
                if not messages.subscribed:
                    messages.subscribe(f"released:{self.name}")
                messages.get_message(timeout=min(left, 1))  # the first one confirms the subscription
        return True

    def do_release(self, token: Any) -> Any:
        latch = f"latch:{uuid.uuid4().hex}"
        released = self.command("release", token, lambda: self.run(self.way.release, token, latch))
        with suppress(RedisError):
            self.redis.delete(latch)
        return released


class CountedLock(ScriptLock):
    """Records no commands, and gets its fencing token from INCR."""

    def command(self, kind: str, token: bytes, send: Callable[[], object]) -> bool:
        self.choose_agent()
        sent, answer = now_us(), send()
        if answer and kind != "release":
            self.until_us = valid_until(sent, round(self.timeout * 1e6))
        return bool(answer)

    def count(self) -> Any:
        key = f"count:{self.name}"
        token = self.redis.incr(key)
        with suppress(RedisError):  # the expected answer
            if self.redis.get(key) is None and now_us() < self.until_us:
                raise SystemExit(f"{key} is missing after INCR, so a writer would overlook a counted reader")
        return token


class EitherLock(CountedLock):
    way = EITHER

    def do_acquire(self, token: Any) -> bool:
        self.keys = random.sample([f"{self.name}:0", f"{self.name}:1"], 2)
        return super().do_acquire(token)

    def run(self, script: str, token: bytes, *_: str) -> bool:
        return bool(self.redis.eval(script, 2, *self.keys, token, round(self.timeout * 1000)) == 1)


class PermitLock(CountedLock):
    """A lease of REDLOCK.ACQUIRE. It has a connection of its own, whose end lets it expire if the release has failed."""

    def do_acquire(self, token: Any) -> bool:
        def send() -> object:
            self.line = redis.Redis(**self.redis.connection_pool.connection_kwargs)
            self.lease = self.line.execute_command("REDLOCK.ACQUIRE", self.name, round(self.timeout * 1000), "PERMITS", "1")
            return self.lease

        return self.command("take", token, send)

    def extend(self, *_: Any, **__: Any) -> bool:
        raise RedisError("the agent extends this lease, and does not say until when")

    def do_release(self, token: Any) -> Any:
        try:
            return self.command("release", token, lambda: self.redis.execute_command("REDLOCK.RELEASE", self.name, self.lease))
        finally:
            self.line.connection_pool.disconnect()


class TwoNamesLock(PermitLock):
    def options(self) -> list[str]:
        return ["AND", f"{self.name}:{random.randrange(2)}"]


class RequestLock(CountedLock):
    """The same two names through REDLOCK.REQUEST. The agent says how long the lock may be trusted."""

    def ask(self) -> Any:
        """Returns the lock's token, or else the request's state."""
        sent = now_us()
        state, *facts = agents[0].execute_command(*self.request)
        if state == b"held":
            self.until_us = valid_until(sent, min(facts[2] * 1000, round(self.timeout * 1e6)))
        return facts[0] if facts else state

    def do_acquire(self, token: Any) -> bool:
        further = f"{self.name}:{random.randrange(2)}"
        self.request = ("REDLOCK.REQUEST", self.name, uuid.uuid4().hex, round(self.timeout * 1000), "AND", further)
        while (state := self.ask()) == b"waiting":
            time.sleep(0.002)
        self.lease = state
        return state not in (b"timeout", b"lost")

    def command(self, kind: str, token: bytes, send: Callable[[], object]) -> bool:
        return bool(send())

    def extend(self, *_: Any, **__: Any) -> bool:
        return bool(self.ask() == self.lease)

    def do_release(self, token: Any) -> Any:
        return agents[0].execute_command("REDLOCK.CANCEL", *self.request[1:3])


class Cluster(redis.RedisCluster):  # type: ignore[misc]
    RedisClusterRequestTTL = 3  # enough for MOVED and ASK; more would only repeat a timeout


@functools.cache
def cluster() -> Cluster:
    logging.disable()  # it logs each redirection with a traceback
    seeds = [agent.connection_pool.connection_kwargs for agent in random.sample(agents, len(agents))]
    nodes = [redis.cluster.ClusterNode(seed["host"], seed["port"]) for seed in seeds]
    return Cluster(startup_nodes=nodes, username=seeds[0]["username"], password=seeds[0]["password"], socket_timeout=0.5)


class ClusterLock(CountedLock):
    way = EITHER  # for its extension and release

    def __init__(self, agent: Any, name: str, **options: Any) -> None:
        super().__init__(agent, f"{{{sys.argv[2]}}}lock:{name}", **options)

    def on_cluster(self, send: Callable[[], object]) -> object:
        """After an error, a new client asks for the slot's owner. The old one would try the same server for long."""
        try:
            self.redis = cluster()
            return send()
        except (RedisError, RedisClusterException) as error:
            cluster.cache_clear()
            raise RedisError(error) from error

    def command(self, kind: str, token: bytes, send: Callable[[], object]) -> bool:
        return super().command(kind, token, lambda: self.on_cluster(send))

    def count(self) -> Any:
        return self.on_cluster(super().count)

    def do_acquire(self, token: Any) -> bool:
        return self.command("take", token, lambda: self.redis.set(self.name, token, nx=True, px=round(self.timeout * 1000)))


WAYS = {
    "": (Lock,),
    "mixed": (Lock, HashLock, SortedSetLock),
    "several": (EitherLock, PermitLock, TwoNamesLock),
    "cluster": (ClusterLock,),
}[MODE]


def lock_for(name: str, ttl_s: float) -> Lock:
    """All workers lock a name in the same way, since a key has one type."""
    way = WAYS[zlib.adler32(name.encode()) % len(WAYS)]
    return (random.choice((way, RequestLock)) if way is TwoNamesLock else way)(agents[0], name, timeout=ttl_s, thread_local=False)


held: dict[str, Lock] = {}


def acquire(id_: str, name: str, ttl_ms: str, wait_ms: str) -> None:
    lock = lock_for(name, int(ttl_ms) / 1000)
    try:
        if not lock.acquire(blocking_timeout=int(wait_ms) / 1000):
            say("failed", id_, "contended")
        elif fence := (lock.fence() if MODE else "-"):
            held[id_] = lock
            say("granted", id_, lock.until_us, lock.local.token.decode(), fence)
        else:
            lock.do_release(lock.local.token)
            say("failed", id_, "no_fencing")
    except RedisError:
        time.sleep(lock.sleep)  # the driver tries again at once
        say("failed", id_, "error")


def extend(id_: str, ttl_ms: str) -> None:
    lock = held[id_]
    seconds = lock.timeout = int(ttl_ms) / 1000
    try:
        if lock.command("extend", lock.local.token, lambda: lock.extend(seconds, replace_ttl=True)):
            say("extended", id_, lock.until_us)
        else:
            say("unextended", id_, "not_owned")
            say("lost", id_)
    except RedisError:
        time.sleep(lock.sleep)
        say("unextended", id_, "error")


def release(id_: str) -> None:
    lock = held.pop(id_)
    if not isinstance(lock, ScriptLock) and random.random() < READS:
        with suppress(RedisError):
            lock.command("get", b"", lambda: lock.redis.get(lock.name))
    try:
        say("released", id_, "released" if lock.do_release(lock.local.token) else "already_gone")
    except RedisError:
        say("released", id_, "unknown")


def main() -> None:
    commands: dict[str, Callable[..., None]] = {"acquire": acquire, "extend": extend, "release": release}
    threads = ThreadPoolExecutor(256)
    print(f"ready redis-py {redis.__version__} extend{' fencing' if MODE else ''}", flush=True)
    for line in sys.stdin:
        word, *rest = line.split()
        if word == "quit":
            break
        threads.submit(commands[word], *rest).add_done_callback(lambda done: done.result())  # prints an exception
    wait([threads.submit(release, id_) for id_ in list(held)], timeout=1)  # an agent may hang
    os._exit(0)


if __name__ == "__main__":
    main()
