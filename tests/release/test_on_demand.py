"""The CLI loads the client library of a database only when a URL asks for it, and says which package is missing.

usage: test_on_demand.py PROGRAM DRIVER...
"""

import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAM, *DRIVERS = sys.argv[1:]
# The library, its Debian package, and a URL that leads to no server.
DATABASES = {
    "postgresql": ("libpq.so.5", "libpq5", "postgresql://user:hush@/shop?host=/nonexistent"),
    "mariadb": ("libmariadb.so.3", "libmariadb3", "mariadb://user:hush@localhost/shop?socket=/nonexistent"),
    "sqlite": ("libsqlite3.so.0", "libsqlite3-0", "sqlite:/nonexistent/locks.db"),
}


class OnDemand(unittest.TestCase):
    def setUp(self) -> None:
        self.libraries = Path(self.enterContext(tempfile.TemporaryDirectory()))  # the loader looks here first
        self.linked = subprocess.check_output(["ldd", PROGRAM], text=True)

    def lock(self, url: str) -> subprocess.CompletedProcess[str]:
        arguments = [PROGRAM, "--nodes", url, "run", "--try", "x", "--", "true"]
        env = {"LD_LIBRARY_PATH": str(self.libraries), "PATH": "/usr/bin:/bin"}
        return subprocess.run(arguments, env=env, capture_output=True, text=True, timeout=60, check=False)

    def assert_one_line(self, url: str, *facts: str) -> None:
        done = self.lock(url)
        self.assertEqual((done.returncode, done.stderr.count("\n")), (64, 1), done.stderr)
        for fact in facts:
            self.assertIn(fact, done.stderr)
        self.assertNotIn("hush", done.stderr)

    def test_the_program_links_none_of_them(self) -> None:
        self.assertIn("libc.so", self.linked)
        self.assertNotRegex(self.linked, "libpq|libmariadb|libsqlite")

    def test_a_library_that_cannot_be_loaded_stops_only_its_own_database(self) -> None:
        for file, _, _ in DATABASES.values():
            (self.libraries / file).touch()
        self.assertEqual(self.lock("unix:///nonexistent").returncode, 69)
        for file, package, url in map(DATABASES.__getitem__, DRIVERS):
            with self.subTest(file):
                self.assert_one_line(url, file, "install", f" {package} ")

    def test_a_library_that_lacks_a_function_is_refused_before_its_use(self) -> None:
        (other,) = re.findall(r"=> (\S+/libuv\.so\S*)", self.linked)
        for file, package, url in map(DATABASES.__getitem__, DRIVERS):
            with self.subTest(file):
                (self.libraries / file).symlink_to(other)
                self.assert_one_line(url, file, "newer", f" {package}")


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
