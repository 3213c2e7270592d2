"""Types the commands of docs/use/agent.md into a shell. Only the nodes, the socket's directory and the port differ."""

import os
import re
import subprocess
from pathlib import Path

from agent_client import AgentTest, support
from shared import manual

PAGE = manual.AGENT.page
PATH = f"{Path(support.PROGRAM).parent}:{os.environ['PATH']}"


class Page(AgentTest):
    def here(self, code: str) -> str:
        return code.replace("/run/redlock", self.path("redlock"))

    def type_agent(self, lines: list[str], env: dict[str, str]) -> int:
        """Runs the lines, of which the last one starts an agent. Returns its port."""
        port = support.free_port()
        *before, agent = (self.here(line) for line in lines)
        agent = re.sub(r"--listen (?!unix:)\S+", f"--listen 127.0.0.1:{port}", agent)
        log = Path(self.path("agent.log"))
        with log.open("w", encoding="utf-8") as file:
            command = ["bash", "-c", manual.strict(before) + f"exec {agent}"]
            process = subprocess.Popen(
                command, env=env, stdin=subprocess.DEVNULL, stdout=file, stderr=file, text=True, preexec_fn=support.end_with_us
            )
        self.addCleanup(self.end, process)
        support.eventually(lambda: process.poll() is not None or f"127.0.0.1:{port}" in log.read_text(), "the agent listens")
        self.assertIsNone(process.poll(), log.read_text())
        return port

    def test_the_agent_starts_on_new_nodes_and_gives_a_lock_to_the_shell(self) -> None:
        nodes = support.Cluster(3)
        self.addCleanup(nodes.close)
        env = support.environment(PATH=PATH)
        port = self.type_agent(manual.with_nodes(manual.AGENT.block().code, nodes.urls()).splitlines(), env)
        (line,) = map(self.here, manual.inline(PAGE, "redis-cli"))
        self.assertIn(f"-s {self.directory}", line)
        self.assertEqual(subprocess.check_output(["bash", "-c", line], text=True, timeout=support.LIMIT), "OK\n")
        self.assertIsNotNone(nodes.holder("report"))
        self.assertIsNone(self.connect(port).ask("SET", "report", "other", "NX", "PX", "10000"))

    def test_for_development_it_needs_no_nodes(self) -> None:
        (line,) = manual.inline(PAGE, "redlock agent -")
        env = support.environment(PATH=PATH, TMPDIR=self.directory)
        port = self.type_agent([f"{line} --listen 127.0.0.1:0"], env)
        self.assertEqual(self.connect(port).ask("SET", "report", "mine", "NX", "PX", "10000"), "OK")

    def test_the_environment_can_name_the_old_server(self) -> None:
        (variable,) = manual.inline(PAGE, "REDLOCK_AL")
        old = support.Node(self.directory)
        self.addCleanup(old.kill)
        port = self.type_agent(["redlock agent --listen 127.0.0.1:0"], self.env(PATH=PATH, **{variable: old.url()}))
        self.assertEqual(self.connect(port).ask("SET", self.name, "mine", "NX", "PX", "20000"), "OK")
        self.assertEqual(old.command("GET", self.name), "mine")


if __name__ == "__main__":
    support.main()
