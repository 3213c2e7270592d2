"""Tests that scripts/old-and-new detects differences between two versions, by comparing today's CLI and headers
with slightly changed copies."""

from __future__ import annotations

import argparse
import contextlib
import io
import json
import os
import re
import shlex
import shutil
import subprocess
import tempfile
import unittest
from collections.abc import Sequence
from pathlib import Path
from unittest import mock

import abi
import stalls
from commands import SHARED, Scene, compared, written_scenes
from compare import Call, Comparison, neutral_reply
from crowd import history_of
from differences import BadList, Difference, intended, report, unintended
from programs import EMPTIED, failures, is_wording, make_tree
from prose import wording_of
from released_tests import known_objects, lenient, selected_tests, without_new_keys
from versions import ROOT, released_versions

PROGRAM = Path(os.environ["REDLOCK_PROGRAM"])
SCENE = Scene("some", SHARED + """redlock init
token=$(redlock acquire a)
everywhere a
redlock --json acquire --try a
redlock --json extend a "$token"
redlock --json release a "$token"
""", servers=1)


class Place(unittest.TestCase):
    def setUp(self) -> None:
        self.place = Path(tempfile.mkdtemp(prefix="redlock-old-and-new-"))
        self.addCleanup(shutil.rmtree, self.place)
        self.schema = json.loads((ROOT / "docs/redlock.schema.json").read_text(encoding="utf-8"))


class Commands(Place):
    def changed(self, out: str = "", err: str = "", code: str = "") -> list[str]:
        """Changes the CLI's output with sed and its exit code, and returns the differences that are found."""
        other = self.place / "other"
        other.write_text(f"""#!/bin/bash
out=$(mktemp -p {shlex.quote(str(self.place))}) && err=$out.err
{shlex.quote(str(PROGRAM))} "$@" >"$out" 2>"$err"
code=$?
{f'((code == {code.split()[0]})) && code={code.split()[1]}' if code else ''}
sed -E {shlex.quote(out)} "$out"
sed -E {shlex.quote(err)} "$err" >&2
exit $code
""", encoding="utf-8")
        other.chmod(0o755)
        options = argparse.Namespace(old=PROGRAM, new=other, released=ROOT, verbose=False)
        return [each.what for each in compared(SCENE, options, Comparison(self.schema))]

    def seen(self, found: list[str], line: str, what: str) -> None:
        self.assertIn(f"some: redlock {line}: {what}", found)

    def test_differences_that_break_users_are_found(self) -> None:
        self.seen(self.changed(code="75 74"), "--json acquire --try a", "exit code 74, was 75")
        found = self.changed(out='s/"validity_ms"/"validity"/; s/"released"/"done"/; s/"code":"contended"/"code":"held"/')
        self.seen(found, "--json extend a TOKEN", "JSON: validity_ms is missing")
        self.seen(found, "--json release a TOKEN", 'JSON: result is "done", was "released"')
        self.seen(found, "--json acquire --try a", 'JSON: error.code is "held", was "contended"')
        found = self.changed(out='s/"validity_ms":[0-9]+/&.5/')
        self.seen(found, "--json extend a TOKEN", "JSON: does not fit the released schema")
        self.seen(self.changed(out="s/^([0-9a-f]{32})$/token \\1/"), "acquire a", "standard output is another text")

    def test_new_keys_and_other_messages_are_allowed(self) -> None:
        out = 's/^\\{/{"new":{"key":1},/; s/"message":"[^"]*"/"message":"other words"/'
        self.assertEqual(self.changed(out=out, err="s/held/taken/"), [])

    def test_new_output_on_standard_error_is_found(self) -> None:
        comparison = Comparison(self.schema)
        silent, spoken = (Call("redlock run a -- true", 0, "", err) for err in ("", "note\n"))
        self.assertEqual(comparison.differences(silent, spoken), ["standard error is no longer empty"])

    def test_replies_of_the_agent_may_differ_only_in_words_and_times(self) -> None:
        def differences(*replies: str) -> list[str]:
            return Comparison(self.schema).differences(*(Call("redis-cli X", 0, neutral_reply(each), "") for each in replies))
        self.assertEqual(differences("(error) ERR some words", "(error) ERR other words"), [])
        self.assertEqual(differences("(integer) 19950", "(integer) 19872"), [])
        for pair in (("(error) NOQUORUM x", "(error) ERR x"), ("(integer) 1", "(integer) 0"), ("(nil)", "OK")):
            self.assertEqual(differences(*pair), ["standard output is another text"])

    def test_a_version_gets_only_the_scenes_that_it_can_play(self) -> None:
        first, last = ({scene.name for scene in written_scenes(released_versions()[i])} for i in (0, -1))
        self.assertLess(first, last)
        self.assertIn("agent", last - first)


