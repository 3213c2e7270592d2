"""Runs every example of --help and of the man page, with this test's nodes and addresses in place of the printed ones."""

import json
import re
import shutil
import subprocess
from pathlib import Path

from server_features import Feature, skip_without
from support import LIMIT, PROGRAM, Node, OwnNodesTest, eventually, free_port, main

from shared import manual
from shared.redis_cluster import Cluster

# A part of each example, and the test that runs it.
EXAMPLES = {
    "make report": "programs_run_under_their_lock",
    "--at-least 30s --conflict-exit-code 0 NAME": "programs_run_under_their_lock",
    "--locked": "programs_run_under_their_lock",
    "redlock acquire": "acquire_fails_with_its_step_and_frees_the_lock",
    "redlock inspect": "locks_are_found_and_broken",
    "redlock list": "locks_are_found_and_broken",
    "redlock break": "locks_are_found_and_broken",
    "redlock leader": "the_leader_is_found",
    "redlock agent": "the_agent_listens",
    "redlock probe": "a_node_is_probed_and_replaced",
    "redlock replace": "a_node_is_probed_and_replaced",
    " slots": "slots_are_proposed",
    "redlock completion": "completions_load",
}


def printed(*arguments: str) -> str:
    return subprocess.run([PROGRAM, *arguments], capture_output=True, text=True, timeout=LIMIT, check=True).stdout


def all_examples() -> list[str]:
    """In --help, an example is an indented paragraph that calls redlock. The lists of options and states are not."""
    overview = printed("--help")
    texts = [overview, *(printed("help", command) for command in re.findall(r"^  ([a-z]+)  ", overview, re.MULTILINE))]
    blocks = [block for text in texts for block in re.findall(r"(?:^  .*\n)+", text, re.MULTILINE)]
    blocks = [block for block in blocks if not re.match(r" +(-|\S+  )", block)]
    blocks += re.findall(r"^\.Bd -literal[^\n]*\n(.*?)^\.Ed", manual.text("docs/man/redlock.1"), re.MULTILINE | re.DOTALL)
    return sorted({block for block in blocks if re.search(r"(?<![\w/'])redlock [a-z-]", block)})


