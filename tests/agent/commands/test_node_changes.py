"""Administrative commands keep long locks, wait for their repair, or refuse."""

import json
import re
import shlex
import signal
import time
from pathlib import Path

import support
from agent_client import AgentTest, take
from cluster_support import ClusterTest
from shared.relay import Relay
from shared.stores import STORES
from support import Node, eventually

HOUR_MS = 3_600_000
SHORT_WAITS = {"REDLOCK_MAX_TTL": "1s", "REDLOCK_GUARD_GRACE": "0s"}
ACL_PAGE = Path(__file__).resolve().parents[3] / "docs/operate/acl.md"


def drop_copies(node: Node) -> None:
    """Leaves the node as if the agent's writes had never reached it."""
    for pattern in ("lock:*", "other:*", "redlock:value1:*", "redlock:index1:*", "redlock:long1:*"):
        if keys := node.command("KEYS", pattern):
            node.command("DEL", *keys)


class NodeChangeTest(support.OwnNodesTest, AgentTest):
    count = 5
    are_new = True
    members = 3

    def setUp(self) -> None:
        super().setUp()
        self.nodes = self.cluster.nodes
        self.settings = dict(SHORT_WAITS)
        self.use(*range(self.members))
        self.expect(self.redlock("init"), 0)

    def use(self, *numbers: int) -> None:
        self.settings["REDLOCK_NODES"] = ",".join(self.nodes[number].url() for number in numbers)

    def env(self, **changes: str) -> dict[str, str]:
        return super().env(**{**self.settings, **changes})

    def leave_lock(self, *options: str, prefix: str = "lock:") -> None:
        """Leaves a lock of an hour on all members, and no sign of an agent."""
        agent, port = self.agent("--prefix", prefix, *options)
        self.assertEqual(take(self.connect(port), self.name, ttl=HOUR_MS), "OK")
        nodes = [node for node in self.nodes if node.url() in self.settings["REDLOCK_NODES"].split(",")]
        eventually(lambda: all(node.command("PTTL", prefix + self.name) > HOUR_MS / 2 for node in nodes), "all have the lock")
        self.end(agent)
        for node in nodes:
            node.command("DEL", "redlock:agent")

    def add_user(self, name: str) -> tuple[str, ...]:
        """Creates a user of the manual that every server version accepts. Returns the options to log in."""
        rule = re.findall(rf"^user ({name} on >(\S+) .*)", ACL_PAGE.read_text(encoding="utf-8"), re.MULTILINE)[-1]
        for node in self.nodes:
            self.assertEqual(node.command("ACL", "SETUSER", *rule[0].split()), "+OK")
        Path(self.path(name)).write_text(rule[1], encoding="utf-8")
        Path(self.path(name)).chmod(0o600)
        return "--user", name, "--password-file", self.path(name)

    def assert_still_held(self) -> None:
        eventually(lambda: self.redlock("status").returncode == 0, "a majority votes")
        agent, port = self.agent()
        client = self.connect(port)
        eventually(lambda: client.ask("GET", self.name) == "me", "the holder is reported")
        self.assertIsNone(take(client, self.name, "rival", 500))
        self.end(agent)

    def free_lock(self) -> None:
        self.expect(self.redlock("break", "--yes", "--now", self.name), 0)


