"""The sources with other standard libraries than Debian's usual ones.

usage: test_portable.py SOURCE-DIRECTORY

Debian has no C++ library for musl. So with musl's headers the sources are compiled, but not linked."""

import concurrent.futures
import functools
import json
import os
import shlex
import subprocess
import sys
import sysconfig
import tempfile
import unittest
from pathlib import Path

SOURCE = Path(sys.argv.pop()).resolve()
COMPILER = "clang++-19"
LIBCXX = "-stdlib=libc++ -fexperimental-library"  # before version 20, std::stop_token needs the second flag
PROGRAM = """#include <redlock/redlock.h>
int main(int, char** argv) {
  auto locks = redlock::LockManager::create({.nodes = {argv[1]}, .max_ttl = std::chrono::seconds(2)}).value();
  auto lease = locks.acquire_all({"a", "b"}, {.ttl = std::chrono::seconds(2), .fencing = true});
  const auto second = locks.try_acquire("a", {.ttl = std::chrono::seconds(2)});
  return lease && !second && lease->extend() ? 0 : 1;
}
"""


class Portable(unittest.TestCase):
    def setUp(self) -> None:
        # Within the source tree, ccache uses relative paths, so a later run finds the results.
        (SOURCE / "build").mkdir(exist_ok=True)
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="portable-", dir=SOURCE / "build")))

    def call(self, *argv: str | Path) -> None:
        done = subprocess.run(argv, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout[-4000:])

    def configure(self, source: Path, *options: str) -> None:
        flags = [f"-DCMAKE_CXX_COMPILER={COMPILER}", f"-DCMAKE_CXX_FLAGS={LIBCXX}", *options]
        self.call("cmake", "-S", source, "-B", self.directory / "build", "-G", "Ninja", "-DCMAKE_BUILD_TYPE=None", *flags)

    def test_a_program_with_libcxx_gets_a_lock(self) -> None:
        (self.directory / "main.cpp").write_text(PROGRAM)
        (self.directory / "CMakeLists.txt").write_text(
            f"cmake_minimum_required(VERSION 3.25)\nproject(user CXX)\nadd_subdirectory({SOURCE} redlock)\n"
            "add_executable(user main.cpp)\ntarget_link_libraries(user redlock::redlock redlock::sqlite)\n"
        )
        self.configure(self.directory, "-DREDLOCK_SQLITE=ON")
        self.call("cmake", "--build", self.directory / "build", "--target", "user", "-j", str(os.cpu_count()))
        self.call(self.directory / "build/user", f"sqlite:{self.directory}/locks.db")

    def test_all_sources_compile_with_musl_and_libcxx(self) -> None:
        off = [f"-DREDLOCK_BUILD_{part}=OFF" for part in ("TESTS", "BENCH", "EXAMPLES", "CHAOS")]
        self.configure(SOURCE, "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON", "-DREDLOCK_AGENT=ON", *off)
        machine = sysconfig.get_config_var("MULTIARCH")
        musl = ["-nostdlibinc", "-D_LIBCPP_HAS_MUSL_LIBC", "-isystem", "/usr/lib/llvm-19/include/c++/v1"]
        musl += ["-isystem", f"/usr/include/{machine.replace('gnu', 'musl')}"]
        # The other libraries. A header of glibc from there would not compile alongside those of musl.
        musl += ["-idirafter", "/usr/include", "-idirafter", f"/usr/include/{machine}"]
        units = json.loads((self.directory / "build/compile_commands.json").read_text())
        self.assertTrue(any("redlock_cli" in unit["command"] for unit in units))
        cache = os.environ.get("CMAKE_CXX_COMPILER_LAUNCHER", "env")
        commands = [[cache, *shlex.split(unit["command"]), *musl, "-fsyntax-only"] for unit in units]
        compile_unit = functools.partial(subprocess.run, cwd=self.directory / "build", capture_output=True, text=True)
        with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
            results = pool.map(compile_unit, commands)
        errors = [result.stderr[-3000:] for result in results if result.returncode != 0]
        self.assertFalse(errors, "\n".join(errors))

    def test_lua_is_found_under_other_names(self) -> None:
        listed = subprocess.check_output(["pkg-config", "--variable=pc_path", "pkg-config"], text=True).strip()
        files = {file.name: file for directory in listed.split(":") for file in Path(directory).glob("*.pc")}
        for name in ("lua-5.1", "lua51", "lua"):
            with self.subTest(name):
                known = self.directory / name
                known.mkdir()
                for other in files.values():
                    if "lua" not in other.name:
                        (known / other.name).symlink_to(other)
                (known / f"{name}.pc").write_text(files["lua5.1.pc"].read_text())
                argv = ["cmake", "-S", SOURCE, "-B", known / "build", "-DREDLOCK_AGENT=ON", "-DREDLOCK_BUILD_TESTS=OFF"]
                self.call("env", f"PKG_CONFIG_LIBDIR={known}", *argv)


if __name__ == "__main__":
    unittest.main()
