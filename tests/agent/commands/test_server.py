"""`redlock agent` with clients that make trouble, and its command line."""
import os
import resource
import signal
import socket
import stat
import subprocess
import sys
import time
import unittest
from pathlib import Path

import support
from shared.resp import encode

PING = b"*1\r\n$4\r\nPING\r\n"


class ServerTest(support.ProgramTest):
    def agent(self, *options: str) -> tuple[subprocess.Popen[str], int]:
        process = self.start(*support.PATIENT, "agent", *(options or ("--listen", "127.0.0.1:0")))
        address = support.listening_address(process)
        return process, int(address.rsplit(":", 1)[1]) if "unix:" not in address else 0

    def connect(self, port: int) -> socket.socket:
        client = socket.create_connection(("127.0.0.1", port), timeout=support.LIMIT)
        self.addCleanup(client.close)
        return client

    def ask(self, client: socket.socket, *arguments: str) -> str:
        client.sendall(encode(*arguments))
        return client.makefile("rb").readline().decode().strip()

    def assert_answers(self, port: int) -> None:
        """Others notice nothing: a lock can be had in a moment."""
        client = self.connect(port)
        began = time.monotonic()
        for i in range(20):
            self.assertEqual(self.ask(client, "SET", f"{self.name}{i}", "v", "NX", "PX", "5000"), "+OK")
        self.assertLess(time.monotonic() - began, 20)

    def test_client_that_reads_nothing(self) -> None:
        process, port = self.agent()
        client = self.connect(port)
        client.setblocking(False)
        sent, stuck = 0, 0
        while stuck < 50:
            try:
                sent += client.send(encode("ECHO", "x" * 10000) * 10)
                stuck = 0
            except BlockingIOError:
                stuck += 1
                time.sleep(0.01)
        status = Path(f"/proc/{process.pid}/status").read_text(encoding="utf-8")
        used = int(status.split("VmRSS:")[1].split()[0])
        self.assertLess(used, 100_000, f"kB after {sent} bytes")
        self.assert_answers(port)

    def test_request_of_a_gigabyte(self) -> None:
        _, port = self.agent()
        client = self.connect(port)
        client.sendall(b"*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1073741824\r\n")
        self.assertEqual(client.makefile("rb").read(), b"-ERR Protocol error: invalid bulk length\r\n")
        self.assert_answers(port)

    def test_endless_script(self) -> None:
        _, port = self.agent()
        clients = [self.connect(port) for _ in range(5)]
        for client in clients:
            client.sendall(encode("EVAL", "while true do end", "0") * 500)
        self.assert_answers(port)
        self.assertIn("for too long", clients[0].makefile("rb").readline().decode())

    def test_ten_thousand_connections(self) -> None:
        soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
        wanted = 10_000
        if hard < wanted + 200:
            self.skipTest(f"this process may open {hard} files only")
        resource.setrlimit(resource.RLIMIT_NOFILE, (wanted + 200, hard))
        self.addCleanup(resource.setrlimit, resource.RLIMIT_NOFILE, (soft, hard))
        _, port = self.agent()
        self.assertEqual(self.ask(self.connect(port), "SET", "busy", "me", "NX", "PX", "25000"), "+OK")
        clients = [self.connect(port) for _ in range(wanted)]
        for _ in range(3):
            for client in clients[:1000]:
                client.sendall(encode("SET", "busy", "you", "NX", "PX", "25000"))
            for client in clients[:1000]:
                self.assertEqual(client.recv(100), b"$-1\r\n")
        self.assert_answers(port)

    def test_answers_come_in_order(self) -> None:
        _, port = self.agent()
        client = self.connect(port)
        client.sendall(encode("SET", "order", "me", "NX", "PX", "5000") + PING + encode("GET", "order") + PING)
        lines = client.makefile("rb")
        self.assertEqual([lines.readline().strip() for _ in range(5)], [b"+OK", b"+PONG", b"$2", b"me", b"+PONG"])

    def test_transaction(self) -> None:
        _, port = self.agent()
        client, other = self.connect(port), self.connect(port)
        for taken, answer in ((False, "*1"), (True, "*-1")):
            with self.subTest(taken=taken):
                self.assertEqual(self.ask(client, "SET", "watched", "me", "NX", "PX", "5000"), "+OK")
                self.assertEqual(self.ask(client, "WATCH", "watched"), "+OK")
                if taken:
                    self.assertEqual(self.ask(other, "DEL", "watched"), ":1")
                    self.assertEqual(self.ask(other, "SET", "watched", "you", "NX", "PX", "5000"), "+OK")
                self.assertEqual(self.ask(client, "MULTI"), "+OK")
                self.assertEqual(self.ask(client, "DEL", "watched"), "+QUEUED")
                self.assertEqual(self.ask(client, "EXEC"), answer)
                client = self.connect(port)

    def test_no_majority_is_an_error(self) -> None:
        _, port = self.agent()
        client = self.connect(port)
        for node in self.cluster.nodes[:3]:
            node.pause()
            self.addCleanup(node.resume)
        self.assertIn("-NOQUORUM", self.ask(client, "SET", "nobody", "me", "NX", "PX", "2000"))

    def test_who_may_connect(self) -> None:
        path = self.path("agent.sock")
        process, _ = self.agent("--listen", f"unix:{path}")
        self.assertEqual(stat.S_IMODE(os.stat(path).st_mode), 0o660)
        process.send_signal(signal.SIGKILL)
        process.wait()
        self.agent("--listen", f"unix:{path}")  # the socket was left behind
        self.expect(self.redlock("agent", "--listen", "0.0.0.0:0"), 64, "0.0.0.0:0", "--client-password-file")
        self.expect(self.redlock("agent", "--listen", "unix:agent.sock"), 64, "'unix:agent.sock'", "absolute")
        secret = self.path("secret")
        Path(secret).write_text("open sesame\n", encoding="utf-8")
        _, port = self.agent("--listen", "127.0.0.1:0", "--client-password-file", secret)
        client = self.connect(port)
        self.assertIn("-NOAUTH", self.ask(client, "GET", "k"))
        self.assertIn("-WRONGPASS", self.ask(client, "AUTH", "open sesam"))
        self.assertEqual(self.ask(client, "AUTH", "open sesame"), "+OK")
        self.assertEqual(self.ask(client, "GET", "k"), "$-1")

    def test_socket_in_use_stays_even_if_the_agent_cannot_connect_to_it(self) -> None:
        path = self.path("other.sock")
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as other:
            other.bind(path)
            before = os.stat(path).st_ino
            self.assertIn("in use", self.redlock("agent", "--listen", f"unix:{path}").stderr)
            self.assertEqual(os.stat(path).st_ino, before)

    def test_end_leaves_the_locks(self) -> None:
        process, port = self.agent()
        self.assertEqual(self.ask(self.connect(port), "SET", "left", "me", "NX", "PX", "20000"), "+OK")
        process.terminate()
        self.assertEqual(process.wait(support.LIMIT), 0)
        self.expect(self.redlock("run", "--try", "left", "--", "true"), 75)


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], "-v", *sys.argv[1:]])
