"""exporter: what Prometheus gets, also if nodes are down or silent, and how the CLI starts and ends."""

import concurrent.futures
import re
import signal
import socket
import subprocess
import time
import unittest
import urllib.request
from collections.abc import Callable
from typing import Any

from long_locks import store_long_lock
from server_features import full_access
from support import LIMIT, Node, ProgramTest, eventually, free_port, main

from shared.metrics import Metrics, read_metrics

PREFIX = "redlock_deployment_"


class Exporter(ProgramTest):
    count = 3

    def setUp(self) -> None:
        super().setUp()
        for node in self.cluster.nodes:
            self.addCleanup(node.resume)

    def serve(self, *arguments: str, **options: Any) -> tuple[subprocess.Popen[str], str]:
        """Starts the exporter. Returns the process and the address in the line that it prints."""
        process = self.start("exporter", "--listen", "127.0.0.1:0", *arguments, **options)
        line = process.stderr.readline()
        found = re.fullmatch(r"redlock: metrics are at (http://127\.0\.0\.1:[1-9][0-9]*/metrics)\n", line)
        self.assertTrue(found, line)
        return process, found[1]

    @staticmethod
    def scrape(url: str) -> Metrics:
        """Prometheus gives up after 10 s, and so does this."""
        with urllib.request.urlopen(url, timeout=10) as answer:
            return read_metrics(answer.read().decode())

    def eventually(self, url: str, condition: Callable[[Metrics], bool], what: str) -> Metrics:
        """Scrapes until the condition is true. The exporter may answer with older values for some seconds."""
        def look() -> Metrics | None:
            metrics = self.scrape(url)
            if condition(metrics):
                return metrics
            time.sleep(0.2)
            return None
        return eventually(look, what)

    def test_connections_that_send_nothing_do_not_block_a_scrape(self) -> None:
        _, url = self.serve()
        for _ in range(40):
            self.enterContext(socket.create_connection(("127.0.0.1", int(url.split(":")[2].split("/")[0]))))
        self.assertTrue(self.scrape(url))

    def test_it_says_when_its_user_may_not_search(self) -> None:
        for node in self.cluster.nodes:
            node.command("ACL", "SETUSER", "app", "on", ">pw", *full_access(), "-scan")
        process, url = self.serve(env=self.env(REDLOCK_NODES=self.cluster.urls("app:pw@")))
        self.scrape(url)
        self.assertRegex(process.stderr.readline(), r"metrics.*\+scan.*--user")

    def test_it_logs_in_with_a_password_command(self) -> None:
        for node in self.cluster.nodes:
            node.command("ACL", "SETUSER", "watcher", "on", ">pw", *full_access())
        _, url = self.serve("--user", "watcher", "--password-command", f"echo x >>{self.path('calls')}; echo pw")
        self.eventually(url, lambda m: m.value(PREFIX + "scan_complete") == 1, "all nodes are read")
        self.assertEqual(self.content(self.path("calls")), "x\n" * self.count)

    def test_locks_by_kind(self) -> None:
        for name in ("order:1", "order:2", "nightly-report"):
            self.take(name, "30s")
        self.cluster.nodes[0].command("SET", "lock:broken:1", "x")
        self.cluster.nodes[1].command("SET", "lock:broken:1", "x")
        self.addCleanup(lambda: [node.command("DEL", "lock:broken:1") for node in self.cluster.nodes])
        _, url = self.serve()
        metrics = self.eventually(url, lambda m: m.value(PREFIX + "scan_complete") == 1, "all nodes are read")
        self.assertEqual(metrics.value(PREFIX + "locks_held", kind="order"), 2)
        self.assertEqual(metrics.value(PREFIX + "locks_held", kind="nightly-report"), 1)
        self.assertEqual(metrics.value(PREFIX + "clients_waiting", kind="order"), 0)
        self.assertEqual(metrics.value(PREFIX + "lock_faults", kind="order"), 0)
        self.assertEqual(metrics.value(PREFIX + "lock_faults", kind="broken"), 1)
        self.assertEqual(metrics.value(PREFIX + "ready"), 1)
        self.assertEqual((metrics.value(PREFIX + "nodes_voting"), metrics.value(PREFIX + "quorum")), (3, 2))

    def test_age_and_waiting_clients(self) -> None:
        holder = self.start("run", "--ttl", "6s", "import:17", "--", "sleep", "600")
        eventually(lambda: self.cluster.holder("import:17"), "the holder has started")
        waiter = self.start("run", "import:17", "--", "true")
        _, url = self.serve()
        self.eventually(url, lambda m: m.value(PREFIX + "clients_waiting", kind="import") == 1
                        and (m.value(PREFIX + "oldest_lock_seconds", kind="import") or 0) > 0, "age and waiting client are shown")
        self.end(waiter)
        self.end(holder)
        self.eventually(url, lambda m: m.value(PREFIX + "locks_held", kind="import") == 0, "the kind stays, without locks")

    def states(self, metrics: Metrics, node: Node) -> list[str]:
        name = f"127.0.0.1:{node.port}"
        samples = [s for s in metrics.samples if s.name == PREFIX + "node_state" and s.labels["node"] == name]
        self.assertLessEqual({"ready", "unreachable", "not listed"}, {s.labels["state"] for s in samples})
        return [s.labels["state"] for s in samples if s.value == 1]

    def test_a_silent_node(self) -> None:
        """The scrape has the same limit as Prometheus, so it fails if it waits too long."""
        process, url = self.serve()
        silent = self.cluster.nodes[2]
        silent.pause()
        metrics = self.eventually(url, lambda m: self.states(m, silent) == ["unreachable"], "the node is shown as unreachable")
        self.assertEqual(self.states(metrics, self.cluster.nodes[0]), ["ready"])
        self.assertEqual((metrics.value(PREFIX + "ready"), metrics.value(PREFIX + "nodes_voting")), (1, 2))
        self.cluster.nodes[1].pause()
        self.eventually(url, lambda m: m.value(PREFIX + "ready") == 0 and m.value(PREFIX + "scan_complete") == 0,
                        "the majority is gone")
        process.terminate()
        self.assertEqual(process.wait(LIMIT), 0)
        self.assertEqual(process.stderr.read(), "")  # Prometheus has the alerts; a line for each scrape would fill the log

    def test_many_scrapes_are_one_look(self) -> None:
        def connections() -> int:
            info = self.cluster.nodes[0].command("INFO", "stats")
            return int(re.search(r"total_connections_received:([0-9]+)", info)[1])
        _, url = self.serve()
        before = connections()
        self.scrape(url)
        for_one_look = connections() - before
        self.assertGreater(for_one_look, 0)
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            answers = list(pool.map(self.scrape, [url] * 64))
        # A machine that stalls may need a second look, or a third.
        self.assertLess(connections() - before, 16 * for_one_look)
        self.assertEqual({answer.value(PREFIX + "quorum") for answer in answers}, {2})

    def test_many_locks_are_read_less_often_than_the_state_of_the_nodes(self) -> None:
        self.store_locks(3000)
        silent, other = self.cluster.nodes[:2]
        silent.pause()  # so the first reading takes 5 s, and the next one is due after 50 s
        self.addCleanup(silent.resume)
        _, url = self.serve("--connect-timeout", "5s")
        self.eventually(url, lambda m: m.value(PREFIX + "locks_held", kind="many") == 3000, "all locks are counted")
        before = other.calls("type")
        silent.resume()
        metrics = self.eventually(url, lambda m: self.states(m, silent) == ["ready"], "the silent node votes again")
        self.assertEqual(metrics.value(PREFIX + "locks_held", kind="many"), 3000)
        self.assertEqual(other.calls("type"), before)
        self.assertGreater(metrics.value(PREFIX + "scan_age_seconds"), 3)  # the nodes are asked every 4 s at most

    def test_a_count_without_answers_is_soon_repeated(self) -> None:
        self.store_locks(3000)
        for node in self.cluster.nodes[:2]:
            node.pause()
        _, url = self.serve("--connect-timeout", "2s")
        # That count takes 10 s. Ten times as long is more than the test waits.
        self.eventually(url, lambda m: (m.value(PREFIX + "scan_seconds") or 0) > 0, "the first count has ended")
        for node in self.cluster.nodes:
            node.resume()
        self.eventually(url, lambda m: m.value(PREFIX + "locks_held", kind="many") == 3000, "all locks are counted")

    def test_signals_end_it(self) -> None:
        for number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
            with self.subTest(signal=number):
                process, url = self.serve()
                self.scrape(url)
                process.send_signal(number)
                _, said = process.communicate(timeout=LIMIT)
                self.assertEqual((process.returncode, said), (0, ""), said)

    def test_ipv6(self) -> None:
        try:
            socket.create_server(("::1", 0), family=socket.AF_INET6).close()
        except OSError:
            raise unittest.SkipTest("this machine has no IPv6") from None
        port = free_port()
        process = self.start("exporter", "--listen", f"[::1]:{port}")
        line = process.stderr.readline()
        self.assertIn(f" http://[::1]:{port}/metrics\n", line)
        self.assertEqual(self.scrape(f"http://[::1]:{port}/metrics").value(PREFIX + "quorum"), 2)

    def test_stored_long_locks_are_counted(self) -> None:
        _, url = self.serve()
        self.assertEqual(self.scrape(url).value(PREFIX + "long_locks"), 0)
        node = self.cluster.nodes[-1]
        self.addCleanup(node.command, "DEL", *store_long_lock([node], "lock:report"))
        self.eventually(url, lambda metrics: metrics.value(PREFIX + "long_locks") == 1, "the long lock is counted")

    def test_a_nearly_full_node_shows_here_and_in_doctor(self) -> None:
        node = self.cluster.nodes[-1]
        self.addCleanup(node.command, "DEL", "ballast")
        self.addCleanup(node.command, "CONFIG", "SET", "maxmemory", "0")
        node.command("SETRANGE", "ballast", "30000000", "x")
        used = int(node.command("INFO", "memory").split()[2].split(":")[1])
        for ratio, warns in ((0.75, False), (0.85, True)):
            node.command("CONFIG", "SET", "maxmemory", str(int(used / ratio)))
            self.assertEqual("low-memory" in self.redlock("--json", "doctor").stdout, warns)
        usage = self.scrape(self.serve()[1]).value(PREFIX + "node_memory_usage_ratio", node=f"127.0.0.1:{node.port}")
        self.assertAlmostEqual(usage, 0.85, delta=0.03)

    def test_a_taken_port(self) -> None:
        with socket.create_server(("127.0.0.1", 0)) as other:
            address = f"127.0.0.1:{other.getsockname()[1]}"
            self.expect(self.redlock("exporter", "--listen", address), 70, f"cannot listen on {address}: Address already in use")

    def test_a_wrong_address(self) -> None:
        for wrong in ("", "here", "localhost:0", "127.0.0.1", "127.0.0.1:", "127.0.0.1:x", "127.0.0.1:65536", "::1:0", "[::1]",
                      "[127.0.0.1]:0"):
            with self.subTest(address=wrong):
                self.expect(self.redlock("exporter", "--listen", wrong), 64, "--listen: ")


if __name__ == "__main__":
    main()
