"""Compares what the public headers of two versions do to an application's build."""

from __future__ import annotations

import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

from abi import layouts
from differences import Difference

PROGRAMS = Path(__file__).resolve().parent / "usage"
# Flags that must work, whether or not they did in the released version.
STRICT = "-fno-exceptions -fno-rtti -Wall -Wextra -Wpedantic -Werror"
WARNINGS = {
    "g++": "-Wall -Wextra -Wshadow -Wconversion -Wsign-conversion -Wold-style-cast -Wuseless-cast -Wcast-qual -Wundef -Weffc++ "
    "-Wsuggest-override -Woverloaded-virtual -Wzero-as-null-pointer-constant -Wextra-semi",
    "clang++": "-Weverything -Wno-c++98-compat-pedantic -Wno-padded",
}
# What an application can supply for a type itself, or detect. Each is an expression of `T a`.
OPERATIONS = {
    "operator<<": "std::cout << a",
    "operator>>": "std::cin >> a",
    "operator==": "a == a",
    "operator<": "a < a",
    "operator!": "!a",
    "std::hash": "std::hash<T>()(a)",
    "fmt::formatter": "fmt::formatter<T>()",
    "format_as": "format_as(a)",
    "to_string": "to_string(a)",
    "to_json": "to_json(std::declval<AnyJson&>(), a)",
}


def compiled(compiler: str, include: Path, *arguments: str | Path, source: str = "") -> tuple[bool, str]:
    command: list[str | Path] = [compiler, "-std=c++20", "-I", include, *arguments]
    done = subprocess.run(command, input=source, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    return done.returncode == 0, done.stdout


def every_header(include: Path) -> str:
    """Leaves out those for Asio, which needs exceptions."""
    names = sorted(header.name for header in include.glob("redlock/*.h") if not header.name.startswith("asio"))
    return "".join(f"#include <redlock/{name}>\n" for name in names)


def flag_differences(old: Path, new: Path) -> Iterator[Difference]:
    def check(compiler: str, include: Path, flags: str) -> tuple[bool, str]:
        return compiled(compiler, include, "-fsyntax-only", *flags.split(), "-xc++", "-", source=every_header(include))

    for compiler, flags in WARNINGS.items():
        works, said = check(compiler, new, STRICT)
        if not works:
            yield Difference(f"{compiler} fails with {STRICT}", said[:2000])
        then, now = (set(re.findall(r"warning: .*\[(-W\S+)\]", check(compiler, each, flags)[1])) for each in (old, new))
        yield from (Difference(f"{compiler} has a new warning: {warning}") for warning in sorted(now - then))


def enumerations(include: Path) -> Iterator[str]:
    for header in include.glob("redlock/*.h"):
        scope = ""
        for namespace, name in re.findall(r"(?m)^namespace (redlock\S*)|^enum class (\w+)", header.read_text("utf-8")):
            scope = namespace or scope
            if name:
                yield f"{scope}::{name}"


def operation_differences(old: Path, new: Path, work: Path) -> Iterator[Difference]:
    """Finds operators and specializations that a released type has gained or lost."""
    types = sorted({*(name for name in layouts(old) if "Asio" not in name), *enumerations(old)})
    tests = "".join(
        f'if constexpr (requires(T a) {{ {use}; }}) std::cout << type << ": {name}\\n";\n' for name, use in OPERATIONS.items()
    )
    program = "#include <iostream>\nstruct AnyJson { AnyJson(auto); };\ntemplate <class T> void list(const char* type) {\n"
    program += tests + "}\nint main() {\n" + "".join(f'list<{name}>("{name}");\n' for name in types) + "}\n"

    def operations(include: Path) -> set[str]:
        source = f"#include <fmt/chrono.h>\n{every_header(include)}{program}"
        works, said = compiled("clang++", include, "-fno-access-control", "-xc++", "-", "-o", work / "operations", source=source)
        assert works, said
        return set(subprocess.check_output(work / "operations", text=True).splitlines())

    then, now = operations(old), operations(new)
    assert "redlock::ErrorCode: to_string" in then, then
    yield from (Difference(f"added to {each}") for each in sorted(now - then))
    yield from (Difference(f"removed from {each}") for each in sorted(then - now))


def overload_differences(include: Path, library: Path, work: Path) -> Iterator[Difference]:
    link: list[str | Path] = ["-DFMT_SHARED", library, "-lfmt", f"-Wl,-rpath,{library.parent}", "-o", work / "overloads"]
    for compiler, name, form in (
        ("g++", "own_overloads", "-UOWN_CLASS"),
        ("clang++", "own_overloads", "-DOWN_CLASS"),
        ("g++", "library_overloads", "-fno-exceptions"),
        ("clang++", "library_overloads", "-fexceptions"),
    ):
        works, said = compiled(compiler, include, form, PROGRAMS / f"{name}.cpp", *link)
        if not works:
            yield Difference(f"{name} does not compile with {compiler} {form}", said[:2000])
            continue
        for wrong in subprocess.check_output(work / "overloads", text=True).splitlines():
            yield Difference(f"{name} with {compiler}: {wrong} does not work")
