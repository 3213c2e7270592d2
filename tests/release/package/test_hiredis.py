"""A redlock that links the shared hiredis works with that major version, and names the mismatch with the other one.

test_applications.py tests the usual build, whose private copy works with every version.
"""

import os
import shlex
import subprocess
import tempfile
import unittest
from pathlib import Path

from shared import conda
from support import Cluster

ROOT = Path(__file__).resolve().parents[3]
BUILD = ROOT / "build/shared-hiredis"
APPLICATION = Path(__file__).parent / "consumer/application.cpp"
LEFT_OUT = ("BUILD_CLI", "AGENT", "PROMETHEUS", "POSTGRESQL", "MARIADB", "SQLITE")
PROJECT = """cmake_minimum_required(VERSION 3.25)
project(mine CXX)
find_package(redlock CONFIG REQUIRED COMPONENTS static async)
add_executable(mine {object})
target_link_libraries(mine redlock::async)
"""


class PrivateCopy(unittest.TestCase):
    def test_the_tools_of_each_compiler_make_one(self) -> None:
        for compiler in ("g++", "clang++"):
            with self.subTest(compiler), tempfile.TemporaryDirectory(prefix="redlock-hiredis-") as build:
                configure = ["cmake", "--preset", "install", "-B", build, f"-DCMAKE_CXX_COMPILER={compiler}"]
                subprocess.run(configure, cwd=ROOT, check=True, capture_output=True)
                listed = subprocess.check_output(
                    ["nm", "--defined-only", "--extern-only", f"{build}/hiredis/reader.o"], text=True
                )
                self.assertRegex(listed, r"^(\w+ T redlock_hiredis_\w+\n){4}$")


class SharedHiredis(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = Cluster(1)
        self.addCleanup(self.cluster.close)
        self.cluster.init()
        self.work = Path(self.cluster.directory)
        self.prefix = self.work / "prefix"
        self.env = {**os.environ, "PKG_CONFIG_PATH": f"{self.prefix}/lib/pkgconfig", "LD_LIBRARY_PATH": f"{self.prefix}/lib"}
        self.object = self.work / "application.o"
        self.call("g++", "-std=c++20", f"-I{ROOT}/include", "-c", APPLICATION, "-o", self.object)

    def call(self, *arguments: str | Path, code: int = 0) -> str:
        done = subprocess.run(arguments, cwd=ROOT, env=self.env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.assertEqual(done.returncode, code, done.stdout[-4000:])
        return done.stdout

    def install(self, *options: str) -> None:
        forget = ["-U*hiredis*", "-UREDLOCK_SHARED_HIREDIS"]
        quick = ["-DCMAKE_BUILD_TYPE=None", *(f"-DREDLOCK_{part}=OFF" for part in LEFT_OUT)]
        self.call("cmake", "--preset", "install", "-B", BUILD, *forget, *quick, "-DREDLOCK_WERROR=ON", *options)
        self.call("cmake", "--build", BUILD, "-j", str(os.cpu_count()))
        self.call("cmake", "--install", BUILD, "--prefix", self.prefix)
        self.assertIn("libhiredis.so", self.call("readelf", "-d", self.prefix / "lib/libredlock.so"))

    def run_with(self, hiredis: str | Path, code: int) -> list[str]:
        """Returns the output of an application that links this hiredis, with the shared and the static redlock."""
        outputs = []
        for library in ("-lredlock", "-l:libredlock.a"):
            flags = self.call("pkg-config", "--libs", "--static", f"--define-variable=redlock_library={library}", "redlock")
            self.call("g++", self.object, "-o", self.work / "application", hiredis, *shlex.split(flags))
            outputs.append(self.call(self.work / "application", "", self.cluster.urls(), code=code))
        return outputs

    def assert_works_only_with(self, same: str | Path, other: str | Path) -> None:
        self.assertEqual(self.run_with(same, 0), ["200\n"] * 2)
        for output in self.run_with(other, 64):
            self.assertRegex(output, r"^(?=.*hiredis 0\.)(?=.*hiredis 1\.).*\n$")

    def hiredis_1(self) -> Path:
        directory = conda.prefix_of("libhiredis=1.3") / "lib"
        self.env["LD_LIBRARY_PATH"] += f":{directory}"
        return directory / "libhiredis.so"

    def test_built_against_0_14(self) -> None:
        self.install("-DREDLOCK_SHARED_HIREDIS=ON")
        (self.work / "CMakeLists.txt").write_text(PROJECT.format(object=self.object), encoding="utf-8")
        self.call("cmake", "-S", self.work, "-B", self.work / "build", "-GNinja", f"-DCMAKE_PREFIX_PATH={self.prefix}")
        self.call("cmake", "--build", self.work / "build")
        self.assertEqual(self.call(self.work / "build/mine", "", self.cluster.urls()), "200\n")
        self.assert_works_only_with("-l:libhiredis.so.0.14", self.hiredis_1())

    def test_built_against_1_without_a_static_library(self) -> None:
        """The system's libhiredis.a is of another version, and must not be taken instead."""
        library = self.hiredis_1()
        self.env["PKG_CONFIG_PATH"] += f":{library.parent}/pkgconfig"
        self.install()
        self.assert_works_only_with(library, "-l:libhiredis.so.0.14")


if __name__ == "__main__":
    unittest.main()
