"""The set `names` of bench/run: very many locks. First one process holds 100 000 leases. Then the nodes have a million locks,
and an operator looks at them with the CLI. That measures how long each command takes, and what it costs the nodes."""
import contextlib
import fcntl
import os
import pty
import select
import struct
import subprocess
import termios
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

from shared.processes import Failed, end, start

from .holding import hold
from .nodes import Nodes

LEASES = 100_000
LOCKS = 1_000_000
WATCH_S = 60  # how long `top` runs after its first table
TIMEOUT_S = 600
ASK_EVERY_S = 0.02  # more often, the questions themselves would keep the nodes busy

Figures = dict[str, Any]


@contextlib.contextmanager
def cost(nodes: Nodes, figures: Figures) -> Iterator[None]:
    """Adds to `figures` how long the block takes, and how busy the nodes are meanwhile."""
    over: threading.Event = threading.Event()
    slowest: list[float] = []
    watch = threading.Thread(target=lambda: slowest.append(nodes.slowest_answer(over, ASK_EVERY_S)))
    began, before = time.monotonic(), nodes.cpu_us()
    watch.start()
    try:
        yield
        seconds, used = time.monotonic() - began, nodes.cpu_us() - before
    finally:
        over.set()
        watch.join()
    figures |= {"seconds": seconds, "node_share": used / 1e6 / seconds / len(nodes.ports),
                "slowest_answer_ms": max(slowest, default=0.0)}


def finish(process: subprocess.Popen[bytes], command: str, codes: tuple[int, ...] = (0,)) -> int:
    """Waits for the end of the CLI, and returns the most memory that it had, in bytes."""
    _, status, usage = os.wait4(process.pid, 0)
    process.returncode = os.waitstatus_to_exitcode(status)
    end(process)
    if process.returncode not in codes:
        raise Failed(f"redlock {command} ended with {process.returncode}")
    return int(usage.ru_maxrss) * 1024


def once(program: list[str], nodes: Nodes, command: str) -> Figures:
    figures: Figures = {"command": command}
    with cost(nodes, figures):
        process = start([*program, *command.split()], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                        stderr=subprocess.DEVNULL)
        figures["bytes"] = finish(process, command, (0, 1, 2) if command == "doctor" else (0,))
    return figures


def read_screen(terminal: int, seconds: float, found: Callable[[bytes], bool]) -> bool:
    """Reads from the terminal until `found` accepts the output, or the time is over."""
    until, seen = time.monotonic() + seconds, b""
    while select.select([terminal], [], [], max(0, until - time.monotonic()))[0]:
        seen += os.read(terminal, 65536)
        if found(seen):
            return True
    return False


def top(program: list[str], nodes: Nodes, seconds: float) -> list[Figures]:
    def wait_for(text: bytes) -> None:
        if not read_screen(ours, TIMEOUT_S, lambda seen: text in seen):
            raise Failed(f"redlock top did not show '{text.decode()}' within {TIMEOUT_S} s")

    first: Figures = {"command": "top, first table"}
    later: Figures = {"command": "top, while it rests"}
    key: Figures = {"command": "top, a key"}
    ours, theirs = pty.openpty()
    fcntl.ioctl(theirs, termios.TIOCSWINSZ, struct.pack("HHHH", 24, 80, 0, 0))
    with cost(nodes, first):
        process = start([*program, "top"], stdin=theirs, stdout=theirs, env={**os.environ, "TERM": "xterm"})
        os.close(theirs)
        wait_for(b"(1 to ")
    with cost(nodes, later):
        read_screen(ours, seconds, lambda _: False)
    with cost(nodes, key):
        os.write(ours, b"\033[B")
        wait_for(b"(2 to ")
    os.write(ours, b"q")
    memory = finish(process, "top")
    os.close(ours)
    return [{**figures, "bytes": memory} for figures in (first, later, key)]


def names(run: Any) -> Figures:
    path = run.programs["redlock"]
    held = hold(run, "callbacks", 1000 if run.quick else LEASES)
    run.say(f"{held['leases']} leases: {held['bytes_per_lease'] / 1000:.1f} kB each, {held['cpu_share']:.0%} of a core, "
            f"{held['server_cpu_share'] / 5:.0%} of one on each node, {held['lost']} lost")
    nodes, locks = Nodes(5), 3000 if run.quick else LOCKS
    program = [str(path), "--nodes", ",".join(f"redis://127.0.0.1:{port}" for port in nodes.ports), "--no-guard",
               "--connect-timeout", "20s"]
    empty = nodes.memory()
    nodes.fill(locks)
    each = (nodes.memory() - empty) / locks / len(nodes.ports)
    run.say(f"{locks} locks without notes: {each:.0f} bytes each on a node")
    nodes.put_first()
    commands = [once(program, nodes, command) for command in ("status", "doctor", "list", "list --json")]
    commands += top(program, nodes, 0.1 if run.quick else WATCH_S)
    nodes.stop()
    run.say(f"  {'':<20}{'time':>9}{'memory':>9}{'core of a node':>16}{'slowest answer':>16}")
    for one in commands:
        run.say(f"  {one['command']:<20}{one['seconds']:7.2f} s{one['bytes'] / 1e6:6.0f} MB{one['node_share']:16.0%}"
                f"{one['slowest_answer_ms']:13.0f} ms")
    return {"nodes": 5, "held": held, "locks": locks, "node_bytes_per_lock": each, "commands": commands}
