"""On macOS, clang rejects a precompiled header that was built with other language options than its user.

Cross-compiling does not build the tests, so this configures them on Linux with the branches for macOS.
"""

import json
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


class MacosOptions(unittest.TestCase):
    def test_the_tests_accept_their_precompiled_header(self) -> None:
        build = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="redlock-macos-")))
        (build / "macos.cmake").write_text("set(APPLE ON)\nset(CMAKE_SYSTEM_NAME Darwin)\n", encoding="utf-8")
        options = ["-DCMAKE_CXX_COMPILER=clang++-19", "-DCMAKE_CXX_FLAGS=-stdlib=libc++", "-DREDLOCK_BUILD_TESTS=ON"]
        options += [f"-DCMAKE_PROJECT_INCLUDE={build}/macos.cmake", "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON"]
        subprocess.run(["cmake", "-S", ROOT, "-B", build, "-GNinja", *options], check=True)

        commands = [unit["command"] for unit in json.loads((build / "compile_commands.json").read_text(encoding="utf-8"))]
        (header,) = (command for command in commands if "-emit-pch" in command)
        subprocess.run(header, shell=True, cwd=build, check=True)
        users = {command.partition(" -o ")[0] for command in commands if "-include-pch" in command}
        self.assertTrue(users)
        for command in users:
            subprocess.run(f"{command} -fsyntax-only -xc++ /dev/null", shell=True, cwd=build, check=True)


if __name__ == "__main__":
    unittest.main()
