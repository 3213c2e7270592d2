"""Locks that last longer than max_ttl: their repair on real nodes, and what `probe`, `break` and `doctor` make of them."""

import json
import sqlite3
import time
from contextlib import closing
from pathlib import Path

import support
from agent_client import AgentTest, take
from health_support import becomes
from shared.stores import STORES

HOUR_MS = 3_600_000


class LongLockTest(support.OwnNodesTest, AgentTest):
    count = 3
    are_new = True
    databases: tuple[str, ...] = ()

    def setUp(self) -> None:
        super().setUp()
        self.urls = [node.url() for node in self.cluster.nodes]
        for kind in self.databases:
            store = STORES[kind](Path(self.directory))
            self.addCleanup(store.end)
            store.start()
            self.urls.append(store.nodes())
        self.expect(self.redlock("init"), 0)

    def env(self, **changes: str) -> dict[str, str]:
        return super().env(REDLOCK_MAX_TTL="3s", REDLOCK_NODES=",".join(self.urls), **changes)

    def take_and_stop(self) -> None:
        """Leaves a lock of an hour on all nodes, and no agent."""
        agent, port = self.agent()
        self.assertEqual(take(self.connect(port), self.name, ttl=HOUR_MS), "OK")
        support.eventually(lambda: min(self.ttls()) > HOUR_MS / 2, "all nodes have the lock")
        self.end(agent)

    def ttls(self) -> list[int]:
        seen = json.loads(self.redlock("--json", "inspect", self.name).stdout)["locks"][0]
        return [node.get("time_left_ms") or 0 for node in seen["nodes"]]

    def empty_first_node(self) -> None:
        """Returns when it has settled. By then the lock has left the list of refreshed locks, so only an audit finds it."""
        self.cluster.nodes[0].command("FLUSHALL")
        self.expect(self.redlock("probe", self.urls[0]), 69, "settling")
        support.eventually(lambda: not self.cluster.nodes[0].command("EXISTS", "redlock:settling"), "it has settled")


