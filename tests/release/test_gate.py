"""The steps that scripts/test plans for the release gate and the nightly run."""

import re
import subprocess
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def dry_run(*arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([ROOT / "scripts/test", "--dry-run", *arguments], capture_output=True, text=True, check=False)


def steps(*arguments: str) -> dict[str, str]:
    done = dry_run(*arguments)
    done.check_returncode()
    return {name: command for _, name, command in (line.split(" ", 2) for line in done.stdout.splitlines())}


class Plan(unittest.TestCase):
    def test_the_gate_has_fixed_seeds_and_steps_of_its_own(self) -> None:
        gate = steps("all")
        self.assertLessEqual(gate.items(), steps("nightly", "all", "--seed", "4711").items())
        self.assertEqual(dry_run("all", "--seed", "4711").returncode, 64)

    def test_the_nightly_run_takes_a_new_seed(self) -> None:
        self.assertNotEqual(steps("sweep"), steps("sweep"))

    def test_one_step_can_be_replayed(self) -> None:
        replay = steps("nightly", "--seed", "4711", "--only", "old-and-new-full")
        self.assertEqual(list(replay), ["build-dev", "build-old", "old-and-new-full"])
        self.assertIn("--seed 4711", replay["old-and-new-full"])
        self.assertEqual(dry_run("main", "--only", "sweep").returncode, 64)

    def test_some_part_runs_each_group_of_tests(self) -> None:
        cmake = (ROOT / "cmake/RedlockTests.cmake").read_text(encoding="utf-8")
        groups = re.findall(r"foreach\(group (.*) computes", cmake)[0].split()
        labels = re.findall(r" -L (\S+)", " ".join(steps("all", "nightly", "spin").values()))
        self.assertEqual(set(groups) - set(re.findall(r"\w+", " ".join(labels))), set())


if __name__ == "__main__":
    unittest.main()
