"""The locks in five nodes, which the service reaches through the NuGet package."""

import os
from pathlib import Path

from proof.nodes import Nodes
from proof.programs import find

from .shop import LOCK


class Masters:
    title = "QuorumLock with five nodes"
    most_failures = 2  # a majority must be left

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._nodes = Nodes(folder, folder)
        self._redlock = Path(os.environ.get("REDLOCK_PROGRAM") or find(None).redlock)
        self.failures = 0

    @property
    def address(self) -> str:
        return self._nodes.urls

    def start(self) -> None:
        self._folder.mkdir()
        self._nodes.start(self._redlock)

    def holder(self) -> str:
        return self._nodes.owner(LOCK)

    def fail(self) -> None:
        self._nodes.all[self.failures].end()
        self.failures += 1

    def end(self) -> None:
        self._nodes.end()
