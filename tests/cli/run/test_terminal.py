"""redlock run on a pseudo-terminal, under an interactive bash: ^C, ^Z and fg, background jobs, pipelines."""

import os
import re
import signal
import sys
import time

from support import PROGRAM, ProgramTest, TerminalProgram, eventually, main

PROMPT = "prompt> "
INNER_PROMPT = "inner: "


class Shell(TerminalProgram):
    """An interactive bash on a terminal of its own."""

    def __init__(self, env):
        super().__init__(["bash", "--norc", "--noprofile", "--noediting", "-i"],
                         {**env, "PS1": PROMPT, "HISTFILE": "/dev/null", "redlock": PROGRAM})
        self.expect(re.escape(PROMPT))

    def line(self, text):
        """Types a command at a prompt and skips its echo. Typed earlier, the echo would mix with the prompt."""
        if not self.seen.endswith((PROMPT, INNER_PROMPT), 0, self.taken):
            self.prompt()
        self.type(text + "\n")
        self.expect(re.escape(text[-30:]) + r"\r\n")

    def prompt(self):
        self.expect(re.escape(PROMPT))

    def foreground(self):
        """Types fg and waits until the shell prints the job's name, just before it hands over the terminal."""
        self.line("fg")
        self.expect(r"run .*\r\n")

    def code(self):
        """Returns the exit code of the last command."""
        self.prompt()
        self.line("echo code=$?")
        return int(self.expect(r"code=(\d+)").group(1))

    def close(self):
        for number in (signal.SIGHUP, signal.SIGKILL):
            try:
                os.kill(self.pid, number)
            except ProcessLookupError:
                break
            if number == signal.SIGHUP:
                time.sleep(0.05)
        os.waitpid(self.pid, 0)
        os.close(self.fd)


