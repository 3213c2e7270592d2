"""Sends the commands of libraries that are not installed here: Spring Integration's RedisLockRegistry, ShedLock and
Laravel. test_clients.py says what the lines on standard input and output mean."""
import sys
import time
import uuid

import redis
from orders import serve

server = redis.Redis(port=int(sys.argv[2]))


class Spring:
    """One value for the whole process. The script that takes a lock also extends it."""

    pause = 0.1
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
        return bool(server.eval(self.take, 1, name, self.value, str(ttl)))

    def extend(self, name: str, ttl: int) -> bool | None:
        return bool(server.eval(self.renew, 1, name, self.value, str(ttl)))

    def release(self, name: str) -> bool:
        return bool(server.eval(self.free, 1, name, self.value))

    def release_other(self, name: str) -> bool:
        return bool(server.eval(self.free, 1, name, "somebody else"))


class Shedlock:
    """It has a new value for each lock. To extend it compares the value, as with the option for safe updates."""

    pause = 0.1
    update = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], ARGV[2]) end return 0"

    def __init__(self) -> None:
        self.value = ""

    def lock(self, name: str, ttl: int) -> bool:
        value = f"ADDED:{uuid.uuid4()}"
        taken = server.execute_command("SET", name, value, "NX", "PX", str(ttl)) is not None
        self.value = value if taken else self.value
        return taken

    def extend(self, name: str, ttl: int) -> bool | None:
        return server.eval(self.update, 1, name, self.value, str(ttl)) == 1

    def release(self, name: str) -> bool:
        return server.execute_command("DEL", name) == 1

    def release_other(self, name: str) -> bool:
        return False


class Laravel:
    """The life is a number of seconds. A worker may release what a web server took, so the value travels with the job."""

    pause = 0.25
    free = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end"

    def __init__(self) -> None:
        self.value = uuid.uuid4().hex

    def lock(self, name: str, ttl: int) -> bool:
        return server.execute_command("SET", name, self.value, "EX", str(ttl // 1000), "NX") is not None

    def extend(self, name: str, ttl: int) -> bool | None:
        return None

    def release(self, name: str) -> bool:
        return server.eval(self.free, 1, name, self.value) == 1

    def release_other(self, name: str) -> bool:
        return server.eval(self.free, 1, name, "somebody else") == 1


class Waiting:
    """Tries again until it has the lock, as these libraries do."""

    def __init__(self, commands: Spring | Shedlock | Laravel) -> None:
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


serve(Waiting({"spring": Spring, "shedlock": Shedlock, "laravel": Laravel}[sys.argv[1]]()))
