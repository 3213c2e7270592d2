"""Runs scripts/demo, the first command of the README, in a copy of the source.

CMake configures the demo's build, and Ninja checks its targets. The programs come from the build that runs this test.
"""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from shared import manual
from shared.ports import free_port, reserve

ROOT = Path(__file__).resolve().parents[3]
BUILD = Path(os.environ["REDLOCK_BUILD"])
LIMIT = 300  # seconds
# The demo calls `ninja -C DIRECTORY -j N TARGET...`. Other calls are those of CMake.
NINJA = 'if [ "$3" = -j ]; then cd "$2" && shift 4 && exec {ninja} -t query "$@" >/dev/null; fi; exec {ninja} "$@"'


def five_ports() -> int:
    """Returns the first of five free ports in a row."""
    while True:
        first = free_port()
        if all(reserve(first + step) for step in range(1, 5)):
            return first


class Demo(unittest.TestCase):
    def test_it_sells_too_much_only_without_the_lock(self) -> None:
        work = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="redlock-demo-")))
        source, temporary = work / "source", work / "tmp"
        temporary.mkdir()
        shutil.copytree(ROOT, source, ignore=shutil.ignore_patterns("build", ".git"))
        before, after = manual.text("scripts/nodes").split("first_port=7001")
        (source / "scripts/nodes").write_text(f"{before}first_port={five_ports()}{after}", encoding="utf-8")
        for program in ("examples/sell", "src/cli/redlock"):
            (source / "build/basic" / program).parent.mkdir(parents=True)
            (source / "build/basic" / program).symlink_to(BUILD / program)
        manual.stand_in(work / "bin", "ninja", NINJA.format(ninja=shutil.which("ninja")))
        env = {"PATH": manual.without_installing(work / "bin"), "TMPDIR": str(temporary)}

        (command,) = (line.split("  ")[0].split() for line in manual.DEMO.lines() if line.startswith(manual.DEMO.marker))
        # After SIGTERM the demo stops its nodes.
        done = subprocess.run(["timeout", str(LIMIT), *command], cwd=source, env=env, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("Under the lock: exactly 100 sold", done.stdout)
        self.assertIn("items oversold", done.stdout)
        self.assertEqual(list(temporary.iterdir()), [])

    def test_it_and_the_tests_compile_the_product_as_the_installation_does(self) -> None:
        build = self.enterContext(tempfile.TemporaryDirectory(prefix="redlock-demo-"))
        commands = []
        for preset in ("install", "demo", "basic"):
            subprocess.run(["cmake", "-S", ROOT, "--preset", preset, "-B", build], check=True, capture_output=True)
            commands.append(subprocess.check_output(["ninja", "-C", build, "-t", "commands", "redlock_program"], text=True))
        self.assertEqual(len(set(commands)), 1)


if __name__ == "__main__":
    unittest.main()
