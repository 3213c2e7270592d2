"""When the lease is lost, the command's whole process group ends before another client can have the lock."""

import os
import re
import select
import signal
import struct
import subprocess
import sys
import time

from support import LIMIT, PATIENT, ProgramTest, TimedProgramTest, eventually, main

from shared.timed import on_time, with_margin

# A program that appends the time to a file every 2 ms. Its second argument chooses what SIGTERM does.
HEART = """
import os, signal, sys, time
file = os.open(sys.argv[1], os.O_WRONLY | os.O_CREAT | os.O_APPEND)
def term(number, frame):
    os.write(file, b"TERM\\n")
    if sys.argv[2] == "obey": sys.exit(0)
signal.signal(signal.SIGTERM, signal.SIG_IGN if sys.argv[2] == "ignore" else term)
while True:
    os.write(file, b"%d\\n" % time.clock_gettime_ns(time.CLOCK_MONOTONIC))
    time.sleep(0.002)
"""


# Commands that use no processor while they wait, by what SIGTERM does to them. It interrupts one `read`.
IDLE = {
    "obey": "trap 'echo TERM; exit 0' TERM; echo on; read line",
    "note": "trap 'echo TERM' TERM; echo on; read line; read line",
    "ignore": "trap '' TERM; echo on; read line",
}
# With a ttl of 1 s, the extension is due after 333 ms and SIGTERM after 838 ms. Some of that time is for the round trip.
EXTENSION_MARGIN = 0.45


class LostTest(ProgramTest):
    def setUp(self):
        super().setUp()
        self.heart = self.path("heart.py")
        with open(self.heart, "w", encoding="utf-8") as file:
            file.write(HEART)
        self.addCleanup(self.pause, False)

    def pause(self, pause_them=True):
        for node in self.cluster.nodes[:3]:
            (node.pause if pause_them else node.resume)()

    def beating(self, beats, on_term, *options, before=()):
        """Starts a command that runs under the lock and writes the time to the file `beats`."""
        process = self.start("run", *options, self.name, "--", *before, sys.executable, self.heart, beats, on_term)
        eventually(lambda: process.poll() is not None or os.path.exists(beats) and os.path.getsize(beats), "it beats")
        on_time(process.poll() is None, "the lease was over before the command ran")
        return process

    @staticmethod
    def beats(path):
        with open(path, encoding="utf-8") as file:
            lines = file.read().splitlines()
        return [int(line) for line in lines if line.isdigit()], lines.count("TERM")

    def finished(self, process, code, part, margin=None):
        """Checks how the CLI ended. The pattern `part` in its last line says why, which depends on deadlines."""
        out, err = process.communicate(timeout=LIMIT)
        self.assertEqual((process.returncode, out), (code, ""), err)
        *before, last = (line for line in err.splitlines() if "background processes" not in line)
        on_time(re.search(part, last), f"{part!r} is not in {last!r}", margin)
        # Before the lease is lost, the CLI may warn once that nodes do not answer.
        self.assertLessEqual(len(before), 1, err)
        if before:
            self.assertRegex(before[0], r"expires.* [\d.]+m?s\b.*timed out")
        return err


class Lost(LostTest):
    def test_grandchildren_are_gone_too(self):
        inner, outer = self.path("inner"), self.path("outer")
        script = f"{sys.executable} {self.heart} {inner} ignore & exec {sys.executable} {self.heart} {outer} obey"
        process = self.start("run", "--ttl", "4s", self.name, "--", "sh", "-c", script)
        self.content(inner)
        self.content(outer)
        self.pause()
        self.finished(process, 76, r"\bkilled\b")
        count = len(self.beats(inner)[0])
        time.sleep(0.2)
        self.assertEqual(len(self.beats(inner)[0]), count)

    def test_taken_by_another(self):
        beats = self.path("beats")
        process = self.beating(beats, "note", "--ttl", "5s")
        for node in self.cluster.nodes:
            node.command("SET", "lock:" + self.name, "another", "PX", 60000)
        self.finished(process, 76, r"\blease\b")
        self.assertEqual(self.cluster.owners(self.name), ["another"] * 5)

    def test_the_machine_was_suspended(self):
        """If the machine was suspended, the message must not blame the nodes. A suspension moves the CLI's clock,
        but not the clocks of the nodes. So the test does the same."""
        clock = self.path("clock")
        with open(clock, "wb") as file:
            file.write(struct.pack("qq", 0, 0))
        env = self.env(LD_PRELOAD=os.environ["REDLOCK_TEST_CLOCK_SHIM"], REDLOCK_CLOCK_FILE=clock)
        process = self.start("--no-guard", "run", "--ttl", "20s", self.name, "--", "sh", "-c", "echo on; exec sleep 60",
                             env=env)
        self.assertEqual(process.stdout.readline(), "on\n")
        with open(clock, "r+b") as file:
            file.write(struct.pack("qq", 0, 12 * 60 * 10**6))
        _, err = process.communicate(timeout=LIMIT)
        self.assertEqual(process.returncode, 76, err)
        self.assertRegex(err, r"\bsuspended\b\D*1[12]m\b")
        self.assertNotIn("--ttl", err)

    def test_stopped_itself_until_the_lease_was_over(self):
        """While the CLI is stopped, the command goes on. After SIGCONT the CLI must see at once that the lease ended, and end the command."""
        beats = self.path("beats")
        process = self.beating(beats, "ignore", "--ttl", "4s")
        process.send_signal(signal.SIGSTOP)
        eventually(lambda: self.cluster.owners(self.name) == [None] * 5, "the keys expired")
        process.send_signal(signal.SIGCONT)
        self.finished(process, 76, r"\blease\b")
        count = len(self.beats(beats)[0])
        time.sleep(0.2)
        self.assertEqual(len(self.beats(beats)[0]), count)


