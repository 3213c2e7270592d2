"""When the lease is lost, the command's whole process group ends before another client can have the lock."""

import json
import os
import signal
import struct
import sys
import time

from support import LIMIT, ProgramTest, eventually, in_some_round, main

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


def now():
    return time.clock_gettime_ns(time.CLOCK_MONOTONIC)


class Lost(ProgramTest):
    def setUp(self):
        super().setUp()
        self.heart = self.path("heart.py")
        with open(self.heart, "w", encoding="utf-8") as file:
            file.write(HEART)
        self.addCleanup(self.pause, False)
        self.rounds = 0

    def pause(self, pause_them=True):
        for node in self.cluster.nodes[:3]:
            (node.pause if pause_them else node.resume)()

    def beating(self, beats, on_term, *options, before=()):
        """Starts a command that runs under the lock and writes the time to the file `beats`."""
        process = self.start("run", *options, self.name, "--", *before, sys.executable, self.heart, beats, on_term)
        eventually(lambda: process.poll() is not None or os.path.exists(beats) and os.path.getsize(beats), "it beats")
        self.assertIsNone(process.poll(), "the lease was over before")
        return process

    def rounds_of(self, body):
        """Calls `body` with a new file and running nodes. Repeats this a few times, until it succeeds once."""
        def a_round():
            self.pause(False)
            self.rounds += 1
            body(self.path(f"beats{self.rounds}"))
        in_some_round(a_round)

    @staticmethod
    def beats(path):
        with open(path, encoding="utf-8") as file:
            lines = file.read().splitlines()
        return [int(line) for line in lines if line.isdigit()], lines.count("TERM")

    def finished(self, process, code, part):
        out, err = process.communicate(timeout=LIMIT)
        self.assertEqual((process.returncode, out), (code, ""), err)
        *before, last = err.splitlines()
        self.assertIn(part, last)
        # Before the lease is lost, the program may warn once that nodes do not answer.
        self.assertLessEqual(len(before), 1, err)
        if before:
            self.assertRegex(before[0], " cannot be extended, and ends in .*no answer in time")
        return err

    def test_no_process_runs_after_the_end_of_validity(self):
        """Stops a majority of the nodes while a command holds the lock with a ttl of 1 s. The nodes confirm no extension
        after the stop, so the validity ends less than one ttl later. The program kills the command 50 ms before that end. A
        busy machine can be late by more than that, so the test has several rounds. A program that always kills too late
        fails all of them."""
        def ends_in_time(on_term, beats):
            process = self.beating(beats, on_term, "--ttl", "1s")
            self.pause()
            stopped = now()
            self.finished(process, 76, "the lease was lost")
            times, terms = self.beats(beats)
            self.assertEqual(terms, 0 if on_term == "ignore" else 1)
            self.assertLessEqual((times[-1] - stopped) / 1e9, 1)
        for on_term in ("obey", "ignore", "note"):
            with self.subTest(on_term=on_term):
                self.rounds_of(lambda beats, on_term=on_term: ends_in_time(on_term, beats))

    def test_grandchildren_are_gone_too(self):
        inner, outer = self.path("inner"), self.path("outer")
        script = f"{sys.executable} {self.heart} {inner} ignore & exec {sys.executable} {self.heart} {outer} obey"
        process = self.start("run", "--ttl", "4s", self.name, "--", "sh", "-c", script)
        self.content(inner)
        self.content(outer)
        self.pause()
        self.finished(process, 76, "was killed")
        count = len(self.beats(inner)[0])
        time.sleep(0.2)
        self.assertEqual(len(self.beats(inner)[0]), count)

    def test_the_grace_is_the_commands(self):
        def has_it(beats):
            process = self.beating(beats, "note", "--ttl", "2s", "--grace", "800ms")
            self.pause()
            self.finished(process, 76, "was killed")
            with open(beats, encoding="utf-8") as file:
                before, _, after = file.read().partition("TERM\n")
            after = [int(line) for line in after.splitlines()]
            # After SIGTERM, the command may run on for the grace of 800 ms. The test accepts 400 ms, because the
            # machine may stall.
            self.assertGreater(len(after), 1, before)
            self.assertGreater(after[-1] - after[0], 0.4e9)
        self.rounds_of(has_it)

    def test_a_command_that_ends_in_its_grace_is_not_killed(self):
        def is_ended(beats):
            process = self.beating(beats, "obey", "--ttl", "2s", "--grace", "900ms")
            self.pause()
            self.finished(process, 76, "the command was ended")
            self.assertEqual(self.beats(beats)[1], 1)
        self.rounds_of(is_ended)

    def test_a_stopped_command_is_continued_to_hear_it(self):
        def is_ended(beats):
            process = self.beating(beats, "obey", "--ttl", "2s", "--grace", "900ms",
                                   before=("sh", "-c", f'echo $$ > {beats}.pid; exec "$@"', "sh"))
            os.kill(int(self.content(beats + ".pid")), signal.SIGSTOP)
            self.pause()
            self.finished(process, 76, "the command was ended")
            self.assertEqual(self.beats(beats)[1], 1)
        self.rounds_of(is_ended)

    def test_taken_by_another(self):
        beats = self.path("beats")
        process = self.beating(beats, "note", "--ttl", "5s")
        for node in self.cluster.nodes:
            node.command("SET", "lock:" + self.name, "another", "PX", 60000)
        self.finished(process, 76, "was lost")
        self.assertEqual(self.cluster.owners(self.name), ["another"] * 5)

    def test_the_machine_was_suspended(self):
        """If the machine was suspended, the message must not blame the nodes. A suspension moves the program's clock,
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
        self.assertRegex(err, r"this machine was suspended for 1[12]m \d+s, and the lock ran out meanwhile; the command was")
        self.assertNotIn("slow nodes", err)

    def test_max_hold(self):
        def is_over(on_term, beats):
            process = self.beating(beats, on_term, "--ttl", "1s", "--max-hold", "3s")
            self.finished(process, 76, "--max-hold 3s is over")
            times, _ = self.beats(beats)
            self.assertLessEqual(times[-1] - times[0], 3e9)
            self.assertGreater(times[-1] - times[0], 1e9)  # longer than the ttl, so it was extended
        for on_term in ("obey", "ignore"):
            with self.subTest(on_term=on_term):
                self.rounds_of(lambda beats, on_term=on_term: is_over(on_term, beats))
        self.assert_free(self.name)

    def test_max_hold_shorter_than_ttl(self):
        def is_over(beats):
            process = self.beating(beats, "ignore", "--ttl", "20s", "--max-hold", "3s")
            self.finished(process, 76, "--max-hold 3s is over")
            times, _ = self.beats(beats)
            self.assertLessEqual(times[-1] - times[0], 3e9)
        self.rounds_of(is_over)

    def test_extended_for_as_long_as_it_takes(self):
        def is_held():
            process = self.start("run", "--ttl", "1s", self.name, "--", "sleep", "3")
            out, err = process.communicate(timeout=LIMIT)
            self.assertEqual((process.returncode, out, err), (0, "", ""))
        in_some_round(is_held)

    def test_minority_stopped_is_no_loss(self):
        def is_held():
            self.pause(False)
            # An earlier test, or a machine that stalls, may have made a node settle.
            eventually(lambda: json.loads(self.redlock("--json", "status").stdout)["voting"] == 5, "five nodes that vote")
            process = self.start("run", "--ttl", "1s", self.name, "--", "sh", "-c", "echo on; sleep 2.5")
            self.assertEqual(process.stdout.readline(), "on\n")
            for node in self.cluster.nodes[:2]:
                node.pause()
            error = process.communicate(timeout=LIMIT)[1]
            self.assertEqual(process.returncode, 0, error)
        in_some_round(is_held)

    def test_stopped_itself_until_the_lease_was_over(self):
        """While the program is stopped, the command goes on. After SIGCONT the program must see at once that the lease ended, and end the command."""
        beats = self.path("beats")
        process = self.beating(beats, "ignore", "--ttl", "4s")
        process.send_signal(signal.SIGSTOP)
        eventually(lambda: self.cluster.owners(self.name) == [None] * 5, "the keys expired")
        process.send_signal(signal.SIGCONT)
        self.finished(process, 76, "was lost")
        count = len(self.beats(beats)[0])
        time.sleep(0.2)
        self.assertEqual(len(self.beats(beats)[0]), count)


if __name__ == "__main__":
    main()
