"""A node of the chart and of compose.yaml as a plain process, and an operator who follows the runbook on such nodes."""

import os
import re
import select
import signal
import termios
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from threading import Event

import redis
from containers import ROOT, eventually, run
from shared import manual, processes
from shared.ports import free_port
from shared.processes import Process
from shared.resp import EXTEND

SCRIPT = ROOT / "deploy/helm/redlock/files/start-node.sh"
CONFIG = 'dir /data\nappendonly yes\nappendfsync always\nsave ""\naclfile /run/redis/users.acl\n'
RUNBOOK = "docs/operate/runbook.md"
# Stores KEYS[1] for an hour. The second write makes the server log a transaction, as the scripts of real locks do.
STORE = "redis.call('SET', KEYS[1], 'first') return redis.call('PEXPIRE', KEYS[1], 3600000)"


def succeeds(client: redis.Redis, *command: str) -> bool:
    try:
        return bool(client.execute_command(*command))
    except redis.RedisError:
        return False


@contextmanager
def holding(agent: redis.Redis, names: list[str], ttl_seconds: int) -> Iterator[None]:
    """Takes the locks, and keeps extending those that have not been broken."""
    end = Event()

    def extend() -> None:
        while not end.wait(0.3):
            for name in names:
                succeeds(agent, "EVAL", EXTEND, "1", name, "worker", str(ttl_seconds * 1000))

    for name in names:
        assert agent.set(name, "worker", nx=True, ex=ttl_seconds)
    with ThreadPoolExecutor(1) as pool:
        extending = pool.submit(extend)
        try:
            yield
        finally:
            end.set()
        extending.result()


class ShippedNode(Process):
    """Runs the start script with its absolute paths moved into a directory."""

    end_with = signal.SIGKILL

    def __init__(self, root: Path, host: str = "127.0.0.1") -> None:
        super().__init__([], root / "log")
        self.port, self.data, self.etc = free_port(), root / "data", root / "etc/redis"
        self.host, self.address = host, f"{host}:{self.port}"
        for name in ("data", "etc/redis", "etc/redlock", "run/redis"):
            (root / name).mkdir(parents=True)
        for name, text in (("start-node.sh", SCRIPT.read_text()), ("redis.conf", CONFIG)):
            (self.etc / name).write_text(re.sub(r"/(etc/red|run/redis|data\b)", rf"{root}/\1", text))
        for user in ("locker", "doctor"):
            (root / "etc/redlock" / user).write_text("secret")
        self.client = redis.Redis(host, self.port, username="locker", password="secret")

    def server_line(self) -> list[object]:
        return ["sh", self.etc / "start-node.sh", "--bind", self.host, "--port", self.port]

    def starts(self) -> bool:
        self.log.write_text("")
        self.start()
        eventually(lambda: not self.up or succeeds(self.client, "PTTL", "lock:any"), "the node loads its data or exits")
        return self.up


class Operator:
    """Runs each command as the user that the runbook names. `cli` must log in as `locker` by default."""

    def __init__(self, cli: list[str], doctor_password_file: str, terminal_cli: list[str] | None = None) -> None:
        self.cli, self._terminal_cli = cli, terminal_cli
        self.typed: list[set[str]] = []
        (sentence,) = re.findall(r"Run ([^.]+) as\s+the \[`doctor` user", manual.text(RUNBOOK))
        login = ["--user", "doctor", "--password-file", doctor_password_file]
        self._logins = dict.fromkeys(re.findall(r"`(\w+)`", sentence), login)

    def run(self, line: str) -> str:
        words = line.split()
        self.typed.append(set(words))
        return run(*self.cli, *self._logins.get(words[0], []), *words)

    def watch_top_until(self, text: bytes) -> None:
        self.typed.append({"top"})
        screen, terminal = os.openpty()
        termios.tcsetwinsize(terminal, (24, 80))
        command = [*(self._terminal_cli or self.cli), *self._logins.get("top", []), "top"]
        top = processes.start(command, stdin=terminal, stdout=terminal, env={**os.environ, "TERM": "xterm"})
        try:
            eventually(lambda: select.select([screen], [], [], 0)[0] and text in os.read(screen, 65536), "top shows the lock")
            os.write(screen, b"q")
            assert top.wait(60) == 0
        finally:
            processes.end(top)
            os.close(screen)
            os.close(terminal)

    def find_and_break_locks(self, agent: redis.Redis, max_ttl_seconds: int) -> None:
        self.run("status")
        self.run("doctor --lock-user locker")
        with holding(agent, ["task_1", "task_2", "stuck"], max_ttl_seconds):
            assert set(agent.scan_iter("task_*")) == {b"task_1", b"task_2"}
            for line in ("list", "inspect task_1 -vv", "break --match task_* --dry-run"):
                assert "task_1" in self.run(line), line
            self.watch_top_until(b"task_1")
            self.run("break --match task_* --yes")
            assert agent.mget("task_1", "task_2", "stuck") == [None, None, b"worker"]
            self.run("break stuck --prefix lock: --now --yes")
            assert not agent.exists("stuck")
