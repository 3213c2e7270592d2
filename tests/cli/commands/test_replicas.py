"""What `status`, `probe`, `doctor` and the health checks report about a stock master with replicas."""

import json
import re
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import support
from health_support import NewNodesTest, becomes, label
from server_features import Feature, skip_without
from support import Node, eventually
from test_sentinel import Sentinel

from shared.redis_cluster import Cluster

ACL_PAGE = Path(__file__).resolve().parents[3] / "docs/operate/acl.md"
OPTIONS = ("--repl-diskless-sync-delay", "0")


class ReplicaTest(NewNodesTest):
    count = 1
    max_ttl = "30s"
    options = OPTIONS

    def setUp(self) -> None:
        super().setUp()
        self.master = self.cluster.nodes[0]
        self.replicas: list[Node] = []
        self.init()

    def attach(self, count: int, chained_to: Node | None = None) -> None:
        source: Node = chained_to or self.master
        wanted = source.command("INFO", "replication").count("state=online") + count
        for _ in range(count):
            own_file = ("--dbfilename", f"{support.free_port()}.rdb")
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

    def lock(self) -> None:
        """The first client to see the replicas also records them."""
        self.assertEqual(self.expect(self.redlock("run", "--wait", "30s", "job", "--", "true"), 0).stderr.count("replica"), 0)

    def stop(self, replica: Node) -> None:
        before = self.master.facts("INFO", "replication")["connected_slaves"]
        replica.kill()
        self.replicas.remove(replica)
        eventually(lambda: self.master.facts("INFO", "replication")["connected_slaves"] != before, "the link has ended")

    def findings(self, url: str, *options: str) -> list[dict[str, Any]]:
        found = json.loads(self.redlock("--nodes", url, "--json", "doctor", *options).stdout)["findings"]
        return [finding for finding in found if re.search("replica|grace|refused|privileges", finding["id"])]

    def assert_finding(self, findings: list[dict[str, Any]], kind: str, severity: str, *facts: str) -> None:
        self.assertEqual([(finding["id"], finding["severity"]) for finding in findings], [(kind, severity)])
        self.assert_mentions(json.dumps(findings), *facts)


class Readiness(ReplicaTest):
    def reports(self) -> dict[str, Any]:
        """The last two log in as a user who only reads."""
        reader = ("--nodes", self.master.url(self.add_user("doctor")))
        commands = ("status",), ("probe", label(self.master))
        lines = [(*login, *command) for login in ((), reader) for command in commands]
        with ThreadPoolExecutor(len(lines)) as pool:
            return dict(zip(map(" ".join, lines), pool.map(lambda line: self.redlock(*line), lines), strict=True))

    def assert_reports(self, code: int, *facts: str) -> None:
        for line, result in self.reports().items():
            with self.subTest(line):
                self.assert_mentions(" ".join((self.expect(result, code).stdout + result.stderr).split()), *facts)

    def test_a_master_whose_only_replica_is_away_is_refused_with_the_cure(self) -> None:
        self.attach(1)
        self.lock()
        self.assert_reports(0)
        self.assert_finding(self.findings(self.master.url()), "one-replica", "warning", "two replicas, or none")
        self.stop(self.replicas[0])
        facts = "0 of 1 replicas follow", "start a replica", "--old-is-off"
        self.assert_reports(69, *facts)
        self.assert_finding(self.findings(self.master.url()), "refused", "error", *facts)
        (refusal,) = self.findings(self.master.url())
        self.assert_mentions(refusal["remedy"], "use the new master", "start a replica")  # never the second alone
        self.expect(self.redlock("leader", "job"), 69, "0 of 1 replicas")
        self.expect(self.redlock("--nodes", self.master.url() + "?replica_proof=off", "status"), 0)

    def test_a_returning_replica_means_a_quarantine(self) -> None:
        self.attach(1)
        self.lock()
        self.stop(self.replicas[0])
        self.attach(1)
        self.assertIn("changed", self.expect(self.redlock("status"), 69).stdout)
        self.expect(self.redlock("probe", label(self.master)), 69, "is settling")

    def test_one_of_two_replicas_is_enough(self) -> None:
        self.attach(2)
        self.lock()
        self.assertEqual(self.findings(self.master.url()), [])
        self.stop(self.replicas[0])
        self.assert_reports(0)
        self.assert_finding(self.findings(self.master.url()), "replicas-missing", "warning", "1 of the 2", "--old-is-off")

    def test_nothing_is_ready_while_the_replicas_lag(self) -> None:
        skip_without(Feature.PAUSE_WRITES)
        self.needs("agent")
        self.attach(2)
        self.master.command("SET", "lock:held", "0" * 32, "PX", 600_000)
        locker = ("--nodes", self.master.url(self.add_user("locker")))
        services = (("agent", *self.on_socket()), ("probe", label(self.master)), ("run", "--campaign", "held", "--", "true"))
        addresses = [self.serving(command, *locker, *more)[1] for command, *more in services]
        for address in addresses:
            becomes(address, 200)
        for replica in self.replicas:  # they go on acknowledging their old offsets
            replica.command("CLIENT", "PAUSE", 600_000, "WRITE")
        for address in addresses:
            becomes(address, 503)
        self.assert_reports(69, "2 of 2 replicas", "lag")
        self.replicas[0].command("CLIENT", "UNPAUSE")
        for address in addresses:
            becomes(address, 200)


