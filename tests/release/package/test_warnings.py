"""The builds that users run print no warning.

The preset dev covers RelWithDebInfo, the preset asan clang++ with assertions, and `scripts/test files` the release
artifacts. The builds stay in build/warnings, so that a later run compiles only what has changed.
"""

import os
import subprocess
import unittest
from pathlib import Path
from unittest import mock

from shared import conda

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

    def test_the_newest_toolchain(self) -> None:
        compiler, cmake = (conda.prefix_of(package, with_dependencies=True) for package in ("gxx_linux-64=16", "cmake=4"))
        expected = conda.prefix_of("cpp-expected=1.3")
        # The compiler has a C library of its own, and does not look into Debian's folders. So this build uses Debian's.
        multiarch = subprocess.check_output(["g++", "-print-multiarch"], text=True).strip()
        flags = f"--sysroot=/ -idirafter /usr/include/{multiarch} -B/usr/lib/{multiarch} -Wl,-rpath-link,/usr/lib/{multiarch}"
        with mock.patch.dict(os.environ, PATH=f"{cmake}/bin:{os.environ['PATH']}"):
            self.assert_none(
                "newest",
                f"-DCMAKE_CXX_COMPILER={compiler}/bin/x86_64-conda-linux-gnu-g++",
                f"-DCMAKE_CXX_FLAGS={flags}",
                f"-DCMAKE_EXE_LINKER_FLAGS=-Wl,-rpath,{compiler}/lib",
                f"-Dtl-expected_DIR={expected}/share/cmake/tl-expected",
            )


if __name__ == "__main__":
    unittest.main()
