"""What operators meet: a node with other settings, a user who may not search, and what callers and holders are told."""

import json
import shlex
import subprocess

from server_features import full_access
from support import LIMIT, PATIENT, Cluster, ProgramTest, eventually, free_port, main


class OperatingTest(ProgramTest):
    def hold(self, *options: str) -> subprocess.Popen[str]:
        command = ["sh", "-c", "echo on; exec sleep 300"]
        process = self.start("run", *options, self.name, "--", *command)
        self.assertEqual(process.stdout.readline(), "on\n")
        return process


class Callers(OperatingTest):
    def test_a_caller_that_gives_up_is_told_who_has_the_lock(self) -> None:
        holder = self.hold("--ttl", "30s", "--note", "the report")
        self.cluster.held_everywhere(self.name)
        # A node that connects after the grant gets the note only with the first extension.
        nodes = self.cluster.nodes
        eventually(lambda: sum(bool(n.command("KEYS", "redlock:holder:*")) for n in nodes) >= 3, "the note is stored", limit=8)
        short = self.expect(self.redlock("run", "--try", self.name, "--", "true"), 75, f"'{self.name}'").stderr
        self.assertRegex(short, rf" sh on \S+, pid {holder.pid}\b.* [0-9:]{{8}} .* ago.*'the report'.*--wait")
        self.assertNotIn("127.0.0.1", short)
        self.assertRegex(self.redlock("-v", "run", "--try", self.name, "--", "true").stderr, r"127\.0\.0\.1:.*another token")
        error = self.expect_json_error(self.redlock("--json", "acquire", "--ttl=10s", "--try", self.name), 75, "contended")
        self.assertEqual(len(error["nodes"]), 5)

    def test_nodes_that_differ_are_named(self) -> None:
        self.take(self.name)
        self.cluster.held_everywhere(self.name)
        dead = f"127.0.0.1:{free_port()}"
        urls = ",".join([node.url() for node in self.cluster.nodes[:2]] + [f"redis://{dead}"])
        self.expect(self.redlock("--nodes", urls, "--no-guard", "acquire", "--ttl=10s", "--wait", "3s", self.name), 75, dead)

    def test_inspect_answers_by_its_exit_code(self) -> None:
        self.take(self.name)
        for names, code in (([self.name], 0), (["free"], 1), ([self.name, "free"], 1)):
            result = self.redlock("inspect", "--held", *names)
            self.assertEqual((result.returncode, result.stdout, result.stderr), (code, "", ""), names)
        self.assertTrue(json.loads(self.expect(self.redlock("--json", "inspect", "--held", "free"), 1).stdout))
        dead = f"redis://127.0.0.1:{free_port()}"
        self.expect(self.redlock("--nodes", dead, "inspect", "--held", self.name), 69, f"'{self.name}'", "--held")

    def test_a_user_for_looking_needs_no_list_of_its_own(self) -> None:
        for node in self.cluster.nodes:
            node.command("ACL", "SETUSER", "app", "on", ">one", *full_access(), "-scan", "-keys")
            node.command("ACL", "SETUSER", "look@er", "on", ">two", "~*", "+@all", "-@write")
        self.take(self.name)
        env = self.env(REDLOCK_NODES=self.cluster.urls("app:one@"))
        self.expect(self.redlock("list", env=env), 77)
        self.expect(self.redlock("bench", "--for", "100ms", env=env), 77, "--in-use")
        listed = self.redlock("--user", "look@er", "list", env={**env, "REDLOCK_PASSWORD": "two"})
        self.assertIn(self.name[:20], self.expect(listed, 0).stdout)
        self.expect(self.redlock("--user", "look@er", "list", env=env), 64, "no password", "user:@host")


