"""The agent on each kind of node: one database as the only node, and Redis with no more permissions than docs/operate/acl.md gives."""

import json
import re
import subprocess
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import support
from agent_client import EXTEND, HASH_RELEASE, HASH_TAKE, RELEASE, SIGNAL_RELEASE, AgentTest, take
from shared.stores import STORES

HERE = Path(__file__).resolve().parent


class Common:
    """Keeps the common tests out of unittest's sight."""

    class Store(AgentTest):
        kind: str
        settings: dict[str, str]
        has_client_password = True

        @classmethod
        def setUpClass(cls) -> None:
            directory = tempfile.TemporaryDirectory(prefix="redlock-agent-")
            cls.addClassCleanup(directory.cleanup)
            store = STORES[cls.kind](Path(directory.name))
            cls.addClassCleanup(store.end)
            store.start()
            cls.init(store.nodes())

        @classmethod
        def tearDownClass(cls) -> None:
            pass

        @classmethod
        def init(cls, nodes: str) -> None:
            cls.settings = {"REDLOCK_NODES": nodes}
            env = support.environment(**cls.settings)
            subprocess.run(
                [support.PROGRAM, "init", "--force", "--yes"],
                env=env,
                stdin=subprocess.DEVNULL,
                stdout=subprocess.DEVNULL,
                check=True,
            )

        def env(self, **changes: str) -> dict[str, str]:
            return support.environment(**self.settings, **changes)

        def key_ttl(self, name: str) -> int:
            seen = json.loads(self.expect(self.redlock("--json", "inspect", name), 0).stdout)["locks"][0]
            self.assertEqual(seen["verdict"], "held", seen)
            return int(seen["time_left_ms"])

        def test_ttl_of_a_lock(self) -> None:
            one, other = self.two_agents()
            name, large = self.name, "'\\\0\r\n%" * 10_000
            self.assertEqual(one.ask("SET", name, "me", "NX", "PX", "8000"), "OK")
            self.assertIsNone(other.ask("SET", name, "you", "NX", "PX", "8000"))
            self.assertEqual(other.ask("EVAL", EXTEND, "1", name, "you", "30000"), 0)
            self.assertEqual(other.ask("EVAL", EXTEND, "1", name, "me", "30000"), 1)
            self.assertGreater(one.ask("PTTL", name), 10_000)
            self.assertEqual(one.ask("SET", name, large, "XX", "KEEPTTL"), "OK")
            self.assertEqual(other.ask("GET", name), large)
            self.assertRegex(other.ask("PERSIST", name).text, "^MAXTTL ")
            self.assertEqual(other.ask("SET", name, "new", "XX", "PX", "8000"), "OK")
            self.assertLess(one.ask("PTTL", name), 8100)
            self.expect(self.redlock("run", "--try", "--ttl", "8s", name, "--", "true"), 75)
            self.assertEqual(one.ask("EVAL", RELEASE, "1", name, large), 0)
            self.assertEqual(one.ask("EVAL", RELEASE, "1", name, "new"), 1)
            self.assertIsNone(other.ask("GET", name))
            self.assertEqual(other.ask("SET", name, "you", "NX", "PX", "8000"), "OK")
            self.assertEqual(other.ask("PEXPIRE", name, "50"), 1)
            support.eventually(lambda: one.ask("EXISTS", name) == 0, "the lock expires")

        def test_it_becomes_ready(self) -> None:
            address = f"127.0.0.1:{support.free_port()}"
            self.start("agent", "--listen", "127.0.0.1:0", *self.password_options(), "--health", address)
            support.eventually(lambda: self.redlock("health", address).returncode == 0, "the health check passes")

        def test_lease(self) -> None:
            one, other = self.two_agents()
            token, fence = one.ask("REDLOCK.ACQUIRE", self.name, "8000", "FENCE", "NOTE", "why")
            support.eventually(lambda: "why" in other.ask("REDLOCK.INSPECT", self.name), "the note follows the grant")
            self.assertIsNone(other.ask("SET", self.name, "you", "NX", "PX", "8000"))
            self.assertEqual(other.ask("REDLOCK.RELEASE", self.name, token), 1)
            self.assertGreater(other.ask("REDLOCK.ACQUIRE", self.name, "8000", "WAIT", "60000", "FENCE")[1], fence)

        def test_hash_with_fencing_tokens(self) -> None:
            one, other = self.two_agents()
            self.assertIsNone(one.ask("EVAL", HASH_TAKE, "1", self.name, "me", "8000"))
            self.assertGreater(other.ask("EVAL", HASH_TAKE, "1", self.name, "you", "8000"), 0)
            self.assertLess(other.ask("REDLOCK.FENCE", self.name, "me"), one.ask("REDLOCK.FENCE", self.name, "me"))
            self.assertEqual(other.ask("EVAL", HASH_RELEASE, "2", self.name, "latch", "me"), 1)
            self.assertIsNone(one.ask("REDLOCK.FENCE", self.name, "me"))

        def test_counter(self) -> None:
            one, other = self.two_agents()
            self.assertLess(one.ask("INCR", self.name), other.ask("INCR", self.name))
            self.assertIn("INCR", one.ask("GET", self.name).text)
            support.eventually(lambda: "INCR" in getattr(take(one, self.name), "text", ""), "the acquisition fails")
            self.assertEqual([one.ask("EXPIRE", self.name, "60"), other.ask("DEL", self.name)], [1, 1])
            self.assertEqual(take(one, self.name), "OK")

        def test_signal(self) -> None:
            one, other = self.two_agents()
            self.assertEqual(take(one, self.name, ttl=8000), "OK")
            other.send("BLPOP", "list", "30")
            self.assertEqual(one.ask("EVAL", SIGNAL_RELEASE, "2", self.name, "list", "me"), 1)
            self.assertEqual(other.read(), ["list", "go"])

        def test_lock_of_max_ttl_survives_its_agent(self) -> None:
            agent, port = self.agent()
            began = time.monotonic()
            self.assertEqual(self.connect(port).ask("SET", self.name, "me", "NX", "EX", "30"), "OK")
            agent.kill()
            agent.wait()
            client = self.connect(self.agent()[1])
            self.assertEqual([client.ask("GET", self.name) for _ in range(3)], ["me"] * 3)
            self.assertGreater(self.key_ttl(self.name) / 1000 + time.monotonic(), began + 30, "a reader does not trim it")
            self.assertIsNone(client.ask("SET", self.name, "you", "NX", "EX", "30"))
            self.assertEqual(client.ask("EVAL", RELEASE, "1", self.name, "me"), 1)

        def test_one_holder_at_a_time(self) -> None:
            ports = [self.agent()[1] for _ in range(2)]
            inside: list[str] = []

            def work(number: int) -> None:
                near, far = self.connect(ports[number % 2]), self.connect(ports[1 - number % 2])
                for turn in range(10):
                    value = f"{number}-{turn}"
                    support.eventually(lambda: near.ask("SET", self.name, value, "NX", "PX", "8000") == "OK", "its turn")
                    inside.append(value)
                    self.assertEqual(far.ask("EVAL", EXTEND, "1", self.name, value, "8000"), 1)
                    self.assertEqual(inside, [value])
                    inside.remove(value)
                    self.assertEqual((near, far)[turn % 2].ask("EVAL", RELEASE, "1", self.name, value), 1)

            with ThreadPoolExecutor(4) as pool:
                list(pool.map(work, range(4)))


class PostgreSQL(Common.Store):
    kind = "postgresql"


class MariaDB(Common.Store):
    kind = "mariadb"


class SQLite(Common.Store):
    kind = "sqlite"


class MinimalPermissions(Common.Store):
    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = support.Cluster(3)
        cls.addClassCleanup(cls.cluster.close)
        page = (HERE.parents[2] / "docs/operate/acl.md").read_text(encoding="utf-8")
        rule = re.findall(r"^user (locker .*)$", page, re.MULTILINE)[0]
        for node in cls.cluster.nodes:
            assert node.command("ACL", "SETUSER", *rule.split()) == "+OK"
        cls.init(cls.cluster.urls("locker:choose-a-password@"))

    def test_message(self) -> None:
        near, far = self.linked_agents()
        listener = self.listener(near, "news")
        self.connect(far).ask("PUBLISH", "news", "text")
        self.assertEqual(listener.read(), ["message", "news", "text"])

    def tearDown(self) -> None:
        denied = [entry for node in self.cluster.nodes for entry in node.command("ACL", "LOG")]
        self.assertFalse(denied)


if __name__ == "__main__":
    support.main()
