"""Runs the payment service of docs/use/library.md, with the configuration file of that page."""

import os
import re
import subprocess
from pathlib import Path

import support
from shared import manual
from shared.polling import LIMIT, eventually


class Payments(support.ProgramTest):
    count = 3

    def test_it_waits_for_the_leader_and_then_books_its_orders(self) -> None:
        file = Path(self.path("redlock.conf"))
        file.write_text(manual.with_servers(manual.LIBRARY_CONFIGURATION.block().code, self.cluster.urls().split(",")))
        token = self.take("standing-orders")
        env = support.environment(REDLOCK_CONFIG=str(file))
        service = subprocess.Popen([os.environ["PAYMENTS"]], env=env, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        self.addCleanup(self.end, service)
        nodes = self.cluster.nodes
        eventually(lambda: any(node.command("EXISTS", "redlock:line:lock:standing-orders") for node in nodes), "it stands by")
        self.assertEqual([node.command("KEYS", "*account*") for node in nodes], [[]] * 3)
        self.redlock("release", "standing-orders", token)
        output, errors = service.communicate(timeout=LIMIT)
        self.assertEqual(service.returncode, 0, errors)
        amounts, tokens = zip(*re.findall(r"moved (\d+) with the token (\d+)", output), strict=True)
        self.assertEqual(amounts, ("30", "10"))
        self.assertLess(int(tokens[0]), int(tokens[1]))


if __name__ == "__main__":
    support.main()
