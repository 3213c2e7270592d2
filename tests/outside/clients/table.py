"""Prints the table "What works" of docs/use/agent.md. test_clients.py compares the two."""

from installed import CLIENTS, Library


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


if __name__ == "__main__":
    print("| source | libraries | result |\n|---|---|---|")
    for row in rows():
        print(f"| {' | '.join(row)} |")
