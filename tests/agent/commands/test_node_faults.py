"""Nodes and the network fail: a holder keeps its lock, and what the agent does not know is an error."""

import support
from agent_client import EXTEND, RELEASE, AgentTest, take


class Nodes(support.OwnNodesTest, AgentTest):
    def test_nodes_forget_the_lock_one_after_the_other(self) -> None:
        """So does a node that restarts. Each extension sets the key again."""
        holder, other = self.connect(self.agent()[1]), self.connect(self.agent()[1])
        self.assertEqual(take(holder, self.name), "OK")
        token = self.cluster.held_everywhere(self.name)
        for node in self.cluster.nodes:
            node.command("DEL", *node.command("KEYS", f"*{self.name}*"), *node.command("KEYS", f"*{token}*"))
            self.assertEqual(holder.ask("EVAL", EXTEND, "1", self.name, "me", "25000"), 1)
            self.assertEqual(self.cluster.held_everywhere(self.name), token)
        self.assertEqual(other.ask("GET", self.name), "me")

    def test_any_agent_extends_and_releases_a_lock_on_full_nodes(self) -> None:
        first, second = self.connect(self.agent()[1]), self.connect(self.agent()[1])
        self.assertEqual(take(first, self.name), "OK")
        self.cluster.held_everywhere(self.name)
        for node in self.cluster.nodes:
            node.command("CONFIG", "SET", "maxmemory", "1")
        self.assertIn("out of memory", str(take(first, "new")))
        self.assertEqual(second.ask("EVAL", EXTEND, "1", self.name, "me", "25000"), 1)
        self.assertEqual(first.ask("EVAL", RELEASE, "1", self.name, "me"), 1)

    def test_a_lock_can_be_broken_on_full_nodes(self) -> None:
        client = self.connect(self.agent()[1])
        self.assertEqual(take(client, self.name, ttl=30_000), "OK")
        token = self.cluster.held_everywhere(self.name)
        for node in self.cluster.nodes:
            node.command("CONFIG", "SET", "maxmemory", "1")
        self.expect(self.redlock("break", "--yes", "--now", self.name), 0)
        self.assertNotEqual(self.cluster.holder(self.name), token)

    def test_holders_outlast_nodes_that_restart_with_full_memory(self) -> None:
        client = self.connect(self.agent()[1])
        self.assertEqual(take(client, self.name, ttl=30_000), "OK")
        job = self.start("run", "job", "--", "sleep", "600")
        for name in (self.name, "job"):
            self.cluster.held_everywhere(name)
        for node in self.cluster.nodes:
            node.command("SAVE")
            node.kill()
            node.options += ("--maxmemory", "1")
            node.start()
        support.eventually(lambda: self.cluster.nodes[-1].command("EXISTS", "redlock:settling"), "settling begins")
        support.eventually(
            lambda: client.ask("EVAL", EXTEND, "1", self.name, "me", "30000") == 1, "an extension succeeds again", interval=0.5
        )
        self.assertEqual(client.ask("DEL", self.name), 1)
        self.assertIsNone(job.poll())

    def test_without_the_guard_a_node_that_settles_extends_locks(self) -> None:
        holder = self.connect(self.agent("--no-guard")[1])
        self.assertEqual(take(holder, self.name), "OK")
        for node in self.cluster.nodes:
            node.command("SET", "redlock:settling", "1", "PX", "30000")
        self.assertEqual(holder.ask("EVAL", EXTEND, "1", self.name, "me", "25000"), 1)

    def test_slow_release_of_a_broken_lock_is_not_reported_as_made(self) -> None:
        holder = self.connect(self.agent()[1])
        self.cluster.nodes[0].kill()
        self.assertEqual(take(holder, self.name), "OK")
        self.expect(self.redlock("break", "--yes", "--now", self.name), 0)
        for node in self.cluster.nodes[1:]:
            node.command("CLIENT", "PAUSE", "150")
        self.assertEqual(holder.ask("EVAL", RELEASE, "1", self.name, "me"), 0)

    def test_hung_minority_delays_nothing(self) -> None:
        """The node timeout is 5 s here."""
        one, other = (self.connect(self.agent()[1]) for _ in range(2))
        for client in (one, other):
            self.assertEqual(client.ask("EXISTS", self.name), 0)
        for node in self.cluster.nodes[:2]:
            node.pause()
        self.assertEqual(take(one, self.name), "OK")
        for _ in range(50):  # with one node timeout each, the lock would be over long before the end
            self.assertIsNone(take(other, self.name, "you"))
            self.assertEqual(other.ask("GET", self.name), "me")
            self.assertEqual(one.ask("SET", self.name, "me", "XX", "KEEPTTL"), "OK")
        self.assertEqual(other.ask("EVAL", RELEASE, "1", self.name, "me"), 1)

    def assert_only_errors(self, port: int) -> None:
        questions = map(str.split, ("GET", "EXISTS", "PTTL", "DEL", "PEXPIRE 9000", "SET you NX PX 9000", "REDLOCK.INSPECT"))
        asked = [(self.connect(port), (first, name, *rest)) for first, *rest in questions for name in (self.name, "free")]
        for client, arguments in asked:
            client.send(*arguments)
        for client, arguments in asked:
            self.assertRegex(str(client.read()), "^Refusal.*NOQUORUM", arguments)

    def test_dead_majority(self) -> None:
        _, port = self.agent("--node-timeout", "500ms")
        self.assertEqual(take(self.connect(self.agent()[1]), self.name), "OK")
        for node in self.cluster.nodes[:3]:
            node.kill()
        self.assert_only_errors(port)

    def test_majority_that_settles(self) -> None:
        _, port = self.agent("--node-timeout", "500ms")
        self.assertEqual(take(self.connect(self.agent()[1]), self.name), "OK")
        for node in self.cluster.nodes[:3]:
            node.kill()
            node.start()
        self.assert_only_errors(port)

    def test_connections_break_during_extensions(self) -> None:
        """Nothing that is left of a failed extension may end the lock after a later one."""
        proxies = self.distant_nodes(0.002)
        _, port = self.agent("--nodes", ",".join(f"redis://127.0.0.1:{proxy.port}" for proxy in proxies))
        holders = {f"broken-{number}": self.connect(port) for number in range(10)}
        for name, holder in holders.items():
            self.assertEqual(take(holder, name), "OK")
        for _ in range(3):
            for name, holder in holders.items():
                holder.send("EVAL", EXTEND, "1", name, "me", "25000")
            for node in self.cluster.nodes:
                node.command("CLIENT", "KILL", "TYPE", "normal")
            self.assertNotIn(0, [holder.read() for holder in holders.values()])
        other = self.connect(self.agent()[1])
        for name, holder in holders.items():
            support.eventually(lambda: holder.ask("EVAL", EXTEND, "1", name, "me", "28000") == 1, "the nodes are back")
        for name in holders:
            self.cluster.held_everywhere(name)
        self.assertEqual([take(other, name, "you") for name in holders], [None] * len(holders))

    def test_read_does_not_cut_an_extension(self) -> None:
        """`redlock extend` and released agents change only the key's TTL. Here that comes between two steps of a read."""
        proxies = self.distant_nodes(0.2)
        reader = self.connect(self.agent("--nodes", ",".join(f"redis://127.0.0.1:{proxy.port}" for proxy in proxies))[1])
        self.assertIsNone(reader.ask("GET", self.name))
        self.assertEqual(take(self.connect(self.agent()[1]), self.name, ttl=10_000), "OK")
        self.cluster.held_everywhere(self.name)
        before = [node.calls("pttl") for node in self.cluster.nodes]
        reader.send("GET", self.name)
        for node, calls in zip(self.cluster.nodes, before):
            support.eventually(lambda: node.calls("pttl") > calls, "the node has answered the read")
            self.assertEqual(node.command("PEXPIRE", "lock:" + self.name, 30_000), 1)
        self.assertEqual(reader.read(), "me")
        self.assertGreater(sorted(node.command("PTTL", "lock:" + self.name) for node in self.cluster.nodes)[2], 12_000)

    def test_reads_open_no_connections(self) -> None:
        def connections() -> int:
            return int(self.cluster.nodes[0].command("INFO", "stats").split("total_connections_received:")[1].split()[0])

        one, other = self.connect(self.agent()[1]), self.connect(self.agent()[1])
        self.assertEqual(take(one, self.name), "OK")
        before = connections()
        for _ in range(100):
            self.assertEqual(other.ask("GET", self.name), "me")
            self.assertEqual(other.ask("PEXPIRE", self.name, "25000"), 1)
        self.assertLess(connections() - before, 10)

    def test_one_round_trip_each(self) -> None:
        def scripts() -> int:
            """The fewest of any node: one that is behind gets further requests."""
            stats = (node.command("INFO", "commandstats") for node in self.cluster.nodes)
            return min(int(one.split("cmdstat_evalsha:calls=")[1].split(",")[0]) for one in stats)

        one, other = self.connect(self.agent()[1]), self.connect(self.agent()[1])
        self.assertEqual(take(one, self.name), "OK")
        self.assertEqual(one.ask("EVAL", EXTEND, "1", self.name, "me", "25000"), 1)
        self.cluster.held_everywhere(self.name)
        for client, arguments in ((one, ("EVAL", EXTEND, "1", self.name, "me", "25000")), (other, ("GET", self.name))):
            before = scripts()
            for _ in range(400):
                self.assertIn(client.ask(*arguments), (1, "me"))
            self.assertLess(scripts() - before, 600, arguments[0])  # two round trips each would make 800


if __name__ == "__main__":
    support.main()