class Doctor(ReplicaTest):
    def sentinel(self, replicas: int) -> tuple[Sentinel, str]:
        """Starts a Sentinel. Returns it with the node's URL for the manual's `doctor` user."""
        sentinel = Sentinel(self.directory, {"locks": self.master})
        self.addCleanup(sentinel.kill)
        eventually(lambda: self.flags(sentinel) == ["slave"] * replicas, "the Sentinel has reached the replicas")
        return (sentinel, f"redis+sentinel://{self.add_user('doctor')}127.0.0.1:{sentinel.port}/locks")

    @staticmethod
    def flags(sentinel: Sentinel) -> list[str]:
        return [fields[fields.index("flags") + 1] for fields in sentinel.command("SENTINEL", "REPLICAS", "locks")]

    def test_a_replica_that_is_down_is_named(self) -> None:
        self.attach(2)
        sentinel, url = self.sentinel(2)
        self.stop(lost := self.replicas[0])
        eventually(lambda: self.flags(sentinel).count("slave") == 1, "the Sentinel has lost the replica")
        unknown = [finding for finding in self.findings(url) if finding["id"] != "one-replica"]
        self.assert_finding(unknown, "replicas-unknown", "note", label(lost))

    def test_a_replica_with_two_addresses_counts_once(self) -> None:
        self.attach(2)
        sentinel, url = self.sentinel(2)
        self.replicas[0].command("CONFIG", "SET", "replica-announce-ip", "::ffff:127.0.0.1")
        self.master.command("CLIENT", "KILL", "TYPE", "replica")
        eventually(lambda: "::ffff:" in self.master.command("INFO", "replication"), "the replica has announced itself")
        self.master.command("CLIENT", "KILL", "TYPE", "normal")  # a Sentinel that reconnects reads INFO again

        def run_ids() -> list[str]:
            return [fields[fields.index("runid") + 1] for fields in sentinel.command("SENTINEL", "REPLICAS", "locks")]

        eventually(lambda: self.flags(sentinel) == ["slave"] * 3 and all(run_ids()), "the Sentinel lists both addresses")
        self.assertEqual(self.findings(url), [])

    def test_a_chained_replica_is_reported(self) -> None:
        self.attach(2)
        self.attach(1, chained_to=self.replicas[0])
        url = self.sentinel(2)[1]
        self.configure("requirepass", 1, self.replicas[0])  # so that doctor has to log in
        self.assert_finding(self.findings(url), "replicas-uncounted", "warning", "3 running replicas", "only 2")

    def test_a_sentinel_user_without_the_permission_gets_a_note(self) -> None:
        skip_without(Feature.SENTINEL_ACL)
        sentinel, url = self.sentinel(0)
        self.assertEqual(self.findings(url), [])
        self.assertEqual(sentinel.command("ACL", "SETUSER", "default", "-@all", "+sentinel|get-master-addr-by-name"), "+OK")
        self.assert_finding(self.findings(url), "replicas-unknown", "note", "NOPERM", "+sentinel|replicas")


