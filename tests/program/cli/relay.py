"""A TCP relay in front of a server. On request it stops forwarding the open connections, but still accepts their bytes."""

import socket
import threading


class Relay:
    def __init__(self, port: int) -> None:
        self.target = port
        self.age = 0  # how often forget() was called; connections from before the last call forward nothing
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]
        threading.Thread(target=self._accept, daemon=True).start()

    def forget(self) -> None:
        self.age += 1

    def close(self) -> None:
        self.listener.close()

    def _accept(self) -> None:
        while True:
            try:
                client, _ = self.listener.accept()
            except OSError:
                return
            server = socket.create_connection(("127.0.0.1", self.target))
            for source, sink in ((client, server), (server, client)):
                source.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                threading.Thread(target=self._pass, args=(source, sink, self.age), daemon=True).start()

    def _pass(self, source: socket.socket, sink: socket.socket, age: int) -> None:
        with source:
            try:
                while data := source.recv(65536):
                    if age == self.age:
                        sink.sendall(data)
                if age == self.age:
                    sink.shutdown(socket.SHUT_WR)
            except OSError:
                pass
