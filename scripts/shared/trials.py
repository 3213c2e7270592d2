"""Runs single tests with the scripts of lua_schemata.py: once to learn what each test reaches, and then with one mutant
at a time."""

from __future__ import annotations

import contextlib
import json
import os
import signal
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

FILTER = "--gtest_filter="
MEMORY_LIMIT = 8 << 30  # a mutant may append to a list for ever


class Broken(Exception):
    pass


@dataclass
class Test:
    entry: str
    command: list[str]
    directory: str
    environment: dict[str, str]
    case: str = ""  # its name in a GoogleTest program
    seconds: float = 0
    affected_by: set[int] = field(default_factory=set)

    def __str__(self) -> str:
        return f"{self.entry} {self.case}".strip()


def cases(program: str, pattern: str) -> Iterator[str]:
    suite = ""
    for line in subprocess.check_output([program, "--gtest_list_tests", FILTER + pattern], text=True).splitlines():
        if line.startswith(" "):
            yield suite + line.split()[0]
        else:
            suite = line.split()[0]


def list_tests(build: Path, names: list[str]) -> dict[str, list[Test]]:
    """A name is a GoogleTest program or another entry of ctest. A filter or an argument may follow after a colon."""
    entries = json.loads(subprocess.check_output(["ctest", "--test-dir", build, "--show-only=json-v1"]))["tests"]
    found: dict[str, list[Test]] = {}
    for name in names:
        program, _, argument = name.partition(":")
        matches = [entry for entry in entries if program in (entry["name"], entry["name"].partition(".")[0])]
        if not matches or "command" not in matches[0]:
            raise Broken(f"ctest has no entry {program} in {build}, or its target was not built")
        entry = min(matches, key=lambda match: len(match["name"]))
        properties = {each["name"]: each["value"] for each in entry["properties"]}
        environment = dict(setting.split("=", 1) for setting in properties.get("ENVIRONMENT", []))
        command, directory = entry["command"], properties["WORKING_DIRECTORY"]
        if command[-1].startswith(FILTER):
            found[name] = [
                Test(program, command[:-1], directory, environment, case) for case in cases(command[0], argument or "*")
            ]
        else:
            found[name] = [Test(name, command + argument.split(), directory, environment)]
    return found


def passes(tests: list[Test], variables: dict[str, str], seconds: float) -> bool:
    """Runs tests of one program. An endless loop ends at a limit of CPU time, which a busy machine does not affect."""
    first = tests[0]
    command = ["prlimit", f"--cpu={round(seconds)}", "--core=0", *first.command]
    if first.case:
        command.insert(1, f"--as={MEMORY_LIMIT}")
        command += ["--gtest_fail_fast", FILTER + ":".join(test.case for test in tests)]
    environment = {**os.environ, **first.environment, **variables}
    quiet = subprocess.DEVNULL
    # Not a new session: with Linux's autogroups, that would escape the caller's low priority.
    with subprocess.Popen(
        command, cwd=first.directory, env=environment, stdin=quiet, stdout=quiet, stderr=quiet, process_group=0
    ) as process:
        try:
            return process.wait(seconds + 60) == 0
        except subprocess.TimeoutExpired:
            return False
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)


def batches(tests: list[Test]) -> Iterator[list[Test]]:
    """The fastest come first. Those of one program share a process, because its start takes longer than most tests."""
    batch: list[Test] = []
    for test in sorted(tests, key=lambda test: (int(test.seconds), test.command, test.seconds)):
        if batch and not (test.case and test.command == batch[0].command and sum(each.seconds for each in batch) < 1):
            yield batch
            batch = []
        batch.append(test)
    if batch:
        yield batch


def survives(number: int, tests: list[Test]) -> bool:
    return all(
        passes(batch, {"CONDITIONS_MUTANT": str(number)}, 2 + 3 * sum(test.seconds for test in batch)) for batch in batches(tests)
    )
