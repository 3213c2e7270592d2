"""Nodes with names, and a name server that hangs, fails or changes its answers. The settings are the defaults.

This file starts itself anew in a network of its own, which has only the loopback interface."""

import functools
import json
import os
import shlex
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

from support import LIMIT, PATIENT, Node, ProgramTest, TimedProgramTest, environment, eventually, free_port, main

from shared.name_server import FAIL, HANG, NameServer
from shared.redis_cluster import wait_until
from shared.redis_server import RedisServer
from shared.timed import on_time, with_margin

UNSHARE = ["unshare", "--map-root-user", "--net", "--mount"]
INSIDE = "REDLOCK_TEST_IN_OWN_NETWORK"
HOME = "127.0.0.1"
RESOLVER_GIVES_UP = 10  # seconds


@functools.cache
def name_server() -> NameServer:
    if INSIDE not in os.environ:
        raise unittest.SkipTest("this user cannot make a network namespace")
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    server = NameServer(HOME)
    with tempfile.TemporaryDirectory() as directory:
        hosts = Path(directory, "hosts")
        hosts.write_text("127.0.0.1 localhost in-the-file\n", encoding="ascii")
        for place, file in {**server.settings(Path(directory), "locks.test"), "/etc/hosts": hosts}.items():
            subprocess.run(["mount", "--bind", str(file), place], check=True)
    return server


def setUpModule() -> None:
    # ThreadSanitizer would wait for a second if a program ends while a look-up hangs.
    os.environ["TSAN_OPTIONS"] = os.environ.get("TSAN_OPTIONS", "") + " atexit_sleep_ms=0"
    name_server()


