"""The clients and temporary directories of bench/run. end_all removes them, and all other processes."""
import os
import select
import shutil
import subprocess
import tempfile
import time
from pathlib import Path

from shared.processes import Failed, end, start, started

TIMEOUT_S = 90  # a process that needs longer for an answer counts as hanging; no batch takes that long
_directories = []


def directory():
    _directories.append(Path(tempfile.mkdtemp(prefix="redlock-bench-")))
    return _directories[-1]


def end_all():
    """Ends all processes, the latest first. So clients end before their servers, and report no lost connections."""
    for process in reversed(list(started)):
        end(process)
    for some in _directories:
        shutil.rmtree(some, ignore_errors=True)


class Talker:
    """A process that receives lines and answers with lines."""

    def __init__(self, argv, env=None):
        self.name = os.path.basename(str(argv[0]))
        self._process = start(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0,
                              env={**os.environ, **(env or {})})
        self.pid, self._rest = self._process.pid, b""

    def fileno(self):
        return self._process.stdout.fileno()

    def tell(self, line):
        try:
            self._process.stdin.write(f"{line}\n".encode())
        except OSError:
            raise Failed(f"{self.name} ended on its own") from None

    def has_line(self):
        """Returns whether a complete line has arrived. Does not wait for one."""
        while b"\n" not in self._rest and select.select([self], [], [], 0)[0]:
            self._read()
        return b"\n" in self._rest

    def line(self, timeout=TIMEOUT_S):
        until = time.monotonic() + timeout
        while b"\n" not in self._rest:
            if not select.select([self], [], [], max(0, until - time.monotonic()))[0]:
                raise Failed(f"{self.name} did not answer within {timeout} s")
            self._read()
        line, _, self._rest = self._rest.partition(b"\n")
        return line.decode()

    def _read(self):
        data = os.read(self.fileno(), 1 << 20)
        if not data:
            raise Failed(f"{self.name} ended on its own, with {self._process.wait()}")
        self._rest += data

    def ask(self, line, timeout=TIMEOUT_S):
        self.tell(line)
        return self.line(timeout)

    def end(self):
        end(self._process)
