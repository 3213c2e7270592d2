"""A program may take the address of a function, for example to pass it to std::async. That stops compiling if the function
gets an overload or another parameter, even one with a default. So today's headers must accept every address that the
released ones did.

Prints the differences.
"""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

from differences import Difference, report
from versions import ROOT, intended_list, parser_for


def clang(include: Path, lines: list[str], *options: str) -> subprocess.CompletedProcess[str]:
    """Compiles the lines after all public headers. Diagnostics call them `lines`, and count them from 1."""
    headers = [f"#include <redlock/{header.name}>" for header in sorted((include / "redlock").glob("*.h"))]
    source = "\n".join([*headers, "template <class> struct TypeIs;", '#line 1 "lines"', *lines])
    command = ["clang++", "-std=c++20", "-fsyntax-only", "-ferror-limit=0", "-I", str(include), *options, "-xc++", "-"]
    return subprocess.run(command, input=source, capture_output=True, text=True, check=False)


def errors(include: Path, lines: list[str]) -> dict[int, str]:
    """Returns the first error of each line, by its index."""
    found = re.findall(r"^lines:(\d+):\d+: error: (.*)", clang(include, lines).stderr, re.MULTILINE)
    return {int(number) - 1: text for number, text in reversed(found)}


def pointer_types(include: Path) -> dict[str, str]:
    """Returns the type of `&name` for each function that has only one signature."""
    listed = re.findall(r"^redlock::[\w:]+$", clang(include, [], "-Xclang", "-ast-list").stdout, re.MULTILINE)
    names = sorted({name for name in listed if "::detail::" not in name})
    types = {}
    for index, text in errors(include, [f"TypeIs<decltype(&{name})> v{i};" for i, name in enumerate(names)]).items():
        if shown := re.search(r"undefined template 'TypeIs<(.*\*\)\(.*)>'", text):
            types[names[index]] = shown[1]
    return types


def rejected(include: Path, types: dict[str, str]) -> dict[str, str]:
    lines = [f"auto a{i} = &{name}; std::type_identity_t<{kind}> b{i} = a{i};" for i, (name, kind) in enumerate(types.items())]
    return {list(types)[index]: text for index, text in errors(include, lines).items()}


def main() -> int:
    options = parser_for(__doc__).parse_args()
    released = options.released / "include"
    types = pointer_types(released)
    for name in rejected(released, types):  # private members
        del types[name]
    if "redlock::LockManager::create" not in types:
        sys.exit(f"the released version seems to have only these functions: {list(types)}")
    print(f"{len(types)} functions")
    found = [Difference(name, text) for name, text in rejected(ROOT / "include", types).items()]
    return report("addresses", found, intended_list(options.version))


if __name__ == "__main__":
    sys.exit(main())