class Lenient(Place):
    def setUp(self) -> None:
        super().setUp()
        (self.place / "a.cpp").write_text('// nightly report\nsay("the kettle sings " + value + " as we "\n    "expected");')

    def tolerates(self, check, first, second) -> bool:
        with contextlib.redirect_stderr(io.StringIO()), contextlib.suppress(AssertionError):
            lenient(check, wording_of(self.place))(self, first, second)
            return True
        return False

    def assert_verdict(self, expected: str, found: str, tolerated: bool) -> None:
        with self.subTest(expected=expected, found=found):
            self.assertEqual(self.tolerates(unittest.TestCase.assertIn, expected, found), tolerated)
            self.assertEqual(self.tolerates(unittest.TestCase.assertIn, expected.encode(), found.encode()), tolerated)
            self.assertEqual(self.tolerates(unittest.TestCase.assertRegex, found, expected), tolerated)
            self.assertEqual(self.tolerates(unittest.TestCase.assertRegex, found, re.compile(expected)), tolerated)

    def test_a_reworded_message_must_keep_each_fact(self) -> None:
        for fact, wrong in (("0123456789abcdef", "0123456789abcdee"), ("30s", "130s"), ("2 of 3", "3 of 2"), ("7", "70"),
                            ("'job'", "'other'"), ("my_lock", "lock"), ("host:6379", "host:6380"), ("/etc/a", "/etc/b"),
                            ("--ttl", "--wait"), ("ready", "not ready"), ("not ready", "ready"), ("held", "free"),
                            ("NOQUORUM", "ERR"), ("no_quorum", "contended"), ("old-locks", "open")):
            self.assert_verdict(f"the kettle sings {fact}, as we expected", f"other words about {fact}.", True)
            self.assert_verdict(f"the kettle sings {fact}, as we expected", f"other words about {wrong}.", False)
            self.assert_verdict(fact, "other words", False)

    def test_only_text_of_the_released_messages_is_prose(self) -> None:
        for expected, tolerated in (("kettle sings", True), ("we expected", True), ("kettle", False), ("nightly report", False)):
            self.assert_verdict(expected, "other words", tolerated)

    def test_a_missing_message_or_element_is_not_tolerated(self) -> None:
        self.assert_verdict("kettle sings", "\n", False)
        self.assertFalse(self.tolerates(unittest.TestCase.assertIn, "kettle sings", ["a list"]))

    def test_a_pattern_keeps_its_facts(self) -> None:
        for found, tolerated in (("wait 29s", True), ("wait 19s", False)):
            self.assertEqual(self.tolerates(unittest.TestCase.assertRegex, found, r"^the kettle .* (30|2\d)s\n$"), tolerated)


class Sections(unittest.TestCase):
    def test_two_holders_are_found(self) -> None:
        for ends in ("out a\nout b\n", "out b\nout a\n"):
            self.assertEqual(history_of("in a old 1\nin b new 2\n" + ends).faults(), ["two holders at once, in 1 of 2 sections"])

    def test_a_token_that_does_not_grow_is_found(self) -> None:
        for fence in (6, 7):
            found = history_of(f"in a old 7\nout a\nin b new {fence}\nout b\n").faults()
            self.assertEqual(found, ["a fencing token did not grow, in 1 of 2 sections"])

    def test_a_command_that_was_ended_is_no_fault(self) -> None:
        history = history_of("in a old 1\nin b new 2\nout b\nin c old 3\nou")
        self.assertEqual((history.faults(), history.hand_overs()), ([], 1))


