"""The command of `redlock run` ends before its lease does, also if `run` itself is killed or stopped.

REDLOCK_TEST_ROUNDS is how often each signal hits at a random moment; the default is 20."""

import concurrent.futures
import os
import random
import signal
import subprocess
import time
from pathlib import Path

from support import LIMIT, PROGRAM, ProgramTest, TimedProgramTest, eventually, main

from shared.processes import is_running
from shared.timed import on_time, with_margin

ROUNDS = int(os.environ.get("REDLOCK_TEST_ROUNDS", "20"))
# The kernel's lock on a file is the witness: a command holds it until its last process has ended.
ALONE = 'trap "" TERM; exec 3>>"$0"; flock -n 3 || echo overlap >&3; echo on; '


def children(pid: int) -> dict[str, int]:
    listed = subprocess.run(["ps", "-o", "comm=,pid=", "--ppid", str(pid)], capture_output=True, text=True, check=False)
    return {name: int(child) for name, child in map(str.split, listed.stdout.splitlines())}


class Warden(ProgramTest):
    def running(self, script: str, *options: str) -> tuple[subprocess.Popen[str], int]:
        """Starts a command that prints `on`. Returns `run` and its warden."""
        process = self.start("run", *options, self.name, "--", "sh", "-c", script, start_new_session=True)
        self.assertEqual(process.stdout.readline(), "on\n")
        return process, eventually(lambda: children(process.pid).get("lease-warden"), "there is a warden")

    def test_the_command_hears_of_it_when_the_group_of_run_is_killed(self) -> None:
        script = "trap 'echo TERM; exit' TERM; echo on; while :; do sleep 0.05; done"
        process, warden = self.running(script, "--ttl", "30s")
        os.killpg(process.pid, signal.SIGKILL)
        self.assertEqual(process.communicate(timeout=LIMIT)[0], "TERM\n")
        eventually(lambda: not is_running(warden), "the warden ends")

    def test_the_kernel_ends_the_command_when_both_are_killed(self) -> None:
        process, warden = self.running("trap '' TERM; sleep 300 & echo on; wait")
        os.kill(warden, signal.SIGKILL)
        process.kill()
        process.communicate(timeout=LIMIT)  # the pipes end with the last process of the command

    def test_the_command_of_an_inner_run_ends_with_that_of_the_outer_one(self) -> None:
        inner = f"{PROGRAM} run --ttl 30s --grace 14s inner -- sh -c 'trap \"\" TERM; echo on; exec sleep 300'"
        process, _ = self.running(inner, "--ttl", "30s", "--grace", "100ms")
        process.kill()
        process.communicate(timeout=12)  # the pipes end with the last process, and before the inner grace

    def test_after_sigterm_the_lock_is_kept_until_the_group_has_ended(self) -> None:
        worker = f"trap 'sleep 1; touch {self.path('tidy')}; exit' TERM; echo on; while :; do sleep 0.05; done"
        process, _ = self.running(f'sh -c "{worker}"; true')
        process.terminate()
        self.expect(self.redlock("run", self.name, "--", "test", "-e", self.path("tidy")), 0)
        self.assertEqual(process.wait(LIMIT), 128 + signal.SIGTERM)

    def test_run_goes_on_without_its_warden(self) -> None:
        process, warden = self.running(f"echo on; until test -e {self.path('go')}; do sleep 0.05; done; exit 3")
        os.kill(warden, signal.SIGKILL)
        eventually(lambda: "lease-warden" not in children(process.pid), "it is reaped")
        Path(self.path("go")).touch()
        self.assertEqual(process.wait(LIMIT), 3)

    def test_a_short_stop_ends_nothing_and_no_warden_is_left(self) -> None:
        script = f"echo on; until test -e {self.path('go')}; do sleep 0.05; done"
        process, warden = self.running(script, "--ttl", "30s")
        process.send_signal(signal.SIGSTOP)
        time.sleep(0.5)
        process.send_signal(signal.SIGCONT)
        Path(self.path("go")).touch()
        self.assertEqual((process.wait(LIMIT), is_running(warden)), (0, False))

    def test_run_knows_why_its_command_ended_while_it_was_stopped(self) -> None:
        process, _ = self.running("trap '' TERM; echo on; exec sleep 300", "--ttl", "4s")
        process.send_signal(signal.SIGSTOP)
        eventually(lambda: not is_running(children(process.pid).get("sleep", process.pid)), "the command is killed")
        process.send_signal(signal.SIGCONT)
        error = process.communicate(timeout=LIMIT)[1]
        self.assertEqual(process.returncode, 76, error)
        self.assertIn("killed", error)


class WardenTimed(TimedProgramTest):
    def hit(self, number: int, name: str, moment: float) -> bool:
        """Signals a holder with a waiter after it. Returns whether their commands ran together."""
        witness = self.path(name)
        run = ["run", "--ttl", "2s", name, "--", "sh", "-c"]
        first = self.start(*run, ALONE + "sleep 30 & wait", witness)
        if moment > 0.03:  # otherwise the signal hits the start of `run`, or of its command
            first.stdout.readline()
            waiter = self.start(*run, ALONE + "sleep 0.2", witness)
        time.sleep(moment)
        first.send_signal(number)
        if moment <= 0.03:
            waiter = self.start(*run, ALONE + "sleep 0.2", witness)
        began = waiter.stdout.readline()
        first.send_signal(signal.SIGCONT)  # it must not start its command now
        waiter.wait(LIMIT)
        first.kill()
        first.communicate(timeout=LIMIT)
        on_time(began == "on\n", "the lease of the waiter was over before its command ran", margin=1)
        return Path(witness).read_text() != ""

    @with_margin(0.1)  # SIGKILL is due so long before the end of validity
    def test_two_commands_never_run_together(self) -> None:
        dice = random.Random(ROUNDS)
        cases = [
            (number, f"{number.name}-{i}", dice.uniform(0, 0.03 if i % 2 else 1.5))
            for i in range(ROUNDS)
            for number in (signal.SIGKILL, signal.SIGSTOP)
        ]
        with concurrent.futures.ThreadPoolExecutor(20) as pool:
            together = [case for case, both in zip(cases, pool.map(lambda case: self.hit(*case), cases)) if both]
        on_time(not together, f"the two commands ran together: {together}")


if __name__ == "__main__":
    main()
