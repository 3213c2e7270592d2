"""The clients of Redis that test_clients.py starts, and how they are installed."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

from client_process import DEBIAN_PYTHON, PYTHON_CLIENT

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parents[2] / "scripts"))

from shared import registry  # noqa: E402

PACKAGES = Path(os.environ["REDLOCK_CLIENTS_DIR"])  # what npm and dotnet install and build

CLIENTS = {
    **{
        f"npm-{name}": ["node", str(HERE / "node.cjs"), name]
        for name in ("ioredis", "redis", "redlock4", "redlock5", "universal", "semaphore")
    },
    **{
        f"dotnet-{name}": ["dotnet", str(PACKAGES / "dotnet/bin/clients/release/clients.dll"), name]
        for name in ("stackexchange", "redlocknet", "distributedlock")
    },
    "python": PYTHON_CLIENT,
    "ruby": ["ruby", str(HERE / "ruby.rb")],
    "php": ["php", str(HERE / "php.php")],
    **{f"replayed-{name}": [DEBIAN_PYTHON, str(HERE / "replayed.py"), name] for name in ("spring", "shedlock", "laravel")},
}
# The oldest version of a program with which its clients work.
OLDEST = {"node": 18, "dotnet": 10}
# The restored packages must be those of packages.lock.json.
DOTNET_OPTIONS = ["-c", "Release", "-v", "quiet", "--nologo", "--disable-build-servers", "-p:RestoreLockedMode=true"]


def environment() -> dict[str, str]:
    """The variables that the clients need."""
    return {"NODE_PATH": str(PACKAGES / "npm/node_modules"), "DOTNET_NOLOGO": "1", "DOTNET_CLI_TELEMETRY_OPTOUT": "1"}


def left_out(kind: str) -> str:
    """Why this machine cannot run the client; empty if it can."""
    program = CLIENTS[kind][0]
    if shutil.which(program) is None:
        return f"{program} is not installed"
    if program not in OLDEST:
        return ""
    needed = 20 if kind == "npm-universal" else OLDEST[program]
    version = subprocess.run([program, "--version"], capture_output=True, text=True, check=True).stdout.strip()
    return "" if int(version.lstrip("v").split(".")[0]) >= needed else f"it needs {program} {needed}, and this is {version}"


def install_npm() -> None:
    """Installs the packages in the versions of package-lock.json, unless they are there."""
    place = PACKAGES / "npm"
    wanted = (HERE / "package-lock.json").read_bytes()
    if (place / "installed").exists() and (place / "installed").read_bytes() == wanted:
        return
    place.mkdir(parents=True, exist_ok=True)
    for name in ("package.json", "package-lock.json"):
        shutil.copy(HERE / name, place)
    options = ["--ignore-scripts", "--no-audit", "--no-fund", "--no-update-notifier"]
    registry.install("npm", ["npm", "ci", *options], cwd=place)
    (place / "installed").write_bytes(wanted)


def install() -> None:
    if not left_out("npm-ioredis"):
        install_npm()
    if not left_out("dotnet-stackexchange"):
        project, place = HERE / "dotnet/clients.csproj", PACKAGES / "dotnet"
        registry.install("NuGet", ["dotnet", "build", project, *DOTNET_OPTIONS, "--artifacts-path", place])
