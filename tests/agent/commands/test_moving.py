"""A running system moves to `redlock agent --also` instance by instance: some of its clients still use the old server."""

import sys
import time
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parents[1] / "outside" / "clients")]

import support  # noqa: E402
from agent_client import HASH_TAKE, RELEASE, AgentTest, Client, take  # noqa: E402
from client_process import PYTHON_CLIENT  # noqa: E402
from client_process import Client as Library  # noqa: E402
from shared.redis_server import cluster_options  # noqa: E402


class MovingTest(AgentTest):
    def setUp(self) -> None:
        super().setUp()
        directory = Path(self.path("old"))
        directory.mkdir()
        self.old = support.Node(directory)
        self.addCleanup(self.old.kill)

    def moving(self) -> Client:
        _, port = self.agent("--also", f"redis://127.0.0.1:{self.old.port}")
        return self.connect(port)

    def test_the_old_server_gets_the_whole_of_a_long_key(self) -> None:
        moved, stays = self.moving(), self.connect(self.old.port)
        key = "k" * 20_000
        for holder, rival in ((stays, moved), (moved, stays)):
            self.assertEqual(take(holder, key), "OK")
            self.assertIsNone(take(rival, key))
            self.assertEqual(holder.ask("DEL", key), 1)

    def test_locks_of_both_kinds(self) -> None:
        moved, stays = self.moving(), self.connect(self.old.port)
        self.assertEqual(stays.ask("SET", "both", "old", "NX", "PX", "20000"), "OK")
        self.assertIsNone(moved.ask("SET", "both", "new", "NX", "PX", "20000"))
        self.assertEqual(moved.ask("GET", "both"), "old")
        self.assertEqual(moved.ask("PEXPIRE", "both", "25000"), 1)
        self.assertGreater(stays.ask("PTTL", "both"), 20000)
        self.assertEqual(moved.ask("EVAL", RELEASE, "1", "both", "new"), 0)
        self.assertEqual(moved.ask("EVAL", RELEASE, "1", "both", "old"), 1, "one instance takes it, another releases it")

        self.assertEqual(moved.ask("SET", "both", "new", "NX", "PX", "20000"), "OK")
        self.assertIsNone(stays.ask("SET", "both", "old", "NX", "PX", "20000"))
        self.assertEqual(stays.ask("GET", "both"), "new")
        self.assertEqual(moved.ask("PEXPIRE", "both", "25000"), 1)
        self.assertGreater(stays.ask("PTTL", "both"), 20000)
        self.assertEqual(moved.ask("DEL", "both"), 1)
        self.assertEqual(stays.ask("SET", "both", "old", "NX", "PX", "20000"), "OK")

    def test_what_the_old_server_cannot_share_is_refused(self) -> None:
        moved = self.moving()
        self.assertEqual(take(moved, self.name), "OK")
        for arguments in (
            ("EVAL", HASH_TAKE, "1", "hash", "me", "20000"),
            ("EVAL", "redis.call('zadd', KEYS[1], 1, 'me') return redis.call('expire', KEYS[1], 20)", "1", "set"),
            ("INCR", "counter"),
            ("REDLOCK.FENCE", self.name, "me"),
        ):
            self.assertIn("--also", moved.ask(*arguments).text)
        self.assertEqual(moved.ask("EXISTS", "hash", "set", "counter"), 0)

    def test_lock_that_goes_on_after_the_move(self) -> None:
        self.assertEqual(self.connect(self.old.port).ask("SET", "leader", "me", "NX", "PX", "20000"), "OK")
        self.assertEqual(self.moving().ask("PEXPIRE", "leader", "25000"), 1)
        later = self.connect(self.agent()[1])
        self.assertIsNone(later.ask("SET", "leader", "you", "NX", "PX", "20000"))
        self.assertEqual(later.ask("EVAL", RELEASE, "1", "leader", "me"), 1)

    def test_key_of_the_old_server_ends_last(self) -> None:
        moved = self.moving()
        for arguments in (("SET", "last", "me", "NX", "PX", "20000"), ("PEXPIRE", "last", "20000")):
            sent = time.monotonic()
            self.assertIn(moved.ask(*arguments), ("OK", 1))
            left = self.old.command("PTTL", "last") / 1000
            self.assertGreater(time.monotonic() + left, sent + 20 * 1.01 + 0.06)

    def test_old_server_alone_frees_no_lock(self) -> None:
        """It may have lost the key. And an agent that runs without --also never sets one there."""
        one, other, stays = self.moving(), self.moving(), self.connect(self.old.port)
        self.assertEqual(one.ask("SET", "released", "new", "NX", "PX", "20000"), "OK")
        self.assertEqual(stays.ask("DEL", "released"), 1)
        self.assertIsNone(other.ask("SET", "released", "next", "NX", "PX", "20000"))
        _, port = self.agent()
        self.assertEqual(self.connect(port).ask("SET", "nodes", "new", "NX", "PX", "20000"), "OK")
        for _ in range(3):
            self.assertIsNone(other.ask("SET", "nodes", "next", "NX", "PX", "20000"))

    def test_lock_that_another_has_on_the_old_server(self) -> None:
        """The holder learns it with its next extension, also through another agent, and the nodes give the lock up."""
        one, other, stays = self.moving(), self.moving(), self.connect(self.old.port)
        self.assertEqual(one.ask("SET", "taken", "new", "NX", "PX", "25000"), "OK")
        stays.ask("SET", "taken", "old", "PX", "25000")
        self.assertEqual(other.ask("PEXPIRE", "taken", "20000"), 1, "it is the lock of the old server now")
        self.assertEqual(other.ask("GET", "taken"), "old")

    def test_other_databases(self) -> None:
        moved, stays = self.moving(), self.connect(self.old.port)
        self.assertEqual([client.ask("SELECT", "3") for client in (moved, stays)], ["OK", "OK"])
        self.assertEqual(moved.ask("SET", "selected", "new", "NX", "PX", "20000"), "OK")
        self.assertEqual(stays.ask("GET", "selected"), "new")
        _, port = self.agent("--also", f"redis://127.0.0.1:{self.old.port}/3")
        other = self.connect(port)
        self.assertIsNone(other.ask("SET", "selected", "you", "NX", "PX", "20000"), "the URL says which one is meant")

    def test_old_server_that_is_away(self) -> None:
        moved = self.moving()
        self.assertEqual(moved.ask("SET", "k", "new", "NX", "PX", "20000"), "OK")
        self.old.kill()
        self.assertIn("--also", moved.ask("SET", "other", "new", "NX", "PX", "20000").text)
        self.assertIn("--also", moved.ask("REDLOCK.ACQUIRE", "other", "2000").text)
        self.expect(self.redlock("run", "--wait", "10s", "other", "--", "true"), 0)

    def test_exact_counter(self) -> None:
        ports = [self.old.port, self.old.port]
        for _ in range(2):
            _, port = self.agent("--also", f"redis://127.0.0.1:{self.old.port}")
            ports.append(port)
        file = Path(self.path("number"))
        file.write_text("0", encoding="utf-8")
        clients = [Library(self, PYTHON_CLIENT, port, support.environment()) for port in ports]
        for client in clients:
            client.tell("count", "number", file=str(file), times=25, ttl=10_000)
        self.assertEqual([client.answer() for client in clients], [True] * 4)
        self.assertEqual(file.read_text(encoding="utf-8"), "100")

    def test_cluster_is_refused_at_startup(self) -> None:
        member = support.Node(self.directory, *cluster_options(), "--cluster-port", str(support.free_port()))
        self.addCleanup(member.kill)
        cluster = f"redis+cluster://127.0.0.1:{member.port}"
        for url in (member.url(), cluster, f"{cluster}/locks"):
            result = self.redlock(*support.PATIENT, "agent", "--listen", "127.0.0.1:0", "--also", url)
            self.expect(result, 64, "--also: ", "Redis Cluster")

    def test_agent_starts_while_the_old_server_is_down(self) -> None:
        self.old.kill()
        moved = self.moving()
        self.old.start()
        support.eventually(lambda: take(moved, self.name) == "OK", "the lock is granted")

    def test_mistakes(self) -> None:
        file = "sqlite:" + self.path("locks.db")
        for url in (file, "redis://127.0.0.1:1,redis://127.0.0.1:2", "nonsense://a", "redis://user@127.0.0.1"):
            self.expect(self.redlock("agent", "--also", url), 64, "--also")
        _, port = self.agent()
        _, wrong = self.agent("--also", f"redis://127.0.0.1:{port}")
        client = self.connect(wrong)
        support.eventually(lambda: "redlock agent" in str(client.ask("SET", "m", "v", "NX", "PX", "100")), "it says so")


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], "-v", *sys.argv[1:]])