class HelpExamples(OwnNodesTest):
    count = 3
    examples = all_examples()

    def env(self, **changes: str) -> dict[str, str]:
        path = f"{self.directory}:{Path(PROGRAM).parent}:/usr/bin:/bin"
        return dict(super().env(PATH=path, HOME=self.directory, **changes))

    def mine(self) -> list[str]:
        return [code for code in self.examples if any(part in code and test == self.name for part, test in EXAMPLES.items())]

    def program(self, name: str, script: str) -> None:
        manual.stand_in(Path(self.directory), name, script)

    def shell(self, script: str, code: int = 0, options: str = "-eu", **variables: str) -> str:
        self.assertNotRegex(script, r"10\.0\.0\.|cache1|redis1|/run/", "only this test's servers may be named")
        self.program("script", script)
        done = subprocess.run(
            ["sh", options, "./script"],
            cwd=self.directory,
            env=self.env(**variables),
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=LIMIT,
            check=False,
        )
        return str(self.expect(done, code).stdout)

    def test_each_example_has_one_test(self) -> None:
        for code in self.examples:
            self.assertEqual(len({test for part, test in EXAMPLES.items() if part in code}), 1, code)
        for part, test in EXAMPLES.items():
            self.assertTrue(any(part in code for code in self.examples) and hasattr(self, f"test_{test}"), part)

    def test_programs_run_under_their_lock(self) -> None:
        for name in ("make", "CMD"):
            self.program(name, 'redlock inspect --held "$REDLOCK_NAME" && echo locked')
        for code in self.mine():
            with self.subTest(code=code):
                script = manual.with_nodes(code, self.cluster.urls()) if "REDLOCK_NODES" in code else code
                if "* * *" in code:  # as in crontab(5)
                    *settings, job = script.replace("/usr/local/bin", self.env()["PATH"]).splitlines()
                    script = "".join("export {}='{}'\n".format(*line.split("=", 1)) for line in settings)
                    script += job.split(maxsplit=5)[5]
                self.assertEqual(self.shell(script + ("CMD" if "--locked" in code else "")), "locked\n")
                self.redlock("break", "--now", "--yes", "--match", "*")  # --at-least keeps the lock

    def test_acquire_fails_with_its_step_and_frees_the_lock(self) -> None:
        (code,) = self.mine()
        steps = {"redlock inspect --held deploy": 0, "exit 3": 3, "redlock break --now --yes deploy": 76}
        for options in ("-u", "-eu"):
            for step, exit_code in steps.items():
                with self.subTest(options=options, step=step):
                    self.program("deploy", step)
                    self.shell(code, exit_code, options)
                    self.assert_free("deploy")

    def test_locks_are_found_and_broken(self) -> None:
        for code in self.mine():
            with self.subTest(code=code):
                self.redlock("break", "--now", "--yes", "--match", "*")
                for name in ("task_1", "deploy"):
                    self.take(name, "3s")
                said = self.shell(code)
                if "list" not in code:
                    self.assert_mentions(said, "task_1" if "task_" in code else "deploy")

    def test_the_leader_is_found(self) -> None:
        (code,) = self.mine()
        campaign, query = code.splitlines()
        self.program("CMD", "exec sleep 600")
        self.start(*campaign.split()[1:])
        eventually(lambda: self.shell(query).strip() == re.findall(r"--value (\S+)", campaign)[0], "the value is published")

    def test_the_agent_listens(self) -> None:
        (code,) = self.mine()
        port = free_port()
        agent = self.start(*code.replace("/run/redlock", self.directory).replace(":6380", f":{port}").split()[1:])
        for address in (f"-s {self.path('agent.sock')}", f"-p {port}"):
            eventually(lambda: agent.poll() or "PONG" in self.shell(f"redis-cli {address} PING || true"), "the agent answers")
        if agent.poll() == 64 and "built without" in agent.stderr.read():
            self.skipTest("this build has no agent")
        self.assertIsNone(agent.poll())

    def test_a_node_is_probed_and_replaced(self) -> None:
        self.program("ssh", "true")
        for node in self.cluster.nodes:
            node.command("FLUSHALL")
        self.shell("redlock init --force --yes", REDLOCK_MAX_TTL="1s")
        old, new = self.cluster.nodes[0], Node(self.directory)
        self.addCleanup(new.kill)
        for code in sorted(self.mine(), key=lambda code: "replace" in code):
            script = re.sub(r"redis1|10\.0\.0\.5:6379", f"127.0.0.1:{old.port}", code)
            self.shell(script.replace("10.0.0.6:6379", f"127.0.0.1:{new.port}"), REDLOCK_MAX_TTL="1s")
        self.assertEqual(new.command("EXISTS", "redlock:guard"), 1)

    def test_slots_are_proposed(self) -> None:
        skip_without(Feature.CLUSTER)
        (code,) = self.mine()
        url = self.enterContext(Cluster(1)).url("locks")
        script = code.replace("redis+cluster://cache1,cache2/locks", url)
        self.assert_mentions(self.shell(script), json.loads(self.shell(f"{script.strip()} --json"))["slots"][0]["url"])

    def test_completions_load(self) -> None:
        (code,) = self.mine()
        Path(self.path(".config/fish/completions")).mkdir(parents=True)
        for line in code.splitlines():
            shell = re.findall(r"completion (\w+)", line)[0]
            with self.subTest(shell=shell):
                if not shutil.which(shell):
                    self.skipTest(f"{shell} is not installed")
                self.program("line", ("autoload compinit; compinit -u\n" if shell == "zsh" else "") + line)
                self.shell(f"{shell} ./line")


if __name__ == "__main__":
    main()
