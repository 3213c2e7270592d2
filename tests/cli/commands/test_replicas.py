"""Clients and `doctor` report replica settings that allow split brain, and stay silent about safe ones."""

import json
import re
import time
import unittest
from pathlib import Path
from typing import Any

import support
from server_features import Feature, skip_without
from support import Node, eventually
from test_sentinel import Sentinel

from shared.redis_cluster import Cluster

ACL_PAGE = Path(__file__).resolve().parents[3] / "docs/operate/acl.md"
OPTIONS = ("--repl-diskless-sync-delay", "0")


class ReplicaTest(support.OwnNodesTest):
    count = 1
    options = OPTIONS

    def setUp(self) -> None:
        super().setUp()
        self.master = self.cluster.nodes[0]
        if self.master.is_older_than(6, 2, 7):
            raise unittest.SkipTest("before Redis 6.2.7, no replica settings are safe")
        self.replicas: list[Node] = []

    def attach(self, count: int, chained_to: Node | None = None) -> None:
        source: Node = chained_to or self.master
        wanted = source.command("INFO", "replication").count("state=online") + count
        for _ in range(count):
            own_file = ("--dbfilename", f"{len(self.replicas)}.rdb")
            self.replicas.append(Node(self.directory, *OPTIONS, *own_file, "--replicaof", source.host, source.port))
            self.addCleanup(self.replicas[-1].kill)
        eventually(lambda: source.command("INFO", "replication").count("state=online") == wanted, "the replicas follow")

    def configure(self, name: str, value: int, *servers: Node) -> None:
        for server in servers or (self.master, *self.replicas):
            self.assertEqual(server.command("CONFIG", "SET", name, value), "+OK")

    def add_user(self, name: str, *more: str) -> str:
        """Creates the manual's user on all servers, and returns the login for a URL."""
        variants = re.findall(rf"^user {name} (.*)", ACL_PAGE.read_text(encoding="utf-8"), re.MULTILINE)
        for server in (self.master, *self.replicas):
            self.assertIn("+OK", (server.command("ACL", "SETUSER", name, *rules.split(), ">s3cret", *more) for rules in variants))
        return f"{name}:s3cret@"

    def findings(self, url: str) -> list[dict[str, Any]]:
        found = json.loads(self.redlock("--nodes", url, "--json", "doctor").stdout)["findings"]
        return [finding for finding in found if finding["id"].startswith(("replica", "grace"))]

    def assert_finding(self, url: str, kind: str, severity: str, *facts: str) -> None:
        (finding,) = self.findings(url)
        self.assertEqual((finding["id"], finding["severity"]), (kind, severity))
        self.assert_mentions(json.dumps(finding), *facts)


