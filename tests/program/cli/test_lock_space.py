"""A database number or a pasted prefix that separates a client's locks from those of the others is reported."""

import json
import re
import select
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
        (line,) = self.lock(*options)
        self.assertIn(text, line)

    def findings(self, *options: str) -> set[str]:
        return {finding["id"] for finding in json.loads(self.redlock(*options, "--json", "doctor").stdout)["findings"]}

    def add_documented_user(self, name: str, *more: str) -> str:
        """Creates the first variant of the user that the servers accept, and returns the login for a URL."""
        variants = re.findall(rf"^user {name} (.*)", ACL_PAGE.read_text(encoding="utf-8"), re.MULTILINE)
        for node in self.cluster.nodes:
            self.assertIn("+OK", (node.command("ACL", "SETUSER", name, *rules.split(), ">s3cret", *more) for rules in variants))
        return f"{name}:s3cret@"

    def test_clients_of_both_databases_are_warned_once(self) -> None:
        self.expect(self.redlock(*self.database(1), "init"), 0)
        locker, doctor = self.add_documented_user("locker", "+select"), self.add_documented_user("doctor", "+select")
        for own, other in ((0, 1), (1, 0)):
            text = f'uses database {own}, but deployment "default" also exists in database {other}'
            self.assert_warns(text, *self.database(own, locker))
            self.assertIn("other-database", self.findings(*self.database(own, doctor)))
        self.assertEqual(self.lock("-q"), [])

    def test_first_mistaken_client_is_warned_and_stays_in_its_database(self) -> None:
        waiter = self.start(*self.database(1), "run", self.name, "--", "true")
        self.assertTrue(select.select([waiter.stderr], [], [], support.LIMIT)[0])
        self.assertRegex(waiter.stderr.readline(), "database 1.*database 0")
        for node in self.cluster.nodes:
            support.eventually(lambda: "db1:" in node.command("INFO", "keyspace"), "the node settles in database 1")
            self.assertEqual(re.findall(r"name=redlock .* db=(\d+)", node.command("CLIENT", "LIST")), ["1"])
            self.assertEqual(node.command("EXISTS", "redlock:settling"), 0)

    def test_another_deployment_other_data_and_outdated_marks_are_no_finding(self) -> None:
        staging = (*self.database(1), "--deployment", "staging")
        self.expect(self.redlock(*staging, "init"), 0)
        store = "redis.call('SELECT', ARGV[1]) redis.call(ARGV[2], 'redlock:guard', ARGV[3])"
        mark_of_another_run = self.cluster.nodes[0].command("GET", "redlock:guard")
        for node in self.cluster.nodes[1:]:
            self.assertIsNone(node.command("EVAL", store, 0, 2, "LPUSH", "a list"))
            self.assertIsNone(node.command("EVAL", store, 0, 3, "SET", mark_of_another_run))
        for options in ((), staging):
            self.assertEqual(self.lock(*options), [])
            self.assertNotIn("other-database", self.findings(*options))

    def test_user_without_select_locks_as_usual(self) -> None:
        self.expect(self.redlock(*self.database(1), "init"), 0)
        options = self.database(0, self.add_documented_user("locker"))
        self.assertEqual(self.lock(*options), [])
        for node in self.cluster.nodes:
            if not node.versions()[0].startswith("6."):
                self.assertEqual(node.command("ACL", "LOG"), [])
        self.assertNotIn("other-database", self.findings(*options))

    def test_pasted_prefix_is_reported_and_used_as_it_is(self) -> None:
        self.take(self.name)
        config = Path(self.path("redlock.conf"))
        for prefix, shown in (("“lock:”", "typographic quotes"), ("\u00a0lock:", "<U+00A0>lock:"), ("lock:\u200b", "<U+200B>")):
            config.write_text(f"prefix = {prefix}\n", encoding="utf-8")
            for options in (("--prefix", prefix), ("--config", str(config))):
                self.assert_warns(shown, *options)
                self.assertEqual(self.lock("-q", *options), [])
            self.assertIn("suspicious-prefix", self.findings("--prefix", prefix))
        self.assertNotIn("suspicious-prefix", self.findings())


if __name__ == "__main__":
    support.main()
