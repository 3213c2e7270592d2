"""The locks in one Redis with a replica, which takes over when the master fails."""

from pathlib import Path

from proof.nodes import Node

from shared.processes import wait_for
from shared.relay import Relay

from .shop import LOCK


class OneRedis:
    title = "one Redis that fails over"
    most_failures = 4

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._nodes: list[Node] = []
        self._relay: Relay | None = None
        self.failures = 0

    @property
    def address(self) -> str:
        assert self._relay is not None
        return f"127.0.0.1:{self._relay.port}"

    def start(self) -> None:
        self._folder.mkdir()
        self._add()
        self._relay = Relay(self._nodes[-1].port)
        self._follow()

    def holder(self) -> str:
        return self._nodes[-2].ask("GET", LOCK)

    def fail(self) -> None:
        """The replica has not heard of the latest lock, since replication always takes a moment."""
        assert self._relay is not None
        self.failures += 1
        self._relay.lead_to(self._nodes[-1].port)  # first: a client that finds no server waits seconds until it tries again
        self._nodes[-2].end()
        self._follow()

    def end(self) -> None:
        if self._relay:
            self._relay.close()
        for node in self._nodes:
            node.end()

    def _add(self) -> None:
        number = len(self._nodes)
        self._nodes.append(Node(self._folder / f"redis-{number}", self._folder / f"redis-{number}.log"))
        self._nodes[-1].start()

    def _follow(self) -> None:
        """Starts a replica of the present master. It stops to follow at a moment at which nobody has the lock."""
        self._add()
        master, replica = self._nodes[-2:]
        master.ask("CONFIG", "SET", "repl-diskless-sync-delay", "0")  # or it waits 5 s for more replicas
        replica.ask("REPLICAOF", "127.0.0.1", str(master.port))
        wait_for("the replica does not follow", lambda: "master_link_status:up" in replica.ask("INFO", "replication"))
        wait_for("the lock is never free", lambda: not replica.ask("GET", LOCK), seconds=60)
        replica.ask("REPLICAOF", "NO", "ONE")
