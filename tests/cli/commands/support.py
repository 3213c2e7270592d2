"""Real Redis servers on free ports, the CLI, and small helpers, for the tests of the CLI.

No helper waits for a fixed time. Each polls a condition until it is true, with a limit that only a failure reaches.
"""

import ctypes
import fcntl
import json
import os
import pty
import re
import select
import shutil
import signal
import struct
import subprocess
import sys
import tempfile
import termios
import time
import unittest
from collections.abc import Sequence
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "scripts"))  # the directory of the module `shared`
from shared.polling import LIMIT, eventually  # noqa: E402
from shared.ports import free_port  # noqa: E402, F401  (for the tests)
from shared.processes import environment  # noqa: E402
from shared.redis_server import RedisServer  # noqa: E402
from shared.resp import encode, read_reply  # noqa: E402
from shared.timed import TimedTest  # noqa: E402

PROGRAM = os.environ["REDLOCK_PROGRAM"]
# For administrative commands, which report a node as unreachable after one attempt to connect, even if the machine stalls.
PATIENT = ("--connect-timeout", "20s")

# A shell's `&` and nohup start this process with ignored signals. The programs under test would inherit that, but not a handler.
for ignored in (signal.SIGINT, signal.SIGQUIT, signal.SIGHUP):
    if signal.getsignal(ignored) == signal.SIG_IGN:
        signal.signal(ignored, lambda number, frame: None)


def end_with_us():
    """Call this in a child before exec. The kernel kills the child when this process ends, even by a test runner's timeout."""
    ctypes.CDLL(None).prctl(1, signal.SIGKILL)  # PR_SET_PDEATHSIG


class Node(RedisServer):
    """One redis-server without persistence, which starts at once."""

    def __init__(self, directory, *options, **address):
        super().__init__(directory, *options, **address)
        self.start()

    def start(self):
        super().start()
        self.wait_up()

    def command(self, *arguments):
        """Sends one command on a new connection. A status comes back as text that begins with '+', an error with '-'."""
        return self.call(*arguments, timeout=LIMIT, convert=str)

    @staticmethod
    def send(stream, *arguments):
        stream.write(encode(*arguments))
        stream.flush()
        return read_reply(stream, convert=str)

    def versions(self) -> list[str]:
        """The server's own version; for other products than Redis also the compatible version of Redis."""
        return re.findall(r"^(?:redis|valkey|redict)_version:(\S+)", self.command("INFO", "server"), re.MULTILINE)

    def is_older_than(self, *version: int) -> bool:
        return tuple(int(part) for part in self.versions()[0].split(".")) < version

    def calls(self, command: str) -> int:
        """How often the server has executed the command."""
        found = re.search(rf"cmdstat_{command}:calls=([0-9]+)", self.command("INFO", "commandstats"))
        return int(found[1]) if found else 0


class Cluster:
    def __init__(self, count=5, *options):
        self.directory = tempfile.mkdtemp(prefix="redlock-cli-")
        self.options = options
        self.nodes = [Node(self.directory, *options) for _ in range(count)]

    def urls(self, user=""):
        return ",".join(node.url(user) for node in self.nodes)

    def init(self):
        """Skips the quarantine of the new nodes. Call it once, before the first lock."""
        password = [self.options[i + 1] for i, o in enumerate(self.options) if o == "--requirepass"]
        urls = self.urls(f":{password[0]}@" if password else "")
        made = subprocess.run([PROGRAM, "init", "--force", "--yes"], env=environment(REDLOCK_NODES=urls), stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=LIMIT, check=False)
        if made.returncode != 0:
            raise AssertionError(f"init: exit {made.returncode}\n{made.stdout}\n{made.stderr}")

    def owners(self, name):
        """Reads each node's key. A call returns once a majority has answered, so the others may lag. After a grant or a
        release, use holder(), held_everywhere() or ProgramTest.assert_free()."""
        return [node.command("GET", "lock:" + name) for node in self.nodes]

    def holder(self, name: str) -> str | None:
        """Returns the token that a majority of the nodes stores now."""
        owners = self.owners(name)
        return next((owner for owner in owners if 2 * owners.count(owner) > len(owners)), None)

    def held_everywhere(self, name: str) -> str:
        """Waits until all nodes store the same token; returns it."""
        def token() -> str | None:
            first, *others = self.owners(name)
            return first if all(other == first for other in others) else None
        return eventually(token, f"{name} is held on every node")

    def close(self):
        for node in self.nodes:
            node.kill()
        shutil.rmtree(self.directory)