class Clients(ReplicaTest):
    def lock(self, login: str = "") -> Any:
        return self.redlock("--nodes", self.master.url(login), "run", "--try", self.name, "--", "true")

    def assert_silent(self, login: str = "") -> None:
        self.assertEqual(self.expect(self.lock(login), 0).stderr, "")

    def test_up_to_two_replicas_are_checked_without_a_denied_command(self) -> None:
        locker = self.add_user("locker")
        self.assert_silent(locker)
        self.attach(2)
        self.expect(self.lock(locker), 0, f"127.0.0.1:{self.master.port}", "2 replicas", "min-replicas-to-write 1")
        self.configure("min-replicas-to-write", 1)
        self.assert_silent(locker)
        self.configure("min-replicas-max-lag", 0)
        self.expect(self.lock(locker), 0, "min-replicas-max-lag 10")
        self.assertNotIn("config", str(self.master.command("ACL", "LOG")))

    def test_three_replicas_are_silent_unless_the_client_reads_an_unsafe_value(self) -> None:
        self.attach(3)
        locker = self.add_user("locker")
        self.expect(self.lock(locker), 0, "3 replicas", "min-replicas-to-write 2")  # INFO shows that there is no minimum
        self.configure("min-replicas-to-write", 2)
        self.assert_silent(locker)
        self.add_user("locker", "+config|get")
        self.assert_silent(locker)
        self.configure("min-replicas-to-write", 1)
        self.expect(self.lock(locker), 0, "3 replicas", "min-replicas-to-write 2")

    def test_a_running_agent_warns_once_when_a_third_replica_arrives(self) -> None:
        self.attach(2)
        self.configure("min-replicas-to-write", 1)
        # After a full sync, Redis may send a replica nothing for a second, which is as long as the agent waits for a vote.
        self.master.command("SET", "streamed", "1")
        eventually(lambda: all(replica.command("EXISTS", "streamed") == 1 for replica in self.replicas), "writes arrive")
        log = Path(self.path("log"))
        with log.open("w", encoding="utf-8") as file:
            self.start("agent", "--listen", f"127.0.0.1:{(port := support.free_port())}", stderr=file)
        self.content(log)
        agent = support.RedisServer(self.directory, port=port)

        def warnings() -> list[str]:
            agent.call("SET", "busy", "x", "PX", 5000)  # an idle client does not look at its nodes
            return [line for line in log.read_text(encoding="utf-8").splitlines() if "min-replicas-to-write" in line]

        self.assertEqual(warnings(), [])
        self.attach(1)
        self.assert_mentions(eventually(warnings, "the agent warns")[0], "3 replicas", "min-replicas-to-write 2")
        self.attach(1)
        verified_again = time.monotonic() + 2  # a busy client verifies its nodes every second
        eventually(lambda: warnings() and time.monotonic() > verified_again, "the agent keeps locking", interval=0.1)
        self.assertEqual(len(warnings()), 1)

    def test_safe_replicas_are_checked_once_per_server_and_not_per_lock(self) -> None:
        self.attach(3)
        self.configure("min-replicas-to-write", 2)
        before = self.master.calls(r"config(?:\|get)?")
        result = self.expect(self.redlock("run", "--ttl", "1s", self.name, "--", "sleep", "2.5"), 0)
        self.assertEqual((result.stderr, self.master.calls(r"config(?:\|get)?") - before), ("", 1))

    def test_a_single_promoted_replica_votes_only_after_the_old_master_has_returned(self) -> None:
        self.attach(1)
        self.configure("min-replicas-to-write", 1)
        (promoted,) = self.replicas
        self.master.command("FLUSHALL")
        eventually(lambda: promoted.command("DBSIZE") == 0, "the mark with the default max_ttl is gone")
        promoted.command("REPLICAOF", "NO", "ONE")
        arguments = ("--nodes", promoted.url(), "--max-ttl", "1s", "--guard-grace", "100ms", "acquire", "--ttl", "1s", self.name)
        self.assert_mentions(self.expect(self.redlock(*arguments, "--wait", "2s"), 69).stderr, "NOREPLICAS")
        self.master.command("REPLICAOF", promoted.host, promoted.port)
        self.expect(self.redlock(*arguments, "--wait", "30s"), 0)


