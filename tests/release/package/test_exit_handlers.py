"""A C program can release its locks in an exit handler, unless it needs OpenSSL after that has shut down.

usage: test_exit_handlers.py LIBRARY
"""

import subprocess
import sys
import unittest
from pathlib import Path

from shared.certificates import issue, make_ca
from shared.processes import environment
from support import Cluster, Node, free_port

HERE = Path(__file__).resolve().parent
LIBRARY = Path(sys.argv.pop(1))
RELEASED, REFUSED = "release 0, close 0\n", "release 10, close 10\n"
# Whether the node uses TLS, the steps of exit_handler.c, its output, and whether the lock stays.
EXITS = (
    (False, "handler lock", RELEASED, False),
    (False, "handler openssl lock", RELEASED, False),
    (False, "openssl lock", "", True),
    (True, "handler lock", RELEASED, False),
    (True, "openssl lock handler", RELEASED, False),
    (True, "handler openssl lock", REFUSED, True),
    (True, "threads openssl lock", "threads 1\n", True),  # a thread that outlived OpenSSL could crash
)


class ExitHandlers(unittest.TestCase):
    def test_each_order_of_handlers(self) -> None:
        cluster = Cluster(0)
        self.addCleanup(cluster.close)
        work, port = Path(cluster.directory), free_port()
        make_ca(work, "ca")
        certificate, key = issue(work, "ca", "server", "IP:127.0.0.1")
        tls = ("--tls-port", str(port), "--tls-cert-file", certificate, "--tls-key-file", key, "--tls-auth-clients", "no")
        node = Node(cluster.directory, *tls)
        cluster.nodes.append(node)
        cluster.init()
        program, source = work / "exit_handler", HERE / "consumer/exit_handler.c"
        options = (f"-I{HERE.parents[2]}/include", f"-Wl,-rpath,{LIBRARY.parent}")
        subprocess.run(["cc", *options, source, LIBRARY, "-lcrypto", "-o", program], check=True)
        for uses_tls, steps, output, stays in EXITS:
            with self.subTest(steps, tls=uses_tls):
                nodes = [f"rediss://127.0.0.1:{port}", str(work / "ca.crt")] if uses_tls else [cluster.urls(), ""]
                done = subprocess.run(
                    [program, *nodes, *steps.split()], env=environment(), capture_output=True, text=True, timeout=60
                )
                is_held = node.call("DEL", "lock:job") == 1
                self.assertEqual((done.returncode, done.stdout, is_held), (0, output, stays), done.stderr)


if __name__ == "__main__":
    unittest.main()