class TerminalProgram:
    """A program on a terminal of its own."""

    def __init__(self, argv: Sequence[str], env: dict[str, str], rows: int = 0, columns: int = 0) -> None:
        self.pid, self.fd = pty.fork()
        if self.pid == 0:
            fcntl.ioctl(0, termios.TIOCSWINSZ, struct.pack("HHHH", rows, columns, 0, 0))
            os.execvpe(argv[0], argv, env)
        self.seen = ""  # all output so far
        self.taken = 0  # the length of the text that expect() has consumed

    def read(self, seconds: float = 0.1) -> bool:
        """Reads output for at most `seconds`. Returns False if the terminal is closed."""
        if not select.select([self.fd], [], [], seconds)[0]:
            return True
        try:
            data = os.read(self.fd, 65536)
        except OSError:
            return False
        self.seen += data.decode(errors="replace")
        return bool(data)

    def expect(self, pattern: str) -> re.Match[str]:
        """Waits for the pattern after the last match; returns the match."""
        end = time.monotonic() + LIMIT
        while True:
            match = re.search(pattern, self.seen[self.taken:])
            if match:
                self.taken += match.end()
                return match
            if time.monotonic() > end or not self.read():
                raise AssertionError(f"not seen: {pattern!r} in {self.seen[self.taken:]!r} after {self.seen!r}")

    def type(self, text: str) -> None:
        os.write(self.fd, text.encode())

    def stop_echo(self) -> None:
        """The kernel echoes ^C after it has sent the signal, so the echo may come before or after the CLI's reaction."""
        settings = termios.tcgetattr(self.fd)
        settings[3] &= ~termios.ECHO  # the local modes
        termios.tcsetattr(self.fd, termios.TCSANOW, settings)

    def resize(self, rows: int, columns: int) -> None:
        fcntl.ioctl(self.fd, termios.TIOCSWINSZ, struct.pack("HHHH", rows, columns, 0, 0))


class Typed(TerminalProgram):
    """redlock on a terminal, without a shell."""

    def __init__(self, arguments: Sequence[str], env: dict[str, str], rows: int = 24, columns: int = 100) -> None:
        super().__init__([PROGRAM, *arguments], env, rows, columns)
        self.code: int | None = None

    def wait(self) -> int:
        while self.read():
            pass
        self.code = os.waitstatus_to_exitcode(os.waitpid(self.pid, 0)[1])
        return self.code

    def close(self) -> None:
        if self.code is None:
            os.kill(self.pid, signal.SIGKILL)
            os.waitpid(self.pid, 0)
        os.close(self.fd)


def listening_address(agent) -> str:
    """Waits for the agent's first log line; returns the address that it announces."""
    line = agent.stderr.readline()
    found = re.search(r" (unix:/\S+|\S+:[0-9]+)$", line)
    assert found, line
    return found[1]


def as_facts(facts: str | tuple[str, ...]) -> tuple[str, ...]:
    """Lets a row of a table give one fact or several."""
    return (facts,) if isinstance(facts, str) else facts


class MessageTest(unittest.TestCase):
    def assert_mentions(self, text: str, *facts: str) -> None:
        """Facts are what a rewording keeps: an input, an option, a limit, a node or a standard term."""
        for fact in facts:
            self.assertIn(fact, text)


