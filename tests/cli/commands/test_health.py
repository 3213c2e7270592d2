"""--health of run, agent and exporter, the command `health`, and a first start without init."""

import contextlib
import json
import os
import signal
import socket
import subprocess
import threading
import time
from collections.abc import Iterator
from pathlib import Path

from health_support import NewNodesTest, becomes, get, label, restart_empty
from support import LIMIT, environment, eventually, free_port, main

JOB = ("--", "sh", "-c", "echo $$; exec sleep 300")
SERVICE = ("--listen", "127.0.0.1:0")


def connect(address: str) -> socket.socket:
    return socket.create_connection(("127.0.0.1", int(address.rpartition(":")[2])), timeout=LIMIT)


def sockets_of(pid: int | str) -> set[str]:
    return {os.readlink(path) for path in Path(f"/proc/{pid}/fd").iterdir() if int(path.name) > 2 and path.is_socket()}


class Run(NewNodesTest):
    max_ttl = "30s"

    def leader(self) -> tuple[subprocess.Popen[str], str]:
        process, address = self.serving("run", "--ttl", "30s", "job", *JOB)
        becomes(address, 200, "holds 'job'", path="/leader")
        return process, address

    def test_a_standby_is_ready_and_becomes_the_leader(self) -> None:
        self.init()
        leader, first = self.leader()
        _, second = self.serving("run", "job", *JOB)
        becomes(second, 200, "waiting for 'job'; 3 of 3 nodes vote")
        self.assertEqual([get(first)[0], get(second, "/leader")[0], get(second, "/alive")[0]], [200, 503, 200])
        leader.terminate()
        becomes(second, 200, "holds", path="/leader")

    def test_a_holder_is_ready_by_its_lease_and_a_standby_by_the_nodes(self) -> None:
        self.init()
        _, leader = self.leader()
        _, standby = self.serving("run", "job", *JOB)
        becomes(standby, 200, "3 of 3")
        restart_empty(self.nodes[0])
        seen = []
        eventually(lambda: seen.extend([get(leader), get(standby)]) or "2 of 3" in seen[-1][1], "the restart is noticed")
        self.assertEqual({status for status, _ in seen}, {200})
        self.nodes[1].pause()
        becomes(standby, 503, "1 of 3 nodes vote, 2 needed")
        self.assertEqual(get(leader), (200, "holds 'job'\n"))

    def test_a_leader_that_was_paused_beyond_its_lease_never_says_that_it_leads(self) -> None:
        self.init()
        leader, address = self.serving("run", "--ttl", "1s", "job", *JOB)
        becomes(address, 200, "holds", path="/leader")
        leader.send_signal(signal.SIGSTOP)
        self.assert_free("job")
        with connect(address) as caller, contextlib.suppress(ConnectionResetError):
            caller.sendall(b"GET /leader HTTP/1.0\r\n\r\n")
            leader.send_signal(signal.SIGCONT)
            self.assertNotIn(b" 200 ", caller.recv(1000))

    def test_the_command_and_the_warden_have_no_socket_of_it(self) -> None:
        self.init()
        leader, address = self.leader()
        self.assertEqual(sockets_of(leader.stdout.readline().strip()) & sockets_of(leader.pid), set())
        find_warden = ["pgrep", "--parent", str(leader.pid), "lease-warden"]
        eventually(lambda: subprocess.run(find_warden, capture_output=True, check=False).stdout, "the warden has started")
        leader.kill()
        leader.wait()
        self.assertRaises(ConnectionRefusedError, connect, address)

    def test_it_answers_before_the_nodes_do(self) -> None:
        for node in self.nodes:
            node.pause()
        _, address = self.serving("run", "--connect-timeout", "30s", "job", *JOB)
        self.assertEqual([get(address, path)[0] for path in ("/alive", "/ready", "/leader", "/")], [200, 503, 503, 404])

    def test_a_taken_port_asks_no_node(self) -> None:
        self.expect(self.redlock("run", "--health", label(self.nodes[0]), "job", "--", "true"), 70, "Address already in use")
        self.assertEqual(self.nodes[1].calls("mget"), 0)
        self.expect(self.redlock("run", "--health", "8080", "job", "--", "true"), 64, "--health: ", "'8080'")

    def test_slow_and_wrong_callers_keep_nobody_out(self) -> None:
        self.init()
        leader, address = self.leader()
        before = len(os.listdir(f"/proc/{leader.pid}/fd"))
        for _ in range(200):
            caller = connect(address)
            self.addCleanup(caller.close)
            caller.sendall(b"GET /rea")
        self.assertEqual(get(address)[0], 200)
        self.assertLess(len(os.listdir(f"/proc/{leader.pid}/fd")), before + 80)
        for pieces, status in (
            ([b"GET /ready?x HT", b"TP/1.1\n", b"\n"], 200),
            ([b"HEAD /leader HTTP/1.1\r\n\r\n"], 200),
            ([b"POST /ready HTTP/1.1\r\n\r\n"], 405),
            ([b"\0\xff\n\n"], 400),
            ([b"x" * 8192], 431),
        ):
            with self.subTest(status=status), connect(address) as caller:
                for piece in pieces:
                    caller.sendall(piece)
                    time.sleep(0.01)
                answer = caller.makefile("rb").read()
                self.assertTrue(answer.startswith(b"HTTP/1.1 %d " % status), answer)
                self.assertEqual(answer.endswith(b"\r\n\r\n"), pieces[0].startswith(b"HEAD"))

    def test_the_log_in_json_still_has_the_events_of_the_lock(self) -> None:
        self.init()
        result = self.redlock("-vv", "--log-format", "json", "run", "--health", "127.0.0.1:0", "job", "--", "true")
        self.assertEqual(self.expect(result, 0).stderr.count('"event":"acquired"'), 1, result.stderr)


