"""Compiles programs of a released version against today's installed library, and runs them.

The programs are the examples, and the GoogleTest programs as far as they use only public headers. A file that uses other
sources, even through a helper, is left out. The tree has neither the released headers nor any source of the library.
"""

from __future__ import annotations

import functools
import json
import linecache
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

from adaptations import adapted
from differences import Difference, report
from stalls import run_all
from versions import existing, intended_list, parser_for

HERE = Path(__file__).resolve().parent
INCLUDE = re.compile(r'^\s*#\s*include\s*"([^"]+)"', re.MULTILINE)
PARTS = ("README.md", "cmake", "docs", "examples", "tests")  # what to copy from the released source
# Directories of tests/ that test inner layers, the program or the packages.
INNER = {"agent", "cli", "client", "core", "cost", "fuzz", "model", "monitoring", "old_and_new", "package", "program", "record",
         "release", "scenarios", "sim", "systems"}
SHORT = re.compile(r"consumer|example_.*|(testing|prometheus)_test")  # the programs that need no server, and the examples
LIMIT = 900  # seconds for one program
FILTERS = {"all": "*", "timed": "*Timed.*", "untimed": "-*Timed.*"}  # for GoogleTest
EMPTIED = "// Emptied: this file uses more of the source than the public headers, or no public header.\n"
# Released tests repeat some checks until they pass. They get one round here.
ROUNDS = re.compile(r"(bool in_some_round\(.*\n *for \(int round = 0; round < )\d+")
# A line that expects certain words in a message. Messages are not promised, and the test continues after an EXPECT.
# Checks that a text is absent, such as a password, do not match.
MESSAGE = r"\S*(\.error\(\)|\bmessage\(\)|(\.|->)(detail|text|what|remedy))"
WORDING = re.compile(rf'\s*EXPECT_(NE\({MESSAGE}\.find\(|EQ\(\s*{MESSAGE},\s+"[^"]|TRUE\(\s*(has|logged)\(|SAYS\('
                     rf'|THAT\({MESSAGE},\s+HasSubstr\()')


def sources_used(file: Path, tests: Path, known: dict[Path, set[str]]) -> set[str]:
    """Returns whether `file` uses "public" or "inner" headers, or both. That includes the headers it includes, and the
    sources alongside those.

    `known` has the results so far. A file in progress counts with its current result, so that circular includes end.
    """
    if file in known:
        return known[file]
    used = known[file] = set()
    for name in INCLUDE.findall(file.read_text(encoding="utf-8")):
        included = next((place / name for place in (tests, file.parent, tests.parent) if (place / name).is_file()), None)
        if name.startswith("redlock/"):
            used.add("public")
        elif included is None:
            if "/" in name:  # CMake generates the others
                used.add("inner")
        else:
            for part in (included, included.with_suffix(".cpp")):
                if part.is_file():
                    used |= sources_used(part, tests, known)
    return used


def synchronise(tree: Path, files: dict[Path, bytes]) -> None:
    """Makes `files` the content of `tree`. Writes only those that differ, so that the build skips the others."""
    for file in tree.rglob("*"):
        if file.is_file() and file.relative_to(tree) not in files:
            file.unlink()
    for name, content in files.items():
        file = tree / name
        if not file.is_file() or file.read_bytes() != content:
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(content)


def make_tree(released: Path, tree: Path, version: str = "") -> tuple[int, int]:
    """Copies the released programs. Returns how many files of tests remain, and how many were emptied.

    A file remains if it uses only public headers. The others are emptied instead of deleted, because the released CMake
    files name them.
    """
    files = {Path("CMakeLists.txt"): (HERE / "ReleasedPrograms.cmake").read_bytes()}
    for part in PARTS:
        for file in [released / part, *(released / part).rglob("*")]:
            if file.is_file() and "__pycache__" not in file.parts:
                files[file.relative_to(released)] = file.read_bytes()
    known: dict[Path, set[str]] = {}
    kept = emptied = 0
    for name in sorted(name for name in files if name.parts[0] == "tests"):
        if name.parts[1] in INNER:
            if name.name == "CMakeLists.txt":
                files[name] = b""
            elif name.name.endswith("_test.cpp"):  # a program of another directory may have it
                files[name] = EMPTIED.encode()
        elif name.suffix == ".h":
            files[name] = ROUNDS.sub(r"\g<1>1", files[name].decode()).encode()
        elif name.suffix == ".cpp":
            used = sources_used(released / name, released / "tests", known)
            is_test = name.name.endswith("_test.cpp")
            if "inner" in used or is_test and "public" not in used:
                files[name] = EMPTIED.encode()
                emptied += is_test
            else:
                files[name] = adapted(version, name, files[name].decode()).encode()
                kept += is_test
    synchronise(tree, files)
    return kept, emptied


def run(what: str, arguments: Sequence[str | Path]) -> tuple[bool, str]:
    """Runs a step of the build. Prints its output, which is a log. Returns whether it succeeded, and the output."""
    print(f"== {what}", flush=True)
    lines: list[str] = []
    with subprocess.Popen(arguments, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True, stderr=subprocess.STDOUT,
                          errors="replace") as process:
        assert process.stdout is not None
        for line in process.stdout:
            print(line, end="", flush=True)
            lines.append(line)
    return process.returncode == 0, "".join(lines)


