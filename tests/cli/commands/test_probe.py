"""probe: it succeeds when its node votes, and never marks a node wrongly."""

import json
import os
import signal
import subprocess
import time
from pathlib import Path

from health_support import NewNodesTest, becomes, get, label, restart_empty
from support import LIMIT, PROGRAM, Cluster, eventually, free_port, main

from shared import manual
from shared.timed import TimedTest, on_time, with_margin


class Probe(NewNodesTest):
    def keys(self) -> list[list[str]]:
        return [sorted(node.command("KEYS", "*")) for node in self.nodes]

    def test_a_new_node_settles_and_the_others_stay_as_they_are(self) -> None:
        first = self.redlock("--max-ttl", "30s", "--json", "probe", label(self.nodes[0]))
        self.assertRegex(self.expect(first, 69, "is settling").stderr, r"will vote in (31|30|2\d)s\n")
        found = json.loads(first.stdout)
        self.assertEqual((found["node"], found["votes"], found["state"]), (label(self.nodes[0]), False, "settling"))
        self.assertGreater(found["votes_in_ms"], 20_000)
        self.assertEqual(self.keys()[1:], [[], []])
        self.expect(self.redlock("--max-ttl", "30s", "probe", self.nodes[0].url(), "--wait", "300ms"), 69, "is settling")

    def test_it_waits_as_the_documented_user_until_clients_get_the_vote(self) -> None:
        self.add_documented_users()
        env = self.env(REDLOCK_NODES=self.cluster.urls("locker:choose-a-password@"))
        for probe in [self.start("probe", label(node), "--wait", "50s", env=env) for node in self.nodes[:2]]:
            self.assertRegex(probe.communicate(timeout=LIMIT)[0], r"\A127.0.0.1:\d+ votes\n\Z")
            self.assertEqual(probe.returncode, 0)
        self.expect(self.redlock("acquire", "--ttl=1s", "--try", "n", env=env), 0)

    def test_a_user_who_cannot_mark_is_told_so(self) -> None:
        self.add_documented_users()
        env = self.env(REDLOCK_NODES=self.cluster.urls("doctor:choose-another@"))
        self.expect(self.redlock("probe", label(self.nodes[0]), env=env), 69, "write", "permissions")
        env = self.env(REDLOCK_NODES=self.cluster.urls("doctor:wrong@"))
        self.expect(self.redlock("probe", label(self.nodes[0]), env=env), 69, "authentication")

    def test_a_restarted_node_gets_its_copy_of_the_list_back(self) -> None:
        self.init()
        restart_empty(self.nodes[0])
        self.expect(self.redlock("probe", label(self.nodes[0]), "--wait", "50s"), 0)
        self.assertEqual(self.keys()[0], ["redlock:guard", "redlock:voters"])

    def test_other_settings_mark_nothing(self) -> None:
        self.init()
        restart_empty(self.nodes[0])
        two = ",".join(node.url() for node in self.nodes[:2])
        for wrong in (["--max-ttl", "2s"], ["--deployment", "typo"], ["-q", "--nodes", two]):
            with self.subTest(wrong):
                self.expect(self.redlock(*wrong, "probe", label(self.nodes[0])), 69, "has different settings")
                self.expect(self.redlock(*wrong, "probe", label(self.nodes[1])), 69, "initialized with 3 nodes")
                self.assertEqual(self.keys()[0], [])

    def test_an_empty_node_is_not_marked_before_slow_nodes_have_answered(self) -> None:
        self.init()
        restart_empty(self.nodes[0])
        for node in self.nodes[1:]:
            node.pause()
        probe = self.start("--connect-timeout", "30s", "--max-ttl", "2s", "probe", label(self.nodes[0]))
        eventually(lambda: self.nodes[0].calls("mget") >= 2, "the probe has read its node")
        time.sleep(0.3)
        self.nodes[1].resume()
        self.nodes[2].resume()
        self.assertIn("has different settings", probe.communicate(timeout=LIMIT)[1])
        self.assertEqual(self.keys()[0], [])

    def test_a_server_that_is_not_on_the_list_is_not_marked(self) -> None:
        self.init()
        spare = Cluster(1)
        self.addCleanup(spare.close)
        urls = ",".join(node.url() for node in [*self.nodes[:2], *spare.nodes])
        self.expect(self.redlock("--nodes", urls, "probe", spare.urls()), 69, "not listed", label(self.nodes[2]))
        self.assertEqual(spare.nodes[0].command("KEYS", "*"), [])

    def test_a_list_of_one_marks_a_node_only_with_single(self) -> None:
        alone = ["--nodes", self.nodes[0].url(), "probe", label(self.nodes[0]), "--wait", "50s"]
        self.expect(self.redlock(*alone), 64, "list all nodes, or pass --single")
        self.assertEqual(self.keys()[0], [])
        self.expect(self.redlock(*alone, "--single"), 0)
        self.expect(self.redlock(*alone), 0)

    def test_nodes_that_cannot_vote_say_why(self) -> None:
        self.init()
        self.nodes[0].command("CONFIG", "SET", "maxmemory-policy", "allkeys-lru")
        self.nodes[0].command("CONFIG", "SET", "maxmemory", "1gb")
        self.nodes[1].command("REPLICAOF", "127.0.0.1", free_port())
        self.nodes[2].kill()
        for node, why in zip(self.nodes, ("noeviction", "replica", "refused")):
            self.expect(self.redlock("probe", label(node)), 69, why)

    def test_mistakes_on_the_command_line(self) -> None:
        node = label(self.nodes[0])
        self.expect(self.redlock("probe"), 64, "NODE is missing")
        self.expect(self.redlock("probe", "127.0.0.1:1"), 64, "'127.0.0.1:1'", node)
        self.assertNotIn("s3cret", self.expect(self.redlock("probe", "redis://:s3cret@127.0.0.1:1"), 64, node).stderr)
        self.expect(self.redlock("probe", node, "--wait", "1s", "--health", "127.0.0.1:0"), 64, "--wait", "--health")
        self.assertEqual(self.keys(), [[], [], []])

    def test_a_signal_ends_the_wait(self) -> None:
        probe = self.start("--max-ttl", "50s", "probe", label(self.nodes[0]), "--wait", "5m")
        self.assertIn("is settling", probe.stderr.readline())
        probe.terminate()
        self.assertEqual(probe.wait(LIMIT), 128 + signal.SIGTERM)

    def test_a_sidecar_follows_its_node_through_a_restart(self) -> None:
        self.init()
        sidecar, address = self.serving("probe", label(self.nodes[0]), "--local")
        becomes(address, 200, "votes")
        self.nodes[0].kill()
        becomes(address, 503, "does not vote")
        self.assertEqual(get(address, "/alive"), (200, "alive\n"))
        self.nodes[0].start()
        becomes(address, 200)
        self.assertEqual(self.keys()[0], ["redlock:guard", "redlock:voters"])
        sidecar.terminate()
        self.assertIn("is settling", sidecar.communicate(timeout=LIMIT)[1])
        self.assertEqual(sidecar.returncode, 0)

    def test_a_sidecar_with_old_settings_does_not_mark_its_restarted_node(self) -> None:
        self.init()
        _, address = self.serving("probe", label(self.nodes[0]))
        becomes(address, 200)
        self.expect(self.redlock("--deployment", "new", "init", "--reconfigure", "--yes"), 0)
        restart_empty(self.nodes[0])
        becomes(address, 503, "has different settings")
        self.assertEqual(self.keys()[0], [])


