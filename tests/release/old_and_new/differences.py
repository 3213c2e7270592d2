"""The intended differences between a released version and today's, and the report of all others.

intended/COMMIT.txt has one entry for each. Its first line is the part of scripts/old-and-new that finds the difference,
and the difference as it is reported; * stands for any text. Below it, indented, is the reason. An entry that matches no
difference any more is an error too. A version without such a file has no intended differences.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class Difference:
    what: str
    detail: str = ""  # only for the log
    late_test: str = ""  # the name of the test, if it only missed a deadline


@dataclass
class Entry:
    line: int
    pattern: str
    reason: str = ""

    def matches(self, what: str) -> bool:
        return re.fullmatch(".*".join(map(re.escape, self.pattern.split("*"))), what, re.DOTALL) is not None


class BadList(Exception):
    """A list of intended differences has a wrong format."""


def intended(part: str, path: Path) -> list[Entry]:
    """Returns the entries of one part, without its name."""
    entries: list[Entry] = []
    lines = path.read_text(encoding="utf-8").splitlines() if path.exists() else []
    for number, line in enumerate(lines, 1):
        if not line.strip() or line.startswith("#"):
            continue
        if line[0] != " ":
            entries.append(Entry(number, line))
        elif entries:
            entries[-1].reason += line.strip() + " "
        else:
            raise BadList(f"{path.name}:{number}: a reason without a difference")
    for entry in entries:
        if not entry.reason:
            raise BadList(f"{path.name}:{entry.line}: the reason is missing; write it below, indented")
        if ": " not in entry.pattern:
            raise BadList(f"{path.name}:{entry.line}: write PART: DIFFERENCE")
    return [Entry(e.line, e.pattern.split(": ", 1)[1], e.reason) for e in entries if e.pattern.startswith(part + ": ")]


def unintended(part: str, differences: list[Difference], path: Path) -> list[Difference]:
    """Returns the differences that no entry of the list explains."""
    entries = intended(part, path)
    return [each for each in differences if not any(entry.matches(each.what) for entry in entries)]


def is_selected(test: str, selection: str) -> bool:
    """Returns whether a test belongs to "all", "timed" or "untimed". The names of suites with real deadlines end in Timed."""
    return selection in ("all", "timed" if "Timed." in test else "untimed")


def report(part: str, differences: list[Difference], path: Path, whole: bool = True, selection: str = "all") -> int:
    """Prints one line for each error and returns the exit code. `whole`: the run covered everything that the list may
    name within `selection`."""
    faults = 0
    for each in unintended(part, differences, path):
        print(f"{part}: {each.what}")
        if each.detail:
            print("    " + each.detail.replace("\n", "\n    "))
        faults += 1
    entries = [entry for entry in intended(part, path) if is_selected(entry.pattern, selection)]
    for entry in entries if whole else []:
        if not any(entry.matches(each.what) for each in differences):
            print(f"{path.name}:{entry.line}: no longer differs; remove the entry: {part}: {entry.pattern}")
            faults += 1
    explained = len(differences) - len(unintended(part, differences, path))
    print(f"{part}: {faults} faults, {explained} intended differences", flush=True)
    return 1 if faults else 0
