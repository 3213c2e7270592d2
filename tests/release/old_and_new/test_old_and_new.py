"""Tests that scripts/old-and-new detects differences between two versions, by comparing today's program and headers
with slightly changed copies."""

from __future__ import annotations

import argparse
import json
import os
import shlex
import shutil
import tempfile
import unittest
from pathlib import Path

import abi
from commands import SHARED, Scene, compared
from compare import Call, Comparison
from differences import BadList, Difference, intended, unintended
from programs import make_tree
from released_tests import known_objects, without_new_keys

ROOT = Path(__file__).resolve().parents[3]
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
        """Changes the program's output with sed and its exit code, and returns the differences that are found."""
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
        return [each.what for each in compared(SCENE, options, Comparison(self.schema), rounds=1)]

    def seen(self, found: list[str], line: str, what: str) -> None:
        self.assertIn(f"some: redlock {line}: {what}", found)

    def test_differences_that_break_users_are_found(self) -> None:
        self.seen(self.changed(code="75 74"), "--json acquire --try a", "exit code 74, was 75")
        found = self.changed(out='s/"validity_ms"/"validity"/; s/"released"/"done"/; s/"code":"contended"/"code":"held"/')
        self.seen(found, "--json extend a TOKEN", "JSON: validity_ms is missing")
        self.seen(found, "--json release a TOKEN", 'JSON: result is "done", was "released"')
        self.seen(found, "--json acquire --try a", 'JSON: error.code is "held", was "contended"')
        self.seen(self.changed(out='s/"validity_ms":[0-9]+/&.5/'), "--json extend a TOKEN", "JSON: does not fit the released schema")
        self.seen(self.changed(out="s/^([0-9a-f]{32})$/token \\1/"), "acquire a", "standard output is another text")

    def test_new_keys_and_other_messages_are_allowed(self) -> None:
        self.assertEqual(self.changed(out='s/^\\{/{"new":{"key":1},/; s/"message":"[^"]*"/"message":"other words"/', err="s/held/taken/"), [])

    def test_new_output_on_standard_error_is_found(self) -> None:
        comparison = Comparison(self.schema)
        silent, spoken = (Call("redlock run a -- true", 0, "", err) for err in ("", "note\n"))
        self.assertEqual(comparison.differences(silent, spoken), ["standard error is no longer empty"])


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


class Programs(Place):
    def test_only_programs_with_public_headers_remain(self) -> None:
        for path, text in (("tests/CMakeLists.txt", ""), ("tests/a/help.h", '#include "redlock/lease.h"\n'),
                           ("tests/a/help.cpp", '#include "a/help.h"\n#include "core/inner.h"\n'),
                           ("tests/a/one_test.cpp", '#include "redlock/lease.h"\n'), ("tests/a/two_test.cpp", '#include "a/help.h"\n')):
            (self.place / "source" / path).parent.mkdir(parents=True, exist_ok=True)
            (self.place / "source" / path).write_text(text, encoding="utf-8")
        self.assertEqual(make_tree(self.place / "source", self.place / "tree", ("tests",)), (1, 1))

    def test_changed_layout_is_found(self) -> None:
        shutil.copytree(ROOT / "include", self.place / "include")
        options = self.place / "include/redlock/options.h"
        text = options.read_text(encoding="utf-8")
        options.write_text(text.replace("struct AcquireOptions {", "struct AcquireOptions {\n  long more = 0;"), encoding="utf-8")
        program = ROOT / "tests/release/package/consumer/main.cpp"
        old, new = (abi.layouts(place / "include", program) for place in (ROOT, self.place))
        self.assertEqual({name for name in old if old[name] != new[name]} & {"redlock::AcquireOptions", "redlock::Token"},
                         {"redlock::AcquireOptions"})

    def test_new_json_keys_are_ignored(self) -> None:
        known = list(known_objects(self.schema))
        self.assertEqual(without_new_keys({"error": {"code": "lost", "message": "m", "nodes": [], "hint": "h"}}, known),
                         {"error": {"code": "lost", "message": "m", "nodes": []}})


if __name__ == "__main__":
    unittest.main()
