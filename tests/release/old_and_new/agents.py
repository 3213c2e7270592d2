"""An agent of one version extends and releases the locks that an agent of the other version has given."""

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


@contextmanager
def agent_of(client: Client) -> Iterator[Agent]:
    with client.started("agent", "--listen", "127.0.0.1:0") as process:
        assert process.stderr is not None
        line = process.stderr.readline()
        require("can connect to" in line, f"the {client.version} agent does not start: {line}")
        with closing(resp.Client(int(line.rsplit(":", 1)[1]))) as connection:
            yield Agent(client.version, connection)


def agents_continue_each_other(_: Store, first: Client, second: Client) -> None:
    with agent_of(first) as giver, agent_of(second) as other:
        for name, value in (("short-value", "me"), ("long-value", "x" * 5000)):
            giver.answers("OK", "SET", name, value, "NX", "PX", "12000")
            other.answers(None, "SET", name, "you", "NX", "PX", "12000")
            other.answers(0, "EVAL", EXTEND, "1", name, value + "y", "28000")
            other.answers(1, "EVAL", EXTEND, "1", name, value, "28000")
            left = first.inspect(name)["time_left_ms"]
            require(left > 15_000, f"{name}: {left} ms are left after the extension")
            giver.answers(1, "EVAL", EXTEND, "1", name, value, "28000")
            second.is_refused(name)
            other.answers(0, "EVAL", RELEASE, "1", name, value + "y")
            other.answers(1, "EVAL", RELEASE, "1", name, value)
            giver.answers(0, "EVAL", EXTEND, "1", name, value, "28000")
            second.take(name)


def agents_share_records(_: Store, first: Client, second: Client) -> None:
    with agent_of(first) as giver, agent_of(second) as other:
        for count, agent in enumerate((giver, other, giver, other), 1):
            agent.answers(count, "EVAL", REENTER, "1", "hash", "me")
            agent.answers(0, "EVAL", REENTER, "1", "hash", "you")
        for name, expiry in LONG_LOCKS.items():
            giver.answers("OK", "SET", name, "me", "NX", *expiry)
            other.answers(None, "SET", name, "you", "NX", *expiry)
            other.answers(1, "EVAL", EXTEND, "1", name, "me", "7200000")
            giver.answers(1, "EVAL", RELEASE, "1", name, "me")
            second.take(name)


def long_locks_outlive_their_agent(_: Store, *clients: Client) -> None:
    """An upgrade and a downgrade. To wait only once, both run at the same time, under different prefixes."""
    with ExitStack() as running:
        successors = []
        for before, after in (clients, clients[::-1]):
            prefix = ("--prefix", f"from-{before.version}:")
            with agent_of(replace(before, options=prefix)) as agent:
                for name, expiry in LONG_LOCKS.items():
                    agent.answers("OK", "SET", name, "me", "NX", *expiry)
            successors.append(running.enter_context(agent_of(replace(after, options=prefix))))
        time.sleep(1.1 * MAX_TTL_S)
        for agent in successors:
            for name in LONG_LOCKS:
                agent.answers(None, "SET", name, "you", "NX", "EX", "10")
                agent.answers(1, "EVAL", RELEASE, "1", name, "me")
                agent.answers("OK", "SET", name, "you", "NX", "EX", "10")
