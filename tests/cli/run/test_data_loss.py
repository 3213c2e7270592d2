"""The exit code of `run` if the lock's keys disappear between the last extension and the end of the command."""

import subprocess
import time
from collections.abc import Callable

from health_support import restart_empty
from shared.relay import Relay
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

    def test_a_late_release_that_overtakes_its_retry_is_no_loss(self) -> None:
        relays = [Relay(node.port, delay=0.05) for node in self.cluster.nodes]
        for relay in relays:
            self.addCleanup(relay.close)
        nodes = ",".join(f"redis://127.0.0.1:{relay.port}" for relay in relays)
        job = ("run", "--ttl", "6s", "job", "--", "sh", "-c", "echo on; read line; exit 3")
        runner = self.start("--nodes", nodes, *job, stdin=subprocess.PIPE)
        self.assertEqual(runner.stdout.readline(), "on\n")
        self.cluster.held_everywhere("job")
        for relay in relays:
            relay.forget()
        for node in self.cluster.nodes:
            node.command("PEXPIRE", "lock:job", "5000")
        print(file=runner.stdin, flush=True)
        # The retry extends each key before it removes it. Delete the key in between, as the first release would.
        for node in self.cluster.nodes:
            while 0 <= int(node.command("PTTL", "lock:job")) <= 5000:
                time.sleep(0.005)
            node.command("DEL", "lock:job")
        _, err = runner.communicate(timeout=LIMIT)
        self.assertEqual(runner.returncode, 3, err)


if __name__ == "__main__":
    main()
