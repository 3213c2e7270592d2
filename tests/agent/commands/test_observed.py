"""What an operator sees of the agent: its metrics, and its log."""

import http.client
import socket
import subprocess
import time
from contextlib import closing

import support
from agent_client import AgentTest, Refusal
from long_locks import HOUR_MS, store_long_lock
from shared.metrics import Metrics, read_metrics

LINES, PERIOD = 3, 10  # of each kind, and in so many seconds


class Observed(AgentTest):
    def with_metrics(self, option: str = "--metrics") -> tuple[int, int]:
        """Starts an agent; returns its ports for clients and for metrics."""
        agent = self.start(*support.PATIENT, "agent", "--listen", "127.0.0.1:0", option, "127.0.0.1:0")
        first = agent.stderr.readline()
        if "prometheus-cpp-dev" in first:
            self.skipTest(first)
        second = agent.stderr.readline()
        self.assertRegex(second, r" http://127\.0\.0\.1:\d+/metrics")
        return int(first.rsplit(":", 1)[1]), int(second.rsplit(":", 1)[1].split("/")[0])

    @staticmethod
    def metrics(port: int) -> Metrics:
        with closing(http.client.HTTPConnection("127.0.0.1", port, timeout=support.LIMIT)) as connection:
            connection.request("GET", "/metrics")
            return read_metrics(connection.getresponse().read().decode())

    def log_of(self, agent: subprocess.Popen[str]) -> list[str]:
        agent.terminate()
        assert agent.stderr is not None
        return agent.stderr.read().splitlines()

    def test_a_stopping_agent_frees_its_metrics_address_first(self) -> None:
        address = f"127.0.0.1:{support.free_port()}"
        self.with_metrics()  # skips the test in a build without metrics
        agent, port = self.agent("--metrics", address)
        client = self.connect(port)
        self.assertEqual(client.ask("EXISTS", self.name), 0)
        for node in self.cluster.nodes[1:]:
            node.pause()
            self.addCleanup(node.resume)
        client.send("SET", self.name, "me", "NX", "EX", "25")  # the agent delays its exit to withdraw this acquisition
        support.eventually(lambda: self.cluster.nodes[0].command("EXISTS", f"lock:{self.name}"), "the acquisition has begun")
        agent.terminate()
        self.assertEqual(client.socket.recv(1), b"")
        socket.create_server(("127.0.0.1", int(address.rsplit(":", 1)[1]))).close()

    def test_metrics(self) -> None:
        port, page = self.with_metrics()
        one, other = self.connect(port), self.connect(port)

        def gauges() -> list[float | None]:
            seen = self.metrics(page)
            return [seen.value("redlock_agent_" + name) for name in ("clients", "leases", "locks_lost_total")]

        self.assertEqual(one.ask("SET", "counted", "me", "NX", "EX", "30"), "OK")
        self.assertIsNone(other.ask("SET", "counted", "you", "NX", "EX", "30"))
        self.assertIsInstance(other.ask("SADD", "counted", "me"), Refusal)
        self.assertIsInstance(other.ask("EVAL", "return redis.error_reply('TAKEN')", "0"), Refusal)
        self.assertIsInstance(other.ask("EVAL", "return redis.pcall('GET')", "0"), Refusal)
        self.assertIsInstance(other.ask("REDLOCK.ACQUIRE", "leased", "25000"), str)
        support.eventually(lambda: gauges() == [2, 1, 0], "clients and leases are counted")
        seen = self.metrics(page)
        for outcome, count in {"ok": 2, "nil": 2, "refused": 2, "no_quorum": 0}.items():
            self.assertEqual(seen.value("redlock_agent_commands_total", outcome=outcome), count, outcome)
        self.assertEqual(seen.value("redlock_agent_command_duration_seconds_count"), 6)
        self.assertEqual(one.ask("DEL", "counted"), 1)
        other.close()
        support.eventually(lambda: gauges() == [1, 0, 1], "they have gone, and the abandoned lease counts as lost")

    def test_loss_is_counted(self) -> None:
        port, page = self.with_metrics()
        self.assertIsInstance(self.connect(port).ask("REDLOCK.ACQUIRE", self.name, "4000"), str)
        self.cluster.held_everywhere(self.name)
        self.expect(self.redlock("break", "--yes", "--now", self.name), 0)
        support.eventually(lambda: self.metrics(page).value("redlock_agent_locks_lost_total") == 1, "the loss is counted")

    def test_doctor_names_an_old_stored_lock_without_expiry(self) -> None:
        keys = store_long_lock(self.cluster.nodes, "lock:" + self.name)
        note = "redlock:holder:" + self.cluster.held_everywhere(self.name)
        for node in self.cluster.nodes:
            self.addCleanup(node.command, "DEL", note, *keys)
        for hours in (0, 2):
            since = int(time.time() * 1000) - hours * HOUR_MS
            for node in self.cluster.nodes:
                node.command("SET", note, f"holder1\n{since}\n0\nhost\n\nhas no end\n{b'me'.hex()}", "PX", HOUR_MS)
            self.assertIn("has no end", self.redlock(*support.PATIENT, "list").stdout)
            findings = self.redlock(*support.PATIENT, "doctor", "--json").stdout
            self.assertEqual(["old-locks" in findings, "lasting-keys" in findings], [hours > 0, False])

    def test_address_of_metrics_is_taken(self) -> None:
        taken = f"127.0.0.1:{self.cluster.nodes[0].port}"
        for more in ((), ("--optional-metrics", "127.0.0.1:0")):
            result = self.redlock("agent", "--listen", "127.0.0.1:0", "--metrics", taken, *more)
            self.assertNotEqual(result.returncode, 0)
            self.assertIn("--metrics", result.stderr)

    def test_optional_metrics_are_served_if_their_address_is_free(self) -> None:
        _, page = self.with_metrics("--optional-metrics")
        self.assertEqual(self.metrics(page).value("redlock_agent_clients"), 0)

    def test_many_refusals_make_few_lines_and_hide_no_loss(self) -> None:
        agent, port = self.agent()
        client, began = self.connect(port), time.monotonic()
        self.assertIsInstance(client.ask("REDLOCK.ACQUIRE", self.name, "25000"), str)
        for _ in range(500):
            self.assertIsInstance(client.ask("SADD", "n", "me"), Refusal)
        lines = self.log_of(agent)
        periods = 1 + int(time.monotonic() - began) // PERIOD
        self.assertIn(sum("ERR 'SADD'" in line for line in lines), range(LINES, LINES * periods + 1), lines)
        self.assertEqual(sum("lost" in line and f"'{self.name}'" in line for line in lines), 1, lines)

    def test_usual_answers_and_passwords_are_not_logged(self) -> None:
        agent, port = self.agent()
        client = self.connect(port)
        for arguments in (
            ("GET", "free"),
            ("EVALSHA", "0" * 40, "0"),
            ("AUTH", "secret"),
            ("HELLO", "3", "secret"),
            ("CLIENT", "X"),
        ):
            client.ask(*arguments)
        self.assertEqual(self.log_of(agent), [])


if __name__ == "__main__":
    support.main()
