"""Every redlock command of the runbook works with the start script and the users of the chart and compose.yaml."""

import re
import shutil
import tempfile
import unittest
from pathlib import Path

import redis
from containers import PROGRAM, eventually
from shared import manual
from shared.processes import Process
from shipped_node import RUNBOOK, Operator, ShippedNode, succeeds


class Runbook(unittest.TestCase):
    def setUp(self) -> None:
        self.top = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.nodes = [ShippedNode(self.top / str(number), f"127.0.0.{number + 1}") for number in range(7)]
        for node in self.nodes:
            self.addCleanup(node.kill)
            self.assertTrue(node.starts())
        self.operator = Operator([], str(self.top / "0/etc/redlock/doctor"))
        self.socket = self.top / "agent.sock"
        self.client = redis.Redis(unix_socket_path=str(self.socket))
        self.agent = Process([], self.top / "agent.log")
        self.addCleanup(lambda: self.agent.kill())

    def configure(self, nodes: list[ShippedNode]) -> None:
        """The times are short, since most steps wait for a node to settle."""
        urls = ",".join(f"redis://locker@{node.address}" for node in nodes)
        settings = [f"REDLOCK_NODES={urls}", "REDLOCK_PASSWORD=secret", "REDLOCK_MAX_TTL=3s", "REDLOCK_GUARD_GRACE=1s"]
        self.operator.cli = ["env", *settings, str(PROGRAM)]

    def use(self, nodes: list[ShippedNode]) -> None:
        self.configure(nodes)
        self.agent.end()
        self.agent = Process([*self.operator.cli, "agent", "--listen", f"unix:{self.socket}"], self.agent.log)
        self.agent.start()
        eventually(lambda: succeeds(self.client, "SET", "free", "me", "NX", "PX", "1000"), "locks are granted")
        for node in nodes:
            self.operator.run(f"probe {node.address} --wait 2m")

    def restart_empty(self, node: ShippedNode) -> None:
        node.kill()
        shutil.rmtree(node.data / "appendonlydir")
        self.assertTrue(node.starts())

    def test_every_command(self) -> None:
        nodes, run = self.nodes, self.operator.run
        self.use(nodes[:5])
        self.operator.find_and_break_locks(self.client, max_ttl_seconds=3)
        run("help status")
        run("run --ttl 3s job -- true")

        self.restart_empty(nodes[0])
        run("init --force --yes")
        self.restart_empty(nodes[1])
        run(f"probe {nodes[1].address} --wait 2m")
        nodes[2].client.set("redlock:guard", "corrupt")
        run(f"init --heal {nodes[2].address} --yes")
        self.use(nodes[:5])

        run(f"replace {nodes[0].address} redis://locker@{nodes[5].address}")
        self.use(nodes[1:6])
        nodes[1].kill()
        run(f"replace {nodes[1].address} redis://locker@{nodes[6].address} --old-is-off --guard-grace 1s")
        self.use(nodes[2:])

        for process in (self.agent, *nodes[:4]):
            process.kill()
        self.configure(nodes[4:])
        run("init --reconfigure --yes")
        self.use(nodes[4:])
        run("init --reconfigure --old-is-off --yes")

        for line in (*manual.inline(RUNBOOK, "redlock "), *manual.inline(RUNBOOK, "--")):
            words = set(re.findall(r"(?<=^redlock )\w+|(?<!\S)-[\w-]+", line))
            self.assertTrue(any(words <= typed for typed in self.operator.typed), f"not tried: {line}")


if __name__ == "__main__":
    unittest.main(verbosity=2)
