"""redlock run --at-least: no other client gets the lock before the time is over, and none has to wait longer than that."""

import signal
import subprocess
import time

from support import LIMIT, PATIENT, ProgramTest, eventually, main
from shared.relay import Relay


class AtLeast(ProgramTest):
    def ttls(self):
        """The time to live of the lock's keys, in ms."""
        ttls = [int(node.command("PTTL", f"lock:{self.name}")) for node in self.cluster.nodes]
        return [ttl for ttl in ttls if ttl >= 0]

    def test_one_of_many_hosts_does_the_job(self):
        job = [*PATIENT, "--try", "--at-least", "20s", "--conflict-exit-code", "0", self.name, "--", "echo", "done"]
        self.assertEqual(self.expect(self.redlock("run", *job), 0).stdout, "done\n")
        self.assertEqual(self.expect(self.redlock("run", *job), 0).stdout, "")
        for ttl in self.ttls():
            self.assertLessEqual(ttl, 20000)
        self.assertGreaterEqual(len(self.ttls()), 2)

    def test_counts_from_the_beginning_of_the_job(self):
        # The lock must stay for 30 s from the beginning of the job, which takes 2 s. But each extension lets the keys
        # live for another 30 s. So the CLI must shorten their TTL when the job ends.
        began = time.monotonic()
        run = self.start("run", *PATIENT, "--ttl", "30s", "--at-least", "30s", self.name, "--", "sleep", "2")
        self.assertEqual(run.wait(LIMIT), 0, run.stderr.read())
        ttls = self.ttls()
        self.assertGreaterEqual(len(ttls), 2)
        self.assertLessEqual(sum(ttl > 30000 - 2000 for ttl in ttls), 2, ttls)  # a minority may lag
        self.assertGreater(min(ttls), 30000 - (time.monotonic() - began) * 1000 - 1000)

    def test_a_long_job_frees_the_lock_at_once(self):
        self.expect(self.redlock("run", "--at-least", "500ms", self.name, "--", "sleep", "0.6"), 0)
        self.assert_free(self.name)

    def test_a_command_that_cannot_start_frees_the_lock(self):
        self.expect(self.redlock("run", "--at-least", "30s", self.name, "--", "no-such-command"), 127, "not found")
        self.assert_free(self.name)

    def test_beyond_max_ttl_the_program_stays_and_holds_the_lock(self):
        options = [*PATIENT, "--max-ttl", "4s", "--ttl", "4s", "--no-guard", "--at-least", "8s"]
        began = time.monotonic()
        run = self.start("run", *options, self.name, "--", "true")
        self.assertRaises(subprocess.TimeoutExpired, run.wait, 5)
        self.assertTrue(self.ttls(), "the keys still exist")
        self.assertEqual(run.wait(LIMIT), 0, run.stderr.read())
        self.assertGreaterEqual(time.monotonic() - began, 8)
        self.assert_free(self.name)

    def test_interrupted_while_it_stays(self):
        run = self.start("run", *PATIENT, "--at-least", "10m", self.name, "--", "sh", "-c", "echo on; exit 3")
        self.assertEqual(run.stdout.readline(), "on\n")
        # Wait until the command has ended: a signal before that would go to the command.
        eventually(lambda: not self.children(run.pid), "the command has ended")
        run.send_signal(signal.SIGTERM)
        _, err = run.communicate(timeout=LIMIT)
        self.assertEqual(run.returncode, 3, err)
        self.assertIn("before the --at-least period of 10m", err)
        self.assertTrue(self.ttls(), "it is left to itself")

    def test_connections_that_died_silently_before_the_release(self):
        relays = [Relay(node.port) for node in self.cluster.nodes]
        try:
            nodes = ",".join(f"redis://127.0.0.1:{relay.port}" for relay in relays)
            for options, kept in (["--at-least", "25s"], True), ([], False):
                run = self.start("--nodes", nodes, "run", *options, self.name, "--", "sh", "-c", "echo on; read x",
                                 stdin=subprocess.PIPE)
                self.assertEqual(run.stdout.readline(), "on\n")
                for relay in relays:
                    relay.forget()
                _, err = run.communicate("\n", timeout=LIMIT)
                self.assertEqual((run.returncode, err), (0, ""))
                if not kept:
                    self.assert_free(self.name)
                    continue
                # Without --at-least, the keys would live for 10 s at most, which is the ttl.
                self.assertGreaterEqual(len([ttl for ttl in self.ttls() if ttl > 11000]), 2, self.ttls())
                for node in self.cluster.nodes:
                    node.command("DEL", f"lock:{self.name}")
        finally:
            for relay in relays:
                relay.close()

    def test_bad_values(self):
        self.expect(self.redlock("run", "--at-least", "soon", self.name, "--", "true"), 64, "--at-least")
        for other in (["--no-release"], ["--max-hold", "2s"]):
            self.expect(self.redlock("run", "--at-least", "3s", *other, self.name, "--", "true"), 64, "--at-least", other[0])

    def test_the_signal_that_ends_the_command_ends_the_stay(self):
        run = self.start("run", *PATIENT, "--at-least", "10m", self.name, "--", "sh", "-c", "echo on; exec sleep 100")
        self.assertEqual(run.stdout.readline(), "on\n")
        run.send_signal(signal.SIGTERM)
        _, err = run.communicate(timeout=LIMIT)
        self.assertEqual(run.returncode, 128 + signal.SIGTERM, err)
        self.assertIn("before the --at-least period of 10m", err)

    def test_a_signal_for_the_command_does_not_end_the_stay(self) -> None:
        job = "trap 'heard=1' USR1; echo on; until test $heard; do sleep 0.05; done; exit 138"
        run = self.start("run", *PATIENT, "--at-least", "10m", self.name, "--", "sh", "-c", job)
        self.assertEqual(run.stdout.readline(), "on\n")
        for _ in ("while the command runs", "after it has exited"):
            run.send_signal(signal.SIGUSR1)
            eventually(lambda: not self.children(run.pid), "no child is left")
            self.assertRaises(subprocess.TimeoutExpired, run.wait, 0.5)
        run.terminate()
        self.assertEqual(run.wait(LIMIT), 138)  # as if it had died of the signal

    @staticmethod
    def children(pid):
        with open(f"/proc/{pid}/task/{pid}/children", encoding="ascii") as file:
            return file.read().split()


if __name__ == "__main__":
    main()