class ReplicaProof(ReplicaTest):
    def test_a_lock_user_without_an_optional_command_gets_a_note(self) -> None:
        skip_without(Feature.DENIED_SUBCOMMANDS)
        self.attach(2)
        locker, doctor = (self.master.url(self.add_user(name)) for name in ("locker", "doctor"))
        views = (locker,), (doctor, "--lock-user", "locker")
        for view in views:
            self.assertEqual(self.findings(*view), [])
        for command in ("wait", "client|list"):
            self.add_user("locker", f"-{command}")
            for view in views:
                self.assert_finding(self.findings(*view), "replica-commands", "note", f"+{command}")
            self.assertEqual(self.findings(doctor), [], "that user takes no locks")

    def test_a_lock_user_without_the_record_gets_an_error(self) -> None:
        skip_without(Feature.ACL_DRYRUN)
        keys = "~lock:*", "~redlock:guard", "~redlock:settling", "~redlock:voters"
        locker, doctor = self.master.url(self.add_user("locker", "resetkeys", *keys)), self.master.url(self.add_user("doctor"))
        self.assert_finding(self.findings(locker), "refused", "error", "redlock:replicas")
        self.assert_finding(self.findings(doctor, "--lock-user", "locker"), "missing-privileges", "error", "~redlock:replicas")

    def test_a_master_without_replicas_is_not_sent_wait(self) -> None:
        self.assertEqual(self.findings(self.master.url(), "--guard-grace", "1s"), [])
        self.assertEqual(self.master.calls("wait"), 0)

    def test_a_server_without_wait_gets_a_note(self) -> None:
        self.master = Node(self.directory, *OPTIONS, "--rename-command", "WAIT", "HIDDEN")
        self.addCleanup(self.master.kill)
        self.attach(2)
        for view in (self.master.url(),), (self.master.url(self.add_user("doctor")), "--lock-user", "default"):
            self.assert_finding(self.findings(*view), "replica-commands", "note", "lacks", "WAIT")

    def test_a_short_grace_gets_a_warning(self) -> None:
        self.attach(2)
        self.assertEqual(self.findings(self.master.url(), "--guard-grace", "8s"), [])
        self.assert_finding(self.findings(self.master.url(), "--guard-grace", "7s"), "grace-short", "warning", "7s", "8s")

    def test_a_url_that_turns_the_proof_off_gets_a_note_and_no_wait(self) -> None:
        self.attach(2)
        self.assert_finding(self.findings(self.master.url() + "?replica_proof=off"), "no-replica-proof", "note", "=off")
        self.assertEqual(self.master.calls("wait"), 0)


class InACluster(ReplicaTest):
    def test_the_other_masters_take_the_place_of_the_replicas(self) -> None:
        skip_without(Feature.CLUSTER)
        redis = self.enterContext(Cluster(masters=2, replicas=1))
        url, owner = redis.url("locks"), redis.owner("locks")
        self.expect(self.redlock("--nodes", url, "init", "--force", "--yes"), 0)
        self.assertEqual(self.expect(self.redlock("--nodes", url, "run", self.name, "--", "true"), 0).stderr, "")
        redis.replica_of(owner).kill()
        eventually(lambda: owner.facts("INFO", "replication")["connected_slaves"] == "0", "the master has lost its replica")
        owner.call("ACL", "SETUSER", "default", "-wait")
        self.assertEqual(self.findings(url), [])
        self.expect(self.redlock("--nodes", url, "status"), 0)


if __name__ == "__main__":
    support.main()
