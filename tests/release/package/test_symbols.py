"""The shared library exports everything that the public headers promise, and nothing else.

usage: test_symbols.py libredlock.so libredlock.a INCLUDE-DIRECTORY SONAME COMPONENT.a...
"""

import pathlib
import re
import subprocess
import sys
from collections.abc import Iterator

INNER = re.compile(r"\bredlock::(\w+::)*(core|client|record|redis|os|net|sql|c|settings|detail)::")
# Not for users: the components for databases and for tests call them.
FOR_COMPONENTS = (
    "redlock::sql::add_driver(",
    "redlock::os::look_up(",
    "redlock::os::make_bell(",
    "redlock::os::start_thread(",
    "redlock::os::count_threads(",
    "redlock::detail::Simulation::make_manager(",
)
# The libraries that a user must have installed. A new one would also have to be a dependency of the packages. The
# loader is a part of the C library; thread-local variables need it.
NEEDED = {"libssl", "libcrypto", "libuv", "libstdc++", "libgcc_s", "libc", "libm"}
# The C interface never loses or changes a function, whatever the SONAME.
C_NAMES = "message open open_config get_setting close acquire cancel valid_for release next_event provide_credentials"
C_FUNCTIONS = tuple(f"redlock_{name}" for name in C_NAMES.split())
LOADER = "ld-linux"


def lines(*arguments):
    return subprocess.run(arguments, check=True, capture_output=True, text=True).stdout.splitlines()


def subject(symbol):
    """Returns X for "typeinfo for X" and the like, and any other symbol unchanged."""
    return re.sub(r"^((typeinfo|typeinfo name|vtable|guard variable) for|non-virtual thunk to) ", "", symbol)


def exported(shared):
    for line in lines("nm", "-DC", "--defined-only", shared):
        kind, symbol = line[17:].split(" ", 1)
        if kind != "A":  # the symbol of the version itself
            yield kind, symbol


def exports(shared, soname):
    symbols = list(exported(shared))
    if len(symbols) < 50:
        yield f"only {len(symbols)} symbols are exported"
    for name in set(C_FUNCTIONS) - {symbol.split("@@")[0] for _, symbol in symbols}:
        yield f"in redlock/c.h, and not exported: {name}"
    version = "@@REDLOCK_" + soname.split(".so.")[1]
    for _, symbol in symbols:
        name = subject(symbol)
        if name.startswith(FOR_COMPONENTS):
            continue
        if not name.startswith(("redlock::", *C_FUNCTIONS)) or INNER.match(name.split("(")[0]):
            yield f"exported, and not of the public headers: {symbol}"
        if not symbol.endswith(version):
            yield f"exported without the version {version[2:]}: {symbol}"


def hidden(static, headers):
    """Functions that a public header names but the library does not export. Inner namespaces are left out."""
    for line in lines("readelf", "-CsW", static):
        columns = line.split(None, 7)
        if len(columns) < 8 or columns[4:6] != ["GLOBAL", "HIDDEN"] or columns[6] == "UND":
            continue
        name = re.sub(r"\[abi:\w+\]", "", subject(columns[7])).split("(")[0]
        if (
            name.startswith("redlock::")
            and not INNER.match(name)
            and re.search(rf"\b{re.escape(name.split('::')[-1])}\(", headers)
        ):
            yield f"in a public header, and not exported; say REDLOCK_API there: {columns[7]}"


def foreign(static):
    """Code of other libraries inside the static library. It would collide with a program's own copy."""
    for line in lines("nm", "-C", "--defined-only", "--extern-only", static):
        found = re.match(r"[0-9a-f]{16} ([TDBR]) (.*)", line)
        if found and not subject(found[2]).startswith(("redlock::", "redlock_hiredis_", "redlock_database_urls", *C_FUNCTIONS)):
            yield f"in the static library, and not ours: {found[2]}"


def unresolved(shared: str, component: str) -> Iterator[str]:
    """What a component needs of the library, and does not get from the shared one."""
    known = {symbol.split("@@")[0] for _, symbol in exported(shared)}
    known |= {line[19:] for line in lines("nm", "-C", "--defined-only", component)}
    for line in lines("nm", "-C", "--undefined-only", component):
        if subject(line[19:]).startswith("redlock::") and line[19:] not in known:
            yield f"{pathlib.Path(component).name} needs what is not exported: {line[19:]}"


def dynamic(shared, soname):
    text = "\n".join(lines("readelf", "-dW", shared))
    found = re.findall(r"SONAME\).*\[(.*)\]", text)
    if found != [soname]:
        yield f"the SONAME is {found} and not {soname}"
    for library in re.findall(r"NEEDED\).*\[(.*)\]", text):
        if library.split(".so")[0] not in NEEDED and not library.startswith(LOADER):
            yield f"it needs {library}"
    if "RPATH" in text or "RUNPATH" in text:
        yield "it carries a path of where it was built"


def main():
    shared, static, include, soname, *components = sys.argv[1:]
    headers = "".join(path.read_text() for path in pathlib.Path(include).rglob("*.h"))
    faults = [*exports(shared, soname), *hidden(static, headers), *foreign(static), *dynamic(shared, soname)]
    faults += [fault for component in components for fault in unresolved(shared, component)]
    print(*faults, sep="\n", end="\n" if faults else "")
    sys.exit(1 if faults else 0)


main()
