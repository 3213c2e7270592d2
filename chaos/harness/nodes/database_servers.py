"""The databases of a chaos run, as plain processes: how each is started, copied, promoted and restored."""

import asyncio
import contextlib
import copy
import os
import shutil
import signal
from pathlib import Path
from typing import Any

from shared.ports import free_port

from ..child import Broken, Failed, end, output, spawn, wait_state

ON_PATH = os.environ.get("PATH", "") + ":/usr/sbin"


class Database:
    """What all kinds have in common. A server starts with durable settings."""

    def __init__(self, programs: Path, folder: Path) -> None:
        self.programs, self.folder, self.port = programs, folder, free_port()
        self.process: Any = None

    def command(self) -> list[Any]:
        raise NotImplementedError

    def url(self, port: int) -> str:
        raise NotImplementedError

    async def sql(self, text: str) -> str:
        raise NotImplementedError

    async def create(self) -> None:
        raise NotImplementedError

    def successor(self) -> Any:
        """Returns a server of the same kind with a folder and a port of its own."""
        other = copy.copy(self)
        other.port, other.process = free_port(), None
        other.folder = self.folder.with_suffix(f".{other.port}")
        other.folder.mkdir()
        other.folder.chmod(0o777)
        return other

    async def start(self) -> None:
        with open(self.folder / "log", "ab") as log:
            self.process = await spawn(self.command(), stdout=log, stderr=log, cwd=self.folder)
        for _ in range(600):
            with contextlib.suppress(Failed):
                await self.sql("SELECT 1")
                return
            await asyncio.sleep(0.1)
        raise Broken(f"the database does not answer: {(self.folder / 'log').read_text(errors='replace')[-300:]}")

    async def kill(self) -> int:
        await end(self.process)
        return int(self.process.returncode)

    async def end(self) -> None:
        await self.kill()


class PostgreSQL(Database):
    durability = "SHOW synchronous_commit"
    # The server refuses to run as root.
    as_owner = ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups", "--pdeathsig=KILL"] * (os.geteuid() == 0)

    def command(self) -> list[Any]:
        settings = ["-k", "", "-c", "listen_addresses=127.0.0.1", "-c", "wal_writer_delay=10s"]
        settings += ["-c", "dynamic_shared_memory_type=mmap"]  # so a killed server leaves nothing in /dev/shm
        return [*self.as_owner, self.programs / "postgres", "-D", self.folder / "data", "-p", self.port, *settings]

    def url(self, port: int) -> str:
        return f"postgresql://chaos@127.0.0.1:{port}/postgres"

    async def sql(self, text: str) -> str:
        return str(await output([self.programs / "psql", "-XAtq", self.url(self.port), "-c", text])).strip()

    async def create(self) -> None:
        await output([*self.as_owner, self.programs / "initdb", self.folder / "data", "-U", "chaos", "-A", "trust", "--no-sync"])
        await self.start()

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
        data = other.folder / "data"
        await output([*self.as_owner, self.programs / "pg_basebackup", "-D", data, "-d", self.url(self.port), "-c", "fast", "-N"])
        await output([*self.as_owner, "touch", data / "standby.signal"])
        await other.start()
        return other

    async def promote(self) -> None:
        await self.sql("SELECT pg_promote()")

    async def back_up(self) -> None:
        await output([self.programs / "pg_dump", "--clean", "-f", self.folder / "dump", self.url(self.port)])

    async def restore(self) -> None:
        """Clients may stay connected. Their statements lock the tables in this order, too."""
        first = "LOCK redlock_locks, redlock_guard, redlock_notes"
        await output(
            [self.programs / "psql", "-X1", "-v", "ON_ERROR_STOP=1", self.url(self.port), "-c", first, "-f", self.folder / "dump"]
        )

    async def set_durable(self, durable: bool) -> None:
        await self.sql(f"ALTER SYSTEM SET synchronous_commit = {'on' if durable else 'off'}")
        await self.sql("SELECT pg_reload_conf(), pg_sleep(0.1)")