class OwnNodes(OperatingTest):
    def setUp(self) -> None:
        super().setUp()
        self.cluster = Cluster()
        self.addCleanup(self.cluster.close)
        self.expect(self.redlock("init", "--force", "--yes"), 0)

    def env(self, **changes: str) -> dict[str, str]:
        return super().env(**{"REDLOCK_MAX_TTL": "6s", **changes})

    def told(self, holder: subprocess.Popen[str], *cause: str) -> None:
        error = holder.communicate(timeout=LIMIT)[1].splitlines()[-1]
        self.assertEqual(holder.returncode, 76, error)
        self.assert_mentions(error, *cause)
        self.assertNotIn("--ttl", error)

    def test_the_holder_hears_of_a_break(self) -> None:
        holder = self.hold()
        self.start("break", "--yes", self.name)
        self.told(holder, "redlock break")

    def test_the_holder_hears_of_new_settings(self) -> None:
        holder = self.hold()
        self.expect(self.redlock("--deployment", "new", "init", "--reconfigure", "--yes"), 0)
        self.told(holder, "redlock init --reconfigure")

    def test_the_holder_hears_of_nodes_that_settle(self) -> None:
        newest = self.cluster.nodes[-1]
        eventually(lambda: int(newest.facts("INFO", "server")["uptime_in_seconds"]) > 3, "no node looks restarted")
        holder = self.hold()
        for node in self.cluster.nodes:  # as after a failover, whose grace outlasts the lease
            node.command("REPLICAOF", "127.0.0.1", free_port())
            node.command("REPLICAOF", "NO", "ONE")
        self.told(holder, "settling", "failover", "clock jump")

    def test_a_node_that_a_health_check_has_marked_is_healed_alone(self) -> None:
        token = self.take(self.name, "6s")
        node = self.cluster.nodes[4]
        label = f"127.0.0.1:{node.port}"
        node.kill()
        node.start()
        self.expect(self.redlock(*PATIENT, "--nodes", node.url(), "run", "--try", "probe", "--", "true"), 69)
        eventually(lambda: not node.command("EXISTS", "redlock:settling"), "it is too late for clients to repair the node")
        marks = [other.command("GET", "redlock:guard") for other in self.cluster.nodes[:4]]

        refusals = (self.redlock("run", "--try", "other", "--", "true") for _ in range(100))
        refused = next(result for result in refusals if result.returncode != 0)  # the other nodes may answer first
        self.expect(refused, 64, f"{label}: ", " 1 node,")
        self.assertEqual(refused.stderr.count("127.0.0.1"), 2, "no other node is named")
        command = shlex.split(refused.stderr.rpartition(": ")[2])
        self.assertEqual(command, ["redlock", "init", "--heal", label])
        self.assertIn(" ".join(command), " ".join(self.redlock("status").stdout.split()))

        healthy = f"127.0.0.1:{self.cluster.nodes[0].port}"
        unchanged = json.loads(self.expect(self.redlock("--json", "init", "--yes", "--heal", healthy), 65).stdout)
        self.assertEqual((unchanged["written"], unchanged["nodes"][0]["found"]), (False, "ready"))
        self.expect(self.redlock("--deployment", "typo", *command[1:], "--yes"), 65)
        self.assertIn("settling for", self.expect(self.redlock(*command[1:], "--yes"), 0).stdout)
        self.assertTrue(node.command("EXISTS", "redlock:settling"))
        self.assertEqual([other.command("GET", "redlock:guard") for other in self.cluster.nodes[:4]], marks)
        self.assertEqual([other.command("EXISTS", "redlock:settling") for other in self.cluster.nodes[:4]], [0] * 4)
        self.assertIn(self.cluster.holder(self.name), (token, None))
        self.expect(self.redlock("run", "--wait", "30s", "other", "--", "true"), 0)
        eventually(lambda: "5 of 5 nodes vote" in self.redlock("status").stdout, "it votes again")

    def test_a_node_of_another_deployment_is_not_healed(self) -> None:
        others = Cluster(3)
        self.addCleanup(others.close)
        others.init()
        urls = ",".join(node.url() for node in [*self.cluster.nodes[:4], others.nodes[0]])
        refused = self.redlock("--nodes", urls, "init", "--yes", "--heal", others.nodes[0].url())
        self.assertIn("another deployment", " ".join(self.expect(refused, 65).stdout.split()))
        self.assertNotIn("--heal", self.redlock("--nodes", urls, "status").stdout)

    def test_status_says_that_the_new_node_joins(self) -> None:
        spare = Cluster(1)
        self.addCleanup(spare.close)
        replacing = self.start("replace", self.cluster.nodes[4].url(), spare.urls())
        urls = ",".join(node.url() for node in [*self.cluster.nodes[:4], *spare.nodes])
        eventually(lambda: json.loads(self.redlock("--json", "status").stdout)["leaving"], "it has begun")
        replacing.kill()
        shown = " ".join(self.redlock("--nodes", urls, "status").stdout.split())
        self.assertIn(f":{spare.nodes[0].port} joining", shown)
        self.assertNotRegex(shown, "not listed|voting nodes")


if __name__ == "__main__":
    main()
