"""The builds that users run print no warning.

The preset dev covers RelWithDebInfo, the preset asan clang++ with assertions, and `scripts/test files` the release
artifacts. The builds stay in build/warnings, so that a later run compiles only what has changed.
"""

import os
import subprocess
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]


class Warnings(unittest.TestCase):
    def assert_none(self, name: str, *options: str) -> None:
        build = ROOT / "build/warnings" / name
        configure = ["cmake", "--preset", "install", "-B", str(build), "-DREDLOCK_WERROR=ON", *options]
        for command in (configure, ["cmake", "--build", str(build), "-j", str(os.cpu_count())]):
            done = subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
            self.assertEqual(done.returncode, 0, done.stdout[-4000:])
            self.assertNotRegex(done.stdout, "warning:|CMake Warning")

    def test_the_installation_the_demo_and_the_order_service(self) -> None:
        self.assert_none("default", "-DREDLOCK_BUILD_EXAMPLES=ON")

    def test_debug(self) -> None:
        self.assert_none("debug", "-DCMAKE_BUILD_TYPE=Debug")

    def test_optimized_for_size(self) -> None:
        self.assert_none("size", "-DCMAKE_BUILD_TYPE=MinSizeRel")

    def test_clang(self) -> None:
        self.assert_none("clang", "-DCMAKE_CXX_COMPILER=clang++")


if __name__ == "__main__":
    unittest.main()
