"""Who can reach the locks through an agent: which ports need a client password, and what becomes of HTTP requests."""

import contextlib
import re
import socket
import urllib.request
from pathlib import Path

import support
from agent_client import CLIENT_PASSWORD, AgentTest, command, take
from shared import certificates
from shared.resp import Client

NODE_PASSWORD = "only-the-agent-knows-this"
UNIT = Path(__file__).resolve().parents[3] / "src/cli/units/redlock-agent.service"


class ProtectedNodes(AgentTest):
    count = 1
    options = ("--requirepass", NODE_PASSWORD)

    def env(self, **changes: str) -> dict[str, str]:
        return super().env(REDLOCK_PASSWORD=NODE_PASSWORD, **changes)

    def file(self, name: str, text: str) -> str:
        Path(self.path(name)).write_text(text, encoding="utf-8")
        return self.path(name)

    def assert_refused(self, *options: str, **variables: str) -> None:
        """The port is busy, so an agent that tried to listen before the check would report that instead."""
        busy, socket_path = f"127.0.0.1:{self.cluster.nodes[0].port}", self.path("agent.sock")
        addresses = ("--listen", f"unix:{socket_path}", "--listen", busy, "--health", busy)
        result = self.redlock(
            "agent", *options, *addresses, env=support.environment(REDLOCK_NODES=self.cluster.urls(), **variables)
        )
        self.expect(result, 64, busy, "--client-password-file", "unix:")
        self.assertNotIn(NODE_PASSWORD, result.stdout + result.stderr)
        self.assertFalse(Path(socket_path).exists())

    def test_a_login_from_any_source_closes_the_port(self) -> None:
        password_file = self.file("password", NODE_PASSWORD)
        for options in (
            ("--nodes", self.cluster.urls(f":{NODE_PASSWORD}@")),
            ("--nodes", f"127.0.0.1:{self.cluster.nodes[0].port},password={NODE_PASSWORD}"),
            ("--nodes", self.cluster.urls("user-without-password:@")),
            ("--password-file", password_file),
            ("--password-command", f"echo {NODE_PASSWORD}"),
            ("--config", self.file("redlock.conf", "password-file = password\n")),
        ):
            with self.subTest(options):
                self.assert_refused(*options)
        for variable, value in (
            ("REDLOCK_PASSWORD", NODE_PASSWORD),
            ("REDLOCK_PASSWORD_FILE", password_file),
            ("REDLOCK_PASSWORD_COMMAND", f"echo {NODE_PASSWORD}"),
        ):
            with self.subTest(variable=variable, value=value):
                self.assert_refused(**{variable: value})

    def test_a_password_file_counts_before_it_appears(self) -> None:
        late = support.environment(REDLOCK_NODES=self.cluster.urls(), REDLOCK_PASSWORD_FILE=self.path("appears-later"))
        result = self.expect(self.redlock("agent", "--listen", "127.0.0.1:0", env=late), 64)
        self.assert_mentions(result.stderr.splitlines()[-1], "--client-password-file", "unix:")

    def test_other_kinds_of_access_close_it_too(self) -> None:
        address = f"127.0.0.1:{self.cluster.nodes[0].port}"
        certificates.make_ca(self.directory, "ca")
        certificate, key = certificates.issue(self.directory, "ca", "agent", "IP:127.0.0.1")
        for options in (
            ("--nodes", f"rediss://{address}", "--tls-cert", certificate, "--tls-key", key),
            ("--nodes", f"unix://{self.path('node.sock')}"),
            ("--nodes", f"sqlite:{self.path('locks.db')}"),
            ("--nodes", f"redis+sentinel://{address}/locks?sentinel_password={NODE_PASSWORD}"),
            ("--also", f"redis://:{NODE_PASSWORD}@{address}"),
            ("--also", f"redis://:{NODE_PASSWORD}@{address}", "--dev"),
        ):
            with self.subTest(options):
                self.assert_refused(*options)

    def test_the_default_port_is_no_exception(self) -> None:
        busy = f"127.0.0.1:{self.cluster.nodes[0].port}"  # keeps a faulty agent from getting as far as that port
        self.expect(self.redlock("agent", "--health", busy), 64, "127.0.0.1:6380", "--client-password-file", "unix:")

    def test_a_client_password_opens_the_port_only_to_those_who_know_it(self) -> None:
        self.has_client_password = True
        port = self.agent()[1]
        holder, stranger = self.connect(port), self.enterContext(contextlib.closing(Client(port)))
        self.assertEqual(take(holder, self.name), "OK")
        for words in (("SCAN", "0"), ("GET", self.name), ("REDLOCK.INSPECT", self.name), ("DEL", self.name)):
            self.assertIn("NOAUTH", stranger.ask(*words).text)
        self.assertIn("WRONGPASS", stranger.ask("AUTH", NODE_PASSWORD).text)
        self.assertEqual(holder.ask("GET", self.name), "me")

    def test_the_packaged_unit_serves_them_through_its_socket_alone(self) -> None:
        (line,) = re.findall(r"(?m)^ExecStart=\S+ (.*)", UNIT.read_text(encoding="utf-8"))
        self.assertEqual(re.findall(r"--listen (\S+)", line), ["unix:/run/redlock/agent.sock"])
        agent = self.start(*support.PATIENT, *line.replace("/run/redlock", self.directory).replace(":19638", ":0").split())
        next(line for line in agent.stderr if "agent.sock" in line)
        with socket.socket(socket.AF_UNIX) as client:
            client.settimeout(support.LIMIT)
            client.connect(self.path("agent.sock"))
            client.sendall(command("SET", self.name, "me", "NX", "PX", 25_000))
            self.assertEqual(client.recv(100), b"+OK\r\n")

    def test_dev_keeps_its_port_because_it_does_not_use_the_nodes(self) -> None:
        self.assertEqual(take(self.connect(self.agent("--dev")[1]), self.name), "OK")


