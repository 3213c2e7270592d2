"""The runbook's procedures that move a deployment while its clients keep running, and the shortcuts that it warns of."""

import contextlib
import itertools
import subprocess
import threading
import time
from pathlib import Path

from support import PROGRAM, Node, OwnNodesTest, eventually, main

HOSTS = 3
# The directory is the shared resource: only one process can create it.
JOB = "if mkdir busy; then echo $REDLOCK_FENCE >>fences; sleep 0.1; rmdir busy; else echo >>overlaps; fi"
OPTIONS = ("--repl-diskless-sync-delay", "0")


class Moving(OwnNodesTest):
    """Each host runs the job again and again, with its current command."""

    count = 1
    options = OPTIONS
    are_new = True
    wait = "20s"  # shorter than a default quarantine, so that such a pause makes calls fail

    def setUp(self) -> None:
        super().setUp()
        self.old = self.cluster.nodes[0]
        self.commands: list[list[str]] = []
        self.successes: list[tuple[float, int, list[str]]] = []
        self.errors: list[subprocess.CompletedProcess[str]] = []
        self.is_over = threading.Event()

    def server(self) -> Node:
        server = Node(self.directory, *OPTIONS)
        self.addCleanup(server.kill)
        return server

    def locked(self, nodes: str, *settings: str) -> list[str]:
        return ["--nodes", nodes, *settings, "run", "--fence", "--wait", self.wait, "job", "--"]

    def deployment(self, nodes: str, *settings: str) -> list[str]:
        self.expect(self.redlock("--nodes", nodes, *settings, "init", "--force", "--yes"), 0)
        return self.locked(nodes, *settings)

    def work(self, host: int) -> None:
        while not self.is_over.wait(0.05):
            command = self.commands[host]
            result = self.redlock(*command, "sh", "-c", JOB, cwd=self.directory)
            if result.returncode == 0:
                self.successes.append((time.monotonic(), host, command))
            if result.returncode != 0 or result.stderr:
                self.errors.append(result)

    def start_hosts(self, command: list[str]) -> None:
        self.commands = [command] * HOSTS
        self.threads = [threading.Thread(target=self.work, args=[host]) for host in range(HOSTS)]
        self.addCleanup(self.stop_hosts)
        for thread in self.threads:
            thread.start()
        self.roll_out(command)

    def stop_hosts(self) -> None:
        self.is_over.set()
        for thread in self.threads:
            thread.join()

    def roll_out(self, command: list[str], hosts: int = HOSTS) -> None:
        for host in range(hosts):
            self.commands[host], known = command, len(self.successes)
            eventually(lambda: sum(run[1:] == (host, command) for run in self.successes[known:]) >= 2, f"{command} works")

    def has_overlap(self) -> bool:
        return Path(self.path("overlaps")).exists()


class TwoRollouts(Moving):
    def move_to(self, nodes: str, *settings: str) -> None:
        self.start_hosts(old := self.deployment(self.old.url()))
        new = self.deployment(nodes, "--deployment", "second", *settings)
        self.roll_out([*old, PROGRAM, *new])
        self.roll_out(new)
        if self.old.url() not in nodes:
            self.old.kill()
        self.roll_out(new)
        self.stop_hosts()
        self.assertFalse(self.has_overlap())
        self.assertEqual(self.errors, [])

    def test_from_one_node_to_three_with_another_max_ttl(self) -> None:
        self.move_to(f"{self.old.url()}/1,{self.server().url()},{self.server().url()}", "--max-ttl", "60s")

    def test_to_an_empty_server(self) -> None:
        self.move_to(self.server().url())

    def test_an_early_second_rollout_gives_two_holders(self) -> None:
        self.start_hosts(old := self.deployment(self.old.url()))
        new = self.deployment(self.server().url(), "--deployment", "second")
        self.roll_out([*old, PROGRAM, *new], hosts=HOSTS - 1)
        self.assertFalse(self.has_overlap())
        self.roll_out(new, hosts=1)
        eventually(self.has_overlap, "two hosts work at once")


class WithTheData(Moving):
    max_ttl, grace = 6, 2
    wait = "1s"  # a rollout would terminate the calls that wait for the old server

    def setUp(self) -> None:
        super().setUp()
        if self.old.is_older_than(7, 0):
            self.skipTest("on Redis 6, a promoted only replica waits for its former master")
        settings = "--max-ttl", f"{self.max_ttl}s", "--guard-grace", f"{self.grace}s"
        self.start_hosts(self.deployment(self.old.url(), *settings))
        self.new = self.server()
        self.moved = self.locked(self.new.url(), *settings)
        self.new.call("REPLICAOF", self.old.host, self.old.port)
        eventually(lambda: "state=online" in self.old.call("INFO", "replication"), "the new server has the data")
        self.roll_out(self.commands[0])

    def test_promotion_after_a_shutdown_pauses_for_one_quarantine(self) -> None:
        with contextlib.suppress(ConnectionError):  # the server exits without a reply
            self.old.call("SHUTDOWN")
        self.new.call("REPLICAOF", "NO", "ONE")
        self.roll_out(self.moved)
        self.stop_hosts()
        self.assertFalse(self.has_overlap())
        fences = [int(line) for line in self.content(self.path("fences")).split()]
        self.assertEqual(fences, sorted(set(fences)))
        gaps = [later[0] - earlier[0] for earlier, later in itertools.pairwise(self.successes)]
        pauses = [gap for gap in gaps if gap > self.max_ttl]
        self.assertEqual(len(pauses), 1, pauses)
        self.assertLess(pauses[0], 2 * (self.max_ttl + self.grace))

    def test_promotion_while_the_old_master_runs_stops_the_old_master(self) -> None:
        self.new.call("REPLICAOF", "NO", "ONE")
        self.roll_out(self.moved, hosts=1)
        self.expect(self.redlock(*self.commands[1], "true"), 69, "0 of 1 replicas")
        self.stop_hosts()
        self.assertFalse(self.has_overlap())


if __name__ == "__main__":
    main()
