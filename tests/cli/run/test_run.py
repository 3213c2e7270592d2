"""redlock run: exit codes, environment, descriptors, signals, waiting. Terminals and lost leases have their own files."""

import json
import os
import random
import shutil
import signal
import subprocess
import sys
import time
import unittest

from support import LIMIT, PATIENT, PROGRAM, ProgramTest, eventually, free_port, main

FORWARDED = [signal.SIGTERM, signal.SIGINT, signal.SIGHUP, signal.SIGQUIT, signal.SIGUSR1, signal.SIGUSR2,
             signal.SIGALRM, signal.SIGWINCH, signal.SIGRTMIN + 3]

# A program that prints "on" when its signal handlers are set, and then the number of each signal. It wakes
# regularly: if a signal comes just before a sleep, Python calls the handler only after it.
# A handler must not use print(), which the signal may have interrupted.
LISTENER = """
import os, signal, time
def heard(number, frame):
    os.write(1, f"{number}\\n".encode())
    os._exit(10)
for number in [%s]: signal.signal(number, heard)
print("on", flush=True)
while True: time.sleep(0.1)
""" % ", ".join(str(int(number)) for number in FORWARDED)


class ExitCodes(ProgramTest):
    def run_shell(self, script, *options, **more):
        return self.redlock("run", *options, self.name, "--", "sh", "-c", script, **more)

    def test_the_commands_own(self):
        for code in (0, 1, 7, 64, 75, 76, 255):
            with self.subTest(code=code):
                result = self.expect(self.run_shell(f"exit {code}"), code)
                self.assertEqual((result.stdout, result.stderr), ("", ""))

    def test_killed_by_a_signal(self):
        for number in (signal.SIGKILL, signal.SIGTERM, signal.SIGSEGV, signal.SIGUSR1):
            with self.subTest(signal=number):
                result = self.expect(self.run_shell(f"kill -{int(number)} $$"), 128 + number)
                self.assertEqual(result.stderr, "")
        self.assert_free(self.name)

    def test_not_found_and_not_executable(self):
        with open(self.path("plain"), "w", encoding="utf-8") as file:
            file.write("no program\n")
        for command, code in ((["no-such-command"], 127), (["/no/such/command"], 127), ([""], 127),
                              ([self.path("plain")], 126), ([self.directory], 126)):
            with self.subTest(command=command):
                self.expect(self.redlock("run", self.name, "--", *command), code, "'")
                self.assert_free(self.name)
        self.expect_json_error(self.redlock("--json", "run", self.name, "--", "no-such-command"), 127, "not_found")
        self.expect_json_error(self.redlock("--json", "run", self.name, "--", self.directory), 126, "not_executable")

    def test_says_why_a_command_does_not_start(self):
        scripts = {"windows": "#!/bin/sh\r\necho hi\r\n", "missing": "#!/opt/no/such/ruby -w\n"}
        for name, text in scripts.items():
            with open(self.path(name), "w", encoding="utf-8", newline="") as file:
                file.write(text)
            os.chmod(self.path(name), 0o755)
        in_path = self.env(PATH=self.directory + ":" + os.environ["PATH"])
        for command, code, why in (([self.path("windows")], 127, "line endings"), (["windows"], 127, "sed -i"),
                                   ([self.path("missing")], 127, "interpreter '/opt/no/such/ruby'"),
                                   (["make && make install"], 127, "-- sh -c 'make && make install'"),
                                   ([""], 127, "empty"),
                                   (["no-such-command"], 127, "command not found")):
            with self.subTest(command=command):
                self.expect(self.redlock("run", self.name, "--", *command, env=in_path), code, why)

    def test_what_it_suggests_can_be_pasted(self):
        line = "grep 'a b' file && echo \"it's\" found"
        directory = self.path("it's here")
        os.mkdir(directory)
        for name, text, mode in (("file", "a b\n", 0o644), ("windows", "#!/usr/bin/env bash\r\necho done\r\n", 0o755),
                                 ("job.sh", "#!/bin/sh\necho done\n", 0o644)):
            with open(os.path.join(directory, name), "w", encoding="utf-8", newline="") as file:
                file.write(text)
            os.chmod(os.path.join(directory, name), mode)
        in_path = self.env(PATH=directory + ":" + os.environ["PATH"])
        for command, code, start, shown in (
            (line, 127, "sh -c ", "a b\nit's found\n"), ("./windows", 127, "sed -i", ""),
            ("./job.sh", 126, "chmod +x", ""), (os.path.join(directory, "job.sh"), 126, "chmod +x", ""),
        ):
            with self.subTest(command=command):
                os.chmod(os.path.join(directory, "job.sh"), 0o644)
                result = self.expect(self.redlock("run", self.name, "--", command, cwd=directory), code)
                hint = result.stderr.splitlines()[-1]
                self.assertIn(start, hint)
                pasted = subprocess.run(["sh", "-c", hint[hint.index(start):]], cwd=directory, stdin=subprocess.DEVNULL,
                                        capture_output=True, text=True, timeout=LIMIT, check=False)
                self.assertEqual((pasted.returncode, pasted.stdout, pasted.stderr), (0, shown, ""))
                if not shown:
                    done = self.expect(self.redlock("run", self.name, "--", command, cwd=directory), 0)
                    self.assertEqual(done.stdout, "done\n")
        self.expect(self.redlock("run", self.name, "--", "job.sh", env=in_path), 0)

    def test_held_by_somebody_else(self):
        self.take(self.name)
        marker = self.path("started")
        for options, code in ((["--try"], 75), (["--wait", "3s"], 75),
                              (["--try", "--conflict-exit-code", "255"], 255)):
            with self.subTest(options=options):
                self.expect(self.run_shell(f"touch {marker}", *PATIENT, *options), code, f"'{self.name}'", "--wait")
        # cron sends a mail about any output, so there must be none.
        fine = self.expect(self.run_shell(f"touch {marker}", *PATIENT, "--try", "--conflict-exit-code", "0"), 0)
        self.assertEqual((fine.stdout, fine.stderr), ("", ""))
        told = self.run_shell("", "-v", *PATIENT, "--try", "--conflict-exit-code", "0")
        self.assertRegex(told.stderr, f"'{self.name}'.*--wait")
        self.assertFalse(os.path.exists(marker))

    def test_a_lock_that_is_handed_over_lasts_for_the_grace(self):
        # The command gets SIGTERM when the lease is valid for less than the grace, here 5 s. After a hand-over, the
        # lease is even shorter at first. So the CLI must extend it before it starts the command.
        first = self.start("run", self.name, "--", "sh", "-c", "echo on; read line", stdin=subprocess.PIPE)
        self.assertEqual(first.stdout.readline(), "on\n")
        next_ones = [self.start(*PATIENT, "run", "--ttl", "30s", "--grace", "5s", self.name, "--", "true") for _ in range(3)]
        eventually(lambda: all(node.command("STRLEN", f"redlock:line:lock:{self.name}") == 4 * 107
                               for node in self.cluster.nodes), "all wait in the queue")
        first.stdin.write("\n")
        first.stdin.flush()
        for process in next_ones:
            self.assertEqual(process.wait(LIMIT), 0, process.stderr.read())

    def test_stays_for_those_who_come_late(self):
        job = [*PATIENT, "--try", "--no-release", "--ttl", "5s", "--conflict-exit-code", "0"]
        self.assertEqual(self.expect(self.run_shell("echo done", *job), 0).stdout, "done\n")
        self.assertEqual(self.expect(self.run_shell("echo again", *job), 0).stdout, "")
        self.expect(self.redlock("run", "--wait", "60s", self.name, "--", "true"), 0)

    def test_without_a_terminal_it_logs_who_holds_the_lock(self):
        for node in self.cluster.nodes:  # a client of an older version does not say who it is
            node.command("SET", f"lock:{self.name}", "0" * 32, "PX", "30000")
        unnamed = self.start(*PATIENT, "run", self.name, "--", "true")
        self.take("other", "30s")
        named = self.start(*PATIENT, "run", "other", "--", "true")
        self.assertRegex(named.stderr.readline(), r"^redlock: .*'other'.*\d+ s\b.* python3 on .*, "
                         rf"pid {os.getpid()}\b.* [0-9.]+s ago")
        self.assertRegex(unnamed.stderr.readline(), rf"^redlock: .*'{self.name}'.*\d+ s\b.* \d+s\b"
                         f".*run: redlock .*inspect {self.name}$")

    def test_says_why_it_waits(self):
        dead = [f"127.0.0.1:{free_port()}" for _ in range(3)]
        nodes = ",".join(f"redis://{address}" for address in dead)
        for options, heard in (([], True), (["-q"], False)):
            waiter = self.start("--nodes", nodes, *options, "run", self.name, "--", "true")
            if heard:
                line = waiter.stderr.readline()
                self.assert_mentions(line, "redlock: ", "waiting", dead[1])
            else:
                Signals.wait_until_it_listens(waiter)
                self.assertRaises(subprocess.TimeoutExpired, waiter.wait, 1)
            waiter.send_signal(signal.SIGINT)
            out, err = waiter.communicate(timeout=LIMIT)
            self.assertEqual((waiter.returncode, out), (128 + signal.SIGINT, ""))
            self.assertNotIn(dead[1], err)

    def test_ended_orphans_of_the_command_are_reaped(self):
        runner = self.start("run", self.name, "--", "sh", "-c", "(sh -c 'echo $$; exec sleep 300' &) ; read x",
                            stdin=subprocess.PIPE)
        orphan = int(runner.stdout.readline())

        def parent():
            with open(f"/proc/{orphan}/stat", encoding="utf-8") as file:
                return int(file.read().rsplit(")", 1)[1].split()[1])
        eventually(lambda: parent() == runner.pid, "what was left behind comes to us")
        os.kill(orphan, signal.SIGKILL)
        eventually(lambda: not os.path.exists(f"/proc/{orphan}"), "its end is taken note of")
        runner.communicate("\n", timeout=LIMIT)
        self.assertEqual(runner.returncode, 0)

    def test_waits_for_its_turn(self):
        token = self.take(self.name)
        waiter = self.start("run", self.name, "--", "echo", "my turn")
        self.assertRaises(subprocess.TimeoutExpired, waiter.wait, 0.3)
        self.expect(self.redlock("release", self.name, token), 0)
        out, err = waiter.communicate(timeout=LIMIT)
        self.assertEqual((waiter.returncode, out, err), (0, "my turn\n", ""))

    def test_one_after_the_other(self):
        count = self.path("count")
        with open(count, "w", encoding="utf-8") as file:
            file.write("0\n")
        add = f"n=$(cat {count}); sleep 0.02; echo $((n + 1)) > {count}"
        runs = [self.start("run", self.name, "--", "sh", "-c", add) for _ in range(8)]
        self.assertEqual([run.wait(LIMIT) for run in runs], [0] * 8)
        self.assertEqual(self.content(count), "8\n")

    def test_released_while_it_ran(self):
        delete = f'{PROGRAM} release "$REDLOCK_NAME" "$REDLOCK_TOKEN"; exit 5'
        result = self.run_shell(delete)
        self.expect(result, 76, f"'{self.name}'", "missing")

    def test_taken_over_while_it_ran(self):
        for options in ([], ["--no-release"]):
            runner = self.start("run", "--ttl", "30s", *options, self.name, "--", "sh", "-c", "echo on; read x",
                                stdin=subprocess.PIPE)
            runner.stdout.readline()
            for node in self.cluster.nodes:
                node.command("SET", f"lock:{self.name}", "0" * 31 + "1", "PX", "60000")
            _, err = runner.communicate("\n", timeout=LIMIT)
            self.assertEqual(runner.returncode, 76, err)
            for node in self.cluster.nodes:
                node.command("DEL", f"lock:{self.name}")

    def test_quiet_and_json_leave_standard_output_to_the_command(self):
        result = self.expect(self.redlock("--json", "run", self.name, "--", "echo", "mine"), 0)
        self.assertEqual((result.stdout, result.stderr), ("mine\n", ""))
        delete = f'{PROGRAM} --json release "$REDLOCK_NAME" "$REDLOCK_TOKEN"'
        result = self.redlock("--json", "run", self.name, "--", "sh", "-c", delete)
        self.expect(result, 76)
        # Standard output has only the JSON of the inner command.
        self.assertEqual(json.loads(result.stdout)["result"], "released")

    def test_release_on_a_minority_keeps_the_code_and_warns(self):
        def pause(pause_them):
            for node in self.cluster.nodes[:3]:
                (node.pause if pause_them else node.resume)()
        self.addCleanup(pause, False)
        process = self.start("run", self.name, "--", "sh", "-c", "echo on; read x; exit 9", stdin=subprocess.PIPE)
        self.assertEqual(process.stdout.readline(), "on\n")
        pause(True)
        out, err = process.communicate("go\n", timeout=LIMIT)
        self.assertEqual((process.returncode, out), (9, ""), err)
        self.assert_mentions(err, f"'{self.name}'", "released", "majority")


