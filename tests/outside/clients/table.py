"""Prints the tables under "What works" in docs/use/agent.md. test_clients.py compares them with that page."""

from installed import CLIENTS, MAX_TTL, NO_END, Library


def result(library: Library) -> str:
    if library.instead:
        return f"refused; use `{library.instead}`"
    return f"works with `?{library.listen}`" if library.listen else "works"


def listed(names: list[str]) -> str:
    """Joins "A (x)" and "A (y)" to "A (x, y)"."""
    parts: dict[str, list[str]] = {}
    for name in names:
        library, _, part = name.removesuffix(")").partition(" (")
        parts.setdefault(library, []).append(part)
    return ", ".join(f"{library} ({', '.join(which)})" if any(which) else library for library, which in parts.items())


def rows() -> list[list[str]]:
    """One row for the libraries with the same source and the same result. What works comes first."""
    names: dict[tuple[str, str], list[str]] = {}
    for library in sorted(CLIENTS.values(), key=lambda library: (library.instead, library.listen)):
        if library.name:
            names.setdefault((library.source, result(library)), []).append(library.name)
    return [[source, listed(libraries), outcome] for (source, outcome), libraries in names.items()]


def long_default_rows() -> list[list[str]]:
    """The libraries whose default TTL the agent refuses."""
    names: dict[tuple[str, str], list[str]] = {}
    for library in CLIENTS.values():
        if library.name and library.ttl > MAX_TTL:
            default = "no expiry" if library.ttl == NO_END else f"{library.ttl} s"
            names.setdefault((default, library.needs), []).append(library.name)
    return [[default, listed(libraries), needs] for (default, needs), libraries in names.items()]


def hidden_error_rows() -> list[list[str]]:
    names: dict[str, list[str]] = {}
    for library in CLIENTS.values():
        if library.hides_errors:
            names.setdefault(library.hides_errors, []).append(library.name)
    return [[listed(libraries), where] for where, libraries in names.items()]


TABLES = {
    ("source", "libraries", "result"): rows(),
    ("default TTL", "libraries", "what to pass"): long_default_rows(),
    ("libraries", "what shows the error"): hidden_error_rows(),
}

if __name__ == "__main__":
    for headings, table in TABLES.items():
        print(f"| {' | '.join(headings)} |\n|{'---|' * len(headings)}")
        for row in table:
            print(f"| {' | '.join(row)} |")
        print()
