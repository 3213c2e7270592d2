"""Finds the programs that the run needs, or builds them."""
import os
import subprocess
import sys
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from shared.databases import MariaDB, PostgreSQL
from shared.processes import Failed, need

from . import ROOT
from .settings import Settings

SERVICE = Path("examples/order_service/order_service")
REDLOCK = Path("src/cli/redlock")
TARGETS = ("order_service", "redlock_program")
SETUP = "'scripts/setup shop' installs it"


@dataclass(frozen=True)
class Programs:
    service: Path
    redlock: Path


def find(build: Path | None) -> Programs:
    """Takes the programs in `build`, or else the newest ones of this repository."""
    built = sorted((ROOT / "build").glob(f"*/{SERVICE}"), key=os.path.getmtime, reverse=True)
    services = [build / SERVICE] if build else built
    for service in services:
        redlock = service.parents[2] / REDLOCK
        if service.exists() and redlock.exists():
            return Programs(service.resolve(), redlock.resolve())
    if build:
        raise Failed(f"{build} has no order service yet; build it: ninja -C {build} {' '.join(TARGETS)}")
    return make(ROOT / "build" / "order_service")


def check_servers(settings: Settings, databases: Sequence[str]) -> None:
    """Finds a missing server before the build, which takes minutes."""
    need("nginx", SETUP, "/usr/sbin")
    if settings.locks == "redis" and "REDLOCK_NODES" not in os.environ:
        need("redis-server", SETUP)
    for kind, server in (("postgresql", PostgreSQL), ("mariadb", MariaDB)):
        if kind in databases:
            server.find_program()


def make(folder: Path) -> Programs:
    """Builds like scripts/install, without the parts that the shop does not use."""
    for tool in ("cmake", "ninja", "pkg-config"):
        need(tool, SETUP)
    if subprocess.run(["pkg-config", "--exists", "cpp-httplib", "sqlite3"], check=False).returncode != 0:
        raise Failed(f"cpp-httplib or SQLite is missing; {SETUP}")
    print(f"building the service in {folder}; this takes a few minutes, once", file=sys.stderr, flush=True)
    script = f"""set -eo pipefail; source scripts/lib/common.sh; source scripts/lib/build.sh
        configure_for_users install "$1" -DREDLOCK_BUILD_EXAMPLES=ON -DREDLOCK_INSTALL=OFF -DREDLOCK_AGENT=OFF
        build_with_progress "$1" {' '.join(TARGETS)}"""
    if subprocess.run(["bash", "-c", script, "run", folder], cwd=ROOT, stdout=sys.stderr, check=False).returncode != 0:
        raise Failed("the build failed")
    return Programs(folder / SERVICE, folder / REDLOCK)
