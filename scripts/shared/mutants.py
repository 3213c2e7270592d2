"""Reads the mutants of tests/model/mutants/*.toml, and makes the sources that have their bugs.

A mutant is a table under its name:

    what, rule   the bug in one sentence, and the rules that it breaks
    edits        pairs of an old and a new text. The old one occurs exactly once in DIRECTORIES, so it names no file
    sim, sim_tables, search, search_agents
                 options with which that program must find the bug in `scripts/test mutants`. These mutants share one
                 copy of the sources, so their edits of C++ must change nothing unless the word MUTATED is true
    chaos        for the control of a chaos run: the entry of ctest that must fail with a worker that has the bug

Each mutant needs one of these programs, or `chaos`, so that `scripts/test mutants` runs it.

As a program, it writes that shared copy and its tests for CMake:  mutants.py ROOT TARGET LAYER...
"""

from __future__ import annotations

import sys
import tomllib
from dataclasses import dataclass
from pathlib import Path

DIRECTORIES = ("src",)
JUDGE = "src/lock/core/vote/judge.cpp"
Sources = dict[str, str]  # texts by their paths below the root


class Stale(Exception):
    pass


@dataclass
class Mutant:
    name: str
    file: str
    what: str
    rule: str
    edits: list[list[str]]
    sim: str | None = None
    sim_tables: str | None = None
    search: str | None = None
    search_agents: str | None = None
    chaos: str | None = None

    def finders(self) -> dict[str, str]:
        named = {"sim": self.sim, "sim_tables": self.sim_tables, "search": self.search, "search_agents": self.search_agents}
        return {program: options for program, options in named.items() if options is not None}

    def changed(self, sources: Sources, condition: str = "true") -> Sources:
        """Returns the files that differ. `condition` replaces the word MUTATED."""
        result: Sources = {}
        for old, new in self.edits:
            texts = {**sources, **result}
            places = [path for path, text in texts.items() for _ in range(text.count(old))]
            if len(places) != 1:
                raise Stale(f"{self.file}: {self.name}: {old!r} must occur once, but is in {', '.join(places) or 'no file'}")
            result[places[0]] = texts[places[0]].replace(old, new.replace("MUTATED", condition))
        return result


def read_mutants(root: Path) -> list[Mutant]:
    mutants: list[Mutant] = []
    for path in sorted((root / "tests/model/mutants").glob("*.toml")):
        file = str(path.relative_to(root))
        try:
            mutants += [Mutant(name, file, **table) for name, table in tomllib.loads(path.read_text("utf-8")).items()]
        except (tomllib.TOMLDecodeError, TypeError) as why:
            raise Stale(f"{file}: {why}") from None
    for mutant in mutants:
        if not mutant.finders() and not mutant.chaos:
            raise Stale(f"{mutant.file}: {mutant.name}: nothing runs it; add `sim`, `search` or `chaos`")
    return mutants


def read_sources(root: Path) -> Sources:
    paths = (path for directory in DIRECTORIES for path in (root / directory).rglob("*") if path.suffix in (".h", ".cpp", ".lua"))
    return {str(path.relative_to(root)): path.read_text("utf-8") for path in sorted(paths)}


def write(sources: Sources, directory: Path) -> None:
    """Files that have their text already keep their times, so that they are not built again."""
    for name, text in sources.items():
        path = directory / name
        if not path.exists() or path.read_text("utf-8") != text:
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text, "utf-8")


def combined(mutants: list[Mutant], sources: Sources) -> tuple[Sources, dict[str, str]]:
    """Returns the sources with the bugs of all mutants that apply, and the reason for each that does not, by name."""
    stale = {}
    for number, mutant in enumerate(mutants, 1):
        try:
            sources = sources | mutant.changed(sources, f"::redlock::is_mutant({number})")
        except Stale as why:
            stale[mutant.name] = str(why)
    return sources, stale


def shared_copy(root: Path, layers: list[str]) -> Sources:
    """These directories of src with the bugs of all mutants that have a finder, the names of these, and their tests."""
    prefixes = tuple(f"src/{layer}/" for layer in layers)
    mutants = [mutant for mutant in read_mutants(root) if mutant.finders()]
    sources, stale = combined(mutants, read_sources(root))
    sources = {path: text for path, text in sources.items() if path.startswith(prefixes)}
    # The checkers must find each bug themselves, although the assertions of judge_vote() would stop many of them first.
    sources[JUDGE] = sources[JUDGE].replace("assert_rules(reply,", "if (::redlock::is_mutant(0)) assert_rules(reply,")
    # A mutant that no longer applies has no name in the programs, so its tests fail at once.
    sources["mutant_names.inc"] = "".join('"",\n' if mutant.name in stale else f'"{mutant.name}",\n' for mutant in mutants)
    sources["tests.cmake"] = "".join(
        f"redlock_must_find({program} {mutant.name} {options})\n"
        for mutant in mutants
        for program, options in mutant.finders().items()
    )
    return sources


if __name__ == "__main__":
    try:
        write(shared_copy(Path(sys.argv[1]), sys.argv[3:]), Path(sys.argv[2]))
    except Stale as stale:
        sys.exit(str(stale))
