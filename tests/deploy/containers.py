"""Runs a file of tests with a Docker engine of its own, inside the engine's network. Default ports are free there."""

import os
import subprocess
import sys
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import NoReturn

from shared import polling
from shared.engine import NoEngine, own_engine

ROOT = Path(__file__).resolve().parents[2]
PROGRAM = Path(os.environ.get("REDLOCK_PROGRAM", ROOT / "build/dev/src/cli/redlock"))


def run(*arguments: str | Path, cwd: Path | None = None, given: str = "") -> str:
    """Returns what the command prints. If it fails, so does the test, with its messages."""
    done = subprocess.run(arguments, cwd=cwd, input=given, capture_output=True, text=True, timeout=400, check=False)
    if done.returncode != 0:
        raise AssertionError(f"{arguments} ended with {done.returncode}:\n{done.stdout}{done.stderr}")
    return done.stdout


def eventually(holds: Callable[[], object], what: str, seconds: float = 60) -> None:
    polling.eventually(holds, what, seconds, interval=0.3)


def skip(why: str) -> NoReturn:
    print(f"SKIPPED: {Path(sys.argv[0]).name}, since {why}")
    sys.exit(77)


def main(prepare: Callable[[], None], joined: Callable[[int], None] = lambda pid: None) -> None:
    """`prepare` makes the images. It can still reach the registries of packages.

    `joined` runs in the engine's network, and gets the engine's process ID."""
    try:
        with own_engine() as engine:
            prepare()
            engine.join()
            joined(engine.inside())
            unittest.main(argv=[sys.argv[0], "-v", *sys.argv[1:]])
    except NoEngine as why:
        skip(str(why))
