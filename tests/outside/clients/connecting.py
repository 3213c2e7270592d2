"""Makes a program of each line in the table of docs/use/agent.md that connects to the agent. Each takes the lock `report`."""

import shutil
from pathlib import Path

from client_process import DEBIAN_PYTHON
from installed import DOTNET_OPTIONS, HERE
from shared import registry

# By the table's first column: the client of installed.py that needs the same packages, and the program around the LINE.
PROGRAMS = {
    "JavaScript, ioredis": (
        "npm-ioredis",
        "const Redis = require('ioredis'); const c = LINE; c.set('report', 'x', 'PX', 10000, 'NX').then(() => c.disconnect())",
    ),
    "JavaScript, node-redis": (
        "npm-redis",
        "const { createClient } = require('redis'); const c = LINE;"
        "c.connect().then(() => c.set('report', 'x', { NX: true, PX: 10000 })).then(() => c.destroy())",
    ),
    "C#": (
        "dotnet-stackexchange",
        'using StackExchange.Redis;\n\nLINE.GetDatabase().LockTake("report", "x", TimeSpan.FromSeconds(10));\n',
    ),
    "Python": ("python", "import redis; LINE.acquire()"),
    "Ruby": ("ruby", "require 'redis'; LINE.set('report', 'x', nx: true, px: 10000)"),
    "PHP, Predis": (
        "php",
        "require 'Predis/Autoloader.php'; Predis\\Autoloader::register(); (LINE)->set('report', 'x', 'PX', 10000, 'NX');",
    ),
}
INTERPRETERS = {"npm": ["node", "-e"], "python": [DEBIAN_PYTHON, "-c"], "ruby": ["ruby", "-e"], "php": ["php", "-r"]}


def command(language: str, line: str, directory: Path) -> list[str]:
    """Returns the command that runs the line. C# is compiled in the directory."""
    kind, program = PROGRAMS[language]
    program = program.replace("LINE", line)
    if not kind.startswith("dotnet"):
        return [*INTERPRETERS[kind.split("-")[0]], program]
    directory.mkdir()
    for name in ("clients.csproj", "packages.lock.json"):
        shutil.copy(HERE / "dotnet" / name, directory)
    (directory / "Program.cs").write_text(program, encoding="utf-8")
    registry.install("NuGet", ["dotnet", "build", directory, *DOTNET_OPTIONS, "--artifacts-path", directory / "out"])
    return ["dotnet", str(directory / "out/bin/clients/release/clients.dll")]
