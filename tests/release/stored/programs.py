"""Runs the CLI, its agent and the adopter with the settings of the fixtures."""

import json
import socket
import subprocess
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from shared import resp
from shared.polling import LIMIT
from shared.ports import free_port
from shared.processes import Process, environment, output

# These times are so long that nothing expires during a test. adopter.cpp has them too.
MAX_TTL_MS = 600_000
TTL_MS = 540_000
TTL = ("--ttl", f"{TTL_MS}ms")
CLIENT_PASSWORD = "a password for tests"


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


@dataclass(frozen=True)
class Programs:
    cli: Path
    adopter: Path | None
    nodes: str
    directory: Path
    max_ttl_ms: int = MAX_TTL_MS

    def _line(self, *arguments: str) -> list[str]:
        settings = ["--nodes", self.nodes, "--max-ttl", f"{self.max_ttl_ms}ms"]
        return [str(self.cli), *settings, "--node-timeout", "5s", "--connect-timeout", "20s", *arguments]

    def run(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(self._line(*arguments), env=environment(), capture_output=True, text=True, timeout=LIMIT)

    def call(self, *arguments: str, code: int = 0) -> str:
        done = self.run(*arguments)
        assert done.returncode == code, f"{arguments} exits with {done.returncode}, not {code}: {done.stdout}{done.stderr}"
        return done.stdout

    def json(self, *arguments: str, code: int = 0) -> Any:
        return json.loads(self.call("--json", *arguments, code=code))

    def acquire(self, name: str, *options: str) -> Any:
        return self.json("acquire", "--wait", "20s", *TTL, *options, name)

    def adopt(self, name: str, token: str) -> str:
        """Returns "adopted", or the name of the error."""
        return output([self.adopter, self.nodes, name, token]).strip()

    @contextmanager
    def agent(self) -> Iterator[resp.Client]:
        """The agent is killed afterwards, so it releases nothing."""
        port = free_port()
        isolated = ["env", "-i", *(f"{name}={value}" for name, value in environment().items())]
        password_file = self.directory / "client-password"
        password_file.touch(mode=0o600)
        password_file.write_text(CLIENT_PASSWORD, encoding="utf-8")
        line = self._line("agent", "--listen", f"127.0.0.1:{port}", "--client-password-file", str(password_file))
        agent = Process([*isolated, *line], self.directory / "agent.log")
        agent.start()
        agent.wait_ready(lambda: is_listening(port))
        with closing(resp.Client(port)) as connection:
            try:
                assert connection.ask("AUTH", CLIENT_PASSWORD) == "OK"
                yield connection
            finally:
                agent.kill()
