"""Reads the commands of the pages for starting and using, so that tests run them as printed.

Each shell or CMake block of these pages belongs to a `Claim` below, and a test uses each claim by its name.
tests/release/test_claims.py checks both. examples/CMakeLists.txt reads the C++ programs itself.
"""

import os
import re
import textwrap
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BLOCK = re.compile(
    r"^ *(?P<fence>```|~~~)(?P<language>[^\n]*)\n(?P<code>.*?)^ *(?P=fence)\n(?:```text\n(?P<output>.*?)^```\n)?"
    r"|(?<=\n\n)(?P<indented>(?: {4}[^\n]*\n)+)",
    re.MULTILINE | re.DOTALL,
)


@dataclass(frozen=True)
class Block:
    language: str  # empty if the page names none
    code: str
    output: str  # the text block right after it


def text(page: str) -> str:
    return (ROOT / page).read_text(encoding="utf-8")


def blocks(page: str) -> list[Block]:
    return [
        Block(found["language"] or "", textwrap.dedent(found["indented"] or found["code"]), found["output"] or "")
        for found in BLOCK.finditer(text(page))
    ]


def inline(page: str, beginning: str) -> list[str]:
    """Returns the pieces of code in sentences and tables that begin so."""
    pieces = (" ".join(piece.split()) for piece in re.findall(r"`([^`]+)`", BLOCK.sub("", text(page))))
    return [piece for piece in pieces if piece.startswith(beginning)]


def table(page: str, first_heading: str) -> list[list[str]]:
    """Returns the cells of a table's rows, without its headings."""
    (rows,) = re.findall(rf"^\| {re.escape(first_heading)} \|.*\n\|[-|]+\n((?:\|.*\n)+)", text(page), re.MULTILINE)
    return [[cell.strip() for cell in row.strip("|").split("|")] for row in rows.splitlines()]


@dataclass(frozen=True)
class Claim:
    """The one block of a page that contains `marker`. Without a marker, all its blocks in these languages."""

    page: str
    marker: str = ""
    languages: tuple[str, ...] = ("sh",)

    def blocks(self) -> list[Block]:
        return [block for block in blocks(self.page) if block.language in self.languages and self.marker in block.code]

    def block(self) -> Block:
        (block,) = self.blocks()
        return block

    def lines(self) -> list[str]:
        return self.block().code.splitlines()


