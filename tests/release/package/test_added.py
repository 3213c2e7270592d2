"""Uses the source tree inside another project, with the lines from docs/use/install.md.

usage: test_added.py SOURCE
"""

import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

from shared import manual

SOURCE = pathlib.Path(sys.argv.pop()).resolve()
MAIN = """#include <lock/core/base/time.h>
#include <redlock/redlock.h>
int main() { return own_time() + (redlock::parse_duration("1s") ? 0 : 1); }
"""


class Added(unittest.TestCase):
    def setUp(self) -> None:
        place = tempfile.TemporaryDirectory(prefix="redlock-added-")
        self.addCleanup(place.cleanup)
        self.place = pathlib.Path(place.name)

    def cmake(self, *arguments: str, **variables: str) -> "subprocess.CompletedProcess[str]":
        return subprocess.run(["cmake", *arguments], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              text=True, check=False, env={**os.environ, **variables})

    def add_to_a_project(self, *settings: str) -> None:
        lines = manual.FETCH_CONTENT.block().code
        (self.place / "own/lock/core/base").mkdir(parents=True, exist_ok=True)
        # The library has a file lock/core/base/time.h of its own. If main.cpp includes lock/core/base/time.h, it must get this one.
        (self.place / "own/lock/core/base/time.h").write_text("inline int own_time() { return 0; }\n", encoding="utf-8")
        (self.place / "main.cpp").write_text(MAIN, encoding="utf-8")
        (self.place / "CMakeLists.txt").write_text(
            "cmake_minimum_required(VERSION 3.25)\nproject(mine LANGUAGES CXX)\nadd_executable(my_program main.cpp)\n" + lines +
            "target_include_directories(my_program PRIVATE own)\n", encoding="utf-8")
        made = self.cmake("-S", str(self.place), "-B", str(self.place / "build"), "-G", "Ninja", f"-DFETCHCONTENT_SOURCE_DIR_REDLOCK={SOURCE}",
                          *settings)
        self.assertEqual(made.returncode, 0, made.stdout)

    def test_documented_lines_work(self) -> None:
        self.add_to_a_project()
        # Only compile main.cpp, which shows that it finds the right headers. To link the program, this test would have
        # to build the whole library, which takes long.
        built = self.cmake("--build", str(self.place / "build"), "--target", "CMakeFiles/my_program.dir/main.cpp.o")
        self.assertEqual(built.returncode, 0, built.stdout)

    def test_the_project_chooses_the_library(self) -> None:
        for settings, is_shared in ((["-UBUILD_SHARED_LIBS"], False), (["-DBUILD_SHARED_LIBS=ON"], True), (["-DBUILD_SHARED_LIBS=OFF"], False)):
            with self.subTest(settings=settings):
                self.add_to_a_project(*settings)
                linked = subprocess.run(["ninja", "-C", str(self.place / "build"), "-t", "query", "my_program"], stdout=subprocess.PIPE,
                                        text=True, check=True).stdout
                self.assertEqual("libredlock.so" in linked, is_shared, linked)
                self.assertEqual("libredlock_core.a" in linked, not is_shared, linked)

    def test_only_what_the_program_links_is_compiled(self) -> None:
        def compiled(target: str) -> set[str]:
            commands = subprocess.run(["ninja", "-C", str(self.place / "build"), "-t", "commands", target], stdout=subprocess.PIPE,
                                      text=True, check=True).stdout
            return {line for line in commands.splitlines() if " -c " in line}
        for shared in ("OFF", "ON"):
            with self.subTest(shared=shared):
                self.add_to_a_project(f"-DBUILD_SHARED_LIBS={shared}")
                self.assertEqual(compiled("all"), compiled("my_program"))
                self.assertNotRegex("\n".join(compiled("all")), "redlock_(agent|keeper|postgresql|testing)")
        self.add_to_a_project("-DBUILD_SHARED_LIBS=ON", "-DREDLOCK_INSTALL=ON")
        self.assertIn("redlock_testing", "\n".join(compiled("all")), "it is installed")

    def test_missing_packages_are_named(self) -> None:
        made = self.cmake("-S", str(SOURCE), "-B", str(self.place), "-G", "Ninja", PKG_CONFIG_LIBDIR="/nonexistent", PKG_CONFIG_PATH="")
        self.assertNotEqual(made.returncode, 0)
        self.assertIn("apt install libhiredis-dev libuv1-dev", made.stdout)

    def test_without_prometheus_cpp(self) -> None:
        # All that pkg-config finds, but not that library.
        directories = subprocess.run(["pkg-config", "--variable", "pc_path", "pkg-config"], stdout=subprocess.PIPE, text=True, check=True).stdout
        files = self.place / "pkgconfig"
        files.mkdir()
        for directory in reversed(directories.strip().split(":")):
            for file in pathlib.Path(directory).glob("*.pc"):
                if not file.name.startswith("prometheus"):
                    (files / file.name).unlink(missing_ok=True)
                    (files / file.name).symlink_to(file)
        for setting, code, answer in (("AUTO", 0, "prometheus-cpp-dev is not installed, so redlock::prometheus"),
                                      ("ON", 1, "apt install prometheus-cpp-dev"), ("OFF", 0, "Generating done")):
            with self.subTest(setting=setting):
                made = self.cmake("-S", str(SOURCE), "-B", str(self.place / setting), "-G", "Ninja", f"-DREDLOCK_PROMETHEUS={setting}",
                                  PKG_CONFIG_LIBDIR=str(files), PKG_CONFIG_PATH="")
                self.assertEqual(made.returncode, code, made.stdout)
                self.assertIn(answer, made.stdout)


if __name__ == "__main__":
    unittest.main()
