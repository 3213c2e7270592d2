"""Types the commands of the manual's pages for starting and using into a shell, as a reader would."""

import itertools
import os
import re
import signal
import socket
import subprocess
import tempfile
import unittest
from pathlib import Path

from support import LIMIT, PROGRAM, Cluster, ProgramTest, environment, eventually, free_port, main
from shared import manual

ROOT = Path(__file__).resolve().parents[3]
PATH = f"{Path(PROGRAM).parent}:{os.environ['PATH']}"


def listens(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


class FirstLock(unittest.TestCase):
    def setUp(self) -> None:
        directory = tempfile.TemporaryDirectory(prefix="redlock-cli-")
        self.addCleanup(directory.cleanup)
        self.directory = Path(directory.name)
        self.ports = [free_port() for _ in range(3)]
        installation = manual.FIRST_INSTALLATION.block()  # package_pages runs it
        self.steps = [(block.code, block.output) for block in manual.FIRST_STEPS.blocks() if block != installation]
        env = environment(PATH=PATH, TMPDIR=directory.name)
        self.shell = subprocess.Popen(["bash"], stdin=subprocess.PIPE, text=True, bufsize=1, env=env, start_new_session=True)
        self.addCleanup(self.end_shell)

    def end_shell(self) -> None:
        os.killpg(self.shell.pid, signal.SIGKILL)
        self.shell.communicate()

    def type(self, lines: str) -> tuple[int, str]:
        output, code = self.directory / "output", self.directory / "code"
        output.unlink(missing_ok=True)
        code.write_text("")
        print(f"{{ {lines}\n}} </dev/null >{output} 2>&1; echo $? >{code}", file=self.shell.stdin)
        return int(eventually(code.read_text, f"the end of: {lines}")), output.read_text()

    def step(self, code: int = 0) -> None:
        lines, shown = (re.sub(r"700([123])", lambda port: str(self.ports[int(port[1]) - 1]), part) for part in self.steps.pop(0))
        ended, output = self.type(lines)
        self.assertEqual(ended, code, lines + output)
        for line in shown.splitlines():
            self.assertIn(" ".join(line.removesuffix("...").split()), " ".join(output.split()), lines)

    def test_each_step_prints_what_the_page_shows(self) -> None:
        """A reader needs a moment between two steps. The test waits for what happens in it."""
        self.step()
        eventually(lambda: all(map(listens, self.ports)), "the nodes have started")
        self.step()
        self.step()
        eventually(lambda: "holder: sleep" in self.type("redlock inspect report")[1], "the job has the lock")
        self.step(75)
        self.step()
        eventually(lambda: not listens(self.ports[2]), "the node is dead")
        self.step()
        self.step()
        eventually(lambda: "settling" in self.type("redlock status")[1], "the job's client has noticed the restart")
        self.step()
        self.step()
        self.step()
        eventually(lambda: not any(map(listens, self.ports)), "the nodes have ended")
        self.assertEqual(self.steps, [])


class Using(ProgramTest):
    COMMANDS = "report.sh job.sh scheduler migrate.sh prepare.sh deploy.sh move-goods.sh".split()
    COMMANDS += ["export-prices", "import-prices", "import-feed"]

    def write_programs(self, *names: str) -> None:
        for name in names:
            script = f'redlock inspect --held "${{REDLOCK_NAME:-deploy}}" >/dev/null && echo {name}'
            manual.stand_in(Path(self.directory), name, script)

    def test_the_readme_runs_its_programs(self) -> None:
        nodes = Cluster(3)
        self.addCleanup(nodes.close)
        nodes.init()  # FirstLock waits for a whole quarantine
        self.write_programs("report.sh", "move.sh")
        command = ["sh", "-c", manual.strict(manual.with_nodes(manual.IN_A_SHELL.block().code, nodes.urls()).splitlines())]
        env = environment(PATH=PATH)
        done = subprocess.run(command, cwd=self.directory, env=env, capture_output=True, text=True, timeout=LIMIT)
        self.assertEqual(self.expect(done, 0).stdout.splitlines()[-2:], ["report.sh", "move.sh"])

    def as_cron_does(self, crontab: str) -> tuple[list[str], dict[str, str]]:
        """Returns the job and its whole environment, as in crontab(5). The build stands in for the installed CLI."""
        crontab = manual.with_nodes(crontab, self.cluster.urls()).replace("/usr/local/bin", str(Path(PROGRAM).parent))
        *settings, job = crontab.splitlines()
        self.assertNotIn("%", job, "cron reads it as the end of the command")
        env = {"PATH": "/usr/bin:/bin", "HOME": self.directory, "SHELL": "/bin/sh", "LOGNAME": "job"}
        return ["/bin/sh", "-c", job.split(maxsplit=5)[5]], env | dict(line.split("=", 1) for line in settings)

    def test_each_command_runs_its_program_under_a_lock(self) -> None:
        self.write_programs(*self.COMMANDS)
        output = ""
        for block in manual.RUN.blocks():
            if block.language == "cron":
                command, env = self.as_cron_does(block.code)
            else:
                manual.stand_in(Path(self.directory), "script", "set -eu\n" + block.code)
                command, env = ["sh", "script"], self.env(PATH=f"{self.directory}:{PATH}")
            done = subprocess.run(command, cwd=self.directory, env=env, capture_output=True, text=True, timeout=LIMIT)
            output += self.expect(done, 0).stdout
            self.assertEqual(done.stderr, "", "cron would send mail")
        self.assertEqual([line for line in output.splitlines() if line in self.COMMANDS], self.COMMANDS)

    def acquire_recipe(self, options: str, **steps: str) -> int:
        for step in ("prepare", "deploy"):
            manual.stand_in(Path(self.directory), f"{step}.sh", steps.get(step, "true"))
        command = ["sh", options, manual.ACQUIRE.block().code]
        done = subprocess.run(command, cwd=self.directory, env=self.env(PATH=PATH), capture_output=True, timeout=LIMIT)
        self.assert_free("deploy")
        return done.returncode

    def test_the_acquire_recipe_fails_if_a_step_fails_or_outlasts_the_lock(self) -> None:
        expire = "; ".join(f"redis-cli -p {node.port} PEXPIRE lock:deploy 1" for node in self.cluster.nodes) + "; sleep 0.1"
        for options in ("-c", "-ec"):
            self.assertEqual(self.acquire_recipe(options), 0)
            for step in ("prepare", "deploy"):
                with self.subTest(options=options, step=step):
                    self.assertEqual(self.acquire_recipe(options, **{step: "exit 3"}), 3)
                    self.assertNotEqual(self.acquire_recipe(options, **{step: expire}), 0)

    def test_the_acquire_recipe_keeps_its_lock_while_an_interrupted_step_runs(self) -> None:
        for shell, name, target in itertools.product(("sh", "bash"), ("TERM", "USR1"), ("$script", "$$", "0")):
            with self.subTest(shell=shell, signal=name, target=target):
                work = f"trap '' {name}; kill -{name} {target}; sleep 0.5"
                manual.stand_in(Path(self.directory), "prepare.sh", f"script=$PPID; ({work}); true")
                command, env = [shell, "-c", manual.ACQUIRE.block().code], self.env(PATH=PATH)
                done = subprocess.run(
                    command, cwd=self.directory, env=env, stdout=subprocess.PIPE, timeout=LIMIT, start_new_session=True
                )
                self.assertNotEqual(done.returncode, 0)
                self.assertIsNotNone(self.cluster.holder("deploy"))
                self.expect(self.redlock("break", "--now", "--yes", "deploy"), 0)

    def test_the_cron_job_of_kubernetes_reports_success_only_for_work_that_is_done(self) -> None:
        words = re.findall(r"command: \[(.*)\]", manual.text("deploy/helm/examples/cronjob.yaml"))[0].replace('"', "").split(", ")

        def pod(script: str) -> "subprocess.Popen[str]":
            manual.stand_in(Path(self.directory), "report", script)
            return self.start(*words[1:], cwd=self.directory)

        self.assertEqual(pod("exit 1").wait(LIMIT), 1)
        evicted = pod("echo on; exec sleep 600")
        self.assertEqual(evicted.stdout and evicted.stdout.readline(), "on\n")
        self.assertEqual(pod("echo done").wait(LIMIT), 75)
        evicted.terminate()
        self.assertEqual(evicted.wait(LIMIT), 143)
        self.assertEqual(pod("echo done").communicate(timeout=LIMIT)[0], "done\n")

    def test_a_script_that_restarts_itself_takes_no_inherited_lock_for_its_own(self) -> None:
        (block,) = (block for block in manual.RUN.blocks() if '"$0"' in block.code)
        manual.stand_in(Path(self.directory), "script", block.code.replace("./migrate.sh", 'echo "body:$#:$*"'))

        def shell(line: str) -> str:
            command, env = ["sh", "-c", line], self.env(PATH=PATH)
            return subprocess.run(command, cwd=self.directory, env=env, capture_output=True, text=True, timeout=LIMIT).stdout

        self.assertEqual(shell("./script 'a b' c"), "body:2:a b c\n")
        self.assertEqual(shell("redlock run --shared deploy -- ./script; echo $?"), "64\n")
        # A daemon keeps the variables of the run that started it.
        inherited = shell("redlock run deploy -- env | grep -E '^REDLOCK_(NAME|TOKEN)='").split()
        self.assertEqual(len(inherited), 2)
        self.assertEqual(shell(f"redlock run deploy -- env {' '.join(inherited)} timeout 1 ./script; echo $?"), "124\n")


class Quotes(unittest.TestCase):
    def test_the_readme_installs_as_the_tutorial_does(self) -> None:
        self.assertEqual(manual.README_INSTALLATION.lines(), manual.FIRST_INSTALLATION.lines())

    def test_the_page_on_event_loops_quotes_the_examples(self) -> None:
        names = ("asio_service.cpp", "own_loop.cpp", "coroutine.cpp")
        sources = "".join((ROOT / "examples" / name).read_text(encoding="utf-8") for name in names)
        blocks = [block for block in manual.blocks("docs/use/async.md") if block.language == "cpp"]
        quotes = [line.strip() for block in blocks for line in block.code.splitlines()]
        self.assertTrue(quotes)
        self.assertEqual([line for line in quotes if line not in sources], [])


if __name__ == "__main__":
    main()