class Doctor(ReplicaTest):
    def sentinel(self, replicas: int) -> tuple[Sentinel, str]:
        """Starts a Sentinel. Returns it with the node's URL for the manual's `doctor` user."""
        sentinel = Sentinel(self.directory, {"locks": self.master})
        self.addCleanup(sentinel.kill)
        eventually(lambda: self.flags(sentinel) == ["slave"] * replicas, "the Sentinel has reached the replicas")
        return sentinel, f"redis+sentinel://{self.add_user('doctor')}127.0.0.1:{sentinel.port}/locks"

    @staticmethod
    def flags(sentinel: Sentinel) -> list[str]:
        return [fields[fields.index("flags") + 1] for fields in sentinel.command("SENTINEL", "REPLICAS", "locks")]

    def test_the_minimum_must_fit_the_number_of_replicas(self) -> None:
        self.attach(3)
        self.configure("min-replicas-to-write", 1)
        self.assert_finding(self.master.url(), "replicas-unbound", "warning", "3 replicas", "min-replicas-to-write 2")
        self.configure("min-replicas-to-write", 2)
        self.assertEqual(self.findings(self.master.url()), [])
        self.assert_finding(self.master.url(self.add_user("locker")), "replicas-unbound", "warning", "CONFIG GET")

    def test_a_missing_minimum_shows_without_config(self) -> None:
        self.attach(1)
        url = self.master.url(self.add_user("locker"))
        self.assert_finding(url, "replicas-unbound", "warning", "min-replicas-to-write 1")
        self.configure("min-replicas-to-write", 1)
        self.assertEqual(self.findings(url), [])

    def test_a_replica_that_is_down_counts(self) -> None:
        self.attach(3)
        self.configure("min-replicas-to-write", 1)
        sentinel, url = self.sentinel(3)
        self.replicas[0].kill()
        eventually(lambda: self.flags(sentinel).count("slave") == 2, "the Sentinel has lost the replica")
        self.assertEqual(self.findings(self.master.url()), [])
        unbound, unknown = self.findings(url)
        self.assertEqual((unbound["id"], unknown["id"]), ("replicas-unbound", "replicas-unknown"))
        self.assert_mentions(json.dumps(unbound), "3 replicas", "min-replicas-to-write 2", "SENTINEL RESET")
        self.assert_mentions(json.dumps(unknown), f"127.0.0.1:{self.replicas[0].port}")

    def test_a_replica_with_two_addresses_counts_once(self) -> None:
        self.attach(2)
        self.configure("min-replicas-to-write", 1)
        sentinel, url = self.sentinel(2)
        self.replicas[0].command("CONFIG", "SET", "replica-announce-ip", "::ffff:127.0.0.1")
        self.master.command("CLIENT", "KILL", "TYPE", "replica")
        eventually(lambda: "::ffff:" in self.master.command("INFO", "replication"), "the replica has announced itself")
        self.master.command("CLIENT", "KILL", "TYPE", "normal")  # a Sentinel that reconnects reads INFO again

        def run_ids() -> list[str]:
            return [fields[fields.index("runid") + 1] for fields in sentinel.command("SENTINEL", "REPLICAS", "locks")]

        eventually(lambda: self.flags(sentinel) == ["slave"] * 3 and all(run_ids()), "the Sentinel lists both addresses")
        self.assertEqual(self.findings(url), [])

    def test_a_chained_replica_counts(self) -> None:
        self.attach(2)
        self.attach(1, chained_to=self.replicas[0])
        self.configure("min-replicas-to-write", 1)
        self.assert_finding(self.sentinel(2)[1], "replicas-unbound", "warning", "3 replicas", "min-replicas-to-write 2")

    def test_replicas_that_can_be_promoted_need_the_settings_too(self) -> None:
        self.attach(2)
        self.configure("min-replicas-to-write", 1)
        url = self.sentinel(2)[1]
        self.configure("requirepass", 1, self.replicas[0])  # so that doctor has to log in
        self.assertEqual(self.findings(url), [])
        odd = self.replicas[1]
        self.configure("min-replicas-max-lag", 20, odd)
        self.assert_finding(url, "grace-short", "warning", f"127.0.0.1:{odd.port}", "22s")
        self.configure("min-replicas-to-write", 0, odd)
        self.assert_finding(url, "replicas-unbound", "warning", f"127.0.0.1:{odd.port}", "min-replicas-to-write 1")
        self.configure("replica-priority", 0, odd)
        self.assertEqual(self.findings(url), [])

    def test_a_sentinel_user_without_the_permission_gets_a_note(self) -> None:
        sentinel, url = self.sentinel(0)
        self.assertEqual(self.findings(url), [])
        self.assertEqual(sentinel.command("ACL", "SETUSER", "default", "-@all", "+sentinel|get-master-addr-by-name"), "+OK")
        self.assert_finding(url, "replicas-unknown", "note", "NOPERM", "+sentinel|replicas")


