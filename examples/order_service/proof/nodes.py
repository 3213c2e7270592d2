"""Five Redis masters on loopback. They can forget everything, and tell who holds a lock."""
import contextlib
import shutil
from collections import Counter
from pathlib import Path

from shared.processes import output
from shared.redis_server import RedisServer
from shared.resp import RedisError

COUNT = 5


class Node(RedisServer):
    def __init__(self, folder: Path, log: Path) -> None:
        super().__init__(folder, "--appendonly", "yes", "--appendfsync", "always")
        self.log = log

    def start(self) -> None:
        self.directory.mkdir(parents=True)
        super().start()
        self.wait_up()

    def ask(self, *command: str) -> str:
        """Returns the answer, or nothing if there is none or the node is away."""
        with contextlib.suppress(OSError, RedisError):
            if (reply := self.call(*command, timeout=5)) is not None:
                return str(reply)
        return ""

    def restart_empty(self) -> None:
        self.kill()
        shutil.rmtree(self.directory)
        self.start()


class Nodes:
    def __init__(self, data: Path, logs: Path) -> None:
        self.all = [Node(data / f"node-{n}", logs / f"node-{n}.log") for n in range(1, COUNT + 1)]

    @property
    def urls(self) -> str:
        return ",".join(node.url() for node in self.all)

    def start(self, redlock: Path) -> None:
        """Skips their quarantine, since these servers were just created and have no locks to forget."""
        for node in self.all:
            node.start()
        output([redlock, "--nodes", self.urls, "init", "--force", "--yes"])

    def owner(self, lock: str) -> str:
        """Returns the token of the holder, which a majority of the nodes has; nothing if there is none."""
        token, votes = Counter(node.ask("GET", f"lock:{lock}") for node in self.all).most_common(1)[0]
        return token if votes > COUNT // 2 else ""

    def end(self) -> None:
        for node in self.all:
            node.end()
