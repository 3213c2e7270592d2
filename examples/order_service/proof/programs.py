"""Finds the programs that the run needs, or builds them."""
import os
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

from shared.processes import Failed

from . import ROOT

SERVICE = Path("examples/order_service/order_service")
REDLOCK = Path("src/cli/redlock")
TARGETS = ("order_service", "redlock_program")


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


def make(folder: Path) -> Programs:
    print(f"building the service in {folder}; this takes some minutes, once", file=sys.stderr, flush=True)
    step("cmake", "-S", ROOT, "-B", folder, "-G", "Ninja", "-DCMAKE_BUILD_TYPE=Release", "-DREDLOCK_BUILD_TESTS=OFF",
         "-DREDLOCK_BUILD_BENCH=OFF")
    step("ninja", "-C", folder, *TARGETS)
    return Programs(folder / SERVICE, folder / REDLOCK)


def step(*command: str | Path) -> None:
    try:
        done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    except FileNotFoundError:
        raise Failed(f"{command[0]} is missing; 'scripts/setup build' installs it") from None
    if done.returncode != 0:
        raise Failed(f"{command[0]} failed:\n{done.stdout[-3000:]}")
