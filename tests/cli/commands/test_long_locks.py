"""What the commands for operators do about stored long locks. tests/release/stored has those of each release and store."""

import json
from typing import Any

from health_support import label
from long_locks import HOUR_MS, VERSION, store_long_lock
from support import PATIENT, Node, OwnNodesTest, main

REFUSED = 64
READ_ONLY = ("-@all", "+get", "+mget", "+pttl", "+type", "+time", "+info", "+scan")


class LongLocks(OwnNodesTest):
    count = 3

    def listed(self, *options: str) -> Any:
        return json.loads(self.expect(self.redlock(*PATIENT, *options, "--json", "status"), 0).stdout).get("long_locks")

    def findings(self, *options: str) -> dict[str, dict[str, str]]:
        found = json.loads(self.redlock(*PATIENT, *options, "--json", "doctor").stdout)["findings"]
        return {finding["id"]: finding for finding in found if finding["id"].startswith("long-locks")}

    def user(self, *rules: str) -> tuple[str, str]:
        for node in self.cluster.nodes:
            self.assertEqual(node.command("ACL", "SETUSER", "limited", "reset", "on", ">secret", *rules), "+OK")
        return ("--nodes", self.cluster.urls("limited:secret@"))

    def spare(self) -> Node:
        node = Node(self.cluster.directory)
        self.addCleanup(node.kill)
        return node

    def test_status_and_doctor_name_them_and_the_cure(self) -> None:
        self.assertEqual((self.listed(), self.findings()), (None, {}))
        store_long_lock(self.cluster.nodes, "lock:a b%41")
        store_long_lock(self.cluster.nodes[2:], "other:job", 2 * HOUR_MS)
        listed = self.listed()
        self.assertEqual((listed["count"], listed["complete"]), (2, True))
        self.assertEqual(
            [(each["key"], each["name"]) for each in listed["longest"]], [("other:job", None), ("lock:a b%41", "a b%41")]
        )
        self.assertAlmostEqual(listed["longest"][1]["time_left_ms"], HOUR_MS, delta=120_000)
        finding = self.findings()["long-locks"]
        self.assertEqual(finding["severity"], "warning")
        for text in (self.redlock(*PATIENT, "status").stdout, finding["what"] + finding["remedy"]):
            self.assert_mentions(text, "2 long locks", "'a b%41'", "'other:job'", "--prefix", "release", "redlock break")

    def test_doctor_calls_no_restart_safe_while_they_exist(self) -> None:
        def advice() -> tuple[str, str]:
            report = json.loads(self.redlock(*PATIENT, "--json", "doctor").stdout)
            [persistence] = [finding for finding in report["findings"] if finding["id"] == "persistence"]
            return persistence["remedy"], report["maintenance"][0]["remedy"]

        self.assertNotIn("long locks", "".join(advice()))
        store_long_lock(self.cluster.nodes, "lock:job")
        for remedy in advice():
            self.assert_mentions(remedy, "long locks")

    def test_stale_entries_do_not_count_even_for_a_read_only_user(self) -> None:
        for name in ("released", "taken", "ordinary", "hash", "held"):
            store_long_lock(self.cluster.nodes, f"lock:{name}")
        for node in self.cluster.nodes:
            node.command("DEL", "lock:released", "lock:hash")
            node.command("SET", "lock:taken", "a" * 32, "PX", HOUR_MS)
            node.command("PEXPIRE", "lock:ordinary", 30_356)
            node.command("HSET", "lock:hash", "field", "value")
        for options in ((), self.user("~*", *READ_ONLY)):
            listed = self.listed(*options)
            self.assertEqual(([each["name"] for each in listed["longest"]], listed["complete"]), (["held"], True))

    def test_an_index_that_exceeds_one_reply_is_read_completely(self) -> None:
        script = """for i = 1, 12000 do
            local key, token = 'lock:many:' .. i, string.format('%032x', i)
            redis.call('SET', key, token, 'EX', 3600)
            redis.call('APPEND', 'redlock:index1:' .. i % 1024, table.concat({ARGV[1], token, ARGV[2], key}, ' ') .. '\\n')
        end"""
        self.cluster.nodes[1].command("EVAL", script, 0, "9" * 13, VERSION)
        listed = self.listed()
        self.assertEqual((listed["count"], listed["complete"], len(listed["longest"])), (12000, True, 10))

    def test_a_user_who_cannot_check_cannot_replace_a_node(self) -> None:
        store_long_lock(self.cluster.nodes, "other:job")
        new = self.spare()
        new.command("ACL", "SETUSER", "limited", "on", ">secret", "~*", "+@all")
        for keys in (("~lock:*", "~redlock:*"), ("~lock:*", "~other:*", "~redlock:[^i]*")):
            with self.subTest(keys=keys):
                options = self.user(*keys, "+@all")
                self.assertFalse(self.listed(*options)["complete"])
                self.assertEqual(list(self.findings(*options)), ["long-locks-unknown"])
                replaced = self.redlock(*PATIENT, *options, "replace", label(self.cluster.nodes[0]), label(new))
                self.expect(replaced, REFUSED, "redlock:index1:*", "NOPERM")
        self.assertEqual(new.command("DBSIZE"), 0)

    def test_they_prevent_a_change_of_the_nodes_but_not_of_max_ttl(self) -> None:
        store_long_lock(self.cluster.nodes[:2], "lock:report")
        token, new = self.cluster.holder("report"), self.spare()
        marks = [node.command("MGET", "redlock:guard", "redlock:voters") for node in self.cluster.nodes]
        for line in (
            ("replace", label(self.cluster.nodes[0]), label(new)),
            ("--nodes", f"{self.cluster.urls()},{new.url()}", "init", "--reconfigure", "--yes"),
            ("init", "--force", "--yes"),
        ):
            with self.subTest(line=line):
                result = self.redlock(*PATIENT, *line)
                self.assertNotEqual(result.returncode, 0)
                self.assert_mentions(result.stdout + result.stderr, "'report'", "redlock break")
        self.assertEqual([node.command("MGET", "redlock:guard", "redlock:voters") for node in self.cluster.nodes], marks)
        self.assertEqual(new.command("DBSIZE"), 0)
        self.expect(self.redlock(*PATIENT, "probe", label(self.cluster.nodes[2])), 0)
        self.expect(self.redlock(*PATIENT, "--max-ttl", "5m", "init", "--reconfigure", "--yes"), 0)
        self.assert_held("report", str(token))

    def test_break_frees_them_and_their_leftovers(self) -> None:
        for selection in (("job",), ("job", "absent"), ("--match", "j*")):
            for nodes in (self.cluster.nodes, *([node] for node in self.cluster.nodes)):
                with self.subTest(selection=selection, nodes=[label(node) for node in nodes]):
                    store_long_lock(nodes, "lock:job")
                    self.assertEqual(self.listed()["count"], 1)
                    self.redlock(*PATIENT, "break", "--yes", "--now", *selection)
                    self.assertEqual(self.cluster.owners("job"), [None] * 3)
                    self.assertIsNone(self.listed())

    def test_break_waits_only_for_max_ttl(self) -> None:
        settings = (*PATIENT, "--max-ttl", "1s")
        self.expect(self.redlock(*settings, "init", "--reconfigure", "--yes"), 0)
        store_long_lock(self.cluster.nodes[:1], "lock:job")
        self.expect(self.redlock(*settings, "break", "--yes", "job"), 0)
        self.assertEqual(self.cluster.owners("job"), [None] * 3)


if __name__ == "__main__":
    main()
