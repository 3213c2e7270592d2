"""TLS from the command line and the environment: which certificates are accepted, and the text of the errors."""

import subprocess

from support import LIMIT, PATIENT, Cluster, Node, ProgramTest, eventually, free_port, main
from shared.certificates import issue, make_ca


class Tls(ProgramTest):
    count = 3

    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(0)
        directory = cls.cluster.directory
        cls.ca = make_ca(directory, "ours")
        cls.strangers = make_ca(directory, "strangers")
        server = issue(directory, "ours", "server", "DNS:redis.example,IP:127.0.0.1")
        cls.client = issue(directory, "ours", "client", "DNS:client")
        files = ("--tls-cert-file", server[0], "--tls-key-file", server[1], "--tls-ca-cert-file", cls.ca)
        cls.tls_ports = []
        for _ in range(cls.count):
            port = free_port()
            cls.cluster.nodes.append(Node(directory, "--tls-port", str(port), *files))
            cls.tls_ports.append(port)
        cls.cluster.init()

    def urls(self):
        return ",".join(f"rediss://127.0.0.1:{port}" for port in self.tls_ports)

    def tls(self, *arguments, **env):
        return self.redlock("--nodes", self.urls(), *arguments, env=self.env(**env))

    def with_certificate(self):
        return ["--tls-ca", self.ca, "--tls-cert", self.client[0], "--tls-key", self.client[1]]

    def test_probe(self):
        node = f"127.0.0.1:{self.tls_ports[0]}"
        self.expect(self.tls(*self.with_certificate(), "probe", node, "--local", "--wait", "30s"), 0)
        self.expect(self.tls("--tls-ca", self.strangers, "probe", node), 69, "certificate")

    def test_run_by_flags_and_by_the_environment(self):
        result = self.expect(self.tls(*self.with_certificate(), "run", self.name, "--", "echo", "in"), 0)
        self.assertEqual((result.stdout, result.stderr), ("in\n", ""))
        env = {"REDLOCK_TLS_CA": self.ca, "REDLOCK_TLS_CERT": self.client[0], "REDLOCK_TLS_KEY": self.client[1]}
        token = self.expect(self.tls("acquire", "--ttl=10s", self.name, **env), 0).stdout.strip()
        self.expect(self.tls("inspect", self.name, **env), 0)
        self.expect(self.tls("release", self.name, token, **env), 0)

    def test_errors_name_the_flag_that_helps(self):
        arguments = [*PATIENT, "acquire", "--ttl=10s", "--try", self.name]
        self.expect(self.tls("--tls-ca", self.ca, *arguments), 69, "set --tls-cert and --tls-key")
        self.expect(self.tls("--tls-ca", self.strangers, *arguments), 69, "unknown CA 'ours'")
        result = self.expect(self.tls("--tls-ca", self.ca, "--tls-server-name", "other.example", *arguments), 69)
        self.assertIn("it is for 'redis.example, 127.0.0.1', not 'other.example'", result.stderr)
        self.assertIn("--tls-server-name", result.stderr)
        self.expect(self.tls("--tls-ca", "/nonexistent", *arguments), 64, "--tls-ca: cannot read '/nonexistent'")
        self.expect(self.tls("--tls-cert", self.ca, *arguments), 64, "--tls-cert is set but --tls-key is not")
        self.expect(self.redlock("--tls-ca", self.ca, *arguments), 64, "use rediss://")
        error = self.expect_json_error(self.tls("--json", "--tls-ca", self.strangers, *arguments), 69, "no_quorum")
        self.assertEqual(len(error["nodes"]), 3)

    def test_a_ca_file_replaces_the_cas_of_the_system(self):
        arguments = [*PATIENT, "--tls-cert", self.client[0], "--tls-key", self.client[1], "run", "--try", self.name, "--", "true"]
        self.expect(self.tls(*arguments, SSL_CERT_FILE=self.ca), 0)
        self.expect(self.tls("--tls-ca", self.strangers, *arguments, SSL_CERT_FILE=self.ca), 69, "unknown CA 'ours'")

    def test_the_name_can_be_given(self):
        arguments = [*self.with_certificate(), "--tls-server-name", "redis.example"]
        self.expect(self.tls(*arguments, "run", self.name, "--", "true"), 0)

    def test_without_verification_it_works_and_says_what_that_means(self):
        arguments = ["--tls-no-verify", "--tls-cert", self.client[0], "--tls-key", self.client[1]]
        result = self.expect(self.tls(*arguments, "run", self.name, "--", "true", REDLOCK_TLS_CA=self.ca), 0)
        self.assert_mentions(result.stderr, "--tls-no-verify", "attacker")

    def test_a_password_file_is_read_again(self):
        password = self.path("password")
        with open(password, "w", encoding="utf-8") as file:
            file.write("first\n")
        for node in self.cluster.nodes:
            node.command("CONFIG", "SET", "requirepass", "first")
            node.options = (*node.options, "--requirepass", "first")
        try:
            process = self.start("--password-file", password, "run", "--ttl", "6s", self.name, "--", "cat",
                                 stdin=subprocess.PIPE)
            self.cluster.held_everywhere(self.name)
            with open(password, "w", encoding="utf-8") as file:
                file.write("second\n")
            for node in self.cluster.nodes:
                node.command("CONFIG", "SET", "requirepass", "second")
                node.options = (*node.options[:-1], "second")
                node.command("CLIENT", "KILL", "TYPE", "normal")
            ttls = [self.cluster.nodes[0].command("PTTL", "lock:" + self.name)]

            def extended() -> bool:
                ttls.append(self.cluster.nodes[0].command("PTTL", "lock:" + self.name))
                return ttls[-1] > ttls[-2]
            eventually(extended, "it is extended under the new password")
            _, err = process.communicate("", timeout=LIMIT)
            self.assertEqual((process.returncode, err), (0, ""))
        finally:
            for node in self.cluster.nodes:
                node.command("CONFIG", "SET", "requirepass", "")
                node.options = node.options[:-2]


if __name__ == "__main__":
    main()
