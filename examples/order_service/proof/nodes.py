"""Five Redis masters on loopback. They can forget everything, and tell who holds a lock."""
import contextlib
import shutil
import socket
from collections import Counter
from pathlib import Path

from shared.ports import free_port

from .processes import Process, need, output

COUNT = 5


class Node:
    def __init__(self, folder: Path, log: Path) -> None:
        self.port = free_port()
        self._folder = folder
        self._process = Process([need("redis-server", "redis-server"), "--bind", "127.0.0.1", "--port", str(self.port),
                                 "--dir", folder, "--save", "", "--appendonly", "yes", "--appendfsync", "always"], log)

    def start(self) -> None:
        self._folder.mkdir(parents=True)
        self._process.start()
        self._process.wait_ready(lambda: self.ask("PING") == "PONG")

    def ask(self, *command: str) -> str:
        """Returns the answer, or nothing if there is none or the node is away. This is quicker than starting redis-cli,
        since a lock has another owner soon."""
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", self.port), timeout=5) as node:
            node.sendall((" ".join(command) + "\r\n").encode())  # the short form of a command, for people with telnet
            with node.makefile("rb") as reply:
                first = reply.readline().decode().strip()
                if first.startswith("$"):  # the length of a text; -1 if there is none
                    return reply.read(max(0, int(first[1:]))).decode()
                return first[1:]
        return ""

    def restart_empty(self) -> None:
        self._process.kill()
        shutil.rmtree(self._folder)
        self.start()

    def end(self) -> None:
        self._process.end()


class Nodes:
    def __init__(self, data: Path, logs: Path) -> None:
        self.all = [Node(data / f"node-{n}", logs / f"node-{n}.log") for n in range(1, COUNT + 1)]

    @property
    def urls(self) -> str:
        return ",".join(f"redis://127.0.0.1:{node.port}" for node in self.all)

    def start(self, redlock: Path) -> None:
        """`redlock init` marks them as ready, since new nodes have no locks to forget (docs/operate/redis.md)."""
        for node in self.all:
            node.start()
        output([redlock, "--nodes", self.urls, "init", "--yes"])

    def owner(self, lock: str) -> str:
        """Returns the token of the holder, which a majority of the nodes has; nothing if there is none."""
        token, votes = Counter(node.ask("GET", f"lock:{lock}") for node in self.all).most_common(1)[0]
        return token if votes > COUNT // 2 else ""

    def end(self) -> None:
        for node in self.all:
            node.end()
