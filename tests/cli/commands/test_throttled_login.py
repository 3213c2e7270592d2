"""A temporary error from AUTH is retried until the deadline. Any other error ends the wait."""

import contextlib
import select
import socket
import socketserver
import threading
from typing import Any

from support import ProgramTest, main

# Exact text: the errors of a hosting service, which the client recognizes by their wording.
TEMPORARY = ("IAM Authentication service is not available", "Exceeded limit of IAM Authentication requests")


class ThrottledLogin(ProgramTest):
    count = 1
    options = ("--requirepass", "token")

    def refusing(self, error: str, times: int) -> str:
        """Returns the URL of a proxy that answers the first logins with the error."""
        refusals, node = iter(range(times)), self.cluster.nodes[0]

        def serve(client: socket.socket, *_: object) -> Any:
            with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", node.port)) as server:
                if next(refusals, None) is not None:
                    while client.recv(65536):
                        client.sendall(f"-ERR {error}\r\n".encode())
                while data := (source := select.select([client, server], [], [])[0][0]).recv(65536):
                    (server if source is client else client).sendall(data)

        proxy = self.enterContext(socketserver.ThreadingTCPServer(("127.0.0.1", 0), serve))
        threading.Thread(target=proxy.serve_forever, args=(0.01,)).start()
        self.addCleanup(proxy.shutdown)
        return f"redis://:token@127.0.0.1:{proxy.server_address[1]}"

    def check(self, url: str, wait: str, code: int, error: str = "") -> None:
        self.expect(self.redlock("--nodes", url, "run", "--wait", wait, self.name, "--", "true"), code, error)

    def test_a_wait_outlasts_it(self) -> None:
        for error in TEMPORARY:
            with self.subTest(error):
                self.check(self.refusing(error, 3), "30s", 0)

    def test_the_deadline_ends_the_retries(self) -> None:
        self.check(self.refusing(TEMPORARY[0], 1000), "500ms", 69, TEMPORARY[0])

    def test_other_errors_are_final(self) -> None:
        self.check(self.refusing("no such user", 1000), "30s", 77, "no such user")


if __name__ == "__main__":
    main()
