"""A Docker engine for one script or test, with its own images and a network that has no way out. chaos/ starts it."""
# mypy: allow-untyped-calls

from __future__ import annotations

import asyncio
import contextlib
import os
import shutil
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from chaos.harness.child import Failed  # noqa: E402  (found by the line above)
from chaos.harness.house import House  # noqa: E402
from chaos.harness.watcher import PREFIX, Watcher, sweep  # noqa: E402


class NoEngine(Exception):
    """This machine cannot run one. The text is one line that says why."""


@contextlib.contextmanager
def own_engine() -> Iterator[House]:
    """Points DOCKER_HOST to a new engine. Removes it with all its containers at the end, even if this process is killed.

    Published ports are open only in the engine's network, which the caller enters with join()."""
    if os.geteuid() != 0 or not shutil.which("dockerd"):
        raise NoEngine("starting a Docker engine takes root, and the packages of 'scripts/setup deploy'")
    sweep(Path(tempfile.gettempdir()))
    place = Path(tempfile.mkdtemp(prefix=PREFIX))
    watcher = Watcher(place)
    watcher.tell(remove=str(place))
    house = House(place)
    before = dict(os.environ)
    try:
        for name in before:  # they may name the caller's engine, Compose project or builder
            if name.startswith(("DOCKER_", "COMPOSE_", "BUILDX_")) and name != "DOCKER_CONFIG":
                del os.environ[name]
        try:
            asyncio.run(house.open(watcher))
        except Failed as failed:
            raise NoEngine(str(failed).partition("; --processes")[0]) from None
        os.environ["DOCKER_HOST"] = house.host
        yield house
    finally:
        os.environ.clear()
        os.environ.update(before)
        watcher.clean()