class Surroundings(ProgramTest):
    def test_name_and_token(self):
        script = ('test "$(%s --json inspect "$REDLOCK_NAME" | grep -c "$REDLOCK_TOKEN")" = 1 && '
                  '%s extend "$REDLOCK_NAME" "$REDLOCK_TOKEN" && echo "$REDLOCK_NAME"' % (PROGRAM, PROGRAM))
        result = self.redlock("run", "größe 1", "--", "sh", "-c", script)
        self.assertEqual(self.expect(result, 0).stdout, "größe 1\n")

    def descriptors(self, *before, **options):
        listing = "import os; print(sorted(map(int, os.listdir('/proc/self/fd'))))"
        result = subprocess.run([*before, sys.executable, "-c", listing], stdin=subprocess.DEVNULL,
                                stdout=subprocess.PIPE, env=self.env(), timeout=LIMIT, check=True, **options)
        return result.stdout

    def test_no_descriptor_of_ours_reaches_the_command(self):
        program = [PROGRAM, "-v", "run", self.name, "--"]
        self.assertEqual(self.descriptors(*program), self.descriptors())
        with open("/dev/null", "rb") as passed:
            keep = {"pass_fds": [passed.fileno()]}
            self.assertEqual(self.descriptors(*program, **keep), self.descriptors(**keep))
        closed = {"preexec_fn": lambda: os.close(0)}
        self.assertEqual(self.descriptors(*program, **closed), self.descriptors(**closed))

    def signal_state(self, *before, **options):
        result = subprocess.run([*before, "grep", "-E", "^(SigBlk|SigIgn)", "/proc/self/status"],
                                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, env=self.env(), timeout=LIMIT,
                                check=True, **options)
        return result.stdout

    def test_signal_mask_and_dispositions_are_as_they_were(self):
        def strange():
            signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1, signal.SIGTERM])
            for number in (signal.SIGCHLD, signal.SIGHUP, signal.SIGPIPE):
                signal.signal(number, signal.SIG_IGN)
        program = [PROGRAM, "run", self.name, "--"]
        self.assertEqual(self.signal_state(*program, restore_signals=False),
                         self.signal_state(restore_signals=False))
        self.assertEqual(self.signal_state(*program), self.signal_state())
        self.assertEqual(self.signal_state(*program, restore_signals=False, preexec_fn=strange),
                         self.signal_state(restore_signals=False, preexec_fn=strange))

    def test_standard_streams_pass_through(self):
        result = subprocess.run([PROGRAM, "run", self.name, "--", "sh", "-c", "cat; echo err >&2"], input="in\n",
                                stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, env=self.env(),
                                timeout=LIMIT, check=False)
        self.assertEqual((result.returncode, result.stdout, result.stderr), (0, "in\n", "err\n"))

    def test_a_group_of_its_own(self):
        result = self.redlock("run", self.name, "--", sys.executable, "-c",
                              "import os; print(os.getpid() == os.getpgrp() != os.getpgid(os.getppid()))")
        self.assertEqual(self.expect(result, 0).stdout, "True\n")


