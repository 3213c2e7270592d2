"""Runs the released tests of the CLI and of the agent with today's CLI.

They also check what the project does not promise: the text of messages, and that JSON has no new keys. So missing
prose (prose.py) is only noted. JSON is read as a program of that time reads it, which ignores unknown keys. Their
helper that repeats a test until it passes gets one round only.
"""

from __future__ import annotations

import argparse
import functools
import importlib
import json
import os
import subprocess
import sys
import tempfile
import unittest
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Any

from differences import Difference, is_selected, report
from mistakes import released_module
from prose import only_wording_differs, wording_of
from versions import among_tests, existing, intended_list, parser_for

# test_pages checks documents, not the CLI. test_clients installs packages from registries, and today's copy of it
# runs the same clients. test_registry and test_timed check only the support code of the tests.
LEFT_OUT = ("test_pages", "test_clients", "test_registry", "test_timed")
# test_names has a name server in a network namespace. It enters that by itself only if it is the main program.
OWN_NETWORK = ("unshare", "--map-root-user", "--net", "--mount", "env", "REDLOCK_TEST_IN_OWN_NETWORK=1")
LIMIT = 900  # seconds for a file of tests


def known_objects(schema: Any) -> Iterator[tuple[set[str], set[str]]]:
    """Returns for each object in the schema: its required keys, and all allowed keys."""
    if isinstance(schema, dict):
        if "properties" in schema:
            yield set(schema.get("required", ())), set(schema["properties"])
        for value in schema.values():
            yield from known_objects(value)
    elif isinstance(schema, list):
        for value in schema:
            yield from known_objects(value)


def without_new_keys(value: Any, known: list[tuple[set[str], set[str]]]) -> Any:
    if isinstance(value, list):
        return [without_new_keys(element, known) for element in value]
    if not isinstance(value, dict) or "level" in value and "time" in value:  # the schema does not describe the log
        return value
    fitting = [each for each in known if each[0] <= set(value)]
    keys = max(fitting, key=lambda each: len(each[0]))[1] if fitting else set(value)
    return {key: without_new_keys(element, known) for key, element in value.items() if key in keys}


def lenient(check: Callable[..., None], wording: set[tuple[str, str]]) -> Callable[..., None]:
    """Changes assertIn or assertRegex to only note a reworded message."""
    @functools.wraps(check)
    def noted(self: unittest.TestCase, first: Any, second: Any, message: Any = None) -> None:
        try:
            check(self, first, second, message)
        except AssertionError:
            is_pattern = check.__name__ == "assertRegex"
            expected, found = (second, first) if is_pattern else (first, second)
            if not only_wording_differs(expected, found, is_pattern, wording):
                raise
            print(f"note: {self.id()}: other words than {expected!r}", file=sys.stderr)
    return noted


def in_some_round(body: Callable[[], Any]) -> Any:
    """Replaces the released function, with one round. Its name in the trace of a failure tells a missed deadline."""
    return body()


def selected_tests(suite: unittest.TestSuite, selection: str) -> Iterator[unittest.TestCase]:
    for test in suite:
        if isinstance(test, unittest.TestSuite):
            yield from selected_tests(test, selection)
        elif is_selected(test.id(), selection):
            yield test


def run_module(file: Path, options: argparse.Namespace) -> int:
    """Runs one file of tests in this process. Its last line of output names the failed tests."""
    sys.path[:0] = [str(file.parent), str(among_tests(options.released, "test_usage.py").parent), str(options.released / "scripts")]
    del sys.modules["versions"]  # the released tests have their own, which points to the released source
    setattr(importlib.import_module("support"), "in_some_round", in_some_round)
    known = list(known_objects(json.loads((options.released / "docs/redlock.schema.json").read_text(encoding="utf-8"))))
    read = json.loads
    schema_keys = {"$defs", "$schema"}

    def loads(text: str | bytes, **more: Any) -> Any:
        value = read(text, **more)
        return value if isinstance(value, dict) and schema_keys & set(value) else without_new_keys(value, known)
    json.loads = loads
    wording = wording_of(options.released / "src")
    for assertion in ("assertIn", "assertRegex"):
        setattr(unittest.TestCase, assertion, lenient(getattr(unittest.TestCase, assertion), wording))
    module = released_module(file, options.version)
    loader = unittest.defaultTestLoader
    suite = loader.loadTestsFromNames(options.names) if options.names else loader.loadTestsFromModule(module)
    result = unittest.TextTestRunner(verbosity=2).run(unittest.TestSuite(selected_tests(suite, options.select)))
    # A subtest counts as the test that contains it.
    failed = {getattr(test, "test_case", test).id(): trace for test, trace in [*result.failures, *result.errors]}
    print(json.dumps({"count": result.testsRun, "failed": failed}))
    return 0


