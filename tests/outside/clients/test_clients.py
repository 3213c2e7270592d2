"""Clients of Redis in several languages, unchanged, lock through `redlock agent`. Each is a program in this folder that reads
orders from standard input, one JSON object a line, and answers each with a line:

    {"do": "lock", "name": N, "ttl": MS, "wait": MS}    tries until it has the lock; result: true, or false
    {"do": "extend", "name": N, "ttl": MS}              result: whether it still had the lock; null: it has no such call
    {"do": "release", "name": N}                        result: whether it still had the lock
    {"do": "release_other", "name": N}                  releases somebody else's lock, which must fail
    {"do": "count", "name": N, "file": F, "times": T, "ttl": MS}     adds 1 to the number in the file, T times
    {"do": "key", "name": N}                            result: the name of the lock in Redis

For DistributedLock.Redis, a ttl of 0 leaves all options at their defaults.
"""
import json
import os
import re
import subprocess
import sys
import time
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parents[1] / "program" / "cli")]

import connecting  # noqa: E402
import support  # noqa: E402
from client_process import LONG, TTL, Client  # noqa: E402
from installed import CLIENTS, environment, install, left_out  # noqa: E402
from shared import manual  # noqa: E402

PAGE = "docs/use/agent.md"


def setUpModule() -> None:
    install()


