"""Nodes that stall for longer than the node and connect timeouts (rules L9 and L10)."""

import subprocess
import time

from support import LIMIT, OwnNodesTest, main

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


if __name__ == "__main__":
    main()
