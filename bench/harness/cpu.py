"""Measures the CPU time of servers from outside, which costs them nothing and works for Redis and etcd alike."""

import ctypes
import json
import time
from collections.abc import Sequence
from typing import Any

from shared.processes import Failed, Process

_libc = ctypes.CDLL(None)


def process_cpu_us(pid: int) -> float:
    clock = ctypes.c_int()
    if _libc.clock_getcpuclockid(pid, ctypes.byref(clock)) != 0:
        raise Failed(f"process {pid} exited during the measurement")
    return time.clock_gettime(clock.value) * 1e6


def cpu_us(server: Process) -> float:
    if server.process is None or not server.up:
        raise Failed(f"a server exited during the measurement; see {server.log}")
    return process_cpu_us(server.process.pid)


class Metered:
    """Wraps a driver, and adds `node_cpu_us` to each batch: the mean CPU time of the servers during that batch."""

    def __init__(self, driver: Any, servers: Sequence[Process]) -> None:
        self._driver, self._servers = driver, servers
        self.line, self.end = driver.line, driver.end

    def ask(self, size: int) -> str:
        before = sum(map(cpu_us, self._servers))
        answer = self._driver.ask(size)
        used = sum(map(cpu_us, self._servers)) - before
        return json.dumps({**json.loads(answer), "node_cpu_us": used / len(self._servers)})
