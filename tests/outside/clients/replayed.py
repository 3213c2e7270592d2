"""Sends the commands of libraries that are not installed here: Spring Integration's RedisLockRegistry, ShedLock,
Laravel and Go's bsm/redislock. test_clients.py says what the lines on standard input and output mean."""
import hashlib
import secrets
import sys
import time
import uuid
from typing import Any

import redis
from orders import serve
from replayed_subscriber import Subscriber

server = redis.Redis(port=int(sys.argv[2]))
USUAL = 30_000  # ms; stands for a ttl of 0 where a library has no default


def run(script: str, key: str, *values: str | int) -> Any:
    """Sends EVALSHA, and after NOSCRIPT the whole script, as Spring Data and go-redis do."""
    try:
        return server.evalsha(hashlib.sha1(script.encode()).hexdigest(), 1, key, *values)
    except redis.exceptions.NoScriptError:
        return server.eval(script, 1, key, *values)


class Spring:
    """One value for the whole process. The script that takes a lock also extends it."""

    pause = 0.1
    default = 60_000
    take = """
        local holder = redis.call('GET', KEYS[1])
        if holder == ARGV[1] then redis.call('PEXPIRE', KEYS[1], ARGV[2]) return true end
        if holder then return false end
        redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
        return true"""
    renew = """
        if redis.call('GET', KEYS[1]) ~= ARGV[1] then return false end
        redis.call('PEXPIRE', KEYS[1], ARGV[2])
        return true"""
    free = """
        if redis.call('GET', KEYS[1]) ~= ARGV[1] then return false end
        redis.call('UNLINK', KEYS[1])
        return true"""

    def __init__(self) -> None:
        self.value = str(uuid.uuid4())

    def lock(self, name: str, ttl: int) -> bool:
        return bool(run(self.take, name, self.value, ttl or self.default))

    def extend(self, name: str, ttl: int) -> bool | None:
        return bool(run(self.renew, name, self.value, ttl or self.default))

    def release(self, name: str) -> bool:
        return bool(run(self.free, name, self.value))

    def release_other(self, name: str) -> bool:
        return bool(run(self.free, name, "somebody else"))


class SpringPubSub:
    """The lock type PUB_SUB_LOCK. A waiter sleeps until a release sends the key. No message tells that a lock has
    expired, so lock() also wakes after the registry's ttl."""

    channels = "locks-channel:"
    free = """
        if redis.call('GET', KEYS[1]) ~= ARGV[1] or redis.call('UNLINK', KEYS[1]) ~= 1 then return false end
        redis.call('PUBLISH', ARGV[2], KEYS[1])
        return true"""

    def __init__(self) -> None:
        self.plain = Spring()
        self.extend = self.plain.extend
        self.subscriber: Subscriber | None = None

    def lock(self, name: str, ttl: int, wait: int) -> bool:
        end = time.monotonic() + wait / 1000
        if self.plain.lock(name, ttl):
            return True
        if self.subscriber is None:
            self.subscriber = Subscriber(server.connection_pool.make_connection())
            self.subscriber.subscribe("PSUBSCRIBE", self.channels + "*")
        while time.monotonic() <= end:
            if self.plain.lock(name, ttl):
                return True
            self.subscriber.wait(name, min(wait, ttl or Spring.default) / 1000)
            if self.plain.lock(name, ttl):
                return True
        return False

    def release(self, name: str) -> bool:
        return bool(run(self.free, name, self.plain.value, self.channels + name))

    def release_other(self, name: str) -> bool:
        return bool(run(self.free, name, "somebody else", self.channels + name))


class Shedlock:
    """It has a new value for each lock. To extend it compares the value, as with the option for safe updates."""

    pause = 0.1
    update = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], ARGV[2]) end return 0"

    def __init__(self) -> None:
        self.value = ""

    def lock(self, name: str, ttl: int) -> bool:
        value = f"ADDED:{uuid.uuid4()}"
        taken = server.execute_command("SET", name, value, "NX", "PX", ttl or USUAL) is not None
        self.value = value if taken else self.value
        return taken

    def extend(self, name: str, ttl: int) -> bool | None:
        return server.eval(self.update, 1, name, self.value, ttl or USUAL) == 1

    def release(self, name: str) -> bool:
        return server.execute_command("DEL", name) == 1

    def release_other(self, name: str) -> bool:
        return False