def is_wording(failure: str, program: Path) -> bool:
    """Returns whether a GoogleTest failure, which starts with FILE:LINE, is only about the wording of a message."""
    place = re.match(r"(.+):(\d+)\n", failure)
    if not place:
        return False
    # ccache makes FILE relative to the build directory.
    files = (linecache.getlines(str(directory / place[1])) for directory in program.parents)
    return any(WORDING.match("".join(lines[int(place[2]) - 1:])) for lines in files)


def failures(name: str, program: Path, only: Sequence[str], selection: str = "all") -> list[Difference]:
    """Runs a program, or only some of its tests. Returns single tests if GoogleTest reported them as failed, otherwise the
    whole program if it failed."""
    with tempfile.TemporaryDirectory(prefix="redlock-released-") as place:
        results, log = Path(place) / "results.json", Path(place) / "log"
        env = {**os.environ, "GTEST_OUTPUT": f"json:{results}", "GTEST_FILTER": ":".join(only) or FILTERS[selection]}
        with open(log, "wb") as out:  # not a pipe, which a server that outlives the program would keep open
            try:
                code = subprocess.run([program], cwd=program.parent, env=env, stdin=subprocess.DEVNULL, stdout=out, stderr=out,
                                      timeout=LIMIT, check=False).returncode
            except subprocess.TimeoutExpired:
                code = None
        said = log.read_text(encoding="utf-8", errors="replace")
        suites = json.loads(results.read_text(encoding="utf-8", errors="replace"))["testsuites"] if results.exists() else []
    tests = {f"{suite['name']}.{test['name']}": test for suite in suites for test in suite["testsuite"] if test["name"]}
    failed = {title: [each["failure"] for each in test["failures"] if not is_wording(each["failure"], program)]
              for title, test in tests.items() if test.get("failures")}
    found = [Difference(f"{name}: {title} fails", texts[0], title if all("in_some_round" in text for text in texts) else "")
             for title, texts in failed.items() if texts]
    if code != (1 if failed else 0) and not found:
        found = [Difference(f"{name}: {'did not end' if code is None else f'exit code {code}'}", said[-1000:])]
    print(f"{said if found else ''}{name}: {len(tests)} tests, {len(found)} failures", flush=True)
    return found


def main() -> int:
    parser = parser_for(__doc__)
    parser.add_argument("--installed", type=existing, required=True, help="the prefix where today's library is installed")
    parser.add_argument("--new", type=existing, required=True, help="today's program, which some tests start")
    parser.add_argument("--work", type=Path, required=True, help="the directory to build in")
    parser.add_argument("--short", action="store_true", help="only compile the examples, and run what needs no server")
    parser.add_argument("--only", metavar="REGEX", default=".*", help="only the programs with such a name")
    parser.add_argument("--select", choices=FILTERS, default="all", help="which tests to run")
    options = parser.parse_args()

    listed = intended_list(options.version)
    tree, build = options.work.resolve() / "source", options.work.resolve() / "build"
    if tree.exists() and not tree.is_relative_to((Path(__file__).resolve().parents[3] / "build").resolve()):
        parser.error(f"--work: {tree} exists and would be replaced; choose a new directory, or one in build/")
    kept, emptied = make_tree(options.released, tree, options.version)
    print(f"{kept} files of tests use public headers only, {emptied} others are left out", flush=True)
    header = (options.released / "include/redlock/version.h").read_text(encoding="utf-8")
    number = ".".join(re.findall(r"define REDLOCK_VERSION_M[A-Z]+ (\d+)", header))
    configured, said = run("configure", ["cmake", "-S", tree, "-B", build, "-G", "Ninja", f"-DRELEASED={number}",
                                         f"-DCMAKE_PREFIX_PATH={options.installed}", f"-DPROGRAM={options.new}"])
    if not configured:
        return report("programs", [Difference("cannot be configured", said[-2000:])], listed, whole=False)
    rows = [line.split(" ", 2) for line in (build / "programs.txt").read_text(encoding="utf-8").splitlines()]
    rows = [row for row in rows if re.fullmatch(options.only, row[1]) and (not options.short or SHORT.fullmatch(row[1]))]
    if not rows:
        parser.error(f"--only: no program is called {options.only}")
    jobs = os.environ.get("CMAKE_BUILD_PARALLEL_LEVEL") or str(os.cpu_count() or 2)
    # With -k 0, the build goes on after an error, so it reports all files that cannot be compiled.
    compiled, said = run("compile", ["nice", "-n", "19", "ninja", "-C", build, "-j", jobs, "-k", "0", *(name for _, name, _ in rows)])
    if not compiled:  # an earlier build may have left programs, which must not count
        files = re.findall(r"^FAILED: (\S+)", said, re.MULTILINE) or ["the tree"]
        print(*(f"programs: {file}: cannot be compiled or linked" for file in files), sep="\n")
        return 1
    chosen = {name: functools.partial(failures, name, Path(path), selection=options.select)
              for kind, name, path in rows if kind == "run"}
    found = run_all("programs", chosen, listed, alone=options.select == "timed")
    return report("programs", found, listed, whole=not options.short and options.only == ".*", selection=options.select)


if __name__ == "__main__":
    sys.exit(main())
