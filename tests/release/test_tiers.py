"""No test is lost between the commands of scripts/test: each file of tests is in ctest, and `all` runs each entry.

usage: test_tiers.py BUILD_DIR
"""

import functools
import json
import re
import shlex
import subprocess
import sys
import unittest
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
BUILD = Path(sys.argv[1])


def output(*arguments: str | Path) -> str:
    return subprocess.run(arguments, cwd=ROOT, check=True, capture_output=True, text=True).stdout


def entries(*options: str) -> dict[str, Any]:
    """The entries that ctest runs with these options, by name."""
    listed = json.loads(output("ctest", "--test-dir", BUILD, "--show-only=json-v1", *options))
    return {test["name"]: test for test in listed["tests"]}


def commands(*parts: str) -> list[list[str]]:
    """Each step's queue, name and command."""
    return [shlex.split(line) for line in output("scripts/test", "--dry-run", *parts).splitlines()]


def ctest_options(arguments: list[str], build: str) -> list[str] | None:
    """The options of a step that runs ctest in this build with the installed servers."""
    if arguments[2:4] == ["scripts/wine", "--session"]:
        arguments = arguments[:2] + arguments[4:]
    return arguments[6:] if arguments[2:5] == ["python3", "scripts/shared/run_tests.py", build] else None


@functools.cache
def queues_in(*parts: str) -> dict[str, list[str]]:
    """For each entry that these parts run in the build without sanitizers: the queues of the steps that run it."""
    queues: dict[str, list[str]] = {}
    for arguments in commands(*parts):
        if options := ctest_options(arguments, "build/dev"):
            for name in entries(*options):
                queues.setdefault(name, []).append(arguments[0])
    return queues


def run_by(*parts: str) -> set[str]:
    return set(queues_in(*parts))


def tracked(*patterns: str) -> list[Path]:
    listed = output("git", "ls-files", "--cached", "--others", "--exclude-standard", *patterns).splitlines()
    return [ROOT / name for name in listed if (ROOT / name).exists()]


class Tiers(unittest.TestCase):
    def test_all_runs_every_entry(self) -> None:
        self.assertEqual(set(entries()) - run_by("all"), set())

    def test_all_runs_no_entry_twice(self) -> None:
        self.assertEqual([name for name, queues in queues_in("all").items() if len(queues) > 1], [])

    def test_exactly_the_timed_entries_run_alone(self) -> None:
        for name, queues in queues_in("all").items():
            self.assertEqual(queues == ["alone"], name.endswith("Timed"), name)

    def test_each_command_runs_more_than_the_one_before(self) -> None:
        self.assertLess(set(), run_by("quick"))
        self.assertLess(run_by("quick"), run_by("main"))
        self.assertLess(run_by("main"), run_by("all"))

    def test_ci_repeats_the_default_tests_with_optimization(self) -> None:
        first, second = re.findall(r"^scripts/test(.*)", (ROOT / ".ci/run").read_text(encoding="utf-8"), re.MULTILINE)
        selections = filter(None, (ctest_options(arguments, "build/basic") for arguments in commands(*first.split())))
        default = {name for options in selections for name in entries(*options)}
        self.assertEqual(default, set(entries("-L", "^(quick|basic)$")))
        self.assertLess(default, run_by(*second.split()))

    def test_all_runs_every_group_also_those_of_other_builds(self) -> None:
        text = "".join(file.read_text(encoding="utf-8") for file in tracked("*CMakeLists.txt"))
        labels = [arguments[arguments.index("-L") + 1] for arguments in commands("all") if "-L" in arguments]
        for group in set(re.findall(r"\sGROUP ([a-z]+)", text)):
            self.assertTrue(any(re.search(label, group) for label in labels), group)

    def test_all_runs_every_part_that_is_no_share_of_another(self) -> None:
        parts = re.findall(r"^part_([a-z]+)\(", (ROOT / "scripts/test").read_text(encoding="utf-8"), re.MULTILINE)
        everything = commands("all")
        for part in set(parts) - {"quick"}:
            for arguments in commands(part):
                self.assertIn(arguments, everything, part)

    def test_only_python_tests_can_skip_by_their_exit_code(self) -> None:
        """A fuzzer that finds a fault exits with the same code."""
        for name, entry in entries().items():
            if any(each["name"] == "SKIP_RETURN_CODE" for each in entry["properties"]):
                self.assertTrue(entry["command"][1].endswith(".py"), name)

    def test_every_python_test_is_an_entry(self) -> None:
        started = {Path(word).resolve() for entry in entries().values() for word in entry.get("command", [])}
        self.assertEqual(set(tracked(":(glob)**/test_*.py")) - started, set())

    def test_every_cpp_test_is_compiled(self) -> None:
        units = [Path(unit["file"]) for unit in json.loads((BUILD / "compile_commands.json").read_text(encoding="utf-8"))]
        merged = "".join(unit.read_text(encoding="utf-8") for unit in units if unit.parent.name == "Unity")
        compiled = {*units, *map(Path, re.findall(r'#include "(.*)"', merged))}
        elsewhere = (ROOT / "tests/systems/target/CMakeLists.txt").read_text(encoding="utf-8")
        compiled |= {ROOT / "tests/systems/target" / name for name in re.findall(r"SOURCES (\w+_test\.cpp)", elsewhere)}
        self.assertEqual(set(tracked("*_test.cpp")) - {path.resolve() for path in compiled}, set())


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], "-v"])