class Services(NewNodesTest):
    max_ttl = "30s"  # the default

    def follows_the_majority(self, *arguments: str) -> None:
        self.needs(arguments[0])
        self.init()
        self.nodes[2].kill()
        service, address = self.serving(*arguments, *SERVICE)
        becomes(address, 200, "2 of 3 nodes vote")
        began, reads = time.monotonic(), self.nodes[0].calls("mget")
        for _ in range(100):
            get(address)
        self.assertLess(self.nodes[0].calls("mget") - reads, 3 + 2 * (time.monotonic() - began))
        self.nodes[1].kill()
        becomes(address, 503, "1 of 3 nodes vote, 2 needed")
        self.assertEqual([get(address, "/alive")[0], get(address, "/leader")[0]], [200, 404])
        self.expect(self.redlock(arguments[0], *SERVICE, "--health", address), 70, address, "--health")
        service.terminate()
        self.assertEqual(service.wait(LIMIT), 0)

    def test_agent(self) -> None:
        self.follows_the_majority("agent")

    def test_exporter_as_a_user_who_only_reads(self) -> None:
        self.add_documented_users()
        self.follows_the_majority("exporter", "--nodes", self.cluster.urls("doctor:choose-another@"))


class FirstStart(NewNodesTest):
    def test_run_waits_and_says_so_once(self) -> None:
        result = self.redlock("--max-ttl", "4s", "run", "job", "--", "echo", "in")
        self.assertEqual(self.expect(result, 0, "dev=true").stdout, "in\n")
        self.assertNotIn("127.0.0.1:", result.stderr)

    def test_the_agent_waits_and_says_so_once(self) -> None:
        self.needs("agent")
        agent, address = self.serving("agent", *SERVICE)
        becomes(address, 200)
        agent.terminate()
        lines = agent.stderr.read().splitlines()
        self.assertEqual(len(lines), 2, lines)
        self.assertRegex(lines[1], r"settling.* [12]s\b")


class Asking(NewNodesTest):
    count = 1

    def ask(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        return self.redlock("health", *arguments, env=environment(REDLOCK_CONFIG="/nonexistent"))

    @contextlib.contextmanager
    def server_that_says(self, answer: bytes) -> Iterator[str]:
        with socket.create_server(("127.0.0.1", 0)) as server:

            def serve() -> None:
                with server.accept()[0] as caller:
                    caller.recv(1000)
                    caller.sendall(answer)

            threading.Thread(target=serve, daemon=True).start()
            yield f"127.0.0.1:{server.getsockname()[1]}"

    def test_the_exit_code_follows_the_answer(self) -> None:
        _, address = self.serving("probe", label(self.nodes[0]))
        becomes(address, 503, "--single")
        self.expect(self.ask(address), 69, f"{address}/ready: {label(self.nodes[0])} does not vote")
        self.expect(self.ask(address + "/leader"), 69, "status 404")
        self.assertEqual(self.expect(self.ask(address + "/alive"), 0).stdout, "alive\n")
        self.init()
        becomes(address, 200)
        self.assertEqual(self.expect(self.ask("-q", "http://" + address.replace("127.0.0.1", "localhost")), 0).stdout, "")
        self.assertEqual(
            json.loads(self.expect(self.ask("--json", address + "/alive"), 0).stdout),
            {"healthy": True, "status": 200, "text": "alive"},
        )

    def test_ipv6(self) -> None:
        try:
            socket.create_server(("::1", 0), family=socket.AF_INET6).close()
        except OSError:
            self.skipTest("this machine has no IPv6")
        self.expect(self.ask(self.serving("probe", label(self.nodes[0]), at="[::1]:0")[1] + "/alive"), 0)

    def test_other_answers_get_one_line(self) -> None:
        self.expect(self.ask(f"127.0.0.1:{free_port()}"), 69, "Connection refused")
        with self.server_that_says(b"-ERR unknown command\r\n") as address:
            self.expect(self.ask(address), 69, "not HTTP")
        with self.server_that_says(b"HTTP/1.1 503 No\r\n\r\n\x1b[2Jone\ntwo\n") as address:
            self.assertNotIn("\x1b", self.expect(self.ask(address), 69, "one").stderr)
        for wrong in ("8080", ":8080", "127.0.0.1", "127.0.0.1:0", "127.0.0.1:1/a b", "https://127.0.0.1:1"):
            self.expect(self.ask(wrong), 64, "invalid address")


if __name__ == "__main__":
    main()
