"""The manual's configurations work as printed, and so do the runbook's short procedures on them."""

import json
from pathlib import Path

from documented_servers import (
    SERVER,
    ConfiguredServer,
    DocumentedSentinelTest,
    DocumentedServersTest,
    documented_user,
    password_of,
    runbook_step,
)
from support import MessageTest, main

from shared import manual

NODE = manual.blocks("docs/operate/redis.md")[0].code


class Pages(MessageTest):
    def test_the_sentinel_page_has_the_settings_and_users_of_the_other_pages(self) -> None:
        settings = {line for line in NODE.splitlines() if not line.startswith("#")}
        users = {documented_user("locker") + " +scan", *map(documented_user, ("doctor", "admin", "replica"))}
        self.assertEqual((settings | users) - set(SERVER.splitlines()), set())


class BehindSentinel(DocumentedSentinelTest):
    def check_diagnosis(self) -> None:
        self.expect(self.redlock("status"), 0)
        report = self.diagnosis()
        self.assertEqual([found["id"] for found in report["findings"] if not found["id"].startswith("version-")], ["few-nodes"])
        self.assertEqual([cost["event"] for cost in report["maintenance"]], ["restart", "replica_restart", "failover"])
        restart, replica_restart, failover = report["maintenance"]
        self.assertNotIn("replica", json.dumps([restart, failover]))
        self.assert_mentions(replica_restart["what"], "no pause")

    def check_finding_and_breaking_locks(self) -> None:
        for name, selection in (("stuck", ["stuck"]), ("task_1", ["--match", "task_*"])):
            self.take(name, "5s")
            self.assert_mentions(self.expect(self.as_doctor("list"), 0).stdout, name)
            self.assert_mentions(self.redlock("inspect", name).stdout, "held")
            self.expect(self.redlock("break", "--yes", *selection), 0)
            self.expect(self.redlock("run", "--try", name, "--", "true"), 0)

    def check_password_rotation(self) -> None:
        add, remove = (line.split() for line in manual.inline("docs/operate/credentials.md", "ACL SETUSER"))
        (save,) = manual.inline("docs/operate/credentials.md", "CONFIG")
        for command in (add, [*remove[:-1], f"<{password_of('locker')}"]):
            for server in (self.master, *self.replicas):
                server.call(*command)
                server.call(*save.split())
        self.expect(self.redlock("run", "--try", "job", "--", "true"), 77)
        Path(self.path("locker")).write_text(add[-1].removeprefix(">"), encoding="utf-8")
        self.expect(self.redlock("run", "--try", "job", "--", "true"), 0)

    def check_restarts_of_replicas_and_sentinels(self) -> None:
        for replica in self.replicas:
            replica.call(*manual.inline("docs/operate/runbook.md", "BGREWRITEAOF"))
            replica.kill()
            self.expect(self.redlock("run", "--wait", "5s", "job", "--", "true"), 0)
            replica.boot()
            self.master.wait_for_replicas(*self.replicas)
            (lock,) = runbook_step("Restart the servers behind Sentinel", 1, "redlock")
            self.expect(self.redlock(*lock[1:]), 0)
            seen = self.expect(self.redlock("--nodes", replica.url("locker@"), "inspect", "job"), 69)
            self.assert_mentions(seen.stdout, "replica")  # so it has the new password
        for sentinel in self.sentinels:
            sentinel.restart()
            self.wait_for_discovery(sentinel)

    def check_replacement_of_a_replica(self) -> None:
        self.replicas.pop().kill()
        self.master.wait_for_replicas(*self.replicas)
        self.assert_mentions(self.diagnosis()["maintenance"][-1]["what"], "replica")
        self.replicas.append(self.new_replica())
        self.master.wait_for_replicas(*self.replicas)
        (reset,) = runbook_step("Replace a server behind Sentinel", 3, "SENTINEL")
        for sentinel in self.sentinels:
            self.assertEqual(sentinel.call(*reset), 1)
            self.wait_for_discovery(sentinel)

    def test_the_procedures_without_a_failover_keep_a_lease(self) -> None:
        """They share one deployment, since its Sentinels take several seconds to find each other."""
        self.check_diagnosis()
        holder = self.holder("held")
        self.check_finding_and_breaking_locks()
        self.check_password_rotation()
        self.check_restarts_of_replicas_and_sentinels()
        self.check_replacement_of_a_replica()
        self.check_diagnosis()
        self.assert_succeeds(holder)


class MoveTheOnlyNode(DocumentedServersTest):
    def use(self, url: str) -> None:
        settings = f"nodes = {url}\npassword-file = {self.path('locker')}\nmax-ttl = 2s\nguard-grace = 1s\n"
        Path(self.path("redlock.conf")).write_text(settings, encoding="utf-8")

    def lock(self) -> str:
        return self.expect(self.redlock("run", "--ttl", "2s", "--wait", "20s", "job", "--", "true"), 0).stderr

    def start_pair(self) -> tuple[ConfiguredServer, ConfiguredServer]:
        users = map(documented_user, ("locker", "doctor", "admin", "replica"))
        login = "masteruser replica", f"masterauth {password_of('replica')}"
        configuration = NODE + "\n".join([*users, *login, ""])
        old, new = self.server(configuration), self.server(configuration)
        self.use(old.url("locker@"))
        self.expect(self.redlock("init", "--force", "--yes"), 0)

        new.call(runbook_step("Move the only node", 2, "REPLICAOF")[0][0], old.host, old.port)
        old.wait_for_replicas(new)
        self.lock()
        self.assertIn("redlock:replicas", old.call("KEYS", "redlock:*"))
        return old, new

    def test_the_new_server_grants_locks_also_after_its_restart(self) -> None:
        def step(number: int, beginning: str) -> list[list[str]]:
            return runbook_step("Move the only node", number, beginning)

        old, new = self.start_pair()
        with self.assertRaises(OSError):  # it closes the connection without a reply
            old.call(*step(3, "SHUTDOWN")[0])
        new.call(*step(4, "REPLICAOF")[0])
        self.use(new.url("locker@"))
        self.lock()
        new.restart()
        self.lock()

    def test_a_master_is_refused_until_its_missing_replica_is_removed_from_the_count(self) -> None:
        master, replica = self.start_pair()
        replica.kill()
        master.wait_for_replicas()
        (command,) = runbook_step("Add or remove a replica", 2, "redlock")
        refusal = self.redlock("run", "--try", "--ttl", "2s", "job", "--", "true")
        self.assertNotEqual(refusal.returncode, 0)
        self.assert_mentions(refusal.stderr, "0 of 1 replicas", " ".join(command))
        self.expect(self.redlock(*command[1:], "--yes"), 0)
        self.lock()


if __name__ == "__main__":
    main()
