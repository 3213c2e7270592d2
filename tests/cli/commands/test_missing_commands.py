"""A server or proxy lacks a command. An optional one costs no lock, and a required one is named."""

import contextlib
import json
import socket
import socketserver
import threading
from typing import Any

from support import LIMIT, PATIENT, Node, OwnNodesTest, eventually, main

from shared.resp import encode, read_reply


class DisconnectingProxy(socketserver.ThreadingTCPServer):
    """Forwards commands to a node, but closes the connection on those that it does not know."""

    daemon_threads = True

    def __init__(self, node: Node, unknown: set[str]) -> None:
        super().__init__(("127.0.0.1", 0), socketserver.BaseRequestHandler)
        self.node, self.unknown = node, unknown
        self.refused: list[str] = []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def finish_request(self, request: Any, client_address: object) -> None:
        def forward_replies() -> None:
            with contextlib.suppress(OSError):
                while data := server.recv(65536):
                    request.sendall(data)

        with socket.create_connection(("127.0.0.1", self.node.port)) as server, request.makefile("rb") as commands:
            replies = threading.Thread(target=forward_replies)
            replies.start()
            with contextlib.suppress(OSError):
                while command := read_reply(commands, convert=str):
                    if command[0] in self.unknown:
                        self.refused.append(command[0])
                        break
                    server.sendall(encode(*command))
            server.shutdown(socket.SHUT_RDWR)
            replies.join()


class MissingCommands(OwnNodesTest):
    count = 0
    are_new = True

    def env(self, **changes: str) -> dict[str, str]:
        return super().env(**{"REDLOCK_NODES": self.url, **changes})

    def without(self, *commands: str, by_acl: bool = False, parameters: str = "") -> Node:
        removed = [word for command in commands for word in ("--rename-command", command, "")]
        node = Node(self.directory, *([] if by_acl else removed))
        self.cluster.nodes.append(node)
        if by_acl:
            self.assertEqual(node.command("ACL", "SETUSER", "default", *(f"-{command}" for command in commands)), "+OK")
        self.url = f"redis://127.0.0.1:{node.port}{parameters}"
        return node

    def behind_proxy(self, *unknown: str, parameters: str = "") -> DisconnectingProxy:
        proxy = DisconnectingProxy(self.without(), set(unknown))
        self.addCleanup(proxy.server_close)
        self.addCleanup(proxy.shutdown)
        self.url = f"redis://127.0.0.1:{proxy.server_address[1]}{parameters}"
        return proxy

    def assert_log_mentions(self, arguments: tuple[str, ...], fact: str) -> None:
        """Waits for such a line, so that the errors of a slow connection do not matter."""
        process = self.start(*PATIENT, *arguments)
        self.assertTrue(any(fact in line.upper() for line in process.stderr), f"no line mentions {fact}")

    def test_a_quarantine_that_cannot_begin_names_the_command(self) -> None:
        for command in ("EVAL", "PTTL"):
            for by_acl in (False, True):
                with self.subTest(command=command, by_acl=by_acl):
                    self.without(command, by_acl=by_acl)
                    self.assert_log_mentions(("run", "--wait", "20s", "job", "--", "true"), command)

    def test_a_release_that_fails_names_the_command(self) -> None:
        for command in ("EVAL", "GET", "DEL"):
            for by_acl in (False, True):
                with self.subTest(command=command, by_acl=by_acl):
                    self.without(command, by_acl=by_acl, parameters="?guard=off")
                    self.assert_log_mentions(("run", "--wait", "20s", "job", "--", "true"), command)

    def test_a_node_whose_list_cannot_be_read_does_not_vote(self) -> None:
        self.without("GET")
        self.expect(self.redlock(*PATIENT, "init", "--force", "--yes"), 69)
        self.assert_log_mentions(("run", "--wait", "20s", "job", "--", "true"), " GET")

    def test_a_waiter_polls_without_the_commands_of_the_queue(self) -> None:
        for command in ("PSETEX", "TIME"):
            with self.subTest(command=command):
                node = self.without(command, parameters="?guard=off")
                node.command("SET", "lock:job", "a" * 32, "EX", 600)
                waiter = self.start(*PATIENT, "run", "--wait", "10m", "job", "--", "true")
                eventually(lambda: self.cluster.nodes[-1].calls("set") >= 4, "the waiter polls")
                node.command("DEL", "lock:job")
                self.assertEqual(waiter.wait(LIMIT), 0)

    def test_a_proxy_may_disconnect_on_client(self) -> None:
        self.behind_proxy("CLIENT")
        self.expect(self.redlock(*PATIENT, "init", "--force", "--yes"), 0)
        self.expect(self.redlock(*PATIENT, "run", "--wait", "20s", "job", "--", "true"), 0)

    def test_a_proxy_may_disconnect_on_hello(self) -> None:
        proxy = self.behind_proxy("HELLO", parameters="?guard=off")
        proxy.node.command("SET", "lock:job", "a" * 32, "EX", 600)
        waiter = self.start(*PATIENT, "-v", "run", "--wait", "60s", "job", "--", "true")
        self.assertTrue(any("RESP3" in line for line in waiter.stderr))
        proxy.node.command("DEL", "lock:job")
        waiter.communicate(timeout=LIMIT)
        self.assertEqual((waiter.returncode, proxy.refused), (0, ["HELLO"] * 3))

    def test_a_proxy_like_twemproxy_is_named_and_gets_no_lock(self) -> None:
        proxy = self.behind_proxy("CLIENT", "INFO", "TIME", "HELLO", parameters="?guard=off")
        self.assert_log_mentions(("run", "--wait", "20s", "job", "--", "true"), "PROXY")
        self.assertEqual(proxy.node.calls("set"), 0)

    def test_doctor_ignores_permissions_for_removed_commands(self) -> None:
        self.without("FLUSHALL", "DEBUG", "CONFIG")
        findings = {each["id"]: each for each in json.loads(self.redlock(*PATIENT, "--json", "doctor").stdout)["findings"]}
        self.assertTrue(findings["rights"]["what"].endswith(": keys"), findings["rights"])
        self.assertNotIn("+config", findings["config-unknown"]["remedy"])


if __name__ == "__main__":
    main()