class ProgramTest(MessageTest):
    """Gives each test class five masters, and each test a lock name and a directory of its own."""

    cluster: Cluster
    count = 5
    options: tuple[str, ...] = ()

    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(cls.count, *cls.options)
        cls.cluster.init()

    @classmethod
    def tearDownClass(cls):
        cls.cluster.close()

    def setUp(self):
        self.name = self.id().rsplit(".", 1)[1].replace("test_", "")
        self.directory = tempfile.mkdtemp(prefix="redlock-cli-")
        self.addCleanup(shutil.rmtree, self.directory)

    def path(self, name):
        return os.path.join(self.directory, name)

    def on_socket(self) -> tuple[str, str]:
        """The options of an agent that logs in to its nodes, and so would need a client password on a TCP port."""
        return ("--listen", f"unix:{self.path('agent.sock')}")

    def env(self, **changes):
        return environment(**{"REDLOCK_NODES": self.cluster.urls(), **changes})

    def redlock(self, *arguments, **options):
        """Runs the CLI to its end."""
        options.setdefault("env", self.env())
        options.setdefault("stdin", subprocess.DEVNULL)
        return subprocess.run([PROGRAM, *arguments], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
                              timeout=LIMIT, check=False, **options)

    def start(self, *arguments, **options):
        """Starts the CLI and returns at once. The end of the test ends the CLI."""
        options.setdefault("env", self.env())
        options.setdefault("stdin", subprocess.DEVNULL)
        options.setdefault("stdout", subprocess.PIPE)
        options.setdefault("stderr", subprocess.PIPE)
        process = subprocess.Popen([PROGRAM, *arguments], text=True, **options)
        self.addCleanup(self.end, process)
        return process

    @staticmethod
    def end(process):
        if process.poll() is None:
            process.send_signal(signal.SIGCONT)
            process.terminate()
            try:
                process.wait(LIMIT)
            except subprocess.TimeoutExpired:
                process.kill()
                process.wait()
        for stream in (process.stdout, process.stderr):
            if stream is not None:
                stream.close()

    def expect(self, result, code, *facts):
        """Checks the exit code. With `facts`, standard error must be one line that contains all of them."""
        shown = f"exit {result.returncode}\nstdout: {result.stdout}\nstderr: {result.stderr}"
        self.assertEqual(result.returncode, code, shown)
        if any(facts):
            self.assertEqual(len(result.stderr.splitlines()), 1, shown)
            self.assertTrue(result.stderr.startswith("redlock: "), shown)
            self.assert_mentions(result.stderr, *facts)
        return result

    def expect_json_error(self, result, code, error_code):
        self.expect(result, code)
        error = json.loads(result.stdout)["error"]
        self.assertEqual(set(error), {"code", "message", "nodes"})
        self.assertEqual(error["code"], error_code)
        self.assertEqual(result.stderr, f"redlock: {error['message']}\n")
        for node in error["nodes"]:
            self.assertEqual(set(node), {"node", "vote", "ms", "error"})
        return error

    def take(self, name, ttl="30s"):
        """Takes the lock as another client; returns the token."""
        return self.expect(self.redlock(*PATIENT, "acquire", "--try", "--ttl", ttl, name), 0).stdout.strip()

    def store_locks(self, count: int) -> None:
        """Stores the locks many:1, many:2 and so on, until the test ends."""
        script = "for i = 1, ARGV[1] do redis.call(ARGV[2], 'lock:many:' .. i, unpack(ARGV, 3)) end"
        for node in self.cluster.nodes:
            node.command("EVAL", script, 0, count, "SET", "x", "EX", 3600)
            self.addCleanup(node.command, "EVAL", script, 0, count, "DEL")

    def assert_held(self, name: str, token: str) -> None:
        """Checks that a majority of the nodes stores the token now."""
        self.assertEqual(self.cluster.holder(name), token, self.cluster.owners(name))

    def assert_free(self, name):
        """Waits until no node has a key of the lock: the library may remove keys after it returned a result."""
        eventually(lambda: self.cluster.owners(name) == [None] * self.count, f"{name} is free on every node")

    def content(self, path):
        """Waits until a command has written the file up to a newline; returns the text."""
        def whole():
            try:
                with open(path, encoding="utf-8") as file:
                    text = file.read()
                return text if text.endswith("\n") else None
            except FileNotFoundError:
                return None
        return eventually(whole, f"{path} was written")


class OwnNodesTest(ProgramTest):
    """Gives each test masters of its own."""

    are_new = False  # if true, they have no mark

    @classmethod
    def setUpClass(cls) -> None:
        pass

    @classmethod
    def tearDownClass(cls) -> None:
        pass

    def setUp(self) -> None:
        self.cluster = Cluster(self.count, *self.options)
        self.addCleanup(self.cluster.close)
        if not self.are_new:
            self.cluster.init()
        super().setUp()


class TimedProgramTest(TimedTest, OwnNodesTest):
    """For tests with a real deadline; see shared/timed.py."""


def main():
    unittest.main(argv=[sys.argv[0], "-v", *sys.argv[1:]])
