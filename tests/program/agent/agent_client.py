"""Agents for tests, and a client that speaks Redis' protocol by hand."""

import select
import socket
import subprocess
import sys
from pathlib import Path
from typing import Any, NamedTuple

sys.path[:0] = [str(Path(__file__).resolve().parents[1] / "cli")]

import support  # noqa: E402

RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end"
EXTEND = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], ARGV[2]) else return 0 end"

# A hash that counts how often its owner has taken it, as with Redisson. ARGV is the owner and the life. HASH_RELEASE keeps
# its result in the latch KEYS[2], so that it can be sent again.
HASH_TAKE = """if redis.call('exists', KEYS[1]) == 1 and redis.call('hexists', KEYS[1], ARGV[1]) == 0 then
  return redis.call('pttl', KEYS[1])
end
redis.call('hincrby', KEYS[1], ARGV[1], 1)
redis.call('pexpire', KEYS[1], ARGV[2])"""
HASH_RELEASE = """local earlier = redis.call('get', KEYS[2])
if earlier then return tonumber(earlier) end
if redis.call('hexists', KEYS[1], ARGV[1]) == 0 then return nil end
local result = 0
if redis.call('hincrby', KEYS[1], ARGV[1], -1) == 0 then
  result = redis.call('del', KEYS[1])
  redis.call('publish', 'released', KEYS[1])
end
redis.call('set', KEYS[2], result, 'px', 20000)
return result"""
# Releases a lock, and signals that in the list KEYS[2], as python-redis-lock does.
SIGNAL_RELEASE = """if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('del', KEYS[2])
redis.call('lpush', KEYS[2], 'go')
redis.call('pexpire', KEYS[2], 60000)
return redis.call('del', KEYS[1])"""


class Refusal(NamedTuple):
    """An answer that is an error."""

    text: str


def command(*words: str) -> bytes:
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word.encode()) for word in words)


class Client:
    def __init__(self, port: int) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port), timeout=support.LIMIT)
        self._lines = self.socket.makefile("rb")

    def send(self, *words: str) -> None:
        self.socket.sendall(command(*words))

    def read(self) -> Any:
        line = self._lines.readline().decode().rstrip("\r\n")
        if not line:
            raise ConnectionError("the agent has ended the connection")
        kind, rest = line[0], line[1:]
        if kind == "-":
            return Refusal(rest)
        if kind == ":":
            return int(rest)
        if kind in "$*" and rest == "-1":
            return None
        if kind == "$":
            return self._lines.read(int(rest) + 2)[:-2].decode()
        return [self.read() for _ in range(int(rest))] if kind == "*" else rest

    def ask(self, *words: str) -> Any:
        self.send(*words)
        return self.read()

    def bytes_until(self, end: bytes) -> bytes:
        """What arrives, up to `end`."""
        arrived = b""
        while not arrived.endswith(end):
            arrived += self._lines.read(1)
        return arrived

    def close(self) -> None:
        self._lines.close()
        self.socket.close()


class AgentTest(support.ProgramTest):
    def agent(self, *options: str) -> tuple[subprocess.Popen[str], int]:
        """Starts an agent; returns it and its port."""
        process = self.start(*support.PATIENT, "agent", *options, "--listen", "127.0.0.1:0")
        line = process.stderr.readline()
        self.assertIn("clients of Redis can connect to", line)
        return process, int(line.rsplit(":", 1)[1])

    def connect(self, port: int) -> Client:
        client = Client(port)
        self.addCleanup(client.close)
        return client

    def two_agents(self) -> tuple[Client, Client]:
        return self.connect(self.agent()[1]), self.connect(self.agent()[1])

    def listener(self, port: int, channel: str) -> Client:
        client = self.connect(port)
        self.assertEqual(client.ask("SUBSCRIBE", channel), ["subscribe", channel, 1])
        return client

    def linked_agents(self) -> tuple[int, int]:
        """Starts two agents, and waits until each hears the messages of the other. Returns their ports."""
        ports = self.agent()[1], self.agent()[1]
        for near, far in (ports, ports[::-1]):
            listener, sender = self.listener(near, "linked"), self.connect(far)

            def is_heard() -> bool:
                sender.ask("PUBLISH", "linked", "")
                return bool(select.select([listener.socket], [], [], 0.05)[0])

            support.eventually(is_heard, "a message arrives at the other agent")
            listener.close()
        return ports


def take(client: Client, name: str, value: str = "me", life: int = 25_000) -> object:
    return client.ask("SET", name, value, "NX", "PX", str(life))
