"""Builds and runs a program that links redlock::lock, from a source tree without the other products.

usage: test_lock_only.py SOURCE
"""

import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from shared.redis_server import RedisServer, start_all

SOURCE = Path(sys.argv.pop()).resolve()
PROJECT = """cmake_minimum_required(VERSION 3.25)
project(mine LANGUAGES CXX)
add_subdirectory(redlock)
add_executable(mine main.cpp)
target_link_libraries(mine PRIVATE redlock::lock)
"""
MAIN = """#include <redlock/redlock.h>
#include <iostream>
int main(int, char** nodes) {
  redlock::ClientOptions options;
  options.nodes = {nodes[1]};
  options.guard.enabled = false;
  auto locks = redlock::LockManager::create(options);
  if (!locks) return std::cout << locks.error().message(), 2;
  const auto lease = locks->acquire("a");
  const auto second = locks->try_acquire("a");
  return lease && !second && second.error().code == redlock::ErrorCode::contended ? 0 : 1;
}
"""


def run(*command: str | Path) -> "subprocess.CompletedProcess[str]":
    return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)


class LockOnly(unittest.TestCase):
    def test_a_program_locks_without_the_other_products(self) -> None:
        place = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="redlock-lock-only-")))
        for directory in ("cmake", "include", "src/lock"):
            shutil.copytree(SOURCE / directory, place / "redlock" / directory)
        for file in ("CMakeLists.txt", "src/CMakeLists.txt"):
            shutil.copy(SOURCE / file, place / "redlock" / file)
        (place / "CMakeLists.txt").write_text(PROJECT, encoding="utf-8")
        (place / "main.cpp").write_text(MAIN, encoding="utf-8")
        build = str(place / "build")
        for step in (["-S", str(place), "-B", build, "-G", "Ninja"], ["--build", build, "-j", "1"]):
            built = run("cmake", *step)
            self.assertEqual(built.returncode, 0, built.stdout)

        server = RedisServer(place)
        self.addCleanup(server.end)
        start_all([server])
        locked = run(place / "build/mine", server.url())
        self.assertEqual(locked.returncode, 0, locked.stdout)

        refused = run(place / "build/mine", "postgresql://app:s3cret@127.0.0.1:1/shop")
        self.assertEqual(refused.returncode, 2, refused.stdout)
        self.assertIn("redlock::", refused.stdout)
        self.assertNotIn("s3cret", refused.stdout)


if __name__ == "__main__":
    unittest.main()