class ReplicaProof(ReplicaTest):
    def setUp(self) -> None:
        super().setUp()
        self.attach(2)
        self.configure("min-replicas-to-write", 1)

    def diagnose(self, url: str, *options: str) -> list[dict[str, Any]]:
        found = json.loads(self.redlock("--nodes", url, "--json", "doctor", *options).stdout)["findings"]
        return [finding for finding in found if finding["id"] in ("no-replica-proof", "many-replicas")]

    def assert_note(self, findings: list[dict[str, Any]], *facts: str) -> None:
        self.assertEqual([(finding["id"], finding["severity"]) for finding in findings], [("no-replica-proof", "note")])
        self.assert_mentions(json.dumps(findings), "hangs", *facts)

    def test_a_lock_user_without_wait_gets_a_note(self) -> None:
        locker, doctor = (self.master.url(self.add_user(name)) for name in ("locker", "doctor"))
        views = (locker,), (doctor, "--lock-user", "locker")
        for view in views:
            self.assertEqual(self.diagnose(*view), [])
        self.add_user("locker", "-wait")
        self.assert_note(self.diagnose(*views[0]), "+wait")
        self.assert_note(self.diagnose(*views[1]), "locker", "+wait")
        self.assertEqual(self.diagnose(doctor), [], "that user takes no locks")

    def test_a_master_without_replicas_is_not_sent_wait(self) -> None:
        self.configure("min-replicas-to-write", 0)
        for replica in self.replicas:
            replica.kill()
        self.assertEqual(self.diagnose(self.master.url(), "--guard-grace", "1s"), [])
        self.assertEqual(self.master.calls("wait"), 0)

    def test_a_server_without_wait_gets_a_note(self) -> None:
        self.master = Node(self.directory, *OPTIONS, "--min-replicas-to-write", "1", "--rename-command", "WAIT", "HIDDEN")
        self.addCleanup(self.master.kill)
        self.attach(1)
        self.assert_note(self.diagnose(self.master.url()), "lacks", "WAIT")
        self.assert_note(self.diagnose(self.master.url(self.add_user("doctor")), "--lock-user", "default"), "lacks", "WAIT")

    def test_a_short_grace_gets_a_note(self) -> None:
        self.configure("min-replicas-max-lag", 3)
        self.assertEqual(self.diagnose(self.master.url(), "--guard-grace", "8s"), [])
        self.assert_note(self.diagnose(self.master.url(), "--guard-grace", "7s"), "--guard-grace", "7s", "8s")

    def test_a_url_that_turns_the_proof_off_gets_a_note_and_no_wait(self) -> None:
        self.assert_note(self.diagnose(self.master.url() + "?replica_proof=off"), "replica_proof=off")
        self.assertEqual(self.master.calls("wait"), 0)

    def test_four_replicas_get_a_warning_unless_the_successor_needs_all_others(self) -> None:
        self.attach(1)
        self.configure("min-replicas-to-write", 2)
        self.assertEqual(self.diagnose(self.master.url()), [])
        self.attach(1)
        self.configure("min-replicas-to-write", 2)
        (finding,) = self.diagnose(self.master.url())
        self.assertEqual((finding["id"], finding["severity"]), ("many-replicas", "warning"))
        self.assert_mentions(json.dumps(finding), "4 replicas", "min-replicas-to-write 3")
        self.configure("min-replicas-to-write", 3)
        self.assertEqual(self.diagnose(self.master.url()), [])


class InACluster(ReplicaTest):
    def test_clients_need_no_minimum_but_doctor_notes_one_that_is_too_low(self) -> None:
        skip_without(Feature.CLUSTER)
        redis = self.enterContext(Cluster(masters=2, replicas=3))
        url, owner = redis.url("locks"), redis.owner("locks")
        self.expect(self.redlock("--nodes", url, "init"), 0)
        self.assertEqual(self.expect(self.redlock("--nodes", url, "run", self.name, "--", "true"), 0).stderr, "")
        self.assertEqual(self.findings(url), [])
        redis.replica_of(owner).kill()
        eventually(lambda: owner.facts("INFO", "replication")["connected_slaves"] == "2", "the master has lost a replica")
        owner.call("CONFIG", "SET", "min-replicas-to-write", 1)
        self.assert_finding(url, "replicas-unbound", "note", "3 replicas", "min-replicas-to-write 2")
        owner.call("CONFIG", "SET", "min-replicas-to-write", 2)
        self.assertEqual(self.findings(url), [])
        owner.call("ACL", "SETUSER", "default", "-wait")  # the other masters take the place of the replica proof
        self.assertNotIn("no-replica-proof", self.expect(self.redlock("--nodes", url, "doctor"), 1).stdout)


if __name__ == "__main__":
    support.main()
