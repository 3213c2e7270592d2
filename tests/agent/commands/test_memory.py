"""An agent with 1 GB of address space, and clients that send as much as they can: it lives, refuses, and serves others.

With REDLOCK_FULL=1 every connection sends the largest request, which makes 10 GB. Otherwise they send 1.2 GB.
"""

import contextlib
import os
import resource
import select
import socket
import time

import support
from agent_client import EXTEND, RELEASE, LargerMaxTtlTest, Refusal, command

GIGABYTE = 1 << 30
CONNECTIONS = 10_000
SENDERS = CONNECTIONS if os.environ.get("REDLOCK_FULL") else 1200
LARGEST_VALUE = "v" * 65_536
LARGEST_WORD = "w" * ((1 << 20) - 100)  # a command has 1 MiB at most


class Memory(LargerMaxTtlTest):
    max_ttl = "10m"  # a lock must outlast each flood, behind which its extension would wait

    def setUp(self) -> None:
        super().setUp()
        soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
        if hard < CONNECTIONS + 200:
            self.skipTest(f"this process may open {hard} files only")
        resource.setrlimit(resource.RLIMIT_NOFILE, (CONNECTIONS + 200, hard))
        self.addCleanup(resource.setrlimit, resource.RLIMIT_NOFILE, (soft, hard))
        self.process, self.port = self.agent()
        resource.prlimit(self.process.pid, resource.RLIMIT_AS, (GIGABYTE, GIGABYTE))
        self.holder = self.connect(self.port)
        self.assertEqual(self.holder.ask("SET", self.name, "me", "NX", "EX", "600"), "OK")

    def crowd(self, count: int) -> list[socket.socket]:
        """Connections that the agent has accepted. Their buffers are small, so that the kernel needs little memory."""
        sockets = []
        for number in range(count):
            one = socket.socket()
            self.addCleanup(one.close)
            one.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
            one.settimeout(support.LIMIT)
            one.connect(("127.0.0.1", self.port))
            sockets.append(one)
            if number % 200 == 0 or number == count - 1:  # the queue of the listener must not overflow
                one.sendall(command("PING"))
                self.assertEqual(one.recv(100), b"+PONG\r\n")
        return sockets

    @staticmethod
    def send(sockets: list[socket.socket], data: bytes) -> None:
        for one in sockets:
            with contextlib.suppress(ConnectionError):  # the agent has refused it
                one.sendall(data)

    @staticmethod
    def with_answers(sockets: list[socket.socket]) -> int:
        poll = select.poll()
        for one in sockets:
            poll.register(one, select.POLLIN)
        return len(poll.poll(0))

    def assert_serves(self) -> None:
        self.assertIsNone(self.process.poll(), "the agent has ended")
        self.assertEqual(self.holder.ask("EVAL", EXTEND, "1", self.name, "me", "600000"), 1)
        client = self.connect(self.port)
        self.assertIsNone(client.ask("SET", self.name, "you", "NX", "PX", "20000"))
        self.assertEqual(client.ask("SET", "other", "you", "NX", "PX", "20000"), "OK")
        self.assertEqual(client.ask("EVAL", RELEASE, "1", "other", "you"), 1)

    def test_limits_of_one_request(self) -> None:
        client = self.connect(self.port)
        self.assertEqual(client.ask("ECHO", LARGEST_WORD), LARGEST_WORD)
        self.assertIn("limited to 65536 bytes", client.ask("SET", "large", LARGEST_VALUE + "v", "NX", "EX", "25").text)
        self.assertEqual(client.ask("SET", "large", LARGEST_VALUE, "NX", "EX", "25"), "OK")
        self.assertEqual(client.ask("GETDEL", "large"), LARGEST_VALUE)

    def test_client_that_is_cut_off_keeps_its_lease(self) -> None:
        """It may still be at work."""
        client = self.connect(self.port)
        token = client.ask("REDLOCK.ACQUIRE", "leased", "25000")
        self.assertIn("Protocol error", client.ask("ECHO", *["x"] * 10_000).text)
        self.assert_serves()
        self.assertIsNone(self.holder.ask("SET", "leased", "you", "NX", "PX", "20000"))
        self.assertEqual(self.holder.ask("REDLOCK.RELEASE", "leased", token), 1)

    def test_too_many_watched_keys(self) -> None:
        client = self.connect(self.port)
        self.assertRegex(client.ask("WATCH", *map(str, range(1001))).text, "^ERR .* 1000 keys")
        self.assertEqual([client.ask("MULTI"), client.ask("DEL", "1000")], ["OK", "QUEUED"])
        self.assertNotIsInstance(client.ask("EXEC"), list, "a key that was not watched may have changed")
        self.assert_serves()

    def test_largest_requests_that_never_end(self) -> None:
        sockets = self.crowd(CONNECTIONS)[:SENDERS]
        self.send(sockets, command("ECHO", LARGEST_WORD)[:-10])
        support.eventually(lambda: self.with_answers(sockets) > SENDERS / 2, "most are refused")
        self.assert_serves()

    def test_larger_requests(self) -> None:
        sockets = self.crowd(CONNECTIONS)
        self.send(sockets[0::2], b"*2\r\n$4\r\nECHO\r\n$1048577\r\n")
        self.send(sockets[1::2], b"*10001\r\n")
        for one in sockets:
            self.assertRegex(one.recv(200), b"^-ERR Protocol error")
        self.assert_serves()

    def test_largest_values_for_a_taken_lock(self) -> None:
        sockets = self.crowd(CONNECTIONS)
        self.send(sockets, command("SET", self.name, LARGEST_VALUE, "NX", "PX", "20000"))
        self.assert_serves()
        for one in sockets:
            with contextlib.suppress(ConnectionResetError):
                self.assertRegex(one.recv(200), rb"^(\$-1|-ERR .*buffer space)")

    def test_huge_transaction(self) -> None:
        client = self.connect(self.port)
        client.ask("MULTI")
        answers = [client.ask("ECHO", LARGEST_WORD) for _ in range(SENDERS // 12)]
        self.assertRegex(next((answer.text for answer in answers if isinstance(answer, Refusal)), ""), "^ERR .*too large")
        self.assert_serves()
        self.assertIn("EXECABORT", client.ask("EXEC").text)

    def test_many_large_transactions(self) -> None:
        self.send(self.crowd(60), command("MULTI") + command("ECHO", LARGEST_WORD) * 20)
        self.assert_serves()

    def test_answers_that_nobody_reads(self) -> None:
        self.assertEqual(self.holder.ask("SET", "read", LARGEST_VALUE, "NX", "EX", "600"), "OK")
        self.addCleanup(self.holder.ask, "DEL", "read")  # it waits for all the commands before it
        sockets = self.crowd(CONNECTIONS)
        self.send(sockets, command("GET", "read") * 3)
        while (answered := self.with_answers(sockets)) < CONNECTIONS:
            support.eventually(lambda: self.with_answers(sockets) > answered, "another one has an answer", interval=0.2)
            time.sleep(0.2)  # polling so many sockets takes the agent's processor time
        self.assert_serves()

    def test_small_transactions_with_huge_answers(self) -> None:
        self.assertEqual(self.holder.ask("SET", "often", LARGEST_VALUE, "NX", "EX", "600"), "OK")
        sockets = self.crowd(25)
        self.send(sockets, command("MULTI") + command("GET", "often") * 999 + command("EXEC"))
        self.assertEqual(self.holder.ask("DEL", "often"), 1)
        self.assert_serves()


if __name__ == "__main__":
    support.main()