class Signals(ProgramTest):
    def test_forwarded(self):
        for number in FORWARDED:
            with self.subTest(signal=number):
                process = self.start("run", self.name, "--", sys.executable, "-c", LISTENER)
                self.assertEqual(process.stdout.readline(), "on\n")
                process.send_signal(number)
                out, err = process.communicate(timeout=LIMIT)
                self.assertEqual((process.returncode, out, err), (10, f"{int(number)}\n", ""))

    def test_forwarded_to_the_whole_group(self):
        listen = self.path("listen.py")
        with open(listen, "w", encoding="utf-8") as file:
            file.write(LISTENER)
        script = f"{sys.executable} {listen} > {self.path('inner')} & trap 'wait; exit 3' TERM; echo on; wait"
        process = self.start("run", self.name, "--", "sh", "-c", script)
        self.assertEqual(process.stdout.readline(), "on\n")
        self.content(self.path("inner"))
        process.terminate()
        process.communicate(timeout=LIMIT)
        self.assertEqual(process.returncode, 3)
        self.assertEqual(self.content(self.path("inner")), "on\n15\n")

    def test_by_default_it_ends_the_command(self):
        process = self.start("run", self.name, "--", "sh", "-c", "echo on; exec sleep 100")
        self.assertEqual(process.stdout.readline(), "on\n")
        process.terminate()
        self.assertEqual(process.wait(LIMIT), 143)
        self.assert_free(self.name)

    def test_interrupted_while_waiting_it_starts_nothing(self):
        token = self.take(self.name)
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            with self.subTest(signal=number):
                process = self.start("run", self.name, "--", "touch", self.path("started"))
                self.wait_until_it_listens(process)
                process.send_signal(number)
                out, err = process.communicate(timeout=LIMIT)
                self.assertEqual((process.returncode, out), (128 + number, ""), err)
                self.assert_mentions(err, number.name, "no locks")
        self.assertFalse(os.path.exists(self.path("started")))
        self.expect(self.redlock("release", self.name, token), 0)
        self.assert_free(self.name)

    @staticmethod
    def wait_until_it_listens(process):
        def blocked():
            with open(f"/proc/{process.pid}/status", encoding="utf-8") as status:
                mask = next(line for line in status if line.startswith("SigBlk:"))
            return int(mask.split()[1], 16) >> (signal.SIGTERM - 1) & 1
        eventually(blocked, "signals are taken")

    def test_signals_around_the_grant(self):
        """A signal may arrive just when the lock is granted. It either prevents the command or reaches it, and no lock
        is left."""
        chance = random.Random(1)
        for _ in range(60):
            # Without `exec`, dash blocks signals while it forks, and its child would miss one that arrives just then.
            process = self.start("run", self.name, "--", "sh", "-c", "echo on; exec sleep 100")
            self.wait_until_it_listens(process)
            time.sleep(chance.uniform(0, 0.02))
            process.terminate()
            out, err = process.communicate(timeout=LIMIT)
            self.assertEqual(process.returncode, 143, (out, err))
            if "no locks" in err:
                self.assertEqual(out, "")
        self.assert_free(self.name)

    def test_killed_itself_the_command_ends_and_the_lock_expires(self):
        script = f"echo $$ $REDLOCK_TOKEN > {self.path('pid')}; exec sleep 1000"
        process = self.start("run", "--ttl", "3s", self.name, "--", "sh", "-c", script)
        pid, token = self.content(self.path("pid")).split()
        process.kill()
        self.assertEqual(process.wait(LIMIT), -signal.SIGKILL)
        # Nobody extends the keys any more, so they expire within the ttl of 3 s.
        left = [node.command("PTTL", "lock:" + self.name) for node in self.cluster.nodes
                if node.command("GET", "lock:" + self.name) == token]
        self.assertTrue(all(ttl <= 3000 for ttl in left), left)
        state = self.redlock("run", self.name, "--", "ps", "-o", "stat=", "-p", pid).stdout  # waits until it has expired
        self.assertIn(state[:1], ("", "Z"))
        self.assertNotEqual(self.cluster.holder(self.name), token)
        self.assert_free(self.name)

    def test_an_earlier_continue_does_not_cancel_a_stop(self):
        def state(pid):
            with open(f"/proc/{pid}/stat", encoding="utf-8") as file:
                return file.read().rsplit(")", 1)[1].split()[0]
        # ^Z does not stop an orphaned process group, and this test may run in one. So start a new group.
        process = self.start("run", "--ttl", "30s", self.name, "--", "sh", "-c", "echo $$; read x; exit 4",
                             stdin=subprocess.PIPE, process_group=0)
        pid = int(process.stdout.readline())
        for _ in range(5):
            process.send_signal(signal.SIGSTOP)
            eventually(lambda: state(process.pid) == "T", "it is stopped")
            os.kill(pid, signal.SIGTSTP)
            eventually(lambda: state(pid) == "T", "the command is stopped")
            process.send_signal(signal.SIGCONT)
            eventually(lambda: state(process.pid) == "T" and state(pid) == "T", "it follows the command")
            process.send_signal(signal.SIGCONT)
            eventually(lambda: state(pid) == "S", "both go on")
        process.communicate("go\n", timeout=LIMIT)
        self.assertEqual(process.returncode, 4)