class ProbeTimed(TimedTest, NewNodesTest):
    max_ttl = "2s"

    @with_margin(0.7)
    def test_other_nodes_that_hang_or_are_dead_do_not_slow_it(self) -> None:
        self.init()
        self.nodes[1].pause()
        self.nodes[2].kill()
        began = time.monotonic()
        result = self.redlock("probe", label(self.nodes[0]))
        on_time(result.returncode == 0 and time.monotonic() - began < 0.9, result.stderr)

    @with_margin(0.5)
    def test_the_documented_rolling_restart_keeps_a_held_lock(self) -> None:
        # The nodes restart empty, and there are only three, so the lock ends if one restart comes too early.
        self.init()
        holder = self.start("run", "--ttl", "2s", "leader", "--", "sh", "-c", "echo on; read line", stdin=subprocess.PIPE)
        self.assertEqual(holder.stdout.readline(), "on\n")
        (block,) = [block for block in manual.blocks("docs/operate/runbook.md") if "redlock probe" in block.code]
        code = block.code.replace("redis1 redis2 redis3 redis4 redis5", " ".join(map(label, self.nodes)))
        manual.stand_in(Path(self.directory), "ssh", 'echo "restart $1"; read done')
        env = self.env(PATH=f"{self.directory}:{Path(PROGRAM).parent}:{os.environ['PATH']}")
        with subprocess.Popen(["sh", "-c", code], env=env, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as shell:
            for node in self.nodes:
                self.assertEqual(shell.stdout.readline(), f"restart {label(node)}\n")
                restart_empty(node)
                print(file=shell.stdin, flush=True)
                self.assertEqual(shell.stdout.readline(), f"{label(node)} votes\n")
        error = holder.communicate("\n", timeout=LIMIT)[1]
        on_time(holder.returncode == 0, error)


if __name__ == "__main__":
    main()