class Repetition(Place):
    def outcome(self, stall: float, *runs: list[Difference]) -> tuple[list[Difference], list[Sequence[str]], str]:
        """Returns the result of a job with these runs, the tests that it was asked for each time, and the output."""
        asked: list[Sequence[str]] = []

        def job(only: Sequence[str]) -> list[Difference]:
            asked.append(only)
            return runs[len(asked) - 1]
        with mock.patch.object(stalls, "Meter") as meter, contextlib.redirect_stdout(io.StringIO()) as out:
            meter.return_value.__enter__.return_value.longest_stall.return_value = stall
            return stalls.run_all("tests", {"job": job}, self.place / "none.txt"), asked, out.getvalue()

    def test_a_failure_without_a_stall_is_final(self) -> None:
        failed = [Difference("a fails", late_test="a")]
        self.assertEqual(self.outcome(stalls.MARGIN, failed, []), (failed, [()], ""))

    def test_a_stall_excuses_nothing_but_a_missed_deadline(self) -> None:
        failed = [Difference("two holders")]
        self.assertEqual(self.outcome(1, failed, []), (failed, [()], ""))

    def test_after_a_stall_the_late_test_runs_once_more(self) -> None:
        failed = [Difference("a fails", late_test="a")]
        for again in ([], failed):
            found, asked, said = self.outcome(1, failed, again)
            self.assertEqual((found, asked), (again, [(), ["a"]]))
            self.assertTrue(said.startswith("REPEATED: tests: job: the machine stalled for 1000 ms"), said)


class Listed(Place):
    def listed(self, text: str) -> Path:
        path = self.place / "intended.txt"
        path.write_text(text, encoding="utf-8")
        return path

    def test_entry_matches_only_its_own_difference(self) -> None:
        path = self.listed("# Comment\ncommands: a: redlock *: exit code 0, was 64\n    It is a new option.\n")
        other = Difference("a: redlock x: exit code 1, was 64")
        self.assertEqual(unintended("commands", [Difference("a: redlock x: exit code 0, was 64"), other], path), [other])
        self.assertEqual(len(unintended("tests", [other], path)), 1)

    def test_entry_needs_a_reason(self) -> None:
        for text in ("commands: a: b\n", "    a reason\n", "nothing\n    a reason\n"):
            with self.subTest(text=text), self.assertRaises(BadList):
                intended("commands", self.listed(text))


class Selection(Place):
    def test_each_test_is_either_timed_or_untimed(self) -> None:
        timed, plain = (type(name, (unittest.TestCase,), {})() for name in ("LostTimed", "TimedOut"))
        suite = unittest.TestSuite([unittest.TestSuite([timed]), plain])
        for selection, expected in (("all", [timed, plain]), ("timed", [timed]), ("untimed", [plain])):
            self.assertEqual(list(selected_tests(suite, selection)), expected)

    def test_a_stale_entry_fails_only_the_run_that_has_its_test(self) -> None:
        listed = self.place / "listed.txt"
        for suite, expected in (("LostTimed", [1, 1, 0]), ("Lost", [1, 0, 1])):
            listed.write_text(f"tests: {suite}.test_x fails\n  A reason.\n", encoding="utf-8")
            with contextlib.redirect_stdout(io.StringIO()):
                codes = [report("tests", [], listed, selection=each) for each in ("all", "timed", "untimed")]
            self.assertEqual(codes, expected)


class Plan(unittest.TestCase):
    def versions_of(self, check: str, *options: str) -> list[str]:
        """Returns the versions for which the check runs at its full length."""
        plan = subprocess.check_output([str(ROOT / "scripts/old-and-new"), "--dry-run", *options], text=True)
        return re.findall(rf"(?m)^(\w+)/{check} (?!.*--short)", plan)

    def test_stored_data_and_mixed_clients_are_checked_for_every_version(self) -> None:
        for check in ("abi", "addresses", "commands", "databases"):
            self.assertEqual(self.versions_of(check, "--untimed"), released_versions(), check)

    def test_the_first_format_and_the_last_two_releases_contend(self) -> None:
        first, *others = released_versions()
        self.assertEqual(self.versions_of("contend", "--untimed"), [first, *others[-2:]])
        self.assertEqual(self.versions_of("contend", "contend"), released_versions())

    def test_older_test_suites_run_only_on_request(self) -> None:
        for check in ("programs", "tests"):
            self.assertEqual(self.versions_of(check, "--untimed"), released_versions()[-1:])
            self.assertEqual(self.versions_of(f"{check}-timed", "--timed"), released_versions()[-1:])
            self.assertEqual(self.versions_of(check, "--full"), released_versions())
            self.assertEqual(self.versions_of(check, check), released_versions())