class ForeignKeys(ProgramTest):
    """A key that is no lock is reported as the data of another program, never as a held lock."""

    def test_is_never_called_held(self):
        for node in self.cluster.nodes[:3]:
            node.command("HSET", "lock:" + self.name, "field", "x")
        # This key never expires, so the CLI must report it at once instead of waiting.
        for command in (["run", "--try", self.name, "--", "true"], ["acquire", "--ttl=10s", "--wait", "3s", self.name],
                        ["run", self.name, "--", "true"], ["acquire", "--ttl=10s", self.name],
                        ["run", "--try", "--conflict-exit-code", "0", self.name, "--", "true"]):
            for options in ([], ["--no-line"]):
                with self.subTest(command=command, options=options):
                    # The error is the last line. Lines before it may name the nodes that refuse.
                    result = self.expect(self.redlock(*options, *command), 65)
                    self.assertNotIn("another client", result.stderr)
                    self.assertRegex(result.stderr.splitlines()[-1], rf"'lock:{self.name}'.*\bhash\b\D*127\.0\.0\.1:")
        self.assertEqual(self.cluster.nodes[0].command("HGET", "lock:" + self.name, "field"), "x")

    def test_a_string_that_never_expires_is_no_lock_either(self):
        for node in self.cluster.nodes[:3]:
            node.command("SET", "lock:" + self.name, "1")
        for options in (["--try", "--conflict-exit-code", "0"], []):
            result = self.expect(self.redlock("run", *options, self.name, "--", "true"), 65)
            self.assertRegex(result.stderr, r"\bstring\b\D*expir\D*127\.0\.0\.1:")

    def test_on_a_minority_it_does_not_matter(self):
        for node in self.cluster.nodes[:2]:
            node.command("HSET", "lock:" + self.name, "field", "x")
        self.expect(self.redlock(*PATIENT, "run", self.name, "--", "true"), 0)


