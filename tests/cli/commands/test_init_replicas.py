"""`init` and `replace` store the replica record. Only `init --reconfigure --old-is-off` lowers its count."""

from support import PATIENT, Node, OwnNodesTest, eventually, main

FORCE = ("init", "--force", "--yes")
RECONFIGURE = ("init", "--reconfigure", "--yes")
RESET = (*RECONFIGURE, "--old-is-off")
BRIEF = ("--max-ttl", "2s", "--guard-grace", "0s")


def recorded_replicas(master: Node) -> int:
    record = master.command("GET", "redlock:replicas")
    return int(record.split()[1]) if record else 0


def wait_for_replicas(master: Node, count: int) -> None:
    """A replica acknowledges an offset only once it has loaded its data."""

    def follow() -> bool:
        master.command("PUBLISH", "tick", "")
        links = [text for name, text in master.facts("INFO", "replication").items() if name[5:].isdigit()]
        return len(links) == count and all("state=online" in link and "offset=0," not in link for link in links)

    eventually(follow, f"{count} replicas follow")


class ReplicatedTest(OwnNodesTest):
    are_new = True
    options = ("--repl-diskless-sync-delay", "0")  # saves 5 s

    def add_replicas(self, master: Node, count: int) -> list[Node]:
        replicas = [Node(self.directory, *self.options, "--replicaof", master.host, master.port) for _ in range(count)]
        for replica in replicas:
            self.addCleanup(replica.kill)
        wait_for_replicas(master, count)
        return replicas

    def succeed(self, *arguments: str) -> str:
        return str(self.expect(self.redlock(*PATIENT, *arguments), 0).stderr)


class OneMaster(ReplicatedTest):
    count = 1

    def setUp(self) -> None:
        super().setUp()
        (self.master,) = self.cluster.nodes
        self.replicas = self.add_replicas(self.master, 2)

    def assert_grants(self, master: Node, *settings: str) -> None:
        self.succeed("--nodes", master.url(), *settings, "acquire", "--wait", "10s", "--ttl", "2s", self.name)
        self.assertEqual(master.command("EXISTS", "redlock:settling"), 0)

    def test_a_plain_init_stores_the_record_also_on_a_ready_master(self) -> None:
        self.assertIn("quarantine", self.succeed(*BRIEF, "init"))
        self.assertEqual(recorded_replicas(self.master), 2)
        self.master.command("DEL", "redlock:replicas")  # as version 0.8 leaves it
        self.assertEqual(self.succeed(*BRIEF, "init"), "")
        self.assertEqual(recorded_replicas(self.master), 2)
        self.assert_grants(self.master, *BRIEF)

    def test_a_plain_init_waits_for_replicas_that_reconnect(self) -> None:
        self.succeed(*BRIEF, *FORCE)
        for replica in self.replicas:
            replica.command("REPLICAOF", "NO", "ONE")
        wait_for_replicas(self.master, 0)
        checks = self.master.calls("mget")
        init = self.start(*PATIENT, *BRIEF, "init")
        eventually(lambda: self.master.calls("mget") > checks, "init has found no replicas")
        self.replicas[0].command("REPLICAOF", self.master.host, self.master.port)
        self.assertEqual(init.wait(), 0)

    def test_no_quarantine_follows_force_after_all_links_broke(self) -> None:
        self.succeed(*FORCE)
        self.master.command("CLIENT", "KILL", "TYPE", "replica")
        wait_for_replicas(self.master, 2)
        self.succeed(*FORCE)
        self.assert_grants(self.master)

    def test_no_quarantine_follows_force_after_a_failover(self) -> None:
        self.succeed(*FORCE)
        successor, other = self.replicas
        eventually(lambda: recorded_replicas(successor) == 2, "the replica has the record")
        self.master.kill()
        successor.command("REPLICAOF", "NO", "ONE")
        other.command("REPLICAOF", successor.host, successor.port)
        wait_for_replicas(successor, 1)
        self.succeed("--nodes", successor.url(), *FORCE)
        self.assertEqual(recorded_replicas(successor), 2)
        self.assert_grants(successor)

    def test_only_old_is_off_lowers_the_count(self) -> None:
        self.succeed(*FORCE)
        self.replicas[0].kill()
        wait_for_replicas(self.master, 1)
        for command in (("init",), RECONFIGURE, FORCE):
            self.succeed(*command)
            self.assertEqual(recorded_replicas(self.master), 2, command)
        self.succeed(*RESET)
        self.assertEqual(recorded_replicas(self.master), 1)
        self.assertGreater(self.master.command("PTTL", "redlock:settling"), 30_302, "the quarantine includes the grace")

    def test_a_master_without_its_replicas_votes_only_after_the_advised_command(self) -> None:
        self.succeed(*BRIEF, *FORCE)
        for replica in self.replicas:
            replica.kill()
        wait_for_replicas(self.master, 0)
        for command in (("init",), FORCE):
            self.assert_mentions(self.expect(self.redlock(*BRIEF, *command), 69).stdout, "0 of 2", "--old-is-off")
        self.assert_mentions(self.succeed(*BRIEF, *RECONFIGURE), "0 of 2", "--old-is-off")
        self.assertEqual(recorded_replicas(self.master), 2)
        self.assertEqual(self.succeed(*BRIEF, *RESET), "")
        self.assertEqual(recorded_replicas(self.master), 0)
        self.succeed(*BRIEF, "init")
        self.assert_grants(self.master, *BRIEF)

    def test_only_old_is_off_replaces_a_corrupt_record(self) -> None:
        self.succeed(*BRIEF, *FORCE)
        self.master.command("SET", "redlock:replicas", "rubbish")
        self.assert_mentions(self.expect(self.redlock(*BRIEF, *FORCE), 69).stdout, "invalid value", "--old-is-off")
        self.succeed(*BRIEF, *RECONFIGURE)
        self.assertEqual(self.master.command("GET", "redlock:replicas"), "rubbish")
        self.succeed(*BRIEF, *RESET)
        self.assertEqual(recorded_replicas(self.master), 2)
        self.succeed(*BRIEF, "init")
        self.assert_grants(self.master, *BRIEF)


class SeveralMasters(ReplicatedTest):
    count = 3

    def test_heal_stores_the_record(self) -> None:
        self.succeed(*FORCE)
        node = self.cluster.nodes[0]
        self.add_replicas(node, 1)
        node.command("SET", "redlock:guard", "rubbish")
        self.succeed("init", "--yes", "--heal", node.url())
        self.assertEqual(recorded_replicas(node), 1)

    def test_replace_stores_the_record_and_refuses_a_master_without_its_replicas(self) -> None:
        self.succeed(*BRIEF, *FORCE)
        new = Node(self.directory, *self.options)
        self.addCleanup(new.kill)
        (replica,) = self.add_replicas(new, 1)
        command = (*BRIEF, "replace", self.cluster.nodes[0].url(), new.url())
        self.succeed(*command)
        self.assertEqual(recorded_replicas(new), 1)
        replica.kill()
        wait_for_replicas(new, 0)
        self.expect(self.redlock(*command), 64, "0 of 1")


if __name__ == "__main__":
    main()
