"""Reserves free ports on loopback, for servers that a test starts and for addresses at which nothing may answer."""

import errno
import random
import socket

# A port is reserved while a process has bound the abstract unix socket of this name. The kernel frees the name when the
# process ends. The fixtures in C++ use the same name.
RESERVATION = "\0redlock-test-port-{}"


def reserve(port: int) -> bool:
    """Reserves the port until this process ends. Returns False if it is reserved already, or in use."""
    reservation = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)  # Python closes sockets on exec
    try:
        reservation.bind(RESERVATION.format(port))
        with socket.socket() as probe:
            probe.bind(("127.0.0.1", port))
    except OSError as error:
        reservation.close()
        if error.errno != errno.EADDRINUSE:
            raise
        return False
    reservation.detach()  # the descriptor stays open
    return True


def free_port() -> int:
    """Returns a port that no other test gets. It is below the range that the kernel uses for connections, so that it stays
    free while a server restarts."""
    while True:
        port = random.randrange(12000, 32000)
        if reserve(port):
            return port


def listens(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0
