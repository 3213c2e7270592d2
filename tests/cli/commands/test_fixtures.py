"""The fixtures keep tests apart: no port is given twice, and a node is our own server."""

import copy
import socket
import subprocess
import sys
import unittest
from pathlib import Path

from support import LIMIT, ProgramTest, main

from shared import ports
from shared.processes import Failed


class Ports(unittest.TestCase):
    def test_no_port_is_given_twice(self) -> None:
        """Until its server starts, a port looks free."""
        port = ports.free_port()
        self.assertTrue(12000 <= port < 32000)
        self.assertFalse(ports.reserve(port))

    def test_a_port_is_reserved_for_other_processes(self) -> None:
        script = f"import ports; print(ports.reserve({ports.free_port()}))"
        other = subprocess.check_output([sys.executable, "-Bc", script], cwd=Path(ports.__file__).parent, timeout=LIMIT)
        self.assertEqual(other, b"False\n")

    def test_the_name_is_that_of_the_fixtures_in_cpp(self) -> None:
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as other:
            self.assertRaises(OSError, other.bind, f"\0redlock-test-port-{ports.free_port()}")

    def test_a_port_in_use_is_not_free(self) -> None:
        with socket.create_server(("127.0.0.1", 0)) as taken:
            self.assertFalse(ports.reserve(taken.getsockname()[1]))


class Nodes(ProgramTest):
    count = 3

    def test_another_server_on_the_port_is_not_taken_for_ours(self) -> None:
        second = copy.copy(self.cluster.nodes[0])
        self.assertRaisesRegex(Failed, "does not start on port", second.start)

    def test_the_holder_is_that_of_a_majority(self) -> None:
        for node, holder in zip(self.cluster.nodes, (None, "token", "token")):
            node.command("SET", "lock:" + self.name, "token")
            self.assertEqual(self.cluster.holder(self.name), holder)
        self.assertEqual(self.cluster.held_everywhere(self.name), "token")


if __name__ == "__main__":
    main()
