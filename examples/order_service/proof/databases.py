"""The service's database, and how to disturb it."""

import contextlib
import sqlite3
import time
from pathlib import Path

from shared.databases import USER, DatabaseServer, MariaDB, PostgreSQL, SQLite
from shared.processes import Failed

Database = DatabaseServer | SQLite
LOCKED_S = 2.0


def create(kind: str, data: Path, logs: Path) -> Database:
    if kind == "sqlite":
        return SQLite(logs / "shop.db")  # stays beside the logs, to look into after the run
    server = (PostgreSQL if kind == "postgresql" else MariaDB)(data / kind)
    server.log = logs / f"{kind}.log"
    return server


def disturb(database: Database) -> str:
    """Cuts the service's connections, or locks its file as some backups do. Returns the effect, if there was one."""
    if isinstance(database, SQLite):
        with contextlib.closing(sqlite3.connect(database.file, timeout=30, isolation_level=None)) as connection:
            connection.execute("BEGIN EXCLUSIVE")
            time.sleep(LOCKED_S)
        return f"file locked for {LOCKED_S:.0f} s"
    cut = 0
    if isinstance(database, PostgreSQL):
        others = "backend_type = 'client backend' AND pid <> pg_backend_pid()"
        cut = len(database.query(f"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE {others}"))
    else:
        for [number] in database.query(f"SELECT id FROM information_schema.processlist WHERE user = '{USER}'"):
            with contextlib.suppress(Failed):  # it ended by itself meanwhile
                database.query(f"KILL {number}")
                cut += 1
    return f"{cut} connections cut" if cut else ""
