"""Compiles programs of the released version against today's installed library, and runs them.

The programs are the examples with their tests, the tests of redlock::testing, and the integration tests that use only
public headers. A program that uses other source files, even through a helper, is left out. The tree has neither the
released headers nor any source of the library.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path
from xml.etree import ElementTree

from differences import Difference, existing, report

HERE = Path(__file__).resolve().parent
INCLUDE = re.compile(r'^\s*#\s*include\s*"([^"]+)"', re.MULTILINE)
# What to copy from the released source. Its tests/CMakeLists.txt skips test folders that are not copied.
SHORT = ("README.md", "examples", "tests/CMakeLists.txt", "tests/testing", "tests/package/consumer")
FULL = (*SHORT, "docs", "tests/docs", "tests/examples", "tests/integration", "tests/verify")
FAILED = "== failed"
EMPTIED = "// Emptied: this file uses more of the source than the public headers, or no public header.\n"


def sources_used(file: Path, tests: Path, known: dict[Path, set[str]]) -> set[str]:
    """Returns whether `file` uses "public" or "inner" headers, or both. That includes the headers it includes, and the
    sources beside those.

    `known` has the results so far. A file in progress counts with its current result, so that circular includes end.
    """
    if file in known:
        return known[file]
    used = known[file] = set()
    for name in INCLUDE.findall(file.read_text(encoding="utf-8")):
        included = next((place / name for place in (tests, file.parent) if (place / name).is_file()), None)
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


def make_tree(released: Path, tree: Path, parts: tuple[str, ...]) -> tuple[int, int]:
    """Copies `parts`. Returns how many test programs remain, and how many were emptied.

    A program remains if it uses only public headers. The others are emptied instead of deleted, because the released
    CMake files name them.
    """
    shutil.rmtree(tree, ignore_errors=True)
    for part in parts:
        (tree / part).parent.mkdir(parents=True, exist_ok=True)
        copy = shutil.copytree if (released / part).is_dir() else shutil.copy2
        copy(released / part, tree / part)
    shutil.copy2(HERE / "ReleasedPrograms.cmake", tree / "CMakeLists.txt")
    known: dict[Path, set[str]] = {}
    kept = emptied = 0
    for file in sorted((tree / "tests").rglob("*.cpp")):
        used = sources_used(file, tree / "tests", known)
        is_program = file.name.endswith("_test.cpp")
        if "inner" in used or is_program and "public" not in used:
            file.write_text(EMPTIED, encoding="utf-8")
            emptied += is_program
        else:
            kept += is_program
    return kept, emptied


def run(what: str, words: list[str | Path], **environment: str) -> str:
    """Runs a command. Prints its output, which is a log, and returns it."""
    print(f"== {what}: {' '.join(map(str, words))}", flush=True)
    lines: list[str] = []
    with subprocess.Popen([str(word) for word in words], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True,
                          stderr=subprocess.STDOUT, env={**os.environ, **environment}, errors="replace") as process:
        assert process.stdout is not None
        for line in process.stdout:
            print(line, end="", flush=True)
            lines.append(line)
    if process.returncode != 0:
        lines.append(FAILED + "\n")
    return "".join(lines)


def failed_programs(results: Path, report_of_ctest: Path) -> tuple[int, list[Difference]]:
    """Returns the number of tests that ran, and the failures: single tests if GoogleTest reported them, otherwise whole
    programs."""
    count, differences, told = 0, [], set()
    for file in sorted(results.glob("*.json")):
        for suite in json.loads(file.read_text(encoding="utf-8"))["testsuites"]:
            for test in suite["testsuite"]:
                count += test["status"] == "RUN"
                if test.get("failures"):
                    told.add(file.stem)
                    differences.append(Difference(f"{file.stem}: {test['classname']}.{test['name']} fails",
                                                  test["failures"][0]["failure"]))
    for case in ElementTree.parse(report_of_ctest).getroot().iter("testcase"):
        if case.get("status") != "run" and case.get("name") not in told:
            differences.append(Difference(f"{case.get('name')}: was not built, crashed, or did not end"))
    return count, differences


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--released", type=existing, required=True, help="the released source tree")
    parser.add_argument("--installed", type=existing, required=True, help="the prefix where today's library is installed")
    parser.add_argument("--work", type=Path, required=True, help="the folder to build in")
    parser.add_argument("--short", action="store_true", help="without the integration tests")
    parser.add_argument("--jobs", type=int, default=os.cpu_count() or 2)
    options = parser.parse_args()

    tree, build, results = (options.work / name for name in ("source", "build", "results"))
    kept, emptied = make_tree(options.released, tree, SHORT if options.short else FULL)
    print(f"{kept} files of tests use public headers only, {emptied} others are left out", flush=True)
    configured = run("configure", ["cmake", "-S", tree, "-B", build, "-G", "Ninja", "-D", f"CMAKE_PREFIX_PATH={options.installed}"])
    if FAILED in configured:
        return report("programs", [Difference("find_package(redlock 0.1) fails", configured[-2000:])], whole=False)
    # With -k 0, the build goes on after an error, so it reports all programs that cannot be compiled.
    compiled = run("compile", ["cmake", "--build", build, "-j", str(options.jobs), "--", "-k", "0"])
    differences = [Difference(f"{file}: cannot be compiled") for file in re.findall(r"^FAILED: (\S+)", compiled, re.MULTILINE)]
    shutil.rmtree(results, ignore_errors=True)
    junit = options.work / "ctest.xml"
    run("run", ["ctest", "--test-dir", build, "-j", str(options.jobs + 2), "--output-on-failure", "--no-tests=error",
                "--output-junit", junit], GTEST_OUTPUT=f"json:{results}/")
    count, failed = failed_programs(results, junit)
    print(f"{count} tests of the released version ran")
    return report("programs", differences + failed, whole=not options.short)


if __name__ == "__main__":
    sys.exit(main())
