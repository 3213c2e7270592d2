"""redlock replace: one node is exchanged for another while locks are held and taken."""

import json
import pathlib
import re
import signal
import subprocess
import tempfile

from support import LIMIT, PATIENT, PROGRAM, Cluster, MessageTest, Node, end_with_us, environment, eventually, main

MAX_TTL = ("--max-ttl", "5s")
# Two processes inside at once would both make the directory.
SECTION = 'mkdir "$0/inside" || echo overlap >> "$0/faults"; sleep 0.01; rmdir "$0/inside"; echo . >> "$0/sections"'
LOOP = f"while [ ! -e \"$0/end\" ]; do {PROGRAM} \"$@\" || echo \"exit $?\" >> \"$0/faults\"; done"


class Replace(MessageTest):
    cluster: Cluster
    spares: list[Node]

    def setUp(self) -> None:
        self.cluster = Cluster(5)
        self.addCleanup(self.cluster.close)
        self.spares = [Node(self.cluster.directory) for _ in range(2)]
        for spare in self.spares:
            self.addCleanup(spare.kill)
        self.old = self.cluster.nodes
        self.new = [*self.old[:3], *self.spares]
        self.assertEqual(self.redlock(self.old, "init", "--force", "--yes").returncode, 0)

    def command(self, nodes: list[Node], *arguments: str) -> list[str]:
        return [PROGRAM, "--nodes", ",".join(node.url() for node in nodes), *MAX_TTL, *PATIENT, *arguments]

    def redlock(self, nodes: list[Node], *arguments: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(self.command(nodes, *arguments), env=environment(), stdin=subprocess.DEVNULL, capture_output=True,
                              text=True, timeout=LIMIT, check=False)

    def start(self, argv: list[str]) -> subprocess.Popen[str]:
        process = subprocess.Popen(argv, env=environment(), stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                   stderr=subprocess.PIPE, text=True, preexec_fn=end_with_us)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return process

    def status(self, nodes: list[Node]) -> dict[str, object]:
        status: dict[str, object] = json.loads(self.redlock(nodes, "--json", "status").stdout)
        return status

    def test_two_nodes_while_twenty_processes_lock(self) -> None:
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        holders = [self.start(self.command(nodes, "run", f"held:{i}", "--", "sh", "-c", "echo on; read line"))
                   for i, nodes in enumerate([self.old, self.new])]
        for holder in holders:
            assert holder.stdout is not None
            self.assertEqual(holder.stdout.readline(), "on\n")
        workers = []
        for i in range(20):
            arguments = self.command(self.new if i % 2 else self.old, "run", "section", "--", "sh", "-c", SECTION, str(directory))
            workers.append(self.start(["sh", "-c", LOOP, str(directory), *arguments[1:]]))
        sections = directory / "sections"
        for old, new in zip(self.old[3:], self.spares):
            before = eventually(lambda: sections.exists() and sections.stat().st_size, "a section")
            replaced = self.redlock(self.old, "--json", "replace", old.url(), new.url())
            self.assertEqual(replaced.returncode, 0, replaced.stderr)
            self.assertIn(f"127.0.0.1:{new.port}", json.loads(replaced.stdout)["nodes"])
            self.assertGreater(sections.stat().st_size, before, "nobody had the lock meanwhile")
            old.kill()  # "switch it off"
        last = sections.stat().st_size
        eventually(lambda: sections.stat().st_size > last + 40, "sections with the new nodes")
        (directory / "end").touch()
        for worker in workers:
            self.assertEqual(worker.wait(LIMIT), 0)
        faults = directory / "faults"
        self.assertFalse(faults.exists(), faults.exists() and faults.read_text())
        for holder in holders:
            self.assertIsNone(holder.poll(), "it lost its lock")
            holder.communicate("\n", LIMIT)
            self.assertEqual(holder.returncode, 0)
        self.assertIn("5 of 5 nodes vote", self.redlock(self.new, "status").stdout)
        self.assertEqual(self.status(self.old)["voting"], 3)

    def test_an_interrupted_replacement_goes_on(self) -> None:
        self.assertEqual(self.redlock(self.old, "run", "x", "--", "true").returncode, 0)
        arguments = ("replace", self.old[4].url(), self.spares[0].url())
        first = self.start(self.command(self.old, *arguments))
        assert first.stderr is not None
        waiting = re.compile(rf":{self.old[4].port}\b.* [\d.]+m?s\b")  # only this step names a duration
        self.assertTrue(any(map(waiting.search, iter(first.stderr.readline, ""))))
        first.send_signal(signal.SIGTERM)
        self.assertEqual(first.wait(LIMIT), 128 + signal.SIGTERM)
        self.assert_mentions(first.stderr.read(), "interrupted", "same command")
        status = self.status(self.old)
        names = [f"127.0.0.1:{node.port}" for node in (self.old[4], self.spares[0])]
        self.assertEqual([status["leaving"], status["joining"], status["voting"]], [*names, 4])
        self.assertIn(f"redlock replace {names[0]} {names[1]}", self.redlock(self.old, "doctor").stdout)
        undone = self.redlock(self.old, "replace", *reversed(names))
        self.assertEqual(undone.returncode, 64)
        self.assertRegex(undone.stderr, f"'{names[0]}'.*'{names[1]}'")
        self.assertEqual(self.redlock(self.old, *arguments).returncode, 0)
        self.assertIsNone(self.status(self.old)["leaving"])
        never = self.redlock(self.old, "replace", self.spares[1].url(), self.spares[0].url())
        self.assertEqual(never.returncode, 64, "two typing errors in one command")
        self.assert_mentions(never.stderr, f"'127.0.0.1:{self.spares[1].port}'", "voting node")
        self.old[4].kill()
        again = self.redlock(self.old, *arguments)
        self.assertEqual(again.returncode, 0)
        self.assert_mentions(again.stdout, names[1], "already")
        doctor = self.redlock(self.old, "doctor")
        self.assertRegex(doctor.stdout, f"not-listed +{names[0]}\n .*unreachable")

    def test_one_after_the_other_with_the_first_settings(self) -> None:
        """One node comes back. All have a password, which the commands name only where it is another one."""
        for node in [*self.old, self.spares[0]]:
            node.command("CONFIG", "SET", "requirepass", "p@ s%")
        nodes = [node.url().replace("redis://", "redis://:p%40%20s%25@") for node in self.old]
        settings = [PROGRAM, "--nodes", ",".join(nodes), *MAX_TTL, *PATIENT]
        self.spares[1].command("CONFIG", "SET", "requirepass", "other")
        steps = [(self.old[4], "", self.spares[0]), (self.old[3], "", self.old[4]), (self.old[2], ":other@", self.spares[1])]
        for old, login, new in steps:
            arguments = [*settings, "--json", "replace", f"127.0.0.1:{old.port}", f"{login}127.0.0.1:{new.port}"]
            replaced = subprocess.run(arguments, env=environment(), capture_output=True, text=True, timeout=LIMIT, check=False)
            self.assertEqual(replaced.returncode, 0, replaced.stderr)
        now = [self.old[0], self.old[1], self.spares[1], self.old[4], self.spares[0]]
        self.assertEqual(json.loads(replaced.stdout)["nodes"], [f"127.0.0.1:{node.port}" for node in now])

    def test_other_nodes_after_reconfigure_while_a_client_lives(self) -> None:
        client = self.start(self.command(self.old, "run", "x", "--", "sh", "-c", "echo on; read line"))
        assert client.stdout is not None
        self.assertEqual(client.stdout.readline(), "on\n")
        others = [*self.old[:3], *self.spares]
        self.assertEqual(self.redlock(others, "init", "--reconfigure", "--yes").returncode, 0)
        self.assertEqual(self.redlock(others, "run", "--wait", "30s", "x", "--", "true").returncode, 0)
        self.assertEqual(self.status(others)["voting"], 5)

    def test_a_node_that_refuses_to_write_and_then_dies(self) -> None:
        old, new = self.old[4], self.spares[0]
        arguments = ("replace", old.url(), new.url())
        new.command("CONFIG", "SET", "maxmemory", "1")
        refused = self.redlock(self.old, *arguments)
        self.assertEqual(refused.returncode, 64)
        self.assertRegex(refused.stderr, f"127.0.0.1:{new.port}: .*OOM")
        self.assertIsNone(self.status(self.old)["leaving"])
        new.command("CONFIG", "SET", "maxmemory", "0")
        old.command("CONFIG", "SET", "maxmemory", "1")
        refused = self.redlock(self.old, *arguments, "--old-is-off")
        self.assertEqual(refused.returncode, 64)
        self.assert_mentions(refused.stderr, f"127.0.0.1:{old.port}: ", "OOM", "--old-is-off")
        old.kill()
        self.assert_mentions(self.redlock(self.old, *arguments).stderr, f"127.0.0.1:{old.port}: ", "unreachable", "--old-is-off")
        self.assertEqual(self.redlock(self.old, *arguments, "--old-is-off").returncode, 0)
        self.assertEqual(self.status([*self.old[:4], new])["voting"], 5)

    def test_an_unreachable_node_gets_the_grace(self) -> None:
        """It may have had replicas."""
        self.old[4].kill()
        arguments = ("--guard-grace", "40s", "replace", "--old-is-off", self.old[4].url(), self.spares[0].url())
        lines = self.start(self.command(self.old, *arguments)).stderr
        assert lines is not None
        waiting = re.compile(r" ([\d.]+)s\b")  # only this step names a duration
        self.assertGreater(next(float(match[1]) for match in map(waiting.search, lines) if match), 10)

    def test_another_node_refuses_to_write_meanwhile(self) -> None:
        self.old[2].command("CONFIG", "SET", "min-replicas-to-write", "1")
        replaced = self.redlock(self.old, "replace", self.old[4].url(), self.spares[0].url())
        self.assertEqual(replaced.returncode, 0, replaced.stderr)

    def test_nodes_without_a_list(self) -> None:
        """As after an upgrade: no client has stored the list yet."""
        for node in self.old:
            node.command("DEL", "redlock:voters")
        wrong = self.redlock(self.old, "replace", self.spares[1].url(), self.spares[0].url())
        self.assert_mentions(wrong.stderr, "OLD", "NEW", "configured")
        self.assertEqual(self.redlock(self.old, "replace", self.old[4].url(), self.spares[0].url()).returncode, 0)

    def test_a_server_that_is_not_listed_does_not_vote(self) -> None:
        self.assertEqual(self.redlock(self.old, "run", "x", "--", "true").returncode, 0)
        wrong = [*self.old[:4], self.spares[0]]
        self.assertEqual(self.redlock(wrong, "run", "x", "--", "true").returncode, 0, "four nodes are enough")
        status = self.redlock(wrong, "status")
        self.assertRegex(status.stdout, f"127.0.0.1:{self.spares[0].port} +not listed")
        self.assertIn(f"127.0.0.1:{self.old[4].port}", status.stdout, "the stored list is shown")
        others = [*self.old[:2], *self.spares, Node(self.cluster.directory)]
        self.addCleanup(others[4].kill)
        refused = self.redlock(others, "run", "x", "--", "true")
        self.assertEqual(refused.returncode, 64, refused.stderr)
        stored, configured = (", ".join(f"127.0.0.1:{node.port}" for node in nodes) for nodes in (self.old, others))
        self.assertRegex(refused.stderr, f"{stored}.*client.*{configured}")

    def test_a_node_of_another_deployment_is_not_taken(self) -> None:
        self.assertEqual(self.redlock(self.spares, "init", "--force", "--yes").returncode, 0)
        before = self.spares[0].command("GET", "redlock:guard")
        refused = self.redlock(self.old, "replace", self.old[4].url(), self.spares[0].url())
        self.assertEqual(refused.returncode, 64)
        self.assert_mentions(refused.stderr, f"127.0.0.1:{self.spares[0].port}: ", "another deployment")
        self.assertEqual(self.spares[0].command("GET", "redlock:guard"), before)

    def test_mistakes(self) -> None:
        for arguments, said in [((self.old[4].url(),), "NEW is missing"),
                            ((self.old[4].url(), self.old[4].url()), "same node"),
                            ((self.old[4].url(), "nonsense://x"), "NEW: "),
                            ((self.old[4].url(), self.old[3].url().replace("127.0.0.1", "localhost")), "same server"),
                            ((self.old[4].url(), f"{self.old[0].url()},{self.old[1].url()}"), "single node")]:
            result = self.redlock(self.old, "replace", *arguments)
            self.assertEqual(result.returncode, 64, result.stderr)
            self.assertIn(said, result.stderr)


if __name__ == "__main__":
    main()