class MariaDB(Database):
    durability = "SELECT @@innodb_flush_log_at_trx_commit"
    server, own_options = "mariadbd", ["--innodb-log-file-size=8M"]

    def files(self) -> list[str]:
        as_root = ["--user=root"] * (os.geteuid() == 0)
        return ["--no-defaults", f"--datadir={self.folder}/data", f"--tmpdir={self.folder}", *as_root, *self.own_options]

    def command(self) -> list[Any]:
        where = ["--bind-address=127.0.0.1", f"--port={self.port}", f"--socket={self.folder}/socket", "--skip-name-resolve"]
        return [self.programs / self.server, *self.files(), *where, f"--server-id={self.port}"]

    def url(self, port: int) -> str:
        return f"mysql://chaos:chaos@127.0.0.1:{port}/chaos"

    async def sql(self, text: str) -> str:
        client = ["mariadb", "--no-defaults", f"--socket={self.folder}/socket", "--user=root", "-BNe"]
        return str(await output([*client, f"CREATE DATABASE IF NOT EXISTS chaos; USE chaos; {text}"])).strip()

    def installation(self) -> list[Any]:
        base = self.programs.parent
        return [base / "bin/mariadb-install-db", *self.files(), f"--basedir={base}", "--auth-root-authentication-method=normal"]

    async def create(self) -> None:
        await output(self.installation(), timeout=300)
        await self.start()
        await self.sql("CREATE USER chaos@'127.0.0.1' IDENTIFIED BY 'chaos'; GRANT ALL ON chaos.* TO chaos@'127.0.0.1'")

    async def replica(self) -> Any:
        """Returns a running copy that gets no further changes."""
        other = self.successor()
        self.process.send_signal(signal.SIGSTOP)
        await wait_state(self.process.pid, "T")
        shutil.copytree(self.folder / "data", other.folder / "data", ignore=shutil.ignore_patterns("auto.cnf"))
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


class MySQL(MariaDB):
    server, own_options = "mysqld", ["--innodb-redo-log-capacity=8M", "--loose-mysqlx=0"]

    def installation(self) -> list[Any]:
        return [self.programs / "mysqld", *self.files(), "--initialize-insecure"]


class SQLite(Database):
    def url(self, port: int) -> str:
        return f"sqlite:{self.folder}/locks.db"

    async def sql(self, text: str) -> str:
        # Another process, since this one must not keep the file open.
        script = "import sqlite3, sys; print(*(r[0] for r in sqlite3.connect(sys.argv[1], 30).execute(sys.argv[2])), sep='\\n')"
        return str(await output(["python3", "-c", script, self.folder / "locks.db", text])).strip()

    async def create(self) -> None:
        pass

    async def end(self) -> None:
        pass

    async def back_up(self) -> None:
        await self.sql(f"VACUUM INTO '{self.folder}/backup'")

    async def restore(self) -> None:
        for name in ("locks.db", "locks.db-wal", "locks.db-shm"):
            (self.folder / name).unlink(missing_ok=True)
        (self.folder / "backup").rename(self.folder / "locks.db")


async def find_database(kind: str, folder: Path, root: Path) -> Database:
    """Returns a database that has not started yet. A server that is first on PATH is preferred to Debian's."""
    folder.mkdir()
    folder.chmod(0o777)
    if kind == "sqlite":
        return SQLite(folder, folder)
    debian = ":".join(map(str, Path("/usr/lib/postgresql").glob("*/bin")))
    found = shutil.which("initdb" if kind == "postgresql" else "mariadb", path=f"{ON_PATH}:{debian}")
    if found and kind == "postgresql":
        return PostgreSQL(Path(found).resolve().parent, folder)
    if found and kind == "mysql":
        return MySQL(Path((await output([root / "scripts/servers", "--path", "mysql-8.4"], timeout=900)).strip()), folder)
    if found and (server := shutil.which("mariadbd", path=ON_PATH)):
        return MariaDB(Path(server).resolve().parent, folder)
    raise Failed(f"the programs of {kind} are missing; 'scripts/setup test' installs them")
