"""The agent does not report a held lock as free, or a free one as held."""

import socket
import struct
import time

import support
from agent_client import HASH_TAKE, AgentTest, Refusal, take


class TrueAnswers(AgentTest):
    def test_a_lease_outlasts_the_connection_of_its_holder_and_then_expires(self) -> None:
        port = self.agent()[1]
        holder, waiter = self.connect(port), self.connect(port)
        began = time.monotonic()
        self.assertIsInstance(holder.ask("REDLOCK.ACQUIRE", self.name, "3000"), str)
        holder.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        holder.close()
        self.assertIsInstance(waiter.ask("REDLOCK.ACQUIRE", self.name, "3000", "WAIT", "20000"), str)
        self.assertGreater(time.monotonic() - began, 2.9)

    def leave_failed_attempts(self, ttl: int) -> None:
        """Gives each node the key of another attempt, so that none has a majority."""
        for number, node in enumerate(self.cluster.nodes, 1):
            node.command("SET", "lock:" + self.name, f"{number:032x}", "PX", str(ttl))

    def test_set_waits_for_the_keys_of_failed_attempts(self) -> None:
        client = self.connect(self.agent()[1])
        self.assertEqual(take(client, self.name + ":first"), "OK")
        self.leave_failed_attempts(300)
        self.assertEqual(take(client, self.name), "OK")

    def test_set_returns_an_error_if_such_keys_stay(self) -> None:
        client = self.connect(self.agent()[1])
        self.leave_failed_attempts(25_000)
        reply = take(client, self.name)
        assert isinstance(reply, Refusal), reply
        self.assertTrue(reply.text.startswith("NOQUORUM "), reply)

    def test_a_waiter_of_redisson_gets_the_whole_ttl_and_hears_of_a_release_by_the_cli(self) -> None:
        port = self.agent()[1]
        channel = f"redisson_lock__channel:{{{self.name}}}"
        client, listener = self.connect(port), self.listener(port, channel)
        self.expect(self.redlock(*support.PATIENT, "acquire", "--ttl", "30s", self.name), 0)
        token = self.cluster.held_everywhere(self.name)
        self.assertGreater(client.ask("EVAL", HASH_TAKE, "1", self.name, "me", "30000"), 15_000)
        self.expect(self.redlock(*support.PATIENT, "release", self.name, token), 0)
        self.assertEqual(listener.read(), ["message", channel, "0"])
        self.assertIsNone(client.ask("EVAL", HASH_TAKE, "1", self.name, "me", "30000"))


if __name__ == "__main__":
    support.main()
