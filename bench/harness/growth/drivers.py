"""Executes the steps of features.py through each interface, and reads what that costs the client."""

import re
import resource
import select
import subprocess
import time
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any, BinaryIO, Protocol, cast

from shared.processes import Failed, end, start, wait_for
from shared.resp import EXTEND, RELEASE, RedisError, encode, read_reply

from ..agent import Agent
from ..cpu import process_cpu_us
from ..nodes import Nodes
from ..processes import TIMEOUT_S, Talker, directory

TTL_MS = 10_000  # the default
PIPELINE = 500  # commands that are sent to the agent before its replies are read


class Driver(Protocol):
    def step(self, verb: str, calls: list[str]) -> None:
        ...

    def usage(self) -> tuple[float, int]:
        """Returns the CPU time so far in microseconds, and the peak of resident memory in bytes."""

    def end(self) -> None:
        ...


def usage_of(pid: int) -> tuple[float, int]:
    peak = re.findall(r"VmHWM:\s*(\d+)", Path(f"/proc/{pid}/status").read_text(encoding="utf-8"))
    return process_cpu_us(pid), int(peak[0]) * 1024


def split(call: str) -> tuple[str, str, list[str]]:
    """Returns the kind, the number of permits if it has any, and the names."""
    kind, names = call.split("/")
    word = kind.rstrip("0123456789")
    return word, kind.removeprefix(word), names.split(",")


class Library:
    """A program that uses the library: bench_growth, or the driver for .NET."""

    def __init__(self, argv: Sequence[object], extension_s: float) -> None:
        self._talker, self._extension_s = Talker(argv), extension_s

    def step(self, verb: str, calls: list[str]) -> None:
        if verb == "extend":
            time.sleep(self._extension_s)
        elif (answer := self._talker.ask(" ".join([verb, *calls]))) != "DONE":
            raise Failed(answer)

    def usage(self) -> tuple[float, int]:
        return usage_of(self._talker.pid)

    def end(self) -> None:
        self._talker.end()


class Cli:
    """Runs the commands of a step through xargs. GNU time reports the peak memory of the largest; the figure that Python
    gets for its own children would include its own memory."""

    OPTIONS = {"lock": "", "fenced": "--fence", "shared": "--shared", "permit": "--permits", "leader": "--fence --value here"}

    def __init__(self, program: Path, nodes: Nodes, extension_s: float) -> None:
        self._argv, self._extension_s = [program, "--nodes", nodes.urls()], extension_s
        self._place: Path = directory()
        self._holders: subprocess.Popen[bytes] | None = None
        self._cpu_us, self._peak = 0.0, 0

    def step(self, verb: str, calls: list[str]) -> None:
        parts = [split(call) for call in calls]
        runs = [f"run {self.OPTIONS[kind]} {permits} {' '.join(names)} --" for kind, permits, names in parts]
        names = [names[0] for _, _, names in parts]
        if verb == "hold":
            holders = self._holders = self._start([f"{run} sh -c 'echo && exec cat'" for run in runs], at_once=True)
            wait_for("redlock run does not start", lambda: self._lines() == len(runs) or holders.poll() is not None, TIMEOUT_S)
        elif verb == "extend":
            time.sleep(self._extension_s)
        elif verb == "free":
            assert self._holders
            self._finish(self._holders)
        else:
            commands = {
                "find": [f"leader {name}" for name in names],
                "list": ["list"],
                "inspect": [f"inspect {' '.join(names)}"],
                "break": ["break --match * --now --yes"],
            }.get(verb, [f"{run} true" for run in runs])
            self._finish(self._start(commands, at_once=verb == "pass"))

    def _start(self, commands: list[str], at_once: bool) -> subprocess.Popen[bytes]:
        (self._place / "commands").write_text("\n".join(commands), encoding="utf-8")
        xargs = ["xargs", "--arg-file", "commands", "--max-lines=1", f"--max-procs={0 if at_once else 1}", *self._argv]
        with open(self._place / "output", "wb") as out:
            argv = ["time", "--format=%M", "--output=peak", *xargs]
            return start(argv, cwd=self._place, stdin=subprocess.PIPE, stdout=out, stderr=out)

    def _lines(self) -> int:
        return (self._place / "output").read_bytes().splitlines().count(b"")

    def _finish(self, process: subprocess.Popen[bytes]) -> None:
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        try:
            process.communicate(timeout=TIMEOUT_S)  # closes stdin, which ends the commands of holders
        except subprocess.TimeoutExpired:
            raise Failed(f"redlock did not end within {TIMEOUT_S} s") from None
        finally:
            end(process)
        if process.returncode:
            raise Failed((self._place / "output").read_text(encoding="utf-8").strip().rpartition("\n")[2])
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
        self._cpu_us += (after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime) * 1e6
        self._peak = max(self._peak, int((self._place / "peak").read_text(encoding="utf-8")) * 1024)

    def usage(self) -> tuple[float, int]:
        return self._cpu_us, self._peak

    def end(self) -> None:
        if self._holders:
            end(self._holders)


