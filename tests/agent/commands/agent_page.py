"""Types the commands of docs/use/agent.md into a shell. Only the nodes, the socket's directory and the port differ."""

import os
import re
import subprocess
from pathlib import Path

from agent_client import AgentTest, support
from shared import manual

PATH = f"{Path(support.PROGRAM).parent}:{os.environ['PATH']}"


class PageTest(AgentTest):
    def here(self, code: str) -> str:
        return code.replace("/run/redlock", self.path("redlock"))

    def shell(self, code: str) -> str:
        """Runs the lines; returns their output."""
        script = manual.strict(self.here(code).splitlines())
        return subprocess.check_output(["bash", "-c", script], text=True, timeout=support.LIMIT)

    def type_agent(self, lines: list[str], env: dict[str, str]) -> int:
        """Runs the lines, of which the last one starts an agent. Returns its port, which replaces any that the line names."""
        port = support.free_port()
        *before, agent = (self.here(line) for line in lines)
        agent = re.sub(r" --listen (?!unix:)\S+| +#.*", "", agent) + f" --listen 127.0.0.1:{port}"
        log = Path(self.path(f"agent-{port}.log"))
        with log.open("w", encoding="utf-8") as file:
            command = ["bash", "-c", manual.strict(before) + f"exec {agent}"]
            process = subprocess.Popen(
                command, env=env, stdin=subprocess.DEVNULL, stdout=file, stderr=file, text=True, preexec_fn=support.end_with_us
            )
        self.addCleanup(self.end, process)
        support.eventually(lambda: process.poll() is not None or f"127.0.0.1:{port}" in log.read_text(), "the agent listens")
        self.assertIsNone(process.poll(), log.read_text())
        return port

    def deploy(self, recipe: manual.Claim, guard_off: str = "") -> int:
        """Follows the recipe for a deployment on the three nodes of this test. Returns the port of its agent.

        `guard_off` is the URL parameter that disables the guard. The page says to omit `init` then.
        """
        code = manual.with_servers(recipe.block().code, [node.url() for node in self.cluster.nodes])
        code = code.replace("init --force", "init --force --yes")  # a reader answers the question
        if guard_off:
            code = re.sub(r"redlock init.*\n", "", re.sub(r"redis://[^,\s]+", rf"\g<0>{guard_off}", code))
        return self.type_agent(code.splitlines(), support.environment(PATH=PATH, REDLOCK_CONNECT_TIMEOUT=support.PATIENT[1]))
