"""Runs the examples of the C interface by the commands of docs/use/c.md, with the shared library of the build."""

import os
import subprocess
import sys
from pathlib import Path

import support
from shared import manual

ROOT = Path(__file__).resolve().parents[3]
LIBRARIES = os.environ["REDLOCK_LIBRARIES"]


class Examples(support.ProgramTest):
    def run_line(self, beginning: str) -> "subprocess.CompletedProcess[str]":
        (line,) = (line for line in manual.C_EXAMPLES.lines() if line.startswith(beginning))
        Path(self.path("examples")).unlink(missing_ok=True)
        Path(self.path("examples")).symlink_to(ROOT / "examples")
        flags = f"-std=c99 -Wall -Wextra -Wpedantic -Werror -I{ROOT}/include -L{LIBRARIES} -lredlock"
        manual.stand_in(Path(self.path("bin")), "pkg-config", f"echo {flags}")
        env = self.env(LD_LIBRARY_PATH=LIBRARIES, PATH=f"{self.path('bin')}:{os.environ['PATH']}")
        return subprocess.run(["bash", "-c", line], cwd=self.directory, env=env, capture_output=True, text=True, check=False)

    def assert_locks(self, beginning: str) -> None:
        worked = self.run_line(beginning)
        self.assertRegex(worked.stdout, r"^(working with token [1-9]\d*, safe for [1-9]\d* ms\n){3}$", worked.stderr)
        self.assertEqual(worked.returncode, 0)
        self.assert_free("report")
        token = self.take("report")
        refused = self.run_line(beginning)
        self.expect(self.redlock("release", "report", token), 0)
        self.assertEqual((refused.returncode, refused.stdout), (1, ""))
        self.assert_mentions(refused.stderr, "held")

    def test_c(self) -> None:
        self.assert_locks("cc")

    def test_a_program_without_a_logger_hears_of_settings_that_can_give_two_holders(self) -> None:
        def stderr(nodes: str) -> str:
            program = f"import runpy, time; runpy.run_path('{ROOT}/examples/c/lock.py'); time.sleep(0.3)"
            env = self.env(LD_LIBRARY_PATH=LIBRARIES)
            return subprocess.run(
                [sys.executable, "-c", program, nodes, "job"], env=env, capture_output=True, text=True, check=True
            ).stderr

        self.assertEqual(stderr(self.cluster.urls()), "")
        self.assert_mentions(stderr(",".join(f"{node.url()}?guard=off" for node in self.cluster.nodes)), "remove guard=off")

    def test_python(self) -> None:
        self.assert_locks("python3")


if __name__ == "__main__":
    support.main()
