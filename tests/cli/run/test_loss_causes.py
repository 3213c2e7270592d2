"""The message about a lost lock names its cause, and advises a longer TTL only if that can help."""

import re
from collections.abc import Callable

from support import LIMIT, Node, OwnNodesTest, main


class LossCauses(OwnNodesTest):
    count = 3

    def assert_loss(self, fault: Callable[[Node], object], cause: str, advises_ttl: bool) -> None:
        holder = self.start("run", "--ttl", "4s", "job", "--", "sh", "-c", "echo on; exec sleep 600")
        self.assertEqual(holder.stdout.readline(), "on\n")
        self.cluster.held_everywhere("job")
        for node in self.cluster.nodes[1:]:
            fault(node)
        message = holder.communicate(timeout=LIMIT)[1].splitlines()[-1]
        self.assertEqual(holder.returncode, 76, message)
        self.assert_mentions(message, cause)
        self.assertEqual(bool(re.search("TTL|--ttl", message)), advises_ttl, message)

    def test_nodes_that_are_down(self) -> None:
        self.assert_loss(Node.kill, "connect", True)

    def test_nodes_that_hang(self) -> None:
        self.assert_loss(Node.pause, "respond", True)

    def test_nodes_that_refuse_writes(self) -> None:
        if self.cluster.nodes[0].is_older_than(6, 2, 7):
            self.skipTest("before Redis 6.2.7, scripts ignore min-replicas-to-write")
        self.assert_loss(lambda node: node.command("CONFIG", "SET", "min-replicas-to-write", 1), "NOREPLICAS", False)

    def test_nodes_that_may_evict(self) -> None:
        def evict(node: Node) -> None:
            node.command("CONFIG", "SET", "maxmemory-policy", "allkeys-lru")
            node.command("CONFIG", "SET", "maxmemory", 1)

        self.assert_loss(evict, "memory", False)

    def test_revoked_permissions(self) -> None:
        self.assert_loss(lambda node: node.command("ACL", "SETUSER", "default", "-@write", "-@scripting"), "denied", False)

    def test_keys_of_another_holder(self) -> None:
        self.assert_loss(lambda node: node.command("SET", "lock:job", "0" * 32, "PX", 30000), "keys", False)

    def test_deleted_keys(self) -> None:
        self.assert_loss(lambda node: node.command("DEL", "lock:job"), "deleted", False)


if __name__ == "__main__":
    main()
