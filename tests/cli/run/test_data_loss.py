"""The exit code of `run` if the lock's keys disappear between the last extension and the end of the command."""

import subprocess
from collections.abc import Callable

from health_support import restart_empty
from support import LIMIT, Node, OwnNodesTest, eventually, main


class DataLoss(OwnNodesTest):
    count = 3

    def assert_exit(self, code: int, fault: Callable[[Node], object], *options: str) -> None:
        job = ("run", "--ttl", "30s", "job", "--", "sh", "-c", "echo on; read line; exit 3")
        runner = self.start(*options, *job, stdin=subprocess.PIPE)
        self.assertEqual(runner.stdout.readline(), "on\n")
        self.cluster.held_everywhere("job")
        for node in self.cluster.nodes:
            fault(node)
        _, err = runner.communicate("\n", timeout=LIMIT)
        self.assertEqual(runner.returncode, code, err)

    def test_a_flush_keeps_the_exit_code_of_the_command(self) -> None:
        self.assert_exit(3, lambda node: node.command("FLUSHALL"))

    def test_a_restart_keeps_the_exit_code_of_the_command(self) -> None:
        def restart(node: Node) -> None:
            restart_empty(node)
            eventually(lambda: node.facts("INFO", "clients")["connected_clients"] != "1", "the holder has reconnected")

        self.assert_exit(3, restart)

    def test_a_flush_without_the_guard_is_a_loss(self) -> None:
        self.assert_exit(76, lambda node: node.command("FLUSHALL"), "--no-guard")

    def test_deleted_keys_are_a_loss_if_only_a_minority_is_quarantined(self) -> None:
        first = self.cluster.nodes[0]
        self.assert_exit(76, lambda node: node.command("FLUSHALL") if node is first else node.command("DEL", "lock:job"))


if __name__ == "__main__":
    main()
