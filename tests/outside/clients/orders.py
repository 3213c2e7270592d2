"""Answers the orders of test_clients.py, which says what the lines on standard input and output mean."""
import json
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any, Protocol

from redis import RedisError


class Library(Protocol):
    """The locks of a library. Times are in milliseconds. A ttl of 0 means the library's default."""

    def lock(self, name: str, ttl: int, wait: int) -> bool:
        ...

    def extend(self, name: str, ttl: int) -> bool | None:
        ...

    def release(self, name: str) -> bool:
        ...

    def release_other(self, name: str) -> bool:
        ...


def answer(library: Library, order: dict[str, Any]) -> object:
    what, name = order["do"], order["name"]
    if what == "lock":
        return library.lock(name, order["ttl"], order["wait"])
    if what == "extend":
        return library.extend(name, order["ttl"])
    if what == "release":
        return library.release(name)
    if what == "release_other":
        return library.release_other(name)
    file = Path(order["file"])
    for _ in range(order["times"]):
        if not library.lock(name, order["ttl"], 60000):
            return False
        number = int(file.read_text())
        time.sleep(0.001)
        file.write_text(str(number + 1))
        library.release(name)
    return True


def serve(library: Library, key: Callable[[str], str] = str, failure: type[Exception] = RedisError) -> None:
    """`key` gives the name of a lock in Redis. The library raises `failure` for an error of the server."""
    for line in sys.stdin:
        order = json.loads(line)
        try:
            reply: dict[str, object] = {"result": key(order["name"]) if order["do"] == "key" else answer(library, order)}
        except failure as error:
            reply = {"error": str(error)}
        print(json.dumps(reply), flush=True)