class ClientsTest(support.ProgramTest):
    def client(self, kind: str, port: int) -> Client:
        return Client(self, CLIENTS[kind], port, support.environment(**environment()))

    def agent(self, port: int = 0) -> tuple[subprocess.Popen[str], int]:
        """Starts an agent; returns it and its port."""
        process = self.start(*support.PATIENT, "agent", "--listen", f"127.0.0.1:{port}")
        line = process.stderr.readline()
        self.assertIn("clients of Redis can connect to", line)
        return process, int(line.rsplit(":", 1)[1])

    def each(self) -> list[str]:
        """The clients that run here. REDLOCK_CLIENT chooses one."""
        chosen = [kind for kind in CLIENTS if os.environ.get("REDLOCK_CLIENT", kind) == kind]
        for kind in filter(left_out, chosen):
            print(f"{kind} is left out: {left_out(kind)}", file=sys.stderr)
        return [kind for kind in chosen if not left_out(kind)]

    def test_page_names_the_clients(self) -> None:
        """docs/use/agent.md promises what the tests here check."""
        versions = json.loads((HERE / "package.json").read_text(encoding="utf-8"))["dependencies"]
        project = (HERE / "dotnet/clients.csproj").read_text(encoding="utf-8")
        versions |= dict(re.findall(r'Include="(\S+)" Version="(\S+)"', project))
        named = [library for _, libraries in manual.table(PAGE, "from") for library in libraries.split(", ")]
        self.assertEqual(len(named), len(CLIENTS))
        for name, version in versions.items():
            package, _, number = version.removeprefix("npm:").rpartition("@")  # an alias is npm:PACKAGE@NUMBER
            self.assertIn(f"`{package or name}` {number}", [library.split(" (")[0] for library in named])

    def test_each_line_of_the_page_connects(self) -> None:
        lines = {language: line.strip("`") for language, line in manual.table(PAGE, "language")}
        del lines["a shell"]  # agent_manual runs it
        self.assertEqual(set(lines), set(connecting.PROGRAMS))
        for language, line in lines.items():
            kind = connecting.PROGRAMS[language][0]
            if kind not in self.each():
                continue
            with self.subTest(language=language):
                socket = self.path(f"{kind}.sock")
                agent = self.start(*support.PATIENT, "agent", "--listen", f"unix:{socket}")
                self.assertIn("clients of Redis can connect to", agent.stderr.readline())
                self.assertIn("/run/redlock/agent.sock", line)
                command = connecting.command(language, line.replace("/run/redlock/agent.sock", socket), Path(self.path(kind)))
                subprocess.run(command, env=support.environment(**environment()), timeout=support.LIMIT, check=True)
                self.cluster.held_everywhere("report")
                for node in self.cluster.nodes:
                    node.command("DEL", "lock:report")
                self.end(agent)

    def test_one_after_the_other(self) -> None:
        """Lock, wait, extend, release what is ours and what is not, and expiry."""
        _, port = self.agent()
        for kind in self.each():
            with self.subTest(client=kind):
                name = f"{self.name}-{kind}"
                one, other = self.client(kind, port), self.client(kind, port)
                self.assertTrue(one.lock(name))
                self.assertFalse(other.lock(name))
                extends = one.ask("extend", name, ttl=TTL)
                self.assertIn(extends, (True, None))
                self.assertFalse(other.ask("release_other", name))
                other.tell("lock", name, ttl=TTL, wait=LONG)
                self.assertTrue(one.ask("release", name))
                self.assertTrue(other.answer())
                self.assertTrue(other.ask("release", name))
                self.assertTrue(one.lock(name, ttl=1000))
                if extends is None:
                    one.end()  # it may extend by itself
                self.assertTrue(other.lock(name, wait=LONG), "the first lock has expired")
                if extends is not None:
                    self.assertFalse(one.ask("extend", name, ttl=TTL))

    def test_default_expiry(self) -> None:
        """DistributedLock.Redis asks for 30 s, which is more than a key on the nodes can cover."""
        kind = "dotnet-distributedlock"
        if kind not in self.each():
            self.skipTest(f"{kind} does not run here")
        one, other = self.client(kind, self.agent()[1]), self.client(kind, self.agent()[1])
        self.assertTrue(one.lock(self.name, ttl=0))
        self.assertGreater(max(node.command("PTTL", "lock:" + self.name) for node in self.cluster.nodes), 2 * TTL)
        self.assertFalse(other.lock(self.name, ttl=0))
        other.tell("lock", self.name, ttl=0, wait=LONG)
        self.assertTrue(one.ask("release", self.name))
        self.assertTrue(other.answer())
        self.assertTrue(other.ask("release", self.name))

    def test_exact_counter(self) -> None:
        """Two processes with an agent each, while a node is killed and another one restarts empty."""
        ports = [self.agent()[1] for _ in range(2)]
        for kind in self.each():
            with self.subTest(client=kind):
                name = f"{self.name}-{kind}"
                file = Path(self.path(kind))
                file.write_text("0", encoding="utf-8")
                clients = [self.client(kind, port) for port in ports]
                for client in clients:
                    client.tell("count", name, file=str(file), times=15, ttl=TTL)
                for node in self.cluster.nodes[:1]:
                    node.kill()
                    node.start()
                for client in clients:
                    self.assertTrue(client.answer())
                self.assertEqual(file.read_text(encoding="utf-8"), "30")

    def test_killed_agent(self) -> None:
        """Another agent, or the same one started again, knows whose lock it is."""
        for kind in self.each():
            with self.subTest(client=kind):
                name = f"{self.name}-{kind}"
                agent, port = self.agent(support.free_port())
                other_port = self.agent()[1]
                one, other = self.client(kind, port), self.client(kind, other_port)
                self.assertTrue(one.lock(name))
                agent.kill()
                agent.wait()
                self.assertFalse(other.lock(name))
                self.agent(port)
                support.eventually(lambda one=one, name=name: self.can_lock(one, name + "-other"), "it connects again")
                self.assertTrue(one.ask("release", name))
                self.assertTrue(other.lock(name, wait=1000))

    @staticmethod
    def can_lock(client: Client, name: str) -> bool:
        try:
            return client.lock(name)
        except AssertionError:
            return False

    def test_beside_redlock_run(self) -> None:
        _, port = self.agent()
        for kind in self.each():
            with self.subTest(client=kind):
                name = f"{self.name}-{kind}"
                client = self.client(kind, port)
                key = client.ask("key", name)
                self.assertTrue(client.lock(name))
                self.expect(self.redlock("run", "--try", key, "--", "true"), 75)
                self.assertTrue(client.ask("release", name))
                token = self.take(key)
                self.assertFalse(client.lock(name))
                client.tell("lock", name, ttl=TTL, wait=LONG)
                time.sleep(0.1)
                self.expect(self.redlock("release", key, token), 0)
                self.assertTrue(client.answer())


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], "-v", *sys.argv[1:]])
