"""Runs the CLI of one version as a client of a store."""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[3] / "scripts"))
from shared.polling import LIMIT, poll  # noqa: E402
from shared.processes import environment  # noqa: E402

PATIENT = ("--node-timeout", "5s", "--connect-timeout", "20s")


class Broken(Exception):
    """The two versions do not work together as they must."""


def require(holds: object, what: str) -> None:
    if not holds:
        raise Broken(what)


def wait_until(condition: Callable[[], object], what: str) -> None:
    require(bool(poll(condition, interval=0.05)), f"not within {LIMIT} s: {what}")


@dataclass(frozen=True)
class Client:
    version: str  # "old" or "new"
    program: Path
    nodes: str
    options: tuple[str, ...] = ()

    @contextmanager
    def started(self, *arguments: str) -> Iterator[subprocess.Popen[str]]:
        """Runs the CLI during the block. If it has not ended by then, ends it."""
        pipe = subprocess.PIPE
        argv = [str(self.program), *PATIENT, *self.options, *arguments]
        env = environment(REDLOCK_NODES=self.nodes)
        with subprocess.Popen(argv, env=env, stdin=pipe, stdout=pipe, stderr=pipe, text=True) as process:
            try:
                yield process
            finally:
                process.terminate()  # `run` passes the signal on to its command
                try:
                    process.wait(LIMIT)
                except subprocess.TimeoutExpired:
                    process.kill()

    def finished(self, process: subprocess.Popen[str], *codes: int) -> str:
        """Closes the input of the CLI and waits for its end, with one of these exit codes. Returns its output."""
        what = f"{self.version} version, `{' '.join(list(process.args)[1 + len(PATIENT):])}`"  # type: ignore[arg-type]
        try:
            out, err = process.communicate(timeout=LIMIT)
        except subprocess.TimeoutExpired:
            raise Broken(f"{what}: no end within {LIMIT} s") from None
        require(process.returncode in codes, f"{what}: exit code {process.returncode}, not {codes[0]}; {err.strip()}")
        return out

    def call(self, *arguments: str, code: int = 0) -> str:
        with self.started(*arguments) as process:
            return self.finished(process, code)

    def json(self, *arguments: str) -> Any:
        return json.loads(self.call("--json", *arguments))

    def take(self, name: str, *options: str) -> Any:
        return self.json("acquire", "--wait", "20s", "--ttl", "29s", *options, name)

    def is_refused(self, name: str, *options: str) -> None:
        self.call("run", "--try", *options, name, "--", "true", code=75)

    def inspect(self, name: str) -> Any:
        return self.json("inspect", name)["locks"][0]
