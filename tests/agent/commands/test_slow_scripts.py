"""Clients that send slow scripts and transactions by the thousand. Others wait only for a little of the agent's CPU time."""

import contextlib
import os
import pathlib
import signal
import socket
import threading
from collections.abc import Callable

import support
from agent_client import EXTEND, RELEASE, AgentTest, command, take

CONNECTIONS = 50
STUCK = "table.insert({}, -2^31, 0)"
# It takes a few milliseconds, which every script is allowed.
TEDIOUS = "table.insert({}, -3e5, 0)"
# In seconds of CPU time. Each flood is worth many times that.
MAX_DELAY = 1.0


class SlowScripts(AgentTest):
    def setUp(self) -> None:
        super().setUp()
        self.process, self.port = self.agent()

    def cpu_time(self) -> float:
        fields = pathlib.Path(f"/proc/{self.process.pid}/stat").read_text().rsplit(")", 1)[1].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def flood(self, requests: Callable[[int], bytes]) -> None:
        def send(one: socket.socket, data: bytes) -> None:
            with contextlib.suppress(OSError):  # the test has ended
                one.sendall(data)

        for number in range(CONNECTIONS):
            threading.Thread(target=send, args=(self.connect(self.port).socket, requests(number)), daemon=True).start()

    def assert_others_are_served(self, requests: Callable[[int], bytes]) -> None:
        client = self.connect(self.port)
        self.assertEqual(take(client, self.name), "OK")
        self.assertEqual(client.ask("EVAL", EXTEND, "1", self.name, "me", "25000"), 1)
        began = last = self.cpu_time()
        self.flood(requests)
        while last < began + 1.2 * MAX_DELAY:
            self.assertEqual(client.ask("EVAL", EXTEND, "1", self.name, "me", "25000"), 1)
            before, last = last, self.cpu_time()
            self.assertLess(last - before, MAX_DELAY)
        self.assertEqual(client.ask("EVAL", RELEASE, "1", self.name, "me"), 1)

    def test_scripts_that_are_interrupted(self) -> None:
        self.assert_others_are_served(lambda _: command("EVAL", STUCK, "0") * 50)

    def test_scripts_that_push_all_others_out_of_the_cache(self) -> None:
        self.assert_others_are_served(lambda one: b"".join(command("EVAL", f"{STUCK} -- {one} {i}", "0") for i in range(50)))

    def test_scripts_that_end_just_in_time(self) -> None:
        self.assert_others_are_served(lambda _: command("EVAL", TEDIOUS, "0") * 50)

    def test_transactions_of_scripts(self) -> None:
        self.assert_others_are_served(lambda _: command("MULTI") + command("EVAL", TEDIOUS, "0") * 60 + command("EXEC"))

    def test_scripts_behind_a_waiting_command(self) -> None:
        """The agent runs them once in advance, to see whether they take a lock."""
        self.assert_others_are_served(lambda _: command("BLPOP", "signal", "20") + command("EVAL", TEDIOUS, "0") * 50)

    def test_scripts_that_compile_slowly(self) -> None:
        self.assert_others_are_served(lambda number: command("SCRIPT", "LOAD", f"a = {number}" + " or a" * 30_000))

    def test_many_quick_commands(self) -> None:
        """No single command is slow, but one loop iteration could read a thousand from each connection."""
        client, senders = self.connect(self.port), [self.connect(self.port) for _ in range(200)]
        self.process.send_signal(signal.SIGSTOP)
        for sender in senders:
            sender.socket.sendall(command("SCRIPT", "LOAD", "return 1") * 1000)
        began = last = self.cpu_time()
        self.process.send_signal(signal.SIGCONT)
        delays: list[float] = []
        while len(delays) < 2 or last < began + 0.1:
            self.assertEqual(client.ask("PING"), "PONG")
            before, last = last, self.cpu_time()
            delays.append(last - before)
        for sender in senders:
            for _ in range(1000):
                sender.read()
        self.assertLess(max(delays), (self.cpu_time() - began) / 3)

    def test_long_transaction_changes_nothing(self) -> None:
        client = self.connect(self.port)
        self.assertEqual([client.ask("MULTI"), take(client, self.name)], ["OK", "QUEUED"])
        for _ in range(999):
            client.ask("EVAL", TEDIOUS, "0")
        self.assertRegex(client.ask("EXEC").text, "^ERR .*too long")
        self.assertEqual(client.ask("EXISTS", self.name), 0)

    def test_largest_transaction_of_lock_scripts(self) -> None:
        client = self.connect(self.port)
        client.ask("MULTI")
        for number in range(1000):
            client.ask("EVAL", RELEASE, "1", self.name, str(number))
        self.assertEqual(client.ask("EXEC"), [0] * 1000)

    def test_queued_command_has_at_most_a_thousand_keys(self) -> None:
        client = self.connect(self.port)
        client.ask("MULTI")
        self.assertEqual(client.ask("MGET", *["k"] * 1000), "QUEUED")
        self.assertRegex(client.ask("MGET", *["k"] * 1001).text, "^ERR .*1000 keys")


if __name__ == "__main__":
    support.main()
