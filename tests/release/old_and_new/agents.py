"""An agent of one version extends and releases the locks that an agent of the other version has given."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from contextlib import closing, contextmanager

from clients import Client, require
from stores import Store
from versions import ROOT

sys.path.append(str(ROOT / "tests/program/agent"))
import agent_client  # noqa: E402
from agent_client import EXTEND, RELEASE  # noqa: E402


class Agent:
    def __init__(self, version: str, connection: agent_client.Client) -> None:
        self._version, self._connection = version, connection

    def answers(self, wanted: object, *words: str) -> None:
        answer = self._connection.ask(*words)
        shown = [word[:60] for word in words]
        require(answer == wanted, f"the {self._version} agent answers {shown} with {str(answer)[:200]}, not {wanted}")


@contextmanager
def agent_of(client: Client) -> Iterator[Agent]:
    with client.started("agent", "--listen", "127.0.0.1:0") as process:
        assert process.stderr is not None
        line = process.stderr.readline()
        require("can connect to" in line, f"the {client.version} agent does not start: {line}")
        with closing(agent_client.Client(int(line.rsplit(":", 1)[1]))) as connection:
            yield Agent(client.version, connection)


def agents_continue_each_other(_: Store, first: Client, second: Client) -> None:
    with agent_of(first) as giver, agent_of(second) as other:
        # The released agent stores only a hash of a long value.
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
