#!/usr/bin/env python3
"""Tests the processes that bench/run, the runner, starts. They exchange whole lines with it, and they end with it,
however it ends."""

import contextlib
import io
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

sys.dont_write_bytecode = True
BENCH = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..")
sys.path.insert(0, BENCH)
# pylint: disable=wrong-import-position
from harness import contention, handover, main, nodes, processes  # noqa: E402
from shared.polling import eventually, poll  # noqa: E402
from shared.processes import is_running, output  # noqa: E402


def ended(pid):
    return poll(lambda: not is_running(pid))


class Talking(unittest.TestCase):
    def tearDown(self):
        processes.end_all()

    def test_lines_are_complete_and_in_order(self):
        talker = processes.Talker(["sh", "-c", "read a; printf 'one\\ntw'; sleep 0.2; printf 'o\\n%s\\n' \"$a\"; read b"])
        self.assertEqual([talker.ask("three"), talker.line(), talker.line()], ["one", "two", "three"])
        self.assertFalse(talker.has_line())

    def test_process_that_ends_or_hangs_is_reported(self):
        with self.assertRaisesRegex(processes.Failed, "ended on its own, with 3"):
            processes.Talker(["sh", "-c", "exit 3"]).line()
        with self.assertRaisesRegex(processes.Failed, "did not answer"):
            processes.Talker(["sleep", "60"]).line(timeout=0.1)


class Ends(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.addCleanup(processes.end_all)
        self.pids = Path(directory.name) / "pids"

    def shell(self):
        """Returns the command of a shell that starts a child and waits for it. So a test can see whether the child ends
        as well."""
        return ["sh", "-c", f"sleep 600 & echo $! > {self.pids}.part; mv {self.pids}.part {self.pids}; wait"]

    def child(self):
        eventually(self.pids.exists, "the command starts")
        return int(self.pids.read_text(encoding="ascii"))

    def test_command_that_takes_too_long_ends_with_its_children(self):
        def wait(_, timeout):
            self.child()  # returns when the shell's child has started
            raise subprocess.TimeoutExpired("sh", timeout)
        with mock.patch.object(subprocess.Popen, "communicate", wait), \
                self.assertRaisesRegex(processes.Failed, "did not end within 7 s"):
            output(self.shell(), timeout=7)
        self.assertTrue(ended(self.child()))

    def test_command_ends_when_the_runner_is_killed(self):
        command = f"echo $$ > {self.pids}.part; mv {self.pids}.part {self.pids}; exec sleep 600"
        runner = subprocess.Popen([sys.executable, "-B", "-c", f"import sys; sys.path.insert(0, {BENCH!r}); "
                                   f"import harness; from shared.processes import output; output(['sh', '-c', {command!r}])"])
        pid = self.child()
        runner.kill()
        runner.wait()
        self.assertTrue(ended(pid))

    def test_output_and_errors_of_a_command(self):
        self.assertEqual(output(["echo", "one"]), "one\n")
        with self.assertRaisesRegex(processes.Failed, "failed: why$"):
            output(["sh", "-c", "echo no >&2; echo why >&2; exit 3"])
        with self.assertRaisesRegex(processes.Failed, "/nowhere/program"):
            output(["/nowhere/program"])

    def keep_signals(self):
        before = [signal.getsignal(one) for one in main.STOPS]
        self.addCleanup(lambda: [signal.signal(one, was) for one, was in zip(main.STOPS, before)])

    def test_further_signals_change_nothing(self):
        self.keep_signals()

        def measure(_):
            signal.pthread_sigmask(signal.SIG_BLOCK, main.STOPS)
            for one in main.STOPS:
                os.kill(os.getpid(), one)
            signal.pthread_sigmask(signal.SIG_UNBLOCK, main.STOPS)  # delivers all signals at the same time
        with mock.patch.object(main, "measure", measure), contextlib.redirect_stderr(io.StringIO()) as said:
            self.assertEqual(main.main(["core"]), 130)
        self.assertEqual(said.getvalue(), "bench/run: stopped\n")

    def test_signal_does_not_interrupt_the_cleanup(self):
        self.keep_signals()
        directory = processes.directory()

        def measure(_):
            raise processes.Failed("broke")

        real = processes.end_all

        def slow():
            os.kill(os.getpid(), signal.SIGINT)
            real()
        with mock.patch.object(main, "measure", measure), mock.patch.object(main, "end_all", slow), \
                contextlib.redirect_stderr(io.StringIO()) as said:
            self.assertEqual(main.main(["core"]), 69)
        self.assertEqual((said.getvalue(), directory.exists()), ("bench/run: broke\n", False))


class Servers(unittest.TestCase):
    @unittest.skipUnless(shutil.which("redis-server"), "takes redis-server")
    def test_another_server_on_the_port_is_detected(self):
        self.addCleanup(processes.end_all)
        some = nodes.Nodes(2)
        some.kill(1)
        some.start_again(1)
        self.assertEqual(some.requests(), 0)
        with mock.patch.object(nodes, "free_port", return_value=some.ports[0]), \
                self.assertRaisesRegex(processes.Failed, f"does not start on port {some.ports[0]}"):
            nodes.Nodes(1)


class Peers(unittest.TestCase):
    """Clients that break the protocol."""

    def test_client_that_hangs_is_ended(self):
        driver = mock.Mock(line=mock.Mock(side_effect=processes.Failed("did not answer")))
        peer = mock.Mock(start=mock.Mock(return_value=driver))
        with self.assertRaisesRegex(processes.Failed, "did not answer"):
            contention.one_peer(mock.Mock(scale=1), peer, mock.Mock(ports=[1]), (3, 1), 1)
        self.assertEqual(driver.end.call_count, 3)

    def test_refused_free_lock_is_an_error(self):
        driver = mock.Mock(ask=mock.Mock(return_value="A 0 1 2"))
        driver.name = "some"
        with self.assertRaisesRegex(processes.Failed, "some: a lock that nobody holds"):
            handover.hand_over([driver], [], {}, None)


if __name__ == "__main__":
    unittest.main()
