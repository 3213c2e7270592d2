"""scripts/install refuses bad arguments before it installs or builds anything. package/test_pages.py runs the rest."""

import os
import subprocess
import tempfile
import unittest
from pathlib import Path

from shared import manual

INSTALL = Path(__file__).resolve().parents[2] / "scripts/install"


class Arguments(unittest.TestCase):
    def setUp(self) -> None:
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="redlock-install-")))
        manual.stand_in(self.home / "bin", "cmake", 'printf "%s\\n" "$@"; exit 1')
        self.env = {**os.environ, "HOME": str(self.home), "PATH": manual.without_installing(self.home / "bin")}

    def install(self, *arguments: str) -> "subprocess.CompletedProcess[str]":
        return subprocess.run([INSTALL, *arguments], cwd=self.home, env=self.env, capture_output=True, text=True, check=False)

    def test_a_mistake_is_one_line_before_any_work(self) -> None:
        (self.home / "dangling").symlink_to("nowhere")
        for arguments, code, fact in (
            (["--prefix"], 64, "--prefix"),
            (["--prefix", "-DREDLOCK_AGENT=OFF"], 64, "-DREDLOCK_AGENT=OFF"),
            (["-D", "CMAKE_INSTALL_PREFIX=/opt"], 64, "--prefix"),
            (["--quick"], 64, "--quick"),
            (["--prefix", "bin/cmake/below"], 1, "bin/cmake"),
            (["--prefix", "dangling"], 1, "dangling"),
        ):
            with self.subTest(arguments=arguments):
                done = self.install(*arguments)
                self.assertEqual((done.returncode, done.stdout, len(done.stderr.splitlines())), (code, "", 1), done.stderr)
                self.assertIn(fact, done.stderr)

    def test_cmake_gets_an_absolute_prefix(self) -> None:
        for given, below_home in (("~", ""), ("~/my programs", "my programs"), ("relative", "relative")):
            with self.subTest(given):
                self.assertIn(f"-DCMAKE_INSTALL_PREFIX={self.home / below_home}\n", self.install(f"--prefix={given}").stderr)

    def test_an_old_toolchain_is_one_line_before_any_package(self) -> None:
        manual.stand_in(self.home / "bin", "dpkg-query", "echo asked for packages >&2; exit 1")
        manual.stand_in(self.home / "bin", "apt-get", "exit 1")
        manual.stand_in(self.home / "bin", "sudo", "exit 1")
        self.env["CXX"] = "compiler"
        for cmake, macros, facts in (
            ("3.22.1", "__clang_major__ 11", ["3.22.1", "g++ 11", "3.25", "g++ 12"]),
            ("3.9.0", "14 4", ["3.9.0", "3.25"]),
            ("4.0.0", "13 4", ["clang 13", "clang 14"]),
        ):
            with self.subTest(cmake=cmake):
                manual.stand_in(self.home / "bin", "cmake", f"echo cmake version {cmake}")
                manual.stand_in(self.home / "bin", "compiler", f"echo {macros}")
                done = self.install("--prefix=~")
                self.assertEqual((done.returncode, len(done.stderr.splitlines())), (1, 1), done.stderr)
                self.assertEqual([fact for fact in facts if fact not in done.stderr], [])


if __name__ == "__main__":
    unittest.main()
