"""Starts processes that end with their parent, even if it is killed.

The kernel also ends a process when only the thread that started it ends, so start servers from the main thread."""

import contextlib
import os
import pwd
import shutil
import signal
import subprocess
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any

from .polling import LIMIT, poll

STOPS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
started: dict[subprocess.Popen[Any], signal.Signals] = {}  # each with the signal that ends it


class Failed(Exception):
    """Something that the run needs is missing or broken. The text is one line that also says what to do."""


def need(program: str, remedy: str, also_in: str = "") -> str:
    """Returns the path of a program. `also_in` is for servers that Debian installs outside a user's PATH."""
    found = shutil.which(program) or shutil.which(program, path=also_in)
    if found is None:
        raise Failed(f"{program} is missing; {remedy}")
    return found


def environment(**changes: str) -> dict[str, str]:
    """The environment without variables that redlock reads, so that the caller's shell cannot change a test."""
    env = {key: value for key, value in os.environ.items() if not key.startswith("REDLOCK_") and key != "NO_COLOR"}
    return {**env, "TERM": "xterm", "LC_ALL": "C.UTF-8", "XDG_CONFIG_HOME": "/nonexistent", **changes}


def tied_to_parent(argv: Sequence[object], end_with: signal.Signals = signal.SIGKILL) -> list[str]:
    return ["setpriv", "--pdeathsig", end_with.name[3:], "--", *map(str, argv)]


def unprivileged(*argv: object) -> list[object]:
    """Returns the command line for a program that refuses to run as root."""
    if os.geteuid() != 0:
        return list(argv)
    return ["setpriv", "--reuid=nobody", f"--regid={pwd.getpwnam('nobody').pw_gid}", "--clear-groups", "--pdeathsig=keep", *argv]


def start(argv: Sequence[object], end_with: signal.Signals = signal.SIGKILL, **options: Any) -> subprocess.Popen[Any]:
    """Starts a process in its own session, so that Ctrl-C reaches only the parent, which ends its children in order."""
    usual = signal.pthread_sigmask(signal.SIG_BLOCK, STOPS)  # until the process is on the list

    def unblock() -> None:
        signal.pthread_sigmask(signal.SIG_SETMASK, usual)

    try:
        process = subprocess.Popen(tied_to_parent(argv, end_with), start_new_session=True, preexec_fn=unblock, **options)
        started[process] = end_with
        return process
    finally:
        unblock()


def end(process: subprocess.Popen[Any]) -> None:
    """Ends a process and its children. Kills them if that takes too long."""
    if process.stdin:
        with contextlib.suppress(OSError):
            process.stdin.close()
    for number, timeout in ((started.get(process, signal.SIGKILL), 20), (signal.SIGKILL, None)):
        if process.poll() is None:
            with contextlib.suppress(ProcessLookupError, subprocess.TimeoutExpired):
                os.killpg(process.pid, number)
                process.send_signal(signal.SIGCONT)  # a paused process would not see the signal
                process.wait(timeout)
    started.pop(process, None)
    for pipe in filter(None, (process.stdout, process.stderr)):
        pipe.close()


def output(argv: Sequence[object], env: Mapping[str, str] | None = None, timeout: float | None = LIMIT) -> str:
    """Runs a command and returns its output. If it fails, raises Failed with its last line."""
    what, env = " ".join(map(str, argv[:4])), {**os.environ, **(env or {})}
    process = start(argv, env=env, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE, errors="replace")
    try:
        out, err = process.communicate(timeout=timeout)
    except subprocess.TimeoutExpired:
        raise Failed(f"{what} did not end within {timeout} s") from None
    finally:
        end(process)
    if process.returncode:
        raise Failed(f"{what} failed: {(err.strip() or out.strip() or str(process.returncode)).splitlines()[-1]}")
    return str(out)


def state(pid: int) -> str:
    """Returns the kernel's letter for the state of a process, or X if it is gone."""
    try:
        return Path(f"/proc/{pid}/stat").read_text(errors="replace").rpartition(")")[2].split()[0]
    except (FileNotFoundError, ProcessLookupError):
        return "X"


def is_running(pid: int) -> bool:
    return state(pid) not in "ZX"


def wait_for(failure: str, ready: Callable[[], object], seconds: float = 30) -> None:
    if not poll(ready, seconds):
        raise Failed(f"{failure} (waited {seconds:.0f} s)")


class Process:
    """A server that writes to a log, and can be paused, killed and started again."""

    end_with = signal.SIGTERM

    def __init__(self, argv: Sequence[object], log: Path, env: Mapping[str, str] | None = None) -> None:
        self._argv, self.log, self._env = argv, log, env or {}
        self.process: subprocess.Popen[bytes] | None = None

    def server_line(self) -> Sequence[object]:
        return self._argv

    def start(self) -> None:
        """Returns at once, before the server is ready."""
        argv, env = self.server_line(), {**os.environ, **self._env}
        with open(self.log, "ab") as log:
            self.process = start(argv, self.end_with, env=env, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def wait_ready(self, ready: Callable[[], object], failure: str = "") -> None:
        if not poll(lambda: not self.up or ready()) or not self.up:
            self.kill()
            last = " ".join(self.log.read_text(errors="replace").strip().splitlines()[-3:])
            raise Failed(f"{failure or self.log.stem + ' does not start'}: {last or 'no output'}; see {self.log}")

    @property
    def up(self) -> bool:
        return self.process is not None and self.process.poll() is None

    def send_signal(self, number: int) -> None:
        if self.process:
            self.process.send_signal(number)

    def pause(self) -> None:
        self.send_signal(signal.SIGSTOP)

    def resume(self) -> None:
        self.send_signal(signal.SIGCONT)

    def kill(self) -> bool:
        """Returns False if the process had already ended by itself."""
        self.send_signal(signal.SIGKILL)
        return self.process is not None and self.process.wait() == -signal.SIGKILL

    def end(self) -> None:
        if self.process:
            end(self.process)