class Terminal(ProgramTest):
    def setUp(self):
        super().setUp()
        self.shell = Shell(self.env())
        self.addCleanup(self.shell.close)

    def run_line(self, command, *options):
        self.shell.line(f"$redlock run {' '.join(options)} {self.name} -- {command}")

    def script(self, text):
        path = self.path(f"script{len(os.listdir(self.directory))}.py")
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
        return f"{sys.executable} {path}"

    def test_interrupt_goes_to_the_command(self):
        self.run_line("sh -c 'trap \"echo heard; exit 3\" INT; echo ready; while :; do sleep 0.05; done'")
        self.shell.expect("ready\r\n")
        self.shell.type("\x03")
        self.shell.expect("heard")
        self.assertEqual(self.shell.code(), 3)
        self.assert_free(self.name)

    def test_interrupt_ends_a_command_without_a_handler(self):
        for key, code, said in (("\x03", 130, ""), ("\x1c", 131, "Quit")):
            self.run_line("sh -c 'echo ready; exec sleep 100'")
            self.shell.expect("ready\r\n")
            self.shell.type(key)
            self.shell.expect(said)  # the shell prints this if a program died of a signal
            self.assertEqual(self.shell.code(), code)
        self.assert_free(self.name)

    def test_interrupt_ends_the_wait_for_a_worker(self) -> None:
        self.run_line("sh -c 'sleep 100 &'")
        self.shell.expect("setsid")
        self.shell.type("\x03")
        self.assertEqual(self.shell.code(), 130)
        self.assert_free(self.name)

    def test_interrupt_ends_the_loop_around_it(self):
        self.take("held")
        for line, on in (
            (f"$redlock run {self.name} -- sh -c 'echo on; exec sleep 100'", "on\r\n"),
            # In a pipeline, redlock does not give the terminal to the command, so ^C does not reach the command.
            # redlock must forward the signal.
            (f"echo | $redlock run {self.name} -- sh -c 'echo on; exec sleep 100'", "on\r\n"),
            ("$redlock run held -- true", "waiting for"),
            ("$redlock acquire --ttl 10s held", "waiting for"),
        ):
            with self.subTest(line=line):
                self.shell.line(f"for round in 1 2 3; do echo round=$round; {line}; done; echo behind")
                self.shell.expect("round=1")
                self.shell.expect(on)
                self.shell.type("\x03")
                self.assertEqual(self.shell.code(), 130)
        self.assertNotIn("round=2", self.shell.seen)

    def test_only_what_was_typed_ends_it_by_the_signal(self):
        """A program that sends the signal itself gets an exit code, even on a terminal."""
        around = self.script(
            "import os, signal, subprocess, time\n"
            f"run = subprocess.Popen([os.environ['redlock'], 'run', {self.name!r}, '--', 'sh', '-c', "
            f"'touch {self.path('on')}; exec sleep 100'])\n"
            f"while not os.path.exists({self.path('on')!r}): time.sleep(0.01)\n"
            "run.send_signal(signal.SIGINT)\n"
            "print('code', run.wait())\n")
        self.shell.line(around)
        self.shell.expect("code 130")
        self.assertEqual(self.shell.code(), 0)

    def test_interrupt_ends_the_script_around_it(self):
        path = self.path("around.sh")
        with open(path, "w", encoding="utf-8") as file:
            file.write(f"$redlock run {self.name} -- sh -c 'echo ready; exec sleep 100'\necho went on\n")
        self.shell.line(f"bash {path}")
        self.shell.expect("ready\r\n")
        self.shell.type("\x03")
        self.assertEqual(self.shell.code(), 130)
        self.assertNotIn("went on", self.shell.seen)

    def test_the_script_around_it_has_the_terminal_afterwards(self):
        path = self.path("around.sh")
        with open(path, "w", encoding="utf-8") as file:
            file.write(f"$redlock run {self.name} -- sh -c 'read x; echo first $x'\nread y\necho second $y\n")
        self.shell.line(f"bash {path}")
        self.shell.type("one\n")
        self.shell.expect("first one")
        self.shell.type("two\n")
        self.shell.expect("second two")
        self.assertEqual(self.shell.code(), 0)

    def start_in_the_background_of_a_script(self, rest: str) -> None:
        """The job runs until the file `go` exists. `rest` is what the script does once the job has started."""
        on, go, path = self.path("on"), self.path("go"), self.path("around.sh")
        self.addCleanup(self.end_job)
        with open(path, "w", encoding="utf-8") as file:
            file.write(f"$redlock run {self.name} -- sh -c 'touch {on}; until test -e {go}; do sleep 0.05; done' &\n"
                       f"until test -e {on}; do sleep 0.05; done\n{rest}\n")
        self.shell.line(f"bash {path}")

    def end_job(self) -> None:
        with open(self.path("go"), "w", encoding="utf-8"):
            eventually(lambda: self.cluster.holder(self.name) is None, "the job has released its lock")

    def test_a_script_with_a_background_job_keeps_its_input_and_its_interrupt_key(self) -> None:
        self.start_in_the_background_of_a_script("read x; echo got $x; read y")
        self.shell.type("it\n")
        self.shell.expect("got it")
        self.shell.type("\x03")
        self.assertEqual(self.shell.code(), 130)
        self.assertIsNotNone(self.cluster.holder(self.name))

    def test_a_job_that_outlives_its_script_leaves_the_terminal_to_the_shell(self) -> None:
        # Unlike `&`, Popen gives no sign that the job is in the background, so the command gets the terminal.
        job = f"touch {self.path('on')}; until test -e {self.path('go')}; do sleep 0.05; done"
        self.shell.line(self.script(
            "import os, subprocess, time\n"
            f"subprocess.Popen([os.environ['redlock'], 'run', {self.name!r}, '--', 'sh', '-c', {job!r}])\n"
            f"while not os.path.exists({self.path('on')!r}): time.sleep(0.01)\n"))
        self.shell.prompt()
        self.end_job()
        self.assertEqual(os.tcgetpgrp(self.shell.fd), self.shell.pid)

    def test_a_job_that_can_never_get_the_terminal_does_not_keep_the_lock(self) -> None:
        for wrapper in ("", "trap '' HUP;"):
            with self.subTest(wrapper=wrapper):
                job, go = self.path("job.sh"), self.path("go")
                with open(job, "w", encoding="utf-8") as file:
                    file.write(f"{wrapper} until test -e {go}; do sleep 0.05; done; rm {go}; read x </dev/tty\n")
                self.shell.line(f"bash -c '$redlock run {self.name} -- sh {job} &'")
                self.shell.prompt()
                eventually(lambda: self.cluster.holder(self.name), "the job holds the lock")
                self.end_job()

    def test_a_script_that_ignores_interrupts_still_hands_over_the_terminal(self) -> None:
        self.shell.line(f"sh -c 'trap \"\" INT; $redlock run {self.name} -- timeout --foreground 60 sed s/i/go/\\;q; :'")
        self.shell.type("it\n")
        self.shell.expect("got\r\n")
        self.assertEqual(self.shell.code(), 0)

    def test_stop_and_foreground(self):
        self.run_line("cat")
        self.shell.type("one\n")
        self.shell.expect("one\r\none\r\n")
        self.shell.type("\x1a")
        self.shell.expect("Stopped")
        self.shell.prompt()
        self.shell.line("jobs")
        self.shell.expect("Stopped")
        self.shell.prompt()
        self.shell.foreground()
        self.shell.type("two\n")
        self.shell.expect("two\r\ntwo\r\n")
        self.shell.type("\x1a")  # stop the command a second time
        self.shell.expect("Stopped")
        self.shell.prompt()
        self.shell.foreground()
        self.shell.type("three\n")
        self.shell.expect("three\r\nthree\r\n")
        self.shell.type("\x04")
        self.assertEqual(self.shell.code(), 0)
        self.assert_free(self.name)

    def test_stop_and_background(self):
        # Do not use a shell that starts programs as the command, because ^Z may fail to stop it. After vfork, a shell
        # cannot stop until its child has called exec. If ^Z stops the child before that, the shell waits forever.
        self.run_line(self.script("import os, time\nprint('ready', flush=True)\n"
                                  f"while not os.path.exists({self.path('go')!r}): time.sleep(0.05)\n"
                                  "raise SystemExit(6)\n"))
        self.shell.expect("ready\r\n")
        self.shell.type("\x1a")
        self.shell.expect("Stopped")
        self.shell.prompt()
        self.shell.line("bg")
        self.shell.prompt()
        self.shell.line("jobs")
        self.shell.expect("Running")
        self.shell.prompt()
        with open(self.path("go"), "w", encoding="utf-8"):
            pass
        self.shell.line("wait %1")
        self.assertEqual(self.shell.code(), 6)

    def test_a_background_job_reads_when_it_is_in_the_foreground(self):
        self.run_line("cat &")
        self.shell.prompt()
        def stopped():
            self.shell.line("jobs")
            self.shell.prompt()
            return "Stopped" in self.shell.seen
        eventually(stopped, "the job stops since it reads")
        self.shell.foreground()
        self.shell.type("hello\n")
        self.shell.expect("hello\r\nhello\r\n")
        self.shell.type("\x04")
        self.assertEqual(self.shell.code(), 0)

    def test_a_running_background_job_comes_to_the_foreground(self):
        self.run_line(f"sh -c 'while ! test -e {self.path('go')}; do sleep 0.05; done; read x; echo got $x' &")
        self.shell.prompt()
        self.shell.foreground()
        with open(self.path("go"), "w", encoding="utf-8"):
            pass
        self.shell.type("it\n")
        self.shell.expect("got it")
        self.assertEqual(self.shell.code(), 0)

    def test_lost_while_stopped_it_is_ended_and_not_continued(self):
        beats = self.path("beats")
        heart = self.script(
            "import os, time\n"
            f"file = os.open({beats!r}, os.O_WRONLY | os.O_CREAT | os.O_APPEND)\n"
            "while True:\n    os.write(file, b'beat\\n')\n    time.sleep(0.002)\n")
        self.run_line(heart, "--ttl 4s")  # long enough to start on a busy machine
        self.content(beats)
        self.shell.type("\x1a")
        self.shell.expect("Stopped")
        self.shell.prompt()
        eventually(lambda: self.cluster.owners(self.name) == [None] * 5, "the keys expired")
        before = os.path.getsize(beats)
        self.shell.foreground()
        self.shell.expect(r"redlock:.*\blease\b")
        self.assertEqual(self.shell.code(), 76)
        self.assertEqual(os.path.getsize(beats), before)

    def test_lost_in_the_foreground(self):
        self.run_line("sh -c 'stty -echo; echo ready; exec sleep 100'", "--ttl 4s")
        self.shell.expect("ready\r\n")
        for node in self.cluster.nodes:
            node.command("SET", "lock:" + self.name, "another", "PX", 5000)
        self.shell.expect(r"redlock:.*\blease\b")
        # The killed command had switched off the terminal's echo. code() works only if redlock has switched it on
        # again.
        self.assertEqual(self.shell.code(), 76)

    def test_waiting_shows_itself_and_can_be_given_up(self):
        self.take(self.name)
        self.run_line("echo never")
        self.shell.expect(r"waiting for '%s' \(\d+ s" % self.name)
        self.shell.type("\x03")
        self.shell.expect("interrupted by SIGINT")
        self.assertEqual(self.shell.code(), 130)
        self.assertNotIn("\nnever", self.shell.seen)

    def test_waiting_can_be_stopped_and_goes_on(self):
        token = self.take(self.name)
        self.run_line("echo its turn")
        self.shell.expect("waiting for")
        self.shell.type("\x1a")
        self.shell.expect("Stopped")
        self.shell.prompt()
        self.expect(self.redlock("release", self.name, token), 0)
        self.shell.foreground()
        self.shell.expect(r"its turn\r\n")
        self.assertEqual(self.shell.code(), 0)

    def test_quiet_waiting_is_silent(self):
        self.take(self.name)
        self.shell.line(f"$redlock -q run --wait 4s {self.name} -- echo never")
        self.assertEqual(self.shell.code(), 75)
        self.assertNotIn("waiting for", self.shell.seen)

    def test_in_a_pipeline_the_others_keep_the_terminal(self):
        # The last command of the pipeline reads from the terminal, like a pager.
        pager = self.script("import sys\nprint(sys.stdin.read().strip(), flush=True)\n"
                            "print('got', open('/dev/tty').readline(), flush=True)\n")
        self.run_line(f"echo text | {pager}")
        self.shell.expect("text\r\n")
        self.shell.type("key\n")
        self.shell.expect("got key")
        self.assertEqual(self.shell.code(), 0)

    def test_in_a_pipeline_the_command_gets_the_terminal_when_it_asks(self):
        self.run_line("sh -c 'echo ready; read x < /dev/tty; echo got $x' | cat")
        self.shell.expect("ready\r\n")
        self.shell.type("key\n")
        self.shell.expect("got key")
        self.assertEqual(self.shell.code(), 0)

    def test_interrupt_in_a_pipeline(self):
        self.run_line("sh -c 'echo ready; exec sleep 100' | cat")
        self.shell.expect("ready\r\n")
        self.shell.type("\x03")
        self.assertEqual(self.shell.code(), 130)
        self.assert_free(self.name)

    def test_an_interactive_shell_as_the_command(self):
        self.run_line(f"env PS1='{INNER_PROMPT}' bash --norc --noprofile --noediting -i")
        self.shell.expect(INNER_PROMPT)
        self.shell.line("cat")
        self.shell.type("x\n")
        self.shell.expect("x\r\nx\r\n")
        self.shell.type("\x03")
        self.shell.expect(INNER_PROMPT)
        self.shell.line("exit 8")
        self.assertEqual(self.shell.code(), 8)

    def test_color_only_on_a_terminal(self):
        self.shell.line(f"$redlock -v inspect {self.name}; $redlock acquire --ttl 1 n")
        self.shell.expect("\033\\[3")
        self.shell.expect("\033\\[31mredlock:\033\\[0m --ttl")

    def test_top_leaves_the_terminal_as_it_was(self):
        self.shell.line("stty -a | md5sum")
        before = self.shell.expect(r"[0-9a-f]{32}").group(0)
        self.shell.prompt()
        self.shell.line("$redlock top")
        self.shell.expect(r"\bheld\b")
        self.shell.type("\x1a")
        self.shell.expect(re.escape("\033[?1049l"))
        self.shell.expect("Stopped")
        self.shell.prompt()
        self.shell.line("stty -a | md5sum")
        self.shell.expect(before)
        self.shell.prompt()
        self.shell.line("fg")
        self.shell.expect(re.escape("\033[?1049h"))
        self.shell.type("q")
        self.shell.expect(re.escape("\033[?1049l"))
        self.assertEqual(self.shell.code(), 0)
        self.shell.prompt()
        self.shell.line("stty -a | md5sum")
        self.shell.expect(before)

    def test_hang_up_ends_it(self):
        self.run_line(f"sh -c 'echo $$ > {self.path('pid')}; exec sleep 100'")
        pid = int(self.content(self.path("pid")))
        os.kill(self.shell.pid, signal.SIGHUP)
        def gone():
            self.shell.read(0)
            try:
                os.kill(pid, 0)
            except ProcessLookupError:
                return True
            return False
        eventually(gone, "the command ended")
        self.assert_free(self.name)


if __name__ == "__main__":
    main()