DEMO = Claim("README.md", "scripts/demo")
README_INSTALLATION = Claim("README.md", "scripts/install")
README_COMPILATION = Claim("README.md", "pkg-config")
FIRST_LOCK = Claim("README.md", "sqlite:")
IN_A_SHELL = Claim("README.md", "redlock run")
FIRST_STEPS = Claim("docs/start.md")
FIRST_INSTALLATION = Claim("docs/start.md", "scripts/install")
RUN = Claim("docs/use/run.md", languages=("sh", "cron"))
ACQUIRE = Claim("docs/use/run.md", "redlock acquire")
FENCING_SCRIPT = Claim("docs/concepts/fencing.md", languages=("lua",))
FENCED_SALE = Claim("docs/concepts/fencing.md", "fence.lua")
FENCED_TRANSFER = Claim("docs/concepts/fencing.md", ":payer", ("sql",))
LIBRARY_CONFIGURATION = Claim("docs/use/library.md", "nodes", ("conf",))
ROLLOUT_STATEMENTS = Claim("docs/concepts/fencing.md", "new_fence", ("sql",))
ROLLOUT_COMMAND = Claim("docs/concepts/fencing.md", "OLD_FENCE")
MIGRATION = Claim("docs/operate/databases.md", "prisma")
FROM_AN_ARCHIVE = Claim("docs/use/install.md", "tar -x")
FROM_A_PACKAGE = Claim("docs/use/install.md", "./redlock_")
FROM_THE_SOURCE = Claim("docs/use/install.md", "scripts/install")
WITH_CMAKE = Claim("docs/use/install.md", "cmake --install")
PLAIN_CMAKE = Claim("docs/use/install.md", "ctest")
FIND_PACKAGE = Claim("docs/use/install.md", "find_package", ("cmake",))
FETCH_CONTENT = Claim("docs/use/install.md", "FetchContent", ("cmake",))
PKG_CONFIG = Claim("docs/use/install.md", "pkg-config")
CONAN = Claim("docs/use/install.md", "conan create")
VCPKG = Claim("docs/use/install.md", "vcpkg install")
DEBIAN_PACKAGES = Claim("docs/use/install.md", "cpack")
AGENT = Claim("docs/use/agent.md", "/agent.sock")
SECOND_DEPLOYMENT = Claim("docs/use/agent.md", "REDLOCK_MAX_TTL")
MARKERS = Claim("docs/use/agent.md", "EX 86400")
DOTNET_LOCK = Claim("docs/use/agent.md", "AgentLock.AcquireAsync", ("csharp",))
DOTNET_SHOP = Claim("docs/use/agent.md", "order_service_dotnet")
DOTNET_PACKAGE = Claim("docs/use/dotnet.md")
DOTNET_PROGRAM = Claim("docs/use/dotnet.md", "app.Run", ("csharp",))
DOTNET_DEVELOPMENT = Claim("docs/use/dotnet.md", "dev=true", ("csharp",))
DOTNET_LEADER = Claim("docs/use/dotnet.md", "QuorumLockLeader", ("csharp",))
DOTNET_FENCING = Claim("docs/use/dotnet.md", "Dapper", ("csharp",))
DOTNET_CREDENTIALS = Claim("docs/use/dotnet.md", "UseCredentials", ("csharp",))
DOTNET_UNIT_TEST = Claim("docs/use/dotnet.md", "InMemoryLocks", ("csharp",))
README_DOTNET = Claim("README.md", languages=("csharp",))
C_EXAMPLES = Claim("docs/use/c.md")
SHOP = Claim("docs/use/order-service.md", "order_service/run")
COMPOSE = Claim("docs/operate/compose.md", languages=("sh", "yaml"))
DROP_INS = Claim("docs/operate/systemd.md", languages=("ini",))


def strict(lines: Sequence[str]) -> str:
    """Returns a shell script that ends at the first line that fails. `set -e` would go on after `false && true`."""
    return "".join(f'{line}\n[ $? = 0 ] || {{ echo "line {n} failed" >&2; exit 1; }}\n' for n, line in enumerate(lines, 1))


def with_nodes(code: str, urls: str) -> str:
    """Replaces the page's nodes, which are addresses of other hosts."""
    code, count = re.subn(r"(?<=REDLOCK_NODES=)\S+", urls, code)
    assert count == 1 and "://" not in code.replace(urls, ""), f"only REDLOCK_NODES may name servers: {code}"
    return code


def with_servers(code: str, urls: Sequence[str]) -> str:
    """Replaces the address of each of the page's nodes, but keeps its database number."""
    remaining = list(urls)
    code = re.sub(r"\w+://[^/,\s]+", lambda _: remaining.pop(0), code)
    assert not remaining, f"the page has fewer than {len(urls)} nodes: {code}"
    return code


def stand_in(directory: Path, name: str, script: str) -> None:
    """Writes a shell script that takes the place of a program, if the directory is first on PATH."""
    directory.mkdir(exist_ok=True)
    (directory / name).write_text(f"#!/bin/sh\n{script}\n", encoding="utf-8")
    (directory / name).chmod(0o755)


def without_installing(directory: Path) -> str:
    """Returns a PATH with which scripts/setup checks its arguments, and then finds all packages installed."""
    words = set(re.findall(r"[a-z0-9][a-z0-9+.-]+", text("scripts/setup")))
    stand_in(directory, "dpkg-query", f"printf 'installed %s\\n' {' '.join(sorted(words))}")
    return f"{directory}:{os.environ['PATH']}"
