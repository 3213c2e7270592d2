"""Agents for tests, and the scripts that their clients send."""

import select
import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import support
from shared.relay import Relay
from shared.resp import EXTEND, RELEASE, Client, Refusal, encode as command  # noqa: F401  (for the tests)

CLIENT_PASSWORD = "for-the-clients-of-this-test"
# A hash that counts how often its owner has taken it, as with Redisson. ARGV is the owner and the TTL. HASH_RELEASE keeps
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


class AgentTest(support.ProgramTest):
    # An agent's port needs a client password if a node has a login, is a Unix socket or is a database. With this
    # attribute, agent() sets one, and connect() logs in to those agents.
    has_client_password = False
    _protected_ports: tuple[int, ...] = ()

    def password_options(self) -> tuple[str, ...]:
        """Returns the options that make CLIENT_PASSWORD an agent's client password."""
        file = Path(self.path("client-password"))
        if not file.exists():
            file.touch(mode=0o600)
            file.write_text(CLIENT_PASSWORD, encoding="utf-8")
        return "--client-password-file", str(file)

    def agent(self, *options: str) -> tuple[subprocess.Popen[str], int]:
        """Starts an agent; returns it and its port."""
        password = self.password_options() if self.has_client_password else ()
        process = self.start(*support.PATIENT, "agent", *options, *password, "--listen", "127.0.0.1:0")
        port = int(support.listening_address(process).rsplit(":", 1)[1])
        if password:
            self._protected_ports += (port,)
        return process, port

    def connect(self, port: int) -> Client:
        client = Client(port)
        self.addCleanup(client.close)
        if port in self._protected_ports:
            self.assertEqual(client.ask("AUTH", CLIENT_PASSWORD), "OK")
        return client

    def distant_nodes(self, delay: float) -> list[Relay]:
        """Returns a relay for each node that delays traffic by so many seconds in each direction."""
        relays = [Relay(node.port, delay) for node in self.cluster.nodes]
        for relay in relays:
            self.addCleanup(relay.close)
        return relays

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


class LargerMaxTtlTest(support.OwnNodesTest, AgentTest):
    """Gives each test a deployment that permits TTLs up to `max_ttl`."""

    max_ttl: str
    are_new = True

    def setUp(self) -> None:
        super().setUp()
        self.expect(self.redlock(*support.PATIENT, "init", "--force", "--yes"), 0)

    def env(self, **changes: str) -> dict[str, str]:
        return super().env(REDLOCK_MAX_TTL=self.max_ttl, **changes)


def transaction(client: Client, *commands: Sequence[str]) -> Any:
    """Sends the commands after MULTI; returns the reply to EXEC."""
    for words in (["MULTI"], *commands):
        client.ask(*words)
    return client.ask("EXEC")


def take(client: Client, name: str, value: str = "me", ttl: int = 25_000) -> object:
    return client.ask("SET", name, value, "NX", "PX", str(ttl))