class Replace(NodeChangeTest):
    def arguments(self, old: int, new: int, *options: str) -> tuple[str, ...]:
        return "replace", self.nodes[old].url(), self.nodes[new].url(), *options

    def leaving(self) -> object:
        return json.loads(self.redlock("--json", "status").stdout)["leaving"]

    def test_the_advised_probe_has_the_new_list(self) -> None:
        self.leave_lock()
        new = f"127.0.0.1:{self.nodes[3].port}"
        done = self.redlock("--nodes", self.settings["REDLOCK_NODES"], "replace", self.nodes[0].url(), new)
        words = shlex.split(self.expect(done, 0).stdout.split("run: ")[1])
        self.use(3, 1, 2)
        self.assertEqual(words[-2:], ["--nodes", self.settings["REDLOCK_NODES"]])
        self.agent()
        self.expect(self.redlock(*words[1:]), 0)

    def test_second_replacement_waits_for_the_repair(self) -> None:
        self.leave_lock()
        self.assert_mentions(self.expect(self.redlock(*self.arguments(0, 3)), 0).stdout, "redlock probe")
        self.use(3, 1, 2)
        self.nodes[1].command("SET", "redlock:agent", 1, "PX", HOUR_MS)
        second = self.start(*self.arguments(1, 4))
        self.assert_mentions(second.stderr.readline(), "long lock", f":{self.nodes[1].port}")
        self.assertIsNone(self.leaving())
        self.agent()
        self.assertEqual(second.wait(support.LIMIT), 0)
        self.use(3, 4, 2)
        self.assert_still_held()

    def test_repair_waits_for_a_distant_node(self) -> None:
        self.leave_lock()
        drop_copies(self.nodes[2])
        for node in self.nodes:
            node.command("DEL", *(f"redlock:long1:{bucket}" for bucket in range(64)))  # so that only an audit finds it
        distant = self.distant_nodes(0.04)[0]
        self.agent("--nodes", f"127.0.0.1:{distant.port},{self.nodes[1].url()},{self.nodes[2].url()}")
        eventually(lambda: self.nodes[2].command("PTTL", "lock:" + self.name) > HOUR_MS / 2, "the lock is repaired")

    def test_agent_with_the_old_list_is_not_awaited_for_ever(self) -> None:
        self.leave_lock()
        self.agent()
        eventually(lambda: self.nodes[1].command("EXISTS", "redlock:agent"), "the agent is noticed")
        self.expect(self.redlock(*self.arguments(0, 3)), 0)
        refusal = self.expect(self.redlock(*self.arguments(1, 4)), 64).stderr.splitlines()[-1]
        self.assert_mentions(refusal, f"'{self.name}'", "node list", f":{self.nodes[3].port}")
        self.assertIsNone(self.leaving())

    def test_bare_majority_must_not_include_the_old_node(self) -> None:
        self.leave_lock()
        drop_copies(self.nodes[2])
        self.expect(self.redlock(*self.arguments(0, 3)), 64, f"'{self.name}'", "no agent", "redlock break")
        self.assertEqual(self.nodes[3].command("DBSIZE"), 0)
        self.assertIsNone(self.leaving())
        self.expect(self.redlock(*self.arguments(2, 3)), 0)
        self.use(0, 1, 3)
        self.assert_still_held()

    def test_lock_with_a_prefix_that_the_user_cannot_read_counts(self) -> None:
        self.leave_lock(prefix="other:")
        drop_copies(self.nodes[2])
        old, new = (self.nodes[number].url("locker:choose-a-password@") for number in (0, 3))
        self.expect(self.redlock(*self.add_user("locker"), "replace", old, new), 64, f"'other:{self.name}'")

    def test_index_that_cannot_be_read_prevents_the_replacement(self) -> None:
        for node in self.nodes:
            self.assertEqual(node.command("ACL", "SETUSER", "default", "resetkeys", "~lock:*", "~redlock:[^i]*"), "+OK")
        self.assert_mentions(self.expect(self.redlock(*self.arguments(0, 3)), 64).stderr, "redlock:index1:")
        self.assertIsNone(self.leaving())

    def test_dead_node_is_replaced_without_an_agent(self) -> None:
        self.leave_lock()
        self.nodes[0].kill()
        self.expect(self.redlock(*self.arguments(0, 3, "--old-is-off")), 0)
        self.use(3, 1, 2)
        self.assert_still_held()

    def test_lock_that_a_dead_node_may_decide_must_be_broken_first(self) -> None:
        self.leave_lock()
        drop_copies(self.nodes[2])
        self.nodes[0].kill()
        self.expect(self.redlock(*self.arguments(0, 3, "--old-is-off")), 64, f"'{self.name}'", "redlock break")
        self.free_lock()
        self.assertNotIn("probe", self.expect(self.redlock(*self.arguments(0, 3, "--old-is-off")), 0).stdout)

    def test_new_node_does_not_join_while_a_lock_depends_on_the_one_that_left(self) -> None:
        self.leave_lock()
        self.nodes[0].kill()
        first = self.start(*self.arguments(0, 3, "--old-is-off"), env=self.env(REDLOCK_GUARD_GRACE="1m"))
        eventually(self.leaving, "the old node leaves")
        first.send_signal(signal.SIGTERM)
        self.assertEqual(first.wait(support.LIMIT), 128 + signal.SIGTERM)
        drop_copies(self.nodes[2])
        self.assert_mentions(self.expect(self.redlock(*self.arguments(0, 3, "--old-is-off")), 64).stderr, f"'{self.name}'")
        self.assertIsNotNone(self.leaving())


