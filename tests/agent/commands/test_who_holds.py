"""The CLI names the application that holds a lock through an agent, and not the agent."""

import json
import os
import socket
from pathlib import Path
from typing import Any

import support
from agent_client import EXTEND, AgentTest, Client, command, take


class WhoHolds(AgentTest):
    def setUp(self) -> None:
        super().setUp()
        self.app, self.other = self.two_agents()
        self.assertEqual(self.app.ask("CLIENT", "SETNAME", "orders-7"), "OK")

    def holder(self, name: str) -> Any:
        def read() -> Any:
            (lock,) = json.loads(self.redlock(*support.PATIENT, "--json", "inspect", name).stdout)["locks"]
            return lock["holders"][0]["holder"] if lock["holders"] else lock["holder"]

        return support.eventually(read, "the holder is known")

    def address(self, client: Client) -> str:
        return f"{socket.gethostname()}/127.0.0.1:{client.socket.getsockname()[1]}"

    def test_address_name_and_value_outlast_an_extension_through_another_agent(self) -> None:
        self.assertEqual(take(self.app, self.name, "web-7:4242"), "OK")
        self.assertEqual(self.other.ask("EVAL", EXTEND, "1", self.name, "web-7:4242", "25000"), 1)
        for words in (["inspect", self.name], ["list", self.name], ["run", "--try", self.name, "--", "true"]):
            result = self.redlock(*support.PATIENT, *words)
            self.assert_mentions(result.stdout + result.stderr, "orders-7", self.address(self.app), "web-7:4242")
            self.assertNotRegex(result.stdout + result.stderr, r"pid \d|\[\d+\]")
        self.assertIn("orders-7", self.other.ask("REDLOCK.INSPECT", self.name))

    def test_a_new_value_has_a_new_holder(self) -> None:
        self.assertEqual(take(self.app, self.name), "OK")
        self.assertEqual(self.other.ask("SET", self.name, "next", "GET", "KEEPTTL"), "me")
        support.eventually(lambda: self.holder(self.name)["host"] == self.address(self.other), "the note has changed")

    def test_every_kind_of_lease(self) -> None:
        for words in (["plain"], ["reader", "SHARED"], ["first", "AND", "second"]):
            self.assertIsInstance(self.app.ask("REDLOCK.ACQUIRE", words[0], "9000", *words[1:]), str)
        for name in ("plain", "reader", "first", "second", "plain"):
            self.assertEqual(self.holder(name)["program"], "orders-7", name)

    def test_a_unix_socket_tells_the_process(self) -> None:
        support.listening_address(self.start(*support.PATIENT, "agent", "--listen", f"unix:{self.path('sock')}"))
        with socket.socket(socket.AF_UNIX) as client:
            client.connect(str(self.path("sock")))
            client.sendall(command("SET", self.name, "me", "NX", "EX", 25))
            self.assertEqual(client.recv(100), b"+OK\r\n")
        holder = self.holder(self.name)
        self.assertEqual((holder["pid"], holder["program"]), (os.getpid(), Path("/proc/self/comm").read_text().strip()))

    def test_only_values_that_look_like_an_owner_are_shown(self) -> None:
        self.assertEqual(take(self.app, self.name, "4242@web-7:1"), "OK")
        self.assertEqual(self.holder(self.name)["value"], "4242@web-7:1")
        for number, value in enumerate(('{"card":"4111"}', "redis://me:pw@host", "password=x", "a" * 21, "a-" * 33, "\x1b[2J")):
            self.assertEqual(take(self.app, f"hidden:{number}", value), "OK")
            self.assertNotIn("value", self.holder(f"hidden:{number}"))


if __name__ == "__main__":
    support.main()