@unittest.skipUnless(os.geteuid() == 0, "only root can create a setuid program for another user")
class AnotherUsersCommand(ProgramTest):
    """If the command runs as another user, as with sudo, redlock cannot end it and keeps the lock for it."""

    def setUp(self) -> None:
        super().setUp()
        os.chmod(self.directory, 0o755)
        self.program = shutil.copy(PROGRAM, self.path("redlock"))
        self.as_root = shutil.copy(os.environ["REDLOCK_TEST_AS_ROOT"], self.path("as_root"))
        os.chmod(self.as_root, 0o4755)

    def begin(self, *options: str) -> "subprocess.Popen[str]":
        command = [self.program, "run", *options, self.name, "--", self.as_root, "sh", "-c", "echo on; read line; exit 3"]
        process = subprocess.Popen(command, user="nobody", group="nogroup", env=self.env(), text=True, stdin=subprocess.PIPE,
                                   stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.addCleanup(self.end, process)
        self.assertEqual(process.stdout.readline(), "on\n")
        return process

    def expect_kept(self, process: "subprocess.Popen[str]", code: int) -> None:
        self.assert_mentions(process.stderr.readline(), "another user", "sudo redlock run")
        self.cluster.held_everywhere(self.name)
        self.expect(self.redlock("run", "--try", self.name, "--", "true"), 75)
        process.stdin.close()
        self.assertEqual(process.wait(LIMIT), code, process.stderr.read())
        self.assert_free(self.name)

    def test_outlasts_max_hold(self):
        self.expect_kept(self.begin("--max-hold", "1s"), 76)

    def test_outlasts_a_signal(self):
        process = self.begin()
        process.send_signal(signal.SIGTERM)
        self.expect_kept(process, 3)


class Nested(ProgramTest):
    def nested(self, *arguments: str) -> "subprocess.CompletedProcess[str]":
        return self.redlock("run", self.name, "--", PROGRAM, *arguments)

    def test_a_lock_inside_itself_is_refused(self):
        again = ["run", self.name, "--", "true"]
        for arguments in (again, ["run", "--try", "--conflict-exit-code", "0", *again[1:]], ["acquire", "--ttl=10s", self.name],
                      ["run", "other one", "--", PROGRAM, *again]):
            with self.subTest(arguments=arguments):
                self.expect(self.nested(*arguments), 64, f"'{self.name}'", "deadlock")
        self.expect(self.nested("run", "another", "--", "true"), 0)

    def test_work_in_the_background_may_take_it_again(self):
        later = f"while [ ! -e {self.path('go')} ]; do sleep 0.05; done; {PROGRAM} run {self.name} -- echo again >{self.path('out')}"
        result = self.redlock("run", self.name, "--", "sh", "-c", f"setsid sh -c '{later}' >/dev/null 2>&1 &")
        self.expect(result, 0)
        self.assert_free(self.name)
        with open(self.path("go"), "w", encoding="utf-8"):
            pass
        self.assertEqual(self.content(self.path("out")), "again\n")


class Background(ProgramTest):
    def test_is_waited_for_when_told_to(self):
        script = f"setsid sh -c 'read line; echo end >{self.path('end')}' & exit 4"
        process = self.start("run", "--background", self.name, "--", "sh", "-c", f"exec 3<&0; {script.replace('read line', 'read line <&3')}",
                             stdin=subprocess.PIPE)
        self.cluster.held_everywhere(self.name)
        self.expect(self.redlock("run", "--try", self.name, "--", "true"), 75)
        process.stdin.close()
        self.assertEqual(process.wait(LIMIT), 4)
        self.assertEqual(self.content(self.path("end")), "end\n")
        self.assertEqual(process.stderr.read(), "")


if __name__ == "__main__":
    main()
