"""A program that was compiled for the released version loads every shared library with the same SONAME. So while
today's library has that SONAME, it must have the functions that such a program calls, and the public types must have
the same layout.

Prints the differences. With another SONAME, everything may differ.
"""

from __future__ import annotations

import argparse
import re
import subprocess
import sys
import tempfile
from pathlib import Path

from differences import existing

SONAME = "libredlock.so.0.1"


def output(*words: str | Path) -> str:
    done = subprocess.run([str(word) for word in words], stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        sys.exit(f"exit code {done.returncode} of {' '.join(map(str, words))}\n{done.stderr}")
    return done.stdout


def layouts(include: Path, program: Path) -> dict[str, str]:
    """Returns size, members and offsets of each public type that the program uses."""
    text = output("clang++", "-std=c++20", "-fsyntax-only", "-Xclang", "-fdump-record-layouts", "-I", include, program)
    found = {}
    for block in text.split("*** Dumping AST Record Layout\n"):
        name = re.match(r" *0 \| (?:struct|class) (redlock::[\w:]+)(?: \(empty\))?\n", block)
        if name and not re.search(r"::(detail|testing)::", name[1]):
            found[name[1]] = block
    return found


def missing_functions(include: Path, program: Path, library: Path) -> list[str]:
    with tempfile.TemporaryDirectory(prefix="redlock-abi-") as place:
        compiled = Path(place) / "program.o"
        output("clang++", "-std=c++20", "-O1", "-c", "-I", include, program, "-o", compiled)
        needed = set(re.findall(r" U (_ZNK?7redlock\S+)", output("nm", "-u", compiled)))
    exported = set(re.findall(r" [A-Z] (_ZNK?7redlock[^\s@]+)", output("nm", "-D", "--defined-only", library)))
    names = output("c++filt", *sorted(needed - exported)).splitlines() if needed - exported else []
    return [name for name in names if not name.startswith("redlock::testing::")]  # it is always a static library


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--released", type=existing, required=True, help="the released source tree")
    parser.add_argument("--headers", type=existing, required=True, help="today's folder of headers")
    parser.add_argument("--library", dest="today", type=existing, required=True, help="today's libredlock.so")
    options = parser.parse_args()

    soname = re.findall(r"SONAME\).*\[(.*)\]", output("readelf", "-d", options.today))
    if soname != [SONAME]:
        print(f"SONAME {soname[0] if soname else 'none'}: nothing to compare")
        return 0
    program = options.released / "tests/package/consumer/main.cpp"
    old, new = layouts(options.released / "include", program), layouts(options.headers, program)
    faults = [f"another layout: {name}" for name, layout in old.items() if new.get(name) != layout]
    faults += [f"no longer exported: {name}" for name in missing_functions(options.released / "include", program, options.today)]
    print(*faults, sep="\n", end="\n" if faults else "")
    if faults:
        print(f"The ABI differs from the released one and the SONAME is still {SONAME}:\n"
              "raise REDLOCK_VERSION_MINOR in include/redlock/version.h")
        return 1
    print(f"{len(old)} types as released")
    return 0 if old else 1


if __name__ == "__main__":
    sys.exit(main())
