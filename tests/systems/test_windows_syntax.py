"""Notices within a minute that a change breaks the Windows build, without its libraries: Debian's headers serve both systems.

It leaves out the layers that only compute. `scripts/test windows` builds and runs everything.
"""

import hashlib
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from shared.lua_embedding import DIRECTORIES, embed_command

ROOT = Path(__file__).resolve().parents[2]
SYSTEMS = [ROOT / f"src/lock/os/systems/{name}.cpp" for name in ("windows", "generic")]
DEFINITIONS = ["-D_WIN32_WINNT=0x0A00", "-DNOMINMAX", "-DWIN32_LEAN_AND_MEAN", "-DNOGDI"]
WARNINGS = ["-Wall", "-Wextra", "-Wpedantic", "-Werror", "-Wno-subobject-linkage"]
# MSVC's limits in bytes: for one string literal (error C2026), and for adjacent ones together (C1091).
MAX_LITERAL = 16_380
MAX_CONCATENATED = 65_535
TOKEN = re.compile(
    rb"""(?P<comment>//[^\n]*|/\*.*?\*/)
       | (?:u8|[uUL])?(?P<literal>R"(?P<delimiter>[^(\s]*)\(.*?\)(?P=delimiter)"|"(?:\\.|[^"\\\n])*")
       | '(?:\\.|[^'\\\n])+' | \d[\w']* | \w+ | \S""",
    re.DOTALL | re.VERBOSE,
)


def fits_msvc(source: bytes) -> bool:
    """Measures literals as they are spelled, which overestimates them slightly."""
    if len(source) <= MAX_LITERAL:
        return True
    total = 0
    for token in TOKEN.finditer(source):
        size = len(token["literal"] or b"")
        total = total + size if size or token["comment"] else 0
        if size > MAX_LITERAL or total > MAX_CONCATENATED:
            return False
    return True


class WindowsSyntax(unittest.TestCase):
    def assert_compiles(self, source: str, *options: str) -> None:
        with tempfile.TemporaryDirectory() as headers:
            for name in ("uv", "uv.h", "hiredis", "tl", "openssl"):
                Path(headers, name).symlink_to(f"/usr/include/{name}")
            own = subprocess.check_output(["g++", "-print-multiarch"], text=True).strip()
            Path(headers, "own").mkdir()
            Path(headers, "own/openssl").symlink_to(f"/usr/include/{own}/openssl")
            folders = [f"-I{ROOT}/include", f"-I{ROOT}/src", "-isystem", headers, "-isystem", f"{headers}/own"]
            command = ["x86_64-w64-mingw32-g++-posix", "-std=c++20", "-fsyntax-only", *WARNINGS, *folders, *options, "-xc++", "-"]
            done = subprocess.run(command, input=source, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr[-4000:])

    def test_the_layers_that_use_the_system(self) -> None:
        for layer in ("os", "config", "net", "api", "c"):
            files = [file for file in (ROOT / "src/lock" / layer).rglob("*.cpp") if file.parent.name != "systems"]
            with self.subTest(layer):
                self.assertTrue(files)
                files += SYSTEMS if layer == "os" else []
                self.assert_compiles("".join(f'#include "{file}"\n' for file in sorted(files)), *DEFINITIONS)

    def test_the_public_headers_after_windows_h(self) -> None:
        names = {file.name for file in (ROOT / "include/redlock").glob("*.h")} - {"asio.h", "asio_operation.h", "prometheus.h"}
        headers = ["winsock2.h", "windows.h", *(f"redlock/{name}" for name in sorted(names))]
        self.assert_compiles("".join(f"#include <{header}>\n" for header in headers))


class LiteralLimits(unittest.TestCase):
    """MinGW has no such limits, so compiling does not check them."""

    def setUp(self) -> None:
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def embed(self, root: Path, scripts: str) -> bytes:
        output = self.directory / "scripts.inc"
        subprocess.run(embed_command(root, scripts, OUTPUT=output), cwd=ROOT, check=True)
        return output.read_bytes()

    def test_both_limits_are_detected(self) -> None:
        piece = b'"' + b"x" * 16_000 + b'" // comment\n'
        self.assertTrue(fits_msvc(piece * 4 + b"," + piece))
        self.assertFalse(fits_msvc(piece * 5))
        self.assertFalse(fits_msvc(b'R"lua(' + piece * 2 + b')lua"'))

    def test_the_sources_fit(self) -> None:
        files = [file for top in ("include", "src", "tests") for file in (ROOT / top).rglob("*") if file.suffix in (".h", ".cpp")]
        self.assertTrue(files)
        self.assertEqual([file for file in files if not fits_msvc(file.read_bytes())], [])

    def test_the_embedded_scripts_fit(self) -> None:
        self.assertEqual([scripts for scripts in DIRECTORIES if not fits_msvc(self.embed(ROOT, scripts))], [])

    def test_a_script_beyond_both_limits_keeps_its_text_and_hash(self) -> None:
        text = "call('\\0a', \"ä;@code@\", keys[1])\n".encode() * 2500
        scripts = self.directory / "src/lock/redis/scripts"
        (scripts / "parts").mkdir(parents=True)
        for variant in ("on_server", "in_slot"):
            (scripts / f"parts/{variant}.lua").touch()
        (scripts / "long.lua").write_bytes(text)
        source = self.embed(self.directory, "lock/redis/scripts")
        self.assertTrue(fits_msvc(source))
        source += b"""#include <iostream>
            using redlock::redis::kLongScript;
            int main() { std::cout << kLongScript.sha1() << kLongScript.text(); }"""
        program = str(self.directory / "print")
        subprocess.run(["g++", "-std=c++20", *WARNINGS, f"-I{ROOT}/src", "-o", program, "-xc++", "-"], input=source, check=True)
        self.assertEqual(subprocess.check_output([program]), hashlib.sha1(text).hexdigest().encode() + text)


if __name__ == "__main__":
    unittest.main()