class OpenNodes(AgentTest):
    count = 1

    def replies_until_closed(self, port: int, request: bytes) -> bytes:
        replies = b""
        with socket.create_connection(("127.0.0.1", port), support.LIMIT) as web, contextlib.suppress(ConnectionResetError):
            web.sendall(request)
            while part := web.recv(4096):
                replies += part
        return replies

    def http(self, head: str) -> bytes:
        body = f"DEL {self.name}\r\nEXEC\r\n"
        return f"{head}\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode()

    def test_the_body_of_an_http_request_does_not_run(self) -> None:
        port = self.agent()[1]
        holder = self.connect(port)
        self.assertEqual(take(holder, self.name), "OK")
        heads = [f"{method} /x HTTP/1.0" for method in ("POST", "PUT", "PATCH", "DELETE", "GET")]
        heads += [f"DEL {self.name} HTTP/1.1\r\nHost: a", "post", "PUT /x\r\nhost: a", "MULTI\r\nPOST", "MULTI\r\nHost: a"]
        for head in heads:
            with self.subTest(head):
                self.assertEqual(self.replies_until_closed(port, self.http(head)), b"")
                self.assertEqual(holder.ask("GET", self.name), "me")

    def test_it_cannot_log_in_either(self) -> None:
        self.has_client_password = True
        port = self.agent()[1]
        holder = self.connect(port)
        self.assertEqual(take(holder, self.name), "OK")
        self.assertEqual(self.replies_until_closed(port, self.http(f"POST / HTTP/1.1\r\nAUTH {CLIENT_PASSWORD}")), b"")
        self.assertEqual(holder.ask("GET", self.name), "me")

    def test_http_is_logged_at_a_limited_rate_and_without_its_contents(self) -> None:
        agent, port = self.agent()
        for _ in range(100):
            self.replies_until_closed(port, self.http("POST /?token=private HTTP/1.1"))
        agent.terminate()
        log = agent.communicate(timeout=support.LIMIT)[1]
        self.assertIn(log.count("HTTP request"), range(1, 20), log)
        self.assertNotIn("private", log)

    def test_refused_ttls_have_their_own_counter(self) -> None:
        metrics = f"127.0.0.1:{support.free_port()}"
        agent = self.start(*support.PATIENT, "agent", "--listen", "127.0.0.1:0", "--optional-metrics", metrics)
        if "not included" in (line := agent.stderr.readline()):
            self.skipTest(line)
        self.assertIn("MAXTTL", self.connect(int(line.rsplit(":", 1)[1])).ask("SET", self.name, "me", "NX").text)
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{metrics}/metrics") as page:
            counted = dict(re.findall(r'commands_total{outcome="(\w+)"} (\d+)', page.read().decode()))
        self.assertEqual((counted["max_ttl"], counted["refused"]), ("1", "0"))


if __name__ == "__main__":
    support.main()