class AgentClient:
    """Uses an agent as docs/reference/agent.md describes for shared connections. Only the agent's cost counts."""

    OPTIONS: dict[str, list[str]] = {"lock": [], "fenced": ["FENCE"], "shared": ["SHARED"], "permit": ["PERMITS"]}

    def __init__(self, program: Path, nodes: Nodes, extension_s: float) -> None:
        self._agent, self._extension_s = Agent(program, nodes), extension_s
        self._socket, self._subscriber = self._agent.connect(), self._agent.connect()
        self._replies = self._socket.makefile("rb")
        self._messages = cast(BinaryIO, self._subscriber.makefile("rb", buffering=0))  # select() must see each message
        self._subscriber.sendall(encode("SUBSCRIBE", "granted"))
        read_reply(self._messages)
        self._held: dict[int, str] = {}
        self._last_id = 0

    def step(self, verb: str, calls: list[str]) -> None:
        numbered = dict(enumerate(calls, self._last_id + 1))
        self._last_id += len(calls)
        if verb == "each":
            for number, call in numbered.items():
                self._acquire({number: call}, keep=False)
        elif verb in ("pass", "hold"):
            self._acquire(numbered, keep=verb == "hold")
            self._held = numbered
        elif verb == "extend":
            time.sleep(self._extension_s)
            self._send([self._extension(number, call) for number, call in self._held.items()])
        elif verb == "free":
            self._release(self._held)
        elif verb == "inspect":
            self._send([["REDLOCK.INSPECT", split(call)[2][0]] for call in calls])
        else:
            cursor = self._send([["SCAN", 0]])[0][0]
            while cursor != "0":
                cursor = self._send([["SCAN", cursor]])[0][0]

    def _send(self, commands: list[list[object]]) -> list[Any]:
        replies = []
        for first in range(0, len(commands), PIPELINE):
            batch = commands[first : first + PIPELINE]
            self._socket.sendall(b"".join(encode(*command) for command in batch))
            replies += [read_reply(self._replies) for _ in batch]
        return replies

    def _request(self, number: int, call: str) -> list[object]:
        kind, permits, (name, *others) = split(call)
        if kind == "key":
            return ["SET", name, number, "NX", "PX", TTL_MS]
        options = [*self.OPTIONS[kind], *permits.split(), *(word for other in others for word in ("AND", other))]
        return ["REDLOCK.REQUEST", name, number, TTL_MS, "WAIT", TIMEOUT_S * 1000, "NOTIFY", "granted", *options]

    def _extension(self, number: int, call: str) -> list[object]:
        kind, _, (name, *_) = split(call)
        return ["EVAL", EXTEND, 1, name, number, TTL_MS] if kind == "key" else self._request(number, call)

    def _release(self, calls: dict[int, str]) -> None:
        commands: list[list[object]] = []
        for number, call in calls.items():
            kind, _, (name, *_) = split(call)
            commands.append(["EVAL", RELEASE, 1, name, number] if kind == "key" else ["REDLOCK.CANCEL", name, number])
        self._send(commands)

    def _acquire(self, calls: dict[int, str], keep: bool) -> None:
        waiting, due, renewed = dict(calls), list(calls), time.monotonic()
        while True:
            granted = {}
            for number, reply in zip(due, self._send([self._request(number, waiting[number]) for number in due])):
                state = reply[0] if isinstance(reply, list) else reply
                if state in ("OK", "held"):
                    granted[number] = waiting.pop(number)
                elif state != "waiting":
                    raise RedisError(f"the agent answers {state}")
            if not keep:
                self._release(granted)
            if not waiting:
                return
            due = [number for number in set(self._notified()) if number in waiting]
            if time.monotonic() - renewed > TTL_MS / 3000:
                due, renewed = list(waiting), time.monotonic()

    def _notified(self) -> Iterator[int]:
        timeout = 1
        while select.select([self._subscriber], [], [], timeout)[0]:
            yield int(read_reply(self._messages)[2])
            timeout = 0

    def usage(self) -> tuple[float, int]:
        return usage_of(self._agent.pid)

    def end(self) -> None:
        streams: list[Any] = [self._replies, self._messages, self._socket, self._subscriber]
        for stream in streams:
            stream.close()
        self._agent.stop()
