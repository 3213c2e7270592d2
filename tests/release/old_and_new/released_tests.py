"""Runs the released tests of the program, unchanged, with today's program.

They also check what the project does not promise: the text of messages, and that JSON has no new keys. So a missing
text is only noted, not a failure. JSON is read as a program of that time reads it, which ignores unknown keys.
"""

from __future__ import annotations

import argparse
import functools
import json
import os
import subprocess
import sys
import unittest
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from differences import Difference, existing, report
from mistakes import released_module

HERE = Path(__file__).resolve().parent


def known_objects(schema: Any) -> Iterator[tuple[set[str], set[str]]]:
    """Returns for each object in the schema: its required keys, and all allowed keys."""
    if isinstance(schema, dict):
        if "properties" in schema:
            yield set(schema["required"]), set(schema["properties"])
        for value in schema.values():
            yield from known_objects(value)
    elif isinstance(schema, list):
        for value in schema:
            yield from known_objects(value)


def without_new_keys(value: Any, known: list[tuple[set[str], set[str]]]) -> Any:
    if isinstance(value, list):
        return [without_new_keys(element, known) for element in value]
    if not isinstance(value, dict):
        return value
    fitting = [each for each in known if each[0] <= set(value)]
    keys = max(fitting, key=lambda each: len(each[0]))[1] if fitting else set(value)
    return {key: without_new_keys(element, known) for key, element in value.items() if key in keys}


def lenient(check: Callable[..., None]) -> Callable[..., None]:
    """Changes an assertion about text, so that it only notes a missing text."""
    @functools.wraps(check)
    def noted(self: unittest.TestCase, first: Any, second: Any, message: Any = None) -> None:
        try:
            check(self, first, second, message)
        except AssertionError:
            if not (isinstance(first, str) and isinstance(second, (str, type(None))) or hasattr(second, "pattern")):
                raise
            print(f"note: {self.id()}: other words", file=sys.stderr)
    return noted


def run_module(name: str, tests: Path) -> int:
    """Runs one file of tests in this process. Its last line of output names the failed tests."""
    sys.path.insert(0, str(tests / "cli"))
    known = list(known_objects(json.loads((tests.parent / "docs/redlock.schema.json").read_text(encoding="utf-8"))))
    read = json.loads
    schema_keys = {"$defs", "$schema"}

    def loads(text: str | bytes, **options: Any) -> Any:
        value = read(text, **options)
        return value if isinstance(value, dict) and schema_keys & set(value) else without_new_keys(value, known)
    json.loads = loads
    for assertion in ("assertIn", "assertRegex"):
        setattr(unittest.TestCase, assertion, lenient(getattr(unittest.TestCase, assertion)))
    module = released_module(tests / "cli" / f"{name}.py")

    def run(suite: unittest.TestSuite) -> tuple[int, dict[str, str]]:
        result = unittest.TextTestRunner(verbosity=2).run(suite)
        failed = {}
        for test, trace in [*result.failures, *result.errors]:
            test = getattr(test, "test_case", test)  # for a subtest, the test that contains it
            failed[test.id()] = trace
        return result.testsRun, failed

    loader = unittest.defaultTestLoader
    count, failed = run(loader.loadTestsFromModule(module))
    if failed:  # try again: a busy machine may cause failures
        whole = [name for name in failed if name.startswith("setUpClass")]
        again = loader.loadTestsFromModule(module) if whole else loader.loadTestsFromNames(list(failed))
        failed = run(again)[1]
    print(json.dumps({"count": count, "failed": failed}))
    return 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--released", type=existing, required=True, help="the released source tree")
    parser.add_argument("--new", type=existing, required=True, help="today's program")
    parser.add_argument("--module", help="run this file of tests only, in this process")
    options = parser.parse_args()
    tests = options.released / "tests"
    if options.module:
        return run_module(options.module, tests)

    def run(name: str) -> tuple[int, list[Difference]]:
        words = [sys.executable, str(HERE / "released_tests.py"), "--released", str(options.released),
                 "--new", str(options.new), "--module", name]
        done = subprocess.run(words, env={**os.environ, "REDLOCK_PROGRAM": str(options.new), "PYTHONDONTWRITEBYTECODE": "1"},
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
                              errors="replace", check=False)
        print(f"== {name}\n{done.stderr}", flush=True)
        if done.returncode != 0 or not done.stdout:
            return 0, [Difference(f"{name} cannot be run", done.stderr[-1000:])]
        result = json.loads(done.stdout.splitlines()[-1])
        return result["count"], [Difference(f"{test} fails", trace[-1000:]) for test, trace in result["failed"].items()]

    names = sorted(file.stem for file in (tests / "cli").glob("test_*.py"))
    with ThreadPoolExecutor((os.cpu_count() or 2) + 1) as several:
        results = list(several.map(run, names))
    print(f"{sum(count for count, _ in results)} released tests of the program ran")
    return report("tests", [each for _, found in results for each in found])


if __name__ == "__main__":
    sys.exit(main())
