"""An agent of one version extends and releases the locks that an agent of the other version has granted."""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from dataclasses import replace

from clients import Client, require
from shared import resp
from shared.resp import EXTEND, RELEASE
from shared.stores import Store

MAX_TTL_S = 30  # the default
MAX_TTL_MS = str(MAX_TTL_S * 1000)
PASSWORD = "secret"  # of the agents' clients
LONG_LOCKS: dict[str, list[str]] = {"one-hour": ["EX", "3600"], "no-expiry": []}
# A reentrant lock in a hash, as Redisson takes it. Returns how often the owner holds it.
REENTER = """if redis.call('exists', KEYS[1]) == 1 and redis.call('hexists', KEYS[1], ARGV[1]) == 0 then return 0 end
local count = redis.call('hincrby', KEYS[1], ARGV[1], 1)
redis.call('pexpire', KEYS[1], 25000)
return count"""


class Agent:
    def __init__(self, version: str, connection: resp.Client) -> None:
        self._version, self._connection = version, connection

    def answers(self, wanted: object, *arguments: str) -> None:
        answer = self._connection.ask(*arguments)
        shown = [word[:60] for word in arguments]
        require(answer == wanted, f"the {self._version} agent answers {shown} with {str(answer)[:200]}, not {wanted}")

    def refuses_ttl(self, *arguments: str) -> None:
        answer = self._connection.ask(*arguments)
        is_refused = isinstance(answer, resp.Refusal) and answer.text.startswith("MAXTTL ")
        require(is_refused, f"the {self._version} agent answers {arguments} with {answer}, not MAXTTL")


@contextmanager
def agent_of(store: Store, client: Client) -> Iterator[Agent]:
    password_file = store.directory / "client-password"
    if not password_file.exists():
        password_file.touch(0o600)
        password_file.write_text(PASSWORD, encoding="ascii")
    with client.started("agent", "--listen", "127.0.0.1:0", "--client-password-file", str(password_file)) as process:
        assert process.stderr is not None
        line = process.stderr.readline()
        require("can connect to" in line, f"the {client.version} agent does not start: {line}")
        with closing(resp.Client(int(line.rsplit(":", 1)[1]))) as connection:
            agent = Agent(client.version, connection)
            agent.answers("OK", "AUTH", PASSWORD)
            yield agent


def agents_continue_each_other(store: Store, first: Client, second: Client) -> None:
    with agent_of(store, first) as giver, agent_of(store, second) as other:
        for name, value in (("short-value", "me"), ("long-value", "x" * 5000)):
            giver.answers("OK", "SET", name, value, "NX", "PX", "12000")
            other.answers(None, "SET", name, "you", "NX", "PX", "12000")
            other.answers(0, "EVAL", EXTEND, "1", name, value + "y", MAX_TTL_MS)
            other.answers(1, "EVAL", EXTEND, "1", name, value, MAX_TTL_MS)
            left = first.inspect(name)["time_left_ms"]
            require(left > 15_000, f"{name}: {left} ms are left after the extension")
            giver.answers(1, "EVAL", EXTEND, "1", name, value, MAX_TTL_MS)
            second.is_refused(name)
            other.answers(0, "EVAL", RELEASE, "1", name, value + "y")
            other.answers(1, "EVAL", RELEASE, "1", name, value)
            giver.answers(0, "EVAL", EXTEND, "1", name, value, MAX_TTL_MS)
            second.take(name)


def agents_share_records(store: Store, first: Client, second: Client) -> None:
    with agent_of(store, first) as giver, agent_of(store, second) as other:
        for count, agent in enumerate((giver, other, giver, other), 1):
            agent.answers(count, "EVAL", REENTER, "1", "hash", "me")
            agent.answers(0, "EVAL", REENTER, "1", "hash", "you")
        giver.answers("OK", "SET", "longest", "me", "NX", "PX", MAX_TTL_MS)
        other.answers(None, "SET", "longest", "you", "NX", "PX", MAX_TTL_MS)
        other.answers(1, "EVAL", RELEASE, "1", "longest", "me")
        second.take("longest")


def release_long_lock(agent: Agent, client: Client, name: str) -> None:
    """The lock must exclude the agent's clients and the CLI, even after an extension has been refused."""
    agent.refuses_ttl("EVAL", EXTEND, "1", name, "me", "7200000")
    agent.answers("me", "GET", name)
    agent.answers(None, "SET", name, "you", "NX", "EX", "10")
    client.is_refused(name)
    left = client.inspect(name)["time_left_ms"]
    require(left > 3_000_000, f"{name}: only {left} ms are left")
    agent.answers(0, "EVAL", RELEASE, "1", name, "you")
    agent.answers(1, "EVAL", RELEASE, "1", name, "me")


def old_long_locks_last_until_released(store: Store, old: Client, new: Client) -> None:
    """Only the old agent grants locks beyond max_ttl. In one case it keeps running, and must not restore the locks that today's
    agent releases. In the other it exits, and its locks must outlast max_ttl. To wait only once, each case has its own prefix."""
    old_mixed, new_mixed = (replace(client, options=("--prefix", "mixed:")) for client in (old, new))
    old_upgraded, new_upgraded = (replace(client, options=("--prefix", "upgraded:")) for client in (old, new))
    with ExitStack() as running:
        granter, releaser, successor = (running.enter_context(agent_of(store, c)) for c in (old_mixed, new_mixed, new_upgraded))
        with agent_of(store, old_upgraded) as predecessor:
            for name, expiry in LONG_LOCKS.items():
                predecessor.answers("OK", "SET", name, "me", "NX", *expiry)
                granter.answers("OK", "SET", name, "me", "NX", *expiry)
                release_long_lock(releaser, new_mixed, name)
        time.sleep(1.3 * MAX_TTL_S)  # until the tombstones have expired, and the old agent's next refresh has been due
        for name in LONG_LOCKS:
            granter.answers(None, "GET", name)
            releaser.answers("OK", "SET", name, "you", "NX", "EX", "10")
            release_long_lock(successor, new_upgraded, name)
            new_upgraded.take(name)