class Init(NodeChangeTest):
    def refused(self, *options: str) -> None:
        result = json.loads(self.expect(self.redlock("--json", "init", "--yes", *options), 65).stdout)
        self.assert_mentions(" ".join(node["error"] or "" for node in result["nodes"]), f"'{self.name}'", "redlock break")

    def test_lock_survives_more_nodes_fewer_nodes_and_another_max_ttl(self) -> None:
        self.leave_lock()
        for size, max_ttl in ((5, "1500ms"), (3, "700ms")):
            self.use(*range(size))
            self.settings["REDLOCK_MAX_TTL"] = max_ttl
            self.expect(self.redlock("init", "--yes", "--reconfigure"), 0)
            self.assert_still_held()
            self.assertGreater(self.nodes[0].command("PTTL", "lock:" + self.name), HOUR_MS / 2)

    def test_reconfiguration_that_would_free_a_lock_writes_nothing(self) -> None:
        self.leave_lock()
        drop_copies(self.nodes[2])
        mark = self.nodes[0].command("GET", "redlock:guard")
        for numbers in ((0, 1, 2, 3, 4), (0, 2), (0, 2, 3)):
            self.use(*numbers)
            self.refused("--reconfigure")
        self.assertEqual(self.nodes[0].command("GET", "redlock:guard"), mark)

    def test_reconfiguration_stops_at_a_lock_that_appears_just_before_the_nodes_close(self) -> None:
        self.leave_lock()
        drop_copies(self.nodes[2])
        hidden = [(node, key) for node in self.nodes[:2] for key in node.command("KEYS", "redlock:index1:*")]
        for node, key in hidden:
            node.command("RENAME", key, f"hidden:{key}")

        def reveal(data: bytes) -> None:
            while b"being-reconfigured" in data and hidden:
                node, key = hidden.pop()
                node.command("RENAME", f"hidden:{key}", key)

        relay = Relay(self.nodes[3].port, before_forwarding=reveal)
        self.addCleanup(relay.close)
        self.use(0, 1, 2, 4)
        self.settings["REDLOCK_NODES"] += f",redis://127.0.0.1:{relay.port}"
        result = self.redlock("init", "--yes", "--reconfigure")
        self.assertEqual(hidden, [])
        self.assertNotEqual(result.returncode, 0)
        self.assert_mentions(result.stdout, f"'{self.name}'")

    def test_force_is_refused_only_if_a_lock_has_lost_its_majority(self) -> None:
        self.leave_lock()
        self.nodes[2].command("FLUSHALL")
        self.expect(self.redlock("init", "--yes", "--force"), 0)
        self.nodes[1].command("FLUSHALL")
        self.refused("--force")
        self.refused("--force-node", self.nodes[1].url())
        self.free_lock()
        self.expect(self.redlock("init", "--yes", "--force"), 0)

    def test_heal_stops_at_a_lock_that_the_node_granted_alone(self) -> None:
        self.nodes[0].command("FLUSHALL")
        self.use(0)
        self.expect(self.redlock("init"), 0)
        self.leave_lock()
        self.use(0, 1, 2)
        self.refused("--heal", self.nodes[0].url())
        self.assertEqual(self.redlock("status").returncode, 69)
        self.free_lock()
        self.expect(self.redlock("init", "--yes", "--heal", self.nodes[0].url()), 0)


class WithDatabases(NodeChangeTest):
    count = members = 1

    def test_lock_in_a_database_prevents_adding_nodes(self) -> None:
        for kind in ("postgresql", "mariadb"):
            with self.subTest(kind):
                store = STORES[kind](Path(self.directory))
                self.addCleanup(store.end)
                store.start()
                self.settings["REDLOCK_NODES"] = store.nodes()
                self.expect(self.redlock("init"), 0)
                agent, port = self.agent()
                self.assertEqual(take(self.connect(port), self.name, ttl=HOUR_MS), "OK")
                self.end(agent)
                self.settings["REDLOCK_NODES"] += "," + self.nodes[0].url()
                self.assert_mentions(self.expect(self.redlock("init", "--yes", "--reconfigure"), 65).stdout, self.name)


