"""A database number or a pasted prefix that separates a client's locks from those of the others is reported."""

import json
import re
from pathlib import Path

import support

ACL_PAGE = Path(__file__).resolve().parents[3] / "docs/operate/acl.md"


class LockSpace(support.OwnNodesTest):
    count = 3

    def database(self, number: int, login: str = "") -> tuple[str, str]:
        return "--nodes", ",".join(f"{node.url(login)}/{number}" for node in self.cluster.nodes)

    def lock(self, *options: str) -> list[str]:
        """Takes and releases a lock, and returns the warnings."""
        return list(self.expect(self.redlock(*options, "run", "--try", self.name, "--", "true"), 0).stderr.splitlines())

    def assert_warns(self, text: str, *options: str) -> None:
        """The warning appears once with -v. Otherwise, nothing is printed that cron would mail."""
        self.assertEqual(self.lock(*options), [])
        token = self.expect(self.redlock(*options, "acquire", "--ttl=10s", self.name), 0)
        released = self.expect(self.redlock(*options, "release", self.name, token.stdout.strip()), 0)
        self.assertEqual(token.stderr + released.stderr, "")
        self.assertEqual(sum(text in line and " warning " in line for line in self.lock("-v", *options)), 1)

    def database_warnings(self, *options: str) -> list[str]:
        return [line for line in self.lock("-v", *options) if re.search(r"database \d", line)]

    def findings(self, *options: str) -> set[str]:
        return {finding["id"] for finding in json.loads(self.redlock(*options, "--json", "doctor").stdout)["findings"]}

    def add_documented_user(self, name: str, *more: str) -> str:
        """Creates the first variant of the user that the servers accept, and returns the login for a URL."""
        variants = re.findall(rf"^user {name} (.*)", ACL_PAGE.read_text(encoding="utf-8"), re.MULTILINE)
        for node in self.cluster.nodes:
            self.assertIn("+OK", (node.command("ACL", "SETUSER", name, *rules.split(), ">s3cret", *more) for rules in variants))
        return f"{name}:s3cret@"

    def test_clients_of_both_databases_are_warned_once(self) -> None:
        self.expect(self.redlock(*self.database(1), "init", "--force", "--yes"), 0)
        locker, doctor = self.add_documented_user("locker", "+select"), self.add_documented_user("doctor", "+select")
        for own, other in ((0, 1), (1, 0)):
            text = f'uses database {own}, but deployment "default" also exists in database {other}'
            self.assert_warns(text, *self.database(own, locker))
            self.assertIn("other-database", self.findings(*self.database(own, doctor)))

    def test_first_mistaken_client_is_warned_and_stays_in_its_database(self) -> None:
        waiter = self.start("-v", *self.database(1), "run", "--wait", "20s", self.name, "--", "true")
        self.assertTrue(any(re.search("database 1.*database 0", line) for line in waiter.stderr))
        for node in self.cluster.nodes:
            support.eventually(lambda: "db1:" in node.command("INFO", "keyspace"), "the node settles in database 1")
            self.assertEqual(re.findall(r"name=redlock .* db=(\d+)", node.command("CLIENT", "LIST")), ["1"])
            self.assertEqual(node.command("EXISTS", "redlock:settling"), 0)

    def test_another_deployment_other_data_and_outdated_marks_are_no_finding(self) -> None:
        staging = (*self.database(1), "--deployment", "staging")
        self.expect(self.redlock(*staging, "init", "--force", "--yes"), 0)
        store = "redis.call('SELECT', ARGV[1]) redis.call(ARGV[2], 'redlock:guard', ARGV[3])"
        mark_of_another_run = self.cluster.nodes[0].command("GET", "redlock:guard")
        for node in self.cluster.nodes[1:]:
            self.assertIsNone(node.command("EVAL", store, 0, 2, "LPUSH", "a list"))
            self.assertIsNone(node.command("EVAL", store, 0, 3, "SET", mark_of_another_run))
        for options in ((), staging):
            self.assertEqual(self.database_warnings(*options), [])
            self.assertNotIn("other-database", self.findings(*options))

    def test_user_without_select_locks_as_usual(self) -> None:
        self.expect(self.redlock(*self.database(1), "init", "--force", "--yes"), 0)
        options = self.database(0, self.add_documented_user("locker"))
        self.assertEqual(self.database_warnings(*options), [])
        for node in self.cluster.nodes:
            if not node.is_older_than(7):
                self.assertEqual(node.command("ACL", "LOG"), [])
        self.assertNotIn("other-database", self.findings(*options))

    def test_pasted_prefix_is_reported_and_used_as_it_is(self) -> None:
        self.take(self.name)
        config = Path(self.path("redlock.conf"))
        for prefix, shown in (("“lock:”", "typographic quotes"), ("\u00a0lock:", "<U+00A0>lock:"), ("lock:\u200b", "<U+200B>")):
            config.write_text(f'prefix = "{prefix}"\n', encoding="utf-8")
            for options in (("--prefix", prefix), ("--config", str(config))):
                (line,) = self.lock(*options)
                self.assertIn(shown, line)
                self.assertEqual(self.lock("-q", *options), [])
            self.assertIn("suspicious-prefix", self.findings("--prefix", prefix))
        self.assertNotIn("suspicious-prefix", self.findings())

    def test_joiners_are_reported_by_default_only_where_no_spelling_needs_them(self) -> None:
        self.assert_warns("<U+200C>", "--prefix", "قفل\u200cها:")
        self.assert_warns("<U+200D>", "--prefix", "❤\ufe0f\u200d🔥:")
        for prefix in ("lock:\u200d", "\u200d\u200dlock:", "锁\u200b:"):
            self.assertEqual(len(self.lock("--prefix", prefix)), 1)

    def test_warning_about_an_even_node_count_does_not_repeat_the_prefix(self) -> None:
        nodes = ",".join(node.url() for node in self.cluster.nodes[:2])
        _, line = self.redlock("--prefix", "«lock:»", "--nodes", nodes, "status").stderr.splitlines()
        self.assertIn("2 nodes", line)


if __name__ == "__main__":
    support.main()