class OnRedis(LongLockTest):
    def sidecar(self) -> str:
        """Starts a probe for the first node, and returns its address."""
        address = f"127.0.0.1:{support.free_port()}"
        self.start("probe", self.urls[0], "--health", address).stderr.readline()
        return address

    def test_a_stopping_agent_copies_a_contended_lock_to_all_nodes(self) -> None:
        agent, port = self.agent()
        client = self.connect(port)
        self.cluster.nodes[2].command("SET", f"lock:{self.name}", "0123" * 8, "PX", "600")
        self.assertEqual(take(client, self.name, ttl=HOUR_MS), "OK")
        agent.terminate()
        self.assertEqual(agent.wait(support.LIMIT), 0)
        self.assertGreater(min(self.ttls()), HOUR_MS / 2)

    def test_probe_does_not_pass_an_empty_node_while_the_others_stall(self) -> None:
        self.take_and_stop()
        self.empty_first_node()
        for node in self.cluster.nodes[1:]:
            self.assertEqual(node.command("PEXPIRE", "redlock:agent", HOUR_MS), 1)
            node.pause()
        address = self.sidecar()
        self.expect(self.redlock("probe", self.urls[0]), 69, "too few", "scan")
        becomes(address, 503, "too few", "scan")
        self.cluster.nodes[1].resume()
        becomes(address, 503, "waiting", "1 long lock")
        self.cluster.nodes[2].resume()
        self.agent()
        becomes(address, 200)
        self.assertGreater(self.ttls()[0], HOUR_MS / 2)

    def test_first_node_becomes_ready_alone_and_is_checked_when_the_others_come(self) -> None:
        self.take_and_stop()
        for node in self.cluster.nodes[1:]:
            node.command("PEXPIRE", "redlock:agent", HOUR_MS)
            node.command("SAVE")
            node.kill()
        self.cluster.nodes[0].command("FLUSHALL")
        address = self.sidecar()
        self.assertEqual(self.redlock("probe", self.urls[0], "--wait", "50s").returncode, 0)
        becomes(address, 200, "votes", "too few")
        self.cluster.nodes[1].start()
        becomes(address, 503, "waiting", "1 long lock")

    def test_probe_waits_for_the_repair(self) -> None:
        self.take_and_stop()
        self.empty_first_node()
        others = self.cluster.nodes[1:]
        for node in others:
            node.command("DEL", "redlock:agent")  # as after four times max_ttl
        self.expect(self.redlock("probe", self.urls[0]), 69, "not ready", "no agent", "1 long lock")
        self.expect(self.redlock("probe", self.urls[0], "--wait", "300ms"), 69, "no agent")
        becomes(self.sidecar(), 200, "votes", "no agent")
        self.cluster.nodes[0].command("SET", f"lock:{self.name}", "in the way")
        self.agent()
        support.eventually(lambda: all(node.command("EXISTS", "redlock:agent") for node in others), "the agent is noticed")
        self.expect(self.redlock("probe", self.urls[0]), 69, "not ready", "waiting", "1 long lock")
        self.expect(self.redlock("probe", self.urls[1]), 0)
        self.cluster.nodes[0].command("DEL", f"lock:{self.name}")
        self.assertEqual(self.redlock("probe", self.urls[0], "--wait", "20s").returncode, 0)
        self.assertGreater(self.ttls()[0], HOUR_MS / 2)

    def test_broken_lock_leaves_nothing_behind(self) -> None:
        self.take_and_stop()
        self.assertNotIn("lasting-keys", self.redlock("--json", "doctor").stdout)
        token = self.cluster.holder(self.name)
        self.assertIn("full TTL", self.expect(self.redlock("break", "--yes", self.name), 0).stdout)
        self.assertEqual(take(self.connect(self.agent()[1]), self.name, ttl=1000), "OK")
        for node in self.cluster.nodes:
            support.eventually(lambda: not node.command("KEYS", "redlock:index1:*"), "the audit drops its entry")
            self.assertLess(node.command("PTTL", f"redlock:value1:{token}"), 4000)


class WithDatabases(LongLockTest):
    count = 1
    databases = ("postgresql", "mariadb")

    def test_lock_is_repaired_from_the_indexes_of_both(self) -> None:
        self.take_and_stop()
        for url in self.urls:
            self.assertRegex(self.expect(self.redlock("probe", url), 0).stdout, "votes$")
        self.empty_first_node()
        self.agent()
        support.eventually(lambda: self.ttls()[0] > HOUR_MS / 2, "the lock is repaired")


class OnSQLite(LongLockTest):
    count = 0
    databases = ("sqlite",)

    def query(self, statement: str) -> list[object]:
        with closing(sqlite3.connect(self.urls[0].removeprefix("sqlite:"), isolation_level=None)) as database:
            return database.execute(statement).fetchall()

    def test_new_long_lock_shows_that_an_agent_runs(self) -> None:
        self.assertEqual(take(self.connect(self.agent()[1]), self.name, ttl=HOUR_MS), "OK")
        self.assertTrue(self.query("SELECT 1 FROM redlock_notes WHERE token = 'running'"))

    def test_audit_writes_a_lock_only_if_it_was_trimmed(self) -> None:
        self.take_and_stop()
        self.query("DELETE FROM redlock_notes WHERE token LIKE 'long1:%'")  # so that nobody renews it
        before = self.query("SELECT version FROM redlock_locks")
        self.agent()
        for _ in range(3):
            self.query("DELETE FROM redlock_notes WHERE token = 'running'")
            support.eventually(lambda: self.query("SELECT 1 FROM redlock_notes WHERE token = 'running'"), "an audit")
        self.assertEqual(self.query("SELECT version FROM redlock_locks"), before)
        self.query(f"UPDATE redlock_locks SET expires = {int(time.time() * 1000) + 3000}")
        support.eventually(lambda: self.ttls()[0] > HOUR_MS / 2, "the lock has its lifetime again")


if __name__ == "__main__":
    support.main()