class Reports(NodeChangeTest):
    count = 3

    def missing(self, *login: str) -> list[int]:
        status = json.loads(self.expect(self.redlock(*login, "--json", "status"), 0).stdout)
        return [node.get("missing_long_locks", 0) for node in status["nodes"]]

    def findings(self, *login: str) -> list[tuple[str, list[str]]]:
        found = json.loads(self.redlock(*login, "--json", "doctor").stdout)["findings"]
        return [(finding["severity"], finding["nodes"]) for finding in found if finding["id"] == "missing-long-locks"]

    def test_status_and_doctor_name_the_node_that_lacks_copies(self) -> None:
        self.leave_lock()
        logins = (), self.add_user("doctor")
        for login in logins:
            self.assertEqual((self.missing(*login), self.findings(*login)), ([0, 0, 0], []))
        drop_copies(self.nodes[1])
        node = [f"127.0.0.1:{self.nodes[1].port}"]
        for login in logins:
            self.assertEqual((self.missing(*login), self.findings(*login)), ([0, 1, 0], [("warning", node)]))
        self.assert_mentions(self.redlock("status").stdout, "1 long lock")
        self.nodes[0].command("SET", "redlock:agent", 1, "PX", HOUR_MS)
        self.nodes[1].command("SET", "redlock:settling", 1, "PX", 9000)
        self.assertEqual(self.findings(), [("note", node)])

    def test_index_of_many_pages_is_read_completely(self) -> None:
        script = """local ends = ARGV[2]
            for i = 1, ARGV[1] do
              local token = string.format('%032x', i)
              redis.call('SET', 'lock:' .. i, token)
              redis.call('PEXPIREAT', 'lock:' .. i, ends)
              redis.call('APPEND', 'redlock:index1:' .. i % 1024, string.format('%s %s %040d lock:%d\\n', ends, token, 1, i))
            end"""
        ends = int(time.time() * 1000) + HOUR_MS
        for node, locks in zip(self.nodes, (12000, 12000, 11000)):
            self.assertIsNone(node.command("EVAL", script, 0, locks, ends))
        for login in ((), self.add_user("doctor")):
            self.assertEqual(self.missing(*login), [0, 0, 1000])

    def limited_user(self, *patterns: str) -> tuple[str, ...]:
        login = self.add_user("locker")
        for node in self.nodes:
            node.command("ACL", "SETUSER", "locker", "resetkeys", f"~lock:{self.name}", *patterns)
        return login

    def test_agent_that_is_limited_to_some_names_repairs_them(self) -> None:
        self.leave_lock()
        drop_copies(self.nodes[1])
        for node in self.nodes:  # so that only the audit can find the lock
            node.command("DEL", *(f"redlock:long1:{number}" for number in range(64)))
        self.agent(*self.limited_user("~redlock:*"))
        eventually(lambda: self.missing() == [0, 0, 0], "the lock is repaired")

    def test_probe_names_the_keys_that_its_user_may_not_read(self) -> None:
        login = self.limited_user("~redlock:guard", "~redlock:settling", "~redlock:voters")
        result = self.expect(self.redlock(*login, "probe", self.nodes[1].url()), 0)
        self.assert_mentions(result.stdout + result.stderr, "redlock:index1:*")

    def test_probe_waits_for_locks_of_other_prefixes(self) -> None:
        self.leave_lock(prefix="other:")
        drop_copies(self.nodes[1])
        self.expect(self.redlock("probe", self.nodes[1].url()), 69, "1 long lock")


class Slots(ClusterTest, AgentTest):
    def env(self, **changes: str) -> dict[str, str]:
        return super().env(REDLOCK_MAX_TTL="1s", **changes)

    def test_slot_that_a_lock_depends_on_stays(self) -> None:
        self.expect(self.redlock("init"), 0)
        agent, port = self.agent()
        self.assertEqual(take(self.connect(port), self.name, ttl=HOUR_MS), "OK")
        keys = {tag: f"{{{tag}}}lock:{self.name}" for tag in self.tags}
        eventually(lambda: all(self.redis.owner(tag).call("PTTL", keys[tag]) > HOUR_MS / 2 for tag in keys), "all have the lock")
        self.end(agent)
        for tag in self.tags:
            self.redis.owner(tag).call("DEL", f"{{{tag}}}redlock:agent")
        self.redis.owner(self.tags[2]).call("DEL", keys[self.tags[2]])
        self.expect(self.redlock("replace", self.urls(self.tags[0]), self.urls("new")), 64, f"'{self.name}'", "no agent")
        self.start("replace", self.urls(self.tags[2]), self.urls("new"))
        eventually(lambda: json.loads(self.redlock("--json", "status").stdout)["leaving"], "the slot without a copy leaves")


if __name__ == "__main__":
    support.main()
