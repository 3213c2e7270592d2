"""What `cmake -B build` builds and registers without a preset, as developers and packagers call it."""

import json
import os
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any

from shared import manual

OPTIONAL_MODULES = ("glib-2.0", "cpp-httplib", "libmariadb")
NO_GOOGLETEST = "-DCMAKE_DISABLE_FIND_PACKAGE_GTest=ON"


class PlainCMake(unittest.TestCase):
    def setUp(self) -> None:
        self.place = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="redlock-cmake-")))
        self.env = {**os.environ, "CMAKE_GENERATOR": "Ninja"}

    def call(self, *command: str, code: int = 0) -> str:
        done = subprocess.run(command, cwd=self.place, env=self.env, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stderr if code else done.stdout

    def configure(self, *options: str, code: int = 0) -> str:
        return self.call(*manual.PLAIN_CMAKE.lines()[0].split(), f"-S{manual.ROOT}", *options, code=code)

    def entries(self, *options: str) -> dict[str, Any]:
        listed = self.call(*manual.PLAIN_CMAKE.lines()[2].split(), "--show-only=json-v1", *options)
        return {test["name"]: test for test in json.loads(listed)["tests"]}

    def hide_optional_libraries(self) -> None:
        for directory in self.call("pkg-config", "--variable", "pc_path", "pkg-config").strip().split(":"):
            for file in Path(directory).glob("*.pc"):
                if file.stem not in OPTIONAL_MODULES and not (self.place / file.name).exists():
                    (self.place / file.name).symlink_to(file)
        self.env |= {"PKG_CONFIG_LIBDIR": str(self.place), "PKG_CONFIG_PATH": ""}

    def test_it_builds_exactly_the_tests_that_it_registers_and_needs_no_optional_library(self) -> None:
        self.hide_optional_libraries()
        self.configure("-DREDLOCK_ASIO_INCLUDE=OFF")
        names = set(self.entries())
        self.assertLess({"core_test", "redis_test", "run_run", "agent_node_faults", "sim_few_seeds", "chaos_short_run"}, names)
        self.assertEqual(self.entries("-LE", "^(quick|basic)$"), {})
        commands = self.call(*manual.PLAIN_CMAKE.lines()[1].split(), "--", "-t", "commands", "all")
        built = {Path(word).name for word in commands.split() if word.startswith("tests/") and word.endswith("_test")}
        self.assertEqual(built, {name for name in names if name.endswith("_test")})

        said = self.configure("-DREDLOCK_ALL_TESTS=ON")
        self.assertEqual([name for name in ("glib", "cpp-httplib", "asio") if name not in said], [])
        self.assertIn("endurance_holders", self.entries())

    def test_build_testing_turns_the_tests_off_and_on(self) -> None:
        for setting in ("ON", "OFF"):
            self.configure(f"-DBUILD_TESTING={setting}")
            self.assertEqual(bool(self.entries()), setting == "ON")

    def test_googletest_is_optional_unless_the_tests_are_required(self) -> None:
        self.assertIn("libgmock-dev", self.configure(NO_GOOGLETEST))
        self.assertIn("libgmock-dev", self.configure("-DREDLOCK_BUILD_TESTS=ON", code=1))

    def test_each_configuration_runs_its_own_programs(self) -> None:
        self.configure("-GNinja Multi-Config")
        self.call("cmake", "--build", "build", "--config", "Release", "--target", "uses_a_clock")
        test = ["ctest", "--test-dir", "build", "--no-tests=error", "-R", "purity_check_notices"]
        self.call(*test, "-C", "release")
        self.call(*test, "-C", "Debug", code=8)

    def test_an_old_compiler_is_named(self) -> None:
        (self.place / "old.cmake").write_text("set(CMAKE_CXX_COMPILER_VERSION 11.4.0)\n", encoding="utf-8")
        self.assertRegex(self.configure(f"-DCMAKE_PROJECT_INCLUDE={self.place}/old.cmake", code=1), r"11\.4\.0.*g\+\+ 12")


if __name__ == "__main__":
    unittest.main()
