"""The base of tests that run the CLI against a database server of their own."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from shared import processes
from shared.databases import DatabaseServer, MariaDB

# scripts/servers puts MySQL first on PATH. MariaDB's mysqld is a link.
HAS_MYSQL = Path(shutil.which("mysqld") or "").resolve().name == "mysqld"


def run_cli(url: str, *arguments: str, cwd: str | None = None, **env: str) -> subprocess.CompletedProcess[str]:
    command = [os.environ["REDLOCK"], "--nodes", url, *arguments]
    return subprocess.run(command, capture_output=True, text=True, timeout=60, cwd=cwd, env=processes.environment(**env))


class ServerFixture(unittest.TestCase):
    """All tests of a class share one server of its `kind`."""

    kind: type[DatabaseServer]
    options: tuple[str, ...] = ()  # for the server's command line
    server: DatabaseServer
    directory: Path

    @classmethod
    def setUpClass(cls) -> None:
        if cls.kind is MariaDB:
            MariaDB.skip_test_if_missing()
        cls.directory = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.directory.chmod(0o755)
        cls.server = cls.kind(cls.directory / "server", *cls.options)
        cls.addClassCleanup(cls.server.end)
        cls.server.create()

    def background(self, *command: object) -> processes.Process:
        process = processes.Process(command, Path(tempfile.mkdtemp(dir=self.directory)) / "log")
        process.start()
        self.addCleanup(process.end)
        return process

    def expect_exit(self, code: int, url: str, *arguments: str, **env: str) -> str:
        """Runs the CLI, by default to try the lock `job`. Returns all its output."""
        done = run_cli(url, *(arguments or ("run", "--try", "job", "--", "true")), cwd=None, **env)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr
