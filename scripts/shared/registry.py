#!/usr/bin/env python3
"""Runs a command that installs packages, and tells a registry that does not answer apart from any other failure.

usage: python3 scripts/shared/registry.py NAME COMMAND...

Passes the command's output and exit code on. If the command failed because of the network, a timeout or an error of the
server, prints a line that begins with "NO REGISTRY: " and exits with 69. Knows the messages of npm, NuGet and apt-get.
`apt-get update` fails in that case only with --error-on=any.
"""

from __future__ import annotations

import os
import re
import subprocess
import sys
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import IO, TextIO

NO_REGISTRY = 69

# Only final errors count. The tools also warn about requests that succeeded at a later try.
OUTAGE = re.compile(
    r"""
      ^npm\ (ERR!|error)\ code\ (ECONN\w+|E\w*TIME(D)?OUT|ERR_SOCKET_TIMEOUT|ENOTFOUND|EAI_\w+
        |E(NET|HOST)UNREACH|EPIPE|E5\d\d|E429)$
    | \berror\ NU(1301|1900):
    | \berror\ ?:\ .*(Unable\ to\ load\ the\ service\ index|Failed\ to\ (download\ package|retrieve\ information)|has\ timed\ out)
    | ^E:\ Failed\ to\ fetch\ \S+\s+(5\d\d\ |429\ |.*((Could\ not|Unable\ to|Cannot\ initiate\ the)\ (connect|resolve)
        |failure\ resolving|Connection\ (failed|timed\ out)|Error\ reading\ from\ server))
    """,
    re.VERBOSE,
)
# NuGet uses the same error for a wrong source or a refused login. These are configuration errors.
WRONG_SETTINGS = re.compile(r"\berror\b.*(The local source .* doesn't exist|does not indicate success: 40[0134])")


def outage(output: str) -> str | None:
    """Returns the line of a failed command's output that shows that the registry did not answer."""
    if WRONG_SETTINGS.search(output):
        return None
    lines = re.sub(r"\033\[[0-9;]*m", "", output).splitlines()
    return next((line.strip() for line in lines if OUTAGE.search(line)), None)


def pass_on(source: IO[bytes] | None, sink: TextIO) -> str:
    assert source is not None
    seen = b""
    while data := os.read(source.fileno(), 65536):
        seen += data
        sink.buffer.write(data)
        sink.flush()
    return seen.decode(errors="replace")


def run(name: str, command: Sequence[str | Path], cwd: Path | None = None) -> int:
    """Returns the command's exit code as a shell would, or NO_REGISTRY."""
    english = {**os.environ, "LC_ALL": "C.UTF-8", "LANGUAGE": "en", "DOTNET_CLI_UI_LANGUAGE": "en"}
    pipe = subprocess.PIPE
    with subprocess.Popen(command, cwd=cwd, env=english, stdin=subprocess.DEVNULL, stdout=pipe, stderr=pipe) as process:
        with ThreadPoolExecutor(2) as pool:
            output = "\n".join(pool.map(pass_on, (process.stdout, process.stderr), (sys.stdout, sys.stderr)))
    if process.returncode < 0:
        return 128 - process.returncode
    said = outage(output) if process.returncode else None
    if said is None:
        return process.returncode
    print(f"\nNO REGISTRY: {name} does not answer: {said}", file=sys.stderr, flush=True)
    return NO_REGISTRY


def install(name: str, command: Sequence[str | Path], cwd: Path | None = None) -> None:
    """Runs the command. Ends this process with NO_REGISTRY if the registry does not answer, and raises after other failures."""
    code = run(name, command, cwd)
    if code == NO_REGISTRY:
        sys.exit(code)
    if code != 0:
        raise subprocess.CalledProcessError(code, command)


def main(arguments: Sequence[str]) -> int:
    if len(arguments) < 2:
        print(__doc__, file=sys.stderr)
        return 64
    try:
        return run(arguments[0], arguments[1:])
    except (FileNotFoundError, PermissionError) as error:
        print(f"registry.py: {arguments[1]}: {error.strerror}", file=sys.stderr)
        return 127 if isinstance(error, FileNotFoundError) else 126


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
