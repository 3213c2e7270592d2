"""A temporary result releases its lock at once, so a condition that tests one must not compile."""

import subprocess
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROGRAM = """#include <redlock/lock_manager.h>
void work();
void job(redlock::LockManager& manager) {
  if (manager.try_acquire("x")) work();
  if (!manager.acquire_all({"x", "y"})) return;
  if (manager.acquire_shared("x").has_value()) work();
}
"""


class TemporaryResults(unittest.TestCase):
    def test_each_condition_is_refused_with_the_remedy(self) -> None:
        for compiler in ("g++", "clang++"):
            with self.subTest(compiler):
                command = [compiler, "-std=c++20", "-fsyntax-only", "-w", f"-I{ROOT}/include", "-xc++", "-"]
                errors = subprocess.run(command, input=PROGRAM, capture_output=True, text=True, check=False).stderr
                for line in (4, 5, 6):
                    self.assertRegex(errors, rf"<stdin>:{line}:\d+: error: .*deleted function")
                self.assertEqual(errors.count("store the result in a variable"), 3, errors)


if __name__ == "__main__":
    unittest.main()