def failures(file: Path, options: argparse.Namespace, only: Sequence[str]) -> list[Difference]:
    """Runs one file of tests, or only some of its tests, in another process."""
    arguments = [sys.executable, "-B", __file__, "--version", options.version, "--released", options.released,
             "--new", options.new, "--select", options.select, "--module", file, *only]
    if file.stem == "test_names":
        if subprocess.run([*OWN_NETWORK, "true"], check=False).returncode != 0:
            print(f"SKIPPED: {file.stem}, which needs a network namespace", flush=True)
            return []
        arguments = [*OWN_NETWORK, *arguments]
    with tempfile.TemporaryDirectory(prefix="redlock-clients-") as unused:
        env = {**os.environ, "REDLOCK_PROGRAM": str(options.new / "src/cli/redlock"), "REDLOCK_CLIENTS_DIR": unused,
               "REDLOCK_TEST_AS_ROOT": str(options.new / "tests/support/as_root"),
               "REDLOCK_TEST_IN_A_PROCESS": str(options.new / "tests/support/in_a_process"), "REDLOCK_TEST_SANITIZER": "",
               "REDLOCK_TEST_CLOCK_SHIM": str(options.new / "tests/support/libclock_shim.so")}
        try:
            done = subprocess.run(arguments, env=env, stdin=subprocess.DEVNULL, capture_output=True, text=True, errors="replace",
                                  timeout=LIMIT, check=False)
        except subprocess.TimeoutExpired:
            return [Difference(f"{file.stem} did not end within {LIMIT} s")]
    print(f"== {file.stem}\n{done.stderr}", flush=True)
    if done.returncode != 0 or not done.stdout:
        return [Difference(f"{file.stem} cannot be run", done.stderr[-1000:])]
    result = json.loads(done.stdout.splitlines()[-1])
    if not result["count"] and not result["failed"]:
        return [Difference(f"{file.stem} has no tests")]
    # A failed fixture has a name like "setUpClass (test_run.Run)", which cannot be run.
    return [Difference(f"{test} fails", trace[-1000:], test if "in_some_round" in trace else "")
            for test, trace in result["failed"].items()]


def main() -> int:
    parser = parser_for(__doc__)
    parser.add_argument("--new", type=existing, required=True, help="today's build directory")
    parser.add_argument("--module", type=existing, help="run this file in this process; names are then those of its tests")
    parser.add_argument("--select", choices=("all", "timed", "untimed"), default="all", help="which tests to run")
    parser.add_argument("names", nargs="*", help="names of files, such as run/test_run (default: all)")
    options = parser.parse_args()
    if options.module:
        return run_module(options.module, options)

    # Imported late: the released tests must find their own package `shared`, not today's.
    from stalls import run_all  # pylint: disable=import-outside-toplevel
    files = [file for directory in ("cli", "run", "agent", "commands") for file in sorted((options.released / "tests").rglob(f"{directory}/test_*.py"))]
    if options.select == "timed":
        files = [file for file in files if "Timed(" in file.read_text(encoding="utf-8")]
    jobs = {f"{file.parent.name}/{file.stem}": functools.partial(failures, file, options)
            for file in files if file.stem not in LEFT_OUT}
    if unknown := set(options.names) - set(jobs):
        parser.error(f"no such file of tests: {', '.join(sorted(unknown))}")
    listed = intended_list(options.version)
    found = run_all("tests", {name: jobs[name] for name in options.names or jobs}, listed, alone=options.select == "timed")
    return report("tests", found, listed, whole=not options.names, selection=options.select)


if __name__ == "__main__":
    sys.exit(main())
