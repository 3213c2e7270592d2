"""The public headers compile without exceptions and RTTI. Those for Asio are exempt, because it needs exceptions."""

import subprocess
import unittest
from pathlib import Path

INCLUDE = Path(__file__).resolve().parents[3] / "include"
FLAGS = "-std=c++20 -fno-exceptions -fno-rtti -Wall -Wextra -Wpedantic -Werror -fsyntax-only -xc++"


class Headers(unittest.TestCase):
    def test_without_exceptions_and_rtti(self) -> None:
        names = sorted(header.name for header in INCLUDE.glob("redlock/*.h") if not header.name.startswith("asio"))
        self.assertIn("redlock.h", names)
        source = "".join(f"#include <redlock/{name}>\n" for name in names)
        for compiler in ("g++", "clang++"):
            with self.subTest(compiler):
                done = subprocess.run(
                    [compiler, *FLAGS.split(), f"-I{INCLUDE}", "-"], input=source, capture_output=True, text=True
                )
                self.assertEqual(done.returncode, 0, done.stderr[:4000])


if __name__ == "__main__":
    unittest.main()
