"""Two holders, ten clients that wait, and a node that is down: inspect, list, top, the exporter and the log agree."""

from __future__ import annotations

import json
import re
import subprocess
import urllib.request
from typing import Any

from support import PATIENT, ProgramTest, Typed, eventually, main

from shared.metrics import Metrics, read_metrics

WAITERS = 10


class Story(ProgramTest):
    def hold(self, name: str) -> subprocess.Popen[str]:
        holder = self.start("-vv", "--log-format", "json", *PATIENT, "run", "--ttl", "6s", "--note", f"work on {name}", name,
                            "--", "sh", "-c", "echo on; read line", stdin=subprocess.PIPE)
        assert holder.stdout is not None
        self.assertEqual(holder.stdout.readline(), "on\n")
        return holder

    def locks(self, *command: str) -> dict[str, dict[str, Any]]:
        """Returns the locks that a command prints, by their names."""
        found = json.loads(self.expect(self.redlock("--json", *command), 0).stdout)["locks"]
        return {lock["name"]: lock for lock in found}

    def test_all_tell_the_same(self) -> None:
        busy, idle = self.name + ":busy", self.name + ":idle"
        holders = {name: self.hold(name) for name in (busy, idle)}
        waiters = [self.start(*PATIENT, "run", busy, "--", "true") for _ in range(WAITERS)]
        down = self.cluster.nodes[4]
        eventually(lambda: self.locks("inspect", busy)[busy]["waiting"] == WAITERS, "all clients wait")
        for name in holders:
            self.cluster.held_everywhere(name)
        down.kill()
        self.addCleanup(down.start)
        eventually(lambda: all(lock["holder"] for lock in self.locks("inspect", busy, idle).values()), "both are described")

        # inspect and list, as JSON: the same holders, and the same number of clients that wait.
        inspected, listed = self.locks("inspect", busy, idle), self.locks("list", f"{self.name}:*")
        for name, holder in holders.items():
            waiting = WAITERS if name == busy else 0
            for lock in (inspected[name], listed[name]):
                who = lock["holder"]
                self.assertEqual((who["pid"], who["program"], who["note"]), (holder.pid, "sh", f"work on {name}"))
                self.assertEqual(lock["waiting"], waiting)
            self.assertEqual(inspected[name]["owner"], listed[name]["owner"])
            self.assertEqual(sum(node["state"] == "held" for node in inspected[name]["nodes"]), 4)

        top = Typed(["--color", "never", "top", f"{self.name}:*"], self.env(), rows=24, columns=120)
        self.addCleanup(top.close)
        top.expect("4 of 5 nodes vote")
        top.expect(rf"{down.port} unreachable")
        top.expect(f"are held, and {WAITERS} clients are waiting")
        top.expect(rf"{re.escape(busy)} .*sh\[{holders[busy].pid}\].* {WAITERS} ")
        top.type("q")
        self.assertEqual(top.wait(), 0)

        figures = self.scrape()
        self.assertEqual(figures.value("redlock_deployment_nodes_voting"), 4)
        self.assertEqual(figures.value("redlock_deployment_locks_held", kind=self.name), 2)
        self.assertEqual(figures.value("redlock_deployment_clients_waiting", kind=self.name), WAITERS)
        self.assertEqual(figures.value("redlock_deployment_node_state", node=f"127.0.0.1:{down.port}", state="unreachable"), 1)

        # The log of each holder: the same token, until the release.
        for name, holder in holders.items():
            _, log = holder.communicate("\n")
            events = [json.loads(line) for line in log.splitlines() if '"event"' in line]
            self.assertEqual((events[0]["event"], events[-1]["event"]), ("acquired", "released"))
            self.assertEqual({event["token"] for event in events}, {inspected[name]["owner"][:8]})
            self.assertEqual({event["lock"] for event in events}, {name})
        for waiter in waiters:
            self.assertEqual(waiter.wait(60), 0)

    def scrape(self) -> Metrics:
        exporter = self.start("exporter", "--listen", "127.0.0.1:0")
        assert exporter.stderr is not None
        url = exporter.stderr.readline().split()[-1]
        with urllib.request.urlopen(url, timeout=60) as answer:
            return read_metrics(answer.read().decode())


if __name__ == "__main__":
    main()
