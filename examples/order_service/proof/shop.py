"""The whole shop: nodes, database, two instances of the service, and the balancer before them."""
import os
import shutil
import urllib.request
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Self

from shared.databases import PASSWORD, USER
from shared.ports import free_port
from shared.processes import Process, output

from . import databases
from .balancer import Balancer
from .lock_table import LockTable
from .nodes import Nodes
from .programs import Programs
from .settings import DEADLINE_MS, PRODUCT, Settings

INSTANCES = 2


class Instance:
    def __init__(self, number: int, argv: Sequence[str | Path], env: Mapping[str, str], logs: Path) -> None:
        self.name = f"instance {number}"
        self.port = free_port()
        self.process = Process([*argv, "--listen", f"127.0.0.1:{self.port}"], logs / f"instance-{number}.log", env)

    def start(self) -> None:
        self.process.start()
        self.process.wait_ready(self._ready)

    def _ready(self) -> bool:
        try:
            with urllib.request.urlopen(f"http://127.0.0.1:{self.port}/readyz", timeout=5) as answer:
                return bool(answer.status == 200)
        except OSError:  # also an answer such as 503
            return False


class Shop:
    """Everything starts on entry, and ends on exit. Only the logs stay, in `folder`."""

    def __init__(self, programs: Programs, settings: Settings, folder: Path) -> None:
        self._programs, self._items, self._data = programs, settings.items, folder / "data"
        self._data.mkdir(parents=True)
        self.database = databases.create(settings.database, self._data, folder)
        self.nodes: Nodes | LockTable | None = None
        if settings.locks == "database":
            self.nodes = LockTable(self.database)
        elif "REDLOCK_NODES" not in os.environ:  # those nodes serve as well, but nobody may hurt them
            self.nodes = Nodes(self._data, folder)
        self._env = {"ORDER_DATABASE_PASSWORD": PASSWORD}
        if self.nodes:
            self._env["REDLOCK_NODES"] = self.nodes.urls
        argv: list[str | Path] = [programs.service, "--database", self.database.url(USER)]
        if settings.without:
            argv += ["--without", ",".join(settings.without)]
        if settings.pause_ms:
            argv += ["--pause", str(settings.pause_ms)]
        if settings.rate:
            argv += ["--wait", str(DEADLINE_MS)]
        if settings.strict_order:
            argv.append("--strict-order")
        if settings.demo:
            argv.append("--demo")
        self.instances = [Instance(number, argv, self._env, folder) for number in range(1, INSTANCES + 1)]
        self.balancer = Balancer(self._data, folder, [one.port for one in self.instances])

    def __enter__(self) -> Self:
        try:
            self.database.create()
            if self.nodes:
                self.nodes.start(self._programs.redlock)
            output([self._programs.service, "--database", self.database.url(USER), "--stock", f"{PRODUCT}={self._items}",
                    "init"], self._env)
            for instance in self.instances:
                instance.start()
            self.balancer.start()
        except BaseException:
            self._end()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self._end()

    def _end(self) -> None:
        self.balancer.end()
        for instance in self.instances:
            instance.process.end()
        if self.nodes:
            self.nodes.end()
        self.database.end()
        shutil.rmtree(self._data, ignore_errors=True)

    def left(self) -> int:
        [[left]] = self.database.query(f"SELECT quantity FROM stock WHERE product = '{PRODUCT}'")
        return int(left)
