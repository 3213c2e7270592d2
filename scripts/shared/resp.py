"""RESP2, the protocol of Redis, and a blocking client for it."""

import socket
from collections.abc import Callable
from typing import Any, BinaryIO, NamedTuple

from .polling import LIMIT

# The scripts with which most Redis clients release and extend a lock.
RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end"
EXTEND = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], ARGV[2]) else return 0 end"


class RedisError(Exception):
    """The server answered with an error."""


class Refusal(NamedTuple):
    """An error reply as a value."""

    text: str


def encode(*arguments: object) -> bytes:
    raw = [word if isinstance(word, bytes) else str(word).encode(errors="surrogateescape") for word in arguments]
    return b"*%d\r\n" % len(raw) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in raw)


def status_or_raise(line: str) -> str:
    if line.startswith("-"):
        raise RedisError(line[1:])
    return line[1:]


def read_reply(stream: BinaryIO, convert: Callable[[str], object] = status_or_raise) -> Any:
    """Reads one reply. `convert` gets each status or error line, including its + or -."""
    line = stream.readline().decode(errors="surrogateescape")
    if not line.endswith("\r\n"):
        raise ConnectionError("the server closed the connection")
    if line[0] not in ":$*":
        return convert(line[:-2])
    number = int(line[1:])
    if line[0] == ":":
        return number
    if number < 0:
        return None
    if line[0] == "$":
        return stream.read(number + 2)[:-2].decode(errors="surrogateescape")
    return [read_reply(stream, convert) for _ in range(number)]


def parse_info(text: str) -> dict[str, str]:
    return dict(line.split(":", 1) for line in text.splitlines() if ":" in line)


class Client:
    def __init__(self, port: int) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port), timeout=LIMIT)
        self._lines = self.socket.makefile("rb")

    def send(self, *arguments: str) -> None:
        self.socket.sendall(encode(*arguments))

    def read(self) -> Any:
        return read_reply(self._lines, lambda line: Refusal(line[1:]) if line.startswith("-") else line[1:])

    def ask(self, *arguments: str) -> Any:
        self.send(*arguments)
        return self.read()

    def bytes_until(self, end: bytes) -> bytes:
        """What arrives, up to `end`."""
        arrived = b""
        while not arrived.endswith(end):
            arrived += self._lines.read(1)
        return arrived

    def close(self) -> None:
        self._lines.close()
        self.socket.close()
