"""Nodes that stall for longer than the node and connect timeouts (rules L9 and L10)."""

import subprocess
import time

from shared.timed import on_time, with_margin
from support import LIMIT, OwnNodesTest, TimedProgramTest, eventually, main

STALL = 2.5  # seconds


class SlowNodes(OwnNodesTest):
    count = 3

    def during_a_stall(self, *commands: list[str]) -> list[subprocess.Popen[str]]:
        for node in self.cluster.nodes:
            node.pause()
        try:
            started = [self.start(*command) for command in commands]
            time.sleep(STALL)
        finally:
            for node in self.cluster.nodes:
                node.resume()
        return started

    def test_a_try_and_an_extension_wait_for_the_nodes(self) -> None:
        token = self.take("held")
        for process in self.during_a_stall(
            ["acquire", "--try", "--ttl", "30s", "free"], ["extend", "--ttl", "30s", "held", token]
        ):
            errors = process.communicate(timeout=LIMIT)[1]
            self.assertEqual(process.returncode, 0, errors)

    def test_a_scheduled_job_waits_for_longer_than_its_ttl(self) -> None:
        (job,) = self.during_a_stall(["acquire", "--wait-settling", "--ttl", "2s", self.name])
        errors = job.communicate(timeout=LIMIT)[1]
        self.assertEqual(job.returncode, 0, errors)

    def test_a_wait_ends_before_the_deadline_of_a_try(self) -> None:
        for node in self.cluster.nodes:
            node.pause()
            self.addCleanup(node.resume)
        began = time.monotonic()
        self.expect(self.redlock("acquire", "--wait", "1s", "--ttl", "30s", self.name), 69, self.name)
        self.assertLess(time.monotonic() - began, 20)


class SlowNodesTimed(TimedProgramTest):
    def hang(self, count: int) -> None:
        for node in self.cluster.nodes[:count]:
            node.pause()
            self.addCleanup(node.resume)

    @with_margin(0.2)
    def test_short_timeouts_limit_a_try(self) -> None:
        self.hang(3)
        began = time.monotonic()
        result = self.redlock("--node-timeout", "100ms", "--connect-timeout", "200ms", "run", "--try", self.name, "--", "true")
        self.expect(result, 69, self.name)
        on_time(time.monotonic() - began < 3, "the try has ended")

    @with_margin(0.2)
    def test_a_hung_node_does_not_use_up_the_wait(self) -> None:
        token = self.take(self.name)
        self.hang(1)
        waiter = self.start("run", "--wait", "1s", self.name, "--", "true")
        node = self.cluster.nodes[-1]
        eventually(lambda: node.command("EXISTS", f"redlock:line:lock:{self.name}") or waiter.poll() is not None, "it waits")
        self.expect(self.redlock("release", self.name, token), 0)
        on_time(waiter.wait(LIMIT) == 0, "the waiter has got the lock")

    @with_margin(0.2)
    def test_a_wait_that_the_first_attempt_has_used_up_still_names_the_holder(self) -> None:
        self.take(self.name)
        on_time(self.redlock("acquire", "--ttl=10s", "--wait", "1ms", self.name).returncode == 75, "the nodes have answered")


if __name__ == "__main__":
    main()
