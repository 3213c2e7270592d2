"""Real databases with durable settings: servers on free loopback ports, and SQLite. Programs on PATH come before Debian's."""

import contextlib
import getpass
import shutil
import signal
import sqlite3
import unittest
from pathlib import Path

from .ports import free_port
from .processes import Failed, Process, need, output, unprivileged

USER = "shop"
PASSWORD = "only-for-this-run"
LOGIN = f"{USER}:{PASSWORD}"
INSTALL_MARIADB = "install it, unless it conflicts with MySQL: apt-get install --no-remove"


class DatabaseServer(Process):
    """Keeps its files in `directory`, which it creates. `options` are added to the server's command line."""

    url_format: str
    setup = ""  # SQL that creates the database and its user, unless the installation does

    def __init__(self, directory: Path, *options: str, programs: Path | None = None) -> None:
        super().__init__([], directory / "server.log")
        self.directory, self.data, self.options, self.port = directory, directory / "data", options, free_port()
        self.programs = programs or Path(self.find_program()).resolve().parent
        directory.mkdir()
        directory.chmod(0o777)  # the server may run as another user

    @classmethod
    def find_program(cls) -> str:
        raise NotImplementedError

    def install_line(self) -> list[object]:
        raise NotImplementedError

    def client_line(self, sql: str, in_database: bool = True) -> list[object]:
        """Returns a command that runs SQL with all privileges, and prints tab-separated rows."""
        raise NotImplementedError

    def url(self, login: str = LOGIN, port: int = 0) -> str:
        return self.url_format.format(f"{login}@127.0.0.1:{port or self.port}")

    def create(self) -> None:
        """Installs an empty database, starts the server, and waits for it."""
        output(self.install_line(), timeout=300)
        self.restart()
        if self.setup:
            output(self.client_line(self.setup, in_database=False))

    def restart(self) -> None:
        self.end()
        self.start()
        self.wait_ready(self._answers, f"{type(self).__name__} does not start")

    def _answers(self) -> bool:
        try:
            return bool(output(self.client_line("SELECT 1", in_database=False)))
        except Failed:
            return False

    def query(self, sql: str) -> list[list[str]]:
        return [line.split("\t") for line in output(self.client_line(sql)).splitlines()]


class PostgreSQL(DatabaseServer):
    url_format = "postgresql://{}/postgres"
    end_with = signal.SIGINT  # does not wait for clients; after SIGKILL its children would keep running
    authentication = "scram-sha-256"

    @classmethod
    def find_program(cls) -> str:
        debian = sorted(Path("/usr/lib/postgresql").glob("*/bin"), key=lambda path: -float(path.parent.name))
        return need("initdb", "install it: apt-get install postgresql", ":".join(map(str, debian)))

    def install_line(self) -> list[object]:
        (self.directory / "password").write_text(PASSWORD, encoding="utf-8")
        account = ["-U", USER, "-A", self.authentication, f"--pwfile={self.directory}/password"]
        return unprivileged(self.programs / "initdb", self.data, *account, "-E", "UTF8", "--no-locale", "--no-sync")

    def server_line(self) -> list[object]:
        address = ["-h", "127.0.0.1", "-p", self.port, "-k", ""]
        return unprivileged(self.programs / "postgres", "-D", self.data, *address, *self.options)

    def client_line(self, sql: str, in_database: bool = True) -> list[object]:
        return [self.programs / "psql", "-XAtq", "-F", "\t", "-c", sql, self.url()]


class MariaDB(DatabaseServer):
    url_format = "mariadb://{}/shop"
    setup = "CREATE DATABASE shop CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;"
    setup += f"CREATE USER {USER}@'127.0.0.1' IDENTIFIED BY '{PASSWORD}'; GRANT ALL ON shop.* TO {USER}@'127.0.0.1'"
    program = "mariadbd"

    @classmethod
    def find_program(cls) -> str:
        return need(cls.program, f"{INSTALL_MARIADB} mariadb-server-core", "/usr/sbin")

    @classmethod
    def skip_test_if_missing(cls) -> None:
        """scripts/setup leaves MariaDB out where it conflicts with MySQL."""
        try:
            cls.find_program()
        except Failed as missing:
            raise unittest.SkipTest(str(missing)) from None

    @staticmethod
    def find_client() -> str:
        return shutil.which("mariadb") or shutil.which("mysql") or need("mariadb", f"{INSTALL_MARIADB} mariadb-client-core")

    def _settings(self) -> list[str]:
        # A starting server would delete the temporary tables of others from a common tmpdir.
        return [
            "--no-defaults",
            f"--datadir={self.data}",
            f"--tmpdir={self.directory}",
            f"--user={getpass.getuser()}",
            *self.options,
        ]

    def _root_address(self) -> list[str]:
        return ["--host=127.0.0.1", f"--port={self.port}"]  # the socket's full path may be too long

    def install_line(self) -> list[object]:
        base, accounts = self.programs.parent, ["--auth-root-authentication-method=normal", "--skip-test-db"]
        # Without --rpm, it changes the owner of the installed server's auth_pam_tool_dir, which breaks PAM authentication.
        return [base / "bin/mariadb-install-db", *self._settings(), f"--basedir={base}", "--rpm", *accounts]

    def server_line(self) -> list[object]:
        address = ["--bind-address=127.0.0.1", f"--port={self.port}", "--socket=../socket", "--skip-name-resolve"]
        return [self.programs / self.program, *self._settings(), *address, f"--server-id={self.port}"]

    def client_line(self, sql: str, in_database: bool = True) -> list[object]:
        client = self.find_client()
        return [client, "--no-defaults", *self._root_address(), "--user=root", "-BNe", sql, *["shop"] * in_database]


class MySQL(MariaDB):
    url_format = "mysql://{}/shop"
    program = "mysqld"

    def _root_address(self) -> list[str]:
        # root cannot log in over TCP. Without --host, the client would prefer MYSQL_HOST to the socket.
        return ["--host=localhost", "--protocol=socket", f"--socket={self.directory}/socket"]

    def _settings(self) -> list[str]:
        return [*super()._settings(), "--loose-mysqlx=0"]  # the X Plugin would use an installed server's port and socket

    def install_line(self) -> list[object]:
        return [self.programs / self.program, *self._settings(), "--initialize-insecure"]


class SQLite:
    port = 0

    def __init__(self, file: Path) -> None:
        self.file = file

    def url(self, login: str = "") -> str:
        return f"sqlite:{self.file}"

    def create(self) -> None:
        """The first client creates the file."""

    def query(self, sql: str) -> list[list[str]]:
        with contextlib.closing(sqlite3.connect(self.file, timeout=30)) as connection:
            return [[str(value) for value in row] for row in connection.execute(sql)]

    def end(self) -> None:
        """There is no server."""
