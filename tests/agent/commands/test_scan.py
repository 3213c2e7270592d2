"""SCAN through the agent."""

import subprocess
import tempfile
import time
from pathlib import Path

import support
from agent_client import CLIENT_PASSWORD, HASH_TAKE, AgentTest, Client, Refusal, take
from shared.stores import STORES

HOUR = 3_600_000


def pages(client: Client, *options: str, cursor: str = "0") -> list[list[str]]:
    found = []
    while True:
        reply = client.ask("SCAN", cursor, *options)
        assert isinstance(reply, list), reply
        cursor, keys = reply
        assert 0 <= int(cursor) < 2**53
        found.append(keys)
        if cursor == "0":
            return found


def scan(client: Client, *options: str, cursor: str = "0") -> list[str]:
    return sorted(key for page in pages(client, *options, cursor=cursor) for key in page)


def store(node: support.Node, count: int) -> None:
    node.command(
        "EVAL", "for i = 1, ARGV[1] do redis.call('set', 'lock:many:' .. i, ARGV[2], 'px', ARGV[3]) end", 0, count, "a" * 32, HOUR
    )


def many(count: int) -> list[str]:
    return sorted(f"many:{number}" for number in range(1, count + 1))


class Scan(support.OwnNodesTest, AgentTest):
    count = 3

    def assert_error(self, reply: object, code: str, *facts: str) -> None:
        assert isinstance(reply, Refusal), reply
        self.assertEqual(reply.text.split()[0], code)
        self.assert_mentions(reply.text, *facts)

    def test_patterns_types_and_databases(self) -> None:
        one, other = self.two_agents()
        binary = "\udcac\udced\0\5t"
        for name in ("task_1", "task_2", "db1:task_3", "a*", binary):
            self.assertEqual(take(one, name, ttl=30_000), "OK")
        self.assertIsNone(one.ask("EVAL", HASH_TAKE, "1", "task_h", "me", "25000"))
        self.take("of the CLI")
        one.ask("SELECT", "1")
        self.assertEqual(take(one, "task_3"), "OK")
        self.assertEqual(scan(one), ["task_3"])
        self.assertEqual(scan(other), ["a*", "db1:task_3", "of the CLI", "task_1", "task_2", "task_h", binary])
        self.assertEqual(scan(other, "match", "task_[2-z]", "count", "1"), ["task_2", "task_h"])
        self.assertEqual(scan(other, "MATCH", "db1:*"), ["db1:task_3"])
        self.assertEqual(scan(other, "MATCH", "a\\*"), ["a*"])
        self.assertEqual(scan(other, "TYPE", "hash"), ["task_h"])
        self.assertEqual(scan(other, "TYPE", "stream"), [])
        self.assertEqual(scan(self.connect(self.agent("--keys", "task_?")[1])), ["task_1", "task_2", "task_h"])

    def test_internal_keys_and_leftovers_are_left_out(self) -> None:
        client = self.connect(self.agent("--prefix", "")[1])
        self.assertEqual(take(client, "held", ttl=30_000), "OK")
        for number, node in enumerate(self.cluster.nodes):
            node.command("SET", f"leftover{number}", "a" * 32, "PX", HOUR)
        self.assertEqual(scan(client), ["held"])

    def test_the_agent_survives_a_call_that_cannot_read_its_locks(self) -> None:
        agent, port = self.agent()
        client = self.connect(port)
        store(self.cluster.nodes[0], 200)  # so the node that is down decides whether these locks are held
        self.cluster.nodes[2].kill()
        self.assert_error(client.ask("SCAN", "0"), "NOQUORUM", "many:")
        self.cluster.nodes[2].start()
        # The agent repeats the failed reads in the background, while these commands reuse the memory of the call.
        for number in range(100):
            client.ask("SET", f"other{number}", "\0" * 4 * number, "NX", "PX", "100")
            time.sleep(0.02)
        agent.terminate()
        self.assertEqual(agent.wait(support.LIMIT), 0)

    def test_a_pipelined_call_sees_earlier_commands(self) -> None:
        client = self.connect(self.agent()[1])
        client.send("SET", "new", "me", "NX", "EX", "30")
        client.send("SCAN", "0")
        self.assertEqual([client.read(), client.read()], ["OK", ["0", ["new"]]])

    def test_each_key_comes_once_in_pages_that_del_accepts(self) -> None:
        for node in self.cluster.nodes:
            store(node, 3000)
        found = pages(self.connect(self.agent()[1]), "COUNT", "1000000")
        self.assertEqual(sorted(key for page in found for key in page), many(3000))
        self.assertLessEqual(max(map(len, found)), 1000)

    def test_a_cursor_can_be_repeated_on_any_connection_of_its_agent(self) -> None:
        for node in self.cluster.nodes:
            store(node, 2000)
        port = self.agent()[1]
        cursor, first = self.connect(port).ask("SCAN", "0")
        for _ in range(2):
            self.assertEqual(sorted({*first, *scan(self.connect(port), cursor=cursor)}), many(2000))
        self.assert_error(self.connect(self.agent()[1]).ask("SCAN", cursor), "ERR", "cursor")

    def test_any_node_may_hang_or_restart_during_an_iteration(self) -> None:
        for node in self.cluster.nodes:
            store(node, 2000)
        client = self.connect(self.agent()[1])
        for node in self.cluster.nodes:
            cursor, first = client.ask("SCAN", "0")
            node.pause()
            self.addCleanup(node.resume)
            self.assertEqual(sorted({*first, *scan(client, cursor=cursor)}), many(2000))
            node.resume()
        cursor, first = client.ask("SCAN", "0")
        self.cluster.nodes[0].kill()
        self.cluster.nodes[0].start()
        self.assertEqual(sorted({*first, *scan(client, cursor=cursor)}), many(2000))

    def test_nodes_that_have_lost_their_keys_do_not_count(self) -> None:
        client = self.connect(self.agent()[1])
        self.assertEqual(scan(client), [])
        self.cluster.nodes[0].command("FLUSHALL")
        self.cluster.nodes[1].kill()
        self.assert_error(client.ask("SCAN", "0"), "NOQUORUM", *(str(node.port) for node in self.cluster.nodes[:2]))

    def test_a_missing_permission_is_named(self) -> None:
        client = self.connect(self.agent()[1])
        for node in self.cluster.nodes:
            node.command("ACL", "SETUSER", "default", "-scan")
        self.assert_error(client.ask("SCAN", "0"), "NOPERM", "+scan")

    def test_wrong_calls(self) -> None:
        client = self.connect(self.agent()[1])
        for arguments in ("", "x", "-1", str(2**64), "7", "0 MATCH", "0 COUNT 0", "0 COUNT x", "0 ALL x"):
            self.assert_error(client.ask("SCAN", *arguments.split()), "ERR")
        self.assert_error(client.ask("SCAN", "0", "MATCH", "*" * 1025), "ERR", "1024")
        old = support.Node(self.directory)
        self.addCleanup(old.kill)
        self.assert_error(self.connect(self.agent("--also", old.url())[1]).ask("SCAN", "0"), "ERR", "--also")

    def test_abandoned_cursors_expire_but_a_slow_iteration_outlives_a_fast_one(self) -> None:
        for node in self.cluster.nodes:
            store(node, 1200)
        client = self.connect(self.agent()[1])
        nothing = ("MATCH", "none*")
        slow, fast = (client.ask("SCAN", "0", *nothing)[0] for _ in range(2))
        for _ in range(1100):
            self.assertEqual(scan(client, *nothing, cursor=client.ask("SCAN", "0", *nothing)[0]), [])
        self.assertEqual(scan(client, *nothing, cursor=slow), [])
        for _ in range(4096):
            client.ask("SCAN", "0", *nothing)
        self.assert_error(client.ask("SCAN", fast), "ERR", "cursor")


