"""A network of its own for a measurement, in which packets can get lost. It has no route out."""
import ctypes
import os
from types import TracebackType

from shared.processes import Failed, need, output

CLONE_NEWNET = 0x40000000


class Network:
    """While this is entered, all processes that are started share a new loopback, which no other process sees."""

    def __enter__(self) -> "Network":
        need("iptables", "'scripts/setup bench' installs it")
        self._libc = ctypes.CDLL(None, use_errno=True)
        self._usual = os.open("/proc/self/ns/net", os.O_RDONLY)
        if self._libc.unshare(CLONE_NEWNET) != 0:
            raise Failed(f"no network of its own: {os.strerror(ctypes.get_errno())}; only root may make one")
        output(["ip", "link", "set", "lo", "up"])
        return self

    def __exit__(self, kind: type[BaseException] | None, value: BaseException | None, trace: TracebackType | None) -> None:
        self._libc.setns(self._usual, CLONE_NEWNET)
        os.close(self._usual)

    def cut(self) -> None:
        """From now on, all packets are lost. Nobody is told."""
        output(["iptables", "-A", "INPUT", "-j", "DROP"])

    def repair(self) -> None:
        output(["iptables", "-F", "INPUT"])
