"""Starts a client of Redis and gives it orders. test_clients.py says what the orders mean."""

import json
import select
import subprocess
import unittest
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

DEBIAN_PYTHON = "/usr/bin/python3"  # has Debian's python3-redis
PYTHON_CLIENT = [DEBIAN_PYTHON, str(Path(__file__).resolve().with_name("python.py"))]
TTL = 10_000
LONG = 60_000  # until a wait is a failure


class Failure(AssertionError):
    """The library reported an error."""


class Client:
    """One process that locks."""

    def __init__(self, test: unittest.TestCase, command: Sequence[str], port: int, env: Mapping[str, str]) -> None:
        self.port = port
        self._process = subprocess.Popen([*command, str(port)], env=env, text=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        test.addCleanup(self.end)

    def tell(self, what: str, name: str, **values: object) -> None:
        assert self._process.stdin is not None
        self._process.stdin.write(json.dumps({"do": what, "name": name, **values}) + "\n")
        self._process.stdin.flush()

    def answer(self) -> Any:
        assert self._process.stdout is not None
        if not select.select([self._process.stdout], [], [], 2 * LONG / 1000)[0]:
            raise TimeoutError("the client does not answer")
        line = self._process.stdout.readline()
        if not line:
            raise EOFError(f"the client ended with status {self._process.wait()}")
        reply = json.loads(line)
        if "error" in reply:
            raise Failure(reply["error"])
        return reply["result"]

    def ask(self, what: str, name: str, **values: object) -> Any:
        self.tell(what, name, **values)
        return self.answer()

    def lock(self, name: str, ttl: int = TTL, wait: int = 0) -> bool:
        return bool(self.ask("lock", name, ttl=ttl, wait=wait))

    def status(self, within: float) -> int:
        """Waits until the client ends by itself."""
        return self._process.wait(within)

    def end(self) -> None:
        assert self._process.stdin is not None and self._process.stdout is not None
        self._process.kill()
        self._process.wait()
        self._process.stdin.close()
        self._process.stdout.close()
