"""The databases of a chaos run, which asyncio controls: how each is killed, copied, promoted and restored."""

import asyncio
import contextlib
import os
import shutil
import signal
from pathlib import Path
from typing import Any

from shared import databases
from shared.polling import poll_async
from shared.ports import free_port
from shared.processes import unprivileged

from ..child import Broken, Failed, end, output, spawn, wait_state


class Database:
    """Runs the command lines of shared.databases without blocking."""

    def __init__(self, server: databases.DatabaseServer) -> None:
        self.server, self.programs, self.directory, self.port = server, server.programs, server.directory, server.port
        self.process: Any = None

    def url(self, port: int) -> str:
        return self.server.url(port=port)

    async def sql(self, text: str) -> str:
        return str(await output(self.server.client_line(text))).strip()

    async def create(self) -> None:
        await output(self.server.install_line(), timeout=300)
        await self.start()
        if self.server.setup:
            await output(self.server.client_line(self.server.setup, in_database=False))

    def successor(self) -> Any:
        """Returns a server of the same kind with a directory and a port of its own."""
        directory = self.directory.with_suffix(f".after-{self.port}")
        return type(self)(type(self.server)(directory, *self.server.options, programs=self.programs))

    async def start(self) -> None:
        with open(self.server.log, "ab") as log:
            self.process = await spawn(self.server.server_line(), stdout=log, stderr=log, cwd=self.directory)
        if not await poll_async(self._answers, interval=0.1):
            raise Broken(f"the database does not answer: {self.server.log.read_text(errors='replace')[-300:]}")

    async def _answers(self) -> bool:
        try:
            return bool(await output(self.server.client_line("SELECT 1", in_database=False)))
        except Failed:
            return False

    async def kill(self) -> int:
        await end(self.process)
        return int(self.process.returncode)

    async def end(self) -> None:
        await self.kill()


class PostgreSQL(Database):
    durability = "SHOW synchronous_commit"

    async def kill(self) -> int:
        children = Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children").read_text(encoding="ascii").split()
        code = await super().kill()
        for child in children:  # each has a session of its own
            with contextlib.suppress(ProcessLookupError):
                os.kill(int(child), signal.SIGKILL)
        while any(Path(f"/proc/{child}/exe").exists() for child in children):
            await asyncio.sleep(0.01)
        await asyncio.sleep(0.2)  # a child that was forked meanwhile ends by itself
        return code

    async def end(self) -> None:
        self.process.send_signal(signal.SIGQUIT)
        await self.process.wait()

    async def replica(self) -> Any:
        """Returns a running replica that gets no further changes."""
        other = self.successor()
        data = other.directory / "data"
        await output(unprivileged(self.programs / "pg_basebackup", "-D", data, "-d", self.url(self.port), "-c", "fast", "-N"))
        await output(unprivileged("touch", data / "standby.signal"))
        await other.start()
        return other

    async def promote(self) -> None:
        await self.sql("SELECT pg_promote()")

    async def back_up(self) -> None:
        await output([self.programs / "pg_dump", "--clean", "-f", self.directory / "dump", self.url(self.port)])

    async def restore(self) -> None:
        """Clients may stay connected. Their statements lock the tables in this order, too."""
        first = "LOCK redlock_locks, redlock_guard, redlock_notes"
        await output(
            [self.programs / "psql", "-X1", "-v", "ON_ERROR_STOP=1", self.url(self.port), "-c", first, "-f", self.directory / "dump"]
        )

    async def set_durable(self, durable: bool) -> None:
        await self.sql(f"ALTER SYSTEM SET synchronous_commit = {'on' if durable else 'off'}")
        await self.sql("SELECT pg_reload_conf(), pg_sleep(0.1)")


class MariaDB(Database):
    durability = "SELECT @@innodb_flush_log_at_trx_commit"

    async def replica(self) -> Any:
        """Returns a running copy that gets no further changes."""
        other = self.successor()
        self.process.send_signal(signal.SIGSTOP)
        await wait_state(self.process.pid, "T")
        shutil.copytree(self.directory / "data", other.directory / "data", ignore=shutil.ignore_patterns("auto.cnf"))
        self.process.send_signal(signal.SIGCONT)
        await other.start()
        await other.sql("SET GLOBAL read_only = 1")
        return other

    async def promote(self) -> None:
        await self.sql("SET GLOBAL read_only = 0")

    async def back_up(self) -> None:
        await self.sql("DO SLEEP(1); CREATE TABLE backup LIKE redlock_locks; INSERT INTO backup SELECT * FROM redlock_locks")

    async def restore(self) -> None:
        """Clients must be kept away meanwhile (docs/operate/databases.md)."""
        await self.sql("DROP TABLE redlock_locks; RENAME TABLE backup TO redlock_locks")

    async def set_durable(self, durable: bool) -> None:
        await self.sql(f"SET GLOBAL innodb_flush_log_at_trx_commit = {int(durable)}")


class SQLite(Database):
    def __init__(self, directory: Path) -> None:
        self.directory, self.port = directory, free_port()
        directory.mkdir()

    def url(self, port: int) -> str:
        return f"sqlite:{self.directory}/locks.db"

    async def sql(self, text: str) -> str:
        # Another process, since this one must not keep the file open.
        script = "import sqlite3, sys; print(*(r[0] for r in sqlite3.connect(sys.argv[1], 30).execute(sys.argv[2])), sep='\\n')"
        return str(await output(["python3", "-c", script, self.directory / "locks.db", text])).strip()

    async def create(self) -> None:
        pass

    async def end(self) -> None:
        pass

    async def back_up(self) -> None:
        await self.sql(f"VACUUM INTO '{self.directory}/backup'")

    async def restore(self) -> None:
        for name in ("locks.db", "locks.db-wal", "locks.db-shm"):
            (self.directory / name).unlink(missing_ok=True)
        (self.directory / "backup").rename(self.directory / "locks.db")


async def find_database(kind: str, directory: Path, root: Path) -> Database:
    """Returns a database that has not started yet. A server that is first on PATH is preferred to Debian's."""
    if kind == "sqlite":
        return SQLite(directory)
    if kind in ("postgresql", "postgresql-pair"):
        # With mmap, a killed server leaves nothing in /dev/shm.
        server = databases.PostgreSQL(directory, "--wal_writer_delay=10s", "--dynamic_shared_memory_type=mmap")
        server.authentication = "trust"  # clients reconnect all the time
        return PostgreSQL(server)
    databases.MariaDB.find_client()
    if kind == "mysql":
        programs = Path((await output([root / "scripts/servers", "--path", "mysql-8.4"], timeout=900)).strip())
        return MariaDB(databases.MySQL(directory, "--innodb-redo-log-capacity=8M", programs=programs))
    return MariaDB(databases.MariaDB(directory, "--innodb-log-file-size=8M"))
