"""A missing key shows that a lock is free only on nodes that may vote."""

import json

from health_support import NewNodesTest, label, restart_empty
from support import main

QUESTIONS = (("inspect", "job"), ("inspect", "--held", "job"), ("leader", "job"), ("list",), ("break", "--yes", "job"))
FREE, UNKNOWN, DENIED = [0, 1, 1, 0, 1], [69] * 5, [77] * 5


class MissingKeys(NewNodesTest):
    max_ttl = "30s"

    def setUp(self) -> None:
        super().setUp()
        self.init()

    def answers(self, *options: str) -> list[int]:
        return [self.redlock(*options, *question).returncode for question in QUESTIONS]

    def verdict(self) -> str:
        return str(json.loads(self.redlock("inspect", "--json", "job").stdout)["locks"][0]["verdict"])

    def test_a_restarted_majority_cannot_tell_before_or_during_its_quarantine(self) -> None:
        restart_empty(self.nodes[0])
        self.assertEqual(self.answers(), FREE)
        restart_empty(self.nodes[1])
        self.assertEqual(self.answers(), UNKNOWN)
        self.assertEqual([node.command("DBSIZE") for node in self.nodes[:2]], [0, 0])
        for node in self.nodes[:2]:
            self.expect(self.redlock("probe", label(node)), 69, "settling")
        self.assertEqual(self.answers(), UNKNOWN)
        self.assert_mentions(self.redlock("inspect", "job").stdout, "uncertain", "settling")
        self.expect(self.redlock("leader", "job"), 69, "wait until the quarantine ends")

    def test_one_restart_does_not_hide_a_lock_with_a_bare_majority(self) -> None:
        for node in self.nodes[:2]:
            node.command("SET", "lock:job", "0" * 32, "PX", 600_000)
        restart_empty(self.nodes[0])
        self.assertEqual(self.verdict(), "uncertain")
        self.assertEqual(json.loads(self.redlock("--json", "list").stdout)["unclear"], ["job"])

    def test_keys_count_on_any_node(self) -> None:
        for node in self.nodes:
            restart_empty(node)
            node.command("SET", "lock:job", "0" * 32, "PX", 600_000)
        self.assertEqual(self.verdict(), "held")
        self.expect(self.redlock("leader", "job"), 0)
        self.assertIn("job", self.expect(self.redlock("list"), 69, "incomplete").stdout)
        self.expect(self.redlock("break", "--now", "--yes", "--match", "j*"), 69, "incomplete")
        self.assertEqual([node.command("EXISTS", "lock:job") for node in self.nodes], [0, 0, 0])

    def test_nodes_that_keep_their_keys_can_tell(self) -> None:
        self.assertEqual(self.answers("--max-ttl", "1m"), FREE)
        for node in self.nodes:
            node.command("CONFIG", "SET", "maxmemory", 1)
        self.assertEqual(self.answers(), FREE)

    def test_without_the_guard_every_node_can_tell(self) -> None:
        for node in self.nodes:
            restart_empty(node)
        self.assertEqual(self.answers("--no-guard"), FREE)

    def test_a_user_who_cannot_verify_the_nodes_is_told_what_to_add(self) -> None:
        reader = ("--nodes", self.cluster.urls("reader:s3cret@"))
        for node in self.nodes:
            node.command("ACL", "SETUSER", "reader", "on", ">s3cret", "~lock:*", "+get", "+pttl", "+type", "+scan")
        self.assertEqual(self.answers(*reader), DENIED)
        cure = "+mget +time +info ~redlock:*"
        self.expect(self.redlock(*reader, "leader", "job"), 77, cure)
        for node in self.nodes:
            node.command("ACL", "SETUSER", "reader", *cure.split())
        self.assertEqual(self.answers(*reader), FREE)


if __name__ == "__main__":
    main()