class LostTimed(TimedProgramTest, LostTest):
    def start_idle(self, name: str, on_term: str) -> tuple[subprocess.Popen[str], int]:
        """Starts a command with a ttl of 2 s. Also returns a pipe that hangs up when its last process has ended."""
        os.mkfifo(self.path(name))
        alive = os.open(self.path(name), os.O_RDONLY | os.O_NONBLOCK)
        self.addCleanup(os.close, alive)
        process = self.start("run", "--ttl", "2s", name, "--", "sh", "-c", f'exec 3>"$0"; {IDLE[on_term]}', self.path(name),
                             stdin=subprocess.PIPE)
        self.addCleanup(process.stdin.close)
        on_time(process.stdout.readline() == "on\n", "the lease was over before the command ran", margin=1)
        return process, alive

    def stop_majority(self, names: list[str]) -> dict[str, float]:
        """Stops three nodes. Returns for each lock the time at which its validity ends at the latest.

        Each majority includes a stopped node. So a lease is valid until the last of their keys expires, less the drift."""
        drift, rounding = 2 / 100 + 0.002, 0.001
        majority = self.cluster.nodes[:3]
        for node in majority:
            self.assertEqual(node.command("CLIENT", "PAUSE", LIMIT * 1000, "WRITE"), "+OK")  # no extension after the reading

        def expiry(node, name: str) -> float:
            return node.command("PTTL", "lock:" + name) / 1000 + time.monotonic() + rounding
        ends = {name: max(expiry(node, name) for node in majority) - drift for name in names}
        self.pause()
        return ends

    @staticmethod
    def hang_ups(pipes: list[int]) -> dict[int, float]:
        """Waits until each pipe has hung up; returns when."""
        times: dict[int, float] = {}
        while waiting := [pipe for pipe in pipes if pipe not in times]:
            ended = select.select(waiting, [], [], LIMIT)[0]
            if not ended:
                raise AssertionError(f"{len(waiting)} commands do not end")
            times.update(dict.fromkeys(ended, time.monotonic()))
        return times

    @with_margin(0.09)  # SIGKILL is due 100 ms before the end; ending all commands takes some of that time
    def test_no_process_runs_after_the_end_of_validity(self) -> None:
        """Sixteen of the commands need SIGKILL. A program that sends it too late in one run of two passes once in 65536 times."""
        kinds = {f"{on_term}{i}": on_term for i, on_term in enumerate(["note", "ignore"] * 8 + ["obey"] * 4)}
        runs = {name: self.start_idle(name, on_term) for name, on_term in kinds.items()}
        valid_until = self.stop_majority(list(runs))
        ended = self.hang_ups([alive for _, alive in runs.values()])
        late = {name: round((ended[alive] - valid_until[name]) * 1000, 1) for name, (_, alive) in runs.items()}
        worst = max(late.values()) / 1000  # only a stall that is longer explains it
        on_time(worst <= 0, f"commands ended after the end of validity; in ms: {late}", margin=worst)
        for name, (process, _) in runs.items():
            heard = process.stdout.read()
            self.assertIn(heard, ("",) if kinds[name] == "ignore" else ("", "TERM\n"))
            on_time(heard or kinds[name] == "ignore", f"{name} was killed before it handled SIGTERM", margin=0.19)
            self.finished(process, 76, r"\blease\b")

    @with_margin(0.39)
    def test_the_grace_is_the_commands(self):
        """After SIGTERM, the command may run on for the grace of 800 ms. The test requires half of that."""
        beats = self.path("beats")
        process = self.beating(beats, "note", "--ttl", "2s", "--grace", "800ms")
        self.pause()
        self.finished(process, 76, r"\bkilled\b")
        with open(beats, encoding="utf-8") as file:
            after = [int(line) for line in file.read().partition("TERM\n")[2].splitlines()]
        on_time(after and after[-1] - after[0] > 0.4e9, f"the command ran for {len(after)} beats after SIGTERM")

    @with_margin(0.3)  # SIGTERM is due 311 ms after the first extension, and must not come before the command runs
    def test_a_command_that_ends_in_its_grace_is_not_killed(self):
        beats = self.path("beats")
        process = self.beating(beats, "obey", "--ttl", "2s", "--grace", "900ms")
        self.pause()
        self.finished(process, 76, "was terminated", margin=0.85)
        self.assertEqual(self.beats(beats)[1], 1)

    @with_margin(0.3)  # as above
    def test_a_stopped_command_is_continued_to_hear_it(self):
        beats = self.path("beats")
        process = self.beating(beats, "obey", "--ttl", "2s", "--grace", "900ms",
                               before=("sh", "-c", f'echo $$ > {beats}.pid; exec "$@"', "sh"))
        self.stop(int(self.content(beats + ".pid")))
        self.pause()
        self.finished(process, 76, "was terminated", margin=0.85)
        self.assertEqual(self.beats(beats)[1], 1)

    @staticmethod
    def stop(pid: int) -> None:
        try:
            os.kill(pid, signal.SIGSTOP)
        except ProcessLookupError:
            on_time(False, "the lease was over before the command could be stopped")

    def held_for(self, on_term: str, ttl: str) -> float:
        """Runs a command with --max-hold 2s; returns for how many seconds it ran."""
        beats = self.path("beats")
        process = self.beating(beats, on_term, "--ttl", ttl, "--max-hold", "2s")
        self.finished(process, 76, r"--max-hold.* 2s\b", margin=EXTENSION_MARGIN)
        self.assert_free(self.name)
        times, _ = self.beats(beats)
        seconds = (times[-1] - times[0]) / 1e9
        on_time(seconds <= 2, f"the command ran for {seconds} s")
        return seconds

    @with_margin(0.15)  # SIGTERM is due so long before the end
    def test_max_hold_ends_a_command(self):
        on_time(self.held_for("obey", "1s") > 1, "the command ran for less than the ttl", margin=0.75)

    @with_margin(0.05)  # SIGKILL is due so long before the end
    def test_max_hold_kills_a_command(self):
        on_time(self.held_for("ignore", "1s") > 1, "the command ran for less than the ttl", margin=0.85)

    @with_margin(0.1)  # SIGKILL is due so long before the end
    def test_max_hold_shorter_than_ttl(self):
        self.held_for("ignore", "20s")

    @staticmethod
    def kept_its_lease(process: subprocess.Popen[str], answer: str | None = None) -> tuple[int, str, str]:
        """Waits for the end of a program with a ttl of 1 s; returns its exit code and its output."""
        out, err = process.communicate(answer, timeout=LIMIT)
        on_time(process.returncode != 76, err, margin=EXTENSION_MARGIN)
        return process.returncode, out, err

    @with_margin(0.25)  # the node timeout, after which the CLI may warn
    def test_extended_for_as_long_as_it_takes(self):
        code, out, err = self.kept_its_lease(self.start(*PATIENT, "run", "--ttl", "1s", self.name, "--", "sleep", "3"))
        on_time("timed out" not in err, err)
        self.assertEqual((code, out, err), (0, "", ""))

    @with_margin(EXTENSION_MARGIN)
    def test_minority_stopped_is_no_loss(self):
        process = self.start("run", "--ttl", "1s", self.name, "--", "sh", "-c", "echo on; sleep 2.5")
        on_time(process.stdout.readline() == "on\n", "the lease was over before the command ran")
        eventually(lambda: process.poll() is not None or all(self.cluster.owners(self.name)), "all nodes have voted")
        for node in self.cluster.nodes[:2]:
            node.pause()
        code, _, err = self.kept_its_lease(process)
        self.assertEqual(code, 0, err)

    @with_margin(EXTENSION_MARGIN)
    def test_a_command_that_is_stopped_alone_keeps_its_lease(self):
        process = self.start("run", "--ttl", "1s", self.name, "--", "sh", "-c", "echo $$ $REDLOCK_TOKEN; read x; exit 4",
                             stdin=subprocess.PIPE)
        line = process.stdout.readline()
        on_time(line, "the lease was over before the command ran")
        pid, token = line.split()
        self.stop(int(pid))
        time.sleep(2.2)  # longer than the ttl
        on_time(self.cluster.holder(self.name) == token and process.poll() is None, "the lease was not kept")
        os.kill(int(pid), signal.SIGCONT)
        code, _, err = self.kept_its_lease(process, "go\n")
        self.assertEqual(code, 4, err)


if __name__ == "__main__":
    main()
