"""redlock break with several names, a pattern or a dry run."""

import json
import signal
import subprocess
from typing import Any

from support import LIMIT, OwnNodesTest, Typed, eventually, main

STORE = "for i = 1, ARGV[1] do redis.call('set', 'lock:many:' .. i, ARGV[2], 'px', ARGV[3]) end"
OLD, NEW = "a" * 32, "b" * 32


class BreakMany(OwnNodesTest):
    count = 3

    def store(self, count: int, ttl: int = 25_000) -> None:
        for node in self.cluster.nodes:
            node.command("EVAL", STORE, 0, count, OLD, ttl)

    def set_owners(self, name: str, *owners: str) -> None:
        for node, owner in zip(self.cluster.nodes, owners):
            node.command("SET", "lock:" + name, owner, "PX", 25_000) if owner else node.command("DEL", "lock:" + name)

    def breaks(self, code: int, *arguments: str) -> dict[str, dict[str, Any]]:
        result = self.expect(self.redlock("--json", "break", *arguments), code)
        return {lock["name"]: lock for lock in json.loads(result.stdout)["breaks"]}

    def results(self, code: int, *arguments: str) -> dict[str, str]:
        return {name: lock["result"] for name, lock in self.breaks(code, *arguments).items()}

    def ask(self, *arguments: str) -> Typed:
        talk = Typed(["break", *arguments], self.env(), columns=80)
        self.addCleanup(talk.close)
        talk.expect(r"\[y/N\] ")
        return talk

    def test_names_and_a_pattern(self) -> None:
        self.store(3)
        token = self.take("other")
        self.assertEqual(self.results(0, "-y", "--now", "many:1", "free", "many:1"), {"many:1": "broken", "free": "nothing"})
        self.assertEqual(self.results(0, "-y", "--now", "--match", "many:?"), {"many:2": "broken", "many:3": "broken"})
        self.assertEqual(self.results(1, "-y", "--match", "many:?"), {})
        self.assertEqual(self.results(1, "-y", "many:1", "many:2"), {"many:1": "nothing", "many:2": "nothing"})
        self.assert_held("other", token)

    def test_the_scripts_are_not_uploaded_for_each_lock(self) -> None:
        self.store(200)
        node = self.cluster.nodes[0]
        before = int(node.facts("INFO", "stats")["total_net_input_bytes"])
        self.assertEqual(list(self.results(0, "-y", "--now", "--match", "many:*").values()), ["broken"] * 200)
        self.assertLess(int(node.facts("INFO", "stats")["total_net_input_bytes"]) - before, 200 * 1000)

    def test_a_name_is_never_a_pattern(self) -> None:
        self.store(1)
        for names in (["many:*"], ["many:*", "free"]):
            self.expect(self.redlock("break", "--yes", "--now", *names), 1, "--match 'many:*'")
        self.take("many:*")
        self.expect(self.redlock("break", "--yes", "--now", "many:*"), 0)
        self.assert_held("many:1", OLD)

    def test_a_dry_run_only_reads(self) -> None:
        self.store(2)
        before = [node.facts("INFO", "persistence")["rdb_changes_since_last_save"] for node in self.cluster.nodes]
        locks = self.breaks(0, "--dry-run", "--match", "*")
        self.assertEqual([(lock["result"], lock["owner"]) for lock in locks.values()], [("would_break", OLD)] * 2)
        self.assertEqual(self.results(1, "--dry-run", "free"), {"free": "nothing"})
        self.assertEqual(
            [node.facts("INFO", "persistence")["rdb_changes_since_last_save"] for node in self.cluster.nodes], before
        )

    def test_each_lock_stays_blocked_for_its_own_lease_and_the_waits_overlap(self) -> None:
        self.start("run", "--ttl", "5s", "short", "--", "sleep", "600")  # extends it, however long the search takes
        self.cluster.held_everywhere("short")
        self.store(2000)
        breaker = self.start("--json", "break", "--yes", "short", "--match", "many:*")
        eventually(lambda: OLD not in self.cluster.owners("many:999"), "the last lock is revoked")
        self.assertIsNotNone(self.cluster.holder("many:1"))
        self.assert_free("short")
        self.assertIsNotNone(self.cluster.holder("many:1"))
        locks = json.loads(breaker.communicate(timeout=LIMIT)[0])["breaks"]
        self.assertEqual((breaker.returncode, [lock["result"] for lock in locks]), (0, ["broken"] * 2001))
        self.assertEqual([node.command("KEYS", "lock:*") for node in self.cluster.nodes], [[]] * 3)

    def test_a_hanging_node_is_not_awaited_for_every_batch(self) -> None:
        self.store(5000, 600_000)
        hanging = self.cluster.nodes[0]
        hanging.pause()
        self.addCleanup(hanging.resume)
        self.assertEqual(set(self.results(0, "-y", "--now", "--match", "*").values()), {"broken"})
        self.assertEqual([node.command("KEYS", "lock:*") for node in self.cluster.nodes[1:]], [[]] * 2)

    def test_nothing_is_broken_without_a_majority_or_a_complete_search(self) -> None:
        self.store(2)
        for node in self.cluster.nodes:
            node.command("ACL", "SETUSER", "default", "-scan")
        self.expect(self.redlock("break", "--yes", "--now", "--match", "*"), 77, "+scan")
        for node in self.cluster.nodes[1:]:
            node.kill()
        self.assertEqual(self.results(69, "-y", "--now", "many:1", "free"), {"many:1": "failed", "free": "failed"})
        self.assertEqual(self.cluster.nodes[0].command("GET", "lock:many:1"), OLD)

    def test_data_of_another_program_stays(self) -> None:
        self.store(1)
        for node in self.cluster.nodes:
            node.command("RPUSH", "lock:list", "x")
        self.assertEqual(self.results(65, "-y", "--now", "--match", "*"), {"list": "failed", "many:1": "broken"})
        self.assertEqual(self.cluster.nodes[0].command("LLEN", "lock:list"), 1)

    def test_shared_locks_and_split_votes(self) -> None:
        for _ in range(2):
            self.expect(self.redlock("acquire", "--shared", "--ttl", "25s", "read"), 0)
        self.set_owners("split", OLD, NEW, "")
        self.assertEqual(self.results(0, "-y", "--now", "--match", "*"), {"read": "broken", "split": "broken"})
        self.assert_free("read")
        self.assert_free("split")

    def test_the_answer_no_leaves_the_locks(self) -> None:
        self.store(2)
        talk = self.ask("--match", "*")
        self.assert_mentions(talk.seen, "many:1", "many:2", OLD[:8], "2 locks")
        talk.type("n\n")
        self.assertEqual(talk.wait(), 75)
        self.assert_held("many:1", OLD)

    def test_only_the_holders_that_were_shown_lose_their_locks(self) -> None:
        self.store(2)
        self.set_owners("overtaken", OLD, OLD, NEW)
        self.set_owners("outvoted", OLD, OLD, NEW)
        self.set_owners("undecided", OLD, NEW, "")
        talk = self.ask("--now", "free", "--match", "*")
        for name in ("many:2", "many:3", "overtaken", "free"):
            self.set_owners(name, NEW, NEW, NEW)
        self.set_owners("undecided", OLD, NEW, NEW)
        talk.type("y\n")
        self.assertEqual(talk.wait(), 75)
        self.assert_free("many:1")
        self.assertEqual(self.cluster.owners("outvoted"), [None, None, NEW])
        for name in ("many:2", "many:3", "overtaken", "undecided", "free"):
            self.assert_held(name, NEW)

    def test_after_an_interrupt_the_keys_expire(self) -> None:
        self.store(2)
        breaker = self.start("--json", "break", "--yes", "--match", "*", stderr=subprocess.DEVNULL)
        eventually(lambda: OLD not in self.cluster.owners("many:2"), "both keys are replaced")
        breaker.send_signal(signal.SIGTERM)
        locks = json.loads(breaker.communicate(timeout=LIMIT)[0])["breaks"]
        self.assertEqual(breaker.returncode, 128 + signal.SIGTERM)
        self.assertEqual([(lock["result"], lock["expires_in_ms"] > 0) for lock in locks], [("interrupted", True)] * 2)
        self.assertIsNotNone(self.cluster.holder("many:1"))


if __name__ == "__main__":
    main()