class OtherStores(AgentTest):
    nodes: dict[str, str]
    has_client_password = True

    @classmethod
    def setUpClass(cls) -> None:
        pass

    @classmethod
    def tearDownClass(cls) -> None:
        pass

    def env(self, **changes: str) -> dict[str, str]:
        """A slow disk may need minutes for 600 locks."""
        return support.environment(REDLOCK_MAX_TTL="10m", **self.nodes, **changes)

    def fill_and_scan(self, port: int) -> None:
        client = self.connect(port)
        names = sorted(f"task_{number}" for number in range(600))
        for name in ("a", "z", *names):
            self.assertEqual(take(client, name, ttl=500_000), "OK")
        self.assertEqual(client.ask("DEL", names.pop()), 1)
        self.assertEqual(scan(client, "MATCH", "task_*"), names)
        env = support.environment(REDISCLI_AUTH=CLIENT_PASSWORD)
        listed = subprocess.run(["redis-cli", "-p", str(port), "--scan"], env=env, capture_output=True, text=True, check=True)
        self.assertEqual(sorted(listed.stdout.split()), ["a", *names, "z"])

    def test_scan_finds_what_break_then_frees(self) -> None:
        for kind in ("postgresql", "mariadb", "sqlite", "cluster"):
            with self.subTest(kind), tempfile.TemporaryDirectory(prefix="redlock-agent-") as directory:
                nodes = STORES[kind](Path(directory))
                try:
                    nodes.start()
                    self.nodes = {"REDLOCK_NODES": nodes.nodes()}
                    self.expect(self.redlock(*support.PATIENT, "init", "--force", "--yes"), 0)
                    agent, port = self.agent()
                    self.fill_and_scan(port)
                    self.expect(self.redlock(*support.PATIENT, "break", "--yes", "--now", "--match", "task_*"), 0)
                    self.assertEqual(scan(self.connect(port)), ["a", "z"])
                    self.end(agent)
                finally:
                    nodes.end()

    def test_without_nodes(self) -> None:
        self.nodes = {"TMPDIR": self.directory}
        self.fill_and_scan(self.agent("--dev")[1])


if __name__ == "__main__":
    support.main()
