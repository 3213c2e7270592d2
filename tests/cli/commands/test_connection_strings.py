"""Nodes as other clients write them, against servers with TLS and a user."""

import json
import socket
import subprocess

from server_features import full_access
from support import LIMIT, PATIENT, Cluster, Node, ProgramTest, eventually, free_port, main
from test_sentinel import Sentinel
from shared.certificates import issue, make_ca

KEY = "k3y+of/Azure;x="


class ConnectionStrings(ProgramTest):
    count = 3

    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = Cluster(0, "--requirepass", "admin")
        directory = cls.cluster.directory
        cls.ca = make_ca(directory, "ours")
        certificate, key = issue(directory, "ours", "server", "DNS:localhost,DNS:redis.example")
        cls.ports = [free_port() for _ in range(cls.count)]
        for port in cls.ports:
            node = Node(directory, *cls.cluster.options, "--tls-port", str(port), "--tls-cert-file", certificate,
                        "--tls-key-file", key, "--tls-auth-clients", "no")
            node.command("ACL", "SETUSER", "locker", "on", ">" + KEY, *full_access())
            cls.cluster.nodes.append(node)
        cls.cluster.init()

    def strings(self, host: str = "localhost", more: str = "") -> list[str]:
        return [f"{host}:{port},user=locker,password={KEY},ssl=True,abortConnect=False{more}" for port in self.ports]

    def urls(self, query: str) -> str:
        login = "username=locker&password=" + KEY
        return ",".join(f"valkeys://localhost:{port}?{login}&{query}" for port in self.ports)

    def with_nodes(self, nodes: str, *arguments: str) -> subprocess.CompletedProcess[str]:
        result = self.redlock(*PATIENT, *arguments, env=self.env(REDLOCK_NODES=nodes))
        self.assertNotIn("k3y", result.stdout + result.stderr)
        return result

    def test_a_lock_is_taken_and_the_password_shows_nowhere(self) -> None:
        quoted = " ".join(f'"{each}"' for each in self.strings())
        with open(self.path("redlock.conf"), "w", encoding="utf-8") as file:
            file.write(f"nodes = {quoted}\n")
        for arguments, env in ((["--nodes", quoted], {}), ([], {"REDLOCK_NODES": "\n".join(self.strings())}),
                           ([], {"REDLOCK_NODES": self.urls("protocol=3&ssl_cert_reqs=required").replace("word", "")}),
                           (["--config", self.path("redlock.conf")], {"REDLOCK_NODES": ""})):
            with self.subTest(arguments=arguments, env=env):
                process = self.start(*PATIENT, "-vv", "--tls-ca", self.ca, *arguments, "run", self.name, "--", "sh", "-c",
                                     "echo on; env; exec cat", env=self.env(**env), stdin=subprocess.PIPE)
                self.assertEqual(process.stdout.readline(), "on\n")
                self.cluster.held_everywhere(self.name)
                with open(f"/proc/{process.pid}/cmdline", encoding="utf-8") as file:
                    line = file.read()
                out, err = process.communicate(timeout=LIMIT)
                self.assertEqual(process.returncode, 0, err)
                shown = self.expect(self.redlock(*arguments, "config", env=self.env(**env)), 0).stdout
                self.assertIn(f"localhost:{self.ports[0]}", shown)
                self.assertNotRegex(line + out + err + shown, "k3y|Azure")
                self.assert_free(self.name)

    def test_config_shows_each_string_as_a_url(self) -> None:
        shown = self.expect(self.with_nodes("\n".join(self.strings()), "config"), 0).stdout
        self.assertIn(",".join(f"rediss://locker:***@localhost:{port}" for port in self.ports), shown)

    def test_a_second_string_as_its_own_argument_is_explained(self) -> None:
        self.expect(self.with_nodes("", "--nodes", *self.strings(), "status"), 64, "connection string", "--nodes")

    def test_tls_parameters_count_only_with_the_same_settings(self) -> None:
        named = "\n".join(self.strings("127.0.0.1", ",sslHost=redis.example"))
        self.expect(self.with_nodes(named, "--tls-ca", self.ca, "inspect", self.name), 64, "--tls-server-name")
        self.expect(self.with_nodes(named, "--tls-ca", self.ca, "--tls-server-name", "redis.example", "inspect",
                                    self.name), 0)
        unchecked = self.urls("ssl_cert_reqs=none")
        self.expect(self.with_nodes(unchecked, "inspect", self.name), 64, "--tls-no-verify")
        self.expect(self.with_nodes(unchecked, "--tls-no-verify", "inspect", self.name), 0)
        self.expect(self.with_nodes(self.urls("ssl_cert_reqs=required"), "--tls-no-verify", "inspect", self.name), 64,
                    "requires certificate verification")

    def test_doctor_tries_the_nodes_without_the_login(self) -> None:
        def is_open() -> bool:
            report = json.loads(self.with_nodes(self.urls("db=0"), "--tls-ca", self.ca, "--json", "doctor").stdout)
            return any(finding["id"] == "open" for finding in report["findings"])
        self.assertFalse(is_open())
        node = self.cluster.nodes[0]
        node.command("ACL", "SETUSER", "default", "nopass")
        self.addCleanup(node.command, "ACL", "SETUSER", "default", ">admin")
        self.assertTrue(is_open())

    def test_sentinels_may_have_the_masters_password_or_none(self) -> None:
        master = Cluster(1, "--requirepass", KEY)
        self.addCleanup(master.close)
        for password in ("", KEY):
            sentinel = Sentinel(master.directory, {"m": master.nodes[0]}, password)
            self.addCleanup(sentinel.kill)
            self.expect(self.with_nodes(f"127.0.0.1:{sentinel.port},serviceName=m,password={KEY}", "--no-guard", "run",
                                        self.name, "--", "true"), 0)

    def test_the_connect_timeout_of_a_node_counts(self) -> None:
        with socket.create_server(("127.0.0.1", 0)) as silent:
            silent.settimeout(LIMIT)
            self.start("--connect-timeout", "20ms", "--nodes", f"127.0.0.1:{silent.getsockname()[1]},connectTimeout=60000",
                       "run", self.name, "--", "true")
            with silent.accept()[0] as connection, self.assertRaises(TimeoutError):
                connection.settimeout(0.5)
                while connection.recv(4096):
                    pass

    def test_the_old_server_of_an_agent(self) -> None:
        old = Cluster(1, "--requirepass", KEY)
        self.addCleanup(old.close)
        self.start("--nodes", self.cluster.urls(":admin@"), "agent", *self.on_socket(), "--also",
                   f"127.0.0.1:{old.nodes[0].port},password={KEY},abortConnect=false")
        eventually(lambda: "name=redlock" in old.nodes[0].command("CLIENT", "LIST"), "the agent has logged in")


if __name__ == "__main__":
    main()
