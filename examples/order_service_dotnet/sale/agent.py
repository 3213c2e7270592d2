"""The locks in five masters, behind redlock agent."""

import os
from pathlib import Path

from proof.nodes import Nodes
from proof.programs import find
from shared.ports import free_port
from shared.processes import Process

from .shop import LOCK


class Agent:
    title = "redlock agent with five masters"
    most_failures = 2  # a majority must be left

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._nodes = Nodes(folder, folder)
        self._port = free_port()
        self._redlock = Path(os.environ.get("REDLOCK_PROGRAM") or find(None).redlock)
        words: list[str | Path] = [self._redlock, "--nodes", self._nodes.urls, "agent", "--listen", self.address]
        self._agent = Process(words, folder / "agent.log")
        self.failures = 0

    @property
    def address(self) -> str:
        return f"127.0.0.1:{self._port}"

    def start(self) -> None:
        self._folder.mkdir()
        self._nodes.start(self._redlock)
        self._agent.start()
        self._agent.wait_ready(lambda: "can connect" in self._agent.log.read_text(encoding="utf-8"))

    def holder(self) -> str:
        return self._nodes.owner(LOCK)

    def fail(self) -> None:
        self._nodes.all[self.failures].end()
        self.failures += 1

    def end(self) -> None:
        self._agent.end()
        self._nodes.end()
