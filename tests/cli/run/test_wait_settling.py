"""--wait-settling waits for nodes that settle, but not for another holder."""

import signal
import time
import unittest

from health_support import NewNodesTest, restart_empty
from support import LIMIT, Node, eventually, main


def restart_loading(node: Node, seconds: int) -> None:
    """Restarts the node with a snapshot that takes at least so long to load."""
    if node.is_older_than(7):
        raise unittest.SkipTest("before Redis 7, a server answers too rarely while it loads")
    node.kill()
    node.options += ("--dbfilename", f"{node.port}.rdb", "--rdbcompression", "no")
    node.start()
    node.command("EVAL", "for i = 1, ARGV[1] do redis.call('SET', 'cached:' .. i, string.rep(i, 30)) end", 0, 100 * seconds)
    node.command("SAVE")
    node.kill()
    node.options += ("--key-load-delay", 10000, "--loading-process-events-interval-bytes", 1024)
    node.start()


class WaitSettling(NewNodesTest):
    max_ttl = "2s"

    def test_exactly_one_host_runs_the_first_job_after_a_restart(self) -> None:
        self.init()
        for node in self.nodes:
            restart_empty(node)
        job = ("run", "--wait-settling", "job", "--", "sh", "-c", "echo ran; exec sleep 600")
        hosts = [self.start(*job) for _ in range(6)]
        eventually(lambda: sum(host.poll() is None for host in hosts) <= 1, "the other hosts give up")
        self.assertCountEqual([host.poll() for host in hosts], [None] + [75] * 5)
        self.assertEqual([host.stdout.readline() for host in hosts if host.returncode is None], ["ran\n"])

    def test_acquire_waits_where_try_alone_fails(self) -> None:
        self.expect(self.redlock("acquire", "--ttl=2s", "--try", "job"), 69)
        self.expect(self.redlock("acquire", "--ttl=2s", "--try", "--wait-settling", "job"), 0)

    def test_it_gives_up_if_settling_never_ends(self) -> None:
        waiter = self.start("--guard-grace", "100ms", "acquire", "--ttl=2s", "--wait-settling", "job")

        def gives_up() -> bool:
            for node in self.nodes:
                node.command("PEXPIRE", "redlock:settling", 2000)
            time.sleep(0.1)
            return waiter.poll() is not None

        eventually(gives_up, "the waiter gives up")
        self.assertEqual(waiter.returncode, 69)

    def test_it_waits_for_nodes_that_load_for_longer_than_the_limit_for_settling(self) -> None:
        self.init()
        for node in self.nodes:
            restart_loading(node, 11)
        self.expect(self.redlock("--guard-grace", "3s", "acquire", "--ttl=2s", "--wait-settling", "job"), 0)

    def test_it_waits_if_a_loading_and_a_settling_node_make_the_majority(self) -> None:
        self.init()
        self.nodes[0].kill()
        restart_empty(self.nodes[1])
        restart_loading(self.nodes[2], 2)
        self.expect(self.redlock("acquire", "--ttl=2s", "--wait-settling", "job"), 0)

    def test_it_gives_up_if_loading_never_ends(self) -> None:
        for node in self.nodes:
            restart_loading(node, 600)
        self.expect(self.redlock("--guard-grace", "100ms", "acquire", "--ttl=2s", "--wait-settling", "job"), 69, "loading")

    def test_it_does_not_wait_for_nodes_that_are_down(self) -> None:
        for node in self.nodes:
            node.kill()
        self.expect(self.redlock("--max-ttl", "10m", "acquire", "--ttl=10s", "--wait-settling", "job"), 69)

    def test_a_signal_interrupts_the_wait(self) -> None:
        waiter = self.start("--max-ttl", "10m", "acquire", "--ttl=10s", "--wait-settling", "job")
        eventually(lambda: self.nodes[0].command("EXISTS", "redlock:settling"), "the nodes settle")
        time.sleep(1)
        waiter.send_signal(signal.SIGTERM)
        self.assertIn("interrupted by SIGTERM", waiter.communicate(timeout=LIMIT)[1])

    def test_a_quiet_wait_without_limit_prints_nothing(self) -> None:
        result = self.redlock("--quiet", "run", "job", "--", "true")
        self.assertEqual((result.returncode, result.stderr), (0, ""))

    def test_with_wait_it_outlasts_nodes_that_are_down_but_no_holder(self) -> None:
        for node in self.nodes:
            node.kill()
        self.expect(self.redlock("acquire", "--ttl=2s", "--wait-settling", "--wait", "1s", "job"), 69)
        waiter = self.start("run", "--wait-settling", "--wait", "10m", "job", "--", "sh", "-c", "echo ran; exec sleep 600")
        time.sleep(1)
        for node in self.nodes:
            node.start()
        self.assertEqual(waiter.stdout.readline(), "ran\n")
        self.expect(self.redlock("acquire", "--ttl=2s", "--wait-settling", "--wait", "10m", "job"), 75)


if __name__ == "__main__":
    main()
