"""A real Redis server on a free loopback port."""

import functools
import signal
import socket
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

from .ports import free_port
from .processes import Process, need
from .resp import RedisError, encode, parse_info, read_reply, status_or_raise

HOST = "127.0.0.1"
INSTALL = "install it: apt-get install redis-server"


@functools.cache
def cluster_options(program: str = "redis-server") -> tuple[str, ...]:
    """Returns the options for a cluster member without TLS. Redis 8.12 needs one that older servers and Valkey reject."""
    setting = "cluster-bus-port-protected-mode"
    is_known = setting.encode() in Path(need(program, INSTALL)).read_bytes()
    return ("--cluster-enabled", "yes", *((f"--{setting}", "no") if is_known else ()))


class RedisServer(Process):
    """It has no persistence, unless `options` for its command line enable it. Servers may share a directory."""

    end_with = signal.SIGKILL

    def __init__(self, directory: Path | str, *options: object, host: str = HOST, port: int = 0) -> None:
        self.directory, self.options, self.host, self.port = Path(directory), options, host, port or free_port()
        super().__init__([], self.directory / f"{self.port}.log")

    def server_line(self) -> list[str]:
        program = need("redis-server", INSTALL)
        arguments = [program, "--port", self.port, "--bind", self.host, "--save", "", "--dir", self.directory, *self.options]
        return list(map(str, arguments))

    def wait_up(self) -> None:
        self.wait_ready(self._answers, f"redis-server does not start on port {self.port}")

    def _answers(self) -> bool:
        """The answer of another process on the same port does not count."""
        try:
            return self.process is not None and self.facts("INFO", "server").get("process_id") == str(self.process.pid)
        except (OSError, RedisError):
            return False

    def call(self, *arguments: object, timeout: float = 10, convert: Callable[[str], object] = status_or_raise) -> Any:
        """Sends a command on a new connection. Raises RedisError for an error reply, and OSError if there is no reply."""
        with socket.create_connection((self.host, self.port), timeout) as connection, connection.makefile("rb") as stream:
            if "--requirepass" in self.options:
                connection.sendall(encode("AUTH", self.options[self.options.index("--requirepass") + 1]))
                read_reply(stream, convert)
            connection.sendall(encode(*arguments))
            return read_reply(stream, convert)

    def facts(self, *command: str) -> dict[str, str]:
        """Returns the reply to INFO or CLUSTER INFO."""
        return parse_info(self.call(*command))

    def url(self, user: str = "") -> str:
        return f"redis://{user}{self.host}:{self.port}"


def start_all(servers: Sequence[RedisServer]) -> None:
    """Starts the servers in parallel, and waits until they answer."""
    for server in servers:
        server.start()
    for server in servers:
        server.wait_up()
