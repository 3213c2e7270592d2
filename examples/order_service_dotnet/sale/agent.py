"""The locks in five nodes, behind redlock agent."""

from pathlib import Path

from shared.ports import free_port
from shared.processes import Process

from .masters import Masters


class Agent(Masters):
    title = "redlock agent with five nodes"

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self._port = free_port()
        words: list[str | Path] = [self._redlock, "--nodes", self._nodes.urls, "agent", "--listen", self.address]
        self._agent = Process(words, folder / "agent.log")

    @property
    def address(self) -> str:
        return f"127.0.0.1:{self._port}"

    def start(self) -> None:
        super().start()
        self._agent.start()
        self._agent.wait_ready(lambda: "can connect" in self._agent.log.read_text(encoding="utf-8"))

    def end(self) -> None:
        self._agent.end()
        super().end()