class Laravel:
    """The TTL is a number of seconds. A worker may release what a web server took, so the value travels with the job."""

    pause = 0.25
    free = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end"

    def __init__(self) -> None:
        self.value = uuid.uuid4().hex

    def lock(self, name: str, ttl: int) -> bool:
        if not ttl:
            return bool(server.execute_command("SETNX", name, self.value))
        return server.execute_command("SET", name, self.value, "EX", str(ttl // 1000), "NX") is not None

    def extend(self, name: str, ttl: int) -> bool | None:
        return None

    def release(self, name: str) -> bool:
        return server.eval(self.free, 1, name, self.value) == 1

    def release_other(self, name: str) -> bool:
        return server.eval(self.free, 1, name, "somebody else") == 1


class Redislock:
    """Go's bsm/redislock. Its scripts are made for several keys. It has no default for the ttl, or for the pause."""

    pause = 0.1
    obtain = """
        local value, length, words = ARGV[1], tonumber(ARGV[2]), {}
        for i, key in ipairs(KEYS) do words[2 * i - 1], words[2 * i] = key, value end
        if redis.call('msetnx', unpack(words)) == 0 then
            for _, key in ipairs(KEYS) do
                if redis.call('getrange', key, 0, length - 1) ~= string.sub(value, 1, length) then return false end
            end
            redis.call('mset', unpack(words))
        end
        for _, key in ipairs(KEYS) do redis.call('pexpire', key, ARGV[3]) end
        return redis.status_reply('OK')"""
    check = "for _, value in ipairs(redis.call('mget', unpack(KEYS))) do if value ~= ARGV[1] then return false end end "
    refresh = check + "for _, key in ipairs(KEYS) do redis.call('pexpire', key, ARGV[2]) end return redis.status_reply('OK')"
    free = check + "redis.call('del', unpack(KEYS)) return redis.status_reply('OK')"
    left = check + "return redis.call('pttl', KEYS[1])"

    def __init__(self) -> None:
        self.tokens: dict[str, str] = {}

    def lock(self, name: str, ttl: int) -> bool:
        token = secrets.token_urlsafe(16)
        if run(self.obtain, name, token, len(token), ttl or USUAL) is None:
            return False
        self.tokens[name] = token
        return True

    def extend(self, name: str, ttl: int) -> bool | None:
        """Refresh, then TTL, then Obtain with the same token, which also extends. They must agree."""
        token, ttl = self.tokens[name], ttl or USUAL
        held = run(self.refresh, name, token, ttl) is not None
        left = run(self.left, name, token) or 0
        if held != (0 < left <= ttl) or (held and run(self.obtain, name, token, len(token), ttl) is None):
            raise redis.RedisError(f"the answers disagree: Refresh gave {held}, TTL {left}")
        return held

    def release(self, name: str) -> bool:
        return run(self.free, name, self.tokens[name]) is not None

    def release_other(self, name: str) -> bool:
        return run(self.free, name, "somebody else") is not None


class Waiting:
    """Tries again until it has the lock, as these libraries do."""

    def __init__(self, commands: Spring | Shedlock | Laravel | Redislock) -> None:
        self.commands = commands
        self.extend = commands.extend
        self.release = commands.release
        self.release_other = commands.release_other

    def lock(self, name: str, ttl: int, wait: int) -> bool:
        end = time.monotonic() + wait / 1000
        while not self.commands.lock(name, ttl):
            if time.monotonic() >= end:
                return False
            time.sleep(self.commands.pause)
        return True


POLLING = {"spring": Spring, "shedlock": Shedlock, "laravel": Laravel, "redislock": Redislock}
serve(SpringPubSub() if sys.argv[1] == "spring-pubsub" else Waiting(POLLING[sys.argv[1]]()))