class NamesTest(ProgramTest):
    def answer(self, *answers: str) -> None:
        """Sets the answers for the five nodes. Those that are left out are found."""
        for i, answer in enumerate([*answers, *[HOME] * 5][:5]):
            name_server().set(f"n{i}.locks.test", answer)

    def urls(self) -> list[str]:
        return [f"redis://n{i}.locks.test:{node.port}" for i, node in enumerate(self.cluster.nodes)]

    def named(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        return self.redlock("--nodes", ",".join(self.urls()), *arguments)

    def with_manager(self, program: str, *urls: str) -> None:
        argv = [os.environ["REDLOCK_TEST_IN_A_PROCESS"], program, *(urls or self.urls())]
        done = subprocess.run(argv, env=environment(), capture_output=True, text=True, timeout=4 * LIMIT, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)


class Names(NamesTest):
    def test_hosts_file_search_domain_and_ipv6(self) -> None:
        node = Node(self.directory, "--bind", HOME, "::1")
        self.addCleanup(node.kill)
        name_server().set("short.locks.test", HOME)
        name_server().set("six.locks.test", "::1")
        for host in ("in-the-file", "short", "six.locks.test"):
            with self.subTest(host):
                url = f"redis://{host}:{node.port}"
                self.expect(self.redlock("--nodes", url, "--no-guard", "run", "--wait", "30s", "n", "--", "true"), 0)
        self.assertNotIn("in-the-file.locks.test", name_server().asked)

    def test_a_name_that_hangs_is_asked_for_once_at_a_time(self) -> None:
        url = f"redis://stuck.locks.test:{self.cluster.nodes[0].port}"
        name_server().set("stuck.locks.test", HANG)
        waiter = self.start("--nodes", url, "--connect-timeout", "50ms", "run", "n", "--", "true")
        time.sleep(2)
        names = [(task / "comm").read_text() for task in Path(f"/proc/{waiter.pid}/task").iterdir()]
        self.assertLessEqual(names.count("redlock-lookup\n"), 1, names)

    def test_a_waiter_finds_nodes_whose_names_come_back(self) -> None:
        self.answer(HANG, HANG, FAIL, FAIL, "127.0.0.9")
        asked = name_server().asked.get("n4.locks.test", 0)
        waiter = self.start("--nodes", ",".join(self.urls()), "run", self.name, "--", "true")
        eventually(lambda: name_server().asked.get("n4.locks.test", 0) > asked + 4, "it asks again and again")
        self.assertIsNone(waiter.poll())
        self.answer(HOME, HANG, HOME, FAIL, HOME)
        self.assertEqual(waiter.wait(LIMIT), 0)

    @unittest.skipIf(os.environ["REDLOCK_TEST_SANITIZER"], "sanitizers report what the parent's threads had")
    def test_a_child_that_only_exits(self) -> None:
        self.answer(HANG)
        self.with_manager("child-exits")

    @unittest.skipIf(os.environ["REDLOCK_TEST_SANITIZER"], "sanitizers do not support threads after a fork")
    def test_workers_that_are_forked_during_look_ups(self) -> None:
        self.answer(HANG, HANG, *[f"{HOME} 127.0.0.3"] * 3)  # to sort addresses, glibc takes another lock
        self.with_manager("forks-early")

    def test_a_program_that_fills_the_pool_of_libuv(self) -> None:
        self.answer()
        self.with_manager("pool-is-full")


class StaleNames(NamesTest):
    """The nodes have one port and different addresses, like pods. A name may lead to the wrong one."""

    def setUp(self) -> None:
        super().setUp()
        self.port = free_port()
        self.pods = [self.pod(f"127.0.1.{i + 1}") for i in range(3)]
        self.answer(*(pod.host for pod in self.pods))
        self.expect(self.named("init", "--force", "--yes"), 0)

    def pod(self, host: str) -> Node:
        pod = Node(self.directory, "--protected-mode", "no", host=host, port=self.port)
        self.addCleanup(pod.kill)
        return pod

    def urls(self) -> list[str]:
        return [f"redis://n{i}.locks.test:{self.port}" for i in range(3)]

    def test_a_probe_needs_no_other_name(self) -> None:
        self.answer(self.pods[0].host, HANG, FAIL)
        self.expect(self.named("probe", f"n0.locks.test:{self.port}", "--wait", "30s"), 0)

    def test_a_probe_does_not_take_the_word_of_another_node(self) -> None:
        self.answer(self.pods[1].host, FAIL, self.pods[2].host)
        self.expect(self.named("probe", self.urls()[0], "--wait", "1s"), 69, "identifies itself as n1.locks.test")
        asked = name_server().asked["n0.locks.test"]
        waiter = self.start("--nodes", ",".join(self.urls()), "probe", self.urls()[0], "--wait", "50s")
        eventually(lambda: name_server().asked["n0.locks.test"] > asked + 2, "it asks for the name again")
        self.answer(*(pod.host for pod in self.pods))
        self.assertEqual(waiter.wait(LIMIT), 0)

    def test_a_probe_does_not_take_the_word_of_another_deployment_with_the_same_names(self) -> None:
        pods = [self.pod(f"127.0.1.{i}") for i in (4, 5, 6)]
        ours = [pod.host for pod in pods]
        self.answer(*ours)
        self.expect(self.named("init", "--force", "--yes"), 0)

        def reads() -> list[int]:
            return [pod.calls("mget") for pod in pods[1:]]

        before = reads()
        self.answer(HANG, *ours[1:])  # so that the other nodes answer first
        probe = self.start("--nodes", ",".join(self.urls()), *PATIENT, "probe", self.urls()[0])
        eventually(lambda: all(now > then for now, then in zip(reads(), before)), "the others are read")
        name_server().set("n0.locks.test", self.pods[0].host)
        self.assertIn("of another deployment", probe.communicate(timeout=LIMIT)[1])

    def test_a_local_probe_does_not_touch_a_server_elsewhere(self) -> None:
        here, there = "192.0.2.1", "192.0.2.2"  # both ends of a link that exists only in this test's network
        server = RedisServer(self.directory, "--protected-mode", "no", "--logfile", "/dev/null", host=there, port=self.port)
        script = f"read go; ip link set far up; ip address add {there}/24 dev far; exec " + shlex.join(server.server_line())
        far = subprocess.Popen(
            ["unshare", "--net", "sh", "-ec", "echo; " + script], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        )
        self.addCleanup(self.end, far)
        far.stdout.readline()
        if subprocess.run(["ip", "link", "add", "near", "type", "veth", "peer", "far", "netns", str(far.pid)]).returncode:
            self.skipTest("this kernel has no veth")
        subprocess.run(f"ip link set near up && ip address add {here}/24 dev near", shell=True, check=True)
        with far.stdin:
            print(file=far.stdin)
        wait_until(lambda: server.call("PING"), "the far server runs")
        self.answer(there, self.pods[1].host, self.pods[2].host)
        self.expect(self.named("probe", self.urls()[0], "--local", "--wait", "1s"), 69, "another machine")
        self.assertEqual(server.call("DBSIZE"), 0)
        self.pod(here)
        self.answer(here, self.pods[1].host, self.pods[2].host)
        self.expect(self.named("probe", self.urls()[0], "--local", "--wait", "1s"), 69, "settling")


class NamesTimed(TimedProgramTest, NamesTest):
    @with_margin(0.9)  # the connect timeout
    def test_two_names_that_hang_delay_nobody(self) -> None:
        self.answer(HANG, HANG)
        began = time.monotonic()
        ran = self.named("run", "--try", self.name, "--", "true")
        taken = self.named("--json", "acquire", "--ttl=10s", "--try", "other")
        self.with_manager("locks")
        took = time.monotonic() - began
        on_time((ran.returncode, taken.returncode) == (0, 0), ran.stderr + taken.stderr)
        on_time(took < 1.5, f"three programs took {took} s")
        self.assert_held("other", json.loads(taken.stdout)["token"])

    @with_margin(0.9)
    def test_status_blames_only_the_names_that_fail(self) -> None:
        self.answer(HANG, FAIL)
        began = time.monotonic()
        nodes = json.loads(self.named("--json", "status").stdout)["nodes"]
        on_time(time.monotonic() - began < RESOLVER_GIVES_UP / 2, "status waited for the name server", margin=3)
        on_time([node["state"] for node in nodes] == ["unreachable"] * 2 + ["ready"] * 3, str(nodes))
        self.assertIn("the DNS lookup of n0.locks.test timed out", str(nodes[0]))
        self.assertIn("cannot resolve n1.locks.test", str(nodes[1]))

    @with_margin(3)
    def test_nothing_waits_for_the_name_of_a_database(self) -> None:
        name_server().set("db.locks.test", HANG)
        for scheme in ("postgresql", "mariadb"):
            began = time.monotonic()
            result = self.redlock("--nodes", f"{scheme}://u@db.locks.test:1/d", "run", "--try", "--ttl", "1s", "n", "--", "true")
            self.assertIn(result.returncode, (64, 69), result.stderr)  # 64: built without this driver
            on_time(time.monotonic() - began < 0.6 * RESOLVER_GIVES_UP, f"{scheme} waited for the name server")


if __name__ == "__main__":
    if INSIDE not in os.environ and subprocess.run([*UNSHARE, "true"], check=False).returncode == 0:
        os.execvpe(UNSHARE[0], [*UNSHARE, sys.executable, *sys.argv], {**os.environ, INSIDE: "1"})
    main()
