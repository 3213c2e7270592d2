"""A TCP relay in front of a local server. It can delay traffic, drop it, or switch to another server."""

import contextlib
import socket
import threading
import time
from collections.abc import Callable


class Relay:
    def __init__(self, target: int, delay: float = 0, before_forwarding: Callable[[bytes], None] = lambda data: None) -> None:
        """`target` is the server's port. `delay` is in seconds, for each direction."""
        self._target, self._delay, self._before_forwarding = target, delay, before_forwarding
        self._connections: list[socket.socket] = []
        self._forgotten: set[socket.socket] = set()
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.port: int = self._listener.getsockname()[1]
        threading.Thread(target=self._accept, daemon=True).start()

    def forget(self) -> None:
        """The open connections still accept bytes, but no longer forward them."""
        self._forgotten.update(self._connections)

    def repoint(self, target: int) -> None:
        """New connections go to the other server, and the open ones stay, as when a DNS name changes."""
        self._target = target

    def lead_to(self, target: int) -> None:
        """Closes all connections. New ones go to the other server."""
        self._target = target
        old, self._connections = self._connections, []
        for connection in old:
            with contextlib.suppress(OSError), connection:
                connection.shutdown(socket.SHUT_RDWR)

    def close(self) -> None:
        with contextlib.suppress(OSError), self._listener:
            self._listener.shutdown(socket.SHUT_RDWR)
        self.lead_to(self._target)

    def _accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                client = self._listener.accept()[0]
                try:
                    server = socket.create_connection(("127.0.0.1", self._target))
                except OSError:
                    client.close()
                    continue
                self._connections.extend((client, server))
                for ends in ((client, server), (server, client)):
                    threading.Thread(target=self._forward, args=ends, daemon=True).start()

    def _forward(self, source: socket.socket, sink: socket.socket) -> None:
        with contextlib.suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(65536):
                time.sleep(self._delay)
                self._before_forwarding(data)
                if source not in self._forgotten:
                    sink.sendall(data)
        if source not in self._forgotten:
            with contextlib.suppress(OSError):
                sink.shutdown(socket.SHUT_WR)
