"""run, acquire, inspect and break with locks that several clients hold: readers, and permits."""

import json
import subprocess

from support import LIMIT, PATIENT, PROGRAM, ProgramTest, eventually, main


class Shared(ProgramTest):
    def hold(self, *options: str) -> subprocess.Popen[str]:
        """Starts a `run` that holds the lock until it gets a line on its standard input."""
        holder = self.start("run", *options, self.name, "--", "sh", "-c", "echo in; read line", stdin=subprocess.PIPE)
        assert holder.stdout is not None
        self.assertEqual(holder.stdout.readline(), "in\n")
        return holder

    def let_go(self, holder: subprocess.Popen[str]) -> None:
        holder.communicate("\n", timeout=LIMIT)

    def attempt(self, *options: str) -> int:
        return self.redlock("run", "--try", *PATIENT, *options, self.name, "--", "true").returncode

    def test_readers_share_and_writers_do_not(self) -> None:
        first = self.hold("--shared")
        self.assertEqual(self.attempt("--shared"), 0)
        self.assertEqual(self.attempt(), 75)
        self.let_go(first)
        self.assert_free(self.name)
        self.assertEqual(self.attempt(), 0)
        self.hold()
        self.assertEqual(self.attempt("--shared"), 75)

    def test_as_many_as_there_are_permits(self) -> None:
        token = self.expect(self.redlock("acquire", "--permits", "2", "--ttl", "30s", self.name), 0).stdout.strip()
        self.hold("--permits", "2")
        self.assertEqual(self.attempt("--permits", "2"), 75)
        self.assertGreaterEqual(sum(token in str(owner) for owner in self.cluster.owners(self.name)), 3)
        self.expect(self.redlock("release", self.name, token), 0)
        eventually(lambda: not any(token in str(owner) for owner in self.cluster.owners(self.name)), "the permit is returned")
        self.assertEqual(self.attempt("--permits", "2"), 0)
        self.assertEqual(self.attempt("--permits", "1"), 75)

    def test_inspect_lists_the_holders(self) -> None:
        self.hold("--permits", "3")
        self.hold("--permits", "3")
        lock = json.loads(self.expect(self.redlock("--json", "inspect", self.name), 0).stdout)["locks"][0]
        self.assertEqual(lock["verdict"], "held")
        first, second = sorted(holder["permit"] for holder in lock["holders"])
        self.assertTrue(1 <= first < second <= 3, (first, second))
        self.assertIn(lock["owner"], [holder["token"] for holder in lock["holders"]])
        table = self.expect(self.redlock("inspect", self.name), 0).stdout
        self.assertIn("2 permits taken", table)
        for holder in lock["holders"]:
            self.assertIn(holder["token"], table)

    def test_a_token_extends_and_releases_its_share(self) -> None:
        tokens = [self.expect(self.redlock("acquire", "--ttl=10s", "--shared", *PATIENT, self.name), 0).stdout.strip() for _ in range(2)]
        for token in tokens:
            self.expect(self.redlock("extend", *PATIENT, self.name, token), 0)
        self.expect(self.redlock("release", *PATIENT, self.name, tokens[0]), 0)
        self.assertEqual(self.attempt(), 75)
        self.expect(self.redlock("release", *PATIENT, self.name, tokens[1]), 0)
        self.assert_free(self.name)
        self.assertEqual(self.attempt(), 0)

    def test_break_ends_all_holders(self) -> None:
        for _ in range(2):
            self.expect(self.redlock("acquire", "--shared", "--ttl", "4s", *PATIENT, self.name), 0)
        self.expect(self.redlock("break", "--yes", self.name), 0)
        self.assertEqual(self.attempt(), 0)

    def test_a_share_inside_a_share_is_refused(self) -> None:
        """A writer may wait for the outer command. The inner one would then wait behind this writer, so none of them
        would ever go on."""
        for options in (("--shared",), ()):
            inner = [PROGRAM, "run", *options, self.name, "--", "true"]
            self.expect(self.redlock("run", "--shared", self.name, "--", *inner), 64, f"'{self.name}'", "deadlock")

    def test_wrong_options(self) -> None:
        for options, *facts in ((("--permits", "0"), "'0'", "999"), (("--permits", "many"), "'many'", "999"),
                                (("--permits", "2", "--shared"), "--shared")):
            with self.subTest(options=options):
                self.expect(self.redlock("run", *options, self.name, "--", "true"), 64, "--permits", *facts)


if __name__ == "__main__":
    main()
