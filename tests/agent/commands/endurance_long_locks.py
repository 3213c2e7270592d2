"""50 000 locks of an hour, with the default max_ttl: they are cheap to keep, and survive the restart of everything."""

import re
import subprocess
import time
from collections.abc import Callable

import support
from agent_client import AgentTest, command

NAMES = [f"unique-job:send-invoice:{number:08}" for number in range(50_000)]
BATCH = 100


def cpu_seconds(node: support.Node) -> float:
    return sum(map(float, re.findall(r"used_cpu_(?:sys|user):([0-9.]+)", node.command("INFO", "cpu"))))


class ManyLocks(support.OwnNodesTest, AgentTest):
    count = 3

    def start_agents(self) -> None:
        self.agents = [self.agent() for _ in range(3)]

    def stop_agents(self) -> None:
        for process, _ in self.agents:
            self.end(process)

    def answers_for_all(self, verb: str, *arguments: str) -> set[object]:
        client = self.connect(self.agents[0][1])
        answers = set()
        for first in range(0, len(NAMES), BATCH):
            client.socket.sendall(b"".join(command(verb, name, *arguments) for name in NAMES[first : first + BATCH]))
            answers |= {client.read() for _ in range(BATCH)}
        return answers

    def cpu_seconds_for(self, work: Callable[[], None]) -> float:
        """Returns the CPU time of the busiest node."""
        before = [cpu_seconds(node) for node in self.cluster.nodes]
        work()
        return max(cpu_seconds(node) - used for node, used in zip(self.cluster.nodes, before))

    def test_they_survive_restarts_of_agents_and_nodes(self) -> None:
        self.start_agents()
        acquiring = self.cpu_seconds_for(lambda: self.assertEqual(self.answers_for_all("SET", "me", "NX", "EX", "3600"), {"OK"}))
        keeping = self.cpu_seconds_for(lambda: time.sleep(60))
        print(f"the busiest node used {keeping / 60:.1%} of a core, and {acquiring:.1f} s for the acquisitions", flush=True)
        self.assertLess(keeping, acquiring / 4)
        self.stop_agents()
        time.sleep(120)
        for node in self.cluster.nodes:
            self.stop_agents()
            node.kill()
            node.start()
            self.start_agents()
            began = time.monotonic()
            subprocess.run([support.PROGRAM, "probe", node.url(), "--wait", "5m"], env=self.env(), check=True)
            print(f"ready after {time.monotonic() - began:.0f} s", flush=True)
            self.assertEqual(len(node.command("KEYS", "lock:*")), len(NAMES))
        self.assertEqual(self.answers_for_all("GET"), {"me"})


if __name__ == "__main__":
    support.main()