class Programs(Place):
    def write(self, files: dict[str, str]) -> None:
        for path, text in files.items():
            (self.place / path).parent.mkdir(parents=True, exist_ok=True)
            (self.place / path).write_text(text, encoding="utf-8")

    def test_only_programs_with_public_headers_remain(self) -> None:
        self.write({"source/tests/a/help.h": '#include "redlock/lease.h"\n',
                    "source/tests/a/help.cpp": '#include "a/help.h"\n#include "core/inner.h"\n',
                    "source/tests/a/one_test.cpp": '#include "redlock/lease.h"\n',
                    "source/tests/a/two_test.cpp": '#include "a/help.h"\n'})
        self.assertEqual(make_tree(self.place / "source", self.place / "tree"), (1, 1))
        self.assertEqual((self.place / "tree/tests/a/two_test.cpp").read_text(encoding="utf-8"), EMPTIED)

    def test_unchanged_files_keep_their_times(self) -> None:
        self.write({"source/examples/same.cpp": "a", "tree/examples/same.cpp": "a", "tree/examples/gone.cpp": "b"})
        same = self.place / "tree/examples/same.cpp"
        os.utime(same, (1, 1))
        make_tree(self.place / "source", self.place / "tree")
        self.assertEqual((list(same.parent.iterdir()), same.stat().st_mtime), ([same], 1))

    def test_a_program_that_fails_without_a_report_is_found(self) -> None:
        self.assertEqual([each.what for each in failures("some", Path("/bin/false"), ())], ["some: exit code 1"])

    def test_only_the_wording_of_a_message_may_differ(self) -> None:
        checks = {'EXPECT_NE(url.error().find(why), npos);': True, 'EXPECT_EQ(error.detail, "no host");': True,
                  'EXPECT_THAT(url.error(), HasSubstr(why));': True, 'EXPECT_THAT(url.error(), Not(HasSubstr("secret")));': False,
                  'ASSERT_NE(url.error().find(why), npos);': False, 'EXPECT_EQ(url.error().find("secret"), npos);': False,
                  'EXPECT_EQ(node.text, "");': False, 'EXPECT_EQ(error.code, lost) << error.message();': False}
        self.write({"a.cpp": "\n".join(checks)})
        for file in (f"{self.place}/a.cpp", "a.cpp"):
            found = {check: is_wording(f"{file}:{line}\n", Path(self.place, "test")) for line, check in enumerate(checks, 1)}
            self.assertEqual(found, checks)

    def test_changed_layout_is_found(self) -> None:
        shutil.copytree(ROOT / "include", self.place / "include")
        options = self.place / "include/redlock/options.h"
        text = options.read_text(encoding="utf-8")
        options.write_text(text.replace("struct ClientOptions {", "struct ClientOptions {\n  long more = 0;"), encoding="utf-8")
        found = {each.what for each in abi.layout_differences(*(abi.layouts(place / "include") for place in (ROOT, self.place)))}
        self.assertIn("another layout: redlock::ClientOptions", found)
        self.assertNotIn("another layout: redlock::Token", found)

    def test_missing_and_added_functions_are_found(self) -> None:
        self.write({"old.cpp": "void kept() {}\nvoid changed(int) {}\n", "new.cpp": "void kept() {}\nvoid changed(long) {}\n"})
        for name in ("old", "new"):
            subprocess.run(["clang++", "-shared", "-fPIC", f"{name}.cpp", "-o", f"{name}.so"], cwd=self.place, check=True)
        found = abi.symbol_differences(self.place / "old.so", self.place / "new.so")
        self.assertEqual([each.what for each in found],
                         ["no longer exported: changed(int)", "added to a released version: changed(long)"])

    def test_new_json_keys_are_ignored(self) -> None:
        known = list(known_objects(self.schema))
        self.assertEqual(without_new_keys({"error": {"code": "lost", "message": "m", "nodes": [], "hint": "h"}}, known),
                         {"error": {"code": "lost", "message": "m", "nodes": []}})


if __name__ == "__main__":
    unittest.main()
